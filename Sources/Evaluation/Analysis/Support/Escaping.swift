import Files
import Foundation

/// Writes rows as CSV text.
package enum CSVText {
    package static func lines(_ rows: [[String]]) -> String {
        rows.map { $0.map(field).joined(separator: ",") + "\r\n" }.joined()
    }

    /// Quotes a field where needed. Text that a spreadsheet would compute, such as `=SUM(A1:A9)`, gets a leading apostrophe so
    /// that it stays text.
    private static func field(_ text: String) -> String {
        let text = isFormula(text) ? "'" + text : text
        let needsQuotes = text.containsASCII(anyOf: "\",\r\n")
        return needsQuotes || text.hasPrefix(" ") || text.hasSuffix(" ")
            ? "\"" + text.replacing("\"", with: "\"\"") + "\"" : text
    }

    /// Whether a spreadsheet would compute the text: `=1+1`, `@SUM(A1)`, `-cat` or `-2+3`, but not `-0.5` or `+0.5 n.s.`
    private static func isFormula(_ text: String) -> Bool {
        guard text.hasPrefix("+") || text.hasPrefix("-") else {
            return text.hasPrefix("=") || text.hasPrefix("@")
        }
        // Most cells are plain numbers, and a regular expression is slow.
        if Double(text)?.isFinite == true { return false }
        let number = text.prefixMatch(of: #/[+-][0-9.]+([eE][+-]?[0-9]+)?[% ]*/#)
        let rest = text[(number?.range.upperBound ?? text.index(after: text.startIndex))...]
        guard let next = rest.first, rest.contains(where: { $0.isLetter || $0.isNumber }) else {
            return false
        }
        return number == nil || "+-*/^&=<>".contains(next)
    }
}

/// Makes file names from titles.
package enum FileSlug {
    /// Small letters, digits and single hyphens, at most 60 of them; `fallback` where nothing is left.
    package static func text(_ title: String, fallback: String = "row") -> String {
        let words = title.lowercased().unicodeScalars
            .split { !("a"..."z").contains($0) && !("0"..."9").contains($0) }
        return words.isEmpty ? fallback : String(words.map(String.init).joined(separator: "-").prefix(60))
    }
}
