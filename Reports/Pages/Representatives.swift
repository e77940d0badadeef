import Analysis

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

    /// Ids of the variants, ordered by their mean rank. A model's variants take its places in the order that they have
    /// among themselves, so that a rival of another format does not choose its checkpoint.
    func rankVariants() -> [String] {
        func model(_ id: String) -> String? { design.variant(id)?.model }
        let variants = content.variants.filter(\.competes)
        let withinModels = RankOrder(variants, in: self) { model($0) == model($1) }.ids
        var remaining = Dictionary(grouping: withinModels, by: model).mapValues { $0[...] }
        return RankOrder(variants, in: self) { _, _ in true }.ids.compactMap {
            remaining[model($0)]?.popFirst()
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
