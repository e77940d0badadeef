/// Estimates the width of a table on GitHub, and transposes a table that is too wide.
extension Table {
    /// The width of a README on GitHub, in pixels.
    private static let pageWidth = 830.0

    /// The table, transposed if it allows that, is too wide, and gets narrower by it. GitHub scrolls a table that is still too
    /// wide.
    package var turnedToFit: Table {
        guard turnsToFit, !isPlain, narrowestWidth > Self.pageWidth else { return self }
        return transposed.narrowestWidth < narrowestWidth ? transposed : self
    }

    /// The table with rows and columns exchanged. The cells of the first column become the column titles.
    private var transposed: Table {
        var table = self
        table.columns = [Column(columns[0].title)] + Table.numbers(rows.map(\.[0].plain))
        table.rows = columns.indices.dropFirst().map { column in
            [Cell(columns[column].title)] + rows.map { $0[column] }
        }
        table.groupStarts = []
        return table
    }

    /// The pixels that the table needs on GitHub if every cell wraps wherever it can.
    var narrowestWidth: Double {
        let outerBorder = 1.0
        return columns.indices.map(narrowestWidth(of:)).reduce(outerBorder, +)
    }

    /// The pixels that a column needs on GitHub. Browsers break text at spaces, but an interval should stay on one line.
    private func narrowestWidth(of column: Int) -> Double {
        // GitHub pads a cell by 13 pixels on each side, and draws a border of 1 pixel.
        let padding = 27.0
        var widest = TextWidth.ofLongestWord(in: columns[column].title, isBold: true)
        for row in rows {
            let cell = row[column]
            for span in cell.spans {
                let isBold = if case .strong = span { true } else { cell.emphasis == .best }
                // Remarks follow a cell's text in this order: footnote signs, the interval (`margin`), other text, and `(n=…)`.
                // The signs stay on the text's line. Without an interval, so does the other text up to its first space.
                let attached = cell.remarks.margin == nil ? cell.remarks.other.prefix { $0 != " " } : ""
                widest = max(
                    widest,
                    TextWidth.ofLongestWord(in: span.plain + cell.remarks.signs + attached, isBold: isBold))
            }
            // The interval's text begins with a space, at which the line can break.
            let interval = (cell.remarks.margin?.text ?? "").dropFirst()
            widest = max(
                widest, TextWidth.pixels(interval, isBold: false),
                TextWidth.ofLongestWord(in: cell.remarks.other + cell.remarks.countText, isBold: false))
        }
        return widest + padding
    }
}

/// Estimates how much room a text takes.
enum TextWidth {
    static func ofLongestWord(in text: String, isBold: Bool) -> Double {
        text.split(separator: " ").map { pixels($0, isBold: isBold) }.max() ?? 0
    }

    /// The width in DejaVu Sans at 16 pixels, the widest of the fonts that browsers use for GitHub's pages.
    static func pixels(_ text: Substring, isBold: Bool) -> Double {
        let regular = text.reduce(0.0) { sum, character in
            switch character {
            case "i", "j", "l", "I", ".", ",", " ", "\u{A0}", "'", ":", ";": sum + 5.1
            case "f", "r", "t", "/", "-", "(", ")", "[", "]": sum + 6.5
            case "c", "s", "z", "_": sum + 8.6
            case "m", "M", "W", "%", "@": sum + 15.8
            case "w": sum + 13.1
            case "A"..."Z": sum + 11.4
            case _ where character.isASCII: sum + 10.2
            default: sum + (isWide(character) ? 20 : 13.4)
            }
        }
        let boldFactor = 1.13
        return regular * (isBold ? boldFactor : 1)
    }

    /// The width in a fixed-width font, in characters.
    static func characters(_ text: String) -> Int { text.reduce(0) { $0 + (isWide($1) ? 2 : 1) } }

    /// Whether a character takes two columns, as emoji and the scripts of East Asia do.
    private static func isWide(_ character: Character) -> Bool {
        guard !character.isASCII, let scalar = character.unicodeScalars.first else { return false }
        // Hangul letters, Chinese and Japanese, Hangul syllables, further ideographs, and full-width forms.
        let ranges: [ClosedRange<UInt32>] = [
            0x1100...0x115F, 0x2E80...0xA4CF, 0xAC00...0xD7A3, 0xF900...0xFAFF, 0xFF00...0xFF60,
        ]
        return scalar.properties.isEmojiPresentation || ranges.contains { $0.contains(scalar.value) }
    }
}
