import AnalysisTestSupport
import Foundation
import Metrics
import Reports
import Statistics
import Testing

@Suite("Every table keeps its caveats")
struct CaveatTests {
    /// One way to get each kind of caveat, with words that have to be printed for it.
    enum Fault: String, CaseIterable {
        case outdated = "earlier version of the plan"
        case blank = "have blank frames"
        case frozen = "have frozen frames"
        case copy = "copies of the reference"
        case failed = "failed for all videos"
        case wrongStart = "do not start from their input images"
        case size = "frame size (32×32 and 64×64)"
        case length = "video length (8 and 16 frames)"
        case prompts = "in prompts"
        case unequalSets = "unequal n"
        case partialSet = "n = 7 videos"
        case cropped = "bars were cropped"
        case assumption = "stride 1 is assumed"
        case panels = "several panels"
        case subset = "12 of 80 samples"
        case notRanked = "6 of 12 samples"
        case separateSamples = "only models that share samples"
        case sharedSamples = "samples that all ranked"
        case stoppedEarly = "early stopping"
        case noise = "biased at this n"
        case notInSubset = "only for the whole test set"
        case inferenceOnly = "switched off at inference"
        case condition = "transparency was ignored"
        case shortReferences = "too short for the reference clips"
        case toyNetworks = "know only toy scenes"
        case smallModel = "only moves the camera"
        case demoModel = "draws only toy scenes"
        case randomModel = "its videos are meaningless"
        case emptyAblation = "built not to depend on its components"

        /// A new kind of caveat does not compile until it is tested.
        init(_ kind: Caveat.Kind) {
            self =
                switch kind {
                case .status: .outdated
                case .failed: .failed
                case .found(.wrongStart): .wrongStart
                case .found(.subset): .subset
                case .found(.condition): .condition
                case .found(.shortReferences): .shortReferences
                case .found(.toyNetworks): .toyNetworks
                case .found(.standIn(.small)): .smallModel
                case .found(.standIn(.demo)): .demoModel
                case .found(.standIn(.random)): .randomModel
                case .found(.emptyAblation): .emptyAblation
                case .doubt(let doubt): Self.ofDoubts[doubt.kind] ?? .prompts
                case .unequalSets: .unequalSets
                case .partialSet: .partialSet
                case .cropped: .cropped
                case .found: .assumption
                case .notRanked: .notRanked
                case .separateSamples: .separateSamples
                case .sharedSamples: .sharedSamples
                case .stoppedEarly: .stoppedEarly
                case .noise: .noise
                case .notInSubset: .notInSubset
                case .inferenceOnly: .inferenceOnly
                }
        }

        private static let ofDoubts: [ConditionDifference.Kind: Fault] = [
            .size: .size, .length: .length, .blank: .blank, .frozen: .frozen, .copies: .copy,
            .panels: .panels,
        ]

        var isOfSets: Bool {
            [.copy, .unequalSets, .partialSet, .noise, .notInSubset].contains(self)
        }
    }

    private static let flicker = "temporal_flickering"

