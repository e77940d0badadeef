import Analysis
import Statistics

/// Motion against consistency, for the variants of a sweep of settings. Many settings gain one by losing the other.
struct TradeOff {
    private struct Entry {
        var variant: Variant
        /// Unscaled means; not a number where there is none.
        var motion: Double
        var consistency: Double
    }

    private let motion: MetricInfo
    let consistency: MetricInfo
    private let entries: [Entry]
    /// The indices of the entries that no other beats in both metrics, by rising motion.
    private let front: [Int]

    /// The metrics that say how much moves, the finest first.
    static func motionMetrics(among metrics: [MetricInfo]) -> [MetricInfo] {
        let motion = metrics.filter(\.measuresMotion).sorted { $0.id < $1.id }
        return motion.filter { $0.direction == .neither } + motion.filter { $0.direction != .neither }
    }

    private static let preferredConsistency = [
        "subject_consistency", "background_consistency", "i2v_subject", "isim_average", "motion_smoothness",
        "temporal_flickering",
    ]

    /// Returns the metrics of consistency, the preferred ones first.
    static func consistencyMetrics(among metrics: [MetricInfo]) -> [MetricInfo] {
        func rank(_ metric: MetricInfo) -> Int {
            preferredConsistency.firstIndex(of: metric.id) ?? .max
        }
        return metrics.filter(\.favoursStaticVideos).sorted { (rank($0), $0.id) < (rank($1), $1.id) }
    }

    var variantsOnFront: Set<String> { Set(front.map { entries[$0].variant.id }) }

    static func isPossible(in design: Design, with metrics: [MetricInfo]) -> Bool {
        let hasBothAxes =
            metrics.contains(where: \.measuresMotion) && metrics.contains(where: \.favoursStaticVideos)
        return hasBothAxes && design.factors.contains { $0.kind == .setting }
    }

    /// Returns a trade-off for each of the first two consistency metrics with values. There is none unless a setting varies and
    /// motion was measured.
    static func all(in report: Report) -> [TradeOff] {
        let design = report.design
        let variants = report.content.variants.filter { design.variant($0.id)?.levels.isEmpty == false }
        func mean(_ metric: MetricInfo, _ variant: Variant) -> Double? {
            report.aggregates.group(variantID: variant.id, metric: metric.id)?.summary.mean
        }
        let scored = report.content.metrics.filter { metric in variants.contains { mean(metric, $0) != nil } }
        guard variants.count > 1, isPossible(in: design, with: report.content.metrics),
            let motion = motionMetrics(among: scored).first
        else { return [] }
        return consistencyMetrics(among: scored).prefix(2).map { consistency in
            let entries = variants.map {
                Entry(
                    variant: $0, motion: mean(motion, $0) ?? .nan, consistency: mean(consistency, $0) ?? .nan)
            }
            return TradeOff(
                motion: motion, consistency: consistency, entries: entries,
                front: ParetoFront.order(entries.map { ($0.motion, $0.consistency) }))
        }
    }

    /// The first setting gives the colours, the second the markers.
    func chart(_ files: inout FileNames, _ report: Report) -> Chart {
        let names = FactorNames(report.content.variants, report.design)
        let factors = report.design.factors.filter { $0.kind == .setting }
        func level(_ entry: Entry, _ index: Int, separator: String = " = ") -> String? {
            guard index < factors.count else { return nil }
            return report.design.level(of: entry.variant.id, in: factors[index]).map {
                names.title(of: factors[index]) + separator + $0
            }
        }
        func name(_ entry: Entry) -> String {
            let levels = factors.indices.compactMap { level(entry, $0, separator: " ") }
            let removals = entry.variant.removedComponents.map { "w/o \($0)" }.joined(separator: ", ")
            let parts = levels + (removals.isEmpty ? [] : [entry.variant.paperRow?.label ?? removals])
            return levels.isEmpty ? entry.variant.title : parts.joined(separator: ", ")
        }
        let colours = entries.map { level($0, 0) ?? $0.variant.title }.uniqued()
        let shapes = entries.compactMap { level($0, 1) }.uniqued()
        let indicesByLevel = [colours, shapes].map { Dictionary(uniqueKeysWithValues: zip($0, 0...)) }
        let labels = ChartSet.labels(
            [motion.weights, consistency.weights] + entries.map(\.variant.namedWeights))
        let legend = ChartSubtitle("the line is the Pareto front", labels: labels)
        let title = "\(consistency.title) against motion"
        let values = entries.map { entry in
            "\(entry.variant.title): \(NumberFormat.cell(entry.motion, of: motion)), "
                + NumberFormat.cell(entry.consistency, of: consistency) + "."
        }
        let description =
            "Points: \(motion.title), \(consistency.title). \(values.joined(separator: " ")) On the Pareto front: "
            + Phrase.quoted(front.map { entries[$0].variant.title }) + "."
        let chart = ScatterChart(
            title: title,
            subtitle: ChartSubtitle("Means over videos; line: best combinations of both", labels: labels),
            horizontalTitle: motion.title + motion.unitSuffix + " → more motion",
            verticalTitle: consistency.titleWithUnit, description: description,
            points: entries.map { entry in
                .init(
                    name: name(entry), colour: indicesByLevel[0][level(entry, 0) ?? entry.variant.title] ?? 0,
                    shape: level(entry, 1).flatMap { indicesByLevel[1][$0] } ?? shapes.count,
                    x: entry.motion * motion.scale, y: entry.consistency * consistency.scale)
            }, front: front, colours: colours, shapes: shapes, variants: entries.map(\.variant.id))
        return Chart(
            chart, path: files.path("grid-" + consistency.id),
            caption: "\(title): one point for each \(names.noun); \(legend.line).")
    }
}

/// The points that no other point beats on both axes. Higher is better.
package enum ParetoFront {
    /// Indices of the points on the front, by increasing x. Equal points are either all on the front or all off it.
    /// Points with NaN are off it.
    package static func order(_ points: [(x: Double, y: Double)]) -> [Int] {
        let sorted = points.indices.filter { points[$0].x.isFinite && points[$0].y.isFinite }
            .sorted { (points[$0].x, points[$0].y, $0) > (points[$1].x, points[$1].y, $1) }
        var front: [Int] = []
        for index in sorted {
            if let last = front.last, points[index].y <= points[last].y, points[index] != points[last] {
                continue
            }
            front.append(index)
        }
        return front.reversed()
    }
}
