import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

@Suite struct ContrastTests {
    /// Spatial conditioning is worth 23 points, temporal conditioning next to nothing, and FrameInit only adds scatter.
    private func content(_ rows: [Ablation] = VerdictContent.fiveVariants, samples: Int = 8) -> ReportContent
    {
        VerdictContent.make(VerdictContent.variants(rows), samples: samples) { variant, _, sample in
            let toggles = variant.toggles ?? Ablation()
            let sign = sample.isMultiple(of: 2) ? 1.0 : -1.0
            var value = 0.88 + 0.01 * sign
            if !toggles.frameInit { value += 0.03 * sign + 0.001 * sign * Double(sample / 2) }
            if !toggles.temporalConditioning { value += 0.0001 * sign * Double(1 + sample / 2) }
            if !toggles.spatialConditioning { value -= 0.23 + 0.002 * sign * Double(1 + sample / 2) }
            return value
        }
    }

    private func verdicts(_ content: ReportContent) throws -> [Design.Step: Verdict] {
        let contrasts = try Report(content).comparisons.contrasts
        return Dictionary(uniqueKeysWithValues: contrasts.map { ($0.step, $0.assessment.verdict) })
    }

    @Test func eightSamplesShowALargeLossAmongFiveVariants() throws {
        let report = try Report(content())
        let contrasts = report.comparisons.contrasts
        #expect(contrasts.map(\.step.factor) == ["FrameInit", "T.Cond", "S.Cond", "S.Cond"])
        #expect(contrasts.map(\.assessment.verdict) == [.notEnoughData, .equivalent, .worse, .worse])
        #expect(contrasts[2].assessment.adjustedPValue == 1.0 / 128)
        let paragraphs = report.allFindings.map { $0.replacing(#/\.0+\b/#, with: "") }
        #expect(paragraphs.count == 3)
        #expect(paragraphs[0].hasPrefix("FrameInit: undecided."))
        #expect(
            paragraphs.suffix(2) == [
                "T.Cond makes no practical difference to QUALITY (FrameInit already off).",
                "S.Cond helps. Without it: worse in QUALITY (-23).",
            ])
    }

    @Test func moreVariantsAndAnotherOrderLeaveTheVerdictsAlone() throws {
        let four = try verdicts(content(Ablation.paperRows))
        for rows in [VerdictContent.fiveVariants, Ablation.factorialRows, Ablation.paperRows.reversed()] {
            let found = try verdicts(content(rows))
            #expect(found.filter { four[$0.key] != nil } == four)
        }
    }

    @Test func tooFewSamplesAreNotTestedAndNeverEquivalent() throws {
        let report = try Report(content(samples: 6))
        #expect(report.comparisons.contrasts.allSatisfy { $0.assessment.verdict == .notEnoughData })
        #expect(
            report.findingsText.replacing(#/\.[0-9]+/#, with: "")
                == "FrameInit: not tested. 6 samples cannot show a significant difference; at least 8 are needed. "
                + "T.Cond: not tested. S.Cond: not tested."
        )
        let table = try #require(report.table(titled: "Effect of removing"))
        #expect(table.cellTexts.allSatisfy { $0[2].hasSuffix("not tested") })
    }

    @Test func theMarginCanBeSetForAllMetricsOrOne() throws {
        func frameInit(_ margin: String) throws -> Verdict? {
            var content = content()
            let margins: Margins = try #require(Margins(margin))
            content.margins = margins
            return try Report(content).comparisons.contrasts.first?.assessment.verdict
        }
        #expect(try frameInit("10%") == .equivalent)
        #expect(try frameInit("10%,quality=1%") == .notEnoughData)
        // Absolute margins are in the tables' units, which are hundredths here.
        #expect(try frameInit("quality=8") == .equivalent)
        #expect(try frameInit("quality=0.5") == .notEnoughData)
        for text in ["", "1%,", "=1", "a=b=1", "psnr"] { #expect(Margins(text) == nil) }
    }

    @Test func ratesThatAgreeOnFewSamplesAreNotEquivalent() throws {
        var rate = VerdictContent.metric("moves")
        rate.isRate = true
        let content = VerdictContent.make(
            VerdictContent.variants(Ablation.paperRows), metrics: [rate, VerdictContent.metric("quality")],
            samples: 8
        ) { _, _, _ in 1 }
        let contrasts = try Report(content).comparisons.contrasts
        #expect(
            contrasts.filter { $0.metric == "moves" }.allSatisfy { $0.assessment.verdict == .notEnoughData })
        #expect(
            contrasts.filter { $0.metric == "quality" }.allSatisfy { $0.assessment.verdict == .equivalent })
    }

    @Test(arguments: [8, 64]) func distributionMetricsNeedFiftySamples(_ samples: Int) throws {
        var content = content(samples: samples)
        VerdictContent.addDistance(to: &content) { $0.toggles?.spatialConditioning == true ? 143 : 132 }
        let report = try Report(content)
        let contrast = try #require(report.comparisons.contrasts.last)
        #expect(contrast.assessment.words == (samples == 8 ? "not tested" : "better"))
        #expect((report.ranking?.unranked["fid"] != nil) == (samples == 8))
        #expect(try WrittenPage(report).text.contains("FID ↓ °") == (samples == 8))
    }

