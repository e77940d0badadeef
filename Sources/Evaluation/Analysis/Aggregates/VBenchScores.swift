import Statistics

/// The Quality, Semantic and Total scores of VBench's leaderboard, for one model and one protocol.
///
/// Every dimension becomes n = (score − lower)/(upper − lower), which is not limited to 0…1. Quality is the weighted mean of
/// seven dimensions, Semantic the mean of nine, and Total = 0.8 Quality + 0.2 Semantic.
/// Range: about 0…1, higher is better.
/// Source: VBench, `scripts/cal_final_score.py`. Differs: VBench counts a missing dimension as 0; here a score is missing if
/// one of its dimensions is.
package struct VBenchScores: Sendable, Codable, Equatable {
    package enum Part: String, Sendable, CaseIterable {
        case quality, semantic, total

        package var title: String {
            switch self {
            case .quality: "Quality score"
            case .semantic: "Semantic score"
            case .total: "Total"
            }
        }
    }

    /// Id of the variant.
    package var variantID: String
    package var mode: VBenchDimension.Mode
    /// The value of each dimension as VBench averages it, by VBench's name.
    package var dimensions: [String: Double]
    /// VBench's names of the dimensions without a value, or with that of a trial on few videos.
    package var missing: [String]
    /// Found and expected videos of each dimension; nil on other prompts than VBench's.
    package var coverage: [String: VBenchCoverage.Count]?
    package var quality: VBenchTotals.Value?
    package var semantic: VBenchTotals.Value?
    package var total: VBenchTotals.Value?

    private enum CodingKeys: String, CodingKey {
        case variantID = "variant", mode = "protocol", dimensions, missing, coverage, quality, semantic, total
    }

    package subscript(part: Part) -> VBenchTotals.Value? {
        switch part {
        case .quality: quality
        case .semantic: semantic
        case .total: total
        }
    }

    /// Whether the metrics include all dimensions of the Quality score or of the Semantic score.
    package static func isAsked(_ mode: VBenchDimension.Mode, by metrics: [MetricInfo]) -> Bool {
        let asked = Set(metrics.map(\.id))
        return [Part.quality, .semantic].contains { part in
            dimensions(of: part).allSatisfy { !asked.isDisjoint(with: $0.metrics(mode)) }
        }
    }

    /// Computes the scores of every model, in each protocol for which all dimensions of Quality or of Semantic were requested.
    static func all(in content: ReportContent, _ aggregates: Aggregates, _ bootstrap: ClusterBootstrap)
        -> [VBenchScores]
    {
        VBenchDimension.Mode.allCases.flatMap { mode -> [VBenchScores] in
            guard isAsked(mode, by: content.metrics) else { return [] }
            return content.variants.map { VBenchScores($0.id, mode, content, aggregates, bootstrap) }
                .filter { !$0.dimensions.isEmpty }
        }
    }

    private init(
        _ variantID: String, _ mode: VBenchDimension.Mode, _ content: ReportContent, _ aggregates: Aggregates,
        _ bootstrap: ClusterBootstrap
    ) {
        var values: [String: VBenchValues] = [:]
        for dimension in VBenchDimension.all {
            guard let metric = content.metric(for: dimension, mode, aggregates),
                !aggregates.isTrial(variantID, metric)
            else {
                continue
            }
            values[dimension.name] = VBenchValues(
                aggregates.compared(variantID, metric), hasVBenchPrompts: content.hasVBenchPrompts)
        }
        self.variantID = variantID
        self.mode = mode
        dimensions = values.mapValues(\.mean)
        missing = VBenchDimension.all.map(\.name).filter { values[$0] == nil }
        coverage = VBenchCoverage(of: variantID, mode, content, aggregates).map { coverage in
            Dictionary(uniqueKeysWithValues: coverage.dimensions.map { ($0.name, $0.count) })
        }
        quality = Self.value(.quality, values, content.sampleGroups, bootstrap)
        semantic = Self.value(.semantic, values, content.sampleGroups, bootstrap)
        total = Self.value(.total, values, content.sampleGroups, bootstrap)
    }

    /// Returns the weighted mean of the normalised dimensions of a part.
    ///
    /// - Parameter score: returns the score of a dimension, given its name, on the scale 0…1.
    package static func combined(_ part: Part, _ score: (String) -> Double) -> Double {
        dimensions(of: part).reduce(0) { $0 + share(of: $1, in: part) * $1.normalised(score($1.name)) }
    }

    static func dimensions(of part: Part) -> [VBenchDimension] {
        VBenchDimension.all.filter { part == .total || ($0.aspect == .quality) == (part == .quality) }
    }

    private static func share(of dimension: VBenchDimension, in part: Part) -> Double {
        let weights = VBenchDimension.all.filter { $0.aspect == dimension.aspect }.reduce(0) {
            $0 + $1.weight
        }
        let shareInTotal = dimension.aspect == .quality ? 0.8 : 0.2
        let shareOfAspect = part == .total ? shareInTotal : 1
        return shareOfAspect * dimension.weight / weights
    }

    /// Returns one of the three scores with its confidence interval, or nil if one of its dimensions is missing.
    ///
    /// The score is a weighted sum of means over different samples, so it has no per-sample values to bootstrap. Each of the S
    /// samples therefore gets the pseudo-value score + S·u, where u is what the sample adds to the deviations of all
    /// dimensions. There is no interval if a dimension has a single sample, whose spread is unknown.
    private static func value(
        _ part: Part, _ values: [String: VBenchValues], _ groups: [String: String],
        _ bootstrap: ClusterBootstrap
    )
        -> VBenchTotals.Value?
    {
        guard dimensions(of: part).allSatisfy({ values[$0.name] != nil }) else { return nil }
        let value = combined(part) { values[$0]?.mean ?? 0 }
        var sums: [String: Double] = [:]
        for dimension in dimensions(of: part) {
            let deviations = values[dimension.name]?.deviations ?? [:]
            guard deviations.count > 1 else { return VBenchTotals.Value(value: value) }
            // Each dimension has its own mean, which takes one degree of freedom from its own samples.
            let slope =
                share(of: dimension, in: part) / (dimension.upper - dimension.lower)
                * besselFactor(deviations.count)
            for (sample, deviation) in deviations { sums[sample, default: 0] += slope * deviation }
        }
        // The interval of a mean applies that factor for all samples itself.
        let scale = Double(sums.count) / besselFactor(sums.count)
        // In a fixed order, so that the resamples are always the same.
        let terms = sums.sorted { $0.key < $1.key }.grouped { groups[$0.key] ?? $0.key }
            .map { $0.map { value + scale * $0.value } }
        let interval = bootstrap.interval(ofMean: terms)?
            .clamped(
                lower: min(value, combined(part) { _ in 0 }), upper: max(value, combined(part) { _ in 1 }))
        return VBenchTotals.Value(value: value, interval: interval)
    }

    private static func besselFactor(_ count: Int) -> Double {
        (Double(count) / Double(count - 1)).squareRoot()
    }
}

