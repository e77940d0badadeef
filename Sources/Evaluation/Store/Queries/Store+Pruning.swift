internal import Foundation
internal import GRDB

// The queries by which `prune` decides whether the file of a video can be removed.
extension Store {
    /// A file that i2vbench has written below a results folder.
    package struct OwnVideo: Sendable, Hashable {
        /// The path, relative to the results folder.
        package var path: String
        package var sha256: String
        /// Whether one of `experimentsInUse` needs it, or a run has read it as a reference or as one of the user's videos.
        package var isUsed: Bool
    }

    /// - Parameter results: a results folder that uses this store; nil for the store's own.
    package func ownVideos(in results: String? = nil) throws -> [OwnVideo] {
        var videos: [OwnVideo] = []
        for var video in try generatedVideos() {
            guard let path = ownPath(of: video.path, in: results) else { continue }
            video.path = path
            videos.append(video)
        }
        // After a move, a file outside of the store's folder may be recorded under two paths.
        let used = Set(videos.filter(\.isUsed).map(\.path))
        for index in videos.indices { videos[index].isUsed = used.contains(videos[index].path) }
        return videos
    }

    /// Returns a recorded path relative to a results folder, or nil unless it is in that folder's `videos`.
    private func ownPath(of video: String, in results: String?) -> String? {
        guard let results else { return video.hasPrefix("videos/") ? video : nil }
        let root = URL(fileURLWithPath: results).standardizedFileURL.path + "/"
        let file = absolute(video)
        return file.hasPrefix(root + "videos/") ? String(file.dropFirst(root.count)) : nil
    }

    /// Returns all videos that were not imported, with their paths as recorded.
    private func generatedVideos() throws -> [OwnVideo] {
        try fetch(
            """
            WITH entry AS MATERIALIZED (
                SELECT * FROM (\(Schema.testSetsWithStatus)) WHERE experiment IN (SELECT value FROM json_each(?))
            ), used AS MATERIALIZED (
                SELECT path FROM entry JOIN run_video USING (run) JOIN video ON video.id = run_video.video
                UNION
                -- A suite with work to do may reuse any video of its generators.
                SELECT video.path FROM video JOIN generator ON generator.id = video.generator
                WHERE generator.name = 'external' OR generator.hash IN (
                    SELECT value FROM entry, json_each(generators) WHERE entry.status <> 'current')
                UNION
                SELECT path FROM run_reference
                UNION
                -- What identifies the reference of a paired metric begins with the hash of its file.
                SELECT path FROM video WHERE sha256 IN (SELECT substr(clip, 1, 64) FROM run_video)
            )
            SELECT DISTINCT path, sha256, coalesce(path IN used, 0) AS is_used
            FROM video JOIN generator ON generator.id = video.generator
            WHERE generator.name <> 'external' AND path NOT GLOB '*/../*' ORDER BY path
            """, arguments: [try CanonicalJSON.text(experimentsInUse())]
        ) { OwnVideo(path: $0["path"], sha256: $0["sha256"], isUsed: $0["is_used"]) }
    }

    /// A video that a run has generated, or was to generate.
    package struct ListedVideo: Sendable {
        package var run: Int64
        package var variantIndex: Int
        /// The name of the run's test set in a sweep, and otherwise empty.
        package var testSet: String
        package var sample: String
        package var sampleHash: String
        /// The path as `OwnVideo` has it, if the file belongs to the results folder.
        package var path: String?
        package var isFinished: Bool
        /// Whether the run has the present plan of a test set of one of `experimentsInUse`.
        package var isInUse: Bool
    }

    package func listedVideos(in results: String? = nil) throws -> [ListedVideo] {
        try fetch(
            """
            SELECT run, variant, coalesce(entry.name, '') AS test_set, sample.name AS sample, sample.hash, path,
                video.status = 'finished' AS is_finished,
                coalesce(experiment IN (SELECT value FROM json_each(?)), 0) AS is_in_use
            FROM run_video JOIN video ON video.id = run_video.video JOIN sample ON sample.id = video.sample
            JOIN generator ON generator.id = video.generator
            LEFT JOIN (SELECT * FROM recorded_suite WHERE coverage <> 'outdated') AS entry USING (run)
            WHERE generator.name <> 'external'
            """, arguments: [try CanonicalJSON.text(experimentsInUse())]
        ) { row in
            let path: String? = row["path"]
            return ListedVideo(
                run: row["run"], variantIndex: row["variant"], testSet: row["test_set"],
                sample: row["sample"],
                sampleHash: row["hash"], path: path.flatMap { ownPath(of: $0, in: results) },
                isFinished: row["is_finished"], isInUse: row["is_in_use"])
        }
    }

    /// The test sets of `experimentsInUse` that have not been started with all their variants, by `ListedVideo.testSet`.
    package func unstartedTestSets() throws -> Set<String> {
        let names: [String] = try fetch(
            """
            SELECT coalesce(name, '') FROM recorded_suite
            WHERE experiment IN (SELECT value FROM json_each(?)) AND (run IS NULL OR coverage <> 'all')
            """, arguments: [try CanonicalJSON.text(experimentsInUse())]
        ) { $0[0] }
        return Set(names)
    }

    /// The numbers of the experiments that have any of some videos.
    ///
    /// - Parameter paths: as `OwnVideo` has them.
    package func experiments(withVideosAt paths: [String], in results: String? = nil) throws -> [Int64] {
        let wanted = Set(paths)
        let recorded = try generatedVideos().map(\.path).filter { video in
            ownPath(of: video, in: results).map(wanted.contains) == true
        }
        return try fetch(
            """
            SELECT DISTINCT experiment FROM recorded_suite JOIN run_video USING (run) JOIN video ON video.id = run_video.video
            WHERE coverage <> 'outdated' AND path IN (SELECT value FROM json_each(?)) ORDER BY experiment
            """, arguments: [try CanonicalJSON.text(recorded)]
        ) { $0[0] }
    }

    /// The full paths of the finished videos, references, clips and images that commands were given. In a moved or copied project,
    /// a file is listed at its former and at its present place.
    package func givenFiles() throws -> [String] {
        let recorded: [String] = try fetch(
            """
            SELECT path FROM (
                SELECT path FROM video JOIN generator ON generator.id = video.generator WHERE generator.name = 'external'
                UNION SELECT path FROM run_reference
                UNION SELECT source FROM run_video
                UNION SELECT image_path FROM run_video
                UNION SELECT clip_path FROM run_video)
            WHERE path IS NOT NULL
            """
        ) { $0[0] }
        return recorded.flatMap { $0.hasPrefix("/") ? [$0] + pathsAfterMove(of: $0) : [absolute($0)] }
    }

    /// A text for every finished video and score, which is the same in each store that has it.
    package func finishedResults() throws -> Set<String> {
        let results: [String] = try fetch(
            """
            SELECT sha256 FROM video WHERE sha256 IS NOT NULL
            UNION
            SELECT coalesce(sha256, '') || ' ' || metric || ' ' || version || ' ' || weights || ' ' || value
            FROM score JOIN video ON video.id = score.video WHERE value IS NOT NULL
            """
        ) { $0[0] }
        return Set(results)
    }

    /// Whether another process is writing to a store. This process must not have it open for writing.
    package static func isInUse(at path: String) -> Bool { ClaimFile.isInUse(store: path) }
}
