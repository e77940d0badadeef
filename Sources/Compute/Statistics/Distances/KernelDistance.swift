import Tensor

/// Squared maximum mean discrepancy of two sets with the cubic polynomial kernel: KID on Inception features, KVD on
/// I3D features.
///
///     MMD² = Σ_{i≠j} k(xᵢ, xⱼ)/(M(M − 1)) + Σ_{i≠j} k(yᵢ, yⱼ)/(N(N − 1)) − 2·Σ k(xᵢ, yⱼ)/(MN),
///     k(a, b) = (a·b/D + 1)³
///
/// A *unit* is the group of rows that belong to one video, and a *block* is a group of units that the jackknife leaves out.
///
/// It uses all vectors. If they are independent, the estimate is unbiased: its expected value does not depend on N.
///
/// Range: slightly below zero and above, lower is closer.
/// Cost: (M + N)²·D operations in tiles; memory for two tiles per thread, whatever the size of the sets.
/// Source: Bińkowski et al. (2018, KID); the same estimate as the "KVD" printed by TATS.
package struct KernelDistance: Sendable, Codable, Equatable {
    package var value: Double
    /// Standard error by delete-block jackknife over both sets.
    package var standardError: Double
    /// Number of vectors in each set, M and N.
    package var counts: [Int]
    /// Number of blocks in each set.
    package var blocks: [Int]
    /// The values without each block, for the first and the second set.
    package var parts: [BlockValues]
    /// The value for smaller numbers of units in the first set; nil with fewer than four units. If every unit is one
    /// vector, it varies only by noise, because the estimate is then unbiased.
    package var curve: ExtrapolationCurve?

    private enum CodingKeys: String, CodingKey { case value, standardError, counts, blocks, parts, curve }

    /// - Parameter kernel: `.gaussian` divides by M² and N², as CMMD does, and has a bias in small sets.
    /// - Parameter jackknife: divides both sets into blocks. The error and the curve are computed from kernel sums over
    ///   pairs of blocks, so no kernel is computed twice.
    /// - Parameter units: the rows of each video in the first and the second set, which stay together; nil if every row
    ///   is a unit of its own.
    /// - Throws: `StatisticsError.tooFewVectors` if a set has fewer than three units, `.dimensionMismatch`,
    ///   `.nonFinite`, and errors of reading.
    package init(
        _ first: any FeatureSource, _ second: any FeatureSource, kernel: Kernel = .cubic,
        jackknife: BlockJackknife = BlockJackknife(),
        units: (first: [Range<Int>]?, second: [Range<Int>]?) = (nil, nil)
    ) throws {
        try first.requireSameColumns(as: second)
        try Dense.require(for: first.name)
        for features in [first, second] { try features.requireFinite() }
        let sides = BlockedRows.sides(first, second, jackknife, units)
        let sums = try KernelSums(sides[0], sides[1], kernel)
        guard let value = sums.discrepancy(),
            let trust = try KernelTrust(sides, value: value, of: { sums.discrepancy(first: $0, second: $1) })
        else {
            throw StatisticsError.tooFewVectors(
                set: first.name, purpose: "a kernel distance with its error", needed: 3,
                found: sides.map { $0.unitCounts.reduce(0, +) }.min() ?? 0)
        }
        self.value = value
        (standardError, parts) = (trust.jackknife.standardError, trust.jackknife.parts)
        curve = trust.curve
        counts = [first.rows, second.rows]
        blocks = sides.map(\.blocks.count)
    }

    /// The distance of two sets, also without blocks of their samples; nil if too few vectors remain.
    ///
    /// - Parameter units: the rows of each video, for both sets.
    package static func values(
        _ first: any FeatureSource, _ second: any FeatureSource, kernel: Kernel, blocks: SampleBlocks,
        units: [[Range<Int>]]
    ) throws -> BlockValues? {
        try first.requireSameColumns(as: second)
        try Dense.require(for: first.name)
        for features in [first, second] { try features.requireFinite() }
        let sides = blocks.rows([first, second], units: units)
        let sums = try KernelSums(sides[0], sides[1], kernel)
        return try sums.discrepancy().flatMap { try KernelSums.values($0, meanOf: [sums], blocks) }
    }
}

