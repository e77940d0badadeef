import AnalysisTestSupport
import Foundation
import Reports
import Statistics
import TestSupport
import Testing

/// Markdown through cmark-gfm, the parser that GitHub uses.
@Suite(.enabled(if: FileManager.default.isExecutableFile(atPath: "/usr/bin/cmark-gfm"), "needs cmark-gfm"))
struct GitHubMarkdownTests {
    private func html(_ blocks: [Block]) throws -> String {
        let file = FileManager.default.temporaryDirectory.appendingPathComponent("\(UUID().uuidString).md")
        defer { try? FileManager.default.removeItem(at: file) }
        try Report.write(MarkdownRenderer().render(Document(blocks)), to: file)
        let extensions = ["table", "strikethrough", "tasklist", "footnotes"].flatMap { ["-e", $0] }
        return try ChildProcess.run(["/usr/bin/cmark-gfm", "--unsafe"] + extensions + [file.path]).output
    }

    private func inHTML(_ text: String) -> String { HTMLText.escaped(text).replacing("&#39;", with: "'") }

    /// Names that look like markup, then random mixtures of the characters that have a meaning.
    private static let texts: [String] = {
        var random = SplitMix64(seed: 11)
        let pieces = Array("\\`*_[]()<>&;#|~$!^:-+=.1ab é/\"").map(String.init) + ["amp", "](", "__", "**"]
        let mixtures = (0..<1500).map { _ in
            (0...random.next() % 7).map { _ in pieces[Int(random.next() % UInt64(pieces.count))] }.joined()
        }
        let names = [
            "<script>alert(1)</script>", "[a](https://example.org)", "![a](b)", "[a]: b", "[ ] a", "&lt;",
            "&#60;",
            "a|b", "a\\|b", "_a_", "a_b_c", "~~a~~", "# a", "> a", "1. a", "---", "<!-- a", "<1@example.org>",
        ]
        return (names + mixtures).map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
    }()

    @Test func cellsStayText() throws {
        let rows = Self.texts.map { [Table.Cell($0), Table.Cell([.strong($0)])] }
        let table = Table("t", title: ["c"], columns: [.init("a"), .init("b")], rows: rows)
        let found = try html([.table(table)]).split(separator: "\n").filter { $0.hasPrefix("<td") }
        let expected = Self.texts.flatMap { [inHTML($0), "<strong>\(inHTML($0))</strong>"] }
        #expect(found.count == expected.count)
        for (line, text) in zip(found, expected) { #expect(line == "<td align=\"left\">\(text)</td>") }
    }

    @Test func paragraphsListsAndHeadingsStayText() throws {
        let blocks = Self.texts.flatMap { text -> [Block] in
            [.heading(2, text), .paragraph([.text(text)]), .list([[.text(text)]])]
        }
        let found = try html(blocks).split(separator: "\n").map(String.init)
        let expected = Self.texts.map(inHTML).flatMap {
            ["<h2>\($0)</h2>", "<p>\($0)</p>", "<ul>", "<li>\($0)</li>", "</ul>"]
        }
        let firstDifference = zip(found, expected).first { $0 != $1 }
        #expect(firstDifference?.0 == firstDifference?.1)
        #expect(found.count == expected.count)
    }

    @Test func everyTableOfAReportRendersWithAllItsRows() throws {
        for named in try Report(SampleContent.small).document.tablesByName {
            let parts = named.document.blocks.flatMap { block -> [Table] in
                if case .table(let table) = block { [table.turnedToFit] } else { [] }
            }
            let page = try html(named.document.blocks)
            let rows: Int = parts.reduce(0) { $0 + $1.rows.count }
            #expect(page.ranges(of: "<tr>").count == rows + parts.count, "\(named.name)")
            #expect(!page.contains("**"), "\(named.name)")
        }
    }
}
