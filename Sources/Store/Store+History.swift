internal import Foundation
internal import GRDB

extension Store {
    /// The program versions and kernels that computed a run's results. There are several if the run was continued with
    /// another version or on another processor.
    public func engines(run: Int64) throws -> [EngineRecord] {
        try fetch(
            """
            SELECT code, kernels FROM engine WHERE id IN (
                SELECT video.engine FROM run_video JOIN video ON video.id = run_video.video
                WHERE run_video.run = :run
                UNION
                SELECT score.engine FROM run_video
                JOIN run_metric ON run_metric.run = run_video.run
                JOIN score ON score.video = run_video.video AND score.metric = run_metric.metric
                    AND score.version = run_metric.version AND score.weights = run_metric.weights
                WHERE run_video.run = :run
                UNION
                SELECT engine FROM set_score WHERE run = :run)
            ORDER BY id
            """, arguments: ["run": run]
        ) { EngineRecord(code: $0["code"], kernels: $0["kernels"]) }
    }

    /// The program version that made or first read each video of a run, by the video's id.
    public func makers(run: Int64) throws -> [Int64: EngineRecord] {
        let makers = try fetch(
            """
            SELECT video.id, code, kernels FROM run_video
            JOIN video ON video.id = run_video.video JOIN engine ON engine.id = video.engine
            WHERE run_video.run = ?
            """, arguments: [run]
        ) { ($0["id"] as Int64, EngineRecord(code: $0["code"], kernels: $0["kernels"])) }
        return Dictionary(uniqueKeysWithValues: makers)
    }

    /// Of a row with the columns `code` and `kernels`.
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
    ///
    /// - Parameter orWithin: also runs that have half of their own files in this one.
    package func runs(sharingFilesWith run: Int64, orWithin: Bool = false) throws -> [Int64] {
        try fetch(
            """
            WITH own AS MATERIALIZED (
                SELECT DISTINCT sha256 FROM run_video JOIN video ON video.id = run_video.video
                WHERE run = :run AND status = 'finished')
            SELECT theirs.run FROM own JOIN video ON video.sha256 = own.sha256
            JOIN run_video AS theirs ON theirs.video = video.id
            WHERE theirs.run <> :run GROUP BY theirs.run
            HAVING 2 * count(DISTINCT own.sha256) >= (SELECT count(*) FROM own) OR :within AND 2 * count(*) >= (
                SELECT count(sha256) FROM run_video JOIN video ON video.id = run_video.video WHERE run = theirs.run)
            ORDER BY theirs.run DESC
            """, arguments: ["run": run, "within": orWithin]
        ) { $0["run"] as Int64 }
    }

    /// Numbers of scores of some videos of a run, for its metrics that can be computed.
    package func countScores(run: Int64, videos: [Int64]) throws -> [ScoreRecord.Status: Int] {
        try fetch(
            """
            WITH own AS MATERIALIZED (SELECT value AS video FROM json_each(:videos)),
            column AS MATERIALIZED (SELECT * FROM run_metric WHERE run = :run AND status = 'available')
            SELECT score.status AS status, count(*) AS count FROM own JOIN column
            JOIN score ON score.video = own.video AND score.metric = column.metric
                AND score.version = column.version AND score.weights = column.weights
            GROUP BY score.status
            """, arguments: ["run": run, "videos": try CanonicalJSON.text(videos)]
        ) { (status: ScoreRecord.Status(rawValue: $0["status"]), count: $0["count"] as Int) }
        .reduce(into: [:]) { if let status = $1.status { $0[status] = $1.count } }
    }

    /// Lets stored scores count for a metric whose weights had another identity when they were computed.
    ///
    /// - Parameter former: earlier values of `metric.identity` for the same weights.
    public func takeScores(for metric: MetricInfo, computedWith former: [String]) throws {
        let scores = """
            FROM score WHERE metric = ? AND version = ? AND weights = ? AND status <> 'failed' AND NOT EXISTS (
                SELECT 1 FROM score AS own WHERE own.video = score.video AND own.metric = score.metric
                AND own.version = score.version AND own.weights = ?)
            """
        for weights in former {
            let place: StatementArguments = [metric.id, metric.version, weights, metric.key]
            let isNew = try read { database in
                try Bool.fetchOne(database, sql: "SELECT EXISTS (SELECT 1 \(scores))", arguments: place)
            }
            guard isNew == true else { continue }
            try write { database in
                try database.execute(
                    sql: """
                        INSERT INTO score (video, metric, version, weights, provenance, status, reason, value, parts,
                            engine)
                        SELECT video, metric, version, ?, ?, status, reason, value, parts, engine \(scores)
                        """,
                    arguments: [metric.key, metric.weights?.rawValue] + place)
            }
        }
    }
}

extension Store {
    /// Files whose decoding crashed a process, by SHA-256.
    public func crashes() throws -> [String: Crash] {
        let crashes = try fetch("SELECT * FROM crash") {
            ($0["content_sha256"] as String, Crash(signal: $0["signal"], code: $0["code"]))
        }
        return Dictionary(uniqueKeysWithValues: crashes)
    }

    /// A crash while a file was decoded.
    public struct Crash: Sendable, Hashable {
        /// The signal that ended the process; nil if it was killed from outside, for example because memory ran out, or
        /// if it was decoding other files as well.
        public var signal: Int32?
        /// Version of the program.
        public var code: String
    }

    /// Deletes the list of crashes of a store, if there is one, so that these files are decoded again.
    public static func forgetCrashes(at path: String) throws {
        guard FileManager.default.fileExists(atPath: path) else { return }
        let store = try Store(path: path)
        try store.write { try $0.execute(sql: "DELETE FROM crash") }
        try store.close()
    }

    func record(_ deaths: [Death]) throws {
        guard !deaths.isEmpty else { return }
        try write { database in
            for death in deaths {
                try database.insert(
                    or: .replace, into: "crash",
                    ["content_sha256": death.content, "signal": death.signal, "code": death.code])
            }
        }
    }
}
