import Analysis
import Statistics

/// The part of one test set's report that a page shows. Marks, findings, categories and the chart all read it, so they agree.
///
/// Its main job is to choose the `Reference`: the variant against which the table's marks (▲, ▼, =) judge each other variant. A
/// block is a group of variants that share samples, in a report whose variants do not all share some.
struct PageTestSet {
    /// The variant with which the marks compare each other variant.
    enum Reference: Hashable {
        /// The variant before it, from which it differs in one component.
        case previous
        case baseline(String)
        /// The variant with the best value of the metric.
        case best
        /// The baseline among the variants that share its samples.
        case withinBlock
    }

    /// Two variants that are compared.
    struct Change: Hashable {
        /// Ids of the variants.
        var baseline: String
        var variant: String
        /// The planned comparison, or nil if this one was not planned.
        var step: Design.Step?

        init(from baseline: String, to variant: String, step: Design.Step?) {
            self.baseline = baseline
            self.variant = variant
            self.step = step
        }

        init(_ step: Design.Step) { self.init(from: step.baseline, to: step.variant, step: step) }

        var contrast: VariantContrast { VariantContrast(variant, against: baseline) }
    }

    /// The name of the test set, or nil on the page of a single test set.
    let name: String?
    let context: ReportContext
    let metrics: [MetricInfo]
    let variants: [Variant]
    let labels: VariantLabels
    let reference: Reference
    /// Ids of the variants that compete.
    let competitorIDs: [String]
    let design: Design
    /// Whether it is limited to one of the report's blocks of variants that share samples.
    let isBlock: Bool
    /// The positions of `variants`, by id.
    private let variantIndices: [String: Int]
    /// The id of the variant with the best mean, by metric id.
    private let bestVariants: [String: String]

    /// - Parameters:
    ///   - shownVariants: the variants of the main table, some of which may belong to other test sets.
    ///   - block: ids of the variants that it is limited to.
    init(
        _ name: String?, _ context: ReportContext, metrics: [MetricInfo], shownVariants: [Variant],
        labels: VariantLabels, block: [String]? = nil
    ) {
        design = block.map { Design($0.compactMap { context.variantsByID[$0] }) } ?? context.design
        isBlock = block != nil
        self.name = name
        self.context = context
        self.metrics = metrics
        self.labels = labels
        variants = shownVariants.compactMap { context.variantsByID[$0.id] }
        competitorIDs = variants.filter(\.competes).map(\.id)
        let variantIndices = Dictionary(zip(competitorIDs, 0...)) { first, _ in first }
        self.variantIndices = variantIndices
        bestVariants = context.content.metrics.reduce(into: [:]) {
            $0[$1.id] = context.bestFirst(in: $1).first { variantIndices[$0] != nil }
        }
        let removals = Set(
            context.design.steps.filter { $0.component != nil }.map { [$0.baseline, $0.variant] })
        let positions = shownVariants.indices.filter { variantIndices[shownVariants[$0].id] != nil }
        // A chain is an ablation in which each row removes one more component than the row directly above it.
        let isChain =
            zip(competitorIDs, competitorIDs.dropFirst()).allSatisfy { removals.contains([$0, $1]) }
            && zip(positions, positions.dropFirst()).allSatisfy { $0 + 1 == $1 }
        let isSequential = metrics.contains { context.content.isSequential($0.id) }
        if !context.sampleBlocks.isEmpty {
            reference = .withinBlock
        } else if let stated = context.content.statedBaseline, competitorIDs.contains(stated) {
            reference = .baseline(stated)
        } else if let full = design.fullModelAmongRivals, competitorIDs.contains(full.id) {
            reference = .baseline(full.id)
        } else if isChain, competitorIDs.count > 2 {
            reference = .previous
        } else if let baseline = context.content.baseline(), competitorIDs.contains(baseline),
            competitorIDs.count == 2 || labels.isAblation || isSequential
        {
            reference = .baseline(baseline)
        } else {
            reference = .best
        }
    }

