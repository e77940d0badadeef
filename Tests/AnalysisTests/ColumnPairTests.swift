import Analysis
import AnalysisTestSupport
import Foundation
import Statistics
import Testing

@Suite("Which scores may be compared")
struct ColumnPairTests {
    private func run(
        _ name: String, metrics: Int = 1, samples: Int = 16,
        score: (Int, Int) -> Double = { 0.5 + 0.01 * Double($1) }
    )
        -> ReportContent
    {
        let all = (0..<metrics).map { VerdictContent.metric("m\($0)") }
        var content = VerdictContent.make([Variant(id: name)], metrics: all, samples: samples) {
            _, metric, sample in
            score(all.firstIndex(of: metric) ?? 0, sample)
        }
        content.provenance.reference = "\(name):1"
        return content
    }

    private func changed(_ content: ReportContent, in kind: ConditionDifference.Kind, to value: Int)
        -> ReportContent
    {
        var content = content
        switch kind {
        case .version: content.metrics[0].version = value
        case .weights: content.metrics[0].identity = "\(value)"
        default:
            for index in content.scores.indices {
                content.scores[index].conditions = ScoreConditions([kind: "\(10 * value)"])
            }
        }
        return content
    }

    private func gate(_ new: ReportContent, _ old: ReportContent, allowed: [String] = []) throws
        -> RegressionGate
    {
        RegressionGate(
            try RunComparison(Report(new), with: Report(old), allowed: Allowances(allowed)))
    }

    @Test(arguments: [
        ConditionDifference.Kind.version, .weights, .frames, .crop, .images, .prompts, .labels, .reference,
        .cut,
    ])
    func everyDifferenceInScoringIsNamedAndKeepsTheGateUndecided(_ kind: ConditionDifference.Kind) throws {
        let new = changed(run("new"), in: kind, to: 2)
        let old = changed(run("old"), in: kind, to: 3)
        let found = try gate(new, old)
        #expect(found.outcome == .undecided)
        if kind == .cut {
            #expect(try gate(new, old, allowed: ["all"]).outcome == .undecided)
            return
        }
        #expect(found.remarks.contains { $0.contains("--allow \(kind.rawValue)") })
        #expect(try gate(new, old, allowed: [kind.rawValue]).outcome == .passed)
        #expect(try gate(new, changed(run("old"), in: kind, to: 2)).outcome == .passed)
        guard ![.version, .weights].contains(kind) else {
            #expect(throws: ReportError.self) { try ReportContent.joined([new, old]) }
            return
        }
        // What is unknown counts as equal.
        #expect(try gate(new, run("old")).outcome == .passed)
        let joined = try Report(#require(try ReportContent.joined([new, old])))
        let differences = joined.grid.caveats().compactMap { caveat -> ConditionDifference.Kind? in
            if case .doubt(let doubt) = caveat.kind { doubt.kind } else { nil }
        }
        #expect(differences == [kind])
    }

    @Test(arguments: [3, 16]) func noMeanIsBestAgainstOtherReferenceClips(differing: Int) throws {
        var new = changed(run("new") { 0.7 + 0.01 * Double($1) }, in: .cut, to: 2)
        for index in 0..<differing { new.scores[index].conditions = ScoreConditions([.cut: "30"]) }
        let report = try Report(
            #require(try ReportContent.joined([new, changed(run("old"), in: .cut, to: 2)])))
        #expect(report.aggregates.isDisputed("new", in: report.content.metrics[0]))
    }

    @Test func videosAreComparedOnTheSamplesThatBothHave() throws {
        func content(_ name: String, _ files: [String]) -> ReportContent {
            var content = run(name)
            content.storedVideos[name] = files.enumerated().map {
                .init(sample: "s\($0)", contents: $1)
            }
            return content
        }
        let runs = [
            content("base", ["a", "b", "c"]), content("copy", ["a", "b"]), content("empty", []),
            content("other", ["a", "x"]),
        ]
        let joined = try #require(try ReportContent.joined(runs))
        #expect(joined.haveIdenticalVideos("copy", "base"))
        #expect(!joined.haveIdenticalVideos("other", "base"))
        #expect(!joined.haveIdenticalVideos("empty", "base"))
    }

    /// Without a correction, an equally good model fails in about 18 % of the runs with eight metrics.
    @Test func anEquallyGoodModelRarelyFailsInAnyOfEightMetrics() throws {
        var random = SplitMix64(seed: 0)
        let failures = try (0..<60).count { _ in
            let runs = try ["new", "old"].map { name in
                let content = run(name, metrics: 8, samples: 12) { _, _ in
                    Double.random(in: 0.4...0.6, using: &random)
                }
                return try Report(content, bootstrap: ClusterBootstrap(resamples: 100), isRanked: false)
            }
            return RegressionGate(try RunComparison(runs[0], with: runs[1])).outcome == .failed
        }
        #expect(failures <= 3)
    }

    @Test func failingIsCorrectedOverTestSets() throws {
        // Seven samples of one sign have p = 1/64.
        var worse = run("new", samples: 7) { 0.4 + 0.011 * Double($1) }
        #expect(try gate(worse, run("old", samples: 7)).outcome == .failed)
        worse.provenance.testSetCount = 4
        #expect(try gate(worse, run("old", samples: 7)).outcome == .undecided)
    }

    @Test func everyBuiltInMarginIsInTheUnitsOfTheTables() throws {
        var content = run("new") { 0.895 + 0.0001 * Double($1 % 3) }
        var old = run("old") { _, _ in 0.9 }
        for index in content.scores.indices {
            content.scores[index].metric = "temporal_flickering"
            old.scores[index].metric = "temporal_flickering"
        }
        content.metrics = [VerdictContent.metric("temporal_flickering")]
        old.metrics = content.metrics
        let automatic = try RunComparison(Report(content), with: Report(old))
        #expect(automatic.findings[0].margin == 0.004)
        #expect(automatic.findings[0].verdict == .worse)
    }

    /// - Parameter kernel: the distance without pairs of one sample.
    private func distribution(_ name: String, fid: Double, kernel: Double) -> ReportContent {
        var content = run(name, metrics: 0, samples: 64)
        VerdictContent.addDistance(to: &content) { _ in fid }
        let noise = { (block: Int) in 0.05 * sin(Double(block * name.count)) }
        content.setValues[0].blocks[0].without = (0..<8).map { fid + noise($0) }
        content.setValues[0].unpairedKernel = BlockValues(
            value: kernel, without: (0..<8).map { kernel + noise($0) }, sizes: Array(repeating: 8, count: 8))
        return content
    }

    @Test func theKernelDistanceDecidesAboutADistributionMetric() throws {
        let old = distribution("baseline", fid: 100, kernel: 5)
        func check(fid: Double, kernel: Double) throws -> RegressionGate.Check {
            try gate(distribution("new", fid: fid, kernel: kernel), old).checks[0]
        }
        #expect(try check(fid: 60, kernel: 2).assessment?.verdict == .better)
        #expect(try check(fid: 60, kernel: 2).outcome == .passed)
        #expect(try check(fid: 140, kernel: 9).outcome == .failed)
        // A model that copies its input image has a lower FID, but no lower kernel distance.
        #expect(try check(fid: 60, kernel: 9).assessment?.notTested?.reason == .disagreement)
        #expect(try check(fid: 60, kernel: 9).outcome == .undecided)
        #expect(try check(fid: 60, kernel: 5.1).assessment?.verdict == .notEnoughData)
        #expect(try check(fid: 60, kernel: 5.1).outcome == .undecided)
    }
}
