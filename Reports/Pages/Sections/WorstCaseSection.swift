import Analysis
import Files
import Records
import Statistics

/// The videos to look at first, with their files.
///
/// With several models, these are the videos that lost most against the baseline's video of the same sample, and those with
/// events such as a freeze. With one model, or without such videos, they are the videos with the worst scores.
struct WorstCaseSection: ReportSection {
    let context: ReportContext

    static let title = "Worst cases"

    /// The columns whose texts may be long.
    static let longColumns = ["Prompt", "Source", "File"]

    /// A video's worst score, by how far it is below its model's mean.
    private struct LowScore {
        var video: ReportContent.VideoKey
        var metric: MetricInfo
        var value: Double
        var mean: Double
        /// In standard deviations of the model's scores.
        var shortfall: Double
    }

    var blocks: [Block] {
        let cases = report.worstVideos
        let hasOneModel = content.variants.count(where: \.competes) == 1
        let lowestScoresTable = hasOneModel || cases.isEmpty ? tableOfLowestScores : nil
        guard var table = lowestScoresTable ?? table(of: cases) else { return [] }
        table.keyColumns = 2
        if content.storedVideos.values.joined().contains(where: { $0.path?.hasPrefix("videos/") == true }) {
            table.add(notes: ["The paths of generated videos start in the results folder."])
        }
        return [.heading(2, Self.title), .table(table.explained(nil))]
    }

    /// - Parameter added: cells that follow the file, because released CSV files end there.
    private func row(
        _ video: ReportContent.VideoKey, _ values: [Table.Cell], frame: Int?, events: [VideoEvent],
        added: [Table.Cell] = []
    ) -> [Table.Cell] {
        func cells(_ texts: String?...) -> [Table.Cell] {
            texts.map { Table.Cell($0 ?? NumberFormat.missing) }
        }
        let stored = content.storedVideos[video.variantID]?.first {
            $0.sample == video.sample && $0.seed == video.seed
        }
        var row = cells(content.title(of: video.variantID), content.name(of: video)) + values
        row += cells(frame.map(String.init), events.isEmpty ? nil : events.text, stored?.path)
        return row + added + cells(stored?.prompt, stored?.source)
    }

    private func columns(_ values: [Table.Column], added: [Table.Column] = []) -> [Table.Column] {
        var columns = [context.variantColumn] + Table.texts("Video") + values
        columns += Table.numbers("Worst frame") + Table.texts("Events", "File")
        return columns + added + Table.texts("Prompt", "Source")
    }

    private func cell(_ value: Double, of metric: MetricInfo) -> Table.Cell {
        var metric = metric
        metric.decimals = report.videoDecimals[metric.id] ?? metric.decimals
        return Table.Cell(NumberFormat.cell(value, of: metric), weights: [metric.weights])
    }

    /// The lowest score of each video, the worst video first.
    private var lowestScores: [LowScore] {
        var scores: [LowScore] = []
        for model in content.variants.filter(\.competes) {
            for metric in context.videoMetrics.filter(\.measuresQuality) {
                guard let summary = context.group(model, metric)?.summary else { continue }
                let spread = summary.standardDeviation ?? 0
                for score in context.aggregates.all(model.id, metric.id).sorted(by: { $0.video < $1.video }) {
                    guard let value = score.value else { continue }
                    // A metric in which all videos are alike is shown only if no other tells them apart.
                    let shortfall = spread > 0 ? metric.sign * (summary.mean - value) / spread : -.infinity
                    scores.append(
                        LowScore(
                            video: score.video, metric: metric, value: value, mean: summary.mean,
                            shortfall: shortfall))
                }
            }
        }
        return scores.sorted { $0.shortfall > $1.shortfall }.uniqued(by: \.video)
    }

    /// The table of the worst scores, or nil without videos or without scores to order them by.
    private var tableOfLowestScores: Table? {
        guard !content.storedVideos.isEmpty else { return nil }
        let rows = lowestScores.prefix(WorstCases.listedVideos).map { low in
            let values = [
                Table.Cell(low.metric.titleWithUnit), cell(low.value, of: low.metric),
                cell(low.mean, of: low.metric),
            ]
            return row(
                low.video, values, frame: report.worstCases.worstFrame(of: low.video, in: low.metric.id),
                events: content.timelines.first { $0.video == low.video }?.events ?? [])
        }
        guard !rows.isEmpty else { return nil }

        var table = Table(
            "worst-cases", "The videos with the worst scores.",
            "Each is listed with the metric in which it is furthest behind the mean, measured in standard deviations.",
            columns(Table.texts("Metric") + Table.numbers("Score", "Mean")), rows)
        let partial = content.variants.filter(\.competes).flatMap { model in
            context.videoMetrics.filter(\.measuresQuality).compactMap { metric -> String? in
                guard let result = context.grid[model.id, metric, nil], result.lacksVideos else { return nil }
                return "\(Phrase.name(metric)) (\(result.videos))"
            }
        }
        if !partial.isEmpty {
            table.add(notes: ["Only some videos have a score in \(Phrase.list(partial.uniqued()))."])
        }
        return table
    }

    private func table(of cases: [WorstCase]) -> Table? {
        guard !cases.isEmpty else { return nil }
        let listed = cases.prefix(WorstCases.listedVideos)
        let hasLosses = listed.contains { $0.loss != nil }
        let scores = Dictionary(lowestScores.map { ($0.video, $0) }) { first, _ in first }
        let rows = listed.map { worst in
            let low = scores[worst.video]
            let metric = content.metrics.first { $0.id == worst.loss?.metric } ?? low?.metric
            let value = worst.loss?.value ?? low?.value
            let score = value.flatMap { value in metric.map { cell(value, of: $0) } }
            let missing = Table.Cell(NumberFormat.missing)
            let title = metric.map { Table.Cell($0.titleWithUnit) } ?? missing
            let values = hasLosses ? lossCells(worst) ?? [missing, title, missing] : []
            return row(
                worst.video, values, frame: worst.frame, events: worst.events,
                added: (hasLosses ? [] : [title]) + [score ?? missing])
        }
        guard hasLosses else {
            return Table(
                "worst-cases", "Videos with events.", "",
                columns([], added: Table.texts("Metric") + Table.numbers("Score")), rows)
        }
        return Table(
            "worst-cases",
            "The videos that lost most against the same sample of another \(noun).",
            "Each is listed with the metric in which it lost most, measured in that metric's standard deviations. "
                + "Other videos with events follow.",
            columns(
                Table.texts("Against", "Metric") + Table.numbers("Difference"), added: Table.numbers("Score")),
            rows)
    }

    private func lossCells(_ worst: WorstCase) -> [Table.Cell]? {
        guard let loss = worst.loss, var metric = content.metrics.first(where: { $0.id == loss.metric })
        else { return nil }
        metric.decimals = report.videoDecimals[metric.id] ?? metric.decimals
        let difference = NumberFormat.signed(loss.value - loss.baselineValue, of: metric)
        return [
            Table.Cell(content.title(of: loss.baseline)), Table.Cell(metric.titleWithUnit),
            Table.Cell(difference, weights: [metric.weights]),
        ]
    }
}
