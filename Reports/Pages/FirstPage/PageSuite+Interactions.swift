import Statistics

// Where the effect of one factor depends on another. Only a significant interaction counts: an effect that is significant at
// one level and not at the other may be the same at both.
extension PageSuite {
    /// A significant interaction in one metric.
    private struct Reading {
        var interaction: Interaction
        var difference: Lead
        /// The position of the condition's level at which the effect is larger, and its size there.
        var strong: Int
        var size: Double
        /// The effect at that level, if it is shown there and ruled out at the other.
        var exclusive: Lead?

        /// Whether the last level of the factor is the better one.
        var isGain: Bool { exclusive?.contrast == interaction.effects[strong] }
    }

    var interactionFindings: [Finding] {
        design.interactions.flatMap { directions in
            let readings = metrics.compactMap { metric in
                let both = directions.filter { $0.factor.kind != .model }.compactMap { reading($0, metric) }
                let exclusive = both.filter { $0.exclusive != nil }
                // The factor with the larger effect is the condition of the other.
                return (exclusive.isEmpty ? both : exclusive).min { $0.size < $1.size }
            }
            return readings.sorted { $0.size > $1.size }.grouped { title($0, metric: "") }.map(finding)
        }
    }

    private func reading(_ interaction: Interaction, _ metric: MetricInfo) -> Reading? {
        guard
            let difference = Lead(interaction.contrast, in: metric, test: test(interaction.contrast, metric))
        else { return nil }
        let tests = interaction.effects.compactMap { test($0, metric) }
        guard tests.count == 2 else { return nil }
        let strong = abs(tests[1].difference) > abs(tests[0].difference) ? 1 : 0
        var reading = Reading(
            interaction: interaction, difference: difference, strong: strong,
            size: metric.size(of: tests[strong]))

        // Two ends say nothing about the levels between them.
        let isBinary = interaction.factor.levels.count == 2 && interaction.condition.levels.count == 2
        if isBinary, metric.measuresQuality,
            tests[1 - strong].excludesChange(withSign: tests[strong].difference > 0 ? 1 : -1)
        {
            reading.exclusive = Lead(interaction.effects[strong], in: metric, test: tests[strong])
        }
        return reading
    }

    private func title(_ reading: Reading, metric: String) -> String {
        let factor = reading.interaction.factor
        let condition = reading.interaction.condition
        guard reading.exclusive != nil else {
            return
                "The effect of \(name(of: factor)) on \(metric) depends significantly on \(name(of: condition))."
        }
        // The last level of a component is “off”.
        let helps = reading.isGain != (factor.kind == .component)
        let subject = factor.kind == .component ? factor.name : labels.level(factor.ends[1], of: factor)
        let level = condition.ends[reading.strong]
        let clause =
            condition.kind == .component
            ? "when \(condition.name) is \(level)" : "with \(labels.level(level, of: condition))"
        return "\(subject) \(helps ? "helps" : "harms") \(metric) only \(clause)."
    }

    private func finding(_ alike: [Reading]) -> Finding {
        let first = alike[0]
        let metric = first.difference.metric
        let interaction = first.interaction
        let texts = [first.strong, 1 - first.strong].map { position in
            let level = labels.level(interaction.condition.ends[position], of: interaction.condition)
            return "\(values(interaction.effects[position], metric)) with \(level)"
        }
        let ends = interaction.factor.ends.map { Phrase.abridged($0) }
        let action = interaction.factor.kind == .component ? "Removing it" : "From \(ends[0]) to \(ends[1])"
        let rest = alike.dropFirst().map(\.difference.metric)

        var finding = Finding(
            kind: first.exclusive == nil ? .interaction : .condition,
            size: first.exclusive?.size ?? 2 * first.difference.size,
            title: title(first, metric: name(metric)),
            text:
                "\(action)\(interaction.effects[0].isPair ? "" : ", on average"): \(texts[0]), \(texts[1]).",
            remark: rest.isEmpty ? "" : "The same holds for \(names(rest)).", metric: metric,
            factor: interaction.factor)
        finding.leads = alike.compactMap(\.exclusive)
        finding.claims =
            alike.map(\.difference).map { Claim(.interaction, $0.contrast, in: $0.metric, tests: [$0.test]) }
            + finding.leads.map(\.claim)
        return finding
    }
}
