import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// The steps that every video goes through, whether it is scored or serves as a reference.
///
/// One process claims it, its file is hashed, and it is decoded at most once, for the features that the store lacks. An error that
/// concerns this video alone becomes its result, and the others go on.
package struct VideoPipeline {
    package let reader: FeatureReader
    package let share: SharedWork
    /// How many videos are read in parallel.
    package let lanes: Int

    package init(reader: FeatureReader, share: SharedWork, lanes: Int) {
        self.reader = reader
        self.share = share
        self.lanes = lanes
    }

    /// The actions for one kind of video at each step.
    struct Steps<Video: Claimable, Task> {
        /// SHA-256 of what is decoded for it, to tell whether a process was killed on it.
        var contents: (Video) -> [String?]
        /// Returns the work that is left once the video is claimed, or nil if there is none.
        var remaining: (Video) throws -> Task?
        /// Stores its results and gives up the claim. Several videos may be here in parallel.
        var commit: (Video, Task) throws -> Void
        /// Records why `commit` has failed, and gives up the claim.
        var fail: (Video, Task, Reason) throws -> Void
    }

    /// Returns the videos that other processes hold, unless it waits for them.
    @discardableResult
    func process<Video, Task>(
        _ videos: [Video], as stage: RunStage, done: Int, total: Int, waits: Bool, _ steps: Steps<Video, Task>
    ) throws -> [Video] {
        var done = done
        var held: [Video] = []
        for (group, lanes) in reader.decoder.rounds(of: videos, in: lanes, contents: steps.contents) {
            held += try share.work(
                stage, group, done: done, total: total, lanes: lanes, waits: waits, remaining: steps.remaining
            ) { claimed in
                for (video, task) in claimed {
                    do {
                        try steps.commit(video, task)
                    } catch  where !error.endsRun {
                        try steps.fail(video, task, Reason(error))
                    }
                }
            }
            done += group.count
        }
        return held
    }

    /// Calls `body` with the SHA-256 of a file. Small files stay in memory until it returns, so they are read once.
    ///
    /// - Throws: `MediaError.missing`.
    func withFile<Result>(at path: String, _ body: (_ hash: String) throws -> Result) throws -> Result {
        guard MediaPath(path).exists else { throw MediaError.missing(path: path) }
        defer { FileHash.release(path) }
        return try body(try FileHash.of(path))
    }
}
