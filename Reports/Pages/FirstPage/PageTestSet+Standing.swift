import Analysis
import Statistics

// Writes the finding about a factor other than a component: the model, a setting or the checkpoint.
//
// Its subject is the top-ranked variant, whatever the tests say. Its rivals are the variants at the factor's other levels. Each
// model competes with its `Representative`.
extension PageTestSet {
    /// Up to this number, a finding has a sentence for every rival that differs, and every training has a finding.
    private static let fewRivals = 3

    /// Returns a finding for each subject. There are none if no two levels differ, because `absence(of:)` says more then.
    func standings(along factor: Factor) -> [Finding] {
        let comparisons = subjects(along: factor).map { effects(of: $0, along: factor) }.filter {
            !$0.isEmpty
        }
        let differs = { (effect: Effect) in !effect.differences.isEmpty }
        guard
            comparisons.joined().contains(where: differs)
                || pairs(along: factor).lazy.map({ Effect($0, in: self) }).contains(where: differs)
        else { return [] }
        return comparisons.map { describe(fromWinner($0), along: factor) }
    }

    /// The top-ranked variant that was tested. Along checkpoints, each training has one.
    private func subjects(along factor: Factor) -> [String] {
        let ranked = context.variantsByRank.filter { competes($0, along: factor) }
        let groups = factor.kind == .checkpoint ? ranked.grouped { design.variant($0)?.model } : [ranked]
        return groups.prefix(Self.fewRivals).compactMap { group in
            let withRivals = group.lazy.filter { !rivals(of: $0, along: factor).isEmpty }
            return withRivals.first { isTested($0, against: rivals(of: $0, along: factor)) }
                ?? withRivals.first
        }
    }

    /// The variant's effects against each rival, the closest first.
    private func effects(of subject: String, along factor: Factor) -> [Effect] {
        context.variantsByRank.filter(Set(rivals(of: subject, along: factor)).contains).map {
            Effect(VariantContrast(subject, against: $0), in: self)
        }
    }

    /// Between two variants, a significant gain says more than a rank, so its owner becomes the subject.
    private func fromWinner(_ effects: [Effect]) -> [Effect] {
        guard effects.count == 1, effects[0].outcomes[0].isGain == false else { return effects }
        return [Effect(effects[0].contrast.reversed, in: self)]
    }

    /// Words the finding on how one variant compares with its rivals.
    private func describe(_ effects: [Effect], along factor: Factor) -> Finding {
        func rival(_ effect: Effect) -> String { name(of: effect.rival, along: factor) }
        let subjectID = effects[0].contrast.variants[0]
        let subject = name(of: subjectID, along: factor)
        let stated = worthStating(effects)
        let sweep = leadsOverAll(effects)

        // The title is about the most telling gain, against all rivals with the same result. Otherwise it is about the closest one.
        let gains = Merit.allCases.compactMap { merit in effects.first { $0.outcomes[0] == merit.gain } }
        let outcomes = (gains.first ?? stated.first)?.outcomes
        var byOutcomes = effects.filter { !$0.differences.isEmpty }.grouped(by: \.outcomes)
        let open = effects.filter(\.differences.isEmpty)
        // Unless one comparison covers all other checkpoints, the title says which has the best mean.
        let namesBestMean = factor.kind == .checkpoint && (!open.isEmpty || byOutcomes.count > 1)
        var title: String
        if let merit = sweep.first?.metric.merit {
            title = "\(subject) is \(merit.superlative)"
            byOutcomes = []
        } else if !namesBestMean,
            let index = byOutcomes.firstIndex(where: { $0[0].outcomes == outcomes })
        {
            title = "\(subject) \(comparison(with: byOutcomes.remove(at: index), along: factor))"
        } else {
            title = leadInMeans(of: subjectID, along: factor)
        }
        if let condition = otherLevels(of: subjectID, besides: factor) {
            title = "With \(condition), \(title)"
        }

        // A title with several names does not say whose differences follow.
        let against = outcomes == [.mixed] && !namesBestMean ? "\(subject) against" : "Against"
        var sentences = stated.map { "\(against) \(rival($0)): \($0.text)." }
        for alike in byOutcomes where alike.contains(where: { !stated.map(\.rival).contains($0.rival) }) {
            sentences.append("It \(comparison(with: alike, along: factor)).")
        }
        sentences +=
            absences(in: open, along: factor, against) + [choiceByRank(along: factor)].compactMap(\.self)
        var finding = Finding(title, sentences, of: stated, along: factor)
        finding.outcome = outcomes?[0]
        if stated.isEmpty { finding.kind = .undecided }
        finding.claims += claims(behind: sweep, effects) + open.flatMap(claims(ofAbsence:))
        return finding
    }

