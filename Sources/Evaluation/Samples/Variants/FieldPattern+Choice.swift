// Resolves paths that fit a pattern in several ways.
extension FieldPattern {
    /// Chooses one reading for each path: the one whose field values the most other paths allow too. For example,
    /// `wo_cfg_red_boat` fits `{model}_{sample}` in three ways.
    ///
    /// - Parameter candidates: each with at least one reading.
    func choose(among candidates: [(path: String, readings: [Reading])], _ counts: inout FileCounts)
        -> [Reading]
    {
        guard let example = candidates.firstIndex(where: { $0.readings.count > 1 }) else {
            return candidates.map { $0.readings[0] }
        }
        var frequencies: [[String]: Double] = [:]
        for candidate in candidates {
            let values = Set(candidate.readings.flatMap { $0.values.map { [$0.key, $0.value] } })
            for value in values { frequencies[value, default: 0] += 1 }
        }
        func support(_ reading: Reading) -> Double {
            fields.reduce(1) { $0 * frequencies[[$1, reading.values[$1] ?? ""], default: 1] }
        }

        func isWorse(_ one: Reading, than other: Reading) -> Bool {
            support(one) == support(other)
                ? one.wildcardLength > other.wildcardLength : support(one) < support(other)
        }

        let clashing = clashingSamples(among: candidates.map(\.readings))
        let chosen = candidates.map { candidate in
            let usable = candidate.readings.filter { !clashing.contains($0.values[Self.sample]) }
            let fullest = candidate.readings.min { $0.wildcardLength < $1.wildcardLength }
            return usable.max(by: isWorse) ?? fullest ?? candidate.readings[0]
        }
        let values = fields.map { "\($0) “\(chosen[example].values[$0] ?? "")”" }
        counts.note(
            .routine(
                "\(candidates[example].path) fits the pattern in several ways; it was read as \(values.joined(separator: ", "))"
            ))
        return chosen
    }

    /// The values of `{sample}` that would give two files the same sample, seed and variant, such as `A` for `A_fox_0304` and
    /// `A_owl_0305` in `{sample}_*`. They are discarded for all variants, so that these keep the same samples.
    private func clashingSamples(among candidates: [[Reading]]) -> Set<String?> {
        guard fields.contains(Self.sample) else { return [] }
        let possible = candidates.flatMap { Set($0.map(\.values)) }
        return Set(possible.twins(by: \.self).map { $0[0][Self.sample] })
    }
}
