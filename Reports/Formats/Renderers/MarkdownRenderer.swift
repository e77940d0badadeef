/// GitHub-flavoured Markdown that is also readable as plain text.
///
/// Links to places in the same page are printed as text, because they would lead nowhere once a table is pasted elsewhere.
package struct MarkdownRenderer: DocumentRenderer {
    package let fileName = "report.md"
    /// The name of the page with everything that the first page omits.
    package static let detailsFileName = "details.md"
    private let turnsTables: Bool

    /// - Parameter turnsTables: whether a wide table of variants gets a row for each metric instead.
    package init(turnsTables: Bool = true) { self.turnsTables = turnsTables }

    package func render(_ document: Document) -> String {
        document.blocks.map(block).joined(separator: "\n\n") + "\n"
    }

    /// `details.md`, which lists its sections below its title.
    func renderDetails(_ document: Document) -> String {
        // Links cannot lead into a folded section on GitHub.
        var blocks = document.unfolded
        var headings: [String] = []
        for case .heading(2, let text) in blocks { headings.append(text) }
        let links = headings.uniqued().map {
            [Span.reference($0, to: Self.detailsFileName + Block.anchor($0))]
        }
        blocks.insert(
            .paragraph([.strong("Contents:"), " "] + links.joined(separator: [" · "])),
            at: min(1, blocks.count))
        return render(Document(blocks))
    }

    /// One file for each name of a table, such as `tables/summary.md`.
    package func tableFiles(_ document: Document) -> [TablesCSV.File] {
        document.tablesByName.map { .init(path: "tables/\($0.name).md", text: render($0.document)) }
    }

    private func block(_ block: Block) -> String {
        switch block {
        case .heading(let level, let text):
            String(repeating: "#", count: level) + " " + MarkdownText.escaped(text, also: "#")
        case .paragraph(let spans): line(spans)
        case .notice(let spans): "> [!IMPORTANT]\n> " + line(spans)
        case .list(let items): items.map { "- " + line($0) }.joined(separator: "\n")
        case .table(let table):
            self.table(turnsTables ? table.turnedToFit : table)
        case .figure(let path, let alternative, let caption):
            "![\(MarkdownText.escaped(alternative, also: "[]"))](\(MarkdownText.destination(path)))"
                + (caption.isEmpty ? "" : "\n\n" + line(caption))
        case .literal(let text): MarkdownText.fenced(text)
        case .details(let title, let blocks):
            (["<details><summary><b>\(HTMLText.escaped(title))</b></summary>"] + blocks.map(self.block)
                + ["</details>"]).joined(separator: "\n\n")
        }
    }

    /// Longer cells, such as error messages, do not widen their column for all rows.
    private static let widestPadding = 64

    private func table(_ table: Table) -> String {
        let header = table.columns.map { inline([.text($0.titleWithGroup)], inTable: true) }
        let rows = [header] + table.rows.map { $0.map(cell) }
        let widths = header.indices.map { column in
            rows.map { TextWidth.characters($0[column]) }.filter { $0 <= Self.widestPadding }.reduce(3, max)
        }
        let rule = zip(table.columns, widths).map { column, width in
            (column.alignment == .trailing ? "-" : ":") + String(repeating: "-", count: width - 2)
                + (column.alignment == .leading ? "-" : ":")
        }
        let lines = ([header, rule] + rows.dropFirst()).map { row in
            let cells = row.indices.map { Self.padded(row[$0], to: widths[$0], table.columns[$0].alignment) }
            return "| " + cells.joined(separator: " | ") + " |"
        }
        return [line(table.caption), lines.joined(separator: "\n"), line(table.note)]
            .filter { !$0.isEmpty }.joined(separator: "\n\n")
    }

    private static func padded(_ text: String, to width: Int, _ alignment: Table.Alignment) -> String {
        let spaces = max(0, width - TextWidth.characters(text))
        let before =
            switch alignment {
            case .leading: 0
            case .centre: spaces / 2
            case .trailing: spaces
            }
        return String(repeating: " ", count: before) + text + String(repeating: " ", count: spaces - before)
    }

    private func cell(_ cell: Table.Cell) -> String {
        guard cell.emphasis != .none else { return inline(cell.spans + [.text(cell.suffix)], inTable: true) }
        let text = inline(cell.spans, inTable: true)
        // GitHub removes the tag `u`.
        let marked =
            switch cell.emphasis {
            case .runnerUp: "<ins>\(text)</ins>"
            case .best: "**\(text)**"
            case .second, .none: "*\(text)*"
            }
        return marked + MarkdownText.escaped(cell.suffix, also: "|")
    }

    /// Text at the start of a line, where more characters have a meaning.
    private func line(_ spans: [Span]) -> String {
        let text = inline(spans, inTable: false)
        guard case .text? = Self.joiningTexts(spans).first else { return text }
        return MarkdownText.lineStart(text)
    }

    private func inline(_ spans: [Span], inTable: Bool) -> String {
        let bar = inTable ? "|" : ""
        var result = ""
        func appendLink(_ text: String, to address: String) {
            // An exclamation mark before a link would make it an image.
            if result.hasSuffix("!") { result = result.dropLast() + "\\!" }
            result += "[\(text)](\(MarkdownText.destination(address)))"
        }
        for span in Self.joiningTexts(spans) {
            switch span {
            case .text(let text): result += MarkdownText.escaped(text, also: bar)
            case .code(let text): result += MarkdownText.code(text, inTable: inTable)
            case .strong(let text): result += MarkdownText.strong(text, also: bar)
            case .link(let text, let address):
                appendLink(MarkdownText.strong(text, also: bar + "[]"), to: address)
            case .reference(let text, let address):
                appendLink(MarkdownText.escaped(text, also: bar + "[]"), to: address)
            }
        }
        return result
    }

    /// Replaces links within the page by their text, and joins adjacent texts: escaping depends on a character's neighbours.
    private static func joiningTexts(_ spans: [Span]) -> [Span] {
        spans.reduce(into: []) { joined, span in
            let shown: Span =
                switch span {
                case .link(let text, let address) where address.hasPrefix("#"): .strong(text)
                case .reference(let text, let address) where address.hasPrefix("#"): .text(text)
                default: span
                }
            if case .text(let text) = shown, case .text(let before)? = joined.last {
                joined[joined.count - 1] = .text(before + text)
            } else if shown != .text("") {
                joined.append(shown)
            }
        }
    }
}
