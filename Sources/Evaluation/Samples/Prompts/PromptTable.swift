import Files
import Foundation

/// A parsed file of prompts, keyed by the names of the videos or images that they belong to.
///
/// For example, the line `fox.mp4: a fox runs`, the JSON `{"fox": "a fox runs"}` and a CSV row `fox,a fox runs` each give one
/// `Entry`. In a table it may be unclear which column has the names, so the file is kept in several *readings*, one for each such
/// column. Matching with the videos later chooses among them.
package struct PromptTable: Sendable {
    struct Entry {
        var name: String?
        var prompt: String
        /// The input image, as the row writes it.
        var image: String?
        var record: ManifestRecord?
        /// The cell that names the row, whichever column is matched.
        var id: String?
        var moment: ListedMoment?
        var impliedCategory: String?

        /// Copies the row's other cells into a generated video: its image, reference video, category and labels. `origin` records
        /// how the row was found.
        func complete(_ video: inout Sample, from file: String, origin: VideoRow.Origin) {
            func existing(_ path: String?) -> String? {
                path.map { Manifest.resolved($0, in: record?.file ?? file) }.flatMap {
                    PathKind(at: $0) == nil ? nil : $0
                }
            }
            video.row.origins[.prompt] = origin
            video.row.imageName = image
            video.row.listedName = id ?? name
            video.row.moment = moment ?? video.row.moment
            if video.row.origins[.image] != .stated, let path = existing(image) {
                video.link(.image, to: path, origin)
            }
            guard let record else { return }
            // The list may come from another program, so a cell of another type is ignored.
            if video.reference == nil, let path = existing(try? record.text(ManifestColumns.reference)?.text),
                FileKind(reading: path) != .image
            {
                video.link(.reference, to: path, origin)
            }
            let isFromFolder = video.id.split(separator: "/").contains(video.category[...])
            if video.category == Manifest.defaultCategory || isFromFolder,
                let category = try? record.category()
            {
                video.category = category
            }
            if video.category == Manifest.defaultCategory, let impliedCategory {
                video.category = impliedCategory
            }
            video.row.dimensions = record.dimensions ?? video.row.dimensions
            try? record.addLabels(to: &video)
        }
    }

    package let file: String
    /// The ways to read it, the most likely first. A table has one for each column that may hold the names.
    private(set) var readings = [PromptReading(.ids)]

    /// Reads a mapping of names to prompts: `.txt` with both in each line, a table or list of records with a name and a prompt
    /// column, or a JSON or YAML mapping. A folder or a wildcard stands for several such tables, or for a text for each name.
    ///
    /// Throws: `TestSetError` naming file and line.
    package init(file: String, options: InputOptions = InputOptions()) throws {
        let files = try PromptFiles(file, options: options)
        if files.tables.isEmpty {
            self.file = file
            for caption in files.captions {
                guard let prompt = try Caption.prompt(in: caption, options) else { continue }
                readings[0].append(files.name(ofCaption: caption), prompt)
            }
        } else {
            self = try Self.joining(files.tables, options)
        }
        try requireEntries()
    }

    private init(single file: String, _ options: InputOptions) throws {
        self.file = file
        let text = file.fileEnding == "txt" ? try ManifestText.read(file) : nil
        if let text, PublishedLists.lines(text, file: file) == nil {
            try readLines(text)
        } else {
            try readDocument(try ManifestDocument(file: file), options)
        }
        try requireEntries()
    }

    /// Joins several tables into one, skipping those without prompts.
    private static func joining(_ files: [String], _ options: InputOptions) throws -> PromptTable {
        var parts: [PromptTable] = []
        var firstError: TestSetError?
        for file in files {
            do {
                parts.append(try PromptTable(single: file, options))
            } catch let error as TestSetError {
                switch error {
                case .missingColumn, .empty, .badField: firstError = firstError ?? error
                default: throw error
                }
            }
        }
        guard let first = parts.indices.max(by: { parts[$0].readings.count < parts[$1].readings.count })
        else {
            throw firstError ?? TestSetError.empty(file: files[0], expected: "at least one prompt")
        }
        var joined = parts.remove(at: first)
        for part in parts {
            for (index, reading) in joined.readings.enumerated() {
                guard
                    let sameReading = part.readings.first(where: {
                        $0.column == reading.column && $0.kind == reading.kind
                    })
                else { continue }
                joined.readings[index].add(sameReading, of: part.file)
            }
        }
        return joined
    }

    private func requireEntries() throws {
        guard !readings[0].entries.isEmpty else {
            throw TestSetError.empty(file: file, expected: "at least one prompt")
        }
        if readings.count == 1, let conflict = readings[0].conflict { throw conflict }
    }

    package subscript(name: String) -> String? { readings[0].entries.first { $0.name == name }?.prompt }

    private mutating func readLines(_ text: String) throws {
        for (index, line) in ManifestText.lines(text).enumerated() where !line.allSatisfy(\.isWhitespace) {
            if line.hasPrefix("# ") { continue }
            guard let separator = Self.separator(in: line) else {
                throw TestSetError.syntax(
                    file: file, line: index + 1,
                    reason: "expected a name, a tab or “: ”, and a prompt, found “\(line.prefix(60))”")
            }
            let rest = line[separator.upperBound...].trimmed
            var (name, prompt) = (Self.plain(line[..<separator.lowerBound]), Self.plain(rest))
            guard prompt != rest || !prompt.contains("\t") else {
                throw TestSetError.syntax(
                    file: file, line: index + 1,
                    reason: "expected a name and a prompt, found a third column; delete it, or name the "
                        + "columns in a .tsv file")
            }
            if FileKind(path: prompt).isMedia, !FileKind(path: name).isMedia { swap(&name, &prompt) }
            readings[0].add(Entry(name: name, prompt: prompt), file: file, line: index + 1)
        }
    }

    /// Finds the separator between name and prompt: a tab, a bar, a comma or semicolon directly after a file name, or a colon.
    private static func separator(in line: String) -> Range<String.Index>? {
        let mark =
            line.firstIndex(of: "\t") ?? line.firstIndex(of: "|")
            ?? line.indices.first { ",;".contains(line[$0]) && FileKind(path: plain(line[..<$0])).isMedia }
        return mark.map { $0..<line.index(after: $0) } ?? line.range(of: ": ")
    }

    /// A text without white space and quotes around it.
    static func plain(_ text: some StringProtocol) -> String {
        let text = text.trimmingCharacters(in: .whitespaces)
        guard text.count > 1, let first = text.first, first == text.last, "\"'".contains(first) else {
            return text
        }
        return String(text.dropFirst().dropLast()).replacing("\(first)\(first)", with: String(first))
    }

    private mutating func readDocument(_ document: ManifestDocument, _ options: InputOptions) throws {
        var document = document
        // `{"prompts": ["a cat", …]}` is a list with a name.
        if case .record(let record) = document.root, record.fields.count == 1,
            let field = record.fields.first,
            (FolderScan.promptNames + ["data", "items", "samples"]).contains(field.name.lowercased()),
            case .list = field.value
        {
            document.root = field.value
        }
        switch document.root {
        case .record(let record)
        where try record.tableRows() == nil && record.sampleList == nil:
            for field in record.fields {
                switch field.value {
                case .null:
                    // It is a sample without a prompt. An empty record tells that from an empty text.
                    let row = ManifestRecord(file: file, line: field.line, fields: [])
                    readings[0].add(
                        Entry(name: field.name, prompt: "", record: row), file: file, line: field.line)
                case .text(let prompt):
                    readings[0].add(Entry(name: field.name, prompt: prompt), file: file, line: field.line)
                case .record(let entry):
                    guard let prompt = try entry.text(options.promptHeaders) else { continue }
                    let image = try? entry.text(ManifestColumns.image)?.text
                    readings[0].add(
                        Entry(name: field.name, prompt: prompt.text, image: image, record: entry), file: file,
                        line: field.line)
                default: throw record.wrong(field, expected: "a prompt")
                }
            }
            if readings[0].entries.isEmpty, case .record(let first)? = record.fields.first?.value {
                throw first.lacks("a prompt (name its column with --column prompt=HEADER)")
            }
        case .list(let values) where values.allSatisfy { if case .text = $0 { true } else { false } }:
            readings = [
                PromptReading(
                    lines: values.compactMap { if case .text(let prompt) = $0 { prompt } else { nil } })
            ]
        default: try readColumns(of: document, options)
        }
    }

    private mutating func readColumns(of document: ManifestDocument, _ options: InputOptions) throws {
        var rows = try TableRows(document, file: file, namesPaths: false)
        let table = rows.columns(options)
        let records = rows.records
        let roles = try ManifestRoles(table, options: options)
        let key = try roles.statedKey
        let prompts = try table.promptColumns(options, key: key)
        let moments = options.takesWholeRows ? try MomentColumns(roles, records: records) : nil
        readings = PromptReading.all(
            of: roles, records: options.takesWholeRows ? roles.renamed(records) : records,
            moments: records.map { moments?.moment(in: $0) },
            promptColumns: prompts, key: key)
        guard let column = prompts.first.map({ table.columns[$0] }), !readings[0].entries.isEmpty else {
            guard let first = records.first else { return }
            throw first.lacks(
                "a name (id, name, video or file) and a prompt; --prompt-column names another column")
        }
        guard column.hasHeader, !ManifestColumns.prompt.contains(column.name) else { return }
        for index in readings.indices {
            readings[index].promptColumn = column.name
            if options.promptColumn == nil { readings[index].promptWarning = column.warningAsPrompt }
        }
    }
}
