import AnalysisTestSupport
import Metrics
import Reports
import Statistics
import Testing

/// A sentence or a mark says no more than its numbers show.
@Suite struct ClaimScopeTests {
    /// With this noise, only margins of a point or more can be reached.
    @Test func equivalenceInFewMetricsNamesThemAndLeavesTheRestOpen() throws {
        func findings(_ metrics: [String]) throws -> [Finding] {
            try PlantedScores.page(PlantedScores.content(metrics: metrics, noise: 1)).findings
        }
        let few = try findings(["imaging_quality", "motion_smoothness", "background_consistency"])
        #expect(few.map(\.kind) == [.undecided])
        #expect(few[0].claims.filter { $0.kind == .equivalent }.map(\.metrics) == [["imaging_quality"]])
        let most = try findings(["imaging_quality", "aesthetic_quality", "motion_smoothness"])
        #expect(most.flatMap(\.claims).map(\.kind) == [.equivalent, .equivalent, .undecided])
        #expect(most[0].plain.contains("MOTION_SMOOTHNESS"))
    }

    /// `new` has failed on the nine hardest samples, which raises its mean by two points.
    @Test(arguments: [0.0, -1, 3]) func aMarkAgreesWithTheNumbersBesideIt(gain: Double) throws {
        let content = PlantedScores.content { variant, _, sample in
            guard variant.id == "new" else { return sample < 9 ? -11 : 0 }
            return sample < 9 ? nil : gain
        }
        let page = try PlantedScores.page(content)
        #expect(page.marks() == [nil, gain > 0 ? .better : .otherSamples])
        #expect(page.tableText.contains("on 39 shared samples") == (gain <= 0))
        #expect(page.findings.contains { $0.plain.contains("39 shared samples") } == (gain != 0))
    }

    @Test(arguments: [56, 400]) func onlyAClearLeadOfASmallSetIsBold(samples: Int) throws {
        var content = PlantedScores.content(samples: samples)
        VerdictContent.addDistance(to: &content) { $0.id == "new" ? 1 : 1.02 }
        let page = try PlantedScores.page(content)
        let isSmall = samples < 400
        #expect(page.marks(inRow: 1) == [nil, .undecided])
        #expect(
            page.table.cell(page.table.measures[1], content.variants[1]).emphasis == (isSmall ? .none : .best)
        )
    }

    @Test func aWarningAboutFrameRatesNamesThemAndWhatTheyAffect() throws {
        func report(_ metrics: [String]) throws -> Report {
            var content = PlantedScores.content(metrics: metrics)
            for index in content.scores.indices {
                let isNew = content.scores[index].video.variantID == "new"
                content.scores[index].conditions = ScoreConditions([.rate: isNew ? "6" : "8"])
            }
            return try PlantedScores.report(content)
        }
        let both = try report(["temporal_flickering", "isim_first"])
        #expect(FirstPage(both).findings[0].kind == .doubt)
        #expect(both.comparisons.all.map { $0.differences?.count } == [1, nil])
        #expect(FirstPage(both).tableText.contains("fps"))

        let unaffected = try report(["isim_first", "clipsim"])
        #expect(unaffected.doubts() == [])
        #expect(!FirstPage(unaffected).tableText.contains("fps"))
        #expect(!FirstPage(unaffected).findings.contains { $0.kind == .doubt })
    }

    @Test(arguments: ["isim_first", "isim_average", "overall_consistency"])
    func theWorstFrameIsOneThatTheMetricReads(metric: String) throws {
        var content = PlantedScores.content(metrics: [metric], samples: 2, noise: 0) { variant, _, sample in
            variant.id == "new" && sample == 0 ? -5 : 0
        }
        content.timelines = content.scores.map { score in
            let values = score.video.variantID == "new" ? [0.7, 0.8, 0.1] : [0.8, 0.8, 0.8]
            let name = metric.hasPrefix("isim") ? metric : FrameSeries.motionMetric
            return .init(
                video: score.video, frames: 3, framesPerSecond: 8, events: [],
                series: [name: FrameSeries(part: "similarity", frames: [0, 1, 2], values: values)])
        }
        let worst = try #require(try PlantedScores.report(content).worstVideos.first)
        #expect(worst.frame == ["isim_first": 0, "isim_average": 2][metric])
        #expect(worst.earlierFrame == ["isim_average": 1][metric])
    }
}