    @Test func variantsOfDifferentModelsAreNoContrast() {
        let rows = [Ablation(), Ablation(frameInit: false)]
        let variants = VerdictContent.variants(rows, of: "slow") + VerdictContent.variants(rows, of: "quick")
        let steps = Design(FactorGuess(variants).variants).steps.filter { $0.component != nil }
        #expect(steps.map(\.baseline) == ["slow", "quick"])
        #expect(steps.map(\.variant) == ["slow w/o FrameInit", "quick w/o FrameInit"])
        #expect(Design(FactorGuess([variants[0], variants[3]]).variants).steps.isEmpty)
    }

    @Test func theAblationTableComesFirstAndHasNoCosts() throws {
        var content = content()
        content.costs = [ReportContent.Cost(variantID: "Model", videos: 8, peakMemory: 3 << 29)]
        content.testSet.ablationNote =
            "T.Cond. and S.Cond. are switched off at inference, in weights that were trained with both. More."
        content.published = .bundled
        let report = try Report(content)
        let table = try #require(report.table(titled: ""))
        #expect(table.columns.map(\.title).prefix(4) == ["Variant", "FrameInit", "T.Cond", "S.Cond"])
        #expect(table.columns.count == 5)
        #expect(table.cellTexts.map { $0[1...3].joined() } == ["✓✓✓", "✗✓✓", "✗✗✓", "✗✗✗", "✓✓✗"])
        #expect(report.table(titled: "Cost")?.columns.contains { $0.title.contains("memory") } == false)
        let text = MarkdownRenderer().render(report.document)
        #expect(text.ranges(of: "switched off at inference").count == 1)
    }

    @Test func compareSaysWhichIsBetterAndHowItCorrects() throws {
        let report = try Report(content())
        let pair = RunComparison.Pair(variantID: "Model", baseline: "Model w/o S.Cond.")
        let comparison = try RunComparison(report, with: report, pairs: [pair])
        #expect(comparison.findings.first?.verdict == .better)
        #expect(comparison.legend.contains { $0.contains("correct") })
        let record =
            try JSONSerialization.jsonObject(with: Data(try comparison.json.utf8)) as? [String: Any]
        let finding = try #require((record?["findings"] as? [[String: Any]])?.first)
        #expect(finding["verdict"] as? String == "better")
        #expect(finding["direction"] as? String == "higher")
        #expect(finding["tests"] as? Int == 1)
        let lenient = try RunComparison(report, with: report, pairs: [pair], margins: Margins("50%"))
        #expect(lenient.findings.first?.verdict == .equivalent)
    }
}

@Suite struct FactorialEffectTests {
    /// The yields of the pilot plant in Box, Hunter and Hunter, Statistics for Experimenters, chapter 5, in standard order.
    private func yield(_ variant: Variant) -> Double {
        let toggles = variant.toggles ?? Ablation()
        let index =
            (toggles.frameInit ? 1 : 0) + (toggles.temporalConditioning ? 2 : 0)
            + (toggles.spatialConditioning ? 4 : 0)
        return [60, 72, 54, 68, 52, 83, 45, 80][index]
    }

    private let expected = [23, -5, 1.5, 1.5, 10, 0, 0.5]

    /// Samples differ much from each other. The scatter within them cancels in pairs of samples.
    private var content: ReportContent {
        VerdictContent.make(VerdictContent.variants(Ablation.factorialRows), samples: 64) {
            variant, _, sample in
            let scatter = sin(yield(variant) * Double(1 + sample / 2)) * (sample.isMultiple(of: 2) ? 1 : -1)
            return yield(variant) + Double(sample % 7) + 0.3 * scatter
        }
    }

    @Test func effectsHaveTheirKnownValues() throws {
        var content = content
        VerdictContent.addDistance(to: &content, value: yield)
        let report = try Report(content)
        for metric in ["quality", "fid"] {
            let effects = report.comparisons.effects.filter { $0.metric == metric }
            #expect(effects.map(\.components.count) == [1, 1, 1, 2, 2, 2, 3])
            for (effect, value) in zip(effects, expected) {
                let interval = try #require(effect.assessment.interval)
                #expect(abs(effect.assessment.difference - value) < 1e-9)
                #expect((interval.lower...interval.upper).contains(value))
                #expect(interval.upper - interval.lower < 1)
            }
        }
        let verdicts = report.comparisons.effects.prefix(6).map(\.assessment.verdict)
        #expect(verdicts == [.better, .worse, .better, .higher, .higher, .equivalent])
        #expect(report.findingsText.contains("FrameInit and S.Cond interact"))
    }

    @Test func effectsAndContrastsAreInTheJSONFile() throws {
        let report = try Report(content)
        let record = try JSONRenderer().read(try JSONRenderer().render(report))
        #expect(record.effects == report.comparisons.effects)
        #expect(record.contrasts == report.comparisons.contrasts)
        #expect(record.contrasts?.count == 12)
        #expect(record.effects?.prefix(4).map(\.assessment.verdict) == [.better, .worse, .better, .higher])
    }

    @Test func anIncompleteDesignHasNoEffects() throws {
        var content = content
        let last = content.variants.removeLast()
        content.scores.removeAll { $0.video.variantID == last.id }
        #expect(try Report(content).comparisons.effects.isEmpty)
    }
}
