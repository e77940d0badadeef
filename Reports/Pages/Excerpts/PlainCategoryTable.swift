/// The means by category as a paper prints them.
struct PlainCategoryTable {
    private let part: SelectedResults.Part
    private let context: ReportContext
    /// nil stands for all videos.
    private let categories: [String?]

    init(_ part: SelectedResults.Part) {
        self.part = part
        context = part.context
        categories = part.context.content.suite.categories.map(\.name) + [nil]
    }

    /// `categories` has a row for each category, and `categories-METRIC` one for each variant. nil for any other name.
    func table(named name: String) -> Table? {
        let metrics = context.videoMetrics
        guard categories.count > 2, !metrics.isEmpty else { return nil }
        if name == "categories" { return categoriesInRows(metrics) }
        return metrics.first { FileSlug.text("categories-\($0.id)") == name }.map {
            variantsInRows($0, name: name)
        }
    }

    private func variantsInRows(_ metric: MetricInfo, name: String) -> Table {
        let columns =
            [Table.Column(context.comparesVariants ? "Variant" : "Method")]
            + Table.numbers(categories.map(title(ofCategory:)))
        let rows = context.content.systems.map { system in
            [Table.Cell(system.title)] + categories.map { cell(metric, system, $0) }
        }
        let table = Table(
            Table.Names(name), title(of: [metric]), "", columns, rows,
            groupStarts: context.content.systems.groupStarts)
        return explained(table, metrics: [metric])
    }

    /// With several variants and metrics, each metric is a group of columns.
    private func categoriesInRows(_ metrics: [MetricInfo]) -> Table {
        let systems = context.content.systems
        let values = metrics.flatMap { metric in
            systems.map { system -> Table.Column in
                guard systems.count > 1 else { return metric.plainColumn }
                var column = Table.Column(system.title, .trailing)
                column.group = metrics.count > 1 ? metric.plainColumn.title : nil
                return column
            }
        }
        let samples = context.content.suite.categories.map(\.samples) + [context.content.suite.samples]
        let rows = zip(categories, samples).map { category, count -> [Table.Cell] in
            [Table.Cell(title(ofCategory: category)), "\(count)"]
                + metrics.flatMap { metric in systems.map { cell(metric, $0, category) } }
        }
        let table = Table(
            Table.Names("categories"), title(of: metrics), "",
            Table.texts("Category") + Table.numbers("Samples") + values, rows,
            groupStarts: [rows.count - 1])
        return explained(table, metrics: metrics)
    }

    private func title(ofCategory name: String?) -> String {
        name.map(context.report.selection.title) ?? "All"
    }

    private func title(of metrics: [MetricInfo]) -> String {
        let systems = context.content.systems
        let subject = metrics.count == 1 ? metrics[0].plainColumn.title : "Results"
        let variant = systems.count == 1 && systems[0].id != System.unnamed ? " of \(systems[0].title)" : ""
        return "\(subject)\(variant) by category on \(part.name)."
    }

    private func cell(_ metric: MetricInfo, _ system: System, _ category: String?) -> Table.Cell {
        var cell = context.cell(metric, system, category: category)
        cell.remarks.margin = context.margin(metric, system, category: category)
        cell.remarks.isUntested = false
        return cell
    }

    private func explained(_ table: Table, metrics: [MetricInfo]) -> Table {
        var table = table
        ShortNote([part]).explain(&table, metrics: metrics)
        return table
    }
}