    /// Such as `is steadier than B and C`, for effects with equal outcomes.
    private func comparison(with effects: [Effect], along factor: Factor) -> String {
        let outcomes = effects[0].outcomes
        return outcomes.phrase { $0.words(against: $0 == outcomes[0] ? list(effects, along: factor) : nil) }
    }

    /// For a training in which no checkpoint differs significantly: the one with the best mean, and how it stands.
    func bestMeans(along factor: Factor) -> [String] {
        subjects(along: factor).flatMap { subject in
            let owner = otherLevels(of: subject, besides: factor).map { "With \($0), " } ?? ""
            return [owner + leadInMeans(of: subject, along: factor) + "."]
                + absences(in: effects(of: subject, along: factor), along: factor, "Against")
        }
    }

    /// Such as `step 500 has the best mean CLIPSIM`. It claims nothing about tests.
    private func leadInMeans(of variant: String, along factor: Factor) -> String {
        let subject = name(of: variant, along: factor)
        let deciding = context.rankingMetrics
        let merits = deciding.compactMap(\.merit).uniqued()
        if deciding.count == 1, let ahead = rival(aheadOf: variant, along: factor, in: deciding[0]) {
            return
                "\(subject) ranks first overall, although \(name(of: ahead, along: factor)) has the best mean "
                + Phrase.names(deciding)
        }
        guard merits != [.quality] else {
            return
                "\(subject) has the best mean \(deciding.count == 1 ? "" : "rank in ")\(Phrase.names(deciding))"
        }
        guard !merits.isEmpty else { return "\(subject) is compared with the others" }
        return "\(subject) is \(Phrase.list(merits.map(\.superlative))) on average"
    }

    /// The rival with the best mean, if it beats the variant's. Its lead is then within the margin, or has earned no rank.
    private func rival(aheadOf variant: String, along factor: Factor, in metric: MetricInfo) -> String? {
        func value(_ id: String) -> Double { mean(id, metric).map { metric.sign * $0 } ?? -.infinity }
        return rivals(of: variant, along: factor).filter { value($0) > value(variant) }.max {
            value($0) < value($1)
        }
    }

    /// The sentence that says which representatives the scores have chosen; nil if they have chosen none.
    func choiceByRank(along factor: Factor) -> String? {
        let chosen = context.representatives.filter { $0.isChosenByRank && competes($0.id, along: factor) }
        guard factor.isOfModels, !chosen.isEmpty else { return nil }
        guard chosen.count < context.representatives.count else {
            return "Each was chosen as its model's top-ranked \(context.rowNoun) on these same samples."
        }
        let names = Phrase.list(chosen.map { name(of: $0.id) }, atMost: Self.fewRivals, of: context.rowNoun)
        return "\(names) \(chosen.count == 1 ? "was" : "were") chosen by rank on these same samples."
    }

    /// Chooses the effects that get a sentence. Those against the baseline and the last checkpoint come first. Among many
    /// rivals, only those follow that win in a further metric, and the closest one that loses.
    private func worthStating(_ effects: [Effect]) -> [Effect] {
        let differing = effects.filter { !$0.differences.isEmpty }
        var stated = [content.statedBaseline, context.lastCheckpoint].uniqued().compactMap { id in
            differing.first { $0.rival == id }
        }
        for effect in differing where !stated.contains(where: { $0.contrast == effect.contrast }) {
            let statedLosses = Set(stated.flatMap { $0.metrics(.worse) })
            let hasNewLoss = !statedLosses.isSuperset(of: effect.metrics(.worse))
            let outcome = effect.outcomes[0]
            let isFirstGain = outcome.isGain == true && !stated.contains { $0.outcomes[0] == outcome }
            if effects.count <= Self.fewRivals || hasNewLoss || isFirstGain { stated.append(effect) }
        }
        return stated.isEmpty ? Array(differing.prefix(1)) : stated
    }

