internal import Foundation
internal import GRDB

/// Claims videos for a process, and records their files or failures.
///
/// A *claim* reserves a video, so that no other process works on it at the same time. Runs share the rows of `video`, but the
/// results of a run that has *ended* (finished, or partial after some failures) must not change. When such a video gets a new
/// file, the ended run keeps the old row, and the new file goes into a new row; see `renew`.
extension Store {
    /// The result of claiming a video for this process.
    package enum Claim: Sendable, Hashable {
        /// This process may work on the video until it releases it.
        case granted
        /// Another running process has claimed the video; nil if that process has just ended.
        case held(by: WorkingProcess?)
    }

    /// The path of a run's finished video, by its row id.
    package func path(ofVideo id: Int64, run: Int64) throws -> String? {
        try read { database in
            try String.fetchOne(
                database,
                sql: """
                    SELECT path FROM video WHERE id = ? AND status = 'finished'
                        AND id IN (SELECT video FROM run_video WHERE run = ?)
                    """, arguments: [id, run])
        }.map(absolute)
    }

    /// Current status of a video, the reason if it failed, and its file if it is finished.
    package func outcome(video: Int64) throws -> (status: RunVideo.Status, cause: Reason?, file: VideoFile?) {
        let found = try fetch("SELECT * FROM video WHERE id = ?", arguments: [video]) { row in
            (
                RunVideo.Status(rawValue: row["status"]) ?? .planned,
                try Self.reason(row["reason"], parts: row["reason_parts"]),
                try Self.file(row)
            )
        }
        precondition(found.count == 1, "videos are never deleted, and \(video) was listed")
        return found[0]
    }

    /// A finished video file with this SHA-256, from any run.
    package func file(sha256: String) throws -> VideoFile? { try files(sha256: [sha256])[sha256] }

    /// Returns the finished files for several hashes, by SHA-256, in one transaction.
    package func files(sha256 contents: some Sequence<String>) throws -> [String: VideoFile] {
        try read { database in
            let statement = try database.cachedStatement(
                sql: "SELECT * FROM video WHERE sha256 = ? ORDER BY id LIMIT 1")
            return try contents.reduce(into: [:]) { found, content in
                found[content] = try Row.fetchOne(statement, arguments: [content]).flatMap(Self.file)
            }
        }
    }

    /// Claims a video for this process, unless another running process has it.
    ///
    /// - Precondition: the store is open for writing.
    package func claim(video: Int64) -> Claim {
        guard let claims else { preconditionFailure("a store that is only read has no claims") }
        return claims.claim(video) ? .granted : .held(by: claims.holder(of: video))
    }

    /// Releases the claim on a video without storing a result.
    package func release(video: Int64) { claims?.release(video) }

    /// Runs `body`, which decodes a file, and records the file for as long as it runs. If the process crashes, the next
    /// one can tell which file caused it.
    ///
    /// - Parameter content: SHA-256 of the file.
    /// - Parameter code: version of the program.
    package func noting<Result>(content: String, code: String, _ body: () throws -> Result) rethrows -> Result
    {
        guard let claims else { return try body() }
        return try claims.noting(content, code: code, body)
    }

    /// Records the finished file of a video, and releases the claim on it. If the file has other bytes than before, the video
    /// loses its scores.
    package func finish(video: Int64, file: VideoFile, timings: [Timing], origin: Origin = Origin()) throws {
        try write { database in
            var resultRow = video
            let storedHash = try String.fetchOne(
                database, sql: "SELECT sha256 FROM video WHERE id = ?", arguments: [video])
            if storedHash == file.sha256 {
                // The same bytes were written again, for example after the file was lost. Ended runs may have separate rows
                // with the old path, so all rows with this path and hash get the new path.
                try database.execute(
                    sql: """
                        UPDATE video SET path = :path
                        WHERE sha256 = :sha256 AND path = (SELECT path FROM video WHERE id = :video)
                        """, arguments: ["path": file.path, "sha256": file.sha256, "video": video])
            } else {
                resultRow = try Self.renew(video, for: origin.run, in: database)
                try Self.update(resultRow, file: file, origin, in: database)
            }
            try Self.insert(timings, video: resultRow, origin, in: database)
        }
        release(video: video)
    }

