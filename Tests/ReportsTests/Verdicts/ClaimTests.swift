import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import TestSupport
import Testing

/// Plants a truth in scores with normal noise, and checks the claims of the page.
@Suite struct ClaimTests {
    private static let subject = "subject_consistency"
    private static let pair = [Variant(id: "old"), Variant(id: "new")]
    private static let chain = VerdictContent.variants(Ablation.paperRows)

    /// - Parameter shift: of a variant, a metric's position and a sample, in points; nil for a missing video. Differences have a
    ///   standard deviation of `noise` points.
    private func planted(
        _ variants: [Variant], metrics ids: [String] = [subject], samples: Int = 48, noise: Double = 0.8,
        seed: Int = 0,
        shift: (Variant, Int, Int) -> Double? = { _, _, _ in 0 }
    ) -> ReportContent {
        var random = SplitMix64(seed: UInt64(seed))
        func uniform() -> Double { (Double(random.next() >> 12) + 0.5) * 0x1p-52 }
        return VerdictContent.make(
            variants, metrics: ids.map { VerdictContent.metric($0) }, samples: samples, categories: 2
        ) { variant, metric, sample in
            let error: Double = noise * (-log(uniform())).squareRoot() * cos(2 * .pi * uniform())
            return shift(variant, ids.firstIndex(of: metric.id)!, sample).map { (80 + $0 + error) / 100 }
        }
    }

    private func report(_ content: ReportContent) throws -> Report {
        try Report(content, bootstrap: .init(resamples: 20))
    }

    private func page(_ content: ReportContent) throws -> FirstPage { FirstPage(try report(content)) }

    /// - Parameter gains: of FrameInit, T.Cond and S.Cond, for each metric.
    private func ablation(_ gains: [Double]..., metrics: [String] = [subject, "clipsim"]) -> ReportContent {
        planted(Self.chain, metrics: Array(metrics.prefix(gains.count))) { variant, metric, _ in
            zip(Ablation.Component.allCases, gains[metric]).reduce(0) {
                $0 + (variant.toggles![$1.0] ? $1.1 : 0)
            }
        }
    }

    private static let designs = [
        pair, chain, VerdictContent.variants(Ablation.factorialRows),
        FirstPageTests.grid(guidance: [1, 2, 3], steps: [1, 2]),
        (1...9).map { Variant(id: "step_\($0)00") },
    ]
    private static let threeMetrics = [subject, "clipsim", "motion_smoothness"]

    /// The promise is at most 5 % of pages. These seeds give 3.6 %, and it takes 500 pages to tell that from twice as many.
    @Test(.slow) func noiseRarelyMakesAClaim() throws {
        let falsePages = try (0..<500).count { seed in
            let content = planted(Self.designs[seed % 5], metrics: Self.threeMetrics, samples: 12, seed: seed)
            return try page(content).claims.contains(where: \.assertsDifference)
        }
        #expect(falsePages <= 25)
    }

    @Test func anEffectIsStated() throws {
        let found = try (0..<10).count { seed in
            let winner = Self.designs[seed % 5][1].id
            let content = planted(Self.designs[seed % 5], metrics: Self.threeMetrics, seed: seed) {
                variant, metric, _ in
                variant.id == winner && metric == 0 ? 0.8 : 0
            }
            return try page(content).claims.contains {
                $0.finding != nil && $0.kind == .better && $0.variants.contains(winner)
            }
        }
        #expect(found >= 9)
    }

    @Test func harmIsHeadedAsHarmAndNamesWhatWasOff() throws {
        let first = try page(ablation([0, -2, 0], metrics: ["clipsim"])).findings[1]
        #expect(first.plain.hasPrefix("T.Cond does harm. Without it (FrameInit already off):"))
        #expect(first.claims.map(\.variants) == [[Self.chain[2].id]])
    }

