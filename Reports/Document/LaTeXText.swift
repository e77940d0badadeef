/// Escapes and formats text for LaTeX.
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
        "←": "$\\leftarrow$", "△": "$\\nearrow$", "▽": "$\\searrow$", "◆": "$\\diamond$",
    ]

    /// Escapes one line of text. Non-Latin letters stay as they are, because LuaLaTeX and XeLaTeX can typeset them.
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

    /// Returns one LaTeX comment for each text. Line breaks are removed, because they would end the comment.
    static func comments(_ texts: [String]) -> [String] {
        texts.map { "% " + $0.split(whereSeparator: \.isNewline).joined(separator: " ") }
    }

    /// A caption in which no line breaks within `N = 8` or `× 100`.
    static func caption(_ text: String) -> String {
        escaped(text.replacing("N = ", with: "N\u{A0}=\u{A0}").replacing("× 100", with: "×\u{A0}100"))
    }

    /// Text for a narrow box. A name without spaces, such as `wo_frame_init`, may break after its separators.
    static func breakable(_ text: String) -> String {
        escaped(text).replacing("\\_", with: "\\_\\allowbreak{}").replacing(#/([,=])(?=\S)/#) {
            "\($0.1)\\allowbreak{}"
        }
    }

    /// The same text with signs that need no package.
    static func withoutPackages(_ text: String) -> String {
        let opened = text.replacing(#/(^|[\s({\[])\\textquotedbl\{\}/#) { match in "\(match.1)``" }
        return [
            ("\\textquotedbl{}", "''"), ("\\textquotesingle{}", "'"), ("\\textasciigrave{}", "`"),
            ("$\\checkmark$", "$\\surd$"),
        ].reduce(opened) { $0.replacing($1.0, with: $1.1) }
    }

    /// Replaces the hyphen of negative numbers with a minus sign.
    static func withMinus(_ text: String) -> String {
        text.contains("-") ? text.replacing(#/(^|[ \[(])-(?=[0-9])/#) { "\($0.output.1)−" } : text
    }

    /// The substitutes with which pdfLaTeX prints letters that the default fonts of most papers lack.
    private static let substitutes: [Unicode.Scalar: String] = {
        let greek = """
            alpha beta gamma delta varepsilon zeta eta theta iota kappa lambda mu nu xi circ pi rho varsigma sigma tau \
            upsilon varphi chi psi omega
            """
        let capitals = "Gamma Delta Theta Lambda Xi Pi Sigma Phi Psi Omega"
        let latin =
            "dh DH th TH dj DJ ng NG guillemotleft guillemotright guilsinglleft guilsinglright quotedblbase quotesinglbase"
        var substitutes: [Unicode.Scalar: String] = [:]
        let names = "\(greek) \(capitals)".split(separator: " ")
        for (letter, name) in zip("αβγδεζηθικλμνξοπρςστυφχψωΓΔΘΛΞΠΣΦΨΩ".unicodeScalars, names) {
            substitutes[letter] = "\\ensuremath{\\\(name)}"
        }
        for (letter, name) in zip("ðÐþÞđĐŋŊ«»‹›„‚".unicodeScalars, latin.split(separator: " ")) {
            substitutes[letter] = "\\UseTextSymbol{T1}{\\\(name)}"
        }
        for (letter, base) in zip("ąĄęĘįĮųŲ".unicodeScalars, "aAeEiIuU") {
            substitutes[letter] = "{\\fontencoding{T1}\\selectfont\\k{\(base)}}"
        }
        return substitutes
    }()

    /// The characters of a finished text that pdfLaTeX prints as their numbers, unless the paper loads their script.
    static func foreignCharacters(in text: String) -> [Unicode.Scalar] {
        Set(text.unicodeScalars).filter { $0.value > 0x17F && substitutes[$0] == nil }.sorted()
    }

    /// Appends definitions to the start of a file, without which pdfLaTeX would stop at some characters of the text. Other
    /// engines ignore them.
    static func withFallbacks(for text: String, _ start: String) -> String {
        let characters = Set(text.unicodeScalars).filter { $0.value > 0xFF || substitutes[$0] != nil }
            .sorted()
        let definitions = characters.map { character -> String in
            let name = "u8:\\detokenize{\(character)}"
            let number = String(character.value, radix: 16, uppercase: true)
            let body = substitutes[character] ?? "{\\tiny U+\(number)}\\allowbreak{}"
            let definition = "\\expandafter\\gdef\\csname \(name)\\endcsname{\(body)}"
            // LaTeX defines these Latin letters, but its default encoding cannot print them.
            let isReplaced = body.contains("T1")
            return isReplaced ? definition + "%" : "\\ifcsname \(name)\\endcsname\\else\(definition)\\fi"
        }
        return ([start] + definitions).joined(separator: "\n")
    }

    /// The number of letters after which a long word in fixed-width type may break.
    static let codeLetters = 16

    /// Renders running text. Links become plain text, because they lead to places in a web page.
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

    /// Prepares text for a `verbatim` environment, so that it cannot end the environment. Long commands are continued on the
    /// next line before an option, with a backslash as in a shell.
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
        // A long list of files is broken between the files, but never inside quotes.
        let parts = options.flatMap { option in
            option.count < lineLetters || option.contains("'")
                ? [option] : option.split(separator: " ").map(String.init)
        }
        var lines: [String] = []
        for (index, text) in parts.enumerated() {
            if let last = lines.last, last.count + text.count < lineLetters {
                lines[lines.count - 1] = last + " " + text
            } else {
                lines.append((index == 0 ? "" : "    ") + text)
            }
        }
        return lines.joined(separator: " \\\n")
    }
}
