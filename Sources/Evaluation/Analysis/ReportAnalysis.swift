import Statistics
import Synchronization

/// The means, tests and other results that are computed from the content of a report. All copies of a ``Report`` share them.
final class ReportAnalysis: Sendable {
    let bootstrap: ClusterBootstrap
    let content: ReportContent
    let design: Design
    let ranking: Ranking?
    let aggregates: Aggregates
    let curves: [MeanCurve]
    let totals: [VBenchTotals]
    let vbenchScores: [VBenchScores]
    let events: EventSummary?
    let frameMeasures: [FrameMeasure]
    let seedScatter: [SeedScatter]
    let pooled: [String]
    let grid: Deferred<ResultGrid>
    // These go over all videos, and the terminal shows none of them.
    let drifts: Deferred<[Drift]>
    let worstCases: Deferred<WorstCases>
    let correlations: Deferred<[MetricCorrelation]>

    init(_ content: ReportContent, _ bootstrap: ClusterBootstrap, isRanked: Bool) {
        self.bootstrap = bootstrap
        self.content = content
        design = Design(content.variants)
        ranking = isRanked ? Ranking(content, design, bootstrap) : nil
        // Without a ranking, each variant is averaged over all its samples.
        aggregates = ranking?.aggregates ?? Aggregates(content, [:], bootstrap)
        curves = MeanCurve.all(in: content)
        events = EventSummary(content)
        frameMeasures = FrameMeasure.all(in: content)
        totals = VBenchTotals.all(in: content, aggregates)
        vbenchScores = VBenchScores.all(in: content, aggregates, bootstrap)
        seedScatter = SeedScatter.all(in: content, aggregates)
        pooled = ranking?.variants.pooled ?? content.variants.map(\.id)
        grid = Deferred { [aggregates, ranking] in ResultGrid(content, aggregates, ranking) }
        drifts = Deferred { [aggregates, frameMeasures] in
            DriftAnalysis(content, aggregates, bootstrap).drifts(of: frameMeasures)
        }
        worstCases = Deferred { [design, frameMeasures] in
            WorstCases(content, design, measures: frameMeasures)
        }
        correlations = Deferred { [pooled] in MetricCorrelation.all(in: content, pooled: pooled) }
    }
}

/// A value that is computed on first use. Unlike a `lazy` property, several threads may read it.
final class Deferred<Value: Sendable>: Sendable {
    private let compute: @Sendable () -> Value
    private let result = Mutex<Value?>(nil)

    init(_ compute: @escaping @Sendable () -> Value) { self.compute = compute }

    var value: Value {
        result.withLock { result in
            if let result { return result }
            let value = compute()
            result = value
            return value
        }
    }
}