    @Test func aGainAndALossAreOneFinding() throws {
        let frameInit = try #require(try page(ablation([2, 5, 8], [-3, 0, 0])).findings.first)
        #expect(frameInit.claims.map(\.variants) == [[Self.chain[0].id], [Self.chain[1].id]])

        let models = planted(Self.pair, metrics: ["a", "b"]) { variant, metric, _ in
            variant.id == "new" ? [4, -3][metric] : 0
        }
        #expect(try page(models).findings.map { Set($0.claims.flatMap(\.variants)) } == [["new", "old"]])
        #expect(try page(models).findings.map(\.outcome) == [.mixed])
    }

    @Test(arguments: [nil, "clipsim=2", "1%"]) func theMarginIsTheMetricsOwnUnlessOneIsChosen(margin: String?)
        throws
    {
        var content = planted(Self.pair, metrics: ["motion_smoothness"], noise: 0.1) { variant, _, _ in
            variant.id == "new" ? 0.6 : 0
        }
        let stored = try JSONEncoder().encode(margin.flatMap { Margins($0) })
        content.margins = try JSONDecoder().decode(Margins?.self, from: stored)
        #expect(try page(content).claims.first?.kind == (margin == "1%" ? .equivalent : .better))
    }

    @Test(arguments: [false, true]) func equivalentNeighboursDoNotMakeEquivalentEnds(stopsEarly: Bool) throws
    {
        let variants = (1...5).map { Variant(id: "step_\($0)00") }
        var content = planted(variants, samples: stopsEarly ? 320 : 12, noise: 0.02) { variant, _, _ in
            0.25 * Double(variants.firstIndex(of: variant)!)
        }
        if stopsEarly {
            content.stopping = StoppingRule(
                metrics: [Self.subject], variants: variants, seed: 0, order: (0..<320).map { "s\($0)" })
        }
        let stated = try page(content).claims.filter { $0.finding != nil }
        #expect(stated.contains { $0.kind == .better })
        let equivalent = stated.filter { $0.kind == .equivalent }.flatMap { $0.variants + $0.baselines }
        #expect(equivalent.contains("step_400") && !equivalent.contains("step_100"))
    }

    @Test func quotedNumbersAreThoseOfTheTestedSamples() throws {
        let content = planted(Self.pair, noise: 0.01) { variant, _, sample in
            guard variant.id == "new" else { return sample < 24 ? -12 : 0 }
            return sample < 24 ? nil : -1.5
        }
        let finding = try #require(try page(content).findings.first { $0.kind == .effect })
        #expect(finding.claims[0].samples == 24)
        #expect(
            finding.plain.contains(#/^old .* \(\+1\.50* on 24 shared samples\)/#),
            "\(finding.plain)")
    }

    @Test func smallSetsAreNeitherQuotedNorCharted() throws {
        var content = planted(FirstPageTests.grid(guidance: [1, 2, 3], steps: [1]), metrics: [], samples: 10)
        VerdictContent.addDistance(to: &content) { $0.id.contains("guidance 1") ? 16 : 8 }
        let page = try WrittenPage(content)
        #expect(page.text.contains("FID ↓ ° (biased at this N)"))
        #expect(!page.findings.joined().contains("16"))
        #expect(page.files.keys.filter { $0.hasSuffix(".svg") } == [])
    }

    @Test func programsGetTheFactsAboutControlsAndWeights() throws {
        var control = Variant(id: "still")
        control.isControl = true
        var content = planted(Self.pair + [control], samples: 12, noise: 0.01) { variant, _, _ in
            ["old": 0, "new": 1, "still": 19][variant.id]
        }
        content.metrics[0].weights = .custom
        #expect(try page(content).claims.map(\.kind) == [.better, .weights, .control])
        #expect(try WrittenPage(content).lines.count { $0.contains("custom weights") } == 1)
    }