/// KID as computed by torch-fidelity: the mean of unbiased estimates over random subsets.
///
/// Each subset takes `size` vectors of the first set, then as many of the second, without replacement. They are chosen
/// by numpy's `RandomState(seed).choice`, so the subsets are the same as in torch-fidelity.
///
///     estimate = (Σ_{i≠j} k(xᵢ, xⱼ) + Σ_{i≠j} k(yᵢ, yⱼ))/(m(m − 1)) − 2·Σ k(xᵢ, yⱼ)/m²
///
/// Kernel sums are stored by blocks of units. The jackknife value without a block is the mean over the subsets without the
/// vectors of that block. Where the sets have fewer pairs than all subsets together, every kernel is computed once
/// (`PairedSubsets`); else every subset is read and computed for itself.
///
/// Range: slightly below zero and above, lower is closer.
/// Cost: subsets × size²·D operations or (M + N)²·D, whichever are fewer; memory for one subset or two blocks per thread,
/// whatever the size of the sets.
/// Source: torch-fidelity's `kid`. Differs: computed in Double instead of Float32.
package struct SubsetKernelDistance: Sendable, Codable, Equatable {
    package var mean: Double
    /// Standard deviation of the subsets' estimates (divisor n, not n − 1). It is not the standard error of the mean,
    /// because subsets overlap.
    package var standardDeviation: Double
    package var subsets: Int
    package var subsetSize: Int
    /// The means without blocks of samples; nil without blocks, or if subsets without them are too small.
    package var values: BlockValues?

    private enum CodingKeys: String, CodingKey { case mean, standardDeviation, subsets, subsetSize, values }

    /// - Parameter units: the rows of each video, for both sets; needed with `blocks`.
    /// - Throws: `StatisticsError.tooFewVectors` if a set is smaller than a subset, `.dimensionMismatch`,
    ///   `.nonFinite`, and errors of reading.
    package init(
        _ first: any FeatureSource, _ second: any FeatureSource, subsets: Int = 100, size: Int = 1000,
        seed: UInt32 = 2020, blocks: SampleBlocks? = nil, units: [[Range<Int>]] = []
    ) throws {
        precondition(subsets > 0 && size > 1, "at least one subset of two vectors")
        try first.requireSameColumns(as: second)
        try Dense.require(matrices: 3, rows: size, columns: size, for: first.name)
        for features in [first, second] {
            try features.requireRows(size, for: "a kernel distance over subsets of \(size)")
            try features.requireFinite()
        }
        let sides =
            blocks?.rows([first, second], units: units)
            ?? BlockedRows.sides(first, second, BlockJackknife(), (nil, nil))
        let blockOfRow = sides.map(\.blockOfRow)
        let choices = Self.choices(first.rows, second.rows, subsets: subsets, size: size, seed: seed)
        // The estimate needs kernels within the first set, within the second, and between the two.
        let pairsOfWholeSets =
            Double(first.rows) * Double(first.rows) + Double(second.rows) * Double(second.rows)
            + Double(first.rows) * Double(second.rows)
        let pairsOfAllSubsets = 3 * Double(subsets) * Double(size) * Double(size)
        let estimates =
            pairsOfWholeSets < pairsOfAllSubsets
            ? try PairedSubsets(sides, choices).sums.map { (value: $0.discrepancy() ?? .nan, sums: $0) }
            : try Parallel.map(subsets) { subset in
                let rows = try (0..<2).map { side in
                    KernelRows(
                        values: try sides[side].features.doubles(choices[subset][side]),
                        groups: choices[subset][side].map { blockOfRow[side][$0] },
                        groupCount: sides[side].blocks.count)
                }
                return Self.estimate(rows[0], rows[1], first.columns)
            }
        let mean = estimates.reduce(0) { $0 + $1.value } / Double(subsets)
        let squares = estimates.reduce(0) { $0 + ($1.value - mean) * ($1.value - mean) }
        (self.mean, self.subsets, subsetSize) = (mean, subsets, size)
        standardDeviation = (squares / Double(subsets)).squareRoot()
        values = try blocks.flatMap { try KernelSums.values(mean, meanOf: estimates.map(\.sums), $0) }
    }

    /// The rows of every subset, of the first set and of the second.
    package static func choices(
        _ first: Int, _ second: Int, subsets: Int, size: Int, seed: UInt32
    ) -> [[[Int]]] {
        var random = NumpyRandomState(seed: seed)
        return (0..<subsets).map { _ in [random.choice(first, size), random.choice(second, size)] }
    }

    /// The estimate of one subset, with its kernel sums by block.
    private static func estimate(_ first: KernelRows, _ second: KernelRows, _ columns: Int)
        -> (value: Double, sums: KernelSums)
    {
        let size = Double(first.groups.count)
        let within = [first, second].map {
            Kernel.cubic.sums($0, $0, columns: columns, skipsEqualPlaces: true)
        }
        let between = Kernel.cubic.sums(first, second, columns: columns, skipsEqualPlaces: false)
        let value =
            (within[0].total + within[1].total) / (size * (size - 1)) - 2 * between.total / (size * size)
        let sizes = [first, second].map { rows in
            var counts = [Double](repeating: 0, count: rows.groupCount)
            for group in rows.groups { counts[group] += 1 }
            return counts
        }
        return (value, KernelSums(sizes: sizes, within: within.map(\.byGroup), between: between.byGroup))
    }
}

