import Planning
import Store
import StoredWork
import Synchronization

/// Stops a generator that fails so regularly that its other videos are not worth trying. A streak is a series of failures
/// without a success in between.
///
/// One bad sample fails in every seed and variant, so a streak stops a variant only if it covers several samples. Videos that
/// had failed in an earlier command do not count, so repeating the command always gets past bad samples.
final class FailureStreaks {
    private struct Streak {
        var videos = 0
        var samples: Set<String> = []
        var variantIndices: Set<Int> = []
        var hasSucceeded = false
    }

    private struct State {
        var ofVariants: [Int: Streak] = [:]
        var ofModels: [String: Streak] = [:]
        var stopped: Set<Int> = []
        /// The variants whose script or checkpoint has changed. Unlike a streak, this does not end with a success.
        var changed: Set<Int> = []
    }

    /// A variant is given up after `firstVideos` failures in a row if it has no video yet, and after `laterVideos` otherwise.
    private static let firstVideos = 5
    private static let laterVideos = 20
    private static let leastSamples = 3

    /// The model of each variant of the plan.
    private let models: [String]
    private let neededSamples: Int
    private let state = Mutex(State())

    /// - Parameter videos: the videos of this process, as the store has them.
    init(_ plan: RunPlan, videos: [RunVideo]) {
        models = plan.variants.map { $0.model ?? $0.id }
        neededSamples = min(Self.leastSamples, Set(videos.map(\.sample)).count)
        for video in videos where video.status == .finished { recordSuccess(of: video) }
    }

    func hasStopped(_ variantIndex: Int) -> Bool {
        state.withLock { $0.stopped.contains(variantIndex) || $0.changed.contains(variantIndex) }
    }

    /// Stops a variant whose script or checkpoint is no longer the planned one.
    func recordChange(of variantIndex: Int) { state.withLock { _ = $0.changed.insert(variantIndex) } }

    func recordSuccess(of video: RunVideo) {
        state.withLock { state in
            state.ofVariants[video.variantIndex] = Streak(hasSucceeded: true)
            state.ofModels[models[video.variantIndex]] = Streak(hasSucceeded: true)
            // The rest of a batch may succeed after its first videos have failed.
            state.stopped.remove(video.variantIndex)
        }
    }

    /// Returns the length of the streak if this failure stops the variant, or all variants of its model.
    func recordFailure(of video: RunVideo) -> Int? {
        state.withLock { state in
            guard video.status != .failed, !state.stopped.contains(video.variantIndex) else { return nil }
            let model = models[video.variantIndex]
            let streak = extend(&state.ofVariants[video.variantIndex, default: Streak()], by: video)
            let modelStreak = extend(&state.ofModels[model, default: Streak()], by: video)
            if !modelStreak.hasSucceeded, modelStreak.variantIndices.count > 1, isLong(modelStreak) {
                state.stopped.formUnion(models.indices.filter { models[$0] == model })
                return modelStreak.videos
            }
            guard isLong(streak) else { return nil }
            state.stopped.insert(video.variantIndex)
            return streak.videos
        }
    }

    private func extend(_ streak: inout Streak, by video: RunVideo) -> Streak {
        streak.videos += 1
        streak.samples.insert(video.sample)
        streak.variantIndices.insert(video.variantIndex)
        return streak
    }

    private func isLong(_ streak: Streak) -> Bool {
        streak.videos >= (streak.hasSucceeded ? Self.laterVideos : Self.firstVideos)
            && streak.samples.count >= neededSamples
    }
}
