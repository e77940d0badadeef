import Analysis
import Statistics

/// A few samples that lose far more than all others change. Their mean may be undecided, but a reader has to see them.
struct LargeLosses {
    /// Its variants lose.
    let contrast: VariantContrast
    let metric: MetricInfo
    /// Unscaled and positive, the largest first.
    let losses: [(sample: String, amount: Double)]
    /// Of the largest, in multiples of the metric's automatic margin.
    let size: Double

    private static let leastMargins = 5.0
    /// Six times the median change are four standard deviations of normal noise.
    private static let leastTypicalChanges = 6.0
    /// Real scores have long tails, so the largest loss has to be severe in one of the two ways.
    private static let severeMargins = 15.0
    private static let severeTypicalChanges = 30.0

    /// nil if there are none, if as many samples gain as much, or if the mean has a verdict of its own.
    init?(_ contrast: VariantContrast, in metric: MetricInfo, of testSet: PageTestSet) {
        guard contrast.isPair, metric.isRate != true,
            let test = testSet.test(contrast, metric), test.isTested, !test.verdict.isDifference
        else { return nil }
        let changes = testSet.pairedScores(contrast, metric).map {
            (sample: $0.sample, amount: -metric.sign * ($0.means.value - $0.means.baseline))
        }
        guard changes.count > 2 else { return nil }
        let typical = changes.map { abs($0.amount) }.sorted()[(changes.count - 1) / 2]
        let large = changes.filter {
            abs($0.amount) > Self.leastTypicalChanges * typical
                && metric.size(of: $0.amount, from: test.baselineMean) >= Self.leastMargins
        }
        losses = large.filter { $0.amount > 0 }.sorted { ($0.amount, $1.sample) > ($1.amount, $0.sample) }
        guard 2 * losses.count > large.count else { return nil }
        self.contrast = contrast
        self.metric = metric
        size = metric.size(of: losses[0].amount, from: test.baselineMean)
        guard size >= Self.severeMargins || losses[0].amount > Self.severeTypicalChanges * typical else {
            return nil
        }
    }
}

extension PageTestSet {
    /// The largest in any metric of quality.
    func largeLosses(along factor: Factor) -> LargeLosses? {
        let ofVideos = metrics.filter { context.videoMetrics.contains($0) && $0.measuresQuality }.usualFirst
        return ofVideos.flatMap { largeLosses(along: factor, in: $0) }.max { $0.size < $1.size }
    }

    func largeLosses(along factor: Factor, in metric: MetricInfo) -> [LargeLosses] {
        let contrasts = pairs(along: factor).filter(shows).flatMap { [$0, $0.reversed] }
        return contrasts.compactMap { LargeLosses($0, in: metric, of: self) }
    }

    /// `Without it, 4 samples lose 11.02 to 15.10 in subject consistency, most of all cat.`
    func sentence(about large: LargeLosses, along factor: Factor) -> String {
        let loser = large.contrast.variants[0]
        var side = "With \(name(of: loser, along: factor))"
        if factor.kind == .component {
            side = design.variant(loser)?.lacks(factor.name) == true ? "Without it" : "With it"
        }
        if isFactorial { side += context(of: large.contrast, along: factor) }

        let ends = [large.losses[large.losses.count - 1], large.losses[0]]
        let amounts = ends.map { NumberFormat.cell($0.amount, of: large.metric) }.uniqued().joined(
            separator: " to ")
        let worst = Phrase.abridged(large.losses[0].sample)
        guard large.losses.count > 1 else {
            return "\(side), \(worst) loses \(amounts) in \(name(large.metric))."
        }
        return
            "\(side), \(large.losses.count) samples lose \(amounts) in \(name(large.metric)), most of all \(worst)."
    }
}
