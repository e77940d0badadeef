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
        #expect(page.findings.map(\.kind) == [.motion])
        #expect(Set(page.claims.map(\.kind)) == [.higher])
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
        let finding = try PlantedScores.page(content).findings[0]
        #expect(finding.claims.map(\.kind) == (loss > 0 ? [.better, .higher, .lessMotion] : [.higher]))
        #expect(
            finding.plain.hasPrefix(
                loss > 0 ? "S.Cond reduces motion. " : "S.Cond changes the amount of motion. "))
        #expect(finding.plain.contains("move significantly more"))
    }

    @Test func eachWinnerThatMovesLessHasItsCaveat() throws {
        let shifts = [
            "ours": ["subject_consistency": 4.0, Self.flicker: 6, Self.motion: -40],
            "rival": ["subject_consistency": 4, Self.flicker: 3, Self.motion: -20],
            "weak": ["subject_consistency": -20, Self.flicker: 6, Self.motion: 0],
        ]
        let content = PlantedScores.content(
            shifts.keys.sorted().map { Variant(id: $0) },
            metrics: ["subject_consistency", Self.flicker, Self.motion]
        ) { variant, metric, _ in shifts[variant.id]?[metric] }
        let findings = try PlantedScores.page(content).findings
        #expect(findings.flatMap(\.claims).contains { $0.kind == .lessMotion })
        for finding in findings {
            let winners = finding.claims.filter { $0.kind == .better }.flatMap(\.variants)
            let cautioned = finding.claims.filter { $0.kind == .lessMotion }.flatMap(\.variants)
            #expect(Set(cautioned) == Set(winners).subtracting(["weak"]), "\(finding.plain)")
            if finding.plain.contains("reduces motion") { #expect(finding.plain.contains("; ")) }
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
        #expect(comparison.caveats.count { $0.hasPrefix("“new”") } == caveats)
    }

    @Test func aFewLargeChangesInMotionGiveNoUpperEstimate() throws {
        let content = PlantedScores.content(metrics: ["dynamic_degree@flow"], samples: 12, noise: 0) {
            variant, _, sample in
            guard variant.id == "new" else { return 0 }
            return sample < 3 ? 2000 : 0.1 * Double(sample % 3 - 1)
        }
        let table = try SelectedResults(PlantedScores.report(content)).printed("undecided")
        #expect(table.column(4).map(\.text) == [NumberFormat.missing])
    }

    /// Half the flow explains 6 dB at most.
    @Test(arguments: [(2.0, Finding.Kind.motion), (20, .effect)]) func lessMotionExplainsASmallGainInPSNR(
        decibels: Double, kind: Finding.Kind
    ) throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(spatialConditioning: false)])
        let content = PlantedScores.content(variants, metrics: ["psnr", "dynamic_degree@flow"]) {
            variant, metric, _ in
            let isFull = variant == variants[0]
            if metric == "psnr" { return isFull ? 100 * decibels : 0 }
            return isFull ? 0 : 80
        }
        #expect(try PlantedScores.page(content).findings[0].kind == kind)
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
        let expected: [Double?: [Claim.Kind]] = [
            nil: [.better], 0: [.better],
            -40: [.better, .lessMotion],
        ]
        #expect(page.statedKinds == expected[motion])
        #expect(page.findings[0].kind == (motion == -40 ? .motion : .effect))
    }

    @Test func aGainBeyondStillnessIsAnEffect() throws {
        let variants = VerdictContent.variants([Ablation(), Ablation(spatialConditioning: false)])
        let content = PlantedScores.content(variants, metrics: [Self.flicker, "clipsim", Self.motion]) {
            variant, metric, _ in
            variant == variants[0] ? 0 : metric == Self.motion ? 18 : -6
        }
        #expect(try PlantedScores.page(content).findings[0].kind == .effect)
    }
}