    /// An experiment whose second variant has the best values, and the fault.
    private static func content(
        with fault: Fault, variants: [Variant] = VerdictContent.variants(Ablation.paperRows),
        metrics: [String] = [flicker, "isim_first"]
    ) -> ReportContent {
        let faulty = variants[1].id
        let samples = 12
        var content = PlantedScores.content(
            variants, metrics: metrics, samples: samples, categories: 3
        ) { variant, _, sample in
            let row = variants.firstIndex(of: variant) ?? 0
            if fault == .notRanked, row == 1, sample >= 6 { return nil }
            if fault == .sharedSamples, row == 1, sample == 0 { return nil }
            if fault == .separateSamples, (row < 2) != (sample < 6) { return nil }
            // The length explains only a small difference in flickering.
            if fault == .length, row == 1 { return 5.8 }
            return [5, 15, 0, -5][min(row, 3)]
        }
        VerdictContent.addDistance(to: &content) { fault == .copy && $0.id == faulty ? 0 : 10 }
        content.metrics[metrics.count].describesSets = true
        let own = content.scores.indices.filter { content.scores[$0].video.variantID == faulty }

        switch fault {
        case .outdated: content.provenance.testSetStatus = .outdated
        case .blank, .frozen:
            let event = VideoEvent(fault == .blank ? .blank : .freeze, frames: 1...15, strength: 2)
            content.timelines = content.scores.map(\.video).uniqued().map { video in
                .init(
                    video: video, frames: 16, framesPerSecond: 8,
                    events: video.variantID == faulty ? [event] : [], series: [:])
            }
        case .failed:
            for index in own where content.scores[index].metric == flicker {
                content.scores[index].value = nil
                content.scores[index].status = .failed
            }
        case .wrongStart: content.add([.fact(ScoreFact(.wrongStart, variants: [faulty]))])
        case .subset: content.add([.fact(ScoreFact(.subset(samples: 12, total: 80)))])
        case .condition:
            content.add([
                .routine("array read as T×H×W×C"), .changing(nil, of: [faulty], "transparency was ignored"),
            ])
        case .shortReferences: content.add([.fact(ScoreFact(.shortReferences(videos: 2, total: 12)))])
        case .toyNetworks:
            content.testSet.id = "folder"
            for index in content.metrics.indices { content.metrics[index].weights = .demo }
        case .smallModel, .emptyAblation:
            for index in content.variants.indices { content.variants[index].isSmallModel = true }
        case .demoModel, .randomModel:
            for index in content.variants.indices {
                content.variants[index].weights = fault == .demoModel ? .demo : .synthetic
            }
        case .panels:
            content.storedVideos[faulty] = (0..<samples).map { sample in
                var video = ReportContent.StoredVideo(sample: "s\(sample)", contents: "")
                video.panel = "32x32+0+0"
                return video
            }
        case .size, .length:
            let values = fault == .size ? ["64×64", "32×32"] : ["16", "8"]
            for index in content.scores.indices {
                content.scores[index].conditions = ScoreConditions([
                    fault == .size ? .size : .length: values[own.contains(index) ? 1 : 0]
                ])
            }
        case .prompts:
            for index in content.scores.indices {
                content.scores[index].conditions = ScoreConditions([
                    .prompts: own.contains(index) ? "a dog" : "a cat"
                ])
            }
        case .unequalSets: content.setValues[1].videos = 36
        case .partialSet: for index in content.setValues.indices { content.setValues[index].videos = 7 }
        case .cropped:
            content.crops = [.init(video: content.scores[own[0]].video, area: "8x4+0+2", width: 8, height: 8)]
        case .assumption:
            content.add([.fact(ScoreFact(.assumedStride(1), metrics: [flicker]))])
        case .stoppedEarly:
            content.stopping = StoppingRule(
                metrics: [flicker], variants: variants, seed: 0, order: (0..<samples).map { "s\($0)" })
        case .copy, .notRanked, .separateSamples, .sharedSamples, .noise, .inferenceOnly,
            .notInSubset:
            break
        }
        return content
    }

    @Test func anUntestedDistanceSaysWhatItNeeds() throws {
        var content = Self.content(with: .noise)
        for index in content.setValues.indices { content.setValues[index].pairing = "samples \(index)" }
        let text = try FirstPage(PlantedScores.report(content)).tableText
        #expect(text.contains("need values for the same samples and seeds"))
    }

