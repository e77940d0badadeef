import ArgumentParser
import I2VBenchKit
import Reports

/// The options of `report` that print one table instead of writing files.
struct TableOptions: ParsableArguments {
    @Option(
        help: .value(
            "name",
            "Print one table as Markdown instead of writing files: main (that of the first page), summary, ablation, or another "
                + "name of a file in the report's tables folder."))
    var table: String?

    @Option(help: .value("a,b", "The metrics of that table, separated by commas (default: all)."))
    var metrics: String?

    @Flag(help: "Print that table in one piece, even if it is wider than a page on GitHub.")
    var wide = false

    func validate() throws {
        guard table == nil, metrics != nil || wide else { return }
        throw ValidationError("\(wide ? "--wide" : "--metrics") applies to one table. Add --table NAME.")
    }

    var isMain: Bool { table == FirstPage.tableName }

    /// The report with the chosen metrics.
    func narrowed(_ report: Report) throws -> Report {
        try metrics.map { report.showing(metrics: try Self.ids(named: HarnessOptions.list($0), in: report)) }
            ?? report
    }

    /// The table of a report, with the chosen metrics.
    func markdown(of report: Report) throws -> String {
        guard !isMain else { return FirstPage(try narrowed(report)).tableText }
        let whole = report.document
        let tables = try tables(in: whole, of: report)
        guard let metrics else { return render(tables) }
        let ids = try Self.ids(named: HarnessOptions.list(metrics), in: report)
        guard
            let narrowed = report.document(metrics: ids).tablesByName.first(where: { $0.name == tables.name })
        else {
            throw RunnerError.option(
                "--metrics", expected: "metrics of the table “\(tables.name)”",
                found: ids.joined(separator: ", "),
                advice: tables.name.hasPrefix("categories")
                    ? "Distribution metrics such as FVD have no values by category; `--table summary` shows them."
                    : "Without --metrics, the table shows all that it has.")
        }
        return render(narrowed)
    }

    /// The table of a document whose columns are those of a paper.
    func markdown(of document: Document) throws -> String {
        guard metrics == nil else {
            throw ValidationError(
                "Tables in the layout of a paper have the paper's metrics. Remove --metrics.")
        }
        return render(try tables(in: document, of: nil))
    }

    private func render(_ tables: Document.NamedTables) -> String {
        MarkdownRenderer(splitsTables: !wide).render(tables.document)
    }

    private func tables(in document: Document, of report: Report?) throws -> Document.NamedTables {
        let asked = table ?? ""
        let name = FileSlug.text(asked.hasSuffix(".md") ? String(asked.dropLast(3)) : asked, fallback: "")
        let all = document.tablesByName
        if let found = all.first(where: { $0.name == name }) { return found }
        let reason =
            switch name {
            case "ablation" where report != nil, "contrasts" where report != nil:
                "This experiment has no variants that differ in a component, such as `full` and `wo_frameinit`. "
            case "categories" where report != nil:
                "Tables by category need at least two categories and a metric with values for single videos. "
            default: ""
            }
        let known = all.map(\.name) + (report == nil ? [] : [FirstPage.tableName])
        let names = known.isEmpty ? "none" : known.joined(separator: ", ")
        throw RunnerError.option(
            "--table", expected: "a table of this report", found: asked,
            advice: "\(reason)The tables are: \(names).")
    }

    /// Resolves names as `score --metrics` does, to the metrics that have values in the report.
    private static func ids(named names: [String], in report: Report) throws -> [String] {
        let available = report.content.metrics.filter { metric in
            report.aggregates.all.contains { $0.metric == metric.id }
        }
        let ids = available.map(\.id)
        func failure(_ found: String) -> RunnerError {
            .option(
                "--metrics", expected: "metrics that have values in this report", found: found,
                advice: "These are: \(ids.joined(separator: ", ")).")
        }
        guard !names.isEmpty else { throw failure("nothing") }
        return try names.flatMap { name -> [String] in
            let spelling = name.lowercased()
            if spelling == "all" { return ids }
            let registered = MetricRegistry.ids(named: name).filter(ids.contains)
            // Custom and imported metrics are not in the registry.
            let custom = available.filter { metric in
                [metric.id, metric.title, String(metric.id.prefix { $0 != "@" })].contains {
                    $0.lowercased() == spelling
                }
            }
            let found = registered.isEmpty ? custom.map(\.id) : registered
            guard !found.isEmpty else { throw failure(name) }
            return found
        }.uniqued()
    }
}
