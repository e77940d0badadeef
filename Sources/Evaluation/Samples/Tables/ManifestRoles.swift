import Files

/// Decides what each column of a table means: from `--column`, from its header, or else from its cells. Manifests, tables of
/// prompts and datasets' annotations are all read through it.
///
/// A *role* is such a meaning: image, video, prompt, category and so on. For example, with the columns `img_file` and `caption`,
/// the second is the prompt by its header, and `findFiles` makes the first the image because its cells end in `.png`. `renamed`
/// then gives the rows standard headers, so that later code looks only for those.
package struct ManifestRoles {
    /// The columns as they are written.
    let table: ColumnTable
    /// Why no column was taken for the prompts, although there are some with texts.
    private(set) var promptIssue: String?
    private(set) var warnings: [String] = []
    private let options: InputOptions
    /// A column such as `domain` that groups the rows of a table without categories.
    private var groupingColumn: ColumnTable.Column?
    /// The roles that a column has regardless of its header.
    private var assigned: [ColumnRole: ColumnTable.Column] = [:]
    /// The roles that are already decided, so that headers no longer matter for them.
    private var decidedRoles: Set<ColumnRole> = []

    /// Headers of files that are neither the input image nor the video.
    static let otherFileWords: Set<String> = [
        "mask", "masks", "depth", "pose", "control", "flow", "last", "end", "thumb", "thumbnail", "preview",
        "gt", "real", "truth",
    ]

    /// Takes the roles that the user states.
    ///
    /// - Throws: `TestSetError` for a column that is not there.
    init(_ table: ColumnTable, options: InputOptions) throws {
        self.table = table
        self.options = options
        for role in ColumnRole.allCases where role != .key {
            guard let written = options.columns[role] else { continue }
            let option = role == .prompt ? "--prompt-column" : "--column \(role.rawValue)"
            assign(
                role,
                to: table.isDeclined(written)
                    ? nil : table.columns[try table.index(of: written, option: option)])
        }

        // Some datasets call their captions labels.
        if !decidedRoles.contains(.category), let label = column(of: .category), label.isLabelOfEachRow,
            label.holdsSentences, column(of: .prompt) == nil
        {
            assign(.category, to: nil)
        }
        if options.columns[.category] == nil, column(of: .category) == nil {
            let columns = ManifestColumns.grouping.compactMap { name in
                unassignedColumns.first { $0.name == name }
            }
            groupingColumn = columns.first(where: \.groupsRows)
        }
    }

    /// The rows of a dataset's annotations, with the roles that the user states.
    package static func rows(_ records: [ManifestRecord], columns: [ColumnRole: String]) throws
        -> [ManifestRecord]
    {
        guard let file = records.first?.file, !columns.isEmpty else { return records }
        var options = InputOptions()
        options.columns = columns
        options.columns[.video] = columns[.video] ?? columns[.key]
        return try ManifestRoles(ColumnTable(records, header: nil, file: file), options: options).renamed(
            records)
    }

    /// Gives a role to a column, or to no column if `column` is nil.
    mutating func assign(_ role: ColumnRole, to column: ColumnTable.Column?) {
        assigned[role] = column
        if column?.header == groupingColumn?.header { groupingColumn = nil }
        decidedRoles.insert(role)
    }

    private var unassignedColumns: [ColumnTable.Column] {
        table.columns.filter { column in !assigned.values.contains { $0.name == column.name } }
    }

    var columnsWithoutRole: [ColumnTable.Column] {
        let taken = Set(ColumnRole.allCases.compactMap { column(of: $0)?.header })
        return table.columns.filter { !taken.contains($0.header) }
    }

    /// Whether the image column was recognised only by its file extensions. Animated images in it then count as videos.
    var mayHoldAnimations: Bool {
        guard let column = column(of: .image), options.columns[.image] == nil else { return false }
        return !column.isNamed(withOneOf: ["image", "img", "frame", "picture", "photo"])
            && self.column(of: .video) == nil
    }

    func column(of role: ColumnRole) -> ColumnTable.Column? {
        guard !decidedRoles.contains(role) else { return assigned[role] }
        let free = unassignedColumns
        return role.headers.lazy.compactMap { name in free.first { $0.name == name } }.first
    }

    func impliedCategory(of record: ManifestRecord) -> String? {
        groupingColumn.flatMap { record.field([$0.name])?.value.singleText }
    }

    func isDecided(_ role: ColumnRole) -> Bool { decidedRoles.contains(role) }

    var hasFiles: Bool { column(of: .image) != nil || column(of: .video) != nil }
    /// Whether it has categories and nothing that may be prompts, like the table of an action dataset.
    var hasOnlyCategories: Bool {
        column(of: .category) != nil && column(of: .prompt) == nil && promptIssue == nil
    }
    /// The header of the column with the prompts, if its header alone would not make it that.
    var promptColumn: String? { assigned[.prompt].flatMap { $0.name == "prompt" ? nil : $0.header } }
    var statedKey: Int? {
        get throws { try options.keyColumn.map { try table.index(of: $0, option: "--key-column") } }
    }

    /// Gives the rows the usual headers of their roles.
    func renamed(_ records: [ManifestRecord]) -> [ManifestRecord] {
        guard !decidedRoles.isEmpty else { return records }
        var replacements: [String: [ManifestRecord.Field]] = [:]
        // A video's id does not replace its sample.
        for header in decidedRoles.flatMap(\.headers) where !ManifestColumns.sample.contains(header) {
            replacements[header] = []
        }
        for role in ColumnRole.allCases where role.momentPart == nil {
            guard let column = assigned[role] else { continue }
            replacements[column.name, default: []].append(.init(name: role.rawValue, line: 0, value: .null))
        }
        return records.map { record in
            var record = record
            record.fields = record.fields.flatMap { field in
                replacements[field.column]?.map(field.named) ?? [field]
            }
            return record
        }
    }
}

