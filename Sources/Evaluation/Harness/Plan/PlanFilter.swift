import Planning

/// Restricts a run to parts of a plan. An empty filter selects everything.
public struct PlanFilter: Sendable, Hashable {
    /// Names of suites in the plan; empty for all.
    public var suites: [String]
    /// Names of variants; empty for all.
    package var variants: [String]
    /// Metrics that replace the plan's.
    public var metrics: [String]?

    public init(suites: [String] = [], systems variants: [String] = [], metrics: [String]? = nil) {
        (self.suites, self.variants, self.metrics) = (suites, variants, metrics)
    }

    package var isWhole: Bool { self == PlanFilter() }

    /// The options that ask for this of one suite.
    ///
    /// - Parameter suite: nil for the only one.
    package func options(suite: String?) -> [PlanCommand.Option] {
        .init("--suite", each: [suite]) + .init("--row", each: variants) + metricOptions
    }

    package var metricOptions: [PlanCommand.Option] {
        .init("--metrics", each: [metrics?.joined(separator: ",")])
    }
}
