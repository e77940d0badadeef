import Benchmarks
import Checkpoints
import Downloads
import Foundation
import Harness
import Reports
import Store
import Tensor

/// Runs an experiment plan: one ``Evaluation`` for each of its test sets, in one store.
///
///     var overrides = PlanOverrides()
///     overrides.tables = [3]
///     overrides.data = ["datasets"]
///     let results = try SweepEvaluation(plan: "paper", overrides: overrides).run()
///     print(results.runs[0].value(of: .fvd) ?? .nan)
///
/// Running the same plan again does what is missing.
public struct SweepEvaluation: Sendable {
    /// Whether to go without missing weights instead of downloading them.
    public var isOffline: Bool {
        get { context.isOffline }
        set { context.isOffline = newValue }
    }
    /// How many videos are scored in parallel; nil for as many as are good for this machine.
    public var jobs: Int? {
        get { context.jobs }
        set { context.jobs = newValue }
    }
    /// Whether to retry files that crashed the program before.
    public var retriesCrashed: Bool {
        get { context.retriesCrashed }
        set { context.retriesCrashed = newValue }
    }
    /// Whether reports include published tables even if the plan does not ask for them.
    public var withPublished = false

    package var plan: Plan
    package var filter = PlanFilter()
    package var threads = ProcessInfo.processInfo.activeProcessorCount
    package var part = RunPart.whole
    /// The context. Its folder is that of the whole plan, also in a shard.
    package var context: EvaluationContext
    /// Where the results are backed up, and how many seconds lie between two backups.
    package var backup: SweepArchive.Settings?
    private var root: ResultFolder { context.folder }

    /// Reads a plan.
    ///
    /// - Parameters:
    ///   - plan: a plan file, a test set, or `paper` for the tables of the ConsistI2V paper.
    ///   - folder: where results go; `runs/` and the plan's name unless told otherwise.
    /// - Throws: `RunnerError.plan` with every problem of the plan, `TestSetError`.
    public init(
        plan: String, overrides: PlanOverrides = PlanOverrides(), folder: String? = nil,
        suites testSetRegistry: TestSetRegistry? = nil, locator: WeightLocator = .standard
    ) throws {
        try self.init(
            PlanSource(plan, overrides: overrides), folder: folder,
            testSetRegistry: try testSetRegistry ?? TestSetRegistry(),
            locator: locator)
    }

    /// - Parameter options: further options of the command that repeats the sweep.
    package init(
        _ source: PlanSource, folder: String?, testSetRegistry: TestSetRegistry,
        locator: WeightLocator = .standard,
        options: [RecordedCommand.Option] = [], allowsMissingDatasets: Bool = false
    ) throws {
        plan = try source.read(
            testSetRegistry: testSetRegistry, options: options, allowsMissingDatasets: allowsMissingDatasets)

        let root = folder.map { ResultFolder($0) } ?? ResultFolder(name: plan.name, for: source.input)
        context = EvaluationContext(folder: root, testSetRegistry: testSetRegistry, locator: locator)
    }

    /// The results of the whole plan, or of this shard. A shard has a folder of its own unless the user named one.
    package var folder: SweepFolder {
        let whole = SweepFolder(root.path)
        guard case .shard(let shard) = part, !root.isNamed else { return whole }
        return whole.shard(shard.position, of: shard.count)
    }

    /// The command that joins the shards in the default results folder.
    package var mergeCommand: String {
        var command = plan.run.request
        command?.name = "merge"
        command?.options += filter.metricOptions
        return command?.text ?? "i2vbench merge PLAN"
    }

    /// Creates the results folder and records its inputs.
    package func makeFolder() throws { _ = try root.make() }

    /// Reserves the results folder while `body` runs. A driver has to be made after that, because it keeps the folder's path.
    package func withClaimedFolder<Result>(_ body: () throws -> Result) throws -> Result {
        try root.claimed(during: body)
    }

    /// Returns a driver for the plan as this command has changed it, with its filter, threads and shard.
    package func driver() throws -> EvaluationDriver {
        var plan = plan
        plan.withPublished = withPublished || plan.withPublished
        plan.run.compute = plan.compute(threads: threads)
        var context = context.withNewPrograms
        context.folder = root.fixed(at: folder.path)
        context.spareFolders = [folder, backup?.folder].compactMap { $0?.whole }.flatMap {
            [$0.path] + $0.shardFolders
        }
        if part == .whole {
            context.overview = { [folder] in try UnmergedShards(in: folder.path)?.open() }
        }
        var driver = try EvaluationDriver(plan, only: filter, context: context)
        driver.part = part
        return driver
    }

    /// Downloads missing weights, generates and scores what is missing, and writes a report for each test set and one for all.
    ///
    /// - Throws: ``Evaluation/Interrupted``, with everything finished kept, and what ``Evaluation`` throws.
    public func run(
        observer: any RunObserver = SilentObserver(), interruption: Interruption = Interruption()
    ) throws -> SweepReport {
        let report = try withClaimedFolder {
            try results(of: driver(), observer: observer, interruption: interruption)
        }
        if let outcome = report.outcomes.first(where: \.isInterrupted) {
            throw Evaluation.Interrupted(outcome: outcome)
        }
        return report
    }

    /// Runs the driver. Unlike `run`, this returns an interruption as part of the results.
    package func results(of driver: EvaluationDriver, observer: any RunObserver, interruption: Interruption)
        throws -> SweepReport
    {
        var driver = driver
        let storage = SweepStorage(
            root: root, folder: folder, part: part, backup: backup,
            interruption: interruption)
        driver.storage = storage
        return try driver.run(observer: storage.saving(during: observer), interruption: interruption) {
            try report($0, of: driver, observer)
        }
    }

