import Analysis

/// A chart as a self-contained SVG file, for light and dark pages.
enum SVGRenderer {
    static func render(_ drawing: any Drawing, width: Double = Canvas.pageWidth, hasTitle: Bool = true)
        -> String
    {
        let canvas = drawing.draw(width: width)
        let top = hasTitle ? 0 : Canvas.titleHeight
        let width = Canvas.number(canvas.width)
        let height = Canvas.number(canvas.height - top)
        let head = """
            <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 \(Canvas.number(top)) \(width) \(height)" width="\(width)" \
            height="\(height)" role="img" aria-labelledby="title description">
            <title id="title">\(HTMLText.escaped(drawing.title))</title>
            <desc id="description">\(HTMLText.escaped(drawing.description))</desc>
            <style>
            \(css)
            </style>
            <rect class="surface" y="\(Canvas.number(top))" width="100%" height="100%" rx="8"/>
            """
        let titles = [
            text(drawing.title, (20, 30), .start, style: "title"),
            text(drawing.subtitle.line, (20, 50), .start, style: "muted"),
        ]
        let lines = [head] + (hasTitle ? titles : []) + canvas.elements.map(element) + ["</svg>"]
        return lines.joined(separator: "\n") + "\n"
    }

    private static func element(_ element: Canvas.Element) -> String {
        switch element {
        case .text(let content, let point, let anchor, let style):
            return text(content, point, anchor, style: style.rawValue)
        case .line(let points, let stroke):
            return "<polyline class=\"\(style(of: stroke))\" fill=\"none\" points=\"\(list(points))\"/>"
        case .area(let outline, let colour, let opacity):
            let shade = NumberFormat.fixed(opacity, decimals: 2)
            return "<polygon class=\"s\(index(colour))\" opacity=\"\(shade)\" points=\"\(list(outline))\"/>"
        case .marker(let marker):
            let style = style(of: marker)
            if let corners = marker.corners {
                return "<polygon class=\"\(style)\" points=\"\(list(corners))\"/>"
            }
            return "<circle class=\"\(style)\" cx=\"\(Canvas.number(marker.centre.x))\" "
                + "cy=\"\(Canvas.number(marker.centre.y))\" r=\"\(Canvas.number(marker.radius))\"/>"
        }
    }

    private static func text(_ content: String, _ point: Canvas.Point, _ anchor: Canvas.Anchor, style: String)
        -> String
    {
        "<text class=\"\(style)\" x=\"\(Canvas.number(point.x))\" y=\"\(Canvas.number(point.y))\" "
            + "text-anchor=\"\(anchor.rawValue)\">\(HTMLText.escaped(content))</text>"
    }

    private static func list(_ points: [Canvas.Point]) -> String {
        points.map { "\(Canvas.number($0.x)),\(Canvas.number($0.y))" }.joined(separator: " ")
    }

    private static func index(_ colour: Int) -> Int { colour % ChartStyle.light.count }

    private static func style(of stroke: Canvas.Stroke) -> String {
        switch stroke {
        case .grid: "grid"
        case .axis: "axis"
        case .leader: "leader"
        case .front: "line front"
        case .thin(let colour): "l\(index(colour))"
        case .curve(let colour): "line l\(index(colour))"
        case .dashed(let colour): "line d1 l\(index(colour))"
        }
    }

    private static func style(of marker: Canvas.Marker) -> String {
        guard let colour = marker.colour.map(index) else {
            return marker.isOpen ? "surface open front" : "muted"
        }
        return marker.isOpen ? "surface open l\(colour)" : "s\(colour)"
    }

    private static let css: String = {
        let family =
            "-apple-system, BlinkMacSystemFont, 'Segoe UI', 'DejaVu Sans', Helvetica, Arial, sans-serif"
        return """
            text { font-family: \(family); font-size: 13px; }
            .title { font-size: 16px; font-weight: 600; }
            .value { font-size: 11px; font-variant-numeric: tabular-nums; }
            .strong { font-weight: 600; }
            .line { fill: none; stroke-width: 2.25; stroke-linejoin: round; }
            .d1 { stroke-dasharray: 6 4; }
            .front, .open { stroke-width: 1.5; }
            .grid, .axis, .leader { stroke-width: 1; }
            \(rules(surface: "#ffffff", ink: "#1f2328", muted: "#59636e", grid: "#e3e7eb", axis: "#818b98", ChartStyle.light))
            @media (prefers-color-scheme: dark) {
            \(rules(surface: "#0d1117", ink: "#e6edf3", muted: "#9da7b1", grid: "#262c34", axis: "#6e7681", ChartStyle.dark))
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
}
