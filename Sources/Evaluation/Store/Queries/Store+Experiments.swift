internal import Files
package import Foundation
internal import GRDB

/// Reads the experiments of a database.
extension Store {
    /// All experiments, oldest first.
    package func experiments() throws -> [ExperimentRecord] { try experiments(where: "true") }

    /// The last experiment of any results folder; nil for an empty store.
    package func lastExperiment() throws -> ExperimentRecord? {
        try experiments(where: "id = \(Schema.lastExperiment)").first
    }

    /// The last experiment whose results are in a folder; nil if there is none.
    package func lastExperiment(in results: URL) throws -> ExperimentRecord? {
        try experiments(
            where: "id = (SELECT max(id) FROM recorded_experiment WHERE folder = ?)",
            [name(ofResultsFolder: results)]
        ).first
    }

    /// The experiment that owns a run, or else the last one that shows it as outdated; nil if there is neither.
    package func experiment(with run: Int64) throws -> ExperimentRecord? {
        try experiments(
            where: """
                id = (SELECT experiment FROM recorded_suite WHERE run = ? ORDER BY coverage = 'outdated', experiment DESC LIMIT 1)
                """, [run]
        ).first
    }

    /// Returns a results folder's name in the form of `ExperimentRecord.folder`.
    package func name(ofResultsFolder results: URL) -> String {
        Self.name(ofResultsFolder: results, from: URL(fileURLWithPath: folder))
    }

    static func name(ofResultsFolder results: URL, from base: URL) -> String {
        let paths = [results, base].map { $0.standardizedFileURL.resolvingSymlinksInPath().path }
        return paths[0] == paths[1] ? "." : RelativePath.text(to: paths[0], from: paths[1])
    }

    private func experiments(where condition: String, _ arguments: StatementArguments = []) throws
        -> [ExperimentRecord]
    {
        try read { database in
            let rows = try Row.fetchAll(
                database, sql: "SELECT * FROM recorded_experiment WHERE \(condition) ORDER BY id",
                arguments: arguments)
            return try rows.map { row in
                ExperimentRecord(
                    id: row["id"], name: row["name"], command: row["command"], plan: row["plan"],
                    folder: row["folder"], started: row["started"], requested: row["requested"],
                    lastTestSet: row["last_suite"],
                    testSets: try testSets(of: row["id"]))
            }
        }
    }

    private func testSets(of experiment: Int64) throws -> [ExperimentRecord.TestSet] {
        try fetch(
            "SELECT name, run, status, paper_table FROM (\(Schema.testSetsWithStatus)) WHERE experiment = ? ORDER BY position",
            arguments: [experiment]
        ) { row in
            ExperimentRecord.TestSet(
                name: row["name"], run: row["run"],
                status: TestSetStatus(rawValue: row["status"]) ?? .outdated,
                paperTable: row["paper_table"])
        }
    }

    /// Returns the last requested run of every test set that a sweep has ever run here, by test set name.
    package func lastRunsOfTestSets() throws -> [String: Int64] {
        let runs = try fetch(
            "SELECT id, \(Schema.testSetOfRun) AS name FROM run WHERE name IS NOT NULL ORDER BY requested, id"
        ) { ($0["name"] as String, $0["id"] as Int64) }
        return Dictionary(runs) { _, later in later }
    }

    /// Whether a process works on the last experiment of a store.
    package static func hasRunningExperiment(at path: String) -> Bool {
        ClaimFile.hasRunningExperiment(store: path)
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
