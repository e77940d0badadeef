import Analysis
import Files

/// The tables of one name, with what a reader needs to know about their data.
package struct TableExcerpt: Excerpt {
    struct Part {
        /// The tables with their notes, as Markdown prints them.
        var document: Document
        /// The name of the test set, or nil unless several test sets have a table each.
        var testSet: String?

        init(_ document: Document, testSet: String? = nil) {
            self.document = document
            self.testSet = testSet
        }
    }

    private let parts: [Part]
    var warnings: [String] = []

    init(_ parts: [Part]) { self.parts = parts }

    package init(_ tables: Document.NamedTables) { self.init([Part(tables.document)]) }

    /// Returns a placeholder for a table for which the results have no rows.
    package static func empty(named name: String) -> TableExcerpt {
        let title = name.replacing("-", with: " ").withCapital
        let table = Table(
            name, title + ".", "These results have no entries.", Table.texts(title), [])
        var excerpt = TableExcerpt([Part(Document([.table(table)]))])
        excerpt.warnings = ["it is empty, because these results have no entries for it"]
        return excerpt
    }

    package func files(in format: OutputFormat, _ options: ExcerptOptions) throws -> ExcerptFiles {
        var files = try rendered(in: format, options)
        files.warnings += warnings
        return files
    }

    private func rendered(in format: OutputFormat, _ options: ExcerptOptions) throws -> ExcerptFiles {
        switch format {
        case .latex:
            let floats = tables(options).enumerated().map { index, table in
                LaTeXRenderer.float(table, label: options.label + (index == 0 ? "" : "-\(index + 1)"))
            }
            return ExcerptFiles(floats, needs: "booktabs", options)
        case .csv: return ExcerptFiles(TablesCSV().render(all: tables(options)), format, options)
        case .json:
            let record: JSONObject = ["tables": tables(options).map(json)]
            return ExcerptFiles(try CanonicalJSON.text(record, .readable) + "\n", format, options)
        case .html:
            return ExcerptFiles(
                try HTMLRenderer(title: options.name).render(document(options)), format, options)
        case .markdown where options.listsRows:
            return ExcerptFiles(tables(options).map(Self.list).joined(separator: "\n\n"), format, options)
        case .markdown, .svg, .xlsx:
            return ExcerptFiles(
                MarkdownRenderer(turnsTables: options.turnsTables).render(document(options)), .markdown,
                options)
        }
    }

    /// Renders a table as plain text. Each row begins with its key cells. Prompts and paths come last, each on a separate line.
    private static func list(_ table: Table) -> String {
        let titles = table.columns.map(\.titleWithGroup)
        let entries = table.rows.map { row -> String in
            let cells = row.map { $0.plain + $0.suffix }
            let keys = cells.prefix(table.keyColumns ?? 1)
            let fields = zip(titles, cells).dropFirst(keys.count).filter { $1 != NumberFormat.missing }
            let short = fields.filter { title, _ in !WorstCaseSection.longColumns.contains(title) }
            let long = WorstCaseSection.longColumns.flatMap { longTitle in
                fields.filter { title, _ in title == longTitle }
            }

            var lines = [keys.joined(separator: ", "), short.map { "\($0): \($1)" }.joined(separator: "; ")]
            lines += long.map { "\($0): \($1)" }
            return lines.filter { !$0.isEmpty }.joined(separator: "\n  ")
        }
        let paragraphs = [table.title.map(\.plain).joined()] + entries + [table.note.map(\.plain).joined()]
        return paragraphs.filter { !$0.isEmpty }.joined(separator: "\n\n")
    }

    private func document(_ options: ExcerptOptions) -> Document {
        var document = Document(
            parts.flatMap { ($0.testSet.map { [.heading(2, $0)] } ?? []) + $0.document.blocks })
        let isAlone = document.tables.count == 1
        document.changeTables { table in
            Self.apply(options, to: &table, isAlone: isAlone)
            table.add(notes: table.protocolNotes)
        }
        // The addresses for `explain` are removed, because they name a run, which changes with every sweep.
        document.changeTables { table in
            for row in table.rows.indices {
                for column in table.columns.indices { table.rows[row][column].address = nil }
            }
        }
        return document
    }

    /// Returns the tables with their test set and source included, for formats in which a table has no text around it.
    private func tables(_ options: ExcerptOptions) -> [Table] {
        let isAlone = parts.flatMap(\.document.tables).count == 1
        return parts.flatMap { part in
            part.document.tables.map { original in
                var table = original.standalone
                if table.title.isEmpty { table.title = [.strong("Results.")] }
                if let testSet = part.testSet, !table.isPlain {
                    table.title.insert(.strong("\(testSet): "), at: 0)
                }
                if !part.document.source.isEmpty { table.note += [" "] + part.document.source }
                Self.apply(options, to: &table, isAlone: isAlone)
                return table
            }
        }
    }

    /// Applies the width and the caption to a table. If there are several tables, each keeps its title after the user's
    /// caption.
    private static func apply(_ options: ExcerptOptions, to table: inout Table, isAlone: Bool) {
        table.width = options.width
        table.latexForms = options.latex
        if options.latex.caption != nil, !isAlone {
            table.latexForms.caption =
                options.latex.title(otherwise: "") + " "
                + LaTeXText.escaped(table.title.map(\.plain).joined())
        }
        guard options.caption != nil else { return }
        table.title = [.strong(options.title(otherwise: ""))] + (isAlone ? [] : [" "] + table.title)
    }

    private func json(_ table: Table) -> JSONObject {
        func text(_ spans: [Span]) -> String {
            let joined: String = spans.map(\.plain).joined()
            return String(joined.drop(while: \.isWhitespace))
        }
        func record(_ cell: Table.Cell) -> JSONObject {
            let names: [Table.Emphasis: String] = [.best: "bold", .second: "italic", .runnerUp: "underlined"]
            let remarks = cell.suffix.drop(while: \.isWhitespace)
            return [
                "text": cell.plain, "remarks": remarks.isEmpty ? nil : String(remarks),
                "emphasis": names[cell.emphasis],
            ]
        }
        return [
            "caption": text(table.caption),
            "note": ([text(table.note)] + table.protocolNotes).filter { !$0.isEmpty }.joined(separator: " "),
            "columns": table.columns.map { ["title": $0.title, "group": $0.group] as JSONObject },
            "rows": table.rows.map { $0.map(record) },
        ]
    }
}
