import Statistics

extension ReportSections {
    /// Whether metrics say the same about videos: a matrix of all pairs.
    var correlations: [Block] {
        let found = report.correlations
        guard !found.isEmpty else { return [] }
        let metrics = content.metrics.filter { metric in
            found.contains { $0.metric == metric.id || $0.other == metric.id }
        }
        let systems = content.systems.filter { report.pooled.contains($0.id) }
        func cell(_ row: Int, _ column: Int) -> Table.Cell {
            guard row != column else { return "·" }
            let pair = found.first {
                $0.metric == metrics[min(row, column)].id && $0.other == metrics[max(row, column)].id
            }
            guard let value = column > row ? pair?.spearman : pair?.pearson else {
                return Table.Cell(NumberFormat.missing)
            }
            return Table.Cell(
                NumberFormat.fixed(value, decimals: 2),
                weights: systems.map(\.weights) + [metrics[row].weights, metrics[column].weights])
        }
        let counts = Set(found.map(\.videos)).sorted()
        let range = counts.count == 1 ? "\(counts[0])" : "\(counts[0]) to \(counts[counts.count - 1])"
        return [
            .heading(2, "Correlation of metrics"),
            .table(
                Table(
                    .init("correlations", latex: "correlation-of-metrics", csv: "correlations-over-videos"),
                    "Correlations over videos.",
                    "Spearman's ρ above the diagonal, Pearson's r below, after subtracting each \(noun)'s mean; "
                        + "N = \(range) videos. Metrics with ρ near 1 measure nearly the same.",
                    Table.texts("") + Table.numbers(metrics.map(\.title)),
                    metrics.indices.map { row in
                        [Table.Cell(metrics[row].title)] + metrics.indices.map { cell(row, $0) }
                    },
                    // Whose videos these are, where not all are pooled.
                    note: systems.count == content.systems.count
                        ? []
                        : [
                            .text(
                                "Only videos of \(Self.listed(systems.map(\.title))); the others are reference "
                                    + "videos or have another protocol or kind of weights.")
                        ]
                ).explained(nil)),
        ]
    }

    /// Whether values differ because samples differ or because seeds do.
    var seedScatter: [Block] {
        let rows = report.seedScatter.compactMap { scatter -> [Table.Cell]? in
            guard let metric = content.metrics.first(where: { $0.id == scatter.metric }),
                let system = content.systems.first(where: { $0.id == scatter.system })
            else { return nil }
            func deviation(_ value: Double) -> Table.Cell {
                Table.Cell(
                    NumberFormat.fixed(value, decimals: metric.decimals + 1, scale: metric.scale),
                    weights: [system.weights, metric.weights])
            }
            let split = scatter.split
            return [
                Table.Cell(Self.titleWithUnit(metric)), Table.Cell(system.title), "\(split.samples)",
                "\(scatter.seeds)", deviation(split.betweenSamples.squareRoot()),
                deviation(split.withinSamples.squareRoot()),
                Table.Cell(NumberFormat.fixed(split.sampleShare, decimals: 0, scale: 100)),
                deviation(split.meanDeviation),
            ]
        }
        guard !rows.isEmpty else { return [] }
        return [
            .heading(2, "Variance between samples and seeds"),
            .table(
                Table(
                    .init(
                        "variance", latex: "variance-between-samples-and-seeds", csv: "sources-of-variance"),
                    "Sources of variance.",
                    "Standard deviations between samples and between seeds (one-way random-effects analysis of "
                        + "variance), the percentage of the variance between samples, and how much the mean would change "
                        + "with other seeds.",
                    Table.texts("Metric") + [systemColumn]
                        + Table.numbers(
                            "Samples", "Seeds", "Between samples", "Between seeds", "Samples' share, %",
                            "Mean, by seeds"), rows
                ).explained(nil)),
        ]
    }
}

package struct MetricCorrelation: Sendable, Codable, Equatable {
    /// Ids of the metrics, in the order of the report.
    package var metric: String
    package var other: String
    /// Pearson correlation after subtracting each system's mean, so that differences between systems do not count;
    /// nil if a metric does not vary.
    package var pearson: Double?
    package var spearman: Double?
    package var videos: Int

    package static let fewestVideos = 4

    /// All pairs of metrics with enough common videos.
    ///
    /// - Parameter pooled: ids of the systems whose videos count.
    package static func all(in content: ReportContent, pooled: [String]) -> [MetricCorrelation] {
        let scores = content.scores.filter { $0.value != nil && pooled.contains($0.video.system) }
        let videos = Set(scores.map(\.video)).sorted()
        let columns = Dictionary(grouping: scores, by: \.metric).mapValues { scores in
            let values = Dictionary(uniqueKeysWithValues: scores.map { ($0.video, $0.value) })
            return videos.map { values[$0] ?? nil }
        }
        let metrics = content.metrics.map(\.id).filter { columns[$0] != nil }
        return metrics.indices.flatMap { first in
            metrics[(first + 1)...].compactMap { second -> MetricCorrelation? in
                let pair = [columns[metrics[first]] ?? [], columns[second] ?? []]
                let both = videos.indices.filter { pair[0][$0] != nil && pair[1][$0] != nil }
                guard both.count >= fewestVideos else { return nil }
                let names = both.map { videos[$0].system }
                let values = pair.map { column in centred(both.compactMap { column[$0] }, by: names) }
                return MetricCorrelation(
                    metric: metrics[first], other: second, pearson: Correlation.pearson(values[0], values[1]),
                    spearman: Correlation.spearman(values[0], values[1]), videos: both.count)
            }
        }
    }

    /// The values minus the mean of their group; exactly 0 for a group of equal values.
    private static func centred(_ values: [Double], by names: [String]) -> [Double] {
        let groups = Dictionary(grouping: values.indices) { names[$0] }.mapValues { places in
            let members = places.map { values[$0] }
            let isConstant = members.allSatisfy { $0 == members[0] }
            return isConstant ? members[0] : members.reduce(0, +) / Double(members.count)
        }
        return values.indices.map { values[$0] - (groups[names[$0]] ?? 0) }
    }
}
