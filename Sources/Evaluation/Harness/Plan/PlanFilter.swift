/// Restricts a run to parts of a plan. An empty filter selects everything.
public struct PlanFilter: Sendable, Hashable {
    /// Names of suites in the plan; empty for all.
    public var suites: [String]
    /// Names of systems; empty for all.
    public var systems: [String]
    /// Metrics that replace the plan's.
    public var metrics: [String]?

    public init(suites: [String] = [], systems: [String] = [], metrics: [String]? = nil) {
        (self.suites, self.systems, self.metrics) = (suites, systems, metrics)
    }

    package var isWhole: Bool { self == PlanFilter() }

    /// The words of a command line that ask for this of one suite.
    ///
    /// - Parameter suite: nil for the only one.
    package func words(suite: String?) -> [String] {
        (suite.map { ["--suite", $0] } ?? []) + systems.flatMap { ["--row", $0] }
            + (metrics.map { ["--metrics", $0.joined(separator: ",")] } ?? [])
    }
}
