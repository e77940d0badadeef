import Analysis
import Statistics

// Charts of one metric over the settings that an experiment varies. A factor is such a setting, for example `steps`, and a level
// is one of its values, for example 25. A variant is a model with one level of each factor.

/// The variants that differ only in the factors of a chart's axes. In a chart over `steps`, those with `cfg` 5 are one slice, and
/// those with `cfg` 7.5 another.
private struct Slice {
    /// The levels of the other factors, in words; empty if there are none.
    var title: String
    var variants: [Design.DesignedVariant]

    static func all(along axes: [Factor], in design: Design) -> [Slice] {
        let others = design.factors.filter { !axes.contains($0) && $0.levels.count > 1 }
        let variants = design.variants.filter { variant in axes.allSatisfy { variant.levels[$0.name] != nil }
        }
        let slices = variants.grouped { variant in others.map { design.level(of: variant.id, in: $0) } }
        return slices.map {
            Slice(
                title: slices.count > 1 ? title(of: $0[0], others, titles: design.titles) : "", variants: $0)
        }
    }

    private static func title(
        of variant: Design.DesignedVariant, _ factors: [Factor], titles: [String: String]
    )
        -> String
    {
        var parts: [String] = []
        for factor in factors where factor.kind != .component {
            if factor.kind == .model {
                parts.append(variant.model)
            } else if let level = variant.levels[factor.name] {
                parts.append("\(titles[factor.name] ?? factor.name) \(level)")
            }
        }
        let components = factors.components
        if !components.isEmpty {
            let absent = components.filter(variant.lacks).map { titles[$0] ?? $0 }
            parts.append(absent.isEmpty ? "full model" : "w/o " + absent.joined(separator: ", "))
        }
        return parts.joined(separator: ", ")
    }
}

extension Factor {
    /// The position of each level. The step of a final checkpoint is not recorded, so it is drawn one average interval after
    /// the others.
    fileprivate var positionsOnAxis: [Double] {
        let numbers = levels.compactMap(\.number)
        let last = numbers.last ?? 0
        let interval = numbers.count > 1 ? (last - numbers[0]) / Double(numbers.count - 1) : 1
        return levels.map { $0.number ?? last + interval }
    }
}

/// One metric over the levels of an ordered factor: a line for each combination of the others. A model without the factor is a
/// horizontal line.
///
/// The bars are the intervals of the paired differences from the baseline, or else from the best variant. That variant is the
/// *reference*, and its value is drawn as a line across. A bar misses that line exactly if the difference is significant.
struct FactorCurve: Drawing {
    private struct Point {
        var variant: String
        var level: String
        var position: Double
        var tick: String
        var value: Double
        var interval: ClosedRange<Double>?
    }

    private struct Line {
        var title: String
        var points: [Point]
    }

    /// A variant in which the factor is fixed, or does not apply.
    private struct Constant {
        var variant: String
        var title: String
        var value: Double
    }

    private let metric: MetricInfo
    private let factor: Factor
    private let factorTitle: String
    let subtitle: ChartSubtitle
    private let lines: [Line]
    private let constants: [Constant]
    /// The value of the variant that the bars refer to; nil without bars.
    private let referenceValue: Double?
    /// The margin of equivalence around that value, in the units of the chart.
    private let margin: Double

    private static let marginColour = IntervalChart.Style(.equivalent).colour

