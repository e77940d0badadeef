/// Bootstrap interval of a mean over clustered values, such as several videos of one sample.
///
/// Whole clusters are drawn with replacement, so values of one cluster may depend on each other. With m the mean, s its
/// standard error over S clusters, and T = (m* − m)/s* the same two of a resample:
///
///     [m − s·max(t, upper quantile of T),  m + s·max(t, −lower quantile of T)]
///
/// t is Student's quantile for S − 1 degrees of freedom. The resamples thus lengthen the side of a long tail, and never
/// shorten the other: a small sample often lacks the rare values that would show it. The same clusters in the same
/// order give the same interval: the resamples come from `SplitMix64`.
///
/// Source: Efron and Tibshirani (1993), An Introduction to the Bootstrap, section 12.5 (bootstrap-t). Differs: never
/// narrower than Student's interval, and resamples lengthen a side at most to the span of the clusters' means.
package struct ClusterBootstrap: Sendable {
    /// Number of resamples.
    package var resamples: Int
    /// Confidence level, such as 0.95.
    package var level: Double
    package var seed: UInt64

    package init(resamples: Int = 10_000, level: Double = 0.95, seed: UInt64 = 0) {
        precondition(resamples > 0, "at least one resample")
        precondition(level > 0 && level < 1, "a level lies between 0 and 1")
        self.resamples = resamples
        self.level = level
        self.seed = seed
    }

    /// Resamples of fewer clusters take too few different values to have useful quantiles.
    private static let fewestResampledClusters = 5

    /// Interval of the mean over all values; nil if fewer than two clusters have values.
    ///
    /// Cost: resamples × clusters additions.
    package func interval(ofMean clusters: [[Double]]) -> Interval? {
        guard let mean = ClusteredMean(clusters) else { return nil }
        let reach = reach(of: mean, degreesOfFreedom: mean.degreesOfFreedom)
        let student = StudentT.quantile(tail: (1 - level) / 2, degreesOfFreedom: mean.degreesOfFreedom)
        // Resamples that miss the only outlier have almost no variance, which makes their T arbitrarily large.
        let longest = max(student * mean.standardError, mean.span)
        return Interval(
            lower: mean.value - min(longest, reach.below * mean.standardError),
            upper: mean.value + min(longest, reach.above * mean.standardError), level: level)
    }

    /// Interval of the mean of paired differences. It excludes zero exactly if their test is significant.
    ///
    /// Near the significance level, the interval of the mean and the exact test can disagree. The end towards zero is
    /// then that of Student's interval with the standard error that the p value implies (Altman and Bland, 2011).
    ///
    /// - Parameter pValue: of ``PairedPermutationTest`` on the same differences, before any correction.
    /// - Parameter areOfRates: whether the scores are successes or shares of them. Few pairs of those differ, often none,
    ///   so one win is added for each side (Bonett and Price, 2012).
    package func interval(
        ofDifferences clusters: [[Double]], pValue: Double, areOfRates: Bool = false
    ) -> Interval? {
        guard let mean = ClusteredMean(clusters),
            var interval = areOfRates ? interval(ofRates: clusters) : interval(ofMean: clusters)
        else { return nil }
        let excludesZero = interval.lower > 0 || interval.upper < 0
        guard excludesZero != (pValue < 1 - level) else { return interval }
        let freedom = mean.degreesOfFreedom
        let critical = StudentT.quantile(tail: (1 - level) / 2, degreesOfFreedom: freedom)
        // Differences in the last bits can leave a p value of 1, which implies no standard error.
        let observed = StudentT.quantile(tail: min(pValue, 0.5) / 2, degreesOfFreedom: freedom)
        let end = mean.value * (1 - critical / observed)
        if mean.value > 0 { interval.lower = end } else { interval.upper = end }
        return interval
    }

    private func interval(ofRates differences: [[Double]]) -> Interval? {
        guard let mean = ClusteredMean(differences + [[1], [-1]]) else { return nil }
        let half =
            mean.standardError
            * StudentT.quantile(tail: (1 - level) / 2, degreesOfFreedom: mean.degreesOfFreedom)
        return Interval(lower: max(-1, mean.value - half), upper: min(1, mean.value + half), level: level)
    }

    /// How far an interval reaches to either side, in standard errors.
    struct Reach {
        var below: Double
        var above: Double
    }

    func reach(of mean: ClusteredMean, degreesOfFreedom: Double) -> Reach {
        let tail = (1 - level) / 2
        let student = StudentT.quantile(tail: tail, degreesOfFreedom: degreesOfFreedom)
        let isResampled = mean.clusters.count >= Self.fewestResampledClusters && mean.standardError > 0
        let statistics = isResampled ? resampledStatistics(mean).sorted() : []
        guard !statistics.isEmpty else { return Reach(below: student, above: student) }
        return Reach(
            below: max(student, Self.quantile(1 - tail, ofSorted: statistics)),
            above: max(student, -Self.quantile(tail, ofSorted: statistics)))
    }

    /// T of every resample whose clusters are not all equal.
    private func resampledStatistics(_ mean: ClusteredMean) -> [Double] {
        var random = SplitMix64(seed: seed)
        let clusters = mean.clusters
        let correction = Double(clusters.count) / Double(clusters.count - 1)
        let singles = clusters.allSatisfy { $0.count == 1 } ? clusters.map(\.deviation) : nil
        return (0..<resamples).compactMap { _ in
            let sums = singles.map { Resample(ofSingles: $0, &random) } ?? Resample(of: clusters, &random)
            let shift = sums.deviations / sums.counts
            let squares: Double =
                sums.squaredDeviations - 2 * shift * sums.products + shift * shift * sums.squaredCounts
            let error = (correction * max(0, squares)).squareRoot() / sums.counts
            return error > 1e-6 * mean.standardError ? shift / error : nil
        }
    }

    private static func quantile(_ p: Double, ofSorted values: [Double]) -> Double {
        let position = min(max(p, 0), 1) * Double(values.count - 1)
        let lower = Int(position)
        guard lower + 1 < values.count else { return values[values.count - 1] }
        let fraction = position - Double(lower)
        return values[lower] + (values[lower + 1] - values[lower]) * fraction
    }
}

