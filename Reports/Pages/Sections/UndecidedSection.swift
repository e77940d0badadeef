import Analysis

/// Lists, for each factor and metric with an undecided comparison, how large a difference is ruled out.
struct UndecidedSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let rows = PageTestSet(whole: context).comparableParts.flatMap(rows(of:))
        guard !rows.isEmpty else { return [] }
        let table = Table(
            "undecided", "What is ruled out.",
            "The limits hold together, for all pairs that differ in the factor, or for its main effect in a factorial "
                + "design. If real: the samples that would decide the observed difference in about four of five experiments. A "
                + "difference of less than two standard errors gets no estimate.",
            Table.texts("Factor", "Metric") + Table.numbers("Ruled out above", "Samples", "If real"),
            rows)
        return [.heading(2, "Undecided comparisons"), .table(table)]
    }

    private func rows(of testSet: PageTestSet) -> [[Table.Cell]] {
        testSet.testedFactors.flatMap { factor in
            testSet.openQuestions(along: factor).map { question in
                let numbers = [
                    question.boundText, question.samples.map(String.init),
                    question.samplesNeeded.map(String.init),
                ]
                let texts = [testSet.name(of: factor), question.metric.titleWithUnit]
                return (texts + numbers.map { $0 ?? NumberFormat.missing }).map { Table.Cell($0) }
            }
        }
    }
}
