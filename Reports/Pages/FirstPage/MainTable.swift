import Analysis
import Statistics

/// The table of a page: its main metrics and variants, with a verdict in each cell.
///
/// A measure is one metric of one test set. Each cell has the mean of a variant in a measure, and a `Mark` such as ▲ for the
/// verdict against the reference variant. To fit a page, the table keeps at most 20 measures and 16 variants, and tries several
/// `Layout`s until one is narrow enough. A level is a variant's value of a varied setting, such as `10` for `steps`.
///
/// A *key* (`labels.keys`) is a row or column that shows each variant's level in one setting. A variant *competes* unless it is
/// real videos or a control. A *selection* is the user's choice of variants, metrics and names, which overrides the limits above.
package struct MainTable {
    /// The report of one test set.
    struct Source {
        /// The name of the test set, or nil on the page of a single test set.
        var name: String?
        var context: ReportContext

        fileprivate func measures(_ metrics: [MetricInfo], at index: Int) -> [Measure] {
            metrics.map { Measure(source: index, testSet: name, metric: $0) }
        }
    }

    /// One metric of one test set.
    package struct Measure: Hashable {
        /// The index of its test set in `testSets`.
        var source: Int
        package var testSet: String?
        package var metric: MetricInfo
    }

    enum Layout {
        /// A row for each metric, under the names of the variants.
        case named
        /// A row for each metric, under the levels of the variants, which are narrower than their names.
        case levels
        /// A row for each variant.
        case variantRows
    }

    let testSets: [PageTestSet]
    /// The test sets including the variants that a selection hides. The marks come from these.
    let markedTestSets: [PageTestSet]
    package let measures: [Measure]
    package let variants: [Variant]
    package let labels: VariantLabels
    let layout: Layout
    /// The number of variants in the reports, including those that the table has no room for.
    let variantCount: Int
    private let hasOneVariant: Bool
    /// The measures in which no comparison was tested. They are cached, because every cell asks, and the answer needs all
    /// variants.
    private var untestedMeasures: Set<Measure> = []
    /// The sentences that stand above the table, and that its legend does not repeat.
    var statedTexts: Set<String> = []
    /// False below a heading that names its only test set.
    private var namesTestSets = true

    /// The width of a Markdown page on GitHub, in the pixels of `Table.narrowestWidth`, which overestimates most fonts.
    static let width = 890.0
    static let equivalence = "no practical difference"
    private static let mostMeasures = 20
    private static let mostVariants = 16
    /// The least number of variants that are shown if there are more than `mostVariants`.
    private static let selectedVariants = 8

    private init(
        _ sources: [Source], _ measures: [Measure], _ variants: [Variant], _ labels: VariantLabels,
        _ layout: Layout, comparing isCompared: (Variant) -> Bool = { _ in true }
    ) {
        self.measures = measures
        self.variants = variants
        self.labels = labels
        self.layout = layout
        testSets = sources.enumerated().map { index, source in
            PageTestSet(
                source.name, source.context, metrics: measures.filter { $0.source == index }.map(\.metric),
                shownVariants: variants, labels: labels)
        }
        markedTestSets = testSets.map { testSet in
            let whole = testSet.context.withAllVariants
            let all = whole.content.variants.filter(isCompared)
            guard whole !== testSet.context || all.count < whole.content.variants.count else {
                return testSet
            }
            return PageTestSet(
                testSet.name, whole, metrics: testSet.metrics, shownVariants: all,
                labels: VariantLabels(whole.content.variants, whole.design))
        }
        variantCount = Set(sources.flatMap { $0.context.content.variants.map(\.id) }).count
        hasOneVariant = variants.count(where: \.competes) == 1
        untestedMeasures = Set(
            measures.filter { measure in Set(variants.compactMap { mark(measure, $0) }) == [.untested] })
    }

    /// Creates the table with every metric and variant, however wide it gets.
    package init(whole report: Report) { self.init(whole: ReportContext(report)) }

    init(whole context: ReportContext, comparing isCompared: (Variant) -> Bool = { _ in true }) {
        self.init(whole: [Source(context: context)], design: context.design, comparing: isCompared)
    }

    /// - Parameter isCompared: whether the marks may refer to a variant.
    init(whole sources: [Source], design: Design, comparing isCompared: (Variant) -> Bool = { _ in true }) {
        let variants = Self.variants(of: sources)
        let measures = sources.enumerated().flatMap { index, source in
            source.measures(source.context.content.metrics, at: index)
        }
        self.init(sources, measures, variants, VariantLabels(variants, design), .named, comparing: isCompared)
    }

    private static func variants(of sources: [Source]) -> [Variant] {
        let all = sources.flatMap(\.context.content.variants).uniqued(by: \.id)
        return sources[0].context.report.selection.chosen(all, by: \.id)
    }

    /// Creates the table that fits a page, by choosing its metrics, variants and layout.
    ///
    /// - Parameter design: the design of the variants of all test sets.
    init(_ sources: [Source], design: Design) {
        let all = Self.variants(of: sources)
        let selection = sources[0].context.report.selection
        let comparesModels = sources.contains { Set($0.context.design.variants.map(\.model)).count > 1 }
        let labels = VariantLabels(all, design, comparesModels: comparesModels)
        let candidates = sources.enumerated().map { index, source in
            source.measures(source.context.pageMetrics, at: index)
        }
        let byPriority = Self.byPriority(candidates, sources)
        let count = selection.metrics == nil ? min(byPriority.count, Self.mostMeasures) : byPriority.count
        let measures = candidates.joined().filter(byPriority.prefix(count).contains)
        let variants = selection.variants == nil ? Self.chosen(among: all, for: measures, sources) : all

        let layouts = Self.layouts(for: variants, measureCount: count, labels, selection)

        // Take the first layout that fits. If none does, take the narrowest, which GitHub scrolls.
        var narrowest = MainTable(sources, measures, variants, labels, layouts[0])
        for layout in layouts.dropFirst() where !narrowest.fits {
            let other = MainTable(sources, measures, variants, labels, layout)
            if other.grid.narrowestWidth < narrowest.grid.narrowestWidth { narrowest = other }
        }
        self = narrowest
    }

    /// Returns the layouts to try, the preferred one first.
    private static func layouts(
        for variants: [Variant], measureCount: Int, _ labels: VariantLabels, _ selection: Selection
    ) -> [Layout] {
        var layouts: [Layout] =
            if selection.needsNames || !labels.keysIdentify(variants) {
                [.named]
            } else if labels.isAblation {
                // Names such as `w/o FrameInit` already say what the variants lack.
                [.named, .levels]
            } else {
                [.levels]
            }
        // A table reads better tall than wide, so a row for each variant is preferred if there are many, and else the last
        // resort.
        let hasManyVariants = variants.count > max(5, measureCount)
        layouts.insert(.variantRows, at: hasManyVariants ? 0 : layouts.count)
        return layouts
    }

    /// Orders the measures by their claim to a place in the table. The test sets take turns. Metrics in which variants differ
    /// go first, and so does dynamic degree, which tells whether consistency comes from standing still.
    private static func byPriority(_ candidates: [[Measure]], _ sources: [Source]) -> [Measure] {
        let differing = sources.map(\.context.differingMetrics)
        func inOrder(_ measures: [Measure]) -> [Measure] {
            let parts = Dictionary(grouping: measures) {
                let isDynamicDegree = $0.metric.measuresMotion && $0.metric.direction != .neither
                return differing[$0.source].contains($0.metric.id) || isDynamicDegree
            }
            return parts[true, default: []] + parts[false, default: []]
        }
        let queues = candidates.map(inOrder)
        let roundCount = queues.map(\.count).max() ?? 0
        return (0..<roundCount).flatMap { round in inOrder(queues.compactMap { $0.dropFirst(round).first }) }
    }

    /// Returns all variants if they fit. Otherwise it takes the essential ones, and fills up to `selectedVariants` by rank.
    private static func chosen(among all: [Variant], for measures: [Measure], _ sources: [Source])
        -> [Variant]
    {
        guard all.count > mostVariants else { return all }
        var essential: [String] = []
        var others: [String] = []
        for (index, source) in sources.enumerated() {
            let metrics = measures.filter { $0.source == index }.map(\.metric)
            essential += source.context.essentialVariants(for: metrics)
            others += source.context.variantsByRank
        }
        let count = min(mostVariants, max(selectedVariants, Set(essential).count))
        let ids = Set((essential + others).uniqued().prefix(count))
        return all.filter { ids.contains($0.id) }
    }

    private var fits: Bool { grid.narrowestWidth <= Self.width }
}

