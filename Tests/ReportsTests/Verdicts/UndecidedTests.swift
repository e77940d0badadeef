import AnalysisTestSupport
import Metrics
import Reports
import Statistics
import TestSupport
import Testing

@Suite struct UndecidedTests {
    private static let metrics = ["subject_consistency", "temporal_flickering"]

    private func content(samples: Int, difference: Double, seed: Int) -> ReportContent {
        PlantedScores.content(metrics: Self.metrics, samples: samples, noise: 0.7, seed: seed) {
            variant, _, _ in
            variant.id == "new" ? difference : 0
        }
    }

    /// From the table's CSV file.
    private func samplesNeeded(in report: Report) throws -> [Int?] {
        let files = try WrittenPage(report, formats: [.tables]).files
        let table = files["tables/undecided.csv"] ?? ""
        return table.split(whereSeparator: \.isNewline).dropFirst().map {
            Int($0.split(separator: ",", omittingEmptySubsequences: false)[4])
        }
    }

    /// FVD with a score for each sample, whose differences have a standard deviation of 1.
    private func distances(samples: Int, difference: Double, seed: Int) -> ReportContent {
        var content = PlantedScores.content(samples: samples, noise: 100, seed: seed)
        let noise = Dictionary(grouping: content.scores, by: \.video.variantID)
        content.scores = []
        // With a single test, two standard errors would be significant already.
        content.provenance.testSetCount = 20
        content.metrics = [
            MetricInfo(id: "fvd", version: 1, title: "FVD", direction: .lower, scale: 1, source: "planted")
                .withRegisteredTraits
        ]
        content.setValues = PlantedScores.pair.map { variant in
            let shift = variant.id == "new" ? difference : 0
            var scores: [String: Double] = [:]
            for score in noise[variant.id] ?? [] { scores[score.video.sample] = (score.value ?? 0) + shift }
            let mean = scores.values.sorted().reduce(0, +) / Double(samples)
            var result = SetValue(value: 100 * mean, videos: samples, vectors: samples)
            let spread: Double = 10 * (shift + 1)
            let without: [Double] = [
                result.value - spread, result.value + spread, result.value, result.value,
            ]
            result.blocks = [BlockValues(value: result.value, without: without, sizes: [14, 14, 14, 14])]
            var value = ReportContent.SetValue(variantID: variant.id, metric: "fvd", result, pairing: "same")
            value.sampleScores = SampleScores(.energyDistance, values: scores, groups: [:])
            return value
        }
        return content
    }

    @Test(.slow) func theEstimatedSamplesShowARealGapInADistributionMetric() throws {
        var pilots = 0
        var shown = 0
        for seed in 0..<80 {
            let content = distances(samples: 56, difference: 0.32, seed: seed)
            let estimates = try samplesNeeded(in: PlantedScores.report(content))
            guard case let needed?? = estimates.first, needed < 600 else { continue }
            let page = try PlantedScores.page(distances(samples: needed, difference: 0.32, seed: 1000 + seed))
            pilots += 1
            if page.marks()[1] == .worse { shown += 1 }
        }
        #expect(pilots >= 20)
        #expect((0.65...0.97).contains(Double(shown) / Double(pilots)), "\(shown) of \(pilots)")
    }

