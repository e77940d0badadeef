import Metrics
import Tensor
import Testing

/// Metrics whose values on real clips need third-party files: VBench's formulas on numbers that can be checked by hand.
@Suite struct WorkedExampleTests {
    private func value(
        _ id: String, frames: [FeatureKey: Tensor], image: [FeatureKey: Tensor]? = nil,
        prompt: [FeatureKey: Tensor]? = nil
    ) throws -> Double {
        let metric = try #require(MetricRegistry.metric(id) as? any PerVideoMetric)
        let clip = ClipFeatures(
            sampleID: "sample",
            metadata: VideoMetadata(width: 256, height: 256, frames: 4, framesPerSecond: 8),
            frames: frames, firstFrame: image, prompt: prompt)
        return try metric.checkedScore(clip).value
    }

    @Test(arguments: [
        ("motion_smoothness", FeatureKey.amtMidpoints, [51] as [Float], 0.8),
        ("aesthetic_quality", .aestheticScores, [0.25, 0.5, 0.5, 0.75], 0.5),
        ("imaging_quality", .musiqScores, [40, 50, 70, 80], 0.6),
    ])
    func meansOverFrames(id: String, key: FeatureKey, rows: [Float], expected: Double) throws {
        #expect(abs(try value(id, frames: [key: Tensor([rows.count, 1], rows)]) - expected) < 1e-12)
    }

    /// The best cosine with the image is 0.8, and neighbours have the cosines 0.96, 0.8 and 0.6.
    @Test(arguments: [
        ("i2v_subject", FeatureKey.dinoI2VFrame, FeatureKey.dinoI2VImage),
        ("i2v_background", .dreamSimFrame, .dreamSimImage),
    ])
    func likenessToTheInputImage(id: String, frameKey: FeatureKey, imageKey: FeatureKey) throws {
        let frames = Tensor([4, 2], [4, 3, 3, 4, 0, 5, -4, 3])
        let found = try value(id, frames: [frameKey: frames], image: [imageKey: Tensor([1, 2], [1, 0])])
        let meanStep = (0.96 + 0.8 + 0.6) / 3
        #expect(abs(found - (0.4 * 0.8 + 0.3 * meanStep + 0.3 * 0.6)) < 1e-6)
    }

    @Test(arguments: ["overall_consistency", "temporal_style"])
    func cosineOfVideoAndPrompt(id: String) throws {
        let found = try value(
            id, frames: [.viclipVideo8: Tensor([1, 2], [3, 4])],
            prompt: [.viclipText32: Tensor([1, 2], [-1, 0])])
        #expect(abs(found + 0.6) < 1e-6)
    }
}
