import Foundation
import Generators
import Planning
import Store
import StoredWork
import Synchronization
import Tensor

/// Takes what generators produce, from any thread: videos are stored in the background, and failures are recorded.
///
/// A video is settled once it is stored, has failed or is skipped. The scoring thread collects those with `takeSettled`. A
/// process claims (reserves) each video in the database before generating it, and storing the video or its failure ends the
/// claim.
package final class VideoIntake {
    let run: RecordedRun
    let share: SharedWork
    package let files: VideoFiles
    let background = BackgroundWork()
    let queue: StoringQueue
    private let streaks: FailureStreaks
    /// The ids of the videos that were stored, have failed or were skipped since the last call of `takeSettled`.
    private let settled = Mutex<[Int64]>([])

    package init(run: RecordedRun, share: SharedWork, videoRoot: String) throws {
        self.run = run
        self.share = share
        files = VideoFiles(run: run, share: share, videoRoot: videoRoot)
        queue = StoringQueue(background)
        streaks = FailureStreaks(run.resolved.plan, videos: try run.resolved.makesVideos ? run.videos() : [])
    }

    /// The videos that the store lacks.
    package func missing() throws -> [RunVideo] {
        try run.videos().filter { try !run.isImported($0) && run.store.lacksFile(of: $0) }
    }

    /// Marks as failed the videos whose pixel values were read in the wrong range.
    ///
    /// A custom model may return floats in 0…1 or in −1…1. A video without negative values is read as 0…1, which turns out to
    /// be wrong if a later video of that model has some.
    ///
    /// - Returns: whether there were any.
    package func discardMisreadVideos() throws -> Bool {
        let sources = run.resolved.sources
        guard !run.wasFinished, sources.contains(where: { $0.custom?.code.floatRange == .signed }) else {
            return false
        }
        let misread = try run.videos().uniqued(by: \.id).filter { video in
            sources[video.variantIndex].custom?.floats.hasMisread(video.file?.traits ?? []) == true
        }
        let reason = "its floats were read as 0…1, but other videos of the model have values in −1…1"
        for video in misread {
            try run.store.fail(
                video: video.id, cause: .other("\(reason); repeat the sweep"), origin: run.origin)
            share.tell { $0.detail("\(run.describe(video)) has to be generated again: \(reason)") }
        }
        return !misread.isEmpty
    }

    func hasStopped(_ variantIndex: Int) -> Bool { streaks.hasStopped(variantIndex) }

    /// Whether a video that this process has claimed is still to be generated. If not, it counts as settled.
    func needs(_ video: RunVideo) throws -> Bool {
        let isNeeded = try !hasStopped(video.variantIndex) && run.store.lacksFile(of: video)
        if !isNeeded { settle(video) }
        return isNeeded
    }

    /// Throws `CancellationError` after an interruption, or after an error on another thread.
    func check() throws {
        try share.interruption.check()
        try background.check()
    }

    func takeSettled() -> [Int64] {
        settled.withLock { rows in
            defer { rows = [] }
            return rows
        }
    }

    private func settle(_ video: RunVideo) {
        settled.withLock { $0.append(video.id) }
        share.advancePinnedStage()
    }

    /// Runs `body`, which stores a video, in the background. The claim on the video ends with it.
    ///
    /// - Parameter cleanUp: called once the video or its failure is in the store.
    func storeLater(
        _ video: RunVideo, _ body: @escaping () throws -> Void, cleanUp: @escaping () -> Void = {}
    ) {
        queue.add { [self] in
            do {
                try store(video, body)
                cleanUp()
            } catch {
                run.store.release(video: video.id)
                throw error
            }
        }
    }

    /// Runs `body`, which stores a video, on the calling thread.
    func store(_ video: RunVideo, _ body: () throws -> Void) throws {
        do {
            try body()
        } catch {
            try fail(video, error)
            return try countFailure(of: video)
        }
        streaks.recordSuccess(of: video)
        settle(video)
    }

    /// Records that a generator has given no video. One that fails again and again is not given further videos.
    func generatorFailed(on video: RunVideo, _ error: any Error) throws {
        if let error = error as? WorkerError, error.endsWorker {
            streaks.recordChange(of: video.variantIndex)
            if let code = run.resolved.sources[video.variantIndex].custom?.code, code.hasResults {
                try run.store.save(code)
            }
            share.tellOnce(Note("stopped: \(error)"))
            return settle(video)
        }
        try fail(video, error)
        // Earlier videos that turn out well end a streak, so they have to be counted first.
        queue.waitForEarlierJobs()
        try countFailure(of: video)
    }

    /// Records the failure of a sample; other errors end the run.
    func fail(_ video: RunVideo, _ error: any Error) throws {
        if error.endsRun { throw error }
        // Slurm sends its signal to a custom model's process as well. That is no failure of the video.
        try share.interruption.check()
        try run.store.fail(video: video.id, cause: Reason(error), origin: run.origin)
        share.tell { $0.report(.failure(of: run.describe(video), Reason(error))) }
        settle(video)
    }

    private func countFailure(of video: RunVideo) throws {
        guard let count = streaks.recordFailure(of: video),
            try missing().contains(where: { $0.status == .planned && hasStopped($0.variantIndex) })
        else { return }
        let title = run.resolved.plan.variants[video.variantIndex].withShownTitle.title
        share.tell {
            $0.note(
                "stopped: \(count) videos of \(title) failed in a row, so its other videos are not tried. "
                    + "Fix the cause, then run the same command again.")
        }
    }
}
