import Statistics

/// A comparison of a JSON file, with the verdict that the pages give it.
///
/// Its own verdict has the released margin and correction, and can be another one. In files, all fields stand side by side.
package struct WithPageVerdict<Value: Sendable>: Sendable {
    package let value: Value
    /// nil if the pages have no test of it.
    package let pageVerdict: Verdict?
    /// Unscaled.
    package let pageMargin: Double?

    private enum CodingKeys: String, CodingKey { case pageVerdict, pageMargin }

    /// - Parameter isNeutral: true for an interaction, which is neither good nor bad.
    init(_ value: Value, _ test: Assessment?, isNeutral: Bool = false) {
        self.value = value
        if isNeutral, let test, test.verdict.isDifference {
            pageVerdict = test.difference > 0 ? .higher : .lower
        } else {
            pageVerdict = test?.verdict
        }
        pageMargin = test?.margin
    }
}

extension WithPageVerdict: Equatable where Value: Equatable {}

extension WithPageVerdict: Decodable where Value: Decodable {
    package init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: CodingKeys.self)
        value = try Value(from: decoder)
        pageVerdict = try fields.decodeIfPresent(Verdict.self, forKey: .pageVerdict)
        pageMargin = try fields.decodeIfPresent(Double.self, forKey: .pageMargin)
    }
}

extension WithPageVerdict: Encodable where Value: Encodable {
    package func encode(to encoder: any Encoder) throws {
        try value.encode(to: encoder)
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encodeIfPresent(pageVerdict, forKey: .pageVerdict)
        try fields.encodeIfPresent(pageMargin, forKey: .pageMargin)
    }
}

extension Report {
    package func withPageVerdict(_ comparison: Comparison) -> WithPageVerdict<Comparison> {
        let pair = VariantContrast(comparison.system, against: comparison.baseline)
        return WithPageVerdict(comparison, test(pair, inMetric: comparison.metric))
    }

    package func withPageVerdict(_ contrast: Contrast) -> WithPageVerdict<Contrast> {
        WithPageVerdict(contrast, test(VariantContrast([contrast.step]), inMetric: contrast.metric))
    }

    package func withPageVerdict(_ effect: FactorialEffect) -> WithPageVerdict<FactorialEffect> {
        guard let factorial = design.factorials.first(where: { $0.title == effect.model }) else {
            return WithPageVerdict(effect, nil)
        }
        let contrast = factorial.contrast(of: effect.components)
        let found = test(contrast, inMetric: effect.metric)
        return WithPageVerdict(effect, found, isNeutral: effect.components.count > 1)
    }

    private func test(_ contrast: VariantContrast, inMetric id: String) -> Assessment? {
        content.metrics.first { $0.id == id }.flatMap { test(contrast, $0) }
    }
}
