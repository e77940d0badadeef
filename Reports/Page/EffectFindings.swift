import Statistics

/// What each factor does, and which model is best. It puts verdicts into words and decides nothing itself.
struct EffectFindings {
    /// One variant is significantly better than another in a metric.
    struct Lead {
        var metric: MetricInfo
        /// Ids of the systems.
        var winner: String
        var loser: String
        var size: Double
    }

    /// What is known about a factor that made no difference in some metrics.
    private struct Absence {
        var name: String
        var equivalent: [MetricInfo]
        var undecided: [MetricInfo]
        /// Those of the undecided metrics in which some comparison is equivalent.
        var partlyEquivalent: [MetricInfo] = []
        /// Undecided removals of a component that were made with others off.
        var hints: [Hint] = []
        var hasEffect: Bool
    }

    /// A difference that may be large, although it is not significant.
    private struct Hint {
        var factor: String
        var size: Double
        /// `CLIPSIM with S.Cond off (67.4 → 60.9)`
        var text: String
    }

    private(set) var findings: [Finding] = []
    private(set) var leads: [Lead] = []
    private var absences: [Absence] = []
    /// By the name of a factor: the largest difference that was tested, significant or not.
    private var largest: [String: Double] = [:]
    let suite: PageSuite

    private typealias Change = PageSuite.Change

    /// Has a level for each system.
    private static let models = Factor(name: Factor.modelName, kind: .model, levels: [])

    init(_ suite: PageSuite) {
        self.suite = suite
        guard suite.design.variants.count > 1 else { return }
        let design = suite.design
        let varied = design.factors.filter { factor in design.steps.contains { $0.factor == factor.name } }
        // Factors say nothing about a variant that differs from every other in several of them.
        let isCovered = design.covers(design.variants.map(\.id)) || varied.contains { $0.kind == .model }
        let interactions = InteractionFindings(suite)
        for factor in varied + (isCovered ? [] : [Self.models]) {
            let metrics = suite.metrics.filter { !interactions.isConditional(factor, in: $0) }
            describe(factor, in: metrics, isConditional: metrics.count < suite.metrics.count)
        }
        if varied.count > 1, isCovered { nameLargestEffect() }
        findings += interactions.findings + bestCombination(of: varied) + absenceFindings
    }

    private mutating func describe(_ factor: Factor, in metrics: [MetricInfo], isConditional: Bool) {
        let steps =
            factor == Self.models
            ? suite.sections.shownPairs.map { Change(from: $0.baseline, to: $0.system, step: nil) }
            : suite.design.steps.filter { $0.factor == factor.name }.map(Change.init)
        let standings =
            factor.kind == .component ? [] : metrics.compactMap { standing(in: $0, along: factor) }
        let won = standings.filter { !$0.worse.isEmpty }
        let count = findings.count
        addLeaders(won, along: factor)
        // Planned comparisons are corrected among themselves, so they may show what the tests against the best do not.
        let open = metrics.filter { metric in !won.contains { $0.metric == metric } }
        addChanges(steps, of: factor, in: open)
        var absence = Absence(
            name: factor.kind == .model ? "the model" : suite.labels.name(of: factor), equivalent: [],
            undecided: [],
            hasEffect: isConditional || findings.count > count)
        for metric in open {
            let standing = standings.first { $0.metric == metric }
            let changes =
                standing?.rivals.map { Change(from: standing?.winner ?? "", to: $0, step: nil) } ?? steps
            let tests = changes.map { suite.test($0, metric) }
            let tested = tests.compactMap(\.self).filter(\.isTested)
            largest[factor.name] = ([largest[factor.name] ?? 0] + tested.map(metric.size)).max()
            if steps.contains(where: { suite.test($0, metric)?.verdict.isDifference == true }) { continue }
            if !tests.isEmpty, tests.allSatisfy({ $0?.verdict == .equivalent }) {
                absence.equivalent.append(metric)
            } else if !tested.isEmpty {
                absence.undecided.append(metric)
                absence.hints += [hint(in: changes, of: factor, metric)].compactMap(\.self)
                if tested.contains(where: { $0.verdict == .equivalent }) {
                    absence.partlyEquivalent.append(metric)
                }
            }
        }
        absences.append(absence)
    }

