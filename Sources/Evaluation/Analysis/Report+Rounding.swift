import Foundation
import Statistics

extension Report {
    /// How many decimals beyond a metric's usual ones may be printed to show a significant difference.
    private static let mostExtraDecimals = 4

    /// The decimals with which the report prints all values of a metric.
    ///
    /// They go down to the first digit of the narrowest confidence interval and give three significant digits, within the
    /// metric's usual decimals. More are added until different values look different.
    package func decimals(for metric: MetricInfo) -> Int {
        let groups = content.systems.compactMap { aggregates.group(system: $0.id, metric: metric.id) }
        func distinctValues(_ decimals: Int) -> Int {
            Set(groups.map { NumberFormat.cell($0.summary.mean, of: metric, decimals: decimals) }).count
        }
        var decimals = keepsUsualDecimals ? metric.decimals : justifiedDecimals(for: metric, groups)
        while decimals < metric.decimals, distinctValues(decimals) < distinctValues(metric.decimals) {
            decimals += 1
        }
        while decimals < metric.decimals + Self.mostExtraDecimals,
            hidesDifference(in: metric, decimals: decimals)
        {
            decimals += 1
        }
        return decimals
    }

    private func justifiedDecimals(for metric: MetricInfo, _ groups: [Aggregate]) -> Int {
        let halfWidths = groups.compactMap(\.interval).map { ($0.upper - $0.lower) / 2 * metric.scale }
        // Published tables repeat our values in the papers' rounding, which is the metric's usual one.
        guard content.published == nil, let narrowest = halfWidths.filter({ $0 > 0 && $0.isFinite }).min()
        else { return metric.decimals }
        let largest = groups.map { abs($0.summary.mean * metric.scale) }.max() ?? 0
        let forThreeDigits = largest > 0 && largest.isFinite ? 2 - Int(log10(largest).rounded(.down)) : 0
        return min(metric.decimals, max(NumberFormat.decimals(forMargin: narrowest), forThreeDigits))
    }

    /// Whether a significant difference would be printed as zero, or as two equal values.
    private func hidesDifference(in metric: MetricInfo, decimals: Int) -> Bool {
        func text(_ value: Double?) -> String { NumberFormat.cell(value, of: metric, decimals: decimals) }
        let groups = design.variants.compactMap { aggregates.group(system: $0.id, metric: metric.id) }
            .sorted { $0.summary.mean < $1.summary.mean }
        let pairs = design.testsAllPairs ? groups.allPairs : zip(groups, groups.dropFirst()).map { [$0, $1] }
        return pairs.contains { pair in
            let means = pair.map(\.summary.mean)
            guard text(means[1] - means[0]) == text(0) || text(means[0]) == text(means[1]) else {
                return false
            }
            return test(VariantContrast(pair[1].system, against: pair[0].system), metric)?.isSignificant
                == true
        }
    }
}
