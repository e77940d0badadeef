import Analysis

/// The reports of some test sets under one selection. Single tables and figures are taken from them.
///
/// A selection is the user's choice of variants, metrics and names. The plain style prints a table as a paper would.
package struct SelectedResults {
    package struct TestSet {
        /// The name that a caption prints.
        package var name: String
        /// The name that the user has chosen instead.
        package var newName: String?
        package var report: Report
        /// The rows quoted from papers. All test sets have the same rows, each with its own values.
        package var quoted: [QuotedRow] = []

        package init(_ name: String, newName: String? = nil, _ report: Report) {
            self.name = name
            self.newName = newName
            self.report = report
        }
    }

    /// One test set after the selection has been applied.
    struct Part {
        var name: String
        var context: ReportContext
        var quoted: [QuotedRow]
    }

    /// The test sets. There is at least one.
    let parts: [Part]
    /// The variants of all test sets before the selection of variants, and what they differ in.
    let allVariants: [Variant]
    let wholeDesign: Design
    let selection: Selection
    private let testSets: [TestSet]

    /// - Parameter testSets: at least one, each with some of the selected variants.
    package init(_ testSets: [TestSet], selection: Selection) {
        parts = testSets.map { testSet in
            var testSetSelection = selection
            testSetSelection.names.testSet = testSet.newName
            return Part(
                name: testSet.newName ?? testSet.name,
                context: ReportContext(testSet.report.showing(testSetSelection)),
                quoted: testSet.quoted)
        }
        self.selection = selection
        self.testSets = testSets
        allVariants = parts.flatMap(\.context.withAllVariants.content.variants).uniqued(by: \.id)
        wholeDesign = Design(testSets.flatMap(\.report.content.variants).uniqued(by: \.id)).showing(
            selection.withAllVariants
        ).withShownNames(of: allVariants)
    }

    private var style: TableStyle { parts[0].context.report.style }

    var sources: [MainTable.Source] {
        parts.map {
            MainTable.Source(
                name: parts.count > 1 ? $0.context.withStatus($0.name) : nil, context: $0.context)
        }
    }

    /// The design of the selected variants. Renamed models keep their new names.
    var design: Design {
        var order = Selection(variants: selection.variants)
        order.names.factors = selection.names.factors
        return wholeDesign.showing(order)
    }
}

// MARK: - Tables

extension SelectedResults {
    package var tableNames: [String] {
        let details = parts.flatMap { DetailsPage(context: $0.context).namedTables.tablesByName.map(\.name) }
        return details.uniqued() + [FirstPage.tableName]
    }

    /// A table by its name in `tableNames`; nil if no test set has it.
    package func table(named name: String) -> TableExcerpt? {
        // Scripts have no components, so their ablations are variants with other names or flags.
        let isAlwaysThere =
            ["main", "summary"].contains(name)
            || name == "ablation" && allVariants.count(where: \.competes) > 1
        func isAvailableTableOfMeans() -> Bool {
            ExcerptRegistry.tablesOfMeans.contains(name)
                && parts.contains { document(ofTable: name, in: $0) != nil }
        }
        if style.isPlain, isAlwaysThere || isAvailableTableOfMeans() {
            return PlainResultsTable(name == "ablation" ? withoutRivals : self, name: name).excerpt
        }
        if name == FirstPage.tableName {
            let page = FirstPage(title: "", sources, design: design, names: parts.map(\.name))
            return TableExcerpt([.init(page.tableDocument)])
        }
        let documents = parts.map { document(ofTable: name, in: $0) }
        let tableParts = zip(parts, documents).compactMap { part, document in
            document.map { TableExcerpt.Part($0, testSet: parts.count > 1 ? part.name : nil) }
        }
        var excerpt = TableExcerpt(tableParts)
        excerpt.warnings = zip(parts, documents).filter { _, document in document == nil }.map { part, _ in
            "\(part.name) has no such table"
        }
        return tableParts.isEmpty ? nil : excerpt
    }

