import Statistics

/// The difference of two models in the kernel distance without pairs of videos of the same sample.
///
/// A video resembles its own reference video. In a small set, that lowers FVD, FID, KVD and KID, and more so for a model that
/// stays closer to its input image. This distance has the same expected value at every N.
package struct KernelTest: Sendable, Codable, Equatable {
    /// Model minus baseline; lower is better.
    package var difference: Double
    package var interval: Interval
    package var baseline: Double
    /// Two-sided, from a paired jackknife.
    package var pValue: Double
    package var samples: Int

    /// nil unless both models have the distance, over the same blocks.
    init?(_ model: BlockValues?, against other: BlockValues?, samples: Int, level: Double) {
        guard let model, let other, let jackknife = PairedJackknife([(model, other)]) else { return nil }
        difference = jackknife.difference
        interval = jackknife.interval(level: level)
        baseline = other.value
        pValue = jackknife.pValue
        self.samples = samples
    }

    var isSignificant: Bool { pValue < Comparison.level }

    var reversed: KernelTest {
        var other = self
        other.difference = 0 - difference
        other.interval = interval.negated
        other.baseline = baseline + difference
        return other
    }

    /// Whether it shows the opposite of a difference in the metric.
    func contradicts(_ other: Double) -> Bool { isSignificant && difference * other < 0 }

    /// - Parameter share: the margin, as a share of the baseline's distance.
    func isWithin(_ share: Double) -> Bool {
        max(-interval.lower, interval.upper) <= share * max(0, baseline)
    }

    func isNoWorse(than share: Double) -> Bool { interval.upper <= share * max(0, baseline) }
}

extension Interval {
    var negated: Interval { Interval(lower: 0 - upper, upper: 0 - lower, level: level) }
}
