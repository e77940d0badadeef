import Statistics

extension ReportSections {
    /// The result in a few paragraphs: what each factor does, or which model is best.
    var headline: [Block] {
        let headline = Headline(self)
        let unlike = report.unlikeScores.joined(separator: " ")
        return
            ([stoppingConclusion, bestConclusion].compactMap(\.self) + headline.paragraphs
            + (unlike.isEmpty ? [] : [[.strong("Not scored alike."), .text(" " + unlike)]])
            + headline.controlParagraphs)
            .map(Block.paragraph)
    }
}

/// Puts the verdicts of a report into sentences. It decides nothing itself, so it cannot disagree with the tables.
struct Headline {
    let sections: ReportSections
    /// The ranked systems.
    let systems: [System]
    /// The metrics that have a direction, and values for several systems that are compared.
    let metrics: [MetricInfo]

    /// One system is significantly better than others in a metric.
    struct Lead {
        var metric: MetricInfo
        /// Ids of systems.
        var winner: String
        var others: [String]
    }

    init(_ sections: ReportSections) {
        let ranked = Set(sections.report.ranked)
        let compared = ranked.union(
            sections.comparisons.contrasts.flatMap { [$0.step.baseline, $0.step.variant] })
        let tested = sections.content.systems.filter { compared.contains($0.id) }
        self.sections = sections
        systems = tested.filter { ranked.contains($0.id) }
        metrics = sections.scoredMetrics.filter { metric in
            metric.direction != .neither && tested.count { sections.group($0, metric) != nil } > 1
        }
    }

    var comparisons: Comparisons { sections.comparisons }

    var paragraphs: [[Span]] {
        guard !metrics.isEmpty else { return keyValues }
        let hasContrasts = comparisons.contrasts.contains { !$0.step.changesModel }
        guard sections.content.stopping == nil else {
            return (hasContrasts ? factorParagraphs : []) + pairParagraphs
        }
        guard hasContrasts else { return [modelParagraph] }
        // Factors say nothing about other models, nor about variants that lack several components at once.
        let ids = systems.map(\.id)
        let isOneModel =
            sections.design.covers(ids) && Set(ids.map { sections.design.variant($0)?.model }).count == 1
        return factorParagraphs + (isOneModel || systems.count < 2 ? [] : [modelParagraph])
    }

    /// Says in which metrics doing nothing scores best.
    var controlParagraphs: [[Span]] {
        let systems = sections.content.systems
        guard let control = systems.first(where: { $0.isControl == true }) else { return [] }
        let won = sections.scoredMetrics.filter { metric in
            let sign = metric.direction == .higher ? 1.0 : -1.0
            guard metric.direction != .neither, let own = mean(metric, control.id),
                let best = systems.filter(\.competes).compactMap({ mean(metric, $0.id) }).map({ sign * $0 })
                    .max()
            else { return false }
            return sign * own > best
        }
        guard !won.isEmpty else { return [] }
        return [
            [
                .strong("A still image scores better than every \(sections.noun)"),
                .text(" in \(Self.names(won)), so a better value there need not mean better videos."),
            ]
        ]
    }

    /// For a single system: the first metric of each family.
    private var keyValues: [[Span]] {
        guard let system = sections.content.systems.first(where: \.competes) else { return [] }
        let values = MetricFamily.allCases.compactMap { family in
            sections.scoredMetrics.first { $0.family == family && mean($0, system.id) != nil }
                .map { "\(Self.name($0)) \(value($0, system.id))\(sections.margin($0, system)?.text ?? "")" }
        }
        return values.isEmpty ? [] : [[.strong(system.title), .text(": \(values.joined(separator: " · "))")]]
    }

    /// A sentence for each reason why metrics were not tested.
    func notTested(_ metrics: [MetricInfo], reason: (MetricInfo) -> String) -> [String] {
        metrics.grouped(by: reason).map { "Not tested: \(Self.names($0)) (\(reason($0[0])))." }
    }
}

// MARK: - Blurry and static videos

extension Headline {
    /// Whether blurry or static videos are ruled out as the cause of a lead.
    func isTrustworthy(_ lead: Lead) -> Bool {
        counterevidence(to: lead).isEmpty && unchecked(lead).isEmpty
    }