    /// Only the ablated model beside the real clips and controls, unless the user has chosen the rows.
    private var withoutRivals: SelectedResults {
        let modelVariantIDs = wholeDesign.variants.map(\.id).filter(wholeDesign.isInAblation)
        guard selection.variants == nil, modelVariantIDs.count < wholeDesign.variants.count else {
            return self
        }
        var narrowed = selection
        narrowed.variants = allVariants.filter { modelVariantIDs.contains($0.id) || !$0.competes }.map(\.id)
        let ablated = testSets.filter { testSet in
            testSet.report.content.variants.contains { modelVariantIDs.contains($0.id) }
        }
        return SelectedResults(ablated, selection: narrowed)
    }

    private func document(ofTable name: String, in part: Part) -> Document? {
        let context = part.context
        if style.isPlain,
            let table = CategorySection(context: context).plainTable(named: name, testSet: part.name)
        {
            return Document([.table(Self.completed(table, of: [part]))])
        }
        let outline = ResultOutline(variants: allVariants, metrics: context.content.metrics, categories: nil)
        let entry = ExcerptRegistry(outline).tables.first { $0.names.contains(name) }
        guard let blocks = entry?.build?(context) else { return nil }
        var document = context.completed(Document(blocks)).tablesByName.first { $0.name == name }?.document
        document?.changeTables { $0.isPlain = style.isPlain }
        return document
    }
}

// MARK: - Charts

extension SelectedResults {
    /// The charts of the first test set, by the names of their files. That of the first page is `main`.
    package var charts: [(name: String, figure: ChartFigure)] {
        let part = parts[0]
        let all = part.context.charts.inDetails + part.context.chartsOnRequest
        let named = all.map { chart in
            (FileSlug.text(String(chart.path.dropFirst("assets/".count).dropLast(".svg".count))), chart)
        }
        // The page of a single model may have no chart.
        let main = (FirstPage(part.context).chart ?? all.first).map { [("main", $0)] } ?? []
        return (main + named).map {
            ($0, figure(of: $1.drawing, named: $0))
        }
    }

    /// Gives a chart a caption that describes the variants it shows, and names those it omits.
    private func figure(of drawing: any Drawing, named name: String) -> ChartFigure {
        var part = parts[0]
        let variants = part.context.content.variants
        let omitted = variants.filter { drawing.variants?.contains($0.id) == false }
        if !omitted.isEmpty {
            var drawn = part.context.report.selection
            drawn.variants = variants.filter { !omitted.contains($0) }.map(\.id)
            part.context = ReportContext(part.context.report.showing(drawn))
        }
        let missing = omitted.filter(\.competes).map(\.title)
        let omission = "Not shown: \(Phrase.list(missing, atMost: 3, of: part.context.noun))."
        // A chart of one metric has it in its name. Those called `grid` show motion, too.
        let metrics = part.context.content.metrics
        var chartMetrics = metrics.filter { name.hasSuffix("-" + FileSlug.text($0.id)) }
        if name.hasPrefix("grid-") { chartMetrics += metrics.filter(\.measuresMotion) }
        var scope = ResultScope(metrics: chartMetrics.isEmpty ? nil : chartMetrics.map(\.id))
        scope.pairs = drawing.contrasts.map { contrasts in
            Set(contrasts.flatMap { zip($0.variants, $0.baselines).map { Set([$0, $1]) } })
        }
        let facts =
            ["Data: \(part.name), \(part.context.sizePhrase)."] + part.context.unequalCounts
            + part.context.caveatSentences(scope, except: \.isProtocol)
            + (missing.isEmpty ? [] : [omission.withSingleFullStops])
        return ChartFigure(
            drawing, facts: facts, protocolNotes: part.context.caveatSentences(scope) { !$0.isProtocol })
    }
}
