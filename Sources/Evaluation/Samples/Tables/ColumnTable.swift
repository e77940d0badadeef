import Files

/// A table stored by columns, with tests that recognise a column by its header and its cells.
///
/// Users' tables have any headers, or none. For example, with the columns `clip`, `score` and `what_happens`, `promptColumns`
/// chooses the last, because it is the only one whose cells are sentences. It prefers a column that the user names, then a usual
/// header, then a header with a word such as `prompt` or `text`.
struct ColumnTable {
    struct Column {
        /// The header as written, or the column's number if the table has no header.
        var header: String
        /// The cell of each row. It is nil for an empty cell, a list or a record.
        var cells: [String?]
        var hasHeader = true

        /// The header as `ManifestColumns` spells it.
        var name: String { ManifestColumns.normalized(header) }
        private var words: [String] { name.split { !$0.isLetter && !$0.isNumber }.map(String.init) }

        func isNamed(withOneOf known: Set<String>) -> Bool { !known.isDisjoint(with: words) }

        /// Whether more than half of the filled cells pass a test. Only the first rows are inspected.
        func mostly(_ isOfKind: (String) -> Bool) -> Bool {
            let filled = Array(cells.lazy.compactMap(\.self).prefix(TableRows.inspected))
            return 2 * filled.count(where: isOfKind) > filled.count
        }

        var holdsImages: Bool { mostly { FileKind(path: $0) == .image } }
        var holdsVideos: Bool { mostly { FileKind(path: $0) == .video } }
        var holdsFiles: Bool { mostly { FileKind(path: $0).isMedia } }
        var holdsNumbers: Bool { mostly { Double($0) != nil } }
        var holdsSentences: Bool { mostly(ColumnTable.isSentence) }

        /// Whether it is called a label, but has a phrase for each row instead of a few classes.
        var isLabelOfEachRow: Bool {
            name == "label" && mostly { $0.contains(" ") } && 2 * Set(cells).count > cells.count
        }

        /// Whether every row has one of a few short names, which occur at least twice on average.
        var groupsRows: Bool {
            let longestName = 40
            let names = Set(cells)
            let areShort = names.allSatisfy { $0.map { (1...longestName).contains($0.count) } == true }
            return areShort && names.count > 1 && 2 * names.count <= cells.count && !holdsNumbers
                && !holdsFiles
        }

        /// Whether it has sentences under a header such as `description`.
        var isDescription: Bool {
            isNamed(withOneOf: ColumnTable.textWords) && !isNamed(withOneOf: ColumnTable.otherTextWords)
                && holdsSentences
        }

        /// A warning that this column was guessed to hold the prompts. It is nil if there is no header, or the header suggests
        /// prompts.
        var warningAsPrompt: String? {
            guard hasHeader, !isNamed(withOneOf: ColumnTable.promptWords.union(ColumnTable.textWords)) else {
                return nil
            }
            let example = cells.lazy.compactMap(\.self).first ?? ""
            return
                "the prompts were guessed to be in the column “\(header)”, such as “\(example.prefix(60))”; state their column with --column prompt=HEADER"
        }
    }

    let file: String
    private(set) var columns: [Column] = []
    /// The line of each row in the file.
    private(set) var lines: [Int]

    /// - Parameter header: the first row of a CSV file, which may turn out to be data.
    init(_ records: [ManifestRecord], header: [String]?, file: String, hasTitles: Bool = true) {
        self.file = file
        lines = records.map(\.line)
        var indicesByColumn: [String: Int] = [:]
        columns = (header ?? []).map {
            Column(header: $0, cells: records.map { _ in nil }, hasHeader: hasTitles)
        }
        for (row, record) in records.enumerated() {
            for (position, field) in record.fields.enumerated() {
                let index = header == nil ? indicesByColumn[field.column] ?? columns.count : position
                if index == columns.count {
                    indicesByColumn[field.column] = index
                    columns.append(Column(header: field.name, cells: records.map { _ in nil }))
                }
                switch field.value {
                case .text(let text), .literal(let text): columns[index].cells[row] = text
                default: break
                }
            }
        }
    }

    /// Reads the header as the first row if it looks like the other rows.
    mutating func takeHeaderAsRowIfItIsOne() {
        let isHeader = columns.contains { column in
            ManifestColumns.known.contains(column.name)
                || column.isNamed(withOneOf: Self.promptWords) && column.header.count { $0 == " " } < 3
                || column.isNamed(withOneOf: Self.textWords) && !Self.isSentence(column.header)
        }
        let looksLikeData = columns.contains { column in
            FileKind(path: column.header).isMedia || column.holdsSentences && Self.isSentence(column.header)
        }
        // Of two columns, the first row is a header only if a single word stands above sentences.
        let hasTitle = columns.contains {
            $0.holdsSentences && !$0.header.contains(" ") && !$0.header.isEmpty
        }
        let isRow = looksLikeData || columns.count == 2 && !hasTitle
        guard isRow, !isHeader else { return }
        lines.insert(max(1, (lines.first ?? 2) - 1), at: 0)
        columns = columns.enumerated().map { index, column in
            Column(
                header: "\(index + 1)", cells: [column.header.isEmpty ? nil : column.header] + column.cells,
                hasHeader: false)
        }
    }

