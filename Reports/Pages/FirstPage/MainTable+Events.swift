import Analysis

/// The rows of the main table that count the videos with events.
extension MainTable {
    /// The number of each variant's videos with a freeze, a scene cut or the like. Real videos have these too, so there is no
    /// verdict.
    package struct EventRow {
        /// `Videos with a scene cut or a freeze`
        package var title: String
        /// `6 of 16`, by the id of the variant.
        package var counts: [String: String]
    }

    /// One row for each test set in which a competing variant has events.
    package var eventRows: [EventRow] {
        testSets.compactMap { testSet in
            guard let events = testSet.context.report.events,
                events.found.contains(where: { testSet.hasVariant($0.video.variantID) })
            else { return nil }
            let shown = Set(testSet.variants.map(\.id))
            let phrases = events.found.filter { shown.contains($0.video.variantID) }.map(\.phrase)
            let commonestFirst = phrases.grouped(by: \.self).sorted { $0.count > $1.count }.map(\.[0])

            var counts: [String: String] = [:]
            for count in events.counts {
                counts[count.variant] = count.affected.map { "\($0) of \(count.inspected)" }
            }
            let prefix = testSets.count > 1 ? testSet.name.map { $0 + ": " } ?? "" : ""
            return EventRow(
                title: "\(prefix)Videos with \(Phrase.list(commonestFirst, last: "or"))", counts: counts)
        }
    }
}

extension EventSummary.Row {
    /// The event as a phrase that can follow “Videos with”.
    fileprivate var phrase: String {
        switch kind {
        case .freeze: isZoom ? "only a steady zoom" : "a freeze"
        case .cut: "a scene cut"
        case .glitch: "a glitch"
        case .blank: "blank frames"
        case .colourDrift: "a colour drift"
        }
    }
}
