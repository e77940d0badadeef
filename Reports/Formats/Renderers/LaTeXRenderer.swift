/// LaTeX with `booktabs` tables: an article, and each table as a file for `\input`.
///
/// Signs are written as commands, so pdfLaTeX sets everything but names in other than Latin letters; LuaLaTeX and
/// XeLaTeX set those too. Charts are SVG files, which LaTeX does not read: their places are comments.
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
        return ([Self.preamble + Self.strangers(blocks), "\\begin{document}"] + blocks + ["\\end{document}"])
            .joined(separator: "\n\n") + "\n"
    }

    /// One file per table, such as `tables/summary.tex`. They need only `booktabs`.
    package func tableFiles(_ document: Document) -> [TablesCSV.File] {
        zip(document.tables, Self.fileNames(of: document.tables)).map { table, name in
            var table = table
            if !document.source.isEmpty { table.note += [" "] + document.source }
            let text =
                "\(LaTeXTable.mark) needs \\usepackage{booktabs}.\n\(LaTeXTable(table, label: name).text)\n"
            return .init(path: "tables/\(name).tex", text: LaTeXText.withoutPackages(text))
        }
    }

    /// A name for each table, without ending; the second table of a name gets `-2`.
    static func fileNames(of tables: [Table]) -> [String] {
        var counts: [String: Int] = [:]
        return tables.map { table in
            let number = (counts[table.names.latex] ?? 0) + 1
            counts[table.names.latex] = number
            return table.names.latex + (number == 1 ? "" : "-\(number)")
        }
    }

    /// Signs that pdfLaTeX's fonts lack, which would end it: it prints their numbers.
    private static func strangers(_ blocks: [String]) -> String {
        let lines = Set(blocks.joined().unicodeScalars.filter { $0.value > 0x17F }).sorted().map { sign in
            let number = String(sign.value, radix: 16, uppercase: true)
            let padded = String(repeating: "0", count: max(0, 4 - number.count)) + number
            return "  \\DeclareUnicodeCharacter{\(padded)}{{\\tiny U+\(padded)}}"
        }
        return lines.isEmpty ? "" : "\n\\ifPDFTeX\n" + lines.joined(separator: "\n") + "\n\\fi"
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
        case .table(let table): LaTeXTable(table, label: nil).text
        case .figure(let path, _, let caption): figure(path, caption)
        case .literal(let text):
            "{\\footnotesize\n\\begin{verbatim}\n\(LaTeXText.verbatim(text))\n\\end{verbatim}\n}"
        case .details(let title, let blocks):
            ([.heading(2, title)] + blocks).map(self.block).joined(separator: "\n\n")
        }
    }

    /// A picture that is not beside the file leaves its name.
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

/// Makes any text harmless in LaTeX.
enum LaTeXText {
    private static let escapes: [Unicode.Scalar: String] = [
        "\\": "\\textbackslash{}", "{": "\\{", "}": "\\}", "&": "\\&", "%": "\\%", "$": "\\$", "#": "\\#",
        "_": "\\_", "~": "\\textasciitilde{}", "^": "\\textasciicircum{}", "<": "\\textless{}",
        ">": "\\textgreater{}", "|": "\\textbar{}", "\"": "\\textquotedbl{}", "`": "\\textasciigrave{}",
        // Signs of the reports that text fonts lack.
        "↑": "$\\uparrow$", "↓": "$\\downarrow$", "→": "$\\to$", "−": "$-$", "×": "$\\times$",
        "±": "$\\pm$", "∞": "$\\infty$", "≥": "$\\geq$", "≤": "$\\leq$",
        "▲": "$\\bigtriangleup$", "▼": "$\\bigtriangledown$", "≠": "$\\neq$", "≡": "$\\equiv$",
        "✓": "$\\checkmark$", "✗": "$\\times$", "†": "\\dag{}", "‡": "\\ddag{}",
        "τ": "$\\tau$", "σ": "$\\sigma$", "ρ": "$\\rho$", "₀": "$_0$", "²": "$^2$", "…": "\\ldots{}",
        "–": "--", "—": "---", "“": "``", "”": "''", "‘": "`", "’": "'", "\u{a0}": "~", "·": "$\\cdot$",
        "³": "$^3$", "⁴": "$^4$", "⁵": "$^5$", "⁶": "$^6$", "⁰": "$^0$",
    ]

    /// One line of text. Letters beyond Latin stay as they are: LuaLaTeX and XeLaTeX set them.
    ///
    /// - Parameter isCode: whether apostrophes are upright, as in commands.
    static func escaped(_ text: String, isCode: Bool = false) -> String {
        var result = ""
        for scalar in text.unicodeScalars {
            if isCode, scalar == "'" {
                result += "\\textquotesingle{}"
            } else if scalar == "-", result.hasSuffix("-") {
                // Two hyphens in a row would become a dash.
                result += "{}-"
            } else if let escape = escapes[scalar] {
                result += escape
            } else if scalar.properties.generalCategory == .control || scalar.value == 0x2028 {
                result += " "
            } else {
                result.unicodeScalars.append(scalar)
            }
        }
        return result
    }

    /// The same text with signs that need no package.
    static func withoutPackages(_ text: String) -> String {
        [
            ("\\textquotedbl{}", "''"), ("\\textquotesingle{}", "'"), ("\\textasciigrave{}", "`"),
            ("$\\checkmark$", "$\\surd$"),
        ].reduce(text) { $0.replacing($1.0, with: $1.1) }
    }

    /// Letters of a fixed-width word between which a line may break.
    static let codeLetters = 16

    /// Running text. Links lead to places in a web page, so none is left in print.
    static func inline(_ spans: [Span]) -> String {
        spans.map { span in
            switch span {
            case .text(let text), .reference(let text, _): escaped(text)
            case .strong(let text), .link(let text, _): "\\textbf{\(escaped(text))}"
            case .code(let text):
                // Long words, such as hashes, may break.
                "\\texttt{"
                    + stride(from: 0, to: max(1, text.count), by: codeLetters).map { start in
                        escaped(String(text.dropFirst(start).prefix(codeLetters)), isCode: true)
                    }.joined(separator: "\\allowbreak{}") + "}"
            }
        }.joined()
    }

    private static let lineLetters = 110

    /// Lines for a `verbatim` environment, which nothing but its own end can leave. Commands go on in the next line
    /// before an option, as a shell would read them.
    static func verbatim(_ text: String) -> String {
        text.replacing("\\end{verbatim}", with: "\\end {verbatim}")
            .split(separator: "\n", omittingEmptySubsequences: false).map { broken(String($0)) }
            .joined(separator: "\n")
    }

    private static func broken(_ line: String) -> String {
        guard line.count > lineLetters else { return line }
        let options = line.split(separator: " --", omittingEmptySubsequences: false).enumerated().map {
            ($0 == 0 ? "" : "--") + $1
        }
        // Many files are broken between them, but never inside of quotes.
        let parts = options.flatMap { option in
            option.count < lineLetters || option.contains("'")
                ? [option] : option.split(separator: " ").map(String.init)
        }
        var lines: [String] = []
        for (place, text) in parts.enumerated() {
            if let last = lines.last, last.count + text.count < lineLetters {
                lines[lines.count - 1] = last + " " + text
            } else {
                lines.append((place == 0 ? "" : "    ") + text)
            }
        }
        return lines.joined(separator: " \\\n")
    }
}
