import Analysis
import Metrics

/// The options of a run that change its report, but none of its videos or scores.
package struct ReportSettings: Sendable, Hashable, Codable {
    /// The equivalence margins, or nil for the automatic ones.
    package var margins: Margins?
    /// The differences between models that `--allow` permits, or nil for none.
    package var allowed: Allowances?
    /// Whether published results are left out even on the paper's own test sets.
    package var omitsPublished = false

    package init() {}
}

extension Margins {
    /// Reads margins whose metrics are named as `--metrics` names them, such as `FVD=5%,flicker=0.2`.
    package static func reading(_ text: String) -> Margins? {
        Margins(text) { name in
            let ids = MetricRegistry.ids(named: name)
            // A custom metric is not in the registry.
            return ids.isEmpty ? [name] : ids
        }
    }

    /// The names that have a margin, but are neither built-in metrics nor among these.
    package func unknownNames(beside metrics: [MetricInfo]) -> [String] {
        byMetric.keys.sorted().filter { name in
            MetricRegistry.ids(named: name).isEmpty && !metrics.contains { $0.id == name }
        }
    }

    /// - Throws: `RunnerError.unknown` with the nearest names for a misspelt metric.
    package func check(against metrics: [MetricInfo]) throws {
        guard let name = unknownNames(beside: metrics).first else { return }
        throw RunnerError.unknownName(kind: "metric with a margin", name, metrics.map(\.id))
    }
}