    /// Merges finished shards into the results folder and writes the reports.
    ///
    /// - Parameter shards: their folders; empty for `shards/*` in the results folder.
    package func merge(_ shards: [String], observer: any RunObserver, interruption: Interruption) throws
        -> SweepReport
    {
        var driver = try driver()
        driver.part = .joined
        driver.context.otherStores += shards.map { SweepFolder($0).store }
        var storage = MergedStorage(
            planFile: plan.run.request?.operands.first ?? plan.file, shards: shards, target: folder,
            context: driver.context, checkpoints: ShardCheckpoints(driver))
        // The plan of a training depends on what its shards have, so they are chosen first.
        if let checkpoints = storage.checkpoints {
            if shards.isEmpty {
                storage.chosen = try ShardChoice(in: folder, for: nil, checkpoints: checkpoints)
            }
            let folders = storage.chosen?.folders ?? shards
            driver.context.mergedFolders = folders
            try driver.fixCheckpoints(plan.run.fixedCheckpoints ?? checkpoints.common(to: folders))
        }
        driver.storage = storage
        return try driver.run(observer: observer, interruption: interruption) {
            try report($0, of: driver, observer)
        }
    }

    private func report(
        _ results: EvaluationDriver.Results, of driver: EvaluationDriver, _ observer: any RunObserver
    ) throws
        -> SweepReport
    {
        let entries = try plan.testSets(in: filter)
        let runs = plan.testSets.compactMap { entry in
            results.reportsByTestSet[entry.name].map { PaperTables.Run(table: entry.table, report: $0) }
        }
        let home = URL(fileURLWithPath: folder.path, isDirectory: true)
        try PaperTables(runs)?.write(to: home, note: observer.report)

        // A table that this command touches is filled from all its test sets.
        let tables = PaperTables(runs.filter { entries.map(\.table).contains($0.table) })
        return SweepReport(
            names: entries.map(\.name), runs: results.reports, outcomes: results.outcomes, folder: home,
            paperTables: tables?.markdown, experiment: results.experiment,
            reportsByTestSet: results.reportsByTestSet,
            hasWholePaper: try refreshPaper(results, of: driver, observer),
            lacksNamedMetric: results.lacksNamedMetric)
    }

    /// Writes the plan's tables and figures for a paper. Returns false if one could not be made.
    private func refreshPaper(
        _ results: EvaluationDriver.Results, of driver: EvaluationDriver, _ observer: any RunObserver
    ) throws -> Bool {
        guard let paper = plan.paper, !part.isShard else { return true }
        if case .worker = context.role { return true }
        guard let experiment = results.experiment else {
            observer.report(paper.reasonToKeep("the sweep has not finished"))
            return true
        }
        let options = (plan.changingOptions + filter.metricOptions).words
        return try paper.refresh(
            from: experiment, of: driver, name: plan.name, options: options, note: observer.report)
    }
}

/// The result of a sweep.
public struct SweepReport: Sendable {
    /// Names of the plan's test sets, in its order.
    public let names: [String]
    /// The report of each test set.
    public let runs: [EvaluationReport]
    /// A summary of the finished, failed and missing work of each test set.
    public let outcomes: [RunOutcome]
    /// The folder with the store, the videos and the report. Several test sets have a subfolder each.
    public let folder: URL
    /// The paper's tables as Markdown; nil unless the plan's test sets name some.
    public let paperTables: String?
    /// All test sets of the folder, also those that this command did not work on.
    package let experiment: ExperimentResults?
    /// Their reports, by their names.
    let reportsByTestSet: [String: Report]
    /// False if a table or a figure of the plan's paper could not be made.
    let hasWholePaper: Bool
    /// Whether some test set cannot have a metric that the user has named.
    let lacksNamedMetric: Bool

    /// The first page for all test sets; nil after an interruption, and for a shard.
    package var page: FirstPage? {
        guard let experiment else { return nil }
        let testSets = experiment.testSets.map {
            SweepDocument.TestSet($0.name, reportsByTestSet[$0.name].map(ReportPages.init))
        }
        return SweepDocument(title: experiment.title, testSets, paperTables: experiment.paperTables).page
    }

    /// The exit code: 0, 2 (some samples or metrics are missing), 69 (no metric of any test set has its weights) or 130
    /// (interrupted).
    public var exitCode: Int32 {
        let codes = Set(outcomes.map(\.exitCode))
        if codes.contains(130) { return 130 }
        // Test sets that end differently make a partial result.
        let code = codes.count == 1 ? codes.first ?? 0 : 2
        let isIncomplete = !hasWholePaper || lacksNamedMetric
        return code == 0 && isIncomplete ? 2 : code
    }
}

/// The store of a merge: all shards, checked against each other and against the plan.
private struct MergedStorage: ResultStorage {
    let planFile: String
    /// The folders of the shards. If it is empty, those in the results folder that match the plan are used.
    let shards: [String]
    let target: SweepFolder
    let context: EvaluationContext
    let checkpoints: ShardCheckpoints?
    var chosen: ShardChoice?

    func open(for resolved: [ResolvedPlan], observer: any RunObserver) throws -> Store {
        let plans = resolved.map(\.plan)
        let chosen = try chosen ?? (shards.isEmpty ? ShardChoice(in: target, for: plans) : nil)
        if let note = chosen?.note { observer.report(note) }
        var merge = ShardMerge(plans, planFile: planFile, folders: chosen?.folders ?? shards)
        merge.inputs = resolved.map(RunInputs.init)
        merge.programs = ShardPrograms(context)
        merge.checkpoints = checkpoints
        defer { withExtendedLifetime(merge) {} }
        return try merge.join(into: target, observer: observer)
    }

    func take(_ work: [EarlierWork], into store: Store, observer: any RunObserver) throws {}
    func finish(_ store: Store) throws {}
}
