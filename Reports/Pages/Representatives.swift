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
        let deciding = rankSums(of: variants, in: rankingMetrics)
        let overall = rankSums(of: variants, in: scoredMetrics.filter(\.measuresQuality))
        return variants.indices.sorted { (deciding[$0], overall[$0]) > (deciding[$1], overall[$1]) }.map {
            variants[$0].id
        }
    }

    private func rankSums(of variants: [Variant], in metrics: [MetricInfo]) -> [Double] {
        let ranked = Set(report.ranked)
        return metrics.reduce(variants.map { _ in 0 }) { sums, metric in
            // A mean of other samples, or one that a confound can explain, earns no rank.
            let values = variants.map { variant -> Double in
                guard ranked.isEmpty || ranked.contains(variant.id),
                    !aggregates.isDisputed(variant.id, in: metric), let group = group(variant, metric)
                else { return -.infinity }
                return metric.sign * group.summary.mean
            }
            return zip(sums, Correlation.ranks(values)).map(+)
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
