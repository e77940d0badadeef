import Statistics

/// One value of a ``ResultGrid``.
package struct ResultCell {
    /// The unscaled mean.
    package var mean: Double
    /// The confidence interval. It is nil for a category, whose interval is only computed on request.
    package var interval: Interval?
    package var videos: Int
    /// Whether the cell has fewer videos than the N that captions state.
    package var lacksVideos: Bool
}

/// The results of one test set by variant, metric and category, with all that a reader has to know about them.
package struct ResultGrid: Sendable {

    /// The number of videos that captions state as N, by variant id.
    package private(set) var videoCounts: [String: Int] = [:]
    /// The seconds to generate one video, by variant id.
    package private(set) var seconds: [String: Double] = [:]
    /// The selected variants and metrics. They apply where the scope of `caveats(in:)` names none.
    var selected = ResultScope()
    @Boxed private var aggregates: Aggregates
    private var allCaveats: [Caveat] = []
    private let competing: Set<String>
    /// The size of the largest set of each distribution metric, by metric id.
    private let setSizes: [String: Int]
    private let hasSeparateSamples: Bool

    init(_ content: ReportContent, _ aggregates: Aggregates, _ ranking: Ranking?) {
        self.aggregates = aggregates
        competing = Set(content.variants.filter(\.competes).map(\.id))
        setSizes = Dictionary(content.setValues.map { ($0.metric, $0.result.videos) }, uniquingKeysWith: max)
        hasSeparateSamples = ranking?.variants.blocks != nil

        for cost in content.costs { seconds[cost.variantID] = cost.secondsPerVideo }
        let scored = Dictionary(
            grouping: Set(content.scores.lazy.filter { $0.value != nil }.map(\.video)), by: \.variantID)
        for variant in content.variants {
            videoCounts[variant.id] = videoCount(of: variant, scored: scored[variant.id] ?? [], content)
        }
        allCaveats =
            CaveatSearch(content: content, aggregates: aggregates, ranking: ranking, videoCounts: videoCounts)
            .all
    }

    /// Returns the N of captions: the scored videos if they are imported or the run stops early, and otherwise the planned
    /// ones.
    private func videoCount(of variant: Variant, scored: [ReportContent.VideoKey], _ content: ReportContent)
        -> Int
    {
        if usesSharedSamples(variant.id) {
            return content.metrics.compactMap {
                aggregates.group(variantID: variant.id, metric: $0.id)?.summary.count
            }.max() ?? 0
        }
        let isImported = variant.generator == nil && variant.weights == nil
        guard isImported || content.stopping != nil, !scored.isEmpty else {
            return content.testSet.videos(of: variant)
        }
        // A rating without a seed belongs to the existing videos of its sample, so it does not count as another video.
        let seeded = Set(scored.filter { $0.seed != nil }.map(\.sample))
        return scored.count { $0.seed != nil || !seeded.contains($0.sample) }
    }

    /// Whether the means of a variant leave out samples that others lack.
    ///
    /// - Parameter metric: nil for any.
    package func usesSharedSamples(_ variant: String, in metric: MetricInfo? = nil) -> Bool {
        aggregates.common.contains { id, common in
            (metric == nil || metric?.id == id) && common.limits(variant)
        }
    }

    /// - Parameter category: nil for all videos.
    package subscript(variant: String, metric: MetricInfo, category: String? = nil) -> ResultCell? {
        guard let group = aggregates.group(variantID: variant, metric: metric.id, category: category) else {
            return nil
        }
        var expected = group.expectedVideos
        if let size = setSizes[metric.id] {
            expected = size
        } else if category == nil, hasSeparateSamples || usesSharedSamples(variant) {
            expected = videoCounts[variant, default: 0]
        }
        return ResultCell(
            mean: group.summary.mean, interval: group.interval, videos: group.summary.count,
            lacksVideos: group.summary.count < expected
        )
    }

    /// The standard deviation (n − 1) of the means that the single seeds give; nil without several.
    ///
    /// Only samples with all seeds count. Otherwise, differences between samples would pass for those between seeds.
    package func seedDeviation(of variant: String, _ metric: MetricInfo, category: String?) -> Double? {
        let samples = scoresBySample(variant, metric, category: category)
        let seeds = samples.map(\.count).max() ?? 0
        let complete = samples.filter { $0.count == seeds }
        let means = (0..<seeds).compactMap { seed in Summary(complete.compactMap { $0[seed].value })?.mean }
        return Summary(means)?.standardDeviation
    }

    /// Whether the samples of a variant differ in their numbers of scored seeds.
    package func lacksSomeSeeds(_ variant: String, in metric: MetricInfo) -> Bool {
        Set(scoresBySample(variant, metric, category: nil).map(\.count)).count > 1
    }

    /// Returns the scores of each sample, sorted by seed. The positions match even if each sample has different seeds.
    private func scoresBySample(_ variant: String, _ metric: MetricInfo, category: String?) -> [[ReportContent
        .Score]]
    {
        aggregates.compared(variant, metric.id, category: category).grouped(by: \.video.sample)
    }

    /// The caveats that touch a scope, with only its variants. A difference needs both of its sides there.
    package func caveats(in scope: ResultScope = ResultScope()) -> [Caveat] {
        let variants = Set(scope.variants ?? selected.variants ?? Array(videoCounts.keys))
        let metrics = scope.metrics ?? selected.metrics
        let comparesVariants = variants.count(where: competing.contains) > 1
        guard !variants.isEmpty else { return [] }

        let inScope = allCaveats.compactMap { caveat -> Caveat? in
            if let metric = caveat.metric, metrics?.contains(metric) == false { return nil }
            if caveat.isAboutRanks, !comparesVariants { return nil }
            if caveat.doubt?.isOfPair == true,
                scope.pairs?.contains(Set(caveat.variants + caveat.others)) == false
            {
                return nil
            }
            var narrowed = caveat
            narrowed.variants = caveat.variants.filter(variants.contains)
            narrowed.others = caveat.others.filter(variants.contains)
            let keepsSides =
                narrowed.variants.isEmpty == caveat.variants.isEmpty
                && narrowed.others.isEmpty == caveat.others.isEmpty
            return keepsSides ? narrowed : nil
        }
        // The caveat `differentClips` says that variants were scored against differently cut reference clips. Drop it if a
        // doubt about the cut already says so for that metric, or if the variants in the scope all have the same cut.
        let metricsWithCutDoubt = Set(inScope.filter { $0.doubt?.kind == .cut }.map(\.metric))
        return inScope.filter { caveat in
            guard caveat.kind == .found(.differentClips), let metric = caveat.metric else { return true }
            return !metricsWithCutDoubt.contains(metric)
                && aggregates.cuts(of: Array(variants), in: metric).count != 1
        }
    }
}