// Finds the columns of prompts and files by looking at their cells.
extension ManifestRoles {
    /// - Throws: `TestSetError` if prompts are needed, and several columns are equally likely.
    mutating func findPrompts(key: Int?) throws {
        let isWrittenTable = Set(table.columns.map(\.name)).isSuperset(of: ManifestColumns.ofWrittenTable)
        guard !decidedRoles.contains(.prompt), !isWrittenTable else { return }
        do {
            guard let index = try table.promptColumns(options, key: key).first else { return }
            let column = table.columns[index]
            // A column with a known header keeps its usual role. With a key column, only a usual prompt header counts as known.
            let needsRole =
                key != nil
                ? !ManifestColumns.prompt.contains(column.name)
                : !ManifestColumns.known.contains(column.name) || column.isLabelOfEachRow
            guard needsRole else { return }
            assign(.prompt, to: column)
            if let warning = column.warningAsPrompt { warnings.append("\(table.file): \(warning)") }
        } catch let error as TestSetError where !options.needsPrompts {
            promptIssue = error.replacingAnswers(with: "choose one with --prompt-column").readableDescription
        }
    }

    private func candidates(for role: ColumnRole) -> [ColumnTable.Column] {
        guard !decidedRoles.contains(role) else { return [] }
        return unassignedColumns.filter { column in
            !ManifestColumns.reference.contains(column.name)
                && !column.isNamed(withOneOf: Self.otherFileWords)
                && (role == .image ? column.holdsImages : column.holdsVideos)
        }
    }

    /// Finds the image and video columns of a table that has none with a usual header.
    ///
    /// - Throws: `TestSetError` if several columns hold the same kind.
    mutating func findFiles() throws {
        for role in [ColumnRole.image, .video] {
            let found = candidates(for: role)
            guard found.count < 2 else {
                let headers = found.map(\.header)
                throw TestSetError.question(
                    InputQuestion(
                        "\(table.file): the columns \(TestSetError.list(headers)) each hold \(role)s",
                        answers: headers.map { .init(if: "“\($0)” is meant", [.column(role, $0)]) }))
            }
            if let column = found.first { assign(role, to: column) }
        }
    }

    /// Finds a further column of files, for a table whose rows already have a file. It must be the only candidate whose files
    /// exist.
    mutating func findFurtherFiles(exists: (String, ColumnRole) -> Bool) {
        let hasImages = column(of: .image) != nil || column(of: .video)?.holdsImages == true
        let wanted: [ColumnRole] = hasFiles ? [.image] : [.image, .video]
        for role in wanted where !hasImages {
            let found = candidates(for: role).filter {
                $0.cells.lazy.compactMap(\.self).contains { exists($0, role) }
            }
            if found.count == 1 { assign(role, to: found[0]) }
        }
    }

