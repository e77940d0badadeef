import Analysis

/// The first page of a report, for one test set or all test sets of a sweep.
///
/// The kind of experiment decides its outline, and the tests decide only its words. After any problem that invalidates the numbers:
///
/// - A reproduction of the paper has the paper's tables.
/// - An ablation has a line for each component, the table and the effects.
/// - Several models or settings have a line for each factor, the table and a chart.
/// - One model has the table.
///
/// Typical videos come before the chart. The categories and the set-up follow.
///
/// A *finding* is one line of the page, such as “Removing FrameInit worsens FVD”. A *claim* is the record of a test or fact
/// behind a finding or a mark, for `report.json`. A *caveat* limits what the numbers mean. A *stand-in* is a small, demo or
/// random model in place of the real one.
package struct FirstPage {
    /// Where the page's links lead.
    struct Links {
        /// The details of the page itself.
        var details: String
        /// A section of the details, by the name of a test set and its anchor. nil is the report's own test set.
        var section: (String?, String) -> String
        /// The report of a test set, by its name.
        var testSet: (String) -> String = { $0 }
        /// Links to further files.
        var files: [Span] = []
        /// A table with published values, by the names of its test set and of the table.
        var publishedTable: (String?, String) -> String = { "tables/\($1).md" }
        /// Whether `table-N.md` are in the page's folder.
        var hasPaperTables = false
        /// Whether the page is read without its results folder.
        var isStandalone = false

        static let detailsAnchor = "#details"
        static let categoriesAnchor = "#by-category"

        /// Returns the links to the files in the same folder as `report.md`.
        static func markdown(_ formats: Set<ReportFormat>) -> Links {
            let details = MarkdownRenderer.detailsFileName
            let files: [Span?] = [
                formats.contains(.html) ? .reference("Play all videos", to: "report.html") : nil,
                .reference("Tables", to: "tables/"),
                formats.contains(.csv) ? .reference("All scores", to: "scores.csv") : nil,
            ]
            return Links(
                details: details, section: { details + $1 },
                files: files.compactMap(\.self))
        }
    }

    /// The main table of all test sets together, as the terminal and `--table main` print it.
    package let table: MainTable
    /// The findings, in the order of the outline.
    package let findings: [Finding]
    /// The comparison with the paper, or nil unless the plan fills tables of the paper.
    package let reproduction: PaperReproduction?
    /// The page's tables: one for each group of test sets with the same metrics and variants, unless the paper's tables show
    /// them.
    let tables: [MainTable]
    /// The test sets, in the order of the plan.
    let testSets: [PageTestSet]
    /// The results by category, for the test sets of `tables` that are not outdated.
    let categories: [CategoryResults]
    let title: String
    let design: Design
    /// Test sets that have not been run yet.
    let missing: [String]
    let command: String?

    package init(_ report: Report) { self.init(ReportContext(report)) }

    init(_ context: ReportContext) {
        let source = MainTable.Source(context: context)
        let reproduction = context.content.paperTable.flatMap {
            PaperReproduction([.init(table: $0, source: source)])
        }
        self.init(title: context.title, [source], design: context.design, reproduction: reproduction)
    }

    /// - Parameters:
    ///   - sources: at least one.
    ///   - names: the names of the test sets in a sweep, without status labels.
    init(
        title: String, _ sources: [MainTable.Source], design: Design, names: [String] = [],
        missing: [String] = [], command: String? = nil, reproduction: PaperReproduction? = nil
    ) {
        self.command = command
        self.title = reproduction == nil ? title : PaperReproduction.title
        self.design = design
        self.missing = missing
        self.reproduction = reproduction
        table = MainTable(sources, design: design)

        // Test sets share a table if they have the same metrics and variants. Those that the paper's tables show get none.
        func isOfPaper(_ context: ReportContext) -> Bool { reproduction?.covers(context) == true }
        let groups = sources.grouped { source -> [AnyHashable] in
            let context = source.context
            return [
                Set(context.pageMetrics.map(\.id)), Set(context.content.variants.map(\.id)),
                isOfPaper(context),
            ]
        }
        let all = groups.count == 1 ? [table] : groups.map { MainTable($0, design: $0[0].context.design) }
        tables = all.filter { !isOfPaper($0.testSets[0].context) }
        testSets = sources.compactMap { source in all.flatMap(\.testSets).first { $0.name == source.name } }
        let testSetsInPaperTables = sources.filter { isOfPaper($0.context) }.map(\.name)
        categories = testSets.upToDate.filter { !testSetsInPaperTables.contains($0.name) }.map(
            CategoryResults.init)

        var lines = Self.findings(of: testSets, inPaperTables: testSetsInPaperTables)
        lines += categories.compactMap { $0.finding?.placed(in: $0.testSet.name) }
        let overall = [
            Self.status(of: testSets, names: names, missing: missing), reproduction?.finding,
        ]
        .compactMap(\.self)
        findings = Finding.outline(overall + lines, factors: design.factors)
    }

    /// The findings of all test sets, merged, after the finding about motion if there is one.
    ///
    /// - Parameter inPaperTables: the names of the test sets that the paper's tables show.
    private static func findings(of testSets: [PageTestSet], inPaperTables: [String?]) -> [Finding] {
        var lines: [Finding] = []
        for testSet in testSets {
            // An outdated test set contributes only its problems. So does one in the paper's tables in which nothing was tested,
            // because that table already says why.
            let hasAnswers =
                testSets.upToDate.contains { $0.name == testSet.name }
                && (!inPaperTables.contains(testSet.name) || testSet.hasTests)
            lines += (hasAnswers ? testSet.findings : testSet.problems).map { $0.placed(in: testSet.name) }
        }
        let motion = testSets.upToDate.motion(beside: lines)
        lines = Finding.merged(lines)
        if let motion { lines.insert(motion, at: 0) }
        return lines
    }

    /// The main effects of each factorial ablation.
    package var mainEffects: [MainEffects] { testSets.upToDate.compactMap(MainEffects.init) }

    /// Whether the page has a caveat among its first lines, or in the title of a metric.
    static func isStatedElsewhere(_ caveat: Caveat) -> Bool {
        // The number of samples leads the page.
        if case .found(.subset) = caveat.kind { return true }
        return caveat.invalidates || caveat.isAboutStandIn || caveat.kind == .noise
    }

    /// The claims of the findings, followed by those that only the tables and the set-up show.
    package var claims: [Claim] {
        var all: [Claim] = []
        for (number, finding) in zip(1..., findings) {
            for var claim in finding.claims {
                claim.finding = number
                all.append(claim)
            }
        }
        let stated = Set(findings.flatMap(\.claims))
        let marked = tables.flatMap(\.claims) + mainEffects.flatMap(\.claims) + categories.flatMap(\.claims)
        return all + marked.uniqued().filter { !stated.contains($0) } + testSets.flatMap(\.facts)
    }

    /// The main table on its own, as Markdown, with N and the label of the weights.
    package var tableText: String { MarkdownRenderer().render(tableDocument) }

    var tableDocument: Document {
        var standalone = table.standalone
        standalone.add(notes: table.motionNotes)
        var document = Document([
            table.measures.isEmpty ? Self.noValues : .table(standalone),
            .paragraph(Self.introduction(table.testSets)),
        ])
        document.source = Self.introduction(table.testSets)
        // The rows of several test sets have their statuses.
        let status = table.testSets.count == 1 ? table.testSets[0].status : nil
        return document.marked(status)
    }

    static let noValues = Block.paragraph(["No metric has a value; the details give the reasons."])

    /// The name of the main table in `--table`.
    package static let tableName = "main"

    /// Says which test sets are not current. It always leads the page.
    private static func status(of testSets: [PageTestSet], names: [String], missing: [String]) -> Finding? {
        func sentence(_ names: [String]) -> String {
            Phrase.list(names, atMost: 2, of: "test set") + "."
        }

        var findings: [Finding] = []
        for status in [TestSetStatus.outdated, .unfinished] {
            // A test set with pending videos has a finding of its own, which counts them.
            let indicesWithStatus = testSets.indices.filter {
                testSets[$0].status == status && (status == .outdated || testSets[$0].pendingVideos == 0)
            }
            guard !indicesWithStatus.isEmpty, let caution = status.caution else { continue }
            let text =
                names.isEmpty
                ? caution : sentence(indicesWithStatus.map { names[$0] }) + " " + caution.withCapital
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

    /// The first paragraph of the page: N, and what stands in for published models and networks.
    static func opening(_ testSets: [PageTestSet]) -> [Span] {
        // The closure says which caveats to leave out. Those about stand-ins remain, except for the demo model, which the
        // warning about demo weights covers.
        let caveats = testSets.caveats { !$0.isAboutStandIn || $0.kind == .found(.standIn(.demo)) }
        return introduction(testSets)
            + (caveats.isEmpty ? [] : [" ", .strong(caveats.joined(separator: " "))])
    }

    /// N, and a warning about demo or random weights.
    static func introduction(_ testSets: [PageTestSet]) -> [Span] {
        let counts = testSets.map(\.content.testSet.samples).sorted()
        let samples = [counts[0], counts[counts.count - 1]].uniqued().map(String.init).joined(
            separator: " to ")
        let trial = testSets.map(\.content).trialPhrase.map { ", together \($0)" } ?? ""
        let size =
            testSets.count == 1
            ? testSets[0].context.countPhraseInFull
            : "\(testSets.count) test sets of N = \(samples) samples\(trial)"
        let used = testSets.flatMap(\.content.usedWeights)
        let kinds = Provenance.warnings.filter(used.contains)
        guard !kinds.isEmpty else { return [.text(size + ".")] }
        let names = kinds.map { $0 == .synthetic && kinds.count > 1 ? "random synthetic weights" : $0.words }
        let start = Set(used.compactMap(\.self)).count > kinds.count ? "Partly made" : "Made"
        let meaning =
            kinds == [.synthetic] ? "such numbers are meaningless." : "do not compare with published numbers."
        return [
            .text(size + ". "), .strong("\(start) with \(Phrase.list(names.reversed())):"),
            .text(" " + meaning),
        ]
    }
}

extension PageTestSet {
    var status: TestSetStatus? { content.provenance.testSetStatus }

    /// The claims that only `report.json` lists: metrics without official weights, and metrics in which a still image beats
    /// every variant.
    fileprivate var facts: [Claim] {
        // A custom metric has no official weights to differ from.
        let unofficial = metrics.filter { ($0.weights ?? .official) != .official && !$0.isExternal }
        let control = content.variants.first { $0.isControl == true }
        // The control is the still image. Means against different cuts of the reference videos cannot be compared.
        let wonByControl = metrics.filter { metric in
            guard let control, let controlMean = mean(control.id, metric), metric.measuresQuality,
                !context.report.isNoise(metric),
                context.aggregates.cuts(of: competitorIDs + [control.id], in: metric.id).count < 2
            else { return false }
            let means = competitorIDs.compactMap { mean($0, metric) }
            return !means.isEmpty && means.allSatisfy { metric.sign * controlMean > metric.sign * $0 }
        }
        let metricsByKind: KeyValuePairs<Claim.Kind, [MetricInfo]> = [
            .weights: unofficial, .control: wonByControl,
        ]
        return metricsByKind.filter { !$1.isEmpty }.map {
            Claim(kind: $0, metrics: $1.map(\.id), variants: competitorIDs)
        }
    }
}

extension [PageTestSet] {
    /// The test sets that are not outdated, or all if every one is. An outdated one has the findings and settings of another
    /// experiment.
    var upToDate: [PageTestSet] {
        let others = filter { $0.status != .outdated }
        return others.isEmpty ? self : others
    }
}
