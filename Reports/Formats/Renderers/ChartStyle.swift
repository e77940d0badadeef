/// Colours and text sizes of all charts.
enum ChartStyle {
    /// Series colours that stay apart under the common kinds of colour blindness, each with at least 3:1 contrast
    /// to its page: after Okabe and Ito, darkened for white and lightened for black.
    static let light = [
        "#0072b2", "#d55e00", "#008f68", "#aa3c82", "#8a6d00", "#000000", "#767676", "#7b3fd4",
    ]
    static let dark = [
        "#56b4e9", "#ff9d45", "#2fc79a", "#e991c8", "#e8cf3e", "#ffffff", "#9a9a9a", "#b79cff",
    ]

    /// Rough width of text in the chart's face, for laying out legends.
    static func width(of text: String, size: Double = 13) -> Double { Double(text.count) * size * 0.56 }

    static let lineHeight = 15.0

    /// Wraps a name into lines of at most `limit` characters, at spaces and after punctuation. A piece without either is cut
    /// anywhere, into shorter lines, because solid text is wider. No character is omitted.
    static func wrapped(_ text: String, to limit: Int) -> [String] {
        var lines: [String] = []
        var rest = text.trimmingSpaces
        // A metric's arrow may exceed the limit, so that it never stands alone on a line.
        let arrow = text.hasSuffix(" ↑") || text.hasSuffix(" ↓") ? 2 : 0
        while rest.count - arrow > limit {
            let window = Array(rest.prefix(limit + 1))
            let end = window.indices.last { index in
                index > limit / 3 && (window[index] == " " || "-_/,@+:.".contains(window[index - 1]))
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
