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

        var title: String { self == .total ? "Total" : self == .quality ? "Quality score" : "Semantic score" }
    }

    /// Id of the system.
    package var system: String
    package var mode: VBenchDimension.Mode
    /// The value of each dimension as VBench averages it, by VBench's name.
    package var dimensions: [String: Double]
    /// VBench's names of the dimensions without a value, or with that of a trial on few videos.
    package var missing: [String]
    package var quality: VBenchTotals.Value?
    package var semantic: VBenchTotals.Value?
    package var total: VBenchTotals.Value?

    private enum CodingKeys: String, CodingKey {
        case system = "variant", mode = "protocol", dimensions, missing, quality, semantic, total
    }

    package subscript(part: Part) -> VBenchTotals.Value? {
        switch part {
        case .quality: quality
        case .semantic: semantic
        case .total: total
        }
    }

    /// Of every model and protocol for which all dimensions of Quality or of Semantic were asked for.
    static func all(in content: ReportContent, _ aggregates: Aggregates, _ bootstrap: ClusterBootstrap)
        -> [VBenchScores]
    {
        let asked = Set(content.metrics.map(\.id))
        return VBenchDimension.Mode.allCases.flatMap { mode -> [VBenchScores] in
            let isAsked = [Part.quality, .semantic].contains { part in
                dimensions(of: part).allSatisfy { !asked.isDisjoint(with: $0.metrics(mode)) }
            }
            guard isAsked else { return [] }
            return content.systems.map { VBenchScores($0.id, mode, content, aggregates, bootstrap) }
                .filter { !$0.dimensions.isEmpty }
        }
    }

    private init(
        _ system: String, _ mode: VBenchDimension.Mode, _ content: ReportContent, _ aggregates: Aggregates,
        _ bootstrap: ClusterBootstrap
    ) {
        var values: [String: VBenchValues] = [:]
        for dimension in VBenchDimension.all {
            guard let metric = content.metric(for: dimension, mode), !aggregates.isTrial(system, metric)
            else {
                continue
            }
            values[dimension.name] = VBenchValues(aggregates.compared(system, metric))
        }
        self.system = system
        self.mode = mode
        dimensions = values.mapValues(\.mean)
        missing = VBenchDimension.all.map(\.name).filter { values[$0] == nil }
        quality = Self.value(.quality, values, bootstrap)
        semantic = Self.value(.semantic, values, bootstrap)
        total = Self.value(.total, values, bootstrap)
    }

    /// - Parameter score: of a dimension, by its name, on the scale 0…1.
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
        let shareOfAspect = part != .total ? 1 : dimension.aspect == .quality ? 0.8 : 0.2
        return shareOfAspect * dimension.weight / weights
    }

    /// The interval is that of the mean of value + S·u_s over the S samples, where u_s is what sample s adds to the deviation
    /// in all dimensions together. There is none if a dimension has a single sample, whose spread is unknown.
    private static func value(_ part: Part, _ values: [String: VBenchValues], _ bootstrap: ClusterBootstrap)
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
        let terms = sums.sorted { $0.key < $1.key }.map { [value + scale * $0.value] }
        return VBenchTotals.Value(value: value, interval: bootstrap.interval(ofMean: terms))
    }

    private static func besselFactor(_ count: Int) -> Double {
        (Double(count) / Double(count - 1)).squareRoot()
    }
}