    /// The marks of a factorial table are against the full model, so they do not show what a component does without another.
    private func hint(in changes: [Change], of factor: Factor, _ metric: MetricInfo) -> Hint? {
        guard factor.kind == .component else { return nil }
        func size(_ change: Change) -> Double { suite.test(change, metric).map(metric.size) ?? 0 }
        let large = changes.filter { suite.shows($0) && size($0) > 4 * max(1, size(changes[0])) }
        let simplest = large.min {
            levels(of: $0.baseline, besides: factor).count < levels(of: $1.baseline, besides: factor).count
        }
        guard let change = simplest else { return nil }
        let others = levels(of: change.baseline, besides: factor).joined(separator: ", ")
        let values = [change.baseline, change.variant].map { suite.value($0, metric) }
        return Hint(
            factor: factor.name, size: size(change),
            text: "\(suite.name(metric)) with \(others) (\(values[0]) → \(values[1]))")
    }

    /// A factor whose larger effect is merely uncertain may still matter more. Then none is said to matter most.
    private mutating func nameLargestEffect() {
        guard let index = findings.indices.max(by: { findings[$0].size < findings[$1].size }),
            let factor = findings[index].factor,
            largest.allSatisfy({ $0.key == factor.name || $0.value < findings[index].size })
        else { return }
        let finding = findings[index]
        let name = factor.kind == .model ? "The model" : suite.labels.name(of: factor)
        findings[index].title = "\(name) matters most."
        if factor.kind != .component { findings[index].text = "\(finding.title) \(finding.text)" }
    }
}

// MARK: - Planned comparisons

extension EffectFindings {
    private mutating func addChanges(_ changes: [Change], of factor: Factor, in metrics: [MetricInfo]) {
        for verdict in [Verdict.worse, .better, .lower, .higher] {
            func affected(by change: Change) -> [Effect] {
                metrics.compactMap { metric in
                    suite.test(change, metric).flatMap {
                        $0.verdict == verdict ? Effect(metric: metric, size: metric.size(of: $0)) : nil
                    }
                }.sorted { $0.size > $1.size }
            }
            let significant = changes.filter { !affected(by: $0).isEmpty }
            // Each pair of models is a question of its own. The first comparison of a factor starts from the full model.
            let quoted =
                factor.kind == .model
                ? significant
                : [significant.first(where: suite.shows) ?? significant.first].compactMap(\.self)
            for change in quoted {
                let effects = affected(by: change)
                let sizes = (factor.kind == .model ? [change] : significant).flatMap(affected).map(\.size)
                var finding = sentence(
                    change, of: factor, effects.map(\.metric), verdict, isOnly: changes.count == 1)
                finding.size = sizes.max() ?? 0
                finding.metric = effects[0].metric
                finding.factor = factor
                if factor.kind != .model, changes.count > 1 {
                    finding.remark =
                        significant.count == changes.count
                        ? "It matters in every combination." : "Not every combination shows this."
                }
                findings.append(finding)
                guard verdict == .worse || verdict == .better else { continue }
                leads += effects.map {
                    Lead(
                        metric: $0.metric, winner: verdict == .worse ? change.baseline : change.variant,
                        loser: verdict == .worse ? change.variant : change.baseline,
                        size: min($0.size, finding.size))
                }
            }
        }
        addMainEffects(
            of: factor,
            in: metrics.filter { metric in
                !changes.contains { suite.test($0, metric)?.verdict.isDifference == true }
            })
    }

    private struct Effect {
        var metric: MetricInfo
        var size: Double
    }

    private func sentence(
        _ change: Change, of factor: Factor, _ metrics: [MetricInfo], _ verdict: Verdict, isOnly: Bool
    )
        -> Finding
    {
        let texts = metrics.map { metric in
            let values = " (\(suite.value(change.baseline, metric)) → \(suite.value(change.variant, metric)))"
            return suite.name(metric) + (suite.shows(change) ? values : "")
        }
        let listed = Phrase.list(texts, atMost: 2, of: "metric")
        let result = "\(listed) \(metrics.count == 1 ? "is" : "are") significantly \(verdict.words)"
        let labels = suite.labels
        guard let step = change.step, factor.kind != .model else {
            return Finding(
                kind: .effect,
                title:
                    "\(labels[change.variant]) is significantly \(verdict.words) than \(labels[change.baseline])",
                text: "in \(listed).")
        }
        let name = labels.name(of: factor)
        let context = isOnly ? "" : context(of: change.baseline, besides: factor)
        guard factor.kind == .component else {
            let levels = suite.shows(change) ? "From \(step.from) to \(step.to)" : "Between two of its values"
            return Finding(kind: .effect, title: "\(name) matters.", text: "\(levels)\(context), \(result).")
        }
        let verb = verdict == .worse ? "helps" : verdict == .better ? "does harm" : "matters"
        return Finding(kind: .effect, title: "\(name) \(verb).", text: "Without it\(context), \(result).")
    }

