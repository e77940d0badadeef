import Analysis
import Statistics

/// A finished SVG chart.
package struct Chart: Sendable, Equatable {
    /// Relative to the folder of the report.
    package var path: String
    package var svg: String
    /// Alternative text.
    package var description: String
    /// Printed below the picture; empty where the picture says it all.
    package var caption: String
    /// For other widths and formats.
    let drawing: any Drawing

    init(_ drawing: any Drawing, path: String, caption: String = "") {
        self.path = path
        self.caption = caption
        self.drawing = drawing
        svg = SVGRenderer.render(drawing)
        description = drawing.description
    }

    package static func == (one: Chart, other: Chart) -> Bool {
        [one.path, one.svg, one.description, one.caption] == [
            other.path, other.svg, other.description, other.caption,
        ]
    }
}

struct ChartSet {
    private(set) var overview: Chart?
    /// By metric id.
    private(set) var categories: [String: Chart] = [:]
    /// Of a report without videos, which has no drift.
    private(set) var curves: [Chart] = []
    private(set) var drifts: [Chart] = []
    /// By metric id.
    private(set) var extrapolations: [String: Chart] = [:]
    /// Each metric over the factors, then motion against consistency.
    private(set) var factors: [Chart] = []
    private(set) var costs: [Chart] = []
    let tradeOffs: [TradeOff]

    /// In the order of the report.
    var all: [Chart] {
        [overview].compactMap(\.self) + factors + costs + metrics.compactMap { extrapolations[$0.id] }
            + drifts + curves
            + metrics.compactMap { categories[$0.id] }
    }

    private let report: Report
    private let metrics: [MetricInfo]
    private var names = FileNames()

    init(_ report: Report, costs: CostTradeOff?) {
        (self.report, metrics) = (report, report.content.metrics)
        tradeOffs = TradeOff.all(in: report)
        overview = OverviewChart(report).map {
            Chart($0, path: names.path("overview"))
        }
        factors = metrics.filter { !report.isNoise($0) }.compactMap { overFactors($0) }
        factors += tradeOffs.map { $0.chart(&names, report) }
        self.costs = costs?.charts(&names) ?? []
        for metric in metrics where !report.content.hasSmallSets(in: metric) {
            extrapolations[metric.id] = extrapolation(metric)
        }
        for metric in metrics where extrapolations[metric.id] == nil {
            categories[metric.id] = byCategory(metric)
        }
        if report.content.timelines.isEmpty {
            curves = report.curves.grouped(by: \.id).map { overFrames($0) }
        }
        let measures = report.frameMeasures.filter { measure in
            metrics.contains { $0.id == measure.metric.id }
        }
        drifts = measures.compactMap { overTime($0) }
        // Motion is beside every other measure.
        if drifts.isEmpty { drifts = [overTime(.motion)].compactMap(\.self) }
    }

    private mutating func overTime(_ measure: FrameMeasure) -> Chart? {
        guard report.drifts.contains(where: { $0.metric == measure.metric.id }) else { return nil }
        let labels = Self.labels([measure.metric.weights] + report.content.variants.map(\.namedWeights))
        let chart = DriftChart(measure, report, labels: labels)
        return Chart(chart, path: names.path("drift-" + measure.id))
    }

    /// A heat map if two settings vary, and a curve if one ordered setting does.
    private mutating func overFactors(_ metric: MetricInfo) -> Chart? {
        let varied = report.design.variedSettings
        let labels = Self.labels([metric.weights] + report.content.variants.map(\.namedWeights))
        if varied.count > 1,
            let map = FactorHeatMap(metric, rows: varied[0], columns: varied[1], report, labels: labels)
        {
            return Chart(map, path: names.path("heat-map-" + metric.id))
        }
        guard let factor = varied.first(where: \.isOrdered),
            let curve = FactorCurve(metric, over: factor, report, labels: labels)
        else { return nil }
        let prefix = factor.kind == .checkpoint ? "checkpoints" : "by-\(factor.name)"
        return Chart(curve, path: names.path("\(prefix)-\(metric.id)"))
    }

    /// Marks what was made with weights that say nothing about a published model.
    static func labels(_ weights: [Provenance?]) -> [String] {
        Provenance.warning(weights).map { [$0.words] } ?? []
    }

