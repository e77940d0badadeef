import Benchmarks
import Checkpoints
import Downloads
import Foundation
import Hashing
import Metrics
import Planning
import Reports
import Running
import Statistics
import Store
import StoredWork
import Tensor

/// Scores or generates videos and writes a report.
///
///     let report = try Evaluation(videos: folder, metrics: [.fvd, .subjectConsistency]).run()
///     print(report.value(of: .subjectConsistency) ?? .nan, report.page.path)
///
/// Everything finished is kept in a store beside the report: running the same evaluation again does what is missing.
/// Evaluations share nothing, so several may run in one process at once.
public struct Evaluation: Sendable {
    /// The settings that say what to score or generate, and how.
    public var configuration: RunConfiguration
    package var context: EvaluationContext

    /// The folder for the report and videos.
    public var folder: ResultFolder {
        get { context.folder }
        set { context.folder = newValue }
    }

    /// Path of the store; nil for `store.sqlite` in the folder.
    public var store: String? {
        get { context.store }
        set { context.store = newValue }
    }

    package var testSetRegistry: TestSetRegistry {
        get { context.testSetRegistry }
        set { context.testSetRegistry = newValue }
    }

    /// Finds the weights of metrics and generators.
    public var locator: WeightLocator {
        get { context.locator }
        set { context.locator = newValue }
    }

    /// Whether to go without missing weights instead of downloading them. Metrics that need them have no values then.
    public var isOffline: Bool {
        get { context.isOffline }
        set { context.isOffline = newValue }
    }

    /// Where missing weights are downloaded from; nil for the servers that the environment names.
    package var downloads: DownloadSettings? {
        get { context.downloads }
        set { context.downloads = newValue }
    }

    /// The number of videos that are scored in parallel, with the threads divided among them. If it is nil, a number that suits
    /// this machine is used. Results do not depend on it.
    public var jobs: Int? {
        get { context.jobs }
        set { context.jobs = newValue }
    }

    /// Whether to retry files that crashed the program before.
    public var retriesCrashed: Bool {
        get { context.retriesCrashed }
        set { context.retriesCrashed = newValue }
    }

    public init(
        _ configuration: RunConfiguration, folder: ResultFolder,
        suites testSetRegistry: TestSetRegistry? = nil,
        locator: WeightLocator = .standard
    ) throws {
        self.configuration = configuration
        context = EvaluationContext(
            folder: folder, testSetRegistry: try testSetRegistry ?? TestSetRegistry(), locator: locator)
    }

    /// Scores finished videos.
    ///
    /// - Parameters:
    ///   - videos: files, folders, patterns or manifests. Several folders are several variants, compared with each other.
    ///   - metrics: the usual ones unless told otherwise.
    ///   - prompts: a file of prompts by video name.
    ///   - images: a folder of input images, matched by name.
    ///   - reference: real videos, or `.npz` files of statistics, that FVD, FID and their like compare with.
    ///   - weights: `official`, `demo`, `synthetic`, or a path.
    ///   - folder: where results go; `runs/` and the name of what is scored unless told otherwise.
    /// - Throws: `TestSetError` where the test sets that come with the library cannot be read.
    public init(
        videos: String..., metrics: [MetricName]? = nil, prompts: String? = nil, images: String? = nil,
        reference: [String] = [], weights: String? = nil, folder: String? = nil
    ) throws {
        var configuration = RunConfiguration(.score(videos: videos, prompts: prompts, images: images))
        configuration.metrics = metrics?.map(\.id)
        configuration.reference = reference
        configuration.weights = weights
        configuration.directory = FileManager.default.currentDirectoryPath
        var command = RecordedCommand("score", videos)
        let given: KeyValuePairs = [
            "--metrics": configuration.metrics?.joined(separator: ","), "--prompts": prompts,
            "--images": images, "--weights": weights,
        ]
        for (flag, value) in given { command.options += .init(flag, each: [value]) }
        if !reference.isEmpty { command.options.append(.init("--reference", reference)) }
        configuration.request = command
        try self.init(configuration, folder: folder.map { ResultFolder($0) } ?? ResultFolder(scoring: videos))
    }

    /// Path of the store.
    public var storePath: String { context.storePath }

    package var driver: EvaluationDriver {
        get throws { try EvaluationDriver(Plan(configuration), context: context.withNewPrograms) }
    }

    /// Resolves the plan and estimates its cost. Nothing is computed or written. The device may be another machine's.
    public func plan() throws -> (plan: ResolvedPlan, estimate: PlanEstimate) { try driver.planAsItIs() }

    /// Downloads missing weights, generates and scores what is missing, and writes the report.
    ///
    /// - Parameters:
    ///   - observer: receives progress and messages.
    ///   - interruption: ends the evaluation after the current video when it is requested; so does cancelling the task.
    /// - Throws: `Interrupted`, with everything finished kept; `CancellationError` for a download; the errors of the
    ///   modules when it cannot go on. A video that cannot be made or scored is no error: the report names it.
    public func run(
        observer: any RunObserver = SilentObserver(), interruption: Interruption = Interruption()
    ) throws -> EvaluationReport {
        let results = try driver.run(observer: observer, interruption: interruption)
        if let outcome = results.interrupted { throw Interrupted(outcome: outcome) }
        return results.reports[0]
    }

    /// The evaluation was interrupted. Run it again to resume.
    public struct Interrupted: UserFacingError {
        public var outcome: RunOutcome
        public var exitCode: Int32 { 130 }

        package init(outcome: RunOutcome) { self.outcome = outcome }

        public var description: String {
            let scored = outcome.scoredVideos ?? 0
            let waiting = outcome.finishedVideos - scored
            return "interrupted: \(scored) of \(CountText.text(outcome.videos, "video")) scored"
                + (waiting > 0 ? ", \(waiting) more ready to score" : "")
                + "; run the same command again to resume."
        }
    }
}

/// The result of an evaluation.
public struct EvaluationReport: Sendable {
    /// All numbers, with their origin.
    public let report: Report
    /// A summary of the work that is finished, failed and missing.
    public let outcome: RunOutcome
    /// The folder with `report.html`, `report.md`, `report.json`, tables, the store and generated videos.
    public let folder: URL
    /// Every file and folder that was read, in the state that it was in.
    package internal(set) var inputs: Set<FileStamp> = []
    /// False if the command has left out the report's files.
    package var isWritten = true

    /// The report as a web page.
    public var page: URL { folder.appendingPathComponent("report.html") }

    /// The mean over videos, or the value of the whole set, as the metric defines it (a consistency of 97.41 in a table is
    /// 0.9741).
    ///
    /// - Parameter variant: a name in the tables; the first one unless told otherwise.
    /// - Returns: nil where there is no value; the report says why.
    public func value(of metric: MetricName, system variant: String? = nil) -> Double? {
        guard let variantID = variant ?? report.content.variants.first?.id,
            let id = MetricRegistry.ids(named: metric.id).first
        else { return nil }
        return report.aggregates.group(variantID: variantID, metric: id)?.summary.mean
    }
}
