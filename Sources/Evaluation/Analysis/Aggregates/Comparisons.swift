import Statistics

/// The pairwise comparisons of a report. Only systems with the same protocol and kind of weights are compared.
///
/// Scores of single videos are compared by permutation, distribution metrics by a jackknife of the difference. Ranked
/// systems are compared on the samples that their means are about, others on those that both have. Every metric is a
/// question of its own: p values are corrected over the pairs of systems in one metric. The comparisons that the factors
/// plan are corrected separately from the others, which are all remaining pairs or, among many variants, the best against
/// the rest. A run with a stopping rule has sequential tests instead.
public struct Comparisons: Sendable {
    /// Sorted by pair of systems, then by metric. Empty for a run with a stopping rule.
    public private(set) var all: [Comparison] = []
    /// The pairs that are tested in some metric: a row, and one above it.
    package private(set) var pairs: [Pair] = []
    /// The planned comparisons between ranked variants, by metric.
    package private(set) var contrasts: [Contrast] = []
    /// The main effects and interactions of factorial ablations, by metric.
    package private(set) var effects: [FactorialEffect] = []
    /// By metric. A pair is there in one of its two orders.
    private var assessments: [String: [Pair: Assessment]] = [:]
    private var tested: Set<Pair> = []
    /// Those of them that do not depend on which system is best in a metric.
    private var alwaysTested: Set<Pair> = []

    /// Ids of two systems.
    package struct Pair: Hashable {
        package var system: String
        package var baseline: String

        var reversed: Pair { Pair(system: baseline, baseline: system) }
    }

    /// None, for a system that is alone.
    init() {}

    public init(_ content: ReportContent, test: PairedPermutationTest = PairedPermutationTest()) {
        let content = content.withFactors
        self.init(
            content.metrics, in: nil, content, Design(content.systems), Aggregates(content),
            ClusterBootstrap(), test)
    }

    /// - Parameter category: nil for all videos. Within a category, only ranked systems are compared.
    init(
        _ metrics: [MetricInfo], in category: String?, _ content: ReportContent, _ design: Design,
        _ aggregates: Aggregates,
        _ bootstrap: ClusterBootstrap, _ test: PairedPermutationTest = PairedPermutationTest()
    ) {
        let rows = RowPairs(content.systems)
        let awaited = content.stopping?.pairs.map(Pair.init) ?? []
        let asked = design.steps.map(Pair.init) + awaited + rows.againstStatedBaseline
        let common = design.testsAllPairs ? rows.all : rows.ordered(asked)
        alwaysTested = Set(common)
        // A model with another kind of weights than the ranked ones still has its own planned comparisons.
        let apart = Set(
            category == nil ? RankedSystems(content).apart.filter { !$0.isShort }.map(\.system) : [])
        for metric in metrics {
            var method = Assessment.Method(metric, content.margins, bootstrap)
            method.test = test
            let ranked = Set(aggregates.common[metric.id]?.systems ?? [])
            let pairs =
                design.testsAllPairs
                ? common : rows.ordered(common + Self.againstBest(in: metric, category, aggregates))
            tested.formUnion(pairs)
            func isRanked(_ pair: Pair) -> Bool {
                ranked.contains(pair.system) && ranked.contains(pair.baseline)
            }
            var columns: [String: ScoreColumn] = [:]
            for system in content.systems {
                let scores = aggregates.all(system.id, metric.id, category: category)
                columns[system.id] = ScoreColumn(
                    system.id, metric, in: content, scores: scores, set: aggregates.set(system.id, metric.id))
            }
            // Systems that are not ranked make no difference to those that are: their tests are corrected separately.
            let groups = [pairs.filter(isRanked), category == nil ? pairs.filter { !isRanked($0) } : []]
            for family in groups.flatMap({ families(of: $0, design) }) {
                assess(family, among: columns, method)
            }
            guard category == nil else { continue }
            for step in design.steps
            where isRanked(Pair(step)) || apart.isSuperset(of: [step.baseline, step.variant]) {
                guard let found = assessments[metric.id]?[Pair(step)] else { continue }
                contrasts.append(Contrast(metric: metric.id, step: step, assessment: found))
            }
            guard !content.isSequential(metric.id) else { continue }
            effects += design.factorials.flatMap {
                FactorialEffect.all(of: $0, in: metric, content, aggregates, bootstrap)
            }
        }
        pairs = rows.ordered(Array(tested))
        all = pairs.flatMap { pair in
            metrics.compactMap { comparison(pair.system, with: pair.baseline, in: $0.id) }
        }
    }

