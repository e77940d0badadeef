import Files

/// Parses JSON and JSON Lines manifests, and keeps line numbers for error messages.
final class JSONReader {
    private static let depthLimit = 64
    /// Empty fields, cached by name. The rows of a table repeat their names, and normalising one is slow.
    private var knownFields: [String: ManifestRecord.Field] = [:]

    /// Parses one JSON document, or one in each line. The extension decides which form is tried first; many files hold the
    /// other.
    static func parse(_ text: String, file: String) throws -> ManifestValue {
        let whole = { try JSONReader().document(Array(text.utf8), line: 1, file) }
        let lines = { try parseLines(text, file: file) }
        let (usual, other) = file.fileEnding == "json" ? (whole, lines) : (lines, whole)
        do { return try usual() } catch {
            guard let found = try? other(), found != .list([]) else { throw error }
            return found
        }
    }

    /// Parses JSON Lines, skipping blank lines.
    private static func parseLines(_ text: String, file: String) throws -> ManifestValue {
        // Line ends within texts are escaped, so all others end a document.
        let lines = text.linesAsBytes
        let reader = JSONReader()
        return .list(
            try lines.enumerated().filter { !$1.allSatisfy(JSONCursor.isSpace) }.map { index, bytes in
                try reader.document(bytes, line: index + 1, file)
            })
    }

    private func document(_ bytes: [UInt8], line: Int, _ file: String) throws -> ManifestValue {
        var cursor = JSONCursor(bytes, line: line)
        guard cursor.next() != nil else {
            throw TestSetError.empty(file: file, expected: "a JSON document")
        }
        do {
            let value = try value(&cursor, depth: 0, file)
            guard cursor.next() == nil else {
                let reason = "expected the end after the document, found \(cursor.found)"
                throw cursor.fault("the end", reason + "; is this JSON Lines (.jsonl)?")
            }
            return value
        } catch let fault as JSONCursor.Fault {
            throw TestSetError.syntax(file: file, line: fault.line, reason: fault.reason)
        }
    }

    private func emptyField(named name: String) -> ManifestRecord.Field {
        if let known = knownFields[name] { return known }
        let field = ManifestRecord.Field(name: name, line: 0, value: .null)
        knownFields[name] = field
        return field
    }

    private func value(_ cursor: inout JSONCursor, depth: Int, _ file: String) throws -> ManifestValue {
        guard depth < Self.depthLimit else {
            throw cursor.fault("fewer levels", "nested deeper than \(Self.depthLimit) levels")
        }
        switch cursor.next() {
        case UInt8(ascii: "{"):
            var record = ManifestRecord(file: file, line: cursor.line, fields: [])
            try cursor.members { cursor, name, line in
                var field = emptyField(named: name)
                field.line = line
                field.value = try value(&cursor, depth: depth + 1, file)
                record.fields.append(field)
            }
            return .record(record)
        case UInt8(ascii: "["):
            var values: [ManifestValue] = []
            try cursor.items("[", "]") { values.append(try value(&$0, depth: depth + 1, file)) }
            return .list(values)
        case UInt8(ascii: "\""): return .text(try cursor.string())
        default:
            // Python writes these, although JSON has no such values. pandas means a missing value by NaN.
            if cursor.take(word: "NaN") { return .null }
            for word in ["Infinity", "-Infinity"] where cursor.take(word: word) { return .literal(word) }
            let text = try cursor.literal()
            return text == "null" ? .null : .literal(text)
        }
    }
}
