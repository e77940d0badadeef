import Files

/// One way to read a file of prompts: with one of its columns as the key, or without a key.
///
/// The *key* is the column that names the videos, and it is often unknown. So `all` makes one reading for each column. For the
/// row `fox,42,a fox runs`, one reading has the entry `fox` → "a fox runs", and another `42` → "a fox runs". `PromptAssignment`
/// then keeps the reading whose names fit the videos.
struct PromptReading {
    /// The kind of key column that its header and cells suggest, from the strongest hint to the weakest.
    enum Kind: Comparable {
        case videos, ids, images
        /// An unusual header that suggests names, such as `videoid` or `clip`.
        case likelyIDs
        case unknown
        /// A column without a header, as pandas writes its index.
        case index
        /// A setting or measurement, such as `seed`, whose numbers may equal the videos' by chance.
        case setting
        /// No key: the prompts are in the names of the videos, or in their order.
        case none
    }

    var kind: Kind
    /// The header of the key column.
    var column: String?
    /// The header of the column with the prompts, where it is none of the usual ones.
    var promptColumn: String?
    var promptWarning: String?
    private(set) var entries: [PromptTable.Entry] = []
    /// An error for each name that has two different prompts, by the index of its entry.
    private(set) var conflicts: [Int: TestSetError] = [:]
    /// The index of each entry by the bytes of its name, since both Unicode forms of an accent may occur.
    private var positions: [[UInt8]: Int] = [:]
    /// Whether a name stands for several moments, of which only the first is an entry.
    private(set) var repeatsMoments = false
    /// A note for the user on what was assumed.
    var remark: String?

    var conflict: TestSetError? { conflicts.keys.min().flatMap { conflicts[$0] } }

    init(_ kind: Kind, column: String? = nil) {
        self.kind = kind
        self.column = column
    }

    init(lines: [String]) {
        kind = .none
        entries = lines.map { .init(prompt: $0) }
    }

    init(names: [String], prompts: [String]) {
        kind = .videos
        entries = zip(names, prompts).map { .init(name: $0, prompt: $1) }
    }

    /// The prompts that several samples share. A video with one of them in its name may belong to any of those rows.
    var promptsOfSeveralSamples: Set<String> {
        Set(entries.uniqued { [$0.prompt, $0.id, $0.image] }.twins(by: \.prompt).map { $0[0].prompt })
    }

    /// Adds a name that may be there already, with whatever prompt.
    mutating func append(_ name: String, _ prompt: String) {
        entries.append(.init(name: name, prompt: prompt))
    }

    mutating func add(_ entry: PromptTable.Entry, file: String, line: Int) {
        guard let name = entry.name else { return }
        guard let other = positions[Array(name.utf8)] else {
            positions[Array(name.utf8)] = entries.count
            return entries.append(entry)
        }
        if entries[other].moment?.readings != entry.moment?.readings { repeatsMoments = true }
        if entries[other].prompt != entry.prompt, conflicts[other] == nil {
            conflicts[other] = .syntax(
                file: file, line: line, reason: "“\(name.prefix(60))” already has a different prompt")
        }
    }

    /// Adds the rows of a further table, read in the same way.
    mutating func add(_ other: PromptReading, of file: String) {
        guard kind != .none else { return entries += other.entries }
        for (index, entry) in other.entries.enumerated() {
            add(entry, file: file, line: entry.record?.line ?? 1)
            if let conflict = other.conflicts[index], let position = positions[Array((entry.name ?? "").utf8)]
            {
                conflicts[position] = conflict
            }
        }
        repeatsMoments = repeatsMoments || other.repeatsMoments
    }

    private static let idWords: Set<String> = [
        "id", "ids", "uid", "uuid", "idx", "index", "key", "name", "file", "filename", "path", "video",
        "videoid",
        "vid", "clip", "clipid", "sample",
    ]
    static let settingWords: Set<String> = [
        "seed", "seeds", "steps", "step", "fps", "duration", "length", "frames", "width", "height", "cfg",
        "guidance", "scale", "shift", "strength", "score", "rating", "count", "negative", "motion", "epoch",
    ]

