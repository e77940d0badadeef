import Analysis
import AnalysisTestSupport
import Foundation
import Statistics
import Testing

@Suite("Intervals of grouped and of extreme scores")
struct SampleGroupTests {
    private let variants = [Variant(id: "old"), Variant(id: "new")]

    private func groups(samples: Int, size: Int) -> [String: String] {
        Dictionary(uniqueKeysWithValues: (0..<samples).map { ("s\($0)", "image \($0 % (samples / size))") })
    }

    /// Two equal models on 10 images with 8 prompts each. Scores of one image have a correlation of 0.5.
    @Test func aDistanceWithoutATestOfGroupsIsNeverSignificant() throws {
        var content = VerdictContent.make([Variant(id: "a"), Variant(id: "b")], samples: 64) { _, _, _ in 0.5
        }
        VerdictContent.addDistance(to: &content) { $0.id == "a" ? 10 : 20 }
        func comparison() throws -> Comparison {
            try #require(try Report(content).comparisons.all.first { $0.metric == "fid" })
        }
        #expect(try comparison().pValue < 0.01)

        content.sampleGroups = ["s0": "s0", "s1": "s0"]
        #expect(try comparison().notTested?.reason == .relatedSamples)
        #expect(try comparison().pValue == 1)
    }

    @Test(arguments: [true, false])
    func onlyGroupsGiveTheStatedCoverage(isGrouped: Bool) throws {
        var random = SplitMix64(seed: 3)
        func noise() -> Double { Double.random(in: -0.1...0.1, using: &random) }
        let draws = isGrouped ? 200 : 50
        var means = 0
        var differences = 0
        for _ in 0..<draws {
            let shared = (0..<20).map { _ in noise() }
            var content = VerdictContent.make(variants, samples: 80) { variant, _, sample in
                0.5 + shared[sample % 10 + (variant.id == "new" ? 10 : 0)] + noise()
            }
            if isGrouped { content.sampleGroups = groups(samples: 80, size: 8) }
            let report = try Report(content, bootstrap: ClusterBootstrap(resamples: 200))
            let mean = try #require(report.aggregates.group(variantID: "new", metric: "quality")?.interval)
            let difference = try #require(report.comparisons.all.first?.interval)
            if (mean.lower...mean.upper).contains(0.5) { means += 1 }
            if (difference.lower...difference.upper).contains(0) { differences += 1 }
        }
        let percentages = isGrouped ? 91...99 : 40...80
        #expect(percentages.contains(100 * means / draws))
        #expect(percentages.contains(100 * differences / draws))
    }

    @Test func theGroupsOfEitherRunCountAndChangeNoMeanOrCount() throws {
        var runs = variants.map { variant in
            VerdictContent.make([variant], samples: 24) { _, _, sample in
                variant.id == "old" ? 0.5 : sample % 6 == 0 ? 0.52 : 0.4
            }
        }
        func gate() throws -> RegressionGate {
            RegressionGate(try RunComparison(Report(runs[1]), with: Report(runs[0])))
        }
        #expect(try gate().outcome == .failed)

        runs[0].sampleGroups = groups(samples: 24, size: 4)
        #expect(try gate().outcome == .undecided)
        let assessment = try #require(try gate().checks[0].assessment)
        // Four of the 64 sign patterns of six groups are as extreme.
        #expect(assessment.pValue == 0.0625)
        #expect(assessment.samples == 24)
        #expect(abs(assessment.mean - 0.42) < 1e-12)

        let joined = try Report(#require(try ReportContent.joined(runs.reversed())))
        #expect(joined.comparisons.all.first?.pValue == 0.0625)
        #expect(joined.aggregates.group(variantID: "new", metric: "quality")?.samples == 24)
    }

    @Test func groupsThatShareASampleAreOne() {
        let images = ["a": "1", "b": "1", "c": "2", "d": "2", "e": "3"]
        let expected = ["a": "a", "b": "a", "c": "a", "d": "a"]
        #expect(RelatedSamples.groups([images, ["b": "3", "d": "3"]]) == expected)
    }

    @Test func oneOutlierLeavesAUsableInterval() throws {
        let scores = [99.193, 98.860, 99.365, 91.934, 99.219]
        let interval = try #require(ClusterBootstrap().interval(ofMean: scores.map { [$0] }))
        // Student's interval begins at 93.7.
        #expect((90...93.7).contains(interval.lower))
    }

    /// Student's interval covers 88 % here.
    @Test func fewSkewedScoresAreStillCovered() throws {
        var random = SplitMix64(seed: 4)
        let covered = try (0..<2000).count { _ in
            let scores = (0..<5).map { _ in [-log(1 - Double.random(in: 0..<1, using: &random))] }
            let interval = try #require(ClusterBootstrap(resamples: 300).interval(ofMean: scores))
            return (interval.lower...interval.upper).contains(1)
        }
        #expect((1830...1940).contains(covered))
    }

    @Test(arguments: [([0.0005, 0.001, 0.0002, 0.0008, 0.0004, 0.22], 0.26), ([0.1, 0.8], 1.0)])
    func aDifferenceStaysInTheRange(losses: [Double], bound: Double) throws {
        var metric = VerdictContent.metric("quality")
        metric.range = ValueRange(0...1)
        let content = VerdictContent.make(variants, metrics: [metric], samples: losses.count) {
            variant, _, sample in
            variant.id == "old" ? 0.9 : 0.9 - losses[sample]
        }
        let interval = try #require(try Report(content).comparisons.all.first?.interval)
        #expect(interval.lower >= -bound)
        #expect(interval.upper <= bound)
    }
}
