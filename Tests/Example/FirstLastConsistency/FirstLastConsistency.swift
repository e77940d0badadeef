import Tensor

/// Cosine of the DINO features of the first and the last frame.
public struct FirstLastConsistency: PerVideoMetric {
    public init() {}

    public let descriptor = MetricDescriptor(
        id: "first_last_consistency", version: 1, family: .inputImage, title: "First-last consistency",
        range: -1...1, direction: .higher,
        features: [.dinoFloat],
        source: "this project"
    ).withTraits(margin: .points(1), shortTitle: "First-last", rewards: [.staticVideos])

    public func score(_ clip: ClipFeatures) throws -> VideoScore {
        try require(2, framesOf: clip)
        let features = try clip.frames(.dinoFloat)  // [F, D]: a row for each frame
        return VideoScore(value: Cosine.of(features, 0, features, features.rows - 1))
    }
}
