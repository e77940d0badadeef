/// Improved precision and recall: the share of each set that lies within the other set's neighbourhoods.
///
/// The neighbourhood of a vector reaches to its k-th nearest neighbour in its own set, not counting itself.
///
///     precision = share of generated vectors within the radius of any real one,  recall = the reverse,
///     f = 2·precision·recall/(precision + recall)
///
/// Range: 0 to 1, higher is better. A vector on the edge of a neighbourhood is inside.
/// Cost and memory as `NeighbourhoodCoverage`.
/// Source: Kynkäänniemi et al. (2019); torch-fidelity's `prc` with k = 3.
package struct PrecisionRecall: Sendable, Codable, Equatable {
    /// Standard error of precision or recall, and its dependence on N.
    package struct Trust: Sendable, Codable, Equatable {
        /// Standard error over the blocks of both sets; nil if a set without one of its blocks is too small for k
        /// neighbours.
        package var jackknife: JackknifeEstimate?
        /// The value against 1/N of the generated set.
        package var curve: ExtrapolationCurve?

        private enum CodingKeys: String, CodingKey { case jackknife, curve }
    }

    /// Share of generated vectors within the real neighbourhoods.
    package var precision: Double
    /// Share of real vectors within the generated neighbourhoods.
    package var recall: Double
    /// Harmonic mean of precision and recall; 0 if both are 0.
    package var fScore: Double
    /// Rank of the neighbour that sets the radius, k.
    package var neighbours: Int
    /// For each generated vector, whether it lies within the real neighbourhoods.
    package var coveredGenerated: [Bool]
    /// For each real vector, whether it lies within the generated neighbourhoods.
    package var coveredReal: [Bool]
    package var precisionTrust: Trust
    package var recallTrust: Trust

    private enum CodingKeys: String, CodingKey {
        case precision, recall, fScore, neighbours, coveredGenerated, coveredReal, precisionTrust, recallTrust
    }

    /// - Parameter units: the rows of each video in the generated and the real set, which stay together; nil if every
    ///   row is a unit of its own.
    /// - Throws: `StatisticsError.tooFewVectors` if a set has at most k vectors, `.dimensionMismatch`, `.nonFinite`,
    ///   and errors of reading.
    package init(
        generated: any FeatureSource, real: any FeatureSource, neighbours: Int = 3,
        jackknife: BlockJackknife = BlockJackknife(),
        units: (generated: [Range<Int>]?, real: [Range<Int>]?) = (nil, nil)
    ) throws {
        precondition(neighbours > 0, "at least one neighbour")
        try generated.requireSameColumns(as: real)
        try Dense.require(for: generated.name)
        for features in [generated, real] {
            try features.requireRows(neighbours + 1, for: "a neighbour of rank \(neighbours)")
        }
        let generatedSet = BlockedSet(
            source: BlockedRows(generated, units.generated, jackknife), fewestVectors: neighbours + 1)
        let realSet = BlockedSet(
            source: BlockedRows(real, units.real, jackknife), fewestVectors: neighbours + 1)
        let coverage = try NeighbourhoodCoverage(
            [generated, real], neighbours: neighbours,
            [generatedSet.variants(withSubsamples: true), realSet.variants(withSubsamples: false)])
        // Each vector has a mask. Bit i says whether it lies within the neighbourhoods of subset i of the other set, and subset 0
        // is that whole set.
        let (generatedMasks, realMasks) = (coverage.masks[0], coverage.masks[1])
        let (precision, recall) = (generatedSet.share(generatedMasks), realSet.share(realMasks))
        (self.precision, self.recall, self.neighbours) = (precision, recall, neighbours)
        coveredGenerated = generatedMasks.map { $0 & 1 == 1 }
        coveredReal = realMasks.map { $0 & 1 == 1 }
        fScore = Self.fScore(precision: precision, recall: recall)
        precisionTrust = Trust(
            jackknife: Self.combined(
                generatedSet.countedJackknife(generatedMasks),
                realSet.formingJackknife(generatedMasks, of: generatedSet)),
            curve: try generatedSet.countedCurve(generatedMasks))
        recallTrust = Trust(
            jackknife: Self.combined(
                generatedSet.formingJackknife(realMasks, of: realSet), realSet.countedJackknife(realMasks)),
            curve: try generatedSet.formingCurve(realMasks, of: realSet))
    }

    private static func combined(_ first: JackknifeEstimate?, _ second: JackknifeEstimate?)
        -> JackknifeEstimate?
    {
        guard let first, let second else { return nil }
        return first.combined(with: second)
    }
}

extension PrecisionRecall {
    /// Precision and recall, also without blocks of samples.
    package struct Values: Sendable {
        package var precision: BlockValues
        package var recall: BlockValues
    }

