import Analysis
import Statistics

// MARK: - The chart

extension PageTestSet {
    private static let mostPanels = 4
    private static let mostChartRows = 10
    static let chartPath = "assets/first-page.svg"

    /// The end of a subtitle. A chart may be seen without its page.
    var chartLabels: [String] {
        [name].compactMap(\.self) + ChartSet.labels(metrics.map(\.weights) + variants.map(\.namedWeights))
    }

    /// Quality against cost, a curve over an ordered setting, the effects of the compared changes, the means of several models, or the drift of one.
    ///
    /// - Parameter findings: those of this test set, the largest effect first. They choose the metric and the factor.
    func chart(for findings: [Finding]) -> Chart? {
        let featured = (findings.compactMap(\.metric) + metrics.usualFirst).uniqued().filter {
            !context.report.isNoise($0)
        }
        // A curve or a front would join values of different samples.
        let hasBlocks = reference == .withinBlock
        let ordered = hasBlocks ? [] : design.variedSettings.filter(\.isOrdered)
        if let tradeOff = context.costTradeOff, tradeOff.hasEveryModel, !hasBlocks,
            design.fullModelAmongRivals == nil,
            findings.contains(where: { $0.kind == .saving }) || ordered.isEmpty && !labels.isAblation,
            let metric = featured.first(where: tradeOff.metrics.contains)
        {
            return tradeOff.chart(of: metric, path: Self.chartPath)
        }
        if let factor = findings.compactMap(\.factor).first(where: ordered.contains) ?? ordered.first,
            let metric = findings.first(where: { $0.factor == factor })?.metric ?? featured.first,
            let curve = FactorCurve(metric, over: factor, context.report, labels: chartLabels)
        {
            return Chart(curve, path: Self.chartPath)
        }
        if competitorIDs.count == 1, let drift = context.charts.drifts.first {
            var chart = drift
            chart.path = Self.chartPath
            chart.description = "Drift over time"
            return chart
        }
        guard let chart = effectsChart ?? meansChart(featured) else { return nil }
        return Chart(chart, path: Self.chartPath)
    }

    private var effectsChart: IntervalChart? {
        if labels.isAblation, let effects = MainEffects(self) {
            return chart(
                titled: "Main effect of each component", of: effects.contrasts, panels: effects.components)
        }
        guard reference != .best, let first = metrics.first else { return nil }
        let all = changes(in: first)
        let planned = all.filter { $0.step != nil }
        let changes = selection(of: all, preferring: planned.isEmpty ? all : planned)
        // The chart of the means has room for more models.
        guard changes.count <= roomForChanges else { return nil }
        let isRemoval = changes.allSatisfy { $0.step?.component != nil }
        let baselines = changes.map(\.baseline).uniqued()
        let differences = baselines.count == 1 ? "Difference from \(labels[baselines[0]])" : "Differences"
        let part = changes.count < all.uniqued().count ? " (\(changes.count) of \(all.uniqued().count))" : ""
        return chart(
            titled: (isRemoval ? "Effect of removing each component" : differences) + part,
            of: changes.map(\.contrast),
            panels: changes.map { title(of: $0, beside: changes) })
    }

    private func chart(titled title: String, of contrasts: [VariantContrast], panels: [String])
        -> IntervalChart?
    {
        let rows = metrics.filter { metric in contrasts.contains { test($0, metric)?.isTested == true } }
            .prefix(Self.mostChartRows)
        guard !rows.isEmpty else { return nil }
        let level = NumberFormat.short(100 - 100 * Comparison.level)
        return IntervalChart(
            title: title,
            subtitle: ChartSubtitle(
                "lines: simultaneous \(level) % intervals; shaded: too small to matter; each row has its own scale",
                labels: chartLabels),
            rows: rows.map { $0.measuresQuality ? $0.titleWithArrow : $0.title + " (right is higher)" },
            panels: panels,
            points: rows.map { metric in contrasts.map { test($0, metric).map { point(of: $0, in: metric) } }
            },
            contrasts: contrasts)
    }

