import Analysis
import Statistics

/// Curves along the video: a measure over seconds with its confidence band, and the motion of the same models beside it.
struct DriftChart: Drawing {
    private struct Point {
        /// The time in seconds, or the number of a frame.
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

        init(axisTitle: String, lines: [Line]) {
            self.axisTitle = axisTitle
            self.lines = lines
        }

        init(_ metric: MetricInfo, _ drifts: [Drift], hasBands: Bool) {
            let isMotion = metric.id == FrameSeries.motionMetric
            axisTitle = isMotion ? "Motion (pixel change per frame)" : metric.titleWithUnit
            lines = drifts.map { drift in
                Line(
                    variant: drift.variant,
                    points: drift.curve.map {
                        Point(
                            time: $0.seconds, mean: $0.value.mean,
                            interval: hasBands ? $0.value.interval : nil)
                    })
            }
            scale = metric.scale
            lowest = isMotion ? 0 : metric.range?.lower
            highest = metric.range?.upper
            includesZero = isMotion
        }
    }

    let description: String
    let title: String
    let subtitle: ChartSubtitle
    private let variants: [Variant]
    private let countsFrames: Bool
    private var panels: [Panel]

    /// - Parameter labels: say which weights are not the official ones.
    init(_ measure: FrameMeasure, _ report: Report, labels: [String]) {
        let metric = measure.metric
        let drifts = report.drifts.filter { $0.metric == metric.id }
        let motion = report.drifts.filter { $0.metric == FrameSeries.motionMetric }
        let estimates = drifts.flatMap(\.curve).map(\.value)
        // Bands of several variants would overlap even where their paired difference is clear.
        let hasBands = drifts.count == 1 && estimates.contains { $0.interval != nil }
        let ends = drifts.map { drift in
            "\(report.content.title(of: drift.variant)): \(NumberFormat.cell(drift.start, of: metric)) at the start, "
                + "\(NumberFormat.cell(drift.end, of: metric)) at the end."
        }
        variants = report.content.variants
        title = metric.title + " over time"
        subtitle = ChartSubtitle(
            "means over \(Self.videos(estimates.map(\.videos)))"
                + (hasBands ? ", with pointwise \(report.confidence) intervals" : ""), labels: labels)
        description = (["Lines over seconds: \(metric.title)."] + ends).joined(separator: " ")
        countsFrames = false
        panels = [Panel(metric, drifts, hasBands: hasBands)]
        if !motion.isEmpty, drifts != motion {
            panels.append(Panel(FrameMeasure.motion.metric, motion, hasBands: hasBands))
        }
    }

    /// Creates the chart for curves that come without their videos. They have no frame rate, so they are drawn over frames.
    ///
    /// - Parameter curves: curves with the same id, one for each model.
    init(_ curves: [MeanCurve], _ content: ReportContent, labels: [String]) {
        let lines = curves.map { curve in
            let points = curve.values.enumerated().compactMap { index, value in
                value.map { Point(time: Double(curve.firstFrame - 1 + index), mean: $0) }
            }
            return Line(variant: curve.variantID, points: points)
        }
        let names = curves.map { content.title(of: $0.variantID) }
        let ends = zip(names, lines).map { name, line in
            "\(name): \(NumberFormat.fixed(line.points.first?.mean, decimals: 3)) in the first frame, "
                + "\(NumberFormat.fixed(line.points.last?.mean, decimals: 3)) in the last."
        }
        variants = content.variants
        title = curves[0].title
        subtitle = ChartSubtitle(
            "means over \(Self.videos(curves.flatMap(\.counts))) per model", labels: labels)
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

    /// The motion is to the right of the measure, or below it in a narrow chart.
    func draw(width: Double) -> Canvas {
        let shown = Set(panels.flatMap(\.lines).map(\.variant))
        let legend = Legend(variants.map { shown.contains($0.id) ? $0.title : "" }, width: width)
        let isStacked = width < 700
        let height = isStacked ? 130.0 : 230.0
        let rowHeight = height + 78
        var canvas = Canvas(
            width: width, height: legend.bottom + rowHeight * Double(isStacked ? panels.count : 1) + 6)
        legend.draw(on: &canvas)

        let fullSpan = 66...width - 30
        let halves = [
            fullSpan.lowerBound...0.58 * width,
            min(0.58 * width + 70, fullSpan.upperBound)...fullSpan.upperBound,
        ]
        for (index, panel) in panels.enumerated() {
            let top = legend.bottom + 32 + (isStacked ? rowHeight * Double(index) : 0)
            let span = isStacked || panels.count == 1 ? fullSpan : halves[index]
            draw(panel, across: span, down: top...top + height, on: &canvas)
        }
        return canvas
    }

    private func draw(
        _ panel: Panel, across: ClosedRange<Double>, down: ClosedRange<Double>, on canvas: inout Canvas
    ) {
        let left = across.lowerBound
        let right = across.upperBound
        let top = down.lowerBound
        let bottom = down.upperBound
        let points = panel.lines.flatMap(\.points)
        let band = Self.band(in: panel)
        let ends = points.flatMap { [$0.mean, band($0).lowerBound, band($0).upperBound] }
        let vertical = Scale(
            covering: ends.map { $0 * panel.scale }, includeZero: panel.includesZero, start: bottom, end: top)
        let horizontal = Scale(
            covering: points.map(\.time), includeZero: true, start: left, end: right)
        canvas.verticalAxis(
            vertical, panel.axisTitle, left: left, right: right, top: top,
            titleAt: left - 46)
        canvas.line([(left, bottom), (right, bottom)], .axis)
        for tick in horizontal.ticks where !countsFrames || abs(tick - tick.rounded()) < 1e-9 {
            let x = horizontal.position(tick)
            let label = countsFrames ? "\(Int(tick.rounded()))" : horizontal.label(tick)
            canvas.line([(x, bottom), (x, bottom + 4)], .axis)
            canvas.text(label, x: x, y: bottom + 20, anchor: .middle, style: .muted)
        }
        canvas.text(
            countsFrames ? "Frame" : "Seconds", x: (left + right) / 2, y: bottom + 38,
            anchor: .middle)
        func position(_ point: Point, _ value: Double) -> (x: Double, y: Double) {
            (horizontal.position(point.time), vertical.position(value * panel.scale))
        }
        let series = panel.lines.map { line in variants.firstIndex { $0.id == line.variant } ?? 0 }
        for (line, index) in zip(panel.lines, series)
        where line.points.contains(where: { $0.interval != nil }) {
            let upper = line.points.map { position($0, band($0).upperBound) }
            let lower = line.points.map { position($0, band($0).lowerBound) }
            canvas.area(upper + lower.reversed(), colour: index, opacity: 0.14)
        }
        for (line, itemIndex) in zip(panel.lines, series) {
            let path = line.points.map { position($0, $0.mean) }
            canvas.line(path, .curve(itemIndex))
            // More markers would hide the line.
            let step = max(1, Int((Double(path.count) * 24 / (right - left)).rounded(.up)))
            for (index, point) in path.enumerated() where index % step == itemIndex % step {
                canvas.marker(series: itemIndex, x: point.x, y: point.y, radius: 3.6)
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
