import Foundation

/// The report of a sweep over all its suites: one table, and a link to the report of each suite.
package struct SweepDocument {
    package struct Suite {
        package var name: String
        /// nil for a suite that has not been run yet.
        package var report: Report?

        package init(_ name: String, _ report: Report?) {
            self.name = name
            self.report = report
        }
    }

    private struct Part {
        var name: String
        var sections: ReportSections
    }

    private let title: String
    private let parts: [Part]
    private let missing: [String]
    /// The systems of all suites, each once, and what they differ in.
    private let systems: [System]
    private let design: Design

    /// With more values for a variant, the table gets a row for each suite and variant.
    private static let mostColumns = 8

    package init(title: String, _ suites: [Suite]) {
        self.title = title
        parts = suites.compactMap { suite in
            suite.report.map { Part(name: suite.name, sections: ReportSections($0.titled)) }
        }
        missing = suites.filter { $0.report == nil }.map(\.name)
        systems = suites.flatMap { $0.report?.content.systems ?? [] }.uniqued(by: \.id).withShortTitles
        design = Design(suites.flatMap { $0.report?.content.systems ?? [] }.uniqued(by: \.id))
    }

    /// Writes `report.md` and `report.html`, if they are among the formats. A file that would not change keeps its date.
    ///
    /// The report of each suite has to be in a folder of its name.
    package func write(to folder: URL, formats: Set<ReportFormat> = ReportFormat.standard) throws {
        let renderers: [ReportFormat: any DocumentRenderer] = [
            .markdown: MarkdownRenderer(splitsTables: false), .html: try HTMLRenderer(title: title),
        ]
        for (format, renderer) in renderers where formats.contains(format) {
            let text = renderer.render(document { "\($0)/\(renderer.fileName)" })
            let file = folder.appendingPathComponent(renderer.fileName)
            if (try? String(contentsOf: file, encoding: .utf8)) != text { try Report.write(text, to: file) }
        }
    }

    /// - Parameter link: the address of a suite's report, by the suite's name.
    package func document(link: (String) -> String) -> Document {
        let labels = parts.map(\.sections.content.weightsLabel).filter { !$0.isEmpty }
        let notices = labels.uniqued { $0.map(\.plain) }.map(Block.notice)
        let results = table.map { [Block.table($0)] } ?? [.paragraph(["No metric has a value yet."])]
        let settings = SettingsSummary(parts.flatMap { $0.sections.content.systems }, design).paragraph
        let entries = parts.map { part -> [Span] in
            let sections = part.sections
            let failed =
                sections.content.allFailures.count + sections.content.setGaps.count(where: \.isFailure)
            let isUnfinished = sections.content.scores.contains { $0.cause == .plain(.pending) }
            let facts = [
                sections.countPhraseInFull, failed > 0 ? CountText.text(failed, "failure") : nil,
                isUnfinished ? "unfinished" : nil,
            ]
            guard case .paragraph(let conclusion)? = sections.headline.first else {
                return [
                    .link(part.name, to: link(part.name)),
                    .text(": \(facts.compactMap(\.self).joined(separator: "; "))."),
                ]
            }
            return [
                .link(part.name, to: link(part.name)),
                .text(": \(facts.compactMap(\.self).joined(separator: "; ")). "),
            ] + conclusion
        }
        var document = Document(
            [.heading(1, title)] + notices + results + settings
                + [.heading(2, "Suites"), .list(entries + missing.map { [.strong($0), ": not run yet."] })])
        document.removeWeightsNotes()
        return document
    }

    /// The mean of every variant in every suite and metric; nil without any.
    package var table: Table? {
        let columns = parts.flatMap { part in part.sections.scoredMetrics.map { (part: part, metric: $0) } }
        guard !columns.isEmpty else { return nil }
        let levels = LevelColumn.all(systems, design)
        let noun = parts.contains(where: \.sections.comparesVariants) ? "variant" : "model"
        let titles = Dictionary(systems.map { ($0.id, $0.title) }) { first, _ in first }
        func names(_ system: System) -> [Table.Cell] {
            [Table.Cell(titles[system.id] ?? system.title)] + levels.map { $0.cell(system) }
        }
        var table = Table(
            Table.Names("suites"), "Means by suite and \(noun).",
            "\(noun.withCapital)s are ranked within each suite.",
            Table.texts(noun.withCapital) + levels.map(\.column), [])
        if columns.count <= Self.mostColumns {
            let ordered = columns.grouped(by: \.metric.id).flatMap(\.self)
            table.columns += Table.numbers(
                ordered.map { "\(ReportSections.titleWithUnit($0.metric)), \($0.part.name)" })
            table.rows = systems.map { system in
                names(system) + ordered.map { $0.part.sections.cell($0.metric, system) }
            }
        } else {
            let metrics = columns.map(\.metric).uniqued(by: \.id)
            table.columns =
                Table.texts("Suite") + table.columns
                + Table.numbers(metrics.map(ReportSections.titleWithUnit))
            for part in parts {
                table.groupStarts.append(table.rows.count)
                // Each suite rounds a metric as its own report does.
                let own = metrics.map { metric in
                    part.sections.scoredMetrics.first { $0.id == metric.id } ?? metric
                }
                table.rows += part.sections.content.systems.map { system in
                    [Table.Cell(part.name)] + names(system) + own.map { part.sections.cell($0, system) }
                }
            }
        }
        if systems.contains(where: { $0.isControl == true }) {
            table.note = ["The control repeats the input image and is not ranked."]
        }
        return table.explained(parts[0].sections.report.bold)
    }
}
