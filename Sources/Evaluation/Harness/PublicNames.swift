import Benchmarks

// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

extension PlanFilter {
    public var systems: [String] {
        get { variants }
        set { variants = newValue }
    }
}

extension PlanFilter {
    public var suites: [String] {
        get { testSets }
        set { testSets = newValue }
    }
}

extension Evaluation {
    public var suites: SuiteRegistry {
        get { testSetRegistry }
        set { testSetRegistry = newValue }
    }
}
