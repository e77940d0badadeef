import Benchmarks
import Checkpoints
import Generators
import Workers

/// One value of each setting.
typealias SettingValues = [String: GivenSetting.Value]

/// Builds the generators of one model for any values of its settings.
protocol ModelFactory {
    /// The names of its settings.
    var settingNames: [String] { get }
    /// The setting that one of i2vbench's options stands for, such as `num_inference_steps` for `steps`.
    func setting(withAlias alias: String) -> String?
    /// The parts that an ablation can switch off.
    var components: [ModelComponent] { get }
    /// Builds the generator for values whose keys are among `settingNames`.
    mutating func build(_ values: SettingValues) throws -> BuiltGenerator
    /// Returns the generator that `build` has made for these values, with the components of `row` switched off.
    mutating func ablate(_ built: BuiltGenerator, _ values: SettingValues, to row: Ablation) throws
        -> BuiltGenerator
}

/// A generator that a `ModelFactory` has built, with the facts that its variant records.
struct BuiltGenerator {
    var generator: any VideoGenerator
    /// A number that is equal for the generators of one factory that share their loaded networks.
    var networks: Int
    /// The settings that it runs with, where its identity does not have them in the user's terms.
    var values: [VariantSetting]
    /// The warnings about sources of weights that supply nothing.
    var warnings: [String] = []
    /// Settings that it says it cannot use.
    var ignored: [String] = []
    /// The checkpoint of its U-Net if that is the user's, and otherwise nil.
    var checkpoint: VariantSetting.Checkpoint?
    var guessedParts: [String]?
}

/// Builds the variants of a built-in generator. Variants with the same weights share their networks.
struct BundledFactory: ModelFactory {
    private struct Networks: Hashable {
        var weights: String
        var firstFrameOptions: GeneratorOptionValues
    }

    private let type: any BundledGenerator.Type
    private let options: [String: GeneratorOption]
    /// Everything but weights and options.
    var setup: GeneratorSetup
    private let commonWeights: String
    private let otherWeights: OtherWeights
    private let standsInForOfficial: Bool
    private var builtByNetworks: [Networks: BuiltGenerator] = [:]

    /// - Parameters:
    ///   - weights: those of variants that name none.
    ///   - otherWeights: supply the parts that a lone U-Net lacks.
    ///   - standsInForOfficial: whether random weights take the place of official ones, which a dry run may lack.
    init(
        _ type: any BundledGenerator.Type, _ setup: GeneratorSetup, weights: String,
        otherWeights: OtherWeights, standsInForOfficial: Bool
    ) {
        self.type = type
        self.setup = setup
        self.standsInForOfficial = standsInForOfficial
        options = Dictionary(uniqueKeysWithValues: type.settings.map { ($0.name, $0) })
        commonWeights = weights
        self.otherWeights = otherWeights
    }

    var settingNames: [String] { type.settings.map(\.name) }

    func setting(withAlias alias: String) -> String? { nil }

    var components: [ModelComponent] { type.descriptor.components }

    func ablate(_ built: BuiltGenerator, _ values: SettingValues, to row: Ablation) throws
        -> BuiltGenerator
    {
        var ablated = built
        if let ablation = built.generator.abilities.ablation {
            ablated.generator = try ablation.make(row)
        }
        return ablated
    }

    mutating func build(_ values: SettingValues) throws -> BuiltGenerator {
        let weights = values[VariantSetting.weights]?.text ?? commonWeights
        var setup = setup
        let completed = try GeneratorRegistry.completing(
            WeightChoice(weights), of: type.id, with: otherWeights, locator: setup.locator)
        setup.weights = completed.sources
        setup.schedule = completed.schedule
        setup.options = try Self.options(values, of: options)
        let warnings = try GeneratorRegistry.checkWeights(
            of: type.id, setup, ofMetrics: WeightChoice(commonWeights))
        if standsInForOfficial, setup.weights.includesOfficial { Self.replaceOfficial(weights, in: &setup) }

        // Only the weights and the options for generating the first frame decide which networks are loaded. A variant that
        // agrees with an earlier one in these is derived from it.
        let videoOptions = GeneratedFirstFrame.removed(from: setup.options)
        let key = Networks(
            weights: weights, firstFrameOptions: setup.options.filter { videoOptions[$0.key] == nil })
        if var built = builtByNetworks[key], let withOptions = built.generator.abilities.withOptions {
            try GeneratorRegistry.check(setup.options, for: type.id)
            built.generator = try withOptions(setup)
            return built
        }
        var built = BuiltGenerator(
            generator: try GeneratorRegistry.make(type.id, setup), networks: builtByNetworks.count,
            values: type.descriptor.isControl ? [] : [VariantSetting(VariantSetting.weights, weights)],
            warnings: warnings)
        if type.id == ConsistI2VGenerator.id, let unet = built.generator.identity.weights.first {
            built.checkpoint = try ConsistI2VModel.record(
                of: completed.sources, sha256: unet.sha256, beside: otherWeights, locator: setup.locator)
        }
        built.guessedParts = completed.guessedParts.unlessEmpty
        builtByNetworks[key] = built
        return built
    }

