import Statistics

extension ReportSections {
    var grid: [Block] {
        let systems = content.systems.filter { $0.gridPoint != nil }
        guard systems.count > 1 else { return [] }
        let views = charts.gridViews
        let motion = GridView.motionMetrics.reversed().compactMap { id in scoredMetrics.first { $0.id == id }
        }
        let metrics = motion + scoredMetrics.filter { metric in !motion.contains { $0.id == metric.id } }
        let table = Table(
            .init(latex: "frameinit-grid", csv: "motion-against-consistency"), "Motion against consistency.",
            "τ: noise step of the static first-frame video; D₀: stop frequency of the low-pass filter in space and "
                + "time. ✓: on the Pareto front, no other setting has both more motion and more consistency. "
                + "\(countPhrase), with the same prompts, first frames and noise.",
            Table.texts("Setting") + Table.numbers("τ", "D₀") + metrics.map(Self.heading)
                + views.map { .init("Front: \($0.consistency.title)", .centre) },
            systems.map { system in
                [
                    system.title, system.gridPoint?.steps.map(String.init) ?? NumberFormat.missing,
                    system.gridPoint?.stopFrequency.map(NumberFormat.short) ?? NumberFormat.missing,
                ].map { Table.Cell($0) } + metrics.map { cell($0, system) }
                    + views.map { view in
                        view.front.contains { view.entries[$0].system.id == system.id } ? "✓" : ""
                    }
            }, note: rankingNote(systems))
        return [.heading(2, "FrameInit grid"), .table(table.explained(report.bold))]
            + charts.grids.flatMap(figure)
    }
}

/// A grid of FrameInit's settings as motion against consistency.
struct GridView {
    struct Entry {
        var system: System
        var point: GridPoint
        /// Unscaled means; not a number where there is none.
        var motion: Double
        var consistency: Double

        var name: String {
            guard let steps = point.steps, let stop = point.stopFrequency else { return "without FrameInit" }
            return "τ \(steps), D₀ \(NumberFormat.short(stop))"
        }
    }

    var motion: MetricInfo
    var consistency: MetricInfo
    var entries: [Entry]
    /// Places of the entries that no other beats in both, by rising motion.
    var front: [Int]

    /// Metrics that say how much moves, the finest first.
    static let motionMetrics = ["dynamic_degree@flow", "dynamic_degree"]
    /// Metrics that say how well the picture keeps together.
    static let consistencyMetrics = [
        "subject_consistency", "background_consistency", "i2v_subject", "isim_average",
        "motion_smoothness", "temporal_flickering",
    ]

    /// One view for each of the first two consistency metrics with values; none outside of a grid or without motion.
    static func all(_ content: ReportContent, _ aggregates: Aggregates) -> [GridView] {
        let systems = content.systems.filter { $0.gridPoint != nil }
        func mean(_ metric: MetricInfo, _ system: System) -> Double? {
            aggregates.group(system: system.id, metric: metric.id)?.summary.mean
        }
        func scored(_ id: String) -> MetricInfo? {
            content.metrics.first { metric in
                metric.id == id && systems.contains { mean(metric, $0) != nil }
            }
        }
        guard systems.count > 1, let motion = motionMetrics.lazy.compactMap(scored).first else { return [] }
        return consistencyMetrics.compactMap(scored).prefix(2).map { consistency in
            let entries = systems.compactMap { system in
                system.gridPoint.map {
                    Entry(
                        system: system, point: $0, motion: mean(motion, system) ?? .nan,
                        consistency: mean(consistency, system) ?? .nan)
                }
            }
            return GridView(
                motion: motion, consistency: consistency, entries: entries,
                front: ParetoFront.places(entries.map { ($0.motion, $0.consistency) }))
        }
    }

    func chart(_ names: inout FileNames) -> Chart {
        let steps = entries.map(\.point.steps).uniqued()
        let stops = entries.compactMap(\.point.stopFrequency).uniqued()
        let weights = Provenance.warning(
            [motion.weights, consistency.weights] + entries.map(\.system.weights))
        let label = weights.map { " · \($0.words)" } ?? ""
        let title = "\(consistency.title) against motion"
        let values = entries.map { entry in
            "\(entry.system.title): \(NumberFormat.cell(entry.motion, of: motion)), "
                + NumberFormat.cell(entry.consistency, of: consistency) + "."
        }
        let description =
            "Points: \(motion.title), \(consistency.title). \(values.joined(separator: " ")) On the Pareto front: "
            + ReportSections.listed(front.map { entries[$0].system.title }) + "."
        let chart = ScatterChart(
            title: title,
            subtitle: "FrameInit settings, means over videos; line: best combinations of both" + label,
            horizontalTitle: motion.title + ReportSections.unit(motion) + " → more motion",
            verticalTitle: ReportSections.titleWithUnit(consistency), description: description,
            points: entries.map { entry in
                .init(
                    name: entry.name, colour: steps.firstIndex(of: entry.point.steps) ?? 0,
                    shape: entry.point.stopFrequency.flatMap(stops.firstIndex) ?? stops.count,
                    x: entry.motion * motion.scale, y: entry.consistency * consistency.scale)
            }, front: front, colours: steps.map { $0.map { "τ = \($0)" } ?? "without FrameInit" },
            shapes: stops.map { "D₀ = \(NumberFormat.short($0))" })
        return Chart(
            path: names.path("grid-" + consistency.id), svg: chart.svg, description: description,
            caption: "\(title): one point for each setting; the line is the Pareto front\(label).")
    }
}

/// The points that no other point beats on both axes. Higher is better.
package enum ParetoFront {
    /// Indices of the points on the front, by increasing x. Equal points are either all on the front or all off it.
    /// Points with NaN are off it.
    package static func places(_ points: [(x: Double, y: Double)]) -> [Int] {
        points.indices.filter { place in
            let point = points[place]
            guard point.x.isFinite, point.y.isFinite else { return false }
            return !points.contains { other in
                other.x >= point.x && other.y >= point.y && (other.x > point.x || other.y > point.y)
            }
        }.sorted { (points[$0].x, points[$0].y, $0) < (points[$1].x, points[$1].y, $1) }
    }
}
