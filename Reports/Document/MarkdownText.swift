import Files
import Foundation

/// Escapes text, code and link destinations for Markdown.
enum MarkdownText {
    /// One line of plain text. A character gets a backslash only where it could be read as markup, so `a_b`, `[1, 2]`,
    /// `R & D` and `p < 0.001` stay as they are.
    ///
    /// - Parameter also: characters that have a meaning where the text is used, such as `|` in a table.
    static func escaped(_ text: String, also: String = "") -> String {
        let scalars = Array(singleLine(text).unicodeScalars)
        let further = Set(also.unicodeScalars)
        func isLetterOrDigit(at index: Int) -> Bool {
            guard scalars.indices.contains(index) else { return false }
            let character = Character(scalars[index])
            return character.isASCII && (character.isLetter || character.isNumber)
        }
        var escaped = String.UnicodeScalarView()
        for (index, scalar) in scalars.enumerated() {
            let isMarkup =
                switch scalar {
                // GitHub reads `$` as mathematics and `~` as deletion.
                case "\\", "`", "*", "~", "$": true
                case "_": !(isLetterOrDigit(at: index - 1) && isLetterOrDigit(at: index + 1))
                // The start of a link's address, or of a footnote's name.
                case "(": index > 0 && scalars[index - 1] == "]"
                case "^": index > 0 && scalars[index - 1] == "["
                case "<": scalars.dropFirst(index + 1).first != " "
                case "&": scalars[index...].prefix { $0 != " " }.contains(";")
                default: further.contains(scalar)
                }
            if isMarkup { escaped.append("\\") }
            escaped.append(scalar)
        }
        return String(escaped)
    }

    /// Makes text bold. Spaces at its ends stay outside the asterisks, because Markdown would otherwise ignore these.
    static func strong(_ text: String, also: String = "") -> String {
        let line = singleLine(text)
        guard let start = line.firstIndex(where: { $0 != " " }),
            let end = line.lastIndex(where: { $0 != " " })
        else { return line }
        return
            "\(line[..<start])**\(escaped(String(line[start...end]), also: also))**\(line[end...].dropFirst())"
    }

    /// A code span whose fence is longer than any run of backticks inside. Inside a table a bar ends the cell
    /// unless it is escaped, even in code.
    static func code(_ text: String, inTable: Bool) -> String {
        let line = singleLine(text)
        let content = inTable ? line.replacing("|", with: "\\|") : line
        let fence = String(repeating: "`", count: longestBacktickRun(in: content) + 1)
        let padding = content.hasPrefix("`") || content.hasSuffix("`") || content.isEmpty ? " " : ""
        return fence + padding + content + padding + fence
    }

    /// A block of literal text; its line breaks stay.
    static func fenced(_ text: String) -> String {
        let fence = String(repeating: "`", count: max(3, longestBacktickRun(in: text) + 1))
        return fence + "text\n" + text + "\n" + fence
    }

    private static let pathCharacters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._/"
    private static let plainInPaths = CharacterSet(charactersIn: pathCharacters)
    private static let plainInAddresses = CharacterSet(charactersIn: pathCharacters + ":?&=#%@+")

    /// Percent-encodes a web address, a relative path or an anchor for use as a link destination. Only web addresses keep a
    /// scheme.
    static func destination(_ path: String) -> String {
        let scheme = ["https://", "http://", "#"].first { path.hasPrefix($0) } ?? ""
        let plain = scheme.isEmpty ? plainInPaths : plainInAddresses
        // Keep the anchor of a link to another report page. The quick check avoids a slow regular expression on thousands of
        // paths.
        let section =
            path.containsASCII(anyOf: "#")
            ? path.firstMatch(of: #/\.(?:md|html)(#[a-z0-9_-]+)$/#)?.1 ?? "" : ""
        let rest = String(path.dropFirst(scheme.count).dropLast(section.count))
        return scheme + (rest.addingPercentEncoding(withAllowedCharacters: plain) ?? "") + section
    }

    /// Keeps the first characters of a line from starting a list, heading, quotation, rule, code block or link definition.
    static func lineStart(_ text: String) -> String {
        let rendered = String(String.UnicodeScalarView(text.unicodeScalars.drop { $0 == " " }))
        guard let first = rendered.unicodeScalars.first else { return rendered }
        if "-+=#>[".unicodeScalars.contains(first) { return "\\" + rendered }
        let digits = rendered.prefix { $0.isASCII && $0.isNumber }
        guard !digits.isEmpty, let next = rendered.dropFirst(digits.count).first, ".)".contains(next) else {
            return rendered
        }
        return digits + "\\" + rendered.dropFirst(digits.count)
    }

    private static func singleLine(_ text: String) -> String {
        var line = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            let breaks = scalar.value == 0x2028 || scalar.value == 0x2029
            line.append(scalar.properties.generalCategory == .control || breaks ? " " : scalar)
        }
        return String(line)
    }

    private static func longestBacktickRun(in text: String) -> Int {
        text.split { $0 != "`" }.map(\.count).max() ?? 0
    }
}