    /// Records why a video could not be generated or read. The next run tries again.
    package func fail(video: Int64, cause: Reason, origin: Origin = Origin()) throws {
        try write { database in
            let resultRow = try Self.renew(video, for: origin.run, in: database)
            try database.execute(
                sql: """
                    UPDATE video SET status = 'failed', reason = ?, reason_parts = ?, sha256 = NULL, path = NULL,
                        frames = NULL, width = NULL, height = NULL, frames_per_second = NULL, notes = '[]',
                        engine = NULL, is_absent = ?
                    WHERE id = ?
                    """,
                arguments: [
                    cause.description, try CanonicalJSON.text(cause.parts), cause.isAbsence, resultRow,
                ])
        }
        release(video: video)
    }
}

extension Store {
    static func update(_ video: Int64, file: VideoFile, _ origin: Origin, in database: Database) throws {
        try database.run(
            """
            UPDATE video SET status = 'finished', reason = NULL, reason_parts = NULL, is_absent = 0, sha256 = ?,
                path = ?, frames = ?, width = ?, height = ?, frames_per_second = ?, notes = ?, engine = ?
            WHERE id = ?
            """,
            [
                file.sha256, file.path, file.frames, file.width, file.height, file.framesPerSecond,
                try CanonicalJSON.text(file.traits), try identifier(origin.engine, in: database), video,
            ])
    }

    /// Whether a generated video of a run has been generated again, with other bytes.
    package func isSuperseded(run: Int64) throws -> Bool {
        try read { database in
            try database.number(
                """
                SELECT 1 FROM run_video JOIN video AS own ON own.id = run_video.video
                JOIN generator ON generator.id = own.generator
                JOIN video AS newer USING (sample, generator, seed, encoding)
                WHERE run = ? AND generator.name <> 'external' AND NOT own.is_current AND newer.is_current
                    AND newer.sha256 <> own.sha256
                LIMIT 1
                """, [run]) != nil
        }
    }

    /// Whether a finished run has the video, or one other than `run` that has ended.
    static func isUsedByEndedRun(_ video: Int64, besides run: Int64?, in database: Database) throws -> Bool {
        try database.number(endedRuns + " LIMIT 1", ["video": video, "run": run]) != nil
    }

    /// Returns the row to which a new result of a video is written. If an ended run has the video, it keeps the old row, and
    /// the other runs get a new one.
    static func renew(_ video: Int64, for run: Int64?, in database: Database) throws -> Int64 {
        guard try isUsedByEndedRun(video, besides: run, in: database) else {
            try removeScores(of: video, in: database)
            return video
        }
        try database.execute(
            sql: """
                UPDATE video SET is_current = 0 WHERE is_current AND (sample, generator, seed, encoding)
                    = (SELECT sample, generator, seed, encoding FROM video WHERE id = ?)
                """, arguments: [video])
        try database.execute(
            sql: """
                INSERT INTO video (sample, generator, seed, encoding, status)
                SELECT sample, generator, seed, encoding, 'planned' FROM video WHERE id = ?
                """, arguments: [video])
        let renewed = database.lastInsertedRowID
        try database.execute(
            sql: "DELETE FROM run_score WHERE video = :video AND run NOT IN (\(endedRuns))",
            arguments: ["video": video, "run": run])
        try database.execute(
            sql: "UPDATE run_video SET video = :renewed WHERE video = :video AND run NOT IN (\(endedRuns))",
            arguments: ["renewed": renewed, "video": video, "run": run])
        return renewed
    }

    /// Removes the scores of a video. A score that another video with the same contents shows is handed over to that video.
    private static func removeScores(of video: Int64, in database: Database) throws {
        guard
            try database.number(
                "SELECT 1 FROM run_score WHERE video = :video UNION ALL SELECT 1 FROM score WHERE video = :video",
                ["video": video]) != nil
        else { return }
        try database.run("DELETE FROM run_score WHERE video = ?", [video])
        try database.run(
            """
            UPDATE score SET video = coalesce((SELECT min(video) FROM run_score WHERE run_score.score = score.id), video)
            WHERE video = ?
            """, [video])
        try database.run("DELETE FROM score WHERE video = ?", [video])
    }

    private static let endedRuns = """
        SELECT run.id FROM run JOIN run_video AS mine ON mine.run = run.id
        WHERE mine.video = :video AND (run.state = 'finished' OR run.state = 'partial' AND run.id IS NOT :run)
        """
}
