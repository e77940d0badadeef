import Foundation

/// A sign-flip permutation test of many paired differences, with one error rate for all of them.
///
/// With cⱼ the sum of a contrast's differences in cluster j, its statistic is z = |Σ cⱼ|/√(Σ cⱼ²), which rises with Student's t.
/// One pattern of signs flips the clusters of all contrasts at once, so related contrasts cost less than independent ones:
///
///     p = share of the patterns whose largest z over all contrasts reaches this contrast's z
///
/// The family has all pairs of columns of each table, so a winner may be picked from the data.
///
/// Source: Westfall and Young (1993), Resampling-Based Multiple Testing, section 2.3 (single-step max-T).
package struct MaxTTest: Sendable {
    /// The mean of some columns minus the mean of as many others, over the rows that all of them have.
    package struct Contrast: Sendable {
        var columns: [Int]
        var baselines: [Int]

        package init(_ columns: [Int], against baselines: [Int]) {
            precondition(!columns.isEmpty && columns.count == baselines.count, "as many columns on each side")
            self.columns = columns
            self.baselines = baselines
        }
    }

    /// The scores of one metric.
    package struct Table: Sendable {
        var columns: [[Double]]
        var contrasts: [Contrast]
        var isRate: Bool

        /// - Parameters:
        ///   - columns: a value for each row, or NaN where it is missing.
        ///   - contrasts: those of the family that are not pairs of columns.
        package init(columns: [[Double]], contrasts: [Contrast] = [], isRate: Bool = false) {
            self.columns = columns
            self.contrasts = contrasts
            self.isRate = isRate
        }
    }

    package struct Outcome: Sendable {
        package var mean = 0.0
        package var baselineMean = 0.0
        /// The rows that were compared.
        package var rows: [Int] = []
        /// The number of their clusters.
        package var clusters = 0
        /// Corrected over the family.
        package var pValue = 1.0
        /// Of the difference; it holds together with those of all other contrasts. nil if the clusters are too few.
        package var interval: Interval?
        /// The size of the difference in multiples of its standard error; nil if the clusters do not vary.
        package var standardErrors: Double?
    }

    /// The size of the family.
    package private(set) var count = 0
    private let tables: [Table]
    private let clusterOfRow: [Int]
    private let clusterCount: Int
    private let level: Double
    /// The largest z of each pattern, in descending order. The first pattern flips nothing.
    private var maxima: [Double] = []
    /// For a contrast that has all clusters.
    private var usualCriticalValue = Double.infinity

    private static let mostPatterns = 4096
    /// The work grows with the square of the columns, so more than these get fewer patterns.
    private static let manyColumns = 256
    private static let tolerance = 1e-6

    /// - Parameters:
    ///   - clusters: for each row, the number of its cluster, from 0.
    ///   - level: the probability that any interval misses.
    package init(_ tables: [Table], clusters: [Int], level: Double) {
        self.tables = tables
        self.level = level
        clusterOfRow = clusters
        clusterCount = (clusters.max() ?? 0) + 1

        let isLarge = tables.contains { $0.columns.count > Self.manyColumns }
        let signs = Self.signs(clusters: clusterCount, atMost: Self.mostPatterns / (isLarge ? 8 : 1))
        var maxima = [Double](repeating: 0, count: signs[0].count)
        for table in tables {
            count += table.columns.count * (table.columns.count - 1) / 2 + table.contrasts.count
            raise(&maxima, by: table, signs: signs)
        }
        self.maxima = maxima.sorted(by: >)
        if clusterCount > 1 { usualCriticalValue = criticalValue(clusters: clusterCount) }
    }

    /// By cluster and pattern: all patterns if there are few, without their mirror images, and otherwise random ones.
    private static func signs(clusters: Int, atMost limit: Int) -> [[Int8]] {
        let isExact = clusters - 1 <= limit.trailingZeroBitCount
        var random = SplitMix64(seed: 0)
        return (0..<clusters).map { cluster in
            (0..<(isExact ? 1 << (clusters - 1) : limit)).map { pattern in
                let bit = isExact || pattern == 0 ? (pattern >> cluster) & 1 : Int(random.next() >> 63)
                return Int8(1 - 2 * bit)
            }
        }
    }

    /// Flipped sums are linear, so those of a pair follow from those of its columns. Only missing rows need a correction.
    private func raise(_ maxima: inout [Double], by table: Table, signs: [[Int8]]) {
        let zeros = [Double](repeating: 0, count: maxima.count)
        func flipped(_ sums: [Double], addedTo start: [Double]) -> [Double] {
            var totals = start
            for (sum, signs) in zip(sums, signs) where sum != 0 { Self.add(sum, times: signs, to: &totals) }
            return totals
        }

        let totals = table.columns.map { column in flipped(sums { column[$0] }, addedTo: zeros) }
        let hasGaps = table.columns.map { $0.contains(where: \.isNaN) }
        for (first, one) in table.columns.enumerated() {
            for (second, other) in table.columns[..<first].enumerated() {
                var own = totals[first]
                if hasGaps[first] || hasGaps[second] {
                    let unpaired = sums { row in
                        if one[row].isNaN { return other[row] }
                        return other[row].isNaN ? -one[row] : 0
                    }
                    own = flipped(unpaired, addedTo: own)
                }
                let norm = Self.norm(sums { Self.difference(one[$0], other[$0]) })
                Self.raise(&maxima, to: own, minus: totals[second], over: norm)
            }
        }

        for contrast in table.contrasts {
            let one = average(contrast.columns, of: table)
            let other = average(contrast.baselines, of: table)
            let sums = sums { Self.difference(one[$0], other[$0]) }
            Self.raise(&maxima, to: flipped(sums, addedTo: zeros), minus: zeros, over: Self.norm(sums))
        }
    }

    private static func add(_ value: Double, times signs: [Int8], to totals: inout [Double]) {
        totals.withUnsafeMutableBufferPointer { totals in
            signs.withUnsafeBufferPointer { signs in
                for index in totals.indices { totals[index] += value * Double(signs[index]) }
            }
        }
    }

    private static func raise(
        _ maxima: inout [Double], to one: [Double], minus other: [Double], over norm: Double
    ) {
        guard norm > 0 else { return }
        let scale = 1 / norm
        maxima.withUnsafeMutableBufferPointer { maxima in
            for index in maxima.indices {
                let statistic = abs(one[index] - other[index]) * scale
                maxima[index] = statistic > maxima[index] ? statistic : maxima[index]
            }
        }
    }

    /// The statistic has no scale, so a rounding error would count like any other difference.
    private static func difference(_ one: Double, _ other: Double) -> Double {
        abs(one - other) <= 1e-10 * abs(one) ? 0 : one - other
    }

    private static func norm(_ sums: [Double]) -> Double { sums.reduce(0) { $0 + $1 * $1 }.squareRoot() }

    /// By cluster, without the rows whose value is NaN.
    private func sums(of value: (Int) -> Double) -> [Double] {
        var sums = [Double](repeating: 0, count: clusterCount)
        for (row, cluster) in clusterOfRow.enumerated() {
            let value = value(row)
            if !value.isNaN { sums[cluster] += value }
        }
        return sums
    }

    private func average(_ columns: [Int], of table: Table) -> [Double] {
        clusterOfRow.indices.map { row in
            columns.reduce(0) { $0 + table.columns[$1][row] } / Double(columns.count)
        }
    }
}

