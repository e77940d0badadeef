import Analysis
import Statistics

/// What each factor does. A variant's gains and losses are one finding.
struct EffectFindings {
    private(set) var findings: [Finding] = []
    private let testSet: PageTestSet

    init(_ testSet: PageTestSet) {
        self.testSet = testSet
        guard testSet.design.variants.count > 1 else { return }
        let factors = testSet.testedFactors
        let interactions = testSet.isBlock ? [] : testSet.interactionFindings
        var hasEffects = !interactions.isEmpty
        for factor in factors {
            // A statement about the factor alone would mislead where its effect has a condition.
            let conditions = interactions.filter { $0.factor == factor && $0.kind == .condition }
            let conditional = Set(conditions.flatMap(\.leads).map(\.metric.id))

            var effects: [Finding]
            if factor.kind == .component {
                effects = removal(of: factor, hasCondition: !conditions.isEmpty)
            } else {
                effects = winners(along: factor)
                effects.removeAll { conditional.isSuperset(of: $0.leads.map(\.metric.id)) }
            }
            hasEffects = hasEffects || !effects.isEmpty
            let start = findings.count
            findings += effects

            if let identical = testSet.identicalVideos(along: factor) { findings.append(identical) }
            if effects.isEmpty, conditions.isEmpty, let absence = testSet.absence(of: factor) {
                findings.append(absence)
            }
            // A significant loss leads to the same samples.
            let losers = effects.flatMap(\.leads).filter(\.metric.measuresQuality).map(\.contrast.reversed)
            if findings.count > start, effects.isEmpty || factor.kind == .component,
                let large = testSet.largeLosses(along: factor),
                !losers.contains(large.contrast)
            {
                let last = findings.count - 1
                findings[last].largeLosses = large
                findings[last].remark = [
                    testSet.sentence(about: large, along: factor), findings[last].remark,
                ]
                .filter { !$0.isEmpty }.joined(separator: " ")
            }
        }
        findings += testSet.confoundedComponents

        // Several changes together can make a difference that none of them makes alone.
        if !hasEffects, factors.count > 1 { findings += winners(along: .variants) }
        findings += interactions + testSet.absenceOfInteractions(besides: interactions.count)
    }

    private func finding(_ title: String, _ text: String, _ leads: [Lead], _ factor: Factor) -> Finding {
        // Motion does not make an effect more important.
        let sizes = leads.filter { !$0.metric.measuresMotion }.map(\.size)
        var finding = Finding(
            kind: sizes.isEmpty ? .motion : .effect, size: sizes.max() ?? 0, title: title, text: text)
        finding.metric = leads.map(\.metric).first(where: testSet.metrics.contains)
        finding.factor = factor
        finding.leads = leads
        finding.claims = leads.map(\.claim)
        return finding
    }
}

// MARK: - Components

extension EffectFindings {
    /// The metrics in which one removal has the same verdict.
    private struct Clause {
        var removal: VariantContrast
        var verdict: Verdict
        var leads: [Lead]
    }

