import Analysis

/// The variants, metrics and categories of a test set before it has results. They decide which tables and figures are possible.
package struct ResultOutline {
    /// Facts that only a plan knows. The defaults rule nothing out.
    package struct Plan {
        package var mayStopEarly = true
        package var mayShowPublishedTables = true
        package var hasVideos = false
        /// A lower bound on the number of videos, because a folder may lack some samples.
        package var fewestVideos = 0

        package init() {}
    }

    package var plan = Plan()
    /// Whether the table or the figure is in the plain style, and whether it shows every variant.
    package var isPlain = true
    package var showsAllVariants = false
    let variants: [Variant]
    let design: Design
    let metrics: [MetricInfo]
    /// All metrics, including those that a selection hides. These still count in totals.
    package var allMetrics: [MetricInfo]
    /// The number of categories, or nil if the samples are not known yet.
    let categories: Int?

    package init(variants: [Variant], metrics: [MetricInfo], categories: Int?) {
        self.variants = variants
        self.metrics = metrics
        allMetrics = metrics
        self.categories = categories
        design = Design(variants)
    }

    fileprivate var videoMetrics: [MetricInfo] { metrics.filter { $0.describesSets != true } }

    /// The name of its table of variants and their levels; nil if they have no levels.
    fileprivate var factorTable: String? {
        guard !variants.variedComponents.isEmpty || !design.variedSettings.isEmpty else { return nil }
        return FactorNames(variants, design).table
    }

    /// Whether heat maps take the place of the curves over a setting.
    fileprivate var hasHeatMaps: Bool {
        let settings = design.variedSettings
        guard showsAllVariants, settings.count > 1 else { return false }
        return design.variants.allSatisfy { variant in settings.allSatisfy { variant.levels[$0.name] != nil }
        }
    }
}

