// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

/// One model, or one variant of a model.
public typealias System = Variant

extension Reason {
    public static func noVideo(system: String, number: Int) -> Reason {
        .noVideo(variantID: system, number: number)
    }
}

extension Reason {
    public static func otherSamples(suite: String) -> Reason { .otherSamples(testSet: suite) }
}
