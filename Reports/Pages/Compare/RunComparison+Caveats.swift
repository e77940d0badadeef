import Analysis
import Statistics

extension RunComparison {
    /// The pair under the names that are shown. Built-in models are stored under the name of the published one.
    package func shown(_ pair: Pair) -> Pair {
        Pair(variantID: run.shownName(pair.variantID), baseline: baselineRun.shownName(pair.baseline))
    }

    /// What either experiment has found about the compared scores, as its own tables say it.
    package var caveats: [String] {
        let metrics = findings.map(\.metric).uniqued()
        func sentences(of report: Report, titles: [String]) -> [String] {
            let variants = titles.compactMap { report.content.variant(called: $0)?.id }
            return ReportContext(report).caveatSentences(ResultScope(variants: variants, metrics: metrics)) {
                caveat in
                // The comparison has its own tests, and its own words for differences between its sides.
                if case .found = caveat.kind { false } else { true }
            }
        }
        return
            (sentences(of: run, titles: pairs.map(\.variantID))
            + sentences(of: baselineRun, titles: pairs.map(\.baseline))).uniqued()
            + pairs.compactMap(lessMotion)
    }

    /// Says which leads a significant loss of motion may explain.
    private func lessMotion(in pair: Pair) -> String? {
        func difference(in metric: MetricInfo) -> Double? {
            finding(of: pair, in: metric).flatMap { $0.assessment.verdict.isDifference ? $0.difference : nil }
        }
        let metrics = run.content.metrics
        guard let motion = metrics.filter(\.measuresMotion).lazy.compactMap(difference).first else {
            return nil
        }
        let flattered = metrics.filter {
            $0.favoursStaticVideos && $0.sign * (difference(in: $0) ?? 0) * motion < 0
        }
        guard !flattered.isEmpty else { return nil }

        let names = shown(pair)
        let name = motion < 0 ? names.variantID : names.baseline
        let scope =
            names.variantID == names.baseline ? " in the \(motion < 0 ? "first" : "second") experiment" : ""
        return "“\(name)” moves less\(scope), which flatters \(Phrase.names(flattered))."
    }
}
