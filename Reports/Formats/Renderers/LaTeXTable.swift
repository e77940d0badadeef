/// A table of a report in LaTeX. It needs only `booktabs`.
///
/// The first sentence of the caption stands above the table, and the rest below. Long text wraps, and headings are wrapped to
/// the width of their numbers. Columns that do not fit continue in a tabular below, and long tables continue in further floats.
///
/// LaTeX is not run, so all widths are estimated from the letters. A cell's *remarks* follow its number, such as a mark or an
/// interval. A *title* row is a single cell across all columns.
struct LaTeXTable {
    private let table: Table
    private let columns: [Column]

    /// The first words of a table file. They must never change, because they identify the files of earlier reports.
    static let mark = "% Made by i2vbench;"

    /// The lines of a table that fit on one page.
    private static let pageRows = 40
    /// Width of the text of LaTeX's `article`, in points.
    private static let textWidth = 345.0
    /// The maximum width in points. Unless the table has a width, it may reach a little into the margins of a one-column
    /// article. Two-column papers have that much room, and our own article has more.
    private let widest: Double
    /// The label of a table file for `\input`, or nil for a table inside `report.tex`.
    private let label: String?

    init(_ table: Table, label: String?) {
        self.table = table
        self.label = label
        widest = table.width?.points ?? (label == nil ? 1.4 : 1.2) * Self.textWidth
        let rows = table.rows.indices.filter { !table.isTitle($0) }.map { table.rows[$0] }
        columns = table.columns.enumerated().map { index, head in Column(head, rows.map { $0[index] }) }
    }

    /// The largest type in which the table fits the text, or else `widest`, or else the smallest type. A table with a cell of
    /// more than 60 letters counts as prose, and is set in `\footnotesize` at most.
    private var fittingSize: Size {
        let hasProse = columns.contains { $0.letters > 60 }
        let sizes = Size.all[(hasProse ? 2 : 0)...]
        func size(within points: Double) -> Size? {
            sizes.first { width(Array(columns.indices), at: $0) <= points }
        }
        return size(within: table.width?.points ?? Self.textWidth) ?? size(within: widest)
            ?? Size.all[Size.all.count - 1]
    }

    var float: LaTeXRenderer.Float {
        let size = fittingSize
        let title = table.title.map(\.plain).joined()
        let notes = [table.details, table.note].map(LaTeXText.inline).filter { $0.contains { $0 != " " } }
            .map { "\n  \\par\\smallskip\\parbox{\\linewidth}{\\footnotesize\\raggedright \($0)}" }.joined()
        // With a star, a table is as wide as the page where an article has two columns.
        let points = width(Array(columns.indices), at: size)
        let kind = label != nil && min(points, widest) > PageWidth.column.points ? "table*" : "table"
        // In `report.tex`, a table stays at its place in the text. In a paper, it floats to the top of a page.
        let placement = label == nil ? "H" : "t"
        let floats = parts(at: size).enumerated().map { number, tabulars in
            let isFirst = number == 0
            let name = label.map { "\n  \\label{tab:\($0)}" } ?? ""
            return """
                \\begin{\(kind)}[\(placement)]
                  \\centering
                  \\caption{\(table.latexForms.title(otherwise: title))\(isFirst ? "" : " (continued)")}\(isFirst ? name : "")
                  \(size.command)\\setlength{\\tabcolsep}{\(Int(size.gap))pt}\\renewcommand{\\arraystretch}{1.15}
                \(tabulars.joined(separator: "\n  \\par\\medskip\n"))\(isFirst ? notes : "")
                \\end{\(kind)}
                """
        }
        let warning =
            "it is wider than \(Int(widest)) pt and was split; the plain style keeps it in one tabular"
        return LaTeXRenderer.Float(
            text: floats.joined(separator: "\n"), warning: points > widest ? warning : nil)
    }

    // MARK: - What fits

    private struct Size {
        var command: String
        /// The size of an em, and the space on either side of a column, in points.
        var em, gap: Double

        static let all = [
            Size(command: "\\normalsize", em: 10, gap: 6), Size(command: "\\small", em: 9.25, gap: 5),
            Size(command: "\\footnotesize", em: 8.5, gap: 4), Size(command: "\\scriptsize", em: 7.5, gap: 2),
        ]
    }

    private struct Column {
        var alignment: String
        /// The lines of the heading. Above numbers, it is wrapped to their width.
        var heading: [String]
        /// The number of letters in the longest cell.
        var letters: Int
        /// The width of the widest line, in ems.
        var width: Double
        /// The width of the widest text without its remarks, in ems. It is nil unless the column's text wraps.
        var text: Double?
        /// The width of the longest word, which cannot break, in ems.
        var word = 0.0

