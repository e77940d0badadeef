import Statistics

extension Headline {
    /// A paragraph for each factor, the most important component first, and one about what the verdicts leave open.
    var factorParagraphs: [[Span]] {
        let design = sections.design
        let contrasts = Dictionary(grouping: comparisons.contrasts, by: \.step)
        let models = design.steps.filter { !$0.changesModel }.grouped { design.variant($0.baseline)?.model }
        let changes = models.map { self.changes(of: $0, contrasts) }
        let all = changes.joined().flatMap(\.results)
        let untested = metrics.filter { metric in
            all.allSatisfy { $0.metric != metric || $0.outcome == .notTested }
        }
        let reasons = notTested(untested) { metric in
            all.filter { $0.metric == metric }.flatMap(\.tests).first?.notTested?.text ?? Self.lacksVideos
        }
        guard untested.count < metrics.count else {
            return [
                [
                    .strong(
                        "Not enough data to test any \(design.variedSettings.isEmpty ? "component" : "factor")."
                    ),
                    .text(" " + reasons.joined(separator: " ")),
                ]
            ]
        }
        let factors = changes.flatMap { paragraphs($0, namesModel: models.count > 1, omitting: untested) }
        let notes = interactions + reasons + caveats(about: leads)
        return factors + (notes.isEmpty ? [] : [[.text(notes.joined(separator: " "))]])
    }

    private static let lacksVideos = "the variants do not have the same videos"

    /// What removing a component, or changing a setting, does to one model.
    private struct Change {
        var factor: Factor
        var model: String
        var results: [Result]

        /// The largest relative loss among the tests that meet a condition.
        func largestLoss(where counts: (Assessment) -> Bool) -> Double {
            let losses = results.flatMap(\.tests).filter { ($0.difference > 0) == ($0.direction == .lower) }
            return losses.filter(counts).map(\.relativeSize).max() ?? 0
        }

        var provenLoss: Double { largestLoss { $0.verdict == .worse } }
    }

    /// All contrasts of one factor in one metric, or its main effect.
    private struct Result {
        enum Outcome { case worse, better, mixed, equivalent, notEnoughData, notTested }

        var metric: MetricInfo
        /// The variant minus the baseline.
        var tests: [Assessment]
        /// For each test, `88.0 → 64.6`.
        var changes: [String]
        /// Number of planned tests, some of which may be missing.
        var planned: Int

        var outcome: Outcome {
            let verdicts = tests.map(\.verdict)
            if verdicts.contains(.worse) { return verdicts.contains(.better) ? .mixed : .worse }
            if verdicts.contains(.better) { return .better }
            if verdicts.count(where: { $0 == .equivalent }) == planned { return .equivalent }
            return tests.allSatisfy { $0.notTested != nil } ? .notTested : .notEnoughData
        }

        private var differences: [Int] { tests.indices.filter { tests[$0].verdict.isDifference } }

        var size: Double { differences.map { tests[$0].relativeSize }.max() ?? 0 }

        /// `subject consistency (88.0 → 64.6, in 1 of 2 contrasts)`, with the values of the largest difference.
        var text: String {
            let largest = differences.first { tests[$0].relativeSize == size }
            let share = differences.count < planned ? ", in \(differences.count) of \(planned) contrasts" : ""
            return Headline.name(metric) + (largest.map { " (\(changes[$0])\(share))" } ?? "")
        }
    }

    /// - Parameter steps: those of one model.
    private func changes(of steps: [Design.Step], _ contrasts: [Design.Step: [Contrast]]) -> [Change] {
        let design = sections.design
        let model = design.variant(steps[0].baseline)?.model ?? ""
        let factorials = design.factorials.filter { $0.model == model }
        return steps.grouped(by: \.factor).compactMap { steps in
            let found = steps.flatMap { contrasts[$0] ?? [] }
            let results = metrics.map { metric in
                mainEffect(of: steps, in: factorials, metric) ?? result(found, planned: steps.count, metric)
            }
            return design.factors.first { $0.name == steps[0].factor }.map {
                Change(factor: $0, model: model, results: results)
            }
        }
    }

    /// nil unless the steps remove a component in a single factorial design.
    private func mainEffect(of steps: [Design.Step], in factorials: [Factorial], _ metric: MetricInfo)
        -> Result?
    {
        guard let component = steps[0].component, factorials.count == 1,
            let test = comparisons.effect([component], of: factorials[0], in: metric.id)?.reversed
        else { return nil }
        return Result(metric: metric, tests: [test], changes: [change(test, in: metric)], planned: 1)
    }

