import Reports
import Statistics
import Testing

/// A loss of 0.6 points is within 1 % of the baseline, but beyond the automatic margin of 0.4.
@Suite struct OneVerdictTests {
    private func content(loss: Double) -> ReportContent {
        PlantedScores.content { system, _, _ in system.id == "new" ? -loss : 0 }
    }

    @Test func theJSONFileHasBothVerdictsAndTheDifferences() throws {
        var content = content(loss: 0.6)
        for index in content.scores.indices {
            let isNew = content.scores[index].video.system == "new"
            content.scores[index].basis = ScoreBasis([.rate: isNew ? "6" : "8"])
        }
        let text = try JSONRenderer().render(PlantedScores.report(content))
        let comparison = try #require(try JSONRenderer().read(text).comparisons.first)
        #expect(comparison.value.verdict == .equivalent)
        #expect(comparison.pageVerdict == .worse)
        #expect(comparison.pageMargin == 0.004)
        #expect(comparison.value.differences?.map(\.kind) == [.rate])
        #expect(text.contains(#""page_verdict" : "worse""#))
    }

    @Test func theGateSaysWhenItsDefaultMarginDecides() throws {
        func gate(loss: Double, margin: String? = nil) throws -> RegressionGate {
            let report = try PlantedScores.report(content(loss: loss))
            let pair = RunComparison.Pair(system: "new", baseline: "old")
            return RegressionGate(
                try RunComparison(
                    report, with: report, pairs: [pair], margins: margin.flatMap { Margins($0) }))
        }
        func namesConflict(_ gate: RegressionGate) -> Bool {
            gate.remarks.contains { $0.contains("(--margin auto), the gate would fail") }
        }
        #expect(try gate(loss: 0.6).outcome == .passed)
        #expect(namesConflict(try gate(loss: 0.6)))
        #expect(try gate(loss: 0.6, margin: "auto").outcome == .failed)
        #expect(!namesConflict(try gate(loss: 0.6, margin: "1%")))
        #expect(!namesConflict(try gate(loss: 0.1)))
        #expect(!namesConflict(try gate(loss: 3)))
    }
}
