import Analysis

/// One statement about a run: a line of the first page.
///
/// For example: “**FrameInit helps.** Without it: worse in FVD (+1.72).” A factor is something that the experiment varies, such
/// as a component or a setting. A lead is a significant difference, and a claim is the record of an assertion in `report.json`.
package struct Finding {
    package enum Kind: String {
        /// Videos are still to be scored.
        case unfinished
        /// How far a run with a stopping rule has gone.
        case stopping
        /// Prompts are missing, or videos may be scored beside other inputs or references than their own.
        case inputs
        /// Videos have a defect, or the models were not scored in the same way.
        case doubt
        /// Videos failed or are missing.
        case failures
        /// Whether the paper's numbers were reproduced.
        case reproduction
        /// A component, a setting or a model makes a significant difference.
        case effect
        /// Two variants have the same videos.
        case identical
        case equivalent
        case undecided
        /// The size of an effect depends on another factor.
        case interaction
        /// Less motion or less detail may explain a lead.
        case motion
        /// Raters of a blind study prefer one model.
        case preference
        /// An effect or a value differs in one category.
        case category
    }

    /// The parts of the outline, in their order.
    enum Part: CaseIterable {
        /// The problems that invalidate the numbers.
        case problems
        case reproduction
        /// A line for each component, setting or choice of model, whatever its tests have shown.
        case answers
        case interactions
        case remarks
        case categories
    }

    package var kind: Kind
    /// The opening words, which are printed in bold.
    var title: String
    var text: String
    var factor: Factor?
    /// The name of the test set, or nil on the page of a single test set.
    var testSet: String?
    /// The claims that the finding asserts.
    package var claims: [Claim] = []
    /// The comparisons that the finding states, seen from its subject. `outcome` sums them up.
    var effects: [Effect] = []
    package var outcome: Outcome?
    /// For the caveat about motion: the names of the test sets that have the table at equal motion.
    var measuredAtEqualMotion: [String?] = []

    var leads: [Lead] { effects.flatMap(\.leads) }

    /// Its largest difference in quality, which the chart, the categories and the videos show.
    var largestLead: Lead? { leads.filter(\.metric.measuresQuality).max { $0.size < $1.size } }

    /// The size of `largestLead`, in multiples of the metric's automatic margin.
    var size: Double { largestLead?.size ?? 0 }

    var spans: [Span] {
        let prefix = testSet.map { [Span.text($0 + ": ")] } ?? []
        return prefix + [.strong(title.withSingleFullStops)]
            + (text.isEmpty ? [] : [.text(" " + text.withSingleFullStops)])
    }

    package var plain: String { spans.map(\.plain).joined() }

    func placed(in testSet: String?) -> Finding {
        var finding = self
        finding.testSet = testSet
        return finding
    }

    var part: Part {
        switch kind {
        case .unfinished, .stopping, .doubt, .failures, .inputs: .problems
        case .reproduction: .reproduction
        case .effect, .identical, .equivalent, .undecided: .answers
        case .interaction: .interactions
        case .motion, .preference: .remarks
        case .category: .categories
        }
    }

    /// Sorts findings by their part and then by their factor. This order does not depend on the results.
    static func outline(_ findings: [Finding], factors: [Factor]) -> [Finding] {
        func position(_ finding: Finding) -> Int {
            if finding.factor == .variants { return -1 }
            return factors.firstIndex { $0.name == finding.factor?.name } ?? factors.count
        }
        return Part.allCases.flatMap { part in
            findings.filter { $0.part == part }.sorted { position($0) < position($1) }
        }
    }
}

// MARK: - Test sets that agree

extension Finding {
    /// Up to this many test sets, each has its own line for an effect, with its differences.
    private static let fewTestSets = 3

    /// Merges findings that several test sets share. The first one is kept, and names the others with “Likewise in”.
    static func merged(_ findings: [Finding]) -> [Finding] {
        let hasManyTestSets = Set(findings.map(\.testSet)).count > fewTestSets
        let groups = findings.grouped { finding -> [AnyHashable] in
            guard finding.kind == .effect, hasManyTestSets else { return [finding.title, finding.text] }
            return [finding.title, Set(finding.leads.map { [$0.contrast, $0.metric.id] as [AnyHashable] })]
        }
        return groups.map { group in
            var merged = group[0]
            let others = group.compactMap(\.testSet).uniqued().dropFirst()
            guard !others.isEmpty else { return merged }
            let likewise = "Likewise in \(Phrase.list(Array(others), atMost: 3, of: "test set"))."
            merged.text = merged.text.isEmpty ? likewise : merged.text + " " + likewise
            merged.claims = group.flatMap(\.claims)
            return merged
        }
    }
}

extension [PageTestSet] {
    /// Returns one finding about motion for all test sets. It gives the values of the first few that need the caveat.
    func motion(beside findings: [Finding]) -> Finding? {
        var sentences: [TestSetSentences] = []
        var claims: [Claim] = []
        var measured: [String?] = []
        for testSet in self {
            let ownFindings = findings.filter { $0.testSet == testSet.name }
            guard let line = testSet.motionLine(beside: ownFindings) else { continue }
            sentences.append(TestSetSentences(name: testSet.name, sentences: [line.text()]))
            let metrics = line.wins.map(\.metric)
            if !EqualMotionSection.metrics(among: metrics, all: testSet.context.motionMetrics).isEmpty {
                measured.append(testSet.name)
            }
            claims += line.wins.filter(\.movesLess).map { win in
                Claim(
                    kind: .lessMotion, metrics: [win.metric.id], variants: win.contrast.variants.uniqued(),
                    baselines: win.contrast.baselines.uniqued(), text: line.text().withCapital)
            }
        }
        guard !sentences.isEmpty else { return nil }

        let texts = sentences.grouped(by: \.sentences).map { group in
            let names = Phrase.list(group.compactMap(\.name), atMost: 3, of: "test set")
            return (group.count == count ? "" : "In \(names), ") + group[0].sentences[0]
        }
        let referenceToOthers = texts.count > 3 ? ["The other test sets' pages have their values."] : []
        let text = (texts.prefix(3) + referenceToOthers).joined(separator: " ")
        return Finding(
            kind: .motion, title: "Caveat:", text: text, claims: claims.uniqued(),
            measuredAtEqualMotion: measured)
    }
}

extension PageTestSet {
    /// All findings of the test set, except those about motion and categories.
    var findings: [Finding] { problems + comparableParts.flatMap(\.answers) + interactions + preference }

    /// The findings of the human evaluation.
    private var preference: [Finding] {
        guard let people = content.people, people.answers > 0 else { return [] }
        func favourite(_ question: ReportContent.People.Question) -> String? {
            let best = question.results.filter(\.isBest)
            return best.count == 1 && question.results.count > 1 ? best[0].variantID : nil
        }
        let decidedQuestions = people.questions.filter { favourite($0) != nil }
        guard !decidedQuestions.isEmpty else {
            return [
                Finding(
                    kind: .preference, title: "Raters clearly prefer no \(context.noun)",
                    text: "in a blind study.")
            ]
        }
        return decidedQuestions.grouped(by: favourite).map { questionsWon in
            Finding(
                kind: .preference, title: "Raters clearly prefer \(labels[favourite(questionsWon[0]) ?? ""])",
                text:
                    "in a blind study, for \(Phrase.list(questionsWon.map(\.id), atMost: 2, of: "question"))."
            )
        }
    }

    /// `a, b and c`
    func names(_ metrics: [MetricInfo]) -> String { Phrase.list(metrics.map(name)) }

    func name(_ metric: MetricInfo) -> String { Phrase.name(metric) }
}
