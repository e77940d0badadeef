import Analysis
import Statistics

// Writes the findings that answer the experiment's questions: one for each component, setting or choice of model.
//
// Each of these is a factor, and its values are its levels. For a component, `removal(of:)` says what happens without it. For
// any other factor, `standing(along:)` picks a leading variant as the subject, and compares it with its rivals: the variants at
// the other levels. If nothing differs significantly, `absence(of:)` says so.
extension PageTestSet {
    var answers: [Finding] {
        guard design.variants.count > 1 else { return [] }
        let factors = testedFactors
        var findings: [Finding] = []
        for factor in factors {
            let effect = factor.kind == .component ? removal(of: factor) : standing(along: factor)
            findings += [effect, identicalVideos(along: factor)].compactMap(\.self)
            if effect == nil, let absence = absence(of: factor) { findings.append(absence) }
        }
        findings += confoundedComponents

        // Several changes together can make a difference that none of them makes alone.
        if factors.count > 1, !findings.contains(where: { $0.kind == .effect }),
            let overall = standing(along: .variants)
        {
            findings.append(overall)
        }
        return findings
    }

    private func finding(
        _ title: String, _ sentences: [String], _ outcome: Outcome, of effects: [Effect], along factor: Factor
    ) -> Finding {
        var finding = Finding(kind: .effect, title: title + ".", text: sentences.joined(separator: " "))
        finding.factor = factor
        finding.outcome = outcome
        finding.effects = effects
        finding.claims = effects.flatMap(\.leads).map(\.claim)
        return finding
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
        let outcome = Outcome(additions)
        let verb =
            switch outcome {
            case .helps: "helps"
            case .harms: "does harm"
            case .mixed: "has mixed effects"
            case .moreMotion: "adds motion"
            case .lessMotion: "reduces motion"
            case .differs: "makes a difference"
            }
        let scope = isFactorial && removals[0].contrast.isPair ? " in some combinations" : ""
        return finding(
            "\(name(of: factor)) \(verb)\(scope)", sentences, outcome, of: additions, along: factor)
    }
}

// MARK: - Models, settings and checkpoints

extension PageTestSet {
    /// So many of the highest-ranking variants are tried as the subject of a finding.
    private static let mostCandidates = 8
    /// Up to this number, a finding has a sentence for every rival that differs.
    private static let fewRivals = 3

    /// Compares one variant with its rivals: the highest-ranking one that is better than any, or else that differs from any.
    ///
    /// - Returns: nil if no two levels differ.
    private func standing(along factor: Factor) -> Finding? {
        let ranked = context.variantsByRank(in: metrics).filter {
            design.variant($0) != nil && level(of: $0, in: factor) != nil && represents($0, in: factor)
        }
        func effects(of subject: String) -> [Effect] {
            // Another model competes with its best variant.
            let rivals = ranked.filter(Set(rivals(of: subject, along: factor)).contains)
            return rivals.uniqued { level(of: $0, in: factor) }.map {
                Effect(VariantContrast(subject, against: $0), in: self)
            }
        }
        let leaders = ranked.prefix(Self.mostCandidates)
        if let winner = leaders.lazy.map(effects).first(where: { $0.contains(where: \.helps) }) {
            return describe(winner, along: factor)
        }
        if let leader = leaders.lazy.map(effects).first(where: { $0.contains { !$0.differences.isEmpty } }) {
            return describe(leader, along: factor)
        }
        let others = pairs(along: factor).lazy.map { Effect($0, in: self) }
        return others.first { !$0.differences.isEmpty }.map { describe([$0], along: factor) }
    }

