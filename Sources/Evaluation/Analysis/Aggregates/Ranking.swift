import Statistics

/// The ranking of a report's variants: which of them are ranked, on which samples, their tests, and the leaders of each metric.
///
/// The leaders of a metric are the variant with the best mean and those that are not significantly worse; tables mark them. A
/// confound is a difference other than quality, such as the frame rate. A mean that it can explain is disputed, and cannot
/// lead.
package struct Ranking: Sendable {
    package let variants: RankedVariants
    /// Means over the samples that the ranked variants share.
    @Boxed private(set) var aggregates: Aggregates
    package let evidence: Evidence
    /// The pairs of variants that have confounds, by metric id.
    private(set) var confoundedPairs: [String: [ConfoundedPair]] = [:]
    /// The comparisons are computed on demand, because only result files and the report's details need them.
    private(set) var comparisons = Deferred { Comparisons() }
    /// The best variants, or the reason why there are none, by metric id.
    package private(set) var leaders: [String: Leaders] = [:]
    /// The reason why a metric cannot rank the variants, by metric id. A general lack of samples is in `shortage` instead.
    package private(set) var unranked: [String: String] = [:]
    /// A sentence that says how many samples are needed. It is set if no metric has a leader and some have too few samples.
    package private(set) var shortage: String?
    @Boxed private var content: ReportContent
    private let bootstrap: ClusterBootstrap
    private var selection = Selection()

    /// Returns nil if there are fewer than two variants.
    init?(_ content: ReportContent, _ design: Design, _ bootstrap: ClusterBootstrap) {
        guard content.variants.count > 1 else { return nil }
        self.content = content
        self.bootstrap = bootstrap
        variants = RankedVariants(content)
        let means = Aggregates(content, CommonSamples.all(in: content, ranked: variants.ranked), bootstrap)
        evidence = Evidence(content, design, means)
        aggregates = means
        rank()
        comparisons = Deferred { [aggregates, evidence] in
            Comparisons(content, design, aggregates, bootstrap, evidence)
        }
        var metricsWithFewSamples: [MetricInfo] = []
        for metric in content.metrics {
            switch leaders[metric.id]?.undecided {
            case .fewSamples where !hasLeaders: metricsWithFewSamples.append(metric)
            case let reason: unranked[metric.id] = reason?.text
            }
        }
        let shortfalls = metricsWithFewSamples.compactMap { leaders[$0.id]?.shortfall }
        guard let samples = shortfalls.map(\.samples).max(),
            let needed = shortfalls.compactMap(\.needed).max()
        else { return }
        shortage =
            "No best model for \(Phrase.quoted(metricsWithFewSamples.map(\.title))): with \(CountText.text(samples, "sample")), "
            + "no difference can be significant; at least \(needed) are needed."
    }

    /// Returns the ranking with leaders chosen among the selected variants. The tests remain those of the whole report.
    func showing(_ selection: Selection) -> Ranking {
        guard selection.variants != nil else { return self }
        var ranking = self
        ranking.selection = selection
        ranking.rank()
        return ranking
    }

    /// Finds the disputed values and the leaders of each metric. Confounds with variants that are not selected are ignored.
    private mutating func rank() {
        aggregates = evidence.aggregates
        for metric in content.metrics {
            let pairs = evidence.confoundedPairs(in: metric, among: selection)
            confoundedPairs[metric.id] = pairs
            aggregates.dispute(pairs, in: metric, allowed: content.allowed ?? Allowances())
            leaders[metric.id] = Leaders(metric, in: nil, among: selection, content, aggregates) {
                [evidence] in
                evidence.test(of: $0, against: $1, in: metric)
            }
        }
    }

    /// The variants that have cost a verdict in a metric, with a defect or a questionable format.
    ///
    /// - Parameter counts: whether the pair of two variants is of interest.
    package func suspects(in metric: MetricInfo, ofPairs counts: (String, String) -> Bool) -> Set<String> {
        let pairs = confoundedPairs[metric.id, default: []].filter { counts($0.variant, $0.baseline) }
        return Set(
            pairs.flatMap { pair in
                pair.confounds.filter { pair.withholding.contains($0.kind) }.flatMap(pair.suspects)
            })
    }

    package var hasLeaders: Bool { leaders.values.contains { !$0.variantIDs.isEmpty } }

    /// - Parameter category: nil for all videos. Few tables mark categories, so they are tested on demand.
    package func leaders(of metric: MetricInfo, in category: String?) -> Leaders? {
        guard let category else { return leaders[metric.id] }

        // A correction over the best against the rest is enough to say who is worse than the best: the truly best variant is excluded
        // only if one of its own comparisons goes wrong. Source: Hsu (1996), Multiple Comparisons, chapter 4.
        let order = aggregates.bestFirst(in: metric, category: category).map(\.variantID)
        func column(_ id: String) -> ScoreColumn {
            ScoreColumn(
                id, metric, in: content, scores: aggregates.all(id, metric.id, category: category), set: nil)
        }
        let method = Assessment.Method(metric, content.margins, bootstrap)
        let best = order.first(where: selection.shows)
        let measured = order.compactMap { other -> (other: String, test: Assessment)? in
            guard let best, other != best else { return nil }
            return ColumnPair(column(best), column(other)).assessment(method).map { (other, $0) }
        }
        let tests = Dictionary(
            uniqueKeysWithValues: zip(measured.map(\.other), Assessment.corrected(measured.map(\.test))))
        return Leaders(metric, in: category, among: selection, content, aggregates) { _, other in tests[other]
        }
    }
}

