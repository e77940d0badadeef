import Foundation
import Statistics

/// All pairwise comparisons of a report. Only systems with the same protocol and kind of weights are compared.
///
/// Scores of single videos are compared by permutation, values of sets by a jackknife of the difference. Ranked systems
/// are compared on the samples that their means are about, others on those that both have. Every metric is a question of
/// its own: p values are corrected over the pairs of systems in one metric.
public struct Comparisons: Sendable {
    /// Sorted by pair of systems, then by metric.
    public private(set) var all: [Comparison] = []
    /// Every row with each comparable row above it, real videos left out.
    private(set) var pairs: [(system: String, baseline: String)] = []
    private var byNames: [Comparison.Names: Comparison] = [:]
    /// Pairs of systems that are compared in one metric.
    private var pairsPerMetric = 1

    /// None, for a system that is alone.
    init() {}

    public init(_ content: ReportContent, test: PairedPermutationTest = PairedPermutationTest()) {
        self.init(content.metrics, in: nil, content, Aggregates(content), test)
    }

    /// - Parameter category: nil for all videos. Within a category, only ranked systems are compared.
    init(
        _ metrics: [MetricInfo], in category: String?, _ content: ReportContent, _ aggregates: Aggregates,
        _ test: PairedPermutationTest = PairedPermutationTest()
    ) {
        let rows = content.systems.filter { $0.isReal != true }
        pairs = rows.enumerated().flatMap { place, row in
            rows[..<place].filter { Mismatch.all($0, row).isEmpty }.map { (row.id, $0.id) }
        }
        for metric in metrics.map(\.id) {
            let ranked = aggregates.common[metric]?.systems ?? []
            // Systems that are not ranked make no difference to those that are: their tests are corrected apart.
            let families = Dictionary(grouping: pairs) {
                ranked.contains($0.system) && ranked.contains($0.baseline)
            }
            for (areRanked, family) in families where areRanked || category == nil {
                func source(_ id: String) -> MeanSource {
                    MeanSource(
                        scores: areRanked
                            ? aggregates.compared(id, metric, category: category)
                            : aggregates.all(id, metric),
                        set: content.set(id, metric))
                }
                let tests = family.compactMap { system, baseline in
                    source(system).test(
                        against: source(baseline), .init(metric: metric, system: system, baseline: baseline),
                        by: test)
                }
                for comparison in Comparison.corrected(tests) { byNames[comparison.names] = comparison }
                pairsPerMetric = max(pairsPerMetric, tests.count)
            }
        }
        all = pairs.flatMap { system, baseline in
            metrics.compactMap { comparison(system, with: baseline, in: $0.id) }
        }
    }

    /// The comparison of two systems in one metric, if any.
    public func comparison(_ system: String, with baseline: String, in metric: String) -> Comparison? {
        byNames[.init(metric: metric, system: system, baseline: baseline)]
    }

    /// The comparison of two rows, whichever comes first.
    func between(_ one: String, _ other: String, in metric: String) -> Comparison? {
        comparison(one, with: other, in: metric) ?? comparison(other, with: one, in: metric)
    }

    /// 1 where one system is significantly better than another, −1 where it is worse, 0 where neither is; nil without a
    /// test. Higher is better where the metric does not say.
    func verdict(_ one: String, _ other: String, in metric: MetricInfo) -> Int? {
        guard let test = between(one, other, in: metric.id) else { return nil }
        guard test.isSignificant, test.difference != 0 else { return 0 }
        let isHigher = (test.difference > 0) == (one == test.system)
        return isHigher == (metric.direction != .lower) ? 1 : -1
    }

    /// Fewest samples for which a difference could be significant among so many pairs.
    var fewestSamples: Int {
        (2...).first { pow(0.5, Double($0 - 1)) * Double(pairsPerMetric) < Comparison.level } ?? 2
    }
}

/// What a mean is made from: scores of single videos, or the value of a set.
private struct MeanSource {
    var scores: [ReportContent.Score]
    var set: ReportContent.SetValue?

    /// A comparison before its correction, with what p is at least, whatever the scores.
    typealias Test = (comparison: Comparison, smallestPValue: Double)

    /// Tests the difference from another mean; nil where nothing can be paired. The seeds of a sample stay together.
    func test(against other: MeanSource, _ names: Comparison.Names, by test: PairedPermutationTest) -> Test? {
        if let set, let value = other.set {
            return set.jackknife(against: value).map {
                (Comparison(names, $0.difference, count: $0.blocks, .jackknife, $0.pValue), 0)
            }
        }
        let differences = PairedScores(scores, other.scores).differences
        return test.outcome(ofDifferences: differences).map {
            (
                Comparison(names, $0.difference, count: $0.pairs, $0.method, $0.pValue),
                pow(0.5, Double($0.clusters - 1))
            )
        }
    }
}

