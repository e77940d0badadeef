internal import GRDB

// The migration that gives each experiment its own runs. Before the format `21-runs`, experiments shared the run of an
// unchanged test set, and each had its own plan for it.
extension Migrations {
    /// The last experiment keeps the run's number, so that the `current_` views stay as they are.
    static func separateSharedRuns(in database: Database) throws {
        let laterOwners = try Row.fetchAll(
            database,
            sql: """
                SELECT run, experiment, position FROM (
                    SELECT *, row_number() OVER (PARTITION BY run ORDER BY experiment, position) AS place
                    FROM recorded_suite WHERE run IS NOT NULL AND coverage <> 'outdated')
                WHERE place > 1 ORDER BY experiment, position
                """)
        for owner in laterOwners {
            let run: Int64 = owner["run"]
            let copy = try copyForEarlierExperiment(run, in: database)
            try database.run(
                "UPDATE recorded_suite SET run = ? WHERE run = ? AND (experiment, position) < (?, ?)",
                [copy, run, owner["experiment"] as Int64, owner["position"] as Int])
        }
        try database.execute(
            sql: """
                UPDATE run SET plan = coalesce((
                    SELECT run_plan FROM recorded_suite WHERE recorded_suite.run = run.id
                    ORDER BY coverage = 'outdated', experiment DESC LIMIT 1), plan);
                CREATE UNIQUE INDEX owner_of_run ON recorded_suite (run) WHERE coverage <> 'outdated';
                """)
        try withoutViews(in: database) {
            try database.execute(sql: "ALTER TABLE recorded_suite DROP COLUMN run_plan")
        }
    }

    /// Plans had their command as a list of words. Its text stays as it is.
    static func recordCommandsAsValues(in database: Database) throws {
        let rows = try Row.fetchAll(
            database,
            sql:
                "SELECT id, json_extract(plan, '$.words') AS words FROM run WHERE json_type(plan, '$.words') = 'array'"
        )
        for row in rows {
            let command = RecordedCommand(words: try CanonicalJSON.value([String].self, row["words"]))
            try database.run(
                "UPDATE run SET plan = json_set(json_remove(plan, '$.words'), '$.request', json(?)) WHERE id = ?",
                [try command.map { try CanonicalJSON.text($0) }, row["id"] as Int64])
        }
    }

    /// Copies a run for an earlier experiment. The copy is marked as the oldest request, so that commands continue the
    /// original.
    static func copyForEarlierExperiment(_ run: Int64, in database: Database) throws -> Int64 {
        let copy = try database.copyRun(run)
        try database.run("UPDATE run SET requested = -1 WHERE id = ?", [copy])
        return copy
    }

    /// Drops all views, runs `change`, and restores them. SQLite drops no column while a view is invalid, as the user's views
    /// are at this point if they read one of ours.
    static func withoutViews(in database: Database, _ change: () throws -> Void) throws {
        let views = try String.fetchAll(database, sql: "SELECT name FROM sqlite_master WHERE type = 'view'")
        let definitions = try String.fetchAll(
            database,
            sql: """
                SELECT sql FROM sqlite_master
                WHERE tbl_name IN (SELECT name FROM sqlite_master WHERE type = 'view') ORDER BY type = 'trigger'
                """)
        for view in views { try database.drop(view: view) }
        try change()
        for definition in definitions { try database.execute(sql: definition) }
    }
}
