import AnalysisTestSupport
import Reports
import Statistics
import Testing

@Suite struct EveryModelTests {
    private static let designs = [
        FirstPageTests.grid(guidance: [1, 2], steps: [1]),
        FirstPageTests.grid(guidance: [1, 2, 3], steps: [1, 2, 3]),
        VerdictContent.variants(Ablation.paperRows), VerdictContent.variants(Ablation.factorialRows),
    ]

    /// - Parameter standing: of the added model, in points.
    @Test(arguments: 0..<8, [-9.0, 5]) func anAddedModelIsInTheChartAndTheCategories(
        design: Int, standing: Double
    )
        throws
    {
        var own = Self.designs[design % 4]
        own[0].isBaseline = design >= 4 ? true : nil
        let content = PlantedScores.content(own + [Variant(id: "rival")], samples: 16, categories: 2) {
            variant, _, _ in
            own.firstIndex(of: variant).map { -0.5 * Double($0) } ?? standing
        }
        let page = try WrittenPage(content)
        #expect(page.files["assets/first-page.svg"]?.contains(#/>[^<]*rival[^<]*</text>/#) == true)
        #expect(
            page.tables.contains { $0[0][0] == "Category" && $0[0].joined().contains("rival") },
            "\(page.text)")
    }

    @Test func twoRivalsDisplaceNoComponent() throws {
        let own = VerdictContent.variants(Ablation.paperRows)
        let rivals = [Variant(id: "first rival"), Variant(id: "second rival")]
        let content = PlantedScores.content(own + rivals, samples: 16, categories: 2) { variant, _, _ in
            own.firstIndex(of: variant).map { -0.5 * Double($0) } ?? -5
        }
        let page = try WrittenPage(content)
        let chart = try #require(page.files["assets/first-page.svg"])
        for name in ["FrameInit", "T.Cond", "S.Cond", "first", "second"] { #expect(chart.contains(name)) }
        let categories = try #require(page.tables.first { $0[0][0] == "Category" })
        #expect(categories[0].count == 2 + own.count + rivals.count)
    }

    @Test(arguments: [true, false]) func theSmallModelNeverHasThePublishedName(isPlain: Bool) throws {
        var own = VerdictContent.variants(Ablation.paperRows, of: "ConsistI2V")
        for index in own.indices { own[index].isSmallModel = true }
        let report = try PlantedScores.report(PlantedScores.content(own + [Variant(id: "rival")], samples: 8))
        let results = SelectedResults(report, style: isPlain ? .plainWithoutMarks : report.style)
        let table = try results.files(ofTable: "main", in: .markdown).text
        let rows = table.split(separator: "\n").filter { $0.hasPrefix("|") }.joined()
        #expect(rows.contains("small model"))
        #expect(!rows.contains("ConsistI2V"))
    }

    @Test func aDifferenceIsNotMarkedForTheWeightsOfItsModels() throws {
        let variants = zip(["a", "b", "toy"], [Provenance.official, .official, .demo]).map { id, kind in
            let weights = WeightIdentity(provenance: kind, name: id, sha256: id)
            return Variant(
                id: id, generator: GeneratorIdentity(id: id, version: 1, settings: [:], weights: [weights]),
                seeds: [0])
        }
        let report = try PlantedScores.report(PlantedScores.content(variants, samples: 8))
        let table = try SelectedResults(report, Selection()).files(ofTable: "differences", in: .markdown).text
        #expect(table.contains("toy"))
        #expect(!table.contains("‡"))
    }

    @Test func aPlainAblationHasNoRivalUnlessItIsChosen() throws {
        let own = VerdictContent.variants(Ablation.paperRows)
        let report = try PlantedScores.report(PlantedScores.content(own + [Variant(id: "rival")], samples: 8))
        func rows(_ table: String, _ selection: Selection = Selection()) throws -> Int {
            try SelectedResults(report, selection).printed(table).column(0).count
        }
        #expect(try rows("ablation") == own.count)
        #expect(try rows("main") == own.count + 1)
        #expect(try rows("ablation", Selection(variants: [own[0].id, "rival"])) == 2)
    }

    /// Each backbone has samples of its own.
    @Test(arguments: [0.0, 3]) func variantsAreComparedWithinEachBlock(secondGain: Double) throws {
        let variants = ["wan", "cog"].flatMap { backbone in
            ["base", "ours"].map { model in
                var variant = Variant(id: "\(model) (backbone \(backbone))")
                variant.model = model
                variant.settings = [VariantSetting("backbone", backbone, level: backbone)]
                return variant
            }
        }
        let content = PlantedScores.content(variants, metrics: ["clipsim"], samples: 24) {
            variant, _, sample in
            let isFirstBlock = variant.id.contains("wan")
            guard isFirstBlock == (sample < 12) else { return nil }
            guard variant.model == "ours" else { return 0 }
            return isFirstBlock ? 4 : secondGain
        }
        let report = try PlantedScores.report(content)
        let page = FirstPage(report)
        let ids = variants.map(\.id)
        #expect(report.ranking?.variants.blocks == [[ids[0], ids[1]], [ids[2], ids[3]]])
        #expect(page.marks() == [nil, .better, nil, secondGain > 0 ? .better : .equivalent])
        #expect(page.findings.map(\.kind) == [.effect, secondGain > 0 ? .effect : .equivalent])
        #expect(
            page.findings.flatMap(\.claims).map { $0.variants + $0.baselines } == [
                [ids[1], ids[0]], [ids[3], ids[2]],
            ])
        #expect(!page.tableText.contains("Not tested"))
    }
}
