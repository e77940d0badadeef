import Benchmarks
import Checkpoints
import Downloads
import Foundation
import Hashing
@_exported import Metrics
@_exported import Reports
import Statistics
import Store
import Tensor

/// Scores or generates videos and writes a report.
///
///     let report = try Evaluation(videos: folder, metrics: [.fvd, .subjectConsistency]).run()
///     print(report.value(of: .subjectConsistency) ?? .nan, report.page.path)
///
/// Everything finished is kept in a store beside the report: running the same evaluation again does what is missing.
/// Evaluations share nothing, so several may run in one process at once.
public struct Evaluation: Sendable {
    /// What to score or generate, and how.
    public var configuration: RunConfiguration
    /// The folder for the report and videos.
    public var folder: ResultFolder
    /// Path of the store; nil for `store.sqlite` in the folder.
    public var store: String?
    public var suites: SuiteRegistry
    /// Finds the weights of metrics and generators.
    public var locator: WeightLocator
    /// Whether to go without missing weights instead of downloading them. Metrics that need them have no values then.
    public var isOffline = false
    /// Where missing weights are downloaded from; nil for the servers that the environment names.
    public var downloads: DownloadSettings?
    /// How many videos are scored at once, with the threads divided among them; nil for as many as are good for this
    /// machine. Results do not depend on it.
    public var jobs: Int?
    /// Whether to retry files that crashed the program before.
    public var retriesCrashed = false
    /// Whether to compute features again that other results have.
    package var recomputes = false
    private let programs = ExternalPrograms()

    public init(
        _ configuration: RunConfiguration, folder: ResultFolder, suites: SuiteRegistry? = nil,
        locator: WeightLocator = .standard
    ) throws {
        (self.configuration, self.folder, self.locator) = (configuration, folder, locator)
        self.suites = try suites ?? SuiteRegistry()
    }

    /// Scores finished videos.
    ///
    /// - Parameters:
    ///   - videos: files, folders, patterns or manifests. Several folders are several systems, compared with each other.
    ///   - metrics: the usual ones unless told otherwise.
    ///   - prompts: a file of prompts by video name.
    ///   - images: a folder of input images, matched by name.
    ///   - reference: real videos, or `.npz` files of statistics, that FVD, FID and their like compare with.
    ///   - weights: `official`, `demo`, `synthetic`, or a path.
    ///   - folder: where results go; `runs/` and the name of what is scored unless told otherwise.
    /// - Throws: `SuiteError` where the suites that come with the library cannot be read.
    public init(
        videos: String..., metrics: [MetricName]? = nil, prompts: String? = nil, images: String? = nil,
        reference: [String] = [], weights: String? = nil, folder: String? = nil
    ) throws {
        var configuration = RunConfiguration(.score(videos: videos, prompts: prompts, images: images))
        configuration.metrics = metrics?.map(\.id)
        configuration.reference = reference
        configuration.weights = weights
        configuration.directory = FileManager.default.currentDirectoryPath
        var words = ["i2vbench", "score"] + videos
        for (option, value) in [
            ("--metrics", configuration.metrics?.joined(separator: ",")), ("--prompts", prompts),
            ("--images", images), ("--weights", weights),
        ] { words += value.map { [option, $0] } ?? [] }
        if !reference.isEmpty { words += ["--reference"] + reference }
        configuration.record(words)
        try self.init(configuration, folder: folder.map { ResultFolder($0) } ?? ResultFolder(scoring: videos))
    }

    /// Path of the store.
    public var storePath: String { store ?? folder.path + "/store.sqlite" }

    /// Resolves the plan and estimates its cost. Nothing is computed or written. The device may be another machine's.
    public func plan() throws -> (plan: ResolvedPlan, estimate: PlanEstimate) {
        try configuration.compute.checkPrecision()
        return try settled(configuration.compute, isScoring: false) {
            let resolved = try resolver(store: nil).resolve(configuration)
            let known = FileManager.default.fileExists(atPath: storePath)
            let store = known ? try Store(path: storePath, access: .readOnly) : nil
            let others = try storesAround(for: resolved, store).compactMap {
                try? Store(path: $0, access: .readOnly)
            }
            return (resolved, try PlanEstimate(resolved, store: store, others: others, jobs: jobs))
        }
    }