// MARK: - Cells

extension MainTable {
    /// The sign in a cell that gives the verdict on its variant against the reference.
    package enum Mark: String, CaseIterable {
        case better = "▲"
        case worse = "▼"
        case movesMore = "△"
        case movesLess = "▽"
        case different = "≠"
        case equivalent = "="
        case identical = "≡"
        case undecided = "?"
        case untested = "°"
        /// There is a verdict, but for other samples than those of the two means, which would contradict it.
        case otherSamples = "§"

        /// The mark as it follows a number, without a line break between them.
        var suffix: String { self == .untested ? rawValue : "\u{A0}" + rawValue }
    }

    /// Returns the mark of a cell. It is nil for the reference, for real videos and controls, and where there is nothing to
    /// compare with.
    package func mark(_ measure: Measure, _ variant: Variant) -> Mark? {
        let testSet = markedTestSets[measure.source]
        let metric = measure.metric
        guard testSet.competitorIDs.count > 1, testSet.hasVariant(variant.id),
            testSet.mean(variant.id, metric) != nil
        else { return nil }
        guard let change = testSet.change(to: variant.id, in: metric) else {
            return testSet.reference == .best && !testSet.hasBest(in: metric) ? .untested : nil
        }
        guard let claim = testSet.claim(change, metric) else {
            return testSet.test(change, metric)?.isTested == true ? .undecided : .untested
        }
        guard !testSet.meansContradictVerdict(on: change, in: metric) else { return .otherSamples }
        return switch claim.kind {
        case .identical: .identical
        case .equivalent: .equivalent
        case .better: claim.variants == [variant.id] ? .better : .worse
        case .higher where metric.measuresMotion: claim.variants == [variant.id] ? .movesMore : .movesLess
        default: .different
        }
    }

