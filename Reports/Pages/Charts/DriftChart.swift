import Statistics

/// Curves along the video: a measure over seconds with its confidence band, and the motion of the same models beside it.
struct DriftChart {
    private struct Point {
        /// In seconds, or the number of a frame.
        var time: Double
        var mean: Double
        var interval: Interval?
    }

    private struct Line {
        /// Id of the model.
        var variant: String
        var points: [Point]
    }

    private struct Panel {
        var axisTitle: String
        var lines: [Line]
        var scale = 1.0
        /// The values that the measure can have.
        var lowest: Double?
        var highest: Double?
        var includesZero = false
        var left = LinePlot.left
        var right = LinePlot.right

        init(axisTitle: String, lines: [Line]) {
            self.axisTitle = axisTitle
            self.lines = lines
        }

        init(_ metric: MetricInfo, _ drifts: [Drift]) {
            let isMotion = metric.id == FrameSeries.motionMetric
            axisTitle = isMotion ? "Motion (pixel change per frame)" : metric.titleWithUnit
            lines = drifts.map { drift in
                Line(
                    variant: drift.variant,
                    points: drift.curve.map {
                        Point(time: $0.seconds, mean: $0.value.mean, interval: $0.value.interval)
                    })
            }
            scale = metric.scale
            lowest = isMotion ? 0 : metric.range?.lower
            highest = metric.range?.upper
            includesZero = isMotion
        }
    }

    let description: String
    private let content: ReportContent
    private let title: String
    private let subtitle: String
    private let countsFrames: Bool
    private var panels: [Panel]

    private static let height = 230.0

    /// - Parameter label: says which weights are not the official ones.
    init(_ measure: FrameMeasure, _ report: Report, label: String) {
        let metric = measure.metric
        let own = report.drifts.filter { $0.metric == metric.id }
        let motion = report.drifts.filter { $0.metric == FrameSeries.motionMetric }
        let estimates = own.flatMap(\.curve).map(\.value)
        let hasBands = estimates.contains { $0.interval != nil }
        let ends = own.map { drift in
            "\(report.content.title(of: drift.variant)): \(NumberFormat.cell(drift.start, of: metric)) at the start, "
                + "\(NumberFormat.cell(drift.end, of: metric)) at the end."
        }
        content = report.content
        title = metric.title + " over time"
        subtitle =
            "means over \(Self.videos(estimates.map(\.videos)))"
            + (hasBands ? ", with pointwise \(report.confidence) intervals" : "") + label
        description = (["Lines over seconds: \(metric.title)."] + ends).joined(separator: " ")
        countsFrames = false
        panels = [Panel(metric, own)]
        if !motion.isEmpty, own != motion {
            panels[0].right = 520
            panels.append(Panel(FrameMeasure.motion.metric, motion))
            panels[1].left = 590
        }
    }

    /// For curves that come without their videos. They have no frame rate, so they are drawn over frames.
    ///
    /// - Parameter curves: of one kind, a model each.
    init(_ curves: [MeanCurve], _ content: ReportContent, label: String) {
        let lines = curves.map { curve in
            let points = curve.values.enumerated().compactMap { index, value in
                value.map { Point(time: Double(curve.firstFrame - 1 + index), mean: $0) }
            }
            return Line(variant: curve.system, points: points)
        }
        let names = curves.map { content.title(of: $0.system) }
        let ends = zip(names, lines).map { name, line in
            "\(name): \(NumberFormat.fixed(line.points.first?.mean, decimals: 3)) in the first frame, "
                + "\(NumberFormat.fixed(line.points.last?.mean, decimals: 3)) in the last."
        }
        self.content = content
        title = curves[0].title
        subtitle = "means over \(Self.videos(curves.flatMap(\.counts))) per model" + label
        description =
            "Lines over frames: \(curves[0].title), for \(Phrase.quoted(names)). "
            + ends.joined(separator: " ")
        countsFrames = true
        panels = [Panel(axisTitle: curves[0].axisTitle, lines: lines)]
    }

