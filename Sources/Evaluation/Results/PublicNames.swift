// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

extension TotalExplanation {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReproductionCheck.Difference {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}
