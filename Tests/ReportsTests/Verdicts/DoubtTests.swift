import AnalysisTestSupport
import Reports
import Testing

@Suite("A doubt is true, and stands once")
struct DoubtTests {
    /// Gives all videos of some variants a freeze from their first frame to their last.
    ///
    /// - Parameter change: of the pixels from frame to frame, which makes the freeze a zoom.
    private func freeze(_ frozen: [Variant], in content: inout ReportContent, change: Double = 0) {
        let motion = FrameSeries(
            part: FrameSeries.motionPart, frames: Array(1...15), values: Array(repeating: change, count: 15))
        content.timelines = content.scores.map(\.video).uniqued().map { video in
            let isFrozen = frozen.contains { $0.id == video.variantID }
            return .init(
                video: video, frames: 16, framesPerSecond: 8,
                events: isFrozen ? [VideoEvent(.freeze, frames: 1...15, strength: 1.88)] : [],
                series: isFrozen ? [FrameSeries.motionMetric: motion] : [:])
        }
    }

    private func frozenPair(change: Double) -> ReportContent {
        var content = PlantedScores.content(samples: 12) { variant, _, _ in variant.id == "new" ? 5 : 0 }
        freeze([content.variants[1]], in: &content, change: change)
        return content
    }

    @Test(arguments: [(0.0, "frozen", "zoom"), (2.5, "zoom", "frozen")])
    func aPageNamesADefectOnce(change: Double, said: String, unsaid: String) throws {
        let content = frozenPair(change: change)
        #expect(try PlantedScores.page(content).findings.contains { $0.kind == .doubt })
        let text = try WrittenPage(content).findings.joined()
        #expect(text.ranges(of: said).count == 1)
        #expect(!text.contains(unsaid))
    }

    @Test func aFootnoteNamesADefectOnce() throws {
        let report = try PlantedScores.report(frozenPair(change: 2.5))
        let note = try SelectedResults(report).printed("main").note
        #expect(note.ranges(of: "zoom").count == 1)
        #expect(note.contains("not tested"))
    }

    /// The rival is worse than the full model, so its flaw costs it only the verdict against the ablation.
    @Test func aPairThatIsNotComparedRaisesNoDoubt() throws {
        let own = VerdictContent.variants([Ablation(), Ablation(frameInit: false)])
        let rival = Variant(id: "rival")
        let shifts = [own[0].id: 10.0, rival.id: 5]
        var content = PlantedScores.content(own + [rival], samples: 16) { variant, _, _ in
            shifts[variant.id] ?? 0
        }
        freeze([rival], in: &content)
        let report = try PlantedScores.report(content)
        #expect(report.doubts(where: \.isOfPair).count == 1)
        #expect(!FirstPage(report).findings.contains { $0.plain.contains("not tested") })

        let chart = try #require(SelectedResults(report, Selection()).charts.first { $0.name == "main" })
        let figure = try chart.figure.files(in: .latex, ExcerptOptions(name: "main")).text
        #expect(figure.contains("rival"))
        #expect(!figure.contains("not tested"))
    }

    /// The odd one is the later variant of one pair, and the earlier one of the other.
    @Test func variantsThatAreAlikeStandOnOneSide() throws {
        let variants = ["first", "odd", "last"].map { Variant(id: $0) }
        var content = PlantedScores.content(variants, metrics: ["clipsim"], samples: 12)
        for index in content.scores.indices {
            let isOdd = content.scores[index].video.variantID == "odd"
            content.scores[index].conditions = ScoreConditions([.prompts: isOdd ? "a dog" : "a cat"])
        }
        let sides = try #require(PlantedScores.report(content).doubts().first).split(separator: " from ")
        #expect(
            sides.map { side in variants.map(\.id).filter { side.contains("“\($0)”") } } == [
                ["first", "last"], ["odd"],
            ])
    }

    @Test func aChartDrawsNoVerdictThatIsWithheld() throws {
        let own = VerdictContent.variants([Ablation(), Ablation(frameInit: false)])
        let rival = Variant(id: "rival")
        var content = PlantedScores.content(own + [rival], samples: 16) { variant, _, _ in
            variant == own[1] ? -5 : variant == rival ? 5 : 0
        }
        freeze([rival], in: &content)
        let chart = try #require(WrittenPage(content).files["assets/first-page.svg"])
        #expect(chart.contains("not tested"))
        #expect(!chart.contains("undecided"))
    }

    @Test func aChartHasItsProtocolInComments() throws {
        var content = PlantedScores.content(samples: 12)
        content.add([.fact(ScoreFact(.assumedCut))])
        let chart = try #require(SelectedResults(try PlantedScores.report(content), Selection()).charts.first)
        let lines = try chart.figure.files(in: .latex, ExcerptOptions(name: "main")).text.split(
            separator: "\n")
        #expect(lines.filter { $0.contains("stride") }.map(\.first) == ["%"])
    }

    @Test func aChartCountsTheComparisonsThatItOmits() throws {
        let own = VerdictContent.variants(Ablation.paperRows)
        let rivals = (1...4).map { Variant(id: "rival \($0)") }
        let page = try WrittenPage(PlantedScores.content(own + rivals, samples: 16))
        #expect(try #require(page.files["assets/first-page.svg"]).contains("6 of 7 comparisons"))
    }
}
