/// The LaTeX that a user has given for some names and for a caption. All other text is escaped.
package struct LaTeXForms: Sendable, Equatable {
    /// The user's LaTeX and citation keys. Both are keyed by the name that other formats print.
    package var names: [String: String] = [:]
    package var citationKeys: [String: String] = [:]
    /// Replaces the first sentence of the caption.
    package var caption: String?

    package init() {}

    /// Returns the LaTeX for a label that is one of the names, perhaps followed by levels, a unit or an arrow. Returns nil for
    /// any other label.
    func form(of label: String) -> String? {
        let candidates = (Array(names.keys) + citationKeys.keys).filter { name in
            label == name || [" (", " ↑", " ↓"].contains { label.hasPrefix(name + $0) }
        }
        guard let name = candidates.max(by: { $0.count < $1.count }) else { return nil }
        // The braces limit a command such as `\bfseries` to the name.
        let text = names[name].map { "{\($0)}" } ?? LaTeXText.escaped(name)
        let citation = citationKeys[name].map { "~\\cite{\($0)}" } ?? ""
        return text + citation + LaTeXText.escaped(String(label.dropFirst(name.count)))
    }

    func label(_ text: String) -> String { form(of: text) ?? LaTeXText.escaped(text) }

    func title(otherwise title: String) -> String {
        guard let caption else { return LaTeXText.caption(title) }
        let isSentence = caption.last { $0 != "}" && !$0.isWhitespace }.map(".!?。".contains) == true
        return isSentence ? caption : caption + "."
    }

    /// The table with the LaTeX of its headings and row names. Their texts then serve only to estimate widths.
    func applied(to original: Table) -> Table {
        var table = original
        for (index, column) in original.columns.enumerated() {
            if let form = form(of: column.title) {
                table.columns[index].latex = form
                table.columns[index].title = Self.textOfSimilarWidth(form)
            }
            guard column.alignment == .leading || index < table.keyColumns ?? 0 else { continue }
            for row in table.rows.indices {
                guard let form = form(of: table.rows[row][index].plain) else { continue }
                table.rows[row][index].latex = form
                table.rows[row][index].spans = [.text(Self.textOfSimilarWidth(form))]
            }
        }
        return table
    }

    private static func textOfSimilarWidth(_ latex: String) -> String {
        let cited = latex.replacing(#/\\cite[a-z]*\{[^}]*\}/#, with: "[00]")
        // A command with an argument mostly chooses a font, and one without prints a symbol.
        let printed = cited.replacing(#/\\[A-Za-z]+\{/#, with: "").replacing(#/\\[A-Za-z]+/#, with: "m")
        return printed.filter { !"{}$^_\\".contains($0) }
    }

    /// Returns a sentence that says why a piece of LaTeX would break the table around it, or nil if no flaw is found.
    package static func flaw(in latex: String) -> String? {
        if latex.allSatisfy(\.isWhitespace) { return "It is empty." }
        if latex.unicodeScalars.contains(where: { $0.value < 32 && $0 != "\n" }) {
            return "It has a control character. In a plan, put LaTeX between single quotes."
        }
        let signs = latex.replacing(#/\\./#, with: "")
        if let sign = signs.first(where: "%&#\\".contains) { return "It has a bare \(sign); escape it." }
        if !signs.count(where: { $0 == "$" }).isMultiple(of: 2) { return "A $ is not closed." }
        var depth = 0
        for sign in signs where depth >= 0 {
            if sign == "{" { depth += 1 }
            if sign == "}" { depth -= 1 }
        }
        return depth == 0 ? nil : "Its braces do not match."
    }
}
