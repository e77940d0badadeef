internal import Files
internal import Foundation
internal import GRDB
internal import Synchronization

/// The rows of `set_subset` that a read-only store has computed. A copy without features cannot compute them again.
final class UnsavedSubsets: Sendable {
    let results = Mutex<[String: String]>([:])
}

/// What a copy of a database for other people has.
package struct SentResults: Sendable {
    /// nil for a run that is part of no experiment.
    package var experiment: Int64?
    package var runs: [Int64] = []
    /// By SHA-256: the copy of a video, as seen from the new database.
    package var videoPaths: [String: String] = [:]
    /// By run and variant: the folder that finished videos came from, which their copies no longer tell.
    package var videoFolders: [Int64: [Int: String]] = [:]
    /// By the text of a plan file: the same with short paths.
    package var planTexts: [String: String] = [:]

    package init(experiment: Int64?) { self.experiment = experiment }
}

extension Store {
    /// By table: the columns that may name files of the machine.
    private static let columnsWithPaths: KeyValuePairs = [
        "run": ["plan", "machine"], "recorded_experiment": ["command", "plan"],
        "recorded_suite": ["run_plan"], "run_metric": ["reason"],
        "video": ["path", "reason", "reason_parts"], "score": ["reason", "reason_parts"],
        "run_video": ["image_path", "clip_path", "source"], "run_reference": ["path", "reason"],
        "set_score": ["details"], "set_failure": ["reason", "parts"], "suite": ["title"],
        "generator": ["identity"], "program": ["settings", "script"],
        "program_file": ["name", "path", "full_path"],
    ]

    /// The user's images and videos that a run has read, as they are recorded.
    package func inputPaths(run: Int64) throws -> [String] {
        try fetch(
            """
            SELECT path FROM (
                SELECT source AS path FROM run_video WHERE run = :run
                UNION SELECT image_path FROM run_video WHERE run = :run
                UNION SELECT clip_path FROM run_video WHERE run = :run
                UNION SELECT path FROM run_reference WHERE run = :run
                UNION SELECT path FROM run_video JOIN video ON video.id = run_video.video WHERE run = :run)
            WHERE path IS NOT NULL
            """, arguments: ["run": run]
        ) { $0["path"] }
    }

    /// Writes a database with only these results, without cached features and without the paths of this machine.
    ///
    /// - Parameter shorten: removes the paths from a text.
    package func writeCopy(
        of sent: SentResults, to path: String, shorten: @escaping @Sendable (String) -> String
    )
        throws
    {
        let partial = try PartialFile(for: path)
        try StoreError.translating(path, busySeconds) {
            let copy = try DatabaseQueue(path: partial.path)
            try database.backup(to: copy)
            try copy.write { database in
                try Self.keepExperiment(of: sent, in: database)
                try Self.keepRuns(of: sent, in: database)
                try Self.replacePaths(of: sent, in: database, shorten: shorten)
                for (key, result) in unsavedSubsets.results.withLock({ $0 }) {
                    try database.insert(or: .ignore, into: "set_subset", ["key": key, "result": result])
                }
            }
            // This also removes what deleted rows have left in the file.
            try copy.vacuum()
            try copy.close()
        }
        try partial.commit()
    }

    private static func keepExperiment(of sent: SentResults, in database: Database) throws {
        try database.run("DELETE FROM recorded_experiment WHERE id IS NOT ?", [sent.experiment])
        if sent.experiment == nil {
            try database.execute(
                sql: """
                    INSERT INTO recorded_experiment (id, command, last_suite, started, requested)
                    SELECT 1, json_extract(plan, '$.command'), 0, started, requested FROM run WHERE id = :run;
                    INSERT INTO recorded_suite (experiment, position, run, coverage) VALUES (1, 0, :run, 'all')
                    """, arguments: ["run": sent.runs[0]])
        }
        try database.run("UPDATE recorded_experiment SET folder = '.'", [])
        // The other test sets stay listed, because all of them share one error rate.
        try database.run(
            """
            UPDATE recorded_suite SET run = NULL, analysis = NULL, run_plan = NULL
            WHERE run NOT IN (SELECT value FROM json_each(?))
            """, [try CanonicalJSON.text(sent.runs)])
    }

