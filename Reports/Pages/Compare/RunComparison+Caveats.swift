import Analysis
import Statistics

/// The caveats and display names for a comparison of two runs.
extension RunComparison {
    /// The pair under the names that are shown. Built-in models are stored under the name of the published one.
    package func shown(_ pair: Pair) -> Pair {
        Pair(variantID: run.shownName(pair.variantID), baseline: baselineRun.shownName(pair.baseline))
    }

    /// The caveats of both experiments about the compared scores, in the words of their own tables.
    package var caveats: [String] {
        let metrics = findings.map(\.metric).uniqued()
        func sentences(of report: Report, titles: [String]) -> [String] {
            let variants = titles.compactMap { report.content.variant(called: $0)?.id }
            return ReportContext(report).caveatSentences(ResultScope(variants: variants, metrics: metrics)) {
                caveat in
                // This closure says which caveats to omit. Kept are facts about the scores, and defects of a single variant.
                // The others concern rankings and pairs, for which the comparison has its own tests and words.
                if case .found = caveat.kind { false } else { caveat.doubt?.isOfPair != false }
            }
        }
        return
            (sentences(of: run, titles: pairs.map(\.variantID))
            + sentences(of: baselineRun, titles: pairs.map(\.baseline))).uniqued()
            + pairs.compactMap { motionLine(of: $0)?.text().withCapital }
    }

    private func motionLine(of pair: Pair) -> MotionLine? {
        let shown = shown(pair)
        let names =
            shown.variantID == shown.baseline ? ["first", "second"] : [shown.variantID, shown.baseline]
        let motions = run.motionMetrics.compactMap { metric in
            finding(of: pair, in: metric).map { MotionLine.Win.Motion(metric: metric, test: $0.assessment) }
        }
        let contrast = VariantContrast(pair.variantID, against: pair.baseline)
        let qualities = run.content.metrics.filter { $0.merit == .quality }
        let verdicts = qualities.compactMap { finding(of: pair, in: $0)?.verdict }
        let wins = run.content.metrics.compactMap { metric -> MotionLine.Win? in
            switch finding(of: pair, in: metric)?.verdict {
            case .better:
                MotionLine.Win(
                    metric: metric, contrast: contrast, winner: names[0], loser: names[1], motions: motions,
                    gainsElsewhere: verdicts.contains(.better))
            case .worse:
                MotionLine.Win(
                    metric: metric, contrast: contrast.reversed, winner: names[1], loser: names[0],
                    motions: motions.map { MotionLine.Win.Motion(metric: $0.metric, test: $0.test.reversed) },
                    gainsElsewhere: verdicts.contains(.worse))
            default: nil
            }
        }
        return MotionLine(wins)
    }
}
