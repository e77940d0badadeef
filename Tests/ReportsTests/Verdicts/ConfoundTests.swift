import AnalysisTestSupport
import Reports
import Statistics
import Testing

/// “new” gets the defects, and “old” is its baseline.
@Suite("No verdict that a defect explains")
struct ConfoundTests {
    private static let flicker = "temporal_flickering"
    private static let defects: [ConditionDifference.Kind] = [
        .bars, .panels, .repeats, .blank, .frozen, .rate, .size, .compression,
    ]

    /// The values of a video without and with each difference in format.
    private static let formats: [ConditionDifference.Kind: [String]] = [
        .bars: ["0", "30"], .rate: ["8", "24"], .size: ["256×256", "128×128"], .length: ["16", "5"],
        .compression: ["lossless", "CRF 10"],
    ]

    /// What all outputs say about “new” in one metric.
    private struct Outputs {
        var verdict: Verdict?
        var isWithheld: Bool
        var mark: MainTable.Mark?
        var bold: [String]
        var gate: RegressionGate.Outcome
    }

    private func content(
        _ variants: [Variant] = PlantedScores.pair, metric: String = flicker, samples: Int = 12,
        lead: (Int) -> Double
    ) -> ReportContent {
        PlantedScores.content(variants, metrics: [metric], samples: samples) { variant, _, sample in
            variant.id == "new" ? lead(sample) : 0
        }
    }

    private func planting(
        _ kind: ConditionDifference.Kind, in content: ReportContent,
        where hasDefect: (_ variant: String, _ sample: Int) -> Bool = { variant, _ in variant == "new" }
    ) -> ReportContent {
        var content = content
        for (index, score) in content.scores.enumerated() {
            let video = score.video
            let isAffected = hasDefect(video.variantID, Int(video.sample.dropFirst()) ?? 0)
            let format = ScoreConditions(Self.formats[kind].map { [kind: $0[isAffected ? 1 : 0]] } ?? [:])
            content.scores[index].conditions = format

            var stored = ReportContent.StoredVideo(
                sample: video.sample, contents: video.variantID, format: format)
            stored.panel = isAffected && kind == .panels ? "64x64+0+0" : nil
            stored.repeatsFrames = isAffected && kind == .repeats
            stored.isMisnamed = isAffected && kind == .names
            stored.percentOfOwnBars = isAffected && kind == .bars ? 30 : 0
            content.storedVideos[video.variantID, default: []].append(stored)

            let event = VideoEvent(kind == .blank ? .blank : .freeze, frames: 10...15, strength: 1)
            let events = isAffected && [.blank, .frozen].contains(kind) ? [event] : []
            content.timelines.append(
                .init(video: video, frames: 16, framesPerSecond: 8, events: events, series: [:]))
        }
        return content
    }

    private func outputs(_ content: ReportContent) throws -> Outputs {
        let report = try PlantedScores.report(content)
        let listed = JSONRenderer().summary(of: report).comparisons.first {
            $0.variantID == "new" && $0.baseline == "old"
        }
        let comparison = try RunComparison(
            report, with: report, pairs: [.init(variantID: "new", baseline: "old")], shared: report)
        #expect(comparison.findings.first?.verdict == listed?.verdict)
        let row = try #require(content.variants.firstIndex { $0.id == "new" })
        return Outputs(
            verdict: listed?.verdict, isWithheld: listed?.notTested?.reason == .confounded,
            mark: FirstPage(report).marks()[row],
            bold: bold(in: report), gate: RegressionGate(comparison).outcome)
    }

    /// A plain table prints the best mean in bold, whatever the tests say.
    private func bold(in report: Report) -> [String] {
        var plain = report
        plain.style = .plain(hasIntervals: false, hasMarks: false)
        let table = MainTable(whole: plain)
        return table.variants.filter { table.cell(table.measures[0], $0).emphasis == .best }.map(\.id)
    }

    /// Only “large” has large frames. It beats “third” in spite of that, and may lose to the others because of it.
    @Test func aLoneFormatIsNotBestByDefault() throws {
        let shifts = ["first": 6.0, "second": 4, "large": 2, "third": 0]
        let variants = shifts.keys.sorted().map { Variant(id: $0) }
        let scores = PlantedScores.content(variants, metrics: [Self.flicker], samples: 12) { variant, _, _ in
            shifts[variant.id]
        }
        let report = try PlantedScores.report(
            planting(.size, in: scores) { variant, _ in variant != "large" })
        #expect(bold(in: report) == [])
        #expect(bold(in: report.showing(Selection(variants: ["third", "second", "first"]))) == ["first"])
        #expect(bold(in: report.showing(Selection(variants: ["third", "large"]))) == ["large"])
    }

