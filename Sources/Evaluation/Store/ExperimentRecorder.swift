internal import Foundation
internal import GRDB
internal import Hashing
internal import Synchronization

/// Records which experiment a run belongs to, in the transaction that registers the run.
///
/// An *experiment* is all that one command was asked to evaluate: one or more test sets. A *run* holds the results of one of
/// these test sets. An *entry* links a test set of the experiment to its run. Recording has three steps:
///
/// 1. Make an entry for each test set, with the best run that the database already has for it.
/// 2. Compare the entries with those of the last experiment. If the results folder, the plans and the `AnalysisSettings` are
///    the same, the last experiment is continued. Otherwise a new one starts.
/// 3. Save the entries. A run that belongs to an earlier experiment is copied first, so that earlier experiments never
///    change.
///
/// No experiment starts while another process works on the last one. A command can therefore rely on its experiment being the
/// last until it closes the database.
struct ExperimentRecorder {
    /// A row of `recorded_suite`.
    private struct Entry: Equatable {
        var name: String?
        /// Identifies the plan of the test set; nil if that plan has not been worked out (*resolved*), and in migrated
        /// experiments.
        var key: String?
        /// A JSON array that identifies the generators of the plan.
        var generators = "[]"
        var run: Int64?
        var coverage = Coverage.outdated
        /// The settings of the analysis, or nil if the test set was not resolved.
        var analysis: AnalysisSettings?
        var paperTable: Int?
        /// The plan that the run is to get; nil if it keeps its own.
        var newPlan: String?
    }

    /// Says whether a test set's run has all variants of the plan, only some, or belongs to another plan.
    private enum Coverage: String { case all, some, outdated }

    private let store: Store
    private let database: Database

    init(_ store: Store, _ database: Database) {
        self.store = store
        self.database = database
    }

    /// Records the experiment that a run belongs to.
    ///
    /// - Parameter run: a new run, or the one that the request continues.
    /// - Returns: the run that the experiment has in its place.
    /// - Throws: `StoreError.otherExperiment`.
    func record(_ run: Int64, of request: RunRequest) throws -> Int64 {
        switch request.role {
        // A worker only helps with the experiment that another process has recorded.
        case .worker: return run
        case .testSet(let experiment, let hasAllVariants):
            let recorded = try record(
                experiment, run: run, plan: request.plan, coverage: hasAllVariants ? .all : .some)
            store.claims?.joinExperiment()
            return recorded
        case .alone:
            // The run is not part of a larger request, so it becomes an experiment with this one test set.
            let columns = request.availableColumns
            let key = SHA256.hex(of: ([request.planHash] + columns).joined(separator: "\n").utf8)
            let version = ExperimentRequest.Version(
                key: key, planHash: request.planHash, columns: columns, generators: [], plan: request.plan)
            let experiment = ExperimentRequest(
                command: try String.fetchOne(
                    database, sql: "SELECT json_extract(?, '$.command')", arguments: [request.plan]) ?? "",
                testSets: [.init(name: try text(Schema.testSetOfRun, of: run), versions: [version])],
                lastTestSet: 0
            )
            return try record(experiment, run: run, plan: request.plan, coverage: .all)
        }
    }

    /// Returns the value of an SQL expression for one row of the table `run`.
    private func text(_ expression: String, of run: Int64) throws -> String? {
        try String.fetchOne(database, sql: "SELECT \(expression) FROM run WHERE id = ?", arguments: [run])
    }

    private func record(_ experiment: ExperimentRequest, run: Int64, plan: String, coverage: Coverage) throws
        -> Int64
    {
        let name = try text(Schema.testSetOfRun, of: run)
        if try hasRecorded(experiment, testSet: name, run: run, plan: plan, coverage) { return run }

        // Step 1: make the entries.
        let previousEntries = try lastEntries()
        var entries = try experiment.testSets.map(entry)
        if try isRecordedAsLast(experiment) {
            // This command has no plan for the test sets that it has not selected. They keep their stored entries, which
            // another command may have updated in the meantime.
            for index in entries.indices where experiment.testSets[index].versions.isEmpty {
                entries[index] = previousEntries[index]
            }
        }
        for index in entries.indices where entries[index].name == name {
            // A run of some variants never takes the place of one that has all.
            guard coverage == .all || entries[index].coverage != .all else { continue }
            entries[index].run = run
            entries[index].coverage = coverage
        }

        // Step 2: continue the last experiment, or start a new one.
        let lastFolder = try String.fetchOne(
            database, sql: "SELECT folder FROM recorded_experiment WHERE id = \(Schema.lastExperiment)")
        let continuesLast =
            try lastFolder == experiment.folder && previousEntries.count == entries.count
            && (hasOnlyGenerated(previousEntries) || zip(previousEntries, entries).allSatisfy(continues))
        if !continuesLast, store.claims?.hasOtherParticipants == true {
            throw StoreError.otherExperiment(path: store.path)
        }
        try saveExperiment(experiment, isNew: !continuesLast)

        // Step 3: save the entries. `takeRun` returns the run itself, or a copy if an earlier experiment owns it.
        let ownedRun = try database.takeRun(run, plan: plan)
        for (position, candidate) in entries.enumerated() {
            var entry = candidate
            entry.newPlan = nil
            if let source = candidate.run, candidate.coverage != .outdated {
                entry.run = try source == run ? ownedRun : database.takeRun(source, plan: candidate.newPlan)
            }
            if !continuesLast || entry != previousEntries[position] { try save(entry, at: position) }
        }
        if continuesLast {
            let replaced = previousEntries.compactMap(\.run).filter { run in
                !entries.contains { $0.run == run }
            }
            // Their videos stay, for the runs that have taken their place.
            for run in try replaced.filter(lacksMetrics) {
                try database.run("DELETE FROM run WHERE id = ?", [run])
            }
        }
        let number = try database.number("SELECT \(Schema.lastExperiment)", [])
        store.recordedRequest.withLock { $0 = (experiment, number) }
        return ownedRun
    }

