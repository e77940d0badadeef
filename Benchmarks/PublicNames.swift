// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

/// The test sets that are known by their ids.
public typealias SuiteRegistry = TestSetRegistry