    /// The other factors of a variant. Components that are on go without saying.
    private func levels(of variant: String, besides factor: Factor) -> [String] {
        suite.design.factors.filter { $0 != factor && $0.levels.count > 1 }.compactMap { other in
            suite.design.level(of: variant, in: other).flatMap {
                $0 == Ablation.level(isOn: true) && other.kind == .component
                    ? nil : suite.labels.level($0, of: other)
            }
        }
    }

    /// ` (with S.Cond off)`
    private func context(of variant: String, besides factor: Factor) -> String {
        guard factor != Self.models, suite.variants.contains(variant) else { return "" }
        let others = levels(of: variant, besides: factor)
        return others.isEmpty ? "" : " (with \(others.joined(separator: ", ")))"
    }

    /// An average over four comparisons can be significant when none of them is. The main table does not have its value.
    private mutating func addMainEffects(of factor: Factor, in metrics: [MetricInfo]) {
        guard let component = Ablation.Component(rawValue: factor.name), suite.design.factorials.count == 1
        else {
            return
        }
        for verdict in [Verdict.better, .worse] {
            let effects = metrics.compactMap { metric in
                suite.sections.comparisons.effect([component], of: suite.design.factorials[0], in: metric.id)
                    .flatMap {
                        $0.verdict == verdict ? Effect(metric: metric, size: metric.size(of: $0)) : nil
                    }
            }.sorted { $0.size > $1.size }
            guard let first = effects.first else { continue }
            findings.append(
                Finding(
                    kind: .effect, size: first.size,
                    title: "\(factor.name) \(verdict == .better ? "helps" : "does harm") on average.",
                    text: "Over all settings of the other components, it significantly "
                        + "\(verdict == .better ? "improves" : "harms") \(suite.names(effects.map(\.metric))).",
                    metric: first.metric, factor: factor))
        }
    }
}

// MARK: - The best level

extension EffectFindings {
    /// How the best variant in a metric stands against those that differ from it in one factor.
    private struct Standing {
        var metric: MetricInfo
        /// Ids of systems, the better ones first.
        var winner: String
        var rivals: [String]
        /// The rivals that are significantly worse.
        var worse: [String]
        /// The distance to the last of them.
        var size: Double

        var isOutright: Bool { worse.count == rivals.count }
    }

    private func level(of id: String, in factor: Factor) -> String? {
        factor == Self.models ? id : suite.design.level(of: id, in: factor)
    }

    private func standing(in metric: MetricInfo, along factor: Factor) -> Standing? {
        guard let winner = suite.sections.best(in: metric, among: { level(of: $0, in: factor) != nil }) else {
            return nil
        }
        let others = factor.kind == .model ? [] : suite.design.factors.filter { $0 != factor }
        let candidates = (suite.sections.aggregates.common[metric.id]?.systems ?? []).filter { id in
            level(of: id, in: factor) != nil && level(of: id, in: factor) != level(of: winner, in: factor)
                && others.allSatisfy { level(of: id, in: $0) == level(of: winner, in: $0) }
        }
        // Another model competes with its best variant.
        let rivals =
            candidates
            .sorted {
                metric.sign * (suite.mean($0, metric) ?? 0) > metric.sign * (suite.mean($1, metric) ?? 0)
            }
            .uniqued { level(of: $0, in: factor) }
        func test(_ rival: String) -> Assessment? {
            suite.test(Change(from: winner, to: rival, step: nil), metric)
        }
        let worse = rivals.filter { test($0)?.verdict == .worse }
        guard !rivals.isEmpty else { return nil }
        return Standing(
            metric: metric, winner: winner, rivals: rivals, worse: worse,
            size: worse.last.flatMap(test).map(metric.size) ?? 0)
    }

