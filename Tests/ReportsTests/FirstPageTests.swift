import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

@Suite struct FirstPageTests {
    static func grid(guidance: [Double], steps: [Int]) -> [Variant] {
        guidance.flatMap { scale in
            steps.map { count in
                let levels: KeyValuePairs = ["guidance": NumberFormat.short(scale), "steps": "\(count)"]
                var variant = Variant(id: "Model (guidance \(levels[0].value), steps \(count))")
                variant.model = "Model"
                variant.settings = levels.map { VariantSetting($0.key, $0.value, level: $0.value) }
                return variant
            }
        }
    }

    /// Differs between models and samples, and is a tenth of the default margin at most.
    private func noise(_ variant: Variant, _ sample: Int) -> Double {
        0.0008 * sin(Double(variant.id.utf8.reduce(0) { ($0 * 31 + Int($1)) % 997 } * (sample + 1)))
    }

    private func ablation(
        _ rows: [Ablation] = Ablation.paperRows, metrics: [MetricInfo] = [VerdictContent.metric("quality")],
        samples: Int = 12, categories: Int = 3, loss: (Ablation, Int) -> Double
    ) -> ReportContent {
        VerdictContent.make(
            VerdictContent.variants(rows), metrics: metrics, samples: samples, categories: categories
        ) {
            variant, _, sample in 0.9 - loss(variant.toggles!, sample) + noise(variant, sample)
        }
    }

    private func rounded(_ text: String) -> String {
        text.replacing(#/[0-9]+\.[0-9]+/#) { "\(Int(Double($0.0)!.rounded()))" }
    }

    @Test func anAblationHasItsPartsInOrder() throws {
        var content = ablation { toggles, _ in toggles.spatialConditioning ? 0 : 0.2 }
        VerdictContent.addDistance(to: &content) { _ in 100 }
        let page = try WrittenPage(content)
        #expect(
            page.findings.map(rounded) == [
                "FrameInit makes no practical difference to QUALITY. Not tested: FID.",
                "T.Cond makes no practical difference to QUALITY (FrameInit already off). Not tested: FID.",
                "S.Cond helps. Without it (FrameInit and T.Cond already off): worse in QUALITY (-20).",
            ])
        let table = page.tables[0]
        #expect(
            table[0] == [
                "Metric", "Model", "w/o FrameInit", "w/o FrameInit & T.Cond.",
                "w/o FrameInit, T.Cond. & S.Cond.",
            ])
        #expect(table[1].dropFirst(2).map(\.last) == ["=", "=", "▼"])
        #expect(table[2][0] == "FID ↓ ° (biased at this N)")
        let parts = [
            "- **S.Cond", "| Metric", "![Effect of removing", "## By category", "## Set-up", "(details.md)",
        ]
        let positions = try parts.map { try #require(page.text.range(of: $0), "\($0)").lowerBound }
        #expect(positions == positions.sorted())
        #expect(page.files["assets/first-page.svg"]?.contains("S.Cond") == true)
        #expect(page.files["details.md"]?.contains("## By category") == true)
    }

    @Test func aVariantHasOneName() throws {
        let content = ablation { toggles, _ in toggles.spatialConditioning ? 0 : 0.2 }
        let page = try WrittenPage(content)
        let names = page.tables[0][0].dropFirst()
        let summary = WrittenPage.tables(in: try #require(page.files["tables/summary.md"]))
        #expect(summary.flatMap { $0[0].dropFirst() } == Array(names))
        // Commands accept these names, too.
        #expect(names.map { content.variant(called: $0)?.id } == content.variants.map(\.id))
    }

    @Test func anInteractionGetsOneLine() throws {
        let page = try PlantedScores.page(
            ablation(Ablation.factorialRows) { toggles, _ in
                toggles.spatialConditioning ? 0 : toggles.temporalConditioning ? 0.2 : 0.3
            })
        #expect(page.findings.map(\.kind) == [.equivalent, .effect, .effect, .interaction])
        #expect(page.findings[3].plain.hasPrefix("T.Cond and S.Cond interact"))
        // A main effect has the sign of its table.
        #expect(rounded(page.findings[2].plain).contains("QUALITY (+25)"))
    }

    @Test func settingsInteractToo() throws {
        let content = VerdictContent.make(Self.grid(guidance: [1, 4], steps: [10, 50]), samples: 12) {
            variant, _, sample in
            (variant.id.hasSuffix("guidance 4, steps 10)") ? 0.7 : 0.9) + noise(variant, sample)
        }
        #expect(try PlantedScores.page(content).findings.count { $0.kind == .interaction } == 1)
    }

    @Test func anEffectInOneCategoryIsAFinding() throws {
        let page = try WrittenPage(
            ablation(samples: 24) { toggles, sample in
                !toggles.spatialConditioning && sample % 3 == 1 ? 0.3 : 0
            })
        let finding = try #require(page.findings.last)
        #expect(
            rounded(finding)
                == "Removing S.Cond changes QUALITY more in the category kind-1: -30 there, against -10 over all categories."
        )
        #expect(page.tables[1][1].prefix(2) == ["kind-1", "8"])
        #expect(page.tables[1][1].last?.hasSuffix("◆") == true)
    }

    @Test func anEffectInAllCategoriesComesBeforeItsWorstCategory() throws {
        let page = try WrittenPage(
            ablation(samples: 56, categories: 8) { toggles, sample in
                if toggles.spatialConditioning { return 0 }
                return sample % 8 == 1 ? 0.22 : 0.05
            })
        try #require(page.findings.count == 4)
        #expect(page.findings[2].hasPrefix("S.Cond helps."))
        #expect(page.findings[3].contains("more in the category kind-1"))
    }

