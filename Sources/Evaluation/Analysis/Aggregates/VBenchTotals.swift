import Statistics

/// VBench-I2V's three totals of a variant.
///
/// Every dimension becomes n = (score − lower)/(upper − lower), which is not limited to 0…1. The I2V score is the weighted
/// mean of three dimensions, the quality score that of six, and the total the mean of both. Intervals: 95 %, from the
/// variance of that sum between samples.
/// Range: about 0…1, higher is better.
/// Source: VBench, `scripts/cal_i2v_final_score.py`. Differs: VBench counts missing dimensions as 0; here there are no
/// totals without all nine, but the limits between which the total lies.
package struct VBenchTotals: Sendable, Codable, Equatable {
    /// The total, or one of the two scores that it is the mean of.
    package enum Part: String, Sendable, Codable, CaseIterable {
        case i2v, quality, total

        package var title: String {
            switch self {
            case .i2v: "I2V score"
            case .quality: "Quality score"
            case .total: "Total"
            }
        }
    }

    /// A dimension, its limits and its weight.
    package struct Dimension: Sendable, Hashable {
        package var metric: String
        package var part: Part
        package var weight = 1.0
        package var lower = 0.0
        package var upper = 1.0

        func normalised(_ score: Double) -> Double { (score - lower) / (upper - lower) }

        /// Returns the weight of this dimension in the total or in one of its halves.
        func share(of part: Part) -> Double {
            if part == .total { return share(of: self.part) / 2 }
            return part == self.part
                ? weight / dimensions.filter { $0.part == part }.reduce(0) { $0 + $1.weight } : 0
        }
    }

    package static let dimensions = [
        Dimension(metric: "camera_motion", part: .i2v, weight: 0.1),
        Dimension(metric: "i2v_subject", part: .i2v, lower: 0.1462),
        Dimension(metric: "i2v_background", part: .i2v, lower: 0.2615),
        Dimension(metric: "subject_consistency", part: .quality, lower: 0.1462),
        Dimension(metric: "background_consistency", part: .quality, lower: 0.2615),
        Dimension(metric: "motion_smoothness", part: .quality, lower: 0.706, upper: 0.9975),
        Dimension(metric: "dynamic_degree", part: .quality, weight: 0.5),
        Dimension(metric: "aesthetic_quality", part: .quality),
        Dimension(metric: "imaging_quality", part: .quality),
    ]

    /// A value with its interval. The interval is nil if a dimension has fewer than two samples.
    package struct Value: Sendable, Codable, Equatable {
        package var value: Double
        package var interval: Interval?
    }

    /// Id of the variant.
    package var variantID: String
    /// Ids of the dimensions without a value, or with that of a trial on few videos. If there are any, there are no totals.
    package var missing: [String]
    package var i2v: Value?
    package var quality: Value?
    package var total: Value?
    /// The bounds of the total if the missing dimensions can have any score from 0 to 1.
    package var lowest: Double
    package var highest: Double

    private enum CodingKeys: String, CodingKey {
        case variantID = "system", missing, i2v, quality, total, lowest, highest
    }

    /// Fewest dimensions from which totals are of interest. Five are computed in most runs.
    private static let fewest = 6

    package static func isAsked(by metrics: [MetricInfo]) -> Bool {
        let asked = Set(metrics.map(\.id))
        return dimensions.count { asked.contains($0.metric) } >= fewest
    }

    /// Computes the totals of every variant that has at least six of the nine dimensions.
    package static func all(in content: ReportContent, _ aggregates: Aggregates) -> [VBenchTotals] {
        content.variants.map { VBenchTotals($0.id, aggregates) }
            .filter { dimensions.count - $0.missing.count >= fewest }
    }

    init(_ variantID: String, _ aggregates: Aggregates) {
        let scores = DimensionScores(variantID, aggregates)
        self.variantID = variantID
        missing = Self.dimensions.map(\.metric).filter { scores.means[$0] == nil }
        lowest = Self.combined(.total) { scores.means[$0] ?? 0 }
        highest = Self.combined(.total) { scores.means[$0] ?? 1 }
        guard missing.isEmpty else { return }
        i2v = scores.value(.i2v)
        quality = scores.value(.quality)
        total = scores.value(.total)
    }

    /// The total or one of its halves.
    ///
    /// - Parameter score: returns the score of a metric, from 0 to 1.
    package static func combined(_ part: Part, _ score: (_ metric: String) -> Double) -> Double {
        dimensions.reduce(0) { $0 + $1.share(of: part) * $1.normalised(score($1.metric)) }
    }

    package subscript(part: Part) -> Value? {
        switch part {
        case .i2v: i2v
        case .quality: quality
        case .total: total
        }
    }
}

