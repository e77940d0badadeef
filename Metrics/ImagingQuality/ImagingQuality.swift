import Media
import Networks
import Tensor

/// Technical quality of the frames: noise, blur, exposure, distortion, as MUSIQ rates them.
///
/// Mean over frames of MUSIQ's score divided by 100.
/// Range: about 0…1, not limited, higher is better.
/// Source: VBench, imaging_quality. Differs: VBench's result files give single videos on a scale to 100.
package struct ImagingQuality: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "imaging_quality", version: 1, family: .realism, title: "Imaging quality", range: -10...10,
        direction: .higher, features: [.musiqScores],
        source: "VBench imaging_quality; MUSIQ (arXiv 2108.05997)"
    ).withTraits(margin: .points(1.5), shortTitle: "Imaging", reads: .separateFrames).withCurve(
        FrameCurve("per_frame"), over: .frames)

    package var extractors: [ExtractorRegistration] { [.musiq] }

    /// Parts: `per_frame`.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        .mean(of: try clip.frames(.musiqScores).values.map { Double($0) / 100 })
    }
}

extension FeatureKey {
    /// MUSIQ's scores of frames whose longer side is at most 512, `[F, 1]`, about 0…100.
    package static let musiqScores = FeatureKey(extractor: MUSIQ.name, preprocessing: "longer_512")
}

extension ExtractorRegistration {
    static let musiq = ExtractorRegistration(
        MUSIQ.name, frames: [.musiqScores], operations: .frames(0.026e12, demo: 7e9),
        published: MUSIQConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let network = try MUSIQ.load(config, from: weights)
        return NetworkFeatures { keys, _ in
            BatchedAccumulator(keys) { frames in
                onForward(frames.count)
                let scores = try network(Preprocessing.imagingQuality(frames)).values
                return [.musiqScores: Tensor([scores.count, 1], scores)]
            }
        }
    }
}
