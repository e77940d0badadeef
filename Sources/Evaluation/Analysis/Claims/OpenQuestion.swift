import Foundation
import Statistics

/// What the comparisons of one metric have shown although some are undecided, and what would decide them.
package struct OpenQuestion {
    package enum Differences: Equatable {
        /// Of a distribution metric, whose value and margin change with the number of samples.
        case sets
        case means
        /// Of means in which a few samples lose far more than the others change. They widen the interval so much that the samples
        /// for any difference would be far too many.
        case skewedMeans(losses: Int)
    }

    package let metric: MetricInfo
    /// Unscaled. No comparison has a larger difference in either direction; nil if some have no interval.
    package private(set) var bound: Double?
    /// The fewest samples behind an undecided comparison.
    package let samples: Int?
    /// An upper limit, which holds for any true difference. nil if it cannot be estimated, or if no test set could be that large.
    package private(set) var samplesNeeded: Int?
    /// The samples that would show the clearest of the undecided differences, if it is real. nil if none is clear enough to tell.
    package private(set) var samplesToConfirm: Int?

    /// - Parameters:
    ///   - tests: nil for a comparison that was not made.
    ///   - printed: the intervals of the same comparisons in the details. They are not corrected, but follow a long tail further.
    /// - Returns: nil if none is undecided.
    package init?(
        _ tests: [Assessment?], printed: [Interval], in metric: MetricInfo, of differences: Differences
    ) {
        let tested = tests.compactMap(\.self).filter(\.isTested)
        let undecided = tested.filter { $0.verdict == .notEnoughData }
        guard !undecided.isEmpty else { return nil }
        self.metric = metric
        samples = undecided.compactMap(\.samples).min()

        let intervals = tested.compactMap(\.correctedInterval)
        if intervals.count == tests.count {
            bound = (intervals + printed).map { max(-$0.lower, $0.upper) }.max()
        }
        switch differences {
        case .sets:
            samplesToConfirm = undecided.compactMap(\.samplesToConfirmSets).min()
        case .skewedMeans(let losses):
            samplesToConfirm = samples.flatMap { Self.samples(toRepeat: losses, among: $0) }
        case .means:
            // The spread of one sample says nothing about that of others.
            guard undecided.allSatisfy({ $0.dominantSample == nil }) else { return }
            let estimates = undecided.compactMap(\.samplesForAnyVerdict)
            if estimates.count == undecided.count { samplesNeeded = estimates.max() }
            samplesToConfirm = undecided.compactMap(\.samplesToConfirmMeans).filter {
                $0 < samplesNeeded ?? .max
            }
            .min()
        }
    }

    /// The test changes signs, so it takes about eleven large losses, whatever their size. An experiment that expects 15 has that many
    /// in over four of five cases. nil for fewer than three, whose rate is too uncertain.
    private static func samples(toRepeat losses: Int, among samples: Int) -> Int? {
        guard losses >= 3 else { return nil }
        let expectedLosses = 15.0
        return samples.multiplied(forAnotherExperimentBy: expectedLosses / Double(losses))
    }

    /// In the units of the tables. Rounding down would rule out more than the interval does.
    package var boundText: String? {
        guard let bound, bound > 0 else { return nil }
        let shown = bound * metric.scale
        return NumberFormat.fixed(shown.roundedUpToTwoDigits, decimals: 1 - Int(log10(shown).rounded(.down)))
    }
}

extension Assessment {
    /// The interval that holds together with all others of the report.
    package var correctedInterval: Interval? { method == .confidenceSequence ? interval : jointInterval }

    /// The number of samples at which the interval is as wide as the margin. It then excludes zero or lies within ±margin, so
    /// there is a verdict whatever the true difference is. nil for a sequential test.
    fileprivate var samplesForAnyVerdict: Int? { samples(toNarrow: jointInterval, toHalfWidth: margin / 2) }

    /// The number of samples that would show this difference in a distribution metric in about four of five experiments, if it is the
    /// true one. nil if it is within the margin, or if the tested statistic leans the other way.
    var samplesToConfirmSets: Int? {
        guard let kernel, method == .maxT, abs(difference) > margin, kernel.difference * difference > 0 else {
            return nil
        }
        return samples(toNarrow: kernel.interval, toHalfWidth: abs(kernel.difference) / Self.clarityForPower)
    }

    /// The same for means. An observed difference that looks promising is too large on average, so half its standard error is taken
    /// off. nil below two standard errors, where the estimate would be a matter of luck.
    fileprivate var samplesToConfirmMeans: Int? {
        guard let interval = jointInterval, let samples, samples > 1 else { return nil }
        let critical = StudentT.quantile(
            tail: (1 - interval.level) / 2, degreesOfFreedom: Double(samples - 1))
        let error = (interval.upper - interval.lower) / 2 / critical
        let likely = abs(difference) - error / 2
        guard abs(difference) >= 2 * error, likely > margin else { return nil }
        return self.samples(toNarrow: interval, toHalfWidth: likely / Self.clarityForPower)
    }

    /// Four of five take 0.84 standard errors more than the critical value, which is about 2.4: (2.4 + 0.84) / 2.4.
    private static let clarityForPower = 1.35

    private func samples(toNarrow interval: Interval?, toHalfWidth wanted: Double) -> Int? {
        guard isTested, let interval, let samples, samples > 1, wanted > 0 else { return nil }
        // Besides shrinking with 1/√N, the interval loses the allowance of Student's t for few samples.
        let tail = (1 - interval.level) / 2
        let allowance =
            StudentT.quantile(tail: tail, degreesOfFreedom: Double(samples - 1))
            / StudentT.quantile(tail: tail, degreesOfFreedom: 1000)
        let ratio = (interval.upper - interval.lower) / 2 / allowance / wanted
        return samples.multiplied(forAnotherExperimentBy: ratio * ratio)
    }
}

extension Int {
    /// A larger number of samples, rounded up; nil if no experiment may have that many.
    fileprivate func multiplied(forAnotherExperimentBy factor: Double) -> Int? {
        // Hardly more samples than were undecided are not worth another experiment.
        let needed = Double(self) * Swift.max(factor, 1.5)
        return needed < Double(Limits.videos) ? Int(needed.roundedUpToTwoDigits.rounded(.up)) : nil
    }
}

extension Double {
    /// For a positive number.
    fileprivate var roundedUpToTwoDigits: Double {
        let step = pow(10, log10(self).rounded(.down) - 1)
        return (self / step).rounded(.up) * step
    }
}
