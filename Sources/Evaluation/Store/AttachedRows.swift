internal import Foundation
internal import GRDB

/// Copies rows from a second database, which is attached as `other`, into this one. Shards, backups and other results folders
/// are merged in this way.
///
/// Row ids differ between databases, so rows are matched by their contents, such as hashes. If a sample has the id 7 there
/// and the id 3 here, the temporary table `same` gets the row `('sample', 7, 3)`, and a video that is copied later refers to
/// sample 3. A table must therefore be copied or matched before the tables that refer to it.
///
/// In this file, "there" and `theirs` mean the attached database, and "here" and `own` this one. An *experiment* is what one
/// command has asked for, and has a run for each of its test sets, which SQL calls suites. An *engine* is the version of the code
/// and kernels that computed a value.
struct AttachedRows {
    let database: Database

    /// The tables whose rows have ids, each with the columns that identify a row. Other tables refer to such a row in a column
    /// that is named after the table. Runs have no such columns, and are matched by `copyRuns()`.
    private static let identifyingColumns = [
        "engine": ["code", "kernels"], "suite": ["hash"], "sample": ["hash"], "generator": ["hash"],
        "extractor": ["hash"], "video": ["sample", "generator", "seed", "encoding"], "run": [],
        "score": ["score_key"], "program": ["key"],
    ]

    /// The SQL that creates `same`, which maps a table (`kind`) and an id there (`number`) to the id here (`own`).
    static let createIDMap = """
        CREATE TEMP TABLE same (
            kind TEXT NOT NULL, number INTEGER NOT NULL, own INTEGER NOT NULL, PRIMARY KEY (kind, number)
        ) WITHOUT ROWID
        """

    /// Returns the SELECT list and the FROM clause that read columns of a table there, with ids translated to those used here.
    private func translatedSelection(_ table: String, _ columns: [String]) -> (values: String, rows: String) {
        let idColumns = columns.filter { Self.identifyingColumns[$0] != nil }
        let joins = idColumns.map { name in
            // The engine of some rows is unknown, so its join is a LEFT JOIN.
            "\(name == "engine" ? "LEFT " : "")JOIN temp.same AS own_\(name) "
                + "ON own_\(name).kind = '\(name)' AND own_\(name).number = theirs.\(name)"
        }
        let values = columns.map { idColumns.contains($0) ? "own_\($0).own" : "theirs.\($0)" }
        return (
            values.joined(separator: ", "), (["other.\(table) AS theirs"] + joins).joined(separator: " ")
        )
    }

    /// Records in `same` which rows of a table both databases have.
    func match(_ table: String) throws {
        let keyColumns = Self.identifyingColumns[table] ?? []
        let (values, rows) = translatedSelection(table, keyColumns)
        try database.execute(
            sql: """
                INSERT OR IGNORE INTO temp.same SELECT '\(table)', theirs.id, own.id
                FROM \(rows) JOIN main.\(table) AS own
                    ON (\(keyColumns.map { "own.\($0)" }.joined(separator: ", "))) = (\(values))
                \(table == "video" ? "WHERE own.is_current AND theirs.is_current" : "")
                """)
    }

    /// Adds the rows that are not here yet.
    ///
    /// - Parameters:
    ///   - condition: the SQL condition that selects the rows there.
    ///   - key: the table's unique key, if a copied row may replace an existing one.
    ///   - isBetter: the SQL condition under which it does replace it.
    func copy(
        _ table: String, where condition: String = "true", _ arguments: StatementArguments = [],
        replacing key: String? = nil, if isBetter: String = ""
    ) throws {
        let names = try String.fetchAll(
            database, sql: "SELECT name FROM pragma_table_info(?, 'main')", arguments: [table])
        // Sessions are not copied, because timings from elsewhere belong to no session of this database.
        let columns = names.filter { !["id", "session"].contains($0) }
        let (values, rows) = translatedSelection(table, columns)
        let replacement = key.map { key in
            let all = columns.map { "\($0) = excluded.\($0)" }.joined(separator: ", ")
            return "ON CONFLICT \(key) DO UPDATE SET \(all) WHERE \(isBetter)"
        }
        try database.execute(
            sql: """
                INSERT \(key == nil ? "OR IGNORE " : "")INTO main.\(table) (\(columns.joined(separator: ", ")))
                SELECT \(values) FROM \(rows) WHERE \(condition) \(names.contains("id") ? "ORDER BY theirs.id" : "")
                \(replacement ?? "")
                """, arguments: arguments)
        if Self.identifyingColumns[table]?.isEmpty == false { try match(table) }
    }

