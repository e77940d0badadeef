import Checkpoints
import Media
import Networks
import Statistics
import Tensor

/// Fréchet video distance: the distance between videos of a model and real videos, from I3D features.
///
/// `|m₁ − m₂|² + Tr S₁ + Tr S₂ − 2 Tr (S₁S₂)^½` over the logits of I3D for the first 16 frames of every video.
/// Range: 0 … ∞, lower is better; values at different N or protocols do not compare.
/// Source: Unterthiner et al. 2018 (arXiv 1812.01717); the forms of TATS (the paper's) and of StyleGAN-V.
/// Differs: Double and the nuclear norm instead of Float32 roots or `sqrtm`.
package struct FVD: FrechetMetric {
    /// The published protocols.
    package enum Form: String, Sendable {
        case tats = "i3d-tats"
        case styleGANV = "i3d-styleganv"
    }

    package let descriptor: MetricDescriptor
    package let divisor: CovarianceDivisor

    package init(_ form: Form) {
        let isTATS = form == .tats
        divisor = isTATS ? .countMinusOne : .count
        descriptor = MetricDescriptor(
            id: "fvd@\(form.rawValue)", version: 1, family: .realism,
            title: isTATS ? "FVD" : "FVD (StyleGAN-V)",
            range: 0...1e12, direction: .lower, inputs: [.referenceSet],
            features: [isTATS ? .i3dTATS : .i3dStyleGANV],
            source: isTATS ? "TATS (arXiv 2204.03638), used by ConsistI2V" : "StyleGAN-V (arXiv 2112.14683)",
            scale: 1
        ).withTraits(margin: .percent(5), quantity: .frechetDistance)
    }

    /// Frames that I3D reads.
    static let frames = 16

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: Self.frames, vectors: 2)
    }
}

extension ExtractorRegistration {
    /// I3D for the first 16 frames of a video, in the forms of TATS and of StyleGAN-V.
    static let i3d = ExtractorRegistration(
        I3D.name, frames: [.i3dTATS, .i3dStyleGANV], work: 300, operations: .video(0.027e12),
        published: I3DConfig(), demo: .demo
    ) { config, weights, _, onForward in
        // StyleGAN-V's port follows the original graph, whose batch normalisation has another ε.
        var original = config
        original.batchNormEpsilon = I3DConfig.tensorFlow.batchNormEpsilon
        // The network halves a side five times before its pool.
        let side = config.poolSize[1] * 32
        let forms: [(key: FeatureKey, network: I3D, prepare: Preprocessing)] = [
            (.i3dTATS, try I3D.load(config, from: weights), .i3dTATS(side: side)),
            (.i3dStyleGANV, try I3D.load(original, from: weights), .i3dStyleGANV(side: side)),
        ]
        return NetworkFeatures { keys, _ in
            LeadingFramesAccumulator(FVD.frames, for: "I3D") { frames in
                var features: [FeatureKey: Tensor] = [:]
                for (key, network, prepare) in forms where keys.contains(key) {
                    onForward(1)
                    let clip = prepare(frames)
                    features[key] = try network.features(clip.reshaped([1] + clip.shape))
                }
                return features
            }
        }
    }
}
