/// Lines over frames.
struct LineChart {
    struct Line {
        var title: String
        /// Place in the report's list of systems: colour and marker.
        var series: Int
        var firstFrame: Int
        var values: [Double]
    }

    var title: String
    var subtitle: String
    var axisTitle: String
    var description: String
    var lines: [Line]

    var svg: String {
        var plot = LinePlot(title, subtitle, description, names: lines.map { ($0.series, $0.title) })
        let vertical = plot.drawVerticalAxis(axisTitle, covering: lines.flatMap(\.values))
        let first = lines.map(\.firstFrame).min() ?? 1
        let last = max(first + 1, lines.map { $0.firstFrame + $0.values.count - 1 }.max() ?? 1)
        func x(_ frame: Int) -> Double {
            LinePlot.left + 12
                + Double(frame - first) / Double(last - first) * (LinePlot.right - LinePlot.left - 24)
        }
        let step = max(1, (last - first + 16) / 16)
        for frame in first...last where frame == first || frame % step == 0 && frame - first >= step {
            plot.drawTick("\(frame)", at: x(frame))
        }
        plot.drawHorizontalTitle("Frame, counted from 1")
        for line in lines {
            let points = line.values.enumerated().filter { $0.element.isFinite }.map {
                (x: x(line.firstFrame + $0.offset), y: vertical.position($0.element))
            }
            plot.canvas.path(points, style: "line " + ChartStyle.stroke(line.series))
            for point in points {
                plot.canvas.marker(
                    line.series, x: point.x, y: point.y, radius: 3.2, style: ChartStyle.series(line.series))
            }
        }
        return plot.canvas.svg
    }
}

/// A plot of lines or points below what they stand for.
struct LinePlot {
    static let left = 66.0
    static let right = 830.0
    private static let height = 276.0

    var canvas: SVGCanvas
    private let top: Double
    private let bottom: Double

    /// - Parameter names: of the series, with the places that decide their colours.
    init(
        _ title: String, _ subtitle: String, _ description: String, names: [(place: Int, name: String)]
    ) {
        let count = (names.map(\.place).max() ?? -1) + 1
        let titles = (0..<count).map { place in names.first { $0.place == place }?.name ?? "" }
        self.init(title, subtitle, description, [Legend(titles, .point)])
    }

    /// - Parameter legends: from the top.
    init(_ title: String, _ subtitle: String, _ description: String, _ legends: [Legend]) {
        top = (legends.last?.bottom ?? 54) + 36
        bottom = top + Self.height
        canvas = SVGCanvas(height: bottom + 58, title: title, subtitle: subtitle, description: description)
        for legend in legends { legend.draw(on: &canvas) }
    }

    mutating func drawVerticalAxis(_ title: String, covering values: [Double]) -> Scale {
        let scale = Scale(covering: values, includeZero: false, start: bottom, end: top)
        let note = scale.lower > 0 ? " (axis starts at \(scale.label(scale.lower)))" : ""
        canvas.verticalAxis(scale, title + note, left: Self.left, right: Self.right, top: top)
        canvas.line((Self.left, bottom), (Self.right, bottom), style: "axis")
        return scale
    }

    mutating func drawLeader(at x: Double) { canvas.line((x, top), (x, bottom), style: "leader") }

    mutating func drawTick(_ label: String, at x: Double) {
        canvas.line((x, bottom), (x, bottom + 4), style: "axis")
        canvas.text(label, x: x, y: bottom + 20, anchor: .middle, style: "muted")
    }

    mutating func drawHorizontalTitle(_ title: String) {
        canvas.text(
            title, x: (Self.left + Self.right) / 2, y: bottom + 42, anchor: .middle, style: "label")
    }
}
