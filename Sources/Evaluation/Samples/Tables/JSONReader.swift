import Files

/// Manifests in JSON, with the lines that error messages name.
enum JSONReader {
    private static let depthLimit = 64

    /// One document, or one in each line. The ending says which to expect; many files hold the other.
    static func parse(_ text: String, file: String) throws -> ManifestValue {
        let whole = { try document(Array(text.utf8), line: 1, file) }
        let lines = { try parseLines(text, file: file) }
        let (usual, other) = file.fileEnding == "json" ? (whole, lines) : (lines, whole)
        do { return try usual() } catch {
            guard let found = try? other(), found != .list([]) else { throw error }
            return found
        }
    }

    /// Blank lines do not count.
    private static func parseLines(_ text: String, file: String) throws -> ManifestValue {
        // Line ends within texts are escaped, so all others end a document.
        let text = text.replacing("\r\n", with: "\n").replacing("\r", with: "\n")
        let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        return .list(
            try lines.enumerated().filter { !$1.allSatisfy(JSONCursor.isSpace) }.map { index, bytes in
                try document(Array(bytes), line: index + 1, file)
            })
    }

    private static func document(_ bytes: [UInt8], line: Int, _ file: String) throws -> ManifestValue {
        var cursor = JSONCursor(bytes, line: line)
        guard cursor.next() != nil else {
            throw SuiteError.empty(file: file, expected: "a JSON document")
        }
        do {
            let value = try value(&cursor, depth: 0, file)
            guard cursor.next() == nil else {
                let reason = "expected the end after the document, found \(cursor.found)"
                throw cursor.fault("the end", reason + "; is this JSON Lines (.jsonl)?")
            }
            return value
        } catch let fault as JSONCursor.Fault {
            throw SuiteError.syntax(file: file, line: fault.line, reason: fault.reason)
        }
    }

    private static func value(_ cursor: inout JSONCursor, depth: Int, _ file: String) throws -> ManifestValue
    {
        guard depth < depthLimit else {
            throw cursor.fault("fewer levels", "nested deeper than \(depthLimit) levels")
        }
        switch cursor.next() {
        case UInt8(ascii: "{"):
            var record = ManifestRecord(file: file, line: cursor.line, fields: [])
            try cursor.members { cursor, name, line in
                let value = try value(&cursor, depth: depth + 1, file)
                record.fields.append(.init(name: name, line: line, value: value))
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
