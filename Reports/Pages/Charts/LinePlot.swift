/// The frame of a line or scatter plot: its legends at the top, and its axes below them.
struct LinePlot {
    let left = 66.0
    let right: Double
    var canvas: Canvas
    private let top: Double
    private let bottom: Double

    /// - Parameter legends: from the top.
    init(width: Double, _ legends: [Legend]) {
        right = width - 30
        top = (legends.last?.bottom ?? Canvas.titleHeight) + 32
        bottom = top + min(276, 0.42 * width)
        canvas = Canvas(width: width, height: bottom + 52)
        for legend in legends { legend.draw(on: &canvas) }
    }

    mutating func drawVerticalAxis(_ title: String, covering values: [Double]) -> Scale {
        let scale = Scale(covering: values, includeZero: false, start: bottom, end: top)
        canvas.verticalAxis(scale, title, left: left, right: right, top: top)
        canvas.line([(left, bottom), (right, bottom)], .axis)
        return scale
    }

    mutating func drawLeader(at x: Double) { canvas.line([(x, top), (x, bottom)], .leader) }

    mutating func drawTick(_ label: String, at x: Double) {
        canvas.line([(x, bottom), (x, bottom + 4)], .axis)
        canvas.text(label, x: x, y: bottom + 19, anchor: .middle, style: .muted)
    }

    mutating func drawHorizontalTitle(_ title: String) {
        canvas.text(title, x: (left + right) / 2, y: bottom + 38, anchor: .middle)
    }
}