        /// Most letters of a cell of text that stays on one line.
        private static let lineLetters = 30
        /// Most letters of a heading's word that stays whole.
        private static let longestWord = 10

        init(_ head: Table.Column, _ cells: [Table.Cell]) {
            alignment =
                switch head.alignment {
                case .leading: "l"
                case .centre: "c"
                case .trailing: "r"
                }
            // An em of remarks counts as two letters.
            letters = cells.map { $0.plain.count + Int(2 * $0.remarks.ems) }.max() ?? 0
            heading = [head.title]
            if head.alignment != .leading, head.latex == nil {
                heading = Self.lines(head.title, letters: max(letters, 10))
            }
            // Bold type is taken to be 15 % wider.
            let widths = cells.map { cell in
                cell.spans.reduce(cell.remarks.ems) { sum, span in
                    let isBold = if case .strong = span { true } else { cell.emphasis == .best }
                    return sum + span.plain.ems * (isBold ? 1.15 : 1)
                }
            }
            width = (widths + heading.map(\.ems)).max() ?? 0
            if head.alignment == .leading, letters > Self.lineLetters {
                text = cells.map(\.plain.ems).max()
                word = cells.flatMap(\.spans).map(\.longestWord).max() ?? 0
            }
        }

        /// A title in lines of so many letters, or of its longest word.
        private static func lines(_ title: String, letters: Int) -> [String] {
            let words = title.split(separator: " ").map { pieces($0) }
            let width = max(words.joined().map(\.count).max() ?? 0, min(letters, title.count))
            guard title.count > width else { return [title] }
            var lines: [String] = []
            for word in words {
                // An arrow stays with the word before it. Pieces of one word have a line each.
                if let last = lines.last, last.count + word[0].count < width || word[0].count == 1 {
                    lines[lines.count - 1] = last + " " + word[0]
                    lines += word.dropFirst()
                } else {
                    lines += word
                }
            }
            return lines
        }

        /// A long word, such as `AnimateAnything` or the name of a file, in the pieces that it is made of.
        private static func pieces(_ word: Substring) -> [String] {
            guard word.count > longestWord else { return [String(word)] }
            return word.reduce(into: [""]) { pieces, letter in
                if let last = pieces.last, let end = last.last, last.count > 2,
                    "-_./".contains(end) || end.isLowercase && letter.isUppercase
                {
                    pieces.append("")
                }
                pieces[pieces.count - 1].append(letter)
            }
        }
    }

    /// Returns the width of some columns, in points.
    private func width(_ indices: [Int], at size: Size) -> Double {
        indices.reduce(-2 * size.gap) {
            $0 + (wrappedWidth($1, at: size) ?? columns[$1].width * size.em) + 2 * size.gap
        }
    }

    /// Returns the width in points of a column whose text wraps, or nil for any other. It gets its share of the width that the
    /// other columns leave, and at most what one line needs.
    ///
    /// Shares are in proportion to the letters of the longest cells, of which at most 90 count. A share is at least 30 % of the
    /// text's width, and no column is narrower than its longest word.
    private func wrappedWidth(_ column: Int, at size: Size) -> Double? {
        guard let text = columns[column].text else { return nil }
        let fixedWidth = columns.reduce(0) { $0 + ($1.text == nil ? $1.width * size.em : 0) + 2 * size.gap }
        let letters = columns.filter { $0.text != nil }.reduce(0) { $0 + min($1.letters, 90) }
        let proportionalWidth =
            (Self.textWidth - fixedWidth) * Double(min(columns[column].letters, 90)) / Double(letters)
        return max(
            columns[column].word * size.em, min(text * size.em, max(proportionalWidth, 0.3 * Self.textWidth)))
    }

    /// Splits the table into pages, and returns the tabulars of each. Columns are divided into groups that fit the width, and
    /// each group repeats the columns that name the rows.
    private func parts(at size: Size) -> [[String]] {
        let names = Array(columns.indices.prefix { table.columns[$0].alignment == .leading })
        var groups = [names]
        for column in columns.indices.dropFirst(names.count) {
            let last = groups[groups.count - 1]
            if last.count > names.count, width(last + [column], at: size) > widest {
                groups.append(names)
            }
            groups[groups.count - 1].append(column)
        }
        // The number of lines of each row after wrapping. A fifth is added, since wrapped lines are not filled to their ends.
        let heights = table.rows.map { row in
            columns.indices.reduce(1) { most, column in
                guard let wrappedWidth = wrappedWidth(column, at: size) else { return most }
                let text = (row[column].plain + row[column].suffix).ems * size.em
                return max(most, Int((text / wrappedWidth * 1.2).rounded(.up)))
            }
        }
        guard groups.count * heights.reduce(0, +) > Self.pageRows else {
            return [groups.map { tabular($0, table.rows.indices, at: size) }]
        }
        var pages: [Range<Int>] = []
        for row in table.rows.indices {
            if let page = pages.last, heights[page].reduce(heights[row], +) <= Self.pageRows {
                pages[pages.count - 1] = page.lowerBound..<row + 1
            } else {
                pages.append(row..<row + 1)
            }
        }
        return pages.flatMap { rows in groups.map { [tabular($0, rows, at: size)] } }
    }

