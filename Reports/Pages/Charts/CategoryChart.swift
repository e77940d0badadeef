/// A row for each category, with a point for each model. The axis covers only the values, so that 94 and 99 are far apart.
struct CategoryChart: Drawing {
    struct Row {
        var title: String
        /// One value for each series, or nil where it is missing.
        var values: [Double?]
        /// Set apart from the rows before it.
        var isTotal = false
    }

    var title: String
    var subtitle: ChartSubtitle
    var axisTitle: String
    var description: String
    /// The names of the models. A name is empty if the chart does not show that model.
    var series: [String]
    var rows: [Row]
    var variants: [String]?

    /// Points are shifted by this many pixels against each other, so that equal values stay visible.
    private static let shift = 4.0

    func draw(width: Double) -> Canvas {
        let limit = Int(min(168, 0.3 * width) / ChartStyle.width(of: "m"))
        let titles = rows.map { ChartStyle.wrapped($0.title, to: limit) }
        let left = 30 + (titles.joined().map { ChartStyle.width(of: $0) }.max() ?? 0)
        let right = width - 30
        let spread = Self.shift * Double(series.count - 1)
        let heights = titles.map { max(Double($0.count) * ChartStyle.lineHeight + 6, spread + 14) }

        let legend = Legend(series.count > 1 ? series : [], width: width)
        let top = legend.bottom + 6
        let bottom = heights.reduce(top, +)
        var canvas = Canvas(width: width, height: bottom + 50)
        legend.draw(on: &canvas)

        let values = rows.flatMap(\.values).compactMap(\.self)
        let scale = Scale(covering: values, includeZero: false, start: left + 8, end: right)
        for tick in scale.ticks {
            let x = scale.position(tick)
            canvas.line([(x, top), (x, bottom)], .grid)
            canvas.text(scale.label(tick), x: x, y: bottom + 16, anchor: .middle, style: .muted)
        }
        canvas.line([(left, bottom), (right, bottom)], .axis)
        canvas.text(axisTitle, x: (left + right) / 2, y: bottom + 36, anchor: .middle)

        var y = top
        for (index, row) in rows.enumerated() {
            let middle = y + heights[index] / 2
            let firstLine = middle + 4 - Double(titles[index].count - 1) * ChartStyle.lineHeight / 2
            canvas.line([(left, y), (right, y)], row.isTotal ? .axis : .grid)
            canvas.text(
                lines: titles[index], x: left - 6, y: firstLine, anchor: .end,
                style: row.isTotal ? .strong : .label)
            for case (let number, let value?) in row.values.enumerated() {
                let height = middle - spread / 2 + Self.shift * Double(number)
                canvas.marker(series: number, x: scale.position(value), y: height, radius: 4.2)
            }
            y += heights[index]
        }
        return canvas
    }
}
