/// The first page of a report, for one suite or all suites of a sweep: up to three findings, the main table, one chart, the
/// categories, the videos and the set-up. Its length does not grow with the run.
package struct FirstPage {
    /// Where the page's links lead.
    struct Links {
        /// The details of the page itself.
        var details: String
        /// The tables by category, by the name of a suite; nil is the report's own.
        var categories: (String?) -> String
        /// The report of a suite, by its name.
        var suite: (String) -> String = { $0 }
        /// Links to further files.
        var files: [Span] = []

        static let detailsAnchor = "#details"
        static let categoriesAnchor = "#by-category"

        /// To the files beside `report.md`.
        static func markdown(_ formats: Set<ReportFormat>) -> Links {
            let details = MarkdownRenderer.detailsFileName
            let files: [Span?] = [
                formats.contains(.html) ? .reference("Play all videos", to: "report.html") : nil,
                .reference("Tables", to: "tables/"),
                formats.contains(.csv) ? .reference("All scores", to: "scores.csv") : nil,
            ]
            return Links(
                details: details, categories: { _ in details + categoriesAnchor },
                files: files.compactMap(\.self))
        }
    }

    package let table: MainTable
    /// Those that the page has room for.
    package let findings: [Finding]
    private let title: String
    private let ranked: [Finding]
    private let categories: [CategoryResults]
    private let design: Design
    /// Suites that have not been run yet.
    private let missing: [String]
    private let command: String?

    private static let wordsBeforeTable = 120

    package init(_ report: Report) { self.init(ReportContext(report)) }

    init(_ context: ReportContext) {
        self.init(title: context.title, [MainTable.Source(context: context)], design: context.design)
    }

    /// - Parameters:
    ///   - sources: at least one.
    ///   - names: of their suites in a sweep, without labels.
    init(
        title: String, _ sources: [MainTable.Source], design: Design, names: [String] = [],
        missing: [String] = [], command: String? = nil
    ) {
        self.command = command
        self.title = Phrase.start(of: title, words: 14)
        self.design = design
        self.missing = missing
        let table = MainTable(sources, design: design)
        self.table = table
        categories = table.suites.map(CategoryResults.init)
        let upToDate = table.suites.upToDate.map(\.name)
        let offered = zip(table.suites, categories).filter { upToDate.contains($0.0.name) }.flatMap {
            suite, categories in
            (suite.findings + [categories.finding].compactMap(\.self)).map { finding in
                var finding = finding
                finding.suite = suite.name
                return finding
            }
        }
        // The page has one table of categories, so it can show the numbers of only one such finding.
        var hasCategory = false
        let status = [Self.status(of: table.suites, names: names, missing: missing)].compactMap(\.self)
        ranked =
            status
            + Finding.ranked(Finding.merged(offered)).filter { finding in
                defer { hasCategory = hasCategory || finding.kind == .category }
                return finding.kind != .category || !hasCategory
            }
        let opening = "# \(self.title) " + Self.introduction(table.suites).map(\.plain).joined()
        findings = Finding.top(of: ranked, words: Self.wordsBeforeTable - Phrase.wordCount(opening))
    }

    /// Those of the findings, then those that only a mark shows.
    package var claims: [Claim] {
        var all: [Claim] = []
        for (number, finding) in zip(1..., findings) {
            for var claim in finding.claims {
                claim.finding = number
                all.append(claim)
            }
        }
        let stated = Set(findings.flatMap(\.claims))
        return all + (table.claims + categories.flatMap(\.claims)).uniqued().filter { !stated.contains($0) }
    }

    /// The main table on its own, as Markdown, with N and the label of the weights.
    package var tableText: String { MarkdownRenderer(splitsTables: false).render(tableDocument) }

    var tableDocument: Document {
        var document = Document([tableBlock(details: nil), .paragraph(Self.introduction(table.suites))])
        document.source = Self.introduction(table.suites)
        // The rows of several suites have their statuses.
        let status = table.suites.count == 1 ? table.suites[0].status : nil
        return document.marked(status)
    }

    private func tableBlock(details: String?) -> Block {
        guard !table.measures.isEmpty else {
            return .paragraph(["No metric has a value; the details give the reasons."])
        }
        return .table(table.table(details: details))
    }

    /// What `--table` calls the main table.
    package static let tableName = "main"

    /// Says which suites are not current. It always leads the page.
    private static func status(of suites: [PageSuite], names: [String], missing: [String]) -> Finding? {
        func sentence(_ names: [String]) -> String {
            Phrase.list(names.map { Phrase.abridged($0) }, atMost: 2, of: "test set") + "."
        }

        var findings: [Finding] = []
        for status in [SuiteStatus.outdated, .unfinished] {
            // A suite with pending videos has a finding of its own, which counts them.
            let concerned = suites.indices.filter {
                suites[$0].status == status && (status == .outdated || suites[$0].pendingVideos == 0)
            }
            guard !concerned.isEmpty, let caution = status.caution else { continue }
            let text =
                names.isEmpty ? caution : sentence(concerned.map { names[$0] }) + " " + caution.withCapital
            findings.append(
                Finding(kind: .unfinished, title: status.label.withCapital + ":", text: text + "."))
        }
        if !missing.isEmpty {
            findings.append(Finding(kind: .unfinished, title: "Not run yet:", text: sentence(missing)))
        }

        guard var first = findings.first else { return nil }
        for other in findings.dropFirst() { first.text += " " + other.plain }
        return first
    }

    /// The position of the suite that the chart, the categories and the videos are about.
    private var featured: Int {
        let leading = ranked.first { $0.kind == .category } ?? ranked.first { $0.metric != nil }
        let suites = table.suites
        return leading.flatMap { finding in suites.firstIndex { $0.name == finding.suite } }
            ?? suites.indices.filter { suites[$0].status != .outdated }.max {
                suites[$0].variants.count < suites[$1].variants.count
            } ?? 0
    }

    private var featuredFindings: [Finding] { ranked.filter { $0.suite == table.suites[featured].name } }

    private func leadingColumn(of suite: Int) -> CategoryResults.Column? {
        let metrics = ranked.filter { $0.suite == table.suites[suite].name }.compactMap(\.metric)
        return categories[suite].leadingColumn(
            preferring: metrics.first(where: table.suites[suite].context.videoMetrics.contains))
    }

    /// nil on the page of a single suite.
    var featuredSuite: String? { table.suites[featured].name }

    var chart: Chart? { table.suites[featured].chart(for: featuredFindings) }

    package var sideBySide: SideBySide? { table.suites[featured].sideBySide(by: leadingColumn(of: featured)) }

    /// An animated picture of videos.
    struct Animation {
        var path: String
        var videos: SideBySide
    }

    func document(chart: Chart?, animation: Animation?, links: Links) -> Document {
        var blocks: [Block] = [.heading(1, title), .paragraph(Self.introduction(table.suites))]
        if !findings.isEmpty { blocks.append(.list(findings.map(\.spans))) }
        blocks.append(tableBlock(details: links.details))
        blocks += totals
        if let chart { blocks.append(.figure(path: chart.path, alternative: chart.description, caption: [])) }
        blocks += categoryBlocks(links)
        if let animation {
            blocks += [
                .heading(2, heading("Videos", of: featured)),
                .figure(
                    path: animation.path,
                    alternative: "Videos side by side: " + animation.videos.columns.joined(separator: "; "),
                    caption: [.text(animation.videos.caption)]),
            ]
        }
        return Document(
            blocks + SetUp(table.suites, design: design, missing: missing, command: command).blocks(links))
    }

    func markdown(chart: Chart?, animation: Animation?, links: Links) -> String {
        MarkdownRenderer(splitsTables: false).render(
            document(chart: chart, animation: animation, links: links))
    }

    /// The total scores of VBench's leaderboards, for the variants of the main table.
    private var totals: [Block] {
        let sentences = table.suites.flatMap { suite -> [[Span]] in
            let report = suite.context.report
            var totals = report.shownTotals.map {
                Total(name: "VBench-I2V", system: $0.system, value: $0.total?.value)
            }
            totals += report.vbenchScores.map {
                Total(name: $0.mode.title, system: $0.system, value: $0.total?.value)
            }
            let shown = totals.filter { suite.variants.contains($0.system) && $0.value != nil }
            return shown.grouped(by: \.name).map { alike in
                let values = alike.map {
                    (suite.variants.count > 1 ? suite.labels[$0.system] + " " : "")
                        + NumberFormat.fixed($0.value, decimals: 2, scale: 100)
                }
                let place = suite.name.map { " (\($0))" } ?? ""
                let gap = report.lacksVBenchVideos ? ", from fewer videos than VBench expects" : ""
                return [
                    .strong("\(alike[0].name) total\(place):"),
                    .text(" \(values.joined(separator: "; "))\(gap). "),
                ]
            }
        }
        guard !sentences.isEmpty else { return [] }
        return [
            .paragraph(
                sentences.flatMap(\.self) + ["The details say whether it compares with the leaderboard."])
        ]
    }

    private struct Total {
        var name: String
        var system: String
        var value: Double?
    }

    private func heading(_ text: String, of suite: Int) -> String {
        text + (table.suites[suite].name.map { " (\(Phrase.abridged($0)))" } ?? "")
    }

    /// Of the featured suite, or else of the one with the most metrics of single videos.
    private func categoryBlocks(_ links: Links) -> [Block] {
        let counts = table.suites.map(\.context.videoMetrics.count)
        for index in [featured] + counts.indices.sorted(by: { counts[$0] > counts[$1] }) {
            guard let leading = leadingColumn(of: index) else { continue }
            let blocks = categories[index].blocks(
                led: leading, details: links.categories(table.suites[index].name))
            if !blocks.isEmpty { return [.heading(2, heading("By category", of: index))] + blocks }
        }
        return []
    }

    /// N, and a warning about demo or random weights.
    private static func introduction(_ suites: [PageSuite]) -> [Span] {
        let counts = suites.map(\.content.suite.samples).sorted()
        let samples = [counts[0], counts[counts.count - 1]].uniqued().map(String.init).joined(
            separator: " to ")
        let size =
            suites.count == 1
            ? suites[0].context.countPhraseInFull : "\(suites.count) test sets of N = \(samples) samples"
        let used = suites.flatMap(\.content.usedWeights)
        let kinds = Provenance.warnings.filter(used.contains)
        guard !kinds.isEmpty else { return [.text(size + ".")] }
        let start = Set(used.compactMap(\.self)).count > kinds.count ? "Partly made" : "Made"
        let meaning =
            kinds == [.synthetic] ? "such numbers are meaningless." : "do not compare with published numbers."
        return [
            .text(size + ". "), .strong("\(start) with \(Phrase.list(kinds.map(\.words))):"),
            .text(" " + meaning),
        ]
    }
}

extension PageSuite {
    var status: SuiteStatus? { content.provenance.suiteStatus }
}

extension [PageSuite] {
    /// Without the outdated suites, unless all are. Their findings and settings are those of another experiment.
    var upToDate: [PageSuite] {
        let others = filter { $0.status != .outdated }
        return others.isEmpty ? self : others
    }
}