    /// Copies the tables that videos and features refer to, and records which videos both databases have.
    func matchVideos() throws {
        for table in ["engine", "suite", "sample", "generator", "extractor"] { try copy(table) }
        try match("video")
    }

    /// Copies runs, videos and scores. Rows that are finished here are not replaced.
    func copyResults(withFeatures: Bool) throws {
        try copyRuns()
        for table in ["run_sample", "variant", "derived_seed"] { try copy(table) }
        try copyPrograms()
        try copy(
            "video", where: "theirs.is_current",
            replacing: "(sample, generator, seed, encoding) WHERE is_current",
            if: "video.status <> 'finished' AND excluded.status <> 'planned'")
        for table in ["run_video", "file_note", "timing", "run_frames"] { try copy(table) }
        if withFeatures { try copy("feature") }
        try copy("inspection", replacing: "(sha256, crop, rate)", if: "excluded.version > inspection.version")
        try copy(
            "score", replacing: "(score_key)", if: "score.status = 'failed' AND excluded.status <> 'failed'")
        try copy(
            "run_score", replacing: "(video, run, metric)",
            if:
                "(SELECT status FROM main.score WHERE id = run_score.score) = 'failed'"
        )
    }

    /// Copies finished videos with their samples, generators, times and scores.
    func copy(
        _ videos: [Store.GeneratedFile], scoresWhere condition: String = "true",
        _ scoreArguments: StatementArguments = [:]
    ) throws {
        let arguments: StatementArguments = [
            "rows": try CanonicalJSON.text(videos.map(\.video)),
            "contents": try CanonicalJSON.text(videos.map(\.file.sha256)),
        ]
        func selectFromCopiedVideos(_ column: String) -> String {
            """
            SELECT \(column) FROM other.video WHERE is_current AND id IN (SELECT value FROM json_each(:rows))
                AND sha256 IN (SELECT value FROM json_each(:contents))
            """
        }
        try copy("engine")
        for table in ["sample", "generator"] {
            try copy(table, where: "theirs.id IN (\(selectFromCopiedVideos(table)))", arguments)
        }
        try copy(
            "video", where: "theirs.id IN (\(selectFromCopiedVideos("id")))", arguments,
            replacing: "(sample, generator, seed, encoding) WHERE is_current",
            if: "video.status <> 'finished'")
        try copy("timing", where: "theirs.video IN (\(selectFromCopiedVideos("id")))", arguments)
        try copy(
            "score",
            where:
                "theirs.status <> 'failed' AND theirs.video IN (\(selectFromCopiedVideos("id"))) AND \(condition)",
            arguments + scoreArguments, replacing: "(score_key)", if: "score.status = 'failed'")
    }

    /// Copies finished videos, with only the scores that were computed with `kernels` and whose metric, version and weights
    /// (`MetricInfo.column`) are in `columns`.
    func copy(_ videos: [Store.GeneratedFile], withScores columns: Set<String>, madeBy kernels: String) throws
    {
        try match("program")
        try copy("program_package")
        let condition = """
            theirs.metric || ' ' || theirs.version || ' ' || theirs.weights IN (SELECT value FROM json_each(:columns))
                AND theirs.engine IN (SELECT id FROM other.engine WHERE kernels = :kernels)
            """
        try copy(
            videos, scoresWhere: condition, ["columns": try CanonicalJSON.text(columns), "kernels": kernels])
    }

    /// Copies the features of some files, and what was found in their frames.
    func copyFeatures(of contents: Set<String>, madeBy kernels: String) throws {
        // Stores of early versions do not say what computed a feature.
        let version = try Int.fetchOne(database, sql: "PRAGMA other.user_version") ?? 0
        guard version >= Migrations.firstReusableVersion else { return }
        for table in ["engine", "extractor"] { try copy(table) }
        try copy(
            "feature",
            where: """
                theirs.id IN (
                    SELECT id FROM other.feature WHERE content_sha256 IN (SELECT value FROM json_each(:contents)))
                    AND theirs.engine IN (SELECT id FROM other.engine WHERE kernels = :kernels)
                """, ["contents": try CanonicalJSON.text(contents), "kernels": kernels])
        try copy(
            "inspection", where: "theirs.sha256 IN (SELECT value FROM json_each(?))",
            [try CanonicalJSON.text(contents)])
        // The traits of a file, such as a variable frame rate, are found while it is decoded. A reference video whose
        // features were copied will not be decoded here, so its traits are copied too.
        try database.execute(
            sql: """
                INSERT OR IGNORE INTO main.file_note (content_sha256, notes)
                SELECT * FROM (
                    SELECT content_sha256, notes FROM other.file_note UNION ALL SELECT sha256, notes FROM other.video)
                WHERE notes <> '[]' AND content_sha256 IN (SELECT value FROM json_each(?))
                """, arguments: [try CanonicalJSON.text(contents)])
    }

