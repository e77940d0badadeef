/// A statistic of the whole set, and of the set without each block: the input of a jackknife.
///
/// The jackknife counts the variance that comes from pairs of blocks twice, and a distance between similar sets has little
/// other variance. The built-in metrics therefore also leave out neighbouring blocks together. With n blocks' worth of
/// samples, θ the statistic, θ_b without block b and θ_bc without b and c:
///
///     J = (n − 1)²/n · var θ_b
///     P = (n − 1)/(2n) · var((n − 2)·θ_bc − (n − 1)(θ_b + θ_c))
///     variance = max(J − P, J/2)
///
/// The second difference in P has no terms of single blocks, so P is 0 for a mean. Subtracting it makes the variance less
/// certain: the g − 1 degrees of freedom of g blocks are multiplied by variance/J.
///
/// Source: Efron and Stein (1981), "The jackknife estimate of variance", for the excess and its estimate from pairs.
/// Differs: g pairs instead of all.
package struct BlockValues: Sendable, Codable, Equatable {
    /// The statistic of the whole set.
    package var value: Double
    /// The statistic without each block.
    package var without: [Double]
    /// Number of units, such as videos, in each block.
    package var sizes: [Int]
    /// The statistic without each block and the next one, the last with the first; nil for a plain jackknife.
    package var withoutPairs: [Double]?
    /// The share of all samples that is in one block, 1/n; nil for a plain jackknife.
    package var fraction: Double?

    private enum CodingKeys: String, CodingKey { case value, without, sizes, withoutPairs, fraction }

    /// - Precondition: one size per value.
    package init(value: Double, without: [Double], sizes: [Int]) {
        precondition(without.count == sizes.count, "a size for every block")
        (self.value, self.without, self.sizes) = (value, without, sizes)
    }

    /// The mean of independent values, each of which is a block.
    ///
    /// - Precondition: at least three values.
    package init(meanOf values: [Double]) {
        let count = Double(values.count)
        let sum = values.reduce(0, +)
        self.init(
            value: sum / count, without: values.map { (sum - $0) / (count - 1) },
            sizes: values.map { _ in 1 })
        withoutPairs = values.indices.map {
            (sum - values[$0] - values[($0 + 1) % values.count]) / (count - 2)
        }
        fraction = 1 / count
    }

    /// The difference of two statistics over the same blocks; nil if the blocks differ.
    package func difference(from other: BlockValues) -> BlockValues? { combined(with: other, by: -) }

    /// The mean of several statistics over the same blocks; nil if there are none or the blocks differ.
    package static func mean(of all: [BlockValues]) -> BlockValues? {
        guard let first = all.first else { return nil }
        let weight = 1 / Double(all.count)
        let zero = first.combined(with: first) { _, _ in 0 }
        return all.reduce(zero) { sum, next in sum?.combined(with: next) { $0 + weight * $1 } }
    }

    private func combined(with other: BlockValues, by operation: (Double, Double) -> Double) -> BlockValues? {
        guard sizes == other.sizes, fraction == other.fraction else { return nil }
        var result = self
        result.value = operation(value, other.value)
        result.without = zip(without, other.without).map { operation($0, $1) }
        result.withoutPairs = withoutPairs.map { pairs in
            zip(pairs, other.withoutPairs ?? []).map { operation($0, $1) }
        }
        return result
    }

    /// - Precondition: at least two blocks.
    var error: JackknifeError {
        let freedom = Double(without.count - 1)
        guard let withoutPairs, let fraction, withoutPairs.count == without.count else {
            let plain = JackknifeEstimate(value: value, withoutBlocks: without, sizes: sizes)
            return JackknifeError(
                variance: plain.standardError * plain.standardError, degreesOfFreedom: freedom,
                bias: value - plain.corrected)
        }
        func variance(_ values: [Double]) -> Double {
            let deviation = Summary(values)?.standardDeviation ?? 0
            return deviation * deviation
        }
        let count = 1 / fraction
        let changes = without.map { $0 - value }
        let interactions = changes.indices.map { block -> Double in
            let singles = changes[block] + changes[(block + 1) % changes.count]
            return (count - 2) * (withoutPairs[block] - value) - (count - 1) * singles
        }
        let total = (count - 1) * (count - 1) / count * variance(changes)
        let ofPairs = (count - 1) / (2 * count) * variance(interactions)
        let corrected = max(total - ofPairs, total / 2)
        return JackknifeError(
            variance: corrected, degreesOfFreedom: total > 0 ? freedom * corrected / total : freedom,
            bias: (count - 1) * changes.reduce(0, +) / Double(changes.count))
    }
}

/// What a jackknife says about the error of a statistic.
struct JackknifeError {
    var variance: Double
    var degreesOfFreedom: Double
    /// The part of the statistic's expected value that is proportional to 1/N.
    var bias: Double
}

extension JackknifeError {
    /// The error that results from several independent sets, with Satterthwaite's degrees of freedom.
    init(sumOf parts: [JackknifeError]) {
        let variance = parts.reduce(0) { $0 + $1.variance }
        let spread = parts.reduce(0) { $0 + $1.variance * $1.variance / $1.degreesOfFreedom }
        let allFreedom = parts.reduce(0) { $0 + $1.degreesOfFreedom }
        self.init(
            variance: variance, degreesOfFreedom: spread > 0 ? variance * variance / spread : allFreedom,
            bias: parts.reduce(0) { $0 + $1.bias })
    }
}
