import Statistics

/// Whether the effect of one factor depends on the level of another, in one metric.
///
/// Each factor is taken at its first and its last level. The difference of the two effects is computed for every sample and
/// seed, averaged over the remaining factors, and tested like any paired difference. In a 2×2×2 ablation this is the
/// interaction of ``FactorialEffect``.
struct Interaction: Sendable {
    /// Four variants that differ only in the two factors.
    struct Square: Sendable {
        /// Ids, by the level of the first factor and then of the second: 0 is the first level, and 1 the last.
        var ids: [[String]]

        var transposed: Square { Square(ids: [[ids[0][0], ids[1][0]], [ids[0][1], ids[1][1]]]) }
    }

    var metric: String
    var first: Factor
    var second: Factor
    var squares: [Square]
    var assessment: Assessment

    /// The same with the factors exchanged.
    var transposed: Interaction {
        Interaction(
            metric: metric, first: second, second: first, squares: squares.map(\.transposed),
            assessment: assessment)
    }

    /// For all pairs of factors, corrected as one family.
    ///
    /// - Parameter effects: those of the metric that factorial designs have. They keep their verdicts.
    static func all(
        in metric: MetricInfo, _ design: Design, effects: [FactorialEffect], _ content: ReportContent,
        _ aggregates: Aggregates, _ bootstrap: ClusterBootstrap
    ) -> [Interaction] {
        let factors = design.factors.filter { $0.levels.count > 1 }
        guard factors.count > 1 else { return [] }
        let ranked = Set(aggregates.common[metric.id]?.systems ?? [])
        var method = Assessment.Method(metric, content.margins, bootstrap)
        method.direction = .neither
        func average(_ ids: [String]) -> ScoreColumn {
            ScoreColumn(
                averaging: ids.map {
                    ScoreColumn($0, metric, in: content, scores: aggregates.compared($0, metric.id))
                })
        }
        var known: [Interaction] = []
        var measured: [Interaction] = []
        for (index, first) in factors.enumerated() {
            for second in factors[(index + 1)...] {
                let squares = squares(first, second, in: design).filter {
                    ranked.isSuperset(of: $0.ids.joined())
                }
                guard !squares.isEmpty else { continue }
                func interaction(_ assessment: Assessment) -> Interaction {
                    Interaction(
                        metric: metric.id, first: first, second: second, squares: squares,
                        assessment: assessment)
                }
                let effect = effects.first { $0.components.map(\.rawValue) == [first.name, second.name] }
                if let effect, design.factorials.count == 1 {
                    known.append(interaction(effect.assessment))
                    continue
                }
                let pair = ColumnPair(
                    average(squares.flatMap { [$0.ids[0][0], $0.ids[1][1]] }),
                    average(squares.flatMap { [$0.ids[0][1], $0.ids[1][0]] }))
                if let assessment = pair.assessment(method) { measured.append(interaction(assessment)) }
            }
        }
        for (index, assessment) in Assessment.corrected(measured.map(\.assessment)).enumerated() {
            measured[index].assessment = assessment
        }
        return known + measured
    }

    private static func squares(_ first: Factor, _ second: Factor, in design: Design) -> [Square] {
        let others = design.factors.filter { $0 != first && $0 != second }
        let groups = design.variants.map(\.id).grouped { id in others.map { design.level(of: id, in: $0) } }
        return groups.compactMap { members in
            let ids = first.ends.map { one in
                second.ends.compactMap { other in
                    members.first {
                        design.level(of: $0, in: first) == one && design.level(of: $0, in: second) == other
                    }
                }
            }
            return ids.allSatisfy { $0.count == 2 } ? Square(ids: ids) : nil
        }
    }
}

extension Factor {
    /// The names of its first and its last level.
    var ends: [String] { [levels.first, levels.last].compactMap { $0?.name } }
}
