import Foundation
import Statistics
import Tensor
import Testing

@Suite struct DecisionRuleTests {
    @Test func aPValueCanBeSmallerThanOneInAllDraws() throws {
        let test = PairedPermutationTest()
        let oneSign = try #require(test.outcome(ofDifferences: (1...24).map { [Double($0)] }))
        #expect(abs(oneSign.pValue / pow(0.5, 23) - 1) < 1e-6)
        // Of 2²⁴ patterns of equal differences, 2 × 25 have at most one odd sign. The bound must not be below that.
        let oneOdd = try #require(test.outcome(ofDifferences: (0..<24).map { [$0 == 0 ? -1 : 1] }))
        #expect((50 / pow(2, 24)..<1 / 20_001).contains(oneOdd.pValue))
    }

    @Test func aLossWithinTheMarginDoesNotEndASequentialTest() throws {
        var test = SequentialTest(range: 1)
        test.margin = .absolute(0.16)
        let pairs = (0..<400).map {
            SequentialTest.Pair(value: 0.78 + 0.001 * sin(Double($0)), baseline: 0.9)
        }
        let outcome = try #require(test.outcome(of: pairs))
        #expect(outcome.isDecided && outcome.verdict == .equivalent)
        #expect(test.outcome(of: Array(pairs.prefix(64)))?.isDecided == false)
        test.clearsMargin = false
        #expect(test.outcome(of: pairs)?.verdict == .worse)
    }

    @Test func theUnpairedKernelDistanceLeavesOutEveryPairOfOneSample() throws {
        var random = SplitMix64(seed: 1)
        // Six samples with two seeds each, and a reference in the opposite order.
        let names = [(0..<12).map { "\($0 / 2)" }, (0..<6).reversed().map { "\($0)" }]
        let vectors = names.map {
            $0.map { _ in (0..<3).map { _ in Float.random(in: -1...1, using: &random) } }
        }
        func mean(_ one: Int, _ other: Int) -> Double {
            var kernels: [Double] = []
            for (name, first) in zip(names[one], vectors[one]) {
                for (otherName, second) in zip(names[other], vectors[other]) where otherName != name {
                    var product = 0.0
                    for (left, right) in zip(first, second) { product += Double(left) * Double(right) }
                    kernels.append(pow(product / 3 + 1, 3))
                }
            }
            return kernels.reduce(0, +) / Double(kernels.count)
        }
        let groups = names.map { SampleGroups($0) }
        let sides = (0..<2).map { side in
            UnpairedKernelDistance.Side(
                FeatureMatrix(
                    name: "", rows: names[side].count, columns: 3, values: vectors[side].flatMap(\.self)),
                units: names[side].indices.map { $0..<$0 + 1 }, groups: groups[side])
        }
        let blocks = try #require(SampleBlocks(groups[0], reference: groups[1]))
        let found = try #require(
            try UnpairedKernelDistance.values(sides[0], sides[1], kernel: .cubic, blocks: blocks))
        #expect(abs(found.value - (mean(0, 0) + mean(1, 1) - 2 * mean(0, 1))) < 1e-12)
    }
}
