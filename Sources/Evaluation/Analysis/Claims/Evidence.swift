import Statistics
import Synchronization

/// All tests behind the sentences, marks, charts and files of a report. They share one error rate, over metrics, contrasts and the
/// test sets of a sweep.
///
/// A contrast is a variant against a baseline, or the mean of several variants against the mean of several baselines. The error
/// rate is the 5 % chance that a report asserts any false difference. The initialiser divides it into `shares` for the kinds of
/// test, and sets up one joint permutation test (max-T) of all per-video scores.
///
/// `test(_:in:)` then judges one contrast in one metric. It takes the result from the joint test or, if the metric is not part
/// of that, runs a separate one. Finally it withholds the verdict if a confound, such as another frame rate, can explain the
/// result.
///
/// A distribution metric, such as FVD, has one value for a whole set of videos. Some also have `SampleScores`, a substitute score
/// for each sample, with which they join the joint test. A metric is *sequential* if the run stops as soon as its comparisons are
/// decided. The comparisons that the stopping rule waits for are called *awaited*.
package final class Evidence: Sendable {
    /// The kinds of test. The kinds that occur in a report divide its error rate in proportion to their weights.
    package enum Part {
        /// The tests of per-video scores, and of the `SampleScores` of distribution metrics.
        case scores
        /// The tests of distribution metrics that have no `SampleScores`.
        case distributions
        case categories
        /// The comparisons that a stopping rule waited for, and the other ones of such a run.
        case awaited, sequential

        var weight: Double {
            switch self {
            case .scores: 0.9
            case .awaited: 0.7
            case .distributions: 0.2
            case .categories, .sequential: 0.1
            }
        }
    }

    private struct TestKey: Hashable {
        var contrast: VariantContrast
        var metric: String
    }

    private let content: ReportContent
    /// The means, with no value marked as disputed yet. Disputes follow from these tests.
    let aggregates: Aggregates
    /// The variants that are tested, which excludes real videos and controls.
    private let variants: [Variant]
    /// The index of each of `variants`, by id.
    private let positions: [String: Int]
    private let rows: VideoRows
    private let maxT: MaxTTest
    /// Ids of the metrics in `maxT`, in the order of its tables.
    private let jointMetricIDs: [String]
    private let awaited: Set<TestKey>
    private let search: ConfoundSearch
    private let allowed: Allowances
    /// The part of the error rate for one test of each kind. All scores are one test, and so are all categories.
    package let shares: [Part: Double]
    private let samplesNeeded: Int
    private let cachedTests = Mutex<[TestKey: Assessment?]>([:])

    /// The part of the error rate for one interval that can show a distribution metric to be equivalent. A false equivalence is
    /// another error than a false difference, so this takes nothing from `shares`.
    private let equivalenceShare: Double

    private static let leastShareOfScores = 0.7

    /// The fewest independent samples with which a report gives verdicts. The dry run asks for the same number.
    package static func samplesNeeded(for design: Design, testSetCount: Int) -> Int {
        let comparisons =
            design.families.map(\.count).max() ?? design.variants.prefix(4).map(\.id).allPairs.count
        // A permutation test of N samples has only 2^N patterns of signs, which limits how small a p value can be. The samples
        // must suffice for a correction over the comparisons, of which at most four count, and for one over the test sets.
        return max(
            Shortfall.fewestSamples(tests: min(4, comparisons)),
            PairedPermutationTest.minimumClusters(
                level: Comparison.level * leastShareOfScores, tests: testSetCount)
        )
    }

    init(_ content: ReportContent, _ design: Design, _ aggregates: Aggregates) {
        let variants = content.variants.filter(\.competes)
        let positions = Dictionary(uniqueKeysWithValues: zip(variants.map(\.id), 0...))
        // Sort the metrics by their kind of test. A metric needs values of at least two variants.
        let testable = content.metrics.filter { metric in
            variants.count { aggregates.group(variantID: $0.id, metric: metric.id) != nil } > 1
                && !content.hasSmallSets(in: metric)
        }
        let distributionMetricIDs = Set(content.setValues.map(\.metric))
        let fixedSizeMetrics = testable.filter { !content.isSequential($0.id) }
        let perVideoMetrics = fixedSizeMetrics.filter { !distributionMetricIDs.contains($0.id) }
        let metricsWithSampleScores = fixedSizeMetrics.filter { metric in
            variants.count { aggregates.set($0.id, metric.id)?.sampleScores != nil } > 1
        }
        let jointMetrics = perVideoMetrics + metricsWithSampleScores
        let awaited = Self.testKeys(of: content.stopping)

        // A run that stops early needs its share before all metrics have values.
        let sequential = content.metrics.count { content.isSequential($0.id) && $0.unavailable == nil }

        let compoundContrasts = design.compoundContrasts
        let pairCount = variants.count * (variants.count - 1) / 2
        // The number of tests of each kind. The joint test counts as one, and so do all categories together.
        let counts: [Part: Int] = [
            .scores: min(1, jointMetrics.count),
            .categories: content.testSet.categories.count > 1 ? min(1, perVideoMetrics.count) : 0,
            .distributions: (fixedSizeMetrics.count - jointMetrics.count)
                * (pairCount + compoundContrasts.count),
            .awaited: awaited.count,
            .sequential: sequential * pairCount - awaited.count,
        ].filter { $0.value > 0 }
        // Sorting makes the rounding of the sum independent of the dictionary's order.
        let totalWeight = counts.keys.map(\.weight).sorted().reduce(0, +) * Double(content.testSetCount)
        shares = Dictionary(
            uniqueKeysWithValues: counts.map { part, testCount in
                (part, part.weight / totalWeight / Double(testCount))
            })

        let intervalCount =
            content.testSetCount * metricsWithSampleScores.count * (pairCount + compoundContrasts.count)
        equivalenceShare = Part.distributions.weight / Double(max(1, intervalCount))

        // The joint test has a table for each metric, with a column for each variant and a row for each sample and seed.
        let scores = jointMetrics.map { metric in
            variants.map {
                aggregates.set($0.id, metric.id)?.sampleScores?.scores ?? aggregates.all($0.id, metric.id)
            }
        }
        let rows = VideoRows(scores.flatMap(\.self), groups: content.sampleGroups)
        let contrasts = compoundContrasts.map { MaxTTest.Contrast($0, positions) }
        maxT = MaxTTest(
            zip(jointMetrics, scores).map { metric, scoresByVariant in
                .init(
                    columns: scoresByVariant.map(rows.values), contrasts: contrasts,
                    isRate: metric.isRate == true)
            },
            clusters: rows.clusters, level: Comparison.level * shares[.scores, default: 1])

        jointMetricIDs = jointMetrics.map(\.id)
        samplesNeeded = Self.samplesNeeded(for: design, testSetCount: content.testSetCount)
        self.content = content
        self.aggregates = aggregates
        self.variants = variants
        self.positions = positions
        self.rows = rows
        self.awaited = awaited
        search = ConfoundSearch(content, design, aggregates)
        allowed = content.allowed ?? Allowances()
    }

    private static func testKeys(of rule: StoppingRule?) -> Set<TestKey> {
        guard let rule else { return [] }
        let contrasts = rule.pairs.map { VariantContrast($0.variant, against: $0.baseline) }
        return Set(
            contrasts.flatMap { contrast in rule.metrics.map { TestKey(contrast: contrast, metric: $0) } })
    }

    package func test(of variant: String, against baseline: String, in metric: MetricInfo) -> Assessment? {
        test(VariantContrast(variant, against: baseline), in: metric)
    }

    /// Returns the corrected test of a contrast, after confounds have been checked. Results are cached.
    ///
    /// - Parameter contrast: a pair, or one of ``Design/compoundContrasts``.
    /// - Returns: nil if its variants cannot be compared.
    func test(_ contrast: VariantContrast, in metric: MetricInfo) -> Assessment? {
        // A relative margin is that of the earlier variant, so that both directions get the same verdict.
        let variantPosition = positions[contrast.variants[0]] ?? 0
        let baselinePosition = positions[contrast.baselines[0]] ?? 0
        if variantPosition < baselinePosition {
            return test(contrast.reversed, in: metric)?.reversed
        }
        let key = TestKey(contrast: contrast, metric: metric.id)
        if let known = cachedTests.withLock({ $0[key] }) { return known }

        // Verdicts on motion are “higher” and “lower”.
        let metric = metric.withNeutralMotion
        let confounds = search.confounds(of: contrast, in: metric)
        // Scores against different cuts of the reference videos are different quantities.
        var result = confounds.contains { $0.kind == .cut } ? nil : measure(contrast, in: metric)
        result = result?.screened(by: confounds, in: metric, allowed: allowed) {
            measure(contrast, in: metric, without: $0)
        }
        if result?.difference == 0,
            zip(contrast.variants, contrast.baselines).allSatisfy(content.haveIdenticalVideos)
        {
            result?.isIdentical = true
        }
        cachedTests.withLock { [result] in $0[key] = .some(result) }
        return result
    }

    /// Returns the test together with its uncorrected interval and p value, which take longer to compute than the verdict.
    func testWithInterval(_ contrast: VariantContrast, in metric: MetricInfo, _ bootstrap: ClusterBootstrap)
        -> Assessment?
    {
        guard let test = test(contrast, in: metric) else { return nil }
        guard test.method == .maxT else { return test.completed(by: nil) }
        let method = Assessment.Method(metric, content.margins, bootstrap)
        return test.completed(by: columns(of: contrast, in: metric).assessment(method))
    }

    /// Returns the confounds of a contrast. Nearly every pair under the common protocol differs in resampling, so resampling is
    /// included only if it has cost the verdict.
    func confounds(of contrast: VariantContrast, in metric: MetricInfo) -> [Confound] {
        search.confounds(of: contrast, in: metric).filter { confound in
            confound.kind != .resampling
                || test(contrast, in: metric)?.notTested?.causes?.contains(.resampling) == true
        }
    }

    /// The pairs of selected variants that have confounds in a metric.
    func confoundedPairs(in metric: MetricInfo, among selection: Selection) -> [ConfoundedPair] {
        let scored = variants.map(\.id).filter {
            selection.shows($0) && aggregates.group(variantID: $0, metric: metric.id) != nil
        }
        let best = aggregates.bestFirst(in: metric).map(\.variantID).first(where: selection.shows)
        return search.candidates(among: scored, best: best, in: metric).compactMap { pair in
            let confounds = confounds(of: pair, in: metric)
            guard !confounds.isEmpty, sharesProtocol(pair) else { return nil }
            return ConfoundedPair(pair, confounds, test: test(pair, in: metric), allowed: allowed)
        }
    }

    private func sharesProtocol(_ contrast: VariantContrast) -> Bool {
        let ids = contrast.variants + contrast.baselines
        let chosenVariants = ids.compactMap { positions[$0] }.map { variants[$0] }
        return chosenVariants.count == ids.count
            && chosenVariants.allSatisfy(chosenVariants[0].sharesProtocol)
    }

    /// Tests a contrast without checking confounds. The samples in `omitted` are excluded.
    private func measure(
        _ contrast: VariantContrast, in metric: MetricInfo, without omitted: Set<String> = []
    )
        -> Assessment?
    {
        let ids = contrast.variants + contrast.baselines
        guard sharesProtocol(contrast),
            ids.allSatisfy({ aggregates.group(variantID: $0, metric: metric.id) != nil })
        else { return nil }

        var method = Assessment.Method(metric, content.margins, ClusterBootstrap())
        guard let table = jointMetricIDs.firstIndex(of: metric.id) else {
            return measureAlone(contrast, in: metric, without: omitted)
        }
        let outcome = maxT.outcome(
            of: MaxTTest.Contrast(contrast, positions), inTable: table, without: rows.rows(of: omitted))
        guard let outcome else { return nil }
        method.share = shares[.scores, default: 1]
        let test = Assessment(
            outcome, samples: rows.samples(in: outcome.rows), needed: samplesNeeded, tests: maxT.count, method
        )
        guard let statistic = aggregates.set(ids[0], metric.id)?.sampleScores?.statistic else { return test }

        // It is a distribution metric. Its verdict comes from the test of its sample scores, and its interval from its own
        // values.
        let kernel = KernelTest(outcome, of: statistic, samples: test.samples ?? 0, share: method.share)
        let pair = columns(of: contrast, in: metric)
        // Without the sample scores, `assessment` does not test them a second time.
        var values = pair.model
        values.set?.sampleScores = nil
        let assessment = ColumnPair(values, pair.baseline).assessment(method)
        return assessment?.limited(toShare: equivalenceShare, samples: test.samples ?? 0)
            .tested(by: kernel, test, hasGroups: !content.sampleGroups.isEmpty)
    }

    private func columns(of contrast: VariantContrast, in metric: MetricInfo) -> ColumnPair {
        func column(_ ids: [String]) -> ScoreColumn {
            let columns = ids.map {
                ScoreColumn(
                    $0, metric, in: content, scores: aggregates.all($0, metric.id),
                    set: aggregates.set($0, metric.id))
            }
            return contrast.isPair ? columns[0] : ScoreColumn(averaging: columns)
        }
        return ColumnPair(column(contrast.variants), column(contrast.baselines))
    }

    /// Distribution metrics without scores, and runs that stop early, have their own tests, with Bonferroni's correction.
    private func measureAlone(
        _ contrast: VariantContrast, in metric: MetricInfo, without omitted: Set<String>
    )
        -> Assessment?
    {
        let whole = columns(of: contrast, in: metric)
        guard contrast.isPair || !content.isSequential(metric.id),
            let pair = omitted.isEmpty ? whole : whole.without(omitted)
        else { return nil }

        guard var test = pair.assessment(method(of: contrast, in: metric, pair.sequence)) else { return nil }
        guard test.method == .confidenceSequence else {
            return test.limited(
                toShare: share(of: contrast, in: metric),
                samples: test.samples ?? pair.model.set?.samples ?? content.testSet.samples)
        }
        if let shortfall = relatedSamples(in: pair.sequence) { test.dropTest(shortfall) }
        return test
    }

    /// Returns the part of the error rate for a test that is outside the joint test.
    private func share(of contrast: VariantContrast, in metric: MetricInfo) -> Double {
        guard content.isSequential(metric.id) else { return shares[.distributions, default: 1] }
        let keys = [contrast, contrast.reversed].map { TestKey(contrast: $0, metric: metric.id) }
        return shares[awaited.isDisjoint(with: keys) ? .sequential : .awaited, default: 1]
    }

    private func method(of contrast: VariantContrast, in metric: MetricInfo, _ sequence: SampleSequence?)
        -> Assessment.Method
    {
        var method = Assessment.Method(metric, content.margins, ClusterBootstrap())
        // A sequential test divides its share by its number of comparisons. `shares` is per test already, so that is cancelled
        // here.
        method.share = share(of: contrast, in: metric) * Double(sequence?.comparisons ?? 1)
        return method
    }

    /// Returns a shortfall if the sequence has related samples, because a sequential test assumes independent ones.
    private func relatedSamples(in sequence: SampleSequence?) -> Shortfall? {
        guard let order = sequence?.order, order.contains(where: { content.sampleGroups[$0] != nil }) else {
            return nil
        }
        return Shortfall(reason: .relatedSamples, samples: order.count)
    }

    /// The test of a kernel distance at one look of a run that has not stored its values yet.
    func test(
        _ look: SequentialKernelTest.Look, against other: SequentialKernelTest.Look, of pair: VariantContrast,
        in metric: MetricInfo
    ) -> Assessment? {
        guard let sequence = content.sequence(of: pair.variants[0], metric.id),
            relatedSamples(in: sequence) == nil
        else { return nil }
        let test = Assessment([look], against: [other], in: sequence, method(of: pair, in: metric, sequence))
        return test?.screened(by: confounds(of: pair, in: metric), in: metric, allowed: allowed) { _ in nil }
    }
}

