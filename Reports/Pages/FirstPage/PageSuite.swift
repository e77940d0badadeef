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
    let sections: ReportSections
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
        _ name: String?, _ sections: ReportSections, metrics: [MetricInfo], columns: [System],
        labels: VariantLabels
    ) {
        self.name = name
        self.sections = sections
        self.metrics = metrics
        self.labels = labels
        systems = columns.compactMap { sections.systemsByID[$0.id] }
        variants = systems.filter(\.competes).map(\.id)
        let places = Dictionary(zip(variants, 0...)) { first, _ in first }
        self.places = places
        bestVariants = sections.content.metrics.reduce(into: [:]) {
            $0[$1.id] = sections.bestFirst(in: $1).first
        }
        let removals = Set(
            sections.design.steps.filter { $0.component != nil }.map { [$0.baseline, $0.variant] })
        let positions = columns.indices.filter { places[columns[$0].id] != nil }
        let isChain =
            zip(variants, variants.dropFirst()).allSatisfy { removals.contains([$0, $1]) }
            && zip(positions, positions.dropFirst()).allSatisfy { $0 + 1 == $1 }
        let isSequential = metrics.contains { sections.content.isSequential($0.id) }
        if let stated = sections.content.statedBaseline, variants.contains(stated) {
            reference = .baseline(stated)
        } else if isChain, variants.count > 2 {
            reference = .previous
        } else if let baseline = sections.content.baseline(), variants.contains(baseline),
            variants.count == 2 || labels.isAblation || isSequential
        {
            reference = .baseline(baseline)
        } else {
            reference = .best
        }
    }

    /// With all metrics and variants.
    init(whole sections: ReportSections) {
        self.init(
            nil, sections, metrics: sections.scoredMetrics, columns: sections.content.systems,
            labels: VariantLabels(sections.content.systems, sections.design))
    }

    var content: ReportContent { sections.content }
    var design: Design { sections.design }

    func mean(_ system: String, _ metric: MetricInfo) -> Double? {
        sections.aggregates.group(system: system, metric: metric.id)?.summary.mean
    }

    /// A mean as the main table prints it.
    func value(_ system: String, _ metric: MetricInfo) -> String {
        NumberFormat.cell(mean(system, metric), of: metric)
    }

    func test(_ change: Change, _ metric: MetricInfo) -> Assessment? { test(change.contrast, metric) }

    func test(_ contrast: VariantContrast, _ metric: MetricInfo) -> Assessment? {
        sections.report.test(contrast, metric)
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

extension ReportSections {
    /// With more metrics than these, the page shows the main ones.
    private static let fewMetrics = 12

    /// nil unless the variants are checkpoints of a training run.
    var lastCheckpoint: String? {
        design.variedSettings.contains { $0.kind == .checkpoint } ? design.variants.last?.id : nil
    }

    /// Ids of the ranked systems, whether or not their order is significant. Means of runs that stop early are not ranked.
    func bestFirst(in metric: MetricInfo) -> [String] {
        content.isSequential(metric.id) ? [] : aggregates.bestFirst(in: metric).map(\.system)
    }

    /// Ids of the metrics in which some variant differs from the best, or else from the baseline.
    var differingMetrics: Set<String> {
        let differing = scoredMetrics.filter { metric in
            guard let reference = bestFirst(in: metric).first ?? content.baseline() else { return false }
            return design.variants.contains {
                $0.id != reference
                    && report.test(VariantContrast($0.id, against: reference), metric)?.verdict.isDifference
                        == true
            }
        }
        return Set(differing.map(\.id))
    }

    /// The metrics that the page shows if it has room.
    var pageMetrics: [MetricInfo] {
        guard scoredMetrics.count > Self.fewMetrics else { return scoredMetrics }
        let ids = content.mainMetrics.isEmpty ? MetricInfo.usualIDs : content.mainMetrics
        let named = ids.uniqued().compactMap { id in scoredMetrics.first { $0.id == id } }
        let main = named.isEmpty ? Array(scoredMetrics.prefix(Self.fewMetrics)) : named
        // The page must not suggest that nothing differs when only other metrics do.
        let differing = differingMetrics
        guard !main.contains(where: { differing.contains($0.id) }) else { return main }
        return main + scoredMetrics.filter { differing.contains($0.id) }.prefix(2)
    }

    /// Ids of the systems that a page cannot do without: the baseline, the best in each metric, real videos and controls.
    func essentialSystems(for metrics: [MetricInfo]) -> [String] {
        ([content.baseline()] + metrics.map { bestFirst(in: $0).first } + [lastCheckpoint]).compactMap(\.self)
            + content.systems.filter { !$0.competes }.map(\.id)
    }

    /// Ids of the variants, ordered by their mean rank over some metrics.
    func variantsByRank(in metrics: [MetricInfo]) -> [String] {
        let systems = content.systems.filter(\.competes)
        var sums = [Double](repeating: 0, count: systems.count)
        for metric in metrics where metric.direction != .neither {
            let values = systems.map { group($0, metric).map { metric.sign * $0.summary.mean } ?? -.infinity }
            sums = zip(sums, Correlation.ranks(values)).map(+)
        }
        return systems.indices.sorted { sums[$0] > sums[$1] }.map { systems[$0].id }
    }
}