    private func removal(of factor: Factor, hasCondition: Bool) -> [Finding] {
        let steps = testSet.design.steps.filter { $0.factor == factor.name }
        let average = VariantContrast(steps)
        let pairs = steps.map { VariantContrast([$0]) }
        // The first pair starts from the full model. Their average can be significant when no pair is.
        var candidates = (pairs.filter(testSet.shows) + pairs + [average]).uniqued()
        if testSet.isFactorial { candidates.insert(average, at: 0) }
        let clauses = [Verdict.worse, .better, .lower, .higher].compactMap { verdict in
            candidates.map { clause($0, verdict) }.first { !$0.leads.isEmpty }
        }
        guard let first = clauses.first else { return [] }

        let stiller = clauses.filter { testSet.isOnlyStiller($0.leads) }.map(\.verdict)
        let verdicts = clauses.map(\.verdict).filter { !stiller.contains($0) }
        let harms = verdicts.contains(.better)
        let isAboutMotion = clauses.allSatisfy {
            stiller.contains($0.verdict) || $0.leads.allSatisfy(\.metric.measuresMotion)
        }
        let largest =
            harms || isAboutMotion || !stiller.isEmpty
            ? nil : largestEffect(average, in: first.leads[0].metric)
        var verb = harms ? "does harm" : "matters"
        if verdicts.contains(.worse) { verb = harms ? "helps, but also does harm" : "helps" }
        if isAboutMotion { verb = "changes the amount of motion" }
        if stiller.contains(.worse) { verb = harms ? "reduces motion, and does harm" : "reduces motion" }
        if stiller == [.better], isAboutMotion { verb = "increases motion" }
        if testSet.isFactorial, clauses.allSatisfy(\.removal.isPair) {
            verb += " in some combinations"
        } else if hasCondition {
            verb += " on average"
        }
        if largest != nil { verb = "matters most" }

        let sentences = clauses.grouped(by: \.removal).map { alike in
            let removal = alike[0].removal
            if testSet.isFactorial, !removal.isPair {
                return
                    "Averaged over all combinations, it significantly \(alike.map(mainEffects).joined(separator: ", and "))."
            }
            let context = testSet.context(of: removal, along: factor)
            let rest = alike.dropFirst().map { ($0.verdict == .better ? ", but " : ", and ") + words($0) }
            return "Without it\(context), \(words(alike[0]))\(rest.joined())."
        }
        var result = finding(
            "\(factor.name) \(verb).", sentences.joined(separator: " "), clauses.flatMap(\.leads), factor)
        result.claims += largest ?? []
        if isAboutMotion { result.setAsideAsMotion() }
        return [result]
    }

    private func clause(_ removal: VariantContrast, _ verdict: Verdict) -> Clause {
        let isLoss = verdict == .worse || verdict == .lower
        let leads = testSet.leads(of: isLoss ? removal.reversed : removal)
        let hasDirection = verdict == .worse || verdict == .better
        return Clause(
            removal: removal, verdict: verdict,
            leads: leads.filter { ($0.test.verdict == .better) == hasDirection })
    }

    /// `improves CLIPSIM (+0.8)`, with the numbers of the table of main effects.
    private func mainEffects(_ clause: Clause) -> String {
        // The verdict is that of the variants without the component.
        let verb =
            switch clause.verdict {
            case .worse: "improves"
            case .better: "worsens"
            case .lower: "raises"
            default: "lowers"
            }
        let texts = clause.leads.map(\.metric).map { metric in
            let effect = testSet.test(clause.removal.reversed, metric)?.difference
            return "\(testSet.name(metric)) (\(NumberFormat.signed(effect, of: metric)))"
        }
        return "\(verb) \(Phrase.list(texts, atMost: 2, of: "metric"))"
    }

    private func words(_ clause: Clause) -> String {
        if clause.leads.allSatisfy(\.metric.measuresMotion) {
            let metric = clause.leads[0].metric
            return "the videos move significantly \(clause.verdict == .higher ? "more" : "less") "
                + "(\(testSet.name(metric)) \(testSet.values(clause.removal, metric)))"
        }
        let texts = clause.leads.map {
            "\(testSet.name($0.metric)) (\(testSet.values(clause.removal, $0.metric)))"
        }
        return Phrase.list(texts, atMost: 2, of: "metric")
            + " \(texts.count == 1 ? "is" : "are") significantly \(clause.verdict.words)"
    }

