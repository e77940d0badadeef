import AnalysisTestSupport
import Reports
import Statistics
import Testing

/// The kind of experiment decides what the first page has, whatever the results are.
@Suite struct OutlineTests {
    private static let chain = VerdictContent.variants(Ablation.paperRows)
    private static let components = ["FrameInit", "T.Cond", "S.Cond"]

    @Test(
        arguments: [
            Ablation.paperRows, Ablation.factorialRows, [Ablation.paperRows[0], Ablation.paperRows[3]],
        ], [3, 16])
    func everyComponentHasItsLine(rows: [Ablation], samples: Int) throws {
        for noise in [0.01, 3] {
            let content = PlantedScores.content(VerdictContent.variants(rows), samples: samples, noise: noise)
            { variant, _, _ in
                variant.toggles!.spatialConditioning ? 0 : -9
            }
            let findings = try PlantedScores.page(content).findings.filter { $0.kind != .interaction }
            let subjects = findings.compactMap { finding in
                Self.components.first(where: finding.plain.hasPrefix)
            }
            #expect(subjects == Self.components)
        }
    }

    @Test func aFactorialDesignShowsMainEffectsAndInteractions() throws {
        // FrameInit adds 2 points, or 10 without the other two components.
        let content = PlantedScores.content(
            VerdictContent.variants(Ablation.factorialRows), samples: 16, noise: 0.01
        ) { variant, _, _ in
            let toggles = variant.toggles!
            guard !toggles.frameInit else { return 0 }
            return toggles.spatialConditioning || toggles.temporalConditioning ? -2 : -10
        }
        let page = try PlantedScores.page(content)
        let cells = try #require(page.mainEffects.first).rows[0].cells
        #expect(cells.map { Double($0.dropLast(2))?.rounded() } == [4, 2, 2])
        #expect(cells.map(\.last) == ["▲", "▲", "▲"])
        #expect(page.findings[0].claims[0].variants.count == 4)
        #expect(page.statedKinds.count { $0 == .interaction } == 4)
        #expect(try WrittenPage(content).tables[1][0] == ["Metric"] + Self.components)
    }

    @Test(arguments: [16, 24, 30], [1, 2]) func allCategoriesAppearOrTheGapIsMarked(count: Int, models: Int)
        throws
    {
        let page = try WrittenPage(
            PlantedScores.content(
                Array(PlantedScores.pair.prefix(models)), samples: 2 * count, categories: count))
        let names = page.tables[1].map(\.[0])
        #expect(names.count { $0.hasPrefix("kind-") } == min(count, 24))
        #expect((names[13] == "… 6 more categories") == (count == 30))
    }

    @Test func theVideosAreTypicalOfDifferentCategories() throws {
        var content = PlantedScores.content([Variant(id: "mine")], samples: 15, categories: 3, noise: 0) {
            _, _, sample in Double(sample)
        }
        content.timelines = content.scores.map { score in
            let isFaulty = ["s0", "s6"].contains(score.video.sample)
            return .init(
                video: score.video, frames: 9, framesPerSecond: 8,
                events: isFaulty ? [VideoEvent(.freeze, frames: 9...19, strength: 2.75)] : [], series: [:])
        }
        let videos = try #require(try PlantedScores.page(content).sideBySide)
        #expect(videos.columns == ["kind-0", "kind-1", "kind-2"])
        #expect(videos.rows[0].videos.map { $0?.sample } == ["s6", "s7", "s8"])
        #expect(try WrittenPage(content).tables[0].last == ["Videos with a freeze", "2 of 15"])
    }

    @Test func testSetsWithOtherMetricsOrVariantsHaveTheirOwnTables() throws {
        let contents = [
            PlantedScores.content(samples: 8), PlantedScores.content(metrics: ["clipsim"], samples: 8),
            PlantedScores.content(Self.chain, samples: 8), PlantedScores.content(samples: 9),
        ]
        let testSets = try zip(["A", "B", "C", "D"], contents).map {
            SweepDocument.TestSet($0, ReportPages(try PlantedScores.report($1)))
        }
        let page = try WrittenPage(SweepDocument(title: "Sweep", testSets))
        #expect(
            page.lines.filter { $0.hasPrefix("## Results") }
                == ["A and D", "B", "C"].map { "## Results on \($0)" })
        #expect(!page.tables.joined().joined().contains(""))
    }

    @Test(arguments: [0.0, 10]) func aLargeUndecidedChangeSaysHowFewSamplesHaveIt(
        spread: Double
    ) throws {
        let content = PlantedScores.content(Self.chain, samples: 16, noise: 0.01) { variant, _, sample in
            let loss =
                variant.toggles!.spatialConditioning ? 0 : 4 + (sample.isMultiple(of: 2) ? spread : -spread)
            return variant.toggles!.frameInit ? 0 : -1 - loss
        }
        #expect(
            try PlantedScores.page(content).marks() == [
                nil, .worse, .equivalent, spread > 0 ? .undecided : .worse,
            ])
    }

    @Test func aModelWithoutATestLeavesTheOthersEquivalent() throws {
        let content = PlantedScores.content(PlantedScores.pair + [Variant(id: "short")], samples: 16) {
            variant, _, sample in
            variant.id == "short" && sample > 2 ? nil : 0
        }
        let answer = try #require(try PlantedScores.page(content).findings.last)
        #expect(answer.plain.contains("The tested pairs are equivalent"))
    }

    @Test func anIntervalThatExcludesZeroHasItsReason() throws {
        var cases = 0
        for seed in 0..<6 {
            let content = PlantedScores.content(
                Self.chain, metrics: ["a", "b", "c"], samples: 16, noise: 4, seed: seed
            ) { variant, _, _ in
                -2.5 * Double(Self.chain.firstIndex(of: variant)!)
            }
            let table = try #require(try PlantedScores.report(content).table(titled: "Paired differences"))
            for cell in table.cellTexts.joined() where cell.contains(#/, -[0-9.]+\] undecided/#) {
                cases += 1
                #expect(table.caption.contains { $0.plain.contains("may still exclude zero") })
            }
        }
        #expect(cases > 0)
    }

    @Test func theDetailsBeginWithTheirContents() throws {
        let lines = try #require(try WrittenPage(SampleContent.small).files["details.md"]).split(
            separator: "\n")
        let listed = lines[1].matches(of: #/\[([^\]]+)\]\(details\.md#[a-z0-9-]+\)/#).map { "## " + $0.1 }
        #expect(listed == lines.filter { $0.hasPrefix("## ") }.map { String($0) })
    }
}