    @Test func aDifferenceInThePrintedIntervalIsNotRuledOut() throws {
        let content = PlantedScores.content(samples: 10) { variant, _, sample in
            variant.id == "new" && sample == 0 ? -3 : 0
        }
        let report = try PlantedScores.report(content)
        let bound = try #require(FirstPage(report).claims.compactMap(\.bound).first)
        let printed = try #require(
            report.comparisons.assessment(of: "new", against: "old", in: Self.metrics[0]))
        let interval = try #require(printed.interval)
        #expect(bound >= abs(interval.lower))
    }

    @Test func theDetailsGiveTheLimitsAndTheEstimate() throws {
        let report = try PlantedScores.report(content(samples: 16, difference: 0, seed: 1))
        let finding = try #require(FirstPage(report).findings.first { $0.kind == .undecided })
        let rows = try #require(report.table(titled: "What is ruled out")).cellTexts
        #expect(rows.count == 2)
        for (row, claim) in zip(rows, finding.claims) {
            let printed = try #require(Double(row[2]))
            #expect((0..<0.1).contains(try printed - 100 * #require(claim.bound)))
            #expect(row.count == 5)
        }
        #expect(try samplesNeeded(in: report) == finding.claims.map(\.samplesNeeded))
        #expect(!finding.plain.contains { $0.isNumber })
    }

    /// Among many comparisons, 2.7 standard errors are undecided. A few times as many samples decide them.
    @Test(arguments: [(2.7, true), (1.8, false)]) func theEstimateFollowsTheStandardError(
        standardErrors: Double, hasEstimate: Bool
    ) throws {
        let variants = VerdictContent.variants(Ablation.paperRows)
        let metrics = Self.metrics + ["clipsim", "background_consistency"]
        let noise = PlantedScores.content(variants, metrics: metrics, samples: 16, noise: 3)
        var content = noise
        for (index, score) in noise.scores.enumerated() where score.metric == metrics[0] {
            // Differences of ±1 around their mean have a standard error of 1/√15.
            let sample = try #require(Int(score.video.sample.dropFirst()))
            let gain = standardErrors / 15.0.squareRoot() + (sample.isMultiple(of: 2) ? 1 : -1)
            content.scores[index].value = 0.8 + (score.video.variantID == variants[0].id ? gain / 100 : 0)
        }
        let claim = try #require(
            PlantedScores.page(content).claims.first { $0.kind == .undecided && $0.metrics == [metrics[0]] })
        #expect(claim.samplesNeeded.map { (40...70).contains($0) } == (hasEstimate ? true : nil))
    }

    /// Repeats each undecided experiment of 16 samples with as many new ones as its estimate "If real" says.
    ///
    /// - Returns: the number of experiments with an estimate, and of their repeats with the mark.
    private func repeatUndecided(
        seeds: Int, expecting mark: MainTable.Mark, _ content: (_ samples: Int, _ seed: Int) -> ReportContent
    ) throws -> (pilots: Int, shown: Int) {
        var pilots = 0
        var shown = 0
        for seed in 0..<seeds {
            let pilot = try PlantedScores.report(content(16, seed))
            guard FirstPage(pilot).marks()[1] == .undecided,
                case let needed?? = try samplesNeeded(in: pilot).first
            else { continue }
            pilots += 1
            if try PlantedScores.page(content(needed, 1000 + seed)).marks()[1] == mark { shown += 1 }
        }
        return (pilots, shown)
    }

    /// The true difference is about two standard errors of the first experiment, so the observed ones that get an estimate are too large.
    @Test(.slow, arguments: [1, 3]) func theEstimatedSamplesShowARealGapInMeans(metrics count: Int) throws {
        let metrics = Array((Self.metrics + ["clipsim"]).prefix(count))
        func content(samples: Int, seed: Int) -> ReportContent {
            PlantedScores.content(metrics: metrics, samples: samples, noise: 4, seed: seed) {
                variant, metric, _ in
                variant.id == "new" && metric == metrics[0] ? 2 : 0
            }
        }
        let (pilots, shown) = try repeatUndecided(seeds: 400, expecting: .better, content)
        #expect(pilots >= 10)
        #expect(Double(shown) / Double(pilots) >= 0.7, "\(shown) of \(pilots)")
    }

    @Test(.slow) func theEstimatedSamplesShowRareLosses() throws {
        let rate = 0.3
        func content(samples: Int, seed: Int) -> ReportContent {
            var random = SplitMix64(seed: UInt64(5000 + seed))
            let losses = (0..<samples).map { _ in Double(random.next() % 1000) < 1000 * rate ? -12.0 : 0 }
            let metrics = Self.metrics + ["clipsim"]
            return PlantedScores.content(metrics: metrics, samples: samples, noise: 0.3, seed: seed) {
                variant, metric, sample in
                variant.id == "new" && metric == metrics[0] ? losses[sample] : 0
            }
        }
        let (pilots, shown) = try repeatUndecided(seeds: 60, expecting: .worse, content)
        #expect(pilots >= 15)
        #expect(Double(shown) / Double(pilots) >= 0.7, "\(shown) of \(pilots)")
    }

    @Test func oneSampleGivesNoEstimate() throws {
        let content = PlantedScores.content(samples: 16, noise: 0.01) { variant, _, sample in
            variant.id == "new" && sample == 0 ? -15 : 0
        }
        #expect(try PlantedScores.page(content).claims.compactMap(\.samplesNeeded) == [])
    }

    /// Differences near the limit of significance, where uncorrected intervals exclude zero.
    @Test func theChartsIntervalsAgreeWithTheMarks() throws {
        var verdicts: Set<Verdict> = []
        for seed in 0..<30 {
            let content = content(
                samples: 16 + 32 * (seed % 2), difference: 0.1 * Double(seed % 5), seed: seed)
            let evidence = try #require(try PlantedScores.report(content).ranking?.evidence)
            let test = try #require(evidence.test(of: "new", against: "old", in: content.metrics[0]))
            let interval = try #require(test.intervalOfVerdict)
            verdicts.insert(test.verdict)
            switch test.verdict {
            case .equivalent: #expect(max(-interval.lower, interval.upper) <= test.margin)
            case .notEnoughData: #expect((interval.lower...interval.upper).contains(0))
            default: #expect(interval.lower * interval.upper >= 0)
            }
        }
        #expect(verdicts.isSuperset(of: [.better, .equivalent, .notEnoughData]))
    }
}