    private static func keepRuns(of sent: SentResults, in database: Database) throws {
        try database.run(
            "DELETE FROM run WHERE id NOT IN (SELECT value FROM json_each(?))",
            [try CanonicalJSON.text(sent.runs)])
        // A score belongs to the first video that had its contents, which may be part of another run.
        try database.execute(
            sql: """
                DELETE FROM feature; DELETE FROM digest; DELETE FROM location;
                DELETE FROM score WHERE id NOT IN (SELECT score FROM run_score) AND video NOT IN (SELECT video FROM run_video);
                DELETE FROM video WHERE id NOT IN (SELECT video FROM run_video UNION SELECT video FROM score);
                DELETE FROM sample WHERE id NOT IN (SELECT sample FROM run_sample UNION SELECT sample FROM video);
                DELETE FROM derived_seed WHERE sample_name NOT IN (SELECT name FROM sample);
                DELETE FROM generator WHERE id NOT IN (SELECT generator FROM variant UNION SELECT generator FROM video);
                DELETE FROM suite WHERE id NOT IN (SELECT suite FROM run);
                """)
        try keepPrograms(in: database)
    }

    /// Removes the scripts, options and file names that only other experiments have used.
    private static func keepPrograms(in database: Database) throws {
        try database.execute(
            sql: """
                CREATE TEMP TABLE unused AS SELECT id FROM program WHERE key NOT IN (
                    SELECT json_extract(entry.value, '$.key')
                    FROM (SELECT plan FROM run UNION SELECT run_plan FROM recorded_suite), json_each(plan, '$.programs') AS entry);
                DELETE FROM program_file WHERE program IN unused;
                DELETE FROM program_package WHERE program IN unused;
                DELETE FROM program WHERE id IN unused;
                DELETE FROM harmless_edit WHERE name NOT IN (SELECT name FROM program_file);
                DROP TABLE unused
                """)
    }

    private static func replacePaths(
        of sent: SentResults, in database: Database, shorten: @escaping @Sendable (String) -> String
    ) throws {
        try database.execute(
            sql: """
                UPDATE run SET plan = json_remove(plan, '$.directory');
                UPDATE recorded_suite SET run_plan = json_remove(run_plan, '$.directory');
                """)
        for (run, folders) in sent.videoFolders {
            for (variant, folder) in folders {
                try database.execute(
                    sql: """
                        UPDATE run SET plan = json_set(plan, :key, :folder) WHERE id = :run;
                        UPDATE recorded_suite SET run_plan = json_set(run_plan, :key, :folder) WHERE run = :run
                        """,
                    arguments: ["key": "$.variants[\(variant)].folder", "folder": folder, "run": run])
            }
        }
        for (old, new) in sent.planTexts {
            try database.execute(
                sql: """
                    UPDATE run SET plan = json_set(plan, '$.planText', :new) WHERE json_extract(plan, '$.planText') = :old;
                    UPDATE recorded_suite SET run_plan = json_set(run_plan, '$.planText', :new)
                    WHERE json_extract(run_plan, '$.planText') = :old
                    """, arguments: ["old": old, "new": new])
        }
        for (hash, path) in sent.videoPaths {
            try database.run("UPDATE video SET path = ? WHERE sha256 = ?", [path, hash])
        }

        database.add(
            function: DatabaseFunction("shortened", argumentCount: 1, pure: true) { values in
                String.fromDatabaseValue(values[0]).map(shorten)
            })
        for (table, columns) in columnsWithPaths {
            for column in columns {
                try database.execute(
                    sql:
                        "UPDATE OR REPLACE \(table) SET \(column) = shortened(\(column)) WHERE instr(\(column), '/')"
                )
            }
        }
    }
}
