import Benchmarks
import Checkpoints
import Generators

/// Decides which of the values that a run was given each model gets.
///
/// From weakest to strongest: the generator's default, the test set's protocol, the plan, the command line, the test set's entry in
/// the plan, the variant's entry. The more specific value wins, because that is what tells test sets and variants apart.
package struct SettingResolver {
    private let configuration: RunConfiguration
    private let testSetSettings: [GivenSetting]

    /// - Parameter testSetSettings: what the test set's definition or manifest sets.
    package init(_ configuration: RunConfiguration, testSetSettings: [GivenSetting] = []) {
        self.configuration = configuration
        self.testSetSettings = testSetSettings
    }

    /// Returns all settings that were given for a model, the weakest first.
    func all(for choice: ChosenGenerator) -> [GivenSetting] {
        let isCustom = choice.bundled == nil
        // A variant's own `options` replace those of the run.
        let common = Self.settings(
            choice.options == nil ? configuration.generatorOptions : [:],
            weights: configuration.generatorWeights,
            negativePrompt: configuration.negativePrompt, origin: .commandLine)
        let ofPrograms = Self.settings(configuration.workerOptions, origin: .commandLine).map { setting in
            var setting = setting
            setting.isForCustomModels = true
            return setting
        }
        let settings = Self.settings(
            (choice.options ?? [:]).merging(choice.workerOptions) { $1 }, weights: choice.weights,
            negativePrompt: choice.negativePrompt, origin: .model)
        return (testSetSettings + common + ofPrograms + configuration.settings + settings + choice.settings)
            .filter { isCustom || !$0.isForCustomModels }
            .map { choice.original?.inOwnTerms($0) ?? $0 }
    }

    /// The strongest value of each setting, in the order in which the settings were first given.
    package func winners(for choice: ChosenGenerator) -> [GivenSetting] {
        Self.winners(among: all(for: choice))
    }

    /// - Parameter settings: the weakest first.
    package static func winners(among settings: [GivenSetting]) -> [GivenSetting] {
        settings.grouped(by: \.key).compactMap(\.last)
    }

    /// Every choice of weights that a model runs with.
    package func weights(of choice: ChosenGenerator, otherwise common: String) -> [String] {
        winners(for: choice).first { $0.name == VariantSetting.weights }?.values.map {
            $0.isDefault ? common : $0.text
        } ?? [common]
    }

    /// Returns the sources for the parts that a U-Net checkpoint lacks: the weights that it overrides, then those of the run.
    package func otherWeights(of choice: ChosenGenerator, before common: String) -> OtherWeights {
        let replaced = all(for: choice).filter { $0.name == VariantSetting.weights }.dropLast().reversed()
        let texts = replaced.filter { !$0.isFactor && !$0.values[0].isDefault }.map(\.values[0].text)
        let checkpoints = weights(of: choice, otherwise: common).compactMap { TrainingCheckpoint($0) }
        return OtherWeights(
            named: texts.map { WeightChoice($0) }, common: WeightChoice(common),
            trainings: ResumedTrainings(checkpoints, otherFolders: choice.trainingFolders))
    }

    /// Every combination of the options that decide which networks generate a model's first frames.
    package func firstFrameOptions(of choice: ChosenGenerator) -> [GeneratorOptionValues] {
        winners(for: choice).filter { GeneratedFirstFrame.networkOptions.contains($0.name) }
            .reduce([[:]]) { combinations, setting in
                combinations.flatMap { options in
                    setting.values.map {
                        $0.isDefault ? options : options.merging([setting.name: .text($0.text)]) { $1 }
                    }
                }
            }
    }

    private static func settings(
        _ options: GeneratorOptionValues, weights: String? = nil, negativePrompt: String? = nil,
        origin: VariantSetting.Origin
    ) -> [GivenSetting] {
        var values = options
        values[VariantSetting.weights] = weights.map { .text($0) }
        values[VariantSetting.negativePrompt] = negativePrompt.map { .text($0) }
        return values.sorted { $0.key < $1.key }.map { GivenSetting($0.key, .init($0.value), origin: origin) }
    }
}