    /// nil unless the effect is significantly larger than that of each other component: in its leading metric, and in all where
    /// another one has an effect or may have a larger one.
    private func largestEffect(_ effect: VariantContrast, in leading: MetricInfo) -> [Claim]? {
        let others = testSet.design.removals.filter { $0 != effect }
        guard testSet.labels.isAblation, !others.isEmpty,
            let size = testSet.test(effect, leading).map(leading.size)
        else { return nil }
        let contested = testSet.context.scoredMetrics.filter { metric in
            others.compactMap { testSet.test($0, metric) }.contains {
                $0.verdict.isDifference || $0.isTested && metric.size(of: $0) > size
            }
        }

        var claims: [Claim] = []
        for metric in ([leading] + contested).uniqued(by: \.id) {
            let tests = others.flatMap(effect.excesses).compactMap { testSet.test($0, metric) }
            guard let assessment = testSet.test(effect, metric), assessment.lead != 0,
                tests.count == 2 * others.count,
                tests.allSatisfy({ $0.lead == assessment.lead })
            else { return nil }
            claims.append(Claim(.largestEffect, effect, in: metric, tests: tests))
        }
        return claims
    }
}

// MARK: - Models, settings and checkpoints

extension EffectFindings {
    /// The variant that leads in a metric, and the one that a sentence compares it with.
    private struct Standing {
        var lead: Lead
        /// Ids of the variants at the other levels; empty if the winner is not the best by its mean.
        var rivals: [String] = []
        /// Its leads over some of them.
        var wins: [Lead] = []

        var isBest: Bool { rivals.count > 1 && wins.count == rivals.count }
    }

    private func winners(along factor: Factor) -> [Finding] {
        let metrics = testSet.metrics.filter { !$0.measuresMotion }
        var open = metrics.compactMap { standing(in: $0, along: factor) }.sorted {
            $0.lead.size > $1.lead.size
        }
        var findings: [Finding] = []
        while let first = open.first {
            let finding = describe(first, beside: open, along: factor)
            findings.append(finding)
            open.removeAll { standing in
                finding.leads.contains { $0.metric.id == standing.lead.metric.id }
                    || testSet.level(of: standing.lead.winner, in: factor)
                        == testSet.level(of: first.lead.winner, in: factor)
            }
        }
        return findings + [motion(along: factor, beside: findings)].compactMap(\.self)
    }

    /// The largest difference in motion; nil if there is none, or if the caveat of a finding gives one.
    private func motion(along factor: Factor, beside findings: [Finding]) -> Finding? {
        let leads = testSet.metrics.filter(\.measuresMotion).compactMap { largestLead(in: $0, along: factor) }
        let isSaid = findings.flatMap(\.leads).contains { testSet.lossOfMotion(behind: $0) != nil }
        guard let lead = leads.first, !isSaid else { return nil }
        let names = [lead.winner, lead.loser].map { testSet.name(of: $0, along: factor) }
        let values = testSet.values(lead.contrast.reversed, lead.metric, separator: " against ")
        return finding(
            "\(names[0]) moves significantly more than \(names[1])",
            "(\(testSet.name(lead.metric)) \(values))\(testSet.context(of: lead.winner, besides: factor)).",
            [lead],
            factor)
    }

    private func largestLead(in metric: MetricInfo, along factor: Factor) -> Lead? {
        let leads = testSet.pairs(along: factor).compactMap {
            Lead($0, in: metric, test: testSet.test($0, metric))
        }
        return leads.max { $0.size < $1.size }
    }

    private func standing(in metric: MetricInfo, along factor: Factor) -> Standing? {
        let order = testSet.bestFirst(in: metric).filter {
            testSet.level(of: $0, in: factor) != nil && testSet.represents($0, in: factor)
        }
        if let winner = order.first {
            // Another model competes with its best variant.
            let rivals = order.filter(Set(testSet.rivals(of: winner, along: factor)).contains).uniqued {
                testSet.level(of: $0, in: factor)
            }
            let wins = rivals.compactMap {
                testSet.lead(of: VariantContrast(winner, against: $0), in: metric)
            }
            let shown = wins.filter {
                testSet.hasVariant($0.loser) && !testSet.context.aggregates.isDefective($0.loser)
            }

            // That training got worse again matters more than that its start was bad.
            let overLast = wins.first { $0.loser == testSet.context.lastCheckpoint }
            let overNext = factor.kind == .model ? shown.first : nil
            let overBaseline = wins.first { $0.loser == testSet.content.statedBaseline }
            if let quoted = overBaseline ?? overLast ?? overNext ?? shown.last ?? wins.last {
                return Standing(lead: quoted, rivals: rivals, wins: wins)
            }
        }
        return largestLead(in: metric, along: factor).map { Standing(lead: $0) }
    }

