import Analysis
import Statistics

/// Decides which values of one metric are bold, italic or underlined. All tables of means use it, so that they agree.
struct RankMarks {
    /// By the ids of the systems.
    private var emphases: [String: Table.Emphasis] = [:]
    /// Ids of the systems that lack a mark only because they were not tested against the best.
    private(set) var untested: Set<String> = []

    /// - Parameters:
    ///   - category: nil for all videos.
    ///   - printed: the value of a system as the table prints it. Values that read alike share a place.
    init(_ report: Report, _ metric: MetricInfo, category: String?, printed: (String) -> String?) {
        guard metric.measuresQuality, !report.content.isSequential(metric.id) else { return }
        let order = report.aggregates.bestFirst(in: metric, category: category).map(\.system)
        let shown = order.filter(report.selection.shows)
        let values = shown.compactMap(printed).uniqued()
        guard values.count > 1 else { return }

        if report.style.isPlain {
            guard !report.isNoise(metric) else { return }
            for system in shown where printed(system) == values[0] { emphases[system] = .best }
        }
        if report.emphasisRule == .places {
            // The last place is no second best.
            guard values.count > 2 else { return }
            for system in shown where printed(system) == values[1] { emphases[system] = .runnerUp }
            return
        }

        guard let leaders = report.ranking?.leaders(of: metric, in: category) else { return }
        // The best value of a small set often belongs to a worse model, so a report asks for a significant lead.
        let needsClearLead = !report.style.isPlain && report.content.hasFewSamples(for: metric)
        if needsClearLead, leaders.systems.count > 1 { return }
        for system in leaders.systems {
            emphases[system] = leaders.emphasis(system, report.bold, printed: printed)
        }

        guard !emphases.isEmpty else { return }
        let withoutTest = leaders.undecided == nil ? leaders.untested : Set(shown)
        untested = withoutTest.subtracting(emphases.keys)
    }

    func mark(_ cell: inout Table.Cell, of system: String) {
        cell.emphasis = emphases[system] ?? .none
        cell.remarks.isUntested = untested.contains(system)
    }
}

extension Report {
    /// What bold, italic and underlined numbers are.
    enum EmphasisRule {
        case best, ties
        /// The best value and the second best, whatever the tests say.
        case places
    }

    var emphasisRule: EmphasisRule { bold == .ties ? .ties : style.isPlain ? .places : .best }
}

extension Leaders {
    /// How a system's number stands out in its row or column.
    ///
    /// - Parameter printed: the number of a system as it is printed: what reads like the best is marked like it.
    package func emphasis(
        _ system: String, _ bold: Report.Bold = .best, printed: (String) -> String? = { $0 }
    ) -> Table.Emphasis {
        guard let place = places[system] else { return .none }
        return place < best || bold == .ties || printed(system) == printed(systems[0]) ? .best : .second
    }
}
