import Analysis
import Statistics

/// All variants over all metrics at a glance: a row for each metric, better to the right.
///
/// Every row has an axis of its own that covers its confidence intervals, so rows compare variants and not metrics.
struct OverviewChart: Drawing {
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

    let title = "Overview of the metrics"
    let subtitle: ChartSubtitle
    let description: String
    let variants: [String]?
    private let series: [String]
    private let families: [(title: String, rows: [Row])]

    private static let headingHeight = 22.0
    /// Points are shifted by this many pixels against each other, so that their intervals stay apart.
    private static let shift = 4.5

    private var spread: Double { min(36, Self.shift * Double(series.count { !$0.isEmpty } - 1)) }
    private var rowHeight: Double { spread + 32 }

    func draw(width: Double) -> Canvas {
        let legend = Legend(series, width: width)
        let left = min(250, 0.34 * width)
        let right = width - 30
        var y = legend.bottom + 16
        let rows = families.reduce(0) { $0 + $1.rows.count }
        var canvas = Canvas(
            width: width,
            height: y + Double(rows) * rowHeight + Double(families.count) * Self.headingHeight - 6)
        legend.draw(on: &canvas)
        canvas.text("better →", x: right, y: y, anchor: .end, style: .muted)
        for family in families {
            canvas.text(family.title, x: 20, y: y, style: .strong)
            for row in family.rows {
                draw(row, across: left...right, top: y + 6, on: &canvas)
                y += rowHeight
            }
            y += Self.headingHeight
        }
        return canvas
    }

    private func draw(_ row: Row, across span: ClosedRange<Double>, top: Double, on canvas: inout Canvas) {
        let left = span.lowerBound
        let right = span.upperBound
        let bottom = top + spread + 14
        let lines = ChartStyle.wrapped(row.title, to: Int((left - 34) / ChartStyle.width(of: "m")))
        let firstLine = (top + bottom) / 2 + 4 - Double(lines.count - 1) * ChartStyle.lineHeight / 2
        canvas.text(lines: lines, x: left - 14, y: firstLine, anchor: .end)

        let scale = Scale(
            covering: row.points.flatMap { [$0.lower, $0.upper] }, includeZero: false,
            start: row.isHigherBetter ? left : right, end: row.isHigherBetter ? right : left)
        canvas.line([(left, bottom), (right, bottom)], .axis)
        for tick in scale.ticks {
            let x = scale.position(tick)
            canvas.line([(x, top + 2), (x, bottom)], .grid)
            canvas.text(scale.label(tick), x: x, y: bottom + 13, anchor: .middle, style: .value)
        }
        for (order, point) in row.points.enumerated() {
            let y = top + 7 + spread * Double(order) / Double(row.points.count - 1)
            canvas.line([point.lower, point.upper].map { (scale.position($0), y) }, .thin(point.series))
            canvas.marker(series: point.series, x: scale.position(point.value), y: y, radius: 4)
        }
    }
}

extension OverviewChart {
    /// Without metrics whose points would say nothing, since the sets are too small.
    ///
    /// - Returns: nil for fewer than two variants or metrics.
    init?(_ report: Report) {
        let (content, ranked) = (
            report.content, report.content.variants.map(\.id).filter(report.ranked.contains)
        )
        guard ranked.count > 1 else { return nil }
        let noisy = content.metrics.filter(report.isNoise)
        families = MetricFamily.allCases.map { family -> (title: String, rows: [Row]) in
            let metrics = content.metrics.filter {
                $0.family == family && $0.direction != .neither && !noisy.contains($0)
            }
            return (family.title, metrics.compactMap { Self.row($0, report) })
        }.filter { !$0.rows.isEmpty }
        guard families.reduce(0, { $0 + $1.rows.count }) > 1 else { return nil }
        variants = ranked
        series = content.variants.map { ranked.contains($0.id) ? $0.title : "" }
        subtitle = ChartSubtitle(
            "Each row has its own scale; lines are \(report.confidence) confidence intervals"
                + (noisy.isEmpty ? "" : "; without noisy metrics"),
            labels: ChartSet.labels(content.metrics.map(\.weights) + content.variants.map(\.namedWeights)))
        description =
            "For every metric, the values of \(Phrase.quoted(ranked.map(content.title(of:)))) with their "
            + "intervals, better values to the right. The numbers are in the summary table."
    }

    private static func row(_ metric: MetricInfo, _ report: Report) -> Row? {
        let content = report.content
        var points = content.variants.enumerated().compactMap { index, variant -> Point? in
            guard report.ranked.contains(variant.id),
                let group = report.aggregates.group(variantID: variant.id, metric: metric.id)
            else { return nil }
            let mean = group.summary.mean
            return Point(
                series: index, value: mean * metric.scale,
                lower: (group.interval?.lower ?? mean) * metric.scale,
                upper: (group.interval?.upper ?? mean) * metric.scale)
        }
        guard points.count > 1 else { return nil }
        // Differences that no table shows would look like large ones.
        if Set(points.map { NumberFormat.fixed($0.value, decimals: metric.decimals) }).count == 1 {
            let value = points[0].value
            points = points.map { Point(series: $0.series, value: value, lower: value, upper: value) }
        }
        return Row(title: metric.titleWithArrow, isHigherBetter: metric.direction == .higher, points: points)
    }
}
