import Statistics

/// A paired difference with its interval, test and verdict. Marks, headlines, tables and `compare` all read this.
package struct Assessment: Sendable, Codable, Equatable {
    /// Where the interval and the p value come from.
    package enum Test: String, Sendable, Codable {
        case permutation, jackknife
        case drawnPermutation = "drawn_permutation"
        /// For runs that stop early. Its interval is corrected for multiple comparisons, too.
        case confidenceSequence = "confidence_sequence"
    }

    /// Means over the pairs, unscaled; for distribution metrics, the values of the sets.
    package private(set) var mean: Double
    package private(set) var baselineMean: Double
    /// Model minus baseline.
    package private(set) var difference: Double
    /// Confidence interval of the difference, not corrected for multiple comparisons.
    package private(set) var interval: Interval?
    /// Number of pairs of videos, or of blocks for distribution metrics.
    package private(set) var count = 0
    /// Number of samples behind the pairs; nil for distribution metrics.
    package private(set) var samples: Int?
    package private(set) var method = Test.permutation
    /// Two-sided; nil if no test holds for these data.
    package private(set) var pValue: Double?
    /// After Holm's correction; for a confidence sequence, Bonferroni's.
    package private(set) var adjustedPValue: Double?
    /// Number of tests that the correction is over.
    package private(set) var tests = 1
    package private(set) var direction: Direction
    /// The equivalence margin, unscaled.
    package private(set) var margin = 0.0
    /// Why no result of the test would have counted.
    package private(set) var notTested: Shortfall?
    package private(set) var verdict = Verdict.notEnoughData

    package var isTested: Bool { notTested == nil && adjustedPValue != nil }

    /// Whether a difference was shown, however small.
    package var isSignificant: Bool { verdict(margin: 0).isDifference }

    /// 1 if the model is significantly better, −1 if it is worse, otherwise 0. The margin plays no part. Higher counts as
    /// better where the metric has no direction.
    var lead: Int {
        switch verdict(margin: 0) {
        case .better, .higher: 1
        case .worse, .lower: -1
        case .equivalent, .notEnoughData: 0
        }
    }

    /// The verdict as tables print it.
    package var words: String { notTested == nil ? verdict.words : "not tested" }

    /// The baseline against the model, with the same margin.
    var reversed: Assessment {
        var other = self
        other.mean = baselineMean
        other.baselineMean = mean
        other.difference = 0 - difference
        other.interval = interval.map { Interval(lower: 0 - $0.upper, upper: 0 - $0.lower, level: $0.level) }
        other.verdict = other.verdict(margin: margin)
        return other
    }

    /// The same difference, judged with another margin.
    func judged(with margin: EquivalenceMargin) -> Assessment {
        var other = self
        other.margin = margin.width(baseline: baselineMean)
        other.verdict = verdict(margin: other.margin)
        return other
    }

    private func verdict(margin: Double) -> Verdict {
        var test = Verdict.Test.notPossible
        if notTested == nil, let adjustedPValue {
            test = adjustedPValue < Comparison.level ? .significant : .notSignificant
        }
        return Verdict(
            difference: difference, interval: interval, test: test, goal: direction.goal,
            margin: .absolute(margin),
            baseline: baselineMean)
    }

    /// Corrects the tests of one question as a family, and gives each its verdict.
    static func corrected(_ family: [Assessment]) -> [Assessment] {
        // A sequential test has to know its level in advance.
        guard !family.contains(where: { $0.method == .confidenceSequence }) else { return family }
        var adjusted = Holm.adjusted(family.compactMap(\.pValue))[...]
        let tests = max(1, adjusted.count)
        let needed = Shortfall.fewestSamples(tests: tests)
        return family.map { assessment in
            var result = assessment
            result.tests = tests
            result.adjustedPValue = assessment.pValue == nil ? nil : adjusted.popFirst()
            // A test with few samples can still pass a later step of the correction, after larger ones have passed.
            if let samples = result.samples, samples < needed, result.adjustedPValue ?? 1 >= Comparison.level
            {
                result.notTested = Shortfall(reason: .fewSamples, samples: samples, needed: needed)
            }
            result.verdict = result.verdict(margin: result.margin)
            return result
        }
    }
}