    /// Warnings about leads that blurry or static videos may explain.
    func caveats(about leads: [Lead]) -> [String] {
        func start(_ leads: [Lead]) -> String {
            let names = Self.names(metrics.filter { metric in leads.contains { $0.metric == metric } })
            return "\(names.withCapital) can favour blurry or static videos"
        }
        let suspect = leads.filter { !counterevidence(to: $0).isEmpty }
        let open = leads.filter { lead in
            !unchecked(lead).isEmpty && !suspect.contains { $0.metric == lead.metric }
        }
        var sentences: [String] = []
        if !suspect.isEmpty {
            let evidence = Self.names(suspect.flatMap(counterevidence).uniqued(), last: "or")
            sentences.append("\(start(suspect)), and the lead comes with a loss in \(evidence).")
        }
        if !open.isEmpty {
            let unmeasured = open.flatMap(unchecked).filter {
                !sections.scoredMetrics.contains(where: $0.isRuledOut)
            }
            let missing = unmeasured.map(\.measure).uniqued()
            sentences.append(start(open) + (missing.isEmpty ? "." : "; measure \(Self.list(missing)), too."))
        }
        return sentences
    }

    /// The tests of the metrics that would reveal a weakness of the winner.
    private func checks(of weakness: Weakness, _ winner: String, against other: String) -> [(
        metric: MetricInfo, lead: Int
    )] {
        sections.scoredMetrics.filter(weakness.isShown).compactMap { metric in
            guard let test = comparisons.assessment(of: winner, against: other, in: metric.id), test.isTested
            else { return nil }
            // 0 % motion does not show that a video moves, even if no other model reaches more.
            let isAtFloor =
                metric.direction != .lower && RangeEnd.reached(by: [test.mean], range: metric.range) == .floor
            return isAtFloor && test.lead >= 0 ? nil : (metric, test.lead)
        }
    }

    /// The metrics that show the winner's videos to be blurrier or more static.
    private func counterevidence(to lead: Lead) -> [MetricInfo] {
        Weakness.all.filter { $0.improves(lead.metric) }.flatMap { weakness in
            lead.others.flatMap { checks(of: weakness, lead.winner, against: $0) }
        }.filter { $0.lead < 0 }.map(\.metric)
    }

    /// The weaknesses that could explain a lead and that no tested metric would reveal.
    private func unchecked(_ lead: Lead) -> [Weakness] {
        Weakness.all.filter { weakness in
            weakness.improves(lead.metric)
                && lead.others.contains {
                    !checks(of: weakness, lead.winner, against: $0).map(\.metric).contains(
                        where: weakness.isRuledOut)
                }
        }
    }
}

// MARK: - Parts of sentences

extension Headline {
    /// The most metrics that one list names.
    private static let longestList = 5

    func mean(_ metric: MetricInfo, _ system: String) -> Double? {
        sections.aggregates.group(system: system, metric: metric.id)?.summary.mean
    }

    /// A mean as the tables print it.
    func value(_ metric: MetricInfo, _ system: String) -> String { text(mean(metric, system), of: metric) }

    func text(_ value: Double?, of metric: MetricInfo) -> String {
        NumberFormat.cell(value, of: metric)
    }

    /// `88.0 → 64.6`, from the baseline's mean to the model's.
    func change(_ assessment: Assessment, in metric: MetricInfo) -> String {
        "\(text(assessment.baselineMean, of: metric)) → \(text(assessment.mean, of: metric))"
    }

    /// `within ±1 %`
    func withinMargin(_ metrics: [MetricInfo]) -> String {
        "within " + (sections.content.margins ?? Margins()).words(for: metrics)
    }

    /// The name of a metric in which systems are equivalent. The tables mark significant differences however small.
    static func name(_ metric: MetricInfo, equivalentBy tests: [Assessment]) -> String {
        name(metric) + (tests.contains(where: \.isSignificant) ? " (a significant but small difference)" : "")
    }

    /// A title inside a sentence: `Subject consistency` → `subject consistency`, `CLIPSIM` as it is.
    static func name(_ metric: MetricInfo) -> String {
        let isWord = metric.title.dropFirst().first?.isLowercase == true
        return isWord ? metric.title.prefix(1).lowercased() + metric.title.dropFirst() : metric.title
    }

    static func names(_ metrics: [MetricInfo], last: String = "and") -> String {
        shortList(metrics.map(name), last: last)
    }

    /// `a, b, c, d and 3 more metrics`
    static func shortList(_ texts: [String], last: String = "and") -> String {
        guard texts.count > longestList else { return list(texts, last: last) }
        let named = texts.prefix(longestList - 1)
        return list(named + ["\(texts.count - named.count) more metrics"], last: last)
    }

    /// `a, b and c`
    static func list(_ texts: [String], last word: String = "and") -> String {
        guard let last = texts.last, texts.count > 1 else { return texts.first ?? "" }
        return texts.dropLast().joined(separator: ", ") + " \(word) " + last
    }
}

extension String {
    var withCapital: String { prefix(1).uppercased() + dropFirst() }
}

extension Assessment {
    /// The size of the difference, as a fraction of the larger mean.
    var relativeSize: Double { abs(difference) / max(abs(mean), abs(baselineMean), 1e-12) }
}
