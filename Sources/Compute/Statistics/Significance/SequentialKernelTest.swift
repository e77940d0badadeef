/// Compares two models in the ``UnpairedKernelDistance`` after 64, 128, 256, … samples, and ends at the first test that decides.
///
/// Each test is a paired jackknife. The level has Bonferroni's correction over all planned tests and comparisons.
package struct SequentialKernelTest: Sendable {
    /// The distance of one model on the first samples of the order.
    package struct Look: Sendable, Codable, Equatable {
        package var samples: Int
        /// Looks that agree in it have the same samples, blocks and reference videos.
        package var pairing: String
        package var distance: BlockValues

        private enum CodingKeys: String, CodingKey { case samples, pairing, distance }

        package init(samples: Int, pairing: String, distance: BlockValues) {
            self.samples = samples
            self.pairing = pairing
            self.distance = distance
        }
    }

    private static let firstCount = 64

    private let rule: SequentialTest
    private let plannedLooks: Int

    /// - Parameters:
    ///   - rule: the goal, the margin and the number of comparisons.
    ///   - total: the number of samples in the whole test set.
    package init(_ rule: SequentialTest, total: Int) {
        self.rule = rule
        plannedLooks = max(1, Self.sampleCounts(upTo: total).count)
    }

    /// The planned numbers of samples. They are among those of ``SequentialTest``. Too small a test set has none.
    package static func sampleCounts(upTo total: Int) -> [Int] {
        guard total >= StatisticsWarning.fewVectors else { return [] }
        return sequence(first: firstCount) { 2 * $0 }.prefix { $0 < total } + [total]
    }

    /// - Returns: the state at the test that decided, or at the last one that both models have; nil if there is none.
    package func outcome(of looks: [Look], against baseline: [Look]) -> SequentialTest.Outcome? {
        let level = 1 - SequentialTest.significance / (Double(plannedLooks) * rule.correction)
        var last: SequentialTest.Outcome?
        for look in looks {
            guard let other = baseline.first(where: { $0.pairing == look.pairing }),
                let jackknife = PairedJackknife([(look.distance, other.distance)])
            else { continue }
            var outcome = SequentialTest.Outcome(
                position: look.samples, pairs: look.samples, mean: look.distance.value,
                baselineMean: other.distance.value)
            let bounds = jackknife.interval(level: level)
            outcome.decide(
                Interval(lower: bounds.lower, upper: bounds.upper, level: 1 - SequentialTest.significance),
                pValue: min(1, jackknife.pValue * Double(plannedLooks)), by: rule)
            if outcome.isDecided { return outcome }
            last = outcome
        }
        return last
    }
}
