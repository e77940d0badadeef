import Analysis
import Statistics

/// Decides which values of one metric are bold, italic or underlined. All tables of means use it, so that they agree.
struct RankMarks {
    /// The emphasis of each marked value, by variant id.
    private var emphases: [String: Table.Emphasis] = [:]
    /// Ids of the variants that lack a mark only because they were not tested against the best.
    private(set) var untested: Set<String> = []

    /// - Parameters:
    ///   - category: nil for all videos.
    ///   - printed: the value of a variant as the table prints it. Values that read alike share a place.
    init(_ report: Report, _ metric: MetricInfo, category: String?, printed: (String) -> String?) {
        guard metric.measuresQuality, !report.content.isSequential(metric.id) else { return }
        let order = report.aggregates.bestFirst(in: metric, category: category).map(\.variantID)
        let shown = order.filter(report.selection.shows)
        let values = shown.compactMap(printed).uniqued()
        func isDisputed(_ variantID: String) -> Bool {
            report.aggregates.isDisputed(variantID, in: metric, category: category)
        }
        guard values.count > 1 else { return }
        // A value is disputed if a difference other than quality, such as the frame rate, can explain it.
        let isBestDisputed = shown.contains { printed($0) == values[0] && isDisputed($0) }
        guard !isBestDisputed else { return }

        if report.style.isPlain {
            guard !report.isNoise(metric) else { return }
            for variantID in shown where printed(variantID) == values[0] { emphases[variantID] = .best }
        }
        if report.emphasisRule == .ranks {
            // The last place is no second best.
            guard values.count > 2 else { return }
            for variantID in shown where printed(variantID) == values[1] && !isDisputed(variantID) {
                emphases[variantID] = .runnerUp
            }
            return
        }

        guard let leaders = report.ranking?.leaders(of: metric, in: category) else { return }
        // The best value of a small set often belongs to a worse model, so a report asks for a significant lead.
        let needsClearLead = !report.style.isPlain && report.content.hasFewSamples(for: metric)
        if needsClearLead, leaders.variantIDs.count > 1 { return }
        for variantID in leaders.variantIDs {
            emphases[variantID] = leaders.emphasis(variantID, report.bold, printed: printed)
        }

        guard !emphases.isEmpty else { return }
        let withoutTest = leaders.undecided == nil ? leaders.untested : Set(shown)
        untested = withoutTest.subtracting(emphases.keys)
    }

    /// The id of a variant whose value is bold.
    var best: String? { emphases.filter { $0.value == .best }.keys.min() }

    func mark(_ cell: inout Table.Cell, of variantID: String) {
        cell.emphasis = emphases[variantID] ?? .none
        cell.remarks.isUntested = untested.contains(variantID)
    }
}

extension Report {
    /// The rule that decides which numbers are bold, italic or underlined.
    enum EmphasisRule {
        case best, ties
        /// The best value and the second best, whatever the tests say.
        case ranks
    }

    var emphasisRule: EmphasisRule {
        if bold == .ties { return .ties }
        return style.isPlain ? .ranks : .best
    }
}

extension Leaders {
    /// How a variant's number stands out in its row or column.
    ///
    /// - Parameter printed: returns a variant's number as it is printed. A number that reads like the best is marked like it.
    package func emphasis(
        _ variantID: String, _ bold: Report.Bold = .best, printed: (String) -> String? = { $0 }
    ) -> Table.Emphasis {
        guard let rank = ranks[variantID] else { return .none }
        return rank < best || bold == .ties || printed(variantID) == printed(variantIDs[0]) ? .best : .second
    }
}
