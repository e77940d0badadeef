import Foundation

/// One statement about a run. Findings compete for the top of the first page.
package struct Finding {
    package enum Kind: String {
        /// Videos are still to be scored.
        case unfinished
        /// How far a run with a stopping rule has gone.
        case stopping
        /// The models were not scored in the same way.
        case unlike
        /// Videos failed or are missing. The size is their fraction.
        case failures
        /// Videos have freezes, glitches or the like. The size is their fraction in the model with the most.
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
        /// Nothing rules out that a lead comes from blurry or static videos.
        case uncheckedLead
        case undecided
        /// Equivalent in at most half of the metrics.
        case partlyEquivalent
    }

    package var kind: Kind
    /// Of an effect, in multiples of the metric's automatic margin.
    var size = 0.0
    /// Printed in bold.
    var title: String
    var text: String
    /// A further sentence, which is left out where there is no room.
    var remark = ""
    /// What the chart, the categories and the videos should show if this finding leads the page.
    var metric: MetricInfo?
    var factor: Factor?
    /// nil on the page of a single suite.
    var suite: String?
    /// What it asserts. The facts among them that have a text undermine it, and are always printed with it.
    package var claims: [Claim] = []
    /// The differences behind its claims.
    var leads: [Lead] = []

    /// The most findings on a page.
    private static let limit = 3

    var spans: [Span] {
        let place = suite.map { [Span.text(Phrase.abridged($0, to: 24) + ": ")] } ?? []
        let rest = ([text, remark] + claims.compactMap(\.text)).filter { !$0.isEmpty }.joined(
            separator: " ")
        return place + [.strong(title.withSingleFullStops)]
            + (rest.isEmpty ? [] : [.text(" " + rest.withSingleFullStops)])
    }

    package var plain: String { spans.map(\.plain).joined() }

    /// How much a finding should change the reader's decision.
    ///
    /// What invalidates the numbers comes first. Effects follow by their size, from 40 at the margin to 80 at 32 times that.
    /// Statements that nothing was found are last.
    private var importance: Double {
        let effect = 40 + 8 * min(6, log2(max(1, size)))
        return switch kind {
        case .unfinished: 200
        case .unlike: 150
        case .failures: 70 + 300 * min(0.2, size)
        case .events: 30 + 50 * size.squareRoot()
        case .effect, .condition: effect
        case .category: effect - 2
        case .interaction: effect - 10
        case .preference: 75
        case .stopping: 100
        case .saving: 65
        case .identical: 70
        case .stillness: 38
        case .motion: 36
        case .equivalent: 20
        case .uncheckedLead: 15
        case .undecided: 10
        case .partlyEquivalent: 5
        }
    }

    /// The most important first. Further findings of one kind lose some weight, so that three similar effects do not
    /// displace a finding of another kind.
    static func ranked(_ findings: [Finding]) -> [Finding] {
        var rest = findings
        var ranked: [Finding] = []
        func weight(_ finding: Finding) -> Double {
            let importance = finding.importance
            let similar = ranked.count { $0.kind == finding.kind }
            // However many there are, they stay above the findings that nothing differs.
            return importance > 25 ? max(25, importance - 8 * Double(similar)) : importance - Double(similar)
        }
        while let next = rest.indices.max(by: { weight(rest[$0]) < weight(rest[$1]) }) {
            ranked.append(rest.remove(at: next))
        }
        return ranked
    }

    /// The first of ranked findings that fit into a number of words. Caveats do not count, so that they displace no effect.
    static func top(of ranked: [Finding], words: Int) -> [Finding] {
        var chosen: [Finding] = []
        // The dash of a list item counts as a word.
        func length(_ findings: [Finding]) -> Int {
            findings.reduce(0) {
                $0 + 1 + Phrase.wordCount("\($1.suite ?? "") \($1.title) \($1.text) \($1.remark)")
            }
        }
        for var finding in ranked.prefix(limit) {
            finding.remark = ""
            guard length(chosen + [finding]) <= words || chosen.isEmpty else { break }
            chosen.append(finding)
        }
        for index in chosen.indices {
            var longer = chosen
            longer[index].remark = ranked[index].remark
            if length(longer) <= words { chosen = longer }
        }
        return chosen
    }
}

// MARK: - Suites that agree

extension Finding {
    /// Each finding once, for the first suite that has it. It names the others.
    static func merged(_ findings: [Finding]) -> [Finding] {
        var groups: [[Finding]] = []
        // “Best” and “matters most” may head a group only if all its suites show that much.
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

    private func agrees(with other: Finding) -> Bool {
        guard suite != other.suite, kind == other.kind else { return false }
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
        let places = alike.dropFirst().map { other in
            let own = other.leads.map(\.metric).uniqued(by: \.id)
            let scope =
                Set(own.map(\.id)) == metrics
                ? "" : " (\(Phrase.list(own.map(Phrase.name), atMost: 2, of: "metric")))"
            return Phrase.abridged(other.suite ?? "", to: 24) + scope
        }
        merged.text += " Likewise in \(Phrase.list(places, atMost: 3, of: "test set"))."
        if !merged.remark.isEmpty, Set(alike.map(\.remark)).count > 1 {
            merged.remark = "\(merged.suite ?? ""): \(merged.remark)"
        }
        merged.size = alike.map(\.size).max() ?? 0

        for other in alike.dropFirst() {
            for var claim in other.claims {
                let isSaid = merged.claims.contains { $0.kind == claim.kind }
                claim.text = isSaid ? nil : claim.text.map { "\(other.suite ?? ""): \($0)" }
                merged.claims.append(claim)
            }
        }
        return merged
    }
}

extension PageSuite {
    /// Everything that this suite offers, except for its categories.
    var findings: [Finding] {
        var effects = comparableParts.flatMap { EffectFindings($0).findings }
        for index in effects.indices { effects[index].claims += caveats(about: effects[index].leads) }
        return circumstances(beside: effects) + effects + doubts(beside: effects) + preference + saving
    }

    private var saving: [Finding] {
        guard let tradeOff = context.costTradeOff, let cheapest = tradeOff.cheapest,
            tradeOff.isClearlyCheaper(cheapest)
        else { return [] }
        let costs = [cheapest, tradeOff.baseline].map { NumberFormat.significant($0.cost) }
        return [
            Finding(
                kind: .saving, title: "\(labels[cheapest.system.id]) is enough:",
                text:
                    "it is no worse than \(labels[tradeOff.baseline.system.id]) (within \(margin(of: tradeOff.metrics))), "
                    + "with \(costs[0]) instead of \(costs[1]) \(tradeOff.unit) per video.",
                claims: tradeOff.claims)
        ]
    }

    /// What the raters of a blind study said.
    private var preference: [Finding] {
        guard let people = content.people, people.answers > 0 else { return [] }
        func favourite(_ question: ReportContent.People.Question) -> String? {
            let best = question.results.filter(\.isBest)
            return best.count == 1 && question.results.count > 1 ? best[0].system : nil
        }
        let winners = people.questions.filter { favourite($0) != nil }
        guard !winners.isEmpty else {
            return [
                Finding(
                    kind: .equivalent, title: "Raters clearly prefer no \(context.noun)",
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

    func name(_ metric: MetricInfo) -> String { Phrase.abridged(Phrase.name(metric), to: 40) }
}
