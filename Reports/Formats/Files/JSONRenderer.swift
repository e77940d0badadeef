import Analysis
import Files
import Foundation
import Statistics

/// `report.json`: the content of a report and everything derived from it. `docs/reference/result-files.md` describes
/// each field.
package struct JSONRenderer: Sendable {
    package let fileName = "report.json"

    package init() {}

    /// The top-level object of `report.json`.
    package struct Record: Sendable, Codable, Equatable {
        package var format = "i2vbench.report"
        /// Raised when a field is removed or changes its meaning.
        package var formatVersion = 1
        package var content: ReportContent
        /// The summary of early stopping. It is omitted unless the run has a stopping rule.
        package var earlyStopping: EarlyStopping?
        package var aggregates: [Aggregate]
        package var comparisons: [Comparison]
        package var meanCurves: [MeanCurve]
        package var correlations: [MetricCorrelation]
        package var seedScatter: [SeedScatter]
        /// The events in the videos. They are omitted for a report without videos.
        package var events: EventSummary?
        /// The worst cases and the drift. Each is omitted if it is empty.
        package var worstCases: [WorstCase]?
        package var drift: [Drift]?
        package var bootstrap: Bootstrap
        /// Which variants are ranked with each other; omitted if all are.
        package var ranking: RankedVariants?
        /// VBench-I2V's totals; omitted without most of its dimensions.
        package var vbenchTotals: [VBenchTotals]?
        /// The Quality, Semantic and Total scores of VBench's leaderboard; omitted without most of their dimensions.
        package var vbenchScores: [VBenchScores]?
        /// The factors in which the variants differ, and the comparisons that follow from them. Each is omitted if it is empty.
        package var factors: [FactorRecord]?
        package var plannedComparisons: [Contrast]?
        /// The planned comparisons that remove a component, and the effects of a factorial ablation. Each is omitted if it is
        /// empty.
        package var contrasts: [Contrast]?
        package var effects: [FactorialEffect]?
        /// The claims of the first page. Files of earlier versions lack them.
        package var claims: [Claim]?
        /// The defects of the videos. They are omitted if no video has one.
        package var defects: [FoundDefect]?
    }

    package struct Bootstrap: Sendable, Codable, Equatable {
        package var method = "bootstrap_t_clustered_by_sample"
        package var resamples: Int
        package var level: Double
        package var seed: UInt64
    }

    /// The means and descriptions of a report, without its tests and without the values of single videos.
    package func values(of report: Report) -> Record {
        let ranking = report.ranking?.variants
        let defects = report.aggregates.defects.found
        var short = report.content
        short.notes += short.scriptWarnings
        short.scores = []
        short.curves = []
        short.timelines = []
        return Record(
            content: short, aggregates: report.aggregates.all, comparisons: [],
            meanCurves: report.curves, correlations: report.correlations, seedScatter: report.seedScatter,
            events: report.events, worstCases: report.worstVideos.isEmpty ? nil : report.worstVideos,
            drift: report.drifts.isEmpty ? nil : report.drifts,
            bootstrap: Bootstrap(
                resamples: report.bootstrap.resamples, level: report.bootstrap.level,
                seed: report.bootstrap.seed),
            ranking: ranking?.apart.isEmpty == false ? ranking : nil,
            vbenchTotals: report.totals.isEmpty ? nil : report.totals,
            vbenchScores: report.vbenchScores.isEmpty ? nil : report.vbenchScores,
            factors: report.design.factors.isEmpty ? nil : report.design.records,
            defects: defects.isEmpty ? nil : defects)
    }

    /// Everything but the values of single videos.
    ///
    /// - Parameter page: the report's first page, if it is built already.
    package func summary(of report: Report, page: FirstPage? = nil) -> Record {
        let planned = report.comparisons.contrasts
        let removals = planned.filter { $0.step.component != nil }
        let effects = report.comparisons.effects
        var record = values(of: report)
        record.earlyStopping = EarlyStopping(report)
        record.comparisons = report.comparisons.all
        record.plannedComparisons = planned.isEmpty ? nil : planned
        record.contrasts = removals.isEmpty ? nil : removals
        record.effects = effects.isEmpty ? nil : effects
        record.claims = (page ?? FirstPage(report)).claims
        return record
    }

    package func render(_ report: Report, page: FirstPage? = nil) throws -> String {
        let encoder = CanonicalJSON.encoder(.readableSnakeCase)
        var text = String(decoding: try encoder.encode(summary(of: report, page: page)), as: UTF8.self) + "\n"
        text = try JSONPieces.filling("curves", with: report.content.curves, in: text, depth: 2, by: encoder)
        return try JSONPieces.filling("scores", with: report.content.scores, in: text, depth: 2, by: encoder)
    }
}

/// The provenance, pictures and metric ids of an existing report, read back from its `report.json`.
package struct WrittenReport: Decodable {
    package var provenance: ReportContent.Provenance
    package var pictures: [ReportContent.Picture]
    package var metrics: [Row]

    package struct Row: Decodable {
        package var id: String
    }

    /// Reads the `report.json` of a folder. Returns nil if it is missing or unreadable.
    package static func read(in folder: URL) -> WrittenReport? {
        struct Record: Decodable {
            var content: WrittenReport
        }
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        return (try? Data(contentsOf: folder.appendingPathComponent(JSONRenderer().fileName)))
            .flatMap { try? decoder.decode(Record.self, from: $0).content }
    }
}
