import Benchmarks
import Foundation
import Planning
import Reports
import Store
import StoredWork

/// The test sets and runs of an experiment, or a single one of its runs. Every command reads results through this type.
///
/// An experiment is a plan or command as it was run, and it has one run for each test set. A results folder keeps all its
/// experiments. The last one has its report in the folder itself, with a subfolder for each test set if there are several. The
/// reports of earlier ones go below `history/`.
package struct ExperimentResults: Sendable {
    /// One run, with its status and the folders of its report.
    package struct Run: Sendable {
        package let store: Store
        package let id: Int64
        let record: RunRecord
        @Boxed package var plan: RunPlan
        /// The name of its test set.
        package var name: String
        /// Whether it is a test set of a sweep.
        package let isOfSweep: Bool
        /// Its status in the experiment that is read. A run that was asked for by its number is current once it has ended.
        package var status: TestSetStatus
        /// Its status in the folder's last experiment; nil if it is read as part of an earlier one.
        /// An outdated run that is named by its number is a valid baseline, but must not pass the gate itself.
        package var statusToday: TestSetStatus?
        /// The folder that has its input images and pictures.
        package var home: URL
        /// The folder of its own report.
        package var destination: URL

        /// The number of test sets in the experiment that it is read as part of; nil if it is read alone.
        package var testSetCount: Int?

        package func report() throws -> StoredRun {
            var report = try StoredRun(
                store: store, run: id, status: status == .current ? statusToday : status)
            if let testSetCount { report.testSetCount = testSetCount }
            return report
        }
    }

    /// A test set of the experiment, with its run.
    package struct TestSet: Sendable {
        package var name: String
        /// Its run. It is nil if the test set has not been run yet.
        package var run: Run?

        package var status: TestSetStatus { run?.status ?? .notRun }
    }

    package let store: Store
    /// The results folder.
    package let folder: URL
    /// The experiment that is read. It is nil if only a single test set or run is read.
    package private(set) var experiment: ExperimentRecord?
    /// The test sets in the order of the plan. At least one has a run.
    package var testSets: [TestSet] = []
    /// The last experiment of the results folder, which need not be the one that is read.
    private let lastExperiment: ExperimentRecord?

    private static let history = "history"

    private init(_ store: Store, _ folder: URL?) throws {
        let folder = folder ?? URL(fileURLWithPath: store.path).deletingLastPathComponent()
        self.store = store
        self.folder = folder
        // A database that several results folders share may lie in none of them.
        lastExperiment = try store.lastExperiment(in: folder) ?? store.lastExperiment()
    }

    /// Reads an experiment from a database.
    ///
    /// - Parameters:
    ///   - store: the database.
    ///   - folder: the results folder, or nil for the folder that contains the database.
    ///   - experiment: the experiment, or nil for the last one of that folder.
    /// - Throws: `RunnerError.option` for a database without results.
    package init(in store: Store, folder: URL? = nil, experiment: ExperimentRecord? = nil) throws {
        try self.init(store, folder)
        try read(experiment)
    }

    /// Returns every experiment of a database with its number, oldest first.
    static func all(in store: Store, folder: URL?) throws -> [(number: Int64, results: ExperimentResults)] {
        let empty = try ExperimentResults(store, folder)
        return try store.experiments().map { experiment in
            var results = empty
            try results.read(experiment)
            return (experiment.id, results)
        }
    }

    private mutating func read(_ experiment: ExperimentRecord?) throws {
        guard let experiment = experiment ?? lastExperiment,
            experiment.testSets.contains(where: { $0.run != nil })
        else {
            throw RunnerError.option(
                "run", expected: "a database that contains a run", found: store.path,
                advice: "Create one with `i2vbench sweep` or `i2vbench score`.")
        }
        self.experiment = experiment

        // Read outside of the closure: Swift 6.3.1 crashes when it optimises these properties inside it.
        let reportFolder = destination
        let isLast = isLastExperiment
        testSets = try experiment.testSets.map { testSet in
            guard let id = testSet.run else { return TestSet(name: testSet.name ?? "", run: nil) }
            var run = try self.run(id, status: testSet.status)
            run.destination = Self.folder(
                ofTestSet: testSet.name, among: experiment.testSets.count, in: reportFolder)
            run.testSetCount = experiment.testSets.count
            if !isLast { run.statusToday = nil }
            return TestSet(name: testSet.name ?? run.name, run: run)
        }
    }

    /// Reads a single run.
    ///
    /// - Throws: `StoreError.noSuchRun`.
    package init(in store: Store, folder: URL? = nil, run id: Int64) throws {
        try self.init(store, folder)
        let run = try run(id, status: nil)
        testSets = [TestSet(name: run.name, run: run)]
    }

    /// Reads the test set whose report is in a subfolder. Returns nil if there has never been one.
    ///
    /// A test set that is no longer in the plan is outdated.
    package init?(in store: Store, folder: URL, subfolder: String) throws {
        try self.init(store, folder)
        let known = try store.lastRunsOfTestSets()
        guard let name = known.keys.filter({ Self.subfolders(ofTestSet: $0).contains(subfolder) }).min()
        else {
            return nil
        }
        let entry = lastExperiment?.testSets.first { $0.name == name && $0.run != nil }
        let run = try (entry?.run ?? known[name]).map { try self.run($0, status: entry?.status ?? .outdated) }
        testSets = [TestSet(name: name, run: run)]
    }

    private func run(_ id: Int64, status: TestSetStatus?) throws -> Run {
        let statusToday = lastExperiment?.status(of: id)
        let record = try store.run(id)
        let plan = try record.decodedPlan()
        let name = plan.invocation.reportFolder
        let currentReportFolder = Self.folder(
            ofTestSet: name, among: lastExperiment?.testSets.count ?? 1, in: folder)
        let hasEnded = [.finished, .partial].contains(record.state)
        return Run(
            store: store, id: id, record: record, plan: plan, name: plan.testSetName,
            isOfSweep: plan.invocation.reportFolder != nil,
            status: status ?? (hasEnded ? .current : .unfinished), statusToday: statusToday,
            home: Self.home(ofTestSet: name, in: folder),
            destination: statusToday != nil ? currentReportFolder : Self.folder(ofEarlierRun: id, in: folder))
    }

    /// Returns the folder for the report of a test set.
    ///
    /// The only test set of an experiment has its report in the results folder, and several have a subfolder each. `name` is
    /// nil outside of a sweep.
    package static func folder(ofTestSet name: String?, among count: Int, in results: URL) -> URL {
        guard let name, count > 1 else { return results }
        return subfolder(ofTestSet: name, in: results)
    }

    package static func subfolder(ofTestSet name: String, in results: URL) -> URL {
        results.appendingPathComponent(SweepDocument.folder(ofTestSet: name), isDirectory: true)
    }

    /// Returns the folder that has the last report of a test set. The number of test sets may have changed since it was
    /// written.
    static func home(ofTestSet name: String?, in results: URL) -> URL {
        guard let subfolder = name.map({ subfolder(ofTestSet: $0, in: results) }) else { return results }
        return ReportFolder(subfolder).hasReport ? subfolder : results
    }

    /// Returns the names of the subfolders in which the report of a test set may be. Earlier versions used the test set's name
    /// unchanged.
    static func subfolders(ofTestSet name: String) -> [String] {
        [name, SweepDocument.folder(ofTestSet: name)]
    }

    package static func folder(ofEarlierRun id: Int64, in results: URL) -> URL {
        results.appendingPathComponent("\(history)/run-\(id)", isDirectory: true)
    }
}

