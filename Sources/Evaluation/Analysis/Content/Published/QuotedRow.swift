import Foundation

/// A row that is copied from a paper. It is no part of the results, so nothing ranks or tests it.
package struct QuotedRow: Sendable, Equatable {
    package var name: String
    /// The values with the digits that the paper prints, by column id.
    package var values: [String: String] = [:]
    /// Where it is printed; nil for a row that the user has copied.
    package var source: String?

    /// The id of the column of seconds per video.
    package static let seconds = "seconds"

    package init(_ name: String) { self.name = name }

    package init(_ row: PublishedTable.Row, of table: PublishedTable) {
        name = row.name
        values = row.facts ?? [:]
        for column in table.columns {
            guard let value = row.values[column.id] else { continue }
            values[column.id] = NumberFormat.fixed(value, decimals: column.decimals ?? 2)
        }
    }
}

extension PublishedResults {
    /// The models that have results on a test set, each from its first table and in the units of our metrics.
    package func quotedRows(onTestSet testSet: String, metrics: [MetricInfo]) -> [QuotedRow] {
        let rows = tables.flatMap { table in
            table.rows.map { row -> QuotedRow in
                var quoted = QuotedRow(row.name)
                let paper = sources.first { $0.id == row.source ?? table.source }?.reference
                quoted.source = row.source == nil ? paper.map { "\($0), table \(table.number)" } : paper
                for column in table.columns where (column.testSet ?? table.testSet) == testSet {
                    guard let metric = metrics.first(where: { $0.id == column.metric }),
                        let value = row.values[column.id]
                    else { continue }
                    let factor = metric.scale / (column.scale ?? 1)
                    let decimals = (column.decimals ?? 2) - Int(log10(factor).rounded())
                    quoted.values[metric.id] = NumberFormat.fixed(value, decimals: decimals, scale: factor)
                }
                return quoted
            }
        }
        return rows.filter { !$0.values.isEmpty }.uniqued(by: \.name)
    }
}