extension Assessment {
    /// How the differences of one metric are measured.
    struct Method {
        var direction: Direction
        var isRate: Bool
        var margin: EquivalenceMargin
        var test = PairedPermutationTest()
        var bootstrap: ClusterBootstrap
        /// The width of the metric's range; nil if it has an open end.
        var range: Double?
        /// Set for a run with a stopping rule. Its number of samples depends on the scores, which the other tests do not allow.
        var sequence: Sequence?

        init(_ metric: MetricInfo, _ margins: Margins?, _ bootstrap: ClusterBootstrap) {
            direction = metric.direction
            isRate = metric.isRate == true
            margin = (margins ?? Margins()).margin(of: metric)
            self.bootstrap = bootstrap
            if let lower = metric.range?.lower, let upper = metric.range?.upper { range = upper - lower }
        }
    }

    struct Sequence {
        /// Samples, in the order in which they were taken.
        var order: [String]
        /// The size of the family.
        var comparisons: Int
    }

    /// Measures a difference. It has a verdict once its family is ``corrected(_:)``.
    ///
    /// - Returns: nil if nothing can be paired.
    init?(_ source: MeanSource, against baseline: MeanSource, _ method: Method) {
        if let set = source.set, let other = baseline.set {
            guard method.sequence == nil else { return nil }
            self.init(set, against: other, samples: min(source.samples, baseline.samples), method)
        } else {
            self.init(PairedScores(source.scores, baseline.scores).clusters, method)
        }
    }

    /// From the scores of single videos. The seeds of a sample stay together.
    init?(_ clusters: [PairedScores.Cluster], _ method: Method) {
        if let sequence = method.sequence {
            self.init(clusters, in: sequence, method)
        } else {
            self.init(fixed: clusters, method)
        }
    }

    /// The state at the first test that gives a verdict. Every sample has the same weight.
    private init?(_ clusters: [PairedScores.Cluster], in sequence: Sequence, _ method: Method) {
        let bySample = Dictionary(clusters.map { ($0.sample, $0) }) { first, _ in first }
        let ordered = sequence.order.map { bySample[$0] }
        var test = SequentialTest(range: method.range)
        test.goal = method.direction.goal
        test.margin = method.margin
        test.isRate = method.isRate
        test.comparisons = sequence.comparisons
        guard let outcome = test.outcome(of: ordered.map { $0?.means }) else { return nil }
        mean = outcome.mean
        baselineMean = outcome.baselineMean
        difference = outcome.mean - outcome.baselineMean
        direction = method.direction
        interval = outcome.interval
        count = ordered.prefix(outcome.position).reduce(0) { $0 + ($1?.pairs.count ?? 0) }
        samples = outcome.pairs
        self.method = .confidenceSequence
        pValue = outcome.pValue
        adjustedPValue = outcome.pValue.map { min(1, $0 * Double(sequence.comparisons)) }
        tests = sequence.comparisons
        margin = method.margin.width(baseline: outcome.baselineMean)
        verdict = outcome.verdict
    }

    private init?(fixed clusters: [PairedScores.Cluster], _ method: Method) {
        let pairs = clusters.flatMap(\.pairs)
        guard !pairs.isEmpty else { return nil }
        let differences = clusters.map(\.differences)
        let outcome = method.test.outcome(ofDifferences: differences)
        mean = pairs.reduce(0) { $0 + $1.value } / Double(pairs.count)
        baselineMean = pairs.reduce(0) { $0 + $1.baseline } / Double(pairs.count)
        difference = outcome?.difference ?? mean - baselineMean
        direction = method.direction
        interval = outcome.flatMap {
            method.bootstrap.interval(
                ofDifferences: differences, pValue: $0.pValue, areOfRates: method.isRate)
        }
        count = pairs.count
        samples = clusters.count
        self.method = outcome?.isExact == false ? .drawnPermutation : .permutation
        pValue = outcome?.pValue
        margin = method.margin.width(baseline: baselineMean)
    }

