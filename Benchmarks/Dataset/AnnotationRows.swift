/// Reads the rows of annotation files, which may be lists, mappings or lists under a name.
enum AnnotationRows {
    /// Returns the list in the field `name`. Throws: `TestSetError` naming the file and what it holds.
    static func list(under name: String, of document: ManifestDocument) throws -> [ManifestRecord] {
        guard case .record(let root) = document.root else {
            throw TestSetError.syntax(
                file: document.file, line: 1,
                reason: "expected an object with `\(name)`, found \(document.root.kind)")
        }
        guard case .list(let values)? = root.field([name])?.value else {
            throw root.lacks(
                "a list under `\(name)`" + ManifestColumns.nearest([name], in: root.fields.map(\.name)),
                among: root.fields)
        }
        return try values.records("entry", document.file)
    }

    /// Returns one record for each annotated video. The file may have any of these forms:
    /// - a table, or a list of records
    /// - a list under a name: `{"items": [{…}, …]}`
    /// - a record or a text for each file: `{"a.mp4": {"caption": "…"}}` or `{"a.mp4": "a caption"}`
    /// - a list for each category: `{"pets": [{…}, …]}`
    ///
    /// - Parameters:
    ///   - columns: lists of names of which a table must have one each.
    ///   - holders: names under which a list may stand.
    ///   - text: the column that a mapping's plain texts stand in for.
    static func flattened(
        _ file: String, columns: [[String]], holders: [String], text: String
    ) throws -> [ManifestRecord] {
        let document = try ManifestDocument(file: file)
        for names in columns {
            guard let header = document.header,
                !header.contains(where: { names.contains(ManifestColumns.normalized($0)) })
            else { continue }
            throw TestSetError.missingColumn(
                file: file, line: 1,
                expected: "a column \(names.joined(separator: ", "))"
                    + ManifestColumns.nearest(names, in: header), found: header)
        }
        guard case .record(let root) = document.root else { return try document.records() }
        if case .list(let values)? = root.field(holders)?.value { return try values.records("entry", file) }
        return try root.fields.flatMap { field -> [ManifestRecord] in
            func named(_ column: String, _ record: ManifestRecord) -> ManifestRecord {
                var record = record
                guard record.field([column]) == nil else { return record }
                record.fields.append(.init(name: column, line: field.line, value: .text(field.name)))
                return record
            }
            var row = ManifestRecord(file: file, line: field.line, fields: [])
            switch field.value {
            case .record(let record):
                row.fields = record.fields
                return [named("video", row)]
            case .text, .literal:
                row.fields = [.init(name: text, line: field.line, value: field.value)]
                return [named("video", row)]
            case .list(let values):
                return try values.records("entry", file).map { named("category", $0) }
            case .null: throw root.wrong(field, expected: "an annotation")
            }
        }
    }
}