    private func point(of test: Assessment, in metric: MetricInfo) -> IntervalChart.Point {
        guard test.notTested == nil else {
            return IntervalChart.Point(metric: metric, value: 0, text: "not tested", hasMarker: false)
        }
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

    private func meansChart(_ featured: [MetricInfo]) -> IntervalChart? {
        let panels = metrics.filter(featured.prefix(Self.mostPanels).contains)
        guard !panels.isEmpty else { return nil }
        return IntervalChart(
            title:
                "\(Phrase.list(panels.map(name), atMost: 2, of: "metric").withCapital) by \(context.rowNoun)",
            subtitle: ChartSubtitle(
                "means with \(context.report.confidence) confidence intervals", labels: chartLabels),
            rows: variants.map { labels[$0.id] }, panels: panels.map(\.titleWithArrow),
            points: variants.map { variant in
                panels.map { metric in
                    context.group(variant, metric).map {
                        IntervalChart.Point(
                            metric: metric, value: $0.summary.mean, interval: $0.interval,
                            text: value(variant.id, metric))
                    }
                }
            })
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

extension PageTestSet {
    private static let mostVideos = 6

    private static let mostVideoRows = 3
    /// More would leave no room for the names of their categories.
    private static let mostSampleColumns = 4

    /// Typical samples of different categories. An ablation, or a test set without categories, shows one typical sample and the
    /// one with the largest change. nil without videos.
    ///
    /// - Parameter leading: the values that order the samples.
    func sideBySide(by leading: CategoryResults.Column?) -> SideBySide? {
        var videos: [String: [String: ReportContent.VideoKey]] = [:]
        for ofSample in content.timelines.map(\.video).grouped(by: \.sample) {
            for case let video? in SampleChoice.videos(of: variants, among: ofSample) {
                videos[video.variantID, default: [:]][video.sample] = video
            }
        }
        let available = variants.filter { variant in
            videos[variant.id] != nil
                && (!variant.competes || haveSameBlock(variant.id, leading?.variantID ?? variant.id))
        }
        let compared: [String?] = [content.baseline(), leading?.change?.baseline, leading?.variantID]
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
        let remark = Provenance.warning(variants.map(\.namedWeights))?.words ?? ""
        // A zoom is what the model does, not an accident of one video.
        let faulty = content.timelines.filter { timeline in
            columns.contains(timeline.video.variantID) && timeline.events?.contains { !$0.isZoom } == true
        }
        let faultyNames = Set(faulty.map(\.video.sample))
        let sound =
            samples.allSatisfy(faultyNames.contains) ? samples : samples.filter { !faultyNames.contains($0) }
        let exclusion = sound.count < samples.count ? " Videos with events are left out." : ""
        let candidates = sound.compactMap { videos[first]?[$0] }
        let typical = medians(
            of: candidates, atMost: columns.count > 1 ? Self.mostVideoRows : Self.mostSampleColumns)

        if typical.count > 1, !labels.isAblation && leading?.showsLosses != true || columns.count == 1 {
            let total = content.testSet.categories.count
            let scope =
                typical.count < total
                ? "\(typical.count) of the \(total) categories" : "the \(total) categories"
            var caption = "One sample each from \(scope)."
            if let leading {
                let value = (leading.change == nil ? "" : "difference in ") + name(leading.metric)
                caption = "Typical samples from \(scope): each has the median \(value) of its category."
                let hasEvenCategory = candidates.grouped(by: \.category).contains {
                    $0.count.isMultiple(of: 2)
                }
                if hasEvenCategory, leading.change == nil {
                    caption += " Of two middle samples, the better one is shown."
                }
                caption += exclusion
            }
            let titles = typical.map { Phrase.abridged($0.category) }
            guard columns.count > 1 else {
                return SideBySide(
                    columns: titles, rows: [SideBySide.Row(title: "", videos: typical)], remark: remark,
                    caption: caption)
            }
            let rows = zip(titles, typical).map { title, video in
                SideBySide.Row(title: title, videos: columns.map { videos[$0]?[video.sample] })
            }
            return SideBySide(
                columns: columns.map { labels[$0] }, rows: rows, remark: remark, caption: caption)
        }
        guard columns.count > 1 else {
            var picture = singleModel(candidates, by: leading?.metric, remark: remark)
            if leading != nil { picture?.caption += exclusion }
            return picture
        }

        var extreme = isGain ? "largest gain" : "largest loss"
        if leading?.metric.measuresQuality == false { extreme = isGain ? "largest rise" : "largest fall" }
        if leading?.change == nil { extreme = leading?.metric.measuresQuality == false ? "lowest" : "worst" }
        let chosen = [sound[sound.count / 2], leading?.showsLosses == true ? ordered[0] : samples[0]]
            .uniqued()
        let rows = zip(chosen, ["typical", extreme]).map { sample, role in
            SideBySide.Row(
                title: Phrase.abridged(sample, to: 60) + (leading == nil ? "" : " (\(role))"),
                videos: columns.map { videos[$0]?[sample] })
        }
        let caption = leading.map { leading -> String in
            guard chosen.count > 1 else { return "One sample." }
            guard !isEmptyAblation else { return "Two samples." }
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

    /// The median video of each of some categories, which are spread over the test set.
    ///
    /// - Parameter ordered: from the worst to the best.
    private func medians(of ordered: [ReportContent.VideoKey], atMost count: Int) -> [ReportContent
        .VideoKey]
    {
        let videosByCategory = Dictionary(grouping: ordered, by: \.category)
        let categories = content.testSet.categories.compactMap { videosByCategory[$0.name] }
        let shown = min(count, categories.count)
        return (0..<shown).map { position in
            let videos = categories[position * categories.count / shown]
            return videos[videos.count / 2]
        }
    }

    /// - Parameter ordered: from the worst to the best.
    private func singleModel(_ ordered: [ReportContent.VideoKey], by metric: MetricInfo?, remark: String)
        -> SideBySide?
    {
        guard !ordered.isEmpty else { return nil }
        let positions = [ordered.count / 2, 0, ordered.count - 1].uniqued()
        let titles = zip(positions, ["typical", "worst", "best"]).map { position, role in
            Phrase.abridged(ordered[position].sample, to: 24) + (metric == nil ? "" : " (\(role))")
        }
        return SideBySide(
            columns: titles, rows: [SideBySide.Row(title: "", videos: positions.map { ordered[$0] })],
            remark: remark, caption: metric.map { "The videos are chosen by \(name($0))." } ?? "")
    }
}
