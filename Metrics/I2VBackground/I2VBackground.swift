import Media
import Networks
import Tensor

/// Similarity of the video's scene and the input image, from DreamSim's embeddings.
///
/// With embeddings f_i of the frames and g of the image: `0.4 max_i [c(f_i, g)]+ + 0.3 mean_{i≥1} [c(f_i, f_{i-1})]+
/// + 0.3 min_{i≥1} [c(f_i, f_{i-1})]+`.
/// Range: 0…1, higher is better.
/// Source: VBench-I2V, i2v_background.
package struct I2VBackground: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "i2v_background", version: 1, family: .inputImage, title: "I2V background",
        range: 0...1, direction: .higher, inputs: [.firstFrame], features: [.dreamSimFrame],
        imageFeatures: [.dreamSimImage], source: "VBench-I2V i2v_background; DreamSim (arXiv 2306.09344)"
    ).withTraits(margin: .points(0.4)).withFrameValues(I2VSubject.axes, curve: I2VSubject.curve)

    package var extractors: [ExtractorRegistration] { [.dreamSim] }

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: 2)
    }

    /// Parts: as of ``I2VSubject``.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        return .likeness(to: try clip.firstFrame(.dreamSimImage), of: try clip.frames(.dreamSimFrame))
    }
}

extension FeatureKey {
    /// DreamSim's embeddings of frames and of the input image as VBench-I2V prepares them, `[F, 1792]`.
    package static let dreamSimFrame = FeatureKey(extractor: DreamSim.name, preprocessing: "dreamsim_frame")
    package static let dreamSimImage = FeatureKey(extractor: DreamSim.name, preprocessing: "dreamsim_image")
}

extension ExtractorRegistration {
    static let dreamSim = ExtractorRegistration(
        DreamSim.name, frames: [.dreamSimFrame, .dreamSimImage], companion: DINO.name,
        operations: .frames(0.105e12), published: DreamSimConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let (network, side) = (try DreamSim.load(config, from: weights), config.backbone.imageSize)
        return NetworkFeatures(
            [.dreamSimFrame: .dreamSimFrame(side: side), .dreamSimImage: .dreamSimImage(side: side)],
            onForward
        ) { try network($0) }
    }
}
