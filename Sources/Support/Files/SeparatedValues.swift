/// Splits text into rows and cells after RFC 4180: quoted cells may hold separators, doubled quotes and line ends.
package struct SeparatedValues {
    package struct Row {
        package let line: Int
        /// The cells, without the white space around them.
        package let cells: [String]
        /// The number of cells with text.
        package let filled: Int
        /// The number of cells up to the last one with text.
        package let end: Int
        /// Whether the row is a comment, such as `# made by …`. A name such as `#1 fox.mp4` with further cells is not.
        package let isComment: Bool

        fileprivate init(_ written: [String], line: Int) {
            self.line = line
            cells = written.map { cell in
                guard let last = cell.lastIndex(where: { !$0.isWhitespace }) else { return "" }
                return String(cell[...last].drop(while: \.isWhitespace))
            }
            filled = cells.count { !$0.isEmpty }
            end = cells.lastIndex { !$0.isEmpty }.map { $0 + 1 } ?? 0
            let isAlone = filled == 1
            isComment = written[0].hasPrefix(isAlone ? "#" : "# ")
        }
    }

    package struct Fault: Error {
        package let line: Int
        package let reason: String
    }

    private let bytes: [UInt8]
    private let separator: [UInt8]
    private var position = 0
    private var line = 1

    /// The rows that have any text.
    package static func rows(in text: Substring, separator: Unicode.Scalar) throws(Fault) -> [Row] {
        var scanner = SeparatedValues(bytes: Array(text.utf8), separator: Array(separator.utf8))
        var rows: [Row] = []
        while scanner.position < scanner.bytes.count {
            let row = try scanner.row()
            if row.filled > 0 { rows.append(row) }
        }
        return rows
    }

    private mutating func row() throws(Fault) -> Row {
        let firstLine = line
        var cells = [try cell()]
        while isAtSeparator {
            position += separator.count
            cells.append(try cell())
        }
        let hasReturn = take("\r")
        if take("\n") || hasReturn { line += 1 }
        return Row(cells, line: firstLine)
    }

    private func isAt(_ mark: Unicode.Scalar) -> Bool {
        position < bytes.count && bytes[position] == UInt8(ascii: mark)
    }

    private mutating func take(_ mark: Unicode.Scalar) -> Bool {
        guard isAt(mark) else { return false }
        position += 1
        return true
    }

    private var isAtSeparator: Bool {
        position < bytes.count && bytes[position] == separator[0]
            && bytes[position...].starts(with: separator)
    }

    private var isAtEndOfCell: Bool { position == bytes.count || isAtSeparator || isAt("\r") || isAt("\n") }

    private mutating func cell() throws(Fault) -> String {
        guard take("\"") else {
            let start = position
            while !isAtEndOfCell { position += 1 }
            return String(decoding: bytes[start..<position], as: UTF8.self)
        }

        let firstLine = line
        var text: [UInt8] = []
        while let quote = bytes[position...].firstIndex(of: UInt8(ascii: "\"")) {
            text += bytes[position..<quote]
            line += bytes[position..<quote].count { $0 == UInt8(ascii: "\n") }
            position = quote + 1
            if isAtEndOfCell { return String(decoding: text, as: UTF8.self) }
            guard take("\"") else {
                let found = String(decoding: bytes[position...].prefix(4), as: UTF8.self).prefix(1)
                throw Fault(
                    line: line,
                    reason:
                        "expected a separator after a closing quote, found “\(found)”; write quotes inside a quoted field twice"
                )
            }
            text.append(bytes[quote])
        }
        throw Fault(line: firstLine, reason: "a quoted field begins here and is never closed")
    }
}