    /// Replaces the official weights, and all later sources, with random ones. They have the same shapes, and so the same cost.
    private static func replaceOfficial(_ weights: String, in setup: inout GeneratorSetup) {
        // The salt gives each checkpoint its own identity.
        let standIn = WeightChoice.synthetic(salt: "stand-in for \(weights)")
        let customEntries = setup.weights.entries.prefix { $0 != .official }
        setup.weights = customEntries.isEmpty ? standIn : .list(customEntries + [standIn])
        // The demo's test sets would make random weights small.
        setup.size = .full
    }

    /// The generator's options for some values of its settings.
    ///
    /// - Throws: `GeneratorError` for a value of the wrong type.
    static func options(_ values: SettingValues, of declared: [String: GeneratorOption]) throws
        -> GeneratorOptionValues
    {
        var options = GeneratorOptionValues()
        for (name, given) in values.sorted(by: { $0.key < $1.key }) {
            guard let option = declared[name] else { continue }
            guard let value = option.value(of: given.text) else {
                throw GeneratorError.setting(
                    "--\(name)", expected: option.kind == .flag ? "true or false" : "\(option.kind)",
                    found: given.text, advice: option.help)
            }
            // A flag that is off is one that is not given.
            if value != .flag(false) { options[name] = value }
        }
        options[VariantSetting.weights] = nil
        options[VariantSetting.negativePrompt] = nil
        return try options.withBothStopFrequencies()
    }
}

extension GeneratorOptionValues {
    /// The options with `ds` and `dt` in place of `d0`, which generators do not know.
    ///
    /// - Throws: `GeneratorError` if one of the two is given as well.
    package func withBothStopFrequencies() throws -> GeneratorOptionValues {
        var options = self
        guard let stop = options.removeValue(forKey: VariantSetting.stopFrequency) else { return options }
        for name in ["ds", "dt"] {
            if let other = options.updateValue(stop, forKey: name) {
                throw GeneratorError.contradiction("--\(name) \(other.text)", VariantSetting.stopFrequency)
            }
        }
        return options
    }
}

extension BundledGenerator {
    /// Checks settings without opening any weights. Of a factor, only the first value is tried.
    ///
    /// - Throws: `GeneratorError` for settings that contradict each other.
    package static func check(_ given: [GivenSetting]) throws {
        let flags = descriptor.components.map(\.option)
        let fixed = given.filter { !$0.isFactor || !flags.contains($0.name) }
        let declared = Dictionary(uniqueKeysWithValues: settings.map { ($0.name, $0) })
        let values = SettingValues(fixed.map { ($0.name, $0.values[0]) }) { $1 }.filter {
            !$0.value.isDefault
        }
        try GeneratorRegistry.check(BundledFactory.options(values, of: declared), for: id)
    }
}

/// Builds the variants of a custom model. Each is the same script with other options.
struct CustomFactory: ModelFactory {
    private let path: String
    private let programs: ExternalPrograms
    private let host: any PlanningHost
    private let processes: ExternalGenerator.Processes
    /// The script with the first value of each setting. It tells which options and components the model has.
    private let first: ExternalGenerator
    private let firstValues: [String: OptionValue]
    /// The number of variants built so far. It gives each its own `BuiltGenerator.networks`.
    private var builtCount = 0

    /// Starts the program with the first value of each setting, to learn which options it has.
    ///
    /// - Throws: `RunnerError.unknown` if there is no such program, `WorkerError`.
    init(
        _ choice: ChosenGenerator, settings: [GivenSetting], _ configuration: RunConfiguration,
        _ resolver: PlanResolver
    ) throws {
        guard let path = WorkerProgram.path(named: choice.id) else {
            throw RunnerError.unknownName(
                kind: "generator", choice.id,
                GeneratorRegistry.ids + WorkerProgram.adapterNames + [
                    ChosenGenerator.smallModel
                ])
        }
        self.path = path
        programs = resolver.programs
        host = resolver.host
        processes = ExternalGenerator.Processes(
            count: configuration.workers, timeLimit: configuration.timeLimit, freesGPU: configuration.freesGPU
        )
        let options = settings.filter {
            ![VariantSetting.weights, VariantSetting.negativePrompt].contains($0.name)
        }
        // The program rejects an option of its own entry that it does not have. Others may be meant for other models.
        let modelOptions = options.filter { $0.origin == .model }.map(\.name)
        let values = SettingValues(options.map { ($0.name, $0.values[0]) }) { $1 }.filter {
            !$0.value.isDefault
        }
        first = try programs.generator(
            Self.program(path, values, required: modelOptions), processes, host)
        firstValues = values.mapValues(\.parsed)
    }

