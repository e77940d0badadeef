// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

extension PlanFilter {
    public var systems: [String] {
        get { variants }
        set { variants = newValue }
    }
}
