import Analysis
import Statistics

/// The effect of one change: the metrics in which some variants differ significantly from their baselines.
///
/// Its text is the one template for all results, such as
/// `worse in subject consistency (-0.41) and FVD (+1.72); more motion (flow magnitude +0.12)`.
struct Effect {
    /// A significant difference, seen from the variants of the contrast.
    struct Difference {
        var lead: Lead
        var verdict: Verdict
        /// The signed difference. The number of samples is added if the test used other samples than the table's means.
        var text: String

        var metric: MetricInfo { lead.metric }
    }

    let contrast: VariantContrast
    /// The differences in the order of the table, with those in per-video metrics first.
    let differences: [Difference]

    init(_ contrast: VariantContrast, in testSet: PageTestSet) {
        self.contrast = contrast
        let allDifferences = testSet.context.scoredMetrics.compactMap { metric -> Difference? in
            guard let test = testSet.test(contrast, metric), let lead = Lead(contrast, in: metric, test: test)
            else { return nil }
            let text =
                NumberFormat.signed(test.difference, of: metric) + testSet.sharedSamples(contrast, metric)
            return Difference(lead: lead, verdict: test.verdict, text: text)
        }
        let videoMetrics = testSet.context.videoMetrics
        differences =
            allDifferences.filter { videoMetrics.contains($0.metric) }
            + allDifferences.filter { !videoMetrics.contains($0.metric) }
    }

    var leads: [Lead] { differences.map(\.lead) }

    func metrics(_ verdict: Verdict) -> [MetricInfo] {
        differences.filter { $0.verdict == verdict }.map(\.metric)
    }

    /// The baseline of a pair.
    var rival: String { contrast.baselines[0] }

    var outcomes: [Outcome] { Outcome.all(of: [self]) }

    /// Whether it gains in a metric that stillness cannot win.
    var helps: Bool { metrics(.better).contains { $0.merit == .quality } }

    var text: String {
        var clauses: [String] = []
        for verdict in [Verdict.better, .worse, .higher, .lower] {
            let entries = differences.filter { $0.verdict == verdict && !$0.metric.measuresMotion }
            guard !entries.isEmpty else { continue }
            let named = entries.map { "\(Phrase.name($0.metric)) (\($0.text))" }
            clauses.append("\(verdict.words) in \(Phrase.list(named))")
        }
        for verdict in [Verdict.higher, .lower] {
            let entries = differences.filter { $0.verdict == verdict && $0.metric.measuresMotion }
            guard !entries.isEmpty else { continue }
            let named = entries.map { "\(Phrase.name($0.metric)) \($0.text)" }
            clauses.append(
                "\(verdict == .higher ? "more" : "less") motion (\(named.joined(separator: ", ")))")
        }
        return clauses.joined(separator: "; ")
    }
}