    var settingNames: [String] {
        let hasOwn = first.optionNames.spelt(like: VariantSetting.negativePrompt) != nil
        return first.optionNames + (hasOwn ? [] : [VariantSetting.negativePrompt])
    }

    func setting(withAlias alias: String) -> String? { first.option(withAlias: alias) }

    var components: [ModelComponent] { first.components }

    mutating func ablate(_ built: BuiltGenerator, _ values: SettingValues, to row: Ablation) throws
        -> BuiltGenerator
    {
        var values = values
        for component in components where !row.has(component) {
            values[component.option] = .init(.flag(component.offValue))
        }
        return try build(values)
    }

    mutating func build(_ values: SettingValues) throws -> BuiltGenerator {
        try build(values, reference: nil)
    }

    /// - Parameter reference: the built-in generator's setup, if the script is the adapter of `ReferenceFactory`.
    mutating func build(_ values: SettingValues, reference: ReferenceSetup?) throws -> BuiltGenerator {
        let options = values.filter { first.optionNames.contains($0.key) }
        // The script was started once with the first value of each setting, and that generator can serve as the first variant.
        // It cannot if that value has switched off a component which this variant has.
        let dropsSwitch = components.contains {
            options[$0.option] == nil && first.options[$0.option] == .flag($0.offValue)
        }
        let isFirst =
            builtCount == 0 && !dropsSwitch && options.allSatisfy { firstValues[$0.key] == $0.value.parsed }
        // With other values, such as another pipeline, the script may have other options than `first`. All are therefore
        // required, so that it fails instead of ignoring one.
        let generator =
            try isFirst
            ? first
            : programs.generator(
                Self.program(path, options, required: Array(options.keys)), processes, host,
                reference: reference)
        builtCount += 1
        let flags = components.map(\.option)
        let shown = generator.options.filter { !flags.contains($0.key) }.map { name, value in
            VariantSetting(name, VariantSetting.text(ofNumber: value.text))
        }
        let ignored = generator.ignoresNegativePrompt ? [VariantSetting.negativePrompt] : []
        return BuiltGenerator(generator: generator, networks: builtCount, values: shown, ignored: ignored)
    }

    /// Returns a script with its options. It rejects a `required` option that it does not have, and ignores any other.
    private static func program(_ path: String, _ values: SettingValues, required: [String]) throws
        -> WorkerProgram
    {
        let parsed = values.mapValues(\.parsed)
        var program = try WorkerProgram(
            path: path, options: parsed.filter { required.contains($0.key) },
            shared: parsed.filter { !required.contains($0.key) })
        program.spellings = values.mapValues(\.text)
        return program
    }
}

/// Builds variants that run the ConsistI2V authors' PyTorch code. Each is planned with the built-in generator, whose weights
/// and settings are then passed to the adapter script.
struct ReferenceFactory: ModelFactory {
    /// Settings that the bundled generator turns into others.
    private static let resolvedSettings = ["preset", VariantSetting.stopFrequency, VariantSetting.weights]

    var bundled: BundledFactory
    var adapter: CustomFactory

    var settingNames: [String] {
        adapter.settingNames.filter { $0 != ReferenceSetup.modelOption } + Self.resolvedSettings
    }

    var components: [ModelComponent] { bundled.components.filter(adapter.components.contains) }

    func setting(withAlias alias: String) -> String? { nil }

    mutating func build(_ values: SettingValues) throws -> BuiltGenerator {
        try adapted(bundled.build(values), values)
    }

    mutating func ablate(_ built: BuiltGenerator, _ values: SettingValues, to row: Ablation) throws
        -> BuiltGenerator
    {
        let original = try bundled.build(values)
        return try adapted(bundled.ablate(original, values, to: row), values)
    }

    /// Returns the adapter script with the weights and settings of `original`, plus the values that only the script knows.
    private mutating func adapted(_ original: BuiltGenerator, _ values: SettingValues) throws
        -> BuiltGenerator
    {
        guard let generator = original.generator as? ConsistI2VGenerator else {
            preconditionFailure("the adapter has no setting that gives another generator")
        }
        let setup = try ReferenceSetup(generator)
        let customValues = values.filter { !bundled.settingNames.contains($0.key) }
        var built = try adapter.build(
            customValues.merging(setup.options.mapValues { .init($0) }) { $1 }, reference: setup)
        built.values = built.values.filter { $0.name != ReferenceSetup.modelOption } + original.values
        built.warnings = original.warnings
        built.checkpoint = original.checkpoint
        return built
    }
}