    /// The size costs motion its verdict, but not consistency.
    @Test(arguments: [-40.0, 0])
    func aLeadWithUntestedMotionSaysSo(motion: Double) throws {
        let scores = PlantedScores.content(
            metrics: ["subject_consistency", "dynamic_degree@flow"], samples: 12
        ) {
            variant, metric, _ in variant.id == "old" ? 0 : metric == "subject_consistency" ? 2 : motion
        }
        let findings = try PlantedScores.page(planting(.size, in: scores)).findings
        #expect(findings.contains { $0.kind == .effect })
        #expect(findings.contains { $0.kind == .motion })
    }

    @Test func aLeadInSpiteOfMostVariantsFormatIsBold() throws {
        let shifts = ["large": 6.0, "a": 4, "b": 3, "c": 2, "large too": 0]
        let variants = shifts.keys.sorted().map { Variant(id: $0) }
        let scores = PlantedScores.content(variants, metrics: [Self.flicker], samples: 12) { variant, _, _ in
            shifts[variant.id]
        }
        let content = planting(.size, in: scores) { variant, _ in !variant.hasPrefix("large") }
        #expect(bold(in: try PlantedScores.report(content)) == ["large"])
    }

    @Test(arguments: defects) func aLeadThatADefectExplainsIsNotTestedAnywhere(
        _ kind: ConditionDifference.Kind
    )
        throws
    {
        let found = try outputs(planting(kind, in: content { _ in 2 }))
        #expect(found.isWithheld)
        #expect(found.verdict == .notEnoughData)
        #expect(found.mark == .untested)
        #expect(found.bold == [])
        #expect(found.gate == .undecided)
    }

    @Test(arguments: defects) func aLossInSpiteOfADefectStands(_ kind: ConditionDifference.Kind) throws {
        let found = try outputs(planting(kind, in: content { _ in -2 }))
        #expect(found.verdict == .worse)
        #expect(found.bold == ["old"])
        #expect(found.gate == .failed)
    }

    @Test(arguments: defects) func aDefectOfBothCostsNothing(_ kind: ConditionDifference.Kind) throws {
        let found = try outputs(planting(kind, in: content { _ in 2 }) { _, _ in true })
        #expect(found.verdict == .better)
        #expect(found.gate == .passed)
    }

    @Test(arguments: [(0.0, true), (0.3, false)]) func aFewRepeatedFramesAreFoundInTheMotion(
        pause: Double, isWithheld: Bool
    ) throws {
        var content = content { _ in 2 }
        content.timelines = content.scores.map { score in
            let changes = (1...15).map { $0 % 5 == 0 && score.video.variantID == "new" ? pause : 4 }
            let motion = FrameSeries(part: FrameSeries.motionPart, frames: Array(1...15), values: changes)
            return .init(
                video: score.video, frames: 16, framesPerSecond: 8, events: [],
                series: [FrameSeries.motionMetric: motion])
        }
        #expect(try outputs(content).isWithheld == isWithheld)
    }

    @Test func equallyManyBlankVideosOnOtherSamplesCostNothing() throws {
        let found = try outputs(planting(.blank, in: content { _ in 2 }) { ($0 == "new") == ($1 < 6) })
        #expect(found.verdict == .better)
    }

    @Test(arguments: defects) func allowingADefectGivesTheVerdict(_ kind: ConditionDifference.Kind) throws {
        var content = planting(kind, in: content { _ in 2 })
        content.allowed = Allowances([kind.rawValue])
        let found = try outputs(content)
        #expect(found.mark == .better)
        #expect(found.bold == ["new"])
        #expect(found.gate == .passed)
    }

    @Test(arguments: defects) func aFewAffectedSamplesCountOnlyIfTheyMakeTheLead(
        _ kind: ConditionDifference.Kind
    )
        throws
    {
        func planted(lead: (Int) -> Double) -> ReportContent {
            planting(kind, in: content(lead: lead)) { $0 == "new" && $1 < 3 }
        }
        #expect(try outputs(planted { $0 < 3 ? 9 : 2 }).verdict == .better)

        let reversed = try outputs(planted { $0 < 3 ? 19 : -1 })
        #expect(reversed.isWithheld)
        #expect(reversed.bold == [])
    }

