/// What was found in the pixels. It follows the summary table.
struct EventSection: ReportSection {
    let context: ReportContext

    static let tableNames = Table.Names("events")

    var blocks: [Block] {
        let items = report.eventNotices.map { [Span.strong($0.title + ":"), .text(" \($0.videos).")] }
        return counts + (items.isEmpty ? [] : [.list(items)])
    }

    var counts: [Block] {
        guard let events = report.events else { return [] }
        guard events.counts.contains(where: { $0.inspected > 0 }) else {
            return [.paragraph([.text(events.gap ?? "")])]
        }
        let kinds = VideoEvent.Kind.allCases
        let rows = report.selection.chosen(events.counts, by: \.variant).map { count -> [Table.Cell] in
            let own = events.found.filter { $0.video.system == count.variant }
            let numbers = kinds.map { kind in
                count.affected == nil ? NumberFormat.missing : "\(own.count { $0.kind == kind })"
            }
            let videos = count.affected.map { "\($0) of \(count.inspected)" } ?? "not looked for"
            return ([content.title(of: count.variant), videos] + numbers).map { Table.Cell($0) }
        }
        let titles = kinds.map(\.title.withCapital)
        let table = Table(
            Self.tableNames, title: [.strong("Events.")],
            explanation: [
                " Found in the pixels; they change no score. ", .code(EventSummary.fileName),
                " lists them, with frames counted from 0.",
            ], columns: [context.systemColumn] + Table.numbers(["Videos with events"] + titles), rows: rows,
            note: events.gap.map { [.text($0)] } ?? [])
        return [.table(table)]
    }
}

struct WorstCaseSection: ReportSection {
    let context: ReportContext

    static let title = "Worst cases"

    var blocks: [Block] {
        let cases = report.worstVideos
        guard !cases.isEmpty else { return [] }
        let hasLosses = cases.contains { $0.loss != nil }
        let rows = cases.map { worst -> [Table.Cell] in
            let place = [content.title(of: worst.video.system), content.name(of: worst.video)]
            let findings = [worst.frame.map(String.init), worst.events.isEmpty ? nil : worst.events.text]
            return place.map { Table.Cell($0) } + (hasLosses ? lossCells(worst) : [])
                + findings.map { Table.Cell($0 ?? NumberFormat.missing) }
        }
        let lossColumns = Table.texts("Against", "Metric") + Table.numbers("Difference")
        var table = Table(
            Table.Names("worst-cases"),
            hasLosses
                ? "The videos that lost most against the same sample of another \(noun)."
                : "Videos with events.",
            hasLosses
                ? "Each is listed with the metric in which it lost most, measured in that metric's standard deviations. "
                    + "Other videos with events follow." : "",
            [context.systemColumn] + Table.texts("Video") + (hasLosses ? lossColumns : [])
                + Table.numbers("Worst frame")
                + Table.texts("Events"), rows)
        table.keyColumns = 2
        return [.heading(2, Self.title), .table(table.explained(nil))]
            + cases.compactMap(figure(of:))
    }

    private func lossCells(_ worst: WorstCase) -> [Table.Cell] {
        guard let loss = worst.loss, var metric = content.metrics.first(where: { $0.id == loss.metric }),
            let system = context.systemsByID[worst.video.system]
        else { return [Table.Cell](repeating: Table.Cell(NumberFormat.missing), count: 3) }
        metric.decimals = report.videoDecimals[metric.id] ?? metric.decimals
        let difference = NumberFormat.signed(loss.value - loss.baselineValue, of: metric)
        return [
            Table.Cell(content.title(of: loss.baseline)), Table.Cell(metric.titleWithUnit),
            Table.Cell(difference, weights: [system.weights, metric.weights]),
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
