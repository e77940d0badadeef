import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

@Suite("Events, worst cases and drift in reports")
struct TimelineTests {
    /// A report of one metric that is the mean of its per-frame values, in videos of 20 frames at 4 frames per second.
    private func report(
        _ variants: [Variant], samples: Int = 6, events: (Variant, Int) -> [VideoEvent]? = { _, _ in [] },
        value: (Variant, _ sample: Int, _ frame: Int) -> Double
    ) throws -> Report {
        var timelines: [ReportContent.Timeline] = []
        var content = VerdictContent.make(variants, samples: samples) { variant, metric, sample in
            let values = (0..<20).map { value(variant, sample, $0) }
            timelines.append(
                ReportContent.Timeline(
                    video: .init(sample: "s\(sample)", category: "all", variantID: variant.id), frames: 20,
                    framesPerSecond: 4,
                    events: events(variant, sample),
                    series: [metric.id: FrameSeries(part: "per_frame", frames: Array(0..<20), values: values)]
                ))
            return values.reduce(0, +) / 20
        }
        content.timelines = timelines
        return try Report(content)
    }

    private func markdown(_ report: Report) -> String { MarkdownRenderer().render(report.document) }

    @Test func theContrastTakesAbsoluteValuesBeforeTheMean() throws {
        // Frames 0–2 against 17–19: a slope of 0.01 changes the value by 0.17.
        let slopes = [0.01, -0.01, 0.01, -0.02]
        let report = try report([Variant(id: "a")], samples: 4) { _, sample, frame in
            0.5 + slopes[sample] * Double(frame)
        }
        let drift = try #require(report.drifts.first)
        #expect(abs(drift.change.mean - -0.17 / 4) < 1e-12)
        #expect(abs(drift.contrast.mean - 5 * 0.17 / 4) < 1e-12)
        #expect(abs(drift.start - 0.4975) < 1e-12)
        #expect(drift.curve.map(\.seconds) == (0..<20).map { Double($0) / 4 })
        #expect(abs(drift.curve[8].value.mean - 0.48) < 1e-12)
        #expect(markdown(report).contains("## Drift over time"))
    }

    @Test(arguments: [(81, 16.0), (16, 6.0), (50, 7.0)])
    func everyFrameCountsInOnePoint(frames: Int, rateOfOther: Double) throws {
        var content = VerdictContent.make([Variant(id: "a"), Variant(id: "b")], samples: 1) { _, _, _ in 0.5 }
        for jump in 1..<frames {
            let motion = FrameSeries(
                part: FrameSeries.motionPart, frames: Array(1..<frames),
                values: (1..<frames).map { $0 == jump ? 100 : 0 })
            content.timelines = zip(content.scores, [16, rateOfOther]).map { score, rate in
                ReportContent.Timeline(
                    video: score.video, frames: frames, framesPerSecond: rate, events: [],
                    series: [FrameSeries.motionMetric: motion])
            }
            let raisedPoints = try Report(content).drifts.map { drift in
                drift.curve.count { $0.value.mean > 0 }
            }
            #expect(raisedPoints == [1, 1], "a jump at frame \(jump)")
        }
    }

    @Test func theIntervalsCoverTheTrueChangeAndCurve() throws {
        var random = SplitMix64(seed: 7)
        var changes = 0
        var points = 0
        let trials = 100
        for _ in 0..<trials {
            let slopes = (0..<10).map { _ in Double.random(in: -0.02...0.01, using: &random) }
            let report = try report([Variant(id: "a")], samples: 10) { _, sample, frame in
                0.5 + slopes[sample] * Double(frame)
            }
            func covers(_ estimate: Drift.Estimate, _ truth: Double) -> Bool {
                estimate.interval.map { ($0.lower...$0.upper).contains(truth) } ?? false
            }
            if covers(report.drifts[0].change, -0.005 * 17) { changes += 1 }
            if covers(report.drifts[0].curve[10].value, 0.45) { points += 1 }
        }
        #expect(changes >= 90)
        #expect(points >= 90)
    }

    @Test(arguments: [["new", "baseline"], ["old", "new"], ["new", "old"]])
    func theVideoThatLostMostComesFirstWithItsFrame(names: [String]) throws {
        let report = try report(names.map { Variant(id: $0) }) { variant, sample, frame in
            // The lowest score of all belongs to a sample that is as hard for the other model.
            let usual = 0.5 + 0.05 * Double(sample) - 0.01 * Double(frame)
            return usual - (variant.id == "new" && frame == 7 ? [4: 0.5, 2: 0.2][sample] ?? 0 : 0)
        }
        #expect(
            report.worstVideos.map { "\($0.video.variantID) \($0.video.sample)" } == ["new s4", "new s2"])
        #expect(report.worstVideos.map(\.frame) == [7, 7])
        #expect(report.worstVideos.map(\.earlierFrame) == [6, 6])
    }

    @Test func variantsAreComparedWithTheFullModelOnly() throws {
        let variants = VerdictContent.variants([Ablation(frameInit: false), Ablation()])
        let report = try report(variants) { variant, sample, _ in
            variant.toggles == Ablation() ? 0.5 : [0.4, 0.7][sample % 2]
        }
        #expect(report.worstVideos.map(\.video.sample) == ["s0", "s2", "s4"])
        #expect(Set(report.worstVideos.map(\.video.variantID)) == [variants[0].id])
    }

    @Test func aFreezeThatImprovesTheScoreIsListedAndNotItsCounterpart() throws {
        let freeze = VideoEvent(.freeze, frames: 9...19, strength: 2.75)
        let report = try report(
            [Variant(id: "a"), Variant(id: "b")], events: { $0.id == "b" && $1 == 3 ? [freeze] : [] },
            value: { variant, sample, _ in variant.id == "b" && sample == 3 ? 0.9 : 0.5 })
        #expect(report.worstVideos.map(\.video.variantID) == ["b"])
        #expect(report.worstVideos.map(\.frame) == [9])
        let text = markdown(report)
        #expect(text.contains("**Events in 1 of 6 videos of b:** s3 (freeze in frames 9–19)."))
    }

    @Test func eventsThatWereNotLookedForAreNoZero() throws {
        let report = try report(
            [Variant(id: "a"), Variant(id: "b")], events: { variant, _ in variant.id == "a" ? [] : nil }
        ) {
            _, sample, _ in Double(sample) / 10
        }
        let text = markdown(report).replacing(#/ +/#, with: " ")
        #expect(text.contains("| a | 0 of 6 | 0 |"))
        #expect(text.contains("| b | not looked for | – |"))
        #expect(text.contains("Events were not looked for in 6 of 12 videos."))
    }
}
