import Foundation
import Statistics

/// Chooses how many decimals a report prints for each metric.
extension Report {
    /// How many decimals beyond a metric's usual ones may be printed to show a significant difference.
    private static let mostExtraDecimals = 4

    /// The decimals with which the report prints all values of a metric: always its own. Only a custom metric, whose scale is unknown,
    /// gets more if they would hide a significant difference, or the significant digits of its means.
    package func decimals(for metric: MetricInfo) -> Int {
        let fewest = decimalsOfScale(of: metric)
        guard metric.isExternal else { return fewest }
        var decimals = fewest
        while decimals < fewest + Self.mostExtraDecimals, hidesDifference(in: metric, decimals: decimals) {
            decimals += 1
        }
        return decimals
    }

    /// The metric's own decimals, or as many as give each mean of a custom metric two significant digits.
    func decimalsOfScale(of metric: MetricInfo) -> Int {
        guard metric.isExternal else { return metric.decimals }
        let means = content.variants.compactMap {
            aggregates.group(variantID: $0.id, metric: metric.id)?.summary.mean
        }
        let magnitudes = means.map { abs($0 * metric.scale) }.filter { $0.isFinite && $0 > 0 }
        let largestValue =
            content.scores.lazy.filter { $0.metric == metric.id }.compactMap(\.value).map(abs).max() ?? 0
        // A mean of less than a hundredth of the largest single value is zero for all purposes.
        guard let smallest = magnitudes.filter({ 100 * $0 >= largestValue * metric.scale }).min() else {
            return metric.decimals
        }
        let mostDecimals = 12
        return max(metric.decimals, min(mostDecimals, 1 - Int(log10(smallest).rounded(.down))))
    }

    /// Whether a significant difference would be printed as zero, or as two equal values.
    private func hidesDifference(in metric: MetricInfo, decimals: Int) -> Bool {
        func text(_ value: Double?) -> String { NumberFormat.cell(value, of: metric, decimals: decimals) }
        let groups = design.variants.compactMap { aggregates.group(variantID: $0.id, metric: metric.id) }
            .sorted { $0.summary.mean < $1.summary.mean }
        let pairs = design.testsAllPairs ? groups.allPairs : zip(groups, groups.dropFirst()).map { [$0, $1] }
        return pairs.contains { pair in
            let means = pair.map(\.summary.mean)
            guard text(means[1] - means[0]) == text(0) || text(means[0]) == text(means[1]) else {
                return false
            }
            return test(VariantContrast(pair[1].variantID, against: pair[0].variantID), metric)?.isSignificant
                == true
        }
    }
}
