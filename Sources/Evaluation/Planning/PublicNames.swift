import Records

// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

extension RunPlan {
    public var systems: [System] {
        get { variants }
        set { variants = newValue }
    }
}

extension RunConfiguration {
    /// The files of imported models.
    public var systems: [String] {
        get { importedModels }
        set { importedModels = newValue }
    }

    /// The names of the variants to run; empty for all.
    public var onlySystems: [String] {
        get { onlyVariants }
        set { onlyVariants = newValue }
    }
}

extension RunConfiguration.Task {
    /// Generates videos for a test set.
    public static func generate(suite: String, files: String?) -> Self {
        .generate(testSet: suite, files: files)
    }

    public var suite: String { testSet }
}
