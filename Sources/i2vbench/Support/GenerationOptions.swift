import ArgumentParser
import Benchmarks
import Files
import Generators
import I2VBenchKit
import Media

/// What the commands that generate a suite's videos have in common.
struct GenerationOptions: ParsableArguments {
    @Argument(
        help:
            "Id of the test set, such as demo, or a folder or manifest of your own; see `i2vbench list suites`."
    )
    var suite: String

    @Argument(
        help: """
            For `folder`: a manifest (CSV, JSON, JSONL, YAML) or a folder of images or videos. For a \
            dataset: its folder, or a list from `i2vbench suite prepare`.
            """)
    var path: String?

    @Option(help: .value("path", "Same as the second argument."))
    var data: String?

    @Option(
        help: .value(
            "file", "Annotation file of the dataset, if it has another name than the test set expects.")
    )
    var annotations: String?

    @Option(
        help: .value(
            "a,b",
            "Models to run, separated by commas: ids from `i2vbench list generators`, custom models "
                + "such as my_model.py, or none to score only imported models."))
    var generator = ConsistI2VGenerator.id

    @Option(help: .value("a,b", "Imported models to include: names from `i2vbench import`, all, or files."))
    var systems: String?

    @OptionGroup var prompts: PromptsOption
    @OptionGroup var chosen: SystemOption

    @Option(
        name: .customLong("generator-option"),
        help: .value("name=value", "Option for a custom model in --generator; can be repeated."))
    var programOptions: [String] = []

    @OptionGroup var factors: FactorOption

    @Option(help: "Processes per custom model in --generator, each with its own GPU.")
    var workers = 1

    @Flag(name: .customLong("free-gpu"), help: "Stop custom models while scoring, if they fill the GPU.")
    var freesGPU = false

    @Option(help: .value("seeds", "Seeds such as 0, 0..2 or 1,5,9."))
    var seeds = "0"

    @Option(
        help: .value("weights", "Weights of the model that generates the videos (default: as --weights)."))
    var generatorWeights: String?

    @Option(help: "Negative prompt.")
    var negativePrompt: String?

    @Option(help: "H.264 constant rate factor, 0 (best) to 51.")
    var crf = 10.0

    @Flag(help: "Store videos losslessly (FFV1).")
    var lossless = false

    func validate() throws {
        try require(
            !HarnessOptions.list(generator).isEmpty, "--generator is empty; see `i2vbench list generators`.")
        if let odd = programOptions.first(where: { !$0.contains("=") || $0.hasPrefix("=") }) {
            throw ValidationError("--generator-option: expected name=value, found “\(odd)”.")
        }
        try require(
            path == nil || data == nil, "give the data either as an argument or with --data, not both.")
    }

    /// Every generator once; empty for `none`.
    private var choices: [ChosenGenerator] {
        let ids = HarnessOptions.list(generator).map { name in
            PathKind(at: name) == .file ? name : GeneratorRegistry.ids.spelt(like: name) ?? name
        }
        return ids == [RunConfiguration.noGenerator] ? [] : ids.uniqued().map { ChosenGenerator($0) }
    }

    /// Where results go unless told otherwise: every data set and folder of files has its own.
    func folder(of configuration: RunConfiguration, _ ending: String = "") -> ResultFolder {
        guard case .generate(let suite, let files) = configuration.task else {
            preconditionFailure("these options describe a run that generates")
        }
        return ResultFolder(name: suite + ending, for: files)
    }

    /// A run of the suite with these options and those that all runs share.
    func configuration(
        _ harness: HarnessOptions, _ sampling: GeneratorOptionValues, _ computing: SharedComputeOptions
    ) throws -> RunConfiguration {
        let choice = try harness.own.choice(named: suite, data: path ?? data)
        var configuration = harness.configuration(.generate(suite: choice.id, files: choice.files), computing)
        configuration.annotations = annotations
        configuration.input.prompts = prompts.prompts
        configuration.generators = choices
        configuration.onlySystems = chosen.names
        configuration.systems = try SystemFolder(out: harness.out, suite: choice).files(systems)
        configuration.seeds = try SeedList.parse(seeds)
        configuration.generatorWeights = generatorWeights
        configuration.encoding = lossless ? .ffv1 : .h264(quality: crf)
        configuration.negativePrompt = negativePrompt
        configuration.generatorOptions = sampling
        configuration.workers = workers
        configuration.freesGPU = freesGPU
        for option in programOptions {
            let parts = option.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            var setting = GivenSetting(
                String(parts[0]), .init(parsing: String(parts[1])), origin: .commandLine)
            setting.isForCustomModels = true
            configuration.settings.append(setting)
        }
        let fixed = [
            generatorWeights.map { _ in VariantSetting.weights },
            negativePrompt.map { _ in VariantSetting.negativePrompt },
        ]
        configuration.settings += try GivenSetting.factors(
            factors.vary,
            besides: sampling.names + configuration.settings.map(\.name) + fixed.compactMap(\.self))
        return configuration
    }
}

