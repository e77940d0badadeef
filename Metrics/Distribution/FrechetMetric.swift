import Statistics
import Tensor

/// A Fréchet distance, such as FID or FVD, between the features of generated videos and those of a reference set.
///
/// An evaluation has three steps:
/// 1. It fits a Gaussian (mean and covariance) to each set, and computes the distance between the two.
/// 2. It estimates the standard error with a jackknife: the samples are divided into blocks, and the distance is computed again
///    without each block, and without each pair of neighbouring blocks.
/// 3. Small sets give too large a distance. It therefore computes the distance of subsets of several sizes, and extrapolates
///    to infinitely many samples.
package protocol FrechetMetric: SetMetric {
    /// Whether the covariances are divided by N or by N − 1.
    var divisor: CovarianceDivisor { get }
}

extension FrechetMetric {
    package func evaluate(_ set: any FeatureSet, against reference: ReferenceSet?) throws -> SetValue {
        switch reference {
        case nil: throw MetricError.missingInput(sample: set.name, input: .referenceSet)
        case .statistics(let statistics): return try value(of: set, against: statistics)
        case .videos(let referenceVideos):
            let sets = [referenceVideos, set]
            let fitted = try Parallel.map(sets.count) { index in
                try FittedSet(SetFeatures(sets[index], descriptor.features[0]), divisor: divisor)
            }
            let referenceSet = fitted[0]
            let generated = fitted[1]
            return try value(of: generated, against: referenceSet.whole, referenceSet: referenceSet)
        }
    }

    func value(of set: SetFeatures, against reference: FittedGaussian) throws -> SetValue {
        try value(of: FittedSet(set, divisor: divisor), against: reference, referenceSet: nil)
    }

