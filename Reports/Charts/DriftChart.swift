import Statistics

/// A measure over seconds with its confidence band, and the motion of the same models beside it.
struct DriftChart {
    private struct Panel {
        var measure: FrameMeasure
        var drifts: [Drift]
        var left: Double
        var right: Double
    }

    private let content: ReportContent
    private let subtitle: String
    private var panels: [Panel]

    private static let height = 230.0

    /// - Parameter label: says which weights are not the official ones.
    init(_ measure: FrameMeasure, _ report: Report, label: String) {
        content = report.content
        let own = report.drifts.filter { $0.metric == measure.metric.id }
        let motion = report.drifts.filter { $0.metric == FrameSeries.motionMetric }
        panels = [Panel(measure: measure, drifts: own, left: LinePlot.left, right: LinePlot.right)]
        if !motion.isEmpty, own != motion {
            panels[0].right = 520
            panels.append(Panel(measure: .motion, drifts: motion, left: 590, right: LinePlot.right))
        }
        let counts = own.flatMap(\.curve).map(\.value.videos)
        let most = counts.max() ?? 0
        let videos =
            counts.min() == most ? CountText.text(most, "video") : "\(counts.min() ?? 0) to \(most) videos"
        let hasBands = own.flatMap(\.curve).contains { $0.value.interval != nil }
        subtitle =
            "means over \(videos)" + (hasBands ? ", with pointwise \(report.confidence) intervals" : "")
            + label
    }

    var description: String {
        let metric = panels[0].measure.metric
        let ends = panels[0].drifts.map { drift in
            "\(content.title(of: drift.variant)): \(NumberFormat.cell(drift.start, of: metric)) at the start, "
                + "\(NumberFormat.cell(drift.end, of: metric)) at the end."
        }
        return (["Lines over seconds: \(metric.title)."] + ends).joined(separator: " ")
    }

    var svg: String {
        let shown = Set(panels.flatMap(\.drifts).map(\.variant))
        let legend = Legend(content.systems.map { shown.contains($0.id) ? $0.title : "" }, .point)
        let top = legend.bottom + 36
        var canvas = SVGCanvas(
            height: top + Self.height + 58, title: panels[0].measure.metric.title + " over time",
            subtitle: subtitle,
            description: description)
        legend.draw(on: &canvas)
        for panel in panels { draw(panel, top: top, on: &canvas) }
        return canvas.svg
    }

    private func draw(_ panel: Panel, top: Double, on canvas: inout SVGCanvas) {
        let metric = panel.measure.metric
        let isMotion = metric.id == FrameSeries.motionMetric
        let bottom = top + Self.height
        let points = panel.drifts.flatMap(\.curve)
        let band = Self.band(of: points, metric)
        let ends = points.flatMap { [$0.value.mean, band($0).lowerBound, band($0).upperBound] }
        let vertical = Scale(
            covering: ends.map { $0 * metric.scale }, includeZero: isMotion, start: bottom, end: top)
        let horizontal = Scale(
            covering: points.map(\.seconds), includeZero: true, start: panel.left, end: panel.right)
        let title = isMotion ? "Motion (pixel change per frame)" : ReportSections.titleWithUnit(metric)
        canvas.verticalAxis(
            vertical, title, left: panel.left, right: panel.right, top: top, titleAt: panel.left - 46)
        canvas.line((panel.left, bottom), (panel.right, bottom), style: "axis")
        for tick in horizontal.ticks {
            let x = horizontal.position(tick)
            canvas.line((x, bottom), (x, bottom + 4), style: "axis")
            canvas.text(horizontal.label(tick), x: x, y: bottom + 20, anchor: .middle, style: "muted")
        }
        canvas.text("Seconds", x: (panel.left + panel.right) / 2, y: bottom + 42, anchor: .middle)
        func position(_ point: Drift.Point, _ value: Double) -> (x: Double, y: Double) {
            (horizontal.position(point.seconds), vertical.position(value * metric.scale))
        }
        let series = panel.drifts.map { drift in content.systems.firstIndex { $0.id == drift.variant } ?? 0 }
        for (drift, place) in zip(panel.drifts, series) {
            let upper = drift.curve.map { position($0, band($0).upperBound) }
            let lower = drift.curve.map { position($0, band($0).lowerBound) }
            canvas.band(upper + lower.reversed(), style: ChartStyle.series(place))
        }
        for (drift, place) in zip(panel.drifts, series) {
            let line = drift.curve.map { position($0, $0.value.mean) }
            canvas.path(line, style: "line " + ChartStyle.stroke(place))
            for point in line {
                canvas.marker(place, x: point.x, y: point.y, radius: 2.6, style: ChartStyle.series(place))
            }
        }
    }

    /// A point's interval within the values that the measure can have; only the mean if it has none.
    private static func band(of points: [Drift.Point], _ metric: MetricInfo) -> (Drift.Point) -> ClosedRange<
        Double
    > {
        let means = points.map(\.value.mean)
        let floor = metric.id == FrameSeries.motionMetric ? 0 : metric.range?.lower
        let lowest = min(floor ?? -.infinity, means.min() ?? 0)
        let highest = max(metric.range?.upper ?? .infinity, means.max() ?? 0)
        return { point in
            guard let interval = point.value.interval?.clamped(lower: lowest, upper: highest) else {
                return point.value.mean...point.value.mean
            }
            return interval.lower...interval.upper
        }
    }
}