extension VBenchDimension.Mode {
    package var title: String { self == .long ? "VBench-Long" : "VBench" }
}

extension Report {
    /// VBench-I2V's totals, unless the report has only the six dimensions that it shares with the other leaderboard.
    package var shownTotals: [VBenchTotals] {
        let i2vMetrics = VBenchTotals.dimensions.filter { $0.part == .i2v }.map(\.metric)
        return vbenchScores.isEmpty || content.metrics.contains { i2vMetrics.contains($0.id) } ? totals : []
    }

    /// The weights of the metrics behind a score.
    package func weights(of part: VBenchScores.Part, in scores: VBenchScores) -> [Provenance?] {
        let ids = VBenchScores.dimensions(of: part).map { content.metric(for: $0, scores.mode, aggregates) }
        return content.metrics.filter { ids.contains($0.id) }.map(\.weights)
    }

    /// The leaderboard's scores for a terminal: a line for each model and protocol, then what limits their meaning.
    package var vbenchScoreLines: [String] {
        func percent(_ value: Double) -> String { NumberFormat.fixed(value, decimals: 2, scale: 100) }
        let lines = vbenchScores.map { scores in
            let values = VBenchScores.Part.allCases.compactMap { part in
                scores[part].map { value in
                    let mark = Provenance.warning(weights(of: part, in: scores))?.mark ?? ""
                    let ends = value.interval.map { " [\(percent($0.lower)), \(percent($0.upper))]" } ?? ""
                    return "\(part.title) \(percent(value.value))\(mark)\(ends)"
                }
            }
            let gap =
                scores.missing.isEmpty ? [] : ["no Total without \(scores.missing.joined(separator: ", "))"]
            let name = content.variants.count > 1 ? " of \(content.title(of: scores.variantID))" : ""
            return "\(scores.mode.title) scores\(name): \((values + gap).joined(separator: "; "))"
        }
        let modes = vbenchScores.filter { $0.quality != nil || $0.semantic != nil }.map(\.mode)
        let counts = VBenchDimension.Mode.allCases.flatMap(vbenchCoverage).map { coverage in
            let name = content.variants.count > 1 ? " of \(content.title(of: coverage.variantID))" : ""
            return "\(coverage.mode.title) videos\(name), found/expected: \(coverage.text)"
        }
        let warning = lacksVBenchVideos ? [VBenchCoverage.warning] : []
        return lines + counts + warning + modes.flatMap { content.vbenchCaveats($0, aggregates) }.uniqued()
    }
}
