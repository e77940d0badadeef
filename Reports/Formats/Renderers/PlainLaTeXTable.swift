import Analysis

/// A table as papers print it: one `tabular` with `booktabs` rules, in the largest type that fits.
///
/// LaTeX is not run. The width is estimated from the character widths of Times, for each `Layout` until one fits. Numbers are
/// aligned at their decimal points with invisible text (`Padding`). The *key columns* are those on the left that identify a row:
/// its name, or its values of the varied settings. A cell's *remarks* follow its number, such as a mark or an interval.
struct PlainLaTeXTable {
    /// A font size and spacing with which the table may be typeset.
    private struct Layout {
        /// The font size, in points.
        var size: Double
        /// The space on either side of a column, in points.
        var gap: Double
        var hasShortTitles: Bool
        /// The most lines of a heading.
        var lines = Int.max

        /// The layouts to try, from the most generous to the most compact.
        static let all: [Layout] = [
            Layout(size: 9, gap: 6, hasShortTitles: false), Layout(size: 9, gap: 4, hasShortTitles: false),
            Layout(size: 8, gap: 4, hasShortTitles: false), Layout(size: 8, gap: 3, hasShortTitles: false),
            Layout(size: 8, gap: 4, hasShortTitles: true), Layout(size: 8, gap: 2.5, hasShortTitles: true),
            Layout(size: 7, gap: 3, hasShortTitles: true), Layout(size: 7, gap: 2, hasShortTitles: true),
        ]
    }

    /// Neighbouring columns under one title, or without one.
    private struct Group {
        var title: String?
        var columns: Range<Int>
    }

    private let table: Table
    private let label: String
    private var groups: [Group] = []
    /// The paddings that align the numbers, by column index and row index.
    private var paddings: [Int: [Padding]] = [:]

    /// The size of intervals and counts, in points.
    private static let remarkSize = 6.0
    /// Other fonts are wider than Times. A layout that leaves this much room is preferred.
    private static let allowance = 1.08

    init(_ table: Table, label: String) {
        self.table = table
        self.label = label
        for (index, column) in table.columns.enumerated() {
            if column.alignment == .trailing {
                paddings[index] = Self.paddings(
                    of: table.rows.map { $0[index] }, isKey: index < table.keyColumns ?? 0)
            }
            if let last = groups.last, last.title == column.group {
                groups[groups.count - 1].columns = last.columns.lowerBound..<index + 1
            } else {
                groups.append(Group(title: column.group, columns: index..<index + 1))
            }
        }
    }

    /// Chooses the layout, and whether the table takes one column of the page or its full width. Unless the user has chosen the
    /// width, one column is taken if the table fits there in type of at least 8 points.
    private var layoutAndRoom: (layout: Layout, room: PageWidth) {
        let fitsColumn = layout(within: .column).map { $0.size >= 8 } == true
        let room = table.width ?? (fitsColumn ? .column : .full)
        // Without a chosen width, a table that needs more than one column of CVPR's style should also fit NeurIPS's page, which
        // is narrower than CVPR's full width.
        if table.width == nil, !fitsColumn, let neuripsLayout = layout(within: .neurips) {
            return (withFewestLines(neuripsLayout, within: .neurips), room)
        }
        let fitting = layout(within: room) ?? Layout.all[Layout.all.count - 1]
        return (withFewestLines(fitting, within: room), room)
    }