    /// Words the finding on how one variant compares with its rivals.
    ///
    /// - Parameter effects: the variant's effects against each rival, the closest first. At least one has a difference.
    private func describe(_ effects: [Effect], along factor: Factor) -> Finding {
        func rival(_ effect: Effect) -> String { name(of: effect.contrast.baselines[0], along: factor) }
        func rivals(_ effects: [Effect]) -> String {
            Phrase.list(effects.map(rival), atMost: Self.fewRivals, of: context.rowNoun)
        }
        let subjectID = effects[0].contrast.variants[0]
        let subject = name(of: subjectID, along: factor)
        let stated = worthStating(effects)
        let beaten = effects.filter { Outcome([$0]) == .helps }
        let bestClaims = claimsToBeBest(effects)

        let outcome = beaten.isEmpty ? Outcome([stated[0]]) : .helps
        var title =
            switch outcome {
            case .helps where !bestClaims.isEmpty: "\(subject) is best"
            case .helps: "\(subject) is better than \(rivals(beaten))"
            case .harms: "\(subject) is worse than \(rival(stated[0]))"
            case .mixed: "\(subject) and \(rival(stated[0])) each lead in some metrics"
            case .moreMotion: "\(subject) moves more than \(rival(stated[0]))"
            case .lessMotion: "\(subject) moves less than \(rival(stated[0]))"
            case .differs: "\(subject) differs from \(rival(stated[0]))"
            }
        if let condition = otherLevels(of: subjectID, besides: factor) {
            title = "With \(condition), \(title)"
        }

        // A title with several names does not say whose differences follow.
        let against = outcome == .mixed ? "\(subject) against" : "Against"
        var sentences = stated.map { "\(against) \(rival($0)): \($0.text)." }
        for sameResult in effects.filter(\.differences.isEmpty).grouped(by: { absence(in: $0.contrast) }) {
            sentences.append("\(against) \(rivals(sameResult)): \(absence(in: sameResult[0].contrast)).")
        }
        var finding = finding(title, sentences, outcome, of: stated, along: factor)
        finding.claims += bestClaims
        return finding
    }

    /// Chooses the effects that get a sentence. Those against the baseline and the last checkpoint come first. Among many
    /// rivals, only those follow that win in a further metric, and the closest one that loses.
    private func worthStating(_ effects: [Effect]) -> [Effect] {
        let differing = effects.filter { !$0.differences.isEmpty }
        var stated = [content.statedBaseline, context.lastCheckpoint].uniqued().compactMap { id in
            differing.first { $0.contrast.baselines[0] == id }
        }
        for effect in differing where !stated.contains(where: { $0.contrast == effect.contrast }) {
            let statedLosses = Set(stated.flatMap { $0.metrics(.worse) })
            let hasNewLoss = !statedLosses.isSuperset(of: effect.metrics(.worse))
            let isFirstGain = effect.helps && !stated.contains(where: \.helps)
            if effects.count <= Self.fewRivals || hasNewLoss || isFirstGain { stated.append(effect) }
        }
        return stated.isEmpty ? [differing[0]] : stated
    }

    /// Returns a claim for each metric in which the variant beats all of several rivals. There are none if it loses in any
    /// metric, if less motion explains a win, or if a verdict against a rival is withheld.
    private func claimsToBeBest(_ effects: [Effect]) -> [Claim] {
        let qualities = context.scoredMetrics.filter(\.measuresQuality)
        let isUndisputed = effects.allSatisfy { effect in
            effect.helps && effect.metrics(.worse).isEmpty
                && !qualities.contains { test(effect.contrast, $0)?.isWithheld == true }
        }
        guard effects.count > 1, isUndisputed else { return [] }
        let againstAll = VariantContrast(
            variants: effects[0].contrast.variants, baselines: effects.map(\.contrast.baselines[0]))
        return qualities.filter { metric in effects.allSatisfy { $0.metrics(.better).contains(metric) } }.map
        {
            metric in
            Claim(.best, againstAll, in: metric, tests: effects.compactMap { test($0.contrast, metric) })
        }
    }

    /// Returns the words for two variants that differ significantly in no metric, such as `undecided`.
    private func absence(in pair: VariantContrast) -> String {
        let tests = metrics.compactMap { test(pair, $0) }
        if tests.contains(where: { $0.isIdentical == true }) { return "identical videos" }
        let tested = tests.filter(\.isTested)
        guard !tested.isEmpty else { return "not tested" }
        let isEquivalent =
            tested.allSatisfy { $0.verdict == .equivalent } && !tests.contains(where: \.isWithheld)
        return isEquivalent ? "no practical difference" : "undecided"
    }
}