    /// The comparisons among the selected variants.
    func showing(_ selection: Selection) -> Comparisons {
        var shown = self
        shown.pairs.removeAll { !selection.shows($0.system) || !selection.shows($0.baseline) }
        return shown
    }

    /// The system with the best mean against every other ranked one.
    ///
    /// A correction over these alone is enough to say who is worse than the best: the truly best system is excluded only if
    /// one of its own comparisons goes wrong. Source: Hsu (1996), Multiple Comparisons, chapter 4.
    private static func againstBest(in metric: MetricInfo, _ category: String?, _ aggregates: Aggregates)
        -> [Pair]
    {
        let order = aggregates.bestFirst(in: metric, category: category)
        return order.map { Pair(system: $0.system, baseline: order[0].system) }
    }

    /// Divides pairs into the families of the planned comparisons, and the rest. A planned comparison keeps its baseline,
    /// whatever the order of the rows.
    private func families(of pairs: [Pair], _ design: Design) -> [[Pair]] {
        let available = Set(pairs + pairs.map(\.reversed))
        let planned = design.families.map { $0.map(Pair.init).filter(available.contains) }
        let taken = Set(planned.joined())
        return planned + [pairs.filter { !taken.contains($0) && !taken.contains($0.reversed) }]
    }

    /// - Parameter columns: those of one metric, by system.
    private mutating func assess(
        _ family: [Pair], among columns: [String: ScoreColumn], _ method: Assessment.Method
    ) {
        var measured: [Assessment] = []
        var pairs: [Pair] = []
        for pair in family {
            guard let model = columns[pair.system], let baseline = columns[pair.baseline] else { continue }
            let both = ColumnPair(model, baseline)
            let differences = both.differences.filter { $0.canAffect(model.metric) }
            guard var assessment = both.assessment(method) else { continue }
            assessment.differences = differences.isEmpty ? nil : differences
            measured.append(assessment)
            pairs.append(pair)
        }
        guard let metric = columns.first?.value.metric.id else { return }
        for (pair, assessment) in zip(pairs, Assessment.corrected(measured)) {
            assessments[metric, default: [:]][pair] = assessment
        }
    }

    /// The comparison of two systems in one metric, if any.
    public func comparison(_ system: String, with baseline: String, in metric: String) -> Comparison? {
        let pair = Pair(system: system, baseline: baseline)
        guard tested.contains(pair) else { return nil }
        return assessment(of: system, against: baseline, in: metric).flatMap { Comparison(metric, pair, $0) }
    }

    /// One system minus another, whichever comes first in the tables; nil if they have no videos in common.
    package func assessment(of system: String, against baseline: String, in metric: String) -> Assessment? {
        let pair = Pair(system: system, baseline: baseline)
        return assessments[metric]?[pair] ?? assessments[metric]?[pair.reversed]?.reversed
    }

    /// Whether two systems were tested against each other in every metric that has tests.
    package func hasTested(_ system: String, _ other: String) -> Bool {
        let pair = Pair(system: system, baseline: other)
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
    package init(_ step: Design.Step) { self.init(system: step.variant, baseline: step.baseline) }

    /// Whether planned comparisons stand for this pair.
    package func isCovered(by design: Design) -> Bool { design.covers([system, baseline]) }
}

/// The pairs of a report's rows that may be compared: each a row and one above it.
struct RowPairs {
    private let rows: [System]
    private let places: [String: Int]

