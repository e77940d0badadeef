import Statistics
import Tensor

/// A Fréchet distance between features of videos and of a reference set: their means and covariances are all that it needs.
package protocol FrechetMetric: SetMetric {
    /// Of the covariances.
    var divisor: CovarianceDivisor { get }
}

extension FrechetMetric {
    package func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        switch reference {
        case nil: throw MetricError.missingInput(sample: set.name, input: .referenceSet)
        case .statistics(let statistics): return try value(of: set, against: statistics)
        case .videos(let videos):
            let sets = try Parallel.map(2) {
                try FittedSet(SetFeatures([videos, set][$0], descriptor.features[0]), divisor: divisor)
            }
            return try value(of: sets[1], against: sets[0].whole, sets[0])
        }
    }

    func value(of set: SetFeatures, against reference: FittedGaussian) throws -> SetValue {
        try value(of: FittedSet(set, divisor: divisor), against: reference, nil)
    }

    /// - Parameter videos: the set that `reference` was fitted to, where it is known.
    private func value(of ours: FittedSet, against reference: FittedGaussian, _ videos: FittedSet?) throws
        -> SetValue
    {
        let set = ours.features
        try set.checkInterruption()
        let distance = try FrechetDistance(ours.whole, reference)
        var value = SetValue(
            value: distance.value, videos: set.units.count, vectors: ours.whole.count ?? set.units.count)
        value.referenceVideos = videos?.features.units.count
        value.referenceVectors = reference.count
        value.warn(distance.warnings)
        value.unpairedKernel = try videos.flatMap { try set.unpairedDistance(to: $0.features) }
        guard let blocks = set.blocks(against: videos?.features) else {
            value.estimateError(from: nil, over: nil)
            return value
        }
        let sets = [ours] + [videos].compactMap(\.self)
        @Sendable func between(_ parts: [FittedSet.Part]) throws -> Double {
            try set.checkInterruption()
            let other = parts.count > 1 ? try parts[1].fitted(divisor) : reference
            return try parts[0].distance(to: other, divisor)
        }
        let values = try blocks.values(distance.value) { block in
            try zip(sets, blocks.videos).map { try $0.block(block, of: $1) }
        } without: { omitted in
            try between(
                sets.indices.map { side in
                    try sets[side].part(without: omitted.map { $0[side] }, of: blocks.videos[side])
                })
        }
        value.estimateError(from: values, over: blocks)
        // In smaller sets the bias falls more slowly than 1/N, and both estimates would keep much of it.
        let canBeCorrected = blocks.samples >= 2 * set.columns
        // Of a set that is not held, every subset is another pass over the cache and another eigenproblem.
        let isHeld = sets.allSatisfy { $0.features.matrix != nil }
        let sizes = isHeld ? SizeExtrapolation() : SizeExtrapolation(divisions: [1, 2, 3, 4], shuffles: 1)
        let curve =
            isHeld || canBeCorrected
            ? try blocks.curve(sizes) { kept in try between(zip(sets, kept).map { try $0.part(videos: $1) }) }
            : nil
        value.points =
            curve?.points.map { .init(count: $0.units, value: $0.value, spread: $0.standardDeviation) } ?? []
        guard canBeCorrected else {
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

/// A set with its normal distribution, from which those of its parts are derived.
private struct FittedSet: Sendable {
    /// Some of the vectors. Fewer vectors than dimensions are faster to fit than their moments.
    enum Part {
        case vectors(FeatureMatrix)
        case moments(FeatureMoments)

        func fitted(_ divisor: CovarianceDivisor) throws -> FittedGaussian {
            switch self {
            case .vectors(let matrix): try FittedGaussian(matrix, divisor: divisor)
            case .moments(let moments): try FittedGaussian(moments, divisor: divisor)
            }
        }

        func distance(to other: FittedGaussian, _ divisor: CovarianceDivisor) throws -> Double {
            guard case .moments(let moments) = self else {
                return try FrechetDistance(fitted(divisor), other).value
            }
            return try FrechetDistance.value(of: moments, divisor: divisor, against: other)
        }
    }

    /// A block that a jackknife leaves out.
    struct Block {
        var index: Int
        /// nil if the rest is fitted from its vectors, and for a block without videos.
        var moments: FeatureMoments?
    }

    let features: SetFeatures
    let whole: FittedGaussian
    /// nil if the set has fewer vectors than dimensions.
    private let moments: FeatureMoments?

    init(_ features: SetFeatures, divisor: CovarianceDivisor) throws {
        let all = try Self.part(videos: Array(features.units.indices), of: features)
        self.features = features
        whole = try all.fitted(divisor)
        moments = if case .moments(let moments) = all { moments } else { nil }
    }

    func part(videos: [Int]) throws -> Part {
        if let moments, videos.count == features.units.count { return .moments(moments) }
        return try Self.part(videos: videos, of: features)
    }

    /// - Parameter blocks: the videos of each block, and last those in no block.
    func block(_ index: Int, of blocks: [[Int]]) throws -> Block {
        guard subtracts(blocks), !blocks[index].isEmpty else { return Block(index: index) }
        return Block(index: index, moments: try Self.moments(of: blocks[index], in: features))
    }

    func part(without omitted: [Block], of blocks: [[Int]]) throws -> Part {
        guard let moments, subtracts(blocks) else {
            let kept = blocks.indices.filter { !omitted.map(\.index).contains($0) }
            return try part(videos: kept.flatMap { blocks[$0] })
        }
        return .moments(try omitted.compactMap(\.moments).reduce(moments) { try $0.removing($1) })
    }

    /// Whether the moments of blocks are subtracted from those of the set: unless fewer vectors than dimensions may remain.
    private func subtracts(_ blocks: [[Int]]) -> Bool {
        let largest = blocks.dropLast().map { $0.reduce(0) { $0 + features.units[$1].count } }.max() ?? 0
        return features.matrix == nil || features.rows - 2 * largest >= features.columns
    }

    private static func part(videos: [Int], of features: SetFeatures) throws -> Part {
        let rows = videos.flatMap { features.units[$0] }
        if let matrix = features.matrix, rows.count < max(2, features.columns) {
            return .vectors(matrix.selecting(rows))
        }
        return .moments(try moments(of: videos, in: features))
    }

    private static func moments(of videos: [Int], in features: SetFeatures) throws -> FeatureMoments {
        guard let matrix = features.matrix else { return try features.moments(of: videos).whole }
        return try FeatureMoments(matrix, rows: videos.flatMap { features.units[$0] }).whole
    }
}
