import Statistics

/// The means of a report, by variant, metric and category. They are computed from the scores of single videos, in any order,
/// and from the values of distribution metrics.
///
/// A variant is one model or configuration under test. It has one video for each sample and seed. A distribution metric, such
/// as FVD, has no score for single videos, but one value for a variant's whole set of videos.
///
/// If ranked variants lack samples, all ranked variants are averaged over the samples that they share (`CommonSamples`). A
/// variant that is not ranked is averaged over all its samples.
///
/// Intervals treat the videos of one sample as a single *cluster*, because its seeds are not independent. Related samples, such
/// as clips of one source video, form one cluster together. A *confound* is a difference other than quality, such as the frame
/// rate, that could explain a result.
public struct Aggregates: Sendable {
    /// The means, sorted by variant and metric. The mean over all videos comes first, then the categories in the test set's
    /// order. Groups without a value are omitted.
    public private(set) var all: [Aggregate] = []
    /// The ranked variants and their shared samples, by metric id.
    package let common: [String: CommonSamples]
    private var byKey: [Key: Aggregate] = [:]
    /// The scores that have a value, by variant and metric, sorted by video.
    private let scores: [Key: [ReportContent.Score]]
    private let sets: [Key: ReportContent.SetValue]
    /// The indices into `scores` for each category. A search would be slow, because every video may have its own category.
    private let categories: [Key: [String: [Int]]]
    /// How many videos no run has scored yet.
    private let unscored: [Key: Int]
    /// The reason why a value of a distribution metric has no interval.
    private var missingErrors: [Key: MissingEstimate] = [:]
    private let bootstrap: ClusterBootstrap
    /// The group of each related sample; see ``ReportContent/sampleGroups``.
    let sampleGroups: [String: String]
    package let defects: DefectSurvey
    /// The values whose verdicts a confound has withheld. `dispute` fills this later, because the tests need the means first.
    private var disputed: Set<Key> = []

    private struct Key: Hashable {
        var variantID: String
        var metric: String
        var category: String?
    }

    /// - Parameter bootstrap: makes the intervals, each from its seed, so that none depends on which others there are.
    package init(_ content: ReportContent, bootstrap: ClusterBootstrap = ClusterBootstrap()) {
        self.init(content, CommonSamples.all(in: content, ranked: content.rankedVariants.ranked), bootstrap)
    }

    init(_ content: ReportContent, _ common: [String: CommonSamples], _ bootstrap: ClusterBootstrap) {
        self.common = common
        self.bootstrap = bootstrap
        sampleGroups = content.sampleGroups
        defects = DefectSurvey(content)
        scores = Dictionary(grouping: content.scores.filter { $0.value != nil }) {
            Key(variantID: $0.video.variantID, metric: $0.metric)
        }.mapValues { $0.sorted { $0.video < $1.video } }
        unscored = content.scores.reduce(into: [:]) { counts, score in
            guard case .unscored? = score.cause else { return }
            counts[Key(variantID: score.video.variantID, metric: score.metric), default: 0] += 1
        }
        categories = scores.mapValues { all in Dictionary(grouping: all.indices) { all[$0].video.category } }
        sets = Dictionary(content.setValues.map { (Key(variantID: $0.variantID, metric: $0.metric), $0) }) {
            first, _ in first
        }
        for variant in content.variants {
            for metric in content.metrics {
                // A distribution metric has a single value, which takes the place of the mean.
                if let value = set(variant.id, metric.id), var summary = Summary([value.value]) {
                    summary.count = value.videos
                    all.append(
                        Aggregate(
                            variantID: variant.id, metric: metric.id,
                            expectedVideos: content.testSet.videos(of: variant),
                            samples: content.testSet.samples, summary: summary,
                            interval: value.result.interval(bootstrap)?.clamped(to: metric)))
                    if all.last?.interval == nil {
                        missingErrors[Key(variantID: variant.id, metric: metric.id)] =
                            value.result.missingError ?? .notEstimated
                    }
                    continue
                }
                let sampleCounts: [(category: String?, samples: Int)] =
                    [(nil, content.testSet.samples)]
                    + content.testSet.categories.map { ($0.name, $0.samples) }
                all += sampleCounts.compactMap { category, samples in
                    group(variant.id, metric, category, expected: samples * max(1, variant.seeds.count))
                }
            }
        }
        // If the variants share no sample, none of them is expected to have the others' samples.
        if content.scoredSamples.areDisjoint {
            for index in all.indices { all[index].expectedVideos = all[index].summary.count }
        }
        byKey = Dictionary(
            uniqueKeysWithValues: all.map {
                (Key(variantID: $0.variantID, metric: $0.metric, category: $0.category), $0)
            })
    }

