import AnalysisTestSupport
import Foundation
import Metrics
import Records
import Reports
import Statistics
import TestSupport
import Testing

@Suite struct ComparisonsTests {
    /// Two variants, one metric; the second differs from the first by the given amounts, sample by sample.
    private func content(_ differences: [[Double]], toggles: Bool = false) -> ReportContent {
        var content = SampleContent.make(
            categories: ["Pet": differences.count], metrics: [SampleContent.metrics[0]])
        // A metric that neither blur nor stillness improves.
        content.metrics[0].id = "clipsim"
        content.metrics[0] = content.metrics[0].withRegisteredTraits
        let seeds = (0..<(differences.first?.count ?? 0)).map { UInt64($0) }
        content.variants = Array(content.variants.prefix(2))
        content.variants.indices.forEach { content.variants[$0].seeds = seeds }
        content.costs = []
        content.curves = []
        content.scores = content.variants.indices.flatMap { row in
            differences.enumerated().flatMap { sample, values in
                values.enumerated().map { seed, difference in
                    ReportContent.Score(
                        video: .init(
                            sample: "s\(sample)", category: "Pet", variantID: content.variants[row].id,
                            seed: UInt64(seed)), metric: content.metrics[0].id,
                        value: 0.5 + 0.01 * Double(sample) + (row == 1 ? difference : 0))
                }
            }
        }
        return content
    }

    @Test func programsChooseTheIntervals() throws {
        let content = content([0.0625, 0.125, 0.25, 0.0625, 0.125, 0.5, 0.25, 0.125].map { [$0] })
        let intervals = try [0.5, 0.95].map { level in
            let report = try Report(content, bootstrap: ClusterBootstrap(level: level))
            #expect(MarkdownRenderer().render(report.document).contains("95 % confidence") == (level == 0.95))
            return try #require(report.aggregates.all.first?.interval)
        }
        #expect(intervals[0].lower > intervals[1].lower && intervals[0].upper < intervals[1].upper)
    }

    @Test func pairedScoresAreComparedWhateverTheirOrder() throws {
        let differences = [0.0625, 0.125, 0.25, 0.0625, 0.125, 0.5, 0.25, 0.125]
        var shuffled = content(differences.map { [$0] })
        let found = try Report(shuffled).comparisons.all
        shuffled.scores.reverse()
        #expect(try Report(shuffled).comparisons.all == found)
        let only = try #require(found.first)
        #expect(found.count == 1 && only.method == .maxT && only.count == 8)
        #expect(only.variantID == "no-frameinit" && only.baseline == "full")
        #expect(abs(only.difference - 0.1875) <= 1e-12)
        // All eight differences have one sign: two of 256 patterns reach the sum.
        #expect(only.pValue == 1.0 / 128 && only.isSignificant)
    }

    @Test func seedsOfASampleAreOneUnit() throws {
        let found = try #require(Report(content([[0.1, 0.2], [0.3, 0.1]])).comparisons.all.first)
        #expect(found.count == 4 && found.pValue == 0.5 && !found.isSignificant && !found.isDecidable)
    }

    @Test func onlyPairsCount() throws {
        var content = content([[0.1], [0.2], [0.3]])
        content.scores.removeAll { $0.video.variantID == "full" && $0.video.sample == "s1" }
        #expect(try #require(Report(content).comparisons.all.first).count == 2)
    }

