import Statistics

extension Report {
    /// How many decimals beyond a metric's usual ones may be printed to show a significant difference.
    private static let mostExtraDecimals = 4

    /// The decimals with which the report prints all values of a metric: always its own. Only a custom metric, whose scale is unknown,
    /// gets more if they would hide a significant difference.
    package func decimals(for metric: MetricInfo) -> Int {
        var decimals = metric.decimals
        guard metric.isExternal else { return decimals }
        while decimals < metric.decimals + Self.mostExtraDecimals,
            hidesDifference(in: metric, decimals: decimals)
        {
            decimals += 1
        }
        return decimals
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