    /// Computes the mean of one category, or of all videos if `category` is nil. Returns nil if no video has a value.
    private func group(
        _ variantID: String, _ metric: MetricInfo, _ category: String?, expected: Int
    ) -> Aggregate? {
        let scores = compared(variantID, metric.id, category: category)
        return Summary(scores.compactMap(\.value)).map { summary in
            Aggregate(
                variantID: variantID, metric: metric.id, category: category, expectedVideos: expected,
                samples: Self.clusters(of: scores).count, summary: summary,
                interval: category == nil ? interval(metric, independentUnits(of: scores)) : nil,
                termWeightedMean: Self.termWeightedMean(scores))
        }
    }

    /// Computes the interval for one category, or all videos (nil). Most reports need only a few of them.
    package func interval(variantID: String, metric: MetricInfo, category: String?) -> Interval? {
        guard let category else { return group(variantID: variantID, metric: metric.id)?.interval }
        return interval(metric, independentUnits(of: compared(variantID, metric.id, category: category)))
    }

    /// Returns the reason why the value for all videos has no interval, or nil if it has one or if there is no value.
    package func missingInterval(variantID: String, metric: String) -> MissingEstimate? {
        guard let group = group(variantID: variantID, metric: metric), group.interval == nil else {
            return nil
        }
        return missingErrors[Key(variantID: variantID, metric: metric)] ?? .singleSample
    }

    /// Standard error of the mean over all videos, clustered by sample or group; nil for fewer than two of them.
    ///
    /// Formula: √(S/(S−1) · Σ_s (Σ_i (x_si − m))²) / N. With one video a sample it is the standard deviation over √N.
    package func standardError(variantID: String, metric: String) -> Double? {
        let clusters = independentUnits(of: compared(variantID, metric))
        return ClusteredMean(clusters.map { $0.compactMap(\.value) })?.standardError
    }

    /// Whether a verdict on a variant's value is withheld. Such a value is neither best nor second best, and if it leads, no other
    /// value takes its place.
    ///
    /// - Parameter category: nil for the value over all videos.
    package func isDisputed(_ variantID: String, in metric: MetricInfo, category: String? = nil) -> Bool {
        disputed.contains(Key(variantID: variantID, metric: metric.id, category: category))
    }

    /// Marks the means that a confound can explain, such as another frame rate, so that no table prints them as the best. If a
    /// pair has lost its verdict, both overall means are marked. The suspect's means are also marked in each category that the
    /// confound touches.
    mutating func dispute(_ pairs: [ConfoundedPair], in metric: MetricInfo, allowed: Allowances) {
        for pair in pairs {
            if !pair.withholding.isEmpty {
                disputed.formUnion(
                    [pair.variant, pair.baseline].map { Key(variantID: $0, metric: metric.id) })
            }
            // A result that holds for all videos can still be explained within a category.
            for confound in pair.confounds
            where !allowed.contains(confound.kind) && confound.difference.effect(on: metric) != .slight {
                for variantID in pair.suspects(of: confound) {
                    let affectedScores = all(variantID, metric.id).filter {
                        confound.touches($0.video.sample)
                    }
                    disputed.formUnion(
                        affectedScores.map {
                            Key(variantID: variantID, metric: metric.id, category: $0.video.category)
                        })
                }
            }
        }
    }

