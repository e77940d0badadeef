import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import TestSupport
import Testing

/// One run with a model for each list of scores; nil is a video that failed.
private func report(_ models: KeyValuePairs<String, [Double?]>, direction: Direction = .higher) throws
    -> Report
{
    var content = SampleContent.small
    content.testSet = .init(
        id: "videos", version: "1", title: "Mine",
        categories: [.init(name: "all", samples: models[0].value.count)])
    content.variants = models.map { .init(id: $0.key, title: $0.key, seeds: [], weights: nil) }
    content.metrics = [SampleContent.metric("clipsim", "CLIPSIM", direction, weights: nil)]
    content.scores = models.flatMap { model, values in
        values.enumerated().map { sample, value in
            let video = ReportContent.VideoKey(
                sample: "s\(sample)", category: "all", variantID: model, seed: nil)
            return value.map { .init(video: video, metric: "clipsim", value: $0) }
                ?? .init(video: video, metric: "clipsim", status: .failed, cause: "broken")
        }
    }
    content.curves = []
    content.costs = []
    content.failures = []
    content.pictures = []
    content.setValues = []
    content.published = nil
    return try Report(content)
}

/// Scores around 0.5, moved by a shift and by alternating noise.
private func scores(_ count: Int = 20, shift: Double = 0, noise: Double = 0) -> [Double?] {
    (0..<count).map { (sample: Int) -> Double in
        let base: Double = 0.45 + Double(sample % 10) / 90
        return base + shift + (sample.isMultiple(of: 2) ? noise : -noise)
    }
}

@Suite struct RegressionGateTests {
    private func gate(_ new: [Double?], against old: [Double?] = scores(), direction: Direction = .higher)
        throws -> RegressionGate
    {
        let run = try report(["new": new, "old": old], direction: direction)
        return RegressionGate(
            try RunComparison(run, with: run, pairs: [.init(variantID: "new", baseline: "old")])
        )
    }

    @Test func noCheckPassesWithADefect() throws {
        var content = try report(["new": scores(), "old": scores()]).content
        content.timelines = content.scores.map(\.video).map { video in
            let change = FrameSeries(
                part: FrameSeries.motionPart, frames: [1], values: [video.variantID == "new" ? 5 : 20])
            return .init(
                video: video, frames: 2, framesPerSecond: 8, events: [],
                series: [FrameSeries.motionMetric: change])
        }
        let run = try Report(content)
        let gate = RegressionGate(
            try RunComparison(run, with: run, pairs: [.init(variantID: "new", baseline: "old")]))
        #expect(gate.checks.map(\.outcome) == [.undecided])
        #expect(gate.checks[0].reason?.contains("much less change") == true)
    }

    @Test func anEqualOrBetterModelPasses() throws {
        #expect(try gate(scores()).outcome == .passed)
        #expect(try gate(scores(shift: 0.05, noise: 0.01)).outcome == .passed)
    }

    @Test func differentSeedsAreNotCalledDifferentSamples() throws {
        var content = try report(["new": scores(), "old": scores()]).content
        for index in content.variants.indices { content.variants[index].seeds = [UInt64(index)] }
        for index in content.scores.indices {
            content.scores[index].video.seed = content.scores[index].video.variantID == "new" ? 0 : 1
        }
        let run = try Report(content)
        let comparison = try RunComparison(run, with: run, pairs: [.init(variantID: "new", baseline: "old")])
        #expect(comparison.findings.isEmpty)
        #expect(comparison.reasonForNoFindings.contains("with different seeds"))
        #expect(RegressionGate(comparison).checks[0].reason?.contains("with different seeds") == true)
    }

    @Test func aSignificantLossWithinTheMarginPasses() throws {
        #expect(try gate(scores(shift: -0.002, noise: 0.001)).outcome == .passed)
    }

    @Test func aSignificantLossBeyondTheMarginFails() throws {
        let found = try gate(scores(shift: -0.05, noise: 0.01))
        #expect(found.outcome == .failed)
        #expect(found.conclusion.hasPrefix("Failed: significantly worse in CLIPSIM"))
    }

    @Test func lowerIsBetterTurnsTheOutcomeRound() throws {
        #expect(try gate(scores(shift: -0.05, noise: 0.01), direction: .lower).outcome == .passed)
        #expect(try gate(scores(shift: 0.05, noise: 0.01), direction: .lower).outcome == .failed)
    }

    @Test func aMetricWithoutADirectionCannotPass() throws {
        #expect(try gate(scores(), direction: .neither).outcome == .undecided)
    }

    /// With a standard deviation of 0.03 and a margin of 0.005, about (1.96 × 0.03 / 0.005)² = 138 samples are needed.
    @Test func theEstimatedNumberOfSamplesDecides() throws {
        let few = try gate(scores(noise: 0.03))
        #expect(few.outcome == .undecided)
        let needed = try #require(few.samplesNeeded)
        #expect((138...200).contains(needed))
        #expect(try gate(scores(needed + 10, noise: 0.03), against: scores(needed + 10)).outcome == .passed)
    }

    @Test func tooFewSamplesNeverPass() throws {
        let found = try gate(scores(4), against: scores(4))
        #expect(found.outcome == .undecided)
        #expect(found.samplesNeeded == 6)
    }

    @Test func failedVideosNeverHelp() throws {
        let broken = [nil] + scores().dropFirst()
        #expect(try gate(broken).outcome == .undecided)
        #expect(try gate(scores(), against: broken).outcome == .undecided)
        #expect(try gate(broken, against: broken).outcome == .passed)
        #expect(try gate([nil] + scores(shift: -0.05, noise: 0.01).dropFirst()).outcome == .failed)
    }
}

@Suite struct CheckpointTests {
    private func markdown(_ report: Report) -> String {
        MarkdownRenderer().render(report.document).withoutPadding
    }

    @Test func checkpointsAreInNumericOrderWithTheBestAndItsOpenRivals() throws {
        let found = try report([
            "step_1000": scores(shift: -0.2), "step_10000": scores(shift: 0.1),
            "step_2000": scores(shift: -0.1),
            "step_20k": scores(shift: 0.099, noise: 0.02), "baseline": scores(shift: 0.2),
        ])
        let text = markdown(found)
        let table = MarkdownRenderer().render(found.namedTables).withoutPadding
        let order = table.matches(of: #/\n\| (step_\w+) \|/#).prefix(4).map(\.1)
        #expect(order == ["step_1000", "step_2000", "step_10000", "step_20k"])
        #expect(text.contains("| CLIPSIM ↑ | step_10000 | none | step_20k |"))
        let chart = try #require(found.charts.first { $0.path == "assets/checkpoints-clipsim.svg" })
        #expect(
            chart.description.contains(#/30\.0+ at 1000, 40\.0+ at 2000, 60\.0+ at 10000, 59\.90* at 20000/#))
    }

    @Test func untestedCheckpointsAreNotCalledTied() throws {
        let text = markdown(
            try report(["epoch=1": scores(3), "epoch=2": scores(3, shift: 0.1), "epoch=3": scores(3)]))
        #expect(text.contains("3 samples cannot show a significant difference"))
        #expect(text.contains("| CLIPSIM ↑ | epoch=2 | none | epoch=1, epoch=3 |"))
    }

    @Test func numberedModelsAreNoCheckpoints() throws {
        let text = markdown(
            try report(["wan_1": scores(), "wan_2": scores(shift: 0.1), "wan_3": scores(shift: 0.2)]))
        #expect(!text.contains("heckpoint"))
    }
}