extension MaxTTest {
    /// - Parameters:
    ///   - contrast: one of the family, in either direction.
    ///   - omitted: rows that count as missing.
    /// - Returns: nil if its columns share no row.
    package func outcome(of contrast: Contrast, inTable index: Int, without omitted: Set<Int> = [])
        -> Outcome?
    {
        let one = average(contrast.columns, of: tables[index])
        let other = average(contrast.baselines, of: tables[index])
        var outcome = Outcome()
        outcome.rows = one.indices.filter { !one[$0].isNaN && !other[$0].isNaN && !omitted.contains($0) }
        guard !outcome.rows.isEmpty else { return nil }
        outcome.mean = outcome.rows.reduce(0) { $0 + one[$1] } / Double(outcome.rows.count)
        outcome.baselineMean = outcome.rows.reduce(0) { $0 + other[$1] } / Double(outcome.rows.count)

        var differences = [[Double]](repeating: [], count: clusterCount)
        for row in outcome.rows {
            differences[clusterOfRow[row]].append(Self.difference(one[row], other[row]))
        }
        outcome.clusters = differences.count { !$0.isEmpty }
        outcome.interval = interval(of: differences, areOfRates: tables[index].isRate)

        let sums = differences.map { $0.reduce(0, +) }
        let total = sums.reduce(0) { $0 + abs($1) }
        guard total > 0 else { return outcome }
        outcome.pValue = pValue(of: abs(sums.reduce(0, +)) / Self.norm(sums))
        if let mean = ClusteredMean(differences), mean.standardError > 0 {
            outcome.standardErrors = abs(mean.value) / mean.standardError
        }
        return outcome
    }

    /// If no drawn pattern reaches the statistic, Hoeffding's bound with Bonferroni's correction may be smaller.
    private func pValue(of statistic: Double) -> Double {
        let hits = max(1, maxima.prefix { $0 >= statistic - Self.tolerance }.count)
        let share = Double(hits) / Double(maxima.count)
        return hits > 1 ? share : min(share, 2 * Double(count) * exp(-statistic * statistic / 2))
    }

    /// Student's interval, lengthened on the side of a long tail by the first Cornish-Fisher term (Johnson, 1978).
    ///
    /// With scores of 0 or 1 (rates), few pairs differ, and often none, which would give an interval without width. One
    /// artificial win of each model is therefore added.
    private func interval(of differences: [[Double]], areOfRates: Bool) -> Interval? {
        let artificialWins: [[Double]] = areOfRates ? [[1], [-1]] : []
        guard let mean = ClusteredMean(differences + artificialWins) else { return nil }
        let deviations = mean.clusters.map(\.deviation)
        let critical =
            deviations.count == clusterCount ? usualCriticalValue : criticalValue(clusters: deviations.count)

        let norm = Self.norm(deviations)
        let skewness: Double = norm > 0 ? deviations.reduce(0) { $0 + pow($1 / norm, 3) } : 0
        let shift: Double = skewness * (2 * critical * critical + 1) / 6
        return Interval(
            lower: mean.value - (critical + max(0, -shift)) * mean.standardError,
            upper: mean.value + (critical + max(0, shift)) * mean.standardError, level: 1 - level)
    }

    /// The t that corresponds to the family's critical z, within the values without a correction and with Bonferroni's.
    private func criticalValue(clusters: Int) -> Double {
        let freedom = Double(clusters - 1)
        let most = StudentT.quantile(tail: level / 2 / Double(max(1, count)), degreesOfFreedom: freedom)
        let z = maxima[Int(level * Double(maxima.count))]
        guard z * z < Double(clusters) else { return most }

        let least = StudentT.quantile(tail: level / 2, degreesOfFreedom: freedom)
        let own: Double = z * (freedom / (Double(clusters) - z * z)).squareRoot()
        return min(most, max(least, own))
    }
}
