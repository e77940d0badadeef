import Analysis
import Statistics

/// The titles of metrics in tables and charts, with their arrows, units and scales.
extension MetricInfo {
    /// `CLIPSIM ↑`
    var titleWithArrow: String { title + direction.arrow }

    /// `CLIPSIM ↑ (×100)`, with the unit of a value that has one.
    var titleWithUnit: String { titleWithArrow + unitSuffix }

    var unitSuffix: String {
        let factor = scale == 1 ? "" : "×\(NumberFormat.short(scale))"
        let both = [unit == "1" ? "" : unit, factor].filter { !$0.isEmpty }
        return both.isEmpty ? "" : " (\(both.joined(separator: " ")))"
    }

    var tableColumn: Table.Column { Table.Column(titleWithUnit, .trailing) }
}

extension Direction {
    package var arrow: String {
        switch self {
        case .higher: " ↑"
        case .lower: " ↓"
        case .neither: ""
        }
    }
}

extension [MetricInfo] {
    /// The metrics in a fixed order, the usual ones first. It ignores the user's order, so that adding a metric changes no
    /// picture.
    var usualFirst: [MetricInfo] {
        func rank(_ metric: MetricInfo) -> Int { MetricInfo.usualIDs.firstIndex(of: metric.id) ?? .max }
        return sorted { (rank($0), $0.id) < (rank($1), $1.id) }
    }

    /// Names the metrics that are multiplied by 100, or the others if they are fewer; nil if none is.
    var scaling: String? {
        let metrics = uniqued(by: \.title)
        let scaled = metrics.filter { $0.scale == 100 }
        let others = metrics.filter { $0.scale != 100 }
        guard !scaled.isEmpty else { return nil }
        guard scaled.count > others.count else { return "× 100: \(Phrase.names(scaled))" }
        return "values are × 100" + (others.isEmpty ? "" : ", except \(Phrase.names(others))")
    }
}
