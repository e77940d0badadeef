import Statistics

/// All systems over all metrics at a glance: a row for each metric, better to the right, as far apart as the confidence
/// intervals say.
///
/// Every row has a scale of its own, from the lowest to the highest end of an interval, so rows compare systems and not
/// metrics.
struct OverviewChart {
    private struct Point {
        var series: Int
        var value: Double
        /// Ends of the interval; the value itself without one.
        var lower: Double
        var upper: Double
    }

    private struct Row {
        var title: String
        var isHigherBetter: Bool
        var points: [Point]
    }

    let description: String
    private let subtitle: String
    private let series: [String]
    private let families: [(title: String, rows: [Row])]

    private static let left = 250.0
    private static let right = 830.0
    private static let rowHeight = 24.0

    var svg: String {
        let legend = Legend(series, .point)
        var y = legend.bottom + 24
        let rows = families.reduce(0) { $0 + $1.rows.count + 1 }
        var canvas = SVGCanvas(
            height: y + Double(rows) * Self.rowHeight + 16, title: "All models at a glance",
            subtitle: subtitle, description: description)
        legend.draw(on: &canvas)
        canvas.text("← worse", x: Self.left, y: y, style: "muted")
        canvas.text("better →", x: Self.right, y: y, anchor: .end, style: "muted")
        for family in families {
            canvas.text(family.title, x: 20, y: y, style: "strong")
            y += Self.rowHeight
            for row in family.rows {
                draw(row, y: y, on: &canvas)
                y += Self.rowHeight
            }
        }
        return canvas.svg
    }

    private func draw(_ row: Row, y: Double, on canvas: inout SVGCanvas) {
        canvas.text(row.title, x: Self.left - 14, y: y + 4, anchor: .end)
        canvas.line((Self.left, y), (Self.right, y), style: "grid")
        let (lowest, highest) = (row.points.map(\.lower).min() ?? 0, row.points.map(\.upper).max() ?? 1)
        func place(_ value: Double) -> Double {
            guard highest > lowest else { return (Self.left + Self.right) / 2 }
            let share = (value - lowest) / (highest - lowest)
            return Self.left + (row.isHigherBetter ? share : 1 - share) * (Self.right - Self.left)
        }
        // Systems of one value stay visible beside each other.
        let step = min(4, 14 / Double(max(1, row.points.count)))
        for (order, point) in row.points.enumerated() {
            let height = y + (Double(order) - Double(row.points.count - 1) / 2) * step
            canvas.line(
                (place(point.lower), height), (place(point.upper), height),
                style: ChartStyle.stroke(point.series))
            canvas.marker(
                point.series, x: place(point.value), y: height, radius: 4.5,
                style: ChartStyle.series(point.series))
        }
    }
}

extension OverviewChart {
    /// Without metrics whose points would say nothing, since the sets are too small.
    ///
    /// - Returns: nil for fewer than two systems or metrics.
    init?(_ report: Report) {
        let (content, ranked) = (report.content, report.ranked)
        guard ranked.count > 1 else { return nil }
        let noisy = content.metrics.filter(report.isNoise)
        families = MetricFamily.allCases.map { family -> (title: String, rows: [Row]) in
            let metrics = content.metrics.filter {
                $0.family == family && $0.direction != .neither && !noisy.contains($0)
            }
            return (family.title, metrics.compactMap { Self.row($0, report) })
        }.filter { !$0.rows.isEmpty }
        guard families.reduce(0, { $0 + $1.rows.count }) > 1 else { return nil }
        series = content.systems.map { ranked.contains($0.id) ? $0.title : "" }
        subtitle =
            "Each row has its own scale; lines are \(report.confidence) confidence intervals"
            + (noisy.isEmpty ? "" : "; without noisy metrics")
        description =
            "For every metric, the values of \(Phrase.quoted(ranked.map(content.title(of:)))) with their "
            + "intervals, better values to the right. The numbers are in the summary table."
    }

    private static func row(_ metric: MetricInfo, _ report: Report) -> Row? {
        let content = report.content
        var points = content.systems.enumerated().compactMap { place, system -> Point? in
            guard report.ranked.contains(system.id),
                let group = report.aggregates.group(system: system.id, metric: metric.id)
            else { return nil }
            let value = group.summary.mean
            return Point(
                series: place, value: value, lower: group.interval?.lower ?? value,
                upper: group.interval?.upper ?? value)
        }
        guard points.count > 1 else { return nil }
        // Differences that no table shows would look like large ones.
        if Set(points.map { NumberFormat.cell($0.value, of: metric) }).count == 1 {
            let value = points[0].value
            points = points.map { Point(series: $0.series, value: value, lower: value, upper: value) }
        }
        return Row(title: metric.title, isHigherBetter: metric.direction == .higher, points: points)
    }
}
