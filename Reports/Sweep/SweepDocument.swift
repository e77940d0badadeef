import Foundation

/// The report of a sweep over all its suites: a first page, and the means of all suites in its details.
package struct SweepDocument {
    package struct Suite: Sendable {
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

    /// nil if no suite has been run yet.
    package var page: FirstPage? {
        guard !parts.isEmpty else { return nil }
        let isAlone = parts.count + missing.count == 1
        let sources = parts.map { MainTable.Source(name: isAlone ? nil : $0.name, sections: $0.sections) }
        return FirstPage(
            title: isAlone ? parts[0].sections.title : title, sources, design: design, missing: missing)
    }

    /// Writes `report.md`, `details.md` and `report.html`, if they are among the formats. A file that would not change keeps
    /// its date.
    ///
    /// The report of each suite has to be in a folder of its name.
    package func write(to folder: URL, formats: Set<ReportFormat> = ReportFormat.standard) throws {
        func write(_ text: String, _ name: String) throws {
            let file = folder.appendingPathComponent(name)
            if (try? String(contentsOf: file, encoding: .utf8)) != text { try Report.write(text, to: file) }
        }
        guard let page, !formats.isDisjoint(with: [.markdown, .html]) else { return }
        let chart = page.chart
        let animation = animation(of: page, in: folder)
        if let chart { try write(chart.svg, chart.path) }
        if formats.contains(.markdown) {
            let renderer = MarkdownRenderer(splitsTables: false)
            let name = MarkdownRenderer.detailsFileName
            let links = links(details: name, page: renderer.fileName, ofSuite: name)
            try write(page.markdown(chart: chart, animation: animation, links: links), renderer.fileName)
            try write(renderer.render(details { "\($0)/\(renderer.fileName)" }), name)
        }
        if formats.contains(.html) {
            let renderer = try HTMLRenderer(title: title) {
                try? Data(contentsOf: folder.appendingPathComponent($0))
            }
            let name = renderer.fileName
            let links = links(details: FirstPage.Links.detailsAnchor, page: name, ofSuite: name)
            let body =
                renderer.firstPage(page.document(chart: chart, animation: animation, links: links))
                + renderer.part([.heading(1, "Details")] + details { "\($0)/\(name)" }.blocks.dropFirst())
            try write(HTMLRenderer.page(title: title, body: body), name)
        }
    }

    /// - Parameters:
    ///   - page: the name of a suite's first page.
    ///   - ofSuite: the name of its details.
    private func links(details: String, page: String, ofSuite: String) -> FirstPage.Links {
        let only = parts.count + missing.count == 1 ? parts[0].name : nil
        let first = parts[0].name
        return FirstPage.Links(
            details: only.map { "\($0)/\(ofSuite)" } ?? details,
            categories: { "\($0 ?? first)/\(ofSuite)\(FirstPage.Links.categoriesAnchor)" },
            suite: { "\($0)/\(page)" },
            files: only.map { [.reference("Report of \($0)", to: "\($0)/\(page)")] } ?? [])
    }

    /// That of the featured suite's own page.
    private func animation(of page: FirstPage, in folder: URL) -> FirstPage.Animation? {
        let part = parts.first { $0.name == page.featuredSuite } ?? parts[0]
        let assets = "\(part.name)/assets"
        let names =
            (try? FileManager.default.contentsOfDirectory(atPath: folder.appendingPathComponent(assets).path))
            ?? []
        guard let name = names.sorted().first(where: { $0.hasPrefix(SideBySide.filePrefix) }),
            let videos = FirstPage(part.sections).sideBySide
        else { return nil }
        return FirstPage.Animation(path: "\(assets)/\(name)", videos: videos)
    }

    /// All means, all settings, and the first finding of each suite.
    ///
    /// - Parameter link: the address of a suite's report, by the suite's name.
    package func details(link: (String) -> String) -> Document {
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
            guard let conclusion = Finding.ranked(PageSuite(whole: sections).findings).first?.spans else {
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
