import Analysis
import Foundation
import Statistics

/// Presents a comparison of two runs as a document.
extension RunComparison {
    /// The comparison as blocks: all videos first, then every metric by category.
    package var document: Document {
        func name(_ run: Report) -> String { "\(run.name) on \(run.content.testSet.title)" }
        var blocks: [Block] = [
            .heading(1, "Comparison of \(name(run)) with \(name(baselineRun))"), .paragraph([explanation]),
        ]
        let notices = (doubts + notices).joined(separator: " ")
        if !notices.isEmpty { blocks.append(.notice([.strong("The experiments differ. "), .text(notices)])) }
        let caveats = caveats.joined(separator: " ")
        if !caveats.isEmpty { blocks.append(.paragraph([.text(caveats)])) }

        if findings.isEmpty {
            let reason = gaps.isEmpty ? ": \(reasonForNoFindings)" : ""
            blocks.append(.paragraph([.text("Nothing was compared\(reason).")]))
        } else {
            blocks += pairs.flatMap(section)
        }
        blocks += unpaired + provenance
        return Document(blocks)
    }

    private var explanation: Span {
        guard columns.allSatisfy({ $0.sequence == nil }) else {
            return .text(
                "Videos of the same sample and seed are paired. Difference: first minus second. An experiment has stopped early, "
                    + "so samples are taken in its order, up to the first test that decides, and categories are "
                    + "not tested. \(legend.joined(separator: " "))")
        }
        return .text(
            "Videos of the same sample and seed are paired. Difference: first minus second, with its "
                + "\(run.confidence) confidence interval. \(legend.joined(separator: " ")) "
                + "The tests by category are corrected separately. d: mean difference divided by the standard "
                + "deviation of the differences between samples (Cohen's d of paired values). Higher in: percentage of "
                + "pairs with the higher first value, ties counting half.")
    }

    /// Sentences that explain the verdicts and p values over all videos.
    package var legend: [String] {
        let overall = findings.filter { $0.category == nil }
        guard !overall.isEmpty else { return [] }
        let metrics = run.content.metrics.filter { metric in overall.contains { $0.metric == metric.id } }
        let legend = VerdictLegend(overall.map(\.assessment), margins: margins, metrics: metrics)
        return ["The verdict is about the first model, compared with the second."] + legend.sentences
            + groupingNotes
    }

    private func section(_ pair: Pair) -> [Block] {
        let pairFindings = findings.filter { $0.variantID == pair.variantID && $0.baseline == pair.baseline }
        guard !pairFindings.isEmpty else { return [] }
        let metrics = run.content.metrics.filter { metric in pairFindings.contains { $0.metric == metric.id }
        }
        let names = shown(pair)
        let titles =
            names.variantID == names.baseline ? ["First", "Second"] : [names.variantID, names.baseline]
        let means = Table.numbers(titles)
        func table(
            _ title: String, _ first: String, _ rows: [(String, PairedFinding, MetricInfo)]
        ) -> Block {
            let table = Table(
                pair.tableName, title, "",
                Table.texts(first) + means
                    + Table.numbers("Difference", "Interval", "d", "Higher in, %", "p", "Pairs")
                    + Table.texts("Verdict"),
                rows.map { [Table.Cell($0)] + cells($1, $2) })
            return .table(table.explained(nil))
        }
        let byCategory = metrics.compactMap { metric -> Block? in
            let categoryFindings = pairFindings.filter { $0.metric == metric.id && $0.category != nil }
            return categoryFindings.isEmpty
                ? nil
                : table(
                    metric.titleWithUnit + " by category.", "Category",
                    categoryFindings.map { ($0.category ?? "", $0, metric) })
        }
        let all = metrics.compactMap { metric in
            pairFindings.first { $0.metric == metric.id && $0.category == nil }
                .map { (metric.titleWithUnit, $0, metric) }
        }
        return [
            .heading(
                2, [names.variantID, names.baseline].uniqued().joined(separator: " and ")),
            table("All videos.", "Metric", all),
        ] + largestDifferences(pair) + totals(pair, means) + byCategory
    }

