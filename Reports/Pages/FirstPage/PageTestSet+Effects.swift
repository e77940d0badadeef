import Analysis
import Statistics

// Writes the findings that answer the experiment's questions: one for each component, setting or choice of model.
//
// Each of these is a factor, and its values are its levels. For a component, `removal(of:)` says what happens without it. For
// any other factor, `standings(along:)` compares the top-ranked variant with those at the other levels. If nothing differs significantly, `absence(of:)` says so.
extension PageTestSet {
    var answers: [Finding] {
        guard design.variants.count > 1 else { return [] }
        let factors = testedFactors
        var findings: [Finding] = []
        for factor in factors {
            let effects =
                factor.kind == .component
                ? [removal(of: factor)].compactMap(\.self) : standings(along: factor)
            findings += effects + [identicalVideos(along: factor)].compactMap(\.self)
            if effects.isEmpty, let absence = absence(of: factor) { findings.append(absence) }
        }
        findings += confoundedComponents

        // Several changes together can make a difference that none of them makes alone.
        if factors.count > 1, !factors.contains(.variants), !findings.contains(where: { $0.kind == .effect })
        {
            findings += standings(along: .variants).filter { $0.kind == .effect }
        }
        return findings
    }
}

extension Finding {
    /// The finding that states some effects.
    init(_ title: String, _ sentences: [String], of effects: [Effect], along factor: Factor) {
        self.init(kind: .effect, title: title + ".", text: sentences.joined(separator: " "))
        self.factor = factor
        self.effects = effects
        claims = effects.flatMap(\.leads).map(\.claim)
    }
}

// MARK: - Components

extension PageTestSet {
    /// Returns the finding on what a component does, or nil if no removal of it makes a difference.
    private func removal(of factor: Factor) -> Finding? {
        let steps = design.steps.filter { $0.factor == factor.name }
        let pairs = steps.map { VariantContrast([$0]) }
        // The first pair starts from the full model. Their average can be significant when no pair is.
        let average = VariantContrast(steps)
        let candidates = (isFactorial ? [average] : []) + pairs.filter(shows) + pairs + [average]

        // A further removal is stated only if it goes in another direction.
        var directions: Set<Verdict> = []
        var removals: [Effect] = []
        for contrast in candidates.uniqued() {
            let effect = Effect(contrast, in: self)
            guard !directions.isSuperset(of: effect.differences.map(\.verdict)) else { continue }
            directions.formUnion(effect.differences.map(\.verdict))
            removals.append(effect)
        }
        guard !removals.isEmpty else { return nil }

        let additions = removals.map { Effect($0.contrast.reversed, in: self) }
        let sentences = zip(removals, additions).map { removal, addition in
            // An average has the sign that it has in the table of main effects.
            guard removal.contrast.isPair else {
                return "With it, averaged over all combinations: \(addition.text)."
            }
            let condition = otherLevels(of: removal.contrast.baselines[0], besides: factor).map { " (\($0))" }
            return "Without it\(condition ?? ""): \(removal.text)."
        }
        let outcomes = Outcome.all(of: additions)
        let scope = isFactorial && removals[0].contrast.isPair ? " in some combinations" : ""
        let title = "\(name(of: factor)) \(outcomes.phrase(\.wordsOfComponent))\(scope)"
        var finding = Finding(title, sentences, of: additions, along: factor)
        finding.outcome = outcomes[0]
        return finding
    }
}
