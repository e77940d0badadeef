/// Horizontal bars in groups, from zero, each with its value behind it.
struct BarChart {
    struct Group {
        var title: String
        /// One for each series; nil where there is no value.
        var values: [Double?]
        var texts: [String]
        /// Set apart from the groups before it.
        var isTotal = false

        var lines: [String] { ChartStyle.wrapped(title, to: 23) }
    }

    var title: String
    var subtitle: String
    var axisTitle: String
    var description: String
    var series: [String]
    var groups: [Group]

    private static let left = 178.0
    private static let right = 786.0

    private var barHeight: Double { series.count == 1 ? 16 : series.count <= 4 ? 12 : 9 }

    private func height(of group: Group) -> Double {
        max(Double(series.count) * (barHeight + 2), Double(group.lines.count) * ChartStyle.lineHeight)
            + (series.count == 1 ? 9 : 13)
    }

    var svg: String {
        let legend = series.count > 1 ? Legend(series) : Legend([], y: 54)
        let top = legend.bottom + 16
        let bottom = groups.reduce(top) { $0 + height(of: $1) + ($1.isTotal ? 8 : 0) }
        var canvas = SVGCanvas(
            height: bottom + 56, title: title, subtitle: subtitle, description: description)
        legend.draw(on: &canvas)
        let scale = Scale(
            covering: groups.flatMap { $0.values.compactMap(\.self) }, includeZero: true, start: Self.left,
            end: Self.right)
        for tick in scale.ticks {
            let x = scale.position(tick)
            canvas.line((x, top), (x, bottom), style: "grid")
            canvas.text(scale.label(tick), x: x, y: bottom + 18, anchor: .middle, style: "muted")
        }
        canvas.text(
            axisTitle, x: (Self.left + Self.right) / 2, y: bottom + 40, anchor: .middle, style: "label")
        var y = top
        for group in groups {
            if group.isTotal {
                canvas.line((20, y + 4), (Self.right, y + 4), style: "axis")
                y += 8
            }
            draw(group, scale, middle: y + height(of: group) / 2, on: &canvas)
            y += height(of: group)
        }
        canvas.line((scale.position(0), top), (scale.position(0), bottom), style: "axis")
        return canvas.svg
    }

    private func draw(_ group: Group, _ scale: Scale, middle: Double, on canvas: inout SVGCanvas) {
        let lines = group.lines
        canvas.text(
            lines: lines, x: Self.left - 10,
            y: middle + 4 - Double(lines.count - 1) * ChartStyle.lineHeight / 2, anchor: .end,
            style: group.isTotal ? "strong" : "label")
        let zero = scale.position(0)
        for (index, value) in group.values.enumerated() {
            let y =
                middle - Double(series.count) * (barHeight + 2) / 2 + Double(index) * (barHeight + 2)
            let end = value.map(scale.position) ?? zero
            if value != nil {
                canvas.rectangle(
                    x: min(zero, end), y: y, width: abs(end - zero), height: barHeight,
                    style: ChartStyle.series(index))
            }
            canvas.text(
                group.texts[index], x: max(zero, end) + 5, y: y + barHeight / 2 + 4, style: "value")
        }
    }
}

/// The names of the series in rows above a chart, wrapped where needed.
struct Legend {
    /// What stands before the names: bars and points with their colour, or the shape of points alone.
    enum Key { case bar, point, shape }

    private let key: Key
    private var entries: [(lines: [String], x: Double, y: Double)] = []
    private(set) var bottom: Double

    /// - Parameter titles: of all series, in the order of their colours; empty for those that the chart does not show.
    init(_ titles: [String], _ key: Key = .bar, y top: Double = 76) {
        self.key = key
        let (left, right) = (20.0, SVGCanvas.width - 20)
        var (x, y) = (left, top)
        // A name that is wider than the chart fills rows of its own.
        var rowHeight = 0.0
        let limit = max(8, Int((right - left - 38) / ChartStyle.width(of: "m")))
        for title in titles {
            guard !title.isEmpty else {
                entries.append(([], x, y))
                continue
            }
            let lines = ChartStyle.wrapped(title, to: limit)
            let width = 38 + (lines.map { ChartStyle.width(of: $0) }.max() ?? 0)
            if x > left, x + width > right || lines.count > 1 {
                x = left
                y += 20 + rowHeight
                rowHeight = 0
            }
            entries.append((lines, x, y))
            rowHeight = max(rowHeight, Double(lines.count - 1) * ChartStyle.lineHeight)
            x += width
        }
        bottom = y + rowHeight + 8
    }

    func draw(on canvas: inout SVGCanvas) {
        for (index, entry) in entries.enumerated() where !entry.lines.isEmpty {
            let style = key == .shape ? "muted" : ChartStyle.series(index)
            if key == .bar {
                canvas.rectangle(x: entry.x, y: entry.y - 10, width: 11, height: 11, style: style)
            } else {
                canvas.marker(index, x: entry.x + 5.5, y: entry.y - 4.5, radius: 5.5, style: style)
            }
            canvas.text(lines: entry.lines, x: entry.x + 18, y: entry.y)
        }
    }
}
