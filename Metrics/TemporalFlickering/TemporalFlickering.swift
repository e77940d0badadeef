import Media
import Tensor

/// Similarity of neighbouring frames, pixel by pixel.
///
/// `(255 - mean_i MAE(frame_i, frame_{i+1})) / 255` over all neighbouring frames at native size, MAE in bytes.
/// Range: 0…1, higher is better; a still video has 1.
/// Source: VBench, temporal_flickering.
/// Differs: no static-clip filter, as in I2V-Bench; exact sums instead of Float32.
package struct TemporalFlickering: PerVideoMetric {
    package init() {}

    static let curve = FrameCurve("pair_mae", isPixelError: true, isOfPairs: true)

    package let descriptor = MetricDescriptor(
        id: "temporal_flickering", version: 1, family: .motion, title: "Temporal flickering", range: 0...1,
        direction: .higher,
        features: [.pairMAE], source: "I2V-Bench (arXiv 2402.04324, appendix C); VBench temporal_flickering"
    ).withTraits(
        margin: .points(0.4), shortTitle: "Flicker", rewards: [.staticVideos], quantity: .pixelChange
    ).withCurve(
        TemporalFlickering.curve, over: .pairs)

    package var extractors: [ExtractorRegistration] { [.pixels] }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: 2)
    }

    /// Parts: `pair_mae`, one for each pair of neighbours, in bytes.
    /// - Throws: `MetricError.tooFewFrames` for a single frame.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        let errors = try clip.frames(.pairMAE).doubles
        let mean = errors.reduce(0, +) / Double(errors.count)
        return VideoScore(value: (255 - mean) / 255, parts: ["pair_mae": errors])
    }
}

/// Differences of neighbouring frames; only one frame is kept at a time.
private final class PixelDifferences: FeatureAccumulator {
    private var size = FrameSize()
    private var last: RGBImage?
    private var errors: [Float] = []

    func append(_ frames: [RGBImage]) throws {
        for frame in frames { try size.check(frame) }
        let chain = (last.map { [$0] } ?? []) + frames
        errors += chain.neighbourDifferences.map { Float($0) }
        last = chain.last
    }

    func finish() -> [FeatureKey: Tensor] { [.pairMAE: Tensor([errors.count, 1], errors)] }
}

extension FeatureKey {
    /// Mean absolute byte difference of neighbouring frames at native size, `[F - 1, 1]`.
    package static let pairMAE = FeatureKey(extractor: "pixels", preprocessing: "pair_mae")
}

extension ExtractorRegistration {
    static let pixels = ExtractorRegistration("pixels", frames: [.pairMAE]) {
        NetworkFeatures { _, _ in PixelDifferences() }
    }
}
