internal import GRDB

/// Removes scores from a run without deleting them.
extension Store {
    /// Takes the values of a metric for some videos out of a run. They stay in the store, under their keys.
    package func withdraw(_ metric: String, ofVideos videos: [Int64], from run: Int64) throws {
        guard !videos.isEmpty else { return }
        try write { database in
            try database.execute(
                sql: """
                    DELETE FROM run_score WHERE run = ? AND metric = ? AND video IN (SELECT value FROM json_each(?))
                        AND (SELECT status FROM score WHERE score.id = run_score.score) = 'finished'
                    """, arguments: [run, metric, try CanonicalJSON.text(videos)])
        }
    }
}
