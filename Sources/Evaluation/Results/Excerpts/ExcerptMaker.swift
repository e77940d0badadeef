import Analysis
import Planning
import Reports
import StoredWork

/// Makes single tables and figures from the results of some test sets. `report` and the `paper` of a plan use it.
///
/// Such a table or figure is called an excerpt. `NameCatalog` first resolves the names in the request. The reports are then
/// limited to the chosen test sets, variants and categories, and the excerpt is rendered in each requested format.
package struct ExcerptMaker {
    /// The results of one test set, under the name that requests use for it.
    package struct TestSet {
        package var name: String
        package var report: Report
        /// Loads the runs. Only the figure of frames calls it, because it reads the videos.
        package var runs: () throws -> JoinedReport

        package init(_ name: String, _ report: Report, runs: @escaping () throws -> JoinedReport) {
            self.name = name
            self.report = report
            self.runs = runs
        }

        /// The name that captions use: the title of a built-in test set, or else the name.
        fileprivate var title: String {
            let testSet = report.content.testSet
            // Folders of videos get these names if the user gives none.
            if testSet.id == "videos", ["videos", "scores"].contains(name) { return "the scored videos" }
            return name == testSet.id ? testSet.title : name
        }
    }

    /// If true, a table or chart that the plan allows but that has no values is written empty, instead of causing an error.
    package var allowsEmpty = false
    private let testSets: [TestSet]
    private let catalog: NameCatalog

    package init(_ testSets: [TestSet]) {
        self.testSets = testSets
        catalog = NameCatalog(testSets.map { NameCatalog.TestSet($0.name, $0.report) })
    }

    /// Returns the reports with the selection and the style of a request applied.
    package func reports(for request: ExcerptRequest) throws -> [Report] {
        let choice = try catalog.resolve(request)
        return try chosen(choice, request).map { testSet in
            var selection = choice.selection
            selection.names.testSet = choice.newTestSetNames[testSet.name]
            return testSet.report.showing(selection)
        }
    }

    /// Returns the files of a table that the caller has built from `reports(for:)`.
    package func files(of table: TableExcerpt, for request: ExcerptRequest) throws -> [ExcerptFiles] {
        var request = request
        request.options.latex = try catalog.resolve(request).latex
        return try request.files(of: table)
    }

    /// Makes the requested table or figure, and returns one entry for each format of the request.
    ///
    /// - Throws: `RunnerError` for a name that the results do not have, and for a video that cannot be read.
    package func files(for request: ExcerptRequest) throws -> [ExcerptFiles] {
        let choice = try catalog.resolve(request)
        var request = request
        request.options.latex = choice.latex
        var files = try files(for: request, choice)
        files[0].warnings += choice.warnings
        return files
    }

    private func files(for request: ExcerptRequest, _ choice: NameCatalog.Choice) throws -> [ExcerptFiles] {
        let chosen = try chosen(choice, request)
        let named = chosen.map { testSet in
            var named = SelectedResults.TestSet(
                testSet.title, newName: choice.newTestSetNames[testSet.name], testSet.report)
            named.quoted = choice.quoted[testSet.name] ?? []
            return named
        }
        guard !named.isEmpty else {
            throw RunnerError.option(
                "variants", expected: "variants of \(choice.testSets.joined(separator: ", "))",
                found: request.variants.joined(separator: ", "), advice: "They belong to other test sets.")
        }
        let results = SelectedResults(named, selection: choice.selection)
        if request.kind == .table { return try request.files(of: table(request, in: results)) }

        guard chosen.count == 1 else { throw NameCatalog.needsOneTestSet(among: chosen.map(\.name)) }
        guard request.showsFrames else { return try self.files(ofChart: request, in: results) }
        let pictures = FramePictures(try chosen[0].runs())
        var files = try request.files(of: pictures.figure(for: request, results))
        files[0].warnings += pictures.warnings.uniqued()
        return files
    }

    /// Returns the chosen test sets that have a selected variant, limited to the chosen categories and in the request's style.
    private func chosen(_ choice: NameCatalog.Choice, _ request: ExcerptRequest) throws -> [TestSet] {
        try choice.testSets.flatMap { name in testSets.filter { $0.name == name } }.compactMap { testSet in
            let variants = testSet.report.content.variants
            guard variants.contains(where: { choice.selection.shows($0.id) }) else {
                return nil
            }
            var styled = testSet
            if let categories = choice.categories {
                styled.report = try testSet.report.limited(toCategories: categories)
            }
            styled.report.style = request.style
            styled.report.bold = request.bold
            return styled
        }
    }

    private func mayBeEmpty(_ request: ExcerptRequest) -> Bool {
        allowsEmpty && (try? catalog.check(request)) != nil
    }

    /// Builds the requested table, or throws an error that says what the table would need.
    private func table(_ request: ExcerptRequest, in results: SelectedResults) throws -> TableExcerpt {
        let name = catalog.subject(of: request)
        if let table = results.table(named: name) { return table }
        // Means are missing only after a failure, which must not replace a paper's numbers.
        if mayBeEmpty(request), !ExcerptRegistry.tablesOfMeans.contains(name) { return .empty(named: name) }
        let outline = ResultOutline(variants: [], metrics: [], categories: nil)
        let family = name.hasPrefix("categories-") ? "categories" : name
        let known = results.tableNames.filter { $0 != name }
        guard let entry = ExcerptRegistry(outline).tables.first(where: { $0.names.contains(family) }) else {
            throw RunnerError.unknownName(kind: "table", name, known)
        }
        var advice = entry.need.map { ["It needs \($0.rawValue)."] } ?? []
        if name == "undecided" { advice = ["It needs an undecided comparison."] }
        if name == "ablation" {
            advice.append("Unless they differ in a component, it needs the plain style.")
        }
        if ExcerptRegistry.tablesOfMeans.contains(name), name != "ablation" {
            advice.append("It needs a metric that has a value.")
        }
        if request.isNarrowed { advice.append("The selection may leave it empty.") }
        advice.append("The tables are: \(known.joined(separator: ", ")).")
        throw RunnerError.option(
            "table", expected: "a table of these results", found: name, advice: advice.joined(separator: " "))
    }

    /// Returns the files of the requested chart. The beginning of a name is enough if only one chart has it, such as
    /// `categories` with one metric.
    private func files(ofChart request: ExcerptRequest, in results: SelectedResults) throws -> [ExcerptFiles]
    {
        let name = request.subject == "first-page" ? "main" : catalog.subject(of: request)
        let charts = results.charts
        if let exact = charts.first(where: { $0.name == name }) { return try request.files(of: exact.figure) }
        let matches = charts.filter { $0.name.hasPrefix(name + "-") }
        if matches.count == 1 { return try request.files(of: matches[0].figure) }
        guard matches.isEmpty else { throw NameCatalog.needsOneChart(among: matches.map(\.name)) }
        guard mayBeEmpty(request) else {
            let kind = request.isNarrowed ? "figure of this selection" : "figure"
            throw RunnerError.unknownName(kind: kind, name, [FrameFigure.name] + charts.map(\.name))
        }
        var files = try request.files(of: ChartFigure.empty(named: name))
        files[0].warnings.append("it is empty, because these results have no values for it")
        return files
    }
}

extension ExcerptRequest {
    fileprivate var isNarrowed: Bool { !variants.isEmpty || !metrics.isEmpty || !categories.isEmpty }

    package func files(of excerpt: some Excerpt) throws -> [ExcerptFiles] {
        let standard: OutputFormat = kind == .table ? .markdown : .latex
        return try (formats.isEmpty ? [standard] : formats).map { try excerpt.files(in: $0, options) }
    }
}

extension StoredRun {
    package var testSetName: String { plan.testSetName }
}
