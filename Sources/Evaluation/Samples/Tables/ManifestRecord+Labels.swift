import Foundation

// Reads object, scene and other labels from a row. Placeholders such as `n/a` and list syntax are removed, because a label that
// no detector or caption can contain would score 0.
extension ManifestRecord {
    /// The placeholders that people, spreadsheets and pandas write for a missing label.
    private static let noLabel: Set = [
        "n/a", "n.a.", "na", "#n/a", "<na>", "nan", "none", "null", "nil", "unknown", "unlabeled",
        "unlabelled",
        "no label", "not applicable", "-", "--", "–", "—", "?", "/",
    ]

    /// The labels in a column: a list, a list as Python prints it, or a text with commas, semicolons or bars between them.
    package func labels(_ names: [String]) throws -> [String] {
        try cells(names).flatMap { $0.split { ",;|".contains($0) } }.compactMap(Self.label)
    }

    /// The only label in a column; nil if there is none.
    ///
    /// - Throws: `TestSetError.badField` for several.
    package func label(_ names: [String]) throws -> String? {
        let labels = try cells(names).compactMap(Self.label)
        guard labels.count > 1, let field = field(names) else { return labels.first }
        throw wrong(field, expected: "one label", found: "a list of \(labels.count)")
    }

    /// The scene's label, in lower case like the captions that it is looked for in.
    package func scene(_ names: [String]) throws -> String? { try label(names)?.lowercased() }

    private func cells(_ names: [String]) throws -> [String] {
        guard let field = field(names) else { return [] }
        guard case .list(let values) = field.value else {
            return try text(names).map { Self.items(in: $0.text) } ?? []
        }
        return try values.filter { $0 != .null }.map { value in
            guard case .text(let word) = value else {
                throw wrong(field, expected: "a list of words", found: "\(value.kind) in it")
            }
            return word
        }
    }

    /// The items of `['boat' 'sailboat']`, `("boat",)` or `[boat, sailboat]`; any other text is one item.
    static func items(in text: String) -> [String] {
        guard
            let list = text.trimmed.wholeMatch(of: #/(?s)(?:array\()?[\[({](.*?)[\])}](?:, *dtype=.*\)|\))?/#)
        else {
            return [text]
        }
        let (_, contents) = list.output
        let quoted = contents.matches(of: #/'([^']*)'|"([^"]*)"/#).map { match in
            let (_, inSingleQuotes, inDoubleQuotes) = match.output
            return String(inSingleQuotes ?? inDoubleQuotes ?? "")
        }
        return quoted.isEmpty ? contents.split(separator: ",").map(String.init) : quoted
    }

    private static func label(_ cell: some StringProtocol) -> String? {
        let text = PromptTable.plain(cell.trimmed).replacing("_", with: " ").trimmed
        return text.isEmpty || noLabel.contains(text.lowercased()) ? nil : text
    }
}
