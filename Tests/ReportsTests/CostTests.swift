import AnalysisTestSupport
import Foundation
import Records
import Reports
import Testing

@Suite struct CostTests {
    private static let steps = [5, 10, 20, 50]

    /// - Parameter loss: of quality, by the number of steps.
    private func page(
        metric: String = "quality", countsOperations: Bool = true, cost: (Int) -> Double = Double.init,
        loss: (Int) -> Double
    ) throws
        -> WrittenPage
    {
        let variants = FirstPageTests.grid(guidance: [2], steps: Self.steps)
        let stepsOf = Dictionary(uniqueKeysWithValues: zip(variants.map(\.id), Self.steps))
        var content = VerdictContent.make(
            variants, metrics: [VerdictContent.metric(metric)], samples: 24, categories: 2
        ) { variant, _, sample in
            let steps = stepsOf[variant.id] ?? 0
            return 0.9 - loss(steps) + 0.0008 * sin(Double(steps * (sample + 1)))
        }
        content.costs = zip(variants, Self.steps).map { variant, steps in
            let stage = Timing(
                stage: "denoise", seconds: cost(steps),
                operations: countsOperations ? cost(steps) * 1e12 : nil)
            return ReportContent.Cost(
                variantID: variant.id, videos: 24, secondsPerVideo: cost(steps), stages: [stage])
        }
        return try WrittenPage(content)
    }

    @Test(arguments: [true, false]) func theCheapestVariantThatIsNoWorseIsNamed(countsOperations: Bool) throws
    {
        let page = try page(countsOperations: countsOperations) { $0 < 20 ? 0.1 : 0 }
        let finding = try #require(page.findings.first { $0.contains("is enough") })
        #expect(
            finding.hasPrefix(
                "Model (guidance 2, steps 20) is enough: it is no worse than Model (guidance 2, steps 50)"))
        #expect(finding.hasSuffix(countsOperations ? "TFLOP per video." : "seconds per video."))
        #expect(page.files["assets/cost-quality.svg"]?.contains("against cost") == true)
        #expect(page.files["details.md"]?.contains("assets/cost-quality.svg") == true)
    }

    /// All are equally good. The rival costs most, and the ablation least.
    @Test func anAblationIsEnoughOnlyForItsOwnModel() throws {
        let variants =
            VerdictContent.variants([Ablation(), Ablation(frameInit: false)]) + [Variant(id: "rival")]
        var content = PlantedScores.content(variants, samples: 24, noise: 0.05)
        content.costs = zip(variants, [4.0, 1, 9]).map {
            ReportContent.Cost(variantID: $0.id, videos: 24, secondsPerVideo: $1, stages: [])
        }
        let saving = try #require(PlantedScores.page(content).findings.first { $0.kind == .saving })
        #expect(saving.claims.map(\.variants) == [[variants[1].id]])
        #expect(saving.claims.map(\.baselines) == [[variants[0].id]])
        #expect(try WrittenPage(content).files["assets/first-page.svg"]?.contains("against cost") == false)
    }

    @Test func noneIsNamedIfAllAreWorse() throws {
        let page = try page { $0 < 50 ? 0.1 : 0 }
        #expect(
            page.text.contains(
                "no cheaper variant is shown to be as good in every metric as the most expensive, Model (guidance 2, steps 50)"
            ))
        #expect(!page.text.contains("is enough"))
    }

    /// The default margin of the gate would let this loss pass.
    @Test func aLossBeyondTheMetricsOwnMarginIsNotEnough() throws {
        #expect(try !page(metric: "motion_smoothness") { $0 < 50 ? 0.007 : 0 }.text.contains("is enough"))
        #expect(try page(metric: "motion_smoothness") { _ in 0 }.text.contains("steps 50) (within ±0.2)"))
    }

    @Test func aSmallSavingIsNamedButIsNoFinding() throws {
        let page = try page(cost: { $0 == 20 ? 45 : Double($0) }, loss: { $0 < 20 ? 0.1 : 0 })
        #expect(page.text.contains(#/\*\*Cost:\*\* .*steps 20\) \(45.* is the cheapest variant/#))
        #expect(!page.text.contains("is enough"))
    }

    @Test func similarCostsAreNotCompared() throws {
        let page = try page(cost: { 100 + Double($0) / 10 }, loss: { _ in 0 })
        #expect(!page.text.contains("**Cost:**"))
        #expect(page.files["assets/cost-quality.svg"] == nil)
    }
}