/// All tables and figures that have a name. Plans are checked against it, and single tables are built from it.
///
/// An excerpt is a single table or figure that is exported from a report, for example with `--table effects`. Each `Entry`
/// lists names, the `Need` that the experiment must meet for them, and the section of the report that builds the tables.
package struct ExcerptRegistry {
    /// A condition that a table or figure needs, and that can be checked on a plan. The results may still leave the table
    /// empty.
    package enum Need: String {
        case variants = "at least two variants"
        case components = "variants that differ in a component, as the folders `full` and `wo_frameinit` do"
        case factorial = "all combinations of two to five components"
        case changes = "variants that differ in a setting, or several models with components"
        case settings = "variants that differ in a setting, other than checkpoints or a FrameInit grid"
        case onlySettings =
            "variants that differ in a setting; ablations, checkpoints and FrameInit grids have tables of their own"
        case frameInitGrid = "a grid of FrameInit's settings"
        case onlyCheckpoints = "several checkpoints, and no other factor"
        case orderedSetting = "one varied setting, with numbers as levels; two settings have a `heat-map`"
        case twoSettings = "variants that differ in two settings"
        case tradeOff = "variants that differ in a setting, dynamic degree, and a metric of consistency"
        case knownSettings = "a model with settings"
        case stoppingRule = "`until_decided` and at least two variants"
        case distributionMetric = "a distribution metric, such as FVD"
        case videoMetric = "a metric with values for single videos, unlike FVD"
        case twoVideoMetrics = "two metrics with values for single videos, unlike FVD"
        case fewVideos = "fewer videos; choose some with `samples`, or read scores.csv"
        case vbench = "all metrics of VBench's Quality or Semantic score"
        case vbenchLong = "all metrics of VBench-Long's Quality or Semantic score"
        case vbenchI2V = "most metrics of VBench-I2V"
        case published = "`with_published: true`, and no `until_decided`"
        case noVideos = "a report without videos; use `drift` instead"
        case checkpoints = "several checkpoints"
        case categories = "at least two categories and a metric with values for single videos, unlike FVD"
        case equalMotion = "at least two variants, subject or background consistency, and dynamic_degree@flow"
        case seeds = "several seeds"
        case bundledModel = "ConsistI2V; `runtime` has the times of any model"

        fileprivate func isMet(by outline: ResultOutline) -> Bool {
            switch self {
            case .variants: outline.design.variants.count > 1
            case .components: !outline.design.factors.components.isEmpty
            case .factorial: !outline.design.factorials.isEmpty
            case .changes: outline.factorTable != nil && outline.design.steps.contains { $0.component == nil }
            case .settings:
                !outline.design.variedSettings.isEmpty
                    && ["variants", "ablation"].contains(outline.factorTable)
            case .onlySettings: outline.factorTable == "variants"
            case .frameInitGrid: outline.factorTable == "frameinit-grid"
            case .onlyCheckpoints: outline.factorTable == "checkpoints"
            case .orderedSetting:
                outline.design.variedSettings.contains(where: \.isOrdered) && !outline.hasHeatMaps
            case .twoSettings: outline.design.variedSettings.count > 1
            case .tradeOff: TradeOff.isPossible(in: outline.design, with: outline.metrics)
            case .knownSettings: !SettingsSummary(outline.variants, outline.design).section.isEmpty
            case .stoppingRule: outline.plan.mayStopEarly && Need.variants.isMet(by: outline)
            case .distributionMetric: outline.videoMetrics.count < outline.metrics.count
            case .videoMetric: !outline.videoMetrics.isEmpty
            case .twoVideoMetrics: outline.videoMetrics.count > 1
            case .fewVideos: outline.plan.fewestVideos <= VideoSection.printedVideos
            case .vbench: VBenchScores.isAsked(.short, by: outline.allMetrics)
            case .vbenchLong: VBenchScores.isAsked(.long, by: outline.allMetrics)
            case .vbenchI2V: VBenchTotals.isAsked(by: outline.allMetrics)
            case .published: outline.plan.mayShowPublishedTables
            case .noVideos: !outline.plan.hasVideos
            case .checkpoints: outline.design.variedSettings.contains { $0.kind == .checkpoint }
            case .categories: outline.categories != 1 && !outline.videoMetrics.isEmpty
            case .equalMotion:
                Need.variants.isMet(by: outline)
                    && !EqualMotionSection.metrics(among: outline.metrics, all: outline.allMetrics).isEmpty
            case .seeds: outline.variants.contains { $0.seeds.count > 1 }
            case .bundledModel: outline.variants.contains { $0.paperRow != nil }
            }
        }
    }

    /// Some tables or figures that have the same condition.
    package struct Entry {
        package var names: [String]
        package var need: Need?
        /// The part of a report that has these tables; nil for figures.
        var build: ((ReportContext) -> [Block])?
    }

    private let outline: ResultOutline

    /// The plain style prints all of these with a row for each variant.
    package static let tablesOfMeans = [
        "main", "summary", "ablation", "variants", "checkpoints", "frameinit-grid",
    ]

    /// The tables that get no caveats. Every other table gets them, so a new one cannot miss them.
    private static let tablesWithoutScores: Set = [
        "costs", "runtime", "settings", "events", "not-computed", "failures", "weights", "weight-checks",
        "metrics",
        "human-evaluation", "vbench-videos", "vbench-long-videos",
    ]

    package static func showsScores(_ table: String) -> Bool { !tablesWithoutScores.contains(table) }

    /// Whether a table shows only per-video metrics, so that the caveats of distribution metrics do not apply to it.
    package static func showsOnlyVideoScores(_ table: String) -> Bool {
        [
            "intervals", "worst-cases", "drift", "equal-motion", "videos", "variance", "correlations",
            "human-agreement",
        ]
        .contains(table) || table.hasPrefix("vbench-")
    }

    package init(_ outline: ResultOutline) { self.outline = outline }

    package func isPossible(_ entry: Entry) -> Bool { entry.need?.isMet(by: outline) ?? true }

    package var tables: [Entry] {
        func entry(_ section: any ReportSection.Type, _ names: [String], _ need: Need? = nil) -> Entry {
            Entry(names: names, need: need) { section.init(context: $0).namedTables }
        }
        return [
            // It spans all test sets, so `SelectedResults` builds it.
            Entry(names: ["main"]),
            entry(SummarySection.self, ["summary", "events"]),
            entry(FactorSection.self, ["ablation"], outline.isPlain ? .variants : .components),
            entry(FactorSection.self, ["contrasts"], .components),
            entry(FactorSection.self, ["effects"], .factorial),
            entry(FactorSection.self, ["variants"], .onlySettings),
            entry(FactorSection.self, ["changes"], .changes),
            entry(FactorSection.self, ["frameinit-grid", "best-settings"], .frameInitGrid),
            entry(FactorSection.self, ["best-variants"], .settings),
            entry(FactorSection.self, ["checkpoints", "best-checkpoints"], .onlyCheckpoints),
            entry(CostSection.self, ["costs"], .bundledModel),
            entry(CategorySection.self, ["categories"] + names("categories", videoMetrics), .categories),
            entry(ComparisonSection.self, ["differences"], .variants),
            entry(UndecidedSection.self, ["undecided"], .variants),
            entry(StoppingSection.self, ["stopping"], .stoppingRule),
            entry(IntervalSection.self, ["intervals"]),
            Entry(names: ["means-over-frames"], need: .videoMetric) {
                IntervalSection(context: $0).meansOverFrames
            },
            entry(DistributionSection.self, ["distribution-metrics"], .distributionMetric),
            entry(WorstCaseSection.self, ["worst-cases"]),
            entry(DriftSection.self, ["drift"]),
            entry(EqualMotionSection.self, [EqualMotionSection.tableName], .equalMotion),
            entry(VideoSection.self, ["videos"], .fewVideos),
            entry(VarianceSection.self, ["variance"], .seeds),
            entry(CorrelationSection.self, ["correlations"], .twoVideoMetrics),
            entry(TotalsSection.self, ["vbench-scores", "vbench-videos"], .vbench),
            entry(TotalsSection.self, ["vbench-long-scores", "vbench-long-videos"], .vbenchLong),
            entry(TotalsSection.self, ["vbench-i2v-totals"], .vbenchI2V),
            Entry(names: ["human-evaluation", "human-agreement"]) { context in
                context.content.people.map { PeopleSection($0, in: context.content).blocks } ?? []
            },
            Entry(names: ["settings"], need: .knownSettings) {
                SettingsSummary($0.content.variants, $0.design).section
            },
            entry(MissingSection.self, ["not-computed"]),
            entry(FailureSection.self, ["failures"]),
            entry(ProvenanceSection.self, ["weights", "weight-checks", "metrics"]),
            entry(RuntimeSection.self, ["runtime"]),
            entry(PublishedSection.self, PublishedResults.bundled.tables.map(\.fileName), .published),
        ]
    }

    package var figures: [Entry] {
        let metrics = outline.metrics.map(\.id)
        let curves = outline.metrics.compactMap(\.frameCurve)
        let measures = videoMetrics + curves.compactMap(\.quantity?.id) + [FrameMeasure.motion.id]
        return [
            Entry(names: [FrameFigure.name, "main", "first-page", "overview"] + names("drift", measures)),
            Entry(names: ["curve-isim"], need: .noVideos),
            Entry(names: names("categories", videoMetrics), need: .categories),
            Entry(names: curveNames.flatMap { names($0, metrics) }, need: .orderedSetting),
            Entry(names: names("heat-map", metrics), need: .twoSettings),
            Entry(
                names: ["grid"] + names("grid", outline.metrics.filter(\.favoursStaticVideos).map(\.id)),
                need: .tradeOff),
            Entry(names: names("checkpoints", metrics), need: .checkpoints),
        ]
    }

    /// Returns the names of the charts in a family, such as `drift`, that will exist whatever the scores are.
    package func certainCharts(of family: String) -> [String] {
        let metrics = outline.videoMetrics.filter { $0.unavailable == nil }
        if family == "drift" {
            let measures = metrics.compactMap { metric in metric.frameCurve.map { FrameMeasure(metric, $0) } }
            return names(family, measures.map(\.id).uniqued())
        }
        guard (["categories", "heat-map", "checkpoints"] + curveNames).contains(family) else { return [] }
        return names(family, metrics.map(\.id))
    }

    private var curveNames: [String] {
        names("by", outline.design.variedSettings.filter { $0.kind != .checkpoint }.map(\.name))
    }

    private var videoMetrics: [String] { outline.videoMetrics.map(\.id) }

    private func names(_ prefix: String, _ endings: [String]) -> [String] {
        endings.map { FileSlug.text("\(prefix)-\($0)") }
    }
}