/// Numbers the videos of a report for the joint test: one row for each sample and seed. The rows of a sample, or of a group of
/// related samples, form one cluster.
private struct VideoRows {
    /// The number of each row's cluster.
    private(set) var clusters: [Int] = []
    /// For each row, a number that only the rows of its sample have.
    private var sampleOfRow: [Int] = []
    /// The row index, by sample and seed.
    private var rows: [String: [UInt64?: Int]] = [:]

    init(_ columns: [[ReportContent.Score]], groups: [String: String]) {
        var seeds: [String: Set<UInt64?>] = [:]
        for column in columns {
            for score in column { seeds[score.video.sample, default: []].insert(score.video.seed) }
        }
        for (cluster, samples) in seeds.keys.sorted().grouped(by: { groups[$0] ?? $0 }).enumerated() {
            for sample in samples {
                let known: [UInt64?] = seeds[sample, default: []].compactMap(\.self).sorted()
                for seed in known.isEmpty ? [nil] : known {
                    rows[sample, default: [:]][seed] = clusters.count
                    clusters.append(cluster)
                    sampleOfRow.append(rows.count)
                }
            }
        }
    }

    /// Returns the value of each row, or NaN where it is missing. A finished video without a seed fills every seed of its
    /// sample.
    func values(_ scores: [ReportContent.Score]) -> [Double] {
        var values = [Double](repeating: .nan, count: clusters.count)
        for score in scores {
            guard let bySeed = rows[score.video.sample], let value = score.value else { continue }
            if let row = bySeed[score.video.seed] {
                values[row] = value
            } else {
                for row in bySeed.values where values[row].isNaN { values[row] = value }
            }
        }
        return values
    }

