import Statistics

extension ReportSections {
    /// How far a run with a stopping rule has gone, for the top of its report.
    var stoppingConclusion: [Span]? {
        guard let rule = content.stopping, let stopping = EarlyStopping(report) else { return nil }
        guard !rule.pairs.isEmpty else {
            return [
                .strong("Includes a run that stopped early."),
                " Its verdicts come from confidence sequences, and published results are left out.",
            ]
        }
        let counts = stopping.variants.map(\.samples).sorted()
        let samples = [counts.first ?? 0, counts.last ?? 0].uniqued().map(String.init).joined(
            separator: " to ")
        let metrics = Headline.names(content.metrics.filter { rule.metrics.contains($0.id) })
        let open = CountText.text(stopping.undecided, "comparison is", "comparisons are")
        let progress = "\(samples) of \(CountText.text(stopping.totalSamples, "sample")) per \(noun)"
        guard !content.scores.contains(where: { $0.cause == .plain(.pending) }) else {
            return [.strong("Unfinished."), .text(" After \(progress), \(open) undecided in \(metrics).")]
        }
        let saved = stopping.totalVideos - stopping.usedVideos
        let percent = NumberFormat.fixed(
            Double(saved) / Double(stopping.totalVideos), decimals: 0, scale: 100)
        let title = stopping.undecided > 0 ? "Not decided." : saved > 0 ? "Stopped early." : "Decided."
        let state = stopping.undecided > 0 ? "\(open) undecided" : "Every comparison is decided"
        let savings =
            saved > 0 ? ", which saved \(saved) of \(stopping.totalVideos) videos (\(percent) %)" : ""
        return [
            .strong(title), .text(" \(state) in \(metrics) after \(progress)\(savings). "),
            "For results on the whole test set, repeat the command without ", .code("--until-decided"),
            "; it reuses all videos and scores.",
        ]
    }

    /// The comparisons that the run waited for, and its rule.
    var stopping: [Block] {
        guard let rule = content.stopping, let stopping = EarlyStopping(report), !stopping.decisions.isEmpty
        else { return [] }
        let shown = stopping.decisions.filter { decision in
            content.metrics.contains { $0.id == decision.metric }
        }
        let legend = VerdictLegend(
            shown.map(\.assessment), margins: content.margins,
            metrics: content.metrics.filter { rule.metrics.contains($0.id) })
        let table = Table(
            Table.Names("stopping"), "Verdicts that the run waited for.",
            "Each comparison ends at the first test that decides it; N is the number of samples at that test.",
            Table.texts(noun.withCapital, "Baseline", "Metric") + Table.numbers("Difference")
                + Table.texts("Verdict") + Table.numbers("N"), stopping.decisions.compactMap(row),
            note: [.text(legend.sentences.joined(separator: " "))])
        let samples = stopping.variants.map { "“\(content.title(of: $0.variant))” \($0.samples)" }
        let explanation =
            "Samples were taken in a random order (seed \(rule.seed)) that keeps the proportions of the categories, and "
            + "tested after \(Self.abridged(rule.sampleCounts)) samples. A \(noun) stopped once all its comparisons were "
            + "decided. Samples used: \(samples.joined(separator: ", ")). Means are over each \(noun)'s own samples and "
            + "are not ranked. Stopping tends to exaggerate a difference, so rely on its interval. Published results "
            + "are of whole test sets and are not shown."
        return [.heading(2, "Early stopping")] + (shown.isEmpty ? [] : [.table(table.explained(nil))])
            + [.paragraph([.text(explanation)])]
    }

    private func row(_ decision: EarlyStopping.Decision) -> [Table.Cell]? {
        guard let metric = content.metrics.first(where: { $0.id == decision.metric }) else { return nil }
        let systems = [decision.pair.variant, decision.pair.baseline]
        let assessment = decision.assessment
        return systems.map { Table.Cell(content.title(of: $0)) } + [
            Table.Cell(Self.titleWithUnit(metric)),
            differenceCell(assessment, of: metric, between: systems, remark: ""),
            Table.Cell([assessment.span]),
            Table.Cell("\(assessment.samples ?? 0)"),
        ]
    }

    /// `8, 16, 24, …, 448 and 512`
    private static func abridged(_ counts: [Int]) -> String {
        let texts = counts.map(String.init)
        return Headline.list(texts.count > 6 ? texts.prefix(3) + ["…"] + texts.suffix(2) : texts)
    }
}

extension Headline {
    /// Models that stopped after different numbers of samples have no ranking, so each pair gets a paragraph.
    var pairParagraphs: [[Span]] {
        let steps = Set(sections.design.steps.filter { !$0.changesModel }.map(Comparisons.Pair.init))
        return sections.shownPairs.filter { !steps.contains($0) }.compactMap(paragraph)
    }

    private struct Result {
        var metric: MetricInfo
        var assessment: Assessment
    }

    private func paragraph(about pair: Comparisons.Pair) -> [Span]? {
        let results = metrics.compactMap { metric in
            comparisons.assessment(of: pair.system, against: pair.baseline, in: metric.id).map {
                Result(metric: metric, assessment: $0)
            }
        }
        guard !results.isEmpty else { return nil }
        let byVerdict = Dictionary(grouping: results, by: \.assessment.verdict)
        func changes(_ results: [Result]) -> String {
            Self.shortList(
                results.map { "\(Self.name($0.metric)) (\(change($0.assessment, in: $0.metric)))" })
        }
        let clauses: [String?] = [
            byVerdict[.worse].map { "worse in \(changes($0))" },
            byVerdict[.better].map { "better in \(changes($0))" },
            byVerdict[.equivalent].map {
                "equivalent \(withinMargin($0.map(\.metric))) in \(Self.names($0.map(\.metric)))"
            },
            byVerdict[.notEnoughData].map { "not enough data in \(Self.names($0.map(\.metric)))" },
        ]
        let leads = results.filter(\.assessment.verdict.isDifference).map { result in
            result.assessment.verdict == .better
                ? Lead(metric: result.metric, winner: pair.system, others: [pair.baseline])
                : Lead(metric: result.metric, winner: pair.baseline, others: [pair.system])
        }
        let sentences = [clauses.compactMap(\.self).joined(separator: "; ") + "."] + caveats(about: leads)
        return [
            .strong(sections.content.title(of: pair.system)),
            .text(
                " against \(sections.content.title(of: pair.baseline)): " + sentences.joined(separator: " ")),
        ]
    }
}