    /// Whether a mean comes from a trial run, which has scored at most half of the videos.
    func isTrial(_ variantID: String, _ metric: String) -> Bool {
        unscored[Key(variantID: variantID, metric: metric)].map { $0 >= all(variantID, metric).count }
            ?? false
    }

    /// The value of a distribution metric, without a search through those of all variants.
    package func set(_ variantID: String, _ metric: String) -> ReportContent.SetValue? {
        sets[Key(variantID: variantID, metric: metric)]
    }

    /// Returns the scores that count in a mean. For a ranked variant, these are the scores of the shared samples.
    package func compared(_ variantID: String, _ metric: String, category: String? = nil) -> [ReportContent
        .Score]
    {
        let all = all(variantID, metric, category: category)
        guard let common = common[metric], common.limits(variantID) else { return all }
        return all.filter { common.includes($0.video, category: category) }
    }

    /// All scores with a value, sorted by video.
    package func all(_ variantID: String, _ metric: String, category: String? = nil) -> [ReportContent.Score]
    {
        let key = Key(variantID: variantID, metric: metric)
        let all = scores[key] ?? []
        return category.map { (categories[key]?[$0] ?? []).map { all[$0] } } ?? all
    }

    /// The mean of a variant in a metric and category (nil for all videos), or nil if no video has a value.
    package func group(variantID: String, metric: String, category: String? = nil) -> Aggregate? {
        byKey[Key(variantID: variantID, metric: metric, category: category)]
    }

    private func interval(_ metric: MetricInfo, _ clusters: [[ReportContent.Score]]) -> Interval? {
        guard metric.isRate == true else {
            return bootstrap.interval(ofMean: clusters.map { $0.compactMap(\.value) })?.clamped(to: metric)
        }
        // A rate is successes over trials. Each video stores its own rate, and its number of trials as `terms`.
        let counts = clusters.map { scores in
            scores.reduce(into: (successes: 0, trials: 0)) { count, score in
                let trials = score.terms ?? 1
                count.successes += Int(((score.value ?? 0) * Double(trials)).rounded())
                count.trials += trials
            }
        }
        return Wilson.interval(ofRate: counts, level: bootstrap.level)
    }

    /// Returns the mean in which each video is weighted by its number of terms, such as frames. Returns nil if those numbers
    /// are unknown or all equal.
    static func termWeightedMean(_ scores: [ReportContent.Score]) -> Double? {
        let terms = scores.compactMap(\.terms)
        guard terms.count == scores.count, Set(terms).count > 1 else { return nil }
        let sum = scores.reduce(0.0) { $0 + ($1.value ?? 0) * Double($1.terms ?? 0) }
        return sum / Double(terms.reduce(0, +))
    }

    /// The scores of each independent unit: a group of samples, or a sample that is in none.
    private func independentUnits(of scores: [ReportContent.Score]) -> [[ReportContent.Score]] {
        guard !sampleGroups.isEmpty else { return Self.clusters(of: scores) }
        return scores.grouped { sampleGroups[$0.video.sample] ?? $0.video.sample }
    }

    /// Groups the scores by sample. They must be sorted by sample.
    fileprivate static func clusters(of scores: [ReportContent.Score]) -> [[ReportContent.Score]] {
        scores.reduce(into: []) { clusters, score in
            if clusters.last?.last?.video.sample == score.video.sample {
                clusters[clusters.count - 1].append(score)
            } else {
                clusters.append([score])
            }
        }
    }
}

extension Interval {
    fileprivate func clamped(to metric: MetricInfo) -> Interval {
        clamped(lower: metric.range?.lower, upper: metric.range?.upper)
    }
}