    /// Returns nil if no line has two points.
    ///
    /// - Parameter labels: say which weights were used.
    init?(_ metric: MetricInfo, over factor: Factor, _ report: Report, labels: [String]) {
        self.metric = metric
        self.factor = factor
        factorTitle =
            report.design.titles[factor.name]
            ?? (factor.name == VariantSetting.weights ? "step" : factor.name)
        let positions = factor.positionsOnAxis
        let reference = Self.reference(in: metric, report)
        let hasVideoScores = !report.content.setValues.contains { $0.metric == metric.id }
        /// The interval of the difference from the reference, shifted by the reference's mean so that it fits the chart's axis.
        func pairedInterval(of variant: String) -> ClosedRange<Double>? {
            guard hasVideoScores, let reference, reference.variantID != variant,
                let test = report.test(VariantContrast(variant, against: reference.variantID), metric),
                test.isTested,
                let interval = test.intervalOfVerdict
            else { return nil }
            let mean = reference.summary.mean
            return (mean + interval.lower) * metric.scale...(mean + interval.upper) * metric.scale
        }
        let slices = Slice.all(along: [factor], in: report.design)
        let allLines = slices.map { slice in
            let ids = Dictionary(slice.variants.map { ($0.levels[factor.name], $0.id) }) { first, _ in first }
            let points = zip(factor.levels, positions).compactMap { level, position -> Point? in
                guard let id = ids[level.name],
                    let group = report.aggregates.group(variantID: id, metric: metric.id)
                else { return nil }
                return Point(
                    variant: id, level: level.name, position: position,
                    tick: level.number.map(NumberFormat.short) ?? "final",
                    value: group.summary.mean * metric.scale,
                    interval: pairedInterval(of: id))
            }
            return Line(title: slices.count > 1 ? slice.title : slice.variants[0].model, points: points)
        }.filter { !$0.points.isEmpty }
        guard allLines.contains(where: { $0.points.count > 1 }) else { return nil }
        let allConstants = report.design.variants.filter { $0.levels[factor.name] == nil }.compactMap {
            variant in
            let name = report.design.titles[factor.name] ?? factor.name
            let fixed = variant.fixed[factor.name].map { " (\(name) \($0))" } ?? ""
            return report.aggregates.group(variantID: variant.id, metric: metric.id).map {
                Constant(
                    variant: variant.id, title: report.content.title(of: variant.id) + fixed,
                    value: $0.summary.mean * metric.scale)
            }
        }

        // Each line and constant needs a colour, and up to half of the colours are reserved for constants. Of too many lines, the
        // one with the reference is kept, and then those whose values vary most.
        let colours = ChartStyle.light.count
        let reservedColours = min(allConstants.count, colours / 2)
        lines = allLines.keepingLargest(colours - reservedColours) { line in
            let values = line.points.map(\.value)
            let hasReference = line.points.contains { $0.variant == reference?.variantID }
            return hasReference ? .infinity : (values.max() ?? 0) - (values.min() ?? 0)
        }
        constants = Array(allConstants.prefix(colours - lines.count))

        let tests = lines.flatMap(\.points).compactMap { point in
            reference.flatMap { report.test(VariantContrast(point.variant, against: $0.variantID), metric) }
        }
        margin = (tests.filter(\.isTested).map(\.margin).max() ?? 0) * metric.scale

        var parts = ["means over videos"]
        if let reference, lines.flatMap(\.points).contains(where: { $0.interval != nil }) {
            referenceValue = reference.summary.mean * metric.scale
            parts = [
                "bars: paired \(report.confidence) intervals against "
                    + Self.name(of: reference.variantID, in: report), "shaded: equivalent to it",
            ]
        } else {
            referenceValue = nil
        }
        if !constants.isEmpty { parts.append("dashed: not varied") }
        let shown = lines.count + constants.count
        let total = allLines.count + allConstants.count
        if shown < total { parts.append("the \(shown) steepest of \(total) lines") }
        subtitle = ChartSubtitle(parts.joined(separator: "; "), labels: labels)
    }

    /// The mean of the baseline that the user has named, or else the best or highest mean.
    private static func reference(in metric: MetricInfo, _ report: Report) -> Aggregate? {
        let means = report.design.variants.compactMap {
            report.aggregates.group(variantID: $0.id, metric: metric.id)
        }
        return means.first { $0.variantID == report.content.statedBaseline }
            ?? means.max { metric.sign * $0.summary.mean < metric.sign * $1.summary.mean }
    }

    private static func name(of variant: String, in report: Report) -> String {
        VariantLabels(report.content.variants, report.design).shortName(of: variant, in: report)
    }

