import Foundation

/// Collects SVG elements on a fixed view box and writes a self-contained file.
struct SVGCanvas {
    enum Anchor: String { case start, middle, end }

    static let width = 860.0
    let height: Double
    private let title: String
    private let description: String
    private var elements: [String] = []

    init(height: Double, title: String, subtitle: String, description: String) {
        (self.height, self.title, self.description) = (height, title, description)
        text(title, x: 20, y: 30, style: "title")
        text(subtitle, x: 20, y: 50, style: "muted")
    }

    /// The ticks of an axis with lines across the plot, below the axis's title.
    mutating func verticalAxis(
        _ scale: Scale, _ title: String, left: Double, right: Double, top: Double, titleAt x: Double = 20
    ) {
        text(title, x: x, y: top - 16, style: "label")
        for tick in scale.ticks {
            let y = scale.position(tick)
            line((left, y), (right, y), style: "grid")
            text(scale.label(tick), x: left - 8, y: y + 4, anchor: .end, style: "muted")
        }
    }

    mutating func text(
        _ content: String, x: Double, y: Double, anchor: Anchor = .start, style: String = "label"
    ) {
        elements.append(
            "<text class=\"\(style)\" x=\"\(Self.number(x))\" y=\"\(Self.number(y))\" "
                + "text-anchor=\"\(anchor.rawValue)\">\(HTMLText.escaped(content))</text>")
    }

    /// One line below the other, the first at `y`.
    mutating func text(
        lines: [String], x: Double, y: Double, anchor: Anchor = .start, style: String = "label"
    ) {
        for (index, line) in lines.enumerated() {
            text(line, x: x, y: y + Double(index) * ChartStyle.lineHeight, anchor: anchor, style: style)
        }
    }

    mutating func line(_ start: (x: Double, y: Double), _ end: (x: Double, y: Double), style: String) {
        elements.append(
            "<line class=\"\(style)\" x1=\"\(Self.number(start.x))\" y1=\"\(Self.number(start.y))\" "
                + "x2=\"\(Self.number(end.x))\" y2=\"\(Self.number(end.y))\"/>")
    }

    mutating func rectangle(
        x: Double, y: Double, width: Double, height: Double, style: String, opacity: Double? = nil
    ) {
        let shade = opacity.map { " opacity=\"\(NumberFormat.fixed($0, decimals: 2))\"" } ?? ""
        elements.append(
            "<rect class=\"\(style)\"\(shade) x=\"\(Self.number(x))\" y=\"\(Self.number(y))\" "
                + "width=\"\(Self.number(width))\" height=\"\(Self.number(height))\"/>")
    }

    mutating func path(_ points: [(x: Double, y: Double)], style: String) {
        let steps = points.enumerated().map { index, point in
            (index == 0 ? "M" : "L") + Self.number(point.x) + " " + Self.number(point.y)
        }
        elements.append("<path class=\"\(style)\" d=\"\(steps.joined(separator: " "))\"/>")
    }

    /// A translucent area.
    mutating func band(_ outline: [(x: Double, y: Double)], style: String) {
        let points = outline.map { "\(Self.number($0.x)),\(Self.number($0.y))" }
        elements.append(
            "<polygon class=\"\(style)\" opacity=\"0.14\" points=\"\(points.joined(separator: " "))\"/>")
    }

    /// A small closed shape around a point; series with different shapes can be told apart without colour.
    mutating func marker(_ shape: Int, x: Double, y: Double, radius: Double, style: String) {
        let r = radius
        let corners: [(Double, Double)]
        switch shape % 4 {
        case 0:
            elements.append(
                "<circle class=\"\(style)\" cx=\"\(Self.number(x))\" cy=\"\(Self.number(y))\" "
                    + "r=\"\(Self.number(r))\"/>")
            return
        case 1: corners = [(-r, -r), (r, -r), (r, r), (-r, r)].map { ($0.0 * 0.9, $0.1 * 0.9) }
        case 2: corners = [(0, -1.2 * r), (1.1 * r, 0.9 * r), (-1.1 * r, 0.9 * r)]
        default: corners = [(0, -1.3 * r), (1.3 * r, 0), (0, 1.3 * r), (-1.3 * r, 0)]
        }
        let points = corners.map { "\(Self.number(x + $0.0)),\(Self.number(y + $0.1))" }
        elements.append("<polygon class=\"\(style)\" points=\"\(points.joined(separator: " "))\"/>")
    }

    var svg: String {
        let (width, height) = (Self.number(Self.width), Self.number(self.height))
        let head =
            "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 \(width) \(height)\" width=\"\(width)\" "
            + "height=\"\(height)\" role=\"img\" aria-labelledby=\"title description\">"
        let lines =
            [
                head, "<title id=\"title\">\(HTMLText.escaped(title))</title>",
                "<desc id=\"description\">\(HTMLText.escaped(description))</desc>",
                "<style>", ChartStyle.css, "</style>",
                "<rect class=\"surface\" width=\"100%\" height=\"100%\" rx=\"8\"/>",
            ] + elements + ["</svg>"]
        return lines.joined(separator: "\n") + "\n"
    }

    private static func number(_ value: Double) -> String {
        let text = NumberFormat.fixed(value, decimals: 1)
        return text.hasSuffix(".0") ? String(text.dropLast(2)) : text
    }
}

/// A linear axis with round ends and round ticks.
struct Scale {
    let lower: Double
    let upper: Double
    let step: Double
    /// Pixels of the two ends.
    let start: Double
    let end: Double