    var float: LaTeXRenderer.Float {
        let (layout, room) = layoutAndRoom
        let caption =
            table.latexForms.title(otherwise: table.title.map(\.plain).joined())
            + LaTeXText.caption(table.details.map(\.plain).joined())

        let note = LaTeXText.inline(table.note).drop { $0 == " " }
        // `\checkmark` comes from a package that a paper may not load. A table that uses it provides a fallback below.
        let tabular = tabular(layout)
        let body = tabular.replacing("$\\checkmark$", with: "\\checkmark{}")
        let lines = [
            "\\begin{\(room.environment("table"))}[tb]", "  \\centering",
            "  \\caption{\(caption)}",
            "  \\label{tab:\(label)}",
            "  \\vspace{4pt}\\fontsize{\(Int(layout.size))}{\(Int(layout.size) + 2)}\\selectfont"
                + "\\setlength{\\tabcolsep}{\(NumberFormat.short(layout.gap))pt}",
            body == tabular ? nil : "  \\providecommand{\\checkmark}{\\ensuremath{\\surd}}", body,
            note.isEmpty
                ? nil
                : "  \\par\\smallskip\\parbox{\\linewidth}{\\fontsize{7}{8}\\selectfont\\centering \(note)}",
            "\\end{\(room.environment("table"))}",
        ]
        let comments = LaTeXText.comments(table.setUpNotes + table.protocolNotes)
        return LaTeXRenderer.Float(
            text: (comments + lines.compactMap(\.self)).joined(separator: "\n"),
            warning: warning(layout, in: room))
    }

    private func warning(_ layout: Layout, in room: PageWidth) -> String? {
        let points = width(layout)
        let advice = "show fewer columns, or give them shorter names"
        if points > room.points {
            let wider =
                room.points < PageWidth.full.points && points <= PageWidth.full.points
                ? "choose the full width, " : ""
            return
                "it does not fit: it needs \(Int(points.rounded(.up))) pt in the smallest type, and has \(Int(room.points)); "
                + wider + advice
        }
        if Double(table.rows.count) * (layout.size + 2) > PageWidth.tallest {
            return "its \(table.rows.count) rows do not fit on one page; show fewer"
        }
        guard table.width == nil, points > PageWidth.neurips.points else { return nil }
        return "it fits the full width of CVPR's style, but not NeurIPS's; for that, \(advice)"
    }

    // MARK: - What fits

    /// The first layout that fits with the allowance to spare, or else the first that just fits; nil if none does.
    private func layout(within room: PageWidth) -> Layout? {
        for layoutsOfSize in Layout.all.grouped(by: \.size) {
            if let roomy = layoutsOfSize.first(where: { width($0) * Self.allowance <= room.points }) {
                return roomy
            }
        }
        return Layout.all.first { width($0) <= room.points }
    }

    /// Uses spare room to set the headings in one line, or else in two. The gaps may shrink to 4 points for that.
    private func withFewestLines(_ layout: Layout, within room: PageWidth) -> Layout {
        for lines in 1...2 {
            for gap in [layout.gap, min(layout.gap, 4)] {
                let wider = Layout(
                    size: layout.size, gap: gap, hasShortTitles: layout.hasShortTitles, lines: lines)
                if width(wider) * Self.allowance <= room.points { return wider }
            }
        }
        return layout
    }

