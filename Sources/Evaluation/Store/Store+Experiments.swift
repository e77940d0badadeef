internal import Foundation
internal import GRDB
internal import Hashing

extension Store {
    /// All experiments, oldest first.
    package func experiments() throws -> [ExperimentRecord] { try experiments(where: "true") }

    /// The experiment that the results folder stands for; nil for an empty store.
    package func lastExperiment() throws -> ExperimentRecord? {
        try experiments(where: "id = \(Schema.lastExperiment)").first
    }

    /// The last experiment that has a run; nil if none has.
    package func lastExperiment(with run: Int64) throws -> ExperimentRecord? {
        try experiments(where: "id = (SELECT max(experiment) FROM recorded_suite WHERE run = \(run))").first
    }

    private func experiments(where condition: String) throws -> [ExperimentRecord] {
        try read { database in
            let rows = try Row.fetchAll(
                database, sql: "SELECT * FROM recorded_experiment WHERE \(condition) ORDER BY id")
            return try rows.map { row in
                ExperimentRecord(
                    id: row["id"], name: row["name"], command: row["command"], plan: row["plan"],
                    started: row["started"], requested: row["requested"], lastSuite: row["last_suite"],
                    suites: try suites(of: row["id"]))
            }
        }
    }

    private func suites(of experiment: Int64) throws -> [ExperimentRecord.Suite] {
        try fetch(
            "SELECT * FROM (\(Schema.suitesWithStatus)) WHERE experiment = ? ORDER BY position",
            arguments: [experiment]
        ) { row in
            ExperimentRecord.Suite(
                name: row["name"], run: row["run"], status: SuiteStatus(rawValue: row["status"]) ?? .outdated,
                generators: try CanonicalJSON.value([String].self, row["generators"]))
        }
    }

    /// By the name of every suite that a sweep has ever run here: its last requested run.
    package func lastRunsOfSuites() throws -> [String: Int64] {
        let runs = try fetch(
            "SELECT id, \(Schema.suiteOfRun) AS name FROM run WHERE name IS NOT NULL ORDER BY requested, id"
        ) { ($0["name"] as String, $0["id"] as Int64) }
        return Dictionary(runs) { _, later in later }
    }

    /// Records that a command works with this store now, and so after the commands in other stores of the same results.
    package func renewExperiment() throws {
        try write { database in
            try database.execute(
                sql: "UPDATE recorded_experiment SET requested = ? WHERE id = \(Schema.lastExperiment)",
                arguments: [self.clock().timeIntervalSince1970])
        }
    }
}

/// Records the experiment of a run, in the transaction that registers the run.
///
/// A request continues the last experiment if it has the same suites with the same plans. Nothing is written if nothing changes,
/// because the date of the file tells whether its reports are up to date.
struct ExperimentRecorder {
    /// A row of `recorded_suite`.
    private struct Entry: Equatable {
        var name: String?
        var key: String?
        var generators = "[]"
        var run: Int64?
        var coverage = Coverage.outdated
    }

    private enum Coverage: String { case all, some, outdated }

    let database: Database
    let date: Date

    func record(_ run: Int64, of request: RunRequest) throws {
        switch request.role {
        case .worker: break
        case .suite(let experiment, let hasAllVariants):
            try record(experiment, run: run, coverage: hasAllVariants ? .all : .some)
        case .alone:
            let columns = request.availableColumns
            let key = SHA256.hex(of: ([request.planHash] + columns).joined(separator: "\n").utf8)
            let version = ExperimentRequest.Version(
                key: key, planHash: request.planHash, columns: columns, generators: [])
            let experiment = ExperimentRequest(
                command: try text("json_extract(plan, '$.command')", of: run) ?? "",
                suites: [.init(name: try text(Schema.suiteOfRun, of: run), versions: [version])], lastSuite: 0
            )
            try record(experiment, run: run, coverage: .all)
        }
    }

    private func text(_ expression: String, of run: Int64) throws -> String? {
        try String.fetchOne(database, sql: "SELECT \(expression) FROM run WHERE id = ?", arguments: [run])
    }

