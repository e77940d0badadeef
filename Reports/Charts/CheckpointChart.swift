import Statistics

/// One metric over the steps of a training run, with confidence intervals.
struct CheckpointChart {
    private struct Point {
        var step: Int
        var value: Double
        var interval: ClosedRange<Double>?
    }

    private let metric: MetricInfo
    private let unit: String
    private let subtitle: String
    private let points: [Point]

    /// Returns nil if fewer than two checkpoints have a value.
    ///
    /// - Parameter label: says which weights were used.
    init?(_ metric: MetricInfo, _ series: CheckpointSeries, _ report: Report, label: String) {
        self.metric = metric
        unit = series.unit
        subtitle = "with \(report.confidence) confidence intervals" + label
        points = series.checkpoints.compactMap { checkpoint in
            report.aggregates.group(system: checkpoint.system.id, metric: metric.id).map { group in
                Point(
                    step: checkpoint.step, value: group.summary.mean * metric.scale,
                    interval: group.interval.map { $0.lower * metric.scale...$0.upper * metric.scale })
            }
        }
        guard points.count > 1 else { return nil }
    }

    var description: String {
        let values = points.map { "\(NumberFormat.fixed($0.value, decimals: metric.decimals)) at \($0.step)" }
        return "\(metric.title) by \(unit.lowercased()): \(values.joined(separator: ", "))."
    }

    var svg: String {
        var plot = LinePlot("\(metric.title) by \(unit.lowercased())", subtitle, description, [])
        let ends = points.compactMap(\.interval).flatMap { [$0.lowerBound, $0.upperBound] }
        let vertical = plot.drawVerticalAxis(
            ReportSections.titleWithUnit(metric), covering: points.map(\.value) + ends)
        let first = points[0].step
        let span = Double(points[points.count - 1].step - first)
        func x(_ point: Point) -> Double {
            LinePlot.left + 24 + Double(point.step - first) / span * (LinePlot.right - LinePlot.left - 48)
        }
        var labelEnd = -Double.infinity
        for point in points {
            let half = ChartStyle.width(of: "\(point.step)") / 2
            let hasRoom = x(point) - half > labelEnd + 6
            plot.drawTick(hasRoom ? "\(point.step)" : "", at: x(point))
            if hasRoom { labelEnd = x(point) + half }
        }
        plot.drawHorizontalTitle(unit)
        let stroke = "line " + ChartStyle.stroke(0)
        plot.canvas.path(points.map { (x($0), vertical.position($0.value)) }, style: stroke)
        for point in points {
            if let interval = point.interval {
                let ends = [interval.lowerBound, interval.upperBound].map(vertical.position)
                plot.canvas.line((x(point), ends[0]), (x(point), ends[1]), style: "axis")
                for y in ends { plot.canvas.line((x(point) - 4, y), (x(point) + 4, y), style: "axis") }
            }
            plot.canvas.marker(
                0, x: x(point), y: vertical.position(point.value), radius: 4, style: ChartStyle.series(0))
        }
        return plot.canvas.svg
    }
}
