import Statistics

// MARK: - The chart

extension PageSuite {
    private static let mostPanels = 4
    private static let mostChartRows = 10
    static let chartPath = "assets/first-page.svg"

    /// Quality against cost, a curve over an ordered setting, the effects of the compared changes, the means of several models, or the drift of one.
    ///
    /// - Parameter findings: the ranked ones of this suite, which choose the metric and the factor.
    func chart(for findings: [Finding]) -> Chart? {
        let featured = (findings.compactMap(\.metric) + metrics).uniqued().filter {
            !context.report.isNoise($0)
        }
        let weights = ChartSet.label(metrics.map(\.weights) + systems.map(\.weights))
        let label = (name.map { " · " + $0 } ?? "") + weights
        // A curve or a front would join values of different samples.
        let hasBlocks = reference == .withinBlock
        let ordered = hasBlocks ? [] : design.variedSettings.filter(\.isOrdered)
        if let tradeOff = context.costTradeOff, tradeOff.hasEveryModel, !hasBlocks,
            findings.first?.kind == .saving || ordered.isEmpty && !labels.isAblation,
            let metric = featured.first(where: tradeOff.metrics.contains)
        {
            return tradeOff.chart(of: metric, path: Self.chartPath)
        }
        if let factor = findings.compactMap(\.factor).first(where: ordered.contains) ?? ordered.first,
            let metric = findings.first(where: { $0.factor == factor })?.metric ?? featured.first,
            let curve = FactorCurve(metric, over: factor, context.report, label: label)
        {
            return Chart(curve, path: Self.chartPath)
        }
        if variants.count == 1, let drift = context.charts.drifts.first {
            var chart = drift
            chart.path = Self.chartPath
            chart.description = "Drift over time"
            return chart
        }
        guard let chart = effectsChart(label) ?? meansChart(featured, label) else { return nil }
        return Chart(chart, path: Self.chartPath)
    }

    private func effectsChart(_ label: String) -> IntervalChart? {
        guard reference != .best, let first = metrics.first else { return nil }
        let all = changes(in: first)
        let planned = all.filter { $0.step != nil }
        let changes = selection(of: all, preferring: planned.isEmpty ? all : planned, room: Self.mostPanels)
        // The chart of the means has room for more models.
        guard changes.count <= Self.mostPanels else { return nil }
        let rows = metrics.filter { metric in changes.contains { test($0, metric)?.isTested == true } }
            .prefix(Self.mostChartRows)
        guard !rows.isEmpty else { return nil }
        let isRemoval = changes.allSatisfy { $0.step?.component != nil }
        let level = NumberFormat.short(100 - 100 * Comparison.level)
        let baselines = changes.map(\.baseline).uniqued()
        let differences = baselines.count == 1 ? "Difference from \(labels[baselines[0]])" : "Differences"
        return IntervalChart(
            title: isRemoval ? "Effect of removing each component" : differences,
            subtitle:
                "intervals that hold together at \(level) %; shaded: the margin; each row has its own scale"
                + label,
            rows: rows.map { $0.measuresQuality ? $0.titleWithArrow : $0.title + " (→ higher)" },
            panels: changes.map { title(of: $0, beside: changes) },
            points: rows.map { metric in changes.map { test($0, metric).map { point(of: $0, in: metric) } } },
            showsDifferences: true)
    }

    private func point(of test: Assessment, in metric: MetricInfo) -> IntervalChart.Point {
        var point = IntervalChart.Point(
            metric: metric, value: test.difference, text: NumberFormat.signed(test.difference, of: metric),
            verdict: test.verdict)
        // A distribution metric is tested on another scale, so its own interval could contradict its mark.
        if test.isTested, context.videoMetrics.contains(metric) {
            point.interval = test.intervalOfVerdict
            point.margin = test.margin
        }
        return point
    }

    private func meansChart(_ featured: [MetricInfo], _ label: String) -> IntervalChart? {
        let panels = metrics.filter(featured.prefix(Self.mostPanels).contains)
        guard !panels.isEmpty else { return nil }
        return IntervalChart(
            title: "Means", subtitle: "with \(context.report.confidence) confidence intervals" + label,
            rows: systems.map { labels[$0.id] }, panels: panels.map(\.titleWithArrow),
            points: systems.map { system in
                panels.map { metric in
                    context.group(system, metric).map {
                        IntervalChart.Point(
                            metric: metric, value: $0.summary.mean, interval: $0.interval,
                            text: value(system.id, metric))
                    }
                }
            }, showsDifferences: false)
    }
}

extension Assessment {
    /// The corrected interval, which contains zero unless the difference is significant.
    ///
    /// The permutation test decides that. The interval only approximates the test, so near zero its end follows the test.
    package var intervalOfVerdict: Interval? {
        guard let interval = correctedInterval else { return nil }
        var lower = interval.lower
        var upper = interval.upper
        if verdict == .notEnoughData {
            lower = min(lower, 0)
            upper = max(upper, 0)
        } else if verdict.isDifference, difference > 0 {
            lower = max(lower, 0)
        } else if verdict.isDifference {
            upper = min(upper, 0)
        }
        return Interval(lower: lower, upper: upper, level: interval.level)
    }
}

// MARK: - The videos

