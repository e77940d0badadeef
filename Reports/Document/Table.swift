import Analysis

/// A table, independent of the output format.
///
/// Above the rows stands the caption: `title`, then `explanation`, then `weightsNote`. Below them stands `note`, which
/// `standaloneNote` replaces if the table is printed outside its document. A plain table, as for a paper, also has
/// `protocolNotes` and `setUpNotes`, which LaTeX prints as comments.
package struct Table: Sendable, Equatable {
    package enum Alignment: Sendable, Equatable { case leading, centre, trailing }

    package enum Emphasis: Sendable, Hashable {
        case none, best
        /// Not significantly worse than the best.
        case second
        /// The second best value, in a plain table.
        case runnerUp
    }

    package struct Column: Sendable, Equatable {
        package var title: String
        package var alignment: Alignment
        /// A title over neighbouring columns, such as their test set.
        package var group: String?
        /// A shorter title for a table that has no room for the full one.
        var shortTitle: String?
        /// The user's LaTeX for the title.
        var latex: String?

        /// The title preceded by its group, for formats with only one row of titles.
        var titleWithGroup: String { group.map { "\($0): \(title)" } ?? title }

        package init(_ title: String, _ alignment: Alignment = .leading) {
            self.title = title
            self.alignment = alignment
        }
    }

    package struct Cell: Sendable, Equatable, ExpressibleByStringInterpolation {
        package var spans: [Span]
        package var emphasis: Emphasis
        /// The interval, count and marks that follow the text, outside the emphasis.
        var remarks: Remarks
        /// The address of the number for `i2vbench explain`, such as `runs/demo:1:summary:ConsistI2V/clipsim`.
        package var address: String?
        /// The user's LaTeX for the spans.
        var latex: String?

        package init(
            _ text: String, emphasis: Emphasis = .none, suffix: String = "", weights: [Provenance?] = []
        ) { self.init([.text(text)], emphasis: emphasis, suffix: suffix, weights: weights) }

        /// - Parameter weights: of the networks that made the number.
        package init(
            _ spans: [Span], emphasis: Emphasis = .none, suffix: String = "", weights: [Provenance?] = []
        ) {
            self.spans = spans
            self.emphasis = emphasis
            remarks = Remarks(weights: weights.compactMap(\.self), other: suffix)
        }

        package init(stringLiteral value: String) { self.init(value) }

        var plain: String { spans.map(\.plain).joined() }
        package var suffix: String { remarks.text }

        /// CSV files have no bold or italics, and so no mark that qualifies them.
        var csvText: String {
            var remarks = remarks
            remarks.isUntested = false
            return plain + remarks.text
        }
    }

    /// The interval, count and marks that follow a number. Formats with narrow columns print them smaller.
    struct Remarks: Sendable, Equatable {
        /// The kinds of weights of the metric's networks, if it has any. The generator's weights are stated in the caveats
        /// instead.
        var weights: [Provenance] = []
        /// Whether a sign tells these weights from those of other numbers.
        var marksWeights = false
        var saturation: Saturation?
        var margin: Margin?
        /// The standard deviation over seeds.
        var deviation: String?
        /// Number of videos, where fewer than expected have a value.
        var count: Int?
        var other = ""
        /// Whether the number could not be tested against the best one, although others were.
        var isUntested = false

        var signs: String {
            (marksWeights ? Provenance.warning(weights)?.mark ?? "" : "") + (isUntested ? "°" : "")
        }
        var countText: String { count.map { " (n=\($0))" } ?? "" }
        var spread: String { deviation.map { " ±\($0)" } ?? margin?.text ?? "" }
        var text: String { signs + spread + other + countText }
    }

    /// A metric whose values are all at one end of its range.
    struct Saturation: Sendable, Equatable {
        /// The metric or category that the table's footnote names.
        var subject: String
        var end: RangeEnd
    }

    /// The name for `--table` and for the files in `tables/`. Tables with the same name share a file. Papers and scripts refer
    /// to it, so it stays when a heading or caption is reworded.
    let name: String
    /// Whether Markdown exchanges rows and columns if the table is too wide.
    var turnsToFit = false
    /// Whether it is printed as in a paper, and never split.
    var isPlain = false
    /// The width that the table may take in a paper, or nil for the least that it needs.
    var width: PageWidth?
    var latexForms = LaTeXForms()
    /// The first sentence of the caption.
    package var title: [Span]
    /// The rest of the caption, starting with a space. It states N and explains the marks.
    package var explanation: [Span]
    /// The caption's last sentence, if all numbers were made with demo or synthetic weights. Documents that say this
    /// themselves remove it.
    var weightsNote = ""
    /// The caption without its first sentence.
    var details: [Span] { explanation + (weightsNote.isEmpty ? [] : [.text(weightsNote)]) }
    package var caption: [Span] { title + details }
    /// The number of columns that name a row. If it is nil, the leading left-aligned columns do.
    var keyColumns: Int?
    /// The data and weights behind each row. They are an extra column in CSV files, which have no caption.
    var rowSources: [String]?
    package var columns: [Column]
    /// The rows, each with one cell for every column.
    package var rows: [[Cell]]
    /// The indices of the rows that begin a new group. Formats that can do so draw a rule above them.
    package var groupStarts: [Int]
    /// The text below the rows, which says for example why some are not ranked.
    package var note: [Span]
    /// How the numbers of a plain table were made. LaTeX has these sentences as comments, and other formats after the note.
    var protocolNotes: [String] = []
    /// The videos, references and weights behind a plain table. Only LaTeX has these sentences, as comments.
    var setUpNotes: [String] = []
    /// The note for use outside the document. It repeats the caveats that earlier tables state there, and is nil if `note`
    /// serves.
    var standaloneNote: [Span]?
    /// The parts of `standaloneNote` that only say how the numbers were made. A LaTeX file has them as comments.
    var commentedSpans: [Span] = []
    /// The results that it shows, which decide its caveats.
    var scope = ResultScope()

    package init(
        _ name: String, title: [Span], explanation: [Span] = [], columns: [Column], rows: [[Cell]],
        groupStarts: [Int] = [], note: [Span] = []
    ) {
        precondition(rows.allSatisfy { $0.count == columns.count }, "a cell for every column")
        self.title = title
        self.explanation = explanation
        self.columns = columns
        self.rows = rows
        self.groupStarts = groupStarts
        self.note = note
        // It may contain the name of a metric or a model, and so any character.
        self.name = FileSlug.text(name, fallback: "table")
    }

    /// - Parameters:
    ///   - title: the caption's first sentence, in bold.
    ///   - text: the rest of the caption.
    init(
        _ name: String, _ title: String, _ text: String = "", _ columns: [Column], _ rows: [[Cell]],
        groupStarts: [Int] = [], note: [Span] = []
    ) {
        self.init(
            name, title: [.strong(title)], explanation: text.isEmpty ? [] : [.text(" " + text)],
            columns: columns, rows: rows, groupStarts: groupStarts, note: note)
    }

    static func texts(_ titles: String...) -> [Column] { titles.map { Column($0) } }
    static func numbers(_ titles: String...) -> [Column] { numbers(titles) }
    static func numbers(_ titles: [String]) -> [Column] { titles.map { Column($0, .trailing) } }
}