    /// Copies the records of custom code. Results must not arrive without the record of the code that has made them.
    func copyPrograms() throws {
        for table in ["program", "program_file", "program_package", "harmless_edit"] { try copy(table) }
    }

    /// Makes the relative paths of videos absolute, using the folder of the database that they came from.
    func anchorPaths(at store: String) throws {
        let folder = URL(fileURLWithPath: store).standardizedFileURL.deletingLastPathComponent().path
        try database.execute(
            sql: "UPDATE main.video SET path = ? || '/' || path WHERE path NOT GLOB '/*'", arguments: [folder]
        )
    }

    /// Marks each run that has come from the other database as interrupted, unless it is finished here.
    func markRunsAsPending() throws {
        try database.execute(
            sql: """
                UPDATE main.run SET state = 'interrupted'
                WHERE state <> 'finished' AND id IN (SELECT own FROM temp.same WHERE kind = 'run')
                """)
    }

    /// Makes the last experiment of the other store the last one here. A test set that has no run there keeps the one that it has here.
    func copyLastExperiment() throws {
        try copy("recorded_experiment", where: "theirs.id = \(Self.theirLastExperiment)")
        let experiment = database.lastInsertedRowID
        let runs = try Row.fetchAll(
            database,
            sql: """
                SELECT number, own, plan FROM temp.same JOIN other.run AS theirs ON theirs.id = number
                WHERE kind = 'run' AND number IN (\(Self.theirLastRuns))
                """)
        for run in runs {
            try database.run(
                "UPDATE temp.same SET own = ? WHERE kind = 'run' AND number = ?",
                [try database.takeRun(run["own"], plan: run["plan"]), run["number"] as Int64])
        }
        try database.execute(
            sql: """
                INSERT INTO main.recorded_suite
                SELECT :new, theirs.position, theirs.name, theirs.plan_key, theirs.generators, coalesce(own, earlier.run),
                    CASE WHEN own IS NULL THEN 'outdated' ELSE theirs.coverage END, theirs.analysis, theirs.paper_table
                FROM other.recorded_suite AS theirs
                LEFT JOIN temp.same ON kind = 'run' AND number = theirs.run
                LEFT JOIN main.recorded_suite AS earlier ON earlier.experiment = :new - 1 AND earlier.name = theirs.name
                WHERE theirs.experiment = \(Self.theirLastExperiment)
                """, arguments: ["new": experiment])
    }

    private static let theirLastExperiment = "(SELECT max(id) FROM other.recorded_experiment)"
    private static let theirLastRuns =
        "SELECT run FROM other.recorded_suite WHERE experiment = \(theirLastExperiment) AND coverage <> 'outdated'"

    /// Matches each run there with a run of the same plan here, and creates one if there is none. Runs with different weights
    /// or settings for a metric are not merged.
    func copyRuns() throws {
        // A run here matches if it has the same plan, report folder and earlier columns, and no metric that both have differs in
        // version or weights. Of several such runs, the one that was requested last is taken.
        for theirs in try Int64.fetchAll(database, sql: "SELECT id FROM other.run ORDER BY id") {
            var localRun = try Int64.fetchOne(
                database,
                sql: """
                    SELECT run.id FROM main.run AS run JOIN other.run AS theirs ON theirs.plan_hash = run.plan_hash
                    WHERE theirs.id = ? AND json_extract(run.plan, '$.reportFolder') IS json_extract(theirs.plan, '$.reportFolder')
                    AND json_extract(run.plan, '$.earlierColumns') IS json_extract(theirs.plan, '$.earlierColumns')
                    AND NOT EXISTS (
                        SELECT 1 FROM main.run_metric AS own_metric
                        JOIN other.run_metric AS their_metric ON their_metric.metric = own_metric.metric
                        WHERE own_metric.run = run.id AND their_metric.run = theirs.id
                            AND own_metric.status = 'available' AND their_metric.status = 'available'
                            AND (own_metric.version, own_metric.weights) <> (their_metric.version, their_metric.weights))
                    -- New work does not fill the gaps of an earlier experiment.
                    AND NOT (run.state <> 'finished' AND theirs.id IN (\(Self.theirLastRuns)) AND run.id IN (
                        SELECT run FROM main.recorded_suite WHERE coverage <> 'outdated' AND experiment < \(Schema.lastExperiment)))
                    ORDER BY run.requested DESC, run.id DESC LIMIT 1
                    """, arguments: [theirs])
            if localRun == nil {
                try copy("run", where: "theirs.id = ?", [theirs])
                localRun = database.lastInsertedRowID
                try database.execute(
                    sql:
                        "UPDATE main.run SET state = 'interrupted', requested = (SELECT max(requested) + 1 FROM main.run) WHERE id = ?",
                    arguments: [localRun])
            }
            try database.execute(
                sql: "INSERT INTO temp.same VALUES ('run', ?, ?)", arguments: [theirs, localRun])
            try copy("run_metric", where: "theirs.run = ?", [theirs])
        }
        // If several runs there match one here, only the last is kept. It has all that the others have, and the largest sets.
        try database.execute(
            sql: """
                DELETE FROM temp.same WHERE kind = 'run' AND number <> (
                    SELECT id FROM temp.same AS twin JOIN other.run ON id = twin.number
                    WHERE twin.kind = 'run' AND twin.own = same.own ORDER BY requested DESC, id DESC LIMIT 1)
                """)
    }

