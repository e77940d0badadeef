/// A scatter plot of two quantities, with a line through the Pareto front. Colour and marker show the levels of two settings.
struct ScatterChart: Drawing {
    struct Point {
        var name: String
        /// The indices of the point's colour and marker.
        var colour: Int
        var shape: Int
        var x: Double
        var y: Double
    }

    var title: String
    var subtitle: ChartSubtitle
    var horizontalTitle: String
    var verticalTitle: String
    var description: String
    /// The points. Those with a coordinate that is not a number are not drawn.
    var points: [Point]
    /// The indices of the points on the Pareto front, in the order of the line.
    var front: [Int]
    var colours: [String]
    var shapes: [String]
    var variants: [String]?

    func draw(width: Double) -> Canvas {
        // If the markers have no meaning of their own, they repeat that of the colours.
        let colours = Legend(colours, shapes.isEmpty ? .series : .colour, width: width)
        var plot = LinePlot(
            width: width, [colours, Legend(shapes, .shape, below: colours.bottom, width: width)])
        let vertical = plot.drawVerticalAxis(verticalTitle, covering: points.map(\.y))
        let horizontal = Scale(
            covering: points.map(\.x), includeZero: false, start: plot.left + 14, end: plot.right - 14
        )
        for tick in horizontal.ticks {
            plot.drawTick(horizontal.label(tick), at: horizontal.position(tick))
        }
        plot.drawHorizontalTitle(horizontalTitle)
        let positions = points.map { (x: horizontal.position($0.x), y: vertical.position($0.y)) }
        if front.count > 1 { plot.canvas.line(front.map { positions[$0] }, .front) }
        for (point, position) in zip(points, positions) {
            if shapes.isEmpty {
                plot.canvas.marker(series: point.colour, x: position.x, y: position.y, radius: 5.5)
            } else {
                plot.canvas.marker(
                    shape: point.shape, colour: point.colour, x: position.x, y: position.y, radius: 5.5)
            }
        }
        drawNames(positions, on: &plot.canvas)
        return plot.canvas
    }

    /// Labels the points of the front. A label moves up or down where it would overlap another.
    private func drawNames(_ positions: [(x: Double, y: Double)], on canvas: inout Canvas) {
        var placedLabels: [(left: Double, right: Double, y: Double)] = []
        for index in front {
            let (x, y) = positions[index]
            let width = ChartStyle.width(of: points[index].name, size: 11) + 4
            let isNearRightEdge = x + 10 + width > canvas.width - 30
            let left = isNearRightEdge ? x - 10 - width : x + 10
            // The front falls towards the right, so a label to the right of its point is tried above it first. Near the right
            // edge the label stands to the left, and the heights are mirrored so that it is tried below first.
            let heights = [y - 9, y + 17, y - 23, y + 31, y - 37].map {
                isNearRightEdge ? 2 * y + 8 - $0 : $0
            }
            let freeHeight = heights.first { candidate in
                !placedLabels.contains {
                    $0.left < left + width && left < $0.right && abs($0.y - candidate) < 13
                }
            }
            let height = freeHeight ?? heights[0]
            placedLabels.append((left, left + width, height))
            canvas.text(
                points[index].name, x: isNearRightEdge ? x - 10 : x + 10, y: height,
                anchor: isNearRightEdge ? .end : .start,
                style: .value)
        }
    }
}
