extension Design {
    /// Two variants that differ in exactly one factor.
    package struct Step: Sendable, Hashable {
        package var factor: String
        /// The levels of the baseline and of the variant. The baseline has the component, or the lower or earlier level.
        package var from: String
        package var to: String
        /// Ids of the variants.
        package var baseline: String
        package var variant: String
        var isRemoval = false

        /// The component that the step removes, or nil for any other step.
        package var component: String? { isRemoval ? factor : nil }
    }
}

/// Chooses the pairs of variants that an experiment asks about. Their number grows linearly with that of the variants.
///
/// - An ordered factor: each level against the next.
/// - Any other: all pairs of levels, or each against the first if there are many.
/// - The model: the same, at equal levels of the factors that both models have, and at the first level of the others.
struct PlannedComparisons {
    /// The steps of each factor of a model are one family. Its components together are one, unless three or more form a
    /// factorial design: then the main effects are the planned tests, and the contrasts of each component are its simple effects.
    private(set) var families: [[Design.Step]] = []

    private static let mostLevelsForAllPairs = 8

    init(_ variants: [Design.DesignedVariant], _ factors: [Factor], factorials: [Factorial]) {
        // Comparisons go from the full model downwards, whatever the order of the rows.
        let components = factors.components
        let models = variants.grouped(by: \.model).map { modelVariants in
            let rows = Dictionary(grouping: modelVariants) { $0.rank(amongComponents: components) }
            return rows.sorted { $0.key.lexicographicallyPrecedes($1.key) }.flatMap(\.value)
        }
        for model in models {
            let steps = factors.filter { $0.kind != .model }.map { Self.steps(along: $0, among: model) }
            let removals = steps.filter { $0.first?.component != nil }
            let isFactorial = factorials.contains { $0.model == model[0].model && $0.components.count > 2 }
            families += steps.filter { $0.first?.component == nil }
            families += isFactorial ? removals : [Array(removals.joined())]
        }
        families.removeAll(where: \.isEmpty)
        guard !families.isEmpty, models.count > 1 else { return }
        families.append(
            Self.pairs(count: models.count, areOrdered: false).flatMap {
                Self.steps(from: models[$0.first], to: models[$0.second])
            })
    }

    private struct LevelPair {
        var first: Int
        var second: Int
    }

    private static func pairs(count: Int, areOrdered: Bool) -> [LevelPair] {
        (0..<count).dropFirst().flatMap { second in
            let firsts: [Int] =
                if areOrdered {
                    [second - 1]
                } else if count > mostLevelsForAllPairs {
                    [0]
                } else {
                    Array(0..<second)
                }
            return firsts.map { LevelPair(first: $0, second: second) }
        }
    }

    /// Returns the comparisons between levels of one factor. A variant in which some factor has no effect matches all its
    /// levels.
    private static func steps(along factor: Factor, among variants: [Design.DesignedVariant]) -> [Design.Step]
    {
        let name = factor.name
        let withFactor = variants.filter { $0.levels[name] != nil }
        let used = Set(withFactor.map { $0.levels[name] })
        let levels = factor.levels.map(\.name).filter(used.contains)
        var partners: [String: [(level: String, isLater: Bool)]] = [:]
        for pair in pairs(count: levels.count, areOrdered: factor.isOrdered) {
            partners[levels[pair.first], default: []].append((levels[pair.second], true))
            partners[levels[pair.second], default: []].append((levels[pair.first], false))
        }
        let idsByLevels = Dictionary(withFactor.map { ($0.levels, $0.id) }) { first, _ in first }
        let factorSets = withFactor.map { Set($0.levels.keys) }.uniqued()
        // For each variant, change its level of this factor to a partner level, and look up the variant that has the resulting
        // levels. That variant may have fewer factors, so each set of factors is tried. Two variants with the same factors
        // would find each other, so only the one with the earlier level adds the step.
        var steps: [Design.Step] = []
        for variant in withFactor {
            let level = variant.levels[name] ?? ""
            for factorSet in factorSets where factorSet.isSubset(of: variant.levels.keys) {
                var key = variant.levels.filter { factorSet.contains($0.key) }
                for partner in partners[level] ?? []
                where partner.isLater || factorSet.count < variant.levels.count {
                    key[name] = partner.level
                    guard let other = idsByLevels[key] else { continue }
                    var step: Design.Step =
                        partner.isLater
                        ? .init(
                            factor: name, from: level, to: partner.level, baseline: variant.id, variant: other
                        )
                        : .init(
                            factor: name, from: partner.level, to: level, baseline: other, variant: variant.id
                        )
                    step.isRemoval = factor.kind == .component
                    steps.append(step)
                }
            }
        }
        return steps
    }

    /// Returns the comparisons between two models, at equal levels of the factors that both have.
    private static func steps(from baselines: [Design.DesignedVariant], to variants: [Design.DesignedVariant])
        -> [Design
        .Step]
    {
        let shared = Set(baselines.flatMap(\.levels.keys)).intersection(variants.flatMap(\.levels.keys))
        func key(_ variant: Design.DesignedVariant) -> [String: String] {
            variant.levels.filter { shared.contains($0.key) }
        }
        func step(_ baseline: Design.DesignedVariant, _ variant: Design.DesignedVariant) -> Design.Step {
            Design.Step(
                factor: Factor.modelName, from: baseline.model, to: variant.model, baseline: baseline.id,
                variant: variant.id)
        }
        let others = Dictionary(variants.map { (key($0), $0) }) { first, _ in first }
        let steps = baselines.uniqued(by: key).compactMap { baseline in
            others[key(baseline)].map { step(baseline, $0) }
        }
        return steps.isEmpty ? [step(baselines[0], variants[0])] : steps
    }
}

/// The result of a planned comparison in one metric.
package struct Contrast: Sendable, Equatable {
    package var metric: String
    package var step: Design.Step
    /// The variant minus the baseline.
    package var assessment: Assessment
}

/// In files, the fields of the step and of the assessment are listed beside the metric.
extension Contrast: Codable {
    private enum CodingKeys: String, CodingKey { case metric, factor, from, to, component, variant, baseline }

    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        func text(_ key: CodingKeys) throws -> String { try fields.decode(String.self, forKey: key) }
        metric = try text(.metric)
        step = Design.Step(
            factor: try text(.factor), from: try text(.from), to: try text(.to),
            baseline: try text(.baseline),
            variant: try text(.variant), isRemoval: fields.contains(.component))
        assessment = try Assessment(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric, forKey: .metric)
        try fields.encode(step.factor, forKey: .factor)
        try fields.encode(step.from, forKey: .from)
        try fields.encode(step.to, forKey: .to)
        try fields.encodeIfPresent(step.component, forKey: .component)
        try fields.encode(step.variant, forKey: .variant)
        try fields.encode(step.baseline, forKey: .baseline)
        try assessment.encode(to: encoder)
    }
}
