import AnalysisTestSupport
import Reports
import Statistics
import Testing

/// The test marks such videos in their prompts, which stand in for a measurement of the pixels.
private struct RedCorner: Defect {
    let id = "red-corner"
    let title = "a red corner"
    let extentThatFailsGate: Int? = 0

    func extent(in video: InspectedVideo) -> Int { video.file?.prompt == "red" ? 100 : 0 }

    func effect(on metric: MetricInfo) -> ConditionDifference.Effect {
        metric.reading == .pixelChange ? .flatters : .none
    }

    func remedy(for videos: [InspectedVideo], of variant: Variant, among total: Int) -> String? {
        "paint it over"
    }
}

@Suite("One declaration is all that a defect needs")
struct InventedDefectTests {
    private static let kind = ConditionDifference.Kind.defect(RedCorner())

    private func content(_ variants: [Variant] = PlantedScores.pair) -> ReportContent {
        var content = PlantedScores.content(
            variants, metrics: ["temporal_flickering", "clipsim"], samples: 12
        ) {
            variant, _, _ in variant.id == "new" ? 3 : 0
        }
        content.defects.append(Self.kind)
        for video in content.scores.map(\.video).uniqued() {
            var file = ReportContent.StoredVideo(sample: video.sample, contents: video.variantID)
            file.prompt = video.variantID == "new" ? "red" : nil
            content.storedVideos[video.variantID, default: []].append(file)
            content.timelines.append(
                .init(video: video, frames: 16, framesPerSecond: 8, events: [], series: [:]))
        }
        return content
    }

    private func gate(_ report: Report) throws -> RegressionGate {
        RegressionGate(
            try RunComparison(report, with: report, pairs: [.init(variantID: "new", baseline: "old")]))
    }

    @Test(arguments: [[Variant(id: "new")], PlantedScores.pair]) func pagesTablesAndJSONHaveIt(
        variants: [Variant]
    ) throws {
        let report = try PlantedScores.report(content(variants))
        let page = try WrittenPage(report).text
        #expect(page.ranges(of: "a red corner").count == 1)
        #expect(page.lowercased().contains("paint it over"))
        #expect(try SelectedResults(report).printed("main").note.contains("a red corner"))
        let defects = try #require(JSONRenderer().summary(of: report).defects)
        #expect(defects.map(\.kind) == [Self.kind])
        #expect(defects[0].samples.count == 12)
    }

    @Test func itWithholdsTheVerdictsThatItDeclaresAndStopsTheGate() throws {
        let report = try PlantedScores.report(content())
        #expect(report.comparisons.all.map(\.verdict) == [.notEnoughData, .better])
        #expect(try JSONRenderer().render(report).contains(#/"causes" : \[\s*"red-corner"/#))
        #expect(try gate(report).outcome == .undecided)
        #expect(try gate(report).defects.map(\.kind) == ["red-corner"])
    }

    @Test func itYieldsToAllow() throws {
        var content = content()
        content.allowed = Allowances(["red-corner"], defects: content.defects)
        let report = try PlantedScores.report(content)
        #expect(report.comparisons.all.map(\.verdict) == [.better, .better])
        #expect(try gate(report).outcome == .passed)
    }
}
