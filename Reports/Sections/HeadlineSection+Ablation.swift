import Statistics

extension Headline {
    /// A paragraph for each component, the most important first, and one about what the verdicts leave open.
    var ablationParagraphs: [[Span]] {
        let removals = comparisons.designs.map(removals)
        let all = removals.joined().flatMap(\.results)
        let untested = metrics.filter { metric in
            all.allSatisfy { $0.metric != metric || $0.outcome == .notTested }
        }
        let reasons = notTested(untested) { metric in
            all.filter { $0.metric == metric }.flatMap(\.tests).first?.notTested?.text ?? Self.lacksVideos
        }
        guard untested.count < metrics.count else {
            return [
                [
                    .strong("Not enough data to test any component."),
                    .text(" " + reasons.joined(separator: " ")),
                ]
            ]
        }
        let components = zip(comparisons.designs, removals).flatMap { design, removals in
            paragraphs(design, removals, omitting: untested)
        }
        let notes = interactions + reasons + caveats(about: leads)
        return components + (notes.isEmpty ? [] : [[.text(notes.joined(separator: " "))]])
    }

    private static let lacksVideos = "the variants do not have the same videos"

    /// What removing one component does.
    private struct Removal {
        var component: Ablation.Component
        var results: [Result]

        /// The largest relative loss among the tests that meet a condition.
        func largestLoss(where counts: (Assessment) -> Bool) -> Double {
            let losses = results.flatMap(\.tests).filter { ($0.difference > 0) == ($0.direction == .lower) }
            return losses.filter(counts).map(\.relativeSize).max() ?? 0
        }

        var provenLoss: Double { largestLoss { $0.verdict == .worse } }
    }

    /// All contrasts of one component in one metric, or its main effect.
    private struct Result {
        enum Outcome { case worse, better, mixed, equivalent, notEnoughData, notTested }

        var metric: MetricInfo
        /// Without the component, minus with it.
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

    private func removals(of design: AblationDesign) -> [Removal] {
        design.steps.grouped(by: \.component).map { steps in
            let component = steps[0].component
            let results = metrics.map { metric in
                mainEffect(of: component, design, metric) ?? contrasts(steps, metric)
            }
            return Removal(component: component, results: results)
        }
    }

    private func mainEffect(of component: Ablation.Component, _ design: AblationDesign, _ metric: MetricInfo)
        -> Result?
    {
        guard let test = comparisons.effect([component], of: design, in: metric.id)?.reversed else {
            return nil
        }
        return Result(metric: metric, tests: [test], changes: [change(test, in: metric)], planned: 1)
    }

    private func contrasts(_ steps: [AblationDesign.Step], _ metric: MetricInfo) -> Result {
        let found = comparisons.contrasts.filter { $0.metric == metric.id && steps.contains($0.step) }
        return Result(
            metric: metric, tests: found.map(\.assessment),
            changes: found.map { contrast in
                // A sequential test may have ended before the samples of the means did.
                contrast.assessment.method == .confidenceSequence
                    ? change(contrast.assessment, in: metric)
                    : "\(value(metric, contrast.step.with)) → \(value(metric, contrast.step.without))"
            },
            planned: steps.count)
    }

    private func paragraphs(_ design: AblationDesign, _ removals: [Removal], omitting untested: [MetricInfo])
        -> [[Span]]
    {
        let ordered = removals.sorted { $0.provenLoss > $1.provenLoss }
        // A component whose larger loss is merely uncertain may still matter more.
        let hasLeader =
            ordered.count > 1
            && ordered.dropFirst().allSatisfy { $0.largestLoss(where: \.isTested) < ordered[0].provenLoss }
        let model = comparisons.designs.count > 1 ? " of \(design.model)" : ""
        return ordered.enumerated().map { index, removal in
            let rank = index == 0 && hasLeader ? " matters most" : ""
            let results = removal.results.filter { !untested.contains($0.metric) }
            return [
                .strong("\(removal.component.fullName)\(model)\(rank)."),
                .text(" " + sentences(results).joined(separator: " ")),
            ]
        }
    }

    private func sentences(_ results: [Result]) -> [String] {
        let byOutcome = Dictionary(grouping: results, by: \.outcome)
        func names(_ results: [Result]) -> String { Self.names(results.map(\.metric)) }
        func changes(_ results: [Result]) -> String {
            Self.shortList(results.sorted { $0.size > $1.size }.map(\.text))
        }
        func equivalence(_ results: [Result]) -> String {
            let names = Self.shortList(results.map { Self.name($0.metric, equivalentBy: $0.tests) })
            return
                "With and without it, results are equivalent \(withinMargin(results.map(\.metric))) in \(names)."
        }
        let sentences: [String?] = [
            byOutcome[.worse].map { "Removing it makes \(changes($0)) worse." },
            byOutcome[.better].map { "Removing it makes \(changes($0)) better." },
            byOutcome[.mixed].map { "Depending on the other components, it helps or harms \(names($0))." },
            byOutcome[.equivalent].map(equivalence),
            byOutcome[.notEnoughData].map { "There is not enough data to tell its effect on \(names($0))." },
            byOutcome[.notTested].map { "Not tested: \(names($0))." },
        ]
        return sentences.compactMap(\.self)
    }

    /// How to read the main effects of a factorial design.
    private var interactions: [String] {
        guard !comparisons.effects.isEmpty else { return [] }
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
        comparisons.contrasts.filter(\.assessment.verdict.isDifference).compactMap { contrast in
            let step = contrast.step
            let isLoss = contrast.assessment.verdict == .worse
            return metrics.first { $0.id == contrast.metric }.map {
                Lead(
                    metric: $0, winner: isLoss ? step.with : step.without,
                    others: [isLoss ? step.without : step.with])
            }
        }
    }
}

extension Ablation.Component {
    fileprivate var fullName: String {
        switch self {
        case .frameInit: rawValue
        case .temporalConditioning: "Temporal conditioning (\(rawValue))"
        case .spatialConditioning: "Spatial conditioning (\(rawValue))"
        }
    }
}