/// The means of a variant's dimensions as VBench forms them, with what every sample adds to their deviations.
private struct DimensionScores {
    private(set) var means: [String: Double] = [:]
    /// The contribution of each sample to the deviation of the mean, by metric id and sample.
    private var deviations: [String: [String: Double]] = [:]
    private let groups: [String: String]

    /// Videos are weighted by their number of frames in the dimensions where VBench does that.
    init(_ variantID: String, _ aggregates: Aggregates) {
        groups = aggregates.sampleGroups
        for metric in VBenchTotals.dimensions.map(\.metric) where !aggregates.isTrial(variantID, metric) {
            guard let values = VBenchValues(aggregates.compared(variantID, metric)) else { continue }
            means[metric] = values.mean
            deviations[metric] = values.deviations
        }
    }

    /// A total, or its difference from another variant's, paired by sample.
    ///
    /// The interval is that of the mean of value + S·u_s over the S samples, where u_s is what sample s adds to the
    /// deviation; nil where a dimension has a single sample, whose spread is unknown.
    func value(_ part: VBenchTotals.Part, minus other: DimensionScores? = nil) -> VBenchTotals.Value {
        let value = total(part) - (other?.total(part) ?? 0)
        guard var sums = deviationsBySample(part) else { return .init(value: value) }
        if let other {
            guard let baselineDeviations = other.deviationsBySample(part) else { return .init(value: value) }
            sums.merge(baselineDeviations.mapValues { -$0 }, uniquingKeysWith: +)
        }
        let samples = Double(sums.count)
        let groups = RelatedSamples.groups([groups, other?.groups ?? [:]])
        // In a fixed order, so that the resamples are always the same.
        let terms = sums.sorted { $0.key < $1.key }.grouped { groups[$0.key] ?? $0.key }
            .map { $0.map { value + samples * $0.value } }
        let interval = ClusterBootstrap().interval(ofMean: terms)
        let lowest = VBenchTotals.combined(part) { _ in 0 }
        let highest = VBenchTotals.combined(part) { _ in 1 }
        return .init(
            value: value,
            interval: other == nil
                ? interval?.clamped(lower: lowest, upper: highest)
                : interval?.clamped(difference: value, width: highest - lowest))
    }

    func total(_ part: VBenchTotals.Part) -> Double { VBenchTotals.combined(part) { means[$0] ?? 0 } }

    private func deviationsBySample(_ part: VBenchTotals.Part) -> [String: Double]? {
        var sums: [String: Double] = [:]
        for dimension in VBenchTotals.dimensions {
            let slope = dimension.share(of: part) / (dimension.upper - dimension.lower)
            guard slope > 0, let bySample = deviations[dimension.metric] else { continue }
            guard bySample.count > 1 else { return nil }
            for (sample, deviation) in bySample { sums[sample, default: 0] += slope * deviation }
        }
        return sums
    }
}

extension VBenchTotals {
    /// The contribution of one dimension to a total: share · (score − lower)/(upper − lower).
    package struct Term: Sendable, Codable, Equatable {
        package var metric: String
        /// The mean score, or nil if the dimension was not measured.
        package var score: Double?
        package var lower: Double
        package var upper: Double
        package var share: Double
        package var adds: Double?
    }

    /// The dimensions that a total is made from.
    package static func terms(of part: Part, variantID: String, _ aggregates: Aggregates) -> [Term] {
        let scores = DimensionScores(variantID, aggregates)
        return dimensions.filter { $0.share(of: part) > 0 }.map { dimension in
            let (score, share) = (scores.means[dimension.metric], dimension.share(of: part))
            return Term(
                metric: dimension.metric, score: score, lower: dimension.lower, upper: dimension.upper,
                share: share, adds: score.map { share * dimension.normalised($0) })
        }
    }

    /// The difference between two variants in one total.
    package struct Difference: Sendable, Codable, Equatable {
        package var part: Part
        /// Titles of the two rows.
        package var variantID: String
        package var baseline: String
        package var value: Double
        package var baselineValue: Double
        /// The confidence interval of value − baselineValue, paired by sample.
        package var interval: Interval?

        private enum CodingKeys: String, CodingKey {
            case part, variantID = "variant", baseline, value, baselineValue, interval
        }
    }

    /// Returns the difference in each total, or an empty list if one of the variants lacks a dimension.
    static func differences(
        _ variant: Variant, _ aggregates: Aggregates, to baseline: Variant, _ others: Aggregates
    ) -> [Difference] {
        let scores = DimensionScores(variant.id, aggregates)
        let baselineScores = DimensionScores(baseline.id, others)
        guard min(scores.means.count, baselineScores.means.count) == dimensions.count else { return [] }
        return Part.allCases.map { part in
            Difference(
                part: part, variantID: variant.title, baseline: baseline.title, value: scores.total(part),
                baselineValue: baselineScores.total(part),
                interval: scores.value(part, minus: baselineScores).interval)
        }
    }
}