    @Test func failuresAndAStaticWinnerBeatEquivalence() throws {
        let metrics = ["subject_consistency", "other"].map { VerdictContent.metric($0) }
        var content = VerdictContent.make(
            ["old", "new"].map { Variant(id: $0) }, metrics: metrics, samples: 20
        ) {
            variant, metric, sample in
            sample == 0 && variant.id == "old"
                ? nil
                : 0.9 + (variant.id == "new" && metric.id != "other" ? 0.08 : 0) + noise(variant, sample)
        }
        content.failures = [
            .init(
                video: .init(sample: "s0", category: "all", variantID: "old"), stage: "decode",
                reason: "cut off"
            )
        ]
        content.timelines = content.scores.map(\.video).uniqued().map { video in
            let motion = FrameSeries(
                part: FrameSeries.motionPart, frames: [1], values: [video.variantID == "new" ? 0.1 : 5])
            return .init(
                video: video, frames: 2, framesPerSecond: 8, events: [],
                series: [FrameSeries.motionMetric: motion])
        }
        let page = try WrittenPage(content)
        #expect(page.findings[0].hasPrefix("1 of 40 videos failed, all of old."))
        #expect(page.findings[1].hasPrefix("new is steadier than old."))
    }

    @Test func manyCheckpointsShowTheFirstTheBestAndTheLast() throws {
        let content = VerdictContent.make((1...50).map { Variant(id: "step_\($0 * 100)") }, samples: 12) {
            variant, _, sample in
            0.9 - 0.0001 * abs(Double(variant.id.dropFirst(5))! - 3100) + noise(variant, sample)
        }
        let page = try WrittenPage(content)
        let steps = page.tables[0].dropFirst().map(\.[0])
        #expect(steps.count == 8)
        #expect(Set(steps).isSuperset(of: ["100", "3100", "5000"]))
        #expect(rounded(page.findings[0]) == "step 3100 is best. Against step 5000: better in QUALITY (+19).")
        #expect(page.text.contains("42 more checkpoints are in the [details](details.md)"))
    }

    @Test func manyMetricsLeaveTheMainOnesAndOneAblationTable() throws {
        var content = ablation(metrics: (0..<25).map { VerdictContent.metric("metric\($0)") }) { _, _ in 0 }
        content.mainMetrics = ["metric20", "metric3"]
        let page = try WrittenPage(content)
        #expect(page.tables[0].dropFirst().map(\.[0]) == ["METRIC20 ↑", "METRIC3 ↑"])
        #expect(page.text.contains("23 more metrics are in the [details]"))
        let tables = WrittenPage.tables(in: try #require(page.files["tables/ablation.md"]))
        #expect(tables.map(\.count) == [1 + 3 + 25])
    }

    @Test func anUntestedCellIsMarked() throws {
        let variants = VerdictContent.variants(Ablation.paperRows)
        let content = VerdictContent.make(variants, samples: 9) { variant, _, sample in
            let position = variants.firstIndex(of: variant)!
            return position == 3 && sample > 3 ? nil : 0.9 - 0.03 * Double(position) + noise(variant, sample)
        }
        let page = try WrittenPage(Report(content), formats: [.markdown, .tables])
        #expect(page.tables[0].joined().count { $0.contains("°") } == 1)
        let details = try #require(page.files["tables/ablation.md"])
        #expect(WrittenPage.tables(in: details)[0].joined().count { $0.contains("°") } == 1)
        #expect(details.contains("Not tested: 4 samples"))
    }

    @Test func aTableHasOneNameAndOneContentInAllFormats() throws {
        var content = ablation { _, _ in 0 }
        content.published = .bundled
        let files = try WrittenPage(Report(content), formats: [.markdown, .latex, .tables]).files
        func names(_ ending: String) -> Set<String> {
            Set(
                files.keys.filter { $0.hasPrefix("tables/") && $0.hasSuffix(ending) }.map {
                    String($0.dropLast(ending.count))
                })
        }
        #expect(names(".csv") == names(".md"))
        #expect(names(".tex") == names(".md"))

        for name in ["ablation", "differences"] {
            let printed = WrittenPage.tables(in: try #require(files["tables/\(name).md"]))[0]
            let lines = try #require(files["tables/\(name).csv"]).split(whereSeparator: \.isNewline)
            #expect(lines[0].components(separatedBy: ",").count == printed[0].count, "\(name)")
            #expect(lines.count == printed.count, "\(name)")
        }
    }

    @Test func aSweepOfManyTestSetsIsOnePage() throws {
        let metrics = (0..<3).map { VerdictContent.metric("metric\($0)") }
        let testSets = try (0..<30).map { index in
            let content = ablation(metrics: metrics, samples: 9) { toggles, _ in
                index == 27 && !toggles.spatialConditioning ? 0.2 : 0
            }
            return SweepDocument.TestSet(
                "set-\(index)", ReportPages(try Report(content, bootstrap: .init(resamples: 50))))
        }
        let page = try WrittenPage(SweepDocument(title: "Sweep", testSets))
        #expect(page.lines.count <= 100)
        #expect(page.findings.count == 4)
        #expect(page.findings[3].hasPrefix("set-27: S.Cond helps."))
        #expect(page.tables[0].contains { $0[0].hasPrefix("set-27: ") })
        #expect(page.files["details.md"]?.contains("set-29") == true)
    }
}
