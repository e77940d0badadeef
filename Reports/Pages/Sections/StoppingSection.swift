import Analysis
import Statistics

/// The comparisons that the run waited for, and its rule.
struct StoppingSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        guard let rule = content.stopping, let stopping = EarlyStopping(report), !stopping.decisions.isEmpty
        else { return [] }
        let shown = stopping.decisions.filter { decision in
            content.metrics.contains { $0.id == decision.metric }
        }
        let legend = VerdictLegend(
            shown.map(\.assessment), margins: content.margins,
            metrics: content.metrics.filter { rule.metrics.contains($0.id) })
        let table = Table(
            "stopping", "Verdicts that the experiment waited for.",
            "Each comparison ends at the first test that decides it; N is the number of samples at that test.",
            Table.texts(noun.withCapital, "Baseline", "Metric") + Table.numbers("Difference")
                + Table.texts("Verdict") + Table.numbers("N"),
            stopping.decisions.compactMap(row),
            note: [.text(legend.sentences.joined(separator: " "))])
        let samples = stopping.variants.map { "“\(content.title(of: $0.variant))” \($0.samples)" }
        let kernels = content.metrics.filter { rule.metrics.contains($0.id) && $0.standsFor != nil }
        let counts = kernels.count == rule.metrics.count ? rule.kernelSampleCounts : rule.sampleCounts
        let statistic =
            kernels.isEmpty
            ? ""
            : " A kernel distance uses the features of its metric and no pair of videos from one sample, so its expected value is the "
                + "same at every N. It is tested after 64 samples and at each doubling, with Bonferroni's correction."
        let explanation =
            "Samples were taken in a random order (seed \(rule.seed)) that keeps the proportions of the categories, and "
            + "tested after \(Self.abridged(counts.isEmpty ? [rule.order.count] : counts)) samples. A \(noun) stopped once all its comparisons were "
            + "decided. Samples used: \(samples.joined(separator: ", ")). Means are over each \(noun)'s own samples and "
            + "are not ranked. Stopping tends to exaggerate a difference, so rely on its interval. Published results "
            + "are of whole test sets and are not shown."
        return [.heading(2, "Early stopping")] + (shown.isEmpty ? [] : [.table(table.explained(nil))])
            + [.paragraph([.text(explanation + statistic)])]
    }

    private func row(_ decision: EarlyStopping.Decision) -> [Table.Cell]? {
        let assessment = decision.assessment
        guard let metric = content.metrics.first(where: { $0.id == decision.metric }) else { return nil }
        let variantIDs = [decision.pair.variant, decision.pair.baseline]
        guard variantIDs.allSatisfy(report.selection.shows) else { return nil }
        return variantIDs.map { Table.Cell(content.title(of: $0)) } + [
            Table.Cell(metric.titleWithUnit),
            context.differenceCell(assessment, of: metric, remark: ""),
            Table.Cell([assessment.span]),
            Table.Cell("\(assessment.samples ?? 0)"),
        ]
    }

    /// `8, 16, 24, …, 448 and 512`
    private static func abridged(_ counts: [Int]) -> String {
        let texts = counts.map(String.init)
        return Phrase.list(texts.count > 6 ? texts.prefix(3) + ["…"] + texts.suffix(2) : texts)
    }
}
