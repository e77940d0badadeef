import Statistics

extension StoppingRule {
    package init(metrics: [String], systems: [System], seed: UInt64, order: [String]) {
        let design = Design(systems)
        let rows = RowPairs(systems)
        let comparable = Set(rows.ordered(design.steps.map(Comparisons.Pair.init)))
        let planned = design.steps.map(Comparisons.Pair.init).filter {
            comparable.contains($0) || comparable.contains($0.reversed)
        }
        let others =
            design.covers(design.variants.map(\.id)) ? [] : rows.all.filter { !$0.isCovered(by: design) }
        self.metrics = metrics
        self.seed = seed
        self.order = order
        clearsMargin = true
        let stated = rows.againstStatedBaseline
        pairs = (stated.isEmpty ? planned + others : stated).map {
            Pair(variant: $0.system, baseline: $0.baseline)
        }
    }

    /// The verdict of a comparison in a kernel distance at one test; not enough data unless that test decides.
    package func verdict(
        _ look: SequentialKernelTest.Look, against baseline: SequentialKernelTest.Look, in metric: MetricInfo,
        margins: Margins?
    ) -> Verdict {
        let sequence = SampleSequence(self, position: 0, among: [""])
        let method = Assessment.Method(metric, margins, ClusterBootstrap())
        let found = Assessment([look], against: [baseline], in: sequence, method)
        guard let found, found.isDecided == true else { return .notEnoughData }
        return found.verdict
    }

    /// The verdict of a comparison after the first `count` samples; not enough data until it is decided.
    ///
    /// - Parameters:
    ///   - scores: the values of one model in the metric.
    ///   - baseline: those of the other.
    package func verdict(
        _ scores: [ReportContent.Score], against baseline: [ReportContent.Score], in metric: MetricInfo,
        margins: Margins?, after count: Int
    ) -> Verdict {
        var sequence = SampleSequence(self, position: 0, among: [""])
        sequence.order = Array(order.prefix(count))
        let method = Assessment.Method(metric, margins, ClusterBootstrap())
        let found = Assessment(PairedScores(scores, baseline).clusters, in: sequence, method)
        guard let found, found.isDecided == true else { return .notEnoughData }
        return found.verdict
    }
}

extension Comparisons.Pair {
    init(_ pair: StoppingRule.Pair) { self.init(system: pair.variant, baseline: pair.baseline) }
}