    @Test(arguments: Fault.allCases) func everyRegisteredTableStatesIt(fault: Fault) throws {
        var report = try PlantedScores.report(Self.content(with: fault))
        if fault == .notInSubset { report = try report.limited(toCategories: ["kind-0", "kind-1"]) }
        let caveats = report.grid.caveats().filter { Fault($0.kind) == fault }
        try #require(!caveats.isEmpty)
        func isTouched(_ table: String) -> Bool {
            guard !caveats.contains(where: { $0.metric == nil }), fault != .stoppedEarly,
                fault != .toyNetworks
            else { return true }
            if table == "distribution-metrics" {
                return fault.isOfSets
            }
            if table == "categories-isim-first" {
                return [.prompts, .sharedSamples].contains(fault)
            }
            return !fault.isOfSets
                || !table.hasPrefix("categories") && !ExcerptRegistry.showsOnlyVideoScores(table)
        }

        let full = SelectedResults(report, style: .full)
        let names = full.tableNames.filter(ExcerptRegistry.showsScores)
        #expect(
            Set(names).isSuperset(of: ["main", "summary", "ablation", "categories"]))
        #expect(names.contains("distribution-metrics") == (fault != .notInSubset))
        for (results, format) in [(full, OutputFormat.markdown), (SelectedResults(report), .json)] {
            for name in names {
                let text = try results.files(ofTable: name, in: format).text.lowercased()
                #expect(text.contains(fault.rawValue) == isTouched(name), "\(name) as \(format)")
            }
        }