    @Test func everyPairOfVariantsIsCompared() throws {
        let pairs = try Report(SampleContent.demo).comparisons.all.filter { $0.metric == "clipsim" }
            .map { "\($0.variantID) - \($0.baseline)" }
        #expect(
            pairs == [
                "no-frameinit - full", "no-temporal - full", "no-temporal - no-frameinit",
                "no-spatial - full", "no-spatial - no-frameinit", "no-spatial - no-temporal",
            ])
        let all = try Report(SampleContent.demo).comparisons.all
        #expect(all.count == 6 * SampleContent.metrics.count)
        // All pairs in all metrics are one family.
        #expect(Set(all.map(\.tests)).count == 1)
        #expect(try #require(all[0].tests) >= all.count)
    }

    @Test func setsAreComparedBlockByBlock() throws {
        var content = content([[0.1], [0.2]])
        content.testSet.categories[0].samples = 50
        content.metrics.append(
            .init(id: "fvd@i3d-tats", version: 1, title: "FVD", direction: .lower, scale: 1, source: "here"))
        let noise = [0.3, -0.2, 0.1, 0.25, -0.4]
        func value(_ variantID: String, _ value: Double, pairing: String?) -> ReportContent.SetValue {
            let own = noise.enumerated().map {
                value + $1 + (variantID == "full" ? 0.01 : -0.01) * Double($0)
            }
            return .init(
                variantID: variantID, metric: "fvd@i3d-tats", value: value, videos: 50, vectors: 50,
                blocks: [BlockValues(value: value, without: own, sizes: [2, 2, 2, 2, 2])], pairing: pairing)
        }
        content.setValues = [value("full", 10, pairing: "a"), value("no-frameinit", 14, pairing: "a")]
        let found = try #require(Report(content).comparisons.all.first { $0.metric == "fvd@i3d-tats" })
        #expect(found.method == .jackknife && found.difference == 4 && found.count == 5)
        #expect(found.isSignificant && found.pValue < 1e-4)
        for other in ["b", nil] {
            content.setValues[1].pairing = other
            #expect(try !Report(content).comparisons.all.contains { $0.metric == "fvd@i3d-tats" })
        }
    }

    @Test func theTableSaysWhatIsNotSignificant() throws {
        var content = content([0.0625, 0.125, 0.25, 0.0625, 0.125, 0.5, 0.25, 0.125].map { [$0] })
        let text = MarkdownRenderer().render(try Report(content).document)
        #expect(text.contains(#/\*\*\+18\.\d+\*\* .* better, p = 0\.008/#))
        #expect(text.withoutPadding.contains("| Metric | B − A |"))
        for index in content.scores.indices where content.scores[index].video.sample != "s0" {
            guard content.scores[index].video.variantID == "no-frameinit" else { continue }
            content.scores[index].value =
                content.scores.first {
                    $0.video.sample == content.scores[index].video.sample && $0.video.variantID == "full"
                }?.value
        }
        let weak = MarkdownRenderer().render(try Report(content).document)
        #expect(weak.contains("undecided, p = 1.000"))
    }

    @Test func theFirstSentenceNamesVariantsThatShareTheTop() throws {
        var content = content((0..<8).map { _ in [0.1] })
        content.variants.append(content.variants[1])
        content.variants[2].rename("third")
        content.scores += content.scores.filter { $0.video.variantID == content.variants[1].id }.map {
            score in
            var copy = score
            copy.video.variantID = "third"
            return copy
        }
        content.variants.indices.forEach { content.variants[$0].toggles = nil }
        let text = try Report(content).findingsText
        #expect(text.contains("w/o FrameInit is better than ConsistI2V."))
        #expect(text.contains("Against third: "))
    }

    @Test func theFirstSentenceNeverDeniesASignificantDifference() throws {
        let small = try Report(content((0..<8).map { _ in [0.001] })).findingsText
        #expect(
            small.hasSuffix("makes no practical difference to subject consistency."))
        var several = content((0..<8).map { _ in [-0.1] })
        several.variants[1].toggles = Ablation(frameInit: false, temporalConditioning: false)
        let lead = try FirstPage(Report(several)).findings.first { $0.kind == .effect }
        #expect(lead?.claims.first?.variants == [several.variants[0].id])
    }

    /// Titles of the variants with bold numbers in the summary table.
    private func bold(_ content: ReportContent) throws -> (titles: [String], text: String) {
        let report = try Report(content)
        let table = report.document.blocks.lazy.compactMap {
            if case .table(let table) = $0 { table } else { nil }
        }
        .first { $0.columns[0].title == "Metric" }
        let found = try #require(table)
        let columns = found.columns.indices.filter { column in
            found.rows.contains { $0[column].emphasis == .best }
        }
        return (
            columns.map { found.columns[$0].title }, MarkdownRenderer().render(report.document).withoutPadding
        )
    }

    @Test func theBestIsBoldAlone() throws {
        let clear = try bold(content((0..<8).map { _ in [0.1] }))
        #expect(clear.titles == ["w/o FrameInit"])
        let close = try bold(content((0..<8).map { [$0 % 2 == 0 ? 0.1 : -0.09] }))
        #expect(close.titles == ["w/o FrameInit"])
        #expect(close.text.contains("Bold: best; italics: equivalent to it, or undecided."))
    }

    @Test func fourSamplesCannotShowADifference() throws {
        let found = try bold(content((0..<4).map { _ in [0.1] }))
        #expect(found.titles.isEmpty && !found.text.contains("p = "))
        #expect(found.text.contains("with 4 samples, no difference can be significant"))
        #expect(found.text.contains("at least 6 are needed."))
    }

    @Test func variantsThatLackSamplesAreComparedOverCommonOnes() throws {
        var content = content((0..<10).map { _ in [0.1] })
        content.scores.removeAll { $0.video.variantID == "full" && $0.video.sample == "s9" }
        let found = try bold(content)
        #expect(found.text.contains("Means are over the samples that all ranked variants have."))
        let row = try #require(found.text.split(separator: "\n").first { $0.hasSuffix(" | 9 |") })
        // The mean of 0.50, 0.51 … 0.58, times 100.
        #expect(row.contains("| 54.00 ±"))
        #expect(row.contains("| **64.00** ±"))
        let aggregates = try Report(content).aggregates
        for variant in content.variants {
            #expect(
                aggregates.group(variantID: variant.id, metric: content.metrics[0].id)?.summary.count == 9)
        }
    }

    @Test func valuesOfSetsThatAreMostlyNoiseAreNotRanked() throws {
        var content = content([[0.1], [0.2]])
        content.metrics = [
            .init(id: "fvd@i3d-tats", version: 1, title: "FVD", direction: .lower, scale: 1, source: "here")
        ]
        content.scores = []
        content.setValues = [("full", 10.0), ("no-frameinit", 14.0)].map { variantID, value in
            .init(
                variantID: variantID, metric: "fvd@i3d-tats", value: value, videos: 2, vectors: 2,
                biasCorrected: value / 4)
        }
        let found = try bold(content)
        #expect(found.titles.isEmpty)
        #expect(found.text.contains("| **Not ranked** | "))
        #expect(found.text.contains("| FVD ↓ (biased with 2 videos) | "))
        for index in content.setValues.indices {
            let value = content.setValues[index].value
            let own = [0.3, -0.2, 0.1, 0.25, -0.4].enumerated().map { block, noise in
                value + noise + 0.01 * Double(index * block)
            }
            content.setValues[index].biasCorrected = value - 1
            content.testSet.categories[0].samples = 100
            content.setValues[index].videos = 100
            content.setValues[index].vectors = 100
            content.setValues[index].pairing = "a"
            content.setValues[index].blocks = [
                BlockValues(value: value, without: own, sizes: [2, 2, 2, 2, 2])
            ]
        }
        #expect(try bold(content).titles == ["ConsistI2V"])
        content.setValues[1].pairing = "b"
        let apart = try bold(content)
        #expect(apart.titles.isEmpty && apart.text.contains("| FVD ↓ (different videos) | "))
    }
}
