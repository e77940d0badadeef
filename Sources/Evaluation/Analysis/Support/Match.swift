/// The videos or scores of two models that have the same sample and seed.
struct Match<Value> {
    var model: Value
    var baseline: Value

    /// Pairs a value with the candidates of the same seed. A finished video without a seed is paired with every seed of the
    /// other side.
    ///
    /// - Parameter candidates: the baseline's values for the same sample.
    static func all(of value: Value, among candidates: [Value], seed: (Value) -> UInt64?) -> [Match] {
        let wanted = seed(value)
        // By far the most common case, which needs no search.
        if candidates.count == 1, seed(candidates[0]) == wanted {
            return [Match(model: value, baseline: candidates[0])]
        }
        let exact = candidates.filter { seed($0) == wanted }
        let found = exact.isEmpty ? candidates.filter { wanted == nil || seed($0) == nil } : exact
        return found.map { Match(model: value, baseline: $0) }
    }
}
