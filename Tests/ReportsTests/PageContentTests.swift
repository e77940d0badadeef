import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

@Suite("The page says what was found and measured")
struct PageContentTests {
    private static let metrics = ["clipsim", "isim_first", "overall_consistency", "aesthetic_quality"]

    private func checkpoints(_ names: [String]) -> [Variant] {
        names.map { name in
            var variant = Variant(id: "Model (generator-weights \(name))")
            variant.model = "Model"
            variant.settings = [VariantSetting(VariantSetting.weights, "run/" + name, level: name)]
            return variant
        }
    }

    @Test func everyMetricIsNamedWithItsDifferenceAndThoseOfVideosFirst() throws {
        var content = PlantedScores.content(metrics: Self.metrics, samples: 64, noise: 0.001) {
            variant, metric, _ in
            variant.id == "new" ? 3 + Double(Self.metrics.firstIndex(of: metric) ?? 0) : 0
        }
        VerdictContent.addDistance(to: &content) { $0.id == "new" ? 10 : 100 }
        content.metrics.reverse()
        let finding = try PlantedScores.page(content).findings[0]
        #expect(finding.claims.map(\.metrics).last == ["fid"])
        for (metric, gain) in zip(Self.metrics, 3...) {
            #expect(finding.plain.contains("\(metric.uppercased()) (+\(gain).0"))
        }
    }

    @Test(arguments: [false, true]) func theDefaultIsTheBaselineUnlessTheUserNamesOne(isNamed: Bool) throws {
        var variants = ["700", "850", "1000"].map { level in
            var variant = Variant(id: "Model (tau \(level))")
            variant.model = "Model"
            variant.settings = [VariantSetting("tau", level, level: level)]
            return variant
        }
        variants[1].isDefault = true
        variants[2].isBaseline = isNamed ? true : nil
        let content = PlantedScores.content(variants, metrics: ["clipsim"]) { variant, _, _ in
            -3 * Double(variants.firstIndex(of: variant) ?? 0)
        }
        let marks = try PlantedScores.page(content).marks()
        #expect(marks == (isNamed ? [.better, .better, nil] : [.better, nil, .worse]))
    }

    @Test func aCheckpointIsCalledByItsName() throws {
        let variants = checkpoints(["checkpoint-2000", "final_checkpoint"])
        let content = PlantedScores.content(variants, metrics: ["clipsim"], categories: 2) { variant, _, _ in
            variant == variants[1] ? 3 : 0
        }
        let page = try WrittenPage(content)
        #expect(page.findings[0].hasPrefix("final_checkpoint is better than checkpoint-2000."))
        let beforeSetUp = page.text.components(separatedBy: "## Set-up")[0]
        #expect(!beforeSetUp.contains("generator-weights checkpoint"))
    }

    @Test func pureNoiseNamesNoSampleAndNoCategory() throws {
        for seed in 0..<10 {
            let content = PlantedScores.content(
                VerdictContent.variants(Ablation.paperRows), metrics: ["clipsim"], samples: 16, categories: 4,
                noise: 4, seed: seed)
            let page = try WrittenPage(content)
            let prose = page.lines.filter { !$0.hasPrefix("|") }.joined(separator: " ")
            #expect(!prose.contains(#/\bs[0-9]+\b|kind-/#), "\(prose)")
        }
    }

