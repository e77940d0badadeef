import Foundation
import I2VBenchKit
import Reports

/// A table for terminals: columns as wide as their longest cell, long headings on several lines.
struct ConsoleTable {
    /// Tables of results and the text around them are kept within this many terminal columns.
    static let lineWidth = min(100, columns(ofTerminal: STDOUT_FILENO) ?? .max)

    /// Returns the width of a terminal, or nil for a file or a pipe.
    fileprivate static func columns(ofTerminal descriptor: Int32) -> Int? {
        var size = winsize()
        guard ioctl(descriptor, UInt(TIOCGWINSZ), &size) == 0, size.ws_col > 0 else { return nil }
        return max(40, Int(size.ws_col))
    }

    private let header: [String]
    /// Indices of the columns that are aligned right.
    private let numbers: Set<Int>
    var rows: [[String]] = []
    /// The number of leading rows that describe the columns. A rule separates them from the others.
    var descriptionRows = 0
    /// Whether this is a table of results: with a rule, and headings broken at spaces.
    private let isRuled: Bool

    private static let gap = "  "

    /// A table of results: columns of text, of numbers, and of further text.
    init(_ texts: [String], numbers: [String], _ more: [String] = []) {
        header = texts + numbers + more
        isRuled = true
        self.numbers = Set(texts.count..<texts.count + numbers.count)
    }

    /// A plain list under a header.
    init(_ header: [String], _ rows: [[String]], numbers: Set<Int> = []) {
        self.header = header
        self.rows = rows
        self.numbers = numbers
        isRuled = false
    }

    var text: String {
        let headings = headings
        return text(columns: Array(header.indices), headings, widths(headings))
    }

    var fitsLine: Bool { width(of: Array(header.indices), widths(headings)) <= Self.lineWidth }

    /// The table in as many parts as it takes to fit ``lineWidth``, one below the other.
    ///
    /// - Parameters:
    ///   - leading: the number of columns on the left that every part repeats.
    ///   - trailing: the same on the right.
    func text(repeatingLeading leading: Int, trailing: Int = 0) -> String {
        let headings = headings
        let widths = widths(headings)
        let all = Array(header.indices)
        func framed(_ part: [Int]) -> [Int] {
            Array(all.prefix(leading)) + part + Array(all.suffix(trailing))
        }
        var parts: [[Int]] = [[]]
        for column in all.dropFirst(leading).dropLast(trailing) {
            let last = parts[parts.count - 1]
            if !last.isEmpty, width(of: framed(last + [column]), widths) > Self.lineWidth { parts.append([]) }
            parts[parts.count - 1].append(column)
        }
        return parts.map { text(columns: framed($0), headings, widths) }.joined(separator: "\n\n")
    }

    /// The lines of each heading. They are broken at every space that narrows their column if the table is too wide otherwise.
    private var headings: [[String]] {
        guard isRuled else { return header.map { [$0] } }
        let cellWidths = widths(header.map { _ in [] })
        func broken(at minimum: Int) -> [[String]] {
            zip(header, cellWidths).map { title, cells in
                let longestWord = title.split(separator: " ").map { String($0).terminalWidth }.max() ?? 0
                return title.wrapped(to: max(minimum, cells, longestWord))
            }
        }
        let lightlyWrapped = broken(at: 14)
        return width(of: Array(header.indices), widths(lightlyWrapped)) <= Self.lineWidth
            ? lightlyWrapped : broken(at: 0)
    }

    private func widths(_ headings: [[String]]) -> [Int] {
        header.indices.map { column in
            (headings[column] + rows.map { $0[column] }).map(\.terminalWidth).max() ?? 0
        }
    }

    private func width(of columns: [Int], _ widths: [Int]) -> Int {
        columns.reduce(-Self.gap.count) { $0 + Self.gap.count + widths[$1] }
    }

