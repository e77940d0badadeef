/// One difference between the plans or inputs of two runs.
package struct RunChange: Sendable, Hashable, Encodable {
    package enum Kind: String, Sendable, Encodable {
        case testSets = "suites", variants, settings, weights, samples, videos, seeds, metrics
        /// i2vbench computes something differently.
        case version
    }

    package var kind: Kind
    /// Such as `steps 25 → 50`.
    package var text: String
    /// Whether the change only adds something, and keeps everything that the earlier run had.
    package var isAddition: Bool

    package init(_ kind: Kind, _ text: String, isAddition: Bool = false) {
        self.kind = kind
        self.text = text
        self.isAddition = isAddition
    }
}

extension [RunChange] {
    /// The first changes in one line.
    package var summary: String {
        let limit = 8
        return prefix(limit).map(\.text).joined(separator: "; ")
            + (count > limit ? "; \(count - limit) more" : "")
    }
}
