/// For each factor and metric with an undecided comparison: what is ruled out, and what would decide.
struct UndecidedSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let rows = PageSuite(whole: context).comparableParts.flatMap(rows(of:))
        guard !rows.isEmpty else { return [] }
        let table = Table(
            Table.Names("undecided"), "What is ruled out, and what would decide.",
            "The limits hold together, for all pairs that differ in the factor, or for its main effect in a factorial "
                + "design. About so many samples give a verdict whatever the true difference is; a large difference needs fewer. "
                + "For a distribution metric, they would confirm the measured difference, if it is real and exceeds the margin. "
                + "Comparisons that stopped early have no such number.",
            Table.texts("Factor", "Metric") + Table.numbers("Ruled out above", "Samples", "Samples needed"),
            rows)
        return [.heading(2, "Undecided comparisons"), .table(table)]
    }

    private func rows(of suite: PageSuite) -> [[Table.Cell]] {
        suite.testedFactors.flatMap { factor in
            suite.openQuestions(along: factor).map { question in
                let numbers = [
                    question.boundText, question.samples.map(String.init),
                    (question.samplesNeeded ?? question.samplesToConfirm).map(String.init),
                ]
                let texts = [suite.name(of: factor), question.metric.titleWithUnit]
                return (texts + numbers.map { $0 ?? NumberFormat.missing }).map { Table.Cell($0) }
            }
        }
    }
}