extension KernelSums {
    /// The mean MMD² of several subsets without blocks of samples; nil if a subset becomes too small.
    fileprivate static func values(
        _ value: Double, meanOf subsets: [KernelSums], _ blocks: SampleBlocks
    ) throws -> BlockValues? {
        let values = try blocks.values(value) { omitted in
            let kept = blocks.remaining(without: omitted)
            let total = subsets.reduce(0.0) { $0 + ($1.discrepancy(first: kept, second: kept) ?? .nan) }
            return total / Double(subsets.count)
        }
        return values?.withoutPairs?.allSatisfy(\.isFinite) == true ? values : nil
    }
}

extension BlockedRows {
    /// The two sets of a kernel distance.
    fileprivate static func sides(
        _ first: any FeatureSource, _ second: any FeatureSource, _ jackknife: BlockJackknife,
        _ units: (first: [Range<Int>]?, second: [Range<Int>]?)
    ) -> [BlockedRows] {
        [(first, units.first), (second, units.second)].map { BlockedRows($0, $1, jackknife) }
    }
}

/// How far a kernel distance can be trusted: its jackknife error, and how it changes with the size of the first set.
struct KernelTrust {
    /// Over both sets.
    let jackknife: JackknifeEstimate
    let curve: ExtrapolationCurve?

    /// - Parameter sides: the first and the second set.
    /// - Parameter distance: returns the distance between the given blocks of the two sets, or nil if they have too few vectors.
    ///   An argument of nil means all blocks of that set.
    /// - Returns: nil where a set has fewer than three units, or holds too little without one of its blocks.
    init?(
        _ sides: [BlockedRows], value: Double,
        of distance: @Sendable (_ first: [Int]?, _ second: [Int]?) -> Double?
    ) throws {
        guard sides.allSatisfy({ $0.unitCounts.reduce(0, +) > 2 }) else { return nil }
        var estimates: [JackknifeEstimate] = []
        for side in 0..<2 {
            let blocks = Array(sides[side].blocks.indices)
            let without = blocks.compactMap { block in
                let kept = blocks.filter { $0 != block }
                return side == 0 ? distance(kept, nil) : distance(nil, kept)
            }
            guard without.count == blocks.count else { return nil }
            // The sizes that weigh the blocks are those of their rows.
            estimates.append(
                JackknifeEstimate(
                    value: value, withoutBlocks: without, sizes: sides[side].blocks.map(\.count)))
        }
        jackknife = estimates[0].combined(with: estimates[1])
        let name = sides[0].features.name
        curve = try ifLargeEnough {
            try SizeExtrapolation().curve(set: name, blocks: sides[0].unitCounts) { kept in
                guard let found = distance(kept, nil) else {
                    throw StatisticsError.tooFewVectors(
                        set: name, purpose: "a kernel distance", needed: 2, found: 1)
                }
                return found
            }
        }
    }
}
