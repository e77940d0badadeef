/// What is known of a test set before it has results.
package struct ResultOutline {
    let systems: [System]
    let design: Design
    let metrics: [MetricInfo]
    /// Their number; nil if the samples are not known yet.
    let categories: Int?

    package init(systems: [System], metrics: [MetricInfo], categories: Int?) {
        self.systems = systems
        self.metrics = metrics
        self.categories = categories
        design = Design(systems)
    }
}

/// All tables and figures that have a name. Plans are checked against it, and single tables are built from it.
package struct ExcerptRegistry {
    /// A necessary condition that a plan shows. The results may still leave a table empty.
    package enum Need: String {
        case variants = "at least two variants"
        case components = "variants that differ in a component, as the folders `full` and `wo_frameinit` do"
        case factorial = "all eight combinations of three components"
        case factors = "variants that differ in a setting or a component"
        case settings = "variants that differ in a setting"
        case checkpoints = "several checkpoints"
        case categories = "at least two categories and a metric with values for single videos, unlike FVD"
        case seeds = "several seeds"
        case bundledModel = "ConsistI2V; `runtime` has the times of any model"

        fileprivate func isMet(by outline: ResultOutline) -> Bool {
            switch self {
            case .variants: outline.design.variants.count > 1
            case .components: !outline.design.factors.components.isEmpty
            case .factorial: !outline.design.factorials.isEmpty
            case .factors: !outline.design.factors.isEmpty
            case .settings: !outline.design.variedSettings.isEmpty
            case .checkpoints: outline.design.variedSettings.contains { $0.kind == .checkpoint }
            case .categories: outline.categories != 1 && outline.metrics.contains { $0.describesSets != true }
            case .seeds: outline.systems.contains { $0.seeds.count > 1 }
            case .bundledModel: outline.systems.contains { $0.paperRow != nil }
            }
        }
    }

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

    /// Every other table gets caveats, also a new one.
    private static let tablesWithoutScores: Set = [
        "costs", "runtime", "settings", "events", "not-computed", "failures", "weights", "weight-checks",
        "metrics",
        "human-evaluation", "vbench-videos", "vbench-long-videos",
    ]

    package static func showsScores(_ table: String) -> Bool { !tablesWithoutScores.contains(table) }

    /// The caveats of distribution metrics do not touch these.
    package static func showsOnlyVideoScores(_ table: String) -> Bool {
        ["intervals", "worst-cases", "drift", "videos", "variance", "correlations", "human-agreement"]
            .contains(table) || table.hasPrefix("vbench-")
    }

    package init(_ outline: ResultOutline) { self.outline = outline }

    package func isPossible(_ entry: Entry) -> Bool { entry.need?.isMet(by: outline) ?? true }

    package var tables: [Entry] {
        func entry(_ section: any ReportSection.Type, _ names: [String], _ need: Need? = nil) -> Entry {
            Entry(names: names, need: need) { section.init(context: $0).blocks }
        }
        return [
            // It spans all test sets, so `SelectedResults` builds it.
            Entry(names: ["main"]),
            entry(SummarySection.self, ["summary", "events"]),
            entry(FactorSection.self, ["ablation"], .variants),
            entry(FactorSection.self, ["contrasts"], .components),
            entry(FactorSection.self, ["effects"], .factorial),
            entry(FactorSection.self, ["variants", "changes", "frameinit-grid"], .factors),
            entry(FactorSection.self, ["best-variants", "best-settings"], .settings),
            entry(FactorSection.self, ["checkpoints", "best-checkpoints"], .checkpoints),
            entry(CostSection.self, ["costs"], .bundledModel),
            entry(CategorySection.self, ["categories"] + names("categories", videoMetrics), .categories),
            entry(ComparisonSection.self, ["differences"], .variants),
            entry(UndecidedSection.self, ["undecided"], .variants),
            entry(StoppingSection.self, ["stopping"], .variants),
            entry(IntervalSection.self, ["intervals"]),
            Entry(names: ["means-over-frames"]) {
                IntervalSection(context: $0).termWeightedMeans(continuing: [])
            },
            entry(DistributionSection.self, ["distribution-metrics"]),
            entry(WorstCaseSection.self, ["worst-cases"]),
            entry(DriftSection.self, ["drift"]),
            entry(VideoSection.self, ["videos"]),
            entry(VarianceSection.self, ["variance"], .seeds),
            entry(CorrelationSection.self, ["correlations"]),
            entry(
                TotalsSection.self,
                names("vbench", ["scores", "videos", "long-scores", "long-videos", "i2v-totals"])),
            Entry(names: ["human-evaluation", "human-agreement"]) { context in
                context.content.people.map { PeopleSection($0, in: context.content).blocks } ?? []
            },
            Entry(names: ["settings"]) { SettingsSummary($0.content.systems, $0.design).section },
            entry(MissingSection.self, ["not-computed"]),
            entry(FailureSection.self, ["failures"]),
            entry(ProvenanceSection.self, ["weights", "weight-checks", "metrics"]),
            entry(RuntimeSection.self, ["runtime"]),
            entry(PublishedSection.self, PublishedResults.bundled.tables.map(\.fileName)),
        ]
    }

    package var figures: [Entry] {
        let metrics = outline.metrics.map(\.id)
        let curves = outline.metrics.compactMap(\.frameCurve)
        let measures = videoMetrics + curves.compactMap(\.quantity?.id) + [FrameMeasure.motion.id]
        let axes = outline.design.variedSettings.map { "by-\($0.name)" }
        return [
            Entry(names: [FrameFigure.name, "main", "first-page", "overview", "curve-isim"]),
            Entry(names: names("categories", videoMetrics), need: .categories),
            Entry(names: (axes + ["heat-map", "grid"]).flatMap { names($0, metrics) }, need: .factors),
            Entry(names: names("checkpoints", metrics), need: .checkpoints),
            Entry(names: names("cost", metrics), need: .variants),
            Entry(names: names("extrapolation", metrics) + names("drift", measures)),
        ]
    }

    private var videoMetrics: [String] { outline.metrics.filter { $0.describesSets != true }.map(\.id) }

    private func names(_ prefix: String, _ endings: [String]) -> [String] {
        endings.map { FileSlug.text("\(prefix)-\($0)") }
    }
}
