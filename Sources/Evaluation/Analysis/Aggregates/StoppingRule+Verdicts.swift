import Statistics

extension StoppingRule {
    /// Creates the rule that tells a run when it has enough samples: when certain pairs of variants have a verdict.
    ///
    /// If there is a stated baseline, these are each variant against it. Otherwise they are the planned comparisons, whose
    /// variants differ in one factor, and every pair with a variant that is in no planned comparison.
    package init(metrics: [String], variants: [Variant], seed: UInt64, order: [String]) {
        let design = Design(variants)
        let rows = RowPairs(variants)
        let comparable = Set(rows.ordered(design.steps.map(Comparisons.Pair.init)))
        let planned = design.steps.map(Comparisons.Pair.init).filter {
            comparable.contains($0) || comparable.contains($0.reversed)
        }
        let unplannedPairs =
            design.covers(design.variants.map(\.id)) ? [] : rows.all.filter { !$0.isCovered(by: design) }
        self.metrics = metrics
        self.seed = seed
        self.order = order
        clearsMargin = true
        let baselinePairs = rows.againstStatedBaseline
        pairs = (baselinePairs.isEmpty ? planned + unplannedPairs : baselinePairs).map {
            Pair(variant: $0.variantID, baseline: $0.baseline)
        }
    }
}

/// Tells a run whether it may stop. It asks the tests of the report, so a run never stops on a verdict that its pages lack.
package struct StoppingTest {
    private let evidence: Evidence
    private let metrics: [MetricInfo]

    /// - Parameters:
    ///   - content: of the run so far.
    ///   - isTaken: whether a sample of a variant is among those of this test. The database may have later ones too.
    package init(_ content: ReportContent, isTaken: (_ variant: String, _ sample: String) -> Bool) {
        var content = content.withFactors
        content.scores.removeAll { !isTaken($0.video.variantID, $0.video.sample) }
        content.timelines.removeAll { !isTaken($0.video.variantID, $0.video.sample) }
        for (variant, videos) in content.storedVideos {
            content.storedVideos[variant] = videos.filter { isTaken(variant, $0.sample) }
        }
        metrics = content.metrics
        evidence = Evidence(content, Design(content.variants), Aggregates(content, [:], .forMeansAlone))
    }

    package func isDecided(_ pair: StoppingRule.Pair, in id: String) -> Bool {
        guard let metric = metrics.first(where: { $0.id == id }) else { return false }
        return evidence.test(of: pair.variant, against: pair.baseline, in: metric)?.isDecided == true
    }

    /// Whether the comparison of a kernel distance is decided at the current number of samples.
    package func isDecided(
        _ pair: StoppingRule.Pair, in id: String, by look: SequentialKernelTest.Look,
        against other: SequentialKernelTest.Look
    ) -> Bool {
        guard let metric = metrics.first(where: { $0.id == id }) else { return false }
        let contrast = VariantContrast(pair.variant, against: pair.baseline)
        return evidence.test(look, against: other, of: contrast, in: metric)?.isDecided == true
    }
}

extension ClusterBootstrap {
    /// A cheap bootstrap for aggregates whose intervals are never read.
    static var forMeansAlone: ClusterBootstrap { ClusterBootstrap(resamples: 100) }
}

extension Comparisons.Pair {
    init(_ pair: StoppingRule.Pair) { self.init(variantID: pair.variant, baseline: pair.baseline) }
}
