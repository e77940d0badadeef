import Analysis

/// One statement about a run: a line of the first page.
package struct Finding {
    package enum Kind: String {
        /// Whether the paper's numbers were reproduced.
        case reproduction
        /// Videos are still to be scored.
        case unfinished
        /// How far a run with a stopping rule has gone.
        case stopping
        /// The models were not scored in the same way.
        case unlike
        /// Videos failed or are missing.
        case failures
        /// A model's videos are blank, frozen or copies of the reference.
        case defect
        /// Videos have freezes, glitches or the like.
        case events
        /// A factor or a model makes a significant difference.
        case effect
        /// A factor or a model changes how much the videos move, which is neither good nor bad.
        case motion
        /// A factor makes a difference only at one level of another.
        case condition
        /// The size of an effect depends on another factor.
        case interaction
        /// An effect or a value differs in one category.
        case category
        /// Two variants have the same videos.
        case identical
        /// Raters of a blind study prefer one model.
        case preference
        /// A cheaper variant is no worse than the baseline.
        case saving
        /// Doing nothing scores better, or all variants move far less than real videos.
        case stillness
        case equivalent
        /// Nothing rules out that a lead comes from static videos.
        case uncheckedLead
        case undecided
        /// No further interaction of a factorial design is significant.
        case noInteraction
    }

    /// The parts of the outline, in their order.
    enum Part: CaseIterable {
        /// What invalidates the numbers.
        case problems
        case reproduction
        /// A line for each component, setting or choice of model, whatever its tests have shown.
        case answers
        case interactions
        case remarks
        case categories
    }

    package var kind: Kind
    /// Of an effect, in multiples of the metric's automatic margin.
    var size = 0.0
    /// Printed in bold.
    var title: String
    var text: String
    /// A further sentence, in which test sets with the same finding may differ.
    var remark = ""
    /// What the chart, the categories and the videos should show if this is the largest effect.
    var metric: MetricInfo?
    var factor: Factor?
    /// nil on the page of a single test set.
    var testSet: String?
    /// What it asserts. The facts among them that have a text undermine it, and are always printed with it.
    package var claims: [Claim] = []
    /// The differences behind its claims.
    var leads: [Lead] = []
    /// Of the samples that it names, although their mean has no verdict.
    var largeLosses: LargeLosses?
    /// The parts of its text, if a command may have printed some of them before.
    var notes: [Note] = []

    var spans: [Span] {
        let prefix = testSet.map { [Span.text($0 + ": ")] } ?? []
        let rest = ([text, remark] + claims.compactMap(\.text)).filter { !$0.isEmpty }.joined(
            separator: " ")
        return prefix + [.strong(title.withSingleFullStops)]
            + (rest.isEmpty ? [] : [.text(" " + rest.withSingleFullStops)])
    }

    package var plain: String { spans.map(\.plain).joined() }

    /// For the terminal, which leaves examples to the report.
    ///
    /// - Returns: nil if all of it has been said.
    package func brief(after said: Set<Note.Topic>) -> String? {
        guard kind != .events else { return title + "." }
        guard !notes.isEmpty else { return plain }
        var rest = self
        rest.text = notes.filter { !said.contains($0.topic) }.texts.joined(separator: " ")
        return rest.text.isEmpty ? nil : rest.plain
    }

    /// Gains that less motion explains are no effect to feature.
    mutating func setAsideAsMotion() {
        kind = .motion
        size = 0
    }

    func placed(in testSet: String?) -> Finding {
        var finding = self
        finding.testSet = testSet
        return finding
    }

    var part: Part {
        switch kind {
        case .unfinished, .stopping, .unlike, .failures, .defect: .problems
        case .reproduction: .reproduction
        case .effect, .motion, .identical, .equivalent, .undecided: .answers
        case .condition, .interaction, .noInteraction: .interactions
        case .preference, .saving, .events, .stillness, .uncheckedLead: .remarks
        case .category: .categories
        }
    }

    /// In the order of the outline and of the factors, which does not depend on the results. A caveat stays only with the first
    /// finding that has it.
    static func outline(_ findings: [Finding], factors: [Factor]) -> [Finding] {
        func position(_ finding: Finding) -> Int {
            if finding.factor == .variants { return -1 }
            return factors.firstIndex { $0.name == finding.factor?.name } ?? factors.count
        }
        var ordered = Part.allCases.flatMap { part in
            findings.filter { $0.part == part }.sorted { position($0) < position($1) }
        }

        var said: Set<String> = []
        for line in ordered.indices {
            for (index, claim) in ordered[line].claims.enumerated() {
                guard let text = claim.text, !said.insert(text).inserted else { continue }
                ordered[line].claims[index].text = nil
            }
        }
        return ordered
    }
}

// MARK: - Test sets that agree

extension Finding {
    /// Each finding once, for the first test set that has it. It names the others.
    static func merged(_ findings: [Finding]) -> [Finding] {
        var groups: [[Finding]] = []
        // “Best” and “matters most” may head a group only if all its test sets show that much.
        for finding in findings.filter({ !$0.isSuperlative }) + findings.filter(\.isSuperlative) {
            if let index = groups.firstIndex(where: { $0.allSatisfy(finding.agrees) }) {
                groups[index].append(finding)
            } else {
                groups.append([finding])
            }
        }
        return groups.map(merging)
    }

