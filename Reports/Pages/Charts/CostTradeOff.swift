import Analysis
import Statistics

/// Quality against the cost of a video, for variants that differ in cost.
struct CostTradeOff {
    struct Entry {
        var variant: Variant
        /// Per video.
        var cost: Double
    }

    /// Operations are the same on every machine, but only the bundled generators count them.
    private enum Measure {
        case operations, seconds

        /// Smaller differences are not worth a trade, or are noise of the clock.
        func isCheaper(_ cost: Double, than other: Double) -> Bool {
            self == .operations ? 1.25 * cost <= other : 1.5 * cost <= other && cost + 0.1 <= other
        }
    }

    /// By rising cost.
    private let entries: [Entry]
    private let measure: Measure
    private let report: Report
    /// The stated one, or else the ablated model among rivals, or else the most expensive.
    let baseline: Entry
    /// Those with a better direction.
    let metrics: [MetricInfo]
    /// The cheapest variant that would pass as a replacement for the baseline; nil if no cheaper one would.
    private(set) var cheapest: Entry?

    private static let mostCharts = 4
    private static let mostDescribed = 12
    /// With more points, names would stand beside the wrong ones. Only the baseline and the cheapest are named then.
    private static let mostNames = 5

    /// nil unless some variant costs clearly less than the baseline.
    init?(_ report: Report, metrics: [MetricInfo]) {
        let variants = report.content.variants.filter(\.competes)
        let byVariant = Dictionary(report.content.costs.map { ($0.variantID, $0) }) { first, _ in first }
        let costs = variants.compactMap { byVariant[$0.id] }
        let measure: Measure = costs.allSatisfy { $0.operationsPerVideo != nil } ? .operations : .seconds
        let found = variants.compactMap { variant in
            let cost = byVariant[variant.id]
            let value =
                measure == .operations ? cost?.operationsPerVideo.map { $0 / 1e12 } : cost?.secondsPerVideo
            return value.map { Entry(variant: variant, cost: $0) }
        }
        let full = report.design.fullModelAmongRivals?.id
        let id = report.content.baseline(preferring: full ?? found.max { $0.cost < $1.cost }?.variant.id)
        guard let baseline = found.first(where: { $0.variant.id == id }) else { return nil }
        // An ablation is compared with its own model, not with a rival.
        let compared = found.filter {
            id == full || $0.variant.id == id || !report.design.isAblationAmongRivals($0.variant.id)
        }
        entries = compared.sorted { $0.cost < $1.cost }
        self.measure = measure
        self.report = report
        self.baseline = baseline
        self.metrics = metrics.filter { $0.direction != .neither }
        guard entries.contains(where: isClearlyCheaper), !self.metrics.isEmpty else { return nil }
        let parts = ContentByVariant(report.content)
        cheapest = entries.first { $0.cost < baseline.cost && canReplaceBaseline($0.variant, parts) }
    }

    /// False if a model has no cost, as finished videos have none.
    var hasEveryModel: Bool {
        let models = Set(entries.map { report.design.variant($0.variant.id)?.model })
        return report.design.variants.allSatisfy { models.contains($0.model) }
    }

    func isClearlyCheaper(_ entry: Entry) -> Bool { measure.isCheaper(entry.cost, than: baseline.cost) }

    /// That the cheapest variant is no worse, in each metric.
    var claims: [Claim] { cheapest.map { claims(about: $0.variant) } ?? [] }

    /// The intervals hold for all candidates together.
    private func claims(about variant: Variant) -> [Claim] {
        let pair = VariantContrast(variant.id, against: baseline.variant.id)
        return metrics.compactMap { metric in
            guard let test = report.test(pair, metric), test.excludesChange(withSign: -metric.sign) else {
                return nil
            }
            return Claim(.noWorse, pair, in: metric, tests: [test])
        }
    }

    /// The regression gate also knows that a black or frozen model is no replacement, whatever it scores.
    private func canReplaceBaseline(_ variant: Variant, _ parts: ContentByVariant) -> Bool {
        guard claims(about: variant).count == metrics.count else { return false }
        let part = report.narrowed(to: parts.content(of: [baseline.variant, variant]))
        let pair = RunComparison.Pair(variantID: variant.title, baseline: baseline.variant.title)
        // Models with another protocol cannot be compared, and so are not shown to be as good.
        guard
            let comparison = try? RunComparison(
                part, with: part, pairs: [pair], shared: report)
        else { return false }
        return RegressionGate(comparison, metrics: metrics.map(\.id)).outcome == .passed
    }

