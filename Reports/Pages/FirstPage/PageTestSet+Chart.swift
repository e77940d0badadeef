import Analysis
import Statistics

// The chart of the first page. It draws the paired differences behind the verdicts, so the two cannot disagree.
//
// It has a panel for each comparison, such as “Removing FrameInit”, and a row for each metric. If a numeric setting was swept,
// the chart is a curve over that setting instead.
extension PageTestSet {
    private static let mostPanels = 6
    private static let mostChartRows = 10
    private static let chartPath = "assets/first-page.svg"

    /// One comparison of a chart, with its title.
    private struct Panel {
        var title: String
        var contrast: VariantContrast
    }

    /// The labels at the end of a subtitle: the test set and the weights. A chart may be seen without its page.
    private var chartLabels: [String] {
        [name].compactMap(\.self) + ChartSet.labels(metrics.map(\.weights) + variants.map(\.namedWeights))
    }

    /// A curve over an ordered setting, the differences between the variants, or the drift of a single one.
    ///
    /// - Parameter findings: the effects in this test set, the largest first. They choose the metric and the factor.
    func chart(for findings: [Finding]) -> Chart? {
        guard competitorIDs.count > 1 else {
            return context.charts.drifts.first.map { drift in
                var chart = drift
                chart.path = Self.chartPath
                chart.description = "Drift over time"
                return chart
            }
        }
        // A curve would join values of different samples.
        let ordered = reference == .withinBlock ? [] : design.variedSettings.filter(\.isOrdered)
        if let factor = findings.compactMap(\.factor).first(where: ordered.contains) ?? ordered.first {
            let findingsOfFactor = findings.filter { $0.factor == factor }
            let leading = (findingsOfFactor + findings).compactMap(\.largestLead) + findings.flatMap(\.leads)
            let metric = (leading.map(\.metric) + metrics.usualFirst).first { !context.report.isNoise($0) }
            if let metric, let curve = FactorCurve(metric, over: factor, context.report, labels: chartLabels)
            {
                return Chart(curve, path: Self.chartPath)
            }
        }
        let leader = findings.first { $0.factor?.kind != .component }?.effects.first?.contrast.variants[0]
        return differencesChart(from: leader, isLimited: true).map { Chart($0, path: Self.chartPath) }
    }

    /// Returns the chart of paired differences, or nil if nothing was tested.
    ///
    /// - Parameters:
    ///   - leader: the variant that all are compared with if there is no baseline; nil for the highest-ranking one.
    ///   - isLimited: whether it keeps only the largest effects if there are many.
    func differencesChart(from leader: String?, isLimited: Bool) -> IntervalChart? {
        var title = "Main effect of each component"
        var allPanels: [Panel]
        if labels.isAblation, let effects = MainEffects(self) {
            allPanels = zip(effects.components, effects.contrasts).map(Panel.init)
        } else {
            let changes = chartedChanges(from: leader)
            allPanels = changes.map {
                Panel(title: self.title(of: $0, beside: changes), contrast: $0.contrast)
            }
            let baselines = changes.map(\.baseline).uniqued()
            title = baselines.count == 1 ? "Difference from \(name(of: baselines[0]))" : "Differences"
            if changes.allSatisfy({ $0.step?.component != nil }) {
                title =
                    reference == .previous
                    ? "Effect of removing one component after another" : "Effect of removing a component"
            }
        }

        let anyTested = metrics.filter { metric in
            allPanels.contains { test($0.contrast, metric)?.isTested == true }
        }
        // The right side means better, which more motion is not.
        let tested = anyTested.filter(\.measuresQuality).unlessEmpty ?? anyTested
        // Distribution metrics are tested on another scale, so they have no interval to draw.
        let withIntervals = tested.filter(context.videoMetrics.contains)
        let allRows = withIntervals.isEmpty ? tested : withIntervals
        guard !allRows.isEmpty else { return nil }

        let panels = allPanels.keepingLargest(isLimited ? Self.mostPanels : .max) { panel in
            allRows.map { prominence(of: panel.contrast, in: $0) }.max() ?? 0
        }
        let rows = allRows.keepingLargest(isLimited ? Self.mostChartRows : .max) { metric in
            panels.map { prominence(of: $0.contrast, in: metric) }.max() ?? 0
        }
        var omissions: [String] = []
        if panels.count < allPanels.count {
            omissions.append("\(panels.count) of \(allPanels.count) comparisons")
        }
        if rows.count < allRows.count { omissions.append("\(rows.count) of \(allRows.count) metrics") }
        if !omissions.isEmpty { title += " (largest: \(omissions.joined(separator: ", ")))" }

        let level = NumberFormat.short(100 - 100 * Comparison.level)
        let explanation =
            "per-video metrics; lines: simultaneous \(level) % intervals; shaded: the margin of equivalence"
        return IntervalChart(
            title: title,
            subtitle: ChartSubtitle(
                withIntervals.isEmpty ? "each row has its own scale" : explanation, labels: chartLabels),
            rows: rows.map { $0.measuresQuality ? $0.titleWithArrow : $0.title },
            panels: panels.map(\.title),
            points: rows.map { metric in
                panels.map { panel in test(panel.contrast, metric).map { point(of: $0, in: metric) } }
            },
            comparisons: panels.map(\.contrast))
    }

    /// The removal of each component, and every other variant against the baseline or the leader.
    private func chartedChanges(from leader: String?) -> [Change] {
        let removals = design.steps.filter { $0.component != nil }.map(Change.init).filter(shows)
        let others = competitorIDs.filter { id in !removals.contains { $0.variant == id } }
        var changes: [Change] = []
        if reference == .best {
            let ranked =
                [leader].compactMap(\.self) + context.representatives.map(\.id) + context.variantsByRank
            if let baseline = ranked.first(where: { hasVariant($0) && isTested($0, against: competitorIDs) })
            {
                changes = others.filter { $0 != baseline }.map { Change(from: baseline, to: $0, step: nil) }
            }
        } else if let metric = metrics.first {
            changes = others.compactMap { change(to: $0, in: metric) }
        }
        return (removals + changes).uniqued { Set([$0.baseline, $0.variant]) }
    }

    /// Orders differences by their size, but puts every significant one above all others.
    private func prominence(of contrast: VariantContrast, in metric: MetricInfo) -> Double {
        guard let test = test(contrast, metric), test.isTested else { return 0 }
        let size = metric.size(of: test)
        return size / (1 + size) + (test.verdict.isDifference ? 1 : 0)
    }

    private func point(of test: Assessment, in metric: MetricInfo) -> IntervalChart.Point {
        guard test.notTested == nil else {
            return IntervalChart.Point(metric: metric, value: 0, text: "not tested", verdict: nil)
        }
        var point = IntervalChart.Point(
            metric: metric, value: test.difference, text: NumberFormat.signed(test.difference, of: metric),
            verdict: test.verdict)
        if test.isTested, context.videoMetrics.contains(metric) {
            point.interval = test.intervalOfVerdict
            point.margin = test.margin
        }
        return point
    }
}

extension Array {
    /// At most so many elements, those of the largest size, in their order.
    func keepingLargest(_ limit: Int, by size: (Element) -> Double) -> [Element] {
        guard count > limit else { return self }
        let sizes = map(size)
        return indices.sorted { sizes[$0] > sizes[$1] }.prefix(limit).sorted().map { self[$0] }
    }
}
