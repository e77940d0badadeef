import Analysis
import Statistics

/// Presents the result of the regression gate as a document.
extension RegressionGate {
    /// The conclusion and a table for each pair of models, short enough for a pull request.
    package var document: Document {
        let tables = checks.grouped { [$0.pair.variantID, $0.pair.baseline] }.map {
            Block.table(table(of: $0))
        }
        let notes = categoryFindings + remarks + comparison.notices + comparison.caveats
        return Document(
            [.paragraph([.strong(conclusion)])] + tables
                + (notes.isEmpty ? [] : [.list(notes.map { [.text($0)] })]))
    }

    /// The first page's sentence for each pair in which a category differs significantly. It does not change the outcome.
    package var categoryFindings: [String] {
        guard comparison.run.content.testSet.categories.count > 1 else { return [] }
        return checks.grouped { [$0.pair.variantID, $0.pair.baseline] }.compactMap { checks in
            var names = comparison.shown(checks[0].pair)
            if names.variantID == names.baseline {
                names = .init(variantID: "the new \(names.variantID)", baseline: "the baseline")
            }
            let report = comparison.report(of: checks[0].pair, in: checks.map(\.metric), called: names)
            return report.flatMap { CategoryResults(PageTestSet(whole: ReportContext($0))).finding?.plain }
        }
    }

    private func table(of checks: [Check]) -> Table {
        let pair = comparison.shown(checks[0].pair)
        func row(_ check: Check) -> [Table.Cell] {
            let metric = check.metric
            let test = check.assessment
            return [
                Table.Cell(metric.titleWithUnit),
                Table.Cell(
                    NumberFormat.cell(test?.mean, of: metric), weights: [metric.weights]),
                Table.Cell(
                    NumberFormat.cell(test?.baselineMean, of: metric),
                    weights: [metric.weights]),
                Table.Cell(NumberFormat.signed(test?.difference, of: metric)),
                Table.Cell(NumberFormat.interval(test?.interval, of: metric)),
                Table.Cell(check.samples.map(String.init) ?? NumberFormat.missing),
                Table.Cell(test?.words ?? "not compared"),
                Table.Cell(check.outcome.rawValue, emphasis: check.outcome == .passed ? .none : .best),
            ]
        }
        let names =
            pair.variantID == pair.baseline
            ? [comparison.run.name, comparison.baselineRun.name].map { "\(pair.variantID) of \($0)" }
            : [pair.variantID, pair.baseline]
        let table = Table(
            "gate", "\(names[0]) against \(names[1]).",
            "Difference: new minus baseline, with its \(comparison.run.confidence) confidence interval. N: samples.",
            Table.texts("Metric") + Table.numbers("New", "Baseline", "Difference", "Interval", "N")
                + Table.texts("Verdict", "Gate"),
            checks.map(row))
        return table.explained(nil)
    }
}