    var variants: [String]? { lines.flatMap(\.points).map(\.variant) + constants.map(\.variant) }

    private var hasLegend: Bool { lines.count + constants.count > 1 }

    var title: String { "\(metric.title) by \(factorTitle)" }

    var description: String {
        let texts = lines.map { line in
            let values = line.points.map {
                "\(NumberFormat.fixed($0.value, decimals: metric.decimals)) at \($0.level)"
            }
            return (hasLegend ? "\(line.title): " : "") + SettingsSummary.list(values)
        }
        let others = constants.map {
            "\($0.title): \(NumberFormat.fixed($0.value, decimals: metric.decimals))"
        }
        return "\(title): \((texts + others).joined(separator: "; "))."
    }

    func draw(width: Double) -> Canvas {
        let legend = Legend(lines.map(\.title) + constants.map(\.title), width: width)
        var plot = LinePlot(width: width, hasLegend ? [legend] : [])
        let left = plot.left
        let right = plot.right
        let points = lines.flatMap(\.points)
        let ends = points.compactMap(\.interval).flatMap { [$0.lowerBound, $0.upperBound] }
        let vertical = plot.drawVerticalAxis(
            metric.titleWithUnit,
            covering: points.map(\.value) + ends + constants.map(\.value)
                + (referenceValue.map { [$0 - margin, $0 + margin] } ?? []))
        if let referenceValue {
            let top = vertical.position(referenceValue + margin)
            let bottom = vertical.position(referenceValue - margin)
            plot.canvas.rectangle(
                x: left, y: top, width: right - left, height: bottom - top, colour: Self.marginColour,
                opacity: 0.15)
            let y = vertical.position(referenceValue)
            plot.canvas.line([(left, y), (right, y)], .axis)
        }
        let first = points.map(\.position).min() ?? 0
        let span = (points.map(\.position).max() ?? 1) - first
        // The outermost points stay 30 pixels inside the plot.
        func x(_ point: Point) -> Double {
            left + 30 + (point.position - first) / max(span, .leastNonzeroMagnitude) * (right - left - 60)
        }
        // Every level gets a tick, but a label only if it keeps 6 pixels from the previous one.
        var labelEnd = -Double.infinity
        for point in points.uniqued(by: \.level).sorted(by: { $0.position < $1.position }) {
            let text = point.tick
            let half = ChartStyle.width(of: text) / 2
            let hasRoom = x(point) - half > labelEnd + 6
            plot.drawTick(hasRoom ? text : "", at: x(point))
            if hasRoom { labelEnd = x(point) + half }
        }
        plot.drawHorizontalTitle(factor.kind == .checkpoint ? factorTitle.withCapital : factorTitle)
        for (index, constant) in zip(lines.count..., constants) {
            let y = vertical.position(constant.value)
            plot.canvas.line([(left, y), (right, y)], .dashed(index))
            plot.canvas.marker(series: index, x: right, y: y, radius: 4)
        }
        for (index, line) in lines.enumerated() {
            // Lines are shifted a little, so that their intervals do not cover each other.
            let shift = 6 * (Double(index) - Double(lines.count - 1) / 2)
            plot.canvas.line(line.points.map { (x($0) + shift, vertical.position($0.value)) }, .curve(index))
            for point in line.points {
                let x = x(point) + shift
                if let interval = point.interval {
                    let ends = [interval.lowerBound, interval.upperBound].map(vertical.position)
                    plot.canvas.line(ends.map { (x, $0) }, .thin(index))
                    for y in ends { plot.canvas.line([(x - 3, y), (x + 3, y)], .thin(index)) }
                }
                plot.canvas.marker(series: index, x: x, y: vertical.position(point.value), radius: 4)
            }
        }
        return plot.canvas
    }
}

/// One metric over the levels of two factors. Any further factor is at its first level.
struct FactorHeatMap: Drawing {
    private let metric: MetricInfo
    private let rows: Factor
    private let columns: Factor
    private let names: FactorNames
    let subtitle: ChartSubtitle
    let variants: [String]?
    /// Unscaled means, by row and column.
    private let values: [[Double?]]