    /// Copies the values of distribution metrics, and finishes the runs that are finished there and have the same videos here.
    func copyEndedRuns() throws {
        let finished = """
            SELECT same.number FROM temp.same JOIN other.run AS theirs ON theirs.id = same.number
            JOIN main.run AS own ON own.id = same.own
            WHERE kind = 'run' AND theirs.state = 'finished' AND own.state <> 'finished' AND NOT EXISTS (
                SELECT 1 FROM other.run_video JOIN other.video ON other.video.id = other.run_video.video
                WHERE other.run_video.run = theirs.id AND NOT other.video.is_current)
            """
        let localRuns = "SELECT own FROM temp.same WHERE kind = 'run' AND number IN (\(finished))"
        for table in ["set_score", "set_failure", "run_reference"] {
            // What an unfinished run has here was computed from a part of its videos.
            try database.execute(sql: "DELETE FROM main.\(table) WHERE run IN (\(localRuns))")
            try copy(table, where: "own_run.own NOT IN (SELECT id FROM main.run WHERE state = 'finished')")
        }
        try database.execute(
            sql: """
                UPDATE main.run SET state = 'finished', finished = (
                    SELECT max(theirs.finished) FROM temp.same JOIN other.run AS theirs ON theirs.id = same.number
                    WHERE kind = 'run' AND same.own = main.run.id)
                WHERE id IN (\(localRuns))
                """)
    }

    /// Whether this database has a video with the hash of each finished video of the other one.
    func hasEveryVideo() throws -> Bool {
        try Bool.fetchOne(
            database,
            sql: """
                SELECT NOT EXISTS (
                    SELECT sha256 FROM other.video WHERE sha256 IS NOT NULL EXCEPT SELECT sha256 FROM main.video)
                """) == true
    }

    /// Throws `StoreError.differs` if both databases have finished a video or a score, but with different results.
    func checkAgreement(_ path: String, _ other: String) throws {
        let videos = """
            FROM temp.same JOIN other.video AS theirs ON theirs.id = same.number
            JOIN main.video AS video ON video.id = same.own JOIN main.sample AS sample ON sample.id = video.sample
            """
        let video = try Row.fetchOne(
            database,
            sql: """
                SELECT sample.name, video.seed, video.sha256 AS own, theirs.sha256 AS others \(videos)
                WHERE kind = 'video' AND theirs.status = 'finished' AND video.status = 'finished'
                    AND theirs.sha256 <> video.sha256
                ORDER BY video.id LIMIT 1
                """)
        if let video {
            throw StoreError.differs(
                path: path, other: other,
                what: "the video of “\(video["name"] as String)”, seed \(video["seed"] as Int)",
                found: [video["own"], video["others"]])
        }
        // Scores are compared only if they belong to the same video on both sides. Two samples with identical files also
        // share a score key, but two machines may have computed it with different last digits, which is no conflict.
        let score = try Row.fetchOne(
            database,
            sql: """
                SELECT sample.name, video.seed, score.metric, score.value AS own, theirs.value AS others
                FROM other.score AS theirs JOIN main.score AS score ON score.score_key = theirs.score_key
                JOIN main.video AS video ON video.id = score.video JOIN main.sample AS sample ON sample.id = video.sample
                JOIN temp.same ON (kind, number, same.own) = ('video', theirs.video, score.video)
                WHERE score.value <> theirs.value
                ORDER BY score.id LIMIT 1
                """)
        if let score {
            throw StoreError.differs(
                path: path, other: other,
                what:
                    "\(score["metric"] as String) of “\(score["name"] as String)”, seed \(score["seed"] as Int)",
                found: [score["own"] as Double, score["others"] as Double].map { "\($0)" })
        }
    }
}