    private func text(columns: [Int], _ headings: [[String]], _ widths: [Int]) -> String {
        func line(_ cell: (Int) -> String) -> String {
            let cells = columns.map { column in
                let text = cell(column)
                let space = String(repeating: " ", count: max(0, widths[column] - text.terminalWidth))
                return numbers.contains(column) ? space + text : text + space
            }
            return String(cells.joined(separator: Self.gap).reversed().drop { $0 == " " }.reversed())
        }
        // Short headings are aligned with the last line of long ones.
        let height = columns.map { headings[$0].count }.max() ?? 1
        var lines = (0..<height).map { number in
            line { column in
                let index = number - (height - headings[column].count)
                return index >= 0 ? headings[column][index] : ""
            }
        }
        let rule = line { String(repeating: "─", count: widths[$0]) }
        if isRuled { lines.append(rule) }
        for (index, row) in rows.enumerated() {
            if index > 0, index == descriptionRows { lines.append(rule) }
            lines.append(line { row[$0] })
        }
        return lines.joined(separator: "\n").withoutControlCharacters
    }
}

extension String {
    /// Terminal cells that the text takes: two for wide characters such as CJK and emoji, none for joiners.
    fileprivate var terminalWidth: Int {
        reduce(0) { total, character in
            let scalar = character.unicodeScalars.first
            let isWide =
                scalar.map {
                    $0.properties.isEmojiPresentation || (0x1100...0x115F).contains($0.value)
                        || (0x2E80...0xA4CF).contains($0.value) || (0xAC00...0xD7A3).contains($0.value)
                        || (0xF900...0xFAFF).contains($0.value) || (0xFF00...0xFF60).contains($0.value)
                } ?? false
            return total + (isWide ? 2 : 1)
        }
    }

    /// Breaks long lines at spaces if the descriptor is a terminal, which would break them within words. Indented lines stay
    /// whole, because they are commands to copy or parts of lists.
    func fitted(to descriptor: Int32) -> String {
        guard let width = ConsoleTable.columns(ofTerminal: descriptor) else { return self }
        let lines = components(separatedBy: "\n").map { line in
            line.terminalWidth <= width || line.hasPrefix(" ")
                ? line : line.wrapped(to: width - 2).joined(separator: "\n  ")
        }
        return lines.joined(separator: "\n")
    }

    /// The text with each long line broken at spaces. Its parts keep the line's indentation.
    var withWrappedLines: String {
        let lines = components(separatedBy: "\n").flatMap { line -> [String] in
            guard line.terminalWidth > ConsoleTable.lineWidth else { return [line] }
            let indentation = String(line.prefix { $0 == " " })
            return line.wrapped(to: ConsoleTable.lineWidth - indentation.count).map { indentation + $0 }
        }
        return lines.joined(separator: "\n")
    }

    /// Breaks the words that are still too long, which are paths. A shell joins such lines again.
    var withWrappedPaths: String {
        let lines = components(separatedBy: "\n").map { line in
            var remainder = line[...]
            var text = ""
            while String(remainder).terminalWidth > ConsoleTable.lineWidth {
                var start = remainder.prefix(ConsoleTable.lineWidth - 1)
                while String(start).terminalWidth >= ConsoleTable.lineWidth { start.removeLast() }
                text += start + "\\\n"
                remainder = remainder.dropFirst(start.count)
            }
            return text + remainder
        }
        return lines.joined(separator: "\n")
    }

    /// The text broken at spaces into lines of at most `width` terminal cells. A longer word gets a line of its own.
    func wrapped(to width: Int = ConsoleTable.lineWidth) -> [String] {
        var lines: [String] = []
        for word in split(separator: " ").map(String.init) {
            if let last = lines.last, last.terminalWidth + 1 + word.terminalWidth <= width {
                lines[lines.count - 1] = last + " " + word
            } else {
                lines.append(word)
            }
        }
        return lines.isEmpty ? [""] : lines
    }
}