    /// The claims behind the marks.
    var claims: [Claim] {
        measures.flatMap { measure in
            let testSet = testSets[measure.source]
            let changes = testSet.competitorIDs.compactMap { testSet.change(to: $0, in: measure.metric) }
            return changes.compactMap { testSet.claim($0, measure.metric) }
        }
    }

    /// False for a distribution metric.
    package func hasVideoScores(_ measure: Measure) -> Bool {
        context(of: measure).videoMetrics.contains(measure.metric)
    }

    /// Whether the values of a measure are mostly noise.
    package func isNoise(_ measure: Measure) -> Bool { report(of: measure).isNoise(measure.metric) }

    /// Whether no comparison of a measure was tested. The mark is then at its title instead of its cells.
    package func isUntested(_ measure: Measure) -> Bool { untestedMeasures.contains(measure) }

    package func result(_ measure: Measure, _ variant: Variant, category: String? = nil) -> ResultCell? {
        context(of: measure).grid[variant.id, measure.metric, category]
    }

    func context(of measure: Measure) -> ReportContext { testSets[measure.source].context }

    package func report(of measure: Measure) -> Report { context(of: measure).report }

    /// The mean, in bold if it is the best, and its mark.
    package func cell(_ measure: Measure, _ variant: Variant) -> Table.Cell {
        let testSet = testSets[measure.source]
        // A test set that does not run this variant gets an empty cell, not the dash of a missing value.
        guard let variantOfTestSet = testSet.context.variantsByID[variant.id] else { return Table.Cell("") }
        var cell = testSet.context.cell(measure.metric, variantOfTestSet)
        // The marks say more than italics would.
        if cell.emphasis == .second { cell.emphasis = .none }
        cell.remarks.saturation = nil
        cell.remarks.isUntested = false
        if hasOneVariant {
            cell.remarks.margin = testSet.context.margin(measure.metric, variantOfTestSet)
        }
        // The number of videos is not repeated in the cell if it is the one that the top of the page states.
        if variants.count == 1, testSets.count == 1,
            cell.remarks.count == testSet.context.videoCounts[variantOfTestSet.id]
        {
            cell.remarks.count = nil
        }
        if !isUntested(measure) { cell.remarks.other = mark(measure, variant)?.suffix ?? "" }
        return cell
    }

