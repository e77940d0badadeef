import Statistics

extension Headline {
    /// Which model is best in which metrics, where the models are equivalent, and what remains open.
    var modelParagraph: [Span] {
        let untested = metrics.filter { sections.leaders[$0.id]?.systems.isEmpty != false }
        let reasons = notTested(untested, reason: reasonForNoRanking)
        guard untested.count < metrics.count else {
            if untested.allSatisfy({ sections.leaders[$0.id]?.undecided == .differentVideos }) {
                return [.strong("The models have different videos"), " and are not ranked."]
            }
            return [
                .strong("Not enough data to compare the models."),
                .text(" " + reasons.joined(separator: " ")),
            ]
        }
        let standings = metrics.compactMap(standing)
        let won = standings.filter { !$0.lead.others.isEmpty }
        let outright = won.filter(\.isOutright)
        let sentences =
            winners(outright.filter { isTrustworthy($0.lead) }, "is significantly best in")
            + winners(outright.filter { !isTrustworthy($0.lead) }, "has the best")
            + sharedLeads(won.filter { !$0.isOutright })
            + (undecided(standings.filter(\.lead.others.isEmpty)) + reasons + caveats(about: won.map(\.lead)))
            .map { [Span.text($0)] }
        return Array(sentences.joined(separator: [" "]))
    }

    /// How the model with the best mean stands against the others in one metric.
    private struct Standing {
        /// Over the models that are worse.
        var lead: Lead
        /// Ids of the models that are equivalent to the best one, and of those for which there is not enough data.
        var equivalent: [String]
        var open: [String]
        /// The tests of all pairs of models.
        var tests: [Assessment]
        /// `CLIPSIM (31.2, next: SEINE 29.8)`
        var text: String
        /// The relative distance to the next model.
        var size: Double

        var isOutright: Bool { equivalent.isEmpty && open.isEmpty }
    }

    private func standing(in metric: MetricInfo) -> Standing? {
        guard let best = sections.leaders[metric.id]?.systems.first else { return nil }
        let sign = metric.direction == .higher ? 1.0 : -1.0
        let ranked = sections.aggregates.common[metric.id]?.systems ?? []
        let rivals = ranked.filter { $0 != best }
            .sorted { sign * (mean(metric, $0) ?? 0) > sign * (mean(metric, $1) ?? 0) }
        guard let next = rivals.first else { return nil }
        func test(_ rival: String) -> Assessment? {
            comparisons.assessment(of: best, against: rival, in: metric.id)
        }
        let worse = rivals.filter { test($0)?.verdict == .better }
        let equivalent = rivals.filter { test($0)?.verdict == .equivalent }
        let values = "\(value(metric, best)), next: \(title(next)) \(value(metric, next))"
        return Standing(
            lead: Lead(metric: metric, winner: best, others: worse),
            equivalent: equivalent,
            open: rivals.filter { ![.better, .equivalent].contains(test($0)?.verdict) },
            tests: comparisons.assessments(among: ranked, in: metric.id),
            text: "\(Self.name(metric)) (\(values))", size: test(next)?.relativeSize ?? 0)
    }

    private func title(_ system: String) -> String { sections.titles[system] ?? system }

    /// `a, b, c, d and 40 more`
    private func titles(_ systems: [String]) -> String {
        let named =
            systems.count > 8
            ? systems.prefix(4).map(title) + ["\(systems.count - 4) more"] : systems.map(title)
        return Self.list(named)
    }

    /// The clearest lead first.
    private func listed(_ standings: [Standing]) -> String {
        Self.shortList(standings.sorted { $0.size > $1.size }.map(\.text))
    }

    /// A sentence for each model that is better than all others in some metrics.
    private func winners(_ standings: [Standing], _ verb: String) -> [[Span]] {
        standings.grouped(by: \.lead.winner).sorted { $0.count > $1.count }.map { won in
            [.strong(title(won[0].lead.winner)), .text(" \(verb) \(listed(won)).")]
        }
    }

    /// A sentence for each model that is better than some others, but not than all.
    private func sharedLeads(_ standings: [Standing]) -> [[Span]] {
        standings.grouped { [[$0.lead.winner], $0.equivalent.sorted(), $0.open.sorted()] }.map { alike in
            let first = alike[0]
            var clauses = [
                " is better than \(CountText.text(first.lead.others.count, "other model")) in \(listed(alike))"
            ]
            if !first.equivalent.isEmpty {
                let margin = withinMargin(alike.map(\.lead.metric))
                clauses.append("it is equivalent to \(titles(first.equivalent)) \(margin)")
            }
            if !first.open.isEmpty {
                clauses.append(
                    "there is not enough data to rank it above \(titles(first.open))")
            }
            return [.strong(title(first.lead.winner)), .text(clauses.joined(separator: "; ") + ".")]
        }
    }

    /// Sentences about the metrics in which the best model was not shown to be better than any other.
    private func undecided(_ standings: [Standing]) -> [String] {
        var equivalent: [Standing] = []
        var open: [MetricInfo] = []
        var partial: [MetricInfo] = []
        for standing in standings {
            if standing.open.isEmpty {
                equivalent.append(standing)
            } else if standing.tests.contains(where: { $0.isSignificant || $0.verdict == .equivalent }) {
                partial.append(standing.lead.metric)
            } else {
                open.append(standing.lead.metric)
            }
        }
        let names = Self.shortList(equivalent.map { Self.name($0.lead.metric, equivalentBy: $0.tests) })
        let margin = withinMargin(equivalent.map(\.lead.metric))
        let subject =
            systems.count == 2 ? "The models are equivalent" : "All models are equivalent to the best"
        let sentences: [String?] = [
            equivalent.isEmpty ? nil : "\(subject) \(margin) in \(names).",
            partial.isEmpty
                ? nil : "There is not enough data to name a best model in \(Self.names(partial)).",
            open.isEmpty ? nil : "There is not enough data to tell the models apart in \(Self.names(open)).",
        ]
        return sentences.compactMap(\.self)
    }

    private func reasonForNoRanking(_ metric: MetricInfo) -> String {
        let ranked = sections.aggregates.common[metric.id]?.systems ?? []
        let shortfall = comparisons.shortfall(among: ranked, in: metric.id)
        return shortfall?.text ?? sections.leaders[metric.id]?.undecided?.text ?? "a model lacks videos"
    }
}
