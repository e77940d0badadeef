import Statistics

/// The test that gives a distribution metric its verdict. It compares the means of two models' `SampleScores`.
///
/// A video resembles its own reference video. In a small set, that lowers FVD, FID, KVD and KID, and more so for a model that
/// stays closer to its input image. The distances that are tested have the same expected value at every N.
package struct KernelTest: Sendable, Codable, Equatable {
    /// Model minus baseline, in the same direction as the metric.
    package var difference: Double
    package var interval: Interval
    package var baseline: Double
    /// The two-sided p value.
    package var pValue: Double
    package var samples: Int
    package var statistic: SampleScores.Statistic? = .kernelDistance

    /// Runs a permutation test on the groups of samples. Returns nil unless both models have scores.
    init?(_ model: SampleScores?, against other: SampleScores?, _ method: Assessment.Method) {
        guard let model, let other else { return nil }
        var method = method
        method.range = nil
        let paired = PairedScores(model.scores, other.scores, groups: model.groups)
        guard let test = Assessment(paired.clusters, method), let interval = test.interval,
            let pValue = test.pValue
        else { return nil }
        difference = test.difference
        self.interval = interval
        baseline = test.baselineMean
        self.pValue = pValue
        samples = paired.clusters.count
        statistic = model.statistic
    }

    /// Takes the result from the joint test of a report, whose interval and p value are corrected.
    init?(_ outcome: MaxTTest.Outcome, of statistic: SampleScores.Statistic, samples: Int, share: Double) {
        guard let interval = outcome.interval else { return nil }
        difference = outcome.mean - outcome.baselineMean
        self.interval = interval
        baseline = outcome.baselineMean
        pValue = min(1, outcome.pValue / share)
        self.samples = samples
        self.statistic = statistic
    }

    /// Runs a jackknife on the kernel distance that is stored with a value. This is the fallback if there are no scores, for
    /// example after the features were pruned.
    init?(_ model: BlockValues?, against other: BlockValues?, samples: Int, level: Double) {
        guard let model, let other, let jackknife = PairedJackknife([(model, other)]) else { return nil }
        difference = jackknife.difference
        interval = jackknife.interval(level: level)
        baseline = other.value
        pValue = jackknife.pValue
        self.samples = samples
    }

    var isSignificant: Bool { pValue < Comparison.level }

    /// The name of the tested statistic, such as `the energy distance`.
    package var name: String {
        switch statistic {
        case .energyDistance: "the energy distance"
        case .logInceptionScore: "the logarithm of IS with one split"
        case .kernelDistance, nil: "the kernel distance"
        }
    }

    var reversed: KernelTest {
        var other = self
        other.difference = 0 - difference
        other.interval = interval.negated
        other.baseline = baseline + difference
        return other
    }

    /// Whether it shows the opposite of a difference in the metric.
    func contradicts(_ other: Double) -> Bool { isSignificant && difference * other < 0 }

    /// The interval with the sign that makes losses positive.
    private var loss: Interval { statistic == .logInceptionScore ? interval.negated : interval }

    /// Converts a relative margin into the units of the statistic. A difference of logarithms is relative already.
    private func margin(_ share: Double) -> Double {
        statistic == .logInceptionScore ? share : share * max(0, baseline)
    }

    /// - Parameter share: the margin, as a share of the baseline's value.
    func isWithin(_ share: Double) -> Bool { max(-interval.lower, interval.upper) <= margin(share) }

    func isNoWorse(than share: Double) -> Bool { loss.upper <= margin(share) }

    var isSurelyWorse: Bool { loss.lower > 0 }
}

extension SampleScores {
    /// The values as scores of single videos. They have no seed, so each is paired with all seeds of its sample.
    var scores: [ReportContent.Score] {
        values.keys.sorted().map { sample in
            ReportContent.Score(
                video: .init(sample: sample, category: "", variantID: ""), metric: "", value: values[sample])
        }
    }
}

extension Interval {
    var negated: Interval { Interval(lower: 0 - upper, upper: 0 - lower, level: level) }
}
