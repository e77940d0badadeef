import AnalysisTestSupport
import Foundation
import Metrics
import Reports
import Statistics
import Testing

/// Means, tests, marks and the first sentence speak of the same samples.
@Suite struct LeadersTests {
    /// Variants with a value for each of their samples, in one metric.
    private func content(
        _ values: KeyValuePairs<String, [Double]>, metric: String = "clipsim"
    ) -> ReportContent {
        var content = SampleContent.make(
            categories: ["Pet": values.map(\.value.count).max() ?? 0], metrics: [])
        (content.curves, content.costs, content.pictures, content.published) = ([], [], [], nil)
        content.metrics = [SampleContent.metric(metric, "CLIPSIM", .higher, weights: nil)]
        content.variants = values.map { .init(id: $0.key, title: $0.key, seeds: []) }
        content.scores = values.flatMap { variantID, values in
            values.enumerated().map { sample, value in
                .init(
                    video: .init(sample: "s\(sample)", category: "Pet", variantID: variantID), metric: metric,
                    value: value)
            }
        }
        return content
    }

    /// The first table's row of the metric: a cell for each variant.
    private func cells(_ report: Report) throws -> [Table.Cell] {
        let table = try #require(
            report.document.blocks.lazy.compactMap { if case .table(let table) = $0 { table } else { nil } }
                .first)
        let row = try #require(table.rows.first { $0[0].spans.first?.plain.hasPrefix("CLIPSIM") == true })
        return Array(row.dropFirst().prefix(report.content.variants.count))
    }

    /// On the twenty samples that all three have, A is better; on the other eighty, B is, and by more.
    private func example(scatter: Double = 0) -> ReportContent {
        func values(_ early: Double, _ late: Double, _ count: Int) -> [Double] {
            (0..<count).map { ($0 < 20 ? early : late) + scatter * Double($0 % 7) }
        }
        return content([
            "A": values(0.9, 0.5, 100), "B": values(0.8, 0.9, 100), "C": values(0.7, 0, 20),
        ])
    }

    @Test func aVariantThatLacksSamplesTakesNoneFromTheOthers() throws {
        let report = try Report(example())
        let means = ["A", "B", "C"].map { report.aggregates.group(variantID: $0, metric: "clipsim") }
        #expect(means.map { $0?.summary.count } == [100, 100, 20])
        for (mean, expected) in zip(means, [0.58, 0.88, 0.7]) {
            #expect(abs((mean?.summary.mean ?? 0) - expected) < 1e-12)
        }
        let cells = try cells(report)
        #expect(cells.map(\.emphasis) == [.none, .best, .none])
        #expect(cells[2].suffix.contains("(n=20)"))
        #expect(report.allFindings[0].hasPrefix("C lacks samples"))
        #expect(report.allFindings[1].contains("Against A: better in CLIPSIM (+30"))
        let text = MarkdownRenderer().render(report.document)
        #expect(text.contains("Not ranked with the others: “C” (20 of 100 samples)."))
        #expect(text.contains("Differences are over the samples that both models have"))
        let tests = report.comparisons
        #expect(abs((tests.comparison("B", with: "A", in: "clipsim")?.difference ?? 0) - 0.3) < 1e-12)
        #expect(tests.comparison("C", with: "A", in: "clipsim")?.count == 20)
    }

    @Test func aTenthMayBeMissing() throws {
        let full = (0..<20).map { 0.5 + 0.01 * Double($0) }
        let ranked = content(["A": full, "B": full.map { $0 + 0.1 }, "C": Array(full.prefix(18))])
        #expect(ranked.rankedVariants.ranked == ["A", "B", "C"])
        let report = try Report(ranked)
        // Means are about the eighteen, and a test is about all samples of its pair.
        #expect(report.aggregates.all.filter { $0.category == nil }.map(\.summary.count) == [18, 18, 18])
        #expect(report.comparisons.all.map(\.count) == [20, 18, 18])
        #expect(
            content(["A": full, "B": full, "C": Array(full.prefix(17))]).rankedVariants.ranked == ["A", "B"])
        // Of two variants, the one with fewer samples is compared and not ranked.
        let two = try Report(content(["A": full, "B": Array(full.prefix(10))]))
        #expect(two.content.rankedVariants.ranked == ["A"] && two.comparisons.all.map(\.count) == [10])
        #expect(try cells(two).allSatisfy { $0.emphasis == .none })
        // One variant with more samples does not make the others incomplete.
        let more = content(["A": Array(full.prefix(10)), "B": Array(full.prefix(10)), "C": full])
        #expect(more.rankedVariants.ranked.count == 3)
    }

    /// 97.9, 97.3 and 94.9: the third does not differ significantly from the first, the second does.
    @Test func eachMarkFollowsItsOwnTest() throws {
        let samples = 0..<12
        let report = try Report(
            content([
                "first": samples.map { _ in 0.979 },
                "steady": samples.map { 0.9729 + 0.0001 * Double($0 % 2) },
                "scattered": samples.map { $0 == 0 ? 0.4 : 1 - 0.0002 * Double($0) },
            ]))
        let tests = report.comparisons
        #expect(tests.comparison("steady", with: "first", in: "clipsim")?.isSignificant == true)
        #expect(tests.comparison("scattered", with: "first", in: "clipsim")?.isSignificant == false)
        #expect(try cells(report).map(\.emphasis) == [.best, .none, .second])
        #expect(!FirstPage(report).statedKinds.contains(.best))
    }

    @Test func tiesAreUnderlinedOrBold() throws {
        let values = (0..<12).map { 0.5 + 0.01 * Double($0 % 5) }
        var report = try Report(
            content([
                "A": values, "B": values.enumerated().map { $1 + ($0 % 2 == 0 ? 0.02 : -0.018) },
                "C": values.map { $0 - 0.2 },
            ]))
        #expect(try cells(report).map(\.emphasis) == [.second, .best, .none])
        #expect(
            MarkdownRenderer().render(report.document).contains(
                "Bold: best; italics: equivalent to it, or undecided."))
        report.bold = .ties
        #expect(try cells(report).map(\.emphasis) == [.best, .best, .none])
        #expect(
            MarkdownRenderer().render(report.document).contains("Bold: best, or not significantly worse."))
    }

    /// For random scores: no mark contradicts the test behind it,
    /// and the first sentence names a winner only if it beats all others.
    @Test(arguments: 0..<60) func marksAndSentencesFollowTheTests(_ seed: Int) throws {
        var random = SplitMix64(seed: UInt64(seed))
        func uniform() -> Double { Double(random.next() >> 11) / 9_007_199_254_740_992 }
        let samples = 6 + Int(uniform() * 20)
        let names = ["A", "B", "C", "D", "E"].prefix(2 + seed % 4)
        var scores = content(["A": [Double](repeating: 0, count: samples)])
        scores.metrics[0].direction = seed % 3 == 0 ? .lower : .higher
        scores.variants = names.map { .init(id: $0, title: $0, seeds: []) }
        scores.scores = names.flatMap { name -> [ReportContent.Score] in
            let (level, spread) = (uniform() * 0.3, uniform() * 0.4)
            let missing = uniform() < 0.3 ? uniform() : uniform() * 0.1
            return (0..<samples).compactMap { sample -> ReportContent.Score? in
                uniform() < missing
                    ? nil
                    : .init(
                        video: .init(sample: "s\(sample)", category: "Pet", variantID: name),
                        metric: "clipsim",
                        value: level + spread * uniform())
            }
        }
        let report = try Report(scores)
        let sign = scores.metrics[0].direction == .higher ? 1.0 : -1.0
        let means = names.map {
            sign * (report.aggregates.group(variantID: $0, metric: "clipsim")?.summary.mean ?? -.infinity)
        }
        let ranked = Set(scores.rankedVariants.ranked)
        let marks = try cells(report).map(\.emphasis)
        /// By how much one is better than another, where that is significant.
        func lead(_ one: String, _ other: String) -> Double {
            guard let test = report.ranking?.evidence.test(of: one, against: other, in: scores.metrics[0]),
                test.verdict.isDifference
            else { return 0 }
            return sign * test.difference
        }
        for (one, name) in names.enumerated() where marks[one] != .none {
            #expect(ranked.contains(name))
            for (other, rival) in names.enumerated() where ranked.contains(rival) {
                if marks[one] == .best {
                    #expect(means[other] <= means[one] && lead(rival, name) <= 0)
                    #expect(marks[other] == .none || lead(name, rival) == 0 || other == one)
                }
            }
        }
        let sentence = report.findingsText
        for name in names where sentence.contains("\(name) is best") {
            #expect(ranked.subtracting([name]).allSatisfy { lead(name, $0) > 0 }, "\(sentence)")
        }
    }

    /// In a report of both variants, in a comparison of two variants of that run, and in one of two runs.
    @Test func oneDifferenceHasOnePValue() throws {
        let values = (0..<12).map { 0.5 + 0.01 * Double($0 % 5) }
        let better = values.enumerated().map { $1 + 0.02 * Double($0 % 4) - 0.005 }
        func pValue(_ one: ReportContent, _ other: ReportContent) throws -> Double? {
            try RunComparison(
                try Report(one), with: try Report(other),
                pairs: [.init(variantID: "B", baseline: "A")]
            ).findings.first { $0.category == nil }?.pValue
        }
        for content in [
            content(["A": values, "B": better]),
            content(["A": values, "B": better, "C": values.map { $0 - 0.001 }]),
        ] {
            let expected = try Report(content).comparisons.comparison("B", with: "A", in: "clipsim")?.pValue
            let found = try pValue(content, content)
            #expect(expected != nil && found == expected)
        }
        let both = try Report(content(["A": values, "B": better])).comparisons.all[0].pValue
        #expect(try pValue(content(["B": better]), content(["A": values])) == both)
    }

    @Test func aSingleVariantHasMeansAndNoRanking() throws {
        let report = try Report(content(["A": [0.25, 0.75]]))
        #expect(report.ranking == nil)
        #expect(report.comparisons.all.isEmpty && report.aggregates.common.isEmpty)
        #expect(report.aggregates.group(variantID: "A", metric: "clipsim")?.summary.mean == 0.5)
        #expect(try cells(report).map(\.emphasis) == [.none])
    }

    /// Each has all of its samples, and none is told to lack the other's.
    @Test func variantsWithSamplesOfTheirOwnStandSideBySide() throws {
        var apart = content(["A": [0.5, 0.6, 0.7], "B": [0.8, 0.9]])
        for place in apart.scores.indices where apart.scores[place].video.variantID == "B" {
            apart.scores[place].video.sample += " of B"
        }
        apart.testSet.categories[0].samples = 5
        let report = try Report(apart)
        #expect(report.findingsText == "No difference was tested: the models have different videos.")
        #expect(try cells(report).map { $0.suffix.contains("n=") || $0.emphasis != .none } == [false, false])
        #expect(report.ranking?.variants.apart == [])
        #expect(report.aggregates.all.allSatisfy { $0.isComplete })
        let text = MarkdownRenderer().render(report.document)
        #expect(text.contains("(different videos)") && !text.contains(" of 5 samples"))
        // Beside two that share theirs, a third has other ones.
        apart.variants.append(.init(id: "C", title: "C", seeds: []))
        apart.scores += apart.scores.filter { $0.video.variantID == "A" }.map { score in
            var score = score
            score.video.variantID = "C"
            return score
        }
        #expect(apart.rankedVariants.apart.map(\.reason) == ["other samples"])
    }
}
