import Analysis

/// A chart as a TikZ picture. It is set in the fonts of the paper, at 7 and 8 points whatever its width.
enum TikZRenderer {
    /// A text of 8 points is then about as wide as the layouts expect of one of 13 pixels.
    private static let pointsPerPixel = 0.54
    /// The pixels to the left and right of a chart that a page needs and a paper does not.
    private static let leftMargin = 18.0
    private static let rightMargin = 8.0

    /// The width of the canvas that fills so many points.
    static func pixels(for width: PageWidth) -> Double {
        (width.points / pointsPerPixel + leftMargin + rightMargin).rounded()
    }

    /// Returns the height of a chart without its title, in points.
    static func height(of drawing: any Drawing, width: PageWidth) -> Double {
        (drawing.draw(width: pixels(for: width)).height - Canvas.titleHeight) * pointsPerPixel
    }

    static func render(_ drawing: any Drawing, width: PageWidth, forms: LaTeXForms) -> String {
        let canvas = drawing.draw(width: pixels(for: width))
        let right = canvas.width - rightMargin
        let colours = ChartStyle.light.enumerated().map { index, colour in
            "\\definecolor{series\(index)}{HTML}{\(colour.dropFirst().uppercased())}%"
        }
        // A column that is a little narrower shrinks the picture, but not its text.
        let unit = "min(\\linewidth,\(Canvas.number(width.points))pt)/\(Canvas.number(right - leftMargin))"
        let opening = [
            "\\pgfmathsetlengthmacro\\chartpixel{\(unit)}%",
            "\\begin{tikzpicture}[x=\\chartpixel, y=-\\chartpixel, line join=round, inner sep=0pt, outer sep=0pt,",
            "    font=\\fontsize{8}{9}\\selectfont]",
            "  \\useasboundingbox \(text((leftMargin, Canvas.titleHeight))) rectangle \(text((right, canvas.height - 8)));",
        ]
        let body = canvas.elements.map { "  \(element($0, forms));" }
        return (colours + opening + body + ["\\end{tikzpicture}"]).joined(separator: "\n")
    }

    private static func element(_ element: Canvas.Element, _ forms: LaTeXForms) -> String {
        switch element {
        case .text(let content, let point, let anchor, let style):
            let escaped = forms.form(of: content) ?? LaTeXText.escaped(LaTeXText.withMinus(content))
            return "\\node[\(options(anchor))\(options(style))] at \(text(point)) {\(escaped)}"
        case .line(let points, let stroke):
            return "\\draw[\(options(stroke))] \(path(points))"
        case .area(let outline, let colour, let opacity):
            return
                "\\fill[\(name(colour)), opacity=\(NumberFormat.fixed(opacity, decimals: 2))] \(path(outline)) -- cycle"
        case .marker(let marker):
            let colour = marker.colour.map(name) ?? "black!60"
            let command =
                marker.isOpen ? "\\draw[\(colour), fill=white, line width=0.7pt]" : "\\fill[\(colour)]"
            if let corners = marker.corners { return "\(command) \(path(corners)) -- cycle" }
            return "\(command) \(text(marker.centre)) circle (\(Canvas.number(marker.radius)))"
        }
    }

    private static func options(_ anchor: Canvas.Anchor) -> String {
        switch anchor {
        case .start: "anchor=base west"
        case .middle: "anchor=base"
        case .end: "anchor=base east"
        }
    }

    private static func options(_ style: Canvas.TextStyle) -> String {
        switch style {
        case .label: ""
        case .muted, .value: ", font=\\fontsize{7}{8}\\selectfont"
        case .strong: ", font=\\fontsize{8}{9}\\bfseries"
        }
    }

    private static func options(_ stroke: Canvas.Stroke) -> String {
        switch stroke {
        case .grid: "black!15, line width=0.3pt"
        case .axis: "black!60, line width=0.4pt"
        case .leader: "black!60, line width=0.4pt, densely dotted"
        case .front: "black!50, line width=0.7pt"
        case .thin(let colour): "\(name(colour)), line width=0.5pt"
        case .curve(let colour): "\(name(colour)), line width=0.9pt"
        case .dashed(let colour): "\(name(colour)), line width=0.9pt, dashed"
        }
    }

    private static func name(_ colour: Int) -> String { "series\(colour % ChartStyle.light.count)" }

    private static func text(_ point: Canvas.Point) -> String {
        "(\(Canvas.number(point.x)),\(Canvas.number(point.y)))"
    }

    private static func path(_ points: [Canvas.Point]) -> String {
        points.map(text).joined(separator: " -- ")
    }
}
