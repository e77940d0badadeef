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
        /// Of equivalence, for a difference.
        var margin: Double?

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

    /// How a verdict is drawn and named.
    private struct Style: Equatable {
        var colour: Int
        /// Tells the verdicts apart without colour.
        var shape: Int
        var meaning: String

        init(_ verdict: Verdict?) {
            switch verdict {
            case nil: self.init(colour: 0, shape: 0, meaning: "")
            case .better: self.init(colour: 0, shape: 2, meaning: "better")
            case .worse: self.init(colour: 1, shape: 3, meaning: "worse")
            case .higher, .lower: self.init(colour: 3, shape: 3, meaning: "higher or lower")
            case .equivalent: self.init(colour: 2, shape: 1, meaning: "equivalent")
            case .notEnoughData: self.init(colour: 6, shape: 0, meaning: "undecided")
            }
        }

        private init(colour: Int, shape: Int, meaning: String) {
            self.colour = colour
            self.shape = shape
            self.meaning = meaning
        }
    }

    var description: String { "\(title): \(Phrase.list(panels))." }

    var svg: String {
        let width = (SVGCanvas.width - 10 - Self.left) / Double(panels.count)
        let headings = panels.map { ChartStyle.wrapped($0, to: Int(width / 8.6)) }
        let top = 84 + ChartStyle.lineHeight * Double((headings.map(\.count).max() ?? 1) - 1)
        let bottom = top + 8 + Self.rowHeight * Double(rows.count)
        var canvas = SVGCanvas(
            height: bottom + (showsDifferences ? 56 : 30), title: title, subtitle: subtitle,
            description: description)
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
            // A row of differences says itself if it has no better side.
            let metrics = points.compactMap { $0[panel]?.metric }
            let hasBetterSide = metrics.contains(where: \.measuresQuality)
            canvas.text(
                hasBetterSide ? "← worse" : "← lower", x: middle - 5, y: bottom + 16, anchor: .end,
                style: "muted")
            canvas.text(
                hasBetterSide ? "better →" : "higher →", x: middle + 5, y: bottom + 16, style: "muted")
            for row in rows.indices {
                draw(row, panel, in: span, y: top + Self.rowHeight * Double(row + 1) - 4, on: &canvas)
            }
        }
        if showsDifferences { drawLegend(y: bottom + 42, on: &canvas) }
        return canvas.svg
    }

    private func drawLegend(y: Double, on canvas: inout SVGCanvas) {
        let drawn = points.joined().compactMap(\.self)
        let used = Verdict.allCases.filter { verdict in drawn.contains { $0.verdict == verdict } }
        var x = 24.0
        for style in used.map({ Style($0) }).uniqued(by: \.meaning) {
            canvas.marker(style.shape, x: x, y: y - 4, radius: 4, style: ChartStyle.series(style.colour))
            canvas.text(style.meaning, x: x + 10, y: y, style: "muted")
            x += ChartStyle.width(of: style.meaning) + 28
        }
        if drawn.contains(where: { $0.interval == nil }) {
            canvas.text("no line: a distribution metric, or not tested", x: x, y: y, style: "muted")
        }
    }

    private func draw(
        _ row: Int, _ panel: Int, in span: ClosedRange<Double>, y: Double, on canvas: inout SVGCanvas
    ) {
        canvas.line((span.lowerBound, y), (span.upperBound, y), style: "grid")
        guard let point = points[row][panel] else { return }
        let ends = (showsDifferences ? points[row] : points.map { $0[panel] }).flatMap { $0?.ends ?? [] }
        let margins = points[row].compactMap { $0?.margin }
        let highest = (showsDifferences ? ends.map(abs) + margins : ends).max() ?? 0
        let lowest = showsDifferences ? -highest : ends.min() ?? 0
        func x(_ value: Double) -> Double {
            let fraction = highest > lowest ? (value - lowest) / (highest - lowest) : 0.5
            return span.lowerBound + fraction * (span.upperBound - span.lowerBound)
        }
        if let margin = point.margin {
            canvas.rectangle(
                x: x(-margin), y: y - 6, width: x(margin) - x(-margin), height: 12,
                style: ChartStyle.series(Style(.equivalent).colour), opacity: 0.15)
        }
        let style = Style(point.verdict)
        let centre = x(point.metric.sign * point.value)
        canvas.path(point.ends.map { (x($0), y) }, style: "line " + ChartStyle.stroke(style.colour))
        canvas.marker(style.shape, x: centre, y: y, radius: 4, style: ChartStyle.series(style.colour))
        // The text of a difference stays clear of the line at zero.
        let isNearZero = showsDifferences && abs(centre - x(0)) < 30
        let isLeft = centre <= x(0)
        canvas.text(
            point.text, x: isNearZero ? centre + (isLeft ? -5 : 5) : centre, y: y - 8,
            anchor: isNearZero ? (isLeft ? .end : .start) : .middle, style: "value")
    }
}
