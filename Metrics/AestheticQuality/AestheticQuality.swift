import Media
import Networks
import Tensor

/// How beautiful people would find the frames, from CLIP ViT-L/14 and LAION's head.
///
/// Mean over frames of `(w · f / |f| + b) / 10`.
/// Range: unbounded, mostly 0.4…0.7, higher is better.
/// Source: VBench, aesthetic_quality. Differs: always Float32; published numbers come from half precision.
package struct AestheticQuality: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "aesthetic_quality", version: 1, family: .realism, title: "Aesthetic quality",
        range: -10...10, direction: .higher, features: [.aestheticScores],
        source: "VBench aesthetic_quality; LAION aesthetic-predictor"
    ).withTraits(margin: .points(1.5), shortTitle: "Aesth.", reads: .separateFrames).withCurve(
        FrameCurve("per_frame"), over: .frames)

    package var extractors: [ExtractorRegistration] { [.aesthetic] }

    /// Parts: `per_frame`.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        .mean(of: try clip.frames(.aestheticScores).doubles)
    }
}

extension FeatureKey {
    /// Aesthetic scores of frames as VBench prepares them, `[F, 1]`.
    package static let aestheticScores = FeatureKey(
        extractor: CLIPLarge.name, preprocessing: "vbench_float_aesthetic")
}

extension ExtractorRegistration {
    static let aesthetic = ExtractorRegistration(
        CLIPLarge.name, frames: [.aestheticScores], companion: AestheticHead.name,
        operations: .frames(0.16e12), published: CLIPConfig.large(), demo: .demo
    ) { config, weights, head, onForward in
        let (encoder, head) = (
            try CLIPLarge.load(config, from: weights).image, try AestheticHead.load(config, from: head)
        )
        return NetworkFeatures([.aestheticScores: .vbenchFloat(side: config.imageResolution)], onForward) {
            let scores = head(try encoder($0))
            return Tensor([scores.count, 1], scores)
        }
    }
}
