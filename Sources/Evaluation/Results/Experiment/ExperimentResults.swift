import Benchmarks
import Foundation
import Planning
import Reports
import Store
import StoredWork

/// The test sets and runs of an experiment, or one of them. Every command reads results through this type.
package struct ExperimentResults: Sendable {
    package struct Run: Sendable {
        package let store: Store
        package let id: Int64
        let record: RunRecord
        @Boxed package var plan: RunPlan
        /// What its test set is called.
        package var name: String
        /// Whether it is a test set of a sweep.
        package let isOfSweep: Bool
        /// A run that was asked for by its number is current once it has ended.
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

    package struct TestSet: Sendable {
        package var name: String
        /// nil if it has not been run yet.
        package var run: Run?

        package var status: TestSetStatus { run?.status ?? .notRun }
    }

    package let store: Store
    /// The results folder.
    package let folder: URL
    /// nil for a single test set or run.
    package private(set) var experiment: ExperimentRecord?
    /// In the order of the plan. At least one has a run.
    package var testSets: [TestSet] = []
    private let last: ExperimentRecord?

    private static let history = "history"

    private init(_ store: Store, _ folder: URL?) throws {
        let folder = folder ?? URL(fileURLWithPath: store.path).deletingLastPathComponent()
        self.store = store
        self.folder = folder
        // A database that several results folders share may lie in none of them.
        last = try store.lastExperiment(in: folder) ?? store.lastExperiment()
    }

    /// - Parameters:
    ///   - folder: nil for that of the store.
    ///   - experiment: nil for the last one of that folder.
    /// - Throws: `RunnerError.option` for a store without results.
    package init(in store: Store, folder: URL? = nil, experiment: ExperimentRecord? = nil) throws {
        try self.init(store, folder)
        try read(experiment)
    }

    /// Every experiment of a store with its number, oldest first.
    static func all(in store: Store, folder: URL?) throws -> [(number: Int64, results: ExperimentResults)] {
        let empty = try ExperimentResults(store, folder)
        return try store.experiments().map { experiment in
            var results = empty
            try results.read(experiment)
            return (experiment.id, results)
        }
    }

    private mutating func read(_ experiment: ExperimentRecord?) throws {
        guard let experiment = experiment ?? last, experiment.testSets.contains(where: { $0.run != nil })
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

    /// A single run. Throws: `StoreError.noSuchRun`.
    package init(in store: Store, folder: URL? = nil, run id: Int64) throws {
        try self.init(store, folder)
        let run = try run(id, status: nil)
        testSets = [TestSet(name: run.name, run: run)]
    }

    /// The test set whose report is in a subfolder; nil if there has never been one. A test set that the plan has lost is outdated.
    package init?(in store: Store, folder: URL, subfolder: String) throws {
        try self.init(store, folder)
        let known = try store.lastRunsOfTestSets()
        guard let name = known.keys.filter({ Self.subfolders(ofTestSet: $0).contains(subfolder) }).min()
        else {
            return nil
        }
        let entry = last?.testSets.first { $0.name == name && $0.run != nil }
        let run = try (entry?.run ?? known[name]).map { try self.run($0, status: entry?.status ?? .outdated) }
        testSets = [TestSet(name: name, run: run)]
    }

    private func run(_ id: Int64, status: TestSetStatus?) throws -> Run {
        let statusToday = last?.status(of: id)
        let record = try store.run(id)
        let plan = try record.decodedPlan()
        let name = plan.invocation.reportFolder
        let usual = Self.folder(ofTestSet: name, among: last?.testSets.count ?? 1, in: folder)
        let hasEnded = [.finished, .partial].contains(record.state)
        return Run(
            store: store, id: id, record: record, plan: plan, name: plan.testSetName,
            isOfSweep: plan.invocation.reportFolder != nil,
            status: status ?? (hasEnded ? .current : .unfinished), statusToday: statusToday,
            home: Self.home(ofTestSet: name, in: folder),
            destination: statusToday != nil ? usual : Self.folder(ofEarlierRun: id, in: folder))
    }

    /// The only test set of an experiment has its report in the results folder, and several have a subfolder each.
    ///
    /// - Parameter name: nil outside of a sweep.
    package static func folder(ofTestSet name: String?, among count: Int, in results: URL) -> URL {
        guard let name, count > 1 else { return results }
        return subfolder(ofTestSet: name, in: results)
    }

    package static func subfolder(ofTestSet name: String, in results: URL) -> URL {
        results.appendingPathComponent(SweepDocument.folder(ofTestSet: name), isDirectory: true)
    }

    /// Where the last report of a test set is. The number of test sets may have changed since it was written.
    static func home(ofTestSet name: String?, in results: URL) -> URL {
        guard let subfolder = name.map({ subfolder(ofTestSet: $0, in: results) }) else { return results }
        return ReportFolder(subfolder).hasReport ? subfolder : results
    }

    /// Where the report of a test set may be. Earlier versions used the test set's name as it is.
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
    package var isLastExperiment: Bool { experiment != nil && experiment?.id == last?.id }

    /// The run that stands for a sweep where only one can: that of the test set that the last command ended with.
    package var leadingRun: Run {
        let worked = testSets[...(experiment?.lastTestSet ?? 0)].compactMap(\.run)
        return worked.last { $0.status != .outdated } ?? runs[0]
    }

    /// The folder of the experiment's report.
    package var destination: URL {
        guard let experiment, !isLastExperiment else { return folder }
        return folder.appendingPathComponent("\(Self.history)/experiment-\(experiment.id)", isDirectory: true)
    }

    /// Sweeps of some earlier versions do not have the plan's name. Their folder usually has it.
    package var title: String { "Sweep \(experiment?.name ?? folder.standardizedFileURL.lastPathComponent)" }

    /// `A (current), B (outdated)`
    package var statusText: String {
        testSets.map { "\($0.name) (\($0.status.label))" }.joined(separator: ", ")
    }

    /// By the name of a test set: the table of the paper that it fills.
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
