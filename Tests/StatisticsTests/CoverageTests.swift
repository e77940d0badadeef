import Foundation
import Statistics
import Testing

extension SampleBlocks {
    /// Blocks of two sets in which every video is a sample of its own.
    init?(units: [[Range<Int>]]) {
        let groups = units.map { SampleGroups([String?](repeating: nil, count: $0.count)) }
        self.init(groups[0], reference: groups[1])
    }
}

/// Small, seeded versions of the simulation in Benchmarks/Performance/Calibration/README.md.
@Suite struct CoverageTests {
    private static func exponential(_ random: inout SplitMix64) -> Double {
        -log((Double(random.next() >> 11) + 0.5) * 0x1p-53)
    }

    /// Student's interval covers 91 % here, and a BCa bootstrap less.
    @Test func meansOfSkewedScoresAreCovered() throws {
        var random = SplitMix64(seed: 1)
        let covered = try (0..<1000).count { _ in
            let scores = (0..<16).map { _ in [Self.exponential(&random)] }
            let interval = try #require(ClusterBootstrap(resamples: 400).interval(ofMean: scores))
            return interval.lower <= 1 && interval.upper >= 1
        }
        #expect((930...980).contains(covered))
    }

    @Test(arguments: [3, 6, 9, 24], [false, true])
    func anIntervalExcludesZeroExactlyIfItsTestIsSignificant(samples: Int, areOfRates: Bool) throws {
        var random = SplitMix64(seed: 2)
        for _ in 0..<150 {
            let differences = (0..<samples).map { _ -> [Double] in
                let value = Self.exponential(&random) - 0.5
                return [areOfRates ? min(value.rounded(), 1) : value]
            }
            let outcome = try #require(PairedPermutationTest(draws: 500).outcome(ofDifferences: differences))
            let interval = try #require(
                ClusterBootstrap(resamples: 200).interval(
                    ofDifferences: differences, pValue: outcome.pValue, areOfRates: areOfRates))
            #expect((interval.lower > 0 || interval.upper < 0) == (outcome.pValue < 0.05))
            #expect((interval.lower...interval.upper).contains(outcome.difference))
        }
    }

    @Test func equalRatesAreNotKnownToBeEqual() throws {
        let differences = [[Double]](repeating: [0], count: 16)
        let interval = try #require(
            ClusterBootstrap().interval(ofDifferences: differences, pValue: 1, areOfRates: true))
        #expect(interval.upper > 0.15)
        #expect(interval.lower == -interval.upper)
    }

    @Test(arguments: [(1, 6), (3, 7), (10, 9)])
    func theFewestSamplesCanBeSignificant(tests: Int, expected: Int) throws {
        let test = PairedPermutationTest()
        #expect(PairedPermutationTest.minimumClusters(tests: tests) == expected)
        for samples in [expected - 1, expected] {
            let outcome = try #require(test.outcome(ofDifferences: Array(repeating: [1], count: samples)))
            #expect((outcome.pValue * Double(tests) < 0.05) == (samples == expected))
        }
    }

    @Test func theJackknifeOfAMeanIsItsStandardError() throws {
        let scores = (0..<17).map { Double($0 * $0 % 11) }
        let blocks = try #require(SampleBlocks(SampleGroups(scores.map { _ in nil })))
        let mean = try #require(ClusteredMean(scores.map { [$0] }))
        let values = try blocks.values(mean.value) { omitted in
            let kept = blocks.remaining(without: omitted).flatMap { blocks.videos[0][$0] }
            return kept.reduce(0) { $0 + scores[$1] } / Double(kept.count)
        }
        var value = SetValue(value: mean.value, videos: 17, vectors: 17)
        value.estimateError(from: values, over: blocks)
        #expect(abs(try #require(value.standardError) - mean.standardError) < 1e-12)
    }

    @Test func aSampleIsInTheSameBlockOfBothSets() throws {
        // Two seeds of every sample but the first, against real clips in another order.
        let generated = (2..<90).map { "sample \($0 / 2)" }
        let real = (0..<45).reversed().map { "sample \($0)" }
        let blocks = try #require(SampleBlocks(SampleGroups(generated), reference: SampleGroups(real)))
        for (ours, theirs) in zip(blocks.videos[0], blocks.videos[1]) {
            #expect(Set(ours.map { generated[$0] }) == Set(theirs.map { real[$0] }).subtracting(["sample 0"]))
        }
        #expect(blocks.videos[0].joined().sorted() == Array(generated.indices))
    }

    @Test(arguments: [4, 5, 7, 39, 59, 2048], [4, 6, 31, 100, 10_000])
    func blocksAreEqualAndLeaveTwoSamples(samples: Int, referenceSamples: Int) throws {
        let units = [samples, referenceSamples].map { (0..<$0).map { $0..<$0 + 1 } }
        let blocks = try #require(SampleBlocks(units: units))
        #expect((4...31).contains(blocks.count))
        for (videos, all) in zip(blocks.videos, units) {
            #expect(Set(videos.dropLast().map(\.count)).count == 1)
            #expect(all.count - 2 * videos[0].count >= 2)
        }
    }

    @Test func estimatesOfEarlierVersionsAreNotShown() throws {
        let stored = """
            {"value": 5905, "videos": 32, "vectors": 32, "standardError": 1323, "biasCorrected": -64, "limit": 5405,
             "limitError": 27, "points": [], "warnings": [], "blocks": [{"value": 1, "without": [1, 2], "sizes": [1, 1]}]}
            """
        let old = try JSONDecoder().decode(SetValue.self, from: Data(stored.utf8))
        let shown = old.withoutOutdatedEstimates(seeds: 2)
        #expect(shown.value == 5905)
        #expect(shown.interval() == nil)
        #expect([shown.biasCorrected, shown.limit, shown.limitError] == [nil, nil, nil])
        #expect(shown.missingError == .earlierVersion)
        #expect(shown.blocks == nil)
        #expect(old.withoutOutdatedEstimates(seeds: 1).blocks != nil)
    }
}
