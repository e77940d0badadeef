import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import Testing

/// Checks the length of the first pages of random runs, and their claims against the scores.
@Suite struct FirstPagePropertyTests {
    private struct Simulation {
        var random: SplitMix64

        mutating func uniform() -> Double { Double(random.next() >> 11) / 9_007_199_254_740_992 }

        mutating func pick<Value>(_ values: [Value]) -> Value {
            values[Int(uniform() * Double(values.count))]
        }

        static func word(_ number: Int) -> String {
            String(String(number).map { Character(UnicodeScalar($0.asciiValue! + 17)) }) + "X"
        }

        mutating func variants(_ design: Int) -> [Variant] {
            switch design % 8 {
            case 0: VerdictContent.variants(pick([Ablation.paperRows, Ablation.paperRows.reversed()]))
            case 1: VerdictContent.variants(Ablation.factorialRows)
            case 2:
                VerdictContent.variants(
                    [Ablation()] + Ablation.factorialRows.dropFirst().filter { _ in uniform() < 0.6 })
            case 3:
                FirstPageTests.grid(
                    guidance: pick([[1, 4], [1, 4, 7.5]]), steps: pick([[10, 50], [10, 20, 50]]))
            case 4: (1...pick([3, 18])).map { Variant(id: "step_\($0 * 500)") }
            case 5: (0..<pick([1, 2, 2, 3, 4])).map { Variant(id: Self.word($0)) }
            case 6:
                (0..<pick([2, 7])).map {
                    Variant(id: "a model with a long name of many words \(Self.word($0))")
                }
            default: ["slow", "quick"].flatMap { VerdictContent.variants(Ablation.paperRows, of: $0) }
            }
        }

        /// Effects are absent, tiny, borderline or large, and videos are sometimes missing.
        mutating func report(_ design: Int) throws -> Report {
            let variants = variants(design)
            let metrics = (0..<pick(variants.count > 4 ? [1, 3] : [1, 3, 3, 22])).map {
                VerdictContent.metric("m" + Self.word($0).lowercased(), $0 % 3 == 1 ? .lower : .higher)
            }
            let samples = pick([3, 7, 9, 10, 12])
            let missing = pick([0, 0, 0, 0.02])
            var levels: [[String]: Double] = [:]
            var scatter: [String: Double] = [:]
            for metric in metrics {
                let size = pick([0, 0.003, 0.03, 0.2])
                scatter[metric.id] = pick([0.002, 0.002, 0.06])
                for variant in variants {
                    levels[[variant.id, metric.id]] = 0.6 + size * pick([-1, 0, 0, 1])
                }
            }
            var content = VerdictContent.make(
                variants, metrics: metrics, samples: samples, categories: pick([1, 2, 12])
            ) {
                variant, metric, _ in
                let value = levels[[variant.id, metric.id]]! + scatter[metric.id]! * uniform()
                return uniform() < missing ? nil : value
            }
            if uniform() < 0.3 { VerdictContent.addDistance(to: &content) { _ in 100 + 50 * uniform() } }
            content.margins = Margins(pick(["1%", "1%", "5%", "0.2"]))
            return try Report(content, bootstrap: ClusterBootstrap(resamples: 100))
        }
    }

    @Test(arguments: 0..<48) func aPageIsShortAndSaysWhatItsTablesShow(_ seed: Int) throws {
        var simulation = Simulation(random: SplitMix64(seed: UInt64(seed)))
        let report = try simulation.report(seed)
        let page = try WrittenPage(report)
        #expect(page.lines.count <= 120)
        // A line for each factor and each pair of them, and few besides.
        let factors = max(1, report.design.factors.count)
        #expect(page.findings.count <= factors * (factors + 1) / 2 + 4, "\(page.text)")
        for line in page.findings { #expect(line.split(separator: " ").count <= 150, "\(line)") }
        #expect(
            page.findings.isEmpty == (report.content.variants.count == 1 && page.findings.isEmpty),
            "\(page.text)")
        #expect(
            page.tables.count == 1 + ["## By category", "## Main effects"].count { page.text.contains($0) })
        let built = FirstPage(report)
        for finding in built.findings
        where [.effect, .category, .equivalent].contains(finding.kind) {
            #expect(finding.claims.contains { $0.test != nil }, "\(finding.plain)")
        }
        for claim in built.claims where claim.test != nil { try check(claim, in: report) }
    }

    /// The tests of single pairs are computed by other code, and have to agree.
    private func check(_ claim: Claim, in report: Report) throws {
        let test = try #require(claim.test)
        let metric = try #require(report.content.metrics.first { [$0.id] == claim.metrics })
        if claim.assertsDifference { #expect(test.pValue < 0.05) }
        guard claim.variants.count == 1, [.better, .best, .equivalent].contains(claim.kind) else { return }
        try #require(!claim.baselines.isEmpty)
        let pairs = try claim.baselines.map { baseline in
            try assessment(of: claim.variants[0], against: baseline, in: metric.id, report)
        }
        for pair in pairs where claim.kind == .better || claim.kind == .best {
            #expect((pair.difference > 0) == (metric.direction == .higher))
            #expect(try #require(pair.pValue) <= test.pValue)
        }
        guard pairs.count == 1, claim.kind != .best else { return }
        let pair = pairs[0]
        #expect(abs(pair.mean - test.mean) + abs(pair.baselineMean - test.baselineMean) < 1e-9)
        #expect(pair.samples == claim.samples)
        if claim.kind == .equivalent { #expect(try #require(test.margin) >= abs(pair.difference)) }
    }

    /// A report of many variants does not test every pair, so the others are tested on their own.
    private func assessment(of variant: String, against baseline: String, in metric: String, _ report: Report)
        throws -> Assessment
    {
        if let tested = report.comparisons.assessment(of: variant, against: baseline, in: metric) {
            return tested
        }
        var content = report.content
        content.variants.removeAll { ![variant, baseline].contains($0.id) }
        content.scores.removeAll { ![variant, baseline].contains($0.video.variantID) }
        return try #require(
            Report(content).comparisons.assessment(of: variant, against: baseline, in: metric))
    }

    /// Some category always has the largest loss, here often because of one outlier.
    @Test func noiseIsRarelyAFindingAboutACategory() throws {
        var simulation = Simulation(random: SplitMix64(seed: 7))
        let metrics = ["one", "two"].map { VerdictContent.metric($0) }
        let variants = VerdictContent.variants(Array(Ablation.paperRows.prefix(3)))
        var count = 0
        for run in 0..<100 {
            let content = VerdictContent.make(
                variants, metrics: metrics, samples: 12 + 8 * (run % 2), categories: 2 + run % 3
            ) {
                variant, _, _ in
                0.9 + (variant.toggles == Ablation() ? 0.01 : 0.05) * log(simulation.uniform())
            }
            let page = FirstPage(try Report(content, bootstrap: ClusterBootstrap(resamples: 20)))
            count += page.findings.count { $0.kind == .category }
        }
        #expect(count <= 6)
    }
}
