import ArgumentParser
import Benchmarks
import Foundation
import I2VBenchKit
import Tensor

/// The options of all commands that take a plan: the plan, its results folder, and values that replace the plan's.
struct SweepOptions: ParsableArguments {
    @Argument(
        help: .value(
            "plan", "A folder of clips or images, a table, a dataset's name, a plan file (YAML), or “paper”."),
        completion: .file())
    var plan: String

    @Option(help: .value("folder", "Results folder (default: runs/ and the name of the test set or plan)."))
    var out: String?

    /// A copy of the plan to read instead. Slurm jobs use the plan as it was submitted, and `reproduce` as it was run.
    @Option(help: .private)
    var planCopy: String?

    @Option(help: .value("1,2,3,5", "Fill only these tables of the paper."))
    var table: [String] = []

    @Option(
        help: .value(
            "path",
            "Folder with the files of a table or of the datasets; or NAME=PATH, which can be repeated."
        ))
    var data: [String] = []

    @Option(help: .value("file", "Annotation file of the dataset; NAME=FILE if the plan has several."))
    var annotations: [String] = []

    @Option(
        name: .model,
        help: .value(
            "a,b",
            "Models to run instead of consisti2v or the plan's: checkpoints, trainings, scripts, folders of videos, or small (built in; only moves the camera). With a custom model, the paper's Table 5 is skipped."
        ))
    var generator: String?

    @Option(
        help: .value("a,b", "Metrics to use instead of the default ones or the plan's, separated by commas."))
    var metrics: String?

    @OptionGroup var common: CommonOptions
    @OptionGroup var models: ModelOptions
    @OptionGroup var ablation: AblationOptions
    @OptionGroup(title: "Verdicts") var comparison: PlanArguments<Groups.Baseline>
    @OptionGroup(title: "Input files") var images: PlanArguments<Groups.Images>
    @OptionGroup(title: "Frames") var rate: PlanArguments<Groups.RateOfPlan>
    @OptionGroup(title: "Computing") var computing: SharedComputeOptions
    @OptionGroup(title: "Sampling") var sampling: DeclaredOptions<OptionsBesideRate>

    var testSetOptions: TestSetOptions { common.testSetOptions }
    var chosenMetrics: [String]? { metrics.map(ScoreOptions.list) }

    /// The options that change the plan, for another command on it.
    var overriding: [RecordedCommand.Option] {
        source.overrides.commandOptions + .init("--metrics", each: [metrics])
    }

    private var tables: [String] { table.flatMap(ScoreOptions.list) }

    /// `--fps` with numbers alone is read like the sampling options: the last one counts, and the plan checks its range.
    private var numericRate: PlanValues? {
        guard rate.given.values.flatMap(\.texts).allSatisfy({ Double($0) != nil }) else { return nil }
        return rate.given.compactMapValues { PlanValue(texts: $0.texts.suffix(1)) }
    }

    func validate() throws {
        if numericRate == nil, let problem = rate.problem { throw ValidationError(problem) }
        try require(
            generator.map(ScoreOptions.list) != [], "--model is empty; see `i2vbench list models`.")
        if let malformed = tables.first(where: { Int($0) == nil }) {
            throw ValidationError("--table: expected numbers such as 3 or 1,2, found “\(malformed)”.")
        }
    }

    var source: PlanSource {
        var overrides = PlanOverrides()
        overrides.tables = tables.compactMap { Int($0) }
        overrides.data = data
        overrides.annotations = annotations
        overrides.values = common.given.replaced(
            by: models.shared.given, comparison.given, images.given, numericRate ?? rate.given,
            computing.arithmetic.given)
        overrides.modelOptions = models.customOptions
        overrides.generators = ScoreOptions.list(generator ?? "")
        overrides.ablations = ablation.chosen
        overrides.vary = models.vary
        overrides.options = sampling.values
        overrides.device = computing.chosenDevice?.name
        return PlanSource(plan, overrides: overrides, copy: planCopy)
    }

    /// Reads the plan. Throws: `RunnerError.plan` with all its problems.
    ///
    /// - Parameter changed: what a command has made of `source`.
    func evaluation(of changed: PlanSource? = nil, allowsMissingDatasets: Bool = false) throws
        -> SweepEvaluation
    {
        var evaluation = try SweepEvaluation(
            changed ?? source, folder: out, testSetRegistry: testSetOptions.registry(),
            options: testSetOptions.recorded,
            allowsMissingDatasets: allowsMissingDatasets)
        evaluation.threads = computing.workers.count
        evaluation.filter.metrics = chosenMetrics
        return evaluation
    }
}