    /// Creates the test set with all scored metrics and all variants.
    init(whole context: ReportContext) {
        self.init(
            nil, context, metrics: context.scoredMetrics, shownVariants: context.content.variants,
            labels: VariantLabels(context.content.variants, context.design))
    }

    var content: ReportContent { context.content }

    /// The parts in which variants can be compared: its blocks of shared samples, or else the whole.
    var comparableParts: [PageTestSet] {
        guard reference == .withinBlock else { return [self] }
        return context.sampleBlocks.filter { $0.count > 1 }.map { block in
            let shownVariants = variants.filter { block.contains($0.id) }
            return PageTestSet(
                name, context, metrics: metrics, shownVariants: shownVariants, labels: labels, block: block)
        }
    }

    func haveSameBlock(_ variant: String, _ other: String) -> Bool {
        context.sampleBlocks.allSatisfy { $0.contains(variant) == $0.contains(other) }
    }

    /// The report's baseline, or else a variant of the same model, or else the first.
    private func baseline(inBlockOf variant: String) -> String? {
        let block = competitorIDs.filter { haveSameBlock($0, variant) }
        let overall = content.baseline() ?? ""
        return block.first { $0 == overall } ?? block.first { model(of: $0) == model(of: overall) }
            ?? block.first
    }

    private func model(of variant: String) -> String? { context.design.variant(variant)?.model }

    func mean(_ variantID: String, _ metric: MetricInfo) -> Double? {
        context.aggregates.group(variantID: variantID, metric: metric.id)?.summary.mean
    }

    /// A mean as the main table prints it.
    func value(_ variantID: String, _ metric: MetricInfo) -> String {
        NumberFormat.cell(mean(variantID, metric), of: metric)
    }

    func test(_ change: Change, _ metric: MetricInfo) -> Assessment? { test(change.contrast, metric) }

    func test(_ contrast: VariantContrast, _ metric: MetricInfo) -> Assessment? {
        context.report.test(contrast, metric)
    }

    /// Whether any comparison of the page could be tested.
    var hasTests: Bool {
        let planned = design.steps.map(Change.init)
        return metrics.contains { metric in
            (changes(in: metric) + planned).contains { test($0, metric)?.isTested == true }
        }
    }

    func hasVariant(_ id: String) -> Bool { variantIndices[id] != nil }

    func hasBest(in metric: MetricInfo) -> Bool { bestVariants[metric.id] != nil }

    func shows(_ change: Change) -> Bool { shows(change.contrast) }

    func shows(_ contrast: VariantContrast) -> Bool {
        (contrast.variants + contrast.baselines).allSatisfy(hasVariant)
    }

    /// The comparison behind the mark of a cell; nil for the reference itself.
    func change(to variant: String, in metric: MetricInfo) -> Change? {
        guard let position = variantIndices[variant] else { return nil }
        let baseline: String? =
            switch reference {
            case .previous: position > 0 ? competitorIDs[position - 1] : nil
            case .baseline(let id): id
            case .best: bestVariants[metric.id]
            case .withinBlock: baseline(inBlockOf: variant)
            }
        guard let baseline, baseline != variant else { return nil }
        let step = design.step(from: baseline, to: variant)
        return Change(from: baseline, to: variant, step: reference == .best ? nil : step)
    }

    /// The comparisons of the marks and the removals of single components.
    func changes(in metric: MetricInfo) -> [Change] {
        let removals = reference == .best ? design.steps.filter { $0.component != nil }.map(Change.init) : []
        let marked = competitorIDs.compactMap { change(to: $0, in: metric) }
        return removals.filter(shows) + marked
    }

    /// `Removing S.Cond`, or the name of the variant.
    ///
    /// - Parameter others: the changes beside it. Unless they share a baseline, the title names its own.
    func title(of change: Change, beside others: [Change]) -> String {
        if let component = change.step?.component {
            return "Removing \(component)" + (labels.isAblation ? "" : " from \(name(of: change.baseline))")
        }
        let sharesBaseline = others.allSatisfy { $0.baseline == change.baseline }
        return name(of: change.variant) + (sharesBaseline ? "" : " against \(name(of: change.baseline))")
    }
}
