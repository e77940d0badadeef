/// The mean of some variants minus the mean of as many baselines. A pair, an average effect and an interaction all have
/// this form.
package struct VariantContrast: Hashable, Sendable {
    /// Ids of variants.
    package var variants: [String]
    package var baselines: [String]

    package init(variants: [String], baselines: [String]) {
        self.variants = variants
        self.baselines = baselines
    }

    package var reversed: VariantContrast { VariantContrast(variants: baselines, baselines: variants) }
    package var isPair: Bool { variants.count == 1 }

    /// Half the difference of two contrasts of the same length.
    func minus(_ other: VariantContrast) -> VariantContrast {
        VariantContrast(variants: variants + other.baselines, baselines: baselines + other.variants)
    }
}

extension VariantContrast {
    package init(_ variant: String, against baseline: String) {
        self.init(variants: [variant], baselines: [baseline])
    }

    package init(_ steps: [Design.Step]) {
        self.init(variants: steps.map(\.variant), baselines: steps.map(\.baseline))
    }
}

/// How much the effect of one factor depends on another. Each factor is taken at its first and its last level, and the effect is
/// averaged over the remaining factors.
package struct Interaction {
    package var factors: [Factor]
    package var contrast: VariantContrast

    /// nil unless some four variants differ only in the two factors.
    fileprivate init?(of factor: Factor, with condition: Factor, in design: Design) {
        // The corners are the four combinations of first and last levels. A square is four variants, one at each corner. Its
        // first two give the effect of `factor` at the first level of `condition`, and its last two give it at the last level.
        let corners = condition.ends.flatMap { level in factor.ends.map { [$0, level] } }
        let squares = design.slices(along: [factor, condition]).map { group in
            corners.compactMap { corner in
                group.first { id in [factor, condition].map { design.level(of: id, in: $0) } == corner }
            }
        }.filter { $0.count == corners.count }
        guard !squares.isEmpty else { return nil }
        let effects = [0, 2].map { start in
            VariantContrast(variants: squares.map { $0[start + 1] }, baselines: squares.map { $0[start] })
        }
        factors = [factor, condition]
        contrast = effects[1].minus(effects[0])
    }
}

extension Design {
    /// The groups of variants that differ only in some factors.
    package func slices(along varied: [Factor]) -> [[String]] {
        let others = factors.filter { !varied.contains($0) }
        let variantIDs = variants.map(\.id).filter { id in varied.allSatisfy { level(of: id, in: $0) != nil }
        }
        return variantIDs.grouped { id in others.map { level(of: id, in: $0) } }
    }

    /// The interaction of each pair of factors for which the design has one.
    package var interactions: [Interaction] {
        factors.filter { $0.levels.count > 1 }.allPairs.compactMap {
            Interaction(of: $0[0], with: $0[1], in: self)
        }
    }

    /// The average effect of removing each component.
    package var removals: [VariantContrast] {
        steps.filter { $0.component != nil }.grouped(by: \.factor).map(VariantContrast.init)
    }

    /// The contrasts that a report may test in addition to pairs of variants.
    var compoundContrasts: [VariantContrast] {
        var all = removals + interactions.map(\.contrast)
        all += factorials.flatMap { $0.combinations.map($0.contrast) }
        return all.filter { !$0.isPair }.uniqued { Set([$0.variants.sorted(), $0.baselines.sorted()]) }
    }
}

extension Factorial {
    /// Returns the contrast that measures the ``FactorialEffect`` of some components.
    package func contrast(of components: [String]) -> VariantContrast {
        func side(_ parity: Int) -> [String] {
            let rows = ([[]] + combinations).filter { absent in
                components.count(where: absent.contains) % 2 == parity
            }
            return rows.compactMap { variants[$0] }
        }
        return VariantContrast(variants: side(0), baselines: side(1))
    }
}

extension Factor {
    /// The names of its first and its last level.
    package var ends: [String] { [levels.first, levels.last].compactMap { $0?.name } }
}

extension Array {
    /// All pairs of elements, each with the earlier element first.
    package var allPairs: [[Element]] {
        indices.flatMap { second in self[..<second].map { [$0, self[second]] } }
    }
}
