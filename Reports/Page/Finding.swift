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
        /// A factor makes a difference only at one level of another.
        case condition
        /// The size of an effect depends on another factor.
        case interaction
        /// An effect or a value differs in one category.
        case category
        /// The winner may merely move less or be blurrier. The size is that of its lead.
        case suspectLead
        /// Raters of a blind study prefer one model.
        case preference
        /// The best combination of several factors.
        case best
        /// A cheaper variant is no worse than the baseline.
        case saving
        /// Doing nothing scores better, or all variants move far less than real videos.
        case stillness
        case equivalent
        /// Nothing rules out that a lead comes from blurry or static videos.
        case uncheckedLead
        case undecided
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

    /// The most findings on a page.
    private static let limit = 3

    var spans: [Span] {
        let place = suite.map { [Span.text(Phrase.abridged($0, to: 24) + ": ")] } ?? []
        let rest = [text, remark].filter { !$0.isEmpty }.joined(separator: " ")
        return place + [.strong(title)] + (rest.isEmpty ? [] : [.text(" " + rest)])
    }

    package var plain: String { spans.map(\.plain).joined() }

    /// How much a finding should change the reader's decision.
    ///
    /// What invalidates the numbers comes first. Effects follow by their size, from 40 at the margin to 80 at 32 times that.
    /// A doubt about a lead stands directly behind it. Statements that nothing was found are last.
    private var importance: Double {
        let effect = 40 + 8 * min(6, log2(max(1, size)))
        return switch kind {
        case .unfinished: 200
        case .unlike: 150
        case .failures: 70 + 300 * min(0.2, size)
        case .events: 30 + 50 * size.squareRoot()
        case .effect, .condition: effect
        case .suspectLead: effect - 0.001
        case .category: effect - 2
        case .interaction: effect - 10
        case .preference: 75
        case .stopping: 100
        case .saving: 65
        case .best: 45
        case .stillness: 38
        case .equivalent: 20
        case .uncheckedLead: 15
        case .undecided: 10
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

    /// The first of ranked findings that fit into a number of words.
    static func top(of ranked: [Finding], words: Int) -> [Finding] {
        var chosen: [Finding] = []
        // The dash of a list item counts as a word.
        func length(_ findings: [Finding]) -> Int {
            findings.reduce(0) { $0 + 1 + Phrase.wordCount($1.plain) }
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

extension PageSuite {
    /// Everything that this suite offers, except for its categories. A finding quotes only values of `metrics` and `systems`.
    var findings: [Finding] {
        let effects = EffectFindings(self)
        return circumstances + effects.findings + doubts(about: effects.leads) + stillness + preference
            + saving
    }

    private var saving: [Finding] {
        guard let tradeOff = sections.costTradeOff, let cheapest = tradeOff.cheapest,
            tradeOff.isClearlyCheaper(cheapest)
        else { return [] }
        let costs = [cheapest, tradeOff.baseline].map { NumberFormat.significant($0.cost) }
        return [
            Finding(
                kind: .saving, title: "\(labels[cheapest.system.id]) is enough:",
                text:
                    "it is no worse than \(labels[tradeOff.baseline.system.id]), with \(costs[0]) instead of \(costs[1]) "
                    + "\(tradeOff.unit) per video.")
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
                    kind: .equivalent, title: "Raters clearly prefer no \(sections.noun)",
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