    /// Whether an earlier test set of the command has recorded this request as the last experiment.
    private func isRecordedAsLast(_ experiment: ExperimentRequest) throws -> Bool {
        guard let recorded = store.recordedRequest.withLock({ $0 }), recorded.request == experiment else {
            return false
        }
        return try recorded.experiment == database.number("SELECT \(Schema.lastExperiment)", [])
    }

    /// Whether the test set's row already has this run, plan and coverage, so that nothing has to be written. A sweep calls
    /// `record` once for each test set. Without this shortcut, every call would read all test sets, which takes quadratic
    /// time.
    private func hasRecorded(
        _ experiment: ExperimentRequest, testSet name: String?, run: Int64, plan: String, _ coverage: Coverage
    ) throws -> Bool {
        guard try isRecordedAsLast(experiment),
            let position = experiment.testSets.firstIndex(where: { $0.name == name })
        else { return false }

        let row = try Row.fetchOne(
            database,
            sql: """
                SELECT run, coverage, plan FROM recorded_suite JOIN run ON run.id = recorded_suite.run
                WHERE experiment = \(Schema.lastExperiment) AND position = ?
                """, arguments: [position])
        guard let row else { return false }
        return row["run"] as Int64? == run && row["coverage"] as String == coverage.rawValue
            && row["plan"] as String == plan
    }

    /// Whether an experiment has only generated videos so far, in runs without metrics. It has reported nothing, so the runs
    /// that score those videos replace them.
    private func hasOnlyGenerated(_ entries: [Entry]) throws -> Bool {
        let runs = entries.filter { $0.coverage != .outdated }.compactMap(\.run)
        return try !runs.isEmpty && runs.allSatisfy(lacksMetrics)
    }

    private func lacksMetrics(_ run: Int64) throws -> Bool {
        try text("json_array_length(plan, '$.metrics')", of: run) == "0"
    }

    /// Whether a test set's new entry continues its old one, so that no new experiment is needed.
    private func continues(_ old: Entry, _ new: Entry) throws -> Bool {
        guard Self.haveSamePlan(old, new) else { return false }
        if let before = old.analysis, let after = new.analysis, !after.agrees(with: before) { return false }

        // The complete run of the old entry may have been replaced because its videos were generated again with other bytes.
        // The experiment must keep the results that it has reported, so a new one starts. That is unnecessary if this very
        // command has started the experiment, which then has reported nothing yet.
        guard let run = old.run, run != new.run, old.coverage == .all else { return true }
        let lastID = try database.number("SELECT \(Schema.lastExperiment)", [])
        let wasStartedByThisCommand = store.startedExperiment.withLock { $0 == lastID }
        return try wasStartedByThisCommand || !store.isSuperseded(run: run)
    }

    private static func haveSamePlan(_ old: Entry, _ new: Entry) -> Bool {
        guard old.name == new.name else { return false }
        if old.key == new.key { return true }
        // A test set without results is not resolved until it is selected.
        if old.run == nil { return old.key == nil || new.key == nil }
        // Migrated experiments have no keys.
        return old.key == nil && old.run == new.run && new.coverage == .all
    }

    /// Returns the entry of a test set, with the best run that the database has for it.
    ///
    /// The test set's `versions` are the plans that it may have. A run with all variants of one of them is best, then a run with
    /// some. Failing that, the latest run under the test set's name is entered as outdated.
    private func entry(of testSet: ExperimentRequest.TestSet) throws -> Entry {
        for coverage in [Coverage.all, .some] {
            for version in testSet.versions {
                if let run = try run(of: version, named: testSet.name, coverage) {
                    return try entry(of: testSet, version, run, coverage)
                }
            }
        }
        guard let name = testSet.name else {
            return try entry(of: testSet, testSet.versions.first, nil, .outdated)
        }
        let earlier = try database.number(
            "SELECT id FROM run WHERE \(Schema.testSetOfRun) = ? ORDER BY requested DESC, id DESC LIMIT 1",
            [name])
        return try entry(of: testSet, testSet.versions.first, earlier, .outdated)
    }

