import AnalysisTestSupport
import Reports
import Statistics
import Testing

@Suite struct MotionTests {
    private static let motion = "dynamic_degree"
    private static let flicker = "temporal_flickering"

    @Test(arguments: [2, 3]) func moreMotionAloneMakesNoWinner(models: Int) throws {
        let variants = (PlantedScores.pair + [Variant(id: "third")]).prefix(models)
        let content = PlantedScores.content(Array(variants), metrics: [Self.motion]) { variant, _, _ in
            variant.id == "new" ? 12 : -30
        }
        let report = try PlantedScores.report(content)
        let page = FirstPage(report)
        #expect(page.findings.map(\.outcome) == [.lessMotion])
        #expect(Set(page.claims.map(\.kind)) == (models == 2 ? [.higher] : [.higher, .equivalent]))
        #expect(page.marks() == (models == 2 ? [nil, .movesMore] : [.movesLess, nil, .movesLess]))
        #expect(page.table.cell(page.table.measures[0], variants[1]).emphasis == .none)
        #expect(page.tableText.contains("DYNAMIC_DEGREE ↑"))

        #expect(JSONRenderer().summary(of: report).comparisons[0].verdict == .higher)
        // The gate keeps VBench's direction.
        let pair = RunComparison.Pair(variantID: "old", baseline: "new")
        #expect(RegressionGate(try RunComparison(report, with: report, pairs: [pair])).outcome == .failed)
    }

    @Test(arguments: [0.0, 6]) func aRemovalThatAddsMotionDoesNoHarm(loss: Double) throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(spatialConditioning: false)])
        let content = PlantedScores.content(variants, metrics: [Self.flicker, Self.motion]) {
            variant, metric, _ in
            guard variant == variants[1] else { return 0 }
            return metric == Self.motion ? 18 : -loss
        }
        let page = try PlantedScores.page(content)
        #expect(page.findings[0].outcome == (loss > 0 ? .steadier : .lessMotion))
        #expect(Set(page.statedKinds) == (loss > 0 ? [.better, .higher, .lessMotion] : [.higher]))
    }

    @Test func oneLineHasEveryWinnerThatMovesLess() throws {
        let shifts = [
            "ours": ["subject_consistency": 4.0, Self.flicker: 6, Self.motion: -40],
            "rival": ["subject_consistency": 6, Self.flicker: 3, Self.motion: -20],
            "weak": ["subject_consistency": -20, Self.flicker: 0, Self.motion: 0],
        ]
        let content = PlantedScores.content(
            shifts.keys.sorted().map { Variant(id: $0) },
            metrics: ["subject_consistency", Self.flicker, Self.motion]
        ) { variant, metric, _ in shifts[variant.id]?[metric] }
        let lines = try PlantedScores.page(content).findings.filter { $0.kind == .motion }
        #expect(lines.map { Set($0.claims.flatMap(\.variants)) } == [["ours", "rival"]])
    }

    /// The winner's flow is a twentieth of the loser's on two samples, which is too skewed for a verdict.
    @Test(arguments: [true, false]) func anUndecidedLossOfMotionGetsItsValues(isMeasured: Bool) throws {
        let metrics = [Self.flicker] + (isMeasured ? ["dynamic_degree@flow"] : [])
        let content = PlantedScores.content(metrics: metrics, samples: 8, noise: 0.01) {
            variant, metric, sample in
            guard metric == Self.flicker else { return variant.id == "old" && sample < 2 ? 1520 : 0 }
            return variant.id == "new" ? 3 : 0
        }
        let report = try PlantedScores.report(content)
        let line = try #require(FirstPage(report).findings.first { $0.kind == .motion }).plain
        let notes = try [TableStyle.full, .plainWithoutMarks].map {
            try SelectedResults(report, style: $0).printed("main").note
        }
        for text in [line] + notes {
            #expect(text.contains("less motion"))
            #expect(text.contains(#/new 80\.0[0-9]*, old 460\.0/#) == isMeasured, "\(text)")
        }
    }

    @Test(arguments: [(-40.0, 1), (0, 0), (40, 0)]) func aComparisonSaysWhetherTheWinnerMovesLess(
        motion: Double, caveats: Int
    ) throws {
        let content = PlantedScores.content(metrics: [Self.flicker, Self.motion]) { variant, metric, _ in
            guard variant.id == "new" else { return 0 }
            return metric == Self.motion ? motion : 5
        }
        let report = try PlantedScores.report(content)
        let comparison = try RunComparison(
            report, with: report, pairs: [.init(variantID: "old", baseline: "new")])
        #expect(comparison.caveats.count { $0.contains(": new ") } == caveats)
    }

    @Test(arguments: [0.0, 80]) func aGainInPSNRIsNoHelp(flow: Double) throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(spatialConditioning: false)])
        let content = PlantedScores.content(variants, metrics: ["psnr", "dynamic_degree@flow"]) {
            variant, metric, _ in
            let isFull = variant == variants[0]
            if metric == "psnr" { return isFull ? 200 : 0 }
            return isFull ? 0 : flow
        }
        #expect(try PlantedScores.page(content).findings[0].outcome == .closer)
    }

    /// `new` is better in a metric that favours static videos, and its pixels change a quarter as much.
    ///
    /// - Parameter motion: how its dynamic degree differs; nil if that was not measured.
    @Test(arguments: [nil, 0.0, -40], [flicker, "subject_consistency"]) func onlyFlowSaysThatAModelMovesLess(
        motion: Double?, lead: String
    ) throws {
        let metrics = [lead] + (motion == nil ? [] : [Self.motion])
        var content = PlantedScores.content(metrics: metrics) { variant, metric, _ in
            guard variant.id == "new" else { return 0 }
            return metric == lead ? 5 : motion
        }
        content.timelines = content.scores.map(\.video).uniqued().map { video in
            let change = FrameSeries(
                part: FrameSeries.motionPart, frames: [1], values: [video.variantID == "new" ? 5 : 20])
            return .init(
                video: video, frames: 2, framesPerSecond: 8, events: [],
                series: [FrameSeries.motionMetric: change])
        }
        let page = try PlantedScores.page(content)
        #expect(page.statedKinds.contains(.lessMotion) == (motion == -40))
        #expect(page.findings[0].outcome == .steadier)
    }

    @Test func aGainBeyondStillnessIsAnEffect() throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(spatialConditioning: false)])
        let content = PlantedScores.content(variants, metrics: [Self.flicker, "clipsim", Self.motion]) {
            variant, metric, _ in
            variant == variants[0] ? 0 : metric == Self.motion ? 18 : -6
        }
        #expect(try PlantedScores.page(content).findings[0].outcome == .helps)
    }
}