    /// From the values of two sets. Only sets of the same samples, seeds and reference can be paired.
    private init?(
        _ set: ReportContent.SetValue, against other: ReportContent.SetValue, samples: Int, _ method: Method
    ) {
        guard set.pairing != nil, set.pairing == other.pairing else { return nil }
        mean = set.value
        baselineMean = other.value
        difference = set.value - other.value
        direction = method.direction
        self.method = .jackknife
        margin = method.margin.width(baseline: other.value)
        notTested = Shortfall(sets: [set, other], samples: samples)
        guard set.blocks.count == other.blocks.count,
            let jackknife = PairedJackknife(zip(set.blocks, other.blocks).map { ($0, $1) })
        else { return }
        difference = jackknife.difference
        interval = jackknife.interval(level: method.bootstrap.level)
        count = jackknife.blocks
        pValue = jackknife.pValue
    }
}

extension Direction {
    fileprivate var goal: Verdict.Goal {
        switch self {
        case .higher: .higher
        case .lower: .lower
        case .neither: .neither
        }
    }
}

/// Why a difference was not tested.
package struct Shortfall: Sendable, Codable, Hashable {
    package enum Reason: String, Sendable, Codable {
        /// No outcome of the permutation test could be significant.
        case fewSamples = "too_few_samples"
        /// A distribution metric of so few samples says little about the distribution.
        case smallSet = "too_few_samples_for_distribution"
        /// The bias or the error of a distribution metric is more than half of its value.
        case noise = "mostly_noise"
    }

    package var reason: Reason
    package var samples: Int
    /// The fewest samples that allow a test; nil if that is unknown.
    package var needed: Int?

    /// Distribution metrics count samples, not frames or seeds: the frames and seeds of a sample share its first frame.
    package static let fewestSamplesOfSets: Int = StatisticsWarning.fewVectors

    /// The fewest samples with which one of so many tests can be significant.
    package static func fewestSamples(tests: Int) -> Int {
        // Beyond the reach of the exact test, the number of random draws is the limit, and more samples do not help.
        let test = PairedPermutationTest()
        return test.minimumClusters(level: Comparison.level, tests: tests) ?? test.exactLimit + 1
    }

    /// A clause such as `4 samples cannot show a significant difference; at least 8 are needed`.
    package var text: String {
        let count = CountText.text(samples, "sample")
        let advice = needed.map { "; at least \($0) are needed" } ?? ""
        return switch reason {
        case .fewSamples: "\(count) cannot show a significant difference\(advice)"
        case .smallSet: "\(count) \(samples == 1 ? "is" : "are") too few for a distribution metric\(advice)"
        case .noise: "the values are mostly noise with \(count)"
        }
    }
}

extension Shortfall {
    /// nil if the values of a distribution metric can be compared.
    init?(sets: [ReportContent.SetValue], samples: Int) {
        guard let videos = sets.map({ min($0.videos, $0.vectors) }).min() else { return nil }
        let samples = min(samples, videos)
        if samples < Self.fewestSamplesOfSets {
            self.init(reason: .smallSet, samples: samples, needed: Self.fewestSamplesOfSets)
        } else if sets.allSatisfy(\.isMostlyNoise) {
            // One such value alone may belong to a model close to the real videos, which can be told from worse ones.
            self.init(reason: .noise, samples: samples, needed: nil)
        } else {
            return nil
        }
    }
}

/// What a mean is made from: scores of single videos, or the value of a set.
struct MeanSource {
    var scores: [ReportContent.Score]
    var set: ReportContent.SetValue?
    /// Number of samples in the test set.
    var samples: Int
}

extension MeanSource {
    /// - Parameter scores: those of the system's scores that count.
    init(_ system: String, _ metric: String, _ content: ReportContent, scores: [ReportContent.Score]) {
        self.init(scores: scores, set: content.set(system, metric), samples: content.suite.samples)
    }
}
