import Statistics

extension ReportSections {
    /// How the variants of a sweep stand in one metric.
    private struct Standing {
        var metric: MetricInfo
        /// Id of the one with the best mean; the first of several.
        var best: String
        /// The others that are not significantly worse; nil if the differences could not be tested.
        var tied: [String]?
    }

    /// Empty unless a setting or the training step varies. Means of a run that stopped early are not ranked.
    private var standings: [Standing] {
        guard !design.variedSettings.isEmpty, content.stopping == nil else { return [] }
        return scoredMetrics.filter { $0.direction != .neither }.compactMap { metric in
            let sign = metric.direction == .higher ? 1.0 : -1.0
            let groups = (aggregates.common[metric.id]?.systems ?? [])
                .filter { design.variant($0)?.levels.isEmpty == false }
                .compactMap { aggregates.group(system: $0, metric: metric.id) }
            guard groups.count > 1,
                let best = groups.max(by: { sign * $0.summary.mean < sign * $1.summary.mean })?.system
            else { return nil }
            let others = groups.map(\.system).filter { $0 != best }
            let tests = others.map { comparisons.assessment(of: best, against: $0, in: metric.id) }
            guard tests.allSatisfy({ $0?.isTested == true }) else {
                return Standing(metric: metric, best: best)
            }
            return Standing(
                metric: metric, best: best, tied: zip(others, tests).filter { $1?.lead != 1 }.map(\.0))
        }
    }

    private func names(of systems: [String]) -> [String] { systems.map { titles[$0] ?? $0 } }

    func bestTable(_ factorNames: FactorNames) -> Table? {
        let rows = standings.map { standing in
            let tied = standing.tied.map { $0.isEmpty ? "none" : SettingsSummary.list(names(of: $0)) }
            return ([Self.title(standing.metric)] + names(of: [standing.best]) + [tied ?? "not tested"]).map {
                Table.Cell($0)
            }
        }
        guard !rows.isEmpty else { return nil }
        return Table(
            Table.Names("best-\(factorNames.noun)s"), "The best \(factorNames.noun) in each metric.",
            "Tied: not significantly worse than it.", Table.texts("Metric", "Best value", "Tied"), rows)
    }

    /// Names the variant with the best value in most metrics, and those that are not significantly worse in these.
    var bestConclusion: [Span]? {
        let all = standings
        let wins = all.grouped(by: \.best)
        guard let most = wins.map(\.count).max() else { return nil }
        let noun = FactorNames(content.systems, design).noun
        let winners = wins.filter { $0.count == most }
        let share = "the best value in \(most) of \(CountText.text(all.count, "metric"))"
        guard winners.count == 1, let won = winners.first else {
            let ids = Set(winners.map { $0[0].best })
            let listed = Phrase.list(names(of: design.variants.map(\.id).filter(ids.contains)))
            return [.strong("No single best \(noun):"), .text(" \(listed) each have \(share).")]
        }
        let best = won[0].best
        var sentences = [" with \(share)."]
        let ties = won.compactMap(\.tied)
        if let first = ties.first {
            let sets = ties.map(Set.init)
            let tied = names(of: first.filter { id in sets.allSatisfy { $0.contains(id) } })
            let listed = tied.count > 5 ? tied.prefix(4) + ["\(tied.count - 4) more"] : tied
            if !tied.isEmpty {
                sentences.append(
                    "Tied with it, because not significantly worse there: \(Phrase.list(listed)).")
            }
        } else {
            sentences.append("There are too few samples to test the differences.")
        }
        let lost = all.filter {
            comparisons.assessment(of: best, against: $0.best, in: $0.metric.id)?.lead == -1
        }
        if !lost.isEmpty {
            sentences.append("Another is significantly better in \(Phrase.names(lost.map(\.metric))).")
        }
        return [.strong("Best \(noun): \(names(of: [best])[0]),"), .text(sentences.joined(separator: " "))]
    }
}
