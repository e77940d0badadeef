import Analysis
import Statistics

/// Orders variants by their mean rank in `ReportContext.rankingMetrics`. The other metrics break ties.
struct RankOrder {
    private let variants: [Variant]
    private let context: ReportContext
    private let areRivals: (String, String) -> Bool

    /// - Parameter areRivals: whether a variant can lose its rank to another, by a confound or by lacking its samples.
    init(_ variants: [Variant], in context: ReportContext, areRivals: @escaping (String, String) -> Bool) {
        self.variants = variants
        self.context = context
        self.areRivals = areRivals
    }

    /// Ids of the variants, the highest rank first.
    var ids: [String] {
        let metrics = context.rankingMetrics
        let others = context.scoredMetrics.filter { $0.measuresQuality && !metrics.contains($0) }
        let deciding = rankSums(metrics) { $0.merit == .quality ? meansWithTies($0) : rankedMeans($0) }
        let inOthers = rankSums(others, by: rankedMeans)
        let exact = rankSums(metrics, by: rankedMeans)
        let despiteConfounds = rankSums(metrics, by: comparableMeans)
        let keys = variants.indices.map { (deciding[$0], inOthers[$0], exact[$0], despiteConfounds[$0]) }
        return variants.indices.sorted { keys[$0] > keys[$1] }.map { variants[$0].id }
    }

    private func rankSums(_ metrics: [MetricInfo], by values: (MetricInfo) -> [Double]) -> [Double] {
        metrics.reduce(variants.map { _ in 0 }) { zip($0, Correlation.ranks(values($1))).map(+) }
    }

    /// The means, with the sign that makes more better. One of other samples earns no rank.
    private func comparableMeans(_ metric: MetricInfo) -> [Double] {
        let ranked = Set(context.report.ranked)
        return variants.map { variant in
            let isApart = !ranked.contains(variant.id) && ranked.contains { areRivals(variant.id, $0) }
            guard !isApart, let group = context.group(variant, metric) else { return -.infinity }
            return metric.sign * group.summary.mean
        }
    }

    /// The suspect of a confound earns no rank either. Its rivals keep theirs.
    private func rankedMeans(_ metric: MetricInfo) -> [Double] {
        let suspects = context.report.ranking?.suspects(in: metric, ofPairs: areRivals) ?? []
        return zip(variants, comparableMeans(metric)).map { suspects.contains($0.id) ? -.infinity : $1 }
    }

    /// Gives each mean the value of a better one that is within the margin, so that a difference too small to matter does not
    /// outweigh all other metrics. In such a tie, a confound has nothing to explain.
    private func meansWithTies(_ metric: MetricInfo) -> [Double] {
        func areTied(_ leader: Double, _ mean: Double) -> Bool {
            abs(leader - mean) * metric.scale <= metric.automaticMargin.width(baseline: leader * metric.scale)
        }
        var leaders: [Double] = []
        for mean in rankedMeans(metric).filter(\.isFinite).sorted(by: >)
        where leaders.last.map({ areTied($0, mean) }) != true {
            leaders.append(mean)
        }
        return comparableMeans(metric).map { mean in leaders.first { areTied($0, mean) } ?? -.infinity }
    }
}
