import Analysis
import Checkpoints
import Files

extension [PlannedVariant] {
    /// The same variants, with the checkpoints of a resumed training under the name of its first folder.
    func joiningResumedTrainings(of generators: [ChosenGenerator]) -> [PlannedVariant] {
        let checkpoints = map { planned -> TrainingCheckpoint? in
            guard let setting = planned.variant.weightsSetting, setting.checkpoint != nil else { return nil }
            return TrainingCheckpoint(setting.value)
        }
        let trainings = ResumedTrainings(
            checkpoints.compactMap(\.self), otherFolders: generators.flatMap(\.trainingFolders))
        var joined = self
        for (index, checkpoint) in checkpoints.enumerated() {
            guard let checkpoint, case let series = trainings.series(of: checkpoint),
                series != checkpoint.series
            else { continue }
            joined[index].variant.settings = self[index].variant.settings?.map { setting in
                var named = setting
                named.checkpoint?.training = series.fileName
                return named
            }
        }
        return joined
    }

    /// The same variants, with each training as a model of its own if one factor lists several checkpoints of several
    /// trainings.
    ///
    /// For example, the weights `a/checkpoint-500`, `a/checkpoint-1000` and `b/checkpoint-500` become the models `a` and `b`,
    /// with the checkpoints as levels. Reports then draw a curve for each training.
    var separatingTrainings: [PlannedVariant] {
        var separated = self
        let withCheckpoints = indices.filter { self[$0].variant.weightsSetting?.level != nil }
        for ofModel in withCheckpoints.grouped(by: { self[$0].variant.model }) {
            let settings = ofModel.compactMap { self[$0].variant.weightsSetting }.uniqued()
            let checkpoints = settings.compactMap(\.checkpoint)
            let trainingCount = Set(checkpoints.map(\.training)).count
            let haveOwnNames = Set(checkpoints.map { [$0.training, $0.name] }).count == settings.count
            let someTrainingHasSeveral = trainingCount < checkpoints.count
            guard haveOwnNames, trainingCount > 1, someTrainingHasSeveral else { continue }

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
