import Networks
import Tensor

/// Whether a video contains large motion.
///
/// Frames are thinned to about 8 a second: every k-th, k = max(1, round_even(fps / 8)). Each neighbouring pair has
/// the mean of the largest 5 % of its flow magnitudes. `dynamic_degree` is 1 when at least
/// n = round_even(4 N / 16) of the pairs exceed 6 min(H, W) / 256 pixels, N the number of thinned frames;
/// `dynamic_degree@flow` is the mean of those statistics over the pairs, in pixels.
/// Range: 0 or 1, and 0…∞; moving more is neither better nor worse by itself.
/// Source: VBench, dynamic_degree; the published values of I2V-Bench are the binary ones.
package struct DynamicDegree: PerVideoMetric {
    /// The two ways to report the metric.
    package enum Form: Sendable { case binary, flow }

    /// The score is about the fastest pixels only, so the curve needs a name of its own.
    private static let curve = FrameCurve("mean_magnitude", titleSuffix: ", mean of all pixels")

    package let form: Form
    package let descriptor: MetricDescriptor

    package init(_ form: Form) {
        self.form = form
        let isBinary = form == .binary
        // The binary form stops at the pair that decides it, so its values have no defined end and give no curve.
        let axis: FrameAxis = isBinary ? .leadingFlowPairs : .flowPairs
        descriptor = MetricDescriptor(
            id: isBinary ? "dynamic_degree" : "dynamic_degree@flow", version: 1, family: .motion,
            title: isBinary ? "Dynamic degree" : "Flow magnitude", unit: isBinary ? "1" : "px",
            range: 0...(isBinary ? 1 : 100_000), direction: isBinary ? .higher : .neither,
            features: [isBinary ? .raftMotion8 : .raftFlow8],
            source: "I2V-Bench (arXiv 2402.04324, appendix C); VBench dynamic_degree",
            scale: isBinary ? 100 : 1, isRate: isBinary
        ).withTraits(
            margin: isBinary ? .points(8) : .percent(10), shortTitle: isBinary ? "Dyn. degree" : nil,
            quantity: .motion
        ).withFrameValues(
            ["top5": axis, "mean_magnitude": axis], curve: isBinary ? nil : Self.curve)
    }

    /// Distance between compared frames.
    package static func interval(framesPerSecond: Double) -> Int {
        max(1, Int((framesPerSecond / 8).rounded(.toNearestOrEven)))
    }

    /// Number of pairs that must move: n of N sampled frames.
    package static func requiredPairs(frames: Int) -> Int {
        Int((4 * Double(frames) / 16).rounded(.toNearestOrEven))
    }

    /// Motion, in pixels, above which a pair counts as moving.
    package static func threshold(width: Int, height: Int) -> Double { 6 * Double(min(width, height)) / 256 }

    /// Frames that are left of a clip: every `interval`-th.
    static func thinned(_ frames: Int, interval: Int) -> Int { (frames + interval - 1) / interval }

    /// The fewest further pairs that could decide whether a clip moves; 0 if that is decided already.
    ///
    /// - Parameter statistics: the flow statistics of the pairs so far.
    /// - Parameter pairs: the number of all pairs in the clip.
    package static func openPairs(after statistics: [Double], of pairs: Int, threshold: Double) -> Int {
        // This many more moving pairs would prove that the clip moves.
        let lacking = requiredPairs(frames: pairs + 1) - statistics.count { $0 > threshold }
        // This many of the remaining pairs may be still. One more would prove that it does not move.
        let spare = pairs - statistics.count - lacking
        // A very short clip needs no moving pair, but at least one pair has to be computed.
        let needsFirstPair = statistics.isEmpty && pairs > 0
        return max(needsFirstPair ? 1 : 0, min(lacking, spare + 1))
    }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        let raft = RAFTConfig()
        return MetricDemands(
            frames: Self.interval(framesPerSecond: framesPerSecond) + 1,
            side: raft.smallestSide - raft.downsampling + 1)
    }

    /// Parts: `top5` and `mean_magnitude` in pixels, for every pair; of the binary form for those that decided.
    /// - Throws: `MetricError.tooFewFrames` for clips that have no pair of thinned frames.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        let metadata = clip.metadata
        try requireFrames(of: clip)
        let rows = try clip.frames(descriptor.features[0])
        // Each row has two values of one pair: the mean of its largest 5 % of flow magnitudes, and the mean of all.
        let top = (0..<rows.rows).map { Double(rows.pointer[2 * $0]) }
        let mean = (0..<rows.rows).map { Double(rows.pointer[2 * $0 + 1]) }
        let threshold = Self.threshold(width: metadata.width, height: metadata.height)
        let interval = Self.interval(framesPerSecond: metadata.framesPerSecond)
        let required = Self.requiredPairs(frames: Self.thinned(clip.frameCount, interval: interval))
        let isMoving = !top.isEmpty && top.count { $0 > threshold } >= required
        let value = form == .binary ? (isMoving ? 1 : 0) : top.reduce(0, +) / Double(top.count)
        return withExtendedLifetime(rows) {
            VideoScore(value: value, parts: ["top5": top, "mean_magnitude": mean])
        }
    }
}
