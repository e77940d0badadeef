import Analysis

/// Presents the settings of the variants in a report.
extension SettingsSummary {
    /// A paragraph on what was varied and what was fixed. It is empty for finished videos without factors.
    var paragraph: [Block] {
        let parts: KeyValuePairs = [
            "Varied:": varied.joined(separator: "; "),
            "Different without being a factor:": differing.joined(separator: "; "),
            "Held fixed:": fixed.joined(separator: ", "),
        ]
        let sentences = parts.filter { !$1.isEmpty }.map { [Span.strong($0), .text(" \($1).")] }
        return sentences.isEmpty ? [] : [.paragraph(Array(sentences.joined(separator: [" "])))]
    }

    /// Every setting with its origin; empty for finished videos.
    var section: [Block] {
        guard !rows.isEmpty else { return [] }
        let table = Table(
            "settings", "Settings of the models.",
            "The SQL view variant_settings has them for each variant.",
            Table.texts("Setting", "Value", "From"),
            rows.map { row in
                let origins = row.values.flatMap(\.origins).uniqued().map(\.rawValue)
                return [
                    Table.Cell([.code(row.name)]), Table.Cell(Self.list(row.values.map(\.text))),
                    Table.Cell(origins.isEmpty ? "not recorded" : origins.joined(separator: ", ")),
                ]
            })
        return [.heading(2, "Settings"), .table(table)]
    }
}
