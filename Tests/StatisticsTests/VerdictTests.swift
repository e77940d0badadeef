import Statistics
import Testing

@Suite struct VerdictTests {
    private func verdict(
        _ lower: Double, _ upper: Double, _ test: Verdict.Test, goal: Verdict.Goal = .higher,
        margin: EquivalenceMargin = .absolute(1), baseline: Double = 50
    ) -> Verdict {
        Verdict(
            difference: (lower + upper) / 2, interval: Interval(lower: lower, upper: upper, level: 0.95),
            test: test, goal: goal, margin: margin, baseline: baseline)
    }

    @Test func theDirectionDecidesBetweenBetterAndWorse() {
        #expect(verdict(2, 4, .significant) == .better)
        #expect(verdict(-4, -2, .significant) == .worse)
        #expect(verdict(2, 4, .significant, goal: .lower) == .worse)
        #expect(verdict(-4, -2, .significant, goal: .lower) == .better)
        #expect(verdict(2, 4, .significant, goal: .neither) == .higher)
        #expect(verdict(-4, -2, .significant, goal: .neither) == .lower)
    }

    @Test func equivalenceNeedsTheWholeIntervalWithinTheMargin() {
        #expect(verdict(-0.9, 0.9, .notSignificant) == .equivalent)
        #expect(verdict(0.1, 0.9, .significant) == .equivalent)
        #expect(verdict(-1.1, 0.9, .notSignificant) == .notEnoughData)
        #expect(verdict(-0.9, 1.1, .notSignificant) == .notEnoughData)
        #expect(verdict(-1.1, -0.1, .significant) == .worse)
    }

    @Test func aRelativeMarginIsAPercentageOfTheBaseline() {
        #expect(verdict(-0.9, 0.9, .notSignificant, margin: .percent(2)) == .equivalent)
        #expect(verdict(-0.9, 0.9, .notSignificant, margin: .percent(2), baseline: -50) == .equivalent)
        #expect(verdict(-0.9, 0.9, .notSignificant, margin: .percent(2), baseline: 40) == .notEnoughData)
    }

    @Test func withoutATestNothingIsDecided() {
        #expect(verdict(-0.1, 0.1, .notPossible) == .notEnoughData)
        #expect(verdict(20, 30, .notPossible) == .notEnoughData)
    }

    @Test func aDifferenceNeedsTheTestAndTheInterval() {
        #expect(verdict(2, 4, .notSignificant) == .notEnoughData)
        #expect(verdict(-1, 9, .significant) == .notEnoughData)
    }

    @Test func withoutAnIntervalNothingIsEquivalent() {
        func verdict(_ test: Verdict.Test) -> Verdict {
            Verdict(
                difference: -0.1, interval: nil, test: test, goal: .higher, margin: .absolute(1), baseline: 1)
        }
        #expect(verdict(.notSignificant) == .notEnoughData)
        #expect(verdict(.significant) == .worse)
    }

    @Test func marginsAreRead() {
        #expect(EquivalenceMargin("1.5 %") == .percent(1.5))
        #expect(EquivalenceMargin("0.5") == .absolute(0.5))
        #expect(EquivalenceMargin.percent(2).text == "2%")
        for text in ["", "%", "-1", "nan", "inf%", "1%%", "one"] { #expect(EquivalenceMargin(text) == nil) }
    }
}
