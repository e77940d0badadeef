import Analysis

/// The text that explains a chart, as a line below its title and as sentences for a paper's caption.
struct ChartSubtitle {
    let line: String
    let sentences: [String]

    /// - Parameter labels: where the numbers come from, such as the test set and the kind of weights.
    init(_ explanation: String, labels: [String]) {
        line = ([explanation] + labels).joined(separator: " · ")
        sentences = ([explanation] + labels).map { $0.withCapital + "." }
    }
}

/// A chart that can be laid out for any width.
protocol Drawing: Sendable {
    var title: String { get }
    var subtitle: ChartSubtitle { get }
    /// Alternative text.
    var description: String { get }

    /// Ids of the variants that it shows; nil for all.
    var variants: [String]? { get }
    /// The comparisons that it shows; nil if any two variants can be compared in it.
    var contrasts: [VariantContrast]? { get }

    /// Lays out the chart. The top `Canvas.titleHeight` pixels stay empty for the title.
    func draw(width: Double) -> Canvas
}

extension Drawing {
    var variants: [String]? { nil }
    var contrasts: [VariantContrast]? { nil }
}

/// The shapes and texts of a chart, in pixels from the top left. `SVGRenderer` and `TikZRenderer` turn them into files.
struct Canvas {
    typealias Point = (x: Double, y: Double)

    enum Anchor: String { case start, middle, end }

    enum TextStyle: String { case label, muted, value, strong }

    /// The style of a line. The associated numbers are indices of series, which choose the colour.
    enum Stroke {
        case grid, axis, leader, front
        case thin(Int)
        case curve(Int)
        case dashed(Int)
    }

    /// The eight series differ in their markers, so that they can be told apart in grey.
    struct Marker {
        var shape: Int
        /// The index of the colour, or nil for grey.
        var colour: Int?
        var centre: Point
        var radius: Double

        var isOpen: Bool { shape % 8 >= 4 }

        /// The corners of the shape, or nil for a circle.
        var corners: [Point]? {
            let offsets: [Point]
            switch shape % 8 {
            case 0, 4: return nil
            case 1, 5: offsets = [(-0.9, -0.9), (0.9, -0.9), (0.9, 0.9), (-0.9, 0.9)]
            case 2: offsets = [(0, -1.2), (1.1, 0.9), (-1.1, 0.9)]
            case 6: offsets = [(0, 1.2), (1.1, -0.9), (-1.1, -0.9)]
            default: offsets = [(0, -1.3), (1.3, 0), (0, 1.3), (-1.3, 0)]
            }
            return offsets.map { (centre.x + radius * $0.x, centre.y + radius * $0.y) }
        }
    }

    enum Element {
        case text(String, Point, Anchor, TextStyle)
        case line([Point], Stroke)
        case area([Point], colour: Int, opacity: Double)
        case marker(Marker)
    }

    /// The width of a chart in a report.
    static let pageWidth = 860.0
    /// Reports print the title here. Papers cut it off, and have it in the caption.
    static let titleHeight = 60.0

    let width: Double
    let height: Double
    private(set) var elements: [Element] = []

    init(width: Double, height: Double) {
        self.width = width
        self.height = height
    }

    /// The ticks of an axis with lines across the plot, below the axis's title.
    mutating func verticalAxis(
        _ scale: Scale, _ title: String, left: Double, right: Double, top: Double, titleAt x: Double = 20
    ) {
        text(title, x: x, y: top - 16)
        for tick in scale.ticks {
            let y = scale.position(tick)
            line([(left, y), (right, y)], .grid)
            text(scale.label(tick), x: left - 8, y: y + 4, anchor: .end, style: .muted)
        }
    }

    mutating func text(
        _ content: String, x: Double, y: Double, anchor: Anchor = .start, style: TextStyle = .label
    ) {
        add(.text(content, (x, y), anchor, style), at: [(x, y)])
    }

    /// One line below the other, the first at `y`.
    mutating func text(
        lines: [String], x: Double, y: Double, anchor: Anchor = .start, style: TextStyle = .label
    ) {
        for (index, line) in lines.enumerated() {
            text(line, x: x, y: y + Double(index) * ChartStyle.lineHeight, anchor: anchor, style: style)
        }
    }

    mutating func line(_ points: [Point], _ stroke: Stroke) { add(.line(points, stroke), at: points) }

    mutating func area(_ outline: [Point], colour: Int, opacity: Double) {
        add(.area(outline, colour: colour, opacity: opacity), at: outline)
    }

    mutating func rectangle(x: Double, y: Double, width: Double, height: Double, colour: Int, opacity: Double)
    {
        let corners = [(x, y), (x + width, y), (x + width, y + height), (x, y + height)]
        area(corners, colour: colour, opacity: opacity)
    }

    mutating func marker(shape: Int, colour: Int?, x: Double, y: Double, radius: Double) {
        add(.marker(Marker(shape: shape, colour: colour, centre: (x, y), radius: radius)), at: [(x, y)])
    }

    /// From the ninth series on, the colours repeat with other shapes.
    mutating func marker(series: Int, x: Double, y: Double, radius: Double) {
        marker(shape: series + series / ChartStyle.light.count, colour: series, x: x, y: y, radius: radius)
    }

    /// Adds an element unless a coordinate is not finite, as that of a missing value is.
    private mutating func add(_ element: Element, at points: [Point]) {
        guard !points.isEmpty, points.allSatisfy({ $0.x.isFinite && $0.y.isFinite }) else { return }
        elements.append(element)
    }

    static func number(_ value: Double) -> String {
        let text = NumberFormat.fixed(value, decimals: 1)
        return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
    }
}
