import Statistics

/// Fréchet inception distance: the distance between frames of a model and real frames.
///
/// `|m₁ − m₂|² + Tr S₁ + Tr S₂ − 2 Tr (S₁S₂)^½` over the pool3 features of every frame of every video.
/// Range: 0 … ∞, lower is better; values at different N or protocols do not compare.
/// Source: Heusel et al. 2017 (arXiv 1706.08500); features and resize as torch-fidelity, every frame as
/// long-video-gan, divisor N − 1. The other forms resize as pytorch-fid and clean-fid do.
/// Differs: Double and the nuclear norm; frames of long videos weigh as much as those of short ones.
package struct FID: FrechetMetric {
    /// The published ways of resizing frames for the network.
    package enum Form: String, Sendable {
        case inception2015 = "inception-2015"
        case pyTorchFID = "pytorch-fid"
        case cleanFID = "clean"
    }

    package let descriptor: MetricDescriptor
    package var divisor: CovarianceDivisor { .countMinusOne }

    package init(_ form: Form = .inception2015) {
        let (title, key, source) =
            switch form {
            case .inception2015: ("FID", FeatureKey.inceptionPool3, "torch-fidelity")
            case .pyTorchFID: ("FID (pytorch-fid)", .inceptionPyTorchFID, "pytorch-fid")
            case .cleanFID: ("FID (clean-fid)", .inceptionCleanFID, "clean-fid (arXiv 2104.11222)")
            }
        descriptor = MetricDescriptor(
            id: "fid@\(form.rawValue)", version: 1, family: .realism, title: title, range: 0...1e12,
            direction: .lower, inputs: [.referenceSet], features: [key],
            source: "Heusel et al. 2017 (arXiv 1706.08500); \(source)", scale: 1
        ).withTraits(margin: .percent(5), reads: .separateFrames, quantity: .frechetDistance)
    }

    package func demands(framesPerSecond: Double) -> MetricDemands { MetricDemands(vectors: 2) }
}
