import Statistics

/// The differences that a report lists: between pairs of variants, and the effects of a factorial ablation.
///
/// The verdicts come from `Evidence`. This type adds the interval and the p value before any correction. It compares all pairs
/// of variants or, if there are many, the planned pairs and the best variant against each other one.
public struct Comparisons: Sendable {
    /// The comparisons, sorted by pair of variants and then by metric. The list is empty for a run with a stopping rule.
    public private(set) var all: [Comparison] = []
    /// The pairs that are tested in at least one metric. The baseline of each is the variant that the tables list earlier.
    package private(set) var pairs: [Pair] = []
    /// The planned comparisons between ranked variants, by metric.
    package private(set) var contrasts: [Contrast] = []
    /// The main effects and interactions of factorial ablations, by metric.
    package private(set) var effects: [FactorialEffect] = []
    /// The results by metric id and pair. Each pair is stored in only one of its two orders.
    private var assessments: [String: [Pair: Assessment]] = [:]
    private var tested: Set<Pair> = []
    /// The tested pairs that do not depend on which variant is best in a metric.
    private var alwaysTested: Set<Pair> = []

    /// Ids of two variants.
    package struct Pair: Hashable {
        package var variantID: String
        package var baseline: String

        var reversed: Pair { Pair(variantID: baseline, baseline: variantID) }
    }

    /// Creates an empty list, for a report with a single variant.
    init() {}

    init(
        _ content: ReportContent, _ design: Design, _ aggregates: Aggregates, _ bootstrap: ClusterBootstrap,
        _ evidence: Evidence
    ) {
        let rows = RowPairs(content.variants)
        let stoppingPairs = content.stopping?.pairs.map(Pair.init) ?? []
        let requestedPairs = design.steps.map(Pair.init) + stoppingPairs + rows.againstStatedBaseline
        let common = design.testsAllPairs ? rows.all : rows.ordered(requestedPairs)
        alwaysTested = Set(common)
        // A model with another protocol than the ranked ones still has its own planned comparisons.
        let withOtherProtocol = Set(
            RankedVariants(content).apart.filter { !$0.isShort }.map(\.variantID))

        for metric in content.metrics {
            func assessment(_ contrast: VariantContrast) -> Assessment? {
                evidence.testWithInterval(contrast, in: metric, bootstrap)
            }
            let order = aggregates.bestFirst(in: metric).map(\.variantID)
            let againstBest = order.map { Pair(variantID: $0, baseline: order[0]) }
            let pairs = design.testsAllPairs ? common : rows.ordered(common + againstBest)
            tested.formUnion(pairs)
            for pair in pairs {
                assessments[metric.id, default: [:]][pair] = assessment(
                    VariantContrast(pair.variantID, against: pair.baseline))
            }

            let ranked = Set(aggregates.common[metric.id]?.variantIDs ?? [])
            for step in design.steps {
                let ends = [step.baseline, step.variant]
                guard ranked.isSuperset(of: ends) || withOtherProtocol.isSuperset(of: ends),
                    let stepTest = self.assessment(of: step.variant, against: step.baseline, in: metric.id)
                else { continue }
                contrasts.append(Contrast(metric: metric.id, step: step, assessment: stepTest))
            }
            for factorial in design.factorials where ranked.isSuperset(of: factorial.variants.values) {
                effects += FactorialEffect.all(of: factorial, in: metric, test: assessment)
            }
        }
        pairs = rows.ordered(Array(tested))
        all = pairs.flatMap { pair in
            content.metrics.compactMap { comparison(pair.variantID, with: pair.baseline, in: $0.id) }
        }
    }

    /// The comparisons among the selected variants.
    func showing(_ selection: Selection) -> Comparisons {
        var shown = self
        shown.pairs.removeAll { !selection.shows($0.variantID) || !selection.shows($0.baseline) }
        return shown
    }

    /// The comparison of two variants in one metric, if any.
    public func comparison(_ variantID: String, with baseline: String, in metric: String) -> Comparison? {
        let pair = Pair(variantID: variantID, baseline: baseline)
        guard tested.contains(pair) else { return nil }
        return assessment(of: variantID, against: baseline, in: metric).flatMap {
            Comparison(metric, pair, $0)
        }
    }

    /// One variant minus another, whichever comes first in the tables; nil if they have no videos in common.
    package func assessment(of variantID: String, against baseline: String, in metric: String) -> Assessment?
    {
        let pair = Pair(variantID: variantID, baseline: baseline)
        return assessments[metric]?[pair] ?? assessments[metric]?[pair.reversed]?.reversed
    }

    /// Whether two variants were tested against each other in every metric that has tests.
    package func hasTested(_ variantID: String, _ other: String) -> Bool {
        let pair = Pair(variantID: variantID, baseline: other)
        return alwaysTested.contains(pair) || alwaysTested.contains(pair.reversed)
    }

    /// A main effect or an interaction; nil unless the design is factorial.
    package func effect(_ components: [String], of design: Factorial, in metric: String)
        -> Assessment?
    {
        effects.first { $0.metric == metric && $0.model == design.title && $0.components == components }?
            .assessment
    }
}

