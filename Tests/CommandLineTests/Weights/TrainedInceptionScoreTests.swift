import Foundation
import Media
import SharedCases
import TestSupport
import Testing

@Suite(
    .enabled(if: PublishedWeights.trainedClassifier != nil, PublishedWeights.trainedClassifierReason),
    .needsThirdPartyFiles, .slow)
struct TrainedInceptionScoreTests {
    @Test func realFramesGetTheScoreOfTorchFidelity() throws {
        let project = try Project()
        for number in 1...12 {
            let name = String(format: "%02d", number)
            let frames = try MediaDecoder().frames(
                at: SharedParity.path("data/consisti2v_samples/\(name).mp4"))
            let header = Project.arrayHeader(shape: "3, \(frames[0].height), \(frames[0].width), 3")
            try project.write(header + [0, 7, 14].flatMap { frames[$0].pixels }, to: "clips/\(name).npy")
        }
        let printed = try project.printed([
            "score", "clips", "--metrics", "inception_score@inception-v3", "--precision", "fp32",
            "--weights", try #require(PublishedWeights.trainedClassifier),
        ])
        let score = try #require(printed.content.setValues?.first?.value)
        #expect(abs(score / 2.945_019_29 - 1) < 1e-5)
    }
}
