internal import Foundation
internal import GRDB

// Finds scores by their keys, and links them to runs.
//
// The *key* of a score is a hash of all that it was computed from, so that runs with the same file and inputs share one row
// of `score`. A *link* is a row of `run_score`. It makes a run *show* the score, that is, use it in its reports. Failures and
// imported values have no such hash, and get a key that names their video row.
extension Store {
    /// The start of the keys of scores that belong to one video row: failures, and values that were stored without a key.
    private static let rowPrefix = "video "

    /// The score with this key, as a score of `metric`; nil if it was never computed. Failures have no key.
    ///
    /// - Parameter key: `ScoreKey.digest`, or `ScoreRecord.key` of a stored score.
    package func score(for key: String, as metric: MetricInfo) throws -> ScoreRecord? {
        try fetch(
            """
            SELECT score.*, code, kernels FROM score LEFT JOIN engine ON engine.id = score.engine
            WHERE score_key = ?
            """, arguments: [key]
        ) { try Self.score($0, as: metric) }.first
    }

    package func hasScore(for key: String) throws -> Bool {
        try !fetch("SELECT 1 FROM score WHERE score_key = ?", arguments: [key]) { _ in true }.isEmpty
    }

    /// Lets a run show the stored score with this key, if there is one.
    package func link(_ key: String, metric: String, video: Int64, run: Int64) throws {
        try write { database in
            guard let score = try database.number("SELECT id FROM score WHERE score_key = ?", [key]) else {
                return
            }
            try Self.link(score, metric: metric, video: video, run: run, in: database)
        }
    }

    /// Stores a score that was found elsewhere, and lets a run show it.
    package func show(_ score: ScoreRecord, video: Int64, run: Int64) throws {
        try write { try Self.show(score, video: video, run: run, in: $0) }
    }

    /// Stores a score and links it to `run`. If no run is given, or the score has no key and is not a failure (an imported
    /// value, for example), it is linked to every run that has this video and metric.
    static func show(_ score: ScoreRecord, video: Int64, run: Int64?, in database: Database) throws {
        let id = try insert(score, video: video, in: database)
        if let run, score.key != nil || score.status == .failed {
            return try link(id, metric: score.metric, video: video, run: run, in: database)
        }
        let runs = try Int64.fetchAll(
            database.cachedStatement(
                sql: """
                    SELECT DISTINCT run_video.run FROM run_video JOIN run_metric ON run_metric.run = run_video.run
                    WHERE video = ? AND (metric, version, weights) = (?, ?, ?)
                    """), arguments: [video, score.metric, score.version, score.weights])
        for run in runs { try link(id, metric: score.metric, video: video, run: run, in: database) }
    }

    /// Returns the id of the row that has the score's key afterwards. The same key has the same value, so a finished row stays.
    static func insert(_ score: ScoreRecord, video: Int64, in database: Database) throws -> Int64 {
        let key = try score.key ?? rowKey(of: score, video: video, in: database)
        try database.insert(
            into: "score",
            [
                "score_key": key, "video": video, "metric": score.metric, "version": score.version,
                "weights": score.weights, "provenance": score.provenance, "status": score.status.rawValue,
                "reason": score.reason,
                "reason_parts": try score.cause.map { try CanonicalJSON.text($0.parts) },
                "value": score.value, "parts": try CanonicalJSON.text(score.parts),
                "engine": try identifier(score.engine, in: database),
            ],
            """
            ON CONFLICT (score_key) DO UPDATE SET provenance = excluded.provenance, status = excluded.status,
                reason = excluded.reason, reason_parts = excluded.reason_parts, value = excluded.value,
                parts = excluded.parts, engine = excluded.engine
            WHERE score.status <> 'finished'
            """)
        guard let id = try database.number("SELECT id FROM score WHERE score_key = ?", [key]) else {
            preconditionFailure("the row was just written")
        }
        return id
    }

    /// Returns the key of a score that belongs to one video row. It is the same in every database, so that shards can be
    /// merged.
    private static func rowKey(of score: ScoreRecord, video: Int64, in database: Database) throws -> String {
        let row = try String.fetchOne(
            database.cachedStatement(
                sql: """
                    SELECT sample.hash || ' ' || generator.hash || ' ' || seed || ' ' || encoding || ' ' || coalesce(sha256, '')
                    FROM video JOIN sample ON sample.id = video.sample JOIN generator ON generator.id = video.generator
                    WHERE video.id = ?
                    """), arguments: [video])
        return "\(rowPrefix)\(row ?? "") \(score.metric) \(score.version) \(score.weights)"
    }

    /// Links a score to a run, unless the run has a finished one. A failure that it replaces is deleted once no run shows it.
    private static func link(_ score: Int64, metric: String, video: Int64, run: Int64, in database: Database)
        throws
    {
        let earlier = try Row.fetchOne(
            database.cachedStatement(
                sql: """
                    SELECT score.id, status FROM run_score JOIN score ON score.id = run_score.score
                    WHERE run_score.video = ? AND run = ? AND run_score.metric = ?
                    """), arguments: [video, run, metric])
        if let earlier, earlier["status"] == "finished" { return }
        try database.insert(
            or: .replace, into: "run_score", ["video": video, "run": run, "metric": metric, "score": score])
        guard let earlier, earlier["status"] == "failed" else { return }
        try database.run(
            "DELETE FROM score WHERE id = :id AND NOT EXISTS (SELECT 1 FROM run_score WHERE score = :id)",
            ["id": earlier["id"] as Int64])
    }

    /// After a run was registered again: drops the scores of metrics whose weights have changed, and adds those that belong to
    /// its video rows.
    ///
    /// - Parameter columns: `MetricInfo.column` of its metrics as they were.
    static func renewLinks(
        of run: Int64, was columns: [String], _ metrics: [MetricInfo], in database: Database
    ) throws {
        if !columns.isEmpty {
            try database.execute(
                sql: """
                    DELETE FROM run_score WHERE run = :run AND (video NOT IN (SELECT video FROM run_video WHERE run = :run)
                        OR metric NOT IN (SELECT value FROM json_each(:kept)))
                    """,
                arguments: [
                    "run": run,
                    "kept": try CanonicalJSON.text(metrics.filter { columns.contains($0.column) }.map(\.id)),
                ])
        }
        try database.execute(
            sql: """
                INSERT OR IGNORE INTO run_score (video, run, metric, score)
                SELECT score.video, run_video.run, score.metric, score.id FROM run_video
                CROSS JOIN score ON score.video = run_video.video
                JOIN run_metric ON run_metric.run = run_video.run
                    AND (run_metric.metric, run_metric.version, run_metric.weights) = (score.metric, score.version, score.weights)
                WHERE run_video.run = ? AND score_key GLOB '\(rowPrefix)*' AND score.status <> 'failed'
                """, arguments: [run])
    }

    /// Reads a score from a row with the columns of `score`, and with `code` and `kernels`.
    static func score(_ row: Row, as metric: MetricInfo) throws -> ScoreRecord {
        var score = ScoreRecord(
            metric, status: ScoreRecord.Status(rawValue: row["status"]) ?? .failed, value: row["value"],
            parts: try CanonicalJSON.value([String: [Double]].self, row["parts"]), engine: engine(row))
        score.cause = try reason(row["reason"], parts: row["reason_parts"])
        score.key = row["score_key"]
        return score
    }
}