    func rows(of samples: Set<String>) -> Set<Int> { Set(samples.compactMap { rows[$0] }.flatMap(\.values)) }

    /// The number of different samples in some rows.
    func samples(in some: [Int]) -> Int {
        some.count == clusters.count ? rows.count : Set(some.map { sampleOfRow[$0] }).count
    }
}

extension MaxTTest.Contrast {
    fileprivate init(_ contrast: VariantContrast, _ positions: [String: Int]) {
        self.init(
            contrast.variants.compactMap { positions[$0] },
            against: contrast.baselines.compactMap { positions[$0] })
    }
}

extension ReportContent {
    /// The number of test sets that share the error rate.
    package var testSetCount: Int { provenance.testSetCount ?? 1 }

    /// Whether a distribution metric has so few samples that its values are mostly noise.
    package func hasSmallSets(in metric: MetricInfo) -> Bool {
        guard let largest = largestSet(in: metric) else { return false }
        return Shortfall(sets: [largest], samples: testSet.samples)?.reason == .smallSet
    }

    /// Returns the value of a distribution metric that has the most videos, or nil for a per-video metric.
    package func largestSet(in metric: MetricInfo) -> SetValue? {
        setValues.filter { $0.metric == metric.id }.max { $0.videos < $1.videos }
    }
}
