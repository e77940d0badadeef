import Tensor

/// Temporal flickering of static clips only, as in VBench.
///
/// A clip is static unless more than n = round_even(2 F / 16) of its neighbouring pairs have a flow statistic (mean
/// of the largest 2 % of the magnitudes) above t = 3 min(H, W) / 256, or the flow from first to last frame or back
/// exceeds 2 n t. Clips that are not are left out; the others have the value of `temporal_flickering`.
/// Range: 0…1, higher is better.
/// Source: VBench, static_filter and temporal_flickering.
package struct StaticTemporalFlickering: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "temporal_flickering@static", version: 1, family: .motion,
        title: "Temporal flickering, static clips",
        range: 0...1, direction: .higher, features: [.pairMAE, .raftStillness],
        source: "VBench temporal_flickering with static_filter"
    ).withTraits(
        margin: .points(0.4), shortTitle: "Flicker, static clips", rewards: [.staticVideos],
        quantity: .pixelChange
    )
    .withCurve(TemporalFlickering.curve, over: .pairs)

    /// What a static clip of some size and length may show.
    struct Limits {
        private let frames: Int
        /// t: a pair of frames with a larger flow statistic moves.
        private let threshold: Double
        /// n: the number of pairs that may move.
        private let allowed: Int

        init(frames: Int, width: Int, height: Int) {
            self.frames = frames
            threshold = 3 * Double(min(width, height)) / 256
            allowed = Int((2 * Double(frames) / 16).rounded(.toNearestOrEven))
        }

        /// How many more moving pairs would prove that the clip is not static; 0 if that is proven already.
        func openPairs(after statistics: some Sequence<Double>) -> Int {
            max(0, allowed + 1 - statistics.count { $0 > threshold })
        }

        /// Whether the clip is static.
        ///
        /// - Parameter statistics: one for each pair of neighbouring frames, then two for the flow from first to last frame and
        ///   back.
        func admit(_ statistics: [Double]) -> Bool {
            let ofNeighbours = statistics.prefix(frames - 1)
            let endToEnd = statistics.suffix(2)
            return openPairs(after: ofNeighbours) > 0
                && !endToEnd.contains { $0 > 2 * Double(allowed) * threshold }
        }
    }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: 2)
    }

    /// Parts: `pair_mae` in bytes, `top2` in pixels.
    /// - Throws: `MetricError.leftOut` for a clip that moves.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        let statistics = try clip.frames(.raftStillness).doubles
        let limits = Limits(frames: clip.frameCount, width: clip.metadata.width, height: clip.metadata.height)
        guard limits.admit(statistics) else {
            throw MetricError.leftOut(metric: descriptor.id, reason: .plain(.notStatic))
        }
        var score = try TemporalFlickering().score(clip)
        score.parts["top2"] = statistics
        return score
    }
}