    /// Whether a text has at least three words, or five characters of a script without spaces, such as Chinese.
    static func isSentence(_ whole: String) -> Bool {
        guard !FileKind(path: whole).isMedia else { return false }
        let text = whole.prefix(500)
        return text.split(separator: " ").count { $0.contains(where: \.isLetter) } >= 3
            || text.unicodeScalars.count { (0x2E80..<0xD800).contains($0.value) } >= 5
    }

    /// Whether the user says that no column has a role, as in `--column image=none`.
    func isDeclined(_ written: String?) -> Bool {
        written == "none" && !columns.contains { $0.name == written }
    }

    /// Returns the index of the column that the user names by its header or its number.
    ///
    /// - Throws: `TestSetError` with the columns that there are.
    func index(of written: String, option: String) throws -> Int {
        if let index = columns.firstIndex(where: { $0.name == ManifestColumns.normalized(written) }) {
            return index
        }
        if let number = Int(written), number >= 1, number <= columns.count { return number - 1 }
        throw TestSetError.definition(
            file: file,
            reason: "\(option): there is no column “\(written)”; the columns are "
                + TestSetError.list(columns.map(\.header)))
    }

    private static let promptWords: Set<String> = ["prompt", "prompts", "caption", "captions"]
    private static let textWords: Set<String> = ["sentence", "text", "description", "instruction"]
    /// Words in the headers of text columns that do not describe the video.
    static let otherTextWords: Set<String> = [
        "negative", "neg", "n", "note", "notes", "comment", "comments", "remark", "remarks", "license",
        "licence", "error", "reason", "source", "author", "category", "class", "label", "model", "system",
        "credit", "credits", "copyright", "attribution", "photographer", "artist", "creator",
    ]

    /// Whether a header has a word such as `prompt`, and is not that of a negative one.
    static func isPromptHeader(_ header: String) -> Bool {
        Column(header: header, cells: []).isNamed(withOneOf: promptWords) && !isNegative(header)
    }

    static func isNegative(_ header: String) -> Bool {
        Column(header: header, cells: []).isNamed(withOneOf: ["negative", "neg", "n"])
    }

    /// Returns the indices of the columns with prompts, in order of precedence. The list may be empty.
    ///
    /// - Parameter key: the index of a column that is known to hold names.
    /// - Throws: `TestSetError` if several columns are equally likely, or the user names one that is not there.
    func promptColumns(_ options: InputOptions, key: Int? = nil) throws -> [Int] {
        if isDeclined(options.promptColumn) { return [] }
        if let written = options.promptColumn { return [try index(of: written, option: "--prompt-column")] }
        let withUsualHeader = ManifestColumns.prompt.compactMap { name in
            columns.firstIndex { $0.name == name }
        }
        .filter { $0 != key }
        let textColumns = columns.indices.filter { index in
            let column = columns[index]
            return index != key && column.cells.contains { $0 != nil } && !column.holdsNumbers
                && !column.holdsFiles && !column.isNamed(withOneOf: Self.otherTextWords)
                && column.name != ManifestColumns.origin
        }
        if withUsualHeader.contains(where: textColumns.contains) {
            return withUsualHeader.filter(textColumns.contains)
        }
        // Of two columns without a header, the second has the prompts unless it names files.
        if columns.count == 2, !columns[0].hasHeader, let last = textColumns.last,
            !textColumns.dropLast().contains(where: {
                columns[$0].holdsSentences && !columns[last].holdsSentences
            })
        {
            return [last]
        }
        let candidatesByEvidence = [
            textColumns.filter { columns[$0].isNamed(withOneOf: Self.promptWords) },
            textColumns.filter { columns[$0].isNamed(withOneOf: Self.textWords) },
            textColumns.filter { columns[$0].holdsSentences },
        ]
        // Some datasets call their captions labels.
        let labels = columns.indices.filter { $0 != key && columns[$0].isLabelOfEachRow }
        if candidatesByEvidence.allSatisfy(\.isEmpty), withUsualHeader.isEmpty, labels.count == 1,
            columns[labels[0]].holdsSentences
        {
            return labels
        }
        guard var found = candidatesByEvidence.first(where: { !$0.isEmpty }) else { return withUsualHeader }
        if found.count > 1, found.contains(where: { columns[$0].holdsSentences }) {
            found = found.filter { columns[$0].holdsSentences }
        }
        if candidatesByEvidence[0].isEmpty, candidatesByEvidence[1].isEmpty {
            found = (found + labels).sorted()
        }
        guard found.count == 1 else {
            let headers = found.map { columns[$0].header }
            throw TestSetError.question(
                InputQuestion(
                    "\(file): the columns \(TestSetError.list(headers)) may each hold the prompts",
                    answers: headers.map { .init(if: "they are in “\($0)”", [.column(.prompt, $0)]) }))
        }
        return found
    }
}