    private func record(_ experiment: ExperimentRequest, run: Int64, coverage: Coverage) throws {
        let name = try text(Schema.suiteOfRun, of: run)
        var entries = try experiment.suites.map(entry)
        for index in entries.indices where entries[index].name == name {
            // A run of some variants never takes the place of one that has all.
            guard coverage == .all || entries[index].coverage != .all else { continue }
            entries[index].run = run
            entries[index].coverage = coverage
        }

        let last = try lastEntries()
        let continuesLast = last.count == entries.count && zip(last, entries).allSatisfy(Self.haveSamePlan)
        try describe(experiment, isNew: !continuesLast)
        for (position, entry) in entries.enumerated() where !continuesLast || entry != last[position] {
            try save(entry, at: position)
        }
    }

    private static func haveSamePlan(_ old: Entry, _ new: Entry) -> Bool {
        guard old.name == new.name else { return false }
        if old.key == new.key { return true }
        // A suite without results is not resolved until it is selected.
        if old.run == nil { return old.key == nil || new.key == nil }
        // Migrated experiments have no keys.
        return old.key == nil && old.run == new.run && new.coverage == .all
    }

    /// A suite with the best run that the store has for it.
    private func entry(of suite: ExperimentRequest.Suite) throws -> Entry {
        func entry(_ version: ExperimentRequest.Version?, _ run: Int64?, _ coverage: Coverage) throws -> Entry
        {
            Entry(
                name: suite.name, key: version?.key,
                generators: try CanonicalJSON.text(version?.generators ?? []),
                run: run, coverage: coverage)
        }

        for coverage in [Coverage.all, .some] {
            for version in suite.versions {
                if let run = try run(of: version, named: suite.name, coverage) {
                    return try entry(version, run, coverage)
                }
            }
        }
        guard let name = suite.name else { return try entry(suite.versions.first, nil, .outdated) }
        let earlier = try database.number(
            "SELECT id FROM run WHERE \(Schema.suiteOfRun) = ? ORDER BY requested DESC, id DESC LIMIT 1",
            [name])
        return try entry(suite.versions.first, earlier, .outdated)
    }

    private func run(of version: ExperimentRequest.Version, named name: String?, _ coverage: Coverage) throws
        -> Int64?
    {
        try database.number(
            """
            SELECT id FROM run WHERE id IN (
                SELECT id FROM run WHERE plan_hash = :plan AND :coverage = 'all'
                UNION SELECT run FROM recorded_suite WHERE plan_key = :key AND coverage = :coverage)
            AND \(Schema.suiteOfRun) IS :name AND NOT EXISTS (
                SELECT value FROM json_each(:columns) EXCEPT
                SELECT metric || ' ' || version || ' ' || weights FROM run_metric WHERE run_metric.run = run.id)
            ORDER BY requested DESC, id DESC LIMIT 1
            """,
            [
                "plan": version.planHash, "key": version.key, "coverage": coverage.rawValue, "name": name,
                "columns": try CanonicalJSON.text(version.columns),
            ])
    }

    private func lastEntries() throws -> [Entry] {
        try Row.fetchAll(
            database,
            sql: "SELECT * FROM recorded_suite WHERE experiment = \(Schema.lastExperiment) ORDER BY position"
        ).map { row in
            Entry(
                name: row["name"], key: row["plan_key"], generators: row["generators"], run: row["run"],
                coverage: Coverage(rawValue: row["coverage"]) ?? .outdated)
        }
    }

    private func describe(_ experiment: ExperimentRequest, isNew: Bool) throws {
        if isNew {
            return try database.insert(
                into: "recorded_experiment",
                [
                    "name": experiment.name, "command": experiment.command, "plan": experiment.plan,
                    "last_suite": experiment.lastSuite, "started": date.formatted(.iso8601),
                    "requested": date.timeIntervalSince1970,
                ])
        }
        try database.run(
            """
            UPDATE recorded_experiment SET (name, command, plan, last_suite) = (:name, :command, :plan, :last)
            WHERE id = \(Schema.lastExperiment) AND (name, command, plan, last_suite) IS NOT (:name, :command, :plan, :last)
            """,
            [
                "name": experiment.name, "command": experiment.command, "plan": experiment.plan,
                "last": experiment.lastSuite,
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
            ])
        if let run = entry.run, entry.coverage != .outdated { try Store.markRequested(run, in: database) }
    }
}