struct FactorOption: ParsableArguments {
    @Option(
        help: .value(
            "name=a,b",
            "Run a variant for each value of a setting, such as text-guidance=1,4,7.5 or "
                + "generator-weights=ckpt-500,ckpt-1000. Repeat it to combine several settings."))
    var vary: [String] = []
}

/// The options of all bundled generators, as they declare them. What is not given keeps the generator's value.
///
/// The parser finds options by reflection; this type reflects as if it had one property for every option, so a new
/// option of a generator is parsed, described and completed without a word here.
struct DeclaredOptions<Selection: OptionSelection>: ParsableArguments, CustomReflectable {
    private let fields: [Field]

    init() { fields = Self.options.map { Field($0.option, generators: $0.generators) } }

    init(from decoder: any Decoder) throws {
        let values = try decoder.container(keyedBy: FieldName.self)
        fields = try Self.options.map { try Field($0.option, in: values) }
    }

    private static var options: [(option: GeneratorOption, generators: [String])] {
        GeneratorRegistry.options.filter { !Selection.excluded.contains($0.option.name) }
    }

    var customMirror: Mirror {
        Mirror(
            self, children: fields.map { (label: $0.name as String?, value: $0.wrapper) },
            displayStyle: .struct)
    }

    var values: GeneratorOptionValues {
        fields.reduce(into: GeneratorOptionValues()) { $0[$1.name] = $1.value }
    }
}

protocol OptionSelection {
    static var excluded: Set<String> { get }
}

enum EveryOption: OptionSelection {
    static let excluded: Set<String> = []
}

enum OptionsBesideGrid: OptionSelection {
    static let excluded: Set = ["no-frameinit", "tau", "ds", "dt"]
}

typealias SamplingOptions = DeclaredOptions<EveryOption>

/// One option: its declaration for the parser, and after parsing its value.
private struct Field {
    let name: String
    let wrapper: Any
    let value: OptionValue?

    init(_ option: GeneratorOption, generators: [String]) {
        (name, value) = (option.name, nil)
        let long = NameSpecification.customLong(option.name)
        let isShared = GeneratorRegistry.all.allSatisfy {
            $0.descriptor.isControl || generators.contains($0.id)
        }
        let note = isShared ? "" : " (\(generators.joined(separator: ", ")))"
        let help = ArgumentHelp(option.help + note)
        wrapper =
            switch option.kind {
            case .integer: Option<Int?>(name: long, help: help)
            case .number: Option<Double?>(name: long, help: help)
            case .text: Option<String?>(name: long, help: help)
            case .path: Option<String?>(name: long, help: help, completion: .file())
            case .choice(let values): Option<String?>(name: long, help: help, completion: .list(values))
            case .flag: Flag<Bool>(wrappedValue: false, name: long, help: help)
            }
    }

    init(_ option: GeneratorOption, in values: KeyedDecodingContainer<FieldName>) throws {
        name = option.name
        let key = FieldName(stringValue: option.name)
        switch option.kind {
        case .integer:
            let parsed = try values.decode(Option<Int?>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue.map { .integer($0) })
        case .number:
            let parsed = try values.decode(Option<Double?>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue.map { .number($0) })
        case .text, .path, .choice:
            let parsed = try values.decode(Option<String?>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue.map { .text($0) })
        case .flag:
            let parsed = try values.decode(Flag<Bool>.self, forKey: key)
            (wrapper, value) = (parsed, parsed.wrappedValue ? .flag(true) : nil)
        }
    }
}