    private mutating func addLeaders(_ standings: [Standing], along factor: Factor) {
        let sorted = standings.sorted { $0.size > $1.size }
        for won in sorted.grouped(by: { level(of: $0.winner, in: factor) }) {
            let first = won[0]
            let alike = won.filter { $0.isOutright == first.isOutright && $0.winner == first.winner }
            let rest = won.map(\.metric).filter { metric in !alike.contains { $0.metric == metric } }
            var finding =
                first.isOutright ? outrightLead(alike, along: factor) : sharedLead(alike, along: factor)
            if !rest.isEmpty { finding.remark = "It also leads in \(suite.names(rest))." }
            if factor.kind == .checkpoint, let decline = decline(in: won, along: factor) { finding = decline }
            finding.size = first.size
            finding.metric = first.metric
            finding.factor = factor
            findings.append(finding)
            largest[factor.name] = max(largest[factor.name] ?? 0, first.size)
            // The worst rival may be broken in its own way, so a typical one stands for them.
            leads += won.map {
                Lead(
                    metric: $0.metric, winner: $0.winner, loser: $0.worse[($0.worse.count - 1) / 2],
                    size: $0.size)
            }
        }
    }

    /// That training got worse again matters more than that its start was bad.
    private func decline(in standings: [Standing], along factor: Factor) -> Finding? {
        guard let last = suite.variants.last else { return nil }
        let lost = standings.filter { $0.worse.contains(last) && suite.variants.contains($0.winner) }
        guard let first = lost.first else { return nil }
        let texts = lost.map { standing in
            let values = [standing.winner, last].map { suite.value($0, standing.metric) }
            return "\(suite.name(standing.metric)) (\(values[0]) → \(values[1]))"
        }
        let best = name(of: first.winner, along: factor)
        return Finding(
            kind: .effect, title: "The best checkpoint is \(best), not the last.",
            text: "By \(name(of: last, along: factor)), \(Phrase.list(texts, atMost: 2, of: "metric")) "
                + "\(lost.count == 1 ? "is" : "are") significantly worse.",
            remark: first.isOutright ? "" : "Some other checkpoints are not significantly worse than \(best)."
        )
    }

    /// `steps 10`, or the name of a model.
    private func name(of id: String, along factor: Factor) -> String {
        factor == Self.models
            ? suite.labels[id] : suite.labels.level(level(of: id, in: factor) ?? "", of: factor)
    }

    /// The rival whose value a finding quotes: the next model, or the far end of a setting.
    private func quotedRival(_ standing: Standing, along factor: Factor) -> String? {
        let shown = standing.worse.filter(suite.variants.contains)
        guard suite.variants.contains(standing.winner) else { return nil }
        return standing.isOutright && factor.kind == .model ? shown.first : shown.last
    }

    private func outrightLead(_ standings: [Standing], along factor: Factor) -> Finding {
        let first = standings[0]
        let isPair = first.rivals.count == 1
        let texts = standings.map { standing in
            let metric = standing.metric
            guard let rival = quotedRival(standing, along: factor) else { return suite.name(metric) }
            let other = isPair ? " against " : "; \(name(of: rival, along: factor)): "
            return
                "\(suite.name(metric)) (\(suite.value(standing.winner, metric))\(other)\(suite.value(rival, metric)))"
        }
        let claim = isPair ? "better than \(name(of: first.rivals[0], along: factor))" : "best"
        return Finding(
            kind: .effect, title: "\(name(of: first.winner, along: factor)) is significantly \(claim)",
            text:
                "in \(Phrase.list(texts, atMost: 2, of: "metric"))\(context(of: first.winner, besides: factor))."
        )
    }

    private func sharedLead(_ standings: [Standing], along factor: Factor) -> Finding {
        let first = standings[0]
        let metric = first.metric
        let worse = Set(first.worse)
        let tied = first.rivals.filter { !worse.contains($0) }
        let shownTies = tied.filter(suite.variants.contains).map { name(of: $0, along: factor) }
        let ties = Array(shownTies.prefix(tied.count > 2 ? 1 : 2))
        let close = Phrase.list(
            ties + (tied.count > ties.count ? [ties.isEmpty ? "all" : "some others"] : []), last: "or")
        let behind = quotedRival(first, along: factor).map {
            "\(name(of: $0, along: factor)) (\(suite.value(first.winner, metric)) against \(suite.value($0, metric)))"
        }
        let others = standings.dropFirst().map(\.metric)
        return Finding(
            kind: .effect, title: "\(name(of: first.winner, along: factor)) leads in \(suite.name(metric)),",
            text:
                "significantly ahead of \(behind ?? "some others"), but not of \(close)\(context(of: first.winner, besides: factor))."
                + (others.isEmpty
                    ? ""
                    : " It also leads in \(Phrase.list(others.map(suite.name), atMost: 1, of: "metric"))."))
    }

