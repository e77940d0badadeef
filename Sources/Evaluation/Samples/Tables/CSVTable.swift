import Files

/// Parses CSV and TSV files. The separator is detected, because spreadsheets write semicolons where decimals have commas.
enum CSVTable {
    private typealias Row = SeparatedValues.Row

    /// The first row names the columns. Titles and comments around the table are skipped, and so are the empty columns that
    /// spreadsheets leave at its right.
    ///
    /// Throws: `TestSetError` naming the line.
    static func parse(_ text: String, file: String, keepsRaggedRows: Bool) throws -> (ManifestValue, [String])
    {
        let (separator, table) = separator(text, file: file)
        var rows: [Row]
        do {
            rows = try SeparatedValues.rows(in: table, separator: separator)
        } catch {
            throw TestSetError.syntax(file: file, line: error.line, reason: error.reason)
        }
        rows.removeFirst(rowsAboveHeader(in: rows))
        guard var names = rows.first?.cells else {
            throw TestSetError.empty(file: file, expected: "a header line and at least one sample")
        }
        // NumPy marks a header as a comment.
        if names[0].hasPrefix("#") { names[0] = String(names[0].dropFirst()).trimmed }
        while names.count > 1, names.last?.isEmpty == true { names.removeLast() }
        let columns = names.map { ManifestRecord.Field(name: $0, line: 0, value: .null) }
        let records = try rows.dropFirst().filter { !$0.isComment }.map { row in
            let count = max(row.end, min(names.count, row.cells.count))
            var fields = columns
            // In the quick build, iterating over a range would take longer than parsing.
            var index = 0
            while index < min(count, names.count) {
                let cell = row.cells[index]
                fields[index].line = row.line
                if !cell.isEmpty { fields[index].value = .text(cell) }
                index += 1
            }
            var record = ManifestRecord(file: file, line: row.line, fields: fields)
            if count != names.count {
                record.raggedness =
                    "expected \(names.count) fields (\(names.joined(separator: ", "))), found "
                    + "\(count); put fields that contain a separator in double quotes"
            }
            if !keepsRaggedRows { try record.requireAllCells() }
            return ManifestValue.record(record)
        }
        return (.list(records), names)
    }

    /// The number of rows above the header: comments, and titles or dates, which fill fewer cells.
    private static func rowsAboveHeader(in rows: [Row]) -> Int {
        let first = rows.prefix(10)
        let header = first.indices.first { index in
            rows[index].cells.contains { cell in
                ManifestColumns.known.contains(
                    ManifestColumns.normalized(cell.trimmed.drop { $0 == "#" }.trimmed))
            } && rows[..<index].allSatisfy { $0.isComment || $0.filled < rows[index].filled }
        }
        return header ?? first.indices.first { index in
            !rows[index].isComment
                && !(rows[index].filled == 1 && index + 1 < rows.count && rows[index + 1].filled > 1)
        } ?? 0
    }

    private static let inspectedCharacters = 200_000
    private static let candidates: [Unicode.Scalar] = [",", ";", "\t", "|"]

    /// Returns the separator, and the text without a first line that only names it (`sep=;`). Without such a line, it picks the
    /// character that occurs equally often in most of the first lines, since titles, comments and decimals have commas, too.
    private static func separator(_ text: String, file: String) -> (Unicode.Scalar, Substring) {
        let content = text.drop { $0.isWhitespace }
        let header = content.prefix { !$0.isNewline }
        if header.hasPrefix("sep="), let named = header.unicodeScalars.dropFirst(4).first {
            return (named, content[header.endIndex...])
        }
        var lines: [[Unicode.Scalar: Int]] = [[:]]
        var isQuoted = false
        for scalar in content.unicodeScalars.prefix(inspectedCharacters) {
            if scalar == "\"" { isQuoted.toggle() }
            guard !isQuoted else { continue }
            if scalar == "\n" || scalar == "\r" {
                if lines.count == 50 { break }
                lines.append([:])
            } else if candidates.contains(scalar) {
                lines[lines.count - 1][scalar, default: 0] += 1
            }
        }
        func linesWithEqualCount(_ candidate: Unicode.Scalar) -> Int {
            Dictionary(grouping: lines.compactMap { $0[candidate] }, by: \.self).values.map(\.count).max()
                ?? 0
        }
        let usual: Unicode.Scalar = file.lowercased().hasSuffix("tsv") ? "\t" : ","
        let best = candidates.max { linesWithEqualCount($0) < linesWithEqualCount($1) } ?? usual
        return (linesWithEqualCount(best) > linesWithEqualCount(usual) ? best : usual, text[...])
    }
}
