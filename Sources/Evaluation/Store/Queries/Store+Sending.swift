internal import Files
internal import Foundation
internal import GRDB
internal import Synchronization

/// The rows of `set_subset` that a store has read or computed. A copy without features cannot compute them again.
final class UsedSubsets: Sendable {
    let results = Mutex<[String: String]>([:])
}

/// The description of a copy of a database for other people: which runs it gets, and how their paths change.
package struct SentResults: Sendable {
    /// The id of the experiment, or nil for a run that is part of none.
    package var experiment: Int64?
    package var runs: [Int64] = []
    /// The path of each video's copy relative to the new database, by SHA-256.
    package var videoPaths: [String: String] = [:]
    /// The folder that finished videos came from, by run and variant index. The paths of their copies no longer tell it.
    package var videoFolders: [Int64: [Int: String]] = [:]
    /// The text of each plan file with short paths, by its original text.
    package var planTexts: [String: String] = [:]

    /// The hashes of the videos and images whose recorded traits are copied.
    package var contents: Set<String> = []

    package init(experiment: Int64?) { self.experiment = experiment }
}

extension Store {
    /// The columns that may contain paths of this machine, by table.
    private static let columnsWithPaths: KeyValuePairs = [
        "run": ["plan", "machine"], "recorded_experiment": ["command", "plan"],
        "run_metric": ["reason"],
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

    /// The condition that selects the copied rows of each table. A table follows those that it refers to, and all others stay
    /// empty.
    private static let sentRows: KeyValuePairs = [
        "engine": "true",
        "suite": "id IN (SELECT suite FROM whole.run WHERE id IN sent_run)",
        "run": "id IN sent_run",
        "sample": "id IN (SELECT sample FROM whole.run_sample WHERE run IN sent_run)",
        "generator": "id IN (SELECT generator FROM whole.variant WHERE run IN sent_run)",
        "run_sample": "run IN sent_run", "variant": "run IN sent_run", "run_metric": "run IN sent_run",
        "run_reference": "run IN sent_run", "run_frames": "run IN sent_run", "set_score": "run IN sent_run",
        "set_failure": "run IN sent_run",
        "video": "id IN (SELECT video FROM whole.run_video WHERE run IN sent_run)",
        "run_video": "run IN sent_run",
        "timing": "video IN (SELECT id FROM main.video)",
        "score": "id IN (SELECT score FROM whole.run_score WHERE run IN sent_run)",
        "run_score": "run IN sent_run",
        "inspection": "sha256 IN (SELECT sha256 FROM main.video)",
        // The key is a hash, or a word and a hash with further details.
        "file_note": "substr(content_sha256, instr(content_sha256, ' ') + 1, 64) IN sent_content",
        "derived_seed": "sample_name IN (SELECT name FROM main.sample)",
        "recorded_experiment": "id IN sent_experiment", "recorded_suite": "experiment IN sent_experiment",
        "program":
            "key IN (SELECT json_extract(entry.value, '$.key') FROM main.run, json_each(plan, '$.programs') AS entry)",
        "program_file": "program IN (SELECT id FROM main.program)",
        "program_package": "program IN (SELECT id FROM main.program)",
        "harmless_edit": "name IN (SELECT name FROM main.program_file)",
    ]

    /// Writes a new database with only these results, without cached features, the messages of scripts and the paths of this
    /// machine.
    ///
    /// A snapshot of this database is attached to an empty one under the name `whole`. The wanted rows are copied from it,
    /// and then their paths are shortened.
    ///
    /// - Parameter shorten: removes the paths from a text.
    package func writeCopy(
        of sent: SentResults, to path: String, shorten: @escaping @Sendable (String) -> String
    ) throws {
        let partial = try PartialFile(for: path)
        // What this store reads may be an upgraded or masked copy, which has no name to attach.
        let whole = try PartialFile(for: FileManager.default.temporaryDirectory.path + "/i2vbench-results")
        try StoreError.translating(path, busySeconds) {
            let snapshot = try DatabaseQueue(path: whole.path)
            try database.backup(to: snapshot)
            try snapshot.close()

            let copy = try DatabaseQueue(path: partial.path)
            try Migrations.migrator.migrate(copy)
            try copy.writeWithoutTransaction { try $0.run("ATTACH DATABASE ? AS whole", [whole.path]) }
            try copy.write { database in
                try database.execute(sql: "PRAGMA defer_foreign_keys = ON")
                try Self.copyRows(of: sent, in: database)
                try Self.completeExperiment(of: sent, in: database)
                for (key, result) in usedSubsets.results.withLock({ $0 }) {
                    try database.insert(into: "set_subset", ["key": key, "result": result])
                }
            }
            try copy.writeWithoutTransaction { try $0.execute(sql: "DETACH DATABASE whole") }
            try copy.write { database in
                try Self.removeScriptMessages(in: database)
                try Self.replacePaths(of: sent, in: database, shorten: shorten)
            }
            // This removes what replaced values have left in the file.
            try copy.vacuum()
            try copy.close()
        }
        try partial.commit()
        withExtendedLifetime(whole) {}
    }

    private static func copyRows(of sent: SentResults, in database: Database) throws {
        let lists = [
            "sent_run": try CanonicalJSON.text(sent.runs),
            "sent_content": try CanonicalJSON.text(sent.contents),
            "sent_experiment": try CanonicalJSON.text([sent.experiment].compactMap(\.self)),
        ]
        for (name, values) in lists {
            try database.run("CREATE TEMP TABLE \(name) AS SELECT value FROM json_each(?)", [values])
        }
        for (table, condition) in sentRows {
            let columns = try String.fetchAll(
                database, sql: "SELECT name FROM pragma_table_info(?, 'main')", arguments: [table]
            )
            .joined(separator: ", ")
            try database.execute(
                sql:
                    "INSERT INTO main.\(table) (\(columns)) SELECT \(columns) FROM whole.\(table) WHERE \(condition)"
            )
        }
        // A score belongs to the first video that had its contents, which may be part of another run.
        try database.execute(
            sql: """
                UPDATE main.score SET video = (SELECT min(video) FROM main.run_score WHERE run_score.score = score.id)
                WHERE video NOT IN (SELECT id FROM main.video)
                """)
    }

    private static func completeExperiment(of sent: SentResults, in database: Database) throws {
        if sent.experiment == nil {
            try database.execute(
                sql: """
                    INSERT INTO main.recorded_experiment (id, command, last_suite, started, requested)
                    SELECT 1, json_extract(plan, '$.command'), 0, started, requested FROM main.run WHERE id = :run;
                    INSERT INTO main.recorded_suite (experiment, position, run, coverage) VALUES (1, 0, :run, 'all')
                    """, arguments: ["run": sent.runs[0]])
        }
        // The other test sets stay listed, because all of them share one error rate.
        try database.execute(
            sql: """
                UPDATE main.recorded_experiment SET folder = '.';
                UPDATE main.recorded_suite SET run = NULL, analysis = NULL WHERE run NOT IN sent_run
                """)
    }

    private static func removeScriptMessages(in database: Database) throws {
        for table in ["video", "score"] {
            let failures = try Row.fetchAll(
                database, sql: "SELECT id, reason, reason_parts FROM \(table) WHERE status = 'failed'")
            for failure in failures {
                let id: Int64 = failure["id"]
                guard let cause = try reason(failure["reason"], parts: failure["reason_parts"]),
                    case let sent = cause.withoutScriptMessage, sent != cause
                else { continue }
                try database.run(
                    "UPDATE \(table) SET reason = ?, reason_parts = ? WHERE id = ?",
                    [sent.description, try CanonicalJSON.text(sent.parts), id])
            }
        }

        let programs = try Row.fetchAll(
            database,
            sql:
                "SELECT run.id AS run, entry.fullkey AS place FROM run, json_each(run.plan, '$.programs') AS entry"
        )
        for program in programs {
            let run: Int64 = program["run"]
            let place: String = program["place"]
            try database.run(
                "UPDATE run SET plan = json_replace(plan, ?, json_array()) WHERE id = ?",
                [place + ".scriptWarnings", run])
        }
    }

    private static func replacePaths(
        of sent: SentResults, in database: Database, shorten: @escaping @Sendable (String) -> String
    ) throws {
        try database.execute(sql: "UPDATE run SET plan = json_remove(plan, '$.directory')")
        for (run, folders) in sent.videoFolders {
            for (variant, folder) in folders {
                try database.run(
                    "UPDATE run SET plan = json_set(plan, ?, ?) WHERE id = ?",
                    ["$.variants[\(variant)].folder", folder, run])
            }
        }
        for (old, new) in sent.planTexts {
            try database.run(
                "UPDATE run SET plan = json_set(plan, '$.planText', ?) WHERE json_extract(plan, '$.planText') = ?",
                [new, old])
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
