import Statistics

/// The samples that differ most between two models, and the number of ties. They show what is behind a mean difference.
package struct PairedExtremes: Sendable, Equatable {
    package struct Difference: Sendable, Equatable, Encodable {
        package var sample: String
        /// The unscaled difference, averaged over the sample's seeds.
        package var difference: Double
    }

    /// The largest differences in either direction, the largest first. Ties are excluded.
    package let largest: [Difference]
    /// The number of samples with equal scores.
    package let ties: Int
    package let samples: Int

    private static let listed = 5

    /// Returns nil if there are no pairs.
    init?(_ clusters: [PairedScores.Cluster]) {
        guard !clusters.isEmpty else { return nil }
        let all = clusters.map {
            Difference(sample: $0.sample, difference: $0.means.value - $0.means.baseline)
        }
        let unequal = all.filter { $0.difference != 0 }
        largest = Array(
            unequal.sorted { (abs($0.difference), $1.sample) > (abs($1.difference), $0.sample) }.prefix(
                Self.listed))
        ties = all.count - unequal.count
        samples = all.count
    }

    /// `cat -15.10, dog -11.02; 14 of 16 samples tied`
    package func text(in metric: MetricInfo) -> String {
        let named = largest.map { "\($0.sample) \(NumberFormat.signed($0.difference, of: metric))" }
        let tied = "\(ties) of \(CountText.text(samples, "sample")) tied"
        return named.isEmpty ? tied : "\(named.joined(separator: ", ")); \(tied)"
    }
}

extension RunComparison {
    /// A line for each metric of single videos.
    package func extremes(of pair: Pair) -> [(metric: MetricInfo, text: String)] {
        run.content.metrics.compactMap { metric in
            finding(of: pair, in: metric)?.extremes.map { (metric, $0.text(in: metric)) }
        }
    }
}
