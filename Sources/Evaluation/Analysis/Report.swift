import Statistics

/// A report: its content, and the means, tests and rankings that follow from it.
public struct Report: Sendable {
    public private(set) var content: ReportContent {
        get { boxedContent }
        set { boxedContent = newValue }
    }
    public var aggregates: Aggregates { shownAggregates }
    public var comparisons: Comparisons { shownComparisons?.value ?? Comparisons() }
    package var curves: [MeanCurve] { selection.chosen(analysis.curves, by: \.variantID) }
    /// Makes the intervals.
    package var bootstrap: ClusterBootstrap { analysis.bootstrap }
    /// The factors in which the variants differ.
    package var design: Design { shownDesign }
    /// The ranking, or nil for a single variant or a report that was made without tests.
    package var ranking: Ranking? { shownRanking }
    package var totals: [VBenchTotals] { selection.chosen(analysis.totals, by: \.variantID) }
    package var vbenchScores: [VBenchScores] { selection.chosen(analysis.vbenchScores, by: \.variantID) }
    /// The events in the videos, or nil for a report without videos.
    package var events: EventSummary? { analysis.events }
    package var drifts: [Drift] { selection.chosen(analysis.drifts.value, by: \.variant) }
    package var frameMeasures: [FrameMeasure] { analysis.frameMeasures }
    package var worstCases: WorstCases { analysis.worstCases.value }
    /// The videos and frames to look at first.
    package var worstVideos: [WorstCase] {
        worstCases.cases.filter {
            selection.shows($0.video.variantID) && selection.shows($0.loss?.baseline ?? $0.video.variantID)
        }
    }
    package var seedScatter: [SeedScatter] { selection.chosen(analysis.seedScatter, by: \.variantID) }
    package var correlations: [MetricCorrelation] { analysis.correlations.value }
    /// Ids of the variants whose videos are behind the correlations.
    package var pooled: [String] { analysis.pooled }
    /// The decimals of single videos' scores, by metric id. They do not depend on the precision of the means.
    package private(set) var videoDecimals: [String: Int] = [:]
    /// Which numbers are bold.
    package var bold = Bold.best
    package var style = TableStyle.full
    package private(set) var selection = Selection()

    @Boxed private var boxedContent: ReportContent
    /// The content before any selection.
    private var wholeContent: ReportContent { analysis.content }
    @Boxed private var shownAggregates: Aggregates
    @Boxed private var shownDesign: Design
    @Boxed private var shownRanking: Ranking?
    private var shownComparisons: Deferred<Comparisons>?
    private let analysis: ReportAnalysis

    /// Which numbers of a column are bold.
    package enum Bold: String, Sendable, CaseIterable {
        /// The best alone; those that are not significantly worse are in italics.
        case best
        /// The best, and those that are not significantly worse.
        case ties
    }

    /// Checks the content and derives every mean.
    ///
    /// Throws: ``ReportError`` when the content contradicts itself.
    package init(_ content: ReportContent, bootstrap: ClusterBootstrap = ClusterBootstrap()) throws {
        try self.init(content, bootstrap: bootstrap, isRanked: true)
    }

    /// - Parameter isRanked: false for a report whose variants are not tested against each other. That takes most of the time.
    package init(_ content: ReportContent, bootstrap: ClusterBootstrap = ClusterBootstrap(), isRanked: Bool)
        throws
    {
        try content.validate()
        let content = content.withFactors.withoutSelfComparisons
        self.init(ReportAnalysis(content, bootstrap, isRanked: isRanked))
    }

    init(_ analysis: ReportAnalysis) {
        self.analysis = analysis
        boxedContent = analysis.content
        shownAggregates = analysis.aggregates
        shownDesign = analysis.design
        shownRanking = analysis.ranking
        shownComparisons = analysis.ranking?.comparisons
    }

    /// The report with a selection in place of any earlier one. Its means and tests remain those of the whole.
    package func showing(_ selection: Selection) -> Report {
        guard selection != self.selection else { return self }
        var report = self
        report.selection = selection
        report.content = wholeContent.showing(selection)
        report.shownDesign = analysis.design.showing(selection)
        report.shownRanking = analysis.ranking?.showing(selection)
        report.shownAggregates = report.shownRanking?.aggregates ?? analysis.aggregates

        report.shownComparisons = analysis.ranking.map { ranking in
            Deferred { ranking.comparisons.value.showing(selection) }
        }
        return report
    }

