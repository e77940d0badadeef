import Foundation
import Reports
import Statistics
import Testing

/// Reads the first pages of random runs as text, and checks their length and their claims.
@Suite struct FirstPagePropertyTests {
    private struct Simulation {
        var random: SplitMix64

        mutating func uniform() -> Double { Double(random.next() >> 11) / 9_007_199_254_740_992 }

        mutating func pick<Value>(_ values: [Value]) -> Value {
            values[Int(uniform() * Double(values.count))]
        }

        /// Names are letters, so that every digit of a finding is a number that it quotes.
        static func word(_ number: Int) -> String {
            String(String(number).map { Character(UnicodeScalar($0.asciiValue! + 17)) }) + "X"
        }

        mutating func systems(_ design: Int) -> [System] {
            switch design % 8 {
            case 0: VerdictContent.variants(pick([Ablation.paperRows, Ablation.paperRows.reversed()]))
            case 1: VerdictContent.variants(Ablation.factorialRows)
            case 2:
                VerdictContent.variants(
                    [Ablation()] + Ablation.factorialRows.dropFirst().filter { _ in uniform() < 0.6 })
            case 3:
                FirstPageTests.grid(
                    guidance: pick([[1, 4], [1, 4, 7.5]]), steps: pick([[10, 50], [10, 20, 50]]))
            case 4: (1...pick([3, 18])).map { System(id: "step_\($0 * 500)") }
            case 5: (0..<pick([1, 2, 2, 3, 4])).map { System(id: Self.word($0)) }
            case 6:
                (0..<pick([2, 7])).map {
                    System(id: "a model with a long name of many words \(Self.word($0))")
                }
            default: ["slow", "quick"].flatMap { VerdictContent.variants(Ablation.paperRows, of: $0) }
            }
        }

        /// Effects are absent, tiny, borderline or large, and videos are sometimes missing.
        mutating func report(_ design: Int) throws -> Report {
            let systems = systems(design)
            let metrics = (0..<pick(systems.count > 4 ? [1, 3] : [1, 3, 3, 22])).map {
                VerdictContent.metric("m" + Self.word($0).lowercased(), $0 % 3 == 1 ? .lower : .higher)
            }
            let samples = pick([3, 7, 9, 10, 12])
            let missing = pick([0, 0, 0, 0.02])
            var levels: [[String]: Double] = [:]
            var scatter: [String: Double] = [:]
            for metric in metrics {
                let size = pick([0, 0.003, 0.03, 0.2])
                scatter[metric.id] = pick([0.002, 0.002, 0.06])
                for system in systems { levels[[system.id, metric.id]] = 0.6 + size * pick([-1, 0, 0, 1]) }
            }
            var content = VerdictContent.make(
                systems, metrics: metrics, samples: samples, categories: pick([1, 2, 12])
            ) {
                system, metric, _ in
                let value = levels[[system.id, metric.id]]! + scatter[metric.id]! * uniform()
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
        #expect(page.lines.count <= 100)
        #expect(page.wordsBeforeTable <= 120, "\(page.text)")
        #expect(page.findings.count <= 3)
        #expect(
            page.findings.isEmpty == (report.content.systems.count == 1 && page.findings.isEmpty),
            "\(page.text)")
        #expect(page.tables.count == (page.text.contains("## By category") ? 2 : 1))
        let number = #/[0-9]+(?:\.[0-9]+)?/#
        let shown = Set(page.afterFindings.matches(of: number).map(\.0))
        for finding in page.findings {
            #expect(shown.isSuperset(of: finding.matches(of: number).map(\.0)), "\(finding) in \(page.text)")
        }
        for finding in page.findings + report.allFindings { check(finding, in: report) }
    }

    private func check(_ finding: String, in report: Report) {
        let ids = report.content.systems.map(\.id)
        /// The verdicts on all variants that print one value, against all that print another.
        func verdicts(_ title: Substring, _ value: Substring, against baseline: Substring) -> [Verdict] {
            guard let metric = report.content.metrics.first(where: { $0.title == title }) else { return [] }
            func systems(printing text: Substring) -> [String] {
                ids.filter {
                    let mean = report.aggregates.group(system: $0, metric: metric.id)?.summary.mean
                    return NumberFormat.cell(mean, of: metric, decimals: report.decimals(for: metric)) == text
                }
            }
            return systems(printing: value).flatMap { one in
                systems(printing: baseline).compactMap {
                    report.comparisons.assessment(of: one, against: $0, in: metric.id)?.verdict
                }
            }
        }
        for match in finding.matches(of: #/(M[A-Z]+) \(([0-9.]+) → ([0-9.]+)\)/#) {
            let claimed: Verdict = finding.contains("significantly worse") ? .worse : .better
            #expect(verdicts(match.1, match.3, against: match.2).contains(claimed), "\(finding)")
        }
        for match in finding.matches(of: #/(M[A-Z]+) \(([0-9.]+)(?: against|;[^:]*:) ([0-9.]+)\)/#) {
            #expect(verdicts(match.1, match.3, against: match.2).contains(.worse), "\(finding)")
        }
        if let match = finding.firstMatch(of: #/leads in (M[A-Z]+), .*\(([0-9.]+) against ([0-9.]+)\)/#) {
            #expect(verdicts(match.1, match.3, against: match.2).contains(.worse), "\(finding)")
        }
        let named = finding.prefix { $0 != "." || !finding.contains("Undecided") }.matches(of: #/M[A-Z]+X/#)
            .map { $0.0.lowercased() }
        if let winner = ids.first(where: { finding.hasPrefix("\($0) is significantly best") }),
            let metric = named.first
        {
            let rivals = (report.aggregates.common[metric]?.systems ?? []).filter { $0 != winner }
            let tests = rivals.map { report.comparisons.assessment(of: $0, against: winner, in: metric) }
            #expect(tests.allSatisfy { $0?.verdict == .worse }, "\(finding)")
        }
        guard let claim = finding.firstMatch(of: #/(.*) makes? no practical difference to (.*)\(within/#)
        else { return }
        for contrast in report.comparisons.contrasts
        where contrast.step.component != nil && claim.1.contains(contrast.step.factor)
            && claim.2.contains(contrast.metric.uppercased())
        {
            #expect(contrast.assessment.verdict == .equivalent, "\(finding)")
        }
    }

    /// Some category always has the largest loss, here often because of one outlier.
    @Test func noiseIsRarelyAFindingAboutACategory() throws {
        var simulation = Simulation(random: SplitMix64(seed: 7))
        let metrics = ["one", "two"].map { VerdictContent.metric($0) }
        let systems = VerdictContent.variants(Array(Ablation.paperRows.prefix(3)))
        var count = 0
        for run in 0..<100 {
            let content = VerdictContent.make(
                systems, metrics: metrics, samples: 12 + 8 * (run % 2), categories: 2 + run % 3
            ) {
                system, _, _ in
                0.9 + (system.toggles == Ablation() ? 0.01 : 0.05) * log(simulation.uniform())
            }
            let page = FirstPage(try Report(content, bootstrap: ClusterBootstrap(resamples: 20)))
            count += page.findings.count { $0.kind == .category }
        }
        #expect(count <= 6)
    }
}