    init(covering values: [Double], includeZero: Bool, start: Double, end: Double) {
        let finite = values.filter(\.isFinite)
        var low = finite.min() ?? 0
        var high = finite.max() ?? 1
        if includeZero {
            low = min(low, 0)
            high = max(high, 0)
        }
        if high - low < 1e-12 * max(1, abs(high)) {
            // A flat line still needs an axis with two ends.
            let margin = max(abs(high) * 0.01, 1e-6)
            if !includeZero || low != 0 { low -= margin }
            high += margin
        }
        // About five intervals.
        let step = Self.roundStep((high - low) / 5)
        self.step = step
        lower = (low / step + 1e-9).rounded(.down) * step
        upper = (high / step - 1e-9).rounded(.up) * step
        self.start = start
        self.end = end
    }

    /// 1, 2, 2.5 or 5 times a power of ten, at least `rough`.
    private static func roundStep(_ rough: Double) -> Double {
        let power = pow(10, log10(rough).rounded(.down))
        let least = rough * (1 - 1e-9)
        let factor = [1, 2, 2.5, 5, 10].first { $0 * power >= least } ?? 10
        return factor * power
    }

    func position(_ value: Double) -> Double { start + (value - lower) / (upper - lower) * (end - start) }

    var ticks: [Double] {
        let count = Int(((upper - lower) / step).rounded())
        return (0...count).map { lower + Double($0) * step }
    }

    /// Just enough decimals to tell the ticks apart.
    func label(_ tick: Double) -> String {
        var decimals = 0
        while decimals < 9,
            abs(step * pow(10, Double(decimals)) - (step * pow(10, Double(decimals))).rounded()) > 1e-6
        {
            decimals += 1
        }
        return NumberFormat.fixed(tick, decimals: decimals)
    }
}

/// Colours and type of all charts, for light and dark pages.
enum ChartStyle {
    /// Series colours that stay apart under the common kinds of colour blindness, each with at least 3:1 contrast
    /// to its page: after Okabe and Ito, darkened for white and lightened for black.
    static let light = [
        "#0072b2", "#d55e00", "#008f68", "#aa3c82", "#8a6d00", "#3b6fd4", "#5f5f5f", "#7a4a1f",
    ]
    static let dark = [
        "#56b4e9", "#ff9d45", "#2fc79a", "#e991c8", "#e8cf3e", "#a3b8ff", "#c4c4c4", "#d8a878",
    ]

    /// Series beyond the palette start over; their markers differ.
    static func series(_ index: Int) -> String { "s\(index % light.count)" }
    static func stroke(_ index: Int) -> String { "l\(index % light.count) d\(index / light.count % 2)" }

    static let css: String = {
        let family =
            "-apple-system, BlinkMacSystemFont, 'Segoe UI', 'DejaVu Sans', Helvetica, Arial, sans-serif"
        return """
            text { font-family: \(family); font-size: 13px; }
            .title { font-size: 16px; font-weight: 600; }
            .value { font-size: 11px; font-variant-numeric: tabular-nums; }
            .strong { font-weight: 600; }
            .line { fill: none; stroke-width: 2.25; stroke-linejoin: round; }
            .d1 { stroke-dasharray: 6 4; }
            .front { stroke-width: 1.5; }
            .grid, .axis, .leader { stroke-width: 1; }
            \(rules(surface: "#ffffff", ink: "#1f2328", muted: "#59636e", grid: "#e3e7eb", axis: "#818b98", light))
            @media (prefers-color-scheme: dark) {
            \(rules(surface: "#0d1117", ink: "#e6edf3", muted: "#9da7b1", grid: "#262c34", axis: "#6e7681", dark))
            }
            """
    }()

    private static func rules(
        surface: String, ink: String, muted: String, grid: String, axis: String, _ series: [String]
    ) -> String {
        let page = [
            ".surface { fill: \(surface); }", ".title, .label, .value, .strong { fill: \(ink); }",
            ".muted { fill: \(muted); }", ".grid { stroke: \(grid); }",
            ".axis, .front { stroke: \(axis); }", ".leader { stroke: \(axis); stroke-dasharray: 2 2; }",
        ]
        let colours = series.enumerated().map { ".s\($0) { fill: \($1); } .l\($0) { stroke: \($1); }" }
        return (page + colours).joined(separator: "\n")
    }

    /// Rough width of text in the chart's face, for laying out legends.
    static func width(of text: String, size: Double = 13) -> Double { Double(text.count) * size * 0.56 }

    static let lineHeight = 15.0

    /// A name in lines of at most `limit` characters, broken at spaces and behind punctuation, or anywhere where a
    /// piece has neither; such pieces are shorter, because solid text is wider. Nothing is left out.
    static func wrapped(_ text: String, to limit: Int) -> [String] {
        var lines: [String] = []
        var rest = text.trimmingSpaces
        while rest.count > limit {
            let window = Array(rest.prefix(limit + 1))
            let end = window.indices.last { place in
                place > limit / 3 && (window[place] == " " || "-_/,@+:.".contains(window[place - 1]))
            }
            let length = end ?? limit * 5 / 6
            lines.append(String(rest.prefix(length)).trimmingSpaces)
            rest = String(rest.dropFirst(length)).trimmingSpaces
        }
        return lines + (rest.isEmpty && !lines.isEmpty ? [] : [rest])
    }
}

extension String {
    fileprivate var trimmingSpaces: String {
        let start = drop { $0 == " " }
        return String(start.reversed().drop { $0 == " " }.reversed())
    }
}
