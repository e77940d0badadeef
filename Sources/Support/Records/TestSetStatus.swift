/// How the stored results of a test set relate to the plan of its experiment. SQL and JSON have the raw values.
package enum TestSetStatus: String, Sendable, Codable, CaseIterable {
    /// Every video of the plan has been tried. Some may have failed.
    case current
    /// The results belong to another version of the plan or of its inputs, or that could not be checked.
    case outdated
    /// The results belong to the plan, but some videos or variants are still to be done.
    case unfinished
    case notRun = "not run"

    /// The words that follow the name of a test set.
    package var label: String { self == .notRun ? "not run yet" : rawValue }

    /// The warning for a reader of the test set's numbers, if there is one.
    package var caution: String? {
        switch self {
        case .current, .notRun: nil
        case .outdated: "these results belong to an earlier version of the plan or its inputs"
        case .unfinished: "some variants or videos of the plan have no results yet"
        }
    }
}
