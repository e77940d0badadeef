import Statistics

extension RegressionGate {
    /// `Failed: significantly worse in PSNR.`
    package var conclusion: String {
        func names(_ outcome: Outcome) -> String {
            Headline.names(checks.filter { $0.outcome == outcome }.map(\.metric).uniqued())
        }
        let margin = comparison.margins.words(for: checks.map(\.metric))
        guard !checks.isEmpty else { return "Undecided: there is no metric in which a model can be worse." }
        switch outcome {
        case .passed: return "Passed: no worse than the margin of \(margin) in \(names(.passed))."
        case .failed:
            return
                "Failed: significantly worse in \(names(.failed)), and not shown to be within the margin of \(margin)."
        case .undecided:
            let advice =
                samplesNeeded.map { "About \($0) samples are needed." }
                ?? "More samples alone will not decide it."
            return "Undecided in \(names(.undecided)), with a margin of \(margin). \(advice)"
        }
    }

    /// Why checks are undecided, and which metrics were not checked.
    package var remarks: [String] {
        let open = checks.filter { $0.reason != nil }.grouped {
            [$0.reason, $0.samplesNeeded.map(String.init)]
        }.map { alike in
            let estimate = alike[0].samplesNeeded.map { " (about \($0) samples needed)" } ?? ""
            return
                "\(Headline.names(alike.map(\.metric).uniqued()).withCapital): \(alike[0].reason ?? "")\(estimate)."
        }
        let others =
            unchecked.isEmpty
            ? [] : ["Not checked, because neither direction is better: \(Headline.names(unchecked))."]
        return open + others
    }

    /// The conclusion and a table for each pair of models, short enough for a pull request.
    package var document: Document {
        let tables = checks.grouped { [$0.pair.system, $0.pair.baseline] }.map { Block.table(table(of: $0)) }
        let notes = remarks + comparison.notices
        return Document(
            [.paragraph([.strong(conclusion)])] + tables
                + (notes.isEmpty ? [] : [.list(notes.map { [.text($0)] })]))
    }

    private func table(of checks: [Check]) -> Table {
        let pair = checks[0].pair
        let model = comparison.run.content.system(called: pair.system)
        let baseline = comparison.baselineRun.content.system(called: pair.baseline)
        let rows = checks.map { check in
            let metric = check.metric
            let found = check.assessment
            return [
                Table.Cell(ReportSections.titleWithUnit(metric)),
                Table.Cell(
                    NumberFormat.cell(found?.mean, of: metric), weights: [model?.weights, metric.weights]),
                Table.Cell(
                    NumberFormat.cell(found?.baselineMean, of: metric),
                    weights: [baseline?.weights, metric.weights]),
                Table.Cell(NumberFormat.signed(found?.difference, of: metric)),
                Table.Cell(NumberFormat.interval(found?.interval, of: metric)),
                Table.Cell(found?.words ?? "not compared"),
                Table.Cell(check.outcome.rawValue, emphasis: check.outcome == .passed ? .none : .best),
            ]
        }
        let names =
            pair.system == pair.baseline
            ? [comparison.run.name, comparison.baselineRun.name].map { "\(pair.system) of \($0)" }
            : [pair.system, pair.baseline]
        return Table(
            Table.Names("gate"), "\(names[0]) against \(names[1]).",
            "Difference: new minus baseline, with its \(comparison.run.confidence) confidence interval.",
            Table.texts("Metric") + Table.numbers("New", "Baseline", "Difference", "Interval")
                + Table.texts("Verdict", "Gate"),
            rows
        ).explained(nil)
    }
}
