import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import TestSupport
import Testing

@Suite struct VBenchTotalsTests {
    /// The official script's results for a row of the leaderboard, and for one of zeros.
    @Test func totalsAreVBenchs() {
        let row = [
            "camera_motion": 0.3392, "i2v_subject": 0.9582, "i2v_background": 0.9595,
            "subject_consistency": 0.9527, "background_consistency": 0.9828, "motion_smoothness": 0.9738,
            "dynamic_degree": 0.1862, "aesthetic_quality": 0.59, "imaging_quality": 0.6692,
        ]
        for (part, expected, ofZeros) in [
            (VBenchTotals.Part.quality, 0.762237555156619, -0.5358701863739275),
            (.i2v, 0.9191054785641735, -0.250157439032916),
        ] {
            #expect(abs(VBenchTotals.combined(part) { row[$0] ?? .nan } - expected) < 1e-12)
            #expect(abs(VBenchTotals.combined(part) { _ in 0 } - ofZeros) < 1e-12)
        }
        #expect(abs(VBenchTotals.combined(.total) { row[$0] ?? .nan } - 0.8406715168603962) < 1e-12)
    }

    /// Printed totals follow from the printed dimensions, but for their rounding.
    @Test func publishedTotalsFollowFromTheirRows() throws {
        let table = try #require(PublishedResults.bundled.table(PublishedResults.TableID.vbenchI2V))
        for row in table.rows {
            for column in table.columns {
                guard let name = column.total else { continue }
                let part = try #require(VBenchTotals.Part(rawValue: name))
                let value = VBenchTotals.combined(part) { (row.values[$0] ?? .nan) / 100 }
                #expect(
                    abs(value * 100 - (row.values[column.id] ?? .nan)) < 0.0101, "\(row.name): \(column.id)")
            }
        }
    }

    private func report(without missing: String? = nil) throws -> Report {
        let metrics = VBenchTotals.dimensions.map(\.metric).filter { $0 != missing }.map {
            SampleContent.metric($0, $0, .higher, weights: .official)
        }
        return try Report(SampleContent.make(categories: ["Animal": 4, "Indoor": 3], metrics: metrics))
    }

    @Test func totalsHaveIntervals() throws {
        let report = try report()
        let totals = try #require(VBenchTotals.all(in: report.content, report.aggregates).first)
        let total = try #require(totals.total)
        let expected = VBenchTotals.combined(.total) { metric in
            report.aggregates.group(variantID: totals.variantID, metric: metric)?.summary.mean ?? .nan
        }
        #expect(abs(total.value - expected) < 1e-12 && totals.missing.isEmpty)
        let interval = try #require(total.interval)
        #expect(interval.lower < total.value && total.value < interval.upper)
        #expect(report.document.blocks.contains(.heading(2, "VBench-I2V totals")))
    }

    /// Camera motion weighs 0.1 of 2.1 in one half of the total.
    @Test func withoutADimensionThereAreLimits() throws {
        let report = try report(without: "camera_motion")
        let totals = try #require(VBenchTotals.all(in: report.content, report.aggregates).first)
        #expect(totals.missing == ["camera_motion"] && totals.total == nil && totals.i2v == nil)
        #expect(abs(totals.highest - totals.lowest - 0.1 / 2.1 / 2) < 1e-12)
        let text = MarkdownRenderer().render(report.document).withoutPadding
        #expect(text.contains("lacks values of camera") && text.contains("Its total lies between"))
    }

    @Test func aTrialOnFewVideosMakesNoTotal() throws {
        var content = try report().content
        let tried = content.scores[0].video.sample
        content.scores = content.scores.map { score in
            guard score.metric == "dynamic_degree", score.video.sample != tried else { return score }
            return .init(
                video: score.video, metric: score.metric, status: .skipped,
                cause: .unscored(metric: score.metric))
        }
        let totals = try #require(try Report(content).totals.first)
        #expect(totals.missing == ["dynamic_degree"] && totals.total == nil)
    }

    /// The difference of a variant to itself is 0 in every sample, so its interval is empty.
    @Test func comparisonsHaveTheTotals() throws {
        let report = try report()
        let comparison = try RunComparison(report, with: report)
        let total = try #require(comparison.totals.first { $0.part == .total })
        #expect(
            total.value == total.baselineValue && total.interval?.lower == 0 && total.interval?.upper == 0)
        #expect(MarkdownRenderer().render(comparison.document).contains("VBench-I2V totals"))
        let partial = try self.report(without: "camera_motion")
        #expect(try RunComparison(partial, with: partial).totals.isEmpty)
    }

    @Test func termsAddUpToTheTotal() throws {
        let report = try report()
        let totals = try #require(VBenchTotals.all(in: report.content, report.aggregates).first)
        for part in VBenchTotals.Part.allCases {
            let terms = VBenchTotals.terms(of: part, variantID: totals.variantID, report.aggregates)
            let sum = terms.reduce(0) { $0 + ($1.adds ?? .nan) }
            #expect(
                abs(
                    sum
                        - ([.i2v: totals.i2v, .quality: totals.quality, .total: totals.total][part]??.value
                            ?? .nan)) < 1e-12)
        }
    }
}
