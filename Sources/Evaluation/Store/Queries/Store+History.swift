internal import Foundation
internal import GRDB

/// Queries about what computed a run's results, and how the run relates to other runs.
extension Store {
    /// The program versions and kernels that computed a run's results. There are several if the run was continued with
    /// another version or on another processor.
    package func engines(run: Int64) throws -> [EngineRecord] {
        try fetch(
            """
            SELECT code, kernels FROM engine WHERE id IN (
                SELECT video.engine FROM run_video JOIN video ON video.id = run_video.video
                WHERE run_video.run = :run
                UNION
                SELECT score.engine FROM run_video
                JOIN run_score ON run_score.video = run_video.video AND run_score.run = run_video.run
                JOIN score ON score.id = run_score.score WHERE run_video.run = :run
                UNION
                SELECT engine FROM set_score WHERE run = :run)
            ORDER BY id
            """, arguments: ["run": run]
        ) { EngineRecord(code: $0["code"], kernels: $0["kernels"]) }
    }

    /// The program version that made or first read each video of a run, by the video's id.
    package func makers(run: Int64) throws -> [Int64: EngineRecord] {
        let makers = try fetch(
            """
            SELECT video.id, code, kernels FROM run_video
            JOIN video ON video.id = run_video.video JOIN engine ON engine.id = video.engine
            WHERE run_video.run = ?
            """, arguments: [run]
        ) { ($0["id"] as Int64, EngineRecord(code: $0["code"], kernels: $0["kernels"])) }
        return Dictionary(uniqueKeysWithValues: makers)
    }

    /// Reads the engine from a row with the columns `code` and `kernels`.
    static func engine(_ row: Row) -> EngineRecord? {
        guard let code: String = row["code"] else { return nil }
        return EngineRecord(code: code, kernels: row["kernels"])
    }

    static func identifier(_ engine: EngineRecord?, in database: Database) throws -> Int64? {
        try engine.map {
            try database.identifier(in: "engine", keys: 2, ["code": $0.code, "kernels": $0.kernels])
        }
    }

    /// Other runs with at least half of this run's files, newest first.
    package func runs(sharingFilesWith run: Int64) throws -> [Int64] {
        try fetch(
            """
            WITH own AS MATERIALIZED (
                SELECT DISTINCT sha256 FROM run_video JOIN video ON video.id = run_video.video
                WHERE run = :run AND sha256 IS NOT NULL)
            SELECT theirs.run FROM own CROSS JOIN video USING (sha256) JOIN run_video AS theirs ON theirs.video = video.id
            WHERE theirs.run <> :run GROUP BY theirs.run HAVING 2 * count(*) >= (SELECT count(*) FROM own)
            ORDER BY theirs.run DESC
            """, arguments: ["run": run]
        ) { $0["run"] }
    }

    /// The metrics that a run lacks, and that other runs have scores of for all its files. The run that was last requested comes first.
    package func otherMetrics(ofVideosOf run: Int64) throws -> [(run: Int64, metrics: [String])] {
        let found = try fetch(
            """
            WITH own AS MATERIALIZED (
                SELECT DISTINCT sha256 FROM run_video JOIN video ON video.id = run_video.video
                WHERE run = :run AND sha256 IS NOT NULL)
            SELECT run.id, run_score.metric FROM own
            CROSS JOIN video USING (sha256) CROSS JOIN run_score ON run_score.video = video.id
            JOIN score ON score.id = run_score.score JOIN run ON run.id = run_score.run
            WHERE score.status <> 'failed' AND run_score.metric NOT IN (SELECT metric FROM run_metric WHERE run = :run)
            GROUP BY run.id, run_score.metric
            HAVING count(DISTINCT own.sha256) = (SELECT count(*) FROM own) AND count(score.value) > 0
            ORDER BY run.requested DESC, run.id DESC
            """, arguments: ["run": run]
        ) { (run: $0["id"] as Int64, metric: $0["metric"] as String) }
        return found.grouped(by: \.run).map { rows in (rows[0].run, rows.map(\.metric)) }
    }

    /// How many videos a run has.
    package struct VideoCounts: Sendable {
        package var all: Int
        package var finished: Int
        package var failed: Int
        package var variants: Int
    }

    package func videoCounts(run: Int64) throws -> VideoCounts {
        try fetch(
            """
            SELECT count(*), count(*) FILTER (WHERE status = 'finished'), count(*) FILTER (WHERE status = 'failed'),
                count(DISTINCT variant)
            FROM run_video JOIN video ON video.id = run_video.video WHERE run = ?
            """, arguments: [run]
        ) { VideoCounts(all: $0[0], finished: $0[1], failed: $0[2], variants: $0[3]) }[0]
    }

    package func haveSameSamples(_ run: Int64, _ other: Int64) throws -> Bool {
        try fetch(
            """
            SELECT NOT EXISTS (
                SELECT 1 FROM run_sample WHERE run IN (?, ?) GROUP BY sample HAVING count(DISTINCT run) = 1)
            """, arguments: [run, other]
        ) { $0[0] }[0]
    }

    /// The names of the variants that have other contents in two runs for some sample and seed. Unfinished videos do not count.
    package func variantsWithOtherBytes(in run: Int64, than other: Int64) throws -> [String] {
        try fetch(
            """
            SELECT DISTINCT label FROM (
                SELECT label FROM variant
                JOIN run_video ON run_video.run = variant.run AND run_video.variant = variant.position
                JOIN video ON video.id = run_video.video
                WHERE variant.run IN (?, ?) GROUP BY label, sample, seed HAVING min(sha256) <> max(sha256))
            """, arguments: [run, other]
        ) { $0[0] }
    }

    /// Numbers of scores of some videos of a run, for its metrics that can be computed.
    package func countScores(run: Int64, videos: [Int64]) throws -> [ScoreRecord.Status: Int] {
        try fetch(
            """
            SELECT score.status AS status, count(*) AS count FROM json_each(:videos) AS own
            CROSS JOIN run_score ON run_score.video = own.value AND run_score.run = :run
            JOIN score ON score.id = run_score.score
            GROUP BY score.status
            """, arguments: ["run": run, "videos": try CanonicalJSON.text(videos)]
        ) { (status: ScoreRecord.Status(rawValue: $0["status"]), count: $0["count"] as Int) }
        .reduce(into: [:]) { if let status = $1.status { $0[status] = $1.count } }
    }
}

extension Store {
    /// Files whose decoding crashed a process, by SHA-256.
    package func crashes() throws -> [String: DecoderCrash] {
        let crashes = try fetch("SELECT * FROM crash") {
            ($0["content_sha256"] as String, DecoderCrash(signal: $0["signal"], code: $0["code"]))
        }
        return Dictionary(uniqueKeysWithValues: crashes)
    }

    /// Deletes the list of crashes of a store, if there is one, so that these files are decoded again.
    package static func forgetCrashes(at path: String) throws {
        guard FileManager.default.fileExists(atPath: path) else { return }
        let store = try Store(path: path)
        try store.write { try $0.execute(sql: "DELETE FROM crash") }
        try store.close()
    }

    func record(_ abortedDecodings: [AbortedDecoding]) throws {
        guard !abortedDecodings.isEmpty else { return }
        try write { database in
            for decoding in abortedDecodings {
                try database.insert(
                    or: .replace, into: "crash",
                    ["content_sha256": decoding.content, "signal": decoding.signal, "code": decoding.code])
            }
        }
    }
}
