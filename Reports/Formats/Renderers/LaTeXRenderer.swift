/// LaTeX with `booktabs` tables: an article, and each table as a file for `\input`.
///
/// The article has comments in place of the charts; `ChartFigure` exports them one by one.
package struct LaTeXRenderer: DocumentRenderer {
    package let fileName = "report.tex"

    package init() {}

    private static let preamble = """
        \\documentclass{article}
        \\usepackage{iftex}
        \\ifPDFTeX\\usepackage[T1]{fontenc}\\usepackage[utf8]{inputenc}\\IfFileExists{lmodern.sty}{\\usepackage{lmodern}}{}\\fi
        \\usepackage{textcomp,amssymb,booktabs,float,graphicx}
        \\usepackage[margin=2cm]{geometry}
        \\setlength{\\parindent}{0pt}\\setlength{\\parskip}{0.5em}
        """

    package func render(_ document: Document) -> String {
        let blocks = document.unfolded.map(block)
        return
            ([LaTeXText.withFallbacks(for: blocks.joined(), Self.preamble), "\\begin{document}"] + blocks + [
                "\\end{document}"
            ])
            .joined(separator: "\n\n") + "\n"
    }

    /// One file for each name, such as `tables/summary.tex`. They need only `booktabs`.
    package func tableFiles(_ document: Document) -> [TablesCSV.File] {
        document.tables.grouped(by: \.name).map { tables in
            let floats = tables.enumerated().map { index, original in
                var table = original.standalone
                if !document.source.isEmpty { table.note += [" "] + document.source }
                return Self.float(table, label: table.name + (index == 0 ? "" : "-\(index + 1)")).text
            }
            return .init(path: "tables/\(tables[0].name).tex", text: Self.file(floats, needs: "booktabs"))
        }
    }

    /// A table or a figure with its caption.
    struct Float {
        var text: String
        /// A message if the float does not fit, with advice.
        var warning: String?
    }

    /// - Parameter label: nil for a table that stands in its place in our article.
    static func float(_ table: Table, label: String?) -> Float {
        var table = table.latexForms.applied(to: table)
        guard let label else { return LaTeXTable(table, label: nil).float }
        let commented = table.commentedSpans
        table.note.removeAll(where: commented.contains)
        var float =
            table.isPlain ? PlainLaTeXTable(table, label: label).float : LaTeXTable(table, label: label).float
        let comments = LaTeXText.comments(commented.map { String($0.plain.drop(while: \.isWhitespace)) })
        float.text = (comments + [float.text]).joined(separator: "\n")
        return float
    }

    /// - Parameter caption: in LaTeX.
    static func figure(_ body: String, caption: String, label: String, width: PageWidth) -> Float {
        let indented = body.split(separator: "\n").map { "  " + $0 }.joined(separator: "\n")
        let text = """
            \\begin{\(width.environment("figure"))}[tb]
              \\centering
            \(indented)
              \\caption{\(caption)}
              \\label{fig:\(label)}
            \\end{\(width.environment("figure"))}
            """
        return Float(text: text)
    }

    /// A file to `\input` into somebody's paper.
    static func file(_ floats: [String], needs package: String) -> String {
        let text = LaTeXText.withoutPackages(floats.joined(separator: "\n"))
        let head = "\(LaTeXTable.mark) needs \\usepackage{\(package)}."
        return "\(LaTeXText.withFallbacks(for: text, head))\n\(text)\n"
    }

    private func block(_ block: Block) -> String {
        switch block {
        case .heading(let level, let text):
            switch level {
            case 1: "\\title{\(LaTeXText.escaped(text))}\\author{}\\date{}\\maketitle"
            case 2: "\\section*{\(LaTeXText.escaped(text))}"
            default: "\\subsection*{\(LaTeXText.escaped(text))}"
            }
        case .paragraph(let spans): LaTeXText.inline(spans)
        case .notice(let spans): "\\begin{quote}\n" + LaTeXText.inline(spans) + "\n\\end{quote}"
        case .list(let items):
            "\\begin{itemize}\n" + items.map { "  \\item " + LaTeXText.inline($0) }.joined(separator: "\n")
                + "\n\\end{itemize}"
        case .table(let table): Self.float(table, label: nil).text
        case .figure(let path, _, let caption): figure(path, caption)
        case .literal(let text):
            "{\\footnotesize\n\\begin{verbatim}\n\(LaTeXText.verbatim(text))\n\\end{verbatim}\n}"
        case .details(let title, let blocks):
            ([.heading(2, title)] + blocks).map(self.block).joined(separator: "\n\n")
        }
    }

    /// Includes a PNG picture, or prints its name if the file is missing. A chart becomes a comment.
    private func figure(_ path: String, _ caption: [Span]) -> String {
        guard path.hasSuffix(".png") else { return "% chart: \(path)" }
        let file = "\\detokenize{\(path)}"
        return """
            \\begin{figure}[H]
              \\centering
              \\IfFileExists{\(file)}{%
                \\includegraphics[width=\\linewidth,height=0.8\\textheight,keepaspectratio]{\(file)}%
              }{\\texttt{\(LaTeXText.escaped(path, isCode: true))}}
              \\caption{\(LaTeXText.inline(caption))}
            \\end{figure}
            """
    }
}
