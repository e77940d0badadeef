internal import GRDB

/// Stores and reads the time that each stage of the work on a video took.
extension Store {
    /// Stores the timings of a video. If an ended run has the video, its existing timings are not replaced.
    static func insert(_ timings: [Timing], video: Int64, _ origin: Origin, in database: Database) throws {
        guard !timings.isEmpty else { return }
        let isUsedByEndedRun = try isUsedByEndedRun(video, besides: origin.run, in: database)
        let session = try database.number("SELECT session FROM run WHERE id = ?", [origin.run])
        for timing in timings {
            try database.insert(
                or: isUsedByEndedRun ? .ignore : .replace, into: "timing",
                [
                    "video": video, "stage": timing.stage, "seconds": timing.seconds,
                    "peak_memory": timing.peakMemory, "flops": timing.flops,
                    "profiled_flops": timing.profiledFlops, "repetitions": timing.repetitions,
                    "operations": timing.operations, "session": session ?? 0,
                ])
        }
    }

    /// Replaces the times of some stages of a video, unless a run that has ended shows them.
    package func revise(_ timings: [Timing], video: Int64, origin: Origin) throws {
        try write { database in
            guard try !Self.isUsedByEndedRun(video, besides: origin.run, in: database) else { return }
            try Self.insert(timings, video: video, origin, in: database)
        }
    }

    /// Mean duration in seconds of all stages whose name starts with `prefix`, over all videos in the store.
    package func meanSeconds(ofStages prefix: String) throws -> [String: Double] {
        let means = try fetch(
            "SELECT stage, avg(seconds) AS mean FROM timing WHERE substr(stage, 1, ?) = ? GROUP BY stage",
            arguments: [prefix.count, prefix]
        ) { ($0["stage"] as String, $0["mean"] as Double) }
        return Dictionary(uniqueKeysWithValues: means)
    }

    /// Seconds that a stage took, by video.
    package func seconds(ofStage stage: String) throws -> [Int64: Double] {
        let seconds = try fetch("SELECT video, seconds FROM timing WHERE stage = ?", arguments: [stage]) {
            ($0["video"] as Int64, $0["seconds"] as Double)
        }
        return Dictionary(uniqueKeysWithValues: seconds)
    }

    /// Returns the timing of each stage of a run: the mean seconds and operations over its videos, and the largest memory.
    ///
    /// The stage `generate` is the model's own time. Versions that recorded no `generate.wait` included loading and writing in
    /// it, which are subtracted here.
    ///
    /// - Parameter variantIndex: the variant whose videos count, or nil for all.
    package func stages(run: Int64, variantIndex: Int? = nil) throws -> [Timing] {
        try fetch(
            """
            SELECT stage, count(*) AS videos,
                avg(CASE WHEN stage <> 'generate' THEN seconds ELSE max(0, seconds - (
                    SELECT CASE WHEN max(part.stage = 'generate.wait') THEN 0 ELSE total(part.seconds) END
                    FROM timing AS part WHERE part.video = timing.video
                        AND part.stage IN ('generate.load', 'generate.wait', 'generate.write')
                )) END) AS seconds,
                max(peak_memory) AS peak_memory,
                max(flops) AS flops, max(profiled_flops) AS profiled_flops,
                max(repetitions) AS repetitions, avg(operations) AS operations
            FROM (SELECT DISTINCT video FROM run_video WHERE run = :run AND variant = ifnull(:system, variant))
            JOIN timing USING (video)
            WHERE timing.session <= (SELECT session FROM run WHERE id = :run) AND stage NOT LIKE 'score.%'
            GROUP BY stage
            """, arguments: ["run": run, "system": variantIndex]
        ) { Timing($0) }
    }

}

extension Timing {
    fileprivate init(_ row: Row) {
        self.init(
            stage: row["stage"], videos: row["videos"], seconds: row["seconds"],
            peakMemory: row["peak_memory"],
            flops: row["flops"], profiledFlops: row["profiled_flops"], repetitions: row["repetitions"],
            operations: row["operations"])
    }
}
