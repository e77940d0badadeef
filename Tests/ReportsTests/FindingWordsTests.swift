import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

@Suite("A finding says what was found")
struct FindingWordsTests {
    private static let metrics = [
        "subject_consistency", "background_consistency", "temporal_flickering", "motion_smoothness",
        "clipsim",
        "isim_first", "i2v_subject", "overall_consistency",
    ]

    @Test func equivalentAndOpenMetricsAreBothNamed() throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(frameInit: false)])
        let content = PlantedScores.content(variants, metrics: Self.metrics, samples: 24, noise: 0.01) {
            variant, metric, sample in
            metric == "clipsim" && variant == variants[1] ? 15 * sin(Double(sample * sample)) : 0
        }
        let finding = try PlantedScores.page(content).findings[0]
        #expect(finding.claims.count { $0.kind == .equivalent } == 7)
        #expect(finding.claims.filter { $0.kind == .undecided }.map(\.metrics) == [["clipsim"]])
        #expect(finding.kind == .undecided)
        #expect(finding.plain.contains("CLIPSIM"))
        #expect(!finding.plain.contains("ISIM_FIRST"))
    }

    /// - Parameter change: of the pixels from frame to frame.
    @Test(arguments: [(0.0, "frozen", "zoom"), (2.5, "zoom", "frozen")])
    func aSteadyZoomIsNoFreeze(change: Double, said: String, unsaid: String) throws {
        var content = PlantedScores.content([Variant(id: "model")], samples: 8)
        let motion = FrameSeries(
            part: FrameSeries.motionPart, frames: Array(1...15), values: Array(repeating: change, count: 15))
        content.timelines = content.scores.prefix(3).map { score in
            .init(
                video: score.video, frames: 16, framesPerSecond: 8,
                events: [VideoEvent(.freeze, frames: 1...15, strength: 1.88)],
                series: [FrameSeries.motionMetric: motion])
        }
        content.timelines.append(
            .init(video: content.scores[3].video, frames: 16, framesPerSecond: 8, events: [], series: [:]))
        let report = try PlantedScores.report(content)
        let page = try WrittenPage(report)
        #expect(page.text.contains(said))
        #expect(!page.text.contains(unsaid))
        #expect(report.events?.found.map(\.kind) == [.freeze, .freeze, .freeze])
    }

    @Test(arguments: [true, false]) func blankFramesAreNoCopies(areBlank: Bool) throws {
        var content = VerdictContent.make(
            [Variant(id: "model")], metrics: [VerdictContent.metric("psnr")], samples: 8
        ) { _, _, _ in 62 }
        let events = areBlank ? [VideoEvent(.blank, frames: 0...4, strength: 0.6)] : []
        content.timelines = content.scores.map {
            .init(video: $0.video, frames: 16, framesPerSecond: 8, events: events, series: [:])
        }
        let page = try WrittenPage(content).text
        #expect(page.contains("copies of the reference") == !areBlank)
        #expect(page.contains("blank reference videos") == areBlank)
    }

    @Test(arguments: [3, 12]) func equalCategoriesGetNoSentenceAndANarrowTable(categories: Int) throws {
        var content = PlantedScores.content(
            [Variant(id: "model")], metrics: Self.metrics, samples: 48, categories: categories)
        content.mainMetrics = Self.metrics
        let page = try WrittenPage(content)
        let section = page.lines.drop { $0 != "## By category" }.prefix { !$0.hasPrefix("|") }
        #expect(!section.joined().contains("kind-"))
        let table = try #require(page.tables.last)
        #expect(table[0].count <= 8)
        #expect(table.count == (categories == 3 ? 10 : 14))
    }

    @Test func aTrialSaysSoInItsFirstLine() throws {
        var content = PlantedScores.content(samples: 4)
        content.add([.fact(ScoreFact(.subset(samples: 4, total: 15)))])
        #expect(try WrittenPage(content).lines[2].contains("4 of 15 samples"))
    }
}
