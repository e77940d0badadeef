import Analysis

/// The counts of freezes, scene cuts and other events in the videos. The section follows the summary table.
struct EventSection: ReportSection {
    let context: ReportContext

    static let tableName = "events"

    /// The table and the list of affected videos. They are omitted if all videos were inspected and none has an event.
    var blocks: [Block] {
        guard let events = report.events, !events.found.isEmpty || events.gap != nil else { return [] }
        let items = report.eventNotices.map { [Span.strong($0.title + ":"), .text(" \($0.videos).")] }
        return namedTables + (items.isEmpty ? [] : [.list(items)])
    }

    var namedTables: [Block] {
        guard let events = report.events else { return [] }
        guard events.counts.contains(where: { $0.inspected > 0 }) else {
            return [.paragraph([.text(events.gap ?? "")])]
        }
        let kinds = VideoEvent.Kind.allCases
        let rows = report.selection.chosen(events.counts, by: \.variant).map { count -> [Table.Cell] in
            let variantEvents = events.found.filter { $0.video.variantID == count.variant }
            let numbers = kinds.map { kind in
                count.affected == nil ? NumberFormat.missing : "\(variantEvents.count { $0.kind == kind })"
            }
            let videos = count.affected.map { "\($0) of \(count.inspected)" } ?? "not looked for"
            return ([content.title(of: count.variant), videos] + numbers).map { Table.Cell($0) }
        }
        var countColumns = Table.numbers(kinds.map(\.title.withCapital))
        // Both are stored as a freeze.
        if let freeze = kinds.firstIndex(of: .freeze), events.found.contains(where: \.isZoom) {
            countColumns[freeze].title = "Freeze or steady zoom"
        }
        let table = Table(
            Self.tableName, title: [.strong("Events.")],
            explanation: [
                " Found in the pixels; they change no score. ", .code(EventSummary.fileName),
                " lists them, with frames counted from 0.",
            ], columns: [context.variantColumn] + Table.numbers(["Videos with events"]) + countColumns,
            rows: rows,
            note: events.gap.map { [.text($0)] } ?? [])
        return [.table(table)]
    }
}
