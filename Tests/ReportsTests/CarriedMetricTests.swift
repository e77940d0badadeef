import AnalysisTestSupport
import Reports
import Testing

@Suite("A metric of an earlier command changes no finding")
struct CarriedMetricTests {
    private static let systems = VerdictContent.variants(VerdictContent.fiveVariants)

    private func content(_ fresh: ReportContent, carrying earlier: ReportContent) -> ReportContent {
        var used = fresh
        used.metrics = earlier.metrics + fresh.metrics
        for index in earlier.metrics.indices { used.metrics[index].carriedFrom = "run 1" }
        used.scores += earlier.scores
        return used
    }

    /// - Parameter variants: how many of them have the carried metrics.
    @Test(arguments: [2, 5], [0, 0.6]) func findingsMarksAndClaimsStay(variants: Int, effect: Double) throws {
        let full = Self.systems[0].id
        let requested = PlantedScores.content(Self.systems, categories: 2, noise: 1) { system, _, _ in
            system.id == full ? effect : 0
        }
        let carried = ["motion_smoothness", "dynamic_degree"]
        let earlier = PlantedScores.content(
            Array(Self.systems.prefix(variants)), metrics: carried, categories: 2, seed: 1
        ) { system, _, _ in
            system.id == full ? -5 : 0
        }
        let fresh = try PlantedScores.report(requested)
        let used = try PlantedScores.report(content(requested, carrying: earlier))
        let freshPage = FirstPage(fresh)
        let usedPage = FirstPage(used)

        #expect(usedPage.findings.map(\.plain) == freshPage.findings.map(\.plain))
        #expect(used.allFindings == fresh.allFindings)
        #expect(usedPage.claims == freshPage.claims)
        #expect(usedPage.marks() == freshPage.marks())
        #expect(usedPage.table.measures.map(\.metric.id) == ["subject_consistency"] + carried)
        #expect(usedPage.marks(inRow: 1).contains(.better))
    }

    @Test func aCopyThatOnlyACarriedMetricRevealsKeepsItsOtherVerdicts() throws {
        let requested = PlantedScores.content(metrics: ["ssim"]) { system, _, _ in system.id == "new" ? 5 : 0
        }
        let earlier = VerdictContent.make(
            PlantedScores.pair, metrics: [VerdictContent.metric("psnr")], samples: 48
        ) { system, _, _ in
            system.id == "new" ? 100 : 20
        }
        let page = try PlantedScores.page(content(requested, carrying: earlier))
        #expect(page.marks() == [nil, .better])
        #expect(page.marks(inRow: 1) == [nil, .untested])
    }
}