    // MARK: - Text

    /// Renders some rows and columns. The tabular is centred, so that one a little wider than the text overhangs evenly.
    private func tabular(_ indices: [Int], _ rows: Range<Int>, at size: Size) -> String {
        let specification = indices.map { column in
            wrappedWidth(column, at: size).map { "p{\(Int($0.rounded(.up)))pt}" } ?? columns[column].alignment
        }.joined()
        let header = indices.map { column in
            let lines = columns[column].heading.map { table.columns[column].latex ?? LaTeXText.escaped($0) }
            return lines.count == 1
                ? lines[0]
                : "\\shortstack[\(columns[column].alignment)]{\(lines.joined(separator: " \\\\ "))}"
        }.joined(separator: " & ")
        let body = rows.map { row in
            let cells =
                table.isTitle(row)
                ? ["\\multicolumn{\(indices.count)}{@{}l@{}}{\(Self.cell(table.rows[row][0]))}"]
                : indices.map { column in
                    // `\raggedright` would break the `\\` that follows the last column.
                    let isRagged = columns[column].text != nil && column != indices.last
                    return (isRagged ? "\\raggedright " : "") + Self.cell(table.rows[row][column])
                }
            let rule = table.groupStarts.contains(row) && row > rows.lowerBound ? "    \\midrule\n" : ""
            return rule + "    " + cells.joined(separator: " & ") + " \\\\"
        }.joined(separator: "\n")
        return """
              \\makebox[\\linewidth][c]{\\begin{tabular}{@{}\(specification)@{}}
                \\toprule
                \(header) \\\\
                \\midrule
            \(body)
                \\bottomrule
              \\end{tabular}}
            """
    }

    static func cell(_ cell: Table.Cell) -> String {
        let text = cell.latex ?? LaTeXText.inline(cell.spans.map(withMinus))
        let remarks = cell.remarks
        let margin = cell.remarks.margin
        // Intervals are set as subscripts.
        let spread = margin.map {
            $0.showsEnds ? "$_{[\($0.lower),\\,\($0.upper)]}$" : "$_{\\pm \($0.halfWidth)}$"
        }
        let suffix =
            LaTeXText.escaped(remarks.signs) + (spread ?? "")
            + LaTeXText.escaped(LaTeXText.withMinus(remarks.other))
            + (remarks.count == nil ? "" : "{\\tiny\(LaTeXText.escaped(remarks.countText))}")
        switch cell.emphasis {
        // A bracket at the start of a row would be read as an option of the line break above it.
        case .none: return (text.hasPrefix("[") || text.hasPrefix("*") ? "{}" : "") + text + suffix
        case .best: return "\\textbf{\(text)}" + suffix
        case .second: return "\\textit{\(text)}" + suffix
        case .runnerUp: return "\\underline{\(text)}" + suffix
        }
    }

    private static func withMinus(_ span: Span) -> Span {
        switch span {
        case .text(let text): .text(LaTeXText.withMinus(text))
        case .strong(let text): .strong(LaTeXText.withMinus(text))
        default: span
        }
    }
}

extension String {
    /// Width in ems: digits and most letters take half of one, capitals and symbols more.
    fileprivate var ems: Double {
        reduce(0) { $0 + ($1.isUppercase || Self.wideCharacters.contains($1) ? 0.78 : 0.5) }
    }

    private static let wideCharacters = Set<Character>("mw%&±×→↑↓−")
}

extension Span {
    /// Width in ems of the longest part without a place to break; code has one every few letters.
    fileprivate var longestWord: Double {
        let words = plain.split(separator: " ")
        if case .code = self {
            return Double(min(LaTeXText.codeLetters, words.map(\.count).max() ?? 0)) * 0.53
        }
        return words.map { String($0).ems }.max() ?? 0
    }
}

extension Table.Remarks {
    /// The width in ems. Intervals and counts take half an em for each character, at three quarters of the size.
    fileprivate var ems: Double {
        let length = margin.map { $0.text.count - 1 } ?? 0
        return (signs + other).ems + 0.75 * 0.5 * Double(length + countText.count)
    }
}
