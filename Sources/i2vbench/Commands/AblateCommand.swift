import ArgumentParser
import Experiments
import Files
import Harness

struct AblateCommand: ShortHelpCommand {
    static let configuration = CommandConfiguration(
        commandName: "ablate", abstract: "Run the FrameInit / T.Cond / S.Cond ablation.",
        discussion: """
            Removes FrameInit, T.Cond and S.Cond one after another, with the same prompts, first frames and seeds. A custom \
            model declares its own components. For each component and metric, the report says whether removing it is better, worse, equivalent or undecided.

            It takes the test sets and plans of `i2vbench sweep`, and has its exit codes. Repeating it resumes it.
            """)

    static let commonOptions = [
        "--dry-run", "--rows", "--factorial", "--out", "--limit", "--metrics", "--weights", "--seeds",
        "--steps", "--margin", "--device",
    ]

    static let examples = """
        i2vbench ablate demo --limit 2 --steps 2 --metrics clipsim
        i2vbench ablate demo --rows full,scond --dry-run
        i2vbench ablate demo --factorial --dry-run
        """

    @OptionGroup var generation: GenerationOptions

    @OptionGroup var ablation: AblationOptions
    @OptionGroup var options: HarnessOptions
    @OptionGroup(title: "Verdicts") var comparison: PlanArguments<Groups.Baseline>
    @OptionGroup(title: "Sampling") var sampling: SamplingOptions
    @OptionGroup(title: "Computing") var computing: SharedComputeOptions
    @OptionGroup(title: "Messages") var messages: OutputOptions

    /// `ablate PLAN` is a sweep of that plan with ablations, and has the options and the results folder of one.
    ///
    /// - Returns: nil unless the arguments are those of such a sweep.
    static func sweep(ofPlanIn arguments: [String]) throws -> SweepCommand? {
        guard var sweep = try? SweepCommand.parse(arguments), isPlan(sweep.options.plan) else { return nil }
        if sweep.options.ablation.chosen == nil, try !sweep.options.source.hasAblations {
            sweep.options.ablation.rows = AblationRows.standard
        }
        return sweep
    }

    private static func isPlan(_ name: String) -> Bool {
        PathKind(at: name) == .file && PlanSource.Kind(name) == .file
    }

    func run() throws {
        // The parser names the option that a plan does not take.
        if Self.isPlan(generation.suite) {
            _ = try SweepCommand.parse(Array(CommandLine.arguments.dropFirst(2)))
        }
        ablation.warnOfSingleRow(messages)
        var configuration = try generation.configuration(options, sampling.values, computing)
        configuration.requestedStudy = .ablation(AblationRows(ablation.chosen ?? AblationRows.standard))
        configuration.apply(checked: comparison.given)
        try options.evaluate(
            configuration, on: computing.device, folder: generation.folder(of: configuration, "-ablation"),
            messages)
    }
}