extension Comparisons.Pair {
    package init(_ step: Design.Step) { self.init(variantID: step.variant, baseline: step.baseline) }

    /// Whether both variants take part in a planned comparison.
    package func isCovered(by design: Design) -> Bool { design.covers([variantID, baseline]) }
}

/// Lists the pairs of variants that may be compared. Both must share a protocol, and the baseline is the earlier table row.
struct RowPairs {
    private let rows: [Variant]
    private let indicesByID: [String: Int]

    init(_ variants: [Variant]) {
        rows = variants.filter(\.competes)
        indicesByID = Dictionary(rows.enumerated().map { ($1.id, $0) }) { first, _ in first }
    }

    var all: [Comparisons.Pair] {
        rows.indices.flatMap { row in (0..<row).compactMap { pair(row, above: $0) } }
    }

    /// The pairs of each variant with the named baseline or the default variant. The list is empty if there is neither.
    var againstStatedBaseline: [Comparisons.Pair] {
        guard let baseline = rows.namedBaseline.flatMap({ indicesByID[$0.id] }) else { return [] }
        return rows.indices.filter { $0 != baseline }.compactMap { pair($0, above: baseline) }
    }

    /// Returns the given pairs that may be compared, without duplicates, in the direction and order of `all`.
    func ordered(_ pairs: [Comparisons.Pair]) -> [Comparisons.Pair] {
        let indices = pairs.map {
            [indicesByID[$0.variantID], indicesByID[$0.baseline]].compactMap(\.self).sorted(by: >)
        }
        return Set(indices.filter { $0.count == 2 && $0[0] != $0[1] }).sorted {
            $0.lexicographicallyPrecedes($1)
        }
        .compactMap { pair($0[0], above: $0[1]) }
    }

    private func pair(_ row: Int, above: Int) -> Comparisons.Pair? {
        guard rows[above].sharesProtocol(with: rows[row]) else { return nil }
        return Comparisons.Pair(variantID: rows[row].id, baseline: rows[above].id)
    }
}

/// The difference between two variants in one metric, on the same samples and seeds.
public struct Comparison: Sendable, Codable, Equatable {
    /// The test behind the verdict.
    public enum Method: String, Sendable, Codable {
        /// The sign-flip permutation test of all paired scores of a report together.
        case maxT = "max_t"
        /// Delete-block jackknife of the difference of two set values.
        case jackknife
    }

    /// Id of the metric.
    public var metric: String
    /// Id of the variant.
    package var variantID: String
    /// Id of the variant it is compared with.
    public var baseline: String
    /// Variant minus baseline, unscaled.
    public var difference: Double
    /// Number of pairs of videos, or of blocks for set values.
    public var count: Int
    public var method: Method
    /// The two-sided p value before any correction. It is 1 if no test is valid for these data.
    public var pValue: Double
    /// The p-value after the correction over all tests of the report.
    public var adjustedPValue: Double
    /// False if there are too few samples for a significant result, or if a defect could explain one.
    public var isDecidable: Bool
    /// This property and the following ones are copied from the ``Assessment``.
    package var verdict: Verdict?
    package var interval: Interval?
    package var margin: Double?
    package var tests: Int?
    package var notTested: Shortfall?
    package var differences: [ConditionDifference]?
    package var kernel: KernelTest?
    private var pageVerdict: Verdict?
    private var pageMargin: Double?

    private enum CodingKeys: String, CodingKey {
        case metric, variantID = "variant", baseline, difference, count, method, pValue, adjustedPValue,
            isDecidable, verdict, interval, margin, tests, notTested, differences, kernel, pageVerdict,
            pageMargin
    }

    /// Significance level.
    public static let level = 0.05

    public var isSignificant: Bool { isDecidable && adjustedPValue < Self.level }

    /// Returns nil unless the assessment comes from one of the tests of `Method`, which excludes sequential tests.
    fileprivate init?(_ metric: String, _ pair: Comparisons.Pair, _ assessment: Assessment) {
        guard let method = Method(rawValue: assessment.method.rawValue) else { return nil }
        self.metric = metric
        variantID = pair.variantID
        baseline = pair.baseline
        difference = assessment.difference
        count = assessment.count
        self.method = method
        pValue = assessment.pValue ?? 1
        adjustedPValue = assessment.adjustedPValue ?? 1
        isDecidable = assessment.isTested
        verdict = assessment.verdict
        interval = assessment.interval
        margin = assessment.margin
        tests = assessment.tests
        notTested = assessment.notTested
        differences = assessment.differences
        kernel = assessment.kernel
        pageVerdict = verdict
        pageMargin = margin
    }
}

extension ReportContent.SetValue {
    /// Whether more than half of the value comes from the set being small, or its 95 % margin is more than half of it.
    var isMostlyNoise: Bool {
        let isMostlyBias = result.approximateBias.map { abs($0) > abs(result.value) / 2 } ?? false
        let margin = 2 * (result.standardError ?? 0)
        return isMostlyBias || margin > abs(result.value) / 2
    }
}
