import Tensor

/// Similarity of the video's subject and the input image.
///
/// With DINO features f_i of the frames and g of the image: `0.4 max_i [c(f_i, g)]+ + 0.3 mean_{i≥1} [c(f_i, f_{i-1})]+
/// + 0.3 min_{i≥1} [c(f_i, f_{i-1})]+`.
/// Range: 0…1, higher is better.
/// Source: VBench-I2V, i2v_subject.
/// Differs: frames are resized with antialiasing, as current torchvision does by default.
package struct I2VSubject: PerVideoMetric {
    package init() {}

    /// The per-frame values of `VideoScore.likeness`.
    static let axes: [String: FrameAxis] = ["cos_image": .frames, "cos_previous": .pairs]
    static let curve = FrameCurve("cos_image", titleSuffix: ", similarity to the input image")

    package let descriptor = MetricDescriptor(
        id: "i2v_subject", version: 1, family: .inputImage, title: "I2V subject",
        range: 0...1,
        direction: .higher, inputs: [.firstFrame], features: [.dinoI2VFrame], imageFeatures: [.dinoI2VImage],
        source: "VBench-I2V i2v_subject"
    ).withTraits(margin: .points(0.5)).withFrameValues(I2VSubject.axes, curve: I2VSubject.curve)

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: 2)
    }

    /// Parts: `cos_image` of every frame with the image, `cos_previous` of frames 1… with the frame before.
    /// - Throws: `MetricError.missingInput` without an input image, `tooFewFrames` for a single frame.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        return .likeness(to: try clip.firstFrame(.dinoI2VImage), of: try clip.frames(.dinoI2VFrame))
    }
}

extension VideoScore {
    /// How much a video looks like its input image and itself: the formula of `i2v_subject`.
    ///
    /// - Parameters:
    ///   - image: feature of the input image, `[1, D]`.
    ///   - frames: features of at least two frames, `[F, D]`.
    static func likeness(to image: Tensor, of frames: Tensor) -> VideoScore {
        let withImage = (0..<frames.rows).map { Cosine.of(frames, $0, image, 0) }
        let previous = (1..<frames.rows).map { Cosine.of(frames, $0, frames, $0 - 1) }
        let steps = previous.map { $0 < 0 ? 0 : $0 }
        let best = withImage.map { $0 < 0 ? 0 : $0 }.max() ?? 0
        let mean = steps.reduce(0, +) / Double(steps.count)
        return VideoScore(
            value: 0.4 * best + 0.3 * mean + 0.3 * (steps.min() ?? 0),
            parts: ["cos_image": withImage, "cos_previous": previous])
    }
}
