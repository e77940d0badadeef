import Analysis
import Statistics

/// A finished SVG chart.
package struct Chart: Sendable, Equatable {
    /// The path of the SVG file, relative to the folder of the report.
    package var path: String
    package var svg: String
    /// Alternative text.
    package var description: String
    /// Printed below the picture; empty where the picture says it all.
    package var caption: String
    /// The drawing, from which other widths and formats are rendered.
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

/// The charts of the details.
struct ChartSet {
    /// The per-frame curves of a report without videos, which has no drift charts.
    private(set) var curves: [Chart] = []
    private(set) var drifts: [Chart] = []
    /// Each metric over the factors, then motion against consistency.
    private(set) var factors: [Chart] = []

    var inDetails: [Chart] { factors + drifts + curves }

    private let report: Report
    private var names = FileNames()

    init(_ report: Report) {
        self.report = report
        let metrics = report.content.metrics
        factors = metrics.filter { !report.isNoise($0) }.compactMap { overFactors($0) }
        factors += TradeOff.all(in: report).map { $0.chart(&names, report) }
        if report.content.timelines.isEmpty {
            curves = report.curves.grouped(by: \.id).map { overFrames($0) }
        }
        let measures = report.frameMeasures.filter { measure in
            metrics.contains { $0.id == measure.metric.id }
        }
        drifts = measures.compactMap { overTime($0) }
        // Every drift chart includes motion, so motion gets a separate chart only if there is no other.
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

    /// Returns a label such as `demo weights` if some of the weights say nothing about a published model.
    static func labels(_ weights: [Provenance?]) -> [String] {
        Provenance.warning(weights).map { [$0.words] } ?? []
    }

    /// - Parameter curves: curves with the same id, one for each variant.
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

extension ReportContext {
    /// The charts that only `--figure` draws: an overview of all differences, and each metric by category.
    var chartsOnRequest: [Chart] {
        var names = FileNames()
        var charts: [Chart] = []
        if let differences = PageTestSet(whole: self).differencesChart(from: nil, isLimited: false) {
            charts.append(Chart(differences, path: names.path("overview")))
        } else if let metric = videoMetrics.usualFirst.first {
            // Without a tested difference, there are only means to draw.
            charts.append(Chart(categoryChart(of: metric), path: names.path("overview")))
        }
        for metric in videoMetrics where content.testSet.categories.count > 1 {
            charts.append(Chart(categoryChart(of: metric), path: names.path("categories-" + metric.id)))
        }
        return charts
    }

    private func categoryChart(of metric: MetricInfo) -> CategoryChart {
        let scored = content.variants.filter { group($0, metric) != nil }
        let rows = (content.testSet.categories.map(\.name) + [nil]).map { category in
            CategoryChart.Row(
                title: category.map(report.selection.title) ?? "All videos",
                values: content.variants.map {
                    group($0, metric, category).map { $0.summary.mean * metric.scale }
                },
                isTotal: category == nil)
        }
        return CategoryChart(
            title: metric.title + " by category",
            subtitle: ChartSubtitle(
                "means over videos", labels: ChartSet.labels([metric.weights] + scored.map(\.namedWeights))),
            axisTitle: metric.titleWithUnit,
            description:
                "Points: \(metric.title) of \(Phrase.quoted(scored.map(\.title))), by category and over all videos.",
            series: content.variants.map { scored.contains($0) ? $0.title : "" }, rows: rows,
            variants: scored.map(\.id))
    }
}

/// Gives each chart a unique path in `assets/`.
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