    /// The height above the cells, for the headings, in pixels.
    private static let top = 104.0

    /// Returns nil if fewer than two cells have a value.
    init?(_ metric: MetricInfo, rows: Factor, columns: Factor, _ report: Report, labels: [String]) {
        guard let slice = Slice.all(along: [rows, columns], in: report.design).first else { return nil }
        self.metric = metric
        self.rows = rows
        self.columns = columns
        variants = slice.variants.map(\.id).filter {
            report.aggregates.group(variantID: $0, metric: metric.id) != nil
        }
        names = FactorNames(report.content.variants, report.design)
        let ids = Dictionary(slice.variants.map { ([$0.levels[rows.name], $0.levels[columns.name]], $0.id) })
        { first, _ in first }
        values = rows.levels.map { row in
            columns.levels.map { column in
                ids[[row.name, column.name]].flatMap {
                    report.aggregates.group(variantID: $0, metric: metric.id)?.summary.mean
                }
            }
        }
        let shade = metric.measuresQuality ? "better" : "higher"
        subtitle = ChartSubtitle(
            "stronger colour is \(shade)" + (slice.title.isEmpty ? "" : "; \(slice.title)"), labels: labels)
        guard values.joined().count(where: { $0 != nil }) > 1 else { return nil }
    }

    var title: String {
        "\(metric.title) by \(names.title(of: rows)) and \(names.title(of: columns))" + metric.unitSuffix
    }

    var description: String { "Heat map: \(title)." }

    func draw(width canvasWidth: Double) -> Canvas {
        let rowTitles = [names.title(of: rows)] + rows.levels.map(\.name)
        let left = min(canvasWidth / 2, 36 + (rowTitles.map { ChartStyle.width(of: $0) }.max() ?? 0))
        let width = min(120, (canvasWidth - 10 - left) / Double(columns.levels.count))
        let height = rows.levels.count > 16 ? 16.0 : 34.0
        var canvas = Canvas(width: canvasWidth, height: Self.top + height * Double(rows.levels.count) + 14)
        canvas.text(names.title(of: rows), x: left - 10, y: Self.top - 8, anchor: .end, style: .strong)
        canvas.text(names.title(of: columns), x: left, y: Self.top - 28, style: .strong)
        let widest = columns.levels.map { ChartStyle.width(of: $0.name) + 6 }.max() ?? 0
        // If the labels are wider than the cells, only every second, third, … column gets one.
        let labelStep = max(1, Int((widest / width).rounded(.up)))
        for (index, level) in columns.levels.enumerated() where index.isMultiple(of: labelStep) {
            canvas.text(
                level.name, x: left + (Double(index) + 0.5) * width, y: Self.top - 8, anchor: .middle)
        }
        let presentValues = values.joined().compactMap(\.self)
        let lowest = presentValues.min() ?? 0
        let range = (presentValues.max() ?? 0) - lowest
        for (row, level) in rows.levels.enumerated() {
            let y = Self.top + Double(row) * height
            canvas.text(level.name, x: left - 10, y: y + height / 2 + 4, anchor: .end)
            for case (let column, let value?) in values[row].enumerated() {
                let x = left + Double(column) * width
                let fraction = range > 0 ? (value - lowest) / range : 0.5
                // The opacity goes from 0.06 for the worst value to 0.6 for the best, on which text is still readable.
                let opacity = 0.06 + 0.54 * (metric.direction == .lower ? 1 - fraction : fraction)
                canvas.rectangle(
                    x: x, y: y, width: max(width - 1, width / 2), height: height - 1,
                    colour: 0, opacity: opacity)
                let text = NumberFormat.cell(value, of: metric)
                guard ChartStyle.width(of: text, size: 11) < width - 2 else { continue }
                canvas.text(text, x: x + width / 2, y: y + height / 2 + 4, anchor: .middle, style: .value)
            }
        }
        return canvas
    }
}
