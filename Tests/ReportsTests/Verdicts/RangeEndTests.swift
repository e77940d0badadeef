import AnalysisTestSupport
import Foundation
import Reports
import TestSupport
import Testing

@Suite struct RangeEndTests {
    private let unit = ValueRange(lower: 0, upper: 1)

    @Test func everyRowCounts() {
        #expect(RangeEnd.reached(by: [0.995, 1, 0.991], range: unit) == .ceiling)
        #expect(RangeEnd.reached(by: [0.995, 1, 0.985], range: unit) == nil)
        #expect(RangeEnd.reached(by: [0, 0.0099], range: unit) == .floor)
        #expect(RangeEnd.reached(by: [0, 1], range: unit) == nil)
        #expect(RangeEnd.reached(by: [], range: unit) == nil)
    }

    @Test func onePerCentIsOfTheRange() {
        let cosine = ValueRange(lower: -1, upper: 1)
        #expect(RangeEnd.reached(by: [0.98], range: cosine) == .ceiling)
        #expect(RangeEnd.reached(by: [0.979], range: cosine) == nil)
        #expect(RangeEnd.reached(by: [-0.981], range: cosine) == .floor)
    }

    @Test func openRangesHaveNoEnds() {
        #expect(RangeEnd.reached(by: [0], range: .init(lower: 0, upper: .infinity)) == nil)
        #expect(RangeEnd.reached(by: [0], range: nil) == nil)
        #expect(ValueRange(lower: -.infinity, upper: 2).lower == nil)
    }

    @Test func tablesNameSaturatedMetrics() throws {
        var content = SampleContent.make(
            categories: ["Pet": 2, "Food": 1], metrics: Array(SampleContent.metrics.prefix(2)))
        for index in content.metrics.indices { content.metrics[index].range = unit }
        content.scores = content.scores.map { score in
            var score = score
            if score.metric == "temporal_flickering" { score.value = 0.996 }
            return score
        }
        let report = try Report(content)
        let text = MarkdownRenderer().render(report.document).withoutPadding
        #expect(
            text.contains(
                "All values are near the maximum (within 1 % of the range) for: Temporal flickering."))
        #expect(!text.contains("near the minimum"))
        #expect(try JSONRenderer().read(JSONRenderer().render(report)).content == report.content)
    }

    @Test func nothingIsSaidWithoutAMark() throws {
        var content = SampleContent.small
        for index in content.metrics.indices { content.metrics[index].range = unit }
        let text = MarkdownRenderer().render(try Report(content).document).withoutPadding
        #expect(!text.contains("All values are near"))
    }
}

@Suite struct CardLinkTests {
    @Test func addressesKeepTheirScheme() {
        func row(_ link: String) -> String {
            let table = Table(
                "t", title: ["c"], columns: [.init("h")], rows: [[Table.Cell([.reference("h", to: link)])]])
            return MarkdownRenderer().render(Document([.table(table)])).components(separatedBy: "\n")[4]
        }
        #expect(
            row("https://example.org/a b/FVD.md?x=1#formula")
                == "| [h](https://example.org/a%20b/FVD.md?x=1#formula) |")
        #expect(row("javascript:alert(1)") == "| [h](javascript%3Aalert%281%29) |")
        #expect(row("a|b)](c") == "| [h](a%7Cb%29%5D%28c) |")
    }
}
