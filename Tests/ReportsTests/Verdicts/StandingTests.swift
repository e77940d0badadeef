import AnalysisTestSupport
import Reports
import Statistics
import Testing

@Suite("Findings say what was measured, about the variants that one would choose")
struct StandingTests {
    private static let flicker = "temporal_flickering"
    private static let flow = "dynamic_degree@flow"

    private func page(_ gains: [String: Double]) throws -> FirstPage {
        try PlantedScores.page(
            PlantedScores.content(metrics: gains.keys.sorted()) { variant, metric, _ in
                variant.id == "new" ? gains[metric] : 0
            })
    }

    private static func checkpoints(of model: String, _ steps: [Int]) -> [Variant] {
        steps.map { step in
            var variant = Variant(id: "\(model) \(step)")
            var setting = VariantSetting("step", "\(step)", level: "\(step)")
            setting.kind = .checkpoint
            variant.model = model
            variant.settings = [setting]
            return variant
        }
    }

    @Test(arguments: [
        ([flicker: 5.0, flow: 0], Outcome.steadier, true), ([flicker: 5, flow: -40], .steadier, true),
        ([flicker: 5, flow: 40], .steadier, true), (["psnr": 200], .closer, true),
        ([flicker: 5, "clipsim": 5, flow: -40], .helps, false), ([flicker: -5, "clipsim": 5], .helps, true),
        ([flicker: 5, "psnr": -200], .steadier, true),
    ])
    func onlyAMetricThatStillnessCannotWinMakesBetter(
        gains: [String: Double], outcome: Outcome, hasCaveat: Bool
    ) throws {
        let findings = try page(gains).findings
        #expect(findings[0].outcome == outcome)
        #expect(findings.contains { $0.kind == .motion } == hasCaveat)
    }

    @Test(arguments: [flicker, "clipsim"]) func aLeadOverAllIsBestOnlyBeyondStillness(metric: String) throws {
        let variants = PlantedScores.pair + [Variant(id: "third")]
        let content = PlantedScores.content(variants, metrics: [metric]) { variant, _, _ in
            variant.id == "new" ? 5 : 0
        }
        #expect(try PlantedScores.page(content).statedKinds.contains(.best) == (metric == "clipsim"))
    }

    @Test func twoTrainingsMeetWithTheirBestCheckpoints() throws {
        let steps = [1000, 2000, 3000, 4000, 5000, 6000]
        let variants = Self.checkpoints(of: "low", steps) + Self.checkpoints(of: "high", steps)
        let shifts = ["low 3000": 5.0, "high 2000": 5, "low 2000": -9]
        let content = PlantedScores.content(variants, metrics: ["clipsim"], categories: 4) { variant, _, _ in
            shifts[variant.id] ?? 0
        }
        let first = try PlantedScores.page(content).findings[0]
        #expect(first.kind == .equivalent)
        #expect(Set(first.claims.flatMap { $0.variants + $0.baselines }) == ["low 3000", "high 2000"])
    }

    @Test func aModelIsRepresentedByItsFullVariantEvenIfAnotherRanksHigher() throws {
        var variants = VerdictContent.variants([Ablation(), Ablation(spatialConditioning: false)])
        variants.append(Variant(id: "rival"))
        let shifts = [variants[0].id: 0.0, variants[1].id: 9, "rival": 4]
        let content = PlantedScores.content(variants, metrics: ["clipsim"]) { variant, _, _ in
            shifts[variant.id]
        }
        let claims = try PlantedScores.page(content).findings[0].claims
        #expect(claims.map(\.variants) == [["rival"]])
        #expect(claims.map(\.baselines) == [[variants[0].id]])
    }

    @Test func anUndecidedCheckpointIsNotAsGood() throws {
        let variants = Self.checkpoints(of: "run", [1000, 2000, 3000, 4000])
        let content = PlantedScores.content(variants, metrics: ["clipsim"]) { variant, _, sample in
            switch variant.id {
            case "run 1000": -9
            case "run 2000": sample == 0 ? -60 : 0
            default: variant.id == "run 4000" ? 0.1 : 0
            }
        }
        let report = try PlantedScores.report(content)
        let claims = FirstPage(report).findings[0].claims
        #expect(claims.filter { $0.kind == .equivalent }.flatMap(\.baselines) == ["run 3000"])
        #expect(claims.filter { $0.kind == .undecided }.flatMap(\.baselines) == ["run 2000"])
        let table = try SelectedResults(report, style: .full).printed("best-checkpoints")
        #expect(table.rows.map { $0.map(\.text) } == [["CLIPSIM ↑", "run 4000", "run 3000", "run 2000"]])
    }

    @Test func aBetterMeanWithoutARankIsNamedInTheTitle() throws {
        let variants = Self.checkpoints(of: "run", [1000, 2000, 3000, 4000])
        let content = PlantedScores.content(variants, metrics: ["clipsim"]) { variant, _, sample in
            switch variant.id {
            case "run 1000": -9
            case "run 2000": sample < 3 ? 9 : nil
            default: variant.id == "run 4000" ? 0.1 : 0
            }
        }
        let title = try #require(PlantedScores.page(content).findings.first { $0.kind == .effect }).plain
            .prefix { $0 != "." }
        #expect(title.contains("4000") && title.contains("2000"), "\(title)")
    }

