/// Compares two models at planned numbers of samples, and ends at the first one whose interval lies within the margin, or
/// wholly beyond it on one side.
///
/// The interval is a ``BettingInterval``, which needs a bound on the differences. At first that is the width of the metric's
/// range, and the error rate holds for any distribution. Real differences are far smaller than that, and with this bound alone
/// a margin of 1 % could never be shown in fewer than 370 samples. So from ``samplesForEstimatedBound`` on, the bound is a
/// multiple of the largest difference so far. That can miss differences that are both larger and rarer than one in a hundred
/// samples; Benchmarks/Performance/Calibration/README.md has the measured error rates.
package struct SequentialTest: Sendable {
    /// The scores of one sample, each the mean over its seeds.
    package struct Pair: Sendable {
        package var value: Double
        package var baseline: Double

        package init(value: Double, baseline: Double) {
            self.value = value
            self.baseline = baseline
        }
    }

    /// The state at the test that decided, or at the last one.
    package struct Outcome: Sendable {
        /// How many samples of the order were taken, with or without scores.
        package var position: Int
        /// How many of them have scores.
        package var pairs: Int
        package var mean: Double
        package var baselineMean: Double
        /// nil, like the p value, while the differences have no bound.
        package var interval: Interval?
        /// Before the correction for the number of comparisons.
        package var pValue: Double?
        package var verdict = Verdict.notEnoughData
        /// A significant difference is not decided while it may still be within the margin.
        package var isDecided = false
    }

    package static let significance = 0.05
    package static let samplesForEstimatedBound = 256
    package static let boundFactor = 3.0

    package var goal = Verdict.Goal.higher
    package var margin = EquivalenceMargin.standard
    /// The width of the metric's range; nil if it has an open end.
    package var range: Double?
    /// A rate can jump by its whole range on any sample, so its bound is never estimated.
    package var isRate = false
    /// The number of comparisons that share the significance level (Bonferroni's correction).
    package var comparisons = 1
    /// The part of the significance level that these comparisons may use.
    package var share = 1.0
    /// If false, any significant difference ends the test, as in runs of earlier versions.
    package var clearsMargin = true

    package init(range: Double?) { self.range = range }

    /// The factor from a p value to the corrected one.
    var correction: Double { Double(comparisons) / share }

    /// The planned numbers of samples: every eighth up to 64, then four for each doubling, and the total.
    package static func sampleCounts(upTo total: Int) -> [Int] {
        var counts: [Int] = []
        var step = 8
        var count = step
        while count < total {
            counts.append(count)
            if count == 8 * step { step *= 2 }
            count += step
        }
        return total > 0 ? counts + [total] : []
    }

    /// - Parameter samples: in the order in which they are taken; nil for a sample that lacks a score.
    /// - Returns: nil without any pair of scores.
    package func outcome(of samples: [Pair?]) -> Outcome? {
        var totals = Totals()
        var last: Totals?
        for count in Self.sampleCounts(upTo: samples.count) {
            let before = totals.differences.count
            for pair in samples[totals.position..<count] { totals.add(pair) }
            guard totals.differences.count > before else { continue }
            last = totals
            guard mayDecide(totals) else { continue }
            let outcome = outcome(of: totals)
            if outcome.isDecided { return outcome }
        }
        return last.map(outcome)
    }

    private struct Totals {
        var position = 0
        var differences: [Double] = []
        var largest = 0.0
        private var sum = 0.0
        private var baselineSum = 0.0

        var mean: Double { sum / Double(differences.count) }
        var baselineMean: Double { baselineSum / Double(differences.count) }

        mutating func add(_ pair: Pair?) {
            position += 1
            guard let pair else { return }
            differences.append(pair.value - pair.baseline)
            largest = max(largest, abs(pair.value - pair.baseline))
            sum += pair.value
            baselineSum += pair.baseline
        }
    }

    private func bets(_ totals: Totals) -> BettingInterval? {
        let isEstimated = !isRate && totals.differences.count >= Self.samplesForEstimatedBound
        let bounds = [range, isEstimated ? Self.boundFactor * totals.largest : nil]
        return bounds.compactMap(\.self).min().map { bound in
            // Imported scores need not keep to their range.
            BettingInterval(
                totals.differences[...], bound: max(bound, totals.largest),
                significance: Self.significance / correction)
        }
    }

    /// Saves computing the ends of intervals that cannot give a verdict.
    private func mayDecide(_ totals: Totals) -> Bool {
        guard let bets = bets(totals) else { return false }
        let width = margin.width(baseline: totals.baselineMean)
        let limit = clearsMargin ? width : 0
        return totals.largest == 0 || bets.isAbove(limit) || bets.isBelow(-limit)
            || (bets.isAbove(-width) && bets.isBelow(width))
    }

    private func outcome(of totals: Totals) -> Outcome {
        var outcome = Outcome(
            position: totals.position, pairs: totals.differences.count, mean: totals.mean,
            baselineMean: totals.baselineMean)
        guard let bets = bets(totals) else { return outcome }
        outcome.decide(
            Interval(lower: bets.lower, upper: bets.upper, level: 1 - Self.significance), pValue: bets.pValue,
            by: self)
        return outcome
    }
}

extension SequentialTest.Outcome {
    /// - Parameter interval: of the difference, corrected for the repeated tests and the number of comparisons.
    mutating func decide(_ interval: Interval, pValue: Double, by test: SequentialTest) {
        self.interval = interval
        self.pValue = pValue
        let isSignificant = pValue * test.correction < SequentialTest.significance
        verdict = Verdict(
            difference: mean - baselineMean, interval: interval,
            test: isSignificant ? .significant : .notSignificant,
            goal: test.goal, margin: test.margin, baseline: baselineMean)
        let width = test.margin.width(baseline: baselineMean)
        let isBeyond = interval.lower > width || interval.upper < -width
        isDecided = verdict == .equivalent || verdict.isDifference && (isBeyond || !test.clearsMargin)
    }
}
