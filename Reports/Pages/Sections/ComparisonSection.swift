import Analysis
import Statistics

/// Whether variants differ: one column for each pair, one row for each metric.
struct ComparisonSection: ReportSection {
    let context: ReportContext

    /// Most pairs of variants that get a column each, planned or not; `report.json` has all.
    private static let printedPlannedPairs = 48
    private static let printedPairs = 10

    var blocks: [Block] {
        differenceTable.map { [.heading(2, "Differences between \(noun)s"), .table($0)] }
            ?? []
    }

    private var differenceTable: Table? {
        let pairs = shownPairs
        func assessments(_ metric: MetricInfo) -> [Assessment?] {
            pairs.map { comparisons.assessment(of: $0.variantID, against: $0.baseline, in: metric.id) }
        }
        let metrics = scoredMetrics.filter { assessments($0).contains { $0 != nil } }
        guard !metrics.isEmpty else { return nil }
        let compared = content.variants.filter(\.competes)
        /// A, B, C … for the variants that are compared.
        func letter(_ id: String) -> String {
            let index = compared.firstIndex { $0.id == id } ?? 0
            return String(UnicodeScalar(UInt8(65 + index % 26))) + (index < 26 ? "" : "\(index / 26)")
        }
        let used = Set(pairs.flatMap { [$0.variantID, $0.baseline] })
        let names = compared.filter { design.testsAllPairs || used.contains($0.id) }.map {
            "\(letter($0.id)): “\($0.title)”"
        }.joined(separator: "; ")
        let shown = metrics.flatMap(assessments).compactMap(\.self)
        let omitted = comparisons.pairs.count - pairs.count
        let sentences =
            ["\(names).", "Tests: \(methods(of: shown))."]
            + VerdictLegend(shown, margins: content.margins, metrics: metrics).sentences
            + (omitted > 0
                ? [CountText.text(omitted, "more pair is", "more pairs are") + " in report.json."] : [])
        var table = Table(
            "differences",
            "Paired differences.", sentences.joined(separator: " "),
            Table.texts("Metric")
                + Table.numbers(pairs.map { "\(letter($0.variantID)) − \(letter($0.baseline))" }),
            metrics.map { metric in
                [Table.Cell(metric.titleWithUnit)]
                    + assessments(metric).map { cell($0, of: metric) }
            }
        ).explained(nil)
        if report.ranking?.variants.apart.contains(where: \.isShort) == true {
            table.add(notes: ["Differences are over the samples that both \(noun)s have."])
        }
        return table
    }

    /// The planned comparisons, and the pairs that these do not cover.
    private var shownPairs: [Comparisons.Pair] {
        let planned = design.steps.map(Comparisons.Pair.init)
            .filter { comparisons.hasTested($0.variantID, $0.baseline) }.prefix(Self.printedPlannedPairs)
        let unplanned = comparisons.pairs.filter { !$0.isCovered(by: design) }
        let isLong = unplanned.count > Self.printedPairs
        let againstFirstBaseline = unplanned.filter { $0.baseline == unplanned[0].baseline }.prefix(
            Self.printedPlannedPairs)
        return Array(planned) + (isLong ? Array(againstFirstBaseline) : unplanned)
    }

    private func methods(of assessments: [Assessment]) -> String {
        let methods = Set(assessments.map(\.method))
        guard !methods.contains(.confidenceSequence) else {
            return "confidence sequences, each up to the test that decided it"
        }
        return [
            methods == [.jackknife]
                ? nil : "max-t sign-flip permutation of scores paired by sample and seed",
            methods.contains(.jackknife) ? "paired delete-block jackknife for distribution metrics" : nil,
        ].compactMap(\.self).joined(separator: "; ")
    }

    private func cell(_ assessment: Assessment?, of metric: MetricInfo)
        -> Table.Cell
    {
        guard let assessment else { return Table.Cell(NumberFormat.missing) }
        let chance = assessment.adjustedPValue.flatMap { assessment.isTested ? NumberFormat.chance($0) : nil }
        return context.differenceCell(
            assessment, of: metric,
            remark: " \(assessment.words)" + (chance.map { ", \($0)" } ?? ""))
    }
}
