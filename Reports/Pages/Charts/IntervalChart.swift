import Statistics

/// A grid of values with their confidence intervals, better to the right.
struct IntervalChart {
    struct Point {
        var metric: MetricInfo
        var value: Double
        var interval: Interval?
        var text: String
        /// Colours the point; nil for a plain one.
        var verdict: Verdict?

        /// The ends of the interval, turned so that higher is better.
        fileprivate var ends: [Double] {
            [interval?.lower ?? value, interval?.upper ?? value].map { metric.sign * $0 }.sorted()
        }
    }

    var title: String
    var subtitle: String
    var rows: [String]
    var panels: [String]
    /// By row and panel.
    var points: [[Point?]]
    /// Differences have a line at zero and one scale for each row. Means have one scale for each panel.
    var showsDifferences: Bool

    private static let left = 220.0
    private static let rowHeight = 34.0
    private static let gap = 22.0

    var description: String { "\(title): \(Phrase.list(panels))." }

    var svg: String {
        let width = (SVGCanvas.width - 10 - Self.left) / Double(panels.count)
        let headings = panels.map { ChartStyle.wrapped($0, to: Int(width / 8.6)) }
        let top = 84 + ChartStyle.lineHeight * Double((headings.map(\.count).max() ?? 1) - 1)
        let bottom = top + 8 + Self.rowHeight * Double(rows.count)
        var canvas = SVGCanvas(
            height: bottom + 30, title: title, subtitle: subtitle, description: description)
        for (row, name) in rows.enumerated() {
            let lines = ChartStyle.wrapped(name, to: 27).prefix(2)
            let y =
                top + Self.rowHeight * Double(row + 1) - ChartStyle.lineHeight * Double(lines.count - 1) / 2
            canvas.text(lines: Array(lines), x: Self.left - 10, y: y, anchor: .end)
        }
        for (panel, heading) in headings.enumerated() {
            let start = Self.left + width * Double(panel) + Self.gap
            let span = start...start + width - 2 * Self.gap
            let middle = (span.lowerBound + span.upperBound) / 2
            canvas.text(lines: heading, x: middle, y: 84, anchor: .middle, style: "strong")
            if showsDifferences { canvas.line((middle, top + 10), (middle, bottom), style: "axis") }
            canvas.text("← worse", x: middle - 5, y: bottom + 16, anchor: .end, style: "muted")
            canvas.text("better →", x: middle + 5, y: bottom + 16, style: "muted")
            for row in rows.indices {
                draw(row, panel, in: span, y: top + Self.rowHeight * Double(row + 1) - 4, on: &canvas)
            }
        }
        return canvas.svg
    }

    private func draw(
        _ row: Int, _ panel: Int, in span: ClosedRange<Double>, y: Double, on canvas: inout SVGCanvas
    ) {
        canvas.line((span.lowerBound, y), (span.upperBound, y), style: "grid")
        guard let point = points[row][panel] else { return }
        let ends = (showsDifferences ? points[row] : points.map { $0[panel] }).flatMap { $0?.ends ?? [] }
        let highest = (showsDifferences ? ends.map(abs) : ends).max() ?? 0
        let lowest = showsDifferences ? -highest : ends.min() ?? 0
        func x(_ value: Double) -> Double {
            let fraction = highest > lowest ? (value - lowest) / (highest - lowest) : 0.5
            return span.lowerBound + fraction * (span.upperBound - span.lowerBound)
        }
        // Vermilion, blue and grey.
        let colour = point.verdict == .worse ? 1 : point.verdict?.isDifference == false ? 6 : 0
        let centre = x(point.metric.sign * point.value)
        canvas.path(point.ends.map { (x($0), y) }, style: "line " + ChartStyle.stroke(colour))
        canvas.marker(0, x: centre, y: y, radius: 4, style: ChartStyle.series(colour))
        // The text of a difference stays clear of the line at zero.
        let isNearZero = showsDifferences && abs(centre - x(0)) < 30
        let isLeft = centre <= x(0)
        canvas.text(
            point.text, x: isNearZero ? centre + (isLeft ? -5 : 5) : centre, y: y - 8,
            anchor: isNearZero ? (isLeft ? .end : .start) : .middle, style: "value")
    }
}
