import Checkpoints
import Foundation
import Media
import Metrics
import Tensor
import TestSupport
import Testing

/// FVD with I3D trained on Kinetics-400. The expected values come from the code of TATS in PyTorch.
@Suite(
    "FVD with trained weights",
    .enabled(if: PublishedWeights.trainedI3D != nil, PublishedWeights.trainedI3DReason),
    .needsThirdPartyFiles, .slow)
struct TrainedFVDTests {
    private struct Summary: Decodable {
        struct Value: Decodable { let value: Double }
        let metrics: [String: Value]
    }

    @Test func galleryClipsAgainstRealOnes() throws {
        let workspace = try Workspace()
        let result = try Tool.run([
            "score", SharedParity.path("data/consisti2v_samples"), "--reference",
            SharedParity.path("data/clips"),
            "--metrics", "fvd@i3d-tats", "--weights", try #require(PublishedWeights.trainedI3D),
            "--precision", "fp32", "--json", "--out", workspace.path("out"),
        ])
        try #require(result.status == 0, "\(result.errors)")
        let summary = try JSONDecoder().decode(Summary.self, from: Data(result.output.utf8))
        let value = try #require(summary.metrics["fvd@i3d-tats"]).value
        #expect(abs(value / 5905.3090 - 1) < 1e-5, "\(value)")
    }

    /// The classes are “juggling soccer ball” and “playing guitar”.
    @Test(arguments: [
        ("clips/v_SoccerJuggling_g23_c01.avi", 171, Float(18.0203)),
        ("consisti2v_samples/02.mp4", 232, 14.2785),
    ])
    func theActionIsRecognised(_ clip: String, action: Int, logit: Float) throws {
        let weights = CheckpointWeights(try Checkpoint.open(try #require(PublishedWeights.trainedI3D)))
        #expect(weights.identity.provenance == .custom)
        let frames = Array(try MediaDecoder().frames(at: SharedParity.path("data/" + clip)).prefix(16))
        let metadata = VideoMetadata(
            width: frames[0].width, height: frames[0].height, frames: frames.count, framesPerSecond: 8)
        let accumulator = try FeatureExtractors { _ in weights }.begin([.i3dTATS], of: metadata)
        accumulator.append(frames)
        let logits = try #require(accumulator.finish().features[.i3dTATS]).values
        #expect(logits.max() == logits[action])
        #expect(abs(logits[action] - logit) < 1e-3)
    }
}
