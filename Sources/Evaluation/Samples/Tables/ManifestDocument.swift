import Files
import Foundation
import Hashing

/// The parsed contents of a CSV, JSON or YAML file, or of a text list of images and prompts, in one common form.
///
/// The form is a tree of `ManifestValue`s. The CSV file `image,prompt` / `a.png,a fox` and the JSON `[{"image": "a.png",
/// "prompt": "a fox"}]` both become a list with one `ManifestRecord` of two fields. Records and fields keep their line numbers
/// for error messages.
package struct ManifestDocument: Sendable {
    package var file: String
    package var root: ManifestValue
    package var header: [String]?

    /// Reads a file by its extension.
    ///
    /// - Parameter keepsRaggedRows: whether a row with too many or too few cells is an error only where it is used.
    /// - Throws: `TestSetError` naming file and line.
    package init(file: String, keepsRaggedRows: Bool = false) throws {
        self = try ReadingCache.value(for: [file: keepsRaggedRows]) {
            try ManifestDocument(parsing: file, keepsRaggedRows: keepsRaggedRows)
        }
    }

    private init(parsing file: String, keepsRaggedRows: Bool) throws {
        self.file = file
        guard !ManifestText.foreign.contains(file.fileEnding) else { throw ManifestText.refusal(of: file) }
        let text = try ManifestText.read(file)
        switch file.fileEnding {
        case "csv", "tsv":
            (root, header) = try CSVTable.parse(text, file: file, keepsRaggedRows: keepsRaggedRows)
        case "json", "jsonl", "ndjson": root = try JSONReader.parse(text, file: file)
        case "yaml", "yml": root = try YAMLReader.parse(text, file: file)
        default:
            if file.fileEnding == "txt", let lines = PublishedLists.lines(text, file: file) {
                root = lines
                return
            }
            throw TestSetError.definition(
                file: file,
                reason: "expected a folder, or a manifest ending in .csv, .tsv, .json, .jsonl, .ndjson, .yaml"
                    + " or .yml; give the file the extension of its format")
        }
    }

    /// The rows of a manifest: the list itself, the list in a record, one made of a list for each column, or a record
    /// for each id.
    ///
    /// - Parameter idsMayNameFiles: false if a record for each id must have the path of a file to be a row.
    package func records(idsMayNameFiles: Bool = false) throws -> [ManifestRecord] {
        switch root {
        case .list(let values):
            return try values.map { PublishedLists.pair($0, file: file) ?? $0 }.records("sample", file)
        case .record(let record):
            if let records = try record.tableRows() { return records }
            guard case .list(let values)? = record.sampleList?.value else {
                // ActivityNet and YouCook2 have their videos under `database`, beside a version and a taxonomy.
                if case .record(let videos)? = record.field(["database"])?.value,
                    let records = videos.recordsByID(needsFile: !idsMayNameFiles)
                {
                    return records
                }
                if let records = record.recordsByID(needsFile: !idsMayNameFiles) { return records }
                throw record.lacks("a list of samples, or one under `items`", among: record.fields)
            }
            return try values.records("sample", file)
        default:
            throw TestSetError.syntax(
                file: file, line: 1, reason: "expected a list of samples, found \(root.kind)")
        }
    }
}

/// A value in a table, whatever its format.
package indirect enum ManifestValue: Sendable, Hashable {
    case null
    case text(String)
    /// A number or truth value as it is written, so that the id 007 stays 007.
    case literal(String)
    case list([ManifestValue])
    case record(ManifestRecord)

    /// The path, if the value is that of an image or video, or a list with only such a path.
    var singleFile: String? {
        switch self {
        case .text(let path) where FileKind(path: path).isMedia: path
        case .list(let values) where values.count == 1: values[0].singleFile
        default: nil
        }
    }

    var isRecord: Bool { if case .record = self { true } else { false } }

    /// Whether it holds other values.
    var isCompound: Bool {
        switch self {
        case .list, .record: true
        case .null, .text, .literal: false
        }
    }

    /// A description of the value for error messages.
    package var kind: String {
        switch self {
        case .null: "nothing"
        case .text(let text): "the text “\(text.prefix(40))”"
        case .literal(let text): "\(text)"
        case .list(let values): "a list of \(values.count)"
        case .record: "a record"
        }
    }
}