    /// The report with all variants selected. Marks and rounding come from it, so that they do not depend on the rows shown.
    package var withAllVariants: Report { showing(selection.withAllVariants) }

    /// The metrics of motion that have values, whether or not a selection shows them. Flow magnitude comes first, because dynamic
    /// degree only counts the videos above a threshold.
    package var motionMetrics: [MetricInfo] {
        let measured = wholeContent.metrics.filter { metric in
            metric.measuresMotion && aggregates.all.contains { $0.metric == metric.id }
        }
        return measured.filter { $0.isRate != true } + measured.filter { $0.isRate == true }
    }

    /// The test that sentences and marks rest on; nil if the variants cannot be compared.
    package func test(_ contrast: VariantContrast, _ metric: MetricInfo) -> Assessment? {
        ranking?.evidence.test(contrast, in: metric)
    }

    /// Whether a metric's values are mostly noise. They are then neither quoted nor charted.
    package func isNoise(_ metric: MetricInfo) -> Bool {
        wholeContent.isNoise(metric, analysis.ranking)
    }

    package var grid: ResultGrid {
        var grid = analysis.grid.value
        grid.selected = ResultScope(variants: selection.variants, metrics: selection.metrics)
        return grid
    }

    /// Ids of the ranked variants.
    package var ranked: [String] { ranking?.variants.ranked ?? [] }

    /// The level of the intervals, such as `95 %`.
    package var confidence: String { "\(NumberFormat.short(bootstrap.level * 100)) %" }

    /// The content under the names that tables and charts show.
    package var shown: ReportContent {
        // A selection has named them already.
        guard selection == Selection() else { return content }
        var shown = content
        shown.variants = content.variants.withShortTitles
        return shown
    }

    /// The report with the names of `shown`, and with one rounding for each metric that all tables and sentences use.
    package var titled: Report {
        var report = self
        report.content = shown
        report.shownDesign = design.withShownNames(of: content.variants)
        let whole = withAllVariants
        for (index, metric) in content.metrics.enumerated() {
            report.videoDecimals[metric.id] = whole.decimalsOfScale(of: metric)
            report.content.metrics[index].decimals = whole.decimals(for: metric)
        }
        return report
    }

    /// The report without anything that a custom model or metric has said.
    package var withoutScriptMessages: Report {
        var report = self
        report.content = content.withoutScriptMessages
        return report
    }

    /// The name under which the variant with a title is shown.
    package func shownName(_ title: String) -> String {
        content.variant(called: title)?.shown(title) ?? title
    }

    /// Says which videos have defects, which verdicts are withheld, and what would give them.
    package func doubts(where isIncluded: (Doubt) -> Bool = { _ in true }) -> [String] {
        Doubt.entries(of: grid.caveats(), in: shown).filter { isIncluded($0.doubt) }.notes(for: .user).texts
    }
}

/// Why a report cannot be made.
package enum ReportError: Error, Equatable, CustomStringConvertible {
    case duplicate(kind: String, id: String)
    case unknown(kind: String, id: String, referredBy: String, known: [String])
    case inconsistent(metric: String, sample: String, expected: String, found: String)
    case incomparable(what: String, expected: String, found: String, advice: String)
    case unwritable(path: String, reason: String)

    package var description: String {
        switch self {
        case .duplicate(let kind, let id):
            "report: the \(kind) “\(id)” is listed twice, expected once; remove one of the two."
        case .unknown(let kind, let id, let referredBy, let known):
            "report: \(referredBy) refers to the \(kind) “\(id)”, which is not listed; expected one of "
                + known.map { "“\($0)”" }.joined(separator: ", ") + "."
        case .inconsistent(let metric, let sample, let expected, let found):
            "report: metric \(metric), sample “\(sample)”: expected \(expected), found \(found); "
                + "score the sample again."
        case .incomparable(let what, let expected, let found, let advice):
            "\(what): expected \(expected), found \(found). \(advice)"
        case .unwritable(let path, let reason):
            "\(path): cannot be written (\(reason)). Choose another folder with --out."
        }
    }
}