    private func result(_ contrasts: [Contrast], planned: Int, _ metric: MetricInfo) -> Result {
        let found = contrasts.filter { $0.metric == metric.id }
        return Result(
            metric: metric, tests: found.map(\.assessment),
            changes: found.map { contrast in
                let step = contrast.step
                // A sequential test may have ended before the samples of the means did.
                let values =
                    contrast.assessment.method == .confidenceSequence
                    ? change(contrast.assessment, in: metric)
                    : "\(value(metric, step.baseline)) → \(value(metric, step.variant))"
                return step.component == nil ? "\(values) from \(step.from) to \(step.to)" : values
            },
            planned: planned)
    }

    /// The settings of a model, then its components by what they matter.
    private func paragraphs(_ changes: [Change], namesModel: Bool, omitting untested: [MetricInfo])
        -> [[Span]]
    {
        let components = changes.filter { $0.factor.kind == .component }.sorted {
            $0.provenLoss > $1.provenLoss
        }
        // A component whose larger loss is merely uncertain may still matter more.
        let hasLeader =
            components.count > 1
            && components.dropFirst().allSatisfy {
                $0.largestLoss(where: \.isTested) < components[0].provenLoss
            }
        let settings = changes.filter { $0.factor.kind != .component }
        return (settings + components).enumerated().map { index, change in
            let model = namesModel ? " of \(change.model)" : ""
            let leader = settings.isEmpty ? " matters most" : " is the component that matters most"
            let rank = index == settings.count && hasLeader ? leader : ""
            let results = change.results.filter { !untested.contains($0.metric) }
            return [
                .strong("\(change.factor.fullName)\(model)\(rank)."),
                .text(" " + sentences(results, about: change.factor).joined(separator: " ")),
            ]
        }
    }

    private func sentences(_ results: [Result], about factor: Factor) -> [String] {
        let byOutcome = Dictionary(grouping: results, by: \.outcome)
        let isComponent = factor.kind == .component
        let action = isComponent ? "Removing" : factor.isOrdered ? "Raising" : "Changing"
        func names(_ results: [Result]) -> String { Self.names(results.map(\.metric)) }
        func changes(_ results: [Result]) -> String {
            Self.shortList(results.sorted { $0.size > $1.size }.map(\.text))
        }
        func equivalence(_ results: [Result]) -> String {
            let names = Self.shortList(results.map { Self.name($0.metric, equivalentBy: $0.tests) })
            // Small steps may add up to a large one.
            let subject =
                isComponent
                ? "With and without it, results" : factor.isOrdered ? "Neighbouring values" : "Its values"
            return "\(subject) are equivalent \(withinMargin(results.map(\.metric))) in \(names)."
        }
        func mixture(_ results: [Result]) -> String {
            let others = sections.design.variedSettings.isEmpty ? "components" : "factors"
            return isComponent
                ? "Depending on the other \(others), it helps or harms \(names(results))."
                : "\(action) it helps \(names(results)) in some contrasts, and harms in others."
        }
        let sentences: [String?] = [
            byOutcome[.worse].map { "\(action) it makes \(changes($0)) worse." },
            byOutcome[.better].map { "\(action) it makes \(changes($0)) better." },
            byOutcome[.mixed].map(mixture),
            byOutcome[.equivalent].map(equivalence),
            byOutcome[.notEnoughData].map { "There is not enough data to tell its effect on \(names($0))." },
            byOutcome[.notTested].map { "Not tested: \(names($0))." },
        ]
        return sentences.compactMap(\.self)
    }

    /// How to read the main effects of a factorial design.
    private var interactions: [String] {
        // A model with several factorial designs is described by its contrasts.
        let isDescribed = sections.design.factorials.grouped(by: \.model).contains { $0.count == 1 }
        guard isDescribed, !comparisons.effects.isEmpty else { return [] }
        let interacting = metrics.filter { metric in
            comparisons.effects.contains {
                $0.metric == metric.id && $0.isInteraction && $0.assessment.verdict.isDifference
            }
        }
        let averages = "These are main effects: averages over all settings of the other two components."
        guard !interacting.isEmpty else { return [averages] }
        return [
            averages,
            "The components interact in \(Self.names(interacting)), so their effects do not add up.",
        ]
    }

    private var leads: [Lead] {
        comparisons.contrasts.filter { $0.assessment.verdict.isDifference && !$0.step.changesModel }
            .compactMap { contrast in
                let step = contrast.step
                let isLoss = contrast.assessment.verdict == .worse
                return metrics.first { $0.id == contrast.metric }.map {
                    Lead(
                        metric: $0, winner: isLoss ? step.baseline : step.variant,
                        others: [isLoss ? step.variant : step.baseline])
                }
            }
    }
}

extension Factor {
    fileprivate var fullName: String {
        switch Ablation.Component(rawValue: name) {
        case .temporalConditioning: "Temporal conditioning (\(name))"
        case .spatialConditioning: "Spatial conditioning (\(name))"
        case .frameInit, nil: kind == .checkpoint ? "Training \(name)" : name
        }
    }
}
