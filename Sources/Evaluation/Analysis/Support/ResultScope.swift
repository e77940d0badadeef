/// The part of the results that a table or a figure shows.
package struct ResultScope: Sendable, Equatable {
    /// The ids of the shown variants and metrics. Each is nil if all are shown.
    package var variants: [String]?
    package var metrics: [String]?
    /// The variants that it compares with each other; nil for all pairs.
    package var pairs: Set<Set<String>>?

    package init(variants: [String]? = nil, metrics: [String]? = nil) {
        self.variants = variants
        self.metrics = metrics
    }
}
