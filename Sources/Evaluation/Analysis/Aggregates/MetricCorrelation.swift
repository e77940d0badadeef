import Statistics

/// The correlation of two metrics over the videos that have a score in both.
package struct MetricCorrelation: Sendable, Codable, Equatable {
    /// Ids of the metrics, in the order of the report.
    package var metric: String
    package var other: String
    /// Pearson correlation after subtracting each variant's mean, so that differences between variants do not count;
    /// nil if a metric does not vary.
    package var pearson: Double?
    package var spearman: Double?
    package var videos: Int

    package static let fewestVideos = 4

    /// All pairs of metrics with enough common videos.
    ///
    /// - Parameter pooled: ids of the variants whose videos count.
    package static func all(in content: ReportContent, pooled: [String]) -> [MetricCorrelation] {
        let scores = content.scores.filter { $0.value != nil && pooled.contains($0.video.variantID) }
        let videos = Set(scores.map(\.video)).sorted()
        let columns = Dictionary(grouping: scores, by: \.metric).mapValues { scores in
            let values = Dictionary(uniqueKeysWithValues: scores.map { ($0.video, $0.value) })
            return videos.map { values[$0] ?? nil }
        }
        let metrics = content.metrics.map(\.id).filter { columns[$0] != nil }
        return metrics.indices.flatMap { first in
            metrics[(first + 1)...].compactMap { second -> MetricCorrelation? in
                let firstColumn = columns[metrics[first]] ?? []
                let secondColumn = columns[second] ?? []
                let both = videos.indices.filter { firstColumn[$0] != nil && secondColumn[$0] != nil }
                guard both.count >= fewestVideos else { return nil }
                let names = both.map { videos[$0].variantID }
                let x = centred(both.compactMap { firstColumn[$0] }, by: names)
                let y = centred(both.compactMap { secondColumn[$0] }, by: names)
                return MetricCorrelation(
                    metric: metrics[first], other: second, pearson: Correlation.pearson(x, y),
                    spearman: Correlation.spearman(x, y), videos: both.count)
            }
        }
    }

    /// Subtracts from each value the mean of the values with the same name. A group of equal values gives exactly 0.
    private static func centred(_ values: [Double], by names: [String]) -> [Double] {
        let groups = Dictionary(grouping: values.indices) { names[$0] }.mapValues { indices in
            let groupValues = indices.map { values[$0] }
            let isConstant = groupValues.allSatisfy { $0 == groupValues[0] }
            return isConstant ? groupValues[0] : groupValues.reduce(0, +) / Double(groupValues.count)
        }
        return values.indices.map { values[$0] - (groups[names[$0]] ?? 0) }
    }
}
