import Statistics
import Testing

@Suite struct SequentialKernelTestTests {
    private func looks(shift: Double, _ random: inout SplitMix64) -> [SequentialKernelTest.Look] {
        let values = (0..<512).map { _ in 1 + shift + Double.random(in: -1...1, using: &random) }
        return SequentialKernelTest.sampleCounts(upTo: 512).map { count in
            let size = count / 16
            let blocks = (0..<16).map { values[$0 * size..<($0 + 1) * size].reduce(0, +) / Double(size) }
            return SequentialKernelTest.Look(
                samples: count, pairing: "\(count)", distance: BlockValues(meanOf: blocks))
        }
    }

    private func outcomes(shift: Double) -> [SequentialTest.Outcome] {
        var random = SplitMix64(seed: 3)
        var rule = SequentialTest(range: nil)
        rule.goal = .lower
        return (0..<400).compactMap { _ in
            SequentialKernelTest(rule, total: 512).outcome(
                of: looks(shift: shift, &random), against: looks(shift: 0, &random))
        }
    }

    @Test func testsAreAtEachDoubling() {
        #expect(SequentialKernelTest.sampleCounts(upTo: 600) == [64, 128, 256, 512, 600])
        #expect(SequentialKernelTest.sampleCounts(upTo: 64) == [64])
        #expect(SequentialKernelTest.sampleCounts(upTo: 49).isEmpty)
        #expect(
            Set(SequentialKernelTest.sampleCounts(upTo: 3000)).isSubset(
                of: SequentialTest.sampleCounts(upTo: 3000)))
    }

    @Test func repeatedTestsKeepTheErrorRate() {
        #expect(outcomes(shift: 0).count { $0.verdict.isDifference } <= 26)
    }

    @Test func aLargeDifferenceEndsAtTheFirstTest() {
        #expect(outcomes(shift: 1).allSatisfy { $0.verdict == .worse && $0.position == 64 })
    }
}