    private var isSuperlative: Bool { claims.contains { $0.kind == .best || $0.kind == .largestEffect } }

    /// The metrics that it calls equivalent, and those that it calls undecided.
    private var outcomes: [Claim.Kind: [String]] {
        Dictionary(grouping: claims, by: \.kind).mapValues { $0.flatMap(\.metrics) }
    }

    private func agrees(with other: Finding) -> Bool {
        guard testSet != other.testSet, kind == other.kind else { return false }
        if kind == .undecided, !claims.isEmpty { return title == other.title && outcomes == other.outcomes }
        guard !leads.isEmpty else { return title == other.title && text == other.text }
        let contradicts = leads.contains { lead in
            other.leads.contains { $0.metric.id == lead.metric.id && $0.winner != lead.winner }
        }
        let hasSamePairs = Set(leads.map(\.contrast)) == Set(other.leads.map(\.contrast))
        let hasSameWinners =
            title == other.title && Set(leads.map(\.winner)) == Set(other.leads.map(\.winner))
        return !contradicts && (hasSamePairs && !other.isSuperlative || hasSameWinners)
    }

    private static func merging(_ alike: [Finding]) -> Finding {
        var merged = alike[0]
        guard alike.count > 1 else { return merged }
        let metrics = Set(merged.leads.map(\.metric.id))
        let scopes = alike.dropFirst().map { other in
            let own = other.leads.map(\.metric).uniqued(by: \.id)
            let scope =
                Set(own.map(\.id)) == metrics
                ? "" : " (\(Phrase.list(own.map(Phrase.name), atMost: 2, of: "metric")))"
            return (other.testSet ?? "") + scope
        }
        merged.text += " Likewise in \(Phrase.list(scopes, atMost: 3, of: "test set"))."
        if !merged.remark.isEmpty, Set(alike.map(\.remark)).count > 1 {
            merged.remark = "\(merged.testSet ?? ""): \(merged.remark)"
        }
        merged.size = alike.map(\.size).max() ?? 0

        for other in alike.dropFirst() {
            for var claim in other.claims {
                let isSaid = merged.claims.contains { $0.kind == claim.kind }
                claim.text = isSaid ? nil : claim.text.map { "\(other.testSet ?? ""): \($0)" }
                merged.claims.append(claim)
            }
        }
        return merged
    }
}

extension PageTestSet {
    /// Its findings in the order of a page.
    var outline: [Finding] {
        Finding.outline(findings + [[self].videosWithEvents].compactMap(\.self), factors: design.factors)
    }

    /// All but those about categories and events.
    var findings: [Finding] {
        var effects = comparableParts.flatMap { EffectFindings($0).findings }
        for (index, effect) in effects.enumerated() {
            var facts = caveats(about: effect.leads)
            // Such a finding has said it in its title, and quotes the motion.
            if effect.kind == .motion, effect.factor?.kind == .component {
                for position in facts.indices where facts[position].kind == .lessMotion {
                    facts[position].text = nil
                }
            }
            effects[index].claims += facts
        }
        return problems + effects + doubts(beside: effects) + preference + saving
    }

    var saving: [Finding] {
        guard let tradeOff = context.costTradeOff, let cheapest = tradeOff.cheapest,
            tradeOff.isClearlyCheaper(cheapest)
        else { return [] }
        let costs = [cheapest, tradeOff.baseline].map { NumberFormat.significant($0.cost) }
        return [
            Finding(
                kind: .saving, title: "\(labels[cheapest.variant.id]) is enough:",
                text:
                    "it is no worse than \(labels[tradeOff.baseline.variant.id]) (within \(margin(of: tradeOff.metrics))), "
                    + "with \(costs[0]) instead of \(costs[1]) \(tradeOff.unit) per video.",
                claims: tradeOff.claims)
        ]
    }

    /// What the raters of a blind study said.
    private var preference: [Finding] {
        guard let people = content.people, people.answers > 0 else { return [] }
        func favourite(_ question: ReportContent.People.Question) -> String? {
            let best = question.results.filter(\.isBest)
            return best.count == 1 && question.results.count > 1 ? best[0].variantID : nil
        }
        let winners = people.questions.filter { favourite($0) != nil }
        guard !winners.isEmpty else {
            return [
                Finding(
                    kind: .preference, title: "Raters clearly prefer no \(context.noun)",
                    text: "in a blind study.")
            ]
        }
        return winners.grouped(by: favourite).map { won in
            Finding(
                kind: .preference, title: "Raters clearly prefer \(labels[favourite(won[0]) ?? ""])",
                text: "in a blind study, for \(Phrase.list(won.map(\.id), atMost: 2, of: "question")).")
        }
    }

    /// `a, b and three more metrics`
    func names(_ metrics: [MetricInfo]) -> String { Phrase.list(metrics.map(name), atMost: 2, of: "metric") }

    func name(_ metric: MetricInfo) -> String { Phrase.name(metric) }
}
