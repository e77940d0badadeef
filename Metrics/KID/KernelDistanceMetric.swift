import Media
import Networks
import Statistics
import Tensor

/// Kernel distance (KID, KVD, CMMD) to real videos. Unlike Fréchet distances, it does not assume normal distributions.
///
/// MMD² with k(a, b) = (a·b / D + 1)³. `kid@inception-2015`: mean over 100 random subsets of up to 1,000 frames, pool3
/// features. `kvd@i3d-tats`: one estimate over all videos, I3D logits. `cmmd@clip-l14-336`: 1000 MMD² with
/// k(a, b) = exp(-|a - b|² / 200) over all frames, CLIP embeddings of length 1.
/// Range: slightly below 0 … ∞, CMMD from 0; lower is better.
/// Source: Bińkowski et al. 2018 (arXiv 1801.01401); torch-fidelity; TATS prints the second; Jayasumana et al. 2024
/// (arXiv 2401.09603) for CMMD.
/// Differs: Double instead of Float32; subsets shrink to the smaller set where that has fewer than 1,000 vectors; CMMD
/// uses all images, not only whole batches of 32.
package struct KernelDistanceMetric: SetMetric {
    /// Of frames (KID, CMMD) or of videos (KVD).
    package enum Form: Sendable { case kid, kvd, cmmd }

    package let form: Form
    package let descriptor: MetricDescriptor

    package init(_ form: Form) {
        self.form = form
        func describe(
            _ id: String, _ title: String, _ features: FeatureKey, _ source: String, scale: Double = 1,
            decimals: Int
        ) -> MetricDescriptor {
            MetricDescriptor(
                id: id, version: 1, family: .realism, title: title, range: -1e12...1e12, direction: .lower,
                inputs: [.referenceSet], features: [features], source: source, scale: scale,
                decimals: decimals
            ).withTraits(margin: .percent(10), reads: form == .kvd ? .video : .separateFrames)
        }
        descriptor =
            switch form {
            case .kid:
                describe(
                    "kid@inception-2015", "KID", .inceptionPool3,
                    "Bińkowski et al. 2018 (arXiv 1801.01401); torch-fidelity", scale: 1000, decimals: 3)
            case .kvd: describe("kvd@i3d-tats", "KVD", .i3dTATS, "TATS (arXiv 2204.03638)", decimals: 2)
            case .cmmd:
                describe(
                    "cmmd@clip-l14-336", "CMMD", .clipLarge336,
                    "Jayasumana et al. 2024 (arXiv 2401.09603)", decimals: 3)
            }
    }

    package var extractors: [ExtractorRegistration] { form == .cmmd ? [.clipLarge336] : [] }

    var kernel: Kernel { form == .cmmd ? .gaussian(width: 10, scale: 1000) : .cubic }

    /// If both sets together have at most this many vectors, KID also reports the estimate over all pairs of vectors.
    private static let allPairs = 16_384

    package func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: form == .kvd ? FVD.frames : 1, vectors: form == .cmmd ? 1 : 2)
    }

    /// Parts of KID: `subset_deviation`, and `all`, the estimate over all vectors of sets that are not too large.
    package func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        try evaluate(
            SetFeatures(set, descriptor.features[0]),
            against: SetFeatures(videos(of: reference, for: set), descriptor.features[0]))
    }

    /// The same for features that have been collected already.
    package func evaluate(_ generated: SetFeatures, against reference: SetFeatures) throws -> SetValue {
        var value =
            switch form {
            case .kid: try kid(generated, reference)
            case .kvd, .cmmd: try whole(generated, reference, kernel)
            }
        value.unpairedKernel = try generated.unpairedDistance(to: reference, kernel: kernel)
        // Pairs of vectors from one sample add a bias that is proportional to 1/N at every size.
        value.correctDistance()
        value.referenceVideos = reference.units.count
        value.referenceVectors = reference.rows
        value.warn(
            [generated, reference].flatMap {
                StatisticsWarning.about(set: $0.name, count: $0.rows, dimension: 1)
            })
        return value
    }

    /// One estimate over all vectors, as KVD and CMMD use it.
    private func whole(_ generated: SetFeatures, _ reference: SetFeatures, _ kernel: Kernel) throws
        -> SetValue
    {
        let blocks = generated.blocks(against: reference)
        let values = try blocks.flatMap {
            try KernelDistance.values(
                generated, reference, kernel: kernel, blocks: $0, units: [generated.units, reference.units])
        }
        let distance = try values?.value ?? KernelDistance(generated, reference, kernel: kernel).value
        var value = SetValue(value: distance, videos: generated.units.count, vectors: generated.rows)
        value.estimateError(from: values, over: blocks)
        return value
    }

    private func kid(_ generated: SetFeatures, _ reference: SetFeatures) throws -> SetValue {
        let size = min(1000, generated.rows, reference.rows)
        guard size > 1 else {
            throw StatisticsError.tooFewVectors(
                set: generated.rows > 1 ? reference.name : generated.name, purpose: descriptor.title,
                needed: 2,
                found: size)
        }
        // If a subset is the whole of both sets, all subsets are equal, and one is enough.
        let isWhole = size == generated.rows && size == reference.rows
        let blocks = generated.blocks(against: reference)
        let subsets = try SubsetKernelDistance(
            generated, reference, subsets: isWhole ? 1 : 100, size: size, blocks: blocks,
            units: [generated.units, reference.units])
        var value = SetValue(value: subsets.mean, videos: generated.units.count, vectors: generated.rows)
        value.estimateError(from: subsets.values, over: blocks)
        value.parts = ["subset_deviation": subsets.standardDeviation]
        if generated.rows + reference.rows <= Self.allPairs {
            value.parts?["all"] = try ifLargeEnough {
                try KernelDistance(generated, reference).value
            }
        }
        return value
    }
}

extension FeatureKey {
    /// Embeddings of length 1 of frames as CMMD prepares them, `[F, 768]`.
    package static let clipLarge336 = FeatureKey(extractor: CLIPLarge336.name, preprocessing: "cmmd")
}

extension ExtractorRegistration {
    static let clipLarge336 = ExtractorRegistration(
        CLIPLarge336.name, frames: [.clipLarge336], operations: .frames(0.38e12),
        published: CLIPConfig.large(resolution: 336), demo: CLIPConfig.demo
    ) { config, weights, _, onForward in
        let encoder = try CLIPLarge336.load(config, from: weights).image
        return NetworkFeatures([.clipLarge336: .cmmd(side: config.imageResolution)], onForward) {
            try encoder($0).unitRows()
        }
    }
}
