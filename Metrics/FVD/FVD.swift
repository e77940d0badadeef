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
public struct FVD: FrechetMetric {
    /// The published protocols.
    public enum Form: String, Sendable {
        case tats = "i3d-tats"
        case styleGANV = "i3d-styleganv"
    }

    public let descriptor: MetricDescriptor
    public let divisor: CovarianceDivisor

    public init(_ form: Form) {
        let isTATS = form == .tats
        divisor = isTATS ? .countMinusOne : .count
        descriptor = MetricDescriptor(
            id: "fvd@\(form.rawValue)", version: 1, family: .realism,
            title: isTATS ? "FVD" : "FVD (StyleGAN-V)",
            range: 0...1e12, direction: .lower, inputs: [.referenceSet],
            features: [isTATS ? .i3dTATS : .i3dStyleGANV],
            source: isTATS ? "TATS (arXiv 2204.03638), used by ConsistI2V" : "StyleGAN-V (arXiv 2112.14683)",
            scale: 1)
    }

    /// Frames that I3D reads.
    static let frames = 16

    public func demands(framesPerSecond: Double) -> MetricDemands {
        MetricDemands(frames: Self.frames, vectors: 2)
    }
}

/// A Fréchet distance between features of videos and of a reference set: their means and covariances are all that it needs.
public protocol FrechetMetric: SetMetric {
    /// Of the covariances.
    var divisor: CovarianceDivisor { get }
}

extension FrechetMetric {
    public func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        switch reference {
        case nil: throw MetricError.missingInput(sample: set.name, input: .referenceSet)
        case .statistics(let statistics): return try value(of: set, against: statistics)
        case .videos(let videos):
            let theirs = try SetFeatures(videos, descriptor.features[0])
            return try value(
                of: SetFeatures(set, descriptor.features[0]), against: theirs.fitted(divisor: divisor), theirs
            )
        }
    }

    /// - Parameter videos: the features that `reference` was fitted to, where they are known.
    func value(
        of set: SetFeatures, against reference: FittedGaussian, _ videos: SetFeatures? = nil
    ) throws -> SetValue {
        let ours = try set.fitted(divisor: divisor)
        let distance = try FrechetDistance(ours, reference)
        var value = SetValue(
            value: distance.value, videos: set.units.count, vectors: ours.count ?? set.units.count)
        value.referenceVideos = videos?.units.count
        value.referenceVectors = reference.count
        value.warn(distance.warnings)
        value.unpairedKernel = try videos.flatMap { try set.unpairedDistance(to: $0) }
        guard let blocks = set.blocks(against: videos) else {
            value.estimateError(from: nil, over: nil)
            return value
        }
        let sets = [set] + (videos.map { [$0] } ?? [])
        let reduced = try zip(sets, blocks.videos).map {
            try BlockedFeatures($0, blocks: $1, divisor: divisor)
        }
        let values = try blocks.values(distance.value) { omitted in
            let fits = try reduced.map { try $0.fitted(without: omitted) }
            return try FrechetDistance(fits[0], fits.count > 1 ? fits[1] : reference).value
        }
        value.estimateError(from: values, over: blocks)
        // Of a set that is not held, every sub-sample is another pass over the cache and another eigenproblem.
        let isHeld = sets.allSatisfy { $0.matrix != nil }
        let sizes = isHeld ? SizeExtrapolation() : SizeExtrapolation(divisions: [1, 2, 3, 4], shuffles: 1)
        let curve = try blocks.curve(sizes) { kept in
            let fits = try zip(sets, kept).map { try $0.fitted(videos: $1, divisor: divisor) }
            return try FrechetDistance(fits[0], fits.count > 1 ? fits[1] : reference).value
        }
        value.points =
            curve?.points.map { .init(count: $0.units, value: $0.value, spread: $0.standardDeviation) } ?? []
        // In smaller sets the bias falls more slowly than 1/N, and both estimates would keep much of it.
        guard blocks.samples >= 2 * set.columns else {
            value.missingCorrection = .fewSamplesPerDimension
            return value
        }
        value.correctDistance()
        if let fit = curve?.fit {
            if fit.intercept >= 0 {
                value.limit = fit.intercept
                value.slope = fit.slope
            } else {
                value.missingCorrection = .negativeDistance
            }
        }
        return value
    }
}

extension SetFeatures {
    /// The normal distribution of the set, or of some of its videos.
    fileprivate func fitted(videos: [Int]? = nil, divisor: CovarianceDivisor) throws -> FittedGaussian {
        guard let matrix else {
            return try FittedGaussian(moments(of: videos ?? Array(units.indices)), divisor: divisor)
        }
        let part = videos.map { matrix.selecting($0.flatMap { units[$0] }) }
        return try FittedGaussian(part ?? matrix, divisor: divisor)
    }
}

/// Fits normal distributions to a set without some of its blocks.
private struct BlockedFeatures: Sendable {
    private let features: SetFeatures
    /// The videos of each block, and last those in no block.
    private let blocks: [[Int]]
    private let divisor: CovarianceDivisor
    /// Moments of the whole set, from which those of blocks are subtracted; nil if fewer vectors than dimensions may
    /// remain, which are faster to fit directly.
    private let moments: FeatureMoments?

    init(_ features: SetFeatures, blocks: [[Int]], divisor: CovarianceDivisor) throws {
        self.features = features
        self.blocks = blocks
        self.divisor = divisor
        let largest = blocks.dropLast().map { $0.reduce(0) { $0 + features.units[$1].count } }.max() ?? 0
        let isFittedDirectly = features.matrix != nil && features.rows - 2 * largest < features.columns
        moments = isFittedDirectly ? nil : try Self.moments(of: Array(features.units.indices), in: features)
    }

    func fitted(without omitted: [Int]) throws -> FittedGaussian {
        guard let moments else {
            let kept = blocks.indices.filter { !omitted.contains($0) }.flatMap { blocks[$0] }
            return try features.fitted(videos: kept, divisor: divisor)
        }
        let videos = omitted.flatMap { blocks[$0] }
        let rest = videos.isEmpty ? moments : try moments.removing(Self.moments(of: videos, in: features))
        return try FittedGaussian(rest, divisor: divisor)
    }

    private static func moments(of videos: [Int], in features: SetFeatures) throws -> FeatureMoments {
        guard let matrix = features.matrix else { return try features.moments(of: videos) }
        return try FeatureMoments(matrix, rows: videos.flatMap { features.units[$0] })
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
