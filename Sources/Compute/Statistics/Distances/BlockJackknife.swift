import Tensor

/// Delete-block jackknife of any statistic of a set.
///
/// Units, usually videos, are shuffled with a fixed seed and divided into blocks. Each block is then left out once,
/// with all vectors of its units. Shuffling keeps a set that is sorted by class from losing a whole class with one
/// block. A percentile bootstrap would repeat vectors, which biases distances such as Fréchet's upwards; the jackknife
/// repeats none.
///
/// The standard error of a distance between similar sets is up to √2 times too large. The built-in metrics correct for
/// that; see ``BlockValues``.
package struct BlockJackknife: Sendable, Hashable, Codable {
    /// Maximum number of blocks.
    package var blocks: Int
    /// Seed of the shuffle.
    package var seed: UInt64

    private enum CodingKeys: String, CodingKey { case blocks, seed }

    package init(blocks: Int = 20, seed: UInt64 = 0) {
        precondition(blocks > 1, "at least two blocks")
        (self.blocks, self.seed) = (blocks, seed)
    }

    /// Divides the units 0 ..< `units` at random into blocks of nearly equal size.
    ///
    /// There are `blocks` blocks, or one per unit if there are fewer units. Indices are ascending within each block.
    package func partition(_ units: Int) -> [[Int]] {
        var random = SplitMix64(seed: seed)
        let order = random.permutation(units)
        let count = min(blocks, units)
        return (0..<count).map { block in
            order[block * units / count..<(block + 1) * units / count].sorted()
        }
    }

    /// Estimates the standard error and bias of a statistic by leaving out one block at a time.
    ///
    /// - Parameter set: name of the set for error messages.
    /// - Parameter value: the statistic of the whole set.
    /// - Parameter statistic: computes the statistic of the units with the given indices (ascending). It is called from
    ///   several threads.
    /// - Throws: `StatisticsError.tooFewVectors` with fewer than two units, and errors of `statistic`.
    package func estimate(
        set: String, units: Int, value: Double, of statistic: @Sendable ([Int]) throws -> Double
    ) throws -> JackknifeEstimate {
        let partition = try requirePartition(set: set, units: units)
        let values = try Parallel.map(partition.count) { block in
            try statistic(Self.rest(of: partition, without: block))
        }
        return JackknifeEstimate(value: value, withoutBlocks: values, sizes: partition.map(\.count))
    }

    func requirePartition(set: String, units: Int) throws -> [[Int]] {
        try StatisticsError.require(units, atLeast: 2, for: "a jackknife", in: set)
        return partition(units)
    }

    static func rest(of partition: [[Int]], without block: Int) -> [Int] {
        partition.indices.filter { $0 != block }.flatMap { partition[$0] }.sorted()
    }
}

extension BlockJackknife {
    /// Fréchet distance between a set in memory and a fixed reference, with its standard error and bias.
    ///
    /// The moments without a block are the moments of all vectors minus those of the block. If fewer vectors than
    /// dimensions remain, the covariance is factored from the centred vectors directly.
    ///
    /// - Parameter units: the rows of each video, which are left out together; nil if every row is a unit of its own.
    /// - Throws: the errors of ``FrechetDistance``, and `.tooFewVectors` if fewer than two vectors remain.
    /// - Cost: one Fréchet distance for each block.
    package func frechet(
        _ features: FeatureMatrix, units: [Range<Int>]? = nil, against reference: FittedGaussian,
        divisor: CovarianceDivisor
    ) throws -> JackknifeEstimate {
        let units = units ?? (0..<features.rows).map { $0..<$0 + 1 }
        let partition = try requirePartition(set: features.name, units: units.count)
        let blocks = partition.map { $0.flatMap { units[$0] } }
        let value = try FrechetDistance(FittedGaussian(features, divisor: divisor), reference).value
        let left = features.rows - (blocks.map(\.count).max() ?? 0)
        guard left >= features.columns else {
            return try estimate(set: features.name, units: units.count, value: value) { kept in
                let rest = features.selecting(kept.flatMap { units[$0] })
                return try FrechetDistance(FittedGaussian(rest, divisor: divisor), reference).value
            }
        }
        return try frechet(
            FeatureMoments(features), value: value, sizes: partition.map(\.count), against: reference,
            divisor: divisor
        ) { block in try FeatureMoments(features, rows: blocks[block]) }
    }