extension PairedPermutationTest.Outcome {
    var method: Comparison.Method { isExact ? .permutation : .drawnPermutation }
}

/// The difference between two systems in one metric, on the same samples and seeds.
public struct Comparison: Sendable, Codable, Equatable {
    /// The test behind the p-value.
    public enum Method: String, Sendable, Codable {
        /// Sign permutation test of paired scores: exact, or with random permutations.
        case permutation, drawnPermutation = "drawn_permutation"
        /// Delete-block jackknife of the difference of two set values.
        case jackknife
    }

    /// Id of the metric.
    public var metric: String
    /// Id of the system.
    public var system: String
    /// Id of the system it is compared with.
    public var baseline: String
    /// System minus baseline, unscaled.
    public var difference: Double
    /// Number of pairs of videos, or of blocks for set values.
    public var count: Int
    public var method: Method
    /// Two-sided.
    public var pValue: Double
    /// The p-value after Holm's correction over all pairs of systems in this metric.
    public var adjustedPValue: Double
    /// Whether there are enough samples for a significant result.
    public var isDecidable: Bool

    private enum CodingKeys: String, CodingKey {
        case metric, system = "variant", baseline, difference, count, method, pValue, adjustedPValue,
            isDecidable
    }

    /// Significance level.
    public static let level = 0.05

    public var isSignificant: Bool { adjustedPValue < Self.level }

    struct Names: Hashable {
        var metric: String
        var system: String
        var baseline: String
    }

    var names: Names { Names(metric: metric, system: system, baseline: baseline) }

    fileprivate init(
        _ names: Names, _ difference: Double, count: Int, _ method: Method, _ pValue: Double
    ) {
        (metric, system, baseline) = (names.metric, names.system, names.baseline)
        (self.difference, self.count, self.method) = (difference, count, method)
        (self.pValue, adjustedPValue, isDecidable) = (pValue, pValue, true)
    }

    /// The tests of one question, corrected as one family.
    fileprivate static func corrected(_ tests: [MeanSource.Test]) -> [Comparison] {
        zip(tests, Holm.adjusted(tests.map(\.comparison.pValue))).map { test, adjusted in
            var comparison = test.comparison
            comparison.adjustedPValue = adjusted
            // Holm's first step multiplies by the size of the family; what fails it even at its smallest never passes.
            comparison.isDecidable =
                comparison.isSignificant || test.smallestPValue * Double(tests.count) < level
            return comparison
        }
    }
}

/// The scores of two systems in one metric, video by video.
struct PairedScores {
    /// Of one source sample: the system's value and the baseline's, for each pair.
    struct Cluster {
        var category: String
        var pairs: [(value: Double, baseline: Double)]

        var differences: [Double] { pairs.map { $0.value - $0.baseline } }
    }

    /// By sample, in the order of their names.
    private(set) var clusters: [Cluster] = []

    /// Videos of one sample belong together where their seeds agree. A video without a seed, which came finished, is
    /// held against every seed of the other side.
    init(_ scores: [ReportContent.Score], _ others: [ReportContent.Score]) {
        let baseline = Dictionary(grouping: others.sorted { $0.video < $1.video }) {
            [$0.video.sample, $0.video.category]
        }
        var last: String?
        for score in scores.sorted(by: { $0.video < $1.video }) {
            let video = score.video
            let candidates = baseline[[video.sample, video.category]] ?? []
            // A seed of its own goes before a video without one.
            let own = candidates.filter { $0.video.seed == video.seed }
            let found =
                own.isEmpty ? candidates.filter { video.seed == nil || $0.video.seed == nil } : own
            guard !found.isEmpty else { continue }
            if video.sample != last { clusters.append(Cluster(category: video.category, pairs: [])) }
            clusters[clusters.count - 1].pairs += found.map { (score.value ?? 0, $0.value ?? 0) }
            last = video.sample
        }
    }

    var differences: [[Double]] { clusters.map(\.differences) }
}

extension ReportContent.SetValue {
    /// Of the difference. Only sets of the same samples, seeds and reference have blocks that belong together; nil for
    /// others.
    func jackknife(against other: Self) -> PairedJackknife? {
        guard let pairing, pairing == other.pairing, let blocks = result.blocks,
            let others = other.result.blocks,
            blocks.count == others.count
        else { return nil }
        return PairedJackknife(zip(blocks, others).map { ($0, $1) })
    }

    /// Whether more than half of the value comes from the set being small, or its 95 % margin is more than half of it.
    var isMostlyNoise: Bool {
        let bias = result.biasCorrected.map { abs(result.value - $0) > abs(result.value) / 2 } ?? false
        return bias || 2 * (result.standardError ?? 0) > abs(result.value) / 2
    }
}