    init(_ systems: [System]) {
        rows = systems.filter(\.competes)
        places = Dictionary(rows.enumerated().map { ($1.id, $0) }) { first, _ in first }
    }

    var all: [Comparisons.Pair] {
        rows.indices.flatMap { row in (0..<row).compactMap { pair(row, above: $0) } }
    }

    /// Each row against the one that the user has named as the baseline, wherever that stands; empty if there is none.
    var againstStatedBaseline: [Comparisons.Pair] {
        guard let baseline = rows.firstIndex(where: { $0.isBaseline == true }) else { return [] }
        return rows.indices.filter { $0 != baseline }.compactMap { pair($0, above: baseline) }
    }

    /// Those of some pairs that are among `all`, once each and in its order.
    func ordered(_ pairs: [Comparisons.Pair]) -> [Comparisons.Pair] {
        let indices = pairs.map { [places[$0.system], places[$0.baseline]].compactMap(\.self).sorted(by: >) }
        return Set(indices.filter { $0.count == 2 && $0[0] != $0[1] }).sorted {
            $0.lexicographicallyPrecedes($1)
        }
        .compactMap { pair($0[0], above: $0[1]) }
    }

    private func pair(_ row: Int, above: Int) -> Comparisons.Pair? {
        guard ColumnPair.canCompare(rows[above], rows[row]) else { return nil }
        return Comparisons.Pair(system: rows[row].id, baseline: rows[above].id)
    }
}

/// The difference between two systems in one metric, on the same samples and seeds.
public struct Comparison: Sendable, Codable, Equatable {
    /// The test behind the p-value.
    public enum Method: String, Sendable, Codable {
        /// Sign permutation test of paired scores: exact, or with random permutations.
        case permutation, drawnPermutation = "drawn_permutation"
        /// Delete-block jackknife of the difference of two set values.
        case jackknife
    }

    /// Id of the metric.
    public var metric: String
    /// Id of the system.
    public var system: String
    /// Id of the system it is compared with.
    public var baseline: String
    /// System minus baseline, unscaled.
    public var difference: Double
    /// Number of pairs of videos, or of blocks for set values.
    public var count: Int
    public var method: Method
    /// Two-sided; 1 if no test holds for these data.
    public var pValue: Double
    /// The p-value after Holm's correction in this metric: over the planned contrasts of an ablation, or over the other pairs.
    public var adjustedPValue: Double
    /// Whether there are enough samples for a significant result.
    public var isDecidable: Bool
    /// As in ``Assessment``. Files of earlier versions have none of these.
    package var verdict: Verdict?
    package var interval: Interval?
    package var margin: Double?
    package var tests: Int?
    package var notTested: Shortfall?
    package var differences: [BasisDifference]?
    package var kernel: KernelTest?

    private enum CodingKeys: String, CodingKey {
        case metric, system = "variant", baseline, difference, count, method, pValue, adjustedPValue,
            isDecidable, verdict, interval, margin, tests, notTested, differences, kernel
    }

    /// Significance level.
    public static let level = 0.05

    public var isSignificant: Bool { isDecidable && adjustedPValue < Self.level }

    /// nil for a sequential test.
    fileprivate init?(_ metric: String, _ pair: Comparisons.Pair, _ assessment: Assessment) {
        guard let method = Method(rawValue: assessment.method.rawValue) else { return nil }
        self.metric = metric
        system = pair.system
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
    }
}

extension ReportContent.SetValue {
    /// Whether more than half of the value comes from the set being small, or its 95 % margin is more than half of it.
    var isMostlyNoise: Bool {
        let bias = result.approximateBias.map { abs($0) > abs(result.value) / 2 } ?? false
        return bias || 2 * (result.standardError ?? 0) > abs(result.value) / 2
    }
}