    /// Downloads missing weights, generates and scores what is missing, and writes the report.
    ///
    /// - Parameters:
    ///   - observer: is told how it goes on.
    ///   - interruption: ends the evaluation after the video in hand when it is requested; so does cancelling the task.
    /// - Throws: `Interrupted`, with everything finished kept; `CancellationError` for a download; the errors of the
    ///   modules when it cannot go on. A video that cannot be made or scored is no error: the report names it.
    public func run(
        observer: any RunObserver = SilentObserver(), interruption: Interruption = Interruption()
    ) throws -> EvaluationReport {
        if retriesCrashed { try Store.forgetCrashes(at: storePath) }
        return try settled(configuration.compute.checked()) {
            // Plan: samples, systems, metrics and weights.
            let plan = try planWithWeights(observer, interruption)
            let home = URL(fileURLWithPath: try folder.make(), isDirectory: true)
            let store = try Store(path: storePath)
            defer { try? store.close() }
            try takeKnownResults(for: plan, into: store)
            try announce(plan, store, observer)
            // Videos and scores: what the store lacks.
            let runner = try Runner(
                plan, store: store, videoRoot: home.appendingPathComponent("videos").path, jobs: jobs,
                interruption: interruption, observer: observer)
            let outcome = try runner.run()
            if outcome.isInterrupted { throw Interrupted(outcome: outcome) }
            // Report: what the store knows of these videos.
            let result = try RunReport(store: store, run: outcome.run)
            let written = try result.written(in: home)
            if written == nil { try noteOthers(in: store, than: result, observer) }
            let report =
                try written
                ?? result.write(to: home, resolved: plan, decoded: runner.shown, observer: observer)
            store.discardCopyBeforeUpgrade()
            return EvaluationReport(
                report: report, outcome: outcome, folder: home, inputs: FileDigests.current.seen)
        }
    }

    /// Samples are read before anything is downloaded: a wrong path to them is told at once, and they decide which weights are of use.
    private func planWithWeights(_ observer: any RunObserver, _ interruption: Interruption) throws
        -> ResolvedPlan
    {
        let needed = try NeededWeights(of: isOffline ? [] : [configuration], suites: suites, locator: locator)
        let resolver = resolver(store: storePath)
        func download(_ files: NeededWeights) throws {
            try files.download(settings: downloads, observer: observer, interruption: interruption)
        }
        var plan: ResolvedPlan
        do {
            plan = try resolver.resolve(configuration)
        } catch is CheckpointError where !needed.ofGenerators.isEmpty {
            // Its weights identify a generator, so there is no plan without them.
            try download(needed.ofGenerators)
            plan = try resolver.resolve(configuration)
        }
        let missing = needed.ofMetrics(in: plan.plan)
        try download(missing)
        if missing.hasArrivals { plan = try resolver.resolve(configuration) }
        return plan
    }

    func resolver(store: String?) -> PlanResolver {
        PlanResolver(suites: suites, locator: locator, programs: programs, store: store)
    }

    /// With a device and arithmetic, and the hashes of files that earlier processes have read.
    func settled<Result>(
        _ compute: Compute, isScoring: Bool = true, _ body: () throws -> Result
    ) throws -> Result {
        // Videos are hashed before the first one is scored. What is kept until then is not read twice.
        let room = isScoring ? min(1 << 30, ProcessMemory.available / 16) : 0
        let digests = FileDigests(
            known: Store.digests(at: storePath), journal: locator.digests, room: room)
        return try FileDigests.$current.withValue(digests) {
            try Compute.$current.withValue(compute, operation: body)
        }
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
    /// What is finished, failed and missing.
    public let outcome: RunOutcome
    /// The folder with `report.html`, `report.md`, `report.json`, tables, the store and generated videos.
    public let folder: URL
    /// Every file and folder that was read, in the state that it was in.
    public internal(set) var inputs: Set<FileStamp> = []

    /// The report as a web page.
    public var page: URL { folder.appendingPathComponent("report.html") }

    /// The mean over videos, or the value of the whole set, as the metric defines it (a consistency of 97.41 in a table is
    /// 0.9741).
    ///
    /// - Parameter system: a name in the tables; the first one unless told otherwise.
    /// - Returns: nil where there is no value; the report says why.
    public func value(of metric: MetricName, system: String? = nil) -> Double? {
        guard let system = system ?? report.content.systems.first?.id,
            let id = MetricRegistry.ids(named: metric.id).first
        else { return nil }
        return report.aggregates.group(system: system, metric: id)?.summary.mean
    }
}

extension WeightLocator {
    /// Finds weights where this user keeps them.
    public static var standard: WeightLocator {
        WeightLocator(
            environment: ProcessInfo.processInfo.environment,
            home: FileManager.default.homeDirectoryForCurrentUser, demoFolder: DemoWeights.folder)
    }
}