/// Sums over clusters that are drawn with replacement.
private struct Resample {
    var deviations = 0.0
    var counts = 0.0
    var squaredDeviations = 0.0
    var products = 0.0
    var squaredCounts = 0.0

    init(of clusters: [ClusteredMean.Cluster], _ random: inout SplitMix64) {
        for _ in clusters.indices {
            let drawn = clusters[random.index(below: clusters.count)]
            deviations += drawn.deviation
            counts += drawn.count
            squaredDeviations += drawn.deviation * drawn.deviation
            products += drawn.deviation * drawn.count
            squaredCounts += drawn.count * drawn.count
        }
    }

    /// The same bits for clusters of one value each, as in every run with one seed. Three of the sums need no loop then.
    init(ofSingles singles: [Double], _ random: inout SplitMix64) {
        // A local copy stays in a register.
        var generator = random
        for _ in singles.indices {
            let drawn = singles[generator.index(below: singles.count)]
            deviations += drawn
            squaredDeviations += drawn * drawn
        }
        random = generator
        counts = Double(singles.count)
        products = deviations
        squaredCounts = counts
    }
}

/// The mean over all values of several clusters, with its standard error.
///
///     s = √(S/(S − 1)·Σ_clusters (Σ (x − m))²)/N
///
/// With one value in each cluster, that is the standard deviation over √N.
package struct ClusteredMean: Sendable {
    struct Cluster: Sendable {
        /// Σ (x − m)
        var deviation: Double
        var count: Double
    }

    package let value: Double
    package let standardError: Double
    let clusters: [Cluster]

    var degreesOfFreedom: Double { Double(clusters.count - 1) }

    /// The distance between the lowest and the highest mean of a cluster.
    var span: Double {
        let means = clusters.map { $0.deviation / $0.count }
        return (means.max() ?? 0) - (means.min() ?? 0)
    }

    /// Returns nil if fewer than two clusters have values.
    package init?(_ groups: [[Double]]) {
        let filled = groups.filter { !$0.isEmpty }
        guard filled.count > 1 else { return nil }
        let count = Double(filled.reduce(0) { $0 + $1.count })
        let mean = filled.joined().reduce(0, +) / count
        let clusters = filled.map { values in
            Cluster(deviation: values.reduce(0) { $0 + ($1 - mean) }, count: Double(values.count))
        }
        let squares = clusters.reduce(0) { $0 + $1.deviation * $1.deviation }
        let size = Double(filled.count)
        value = mean
        standardError = (size / (size - 1) * squares).squareRoot() / count
        self.clusters = clusters
    }
}