    @Test(arguments: [2, 12]) func identicalVideosAreNoMeasurement(samples: Int) throws {
        var content = planted(
            FirstPageTests.grid(guidance: [0.5, 1], steps: [1]), samples: samples, noise: 0)
        for variant in content.variants {
            content.storedVideos[variant.id] = [.init(sample: "s0", contents: "same")]
        }
        let page = try page(content)
        #expect(
            page.findings.map(\.plain) == [
                "guidance had no effect: guidance 0.5 and guidance 1 have identical videos."
            ])
        #expect(page.claims.map(\.kind) == [.identical])
        #expect(page.tableText.contains("≡"))
    }

    @Test func samplesOfAGroupCountOnce() throws {
        var content = planted(Self.pair, noise: 0.1) { variant, _, sample in
            variant.id == "new" ? [3, 3, -1][sample / 16] : 0
        }
        #expect(try page(content).claims.map(\.kind) == [.better])
        for sample in 0..<48 { content.sampleGroups["s\(sample)"] = "g\(sample / 8)" }
        #expect(try page(content).claims.map(\.kind) == [.undecided])
    }

    @Test func testSetsShareTheErrorRateAndManyShareTheirFindings() throws {
        func content(gain: Double, testSetCount: Int) -> ReportContent {
            var content = planted(Self.pair, metrics: ["a"], samples: 10) { variant, _, _ in
                variant.id == "new" ? gain : 0
            }
            content.provenance.testSetCount = testSetCount
            return content
        }
        let pValues = try [1, 3].map {
            try #require(try page(content(gain: 5, testSetCount: $0)).claims[0].test).pValue
        }
        #expect(abs(pValues[1] / pValues[0] - 3) < 1e-9)

        let testSets = try zip(["A", "B", "C"], [5.0, 6, -4]).map {
            SweepDocument.TestSet($0, ReportPages(try report(content(gain: $1, testSetCount: 3))))
        }
        let findings = try #require(SweepDocument(title: "Sweep", testSets).page).findings
        #expect(findings.map { $0.claims.flatMap(\.variants) } == [["new"], ["new"], ["old"]])

        let many = try ["A", "B", "C", "D"].map {
            SweepDocument.TestSet($0, ReportPages(try report(content(gain: 5, testSetCount: 4))))
        }
        let merged = try #require(SweepDocument(title: "Sweep", many).page).findings
        #expect(merged.map(\.claims.count) == [4])
    }

    @Test func distributionMetricsHaveAShareOfTheErrorRate() throws {
        var content = planted(Self.pair, samples: 64)
        VerdictContent.addDistance(to: &content) { $0.id == "new" ? 90 : 100 }
        let report = try report(content)
        let alone = try #require(report.comparisons.comparison("new", with: "old", in: "fid")).pValue
        let claim = try #require(try JSONRenderer().read(JSONRenderer().render(report)).claims?.first)
        #expect(claim.metrics == ["fid"])
        #expect(abs(try #require(claim.test).pValue / alone - 6) < 1e-9)
    }

    @Test(arguments: [-1, 0]) func theAdvisedSamplesTestEveryCellWithTheSameMarkEverywhere(surplus: Int)
        throws
    {
        let variants = FirstPageTests.grid(guidance: [1, 2, 3], steps: [1, 2])
        let samples =
            Evidence.samplesNeeded(for: Design(FactorGuess(variants).variants), testSetCount: 1) + surplus
        let content = planted(variants, samples: samples, noise: 0.05) { variant, _, _ in
            variant.id.contains("steps 2") ? 3 : 0
        }
        let page = try WrittenPage(content)
        #expect(page.text.contains("are needed") == (surplus < 0))
        guard surplus == 0 else { return }

        let pasted = WrittenPage.tables(
            in: try #require(page.files["tables/variants.md"]).replacing("\u{A0}", with: " "))[0]
        let cells = page.tables[0].dropFirst().compactMap(\.last)
        #expect(cells.count { $0.hasSuffix("▼") } == 3)
        #expect(pasted.dropFirst().compactMap(\.last) == cells)
    }
}