    var unit: String { measure == .operations ? "TFLOP" : "seconds" }

    /// The result with its numbers, without a full stop.
    func summary(name: (Variant) -> String) -> String {
        func text(_ entry: Entry) -> String {
            "\(name(entry.variant)) (\(NumberFormat.significant(entry.cost)) \(unit)"
        }
        let reference = text(baseline) + " per video)"
        guard let cheapest else {
            let role = baseline.cost != entries.last?.cost ? "" : "the most expensive, "
            return "no cheaper variant is shown to be as good in every metric as \(role)\(reference)"
        }
        return "\(text(cheapest))) is the cheapest variant shown to be no worse than \(reference)"
    }

    func charts(_ files: inout FileNames) -> [Chart] {
        metrics.filter { !report.isNoise($0) }.prefix(Self.mostCharts).map {
            chart(of: $0, path: files.path("cost-" + $0.id))
        }
    }

    func chart(of metric: MetricInfo, path: String) -> Chart {
        let labels = VariantLabels(report.content.variants, report.design)
        let roles = ["baseline", "others"] + (cheapest == nil ? [] : ["cheapest that is no worse"])
        let points = entries.map { entry in
            let mean = report.aggregates.group(variantID: entry.variant.id, metric: metric.id)?.summary.mean
            let role = entry.variant == baseline.variant ? 0 : entry.variant == cheapest?.variant ? 2 : 1
            return ScatterChart.Point(
                name: labels[entry.variant.id], colour: role, shape: 0, x: entry.cost,
                y: (mean ?? .nan) * metric.scale)
        }
        let front = ParetoFront.order(points.map { (x: -$0.x, y: metric.sign * $0.y) })
        let weights = ChartSet.labels([metric.weights] + entries.map(\.variant.namedWeights))
        let description =
            "Points: \(unit) per video, \(metric.title). "
            + points.map {
                "\($0.name): \(NumberFormat.significant($0.x)), \(NumberFormat.cell($0.y / metric.scale, of: metric))."
            }
            .prefix(Self.mostDescribed).joined(separator: " ")
        var chart = ScatterChart(
            title: "\(metric.title) against cost",
            subtitle: ChartSubtitle("line: the best value at each cost", labels: weights),
            horizontalTitle: "\(unit.withCapital) per video",
            verticalTitle: metric.titleWithUnit,
            description: description, points: points, front: front, colours: roles, shapes: [],
            variants: entries.map(\.variant.id))
        chart.named = points.indices.filter {
            points[$0].y.isFinite && (points.count <= Self.mostNames || points[$0].colour != 1)
        }
        return Chart(chart, path: path)
    }
}

/// The gate searches all that it is given. Asked about each of many variants, it gets only the two that it compares.
private struct ContentByVariant {
    @Boxed private var whole: ReportContent
    private let scores: [String: [ReportContent.Score]]
    private let timelines: [String: [ReportContent.Timeline]]
    private let setValues: [String: [ReportContent.SetValue]]

    init(_ content: ReportContent) {
        scores = Dictionary(grouping: content.scores, by: \.video.variantID)
        timelines = Dictionary(grouping: content.timelines, by: \.video.variantID)
        setValues = Dictionary(grouping: content.setValues, by: \.variantID)
        whole = content
    }

    func content(of variants: [Variant]) -> ReportContent {
        var part = whole
        // Without stored sequences, a sequential test needs the positions of its variants among all.
        if part.stopping == nil || !part.sequences.isEmpty { part.variants = variants }
        part.scores = variants.flatMap { scores[$0.id] ?? [] }
        part.timelines = variants.flatMap { timelines[$0.id] ?? [] }
        part.setValues = variants.flatMap { setValues[$0.id] ?? [] }
        return part
    }
}

extension ReportContent.Cost {
    /// Of all stages; nil for a model that does not count them.
    var operationsPerVideo: Double? {
        let counts = stages.compactMap(\.operations)
        return counts.isEmpty ? nil : counts.reduce(0, +)
    }
}