extension [ManifestValue] {
    /// Returns the values as records, and throws if one is not a record.
    ///
    /// - Parameter name: the noun for one value in error messages, such as "sample".
    package func records(_ name: String, _ file: String) throws -> [ManifestRecord] {
        try enumerated().map { index, value in
            guard case .record(let record) = value else {
                throw TestSetError.syntax(
                    file: file, line: 1,
                    reason: "\(name) \(index + 1): expected named fields, found \(value.kind)")
            }
            return record
        }
    }
}

/// A row of a table, or an object in JSON or YAML: named values with their line numbers.
package struct ManifestRecord: Sendable, Hashable {
    package struct Field: Sendable, Hashable {
        package let name: String
        /// The name as `ManifestColumns` spells it.
        let column: String
        package var line: Int
        package var value: ManifestValue

        package init(name: String, line: Int, value: ManifestValue) {
            self.name = name
            self.line = line
            self.value = value
            column = ManifestColumns.normalized(name)
        }
    }

    package var file: String
    package var line: Int
    package var fields: [Field]
    /// An error text if the row has more or fewer cells than the header.
    var raggedness: String?

    package init(file: String, line: Int, fields: [Field]) {
        self.file = file
        self.line = line
        self.fields = fields
    }

    func requireAllCells() throws {
        if let raggedness { throw TestSetError.syntax(file: file, line: line, reason: raggedness) }
    }

    /// The field `items` or `samples`, or else the only one that holds a list of records.
    var sampleList: Field? {
        guard field(["database"])?.value.isRecord != true else { return nil }
        let lists = fields.filter {
            if case .list(let values) = $0.value, case .record? = values.first { true } else { false }
        }
        return fields.first { ["items", "samples"].contains($0.name.lowercased()) }
            ?? (lists.count == 1 ? lists[0] : nil)
    }

    /// Returns the rows of `{"ID": {"image": "a.png", …}, …}`, or nil for a record of another shape.
    func recordsByID(needsFile: Bool) -> [ManifestRecord]? {
        var rows: [ManifestRecord] = []
        for field in fields {
            guard case .record(var row) = field.value else { return nil }
            if row.field(ManifestColumns.id) == nil {
                row.fields.append(Field(name: "id", line: field.line, value: .text(field.name)))
            }
            rows.append(row)
        }
        guard let first = rows.first else { return nil }
        if first.fields.contains(where: { $0.value.singleFile != nil }) { return rows }
        // `{"boats": {"a.png": "a boat sails"}}` has a record for each category instead.
        let isKeyedByFiles = first.fields.contains { FileKind(path: $0.name).isMedia }
        return needsFile || isKeyedByFiles ? nil : rows
    }

    /// This record with the fields of its nested records behind its own.
    var flattened: ManifestRecord {
        var all = self
        for case .record(let nested) in fields.map(\.value) { all.fields += nested.flattened.fields }
        return all
    }

    /// Returns the field of the first of `names` that is present and not null.
    package func field(_ names: [String]) -> Field? {
        names.lazy.compactMap { name in
            fields.first { $0.column == name && $0.value != .null }
        }.first
    }

    /// The text of a column; numbers count as the text they are written as.
    ///
    /// Throws: `TestSetError.badField` for lists and records.
    package func text(_ names: [String]) throws -> (name: String, text: String, line: Int)? {
        guard let field = field(names) else { return nil }
        switch field.value {
        case .text(let text), .literal(let text):
            guard !text.containsASCII(anyOf: "\0") else {
                throw wrong(field, expected: "text", found: "text with a NUL character")
            }
            return (field.column, text, field.line)
        default: throw wrong(field, expected: "text")
        }
    }

    /// The text of a column that must be there.
    ///
    /// Throws: `TestSetError.missingColumn` with the columns that are there and the one that comes near.
    package func require(_ names: [String]) throws -> (name: String, text: String, line: Int) {
        guard let found = try text(names) else { throw lacks(names) }
        return found
    }

    package func wrong(_ field: Field, expected: String, found: String? = nil) -> TestSetError {
        .badField(
            file: file, line: field.line, column: field.name, expected: expected,
            found: found ?? field.value.kind)
    }

    /// Returns the error that the record has none of these columns.
    package func lacks(_ names: [String]) -> TestSetError {
        let near = ManifestColumns.nearest(names, in: fields.filter { $0.value != .null }.map(\.name))
        return lacks("a column \(names.joined(separator: ", "))" + near)
    }

    /// - Parameter among: the fields that the error lists. The default is all that are not null.
    package func lacks(_ expected: String, among: [Field]? = nil) -> TestSetError {
        .missingColumn(
            file: file, line: line, expected: expected,
            found: (among ?? fields.filter { $0.value != .null }).map(\.name))
    }
}