/// The videos that the first page plays side by side.
package struct SideBySide: Sendable, Equatable {
    package struct Row: Sendable, Equatable {
        /// Empty if the columns name the samples.
        package var title: String
        /// One for each column; nil where there is none.
        package var videos: [ReportContent.VideoKey?]
    }

    package var columns: [String]
    package var rows: [Row]
    /// Such as `demo weights`, since the picture may be seen without the page.
    package var remark: String
    var caption: String

    /// Whether each column has a sample of its own. Otherwise each row has.
    package var hasSamplesInColumns: Bool { rows.allSatisfy(\.title.isEmpty) }

    /// The start of the file's name in `assets`. The rest follows from the videos.
    package static let filePrefix = "side-by-side-"
}

extension PageSuite {
    private static let mostVideos = 6

    /// A typical sample and the one with the largest change; nil without videos.
    ///
    /// - Parameter leading: the values that order the samples.
    func sideBySide(by leading: CategoryResults.Column?) -> SideBySide? {
        let videos = Dictionary(grouping: content.timelines.map(\.video), by: \.system)
            .mapValues { Dictionary($0.map { ($0.sample, $0) }, uniquingKeysWith: min) }
        let available = systems.filter { system in
            videos[system.id] != nil
                && (!system.competes || haveSameBlock(system.id, leading?.system ?? system.id))
        }
        let compared: [String?] = [content.baseline(), leading?.change?.baseline, leading?.system]
        var wanted: [String] = compared.compactMap(\.self)
        wanted += available.filter { $0.isReal == true }.map(\.id)
        if let last = context.lastCheckpoint { wanted.append(last) }
        if let leading { wanted += changes(in: leading.metric).map(\.variant) }
        wanted += available.map(\.id)
        let columns = available.map(\.id).filter(
            wanted.uniqued().filter { videos[$0] != nil }.prefix(Self.mostVideos).contains)
        guard let first = columns.first else { return nil }
        let isGain = leading?.isGain ?? false
        let sign = (leading?.metric.sign ?? 1) * (isGain ? -1 : 1)
        let ordered =
            leading?.samples.sorted { sign * $0.value < sign * $1.value }.map(\.name) ?? videos[first]?.keys
            .sorted() ?? []
        let complete = ordered.filter { sample in columns.allSatisfy { videos[$0]?[sample] != nil } }
        let samples = complete.isEmpty ? ordered : complete
        guard !samples.isEmpty else { return nil }
        let remark = Provenance.warning(systems.map(\.weights))?.words ?? ""
        guard columns.count > 1 else {
            return singleModel(videos[first] ?? [:], samples: samples, by: leading?.metric, remark: remark)
        }
        var extreme = isGain ? "largest gain" : "largest loss"
        if leading?.metric.measuresQuality == false { extreme = isGain ? "largest rise" : "largest fall" }
        if leading?.change == nil { extreme = leading?.metric.measuresQuality == false ? "lowest" : "worst" }
        let chosen = [samples[samples.count / 2], samples[0]].uniqued()
        let rows = zip(chosen, ["typical", extreme]).map { sample, role in
            SideBySide.Row(
                title: Phrase.abridged(sample, to: 60) + (leading == nil ? "" : " (\(role))"),
                videos: columns.map { videos[$0]?[sample] })
        }
        let caption = leading.map { leading -> String in
            guard chosen.count > 1 else { return "One sample." }
            let metric = name(leading.metric)
            guard let change = largestChange(in: leading, startsSentence: false) else {
                return "A typical sample, and the one that is \(extreme) in \(metric)."
            }
            return "A typical sample, and the one on which \(change) in \(metric)."
        }
        return SideBySide(
            columns: columns.map { labels[$0] }, rows: rows, remark: remark,
            caption: caption ?? "\(CountText.text(rows.count, "sample")) of every \(context.noun).")
    }

    /// Videos with events, then others from the worst to the best.
    private func singleModel(
        _ videos: [String: ReportContent.VideoKey], samples: [String], by metric: MetricInfo?, remark: String
    ) -> SideBySide {
        struct Tile {
            var video: ReportContent.VideoKey
            var role: String?
        }
        let system = videos.values.first?.system
        let faulty = content.timelines.filter { $0.video.system == system && $0.events?.isEmpty == false }
            .sorted { $0.video < $1.video }.map { Tile(video: $0.video, role: $0.events?.first?.kind.title) }
        let ranked = zip([0, samples.count / 2, samples.count - 1], ["worst", "typical", "best"]).compactMap {
            index, role in
            videos[samples[index]].map { Tile(video: $0, role: metric == nil ? nil : role) }
        }
        let tiles = (faulty.prefix(Self.mostVideos - 1) + ranked).uniqued(by: \.video).prefix(Self.mostVideos)
        let order =
            metric.map { "\(faulty.isEmpty ? "They" : "The others") are chosen by \(name($0))." } ?? ""
        return SideBySide(
            columns: tiles.map {
                Phrase.abridged($0.video.sample, to: 24) + ($0.role.map { " (\($0))" } ?? "")
            },
            rows: [SideBySide.Row(title: "", videos: tiles.map(\.video))], remark: remark,
            caption: ((faulty.isEmpty ? "" : "Videos that look faulty come first. ") + order))
    }
}