    /// Returns a line that tells the user the role of each column. Returns nil if every header already equals its role.
    ///
    /// - Parameter key: the column that names the files.
    /// - Parameter moments: the headers that have given starts and ends.
    func summary(key: ColumnTable.Column?, moments: [String]) -> String? {
        var parts: [String] = []
        var used: Set<String> = []
        for role in ColumnRole.allCases
        where !ColumnRole.ofFinishedVideos.contains(role) && role.momentPart == nil {
            guard let column = column(of: role) else { continue }
            let holdsImages =
                role == .video && ManifestColumns.eitherKind.contains(column.name) && column.holdsImages
            let name = holdsImages ? "image" : role.rawValue
            parts.append(column.header == name ? name : "\(name) ← \(column.header)")
            used.insert(column.header)
        }
        if let groupingColumn {
            parts.append("category ← folders or else \(groupingColumn.header)")
            used.insert(groupingColumn.header)
        }
        if let key, used.insert(key.header).inserted {
            parts.insert(key.header == "name" ? "name" : "name ← \(key.header)", at: 0)
        }
        let unused = table.columns.map(\.header).filter {
            !used.contains($0) && !moments.contains($0) && !$0.isEmpty
        }
        guard !unused.isEmpty || Set(parts) != used else { return nil }

        let line = "columns of \(table.file): \(parts.joined(separator: ", "))"
        guard !unused.isEmpty else { return line }
        let wanted: [ColumnRole] = groupingColumn == nil ? [.prompt, .category] : [.prompt]
        let role = wanted.first { column(of: $0) == nil }?.rawValue ?? "ROLE"
        return "\(line); unused: \(unused.joined(separator: ", ")) (to use one, add --column \(role)=HEADER)"
    }
}

extension ManifestRecord.Field {
    /// Whether this list, which is as long as the list of prompts, has a moment for each prompt. Two numbers under `timestamp`
    /// do not: they are the start and end of one moment.
    fileprivate var hasMomentForEachPrompt: Bool {
        guard case .list(let values) = value else { return false }
        let header = MomentHeader(name)
        if values.allSatisfy({ $0.pairs().count == 1 }) || header.part != nil { return true }
        return header.unit == .seconds && values.count != 2
    }

    fileprivate func named(like other: Self) -> Self {
        var field = other
        field.line = line
        field.value = value
        // A sample has one category, so each combination of tags is one.
        if other.name == ColumnRole.category.rawValue, case .list(let values) = value {
            let tags = values.compactMap { value -> String? in
                if case .text(let tag) = value { tag } else { nil }
            }
            if tags.count == values.count {
                field.value = tags.isEmpty ? .null : .text(tags.sorted().joined(separator: "+"))
            }
        }
        return field
    }
}

extension ManifestRecord {
    /// Whether the row comes from the `videos.csv` that a run writes. There, an empty prompt means that there is none.
    var isOfWrittenTable: Bool {
        Set(fields.map(\.column)).isSuperset(of: ManifestColumns.ofWrittenTable)
    }

    /// Splits a row with a list of prompts into one row for each prompt.
    ///
    /// - Parameter names: the columns that may have the list.
    func oneForEachPrompt(in names: [String]) -> [ManifestRecord] {
        guard let listed = field(names), case .list(let prompts) = listed.value, !prompts.isEmpty else {
            return [self]
        }
        return prompts.indices.map { number in
            var record = self
            record.fields = fields.map { field in
                var field = field
                switch field.value {
                case _ where field == listed:
                    field = Field(
                        name: names.count == 1 ? field.name : "prompt", line: field.line,
                        value: prompts[number])
                case .list(let values) where ManifestColumns.negativePrompt.contains(field.column):
                    field.value = values.count == prompts.count ? values[number] : values.first ?? .null
                case .list(let times) where times.count == prompts.count && field.hasMomentForEachPrompt:
                    field.value = times[number]
                default: break
                }
                return field
            }
            return record
        }
    }
}