    /// The readings of a table with each other column as the key, the most likely first, and the one without a key.
    ///
    /// - Parameters:
    ///   - moments: by record.
    ///   - promptColumns: places of the columns with prompts; the first filled one counts in each row.
    ///   - key: the place of the key column, if the user names it.
    static func all(
        of roles: ManifestRoles, records: [ManifestRecord], moments: [ListedMoment?], promptColumns: [Int],
        key: Int?
    )
        -> [PromptReading]
    {
        let table = roles.table
        let withImages = table.columns.filter {
            $0.holdsImages && !$0.isNamed(withOneOf: ManifestRoles.otherFileWords)
        }
        let images =
            roles.isDecided(.image)
            ? roles.column(of: .image)
            : withImages.first { withImages.count == 1 || ManifestColumns.image.contains($0.name) }
        let others = table.columns.indices.filter { !promptColumns.contains($0) }.map { table.columns[$0] }
        let ids = others.first { [.videos, .ids, .likelyIDs].contains(kind(of: $0, isAlone: false)) }
        let hasHeader = table.columns.allSatisfy(\.hasHeader)
        let rows = table.lines.indices.map { row in
            PromptTable.Entry(
                prompt: promptColumns.lazy.compactMap { table.columns[$0].cells[row] }.first ?? "",
                image: images?.cells[row], record: hasHeader ? records[row] : nil, id: ids?.cells[row],
                moment: hasHeader ? moments[row] : nil,
                impliedCategory: hasHeader ? roles.impliedCategory(of: records[row]) : nil)
        }
        func reading(_ column: ColumnTable.Column, _ kind: Kind) -> PromptReading {
            var reading = PromptReading(kind, column: column.header)
            let prompted = Set(
                zip(rows, column.cells).compactMap { row, name in row.prompt.isEmpty ? nil : name })
            guard !prompted.isEmpty else { return reading }
            for (row, var entry) in rows.enumerated() {
                entry.name = column.cells[row]
                // A row with an empty prompt still says that its file is a sample.
                if entry.prompt.isEmpty, entry.record == nil || entry.name.map(prompted.contains) == true {
                    continue
                }
                reading.add(entry, file: table.file, line: table.lines[row])
            }
            return reading
        }
        if let key { return [reading(table.columns[key], .videos)] }
        let usual = ManifestColumns.video + ManifestColumns.id + ManifestColumns.image
        let columns = others.sorted {
            usual.firstIndex(of: $0.name) ?? usual.count < usual.firstIndex(of: $1.name) ?? usual.count
        }
        var keyed = columns.map { reading($0, kind(of: $0, isAlone: columns.count == 1)) }
        // Some rows may have a `file` and others an `id`.
        let named = columns.filter { usual.contains($0.name) }
        if named.count > 1, var mixed = named.first(where: { $0.cells.contains { $0 != nil } }),
            mixed.cells.contains(nil)
        {
            mixed.cells = mixed.cells.indices.map { row in named.lazy.compactMap { $0.cells[row] }.first }
            keyed.insert(reading(mixed, .videos), at: 0)
        }
        var unkeyed = PromptReading(.none)
        unkeyed.entries = rows.filter { !$0.prompt.isEmpty }
        return keyed.filter { !$0.entries.isEmpty }.sorted { $0.kind < $1.kind }
            + [unkeyed]
    }

    static func kind(of column: ColumnTable.Column, isAlone: Bool) -> Kind {
        if column.holdsImages || ManifestColumns.image.contains(column.name) { return .images }
        if ManifestColumns.video.contains(column.name) { return .videos }
        if ManifestColumns.id.contains(column.name) || !column.hasHeader && isAlone { return .ids }
        if column.holdsVideos { return .likelyIDs }
        if column.header.isEmpty || column.name.hasPrefix("unnamed:") { return .index }
        if column.isNamed(withOneOf: settingWords) { return .setting }
        return column.isNamed(withOneOf: idWords) ? .likelyIDs : .unknown
    }
}
