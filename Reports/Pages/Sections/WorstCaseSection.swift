import Analysis
import Files
import Records
import Statistics

/// The videos to look at first, with their files.
struct WorstCaseSection: ReportSection {
    let context: ReportContext

    static let title = "Worst cases"

    /// About so many rows are divided among the metrics of a single model.
    private static let lowestScores = 12

    var blocks: [Block] {
        let cases = report.worstVideos
        guard var table = tableOfOneModel(beside: cases) ?? table(of: cases) else { return [] }
        table.keyColumns = 2
        if content.storedVideos.values.joined().contains(where: { $0.path?.hasPrefix("videos/") == true }) {
            table.add(notes: ["The paths of generated videos start in the results folder."])
        }
        return [.heading(2, Self.title), .table(table.explained(nil))] + cases.compactMap(figure(of:))
    }

    private func row(
        _ video: ReportContent.VideoKey, _ values: [Table.Cell], frame: Int?, events: [VideoEvent]
    ) -> [Table.Cell] {
        let file = content.storedVideos[video.system]?.first {
            $0.sample == video.sample && $0.seed == video.seed
        }?.path
        let names = [content.title(of: video.system), content.name(of: video)]
        let findings = [frame.map(String.init), events.isEmpty ? nil : events.text, file]
        return names.map { Table.Cell($0) } + values + findings.map { Table.Cell($0 ?? NumberFormat.missing) }
    }

    private func columns(_ values: [Table.Column]) -> [Table.Column] {
        [context.systemColumn] + Table.texts("Video") + values + Table.numbers("Worst frame")
            + Table.texts("Events", "File")
    }

    /// nil if there are several models, or no scores to order videos by.
    private func tableOfOneModel(beside cases: [WorstCase]) -> Table? {
        let models = content.systems.filter(\.competes)
        let metrics = context.videoMetrics.filter(\.measuresQuality)
        guard models.count == 1, let model = models.first, !metrics.isEmpty, !content.storedVideos.isEmpty
        else { return nil }

        var rows: [[Table.Cell]] = []
        var listed: Set<ReportContent.VideoKey> = []
        for var metric in metrics {
            metric.decimals = report.videoDecimals[metric.id] ?? metric.decimals
            let byName = context.aggregates.all(model.id, metric.id).sorted { $0.video < $1.video }
            let worstFirst = byName.sorted { metric.sign * ($0.value ?? 0) < metric.sign * ($1.value ?? 0) }
            for score in worstFirst.prefix(max(2, Self.lowestScores / metrics.count)) {
                let numbers = [score.value, context.group(model, metric)?.summary.mean].map {
                    Table.Cell(NumberFormat.cell($0, of: metric), weights: [metric.weights])
                }
                let events = content.timelines.first { $0.video == score.video }?.events ?? []
                let frame = report.worstCases.worstFrame(of: score.video, in: metric.id)
                rows.append(
                    row(
                        score.video, [Table.Cell(metric.titleWithUnit)] + numbers, frame: frame,
                        events: events))
                listed.insert(score.video)
            }
        }
        let others = cases.filter { !listed.contains($0.video) }
        rows += others.map { row($0.video, lossCells($0), frame: $0.frame, events: $0.events) }
        var table = Table(
            Table.Names("worst-cases"), "The worst scores in each metric.",
            others.isEmpty ? "" : "Some other videos with events follow; \(EventSummary.fileName) has all.",
            columns(Table.texts("Metric") + Table.numbers("Score", "Mean")), rows)
        let partial = metrics.compactMap { metric -> String? in
            guard let result = context.grid[model.id, metric, nil], result.lacksVideos else { return nil }
            return "\(Phrase.name(metric)) (\(result.videos))"
        }
        if !partial.isEmpty {
            table.add(notes: ["Only some videos have a score in \(Phrase.list(partial))."])
        }
        return table
    }

    private func table(of cases: [WorstCase]) -> Table? {
        guard !cases.isEmpty else { return nil }
        let hasLosses = cases.contains { $0.loss != nil }
        let rows = cases.map {
            row($0.video, hasLosses ? lossCells($0) : [], frame: $0.frame, events: $0.events)
        }
        let lossColumns = Table.texts("Against", "Metric") + Table.numbers("Difference")
        return Table(
            Table.Names("worst-cases"),
            hasLosses
                ? "The videos that lost most against the same sample of another \(noun)."
                : "Videos with events.",
            hasLosses
                ? "Each is listed with the metric in which it lost most, measured in that metric's standard deviations. "
                    + "Other videos with events follow." : "",
            columns(hasLosses ? lossColumns : []), rows)
    }

    private func lossCells(_ worst: WorstCase) -> [Table.Cell] {
        guard let loss = worst.loss, var metric = content.metrics.first(where: { $0.id == loss.metric })
        else { return [Table.Cell](repeating: Table.Cell(NumberFormat.missing), count: 3) }
        metric.decimals = report.videoDecimals[metric.id] ?? metric.decimals
        let difference = NumberFormat.signed(loss.value - loss.baselineValue, of: metric)
        return [
            Table.Cell(content.title(of: loss.baseline)), Table.Cell(metric.titleWithUnit),
            Table.Cell(difference, weights: [metric.weights]),
        ]
    }

    private func figure(of worst: WorstCase) -> Block? {
        guard let path = report.worstCasePictures[worst.video], let frame = worst.frame else { return nil }
        let frames =
            worst.earlierFrame.map { "Frames \($0) and \(frame)" } ?? "The input image and frame \(frame)"
        let title =
            (content.systems.count > 1 ? content.title(of: worst.video.system) + ", " : "")
            + content.name(of: worst.video)
        let finding = worst.events.isEmpty ? "worst frame \(frame)" : worst.events.text
        return .figure(
            path: path, alternative: "\(frames) of \(title), and their difference",
            caption: [.strong(title + ":"), .text(" \(finding).")])
    }
}
