/// The names of the series in rows above a chart, wrapped where needed.
struct Legend {
    /// The kind of marker that stands before a name.
    enum Key { case series, colour, shape }

    private struct Entry {
        var index: Int
        var lines: [String]
        var x: Double
        var y: Double
    }

    private let key: Key
    private var entries: [Entry] = []
    private(set) var bottom: Double

    /// - Parameter titles: the names of all series, in the order of their colours. A name is empty if its series is not shown.
    init(_ titles: [String], _ key: Key = .series, below top: Double = Canvas.titleHeight, width: Double) {
        self.key = key
        let left = 20.0
        let right = width - 10
        let limit = max(8, Int((right - left - 48) / ChartStyle.width(of: "m")))
        var x = left
        var y = top + 14
        // A name that is wider than the chart fills rows of its own.
        var rowHeight = 0.0
        for (index, title) in titles.enumerated() where !title.isEmpty {
            let lines = ChartStyle.wrapped(title, to: limit)
            let width = 30 + (lines.map { ChartStyle.width(of: $0) }.max() ?? 0)
            if x > left, x + width > right || lines.count > 1 {
                x = left
                y += 17 + rowHeight
                rowHeight = 0
            }
            entries.append(Entry(index: index, lines: lines, x: x, y: y))
            rowHeight = max(rowHeight, Double(lines.count - 1) * ChartStyle.lineHeight)
            x += width
        }
        bottom = entries.isEmpty ? top : y + rowHeight + 6
    }

    func draw(on canvas: inout Canvas) {
        for entry in entries {
            let x = entry.x + 5.5
            let y = entry.y - 4.5
            switch key {
            case .series: canvas.marker(series: entry.index, x: x, y: y, radius: 5)
            case .colour: canvas.marker(shape: 1, colour: entry.index, x: x, y: y, radius: 6)
            case .shape: canvas.marker(shape: entry.index, colour: nil, x: x, y: y, radius: 5)
            }
            canvas.text(lines: entry.lines, x: entry.x + 16, y: entry.y)
        }
    }
}