/// Summary statistics of a list of numbers, computed in Double and in the given order.
public struct Summary: Sendable, Codable, Equatable {
    public var count: Int
    public var mean: Double
    /// Sample standard deviation (n − 1); nil for a single value.
    public var standardDeviation: Double?
    public var minimum: Double
    public var maximum: Double

    private enum CodingKeys: String, CodingKey { case count, mean, standardDeviation, minimum, maximum }

    /// Returns nil for an empty list. The mean is computed first, then the squared distances to it.
    package init?(_ values: [Double]) {
        guard let minimum = values.min(), let maximum = values.max() else { return nil }
        let mean = values.reduce(0, +) / Double(values.count)
        let squares = values.reduce(0) { $0 + ($1 - mean) * ($1 - mean) }
        (count, self.mean, self.minimum, self.maximum) = (values.count, mean, minimum, maximum)
        standardDeviation = values.count > 1 ? (squares / Double(values.count - 1)).squareRoot() : nil
    }
}

/// Splits variance into the part between samples and the part within samples, such as between seeds.
///
/// A one-way random-effects analysis of variance. With k samples of nᵢ values each, N values in all:
///
///     MS_between = Σ nᵢ(ȳᵢ − ȳ)²/(k − 1),  MS_within = ΣΣ(yᵢⱼ − ȳᵢ)²/(N − k)
///     σ²_within = MS_within,  σ²_between = max(0, (MS_between − MS_within)/n₀),  n₀ = (N − Σnᵢ²/N)/(k − 1)
///
/// Source: Searle, Casella and McCulloch (1992), Variance Components, section 3.6 (unequal numbers).
package struct VarianceSplit: Sendable, Codable, Equatable {
    package var samples: Int
    package var values: Int
    package var betweenSamples: Double
    package var withinSamples: Double

    private enum CodingKeys: String, CodingKey { case samples, values, betweenSamples, withinSamples }

    /// Share of the total variance that is due to differences between samples (the intraclass correlation); nil if all
    /// values are equal.
    package var sampleShare: Double? {
        let total = betweenSamples + withinSamples
        return total > 0 ? betweenSamples / total : nil
    }

    /// Standard deviation of the mean over all samples between repetitions with one value per sample, such as new
    /// seeds.
    package var meanDeviation: Double { (withinSamples / Double(samples)).squareRoot() }

    /// - Parameter groups: the values of each sample.
    /// - Returns: nil with fewer than two samples, or if no sample has two values.
    package init?(_ groups: [[Double]]) {
        let groups = groups.filter { !$0.isEmpty }
        let count = groups.reduce(0) { $0 + $1.count }
        guard groups.count > 1, count > groups.count else { return nil }
        let means = groups.map { $0.reduce(0, +) / Double($0.count) }
        let mean = groups.joined().reduce(0, +) / Double(count)
        var (between, within) = (0.0, 0.0)
        for (group, own) in zip(groups, means) {
            between += Double(group.count) * (own - mean) * (own - mean)
            for value in group { within += (value - own) * (value - own) }
        }
        let freedom = Double(groups.count - 1)
        let betweenSquare = between / freedom
        withinSamples = within / Double(count - groups.count)
        let squares = groups.reduce(0.0) { $0 + Double($1.count * $1.count) }
        let size = (Double(count) - squares / Double(count)) / freedom
        betweenSamples = max(0, (betweenSquare - withinSamples) / size)
        (samples, values) = (groups.count, count)
    }
}