    /// Fréchet distance with its standard error and bias, for a set that is read block by block and never held in
    /// memory.
    ///
    /// - Parameter moments: moments of the whole set.
    /// - Parameter value: distance of the whole set; nil to compute it here.
    /// - Parameter sizes: number of units in each block of ``partition(_:)``.
    /// - Parameter blockMoments: returns the moments of the vectors in one block. It is called from several threads.
    package func frechet(
        _ moments: FeatureMoments, value: Double? = nil, sizes: [Int], against reference: FittedGaussian,
        divisor: CovarianceDivisor, blockMoments: @Sendable (Int) throws -> FeatureMoments
    ) throws -> JackknifeEstimate {
        try StatisticsError.require(sizes.count, atLeast: 2, for: "a jackknife", in: moments.name)
        let whole =
            try value ?? FrechetDistance(FittedGaussian(moments, divisor: divisor), reference).value
        let values = try Parallel.map(sizes.count) { block in
            let rest = try moments.removing(blockMoments(block))
            return try FrechetDistance(FittedGaussian(rest, divisor: divisor), reference).value
        }
        return JackknifeEstimate(value: whole, withoutBlocks: values, sizes: sizes)
    }
}

/// A jackknife estimate: standard error and bias-corrected value.
///
/// With g blocks of m_b out of N units, h_b = N/m_b, θ the statistic and θ_b the statistic without block b:
///
///     corrected = gθ − Σ (1 − m_b/N)·θ_b
///     variance  = 1/g·Σ (h_bθ − (h_b − 1)θ_b − corrected)²/(h_b − 1)
///
/// For equal blocks that is the delete-block jackknife, bias = (g − 1)(mean of θ_b − θ), variance = (g − 1)/g·Σ(θ_b −
/// mean)².
///
/// Source: Quenouille (1956), Tukey (1958); Busing, Meijer and van der Leeden (1999), "Delete-m jackknife for unequal
/// m", for blocks of different sizes.
package struct JackknifeEstimate: Sendable, Codable, Equatable {
    /// The statistic of the whole set, θ.
    package var value: Double
    package var standardError: Double
    /// The value minus its bias of order 1/N. It may lie outside the range of the statistic.
    package var corrected: Double
    /// Number of blocks, g; for a statistic of two sets, the total of both.
    package var blocks: Int
    /// The values behind the estimate, for each set whose blocks were left out.
    package var parts: [BlockValues]

    private enum CodingKeys: String, CodingKey { case value, standardError, corrected, blocks, parts }

    /// - Parameter withoutBlocks: the statistic without each block.
    /// - Parameter sizes: number of units in each block.
    /// - Precondition: at least two blocks, and one size per value.
    package init(value: Double, withoutBlocks: [Double], sizes: [Int]) {
        precondition(withoutBlocks.count == sizes.count && sizes.count > 1, "at least two blocks")
        let total = Double(sizes.reduce(0, +))
        let count = Double(sizes.count)
        var corrected = count * value
        for (without, size) in zip(withoutBlocks, sizes) {
            corrected -= (1 - Double(size) / total) * without
        }
        var variance = 0.0
        for (without, size) in zip(withoutBlocks, sizes) {
            let share = total / Double(size)
            let deviation = share * value - (share - 1) * without - corrected
            variance += deviation * deviation / (share - 1)
        }
        self.value = value
        self.corrected = corrected
        standardError = (variance / count).squareRoot()
        blocks = sizes.count
        parts = [BlockValues(value: value, without: withoutBlocks, sizes: sizes)]
    }

    /// Combines two estimates of the same statistic of two independent sets, each with only one set's blocks left out.
    /// Variances and biases are added.
    package func combined(with other: JackknifeEstimate) -> JackknifeEstimate {
        var both = self
        both.standardError =
            (standardError * standardError + other.standardError * other.standardError).squareRoot()
        both.corrected = corrected + other.corrected - value
        both.blocks += other.blocks
        both.parts += other.parts
        return both
    }
}

/// The rows of a set, cut into blocks of whole units.
struct BlockedRows: Sendable {
    let features: any FeatureSource
    /// Rows of every block.
    let blocks: [[Int]]
    let unitCounts: [Int]

    /// - Parameter units: rows of one video each; nil when every row stands for itself.
    init(_ features: any FeatureSource, _ units: [Range<Int>]?, _ jackknife: BlockJackknife) {
        let units = units ?? (0..<features.rows).map { $0..<$0 + 1 }
        let partition = jackknife.partition(units.count)
        self.features = features
        blocks = partition.map { $0.flatMap { units[$0] } }
        unitCounts = partition.map(\.count)
    }

    /// - Parameter videos: the videos of every block.
    /// - Parameter units: the rows of every video.
    init(_ features: any FeatureSource, videos: [[Int]], units: [Range<Int>]) {
        self.features = features
        blocks = videos.map { $0.flatMap { units[$0] } }
        unitCounts = videos.map(\.count)
    }

    var blockOfRow: [Int] {
        var result = [Int](repeating: 0, count: features.rows)
        for (block, rows) in blocks.enumerated() { for row in rows { result[row] = block } }
        return result
    }
}
