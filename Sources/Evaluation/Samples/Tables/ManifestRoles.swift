import Files

/// Gives the columns of a manifest their usual names where their headers are unusual, such as `ref` for input images.
struct ManifestRoles {
    private(set) var records: [ManifestRecord]
    private(set) var header: [String]?
    /// The header of the column with the prompts, if it was renamed.
    private(set) var promptColumn: String?
    /// Why no column was taken for the prompts, although there are some with texts.
    private(set) var promptIssue: String?

    /// Headers of files that are neither the input image nor the video.
    static let otherFileWords: Set<String> = [
        "mask", "masks", "depth", "pose", "control", "flow", "last", "end", "thumb", "thumbnail", "preview",
        "gt", "real", "truth",
    ]

    /// - Throws: `SuiteError` for a column that the user names and that is not there, and for several columns of files.
    init(_ document: ManifestDocument, options: InputOptions) throws {
        records = try document.records().flatMap(\.oneForEachPrompt)
        header = document.header
        let table = ColumnTable(records, header: header, file: document.file)
        let key = try options.keyColumn.map { try table.place(of: $0, option: "--key-column") }
        var hasFiles = table.columns.contains {
            (ManifestColumns.image + ManifestColumns.video).contains($0.name)
        }
        if let column = key.map({ table.columns[$0] }) {
            hasFiles = hasFiles || column.holdsFiles
            rename(column, to: column.holdsImages ? "image" : column.holdsVideos ? "video" : "id")
        }
        if !hasFiles { try nameFiles(of: table) }
        if records.first?.isOfWrittenTable == true, options.promptColumn == nil { return }
        do {
            guard let column = try table.promptColumns(options, key: key).first.map({ table.columns[$0] }),
                options.promptColumn != nil || !ManifestColumns.known.contains(column.name)
            else { return }
            rename(column, to: "prompt")
            promptColumn = column.name == "prompt" ? nil : column.header
        } catch let error as SuiteError where options.promptColumn == nil && !options.needsPrompts {
            promptIssue = error.readableDescription
        }
    }

    private mutating func nameFiles(of table: ColumnTable) throws {
        let free = table.columns.filter {
            !ManifestColumns.reference.contains($0.name) && !$0.isNamed(withOneOf: Self.otherFileWords)
                && !FileKind(path: $0.header).isMedia
        }
        for (name, found) in [("image", free.filter(\.holdsImages)), ("video", free.filter(\.holdsVideos))] {
            guard found.count < 2 else {
                throw SuiteError.definition(
                    file: table.file,
                    reason:
                        "the columns \(SuiteError.list(found.map(\.header))) each hold \(name)s; choose one "
                        + "with --key-column, or rename it to “\(name)”")
            }
            if let column = found.first { rename(column, to: name) }
        }
    }

    /// A column that has the name already is ignored from then on.
    private mutating func rename(_ column: ColumnTable.Column, to name: String) {
        let old = column.name
        func renamed(_ header: String) -> String {
            let own = ManifestColumns.normalized(header)
            return own == old ? name : own == name ? "unused \(header)" : header
        }
        header = header?.map(renamed)
        for row in records.indices {
            records[row].fields = records[row].fields.map {
                ManifestRecord.Field(name: renamed($0.name), line: $0.line, value: $0.value)
            }
        }
    }
}

extension ManifestRecord {
    /// In the table that a run writes, an empty prompt means that there is none.
    var isOfWrittenTable: Bool {
        Set(fields.map(\.column)).isSuperset(of: ["sample", "prompt", ManifestColumns.origin])
    }

    /// An image with a list of prompts is a sample for each of them. A video has one prompt, so its list remains an error.
    fileprivate var oneForEachPrompt: [ManifestRecord] {
        let names = ManifestColumns.prompt + ["prompts", "captions"]
        let hasImage = fields.contains {
            if case .text(let path) = $0.value { FileKind(path: path) == .image } else { false }
        }
        guard hasImage, field(["video", "video_path"]) == nil, let listed = field(names),
            case .list(let prompts) = listed.value, !prompts.isEmpty
        else { return [self] }
        return prompts.indices.map { number in
            var record = self
            record.fields = fields.map { field in
                var field = field
                switch field.value {
                case _ where field == listed:
                    field = Field(name: "prompt", line: field.line, value: prompts[number])
                case .list(let values) where ManifestColumns.negativePrompt.contains(field.column):
                    field.value = values.count == prompts.count ? values[number] : values.first ?? .null
                case .text(let id), .literal(let id):
                    guard number > 0, ManifestColumns.id.contains(field.column) else { break }
                    field.value = .text("\(id) (\(number + 1))")
                default: break
                }
                return field
            }
            return record
        }
    }
}
