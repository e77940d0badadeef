import Statistics

/// The result of comparing a model with a baseline in one metric: the paired difference, its interval, its test and the
/// verdict.
///
/// An assessment is made in three steps:
/// 1. An initialiser measures the difference and runs one of the tests of `Test`.
/// 2. ``Evidence`` corrects the p value for the number of tests in the whole report.
/// 3. `decide()` derives the verdict. It runs again whenever the p value, the margin or the direction changes.
///
/// The margin is the largest difference that still counts as equivalent. A confound is a difference other than quality, such as
/// the frame rate, that could explain the result. A distribution metric, such as FVD, is biased in small sets, so an unbiased
/// substitute is tested in its place: the `kernel` test.
package struct Assessment: Sendable, Codable, Equatable {
    /// Where the interval and the p value come from.
    package enum Test: String, Sendable, Codable {
        case permutation, jackknife
        case drawnPermutation = "drawn_permutation"
        /// The test for runs that stop early. Its interval is corrected for multiple comparisons, too.
        case confidenceSequence = "confidence_sequence"
        /// The permutation test of all differences of a report together.
        case maxT = "max_t"
    }

    /// The unscaled means over the paired videos. For a distribution metric, they are the values of the two sets.
    package private(set) var mean: Double
    package private(set) var baselineMean: Double
    /// Model minus baseline.
    package private(set) var difference: Double
    /// Confidence interval of the difference, not corrected for multiple comparisons.
    package internal(set) var interval: Interval?
    /// Number of pairs of videos, or of blocks for distribution metrics.
    package private(set) var count = 0
    /// Number of samples behind the pairs; nil for distribution metrics.
    package private(set) var samples: Int?
    package private(set) var method = Test.permutation
    /// The two-sided p value, or nil if no test is valid for these data.
    package private(set) var pValue: Double?
    /// The p value after the correction for multiple tests.
    package private(set) var adjustedPValue: Double?
    /// Number of tests that the correction is over.
    package private(set) var tests = 1
    package private(set) var direction: Direction
    /// The equivalence margin, unscaled.
    package private(set) var margin = 0.0
    /// The reason why there is no valid test, or nil if there is one.
    package private(set) var notTested: Shortfall?
    package private(set) var verdict = Verdict.notEnoughData
    /// Whether a sequential test has met the rule for stopping. It is nil for other tests.
    package private(set) var isDecided: Bool?
    /// The substitute test for IS, and for a distance to paired reference videos. If it is set, the p value comes from it.
    package private(set) var kernel: KernelTest?
    /// The confounds that could change the metric, also if they cost no verdict; nil for none.
    package internal(set) var differences: [ConditionDifference]?

    /// The interval that is corrected over the whole report. If it is set, it decides about equivalence.
    private(set) var jointInterval: Interval?
    /// The size of the tested difference in multiples of its standard error; nil unless the report's joint test has it.
    private(set) var standardErrors: Double?
    /// True if both sides have the same videos, so that nothing was measured.
    package var isIdentical: Bool?
    /// Result files repeat the verdict and the margin under these names, which the manual teaches.
    private var pageVerdict: Verdict?
    private var pageMargin: Double?

    package var isTested: Bool { notTested == nil && adjustedPValue != nil }

    /// Whether a difference was shown, however small.
    package var isSignificant: Bool { verdict(margin: 0).isDifference }

    /// 1 if the model is significantly better, −1 if it is worse, otherwise 0. The margin plays no part. Higher counts as
    /// better where the metric has no direction.
    package var lead: Int {
        switch verdict(margin: 0) {
        case .better, .higher: 1
        case .worse, .lower: -1
        case .equivalent, .notEnoughData: 0
        }
    }

    /// The verdict as tables print it.
    package var words: String {
        guard isIdentical != true else { return "identical videos" }
        // The cause is not repeated here, because a note below the table names it.
        guard !isWithheld else { return "not tested" }
        let differencesSuffix =
            differences.map { " (differs in \(Phrase.list($0.map(\.kind.rawValue))))" } ?? ""
        guard notTested == nil else { return "not tested" + differencesSuffix }
        return (verdict == .notEnoughData ? "undecided" : verdict.words) + differencesSuffix
    }

    /// Whether the verdict is withheld because a confound can explain the result.
    package var isWithheld: Bool { notTested?.reason == .confounded }

    /// Returns this corrected test with a missing interval and p value filled in from the uncorrected test of the same
    /// difference.
    func completed(by uncorrected: Assessment?) -> Assessment {
        var test = self
        test.interval = interval ?? uncorrected?.interval
        if !isWithheld { test.pValue = pValue ?? uncorrected?.pValue }
        test.pageVerdict = verdict
        test.pageMargin = margin
        return test
    }

    /// A copy whose verdict is "higher" or "lower" instead of "better" or "worse". An interaction is neither good nor bad.
    var withoutDirection: Assessment {
        var other = self
        other.direction = .neither
        other.decide()
        return other
    }

    /// Removes the verdict because confounds of these kinds can explain it.
    mutating func withhold(because causes: [ConditionDifference.Kind]) {
        // The values of so small a set are not ranked anyway.
        guard notTested?.reason != .smallSet else { return }
        var reason = notTested?.reason == .fewSamples ? notTested : nil
        reason?.reason = .confounded
        reason?.causes = causes
        dropTest(reason ?? Shortfall(reason: .confounded, samples: samples ?? 0, causes: causes))
    }

    /// Discards the p values, and records why the difference is not tested.
    mutating func dropTest(_ reason: Shortfall) {
        notTested = reason
        pValue = nil
        adjustedPValue = nil
        kernel = nil
        if isDecided != nil { isDecided = false }
        decide()
    }

    /// Whether its interval, which is not corrected, suggests a difference or an equivalence that the verdict does not confirm.
    package var isUndecidedDespiteInterval: Bool {
        guard isTested, verdict == .notEnoughData, let interval else { return false }
        return interval.lower > 0 || interval.upper < 0 || max(-interval.lower, interval.upper) < margin
    }

    /// The comparison of the baseline against the model, with the same margin.
    package var reversed: Assessment {
        var other = self
        other.mean = baselineMean
        other.baselineMean = mean
        other.difference = 0 - difference  // Unlike negation, this does not turn 0 into −0.
        other.interval = interval?.negated
        other.jointInterval = jointInterval?.negated
        other.kernel = kernel?.reversed
        other.differences = differences?.map(\.reversed)
        other.decide()
        return other
    }

    /// The same difference, judged with another margin.
    func judged(with margin: EquivalenceMargin) -> Assessment {
        var other = self
        other.margin = margin.width(baseline: baselineMean)
        other.decide()
        return other
    }

    /// Whether a rise (1) or a fall (−1) beyond the margin is ruled out.
    package func excludesChange(withSign sign: Double) -> Bool {
        guard isTested, let interval = jointInterval ?? interval else { return false }
        return max(sign * interval.lower, sign * interval.upper) <= margin
    }

    /// The margin as a share of the baseline's value.
    var relativeMargin: Double { baselineMean == 0 ? 0 : margin / abs(baselineMean) }

    /// Recomputes the verdict. There is none if the kernel test contradicts the metric by more than the margin.
    private mutating func decide() {
        if let kernel, notTested == nil || notTested?.reason == .disagreement {
            let isContradicted = kernel.contradicts(difference) && !kernel.isWithin(relativeMargin)
            notTested = isContradicted ? Shortfall(reason: .disagreement, samples: kernel.samples) : nil
        }
        verdict = verdict(margin: margin)
        if pageVerdict != nil { pageVerdict = verdict }
    }

    /// The p value decides whether there is a difference, and the interval whether it is within the margin. An interval that must
    /// not be relied on is dropped first, which leaves the verdict to the test.
    private func verdict(margin: Double) -> Verdict {
        var test = Verdict.Test.notPossible
        if notTested == nil, let adjustedPValue {
            test = adjustedPValue < Comparison.level ? .significant : .notSignificant
        }
        var interval = interval
        if let jointInterval {
            let showsEquivalence = max(-jointInterval.lower, jointInterval.upper) <= margin
            interval = showsEquivalence ? jointInterval : nil
        }
        if let kernel {
            if test == .significant, kernel.contradicts(difference) { test = .notSignificant }
            // The metric's own interval has the bias that the kernel distance avoids. It serves only to show equivalence.
            let isSmall = interval.map { -margin <= $0.lower && $0.upper <= margin } ?? false
            let kernelShowsDifference = kernel.isSignificant && !kernel.isWithin(relativeMargin)
            if !isSmall || kernelShowsDifference { interval = nil }
        }
        return Verdict(
            difference: difference, interval: interval, test: test, goal: direction.goal,
            margin: .absolute(margin),
            baseline: baselineMean)
    }

    /// Applies Holm's correction to a family of tests, such as those of single categories, which `Evidence` does not cover.
    static func corrected(_ family: [Assessment]) -> [Assessment] {
        let pValues = family.filter { $0.method != .confidenceSequence }.compactMap(\.pValue)
        // A queue in the order of `family`, from which each test with a p value takes the next.
        var adjusted = Holm.adjusted(pValues)[...]
        let tests = max(1, adjusted.count)
        let needed = Shortfall.fewestSamples(tests: tests)
        return family.map { assessment in
            // A sequential test has to know its level in advance.
            guard assessment.method != .confidenceSequence else { return assessment }
            var result = assessment
            result.tests = tests
            result.adjustedPValue = assessment.pValue == nil ? nil : adjusted.popFirst()
            // A test with few samples can still pass a later step of the correction, after larger ones have passed.
            let isNotSignificant = result.adjustedPValue ?? 1 >= Comparison.level
            if let samples = result.samples, samples < needed, isNotSignificant {
                result.notTested = Shortfall(reason: .fewSamples, samples: samples, needed: needed)
            }
            result.decide()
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
        var bootstrap: ClusterBootstrap
        /// The part of the significance level that the test may use.
        var share = 1.0
        /// The width of the metric's range; nil if it has an open end.
        var range: Double?

        init(_ metric: MetricInfo, _ margins: Margins?, _ bootstrap: ClusterBootstrap) {
            direction = metric.direction
            isRate = metric.isRate == true
            margin = (margins ?? Margins()).margin(of: metric)
            self.bootstrap = bootstrap
            if let lower = metric.range?.lower, let upper = metric.range?.upper { range = upper - lower }
        }

        fileprivate func rule(of sequence: SampleSequence) -> SequentialTest {
            var test = SequentialTest(range: range)
            test.goal = direction.goal
            test.margin = margin
            test.isRate = isRate
            test.comparisons = sequence.comparisons
            test.share = share
            test.clearsMargin = sequence.clearsMargin
            return test
        }
    }

    /// Runs a sequential test, and keeps its state at the first sample count that decides. Every sample has the same weight.
    init?(_ clusters: [PairedScores.Cluster], in sequence: SampleSequence, _ method: Method) {
        let bySample = Dictionary(clusters.map { ($0.sample, $0) }) { first, _ in first }
        let ordered = sequence.order.map { bySample[$0] }
        guard let outcome = method.rule(of: sequence).outcome(of: ordered.map { $0?.means }) else {
            return nil
        }
        self.init(outcome, in: sequence, method)
        count = ordered.prefix(outcome.position).reduce(0) { $0 + ($1?.pairs.count ?? 0) }
    }

    /// Runs a sequential test of a kernel distance. A look is the distance after a certain number of samples.
    init?(
        _ looks: [SequentialKernelTest.Look], against others: [SequentialKernelTest.Look],
        in sequence: SampleSequence, _ method: Method
    ) {
        let test = SequentialKernelTest(method.rule(of: sequence), total: sequence.order.count)
        guard let outcome = test.outcome(of: looks, against: others) else { return nil }
        self.init(outcome, in: sequence, method)
        count = looks.first { $0.samples == outcome.position }?.distance.sizes.count ?? 0
    }

    private init(_ outcome: SequentialTest.Outcome, in sequence: SampleSequence, _ method: Method) {
        mean = outcome.mean
        baselineMean = outcome.baselineMean
        difference = outcome.mean - outcome.baselineMean
        direction = method.direction
        interval = outcome.interval
        samples = outcome.pairs
        self.method = .confidenceSequence
        pValue = outcome.pValue
        adjustedPValue = outcome.pValue.map { min(1, $0 * Double(sequence.comparisons) / method.share) }
        tests = sequence.comparisons
        margin = method.margin.width(baseline: outcome.baselineMean)
        verdict = outcome.verdict
        isDecided = outcome.isDecided
    }

    /// Runs a paired permutation test on a fixed number of samples. The seeds of a sample stay together.
    init?(_ clusters: [PairedScores.Cluster], _ method: Method) {
        let pairs = clusters.flatMap(\.pairs)
        guard !pairs.isEmpty else { return nil }
        let differences = clusters.differencesByGroup
        let outcome = PairedPermutationTest().outcome(ofDifferences: differences)
        mean = pairs.reduce(0) { $0 + $1.value } / Double(pairs.count)
        baselineMean = pairs.reduce(0) { $0 + $1.baseline } / Double(pairs.count)
        difference = outcome?.difference ?? mean - baselineMean
        direction = method.direction
        interval = outcome.flatMap {
            method.bootstrap.interval(
                ofDifferences: differences, pValue: $0.pValue, areOfRates: method.isRate)
        }?.clamped(difference: difference, width: method.range)
        count = pairs.count
        samples = clusters.count
        self.method = outcome?.isExact == false ? .drawnPermutation : .permutation
        pValue = outcome?.pValue
        margin = method.margin.width(baseline: baselineMean)
    }

    /// Compares two values of a distribution metric. Returns nil unless both have the same samples, seeds and reference.
    init?(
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
        // A block value is the metric without one block of videos. The jackknife estimates the error from how these vary.
        if set.blocks.count == other.blocks.count,
            let jackknife = PairedJackknife(zip(set.blocks, other.blocks).map { ($0, $1) })
        {
            difference = jackknife.difference
            interval = jackknife.interval(level: method.bootstrap.level).clamped(
                difference: difference, width: method.range)
            count = jackknife.blocks
            pValue = jackknife.pValue
            kernel = KernelTest(
                set.unpairedKernel, against: other.unpairedKernel, samples: samples,
                level: method.bootstrap.level)
        }

        // A test of per-sample scores, where both sets have them, replaces the kernel test above.
        if let scored = KernelTest(set.sampleScores, against: other.sampleScores, method) {
            kernel = scored
        } else if set.hasRelatedSamples || other.hasRelatedSamples, notTested?.reason != .smallSet {
            notTested = Shortfall(reason: .relatedSamples, samples: samples)
            // The jackknife takes related samples for independent ones, so its p values are far too small.
            kernel = nil
            pValue = nil
        }
        pValue = kernel?.pValue ?? pValue
        // The tested distance has no bias that could hide a difference.
        if kernel != nil, notTested?.reason == .noise { notTested = nil }
    }
}

// Tests that share the error rate of a whole report.
extension Assessment {
    /// Takes the result of one difference from the report's joint max-T test.
    ///
    /// - Parameter needed: the fewest independent samples for a verdict.
    init(_ outcome: MaxTTest.Outcome, samples: Int, needed: Int, tests: Int, _ method: Method) {
        self.tests = tests
        mean = outcome.mean
        baselineMean = outcome.baselineMean
        difference = mean - baselineMean
        direction = method.direction
        jointInterval = outcome.interval
        standardErrors = outcome.standardErrors
        count = outcome.rows.count
        self.samples = samples
        self.method = .maxT
        adjustedPValue = min(1, outcome.pValue / method.share)
        margin = method.margin.width(baseline: baselineMean)
        if outcome.clusters < needed {
            notTested = Shortfall(
                reason: .fewSamples, samples: outcome.clusters, needed: needed,
                countsGroups: outcome.clusters < samples)
        }
        decide()
    }

    /// Returns this comparison of a distribution metric with the verdict that its per-sample scores got in the joint test. The
    /// metric's own interval serves only to show equivalence.
    ///
    /// - Parameters:
    ///   - scored: the joint test of the scores.
    ///   - hasGroups: whether samples are related. The metric's interval ignores that, and is then too short.
    func tested(by kernel: KernelTest?, _ scored: Assessment, hasGroups: Bool) -> Assessment {
        var result = self
        result.kernel = kernel
        result.method = .maxT
        result.tests = scored.tests
        result.samples = scored.samples
        result.pValue = nil
        result.adjustedPValue = kernel?.pValue
        result.standardErrors = scored.standardErrors
        if notTested?.reason != .smallSet { result.notTested = scored.notTested }
        if hasGroups {
            result.interval = nil
            result.jointInterval = nil
        }
        result.decide()
        return result
    }

    /// Applies Bonferroni's correction to the test of a distribution metric, which may use `share` of the significance level.
    func limited(toShare share: Double, samples: Int) -> Assessment {
        var result = self
        result.samples = samples
        result.adjustedPValue = pValue.map { min(1, $0 / share) }
        if let interval, count > 1 {
            let level = Comparison.level * share
            let uncorrectedQuantile = StudentT.quantile(
                tail: (1 - interval.level) / 2, degreesOfFreedom: Double(count - 1))
            let correctedQuantile = StudentT.quantile(tail: level / 2, degreesOfFreedom: Double(count - 1))
            let halfWidth = (interval.upper - interval.lower) / 2 * correctedQuantile / uncorrectedQuantile
            result.jointInterval = Interval(
                lower: difference - halfWidth, upper: difference + halfWidth, level: 1 - level)
        }
        result.decide()
        return result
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
