import Analysis
import Statistics

// Where the effect of one factor depends on another. Only a significant interaction counts: an effect that is significant at
// one level and not at the other may be the same at both.
extension PageTestSet {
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

    /// A line for each pair of factors that interact, then for three or more components of a factorial design.
    var interactionFindings: [Finding] {
        let higher = design.factorials.flatMap { factorial in
            factorial.combinations.filter { $0.count > 2 }.compactMap { interaction(of: $0, in: factorial) }
        }
        return twoWayInteractions + higher
    }

    /// Ends the interactions of a factorial design; empty if none was tested, or if all were found.
    func absenceOfInteractions(besides found: Int) -> [Finding] {
        guard isFactorial, found < design.interactions.count else { return [] }
        let isTested = design.interactions.contains { directions in
            metrics.contains { test(directions[0].contrast, $0)?.isTested == true }
        }
        guard isTested else { return [] }
        return [
            Finding(
                kind: .noInteraction, title: "No \(found > 0 ? "other " : "")interaction is significant.",
                text: "")
        ]
    }

    private func interaction(of components: [String], in factorial: Factorial) -> Finding? {
        let contrast = factorial.contrast(of: components)
        let differences = metrics.compactMap { Lead(contrast, in: $0, test: test(contrast, $0)) }
        guard !differences.isEmpty else { return nil }
        let owner = design.factorials.count > 1 ? " of \(factorial.title)" : ""
        let subject = factorial.components.count == 3 ? "All three components" : Phrase.list(components)
        let meaning = components.count == 3 ? ": the interaction of two depends on the third" : ""
        return Finding(
            kind: .interaction, title: "\(subject)\(owner) interact",
            text: "significantly in \(names(differences.map(\.metric)))\(meaning).",
            claims: differences.map(claim(ofInteraction:)))
    }

    private func claim(ofInteraction difference: Lead) -> Claim {
        Claim(.interaction, difference.contrast, in: difference.metric, tests: [difference.test])
    }

    private var twoWayInteractions: [Finding] {
        design.interactions.compactMap { directions in
            let readings = metrics.compactMap { metric in
                let both = directions.filter { $0.factor.kind != .model }.compactMap { reading($0, metric) }
                let exclusive = both.filter { $0.exclusive != nil }
                // The factor with the larger effect is the condition of the other.
                return (exclusive.isEmpty ? both : exclusive).min { $0.size < $1.size }
            }
            return readings.isEmpty ? nil : finding(readings.sorted { $0.size > $1.size })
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
                "Interaction: the effect of \(name(of: factor)) on \(metric) depends on \(name(of: condition))."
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

    private func finding(_ readings: [Reading]) -> Finding {
        let first = readings[0]
        let metric = first.difference.metric
        let interaction = first.interaction
        let texts = [first.strong, 1 - first.strong].map { position in
            let level = labels.level(interaction.condition.ends[position], of: interaction.condition)
            // Like a main effect, that of a component is what it adds.
            let step = interaction.effects[position]
            let effect = test(interaction.factor.kind == .component ? step.reversed : step, metric)
            return "\(NumberFormat.signed(effect?.difference, of: metric)) with \(level)"
        }
        let ends = interaction.factor.ends
        let action =
            interaction.factor.kind == .component
            ? "The effect" : "The effect of going from \(ends[0]) to \(ends[1])"
        let rest = readings.dropFirst().map(\.difference.metric)

        var finding = Finding(
            kind: first.exclusive == nil ? .interaction : .condition,
            size: first.exclusive?.size ?? 2 * first.difference.size,
            title: title(first, metric: name(metric)),
            text:
                "\(action) is \(texts[0]), and \(texts[1]).",
            remark: rest.isEmpty ? "" : "The two also interact in \(names(rest)).", metric: metric,
            factor: interaction.factor)
        finding.leads = [first.exclusive].compactMap(\.self)
        finding.claims = readings.map { claim(ofInteraction: $0.difference) } + finding.leads.map(\.claim)
        return finding
    }
}
