import Analysis
import Statistics

/// Tables of papers with our values above theirs.
struct PublishedSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        guard let published = content.published, !published.tables.isEmpty else { return [] }
        let tables = published.tables.map { PaperTable($0, of: published, runs: [report]).layout }
        return [.heading(2, "Comparison with published results")] + tables.map(Block.table)
    }

    static func published(_ name: String) -> String { "\(name) (published)" }
}

/// The effect of disabling one more component on a metric, here and in a published ablation.
struct PublishedStep {
    let metric: MetricInfo
    /// Whether both go up, or both down.
    let agrees: Bool
    /// The sentence that is printed if the step does not agree.
    let sentence: String

    /// Every step of a table whose two rows have values of equally many videos here.
    static func all(of table: PublishedTable, _ report: Report) -> [PublishedStep] {
        let content = report.content
        func variant(like row: PublishedTable.Row) -> Variant? {
            content.variants.first { $0.paperRow != nil && $0.paperRow == row.toggles }
        }
        return zip(table.rows, table.rows.dropFirst()).flatMap { above, below -> [PublishedStep] in
            guard let before = variant(like: above), let after = variant(like: below) else { return [] }
            return table.columns.compactMap { column in
                guard let metric = content.metrics.first(where: { $0.id == column.metric }),
                    let old = above.values[column.id], let new = below.values[column.id],
                    let first = report.aggregates.group(variantID: before.id, metric: metric.id)?.summary,
                    let second = report.aggregates.group(variantID: after.id, metric: metric.id)?.summary,
                    first.count == second.count
                else { return nil }
                let ourValues = [first.mean, second.mean].map { NumberFormat.cell($0, of: metric) }
                let publishedValues = [old, new].map {
                    NumberFormat.fixed($0, decimals: column.decimals ?? 2)
                }
                var significance: String?
                if let test = report.test(VariantContrast(after.id, against: before.id), metric),
                    test.isTested, let pValue = test.adjustedPValue
                {
                    significance =
                        "is \(test.isSignificant ? "" : "not ")significant (\(NumberFormat.chance(pValue)))"
                }
                return PublishedStep(
                    metric: metric, agrees: (second.mean - first.mean) * (new - old) > 0,
                    sentence:
                        "“\(after.title)”: \(metric.title) changes from \(ourValues[0]) to \(ourValues[1]) here, from "
                        + "\(publishedValues[0]) to \(publishedValues[1]) in the paper. The difference here "
                        + "\(significance ?? "was not tested").")
            }
        }
    }
}