        let sweep = SweepDocument(title: "Sweep", [.init("one", ReportPages(report))]).details { $0 }
        #expect(MarkdownRenderer().render(sweep).lowercased().contains(fault.rawValue))
        guard !fault.isOfSets, fault != .stoppedEarly else { return }
        #expect(
            MarkdownRenderer().render(PaperDocument([report]).document).lowercased().contains(fault.rawValue))
    }

    @Test func thePageHasEveryNoteThatChangesNumbersAndNoRoutineOne() throws {
        var content = Self.content(with: .condition)
        let conditions = (1...5).map { "condition \($0) holds" }
        content.add(conditions.map { .changing([Self.flicker], of: [], $0) })
        let page = try WrittenPage(content)
        let details = try #require(page.files["details.md"])
        for condition in conditions {
            #expect(page.text.contains(condition))
            #expect(page.files["tables/summary.md"]?.contains(condition) == true)
        }
        #expect(!page.text.contains("array read as"))
        #expect(details.contains("array read as"))
        #expect(content.notes == ["array read as T×H×W×C", "transparency was ignored"] + conditions)
    }

    /// Between them, these experiments have every table.
    private static func allKindsOfExperiments(with fault: Fault) -> [ReportContent] {
        let settings = (1...3).map { level in
            var variant = Variant(id: "Model (guidance \(level))", seeds: [0, 1])
            variant.model = "Model"
            variant.settings = [VariantSetting("guidance", "\(level)", level: "\(level)")]
            return variant
        }
        var seeded = content(with: fault, variants: settings)
        seeded.scores = seeded.scores.enumerated().flatMap { index, score in
            (0...1).map { seed in
                var copy = score
                copy.video.seed = UInt64(seed)
                copy.value = score.value.map { $0 + 0.3 * sin(Double(index * seed)) }
                copy.terms = 8 + seed
                return copy
            }
        }

        var rated = content(with: fault)
        let motion = FrameSeries(part: "motion", frames: Array(1...15), values: (1...15).map(Double.init))
        rated.timelines = rated.scores.map(\.video).uniqued().map { video in
            let events = rated.timelines.first { $0.video == video }?.events
            return .init(
                video: video, frames: 16, framesPerSecond: 8, events: events,
                series: [FrameSeries.motionMetric: motion])
        }
        var moving = content(with: fault, metrics: [flicker, EqualMotion.flowMetric])
        moving.metrics[0].frameCurve = FrameCurve(EqualMotion.similarityPart)
        moving.timelines = rated.timelines.map {
            var timeline = $0
            timeline.series[flicker] = FrameSeries(
                part: EqualMotion.similarityPart, frames: motion.frames, values: motion.values.map { 1 / $0 })
            timeline.flow = motion
            return timeline
        }
        let question = ReportContent.People.Question(
            id: "q", text: "Better?", results: [], agreement: nil, agreementInterval: nil, needs: [],
            correlations: [.init(metric: flicker, category: nil, value: 0.5, interval: nil, videos: 12)])
        rated.people = .init(
            form: .pairs, raters: 1, answers: 12, samples: 12, questions: [question], excluded: [], rule: "")

        var stopped = content(with: fault)
        stopped.stopping = content(with: .stoppedEarly).stopping

        let quality = VBenchDimension.all.filter { $0.aspect == .quality }
        let vbench = quality.flatMap { [$0.metric(.short), $0.metric(.long)] } + ["i2v_subject"]
        return [
            rated, moving, seeded, stopped,
            content(with: fault, variants: PlantedScores.pair, metrics: vbench),
            content(with: fault, variants: VerdictContent.variants(Ablation.factorialRows)),
            content(with: fault, variants: SampleContent.grid.variants),
            content(with: fault, variants: (1...4).map { Variant(id: "step_\($0)000") }),
        ]
    }

    /// One fault for each way in which a caveat reaches a table: by test set, variant, metric, both, and pair of variants.
    @Test(arguments: [Fault.outdated, .wrongStart, .assumption, .blank, .prompts])
    func theTablesOfOtherExperimentsStateItToo(fault: Fault) throws {
        let registry = ExcerptRegistry(ResultOutline(variants: [], metrics: [], categories: nil))
        var untried = Set(registry.tables.flatMap(\.names).filter(ExcerptRegistry.showsScores))
        // `everyRegisteredTableStatesIt` has these.
        untried = untried.filter { $0 != "distribution-metrics" && !$0.contains("-table-") }

        for content in Self.allKindsOfExperiments(with: fault) {
            let results = SelectedResults(try PlantedScores.report(content), style: .full)
            for name in untried.intersection(results.tableNames) {
                let text = try results.files(ofTable: name, in: .markdown).text.lowercased()
                #expect(text.contains(fault.rawValue), "\(name)")
                untried.remove(name)
            }
        }
        #expect(untried == [])
    }

    @Test func aPapersLayoutCountsTheVideosBehindItsMeans() throws {
        var content = Self.content(with: .sharedSamples)
        content.setValues = []
        let report = try PlantedScores.report(content)
        let text = MarkdownRenderer().render(PaperDocument([report]).document)
        #expect(text.contains("N = 11 videos") && !text.contains("N = 12"))
    }

    @Test func theDetailsStateItOnceAndEachFileAgain() throws {
        let report = try PlantedScores.report(Self.content(with: .cropped))
        #expect(MarkdownRenderer().render(report.document).ranges(of: Fault.cropped.rawValue).count == 1)
        let files =
            LaTeXRenderer().tableFiles(report.namedTables) + MarkdownRenderer().tableFiles(report.namedTables)
        for name in ["summary.tex", "summary.md", "categories.md"] {
            let file = try #require(files.first { $0.path == "tables/\(name)" })
            #expect(file.text.ranges(of: Fault.cropped.rawValue).count == 1, "\(name)")
        }
    }

    @Test(arguments: [Fault.blank, .frozen]) func aDefectWinsNothing(fault: Fault) throws {
        let report = try PlantedScores.report(Self.content(with: fault))
        let table = try SelectedResults(report).printed("main")
        #expect(table.column(3).map(\.emphasis) == [nil, nil, nil, nil])
        #expect(table.column(4).map(\.emphasis) == ["underlined", "bold", nil, nil])

        let contrasts = try #require(report.table(titled: "Effect of removing"))
        #expect(contrasts.rows[0][2].spans.last?.plain.hasPrefix("not tested") == true)
        #expect(contrasts.rows[0][3].spans.last == .strong("better"))

        let ids = report.content.variants.map(\.id)
        let wins = FirstPage(report).claims.filter {
            [.better, .best].contains($0.kind) && $0.variants == [ids[1]]
        }
        #expect(Set(wins.flatMap(\.metrics)) == ["isim_first"])
        let others = try SelectedResults(report, Selection(variants: [ids[0], ids[2]])).printed("main")
        #expect(!others.note.lowercased().contains(fault.rawValue))
    }

    /// At 40 dB the error is 2.55 of 255.
    @Test(arguments: [(100.0, 0.0, true), (40, 9, true), (40, 1, false), (30, 20, false)])
    func aCopyIsCloserToTheReferenceThanToItsOwnLastFrame(psnr: Double, motion: Double, isCopy: Bool) throws {
        let values = ["a": psnr, "b": 20, "c": 15]
        var content = VerdictContent.make(
            ["a", "b", "c"].map { Variant(id: $0) }, metrics: [VerdictContent.metric("psnr")], samples: 4
        ) { variant, _, _ in values[variant.id] }
        let series = [FrameSeries.motionMetric: FrameSeries(part: "motion", frames: [1], values: [motion])]
        content.timelines = content.scores.map {
            .init(video: $0.video, frames: 2, framesPerSecond: 8, events: [], series: series)
        }
        let table = try SelectedResults(try PlantedScores.report(content)).printed("main")
        #expect(table.column(1).firstIndex { $0.emphasis == "bold" } == (isCopy ? nil : 0))
    }

    @Test func aMetricThatFailedEverywhereLeavesANote() throws {
        var content = PlantedScores.content(metrics: ["good", "broken"], samples: 4)
        for index in content.scores.indices where content.scores[index].metric == "broken" {
            content.scores[index].value = nil
            content.scores[index].status = .failed
        }
        let report = try PlantedScores.report(content)
        for style in [TableStyle.full, .plainWithoutMarks] {
            #expect(
                try SelectedResults(report, style: style).printed("main").note.contains(
                    "BROKEN: failed for all videos."))
        }
    }

    @Test(arguments: [Fault.assumption, .wrongStart]) func itGoesWithItsHiddenVariant(fault: Fault) throws {
        var content = Self.content(with: .noise)
        let ids = content.variants.map(\.id)
        var fact = Self.content(with: fault).facts[0]
        fact.variants = [ids[1]]
        content.add([.fact(fact)])
        let grid = try PlantedScores.report(content).grid
        #expect(grid.caveats(in: .init(variants: [ids[0], ids[1]])).contains { Fault($0.kind) == fault })
        #expect(!grid.caveats(in: .init(variants: [ids[0], ids[2]])).contains { Fault($0.kind) == fault })
    }

    @Test func aDefectInOneMetricIsNotWhyNothingWasTested() throws {
        var content = Self.content(with: .frozen, variants: PlantedScores.pair)
        content.scores.removeAll { Int($0.video.sample.dropFirst()) ?? 0 >= 4 }
        let finding = try PlantedScores.report(content).allFindings.first { $0.contains("was tested") }
        #expect(finding?.contains("frozen") == false)
    }

    @Test func theSamplesNeededAreThoseOfTheEasiestTest() throws {
        var content = PlantedScores.content(samples: 4)
        VerdictContent.addDistance(to: &content) { _ in 10 }
        content.metrics.reverse()
        let finding = try PlantedScores.report(content).allFindings.first { $0.contains("was tested") }
        #expect(finding?.contains("distribution") == false)
    }

    @Test func marksCompareWithAnAnnouncedBaseline() throws {
        let shifts = ["ours": 5.0, "baseline": 0, "other": -5]
        let content = PlantedScores.content(["ours", "baseline", "other"].map { Variant(id: $0) }) {
            variant, _, _ in shifts[variant.id]
        }
        #expect(try PlantedScores.page(content).marks() == [.better, nil, .worse])
    }
}
