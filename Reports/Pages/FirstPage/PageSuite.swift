import Statistics

/// The part of one suite's report that a page shows. Marks, findings, categories and the chart all read it, so they agree.
struct PageSuite {
    /// What the marks compare each variant with.
    enum Reference: Hashable {
        /// The variant before it, from which it differs in one component.
        case previous
        case baseline(String)
        /// The variant with the best value of the metric.
        case best
    }

    /// Two variants that are compared.
    struct Change: Hashable {
        /// Ids of the systems.
        var baseline: String
        var variant: String
        /// nil unless the comparison was planned.
        var step: Design.Step?

        init(from baseline: String, to variant: String, step: Design.Step?) {
            self.baseline = baseline
            self.variant = variant
            self.step = step
        }

        init(_ step: Design.Step) { self.init(from: step.baseline, to: step.variant, step: step) }

        var contrast: VariantContrast { VariantContrast(variant, against: baseline) }
    }

    /// nil on the page of a single suite.
    let name: String?
    let context: ReportContext
    let metrics: [MetricInfo]
    let systems: [System]
    let labels: VariantLabels
    let reference: Reference
    /// Ids of the systems that compete.
    let variants: [String]
    /// Their positions, by id.
    private let places: [String: Int]
    /// By metric: the id of the variant with the best mean.
    private let bestVariants: [String: String]

    /// - Parameter columns: the systems of the main table, some of which may belong to other suites.
    init(
        _ name: String?, _ context: ReportContext, metrics: [MetricInfo], columns: [System],
        labels: VariantLabels
    ) {
        self.name = name
        self.context = context
        self.metrics = metrics
        self.labels = labels
        systems = columns.compactMap { context.systemsByID[$0.id] }
        variants = systems.filter(\.competes).map(\.id)
        let places = Dictionary(zip(variants, 0...)) { first, _ in first }
        self.places = places
        bestVariants = context.content.metrics.reduce(into: [:]) {
            $0[$1.id] = context.bestFirst(in: $1).first
        }
        let removals = Set(
            context.design.steps.filter { $0.component != nil }.map { [$0.baseline, $0.variant] })
        let positions = columns.indices.filter { places[columns[$0].id] != nil }
        let isChain =
            zip(variants, variants.dropFirst()).allSatisfy { removals.contains([$0, $1]) }
            && zip(positions, positions.dropFirst()).allSatisfy { $0 + 1 == $1 }
        let isSequential = metrics.contains { context.content.isSequential($0.id) }
        if let stated = context.content.statedBaseline, variants.contains(stated) {
            reference = .baseline(stated)
        } else if isChain, variants.count > 2 {
            reference = .previous
        } else if let baseline = context.content.baseline(), variants.contains(baseline),
            variants.count == 2 || labels.isAblation || isSequential
        {
            reference = .baseline(baseline)
        } else {
            reference = .best
        }
    }

    /// With all metrics and variants.
    init(whole context: ReportContext) {
        self.init(
            nil, context, metrics: context.scoredMetrics, columns: context.content.systems,
            labels: VariantLabels(context.content.systems, context.design))
    }

    var content: ReportContent { context.content }
    var design: Design { context.design }

    func mean(_ system: String, _ metric: MetricInfo) -> Double? {
        context.aggregates.group(system: system, metric: metric.id)?.summary.mean
    }

    /// A mean as the main table prints it.
    func value(_ system: String, _ metric: MetricInfo) -> String {
        NumberFormat.cell(mean(system, metric), of: metric)
    }

    func test(_ change: Change, _ metric: MetricInfo) -> Assessment? { test(change.contrast, metric) }

    func test(_ contrast: VariantContrast, _ metric: MetricInfo) -> Assessment? {
        context.report.test(contrast, metric)
    }

    /// Whether any comparison of the page could be tested.
    var hasTests: Bool {
        metrics.contains { metric in changes(in: metric).contains { test($0, metric)?.isTested == true } }
    }

    func hasVariant(_ id: String) -> Bool { places[id] != nil }

    func hasBest(in metric: MetricInfo) -> Bool { bestVariants[metric.id] != nil }

    func shows(_ change: Change) -> Bool { shows(change.contrast) }

    func shows(_ contrast: VariantContrast) -> Bool {
        (contrast.variants + contrast.baselines).allSatisfy(hasVariant)
    }

    /// The comparison behind the mark of a cell; nil for the reference itself.
    func change(to variant: String, in metric: MetricInfo) -> Change? {
        guard let position = places[variant] else { return nil }
        let baseline: String? =
            switch reference {
            case .previous: position > 0 ? variants[position - 1] : nil
            case .baseline(let id): id
            case .best: bestVariants[metric.id]
            }
        guard let baseline, baseline != variant else { return nil }
        let step = design.step(from: baseline, to: variant)
        return Change(from: baseline, to: variant, step: reference == .best ? nil : step)
    }

    /// The comparisons of the marks and the removals of single components.
    func changes(in metric: MetricInfo) -> [Change] {
        let removals = reference == .best ? design.steps.filter { $0.component != nil }.map(Change.init) : []
        let marked = variants.compactMap { change(to: $0, in: metric) }
        // Among many combinations, those that differ from the best in one factor tell most.
        let simple = marked.filter { change in
            design.factors.count {
                design.level(of: change.baseline, in: $0) != design.level(of: change.variant, in: $0)
            } <= 1
        }
        return removals.filter(shows) + (reference == .best && !simple.isEmpty ? simple : marked)
    }

    /// `− S.Cond` for a removal, otherwise the name of the variant.
    func title(of change: Change) -> String {
        guard let component = change.step?.component else { return labels[change.variant] }
        return "−\u{A0}\(component)" + (labels.isAblation ? "" : " (\(labels[change.baseline]))")
    }
}
