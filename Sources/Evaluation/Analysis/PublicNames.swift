import Records
import Statistics

// The public API keeps the names that its documentation has taught: `system` for a variant, and `suite` for a test set.
// No other code uses them.

/// The variants that are ranked, and the reasons why the others are not.
public typealias RankedSystems = RankedVariants

extension ReportContent {
    public var systems: [System] {
        get { variants }
        set { variants = newValue }
    }

    public var rankedSystems: RankedSystems { rankedVariants }
}

extension ReportContent {
    public typealias Suite = TestSet

    public var suite: Suite {
        get { testSet }
        set { testSet = newValue }
    }
}

extension Aggregates {
    /// The scores of one variant in one metric, in a category or in all.
    public func group(system: String, metric: String, category: String? = nil) -> Aggregate? {
        group(variantID: system, metric: metric, category: category)
    }

    public func interval(system: String, metric: MetricInfo, category: String?) -> Interval? {
        interval(variantID: system, metric: metric, category: category)
    }

    public func standardError(system: String, metric: String) -> Double? {
        standardError(variantID: system, metric: metric)
    }
}

extension Aggregate {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension Comparison {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.VideoKey {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.SetValue {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.SetGap {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.Cost {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.Source {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.People.Result {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}

extension ReportContent.People.Need {
    public var system: String {
        get { variantID }
        set { variantID = newValue }
    }
}
