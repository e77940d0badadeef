import Analysis
import Statistics

/// Whether metrics say the same about videos: a matrix of all pairs.
struct CorrelationSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let correlations = report.correlations
        guard !correlations.isEmpty else { return [] }
        let metrics = content.metrics.filter { metric in
            correlations.contains { $0.metric == metric.id || $0.other == metric.id }
        }
        let variants = content.variants.filter { report.pooled.contains($0.id) }
        func cell(_ row: Int, _ column: Int) -> Table.Cell {
            guard row != column else { return "·" }
            let pair = correlations.first {
                Set([$0.metric, $0.other]) == [metrics[row].id, metrics[column].id]
            }
            let isAboveDiagonal = column > row
            let correlation = isAboveDiagonal ? pair?.spearman : pair?.pearson
            guard let value = correlation else {
                return Table.Cell(NumberFormat.missing)
            }
            return Table.Cell(
                NumberFormat.fixed(value, decimals: 2),
                weights: [metrics[row].weights, metrics[column].weights])
        }
        let counts = Set(correlations.map(\.videos)).sorted()
        let range = counts.count == 1 ? "\(counts[0])" : "\(counts[0]) to \(counts[counts.count - 1])"
        return [
            .heading(2, "Correlation of metrics"),
            .table(
                Table(
                    "correlations",
                    "Correlations over videos.",
                    "Spearman's ρ above the diagonal, Pearson's r below, after subtracting each \(noun)'s mean; "
                        + "N = \(range) videos. Metrics with ρ near 1 measure nearly the same.",
                    Table.texts("") + Table.numbers(metrics.map(\.title)),
                    metrics.indices.map { row in
                        [Table.Cell(metrics[row].title)] + metrics.indices.map { cell(row, $0) }
                    },
                    // If not all variants are pooled, the note says whose videos were used.
                    note: variants.count == content.variants.count
                        ? []
                        : [
                            .text(
                                "Only videos of \(Phrase.quoted(variants.map(\.title))); the others are reference "
                                    + "videos or have another protocol.")
                        ]
                ).explained(nil)),
        ]
    }
}

/// Whether values differ because samples differ or because seeds do.
struct VarianceSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let rows = report.seedScatter.compactMap { scatter -> [Table.Cell]? in
            guard let metric = content.metrics.first(where: { $0.id == scatter.metric }),
                let variant = context.variantsByID[scatter.variantID]
            else { return nil }
            func deviation(_ value: Double) -> Table.Cell {
                Table.Cell(
                    NumberFormat.fixed(value, decimals: metric.decimals + 1, scale: metric.scale),
                    weights: [metric.weights])
            }
            let split = scatter.split
            return [
                Table.Cell(metric.titleWithUnit), Table.Cell(variant.title), "\(split.samples)",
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
                    "variance",
                    "Sources of variance.",
                    "Standard deviations between samples and between seeds (one-way random-effects analysis of "
                        + "variance), the percentage of the variance between samples, and how much the mean would change "
                        + "with other seeds.",
                    Table.texts("Metric") + [context.variantColumn]
                        + Table.numbers(
                            "Samples", "Seeds", "Between samples", "Between seeds", "Samples' share, %",
                            "Mean, by seeds"), rows
                ).explained(nil)),
        ]
    }
}