/// The generator settings of a test set: the negative prompt of its definition, and columns of its manifest.
struct TestSetSettings {
    private(set) var settings: [GivenSetting] = []
    /// Names the columns that are not used.
    private(set) var warnings: [String] = []

    init(_ testSet: any TestSet) {
        var negativePrompt = testSet.definition.sampler.negativePrompt
        for column in Set(testSet.samples.flatMap(\.generatorColumns.keys)).sorted() {
            let cells = Set(testSet.samples.map { $0.generatorColumns[column] })
            guard column == ManifestColumns.negativePrompt[0] else {
                let advice =
                    column == "seed"
                    ? "the noise of a video follows from --seeds and its sample's id"
                    : "samples cannot have settings of their own; use an option or --vary"
                warnings.append("the test set's column “\(column)” is not used: \(advice)")
                continue
            }
            if cells.count == 1 {
                negativePrompt = testSet.samples[0].generatorColumns[column]
            } else {
                warnings.append(
                    "the test set's column “\(column)” is not used, because its values differ: all samples share one "
                        + "negative prompt; give it as the setting negative-prompt")
            }
        }
        if let negativePrompt, !negativePrompt.isEmpty {
            settings = [
                GivenSetting(VariantSetting.negativePrompt, .init(.text(negativePrompt)), origin: .testSet)
            ]
        }
    }
}

extension ChosenGenerator {
    /// The type of the built-in generator, or nil for a custom model.
    package var bundled: (any BundledGenerator.Type)? { GeneratorRegistry.all.first { $0.id == id } }

    /// The bundled generator whose weights and settings it takes: itself, or ours for the authors' PyTorch code.
    package var original: (any BundledGenerator.Type)? {
        id == ReferenceSetup.adapter ? ConsistI2VGenerator.self : bundled
    }
}

extension BundledGenerator {
    /// Its options, and the further settings that can be given and varied like them.
    package static var settings: [GeneratorOption] {
        guard !descriptor.isControl else { return options }
        let hasFrameInit = options.contains { $0.name == VariantSetting.noiseStep }
        let stopFrequency = GeneratorOption(
            VariantSetting.stopFrequency, .number,
            help: "FrameInit: stop frequency in space and time, 0 to 1.")
        return options + (hasFrameInit ? [stopFrequency] : []) + [
            GeneratorOption(VariantSetting.weights, .text, help: "Weights of the model."),
            GeneratorOption(VariantSetting.negativePrompt, .text, help: "Negative prompt."),
        ]
    }

    /// The name of the setting that a user means: `text-guidance` for `text_guidance`. nil if there is no such setting.
    package static func settingName(like name: String) -> String? {
        settings.map(\.name).spelt(like: name == "weights" ? VariantSetting.weights : name)
    }

    /// The setting under the generator's name for it, with a level such as `none` standing for the default.
    fileprivate static func inOwnTerms(_ setting: GivenSetting) -> GivenSetting {
        guard let name = settingName(like: setting.name),
            let option = settings.first(where: { $0.name == name })
        else { return setting }
        var ownSetting = setting
        ownSetting.name = name
        ownSetting.values = setting.values.map {
            option.isLeftUnset(by: $0.text) ? .standard(called: $0.text) : $0
        }
        return ownSetting
    }
}

extension GeneratorOption {
    /// Whether a word that is not a value of the option asks to leave the option out. `null` does, as in a plan. `none` does
    /// only where the option has no default, because `tau: none` must not run with FrameInit's default.
    package func isLeftUnset(by word: String) -> Bool {
        guard value(of: word) == nil else { return false }
        switch word.lowercased() {
        case "null": return true
        case "none": if case .choice = kind { return defaultValue == nil } else { return false }
        default: return false
        }
    }
}