    private func describe(_ standing: Standing, beside all: [Standing], along factor: Factor) -> Finding {
        let lead = standing.lead
        let best = standing.isBest ? all.filter { $0.isBest && $0.lead.winner == lead.winner } : []
        let alike = testSet.leads(of: lead.contrast).filter {
            $0.test.verdict == lead.test.verdict && !$0.metric.measuresMotion
        }
        let gains = best.isEmpty ? ([lead] + alike).uniqued(by: \.metric.id) : best.map(\.lead)

        let winner = testSet.name(of: lead.winner, along: factor)
        var title =
            "\(winner) is significantly \(lead.test.verdict.words) than \(testSet.name(of: lead.loser, along: factor))"
        if standing.isBest { title = "\(winner) is significantly best" }
        if standing.isBest, lead.loser == testSet.context.lastCheckpoint {
            title = "\(winner), not the last checkpoint, is significantly best"
        }

        let isOnlyStiller = testSet.isOnlyStiller((alike + gains).uniqued(by: \.metric.id))
        if isOnlyStiller { title = "\(winner) reduces motion:" }

        let losses = losses(of: lead.winner, along: factor)
        // These titles do not say which of several rivals has lost.
        let namesLoser =
            standing.isBest || isOnlyStiller && testSet.rivals(of: lead.winner, along: factor).count > 1
        var text =
            (isOnlyStiller ? "it leads only in " : "in ")
            + quotes(gains, naming: namesLoser ? factor : nil)
            + testSet.context(of: lead.winner, besides: factor)
        let byRival = losses.grouped(by: \.winner)
        if let first = byRival.first {
            text +=
                ", but \(testSet.name(of: first[0].winner, along: factor)) is significantly better in \(quotes(first, naming: nil))"
            if byRival.count > 1 {
                text += ", and others in \(testSet.names(byRival.dropFirst().joined().map(\.metric)))"
            }
        }

        var result = finding(title, text + ".", gains + losses, factor)
        if isOnlyStiller, losses.isEmpty { result.setAsideAsMotion() }
        result.claims += best.map {
            Claim(
                .best, VariantContrast(variants: [lead.winner], baselines: $0.rivals), in: $0.lead.metric,
                tests: $0.wins.map(\.test))
        }
        let beaten = Set(standing.wins.map(\.loser))
        let close = standing.rivals.filter { !beaten.contains($0) }.map {
            testSet.name(of: $0, along: factor)
        }
        if !close.isEmpty {
            result.remark =
                "Any lead of \(winner) over \(Phrase.list(close, atMost: 1, of: testSet.context.rowNoun)) is small or may be chance."
        }
        return result
    }

    /// In each metric, the largest lead of a rival over a winner.
    private func losses(of winner: String, along factor: Factor) -> [Lead] {
        let contrasts = testSet.rivals(of: winner, along: factor).map { VariantContrast($0, against: winner) }
        let losses = testSet.context.scoredMetrics.filter(\.measuresQuality).compactMap { metric in
            contrasts.compactMap { testSet.lead(of: $0, in: metric) }.max { $0.size < $1.size }
        }
        return losses.sorted { $0.size > $1.size }
    }

    /// `CLIPSIM (30.1 against 28.4)`
    ///
    /// - Parameter factor: nil if the sentence has named the loser already.
    private func quotes(_ leads: [Lead], naming factor: Factor?) -> String {
        let texts = leads.map { lead in
            let separator = factor.map { "; \(testSet.name(of: lead.loser, along: $0)): " } ?? " against "
            return
                "\(testSet.name(lead.metric)) (\(testSet.values(lead.contrast.reversed, lead.metric, separator: separator)))"
        }
        return Phrase.list(texts, atMost: 2, of: "metric")
    }
}