/// A metric's values over the videos of one variant, in one category or all.
public struct Aggregate: Sendable, Codable, Equatable {
    /// Id of the variant.
    package var variantID: String
    /// Id of the metric.
    public var metric: String
    /// The category, or nil for all videos.
    public var category: String?
    /// Number of videos that the variant should have.
    public var expectedVideos: Int
    /// Number of samples behind the values.
    public var samples: Int
    /// Statistics over videos with equal weight. `count` is the number of videos with a value.
    public var summary: Summary
    /// The confidence interval of the value for all videos: a bootstrap-t interval for means, Wilson's for rates and a
    /// jackknife interval for distribution metrics, all clustered by sample. It need not be symmetric. It is nil for a single
    /// category, and if there are too few samples.
    public var interval: Interval?
    /// The mean over all frames or other terms of all videos, if videos differ in length. VBench averages some
    /// metrics this way.
    public var termWeightedMean: Double?

    private enum CodingKeys: String, CodingKey {
        case variantID = "variant", metric, category, expectedVideos, samples, summary, interval,
            termWeightedMean
    }

    /// Whether every expected video has a value.
    public var isComplete: Bool { summary.count >= expectedVideos }
}

/// A per-frame curve, averaged over the videos of one variant.
package struct MeanCurve: Sendable, Codable, Equatable {
    package var id: String
    package var title: String
    package var axisTitle: String
    /// Id of the variant.
    package var variantID: String
    /// Frame number of the first value, counted from 1 as in ``ReportContent/Curve``.
    package var firstFrame: Int
    /// Mean for each frame, over the videos that are long enough; nil if there are none.
    package var values: [Double?]
    /// Number of videos behind each value.
    package var counts: [Int]

    private enum CodingKeys: String, CodingKey {
        case id, title, axisTitle, variantID = "variant", firstFrame, values, counts
    }

    /// All mean curves of a report, in order of first appearance.
    package static func all(in content: ReportContent) -> [MeanCurve] {
        content.curves.grouped(by: \.id).flatMap { curves in
            let byVariant = Dictionary(grouping: curves, by: \.video.variantID)
            return content.variants.compactMap { mean(of: byVariant[$0.id] ?? []) }
        }
    }

    private static func mean(of curves: [ReportContent.Curve]) -> MeanCurve? {
        let sorted = curves.sorted { $0.video < $1.video }
        guard let first = sorted.first, let start = sorted.map(\.firstFrame).min(),
            let end = sorted.map({ $0.firstFrame + $0.values.count }).max(), end > start
        else { return nil }
        var sums = [Double](repeating: 0, count: end - start)
        var counts = [Int](repeating: 0, count: end - start)
        for curve in sorted {
            for (frame, value) in zip((curve.firstFrame - start)..., curve.values) {
                sums[frame] += value
                counts[frame] += 1
            }
        }
        return MeanCurve(
            id: first.id, title: first.title, axisTitle: first.axisTitle, variantID: first.video.variantID,
            firstFrame: start,
            values: zip(sums, counts).map { $1 > 0 ? $0 / Double($1) : nil }, counts: counts)
    }
}

/// How much of a metric's variance comes from samples, and how much from seeds.
package struct SeedScatter: Sendable, Codable, Equatable {
    package var variantID: String
    package var metric: String
    package var seeds: Int
    package var split: VarianceSplit

    private enum CodingKeys: String, CodingKey {
        case variantID = "variant", metric, seeds, split
    }

    /// Splits the variance for every per-video metric and every variant with several seeds.
    package static func all(in content: ReportContent, _ aggregates: Aggregates) -> [SeedScatter] {
        content.metrics.flatMap { metric in
            content.variants.filter { $0.seeds.count > 1 }.compactMap { variant in
                let samples = Aggregates.clusters(of: aggregates.all(variant.id, metric.id))
                return VarianceSplit(samples.map { $0.compactMap(\.value) }).map {
                    SeedScatter(
                        variantID: variant.id, metric: metric.id, seeds: variant.seeds.count, split: $0)
                }
            }
        }
    }
}
