internal import GRDB

/// Trims a run that has stopped early.
extension Store {
    /// Takes the videos that a run has not needed out of it, and the samples that then have none. Videos and scores that were
    /// computed stay in the store for other runs.
    package func remove(_ videos: [RunVideo], from run: Int64) throws {
        guard !videos.isEmpty else { return }
        try write { database in
            let removal = try database.cachedStatement(
                sql: "DELETE FROM run_video WHERE run = ? AND variant = ? AND video = ?")
            for video in videos { try removal.execute(arguments: [run, video.variantIndex, video.id]) }
            try database.execute(
                sql: """
                    DELETE FROM run_score WHERE run = :run AND video NOT IN (SELECT video FROM run_video WHERE run = :run);

                    DELETE FROM run_sample WHERE run = :run AND sample NOT IN (
                        SELECT sample FROM run_video JOIN video ON video.id = run_video.video WHERE run = :run)
                    """, arguments: ["run": run])
        }
    }
}
