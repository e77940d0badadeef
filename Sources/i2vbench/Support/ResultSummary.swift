import Foundation
import I2VBenchKit
import Reports
import Statistics

/// The output of `--json` for one run: a summary, together with everything that `report.json` has. Values of single videos are
/// included only on request.
struct JSONResult: Encodable {
    var summary: JSONObject
    private var record: JSONRenderer.Record

    /// - Parameter folder: where the report is; nil if none was written.
    init(_ report: Report, folder: URL?, perVideo: Bool, withTests: Bool = true) {
        summary = report.summary(folder: folder)
        record = withTests ? JSONRenderer().summary(of: report) : JSONRenderer().values(of: report)
        if perVideo {
            record.content.scores = report.content.scores
            record.content.curves = report.content.curves
        }
    }

    init(_ evaluation: EvaluationReport, perVideo: Bool) {
        self.init(evaluation.report, folder: nil, perVideo: perVideo)
        summary = evaluation.summary
    }

    func encode(to encoder: any Encoder) throws {
        try record.encode(to: encoder)
        try summary.encode(to: encoder)
    }
}

extension EvaluationReport {
    /// The summary of the report. It names the folder instead if `report.json` was not written.
    var summary: JSONObject {
        if isWritten { return report.summary(folder: folder) }
        var summary = report.summary(folder: nil)
        summary["folder"] = folder.path
        return summary
    }
}

extension Report {
    /// The values of a run and what to know about them. Described in `docs/reference/result-files.md`.
    ///
    /// - Parameter folder: where the report lies; nil where none was written.
    func summary(folder: URL?) -> JSONObject {
        let rows = content.variants.map { variant in
            (
                name: variant.title,
                metrics: Dictionary(
                    uniqueKeysWithValues: content.metrics.map { ($0.id, value(of: $0, variant)) })
            )
        }
        let files = content.files ?? []
        let ownFiles = files.first { !$0.isReference }
        let failures = content.failureGroups.map { group -> JSONObject in
            [
                "system": group.variantID, "metrics": group.stages, "reason": group.reason,
                "n": group.videos.count, "videos": group.videos.map(\.sample),
            ]
        }
        let ownNotes = files.flatMap(\.notes) + content.notes + doubts { !$0.isOfPair }
        let notes = ownNotes + content.scriptWarnings
        let warnings = content.setValues.flatMap(\.warnings).uniqued().filter { !notes.contains($0) }
        var summary: JSONObject = [
            // The metrics in the tables' order, which the keys above do not keep.
            "order": content.metrics.map(\.id),
            "videos": content.variants.reduce(0) { $0 + content.testSet.videos(of: $1) },
            "files_seen": ownFiles?.seen, "left_out": ownFiles?.leftOut ?? [],
            "reference_videos": files.first(where: \.isReference), "failures": failures,
            "notes": notes + warnings, "suite_status": content.provenance.testSetStatus,
            "report": folder?.appendingPathComponent(JSONRenderer().fileName).path,
        ]
        if rows.count == 1 {
            summary["metrics"] = rows[0].metrics
        } else {
            summary["systems"] = rows.map { ["name": $0.name, "metrics": $0.metrics] as JSONObject }
        }
        return summary
    }

    /// A metric's value for all videos of a row, unscaled, with its standard error and the number of videos behind it; or why
    /// there is none.
    private func value(of metric: MetricInfo, _ variant: Variant) -> JSONObject {
        if let group = aggregates.group(variantID: variant.id, metric: metric.id) {
            let set = content.set(variant.id, metric.id)
            let error =
                set == nil
                ? aggregates.standardError(variantID: variant.id, metric: metric.id) : set?.standardError
            return [
                "value": ExplicitNull(value: group.summary.mean), "error": ExplicitNull(value: error),
                "n": group.summary.count, "parts": set?.parts,
            ]
        }
        let reason =
            metric.unavailable.map { "\($0.reason) \($0.remedy)" }
            ?? content.setGaps.first { $0.variantID == variant.id && $0.metric == metric.id }?.cause
            .description
            ?? content.scores.first { $0.video.variantID == variant.id && $0.metric == metric.id }?.cause?
            .description
        let nothing = ExplicitNull<Double>(value: nil)
        return ["value": nothing, "error": nothing, "n": 0, "reason": reason]
    }
}

extension ExperimentResults {
    /// All test sets, also those without a run.
    var statusRecords: [JSONObject] {
        testSets.map { ["suite": $0.name, "status": $0.status, "run": $0.run?.id] }
    }
}