/// How the ranked variants stand in one metric: the best by their means, and those that are not significantly worse.
///
/// Nothing is marked where so few samples could not show any difference, where the values of sets are mostly noise, or where
/// neither direction is better.
package struct Leaders: Sendable {
    /// Why a metric with several ranked variants has no leader.
    package enum Undecided: Sendable, Hashable {
        /// So few samples could not show a difference.
        case fewSamples(Int)
        /// The values consist mostly of the bias or noise of small sets.
        case noise(videos: Int)
        /// The variants do not have the same videos, so the paired tests do not apply to their means.
        case differentVideos
        /// No test holds for these data.
        case noTest
        /// A distribution metric and its kernel distance prefer different variants.
        case disagreement

        package var text: String {
            switch self {
            case .fewSamples(let count): "too few samples: \(count)"
            case .noise(let videos): "biased with \(CountText.text(videos, "video"))"
            case .differentVideos: "different videos"
            case .disagreement: Shortfall.disagreementText
            case .noTest: "not tested"
            }
        }
    }

    /// Ids of the variants that are marked, the best one first.
    package private(set) var variantIDs: [String] = []
    /// The index of each marked variant in `variantIDs`.
    package private(set) var ranks: [String: Int] = [:]
    /// The number of marked variants that tie for the best mean.
    package private(set) var best = 0
    package private(set) var undecided: Undecided?
    fileprivate private(set) var shortfall: Shortfall?
    /// Ids of the variants that could not be tested against the best one.
    package private(set) var untested: Set<String> = []

    /// - Parameter category: nil for all videos; the tests are of the same videos.
    fileprivate init(
        _ metric: MetricInfo, in category: String?, among selection: Selection, _ content: ReportContent,
        _ aggregates: Aggregates,
        test: (_ variantID: String, _ baseline: String) -> Assessment?
    ) {
        // Means over different numbers of samples are not ranked.
        guard !content.isSequential(metric.id) else { return }
        let order = aggregates.bestFirst(in: metric, category: category).filter {
            selection.shows($0.variantID)
        }
        guard order.count > 1 else { return }
        guard !aggregates.isDisputed(order[0].variantID, in: metric, category: category) else {
            undecided = .noTest
            return
        }
        let sets = order.compactMap { aggregates.set($0.variantID, metric.id) }
        let testsOfBest = order.dropFirst().compactMap { test(order[0].variantID, $0.variantID) }
        shortfall = testsOfBest.compactMap(\.notTested).max { $0.samples < $1.samples }
        guard !testsOfBest.contains(where: { $0.notTested?.reason == .disagreement }) else {
            undecided = .disagreement
            return
        }
        guard testsOfBest.contains(where: \.isTested) else {
            if Shortfall(sets: sets, samples: content.testSet.samples) != nil {
                undecided = .noise(videos: sets[0].videos)
            } else if let samples = shortfall?.samples {
                undecided = .fewSamples(samples)
            } else {
                undecided = testsOfBest.isEmpty ? .differentVideos : .noTest
            }
            return
        }
        // If a test contradicts the order of the means, it was made on other videos than the means.
        guard testsOfBest.count == order.count - 1, testsOfBest.allSatisfy({ $0.lead >= 0 }) else {
            undecided = .differentVideos
            return
        }
        best = order.prefix { $0.summary.mean == order[0].summary.mean }.count
        // Only a test can earn the mark for "not significantly worse".
        let notSignificantlyWorse = zip(order.dropFirst(), testsOfBest).filter {
            $1.isTested && !$1.verdict.isDifference
        }.map(\.0)
        variantIDs = (order[..<best] + notSignificantlyWorse).map(\.variantID).uniqued()
        ranks = Dictionary(uniqueKeysWithValues: zip(variantIDs, 0...))
        untested = Set(zip(order.dropFirst(), testsOfBest).filter { !$1.isTested }.map(\.0.variantID))
    }

    package var isNoise: Bool { if case .noise = undecided { true } else { false } }
}
