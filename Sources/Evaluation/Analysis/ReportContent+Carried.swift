// A report also shows the metrics that earlier commands computed for its videos. Its findings, and its verdicts in the requested
// metrics, come from the content without them, so they do not depend on the history of a results folder.
extension ReportContent {
    /// Ids of the metrics that stand beside the requested ones.
    package var carriedMetrics: Set<String> {
        // Among joined runs, one may have requested what another has carried over.
        let carried = metrics.filter { $0.carriedFrom != nil && !mainMetrics.contains($0.id) }
        return carried.count < metrics.count ? Set(carried.map(\.id)) : []
    }

    var withCarriedMetricsLast: ReportContent {
        let carried = carriedMetrics
        var content = self
        content.metrics.removeAll { carried.contains($0.id) }
        content.metrics += metrics.filter { carried.contains($0.id) }
        return content
    }

    /// What the same command gives in a fresh folder; nil if nothing was carried over.
    var withoutCarriedMetrics: ReportContent? {
        let carried = carriedMetrics
        return carried.isEmpty ? nil : removing(metrics: carried)
    }

    func removing(metrics ids: Set<String>) -> ReportContent {
        var content = self
        content.metrics.removeAll { ids.contains($0.id) }
        content.scores.removeAll { ids.contains($0.metric) }
        content.setValues.removeAll { ids.contains($0.metric) }
        content.setGaps.removeAll { ids.contains($0.metric) }
        content.failures.removeAll { ids.contains($0.stage) }
        content.metricsOutsideSubset.removeAll(where: ids.contains)
        content.sequences = sequences.filter { !ids.contains($0.key.metric) }
        return content
    }
}