    @Test(arguments: [(0.1, "low 3000"), (3, "low 1000")])
    func onlyALeadThatMattersOutweighsTheOtherMetrics(lead: Double, representative: String) throws {
        let steps = [1000, 2000, 3000]
        let variants = Self.checkpoints(of: "low", steps) + Self.checkpoints(of: "high", steps)
        let content = PlantedScores.content(variants, metrics: ["clipsim", Self.flicker]) {
            variant, metric, _ in
            metric == "clipsim" ? (variant.id == "low 1000" ? lead : 0) : (variant.id == "low 3000" ? 5 : 0)
        }
        let first = try PlantedScores.page(content).findings[0]
        #expect(Set(first.claims.flatMap(\.variants)) == [representative])
    }

    @Test(arguments: [
        ("run", 9.0), ("run", 1.5), ("rival", 9), ("rival", 1.5), ("run 1000", 9), ("run 2000", 9),
    ])
    func aConfoundOfAnotherVariantDoesNotChooseTheCheckpoint(smaller: String, ofRival: Double) throws {
        let variants = Self.checkpoints(of: "run", [1000, 2000, 3000, 4000]) + [Variant(id: "rival")]
        var shifts = ["run 1000": 0, "run 2000": 1, "run 3000": 4, "run 4000": 2, "rival": ofRival]
        shifts[smaller]? += 9
        var content = PlantedScores.content(variants, metrics: [Self.flicker]) { variant, _, _ in
            shifts[variant.id]
        }
        for (index, score) in content.scores.enumerated() {
            let size = score.video.variantID.hasPrefix(smaller) ? "32×32" : "64×64"
            content.scores[index].conditions = ScoreConditions([.size: size])
        }
        let claims = try PlantedScores.page(content).findings.flatMap(\.claims)
        let amongCheckpoints = claims.filter { !($0.variants + $0.baselines).contains("rival") }
        #expect(Set(amongCheckpoints.flatMap(\.variants)) == ["run 3000"])
    }

    @Test func theGateNamesACategoryThatLoses() throws {
        var content = PlantedScores.content(metrics: [Self.flicker], samples: 72, categories: 6)
        let category = content.testSet.categories[2].name
        for (index, score) in content.scores.enumerated() where score.video.variantID == "new" {
            content.scores[index].value = score.value.map {
                $0 + (score.video.category == category ? -0.017 : 0.004)
            }
        }
        let report = try PlantedScores.report(content)
        let gate = RegressionGate(
            try RunComparison(report, with: report, pairs: [.init(variantID: "new", baseline: "old")]))
        #expect(gate.outcome == .passed)
        #expect(
            gate.categoryFindings == FirstPage(report).findings.filter { $0.kind == .category }.map(\.plain))
        #expect(gate.categoryFindings.count == 1)
    }

    /// Similarity falls by a point for each pixel of motion, and by `damage` more from the second frame on.
    @Test(arguments: [(1.0, 0.0, 0.0), (2, 0, 0), (1, 0.04, 0.04)])
    func onlyARepairRemainsAtEqualMotion(speed: Double, damage: Double, gain: Double) throws {
        var content = PlantedScores.content(metrics: ["subject_consistency", Self.flow], samples: 8)
        let frames = Array(1...30)
        content.timelines = content.scores.map(\.video).uniqued().map { video in
            let isOld = video.variantID == "old"
            let pace = isOld ? 2 : speed
            let similarity = frames.map { 1 - Double($0) * pace / 100 - (isOld ? damage : 0) }
            var timeline = ReportContent.Timeline(
                video: video, frames: 31, framesPerSecond: 8, events: [],
                series: [
                    "subject_consistency": FrameSeries(part: "cos_first", frames: frames, values: similarity)
                ])
            timeline.flow = FrameSeries(part: "top5", frames: frames, values: frames.map { _ in pace })
            return timeline
        }
        let found = try #require(
            EqualMotion(
                VariantContrast("new", against: "old"), in: content.metrics[0], PlantedScores.report(content))
        )
        #expect(abs(found.atEqualMotion.mean - gain) < 1e-9)
        #expect(abs(found.atEqualTimes.mean - (0.16 * (2 - speed) + damage)) < 1e-9)
    }

    @Test func aGivenNameLosesTheLevelsThatTellNothingApart() {
        func variant(_ model: String, steps: String) -> Variant {
            var variant = Variant(id: "\(model) (weights final, steps \(steps))")
            variant.model = model
            variant.settings = [
                VariantSetting("weights", "final", level: "final"),
                VariantSetting("steps", steps, level: steps),
            ]
            return variant
        }
        let variants = [
            variant("Ours", steps: "5"), variant("Other", steps: "5"), variant("Other", steps: "9"),
        ]
        #expect(variants.withShortTitles.map(\.title) == ["Ours", "Other (steps 5)", "Other (steps 9)"])
    }
}
