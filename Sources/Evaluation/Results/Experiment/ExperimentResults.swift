import Benchmarks
import Foundation
import Planning
import Reports
import Store
import StoredWork

/// The suites and runs of an experiment, or one of them. Every command reads results through this type.
package struct ExperimentResults: Sendable {
    package struct Run: Sendable {
        package let store: Store
        package let id: Int64
        let record: RunRecord
        @Boxed package var plan: RunPlan
        /// What its suite is called.
        package var name: String
        /// Whether it is a suite of a sweep.
        package let isOfSweep: Bool
        /// A run that was asked for by its number is current once it has ended.
        package var status: SuiteStatus
        /// Its status in the folder's last experiment; nil if it is read as part of an earlier one.
        /// An outdated run that is named by its number is a valid baseline, but must not pass the gate itself.
        package var statusToday: SuiteStatus?
        /// The folder that has its input images and pictures.
        package var home: URL
        /// The folder of its own report.
        package var destination: URL

        /// The number of suites in the experiment that it is read as part of; nil if it is read alone.
        package var suiteCount: Int?

        package func report() throws -> StoredRun {
            var report = try StoredRun(
                store: store, run: id, status: status == .current ? statusToday : status)
            if let suiteCount { report.suiteCount = suiteCount }
            return report
        }
    }

    package struct Suite: Sendable {
        package var name: String
        /// nil if it has not been run yet.
        package var run: Run?

        package var status: SuiteStatus { run?.status ?? .notRun }
    }

    package let store: Store
    /// The results folder.
    package let folder: URL
    /// nil for a single suite or run.
    package private(set) var experiment: ExperimentRecord?
    /// In the order of the plan. At least one has a run.
    package var suites: [Suite] = []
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
        guard let experiment = experiment ?? last, experiment.suites.contains(where: { $0.run != nil }) else {
            throw RunnerError.option(
                "run", expected: "a database that contains a run", found: store.path,
                advice: "Create one with `i2vbench sweep` or `i2vbench score`.")
        }
        self.experiment = experiment

        // Read outside of the closure: Swift 6.3.1 crashes when it optimises these properties inside it.
        let reportFolder = destination
        let isLast = isLastExperiment
        suites = try experiment.suites.map { suite in
            guard let id = suite.run else { return Suite(name: suite.name ?? "", run: nil) }
            var run = try self.run(id, status: suite.status)
            run.destination = Self.folder(
                ofSuite: suite.name, among: experiment.suites.count, in: reportFolder)
            run.suiteCount = experiment.suites.count
            if !isLast { run.statusToday = nil }
            return Suite(name: suite.name ?? run.name, run: run)
        }
    }

    /// A single run. Throws: `StoreError.noSuchRun`.
    package init(in store: Store, folder: URL? = nil, run id: Int64) throws {
        try self.init(store, folder)
        let run = try run(id, status: nil)
        suites = [Suite(name: run.name, run: run)]
    }

    /// The suite whose report is in a subfolder; nil if there has never been one. A suite that the plan has lost is outdated.
    package init?(in store: Store, folder: URL, subfolder: String) throws {
        try self.init(store, folder)
        let known = try store.lastRunsOfSuites()
        guard let name = known.keys.filter({ Self.subfolders(ofSuite: $0).contains(subfolder) }).min() else {
            return nil
        }
        let entry = last?.suites.first { $0.name == name && $0.run != nil }
        let run = try (entry?.run ?? known[name]).map { try self.run($0, status: entry?.status ?? .outdated) }
        suites = [Suite(name: name, run: run)]
    }

    private func run(_ id: Int64, status: SuiteStatus?) throws -> Run {
        let statusToday = last?.status(of: id)
        let record = try store.run(id)
        let plan = try record.decodedPlan()
        let name = plan.invocation.reportFolder
        let usual = Self.folder(ofSuite: name, among: last?.suites.count ?? 1, in: folder)
        let hasEnded = [.finished, .partial].contains(record.state)
        return Run(
            store: store, id: id, record: record, plan: plan, name: plan.suiteName,
            isOfSweep: plan.invocation.reportFolder != nil,
            status: status ?? (hasEnded ? .current : .unfinished), statusToday: statusToday,
            home: Self.home(ofSuite: name, in: folder),
            destination: statusToday != nil ? usual : Self.folder(ofEarlierRun: id, in: folder))
    }

    /// The only test set of an experiment has its report in the results folder, and several have a subfolder each.
    ///
    /// - Parameter name: nil outside of a sweep.
    package static func folder(ofSuite name: String?, among count: Int, in results: URL) -> URL {
        guard let name, count > 1 else { return results }
        return subfolder(ofSuite: name, in: results)
    }

    package static func subfolder(ofSuite name: String, in results: URL) -> URL {
        results.appendingPathComponent(SweepDocument.folder(ofSuite: name), isDirectory: true)
    }

    /// Where the last report of a test set is. The number of test sets may have changed since it was written.
    static func home(ofSuite name: String?, in results: URL) -> URL {
        guard let subfolder = name.map({ subfolder(ofSuite: $0, in: results) }) else { return results }
        return ReportFolder(subfolder).hasReport ? subfolder : results
    }

    /// Where the report of a suite may be. Earlier versions used the suite's name as it is.
    static func subfolders(ofSuite name: String) -> [String] { [name, SweepDocument.folder(ofSuite: name)] }

    package static func folder(ofEarlierRun id: Int64, in results: URL) -> URL {
        results.appendingPathComponent("\(history)/run-\(id)", isDirectory: true)
    }
}

extension ExperimentResults {
    package var runs: [Run] { suites.compactMap(\.run) }
    package var missingSuites: [String] { suites.filter { $0.run == nil }.map(\.name) }

    package var isSweep: Bool { experiment?.isSweep == true }
    package var isOneSuiteOfSweep: Bool { experiment == nil && runs[0].isOfSweep }
    package var isLastExperiment: Bool { experiment != nil && experiment?.id == last?.id }

    /// The run that stands for a sweep where only one can: that of the suite that the last command ended with.
    package var leadingRun: Run {
        let worked = suites[...(experiment?.lastSuite ?? 0)].compactMap(\.run)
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
        suites.map { "\($0.name) (\($0.status.label))" }.joined(separator: ", ")
    }

    /// By the name of a suite: the table of the paper that it fills.
    package var paperTables: [String: Int] {
        var tables: [String: Int] = [:]
        for suite in experiment?.suites ?? [] { tables[suite.name ?? ""] = suite.paperTable }
        return tables
    }

    /// The page for all suites of a sweep.
    package func document(pages: (Run) throws -> ReportPages) rethrows -> SweepDocument {
        SweepDocument(
            title: title, command: experiment?.command,
            try suites.map { .init($0.name, try $0.run.map(pages)) }, paperTables: paperTables)
    }
}
