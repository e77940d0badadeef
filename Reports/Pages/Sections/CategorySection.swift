/// Category × metric for each model, then category × model and a chart for each metric.
struct CategorySection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        guard !videoMetrics.isEmpty, content.suite.categories.count > 1 else { return [] }
        let systems = content.systems.filter { system in
            videoMetrics.contains { context.group(system, $0) != nil }
        }
        let bySystem = systems.map { system -> Block in
            var table = categoryTable(of: system)
            if system == systems.last { table.note = distributionMetricsNote }
            return .table(table)
        }
        return [.heading(2, "By category")] + bySystem
            + videoMetrics.flatMap { metric in
                [.heading(3, metric.title), .table(categoryTable(of: metric))]
                    + figure(charts.categories[metric.id])
            }
    }

    private func categoryTable(of system: System) -> Table {
        var table = Table(
            Table.Names("categories"), title: [.strong(system.title), " by category."],
            explanation: [" N: samples. “All” is the mean over all videos."],
            columns: Table.texts("Category") + Table.numbers("N") + videoMetrics.map(\.tableColumn),
            rows: categoryRows { category in
                videoMetrics.map { metric in
                    var cell = context.cell(metric, system, category: category)
                    // These marks compare models, and this table has only one.
                    cell.emphasis = .none
                    cell.remarks.saturation = nil
                    return cell
                }
            })
        table.keyColumns = 2
        return table.explained(nil)
    }

    private func categoryTable(of metric: MetricInfo) -> Table {
        var table = Table(
            .init("categories-\(metric.id)", latex: metric.title, csv: metric.fileName),
            title: [
                metric.noteLink.map { .link(metric.titleWithUnit, to: $0) } ?? .strong(metric.titleWithUnit),
                " by category.",
            ],
            explanation: [.text(" “All” is the mean over videos. \(context.countPhrase).")],
            columns: Table.texts("Category") + Table.numbers(["Samples"] + content.systems.map(\.title)),
            rows: categoryRows { category in
                content.systems.map { context.cell(metric, $0, category: category) }
            },
            note: context.rankingNote())
        table.keyColumns = 2
        return table.explained(report.emphasisRule)
    }

    /// A row for each category and one for all, each beginning with the name and the number of samples.
    ///
    /// - Parameter values: the other cells of a category; nil stands for all videos.
    private func categoryRows(_ values: (String?) -> [Table.Cell]) -> [[Table.Cell]] {
        let all =
            [Table.Cell([.strong("All")]), Table.Cell([.strong("\(content.suite.samples)")])] + values(nil)
        return content.suite.categories.map {
            [Table.Cell(report.selection.title(ofCategory: $0.name)), "\($0.samples)"] + values($0.name)
        } + [
            all
        ]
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