    private func largestDifferences(_ pair: Pair) -> [Block] {
        let lines = extremes(of: pair).map { [Span.text("\($0.metric.title): \($0.text).")] }
        return lines.isEmpty ? [] : [.paragraph(["The largest differences:"]), .list(lines)]
    }

    private func totals(_ pair: Pair, _ means: [Table.Column]) -> [Block] {
        let differences = totals.filter { $0.variantID == pair.variantID && $0.baseline == pair.baseline }
        guard !differences.isEmpty else { return [] }
        func percent(_ value: Double) -> String { NumberFormat.fixed(value, decimals: 2, scale: 100) }
        return [
            .table(
                Table(
                    pair.tableName, "VBench-I2V totals (×100).",
                    "Intervals: 95 %, from the spread between samples, which are paired.",
                    Table.texts("Total") + means + Table.numbers("Difference", "Interval"),
                    differences.map { total in
                        let difference = total.value - total.baselineValue
                        let isClear = total.interval.map { $0.lower > 0 || $0.upper < 0 } ?? false
                        return [
                            Table.Cell(total.part.title), Table.Cell(percent(total.value)),
                            Table.Cell(percent(total.baselineValue)),
                            Table.Cell(
                                (difference > 0 ? "+" : "") + percent(difference),
                                emphasis: isClear ? .best : .none),
                            Table.Cell(
                                total.interval.map { "[\(percent($0.lower)), \(percent($0.upper))]" }
                                    ?? NumberFormat.missing),
                        ]
                    }))
        ]
    }

    private func cells(_ finding: PairedFinding, _ metric: MetricInfo) -> [Table.Cell] {
        let test = finding.assessment
        func mean(_ value: Double) -> Table.Cell {
            Table.Cell(NumberFormat.cell(value, of: metric), weights: [metric.weights])
        }
        return [
            mean(finding.mean),
            mean(finding.baselineMean),
            Table.Cell(
                NumberFormat.signed(finding.difference, of: metric),
                emphasis: test.verdict.isDifference ? .best : .none),
        ]
            + [
                NumberFormat.interval(finding.interval, of: metric),
                NumberFormat.fixed(finding.effect?.standardised, decimals: 2),
                NumberFormat.fixed(finding.effect?.superiority, decimals: 0, scale: 100),
                test.pValueText, "\(finding.pairs)", test.words,
            ].map { Table.Cell($0) }
    }

    private var unpaired: [Block] {
        guard !gaps.isEmpty || !apart.isEmpty || !unpairedModels.isEmpty else { return [] }
        let rows = apart.map { rows -> [Span] in
            let names = [rows.variantID, rows.baseline].uniqued().map { "“\($0)”" }.joined(separator: " and ")
            return [.text("\(names): \(rows.reason).")]
        }
        return [.heading(2, "Not compared")] + unpairedModels.map { .paragraph([.text($0)]) }
            + (rows.isEmpty ? [] : [.list(rows), .paragraph([.text(CaveatText.rankingRule)])])
            + (gaps.isEmpty ? [] : [.list(gaps.map { [.code($0.metric), .text(": \($0.reason).")] })])
    }

    private var provenance: [Block] {
        [.heading(2, "Provenance")]
            + [run, baselineRun].map(\.content.provenance).flatMap { facts -> [Block] in
                [
                    .paragraph([
                        .strong("\(facts.shownName ?? "Run \(facts.run ?? "?")"): "),
                        .text("\(facts.codeVersion), \(facts.date), made by:"),
                    ]), .literal(facts.command),
                ]
            }
    }
}

extension RunComparison.Pair {
    fileprivate var tableName: String { variantID == baseline ? variantID : "\(variantID)-and-\(baseline)" }
}
