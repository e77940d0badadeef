import AnalysisTestSupport
import Foundation
import Reports
import TestSupport
import Testing

@Suite struct MarkdownTests {
    private func render(_ blocks: Block...) -> String {
        MarkdownRenderer().render(Document(blocks))
    }

    private func cell(_ spans: [Span]) -> String {
        let table = Table(
            "t", title: ["c"], columns: [.init("h")], rows: [[.init(spans)]])
        return render(.table(table)).withoutPadding.components(separatedBy: "\n")[4]
    }

    @Test func cellsSurviveAnyText() {
        #expect(cell([.text("a|b\nc\r\nd")]) == "| a\\|b c d |")
        #expect(cell([.text("<script>*_`$1~")]) == "| \\<script>\\*\\_\\`\\$1\\~ |")
        #expect(cell([.text("🐕‍🦺 ünï")]) == "| 🐕‍🦺 ünï |")
        #expect(cell([.text("\u{1B}[31m\u{7}")]) == "| [31m |")
        #expect(cell([.code("a|b `x`")]) == "| `` a\\|b `x` `` |")
    }

    @Test func ordinaryTextIsNotEscaped() {
        let text = "my_model [1.5, 2], R & D, p < 0.001 #3"
        #expect(cell([.text(text)]) == "| \(text) |")
    }

    @Test func columnsAreAligned() {
        let table = Table(
            "t", title: [],
            columns: [.init("Model"), .init("On", .centre), .init("FVD", .trailing)],
            rows: [
                ["雪", "✓", Table.Cell("1", emphasis: .best)], ["a", "", Table.Cell("2", emphasis: .second)],
            ])
        let expected = """
            | Model | On  |   FVD |
            | :---- | :-: | ----: |
            | 雪    |  ✓  | **1** |
            | a     |     |   *2* |

            """
        #expect(render(.table(table)) == expected)
    }

    @Test func boldKeepsSpacesOutside() {
        #expect(render(.paragraph([.strong("Code: "), .text("1")])) == "**Code:** 1\n")
        #expect(render(.paragraph([.strong("  ")])) == "  \n")
    }

    @Test func paragraphsDoNotTurnIntoLists() {
        #expect(render(.paragraph([.text("1. not a list")])) == "1\\. not a list\n")
        #expect(render(.paragraph([.text("- nor this")])) == "\\- nor this\n")
        #expect(render(.paragraph([.text("# nor a heading")])) == "\\# nor a heading\n")
    }

    @Test func literalTextIsFencedBeyondItsBackticks() {
        #expect(render(.literal("a ```` b")) == "`````text\na ```` b\n`````\n")
    }

    @Test func destinationsAreEncoded() {
        let figure = Block.figure(path: "assets/a b(1)é.png", alternative: "x]y", caption: ["z"])
        #expect(render(figure) == "![x\\]y](assets/a%20b%281%29%C3%A9.png)\n\nz\n")
    }
}

@Suite struct CSVTests {
    @Test func fieldsAreQuotedAsRFC4180Asks() throws {
        var content = SampleContent.small
        content.scores = [content.scores[0]]
        content.scores[0].video.sample = "say \"hi\",\nplease"
        content.scores[0].value = 1e-7
        let text = CSVRenderer().render(content)
        let rows = text.components(separatedBy: "\r\n")
        #expect(rows.count == 3 && rows[2].isEmpty)
        #expect(rows[1].contains(",\"say \"\"hi\"\",\nplease\","))
        #expect(rows[1].contains(",scored,1e-07,1,"))
    }
}