    /// The variant's leads over the closest rival, in the metrics in which it beats all of several rivals, the most telling
    /// first. There are none if it loses in any metric, or if a verdict against a rival is withheld.
    private func leadsOverAll(_ effects: [Effect]) -> [Lead] {
        let qualities = context.scoredMetrics.filter(\.measuresQuality)
        let isUndisputed = effects.allSatisfy { effect in
            effect.metrics(.worse).isEmpty
                && !qualities.contains { test(effect.contrast, $0)?.isWithheld == true }
        }
        guard effects.count > 1, isUndisputed else { return [] }
        let leads = effects[0].leads.filter { lead in
            effects.allSatisfy { $0.metrics(.better).contains(lead.metric) }
        }
        // A gain over some rivals in a metric that stillness cannot win says more than a lead over all in another.
        guard leads.contains(where: { $0.metric.merit == .quality }) || !effects.contains(where: \.helps)
        else {
            return []
        }
        return Merit.allCases.flatMap { merit in leads.filter { $0.metric.merit == merit } }
    }

    private func claims(behind sweep: [Lead], _ effects: [Effect]) -> [Claim] {
        let againstAll = VariantContrast(
            variants: effects[0].contrast.variants, baselines: effects.map(\.rival))
        let kind: Claim.Kind = sweep.first?.metric.merit == .quality ? .best : .better
        return sweep.map(\.metric).map { metric in
            Claim(kind, againstAll, in: metric, tests: effects.compactMap { test($0.contrast, metric) })
        }
    }
}

// MARK: - Rivals without a significant difference

extension PageTestSet {
    private enum Absence: String {
        case identical = "identical videos"
        case untested = "not tested"
        case equivalent = "no practical difference"
        case undecided
    }

    private func absence(in pair: VariantContrast) -> Absence {
        let tests = metrics.compactMap { test(pair, $0) }
        if tests.contains(where: { $0.isIdentical == true }) { return .identical }
        let tested = tests.filter(\.isTested)
        guard !tested.isEmpty else { return .untested }
        let isEquivalent =
            tested.allSatisfy { $0.verdict == .equivalent } && !tests.contains(where: \.isWithheld)
        return isEquivalent ? .equivalent : .undecided
    }

    /// A sentence for each kind of absence.
    private func absences(in effects: [Effect], along factor: Factor, _ against: String) -> [String] {
        effects.grouped { absence(in: $0.contrast) }.map { alike in
            let absence = absence(in: alike[0].contrast)
            let meaning = absence == .undecided ? ", so they cannot be told apart yet" : ""
            return "\(against) \(list(alike, along: factor)): \(absence.rawValue)\(meaning)."
        }
    }

    private func claims(ofAbsence effect: Effect) -> [Claim] {
        switch absence(in: effect.contrast) {
        case .identical, .untested: return []
        case .equivalent:
            return metrics.compactMap { metric in
                test(effect.contrast, metric).flatMap { Claim(effect.contrast, in: metric, test: $0) }
            }
        case .undecided:
            let open = metrics.filter { metric in
                test(effect.contrast, metric).map { $0.isTested && $0.verdict == .notEnoughData } == true
            }
            guard !open.isEmpty else { return [] }
            return [
                Claim(
                    kind: .undecided, metrics: open.map(\.id), variants: effect.contrast.variants,
                    baselines: effect.contrast.baselines)
            ]
        }
    }

    /// Names some rivals. All checkpoints are named, those in a row by their ends: `step 500 and step 1500 to step 4000`.
    private func list(_ effects: [Effect], along factor: Factor) -> String {
        guard factor.kind == .checkpoint, factor.isOrdered else {
            let names = effects.map { name(of: $0.rival, along: factor) }
            return Phrase.list(names, atMost: Self.fewRivals, of: context.rowNoun)
        }
        let subject = effects[0].contrast.variants[0]
        let slice = [subject] + rivals(of: subject, along: factor)
        let ordered = factor.levels.compactMap { step in
            slice.first { level(of: $0, in: factor) == step.name }
        }
        let named = Set(effects.map(\.rival))
        let runs = ordered.split { !named.contains($0) }.map { run in run.map { name(of: $0, along: factor) }
        }
        return Phrase.list(runs.flatMap { $0.count > 2 ? ["\($0[0]) to \($0[$0.count - 1])"] : $0 })
    }
}