    /// `12 videos`, or `3 to 12 videos`.
    ///
    /// - Parameter counts: the number of videos behind each point.
    static func videos(_ counts: [Int]) -> String {
        let fewest = counts.min() ?? 0
        let most = counts.max() ?? 0
        return fewest == most ? CountText.text(most, "video") : "\(fewest) to \(most) videos"
    }

    var svg: String {
        let shown = Set(panels.flatMap(\.lines).map(\.variant))
        let legend = Legend(content.systems.map { shown.contains($0.id) ? $0.title : "" }, .point)
        let top = legend.bottom + 36
        var canvas = SVGCanvas(
            height: top + Self.height + 58, title: title, subtitle: subtitle, description: description)
        legend.draw(on: &canvas)
        for panel in panels { draw(panel, top: top, on: &canvas) }
        return canvas.svg
    }

    private func draw(_ panel: Panel, top: Double, on canvas: inout SVGCanvas) {
        let bottom = top + Self.height
        let points = panel.lines.flatMap(\.points)
        let band = Self.band(in: panel)
        let ends = points.flatMap { [$0.mean, band($0).lowerBound, band($0).upperBound] }
        let vertical = Scale(
            covering: ends.map { $0 * panel.scale }, includeZero: panel.includesZero, start: bottom, end: top)
        let horizontal = Scale(
            covering: points.map(\.time), includeZero: true, start: panel.left, end: panel.right)
        canvas.verticalAxis(
            vertical, panel.axisTitle, left: panel.left, right: panel.right, top: top,
            titleAt: panel.left - 46)
        canvas.line((panel.left, bottom), (panel.right, bottom), style: "axis")
        for tick in horizontal.ticks where !countsFrames || abs(tick - tick.rounded()) < 1e-9 {
            let x = horizontal.position(tick)
            let label = countsFrames ? "\(Int(tick.rounded()))" : horizontal.label(tick)
            canvas.line((x, bottom), (x, bottom + 4), style: "axis")
            canvas.text(label, x: x, y: bottom + 20, anchor: .middle, style: "muted")
        }
        canvas.text(
            countsFrames ? "Frame" : "Seconds", x: (panel.left + panel.right) / 2, y: bottom + 42,
            anchor: .middle)
        func position(_ point: Point, _ value: Double) -> (x: Double, y: Double) {
            (horizontal.position(point.time), vertical.position(value * panel.scale))
        }
        let series = panel.lines.map { line in content.systems.firstIndex { $0.id == line.variant } ?? 0 }
        for (line, place) in zip(panel.lines, series)
        where line.points.contains(where: { $0.interval != nil }) {
            let upper = line.points.map { position($0, band($0).upperBound) }
            let lower = line.points.map { position($0, band($0).lowerBound) }
            canvas.band(upper + lower.reversed(), style: ChartStyle.series(place))
        }
        for (line, place) in zip(panel.lines, series) {
            let path = line.points.map { position($0, $0.mean) }
            canvas.path(path, style: "line " + ChartStyle.stroke(place))
            for point in path {
                canvas.marker(place, x: point.x, y: point.y, radius: 2.6, style: ChartStyle.series(place))
            }
        }
    }

    /// A point's interval within the values that the measure can have; only the mean if it has none.
    private static func band(in panel: Panel) -> (Point) -> ClosedRange<Double> {
        let means = panel.lines.flatMap(\.points).map(\.mean)
        let lowest = min(panel.lowest ?? -.infinity, means.min() ?? 0)
        let highest = max(panel.highest ?? .infinity, means.max() ?? 0)
        return { point in
            guard let interval = point.interval?.clamped(lower: lowest, upper: highest) else {
                return point.mean...point.mean
            }
            return interval.lower...interval.upper
        }
    }
}