    private func title(of measure: Measure) -> String {
        let metric = measure.metric
        let name = layout == .variantRows ? metric.shortTitle : metric.title
        let unit = metric.unit == "1" ? "" : " (\(metric.unit))"
        let testSet = measure.testSet.map { $0 + ": " } ?? ""
        return (namesTestSets ? testSet : "") + name + unit + metric.direction.arrow
            + (isUntested(measure) ? " °" : "")
            + (isNoise(measure) ? " (biased at this N)" : "")
    }

    package func heading(of variant: Variant) -> String { labels[variant.id] }

    /// `w/o FrameInit`, `also w/o T.Cond`; nil unless each variant removes one more component.
    package var headingsOfChain: [String]? {
        guard testSets.count == 1, let testSet = testSets.first, testSet.reference == .previous else {
            return nil
        }
        return variants.map { variant in
            guard let index = testSet.competitorIDs.firstIndex(of: variant.id), index > 0,
                let component = testSet.design.step(from: testSet.competitorIDs[index - 1], to: variant.id)?
                    .component
            else { return heading(of: variant) }
            return "\(index > 1 ? "also " : "")w/o \(component)"
        }
    }

    /// A shorter table for runs with the default metrics. It keeps the usual metrics, and of the others only those in which a
    /// variant is significantly better or worse. If the user has chosen the metrics, `addedDefaults` is empty and all are kept.
    package var withMainDefaults: MainTable {
        let main = measures.filter { measure in
            let content = context(of: measure).content
            let differs = variants.contains { [.better, .worse].contains(mark(measure, $0)) }
            return content.addedDefaults.isEmpty || MetricInfo.usualIDs.contains(measure.metric.id) || differs
        }
        guard !main.isEmpty, main != measures else { return self }
        var table = MainTable(
            testSets.map { Source(name: $0.name, context: $0.context) }, main, variants, labels, layout)
        table.statedTexts = statedTexts
        return table
    }

    /// Returns the levels of a variant, one for each key. A variant without levels has its name in place of the first.
    package func levels(of variant: Variant) -> [String] {
        let levels = labels.keys.map { $0.texts[variant.id] }
        guard levels.allSatisfy({ $0 == nil }) else { return levels.map { $0 ?? NumberFormat.missing } }
        return levels.indices.map { $0 == 0 ? labels[variant.id] : "" }
    }

    /// The table without its legend.
    private var grid: Table { layout == .variantRows ? gridWithVariantRows : gridWithMeasureRows }

