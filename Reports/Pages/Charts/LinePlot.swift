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
