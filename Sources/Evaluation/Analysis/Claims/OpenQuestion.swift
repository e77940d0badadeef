import Foundation
import Statistics

/// A summary of the undecided comparisons of one metric: how large the differences can be, and how many samples would decide
/// them.
package struct OpenQuestion {
    package let metric: MetricInfo
    /// The largest unscaled difference, in either direction, that the intervals allow. It is nil if a comparison has no
    /// interval.
    package private(set) var bound: Double?
    /// The fewest samples behind an undecided comparison.
    package let samples: Int?
    /// The samples that would decide the clearest of the undecided differences, if it is real; nil if none is clear enough to tell.
    package let samplesNeeded: Int?

    /// - Parameters:
    ///   - tests: nil for a comparison that was not made.
    ///   - printed: the intervals of the same comparisons in the details. They are not corrected, but follow a long tail further.
    /// - Returns: nil if none is undecided.
    package init?(_ tests: [Assessment?], printed: [Interval], in metric: MetricInfo) {
        let tested = tests.compactMap(\.self).filter(\.isTested)
        let undecided = tested.filter { $0.verdict == .notEnoughData }
        guard !undecided.isEmpty else { return nil }
        self.metric = metric
        samples = undecided.compactMap(\.samples).min()
        samplesNeeded = undecided.compactMap(\.samplesToConfirm).min()

        let intervals = tested.compactMap(\.correctedInterval)
        if intervals.count == tests.count {
            bound = (intervals + printed).map { max(-$0.lower, $0.upper) }.max()
        }
    }

    /// The bound in the units of the tables. It is rounded up, because rounding down would rule out more than the interval
    /// does.
    package var boundText: String? {
        guard let bound, bound > 0 else { return nil }
        let shown = bound * metric.scale
        return NumberFormat.fixed(shown.roundedUpToTwoDigits, decimals: 1 - Int(log10(shown).rounded(.down)))
    }
}

extension Assessment {
    /// The interval that holds together with all others of the report.
    package var correctedInterval: Interval? { method == .confidenceSequence ? interval : jointInterval }

    /// The corrected interval, which contains zero unless the difference is significant.
    ///
    /// The permutation test decides that. The interval only approximates the test, so near zero its end follows the test.
    package var intervalOfVerdict: Interval? {
        guard let interval = correctedInterval else { return nil }
        var lower = interval.lower
        var upper = interval.upper
        if verdict == .notEnoughData {
            lower = min(lower, 0)
            upper = max(upper, 0)
        } else if verdict.isDifference, difference > 0 {
            lower = max(lower, 0)
        } else if verdict.isDifference {
            upper = min(upper, 0)
        }
        return Interval(lower: lower, upper: upper, level: interval.level)
    }

    /// The number of samples with which about four of five experiments would show this difference, if it is real.
    ///
    /// It is nil below two standard errors, where the estimate would be a matter of luck, and if the tested statistic of a
    /// distribution metric leans the other way than the metric.
    fileprivate var samplesToConfirm: Int? {
        guard let standardErrors, standardErrors >= 2, let samples,
            let level = (kernel?.interval ?? jointInterval)?.level,
            (kernel?.difference ?? difference) * difference > 0
        else { return nil }

        // A difference that looks promising is too large on average.
        let likelySize = standardErrors - 0.5
        // Four of five experiments pass a critical value that lies 0.84 standard errors below the truth.
        let critical = StudentT.quantile(
            tail: (1 - level) / 2 / Double(tests), degreesOfFreedom: Double(max(30, samples)))
        let growth = pow((critical + 0.84) / likelySize, 2)

        // Hardly more samples than were undecided are not worth another experiment.
        let needed = Double(samples) * max(growth, 1.5)
        return needed < Double(Limits.videos) ? Int(needed.roundedUpToTwoDigits.rounded(.up)) : nil
    }
}

extension Double {
    /// The number rounded up to two significant digits. It must be positive.
    fileprivate var roundedUpToTwoDigits: Double {
        let step = pow(10, log10(self).rounded(.down) - 1)
        return (self / step).rounded(.up) * step
    }
}
