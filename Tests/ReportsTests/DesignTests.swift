import AnalysisTestSupport
import Foundation
import Reports
import Testing

@Suite("Factors in reports")
struct DesignTests {
    /// Every combination of some values of guidance and of steps.
    private func variants(guidance: [Double], steps: [Int] = [], rows: [Ablation] = [Ablation()]) -> [Variant]
    {
        func factor(_ name: String, _ level: String) -> VariantSetting {
            var setting = VariantSetting(name, level, origin: .plan)
            setting.level = level
            return setting
        }
        let combinations = guidance.flatMap { value -> [[VariantSetting]] in
            let first = factor("guidance", VariantSetting.text(ofNumber: "\(value)"))
            return steps.isEmpty ? [[first]] : steps.map { [first, factor("steps", "\($0)")] }
        }
        return combinations.flatMap { settings in
            rows.map { row in
                let name = "Model (\(settings.map { "\($0.name) \($0.value)" }.joined(separator: ", ")))"
                var variant = Variant(id: row.title(of: name), toggles: row)
                variant.model = "Model"
                variant.settings = settings
                return variant
            }
        }
    }

    @Test func aSettingOfOneModelIsNotFixedForAll() {
        let variants = ["frames", "num_frames"].enumerated().map { index, name in
            var variant = Variant(id: "model\(index)")
            variant.settings = [VariantSetting("width", "64"), VariantSetting(name, "\(16 + index)")]
            return variant
        }
        let fixed = SettingsSummary(variants, Design(variants)).fixed
        #expect(fixed == ["width 64", "frames 16 (model0)", "num_frames 17 (model1)"])
    }

    @Test func theTitleGivesASettingOnlyToTheModelThatHasIt() throws {
        let content = PlantedScores.content(variants(guidance: [1, 2]) + [Variant(id: "Baseline")])
        let text = MarkdownRenderer().render(try PlantedScores.report(content).document)
        let title = text.prefix { !$0.isNewline }
        #expect(title.contains("guidance of Model"))
        #expect(!title.contains("Baseline"))
    }

    private func guidance(of variant: Variant) -> Double { Double(variant.settings?[0].value ?? "") ?? 0 }

    /// Scores that peak at a guidance of 4, with a little noise.
    private func report(_ variants: [Variant], samples: Int = 16) throws -> Report {
        try Report(
            VerdictContent.make(variants, samples: samples) { variant, _, sample in
                guard variant.isControl != true else { return 1 }
                let distance = abs(guidance(of: variant) - 4)
                return 0.9 - 0.02 * distance + 0.001 * sin(Double(sample) * (1 + distance))
            })
    }

    @Test func anOrderedFactorComparesNeighboursInNumericOrder() {
        let design = Design(variants(guidance: [10, 1, 7.5, 4]))
        #expect(design.factors.map { $0.levels.map(\.name) } == [["1", "4", "7.5", "10"]])
        #expect(Set(design.steps.map { "\($0.from) \($0.to)" }) == ["1 4", "4 7.5", "7.5 10"])
    }

    @Test func plannedComparisonsDifferInOneFactor() throws {
        let design = Design(variants(guidance: [1, 4, 7.5], steps: [10, 50], rows: Ablation.paperRows))
        // Guidance: 2 × 2 × 4. Steps: 3 × 1 × 4. Components: 3 × 2 × 3.
        #expect(design.families.map(\.count) == [16, 12, 18])
        for step in design.steps {
            let baseline = try #require(design.variant(step.baseline)).levels
            let variant = try #require(design.variant(step.variant)).levels
            #expect(baseline.keys.filter { baseline[$0] != variant[$0] } == [step.factor])
        }
    }

    @Test func theNumberOfTestsIsLinearInThatOfTheVariants() throws {
        let report = try report(variants(guidance: (0..<200).map { 1 + Double($0) / 8 }), samples: 4)
        #expect(report.comparisons.contrasts.count == 199)
        #expect(report.comparisons.all.count < 400)
    }

    @Test func oneFactorGetsACurveAndTwoAHeatMap() throws {
        func figures(_ variants: [Variant]) throws -> [String] {
            try report(variants).document.blocks.compactMap {
                if case .figure(let path, _, _) = $0 { path } else { nil }
            }
        }
        #expect(try figures(variants(guidance: [1, 4, 7.5])).contains("assets/by-guidance-quality.svg"))
        #expect(
            try figures(variants(guidance: [1, 4], steps: [10, 50])).contains { $0.contains("heat-map") })
    }

    @Test func theControlIsNeverTheWinner() throws {
        var still = Variant(id: "still")
        still.isControl = true
        let report = try report(variants(guidance: [1, 4, 7.5]) + [still])
        #expect(report.allFindings[0].hasPrefix("guidance 4 is best"))
        #expect(FirstPage(report).claims.contains { $0.kind == .control })
        #expect(!report.comparisons.all.contains { [$0.variantID, $0.baseline].contains("still") })
    }
}
