import Networks
import Tensor

/// How well every second frame can be interpolated from its neighbours.
///
/// `(255 - mean MAE(frame_{2k+1}, AMT(frame_{2k}, frame_{2k+2}))) / 255`, MAE in bytes over all channels of the
/// truncated interpolation.
/// Range: 0…1, higher is better.
/// Source: VBench, motion_smoothness.
/// Differs: exact sums; the scale is always 1 (the reference shrinks large clips on small GPUs).
package struct MotionSmoothness: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "motion_smoothness", version: 1, family: .motion, title: "Motion smoothness", range: 0...1,
        direction: .higher,
        features: [.amtMidpoints],
        source: "I2V-Bench (arXiv 2402.04324, appendix C); VBench motion_smoothness"
    ).withTraits(
        margin: .points(0.2), shortTitle: "Smooth.", rewards: [.staticVideos], quantity: .pixelChange
    ).withCurve(
        FrameCurve("pair_mae", isPixelError: true), over: .oddFrames)

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: 3, side: AMTConfig().smallestSide - AMTConfig.unit + 1)
    }

    /// Parts: `pair_mae`, one for each interpolated frame, in bytes.
    /// - Throws: `MetricError.tooFewFrames` for fewer than three frames.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        let errors = try clip.frames(.amtMidpoints).doubles
        let mean = errors.reduce(0, +) / Double(errors.count)
        return VideoScore(value: (255 - mean) / 255, parts: ["pair_mae": errors])
    }
}
