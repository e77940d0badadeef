import Analysis
import Files
import Statistics

/// `scores.csv`: one row per video, metric, seed and system (RFC 4180).
package struct CSVRenderer: Sendable {
    package let fileName = "scores.csv"

    package init() {}

    private static let columns = [
        "suite", "suite_version", "variant", "sample", "category", "seed", "metric", "metric_version",
        "status", "value", "unit", "generator_weights", "metric_weights", "reason", "test_set",
    ]

    /// Rows in the order of the report's systems and metrics, then by sample and seed.
    package func render(_ content: ReportContent) -> String { render(all: [content]) }

    /// One test set after another.
    package func render(all contents: [ReportContent]) -> String {
        CSVText.lines([Self.columns] + contents.flatMap(rows))
    }

    private func rows(of content: ReportContent) -> [[String]] {
        let systems = Dictionary(uniqueKeysWithValues: content.systems.enumerated().map { ($1.id, $0) })
        let metrics = Dictionary(uniqueKeysWithValues: content.metrics.enumerated().map { ($1.id, $0) })
        func place(_ score: ReportContent.Score) -> (Int, Int, String, UInt64, String) {
            (
                systems[score.video.system] ?? 0, metrics[score.metric] ?? 0, score.video.sample,
                score.video.seed ?? 0, score.video.category
            )
        }
        let places = content.scores.map(place)
        return places.indices.sorted { places[$0] < places[$1] }.map { index -> [String] in
            let score = content.scores[index]
            let system = content.systems[systems[score.video.system] ?? 0]
            let metric = content.metrics[metrics[score.metric] ?? 0]
            return [
                content.suite.id, content.suite.version, system.id, score.video.sample, score.video.category,
                score.video.seed.map(String.init) ?? "", metric.id, "\(metric.version)",
                score.status.rawValue,
                score.value.map(NumberFormat.exact) ?? "", metric.unit, system.weights?.rawValue ?? "",
                metric.weights?.rawValue ?? "", score.cause?.description ?? "", content.suite.exportedName,
            ]
        }
    }
}

package struct TablesCSV: Sendable {
    package init() {}

    /// A file of a table: `tables/02-paired-differences.csv`.
    package struct File: Sendable, Equatable {
        package var path: String
        package var text: String
    }

    package func files(_ document: Document) -> [File] {
        let tables = document.tables
        var slots: [String?] = document.csvOrder ?? []
        return zip(tables, LaTeXRenderer.fileNames(of: tables)).map { table, plainName in
            guard let name = table.names.csv else {
                return File(path: "tables/\(plainName).csv", text: render(table))
            }
            if !slots.contains(name) { slots.append(name) }
            let place = slots.firstIndex(of: name) ?? 0
            slots[place] = nil
            return File(path: "tables/\(place < 9 ? "0" : "")\(place + 1)-\(name).csv", text: render(table))
        }
    }

    package func render(_ table: Table) -> String { CSVText.lines(lines(table)) }

    /// The header, then the rows.
    func lines(_ table: Table) -> [[String]] {
        var header = (table.csvColumns ?? table.columns).map { $0.csvTitle ?? $0.titleWithGroup }
        var rows = (table.csvRows ?? table.rows).map { $0.map(\.csvText) }
        if let additions = table.csvAdditions {
            header += additions.titles
            rows = zip(rows, additions.cells).map(+) + additions.rows
        }
        // A title may have more than the name, such as an arrow. A cell may be a user's text, so only whole cells count.
        for (shown, stored) in table.storedNames.sorted(by: { $0.key > $1.key }) {
            header = header.map { $0.replacing(shown, with: stored) }
        }
        rows = rows.map { cells in cells.map { table.storedNames[$0] ?? $0 } }

        guard let sources = table.rowSources else { return [header] + rows }
        return [header + ["Source"]] + zip(rows, sources).map { $0 + [$1] }
    }

    /// `aggregates.csv`: a row for every system, metric and category, unscaled; no category means all videos.
    package func aggregates(_ report: Report) -> String {
        let columns = [
            "variant", "metric", "category", "videos", "expected_videos", "samples", "mean",
            "standard_deviation", "minimum", "maximum", "interval_lower", "interval_upper", "interval_level",
            "standard_error", "test_set",
        ]
        let rows = report.aggregates.all.map { group in
            let set = report.aggregates.set(group.system, group.metric)
            return [
                group.system, group.metric, group.category ?? "", "\(group.summary.count)",
                "\(group.expectedVideos)", "\(group.samples)",
            ]
                + [
                    group.summary.mean, set == nil ? group.summary.standardDeviation : nil,
                    group.summary.minimum, group.summary.maximum, group.interval?.lower,
                    group.interval?.upper,
                    group.interval?.level, set?.standardError,
                ].map { $0.map(NumberFormat.exact) ?? "" } + [report.content.suite.exportedName]
        }
        return CSVText.lines([columns] + rows)
    }
}

extension Document {
    /// The same, but its CSV files call the built-in models of these reports by their stored names.
    func keepingStoredNames(of reports: [Report]) -> Document {
        var document = self
        document.changeTables { $0.storedNames = reports.storedNames }
        return document
    }
}

extension [Report] {
    var storedNames: [String: String] {
        reduce(into: [:]) { names, report in names.merge(report.storedNames) { first, _ in first } }
    }
}

extension MetricInfo {
    /// Name, unit and scale, as the names of CSV tables have them.
    var fileName: String {
        "\(title)-\(unit == "1" ? "" : unit)-\(scale == 1 ? "" : NumberFormat.short(scale))"
    }
}

extension TablesCSV {
    /// Several tables are told apart by a first column with their titles.
    func render(all tables: [Table]) -> String {
        guard tables.count > 1 else { return tables.map(render).joined() }
        var lines: [[String]] = []
        var header: [String] = []
        for table in tables {
            let own = self.lines(table)
            if own[0] != header { lines.append(["Table"] + own[0]) }
            header = own[0]
            lines += own.dropFirst().map { [table.title.map(\.plain).joined()] + $0 }
        }
        return CSVText.lines(lines)
    }
}
