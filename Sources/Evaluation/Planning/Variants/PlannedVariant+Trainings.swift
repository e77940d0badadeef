import Analysis

extension [PlannedVariant] {
    /// The same variants with a model for each training, where one factor lists several checkpoints of several trainings.
    /// Reports then draw a curve for each training.
    var separatingTrainings: [PlannedVariant] {
        var separated = self
        let withCheckpoints = indices.filter { self[$0].variant.weightsSetting?.level != nil }
        for ofModel in withCheckpoints.grouped(by: { self[$0].variant.model }) {
            let settings = ofModel.compactMap { self[$0].variant.weightsSetting }.uniqued()
            let checkpoints = settings.compactMap(\.checkpoint)
            let trainingCount = Set(checkpoints.map(\.training)).count
            let haveOwnNames = Set(checkpoints.map { [$0.training, $0.name] }).count == settings.count
            guard haveOwnNames, trainingCount > 1, trainingCount < checkpoints.count else { continue }

            for index in ofModel {
                let variant = self[index].variant
                separated[index].variant.model = variant.weightsSetting?.checkpoint?.training
                separated[index].variant.settings = variant.settings?.map { setting in
                    var named = setting
                    named.level = setting.checkpoint?.name ?? setting.level
                    return named
                }
            }
        }
        return separated
    }
}
