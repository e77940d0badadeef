import Benchmarks
import Generators

// Applies the option `fps` of a plan. `NAME=RATE` replaces the rate that one model's files state. A rate without a name does
// that for all finished videos. For generators it is a setting, which their own settings may override.

private let rateName = FrameOptions.Option.fps.name

extension PlanValues {
    /// The settings of models that these values fix, so that `--vary` and a plan's `options` cannot have them too.
    package var fixedSettings: [String] {
        let named = PlanOption.settingNames.filter { self[$0] != nil }
        let rates = self[rateName]?.text.split(separator: ",") ?? []
        let hasRateForAllModels = rates.contains { !$0.contains("=") }
        return hasRateForAllModels ? named + [rateName] : named
    }
}

extension RunConfiguration {
    /// Applies the value of `fps`. Call it after the generators, their settings and the folders are known.
    package mutating func applyFrameRate(checked values: PlanValues) {
        guard let given = values[rateName] else { return }
        let rates = [rateName: given].configuration.frames
        // The rate becomes a frame option, which changes the plan's hash, unless it is only a setting of generators.
        let isOnlyForGenerators = folders.isEmpty && !generators.isEmpty && rates.models.isEmpty
        if !isOnlyForGenerators {
            apply(checked: [rateName: given])
        }

        guard let common = rates.selection().rate, !generators.isEmpty else { return }
        let setting = GivenSetting(
            rateName, .init(parsing: OptionValue.number(common).text), origin: given.origin)
        // Later settings win. The plan's top-level `fps` goes first, so that the plan's `options` override it. `--fps` goes
        // last.
        settings.insert(setting, at: given.origin == .plan ? 0 : settings.count)
    }

    /// Returns the frame options of one variant. A rate that its generator has already received as a setting is removed.
    func frameSelection(of variant: Variant) -> FrameSelection {
        var selection = frames.selection(for: variant.optionNames)
        let hasSetting = variant.kind == .generated && settings.contains { $0.name == rateName }
        if hasSetting, selection.rate == frames.selection().rate { selection.rate = nil }
        return selection
    }

    func frameSelection(of video: VideoTable.Row) -> FrameSelection {
        frames.selection(for: [video.model, video.label?.model].compactMap(\.self))
    }
}

extension Variant {
    /// The names by which an option's `NAME=VALUE` can refer to this variant. The name of a model stands for all its variants.
    package var optionNames: [String] { [id, title, model].compactMap(\.self) }
}
