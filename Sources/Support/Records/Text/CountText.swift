/// Formats counts for people.
package enum CountText {
    /// Formats a count with its noun: `1 sample`, `2 samples`.
    ///
    /// - Parameter plural: the singular with an `s` unless given.
    package static func text(_ count: Int, _ singular: String, _ plural: String? = nil) -> String {
        "\(count) \(count == 1 ? singular : plural ?? singular + "s")"
    }
}
