import Analysis
import Statistics

/// A distance against 1/N, with the line that extrapolates it to infinitely many videos.
package struct ExtrapolationChart: Drawing {
    package struct Series: Sendable, Equatable {
        package var title: String
        /// Index of the variant, which decides colour and marker.
        package var index: Int
        /// The distance at several sizes; spreads are drawn as error bars.
        package var points: [Statistics.SetValue.Point]
        /// The line: distance = intercept + slope / N; nil where no line holds.
        package var intercept: Double?
        package var slope: Double?
        package var interceptError: Double?

        package init(
            title: String, index: Int, points: [Statistics.SetValue.Point], intercept: Double?,
            slope: Double?,
            interceptError: Double? = nil
        ) {
            (self.title, self.index, self.points) = (title, index, points)
            (self.intercept, self.slope, self.interceptError) = (intercept, slope, interceptError)
        }

        func value(at count: Double) -> Double? {
            guard let intercept, let slope else { return nil }
            return intercept + slope / count
        }
    }

    package var title: String
    var subtitle: ChartSubtitle
    package var axisTitle: String
    package var series: [Series]
    package var decimals: Int

    package init(
        title: String, subtitle: String, labels: [String] = [], axisTitle: String, series: [Series],
        decimals: Int = 2
    ) {
        self.title = title
        self.subtitle = ChartSubtitle(subtitle, labels: labels)
        self.axisTitle = axisTitle
        (self.series, self.decimals) = (series, decimals)
    }

    /// Where N is infinite; room for the half of a marker.
    private static let infinity = 84.0

    /// Alternative text.
    package var description: String {
        let sentences = series.map { series in
            let sorted = series.points.sorted { $0.count < $1.count }
            let ends = [sorted.first, sorted.last].compactMap(\.self)
                .map { "\(text($0.value)) at N = \($0.count)" }
            let values = ends + (limit(series).map { ["\($0) for N → ∞"] } ?? [])
            return "\(series.title): \(values.joined(separator: ", "))."
        }
        let marks = series.contains { $0.intercept != nil } ? "Points and fitted lines" : "Points"
        return "\(marks) over 1/N: \(axisTitle). " + sentences.joined(separator: " ")
    }

    private func text(_ value: Double) -> String { NumberFormat.fixed(value, decimals: decimals) }

    private func limit(_ series: Series) -> String? {
        guard let intercept = series.intercept else { return nil }
        return text(intercept) + (series.interceptError.map { " ± " + text($0) } ?? "")
    }

    package var svg: String { SVGRenderer.render(self) }

    func draw(width: Double) -> Canvas {
        let counts = Set(series.flatMap { $0.points.map(\.count) }).sorted(by: >)
        let smallest = Double(max(counts.last ?? 1, 1))
        func x(_ inverse: Double) -> Double {
            Self.infinity + inverse * smallest * (width - 42 - Self.infinity)
        }
        let names = (0...series.map(\.index).reduce(0, max)).map { index -> String in
            guard let one = series.first(where: { $0.index == index }) else { return "" }
            return one.title + (limit(one).map { ": \($0) at N → ∞" } ?? "")
        }
        var plot = LinePlot(width: width, [Legend(names, width: width)])
        let vertical = plot.drawVerticalAxis(
            axisTitle,
            covering: series.flatMap { series -> [Double] in
                func ends(_ value: Double, _ error: Double?) -> [Double] {
                    let error = error ?? 0
                    return [value - error, value + error]
                }
                let points = series.points.flatMap { ends($0.value, $0.spread) }
                guard let intercept = series.intercept, let last = series.value(at: smallest) else {
                    return points
                }
                return points + ends(intercept, series.interceptError) + [last]
            })
        plot.drawLeader(at: Self.infinity)
        plot.drawTick("∞", at: Self.infinity)
        var free = Self.infinity + 16
        for count in counts {
            let (offset, half) = (x(1 / Double(count)), ChartStyle.width(of: "\(count)") / 2)
            guard offset - half > free else { continue }
            plot.drawTick("\(count)", at: offset)
            free = offset + half + 6
        }
        plot.drawHorizontalTitle("Videos, N (spaced by 1/N)")
        for one in series {
            func drawBar(_ value: Double, _ spread: Double?, at x: Double) {
                guard let spread else { return }
                plot.canvas.line(
                    [value - spread, value + spread].map { (x, vertical.position($0)) }, .curve(one.index))
            }
            if let intercept = one.intercept, let last = one.value(at: smallest) {
                let start = (x: Self.infinity, y: vertical.position(intercept))
                let end = (x: x(1 / smallest), y: vertical.position(last))
                plot.canvas.line([start, end], .curve(one.index))
                drawBar(intercept, one.interceptError, at: start.x)
            }
            for point in one.points {
                let offset = x(1 / Double(point.count))
                drawBar(point.value, point.spread, at: offset)
                plot.canvas.marker(
                    series: one.index, x: offset, y: vertical.position(point.value), radius: 3.6)
            }
        }
        return plot.canvas
    }
}
