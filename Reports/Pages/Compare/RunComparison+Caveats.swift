import Analysis

extension RunComparison {
    /// The pair under the names that are shown. Built-in models are stored under the name of the published one.
    package func shown(_ pair: Pair) -> Pair {
        Pair(system: run.shownName(pair.system), baseline: baselineRun.shownName(pair.baseline))
    }

    /// What either experiment has found about the compared scores, as its own tables say it.
    package var caveats: [String] {
        let metrics = findings.map(\.metric).uniqued()
        func sentences(of report: Report, titles: [String]) -> [String] {
            let variants = titles.compactMap { report.content.system(called: $0)?.id }
            return ReportContext(report).caveatSentences(ResultScope(variants: variants, metrics: metrics)) {
                caveat in
                // The comparison has its own tests, and its own words for differences between its sides.
                if case .found = caveat.kind { false } else { true }
            }
        }
        return
            (sentences(of: run, titles: pairs.map(\.system))
            + sentences(of: baselineRun, titles: pairs.map(\.baseline))).uniqued()
    }
}