    /// The values of sets over 1/N, with the lines that end at infinitely many videos.
    private mutating func extrapolation(_ metric: MetricInfo) -> Chart? {
        let found = report.content.variants.enumerated().compactMap { index, variant in
            report.content.set(variant.id, metric.id).map { (index: index, variant: variant, value: $0) }
        }
        let series = found.compactMap { index, variant, value -> ExtrapolationChart.Series? in
            guard !value.points.isEmpty else { return nil }
            let scale = metric.scale
            return .init(
                title: variant.title, index: index,
                points: value.points.map {
                    .init(count: $0.count, value: $0.value * scale, spread: $0.spread.map { $0 * scale })
                }, intercept: value.limit.map { $0 * scale }, slope: value.slope.map { $0 * scale },
                interceptError: value.limitError.map { $0 * scale })
        }
        guard !series.isEmpty else { return nil }
        let labels = Self.labels([metric.weights] + found.map(\.variant.namedWeights))
        let hasLine = series.contains { $0.intercept != nil }
        let chart = ExtrapolationChart(
            title: "\(metric.title) and the number of videos",
            subtitle: "means over subsets" + (hasLine ? ", with a straight line over 1/N" : ""),
            labels: labels,
            axisTitle: metric.titleWithUnit, series: series, decimals: metric.decimals)
        return Chart(
            chart, path: names.path("extrapolation-" + metric.id),
            caption: "\(metric.title) of smaller sets"
                + (hasLine ? ", extrapolated to infinitely many videos." : "."))
    }

    private mutating func byCategory(_ metric: MetricInfo) -> Chart? {
        func mean(_ variant: Variant, _ category: String?) -> Double? {
            report.aggregates.group(variantID: variant.id, metric: metric.id, category: category)?.summary
                .mean
        }
        let content = report.content
        let isSet = content.setValues.contains { $0.metric == metric.id }
        let scored = content.variants.filter { mean($0, nil) != nil }
        guard !isSet, !scored.isEmpty, content.testSet.categories.count > 1 else { return nil }
        let rows = (content.testSet.categories.map(\.name) + [nil]).map { category in
            CategoryChart.Row(
                title: category.map(report.selection.title) ?? "All videos",
                values: content.variants.map { mean($0, category).map { $0 * metric.scale } },
                isTotal: category == nil)
        }
        let chart = CategoryChart(
            title: metric.title + " by category",
            subtitle: ChartSubtitle(
                "means over videos", labels: Self.labels([metric.weights] + scored.map(\.namedWeights))),
            axisTitle: metric.titleWithUnit,
            description:
                "Points: \(metric.title) of \(Phrase.quoted(scored.map(\.title))), by category and over all "
                + "videos. The numbers are in the table above.",
            series: content.variants.map { scored.contains($0) ? $0.title : "" }, rows: rows,
            variants: scored.map(\.id))
        return Chart(chart, path: names.path("categories-" + metric.id))
    }

    /// - Parameter curves: of one kind, a variant each.
    private mutating func overFrames(_ curves: [MeanCurve]) -> Chart {
        let content = report.content
        let first = curves[0]
        let variants = content.variants.filter { variant in curves.contains { $0.variantID == variant.id } }
        let used = content.curves.filter { $0.id == first.id }.map(\.weights)
        let chart = DriftChart(curves, content, labels: Self.labels(used + variants.map(\.namedWeights)))
        return Chart(
            chart, path: names.path("curve-" + first.id),
            caption: "\(first.title): means over \(DriftChart.videos(curves.flatMap(\.counts))) per model.")
    }
}

struct FileNames {
    private var taken: Set<String> = []

    mutating func path(_ id: String) -> String {
        let plain = Set("abcdefghijklmnopqrstuvwxyz0123456789-_")
        let name = String(id.lowercased().map { plain.contains($0) ? $0 : "-" })
        let candidates = [name] + (2...taken.count + 2).map { "\(name)-\($0)" }
        let free = candidates.first { !taken.contains($0) } ?? name
        taken.insert(free)
        return "assets/\(free).svg"
    }
}