    /// - Parameter units: the rows of each video, for the generated and the real set.
    /// - Returns: nil if a set without two of its blocks has at most k vectors.
    package static func values(
        generated: any FeatureSource, real: any FeatureSource, neighbours: Int = 3, blocks: SampleBlocks,
        units: [[Range<Int>]]
    ) throws -> Values? {
        try generated.requireSameColumns(as: real)
        try Dense.require(for: generated.name)
        let sets = blocks.rows([generated, real], units: units).map {
            BlockedSet(source: $0, fewestVectors: neighbours + 1)
        }
        // The first choice omits nothing. The others omit each block, and then each pair of neighbouring blocks.
        let choices = ([[]] + blocks.omissions).map { blocks.remaining(without: $0) }
        guard sets.allSatisfy({ choices.allSatisfy($0.isLargeEnough) }) else { return nil }
        let variants = sets.map {
            NeighbourhoodCoverage.Variants(
                blockOfRow: $0.source.blockOfRow, blockCount: blocks.count + 1, kept: choices)
        }
        let coverage = try NeighbourhoodCoverage([generated, real], neighbours: neighbours, variants)
        let values = zip(sets, coverage.masks).map { set, masks in
            let shares = choices.indices.map { set.share(masks, variant: $0, of: choices[$0]) }
            return blocks.values(shares[0], results: Array(shares.dropFirst()))
        }
        return Values(precision: values[0], recall: values[1])
    }

    /// The harmonic mean of precision and recall; 0 if both are 0.
    package static func fScore(precision: Double, recall: Double) -> Double {
        precision + recall > 0 ? 2 * precision * recall / (precision + recall) : 0
    }
}

/// A set divided into blocks of whole videos, with the subsets of blocks (*variants*) that the jackknife and the size curve need.
///
/// A set has two roles. Its vectors are *counted* if they lie within the other set's neighbourhoods, and it is *forming* the
/// neighbourhoods for the other set's vectors. In precision, the generated set is counted and the real one is forming.
private struct BlockedSet: Sendable {
    let source: BlockedRows
    /// A subset needs k + 1 vectors, so that each has a k-th neighbour.
    let fewestVectors: Int

    private var blocks: [[Int]] { source.blocks }
    private var all: [Int] { Array(blocks.indices) }
    private var deletions: [[Int]] { all.map { block in all.filter { $0 != block } } }
    private var subsamples: [[Int]] {
        SizeExtrapolation().subsamples(blocks.count).flatMap(\.members).filter { $0 != all }
    }

    func isLargeEnough(_ kept: [Int]) -> Bool {
        kept.reduce(0) { $0 + blocks[$1].count } >= fewestVectors
    }

    /// The whole set, then the set without each block, then the subsets of the size curve. Each of the last two groups is left
    /// out if one of its subsets is too small.
    func variants(withSubsamples: Bool) -> NeighbourhoodCoverage.Variants {
        NeighbourhoodCoverage.Variants(
            blockOfRow: source.blockOfRow, blockCount: blocks.count,
            kept: choices(withSubsamples: withSubsamples))
    }

    private func choices(withSubsamples: Bool) -> [[Int]] {
        let groups = [deletions] + (withSubsamples ? [subsamples] : [])
        return [all] + groups.flatMap { group in group.allSatisfy(isLargeEnough) ? group : [] }
    }

    /// The fraction of this set's vectors that lie within the neighbourhoods of one variant of the other set.
    ///
    /// - Parameter kept: the blocks whose vectors are counted; nil for all.
    func share(_ masks: [UInt64], variant: Int = 0, of kept: [Int]? = nil) -> Double {
        let bit = UInt64(1) << UInt64(variant)
        guard let kept else { return Double(masks.count { $0 & bit != 0 }) / Double(masks.count) }
        let rows = kept.reduce(0) { $0 + blocks[$1].count }
        let inside = kept.reduce(0) { $0 + blocks[$1].count { masks[$0] & bit != 0 } }
        return Double(inside) / Double(max(1, rows))
    }

    /// The jackknife over this set's blocks, where this set is the counted one.
    func countedJackknife(_ masks: [UInt64]) -> JackknifeEstimate? {
        guard blocks.count > 1 else { return nil }
        return JackknifeEstimate(
            value: share(masks), withoutBlocks: deletions.map { share(masks, of: $0) },
            sizes: source.unitCounts)
    }

    /// The jackknife over this set's blocks, where this set forms the neighbourhoods. Variant 1 + b is the set without block b.
    func formingJackknife(_ masks: [UInt64], of counted: BlockedSet) -> JackknifeEstimate? {
        guard blocks.count > 1, deletions.allSatisfy(isLargeEnough) else { return nil }
        let without = deletions.indices.map { counted.share(masks, variant: 1 + $0) }
        return JackknifeEstimate(
            value: counted.share(masks), withoutBlocks: without, sizes: source.unitCounts)
    }

    func countedCurve(_ masks: [UInt64]) throws -> ExtrapolationCurve? {
        try ifLargeEnough {
            try SizeExtrapolation().curve(set: source.features.name, blocks: source.unitCounts) { kept in
                share(masks, of: kept)
            }
        }
    }

    func formingCurve(_ masks: [UInt64], of counted: BlockedSet) throws -> ExtrapolationCurve? {
        let choices = choices(withSubsamples: true)
        return try ifLargeEnough {
            try SizeExtrapolation().curve(set: source.features.name, blocks: source.unitCounts) { kept in
                guard let variant = choices.firstIndex(of: kept) else {
                    throw StatisticsError.tooFewVectors(
                        set: source.features.name, purpose: "neighbourhoods", needed: fewestVectors,
                        found: fewestVectors - 1)
                }
                return counted.share(masks, variant: variant)
            }
        }
    }
}
