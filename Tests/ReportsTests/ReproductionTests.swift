import AnalysisTestSupport
import Metrics
import Reports
import Statistics
import Testing

/// The page of `sweep paper`, for planted values of Table 3.
@Suite struct ReproductionTests {
    private static let fvd = "fvd@i3d-tats"

    /// The paper's FVDs, but for the last, which is 100 lower.
    private func content() -> ReportContent {
        var content = VerdictContent.make(
            VerdictContent.variants(Ablation.paperRows, of: "ConsistI2V"), metrics: [], samples: 0
        ) { _, _, _ in nil }
        content.testSet = .init(
            id: "ucf-101", version: "2.0", title: "UCF-101", categories: [.init(name: "all", samples: 2048)])
        content.provenance.weights = []
        content.metrics = [
            MetricInfo(id: Self.fvd, version: 1, title: "FVD", direction: .lower, scale: 1, source: "here")
                .withRegisteredTraits
        ]
        content.metrics[0].weights = .official
        for (index, value) in [180, 245.79, 224.16, 604.48].enumerated() {
            content.variants[index].weights = .official
            content.variants[index].settings = [VariantSetting("steps", "50", origin: .commandLine)]
            content.setValues.append(
                ReportContent.SetValue(
                    variantID: content.variants[index].id, metric: Self.fvd,
                    .init(value: value, videos: 2048, vectors: 2048)))
        }
        return content
    }

    private func sweep(_ content: ReportContent) throws -> SweepDocument {
        let testSets = [
            SweepDocument.TestSet("ablation", ReportPages(try PlantedScores.report(content))),
            .init("bench", nil),
        ]
        return SweepDocument(title: "Sweep", testSets, paperTables: ["ablation": 3, "bench": 2])
    }

    @Test func comparableValuesHaveTheirDifferences() throws {
        let page = try WrittenPage(sweep(content()))
        #expect(
            page.lines.filter { $0.hasPrefix("## Table") } == [
                "## Table 2: I2V-Bench", "## Table 3: Ablation of ConsistI2V on UCF-101",
            ])
        try #require(page.tables.count == 1)
        #expect(page.tables[0][1] == ["FVD ↓", "ConsistI2V", "180.00", "177.66", "+2.34", "8.88"])
        #expect(page.tables[0][4].suffix(4) == ["604.48", "704.48", "-100.00 ✗", "35.22"])
        #expect(page.tables[0][5].suffix(4) == ["not computed", "56.22", "–", "–"])
        #expect(page.findings[1].hasPrefix("3 of 4 values match the paper"))
        #expect(page.text.contains("**Comparable with the paper:**"))
        #expect(page.text.contains("(table-3.md)"))
    }

    @Test(arguments: [Provenance.demo, .synthetic], [true, false])
    func standInWeightsGiveNoDifference(weights: Provenance, ofMetric: Bool) throws {
        var content = content()
        if ofMetric { content.metrics[0].weights = weights }
        for index in content.variants.indices where !ofMetric { content.variants[index].weights = weights }
        let page = try WrittenPage(sweep(content))
        #expect(page.tables[0][0] == ["Metric", "Variant", "Ours", "Published"])
        #expect(page.findings[1].contains("cannot tell"))
        let results = page.text.split(separator: "## Set-up")[0]
        #expect(results.ranges(of: "\(weights.rawValue) weights").count == 1)
    }

    @Test func everyDepartureIsAnObstacle() throws {
        func obstacles(_ change: (inout ReportContent) -> Void) throws -> [Comparability.Obstacle]? {
            var content = content()
            change(&content)
            return try sweep(content).page?.reproduction?.tables.last?.comparability.obstacles
        }
        #expect(try obstacles { _ in } == [])
        #expect(try obstacles { $0.metrics[0].weights = .unverified } == [])
        #expect(try obstacles { $0.variants[0].weights = .custom } == [.weights(.custom)])
        #expect(try obstacles { $0.setValues[0].result.videos = 2000 } == [.missingVideos])
        #expect(
            try obstacles { $0.setValues[0].result.videos = 4096 } == [.setSize(found: 4096, published: 2048)]
        )
        #expect(
            try obstacles { $0.setValues[0].conditions.frameOptions = ["--crop left"] } == [
                .frameOptions("--crop left")
            ])
        #expect(try obstacles { $0.provenance.testSetStatus = .outdated } == [.status(.outdated)])
        let fewer = try obstacles { $0.testSet.categories[0].samples = 16 }
        #expect(fewer?.first == .samples(found: 16, published: 2048, testSet: "UCF-101"))
        let faster = try obstacles { $0.variants[0].settings?[0].value = "25" }
        #expect(faster == [.setting(name: "steps", found: "25", published: "50")])
        // Other data get the usual page.
        #expect(try obstacles { $0.testSet.id = "folder" } == nil)
    }

    @Test(arguments: [1, 5]) func aVBenchTotalSaysWhetherItIsComparable(seeds: Int) throws {
        let variant = Variant(id: "mine", seeds: Array(0..<UInt64(seeds)), weights: .custom)
        var content = PlantedScores.content(
            [variant], metrics: VBenchTotals.dimensions.map(\.metric), samples: 4)
        #expect(
            try WrittenPage(content).text.contains(
                "**Not comparable with the leaderboard.** Samples: not VBench's."))

        content.testSet.id = "vbench-i2v"
        content.testSet.categories[0].samples = 1118
        let expected =
            seeds == 5 ? "**Comparable with the leaderboard:**" : "videos per sample 1 instead of 5"
        #expect(try WrittenPage(content).text.contains(expected))
    }
}
