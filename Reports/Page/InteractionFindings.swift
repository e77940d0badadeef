import Statistics

/// Says where the effect of one factor depends on another. Only a significant interaction counts: an effect that is
/// significant at one level and not at the other may be the same at both.
struct InteractionFindings {
    /// An interaction, read as the effect of its first factor at both levels of the second.
    private struct Reading {
        var interaction: Interaction
        var metric: MetricInfo
        /// The position of the second factor's level at which the effect is larger.
        var strong: Int
        /// From the first level to the last, at that level and at the other. Positive is better.
        var strongEffect: Double
        var weakEffect: Double
        var size: Double
        /// Whether the effect is significant at the one level, and absent or opposite at the other.
        var isCondition: Bool

        var group: [String] {
            [interaction.first.name, interaction.second.name, "\(isCondition)"]
                + (isCondition ? ["\(strong)", "\(strongEffect > 0)"] : [])
        }
    }

    private let suite: PageSuite
    private var readings: [Reading] = []

    init(_ suite: PageSuite) {
        self.suite = suite
        for interaction in suite.sections.comparisons.interactions
        where interaction.assessment.verdict.isDifference {
            guard let metric = suite.metrics.first(where: { $0.id == interaction.metric }) else { continue }
            let both = [interaction, interaction.transposed].filter { $0.first.kind != .model }.map {
                reading($0, metric)
            }
            // The factor with the larger effect is the condition of the other.
            let conditions = both.filter(\.isCondition)
            let best = (conditions.isEmpty ? both : conditions).min { $0.size < $1.size }
            readings += [best].compactMap(\.self)
        }
        readings.sort { $0.size > $1.size }
    }

    /// Whether a statement about the factor alone would mislead.
    func isConditional(_ factor: Factor, in metric: MetricInfo) -> Bool {
        readings.contains { $0.isCondition && $0.metric == metric && $0.interaction.first == factor }
    }

    private func change(in square: Interaction.Square, at level: Int) -> PageSuite.Change {
        PageSuite.Change(from: square.ids[0][level], to: square.ids[1][level], step: nil)
    }

    private func effect(_ change: PageSuite.Change, _ metric: MetricInfo) -> Double {
        metric.sign * ((suite.mean(change.variant, metric) ?? 0) - (suite.mean(change.baseline, metric) ?? 0))
    }

    private func reading(_ interaction: Interaction, _ metric: MetricInfo) -> Reading {
        let changes = [0, 1].map { level in interaction.squares.map { change(in: $0, at: level) } }
        let effects = changes.map { $0.reduce(0) { $0 + effect($1, metric) } / Double($0.count) }
        let strong = abs(effects[1]) > abs(effects[0]) ? 1 : 0
        let verdict: Verdict = effects[strong] > 0 ? .better : .worse
        let isShown = changes.map { $0.contains { suite.test($0, metric)?.verdict == verdict } }
        let remainder = effects[1 - strong] * (effects[strong] > 0 ? 1 : -1)
        let isAbsent = remainder <= min(interaction.assessment.margin, abs(effects[strong]) / 4)
        return Reading(
            interaction: interaction, metric: metric, strong: strong, strongEffect: effects[strong],
            weakEffect: effects[1 - strong],
            size: metric.size(of: effects[strong], from: interaction.assessment.baselineMean),
            isCondition: isShown[strong] && !isShown[1 - strong] && isAbsent)
    }

    var findings: [Finding] { readings.grouped(by: \.group).map(finding) }

    private func finding(_ alike: [Reading]) -> Finding {
        let first = alike[0]
        let metric = first.metric
        let factor = first.interaction.first
        let other = first.interaction.second
        let name = suite.labels.name(of: factor)
        let levels = [first.strong, 1 - first.strong].map { suite.labels.level(other.ends[$0], of: other) }
        let rest = alike.dropFirst().map(\.metric)
        var finding = Finding(
            kind: first.isCondition ? .condition : .interaction, title: "",
            text: values(first, levels: levels),
            remark: rest.isEmpty ? "" : "The same holds for \(suite.names(rest)).", metric: metric,
            factor: factor)
        guard first.isCondition else {
            let partner = other.kind == .model ? "the model" : suite.labels.name(of: other)
            finding.title =
                "The effect of \(name) on \(suite.name(metric)) depends significantly on \(partner)."
            finding.size = metric.size(
                of: first.strongEffect - first.weakEffect, from: first.interaction.assessment.baselineMean)
            return finding
        }
        // The last level of a component is “off”.
        let helps = (first.strongEffect > 0) == (factor.kind != .component)
        let subject =
            factor.kind == .component
            ? name : factor.isOrdered ? "Raising \(name)" : suite.labels.level(factor.ends[1], of: factor)
        // Nothing is known about the levels in between.
        var condition =
            other.levels.count > 2 ? "with \(levels[0]), but not with \(levels[1])" : "only with \(levels[0])"
        if other.kind == .component { condition = "only when \(other.name) is \(other.ends[first.strong])" }
        finding.title = "\(subject) \(helps ? "helps" : "harms") \(suite.name(metric)) \(condition)."
        finding.size = first.size
        return finding
    }

    /// The four cells of the main table that show it; empty if the table lacks them.
    private func values(_ reading: Reading, levels: [String]) -> String {
        let metric = reading.metric
        let factor = reading.interaction.first
        let shown = reading.interaction.squares.filter { $0.ids.joined().allSatisfy(suite.variants.contains) }
        let typical = shown.first { square in
            let strong = effect(change(in: square, at: reading.strong), metric)
            let weak = effect(change(in: square, at: 1 - reading.strong), metric)
            return (strong - weak) * (reading.strongEffect - reading.weakEffect) > 0
                && strong * reading.strongEffect > 0
        }
        guard let typical else { return "" }
        let texts = zip([reading.strong, 1 - reading.strong], levels).map { position, level in
            let change = change(in: typical, at: position)
            return
                "\(suite.value(change.baseline, metric)) → \(suite.value(change.variant, metric)) with \(level)"
        }
        let ends = factor.ends.map { Phrase.abridged($0) }
        let action = factor.kind == .component ? "Removing it" : "From \(ends[0]) to \(ends[1])"
        return "\(action): \(texts[0]), \(texts[1])."
    }
}
