import AnalysisTestSupport
import Reports
import Testing

@Suite("A difference leads to its videos")
struct LargeLossTests {
    private static let metric = "subject_consistency"

    /// The second removal costs samples 1 to 4 from 11 to 14 points, and leaves the others alone. The first costs all samples 3.
    private let content = PlantedScores.content(
        VerdictContent.variants(Array(Ablation.paperRows.prefix(3))), metrics: [metric], samples: 16, noise: 0
    ) { variant, _, sample in
        guard variant.toggles?.frameInit == false else { return 0 }
        let isHarmed = variant.toggles?.temporalConditioning == false && (1...4).contains(sample)
        return isHarmed ? -13 - Double(sample) : -3
    }

    @Test func thePageNamesAndShowsThem() throws {
        var content = content
        content.timelines = content.scores.map {
            .init(video: $0.video, frames: 2, framesPerSecond: 8, events: [], series: [:])
        }
        let page = try PlantedScores.page(content)
        let finding = try #require(page.findings.first { $0.kind == .undecided })
        for fact in ["4 samples", "11.00", "14.00", "s4"] { #expect(finding.plain.contains(fact)) }
        #expect(page.sideBySide?.rows.last?.videos.first??.sample == "s4")
    }

    @Test func equivalenceElsewhereDoesNotHeadThem() throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(frameInit: false)])
        let content = PlantedScores.content(variants, metrics: [Self.metric, "clipsim"], samples: 16) {
            variant, metric, sample in variant == variants[1] && metric == Self.metric && sample < 3 ? -12 : 0
        }
        let finding = try #require(PlantedScores.page(content).findings.first { $0.kind == .undecided })
        #expect(finding.claims.contains { $0.kind == .equivalent })
        #expect(finding.plain.contains("3 samples") && !finding.plain.contains("CLIPSIM"))
    }

    @Test func aComparisonListsThemWithItsTies() throws {
        let report = try PlantedScores.report(content)
        let pair = RunComparison.Pair(variantID: content.variants[2].id, baseline: content.variants[1].id)
        let extremes = try #require(
            try RunComparison(report, with: report, pairs: [pair]).findings.first?.extremes)
        #expect(extremes.largest.map(\.sample) == ["s4", "s3", "s2", "s1"])
        #expect(extremes.ties == 12)
    }

    @Test func noiseNamesNoSample() throws {
        let named = try (0..<40).count { seed in
            let page = try PlantedScores.page(PlantedScores.content(samples: 16, noise: 4, seed: seed))
            return page.findings.contains { $0.plain.contains(" lose") }
        }
        #expect(named <= 2)
    }
}