    /// - Parameter referenceSet: the set that `reference` was fitted to; nil if only its precomputed statistics are known.
    private func value(of generated: FittedSet, against reference: FittedGaussian, referenceSet: FittedSet?)
        throws
        -> SetValue
    {
        let features = generated.features
        let videoCount = features.units.count
        try features.checkInterruption()
        let distance = try FrechetDistance(generated.whole, reference)
        var value = SetValue(
            value: distance.value, videos: videoCount, vectors: generated.whole.count ?? videoCount)
        value.referenceVideos = referenceSet?.features.units.count
        value.referenceVectors = reference.count
        value.warn(distance.warnings)
        value.unpairedKernel = try referenceSet.flatMap { try features.unpairedDistance(to: $0.features) }
        guard let blocks = features.blocks(against: referenceSet?.features) else {
            // There are too few samples for a jackknife.
            value.estimateError(from: nil, over: nil)
            return value
        }

        // The generated set, then the reference set if its videos are known. `blocks.videos` has the same order.
        let sets = [generated] + [referenceSet].compactMap(\.self)
        /// Takes one subset of each of `sets`. Precomputed statistics have no subsets, so they are always used whole.
        @Sendable func distanceBetween(_ subsets: [FittedSet.Subset]) throws -> Double {
            try features.checkInterruption()
            let referenceFit = subsets.count > 1 ? try subsets[1].fitted(divisor) : reference
            return try subsets[0].distance(to: referenceFit, divisor)
        }
        // The first closure prepares one block, in each of `sets`. The second receives one or two blocks that were prepared in
        // this way, and returns the distance without them.
        let jackknifeValues = try blocks.values(distance.value) { blockIndex in
            try zip(sets, blocks.videos).map { set, videosByBlock in
                try set.block(blockIndex, of: videosByBlock)
            }
        } without: { omittedBlocks in
            let remainders = try sets.indices.map { setIndex in
                let omitted = omittedBlocks.map { blockOfEachSet in blockOfEachSet[setIndex] }
                return try sets[setIndex].subset(without: omitted, of: blocks.videos[setIndex])
            }
            return try distanceBetween(remainders)
        }
        value.estimateError(from: jackknifeValues, over: blocks)

        // The jackknife's bias correction and the extrapolation both assume that the bias is proportional to 1/N. With fewer than
        // two samples per feature dimension it falls more slowly, and the corrected distances would still be much too large.
        let canBeCorrected = blocks.samples >= 2 * features.columns
        // If a set is too large for memory, each subset needs another pass over the feature cache. Fewer subsets are then used.
        let isInMemory = sets.allSatisfy { $0.features.matrix != nil }
        let sizes =
            isInMemory ? SizeExtrapolation() : SizeExtrapolation(divisions: [1, 2, 3, 4], shuffles: 1)
        var curve: ExtrapolationCurve?
        if isInMemory || canBeCorrected {
            curve = try blocks.curve(sizes) { keptVideosOfEachSet in
                try distanceBetween(
                    zip(sets, keptVideosOfEachSet).map { set, videos in try set.subset(videos: videos) })
            }
        }
        value.points =
            curve?.points.map { .init(count: $0.units, value: $0.value, spread: $0.standardDeviation) } ?? []
        guard canBeCorrected else {
            value.missingCorrection = .fewSamplesPerDimension
            return value
        }
        value.correctDistance()
        // The curve is fitted with a line over 1/N, so its intercept is the distance of infinitely many samples.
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

/// The features of a set with the Gaussian that fits them. It also provides the subsets for the jackknife and the extrapolation.
///
/// The features are a matrix with one row per vector and one column per dimension; `features.units` has the rows of each video.
/// "Moments" are the count, mean and scatter matrix of some vectors. Those of a block can be subtracted from those of the set.
private struct FittedSet: Sendable {
    /// Some videos of the set. With fewer vectors than dimensions, a Gaussian is fitted faster from the vectors themselves.
    enum Subset {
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
        /// nil if they will not be subtracted (see `subtractsMoments`), and for a block without videos.
        var moments: FeatureMoments?
    }

    let features: SetFeatures
    let whole: FittedGaussian
    /// nil if the set has fewer vectors than dimensions.
    private let moments: FeatureMoments?

    init(_ features: SetFeatures, divisor: CovarianceDivisor) throws {
        let all = try Self.subset(videos: Array(features.units.indices), of: features)
        self.features = features
        whole = try all.fitted(divisor)
        moments = if case .moments(let moments) = all { moments } else { nil }
    }

    func subset(videos: [Int]) throws -> Subset {
        if let moments, videos.count == features.units.count { return .moments(moments) }
        return try Self.subset(videos: videos, of: features)
    }

    /// - Parameter blocks: the videos of each block. A last entry has the videos that are in no block.
    func block(_ index: Int, of blocks: [[Int]]) throws -> Block {
        guard subtractsMoments(blocks), !blocks[index].isEmpty else { return Block(index: index) }
        return Block(index: index, moments: try Self.moments(of: blocks[index], in: features))
    }

    func subset(without omitted: [Block], of blocks: [[Int]]) throws -> Subset {
        guard let moments, subtractsMoments(blocks) else {
            let kept = blocks.indices.filter { !omitted.map(\.index).contains($0) }
            return try subset(videos: kept.flatMap { blocks[$0] })
        }
        return .moments(try omitted.compactMap(\.moments).reduce(moments) { try $0.removing($1) })
    }

    /// Whether a subset without some blocks is computed by subtracting their moments from those of the whole set. If fewer
    /// vectors than dimensions may remain, and they are in memory, the subset is fitted from the remaining vectors instead.
    private func subtractsMoments(_ blocks: [[Int]]) -> Bool {
        let rowsPerBlock = blocks.dropLast().map { videos in
            videos.reduce(0) { $0 + features.units[$1].count }
        }
        // The jackknife leaves out at most two blocks at a time.
        let fewestRemainingRows = features.rows - 2 * (rowsPerBlock.max() ?? 0)
        return features.matrix == nil || fewestRemainingRows >= features.columns
    }

    private static func subset(videos: [Int], of features: SetFeatures) throws -> Subset {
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