    /// The lines of a column's title.
    private func heading(_ index: Int, _ layout: Layout) -> [String] {
        let column = table.columns[index]
        guard column.latex == nil else { return [column.title] }
        let title = layout.hasShortTitles ? column.shortTitle ?? column.title : column.title
        guard column.alignment != .leading else { return [title] }
        // An arrow stays beside its word.
        let words = title.replacing(#/ (?=[↑↓])/#, with: "\u{A0}").split(separator: " ").map(String.init)
        // Start as narrow as the longest word, but at least 3.5 ems, and widen until the heading has few enough lines.
        var widest = max(3.5, words.map { TimesWidth.ems($0) }.max() ?? 0)
        while Self.wrap(words, to: widest).count > layout.lines { widest += 0.5 }
        return Self.wrap(words, to: widest)
    }

    /// Breaks words into lines. A line of fewer than four characters always takes the next word, too.
    ///
    /// - Parameter widest: in ems.
    private static func wrap(_ words: [String], to widest: Double) -> [String] {
        words.reduce(into: []) { lines, word in
            if let last = lines.last, TimesWidth.ems("\(last) \(word)") <= widest || last.count < 4 {
                lines[lines.count - 1] = "\(last) \(word)"
            } else {
                lines.append(word)
            }
        }
    }

    /// The estimated width of the table, in points.
    private func width(_ layout: Layout) -> Double {
        let columns = table.columns.indices.map { index in
            let titles = heading(index, layout).map { TimesWidth.ems($0) * layout.size }
            let cells = table.rows.indices.map { row -> Double in
                // A cell across several columns takes its part of each.
                let span = span(inRow: row)
                guard index >= span else { return Self.width(of: table.rows[row][0], layout) / Double(span) }
                let padding = paddings[index]?[row] ?? Padding()
                return Self.width(of: table.rows[row][index], layout) + TimesWidth.ems(
                    padding.before + padding.after) * layout.size
            }
            return (titles + cells).reduce(0, max) + 2 * layout.gap
        }
        // The outer edges have no gap. Two points are added, because the estimate may be too low by that much.
        return groups.reduce(2 - 2 * layout.gap) { sum, group in
            let title = TimesWidth.ems(group.title ?? "") * layout.size + 2 * layout.gap
            return sum + max(title, columns[group.columns].reduce(0, +))
        }
    }

    private static func width(of cell: Table.Cell, _ layout: Layout) -> Double {
        let isCode = cell.spans.contains { if case .code = $0 { true } else { false } }
        let isBold = cell.emphasis == .best || cell.spans.contains(.strong(cell.plain))
        // Every character of the typewriter font is 0.6 em wide.
        let text =
            isCode
            ? 0.6 * Double(cell.plain.count) : TimesWidth.ems(LaTeXText.withMinus(cell.plain), isBold: isBold)
        let marks = TimesWidth.ems(cell.remarks.signs + cell.remarks.other)
        return (text + marks) * layout.size + TimesWidth.ems(smallRemarks(of: cell)) * remarkSize
    }

    private static func smallRemarks(of cell: Table.Cell) -> String {
        LaTeXText.withMinus(cell.remarks.spread + cell.remarks.countText)
    }

    /// How many columns the first cell of a row takes. A title takes all, and a name takes all key columns if the others are
    /// empty.
    private func span(inRow index: Int) -> Int {
        guard !table.isTitle(index) else { return table.columns.count }
        let keys = table.rows[index].prefix(table.keyColumns ?? 1)
        return keys.dropFirst().allSatisfy { $0 == "" } ? max(1, keys.count) : 1
    }

    // MARK: - Text

    private func tabular(_ layout: Layout) -> String {
        // Numbers stay centred below a wide title, and the padding of their cells aligns them.
        let specification = table.columns.map { $0.alignment == .leading ? "l" : "c" }.joined()
        let headings = table.columns.indices.map { index in
            heading(index, layout).map { table.columns[index].latex ?? LaTeXText.escaped($0) }
        }
        let height = headings.map(\.count).max() ?? 1
        // Headings are aligned at the bottom, so a shorter one starts with empty lines.
        let header = (0..<height).map { line in
            row(
                headings.map { heading in
                    let emptyLines = height - heading.count
                    return line < emptyLines ? "" : heading[line - emptyLines]
                })
        }
        let body = table.rows.indices.map { index in
            let rule = table.groupStarts.contains(index) && index > 0 ? "    \\midrule\n" : ""
            var cells = table.columns.indices.map { cell(row: index, column: $0) }
            let span = span(inRow: index)
            if span > 1 { cells = ["\\multicolumn{\(span)}{@{}l}{\(cells[0])}"] + cells.dropFirst(span) }
            return rule + row(cells)
        }
        let lines =
            ["  \\begin{tabular}{@{}\(specification)@{}}", "    \\toprule"] + groupHeader + header + [
                "    \\midrule"
            ] + body
            + ["    \\bottomrule", "  \\end{tabular}"]
        return lines.joined(separator: "\n")
    }

    /// Invisible text around a number, which aligns its decimal point with the others of its column.
    private struct Padding {
        var before = ""
        var after = ""
        /// The invisible text that follows in small type.
        var remarks = ""
    }

    private static func paddings(of cells: [Table.Cell], isKey: Bool) -> [Padding] {
        func integerDigits(_ cell: Table.Cell) -> Int {
            cell.plain.prefix { $0 != "." }.count(where: \.isNumber)
        }
        func fraction(_ cell: Table.Cell) -> String { String(cell.plain.drop { $0 != "." }) }
        func widest(_ texts: [String]) -> String {
            texts.max { TimesWidth.ems($0) < TimesWidth.ems($1) } ?? ""
        }
        let numbers = cells.filter { Double($0.plain) != nil }
        // In a key column, settings with different numbers of decimals, such as 4 and 7.5, are like names, and stay centred.
        if isKey, Set(numbers.map(fraction).map(\.count)).count > 1 { return cells.map { _ in Padding() } }

        let digits = numbers.map(integerDigits).max() ?? 0
        let decimals = widest(numbers.map(fraction))
        let mark = widest(cells.map(\.remarks.other))
        let deviation = widest(cells.filter { $0.remarks.deviation != nil }.map(\.remarks.spread))
        let hasNegatives = numbers.contains { $0.plain.hasPrefix("-") }
        return cells.map { cell in
            var padding = Padding()
            guard Double(cell.plain) != nil else { return padding }
            if hasNegatives, !cell.plain.hasPrefix("-") { padding.before = "−" }
            padding.before += String(repeating: "0", count: digits - integerDigits(cell))
            padding.after = String(decimals.dropFirst(fraction(cell).count))
            if cell.remarks.other.isEmpty { padding.after += mark }
            padding.remarks = String(deviation.dropFirst(smallRemarks(of: cell).count))
            return padding
        }
    }

    private func cell(row: Int, column: Int) -> String {
        func phantom(_ latex: String) -> String { latex.isEmpty ? "" : "\\phantom{\(latex)}" }
        // The interval, deviation and count are set in small type, so they are taken out of the cell and appended.
        var large = table.rows[row][column]
        let small = Self.inSmallType(Self.smallRemarks(of: large))
        large.remarks.margin = nil
        large.remarks.deviation = nil
        large.remarks.count = nil
        let text = LaTeXTable.cell(large) + small
        guard let padding = paddings[column]?[row] else { return text }
        return phantom(LaTeXText.escaped(padding.before)) + text
            + phantom(LaTeXText.escaped(padding.after) + Self.inSmallType(padding.remarks))
    }

    private static func inSmallType(_ text: String) -> String {
        text.isEmpty ? "" : "{\\fontsize{\(Int(remarkSize))}{7}\\selectfont{}\(LaTeXText.escaped(text))}"
    }

    private var groupHeader: [String] {
        guard groups.contains(where: { $0.title != nil }) else { return [] }
        let titles = groups.map { group in
            let alignment = group.columns.upperBound == table.columns.count ? "c@{}" : "c"
            return
                "\\multicolumn{\(group.columns.count)}{\(alignment)}{\(table.latexForms.label(group.title ?? ""))}"
        }
        let rules = groups.filter { $0.title != nil }.map { group in
            let trim = group.columns.upperBound == table.columns.count ? "l{2pt}" : "l{2pt}r{2pt}"
            return "\\cmidrule(\(trim)){\(group.columns.lowerBound + 1)-\(group.columns.upperBound)}"
        }
        return [row(titles), "    " + rules.joined(separator: " ")]
    }

    /// A bracket or a star at the start of a row would be read as an option of the command before it.
    private func row(_ cells: [String]) -> String {
        let text = cells.joined(separator: " & ")
        return "    " + (text.first.map("[(*".contains) == true ? "{}" : "") + text + " \\\\"
    }
}