    /// Each row starts with the variant's levels, or with its name where levels are not enough. Counts of events come last.
    private var gridWithVariantRows: Table {
        var table = Table("main", title: [], columns: [], rows: [])
        let keys = labels.keys
        let events = eventRows
        let needsNames = testSets[0].context.report.selection.needsNames
        let hasKeys = labels.keysIdentify(variants) && !labels.isAblation && !needsNames
        let titles = hasKeys ? keys.map(\.title) : [keys.isEmpty ? "Model" : "Variant"]
        table.columns =
            titles.map { Table.Column($0) } + Table.numbers(measures.map(title) + events.map(\.title))
        table.rows = variants.map { variant in
            (hasKeys ? levels(of: variant) : [labels[variant.id]]).map { Table.Cell($0) }
                + measures.map { cell($0, variant) }
                + events.map { Table.Cell($0.counts[variant.id] ?? "") }
        }
        return table
    }

    /// The rows are the keys, the measures, and the counts of events. In the layout `levels`, the first key serves as the header.
    private var gridWithMeasureRows: Table {
        var table = Table("main", title: [], columns: [], rows: [])
        let keys = labels.keys
        let events = eventRows
        let levelRows = keys.indices.map { index in
            [keys[index].title]
                + variants.map { layout == .levels ? levels(of: $0)[index] : keys[index].texts[$0.id] ?? "" }
        }
        let header =
            layout == .levels
            ? levelRows[0]
            : ["Metric"] + (variants.map(\.id) == [Variant.unnamed] ? ["Value"] : variants.map(heading))
        table.columns = Table.texts(header[0]) + Table.numbers(Array(header.dropFirst()))
        // The names of an ablation's variants say which components they lack.
        if layout == .levels || !labels.isAblation {
            table.rows = levelRows.dropFirst(layout == .levels ? 1 : 0).map { $0.map { Table.Cell($0) } }
        }
        table.groupStarts = [table.rows.count]
        table.rows += measures.map { measure in
            [Table.Cell(title(of: measure))] + variants.map { cell(measure, $0) }
        }
        table.rows += events.map { row in
            [Table.Cell(row.title)] + variants.map { Table.Cell(row.counts[$0.id] ?? "") }
        }
        return table
    }

    /// The table with its caveats, for use outside a report.
    var standalone: Table {
        // The closure returns true for the caveats to leave out.
        let caveats = caveats { caveat in
            switch caveat.kind {
            // The titles of the test sets and of the metrics say these.
            case .status, .noise: true
            default: false
            }
        }
        let legend = legend(hasVariantRows: layout == .variantRows)
        return table(legend: legend, notes: directions + caveats, details: nil)
    }

    /// Returns the table with a legend that does not repeat these findings' reasons why nothing was tested.
    package func beside(_ findings: [Finding]) -> MainTable {
        var table = self
        table.statedTexts = Set(findings.map { $0.text.withCapital })
        return table
    }

    /// Returns the table for the first page. It has no caveats, because the page states those of all its tables together.
    ///
    /// - Parameter details: the address of the page that has the other metrics and variants.
    func onPage(details: String, below findings: [Finding]) -> Table {
        var table = beside(findings)
        table.namesTestSets = testSets.count > 1
        return table.table(
            legend: table.legend(hasVariantRows: layout == .variantRows), notes: meaningOfMotionArrow,
            details: details)
    }

    private func table(legend: [String], notes: [String], details: String?) -> Table {
        var table = grid.explained(nil)
        let bold = boldLegend(of: table)
        let sentences = legend + bold + notes
        table.note = [.text(sentences.joined(separator: " "))] + table.explanation
        if let omitted {
            table.note += [
                .text(" \(omitted) in the "),
                details.map { .reference("details", to: $0) } ?? "details of the full report", ".",
            ]
        }
        table.explanation = []
        table.weightsNote = ""
        return table
    }
}

extension Selection {
    /// Whether the table must show names instead of levels. Levels would hide a new name, and those that all selected variants
    /// share are not shown.
    fileprivate var needsNames: Bool { variants != nil || !names.variants.isEmpty }
}
