import Analysis
import Foundation

/// The report of a sweep over all its test sets: a first page, and the means of all test sets in its details.
///
/// A sweep runs the same variants (models with their settings) on several test sets. Each test set has a full report in a
/// subfolder, to which these pages link. A test set is *outdated* if its results were made with an earlier plan.
package struct SweepDocument {
    package struct TestSet {
        package var name: String
        /// The test set's report, or nil if it has not been run yet.
        package var pages: ReportPages?

        package init(_ name: String, _ pages: ReportPages?) {
            self.name = name
            self.pages = pages
        }
    }

    /// A test set that has been run.
    private struct Part {
        var testSet: String
        var pages: ReportPages

        var context: ReportContext { pages.context }
        var folder: String { SweepDocument.folder(ofTestSet: testSet) }
        var status: TestSetStatus { context.content.provenance.testSetStatus ?? .current }
        var name: String { context.withStatus(testSet) }
    }

    /// The folder of a test set's report. It has the test set's name, unless a results folder uses that for something else.
    package static func folder(ofTestSet name: String) -> String {
        ["videos", "shards"].contains(name) ? "\(name)-report" : name
    }

    /// The kinds of file that it writes.
    package static let groups = ReportFolder.Group.all(of: ReportFormat.text).union([.charts])

    private let command: String?
    private let title: String
    private let parts: [Part]
    /// The names of the test sets that have not been run yet.
    private let missing: [String]
    /// The number of the paper's table that a test set fills, by test set name.
    private let paperTables: [String: Int]
    /// False for a copy of the report in a folder without `table-N.md`.
    package var isBesidePaperTables = true
    /// The variants of all test sets, each once, and what they differ in.
    private let variants: [Variant]
    private let design: Design

    /// The most columns of values. With more, the table gets a row for each test set and variant instead.
    private static let mostColumns = 8

    package init(
        title: String, command: String? = nil, _ testSets: [TestSet], paperTables: [String: Int] = [:]
    ) {
        self.paperTables = paperTables
        self.title = title
        self.command = command
        parts = testSets.compactMap { testSet in testSet.pages.map { Part(testSet: testSet.name, pages: $0) }
        }
        missing = testSets.filter { $0.pages == nil }.map(\.name)

        // An outdated test set may have a variant of the same name with other settings, so it comes last.
        let ordered = parts.filter { $0.status != .outdated } + parts.filter { $0.status == .outdated }
        let all = ordered.flatMap(\.pages.report.content.variants).uniqued(by: \.id)
        variants = all.withShortTitles
        design = Design(all).withShownNames(of: all)
    }

    /// `4 of 15 samples` for a trial; nil for whole test sets.
    package var trialPhrase: String? { parts.map(\.context.content).trialPhrase }

    private var hasOneTestSet: Bool { parts.count + missing.count == 1 }

    /// The first page, or nil if no test set has been run yet.
    package var page: FirstPage? {
        guard !parts.isEmpty else { return nil }
        if hasOneTestSet { return parts[0].pages.firstPage }
        let sources = parts.map { MainTable.Source(name: $0.name, context: $0.context) }
        var entries = zip(parts, sources).compactMap { part, source in
            paperTables[part.testSet].map { PaperReproduction.Entry(table: $0, source: source) }
        }
        entries += missing.compactMap { paperTables[$0] }.map { PaperReproduction.Entry(table: $0) }
        let reproduction = entries.isEmpty ? nil : PaperReproduction(entries)

        return FirstPage(
            title: title, sources, design: design, names: parts.map(\.testSet), missing: missing,
            command: command, reproduction: reproduction)
    }

    /// Writes `report.md`, `details.md`, `report.html` and `tables/main`, if they are among the formats. A page that would not
    /// change keeps its date.
    ///
    /// The report of each test set has to be in its subfolder.
    package func write(to folder: ReportFolder, formats: Set<ReportFormat> = ReportFormat.standard) throws {
        guard !formats.isDisjoint(with: [.markdown, .html]), let page else { return }
        let chart = page.chart
        let featured = part(named: page.featuredTestSet)
        let animation = featured.pages.animation.map {
            FirstPage.Animation(path: "\(featured.folder)/\($0.path)", videos: $0.videos)
        }
        if formats.contains(.markdown) {
            let renderer = MarkdownRenderer()
            let name = MarkdownRenderer.detailsFileName
            let links = links(details: name, page: renderer.fileName, ofTestSet: name)
            let text = page.markdown(chart: chart, animation: animation, links: links)
            try folder.writeIfChanged(text, as: renderer.fileName, in: .markdown)
            let details = details { "\(Self.folder(ofTestSet: $0))/\(renderer.fileName)" }
            try folder.writeIfChanged(renderer.renderDetails(details), as: name, in: .markdown)
        }
        try folder.writeTables(of: page.tableDocument, formats: formats)
        // The chart is written after the page. If the user had edited that, it has been set aside with a copy of its old chart.
        if let chart { try folder.writeIfChanged(chart.svg, as: chart.path, in: .charts) }
        if formats.contains(.html) {
            let renderer = try HTMLRenderer(title: title) { [url = folder.url] in
                try? Data(contentsOf: url.appendingPathComponent($0))
            }
            let name = renderer.fileName
            let links = links(details: FirstPage.Links.detailsAnchor, page: name, ofTestSet: name)
            let details = details { "\(Self.folder(ofTestSet: $0))/\(name)" }
            let body =
                renderer.firstPage(page.document(chart: chart, animation: animation, links: links))
                + renderer.part([.heading(1, "Details")] + details.blocks.dropFirst())
            try folder.writeIfChanged(HTMLRenderer.page(title: title, body: body), as: name, in: .html)
        }
    }

    /// The first page for a place outside the results folder; nil if no test set has been run yet.
    ///
    /// - Parameter animate: returns a GIF of some videos of a test set; nil if they cannot be read.
    package func standalonePage(
        named pageName: String, animate: (_ testSet: String, SideBySide) throws -> [UInt8]?
    )
        rethrows -> StandalonePage?
    {
        guard let page else { return nil }
        let chart = page.chart
        let featured = part(named: page.featuredTestSet)
        let videos = featured.pages.firstPage.sideBySide
        let gif = try videos.flatMap { try animate(featured.testSet, $0) }
        let animation = videos.flatMap {
            gif == nil ? nil : FirstPage.Animation(path: "videos.gif", videos: $0)
        }

        let name = MarkdownRenderer.detailsFileName
        var links = links(details: name, page: name, ofTestSet: name)
        links.isStandalone = true
        return StandalonePage(page.document(chart: chart, animation: animation, links: links), name: pageName)
        {
            path in
            if let chart, path == chart.path { Array(chart.svg.utf8) } else { gif ?? [] }
        }
    }

    /// - Parameter name: nil on the page of a single test set.
    private func part(named name: String?) -> Part { parts.first { $0.name == name } ?? parts[0] }

    /// The targets of the first page's links. With a single test set, the details are those in its subfolder.
    ///
    /// - Parameters:
    ///   - details: the address of the sweep's own details.
    ///   - page: the file name of a test set's first page, in its subfolder.
    ///   - ofTestSet: the file name of a test set's details, in its subfolder.
    private func links(details: String, page: String, ofTestSet: String) -> FirstPage.Links {
        let onlyPart = hasOneTestSet ? parts[0] : nil
        return FirstPage.Links(
            details: onlyPart.map { "\($0.folder)/\(ofTestSet)" } ?? details,
            section: { "\(part(named: $0).folder)/\(ofTestSet)\($1)" },
            testSet: { "\(part(named: $0).folder)/\(page)" },
            files: onlyPart.map { [.reference("Videos, tables and scores", to: "\($0.folder)/\(page)")] }
                ?? [],
            publishedTable: { testSet, table in
                let isMarkdown = page == MarkdownRenderer().fileName
                let path =
                    isMarkdown ? "tables/\(table).md" : "\(ofTestSet)#comparison-with-published-results"
                return "\(part(named: testSet).folder)/\(path)"
            }, hasPaperTables: isBesidePaperTables)
    }

    /// All means, all settings, and the main finding of each test set.
    ///
    /// - Parameter link: the address of a test set's report, by the test set's name.
    package func details(link: (String) -> String) -> Document {
        let labels = parts.map(\.context.content.weightsLabel).filter { !$0.isEmpty }
        let notices = labels.uniqued { $0.map(\.plain) }.map(Block.notice)
        let results = table.map { [Block.table($0)] } ?? [.paragraph(["No metric has a value yet."])]
        let settings = SettingsSummary(parts.flatMap { $0.context.content.variants }, design).paragraph
        let entries = parts.map { part -> [Span] in
            let context = part.context
            let failed =
                context.content.allFailures.count + context.content.setGaps.count(where: \.isFailure)
            let facts = [
                context.countPhraseInFull, failed > 0 ? CountText.text(failed, "failure") : nil,
                part.status.caution,
            ]
            let name = Span.link(part.name, to: link(part.testSet))
            let sentence = ": \(facts.compactMap(\.self).joined(separator: "; "))."
            guard let conclusion = conclusion(of: context)?.spans else { return [name, .text(sentence)] }
            return [name, .text(sentence + " ")] + conclusion
        }
        var document = Document(
            [.heading(1, title)] + notices + [.heading(2, "Means")] + results + settings
                + [
                    .heading(2, "Test sets"),
                    .list(entries + missing.map { [.strong($0), ": not run yet."] }),
                ])
        document.removeWeightsNotes()
        return document
    }

    /// The first problem, or else the largest effect.
    private func conclusion(of context: ReportContext) -> Finding? {
        let findings = PageTestSet(whole: context).findings
        return findings.first { $0.part == .problems } ?? findings.max { $0.size < $1.size }
    }

    /// The mean of every variant in every test set and metric; nil without any.
    package var table: Table? {
        let columns = parts.flatMap { part in part.context.scoredMetrics.map { (part: part, metric: $0) } }
        guard !columns.isEmpty else { return nil }
        let levels = LevelColumn.all(variants, design)
        let noun = parts.contains(where: \.context.comparesVariants) ? "variant" : "model"
        let titles = Dictionary(variants.map { ($0.id, $0.title) }) { first, _ in first }
        func names(_ variant: Variant) -> [Table.Cell] {
            [Table.Cell(titles[variant.id] ?? variant.title)] + levels.map { $0.cell(variant) }
        }
        var table = Table(
            "suites", "Means by test set and \(noun).",
            "\(noun.withCapital)s are ranked within each test set.",
            Table.texts(noun.withCapital) + levels.map(\.column), [])
        if columns.count <= Self.mostColumns {
            // A row for each variant, and a column for each metric and test set. Columns of the same metric are neighbours.
            let ordered = columns.grouped(by: \.metric.id).flatMap(\.self)
            table.columns += Table.numbers(
                ordered.map { "\($0.metric.titleWithUnit), \($0.part.name)" })
            table.rows = variants.map { variant in
                names(variant) + ordered.map { $0.part.context.cell($0.metric, variant) }
            }
        } else {
            // A row for each test set and variant, and a column for each metric.
            let metrics = columns.map(\.metric).uniqued(by: \.id)
            table.columns =
                [.testSets] + table.columns
                + Table.numbers(metrics.map(\.titleWithUnit))
            for part in parts {
                table.groupStarts.append(table.rows.count)
                // Each test set rounds a metric as its own report does.
                let metricsOfTestSet = metrics.map { metric in
                    part.context.scoredMetrics.first { $0.id == metric.id } ?? metric
                }
                table.rows += part.context.content.variants.map { variant in
                    [Table.Cell(part.name)] + names(variant)
                        + metricsOfTestSet.map { part.context.cell($0, variant) }
                }
            }
        }
        if variants.contains(where: { $0.isControl == true }) {
            table.note = ["The control repeats the input image and is not ranked."]
        }
        table.add(
            notes: CaveatText.merged(
                parts.map { TestSetSentences(name: $0.testSet, sentences: $0.context.caveatSentences()) }))
        return table.explained(parts[0].context.report.emphasisRule)
    }
}
