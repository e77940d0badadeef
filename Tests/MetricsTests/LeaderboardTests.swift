import Checkpoints
import Foundation
import Media
import Metrics
import TestSupport
import Tensor
import Testing

/// VBench-I2V's own dimensions on the beginning of a real clip, with the published networks under synthetic weights.
@Suite struct LeaderboardTests {
    private struct Goldens: Decodable {
        struct Frames: Decodable { let frame_scores: [Double] }
        struct Likeness: Decodable { let cos_input, cos_previous: [Double] }
        struct Video: Decodable {
            let aesthetic_quality, imaging_quality: Frames
            let i2v_background: Likeness
        }
        let per_video: [String: Video]
    }

    private static let frames = 3

    @Test(.slow, .needsThirdPartyFiles) func scoresMatchTheReference() throws {
        let file = URL(fileURLWithPath: SharedParity.path("parity/metrics_vbench_i2v.json"))
        let goldens = try JSONDecoder().decode(Goldens.self, from: Data(contentsOf: file))
        let expected = try #require(goldens.per_video["3"])
        let folder = SharedParity.path("data/consisti2v_samples")
        let frames = try MediaDecoder().frames(at: "\(folder)/03.mp4").prefix(Self.frames)
        let image = try MediaDecoder().image(at: "\(folder)/03_first_frame.jpg")
        let extractors = FeatureExtractors(weights: { _ in SyntheticWeights() })
        let metadata = VideoMetadata(width: 256, height: 256, frames: frames.count, framesPerSecond: 8)
        let accumulator = try extractors.begin(
            [.aestheticScores, .musiqScores, .dreamSimFrame], of: metadata)
        accumulator.append(Array(frames))
        let clip = ClipFeatures(
            sampleID: "03", metadata: metadata, frames: accumulator.finish().features,
            firstFrame: [.dreamSimImage: try extractors.feature(.dreamSimImage, of: image)])
        func check(
            _ metric: any PerVideoMetric, _ part: String, _ wanted: [Double], _ tolerance: Double
        ) throws {
            let found = try metric.checkedScore(clip).parts[part] ?? []
            let worst = zip(found, wanted).map { abs($0 - $1) }.max() ?? .infinity
            print("\(metric.descriptor.id) \(part): largest difference \(worst), tolerance \(tolerance)")
            #expect(!found.isEmpty && worst <= tolerance, "\(metric.descriptor.id) \(part): \(worst)")
        }
        try check(
            AestheticQuality(), "per_frame", expected.aesthetic_quality.frame_scores, 7e-8)
        // VBench has single frames on a scale to 100.
        try check(
            ImagingQuality(), "per_frame", expected.imaging_quality.frame_scores.map { $0 / 100 }, 4e-7)
        try check(I2VBackground(), "cos_image", expected.i2v_background.cos_input, 3e-6)
        try check(I2VBackground(), "cos_previous", expected.i2v_background.cos_previous, 3e-6)
    }
}
