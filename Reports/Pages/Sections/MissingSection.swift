import Analysis
import Foundation

/// Lists the metrics and scores that were skipped or are unavailable, with reasons and remedies. Metrics with the same reason
/// share a row.
struct MissingSection: ReportSection {
    let context: ReportContext

    var blocks: [Block] {
        let unavailable = content.metrics.compactMap { metric in
            metric.unavailable.map { Gap(metric.title, ["all", "unavailable", $0.reason, $0.remedy]) }
        }
        let skipped = content.metrics.filter { $0.unavailable == nil }.flatMap { metric -> [Gap] in
            let missing = content.scores.filter {
                $0.metric == metric.id && ($0.status == .skipped || $0.status == .unavailable)
            }
            return Dictionary(grouping: missing) { [$0.status.rawValue] + words($0.cause) }
                .sorted { $0.key.lexicographicallyPrecedes($1.key) }
                .map { Gap(metric.title, ["\($1.count)"] + $0) }
        }
        let sets = content.metrics.flatMap { metric in
            content.setGaps.filter { $0.metric == metric.id && !$0.isFailure }.map {
                Gap(
                    metric.title,
                    ["all of “\(content.title(of: $0.variantID))”", "skipped"] + words($0.cause))
            }
        }
        let gaps = unavailable + skipped + sets
        guard !gaps.isEmpty else { return [] }
        let table = Table(
            "not-computed",
            title: ["Missing values and how to get them."],
            columns: Table.texts("Metric") + Table.numbers("Videos")
                + Table.texts("Status", "Why", "What to do"),
            rows: gaps.grouped(by: \.facts).map { sameReason in
                let titles = sameReason.map(\.metric).joined(separator: ", ")
                return ([titles] + sameReason[0].facts).map {
                    Table.Cell($0.isEmpty ? NumberFormat.missing : $0)
                }
            })
        return [.heading(2, "Not computed"), .table(table)]
    }

    private struct Gap {
        var metric: String
        /// Videos, status, reason and remedy.
        var facts: [String]

        init(_ metric: String, _ facts: [String]) {
            self.metric = metric
            self.facts = facts
        }
    }

    /// The reason and its remedy. Only `score`, whose test set is `videos`, has options for prompts and images.
    private func words(_ reason: Reason?) -> [String] {
        let remedy =
            switch reason {
            case .lacks(.prompt)? where content.testSet.id != "videos": "add prompts to the test set"
            case .lacks(.firstFrame)? where content.testSet.id != "videos": "add images to the test set"
            default: reason?.remedy ?? ""
            }
        return [reason?.matter ?? "", remedy]
    }
}

/// Videos that could not be made and scores that could not be computed, by metric and reason.
struct FailureSection: ReportSection {
    let context: ReportContext

    /// Longest list of failures that is printed; all of them are in `report.json`.
    private static let printedFailures = 50
    private static let namedVideos = 5

    var blocks: [Block] {
        let rows = content.failureGroups.map { group -> [Table.Cell] in
            let isOfWholeSet = group.videos.isEmpty
            return [
                Table.Cell(group.stages.joined(separator: ", ")),
                Table.Cell(content.title(of: group.variantID)),
                Table.Cell(isOfWholeSet ? NumberFormat.missing : "\(group.videos.count)"),
                isOfWholeSet ? "the set" : Table.Cell([.code(group.names(atMost: Self.namedVideos))]),
                Table.Cell(group.reason),
            ]
        }
        guard !rows.isEmpty else { return [] }
        let shown = rows.prefix(Self.printedFailures)
        let more = shown.count < rows.count ? " The first \(shown.count) of \(rows.count)." : ""
        let table = Table(
            "failures",
            title: ["Failures by metric and reason."],
            explanation: [
                .text(
                    " Run the same command again to retry. Means exclude these videos.\(more) All of them are "
                        + "listed in "),
                .code("report.json"), ".",
            ],
            columns: Table.texts("Metric or stage") + [context.variantColumn] + Table.numbers("Videos")
                + Table.texts("Which", "What happened"),
            rows: Array(shown))
        return [.heading(2, "Failures"), .table(table)]
    }
}

extension ReportContent {
    /// Everything that failed, by variant, metric and reason: videos, then sets.
    package var failureGroups: [FailureGroup] {
        FailureGroup.all(of: allFailures)
            + setGaps.filter(\.isFailure).map {
                FailureGroup(
                    variantID: $0.variantID, stages: [$0.metric], cause: $0.cause,
                    reason: $0.cause.description,
                    videos: [])
            }
    }
}
