import Files

// Extracts the rows from the various ways in which JSON and YAML files store a whole table as one record.
extension ManifestRecord {
    /// The rows of a record with a field for each column, or with a list of rows for each category; nil for any other.
    ///
    /// - Throws: `TestSetError` for columns of different lengths.
    func tableRows() throws -> [ManifestRecord]? {
        try PublishedLists.columns(self) ?? rowsOfLists ?? rowsOfIndexedColumns ?? rowsUnderHeader
            ?? rowsOfGroups
    }

    private static func isHeader(_ field: Field) -> Bool {
        ManifestColumns.known.contains(field.column) || ColumnTable.isPromptHeader(field.name)
    }

    private func row(_ names: [String], _ values: [ManifestValue]) -> ManifestRecord {
        ManifestRecord(
            file: file, line: line, fields: zip(names, values).map { Field(name: $0, line: line, value: $1) })
    }

    private var lists: [[ManifestValue]]? {
        let lists = fields.compactMap { field -> [ManifestValue]? in
            if case .list(let values) = field.value { values } else { nil }
        }
        return lists.count == fields.count ? lists : nil
    }

    /// The rows of a record with a list for each column: `{"id": ["a", "b"], "prompt": ["…", "…"]}`.
    private var rowsOfLists: [ManifestRecord]? {
        guard let lists, lists.count > 1, Set(lists.map(\.count)).count == 1,
            fields.contains(where: Self.isHeader), sampleList == nil,
            !lists.allSatisfy({ $0.first?.isRecord != false })
        else { return nil }
        return lists[0].indices.map { index in row(fields.map(\.name), lists.map { $0[index] }) }
    }

    /// The rows of `{"id": {"0": "a", "1": "b"}, "prompt": {"0": "…", "1": "…"}}`, as pandas writes a table by default. A table
    /// with a record for each id has the same shape, but has its headers in the inner records.
    private var rowsOfIndexedColumns: [ManifestRecord]? {
        let columns = fields.compactMap { field -> [Field]? in
            if case .record(let column) = field.value { column.fields } else { nil }
        }
        guard columns.count == fields.count, let first = columns.first, !first.isEmpty,
            !first.contains(where: Self.isHeader)
        else { return nil }
        let index = first.map(\.name)
        let isRowNumber = index == index.indices.map(String.init)
        guard isRowNumber && columns.count > 1 || fields.contains(where: Self.isHeader),
            columns.allSatisfy({ $0.map(\.name) == index })
        else { return nil }

        // The index becomes the column `id` if it holds names. Otherwise its header stays empty, as in a CSV file from pandas.
        let indexHoldsIDs =
            !isRowNumber && field(ManifestColumns.id) == nil && index.contains { Int($0) == nil }
        let names = fields.map(\.name) + [indexHoldsIDs ? "id" : ""]
        return index.indices.map { position in
            row(names, columns.map { $0[position].value } + [.text(index[position])])
        }
    }

    /// The rows of `{"columns": ["id", "prompt"], "data": [["a", "…"], ["b", "…"]]}`.
    private var rowsUnderHeader: [ManifestRecord]? {
        guard case .list(let header)? = field(["columns"])?.value,
            case .list(let data)? = field(["data"])?.value
        else { return nil }
        let names = header.compactMap(\.singleText)
        let rows = data.compactMap { value -> ManifestRecord? in
            guard case .list(let cells) = value, cells.count == names.count else { return nil }
            return row(names, cells)
        }
        return rows.count == data.count ? rows : nil
    }

    /// The rows of `{"boats": [{"image": …}, …], "cars": […]}`. The name of a list is the category of its rows, or their id if
    /// they have neither an id nor a file.
    private var rowsOfGroups: [ManifestRecord]? {
        guard let lists, lists.count > 1, sampleList == nil else { return nil }
        let groups = lists.compactMap { try? $0.records("sample", file) }
        let firstRows = groups.compactMap(\.first)
        guard groups.count == lists.count, let example = firstRows.first,
            example.fields.contains(where: { header in
                ColumnTable.isPromptHeader(header.name)
                    && firstRows.allSatisfy { $0.field([header.column]) != nil }
            })
        else { return nil }

        let hasIDOrFile =
            example.field(ManifestColumns.id) != nil || example.fields.contains { $0.value.singleFile != nil }
        let role = hasIDOrFile ? ColumnRole.category : .id
        return zip(fields, groups).flatMap { group, rows in
            rows.map { row in
                var row = row
                if row.field(role.headers) == nil {
                    row.fields.append(Field(name: role.rawValue, line: row.line, value: .text(group.name)))
                }
                return row
            }
        }
    }
}
