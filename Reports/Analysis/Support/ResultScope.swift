/// The part of the results that a table or a figure shows.
package struct ResultScope: Sendable, Equatable {
    /// Ids; nil for all.
    var variants: [String]?
    var metrics: [String]?

    package init(variants: [String]? = nil, metrics: [String]? = nil) {
        self.variants = variants
        self.metrics = metrics
    }
}
