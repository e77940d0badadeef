import Analysis
import Statistics

/// Paired differences with their intervals: a row for each metric, and a panel for each comparison. Better is to the right, and
/// each row has its own scale.
struct IntervalChart: Drawing {
    struct Point {
        var metric: MetricInfo
        var value: Double
        var interval: Interval?
        var text: String
        /// Colours the point. A difference that was not tested has none, and shows only its text.
        var verdict: Verdict?
        /// The equivalence margin.
        var margin: Double?

        fileprivate var ends: [Double] { [interval?.lower ?? value, interval?.upper ?? value] }
    }

    var title: String
    var subtitle: ChartSubtitle
    var rows: [String]
    var panels: [String]
    /// The points, by row and panel.
    var points: [[Point?]]
    /// The comparison that each panel shows.
    var comparisons: [VariantContrast]

    var contrasts: [VariantContrast]? { comparisons }

    private static let narrowestPanel = 150.0
    private static let gap = 22.0

    /// How a verdict is drawn and named.
    struct Style: Equatable {
        var colour: Int
        /// Tells the verdicts apart without colour.
        var shape: Int
        var meaning: String

        init(_ verdict: Verdict) {
            switch verdict {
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

    /// Panels that do not fit beside each other go below.
    func draw(width: Double) -> Canvas {
        let left = min(220, 0.3 * width)
        let names = rows.map { ChartStyle.wrapped($0, to: Int((left - 20) / 7.2)) }
        let rowHeight = max(34, ChartStyle.lineHeight * Double(names.map(\.count).max() ?? 1) + 2)
        let room = width - 10 - left
        let columns = max(1, min(panels.count, Int(room / Self.narrowestPanel)))
        let panelWidth = room / Double(columns)
        let headings = panels.map { ChartStyle.wrapped($0, to: Int(panelWidth / 8.6)) }
        let headingHeight = ChartStyle.lineHeight * Double(headings.map(\.count).max() ?? 1)
        let height = headingHeight + rowHeight * Double(rows.count) + 34
        let bottom = Canvas.titleHeight + height * Double((panels.count + columns - 1) / columns)
        let legend = legendEntries(width: width)
        var canvas = Canvas(width: width, height: bottom + (legend.last.map { $0.y + 18 } ?? 6))

        for (panel, heading) in headings.enumerated() {
            let top = Canvas.titleHeight + height * Double(panel / columns)
            let start = left + panelWidth * Double(panel % columns) + Self.gap
            let span = start...start + panelWidth - 2 * Self.gap
            canvas.text(
                lines: heading, x: start + panelWidth / 2 - Self.gap, y: top + 14, anchor: .middle,
                style: .strong)
            draw(panel, in: span, top: top + headingHeight, rowHeight: rowHeight, on: &canvas)
            for (row, lines) in names.enumerated() where panel.isMultiple(of: columns) {
                let middle = top + headingHeight + rowHeight * (Double(row) + 0.5) + 17
                canvas.text(
                    lines: lines, x: left, y: middle - ChartStyle.lineHeight * Double(lines.count - 1) / 2,
                    anchor: .end)
            }
        }
        for entry in legend {
            let y = bottom + entry.y
            if let style = entry.style {
                canvas.marker(shape: style.shape, colour: style.colour, x: entry.x - 10, y: y - 4, radius: 4)
            }
            canvas.text(entry.text, x: entry.x, y: y, style: .muted)
        }
        return canvas
    }

    private func draw(
        _ panel: Int, in span: ClosedRange<Double>, top: Double, rowHeight: Double, on canvas: inout Canvas
    ) {
        let middle = (span.lowerBound + span.upperBound) / 2
        let bottom = top + 8 + rowHeight * Double(rows.count)
        canvas.line([(middle, top + 10), (middle, bottom)], .axis)
        let hasBetterSide = points.contains { $0[panel]?.metric.measuresQuality == true }
        canvas.text(
            hasBetterSide ? "← worse" : "← lower", x: middle - 5, y: bottom + 14, anchor: .end, style: .muted)
        canvas.text(hasBetterSide ? "better →" : "higher →", x: middle + 5, y: bottom + 14, style: .muted)
        for row in rows.indices {
            draw(row, panel, in: span, y: top + rowHeight * (Double(row) + 0.5) + 13, on: &canvas)
        }
    }

    private struct LegendEntry {
        var text: String
        var style: Style?
        var x = 0.0
        /// The distance below the panels.
        var y = 0.0
    }

    private func legendEntries(width: Double) -> [LegendEntry] {
        let drawn = points.joined().compactMap(\.self).filter { $0.verdict != nil }
        let used = Verdict.allCases.filter { verdict in drawn.contains { $0.verdict == verdict } }
        var entries = used.map { Style($0) }.uniqued(by: \.meaning).map {
            LegendEntry(text: $0.meaning, style: $0)
        }
        let metricsWithoutInterval = drawn.filter { $0.interval == nil }.map(\.metric).uniqued()
        if !metricsWithoutInterval.isEmpty {
            entries.append(
                LegendEntry(
                    text: "no interval drawn: "
                        + Phrase.list(metricsWithoutInterval.map(\.shortTitle), atMost: 3, of: "metric")
                ))
        }
        let left = 34.0
        var x = left
        var y = 10.0
        for index in entries.indices {
            let textWidth = ChartStyle.width(of: entries[index].text)
            if x > left, x + textWidth > width {
                x = left
                y += ChartStyle.lineHeight
            }
            entries[index].x = x
            entries[index].y = y
            x += textWidth + 28
        }
        return entries
    }

    private func draw(
        _ row: Int, _ panel: Int, in span: ClosedRange<Double>, y: Double, on canvas: inout Canvas
    ) {
        canvas.line([(span.lowerBound, y), (span.upperBound, y)], .grid)
        guard let point = points[row][panel] else { return }
        guard let verdict = point.verdict else {
            let middle = (span.lowerBound + span.upperBound) / 2
            return canvas.text(point.text, x: middle + 5, y: y - 8, style: .value)
        }
        let largestMagnitude =
            points[row].compactMap(\.self).flatMap { $0.ends + [$0.margin ?? 0] }.map(abs).max() ?? 0
        func x(_ value: Double) -> Double {
            let fraction = largestMagnitude > 0 ? 0.5 + point.metric.sign * value / largestMagnitude / 2 : 0.5
            return span.lowerBound + fraction * (span.upperBound - span.lowerBound)
        }
        if let margin = point.margin {
            canvas.rectangle(
                x: x(-margin), y: y - 6, width: x(margin) - x(-margin), height: 12,
                colour: Style(.equivalent).colour, opacity: 0.15)
        }
        let style = Style(verdict)
        let centre = x(point.value)
        canvas.line(point.ends.map { (x($0), y) }, .curve(style.colour))
        canvas.marker(shape: style.shape, colour: style.colour, x: centre, y: y, radius: 4)
        // The text of a difference stays clear of the line at zero.
        let isNearZero = abs(centre - x(0)) < 30
        let isLeft = centre <= x(0)
        let outwardShift: Double = isLeft ? -5 : 5
        let outwardAnchor: Canvas.Anchor = isLeft ? .end : .start
        canvas.text(
            point.text, x: isNearZero ? centre + outwardShift : centre, y: y - 8,
            anchor: isNearZero ? outwardAnchor : .middle, style: .value)
    }
}
