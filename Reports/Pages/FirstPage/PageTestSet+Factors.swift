import Analysis
import Statistics

extension Factor {
    /// A pseudo-factor that has a level for each variant. It serves to compare whole variants.
    static let variants = Factor(name: Factor.modelName, kind: .model, levels: [])

    /// Whether its levels are models, which may have several variants each.
    var isOfModels: Bool { kind == .model && self != .variants }
}

// Lists the comparisons along a factor, and names their variants and levels.
//
// A factor is something that the experiment varies, such as `steps`, and its levels are its values, such as 10 and 50. A slice
// is a group of variants that differ only in that factor. A block is a group of variants that share samples, in a report whose
// variants do not all share some.
extension PageTestSet {
    /// With more levels, the pairs are too many to look at each.
    static let mostPairedLevels = 45
    private static let fewLevels = 8

    /// The factors that the findings are about.
    var testedFactors: [Factor] {
        // The averages and interactions within a block are not among the report's tests.
        guard !isBlock else { return [.variants] }
        let planned = design.factors.filter { factor in design.steps.contains { $0.factor == factor.name } }
        // With several settings, the default need not lie in a row with the best variant, so whole variants are compared.
        let hasDefault = variants.contains { $0.isDefault == true }
        if hasDefault, design.variedSettings.count > 1, design.factors.components.isEmpty {
            return planned.filter(\.isOfModels) + [.variants]
        }
        // Factors say nothing about a variant that differs from every other in several of them.
        let isCovered = design.covers(design.variants.map(\.id)) || planned.contains(where: \.isOfModels)
        if isCovered { return planned }
        let hasModels = design.variants.count > context.representatives.count
        return planned + (hasModels ? design.factors.filter(\.isOfModels) : []) + [.variants]
    }

    /// Whether all combinations of several components were run.
    var isFactorial: Bool {
        guard !isBlock else { return false }
        let components = design.factors.count { $0.kind == .component && $0.levels.count > 1 }
        let isComplete = labels.isAblation && design.variants.count == 1 << components
        return components > 1 && (isComplete || !design.factorials.isEmpty)
    }

    func level(of id: String, in factor: Factor) -> String? {
        factor == .variants ? id : design.level(of: id, in: factor)
    }

    /// The groups of variants that differ in nothing else. Models need not have the same factors, so their representatives are
    /// one group.
    private func slices(along factor: Factor) -> [[String]] {
        guard factor.kind == .model else { return design.slices(along: [factor]) }
        let ids = design.variants.map(\.id)
        if factor.isOfModels { return [ids.filter(Set(context.representatives.map(\.id)).contains)] }
        // Only a representative meets other models.
        let models = ids.grouped { design.variant($0)?.model }
        return isBlock || models.count == ids.count ? [ids] : models
    }

    /// Returns the variants that one variant is compared with along a factor.
    func rivals(of id: String, along factor: Factor) -> [String] {
        let slice = slices(along: factor).first { $0.contains(id) } ?? []
        return slice.filter { level(of: $0, in: factor) != level(of: id, in: factor) }
    }

    func competes(_ id: String, along factor: Factor) -> Bool {
        guard design.variant(id) != nil, level(of: id, in: factor) != nil else { return false }
        return !factor.isOfModels || context.representatives.contains { $0.id == id }
    }

    func isTested(_ variant: String, against others: [String]) -> Bool {
        others.contains { other in
            other != variant
                && metrics.contains { test(VariantContrast(other, against: variant), $0)?.isTested == true }
        }
    }

    /// The planned comparisons, and each level against the first.
    ///
    /// - Parameter isComplete: whether all pairs of levels are wanted. Few levels always get them.
    func pairs(along factor: Factor, isComplete: Bool = false) -> [VariantContrast] {
        let steps = design.steps.filter { $0.factor == factor.name && factor.kind != .model }
        let planned = steps.map { VariantContrast([$0]) }
        guard factor.kind != .component else { return planned }
        let others = slices(along: factor).flatMap { slice in
            isComplete || slice.count <= Self.fewLevels
                ? slice.allPairs : slice.dropFirst().map { [slice[0], $0] }
        }
        return (planned + others.map { VariantContrast($0[1], against: $0[0]) }).uniqued {
            Set($0.variants + $0.baselines)
        }
    }

    /// ` on 24 shared samples` if the test of a pair is about other samples than the table's means, or else nothing.
    func sharedSamples(_ contrast: VariantContrast, _ metric: MetricInfo) -> String {
        guard contrast.isPair, let test = test(contrast, metric), let samples = test.samples else {
            return ""
        }
        let tested = [test.mean, test.baselineMean].map { NumberFormat.cell($0, of: metric) }
        let printed = (contrast.variants + contrast.baselines).map { value($0, metric) }
        return tested == printed ? "" : " on \(CountText.text(samples, "shared sample"))"
    }

    func name(of id: String) -> String { labels.shortName(of: id, in: context.report) }

    /// `steps 10`, or the name of a model with its settings.
    func name(of id: String, along factor: Factor) -> String {
        factor.kind == .model
            ? name(of: id) : labels.level(level(of: id, in: factor) ?? "", of: factor) + labels.mark(of: id)
    }

    func name(of factor: Factor) -> String {
        if factor.name == VariantSetting.weights { return "the checkpoint" }
        guard factor.kind == .model else { return labels.name(of: factor) }
        let names = Phrase.list(design.variants.map { name(of: $0.id) }, atMost: 2, of: context.noun)
        return isBlock ? "the choice between \(names)" : "the model"
    }

    /// Describes a variant's levels in the other factors, such as `d0 0.5` or `FrameInit already off`. Components that are on
    /// are not mentioned. Returns nil if there is nothing to say.
    func otherLevels(of variant: String, besides factor: Factor) -> String? {
        guard factor.kind != .model else { return nil }
        var parts: [String] = []
        var removed: [String] = []
        for other in design.factors where other != factor && other.levels.count > 1 {
            if other.kind == .model, design.fullModelAmongRivals != nil { continue }
            guard let level = design.level(of: variant, in: other) else { continue }
            if other.kind != .component {
                parts.append(labels.level(level, of: other))
            } else if ComponentLevel.isOff(level) {
                removed.append(other.name)
            }
        }
        if !removed.isEmpty {
            parts.append(Phrase.list(removed) + (factor.kind == .component ? " already off" : " off"))
        }
        return parts.isEmpty ? nil : parts.joined(separator: ", ")
    }
}
