import Foundation
import Statistics
import Testing

@Suite("Sequential tests")
struct SequentialTestTests {
    private func pairs(_ differences: [Double], baseline: Double = 0.9) -> [SequentialTest.Pair?] {
        differences.map { SequentialTest.Pair(value: baseline + $0, baseline: baseline) }
    }

    /// 0.8·1.4995⁸ + 0.1·1.2⁸ + 0.06·1.075⁸ + 0.04·1.025⁸ = 21.0342
    @Test func wealthHasItsKnownValue() {
        let bets = BettingInterval([Double](repeating: 0.5, count: 8)[...], bound: 1, significance: 0.05)
        #expect(abs(bets.pValue - 2 / 21.0342) < 1e-6)
    }

    @Test func theIntervalExcludesZeroExactlyWhenThePValueIsSmall() {
        var random = SplitMix64(seed: 1)
        var significant = 0
        for count in 1...120 {
            let values = (0..<count).map { _ in Double.random(in: -0.4...0.6, using: &random) }
            let bets = BettingInterval(values[...], bound: 1, significance: 0.05)
            #expect((bets.lower > 0 || bets.upper < 0) == (bets.pValue < 0.05))
            #expect(bets.isAbove(bets.lower - 1e-9))
            #expect(!bets.isAbove(bets.lower + 1e-9))
            if bets.pValue < 0.05 { significant += 1 }
        }
        #expect((20...100).contains(significant))
    }

    @Test func sampleCountsArePlanned() {
        #expect(
            SequentialTest.sampleCounts(upTo: 130) == [8, 16, 24, 32, 40, 48, 56, 64, 80, 96, 112, 128, 130])
        #expect(SequentialTest.sampleCounts(upTo: 512).suffix(5) == [256, 320, 384, 448, 512])
        #expect(SequentialTest.sampleCounts(upTo: 3) == [3])
    }

    /// A tenth of the range multiplies the wealth by about 1.1 for each sample, and 0.8·1.1⁴² first exceeds 40.
    @Test func aLargeDifferenceIsDecidedByTheRangeAlone() throws {
        var test = SequentialTest(range: 1)
        let samples = pairs([Double](repeating: -0.1, count: 500))
        #expect(test.outcome(of: samples)?.position == 48)
        #expect(test.outcome(of: samples)?.verdict == .worse)
        test.goal = .lower
        test.comparisons = 10
        #expect(test.outcome(of: samples)?.position == 80)
        #expect(test.outcome(of: samples)?.verdict == .better)
    }

    @Test func smallDifferencesAndOpenRangesWaitForTheEstimatedBound() throws {
        let tiny = pairs((0..<600).map { $0.isMultiple(of: 2) ? 0.001 : -0.001 })
        #expect(SequentialTest(range: 1).outcome(of: tiny)?.position == 256)
        #expect(SequentialTest(range: 1).outcome(of: tiny)?.verdict == .equivalent)
        let large = pairs([Double](repeating: 5, count: 600))
        #expect(SequentialTest(range: nil).outcome(of: large)?.position == 256)
        let early = try #require(SequentialTest(range: nil).outcome(of: Array(large.prefix(255))))
        #expect(early.verdict == .notEnoughData)
        #expect(early.interval == nil)
    }

    @Test func equalRatesDoNotShrinkTheirBound() {
        var test = SequentialTest(range: 1)
        let equal = pairs([Double](repeating: 0, count: 2048), baseline: 0.5)
        #expect(test.outcome(of: equal)?.position == 256)
        test.isRate = true
        #expect(test.outcome(of: equal)?.position == 896)
    }

    @Test func samplesWithoutScoresAreSkipped() throws {
        let samples = pairs([Double](repeating: -0.1, count: 200)).enumerated().map {
            $0.isMultiple(of: 2) ? $1 : nil
        }
        let outcome = try #require(SequentialTest(range: 1).outcome(of: samples))
        #expect(outcome.position == 96)
        #expect(outcome.pairs == 48)
        #expect(SequentialTest(range: 1).outcome(of: [nil, nil]) == nil)
    }

    /// Most differences are slightly positive, and two in a hundred large losses cancel them. A t test at the same sample
    /// counts names a false winner in more than half of these runs.
    @Test(arguments: [0.0, -0.0091])
    func rareLargeDifferencesGiveFewFalseVerdicts(truth: Double) {
        var test = SequentialTest(range: 1)
        test.margin = truth == 0 ? .absolute(0) : .percent(1)
        var random = SplitMix64(seed: 7)
        let verdicts = (0..<400).map { _ in
            let differences = (0..<1024).map { _ in truth + (random.index(below: 50) == 0 ? -0.245 : 0.005) }
            return test.outcome(of: pairs(differences))?.verdict
        }
        let wrong = verdicts.count { $0 == .better || $0 == .equivalent || ($0 == .worse && truth == 0) }
        #expect(wrong <= 20)
    }
}