    /// With several settings, the leaders of single factors do not say which variant to take.
    private func bestCombination(of varied: [Factor]) -> [Finding] {
        guard varied.count > 1, !suite.design.variedSettings.isEmpty else { return [] }
        let differing = suite.sections.differingMetrics
        let wins = suite.metrics.filter { differing.contains($0.id) }.grouped { suite.sections.best(in: $0) }
        guard let most = wins.max(by: { $0.count < $1.count }),
            wins.count(where: { $0.count == most.count }) == 1,
            let best = suite.sections.best(in: most[0]), suite.variants.contains(best)
        else { return [] }
        return [
            Finding(
                kind: .best, title: "Best variant: \(suite.labels[best]).",
                text: "It has the best value in \(suite.names(most)).", metric: most[0])
        ]
    }
}

// MARK: - No difference

extension EffectFindings {
    private var absenceFindings: [Finding] {
        let idle = absences.filter { !$0.hasEffect }
        let equivalent = idle.filter { !$0.equivalent.isEmpty }
        let open = idle.filter { $0.equivalent.isEmpty && !$0.undecided.isEmpty }
        var findings: [Finding] = []
        // Factors share a finding if they are equivalent in some of the same metrics.
        let common = suite.metrics.filter { metric in equivalent.allSatisfy { $0.equivalent.contains(metric) }
        }
        for alike in common.isEmpty ? equivalent.map({ [$0] }) : [equivalent] where !alike.isEmpty {
            let metrics = common.isEmpty ? alike[0].equivalent : common
            let undecided = suite.metrics.filter { metric in
                alike.contains { $0.undecided.contains(metric) && !$0.partlyEquivalent.contains(metric) }
            }
            let hint = alike.flatMap(\.hints).max { $0.size < $1.size }
            let unknown =
                hint.map { (alike.count > 1 ? "the effect of \($0.factor) on " : "") + $0.text }
                ?? (undecided.isEmpty ? nil : suite.names(undecided))
            findings.append(
                Finding(
                    kind: .equivalent,
                    title: "\(subject(alike)) \(alike.count == 1 ? "makes" : "make") no practical difference",
                    text: "to \(suite.names(metrics)) (within \(suite.margin(of: metrics))).",
                    remark: unknown.map { "Undecided: \($0)." } ?? ""))
        }
        if !open.isEmpty {
            findings.append(
                Finding(
                    kind: .undecided, title: "Not enough data",
                    text: "to tell whether \(Phrase.list(open.map(\.name), last: "or")) makes a difference."))
        }
        let untested = idle.filter { $0.equivalent.isEmpty && $0.undecided.isEmpty }
        if !untested.isEmpty,
            let metric = suite.metrics.first(where: { $0.direction != .neither }) ?? suite.metrics.first
        {
            let title =
                untested.count == absences.count
                ? "No difference was tested:" : "\(subject(untested)): not tested."
            let reason = suite.reasonForNoTest(in: metric)
            findings.append(
                Finding(
                    kind: .undecided, title: title,
                    text: untested.count == absences.count ? reason + "." : "",
                    remark: largestUntestedGap ?? ""))
        }
        return findings
    }

    /// Where to look first in a table without verdicts.
    private var largestUntestedGap: String? {
        var text: String?
        var largest = 0.0
        let removals = suite.design.steps.filter { $0.component != nil }.map(Change.init).filter(suite.shows)
        for metric in suite.metrics {
            for change in removals.isEmpty ? suite.changes(in: metric) : removals {
                guard let test = suite.test(change, metric), !test.isTested, metric.size(of: test) > largest
                else { continue }
                largest = metric.size(of: test)
                let cause =
                    change.step?.component.map { "without \($0.rawValue)" }
                    ?? "for \(suite.labels[change.variant])"
                let values = [change.baseline, change.variant].map { suite.value($0, metric) }
                text = "Largest gap: \(suite.name(metric)) \(values[0]) → \(values[1]) \(cause)."
            }
        }
        return text
    }

    private func subject(_ absences: [Absence]) -> String {
        let text = Phrase.list(absences.map(\.name), atMost: 3, of: "factor")
        return text.hasPrefix("the model") ? text.withCapital : text
    }
}
