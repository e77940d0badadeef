import ArgumentParser
import Benchmarks
import Foundation
import I2VBenchKit
import Tensor

/// What the commands on plans have in common: the plan, its results folder, and values that replace the plan's.
struct SweepOptions: ParsableArguments {
    @Argument(
        help: .value("plan", "Plan file (YAML), or “paper” for the tables of the ConsistI2V paper."),
        completion: .file())
    var plan: String

    @Option(help: .value("folder", "Results folder (default: runs/ and the plan's name)."))
    var out: String?

    /// Slurm jobs read the plan as it was when they were submitted, and `reproduce` as it was run.
    @Option(help: .private)
    var planCopy: String?

    @OptionGroup var factors: FactorOption
    @OptionGroup(title: "Computing") var workers: ThreadOption

    @OptionGroup(title: "Computing") var devices: DeviceOverride
    @OptionGroup(title: "Input files") var own: SuiteOptions
    @OptionGroup var changes: OverrideOptions
    @OptionGroup(title: "Sampling") var sampling: SamplingOptions

    var device: DeviceList? { devices.device }

    var source: PlanSource {
        var overrides = changes.overrides
        overrides.options = sampling.values
        overrides.vary = factors.vary
        overrides.device = device?.name
        return PlanSource(plan, overrides: overrides, copy: planCopy)
    }

    /// Reads the plan. Throws: `RunnerError.plan` with all its problems.
    func evaluation(allowsMissingDatasets: Bool = false) throws -> SweepEvaluation {
        var evaluation = try SweepEvaluation(
            source, folder: out, suites: own.registry(), options: SuiteOptions.completing([]) + own.words,
            allowsMissingDatasets: allowsMissingDatasets)
        evaluation.threads = workers.count
        return evaluation
    }
}

struct DeviceOverride: ParsableArguments {
    @Option(help: .value("device", DeviceList.help))
    var device: DeviceList?
}

struct OverrideOptions: ParsableArguments {
    @Option(help: .value("1,2,3,5", "Fill only these tables of the paper."))
    var table: [String] = []

    @Option(
        help: .value(
            "path",
            "Folder that holds the datasets, such as ucf-101/ and msr-vtt/; or SUITE=PATH, which can be repeated."
        ))
    var data: [String] = []

    @Option(help: .value("file", "Annotation file of the dataset; SUITE=FILE if the plan has several."))
    var annotations: [String] = []

    @Option(help: .value("n", "Maximum number of samples of each test set, spread evenly over categories."))
    var limit: Int?

    @Option(help: .value("n", "Skip the samples that --limit n selects, to confirm a result on others."))
    var skip: Int?

    @Option(help: .value("a,b", "Use only these categories."))
    var categories: String?

    @Option(help: .value("seeds", "Seeds such as 0, 0..2 or 1,5,9."))
    var seeds: String?

    @Option(help: .value("weights", HarnessOptions.weightsHelp + "."))
    var weights: String?

    @Option(help: .value("weights", "Weights of the models that generate videos (default: as --weights)."))
    var generatorWeights: String?

    @OptionGroup(title: "Reference videos") var references: ReferenceOptions
    @OptionGroup(title: "Frames") var frames: FrameArguments

    @Option(
        help: .value(
            "seconds", "Seconds that a custom model or metric may be silent while it works on a video."))
    var timeLimit: Double?

    @OptionGroup(title: "Verdicts") var verdicts: VerdictOptions
    @OptionGroup(title: "Verdicts") var comparison: BaselineOption
    @OptionGroup(title: "Input files") var input: InputArguments
    @OptionGroup(title: "Input files") var prompts: PromptsOption

    private var tables: [String] { table.flatMap(HarnessOptions.list) }

    func validate() throws {
        if let odd = tables.first(where: { Int($0) == nil }) {
            throw ValidationError("--table: expected numbers such as 3 or 1,2, found “\(odd)”.")
        }
    }

    var overrides: PlanOverrides {
        var overrides = PlanOverrides()
        overrides.tables = tables.compactMap { Int($0) }
        overrides.data = data
        overrides.annotations = annotations
        overrides.input = input.options
        overrides.input.prompts = prompts.prompts
        overrides.limit = limit
        overrides.skip = skip
        overrides.categories = categories.map(HarnessOptions.list) ?? []
        overrides.seeds = seeds
        overrides.weights = weights
        overrides.generatorWeights = generatorWeights
        overrides.reference = references.reference
        overrides.match = references.match
        overrides.matchesSize = references.matchSize
        overrides.matchesLength = references.matchLength
        overrides.frames = frames.options
        overrides.timeLimit = timeLimit
        overrides.margin = verdicts.margin.text
        overrides.baseline = comparison.baseline
        overrides.untilDecided = verdicts.decidingMetrics
        return overrides
    }
}