    private func entry(
        of testSet: ExperimentRequest.TestSet, _ version: ExperimentRequest.Version?, _ run: Int64?,
        _ coverage: Coverage
    ) throws -> Entry {
        var entry = Entry(
            name: testSet.name, key: version?.key,
            generators: try CanonicalJSON.text(version?.generators ?? []),
            run: run, coverage: coverage, analysis: try version.map { try AnalysisSettings(plan: $0.plan) })
        entry.paperTable = testSet.paperTable
        guard let run, let storedPlan = try text("plan", of: run) else { return entry }

        // New settings also apply to a test set that the command does not work on. Its metrics remain those that the run has.
        if coverage == .all, let version,
            try entry.analysis?.agrees(with: AnalysisSettings(plan: storedPlan)) == false
        {
            entry.newPlan = try String.fetchOne(
                database, sql: "SELECT json_set(?, '$.metrics', json_extract(?, '$.metrics'))",
                arguments: [version.plan, storedPlan])
        }
        return entry
    }

    /// Finds the run for a plan. As in `Store.register`, a finished run of all variants is preferred, unless its videos were
    /// replaced.
    private func run(of version: ExperimentRequest.Version, named name: String?, _ coverage: Coverage) throws
        -> Int64?
    {
        let candidates = try Int64.fetchAll(
            database.cachedStatement(
                sql: """
                    SELECT id FROM run WHERE id IN (
                        SELECT id FROM run WHERE plan_hash = :plan AND :coverage = 'all'
                        UNION SELECT run FROM recorded_suite WHERE plan_key = :key AND coverage = :coverage)
                    AND \(Schema.testSetOfRun) IS :name AND NOT EXISTS (
                        SELECT value FROM json_each(:columns) EXCEPT
                        SELECT metric || ' ' || version || ' ' || weights FROM run_metric WHERE run_metric.run = run.id)
                    ORDER BY state = 'finished' AND :coverage = 'all' DESC, requested DESC, id DESC
                    """),
            arguments: [
                "plan": version.planHash, "key": version.key, "coverage": coverage.rawValue, "name": name,
                "columns": try CanonicalJSON.text(version.columns),
            ])
        return try candidates.first { try !store.isSuperseded(run: $0) } ?? candidates.first
    }

    private func lastEntries() throws -> [Entry] {
        try Row.fetchAll(
            database,
            sql: "SELECT * FROM recorded_suite WHERE experiment = \(Schema.lastExperiment) ORDER BY position"
        ).map { row in
            Entry(
                name: row["name"], key: row["plan_key"], generators: row["generators"], run: row["run"],
                coverage: Coverage(rawValue: row["coverage"]) ?? .outdated,
                analysis: try (row["analysis"] as String?).map {
                    try CanonicalJSON.value(AnalysisSettings.self, $0)
                },
                paperTable: row["paper_table"])
        }
    }

    private func saveExperiment(_ experiment: ExperimentRequest, isNew: Bool) throws {
        if isNew {
            let date = store.clock()
            try database.insert(
                into: "recorded_experiment",
                [
                    "name": experiment.name, "command": experiment.command, "plan": experiment.plan,
                    "last_suite": experiment.lastTestSet, "started": date.formatted(.iso8601),
                    "requested": date.timeIntervalSince1970, "folder": experiment.folder,
                ])
            let id = database.lastInsertedRowID
            return store.startedExperiment.withLock { $0 = id }
        }
        try database.run(
            """
            UPDATE recorded_experiment SET (name, command, plan, last_suite) = (:name, :command, :plan, :last)
            WHERE id = \(Schema.lastExperiment) AND (name, command, plan, last_suite) IS NOT (:name, :command, :plan, :last)
            """,
            [
                "name": experiment.name, "command": experiment.command, "plan": experiment.plan,
                "last": experiment.lastTestSet,
            ])
    }

    private func save(_ entry: Entry, at position: Int) throws {
        try database.insert(
            or: .replace, into: "recorded_suite",
            [
                "experiment": try database.number("SELECT \(Schema.lastExperiment)", []),
                "position": position,
                "name": entry.name, "plan_key": entry.key, "generators": entry.generators, "run": entry.run,
                "coverage": entry.coverage.rawValue,
                "paper_table": entry.paperTable,
                "analysis": try entry.analysis.map { try CanonicalJSON.text($0) },
            ])
        if let run = entry.run, entry.coverage != .outdated { try Store.markRequested(run, in: database) }
    }
}
