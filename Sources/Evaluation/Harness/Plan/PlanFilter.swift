import Planning

/// Restricts a run to parts of a plan. An empty filter selects everything.
public struct PlanFilter: Sendable, Hashable {
    /// Names of test sets in the plan; empty for all.
    package var testSets: [String]
    /// Names of variants; empty for all.
    package var variants: [String]
    /// Metrics that replace the plan's.
    public var metrics: [String]?

    public init(suites testSets: [String] = [], systems variants: [String] = [], metrics: [String]? = nil) {
        self.testSets = testSets
        self.variants = variants
        self.metrics = metrics
    }

    package var isWhole: Bool { self == PlanFilter() }

    /// Returns the command-line options that apply this filter to one test set.
    ///
    /// - Parameter testSet: the name of the test set, or nil if the plan has only one.
    package func options(testSet: String?) -> [RecordedCommand.Option] {
        .init("--suite", each: [testSet]) + .init("--row", each: variants) + metricOptions
    }

    package var metricOptions: [RecordedCommand.Option] {
        .init("--metrics", each: [metrics?.joined(separator: ",")])
    }
}