    @Test(arguments: [
        (ConditionDifference.Kind.size, "subject_consistency", 2.0, false), (.size, "clipsim", 2, false),
        (.size, "psnr", 2, true), (.frozen, "psnr", 2, true), (.repeats, "psnr", 2, true),
        (.rate, "clipsim", 2, false), (.rate, "subject_consistency", 2, true),
        (.rate, "dynamic_degree", 20, true), (.length, "subject_consistency", 2, true),
        (.length, flicker, 2, false),
        (.frozen, "clipsim", 2, false), (.frozen, "dynamic_degree", -20, false), (.names, flicker, -2, false),
        (.compression, "subject_consistency", 0.7, true), (.compression, "subject_consistency", 2, false),
        (.size, "judge@external", 2, true),
    ])
    func onlyTheAffectedMetricsAreWithheld(
        kind: ConditionDifference.Kind, metric: String, lead: Double, isWithheld: Bool
    ) throws {
        #expect(
            try outputs(planting(kind, in: content(metric: metric) { _ in lead })).isWithheld == isWithheld)
    }

    @Test func misnamedVideosExplainALossAndAWin() throws {
        func isWithheld(lead: Double) throws -> Bool {
            var content = planting(.names, in: content(metric: "clipsim") { _ in lead })
            content.metrics[0].inputs = [.prompt]
            return try outputs(content).isWithheld
        }
        #expect(try isWithheld(lead: -5))
        #expect(try isWithheld(lead: 5))
    }

    @Test func theRunnerUpDoesNotInheritAWithheldLead() throws {
        let variants = PlantedScores.pair + [Variant(id: "third")]
        let scores = PlantedScores.content(variants, metrics: [Self.flicker], samples: 12) { variant, _, _ in
            ["old": 0, "new": 4, "third": 2][variant.id]
        }
        let content = planting(.bars, in: scores)
        let page = try PlantedScores.page(content)
        #expect(try outputs(content).bold == [])
        #expect(
            page.table.variants.allSatisfy { page.table.cell(page.table.measures[0], $0).emphasis == .none })
        #expect(!page.claims.contains { $0.kind == .best })
        #expect(
            page.claims.filter { $0.kind == .better }.map { $0.variants + $0.baselines } == [
                ["third", "old"]
            ])
    }

    /// Without the flagged samples, too few are left for a significant result.
    @Test(arguments: [(8, false), (9, true)]) func anObjectAtRestCostsNoVerdictInUpToHalfOfTheSamples(
        resting: Int, isWithheld: Bool
    ) throws {
        let planted = planting(.frozen, in: content(samples: 16) { _ in 2 }) { $0 == "new" && $1 < resting }
        let found = try outputs(planted)
        #expect(found.isWithheld == isWithheld)
        #expect(found.bold == (isWithheld ? [] : ["new"]))
        #expect(found.gate == (isWithheld ? .undecided : .passed))
    }

    @Test func flaggedSamplesThatMakeMostOfALeadCostItsVerdict() throws {
        let planted = planting(.frozen, in: content { $0 < 5 ? 9 : 1 }) { $0 == "new" && $1 < 5 }
        #expect(try outputs(planted).isWithheld)
    }

    @Test(arguments: [12, 5]) func allFormatsShareOneSentenceAndOneAdvice(samples: Int) throws {
        let formats: [String: [ConditionDifference.Kind: String]] = [
            "a": [.rate: "8", .size: "256×256", .length: "16"],
            "b": [.rate: "24", .size: "224×256", .length: "48"],
            "c": [.rate: "12", .size: "128×128", .length: "24"],
        ]
        var content = PlantedScores.content(
            formats.keys.sorted().map { Variant(id: $0) }, metrics: [Self.flicker], samples: samples
        ) { variant, _, _ in ["a": 0, "b": 4, "c": 2][variant.id] }
        for (index, score) in content.scores.enumerated() {
            let format = ScoreConditions(formats[score.video.variantID] ?? [:])
            content.scores[index].conditions = format
            content.storedVideos[score.video.variantID, default: []].append(
                .init(sample: score.video.sample, contents: score.video.variantID, format: format))
        }
        let page = try WrittenPage(content)
        #expect(try PlantedScores.page(content).findings.map(\.kind) == [.doubt, .undecided])
        #expect(page.findings[0].split(separator: " ").count < 60)
        #expect(
            page.text.matches(of: #/--[a-z]+ [a-z]+/#).filter { $0.0 == "--protocol common" }.count
                == (samples > 5 ? 1 : 0))
        #expect(!page.text.contains("--allow"))
        #expect(page.tables[1].map(\.[3]) == ["fps", "8", "24", "12"])
    }

    @Test(arguments: [ConditionDifference.Kind.bars, .panels, .repeats, .blank, .frozen])
    func aDefectHasTheSameVideosAloneAndBesideARival(kind: ConditionDifference.Kind) throws {
        let lists = try [[Variant(id: "new")], PlantedScores.pair].map { variants in
            let planted = planting(kind, in: content(variants) { _ in 2 }) { $0 == "new" && $1 < 8 }
            return try JSONRenderer().summary(of: PlantedScores.report(planted)).defects?.map(\.samples)
        }
        #expect(lists[0]?.map(\.count) == [8])
        #expect(lists[0] == lists[1])
    }

    @Test(arguments: [
        (VariantSetting.Origin.commandLine, "scale", false), (.name, "fps", true), (.path, "scale", true),
        (.commandLine, VariantSetting.weights, true),
    ])
    func aSweptSettingIsNoConfound(origin: VariantSetting.Origin, name: String, isWithheld: Bool) throws {
        var variants = PlantedScores.pair
        let levels: [String] = name == "fps" ? ["8", "24"] : ["low", "high"]
        for index in variants.indices {
            let level = levels[index]
            variants[index].model = "Model"
            variants[index].settings = [VariantSetting(name, level, origin: origin, level: level)]
        }
        #expect(try outputs(planting(.rate, in: content(variants) { _ in 2 })).isWithheld == isWithheld)
    }

    @Test func aSharedProtocolExcusesNoDifferenceThatRemains() throws {
        var variants = PlantedScores.pair
        variants[0].protocols = ["consisti2v-256"]
        variants[1].protocols = [Variant.nativeProtocol, "consisti2v-256"]
        #expect(try outputs(planting(.compression, in: content(variants) { _ in 2 })).isWithheld)
    }

    @Test(arguments: [
        (ConditionDifference.Kind.size, "448×256", "446×250", false), (.size, "256×256", "224×224", true),
        (.length, "49", "48", false), (.length, "16", "8", true), (.rate, "29.97", "30", false),
        (.bars, "40", "44", false), (.bars, "40", "45", true), (.compression, "CRF 18", "CRF 23", false),
        (.compression, "CRF 18", "CRF 35", true), (.compression, "compressed", "CRF 35", true),
        (.compression, "CRF 18", "H.264 CRF 23", false), (.compression, "H.264 CRF 18", "VP9", true),
        (.compression, "HEVC CRF 20", "HEVC CRF 23", true),
    ])
    func smallDifferencesInFormatAreIgnored(
        kind: ConditionDifference.Kind, old: String, new: String, isWithheld: Bool
    ) throws {
        var content = content(metric: kind == .length ? "subject_consistency" : Self.flicker) { _ in 2 }
        for index in content.scores.indices {
            content.scores[index].conditions = ScoreConditions([
                kind: content.scores[index].video.variantID == "new" ? new : old
            ])
        }
        #expect(try outputs(content).isWithheld == isWithheld)
    }

    @Test(arguments: [false, true]) func aRunDoesNotStopOnALeadThatADefectExplains(hasBars: Bool) throws {
        var content = planting(.bars, in: content(samples: 256) { _ in 15 }) { variant, _ in
            hasBars && variant == "new"
        }
        let rule = StoppingRule(
            metrics: [Self.flicker], variants: content.variants, seed: 0, order: (0..<256).map { "s\($0)" })
        content.stopping = rule
        #expect(StoppingTest(content) { _, _ in true }.isDecided(rule.pairs[0], in: Self.flicker) == !hasBars)
        #expect(try EarlyStopping(PlantedScores.report(content))?.undecided == (hasBars ? 1 : 0))
    }

    @Test func theDefectOfASingleModelIsAFindingWithItsName() throws {
        let page = try PlantedScores.page(planting(.panels, in: content([Variant(id: "new")]) { _ in 0 }))
        #expect(page.findings.first?.kind == .doubt)
        #expect(page.findings.first?.plain.contains("“new”") == true)
    }
}
