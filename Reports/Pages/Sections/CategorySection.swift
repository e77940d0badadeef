import Analysis

/// The means by category. The details have them in one table, and `tables/` has them for each model and for each metric.
struct CategorySection: ReportSection {
    let context: ReportContext

    /// A column of means.
    private struct Series {
        var column: Table.Column
        var variant: Variant
        var metric: MetricInfo
    }

    /// The categories, followed by nil for all videos.
    private var categories: [String?] { content.testSet.categories.map(\.name) + [nil] }
    private var isEmpty: Bool { videoMetrics.isEmpty || content.testSet.categories.count < 2 }

    /// The categories of each metric below its title, with a column for each variant. The summary has the means over all.
    var blocks: [Block] {
        guard !isEmpty else { return [] }
        var whole = table("all-categories", series(of: videoMetrics[0]))
        whole.rows = []
        for metric in videoMetrics {
            whole.groupStarts.append(whole.rows.count)
            let empty = [Table.Cell](repeating: "", count: whole.columns.count - 1)
            whole.rows.append([Table.Cell([.strong(metric.titleWithUnit)])] + empty)
            whole.rows += table(whole.name, series(of: metric)).rows.dropLast()
        }
        whole.title = [.strong("Means by category.")]
        whole.note = distributionMetricsNote
        return [.heading(2, "By category"), .table(whole.explained(report.emphasisRule))]
    }

    var namedTables: [Block] {
        guard !isEmpty else { return [] }
        let variants = content.variants.filter { variant in
            videoMetrics.contains { context.grid[variant.id, $0] != nil }
        }
        let byVariant = variants.map { variant -> Block in
            var table = categoryTable(of: variant)
            if variant == variants.last { table.note = distributionMetricsNote }
            return .table(table)
        }
        return byVariant + videoMetrics.map { .table(categoryTable(of: $0)) }
    }

    private func categoryTable(of variant: Variant) -> Table {
        let series = videoMetrics.map { Series(column: $0.tableColumn, variant: variant, metric: $0) }
        var table = table("categories", series, countTitle: "N", isRanked: false)
        table.title = [.strong(variant.title), " by category."]
        table.explanation = [" N: samples. “All” is the mean over all videos."]
        return table.explained(nil)
    }

    private func categoryTable(of metric: MetricInfo) -> Table {
        var table = table("categories-\(metric.id)", series(of: metric))
        table.title = [.strong(metric.titleWithUnit), " by category."]
        table.explanation = [.text(" “All” is the mean over videos. \(context.countPhrase).")]
        table.scope.metrics = [metric.id]
        return table.explained(report.emphasisRule)
    }

    /// Returns a table as a paper prints it. `categories` has a row for each category, and `categories-METRIC` one for each
    /// variant.
    ///
    /// - Returns: nil for any other name.
    func plainTable(named name: String, testSet: String) -> Table? {
        let metrics = videoMetrics.filter {
            name == "categories" || FileSlug.text("categories-\($0.id)") == name
        }
        guard !isEmpty, !metrics.isEmpty else { return nil }
        let variants = content.variants
        var columns = metrics.flatMap(series)
        for (index, series) in columns.enumerated() {
            if metrics.count > 1 { columns[index].column.group = series.metric.plainColumn.title }
            if variants.count == 1 { columns[index].column = series.metric.plainColumn }
        }
        var table = table(name, columns)
        table.groupStarts = [table.rows.count - 1]

        if name != "categories" {
            let byCategory = table.rows
            table.columns =
                Table.texts(context.comparesVariants ? "Variant" : "Method")
                + Table.numbers(byCategory.map(\.[0].plain))
            table.rows = zip(variants, 2...).map { planned, column in
                [Table.Cell(planned.title)] + byCategory.map { $0[column] }
            }
            table.groupStarts = variants.groupStarts
            table.keyColumns = 1
            table.scope.metrics = [metrics[0].id]
        }
        let subject = metrics.count == 1 ? metrics[0].plainColumn.title : "Results"
        let variant =
            variants.count == 1 && variants[0].id != Variant.unnamed ? " of \(variants[0].title)" : ""
        table.title = [.strong("\(subject)\(variant) by category on \(testSet).")]
        return table
    }

    private func series(of metric: MetricInfo) -> [Series] {
        content.variants.map {
            Series(column: Table.Column($0.title, .trailing), variant: $0, metric: metric)
        }
    }

    /// A row for each category and one for all, each beginning with the name and the number of samples.
    ///
    /// - Parameter isRanked: false for the table of one model, because ranks compare models.
    private func table(
        _ name: String, _ series: [Series], countTitle: String = "Samples", isRanked: Bool = true
    ) -> Table {
        let counts = content.testSet.categories.map(\.samples) + [content.testSet.samples]
        let rows = zip(categories, counts).map { category, count -> [Table.Cell] in
            let isBold = category == nil && !report.style.isPlain
            let keys = [category.map(report.selection.title) ?? "All", "\(count)"]
            return keys.map { Table.Cell([isBold ? .strong($0) : .text($0)]) }
                + series.map { cell($0, category, isRanked: isRanked) }
        }
        var table = Table(
            name, title: [],
            columns: Table.texts("Category") + Table.numbers(countTitle) + series.map(\.column), rows: rows)
        table.keyColumns = 2
        // The tables of single models are read side by side, so each has the caveats of all.
        table.scope.metrics = context.idsOfVideoMetrics
        return table
    }

    private func cell(_ series: Series, _ category: String?, isRanked: Bool) -> Table.Cell {
        var cell = context.cell(series.metric, series.variant, category: category)
        if !isRanked {
            cell.emphasis = .none
            cell.remarks.saturation = nil
        }
        return cell
    }

    private var distributionMetricsNote: [Span] {
        let titles = scoredMetrics.filter { !videoMetrics.contains($0) }.map(\.title)
        guard !titles.isEmpty else { return [] }
        return [
            .text(
                "Not shown by category: \(titles.joined(separator: ", ")). A distribution metric has one value for a "
                    + "whole set of videos, and that value depends on the size of the set.")
        ]
    }
}