extension ExperimentResults {
    package var runs: [Run] { testSets.compactMap(\.run) }
    package var missingTestSets: [String] { testSets.filter { $0.run == nil }.map(\.name) }

    package var isSweep: Bool { experiment?.isSweep == true }
    package var isOneTestSetOfSweep: Bool { experiment == nil && runs[0].isOfSweep }
    package var isLastExperiment: Bool { experiment != nil && experiment?.id == lastExperiment?.id }

    /// The run that represents a sweep where only one run can be named. It belongs to the test set that the last command ended
    /// with.
    package var leadingRun: Run {
        let runsUpToLastTestSet = testSets[...(experiment?.lastTestSet ?? 0)].compactMap(\.run)
        return runsUpToLastTestSet.last { $0.status != .outdated } ?? runs[0]
    }

    /// The folder of the experiment's report.
    package var destination: URL {
        guard let experiment, !isLastExperiment else { return folder }
        return folder.appendingPathComponent("\(Self.history)/experiment-\(experiment.id)", isDirectory: true)
    }

    /// The title of a sweep's page. Some earlier versions did not record the plan's name, but the folder usually has it.
    package var title: String { "Sweep \(experiment?.name ?? folder.standardizedFileURL.lastPathComponent)" }

    /// The test sets with their statuses, such as `A (current), B (outdated)`.
    package var statusText: String {
        testSets.map { "\($0.name) (\($0.status.label))" }.joined(separator: ", ")
    }

    /// The number of the paper's table that each test set fills, by the name of the test set.
    package var paperTables: [String: Int] {
        var tables: [String: Int] = [:]
        for testSet in experiment?.testSets ?? [] { tables[testSet.name ?? ""] = testSet.paperTable }
        return tables
    }

    /// The page for all test sets of a sweep.
    package func document(pages: (Run) throws -> ReportPages) rethrows -> SweepDocument {
        SweepDocument(
            title: title, command: experiment?.command,
            try testSets.map { .init($0.name, try $0.run.map(pages)) }, paperTables: paperTables)
    }
}
