import Foundation
import Reports
import Statistics
import Testing

@Suite struct OneVerdictTests {
    private func report(loss: Double, noise: Double = 0.1, seed: Int = 0) throws -> Report {
        let metrics = ["subject_consistency", "temporal_flickering", "dynamic_degree"]
        return try PlantedScores.report(
            PlantedScores.content(metrics: metrics, samples: 16, noise: noise, seed: seed) { variant, _, _ in
                variant.id == "new" ? -loss : 0
            })
    }

    private func gate(_ report: Report, margin: String? = nil) throws -> RegressionGate {
        let pair = RunComparison.Pair(variantID: "new", baseline: "old")
        return RegressionGate(
            try RunComparison(report, with: report, pairs: [pair], margins: margin.flatMap { Margins($0) }))
    }

    /// A loss of 0.6 points is within 1 % of the baseline, but beyond the automatic margin of 0.4.
    @Test func theAutomaticMarginIsTheDefaultOfFilesAndOfTheGate() throws {
        let report = try report(loss: 0.6)
        let record =
            try JSONSerialization.jsonObject(with: Data(JSONRenderer().render(report).utf8)) as? [String: Any]
        let comparison = try #require((record?["comparisons"] as? [[String: Any]])?.first)
        #expect(comparison["verdict"] as? String == "worse")
        #expect(comparison["page_verdict"] as? String == "worse")
        #expect(comparison["margin"] as? Double == 0.004)
        #expect(try gate(report).outcome == .failed)
        #expect(try gate(report, margin: "1%").outcome == .passed)
    }

    /// The losses lie around the margin, where two corrections would disagree most often.
    @Test(arguments: 0..<24) func theGateFailsExactlyWhatTheReportCallsWorse(seed: Int) throws {
        let report = try report(loss: 0.1 + 0.02 * Double(seed), noise: 0.4, seed: seed)
        for check in try gate(report).checks {
            let listed = report.comparisons.comparison("new", with: "old", in: check.metric.id)
            let shown = report.test(VariantContrast("new", against: "old"), check.metric)
            #expect(listed?.verdict == shown?.verdict)
            #expect(check.assessment?.verdict == shown?.verdict)
            #expect((check.outcome == .failed) == (shown?.verdict == .worse))
        }
    }
}
