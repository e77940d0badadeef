import Analysis
import Statistics

/// The one variant that stands for a model in findings, videos and categories.
struct Representative {
    var id: String
    /// Whether the scores have chosen it among several, which flatters it on these samples.
    var isChosenByRank: Bool
}

// Orders the variants, and finds the one of each model that somebody would choose.
extension ReportContext {
    /// The metrics that decide the ranks: those that stillness cannot win, or else the others.
    var rankingMetrics: [MetricInfo] {
        let usable = scoredMetrics.filter { $0.merit != nil && !report.isNoise($0) }
        let ofQuality = usable.filter { $0.merit == .quality }
        return ofQuality.isEmpty ? usable : ofQuality
    }

    /// Ids of the variants, ordered by their mean rank. Metrics that do not decide the ranks break ties.
    func rankVariants() -> [String] {
        let variants = content.variants.filter(\.competes)
        let deciding = rankSums(rankingMetrics, of: variants) { metric in
            metric.merit == .quality
                ? meansWithTies(of: variants, in: metric) : rankedMeans(of: variants, in: metric)
        }
        let others = scoredMetrics.filter { $0.measuresQuality && !rankingMetrics.contains($0) }
        let inOthers = rankSums(others, of: variants) { rankedMeans(of: variants, in: $0) }
        let exact = rankSums(rankingMetrics, of: variants) { rankedMeans(of: variants, in: $0) }
        let keys = variants.indices.map { (deciding[$0], inOthers[$0], exact[$0]) }
        return variants.indices.sorted { keys[$0] > keys[$1] }.map { variants[$0].id }
    }

    private func rankSums(
        _ metrics: [MetricInfo], of variants: [Variant], by values: (MetricInfo) -> [Double]
    )
        -> [Double]
    {
        metrics.reduce(variants.map { _ in 0 }) { zip($0, Correlation.ranks(values($1))).map(+) }
    }

    /// The means, with the sign that makes more better. One of other samples earns no rank.
    private func comparableMeans(of variants: [Variant], in metric: MetricInfo) -> [Double] {
        let ranked = Set(report.ranked)
        return variants.map { variant in
            guard ranked.isEmpty || ranked.contains(variant.id), let group = group(variant, metric) else {
                return -.infinity
            }
            return metric.sign * group.summary.mean
        }
    }

    /// A mean that a confound can explain earns no rank either.
    private func rankedMeans(of variants: [Variant], in metric: MetricInfo) -> [Double] {
        zip(variants, comparableMeans(of: variants, in: metric)).map { variant, mean in
            aggregates.isDisputed(variant.id, in: metric) ? -.infinity : mean
        }
    }

    /// Gives each mean the value of a better one that is within the margin, so that a difference too small to matter does not
    /// outweigh all other metrics. In such a tie, a confound has nothing to explain.
    private func meansWithTies(of variants: [Variant], in metric: MetricInfo) -> [Double] {
        func areTied(_ leader: Double, _ mean: Double) -> Bool {
            abs(leader - mean) * metric.scale <= metric.automaticMargin.width(baseline: leader * metric.scale)
        }
        var leaders: [Double] = []
        for mean in rankedMeans(of: variants, in: metric).filter(\.isFinite).sorted(by: >)
        where leaders.last.map({ areTied($0, mean) }) != true {
            leaders.append(mean)
        }
        return comparableMeans(of: variants, in: metric).map { mean in
            leaders.first { areTied($0, mean) } ?? -.infinity
        }
    }

    /// Each model's full variant with its default settings, or else its top-ranked one. The highest rank comes first.
    func findRepresentatives() -> [Representative] {
        let components = design.factors.components
        let byRank = variantsByRank.compactMap(design.variant)
        let chosen = byRank.grouped(by: \.model).map { variants in
            let full = variants.filter { !components.contains(where: $0.lacks) }.unlessEmpty ?? variants
            let candidates = full.filter { variantsByID[$0.id]?.isDefault == true }.unlessEmpty ?? full
            return Representative(id: candidates[0].id, isChosenByRank: candidates.count > 1)
        }
        let byID = Dictionary(uniqueKeysWithValues: chosen.map { ($0.id, $0) })
        return byRank.compactMap { byID[$0.id] }
    }
}