    /// The samples differ far more than the variants do, so intervals of the means would overlap.
    @Test func aCurveHasThePairedIntervals() throws {
        let variants = FirstPageTests.grid(guidance: [1, 2, 3], steps: [1])
        let content = PlantedScores.content(variants, metrics: ["clipsim"], samples: 16) {
            variant, _, sample in
            2 * Double(sample) - 15 + (variant == variants[1] ? 1 : 0)
        }
        let chart = try #require(WrittenPage(content).files["assets/first-page.svg"])
        let ticks = chart.matches(of: #/>([67-9][0-9](?:\.[0-9]+)?)</text>/#).compactMap { Double($0.1) }
        #expect(ticks.count > 2)
        #expect(ticks.allSatisfy { (79...82).contains($0) }, "\(ticks)")
    }

    @Test func aChartOfRivalsHasTheirDifferences() throws {
        let shifts = ["a": 0.0, "b": 3, "c": -4]
        let content = PlantedScores.content(
            shifts.keys.sorted().map { Variant(id: $0) }, metrics: ["clipsim"], samples: 8, noise: 0.001
        ) { variant, _, _ in shifts[variant.id] }
        let chart = try #require(WrittenPage(content).files["assets/first-page.svg"])
        for difference in [">-3.0", ">-7.0"] { #expect(chart.contains(difference)) }
    }

    @Test func aChartKeepsTheLargestEffects() throws {
        let names = ["a", "b", "c", "d", "e", "f", "g", "last"]
        let variants = (["full"] + names.map { "wo_" + $0 }).map { Variant(id: $0) }
        let content = PlantedScores.content(variants, metrics: ["clipsim"], samples: 16) { variant, _, _ in
            variant.id == "wo_last" ? -5 : 0
        }
        let chart = try #require(WrittenPage(content).files["assets/first-page.svg"])
        #expect(chart.contains("Removing last"))
        #expect(chart.contains("6 of 8"))
    }

    @Test(arguments: [TableStyle.full, .plain(hasIntervals: false, hasMarks: true)])
    func anAblationComparesItsOwnRows(style: TableStyle) throws {
        var rival = Variant(id: "rival")
        rival.isBaseline = true
        let own = VerdictContent.variants([Ablation(), Ablation(frameInit: false)])
        let shifts = [own[0].id: 0.0, own[1].id: -2, rival.id: -9]
        let content = PlantedScores.content(own + [rival], metrics: ["clipsim"]) { variant, _, _ in
            shifts[variant.id]
        }
        let table = try SelectedResults(PlantedScores.report(content), style: style).files(
            ofTable: "ablation", in: .markdown
        ).text
        #expect(table.contains("▼"))
        #expect(!table.contains("▲"))
    }

    @Test func theSetUpHasTheVersionTheNetworksAndALongCommand() throws {
        var content = PlantedScores.content(metrics: ["clipsim"])
        content.networks = ["clipsim": ["CLIP ViT-B/32"]]
        content.provenance.command = "i2vbench score" + String(repeating: " a-long-folder-name", count: 60)
        let setUp = try WrittenPage(content).text.components(separatedBy: "## Set-up")[1]
        for fact in ["CLIP ViT-B/32", content.provenance.command, content.provenance.codeVersion] {
            #expect(setUp.contains(fact))
        }
    }

    @Test func theDetailsPrintAMeanOnceAndTheFolderHasEveryTable() throws {
        var content = PlantedScores.content(
            VerdictContent.variants(Ablation.paperRows), metrics: Self.metrics, samples: 64, categories: 4
        ) { variant, metric, sample in
            metric == "clipsim" && variant.toggles == Ablation() ? 9 + Double(sample % 4) : 0
        }
        VerdictContent.addDistance(to: &content) { $0.toggles == Ablation() ? 123.45 : 300 }
        let page = try WrittenPage(content)
        let details = try #require(page.files["details.md"])
        #expect(WrittenPage.tables(in: details).count <= 12)
        #expect(details.ranges(of: " 90.5").count + details.ranges(of: "**90.5").count == 1)
        #expect(details.ranges(of: "123.45").count == 1)
        for name in [
            "main", "ablation", "contrasts", "intervals", "correlations", "categories-clipsim",
        ] {
            #expect(page.files["tables/\(name).md"] != nil, "\(name)")
        }
        #expect(page.files.keys.filter { $0.hasSuffix(".svg") } == ["assets/first-page.svg"])
    }
}
