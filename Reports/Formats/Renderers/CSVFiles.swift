import Analysis
import Files
import Statistics

/// `scores.csv`: one row per video, metric, seed and variant (RFC 4180).
package struct CSVRenderer: Sendable {
    package let fileName = "scores.csv"

    package init() {}

    private static let columns = [
        "suite", "suite_version", "variant", "sample", "category", "seed", "metric", "metric_version",
        "status", "value", "unit", "generator_weights", "metric_weights", "reason", "test_set",
    ]

    /// Rows in the order of the report's variants and metrics, then by sample and seed.
    package func render(_ content: ReportContent) -> String { render(all: [content]) }

    /// Renders several test sets one after another, under one header.
    package func render(all contents: [ReportContent]) -> String {
        CSVText.lines([Self.columns] + contents.flatMap(rows))
    }

    private func rows(of content: ReportContent) -> [[String]] {
        let variantIndices = Dictionary(
            uniqueKeysWithValues: content.variants.enumerated().map { ($1.id, $0) })
        let metrics = Dictionary(uniqueKeysWithValues: content.metrics.enumerated().map { ($1.id, $0) })
        func sortKey(_ score: ReportContent.Score) -> (Int, Int, String, UInt64, String) {
            (
                variantIndices[score.video.variantID] ?? 0, metrics[score.metric] ?? 0, score.video.sample,
                score.video.seed ?? 0, score.video.category
            )
        }
        let sortKeys = content.scores.map(sortKey)
        return sortKeys.indices.sorted { sortKeys[$0] < sortKeys[$1] }.map { index -> [String] in
            let score = content.scores[index]
            let variant = content.variants[variantIndices[score.video.variantID] ?? 0]
            let metric = content.metrics[metrics[score.metric] ?? 0]
            return [
                content.testSet.nameInPlan ?? content.testSet.id, content.testSet.version, variant.id,
                score.video.sample,
                score.video.category,
                score.video.seed.map(String.init) ?? "", metric.id, "\(metric.version)",
                score.status.rawValue,
                score.value.map(NumberFormat.exact) ?? "", metric.unit, variant.weights?.rawValue ?? "",
                metric.weights?.rawValue ?? "", score.cause?.description ?? "", content.testSet.exportedName,
            ]
        }
    }
}

/// Writes printed tables, and the means of a report, as CSV files.
package struct TablesCSV: Sendable {
    package init() {}

    /// A file of a table: `tables/differences.csv`.
    package struct File: Sendable, Equatable {
        package var path: String
        package var text: String
    }

    package func files(_ document: Document) -> [File] {
        document.tablesByName.map {
            File(path: "tables/\($0.name).csv", text: render(all: $0.document.tables))
        }
    }

    package func render(_ table: Table) -> String { CSVText.lines(lines(table)) }

    /// The header, then the rows.
    func lines(_ table: Table) -> [[String]] {
        let header = table.columns.map(\.titleWithGroup)
        let rows = table.rows.map { $0.map(\.csvText) }
        guard let sources = table.rowSources else { return [header] + rows }
        return [header + ["Source"]] + zip(rows, sources).map { $0 + [$1] }
    }

    /// `aggregates.csv`: a row for every variant, metric and category, unscaled; no category means all videos.
    package func aggregates(_ report: Report) -> String {
        let columns = [
            "variant", "metric", "category", "videos", "expected_videos", "samples", "mean",
            "standard_deviation", "minimum", "maximum", "interval_lower", "interval_upper", "interval_level",
            "standard_error", "test_set",
        ]
        let rows = report.aggregates.all.map { group in
            let set = report.aggregates.set(group.variantID, group.metric)
            return [
                group.variantID, group.metric, group.category ?? "", "\(group.summary.count)",
                "\(group.expectedVideos)", "\(group.samples)",
            ]
                + [
                    group.summary.mean, set == nil ? group.summary.standardDeviation : nil,
                    group.summary.minimum, group.summary.maximum, group.interval?.lower,
                    group.interval?.upper,
                    group.interval?.level, set?.standardError,
                ].map { $0.map(NumberFormat.exact) ?? "" } + [report.content.testSet.exportedName]
        }
        return CSVText.lines([columns] + rows)
    }
}

extension TablesCSV {
    /// A column of several tables. One table may have a title more than once.
    private struct SharedColumn: Hashable {
        var title: String
        var occurrence: Int
    }

    /// Several tables share one header, and are told apart by a first column with their titles.
    func render(all tables: [Table]) -> String {
        guard tables.count > 1 else { return tables.map(render).joined() }
        let parts = tables.map(lines)
        let headers = parts.map { Self.columns(titled: $0[0]) }
        let columns = headers.joined().uniqued()

        var lines = [["Table"] + columns.map(\.title)]
        for (index, table) in tables.enumerated() {
            let title = table.title.map(\.plain).joined()
            let indices = columns.map(headers[index].firstIndex)
            for cells in parts[index].dropFirst() {
                lines.append([title] + indices.map { position in position.map { cells[$0] } ?? "" })
            }
        }
        return CSVText.lines(lines)
    }

    private static func columns(titled titles: [String]) -> [SharedColumn] {
        titles.enumerated().map { index, title in
            SharedColumn(title: title, occurrence: titles[..<index].count { $0 == title })
        }
    }
}
