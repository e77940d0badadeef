import ArgumentParser
import Generators
import I2VBenchKit
import Tensor

struct RunCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "run", abstract: "Sweep one test set, without a plan file.",
        discussion: """
            Running the same command again resumes it. Ctrl-C stops after the current batch of videos; press it twice \
            to stop immediately.

            Exit codes: 0 success, 1 failure, 2 some samples or metrics are missing, 64 usage, 65 bad data, \
            69 weights unavailable, 130 interrupted.
            """, shouldDisplay: false)

    static let commonOptions = [
        "--dry-run", "--out", "--limit", "--metrics", "--weights", "--model", "--ablate", "--vary",
        "--prompts", "--seeds", "--steps", "--device",
    ]

    static let examples = """
        i2vbench run demo --limit 2 --steps 2 --metrics clipsim
        i2vbench demo render --count 1 --out my-videos
        i2vbench run folder my-videos --limit 2 --steps 2 --weights demo --metrics isim
        """

    @OptionGroup var generation: GenerationOptions

    @Flag(
        help: """
            Add the paper's ablation: without FrameInit, temporal and spatial conditioning. For other variants, \
            use `i2vbench ablate`.
            """)
    var ablate = false

    @OptionGroup var options: HarnessOptions
    @OptionGroup(title: "Verdicts") var comparison: PlanArguments<Groups.Baseline>
    @OptionGroup(title: "Sampling") var sampling: SamplingOptions
    @OptionGroup(title: "Computing") var computing: SharedComputeOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        var configuration = try generation.configuration(options, sampling.values, computing)
        configuration.requestedStudy = ablate ? .ablation(AblationRows(AblationRows.standard)) : .single
        configuration.apply(checked: comparison.given)
        try options.evaluate(
            configuration, on: computing.device, folder: generation.folder(of: configuration), messages)
    }
}

struct GridCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "grid", abstract: "Sweep the settings of FrameInit.",
        discussion: """
            Every τ is combined with every D₀, with the same prompts, first frames and seeds. The report has \
            a contact sheet (rows τ, columns D₀) and shows motion against consistency as a table and as a \
            chart with its Pareto front.

            Running the same command again resumes it. Exit codes are those of `i2vbench sweep`.
            """, shouldDisplay: false)

    static let commonOptions = [
        "--dry-run", "--tau", "--d0", "--baseline", "--out", "--limit", "--metrics", "--weights", "--seeds",
        "--steps", "--device",
    ]

    static let examples = """
        i2vbench grid demo --limit 2 --steps 2 --tau 1000,850 --d0 0.25 --metrics isim
        i2vbench grid demo --dry-run
        """

    private static let metrics = [
        "dynamic_degree", "dynamic_degree@flow", "subject_consistency", "background_consistency",
        "motion_smoothness", "temporal_flickering", "isim",
    ]

    @OptionGroup var generation: GenerationOptions

    @Option(
        help: .value(
            "a,b",
            "Values of τ, the noise step of the static first-frame video: 0 (no noise) to 1000 (almost "
                + "only noise), separated by commas."))
    var tau = "1000,850,700"

    @Option(
        name: .customLong("d0"),
        help: .value(
            "a,b", "Values of D₀, the stop frequency in space and time: 0 to 1, separated by commas."))
    var stopFrequencies = "0.25,0.5"

    @Flag(help: "Add a variant without FrameInit.")
    var baseline = false

    @OptionGroup var options: HarnessOptions
    @OptionGroup(title: "Sampling") var sampling: DeclaredOptions<OptionsBesideGrid>
    @OptionGroup(title: "Computing") var computing: SharedComputeOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    func run() throws {
        let grid = try FrameInitGrid(
            steps: numbers(tau, "--tau", Int.init),
            stopFrequencies: numbers(stopFrequencies, "--d0", Double.init), includesBaseline: baseline)
        var configuration = try generation.configuration(options, sampling.values, computing)
        configuration.study = .grid(grid)
        if configuration.metrics == nil { configuration.metrics = Self.metrics }
        try options.evaluate(
            configuration, on: computing.device, folder: generation.folder(of: configuration, "-grid"),
            messages)
    }

    private func numbers<Value>(_ text: String, _ option: String, _ read: (String) -> Value?) throws
        -> [Value]
    {
        try text.split(separator: ",", omittingEmptySubsequences: false).map { part in
            guard let number = read(part.filter { !$0.isWhitespace }) else {
                throw ValidationError(
                    "\(option): expected numbers separated by commas, found “\(text)”.")
            }
            return number
        }
    }
}

/// How much of a generation goes through the U-Net at once.
struct BatchOptions: ParsableArguments {
    @Option(
        help: .value(
            "auto|n",
            "Batch size of the U-Net: auto (as memory allows) or a number. Guidance needs two or three "
                + "entries per video. Results do not depend on it."))
    var batch = BatchSize.automatic
}

extension BatchSize: ExpressibleByArgument {
    public init?(argument: String) { self.init(argument) }

    public var defaultValueDescription: String {
        switch self {
        case .automatic: "auto"
        case .copies(let count): "\(count)"
        }
    }
}