extension Table {
    var standalone: Table {
        var table = self
        table.note = standaloneNote ?? note
        return table
    }

    mutating func changeCells(_ change: (inout Cell) -> Void) {
        func changed(_ cell: Cell) -> Cell {
            var cell = cell
            change(&cell)
            return cell
        }
        rows = rows.map { $0.map(changed) }
    }

    mutating func add(notes sentences: [String]) {
        guard !sentences.isEmpty else { return }
        note.append(.text((note.isEmpty ? "" : " ") + sentences.joined(separator: " ")))
    }

    /// `synthetic weights and demo weights`; nil if no number has either.
    var weightWarnings: String? {
        let used = rows.joined().flatMap(\.remarks.weights)
        let kinds = Provenance.warnings.filter(used.contains)
        return kinds.isEmpty ? nil : Phrase.list(kinds.map(\.words))
    }

    /// Whether a row only names the group below it.
    func isTitle(_ row: Int) -> Bool {
        groupStarts.contains(row) && rows[row].count > 1 && rows[row].dropFirst().allSatisfy { $0 == "" }
    }

    /// Returns the sentence that explains bold, italic and underlined numbers, or an empty string if there are none.
    func legend(_ rule: Report.EmphasisRule) -> String {
        guard rows.joined().contains(where: { $0.emphasis != .none }) else { return "" }
        let hasRunnersUp = rows.joined().contains { $0.emphasis == .runnerUp }
        return switch rule {
        case .ranks: hasRunnersUp ? " Bold: best; underlined: second best." : " Bold: best."
        case .best: " Bold: best; italics: equivalent to it, or undecided." + untestedNote
        case .ties: " Bold: best, or not significantly worse." + untestedNote
        }
    }

    private var untestedNote: String {
        rows.joined().contains(where: \.remarks.isUntested) ? " °: not tested against the best." : ""
    }

    /// Marks numbers whose weights are not those of all others.
    ///
    /// - Returns: the sentence that explains the marks; empty without any.
    mutating func markWeights() -> String {
        let weights = rows.joined().map(\.remarks.weights).filter { !$0.isEmpty }
        let kinds = weights.map { Provenance.warning($0) }
        let warnings = Provenance.warnings.filter(kinds.contains)
        guard let first = warnings.first else { return "" }
        guard kinds.contains(where: { $0 != first }) else {
            // A total of several metrics may depend on several kinds of weights.
            let isMixed = weights.joined().contains { $0 != first }
            weightsNote =
                isMixed
                ? " Every value depends on some \(first.words)."
                : " All metrics' networks had \(first.words)."
            return ""
        }
        changeCells { $0.remarks.marksWeights = true }
        return " " + warnings.map { "\($0.mark) scored with \($0.words)" }.joined(separator: ", ") + "."
    }

    private var saturationNote: String {
        let saturations = rows.joined().compactMap(\.remarks.saturation)
        return [RangeEnd.floor, .ceiling].compactMap { end in
            let subjects = saturations.filter { $0.end == end }.map(\.subject).uniqued()
            guard !subjects.isEmpty else { return nil }
            return
                " All values are near the \(end == .floor ? "minimum" : "maximum") (within 1 % of the range) for: "
                + subjects.joined(separator: ", ") + "."
        }.joined()
    }

    /// Returns the table with one notation for all intervals, and with the meaning of all marks at the end of the caption.
    ///
    /// - Parameter rule: nil where the caption says itself what is bold.
    func explained(_ rule: Report.EmphasisRule?) -> Table {
        var table = self
        let hasCounts = rows.joined().contains { $0.remarks.count != nil }
        let sentences = [
            rule.map(legend) ?? untestedNote, table.unifyIntervals(),
            hasCounts ? " (n=…): fewer videos have a value." : "", saturationNote, table.markWeights(),
        ].joined()
        if !sentences.isEmpty { table.explanation.append(.text(sentences)) }
        return table
    }
}
