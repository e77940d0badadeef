import Foundation

/// Metrics and scores that are absent on purpose or for want of a file. Metrics that lack the same share a row.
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
                    ["all of “\(content.title(of: $0.system))”", "skipped"] + words($0.cause))
            }
        }
        let gaps = unavailable + skipped + sets
        guard !gaps.isEmpty else { return [] }
        let table = Table(
            .init(latex: "not-computed", csv: "missing-values-and-how-to-get-them"),
            title: ["Missing values and how to get them."],
            columns: Table.texts("Metric") + Table.numbers("Videos")
                + Table.texts("Status", "Why", "What to do"),
            rows: gaps.grouped(by: \.facts).map { alike in
                let titles = alike.map(\.metric).joined(separator: ", ")
                return ([titles] + alike[0].facts).map { Table.Cell($0.isEmpty ? NumberFormat.missing : $0) }
            })
        return [.heading(2, "Not computed"), .table(table)]
    }

    private struct Gap {
        var metric: String
        /// Videos, status, reason and remedy.
        var facts: [String]

        init(_ metric: String, _ facts: [String]) { (self.metric, self.facts) = (metric, facts) }
    }

    /// The reason and its remedy. Only `score`, whose suite is `videos`, has options for prompts and images.
    private func words(_ reason: Reason?) -> [String] {
        let remedy =
            switch reason {
            case .lacks(.prompt)? where content.suite.id != "videos": "add prompts to the test set"
            case .lacks(.firstFrame)? where content.suite.id != "videos": "add images to the test set"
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
            let ofSet = group.videos.isEmpty
            return [
                Table.Cell(group.stages.joined(separator: ", ")),
                Table.Cell(content.title(of: group.system)),
                Table.Cell(ofSet ? NumberFormat.missing : "\(group.videos.count)"),
                ofSet ? "the set" : Table.Cell([.code(group.names(atMost: Self.namedVideos))]),
                Table.Cell(group.reason),
            ]
        }
        guard !rows.isEmpty else { return [] }
        let shown = rows.prefix(Self.printedFailures)
        let more = shown.count < rows.count ? " The first \(shown.count) of \(rows.count)." : ""
        let table = Table(
            .init(latex: "failures", csv: "failures-by-metric-and-reason"),
            title: ["Failures by metric and reason."],
            explanation: [
                .text(
                    " Run the same command again to retry. Means exclude these videos.\(more) All of them are "
                        + "listed in "),
                .code("report.json"), ".",
            ],
            columns: Table.texts("Metric or stage") + [context.systemColumn] + Table.numbers("Videos")
                + Table.texts("Which", "What happened"),
            rows: Array(shown))
        return [.heading(2, "Failures"), .table(table)]
    }
}

extension ReportContent {
    /// Everything that failed, by system, metric and reason: videos, then sets.
    package var failureGroups: [FailureGroup] {
        FailureGroup.all(of: allFailures)
            + setGaps.filter(\.isFailure).map {
                FailureGroup(
                    system: $0.system, stages: [$0.metric], cause: $0.cause, reason: $0.reason, videos: [])
            }
    }
}

/// Videos of one system that failed in the same metrics for the same reason.
package struct FailureGroup: Sendable, Equatable {
    package var system: String
    /// Metric ids; `decode` or `generate` for videos without any value.
    package var stages: [String]
    /// Why the first of them failed.
    package var cause: Reason
    /// The common reason, without names. Lengths of videos that are too short are given as a range.
    package var reason: String
    /// None where the value of a set failed.
    package var videos: [ReportContent.VideoKey]

    /// `a, b, c and 4 more`.
    package func names(atMost count: Int) -> String {
        let names = videos.map(\.name)
        let shown = names.prefix(count).joined(separator: ", ")
        return names.count > count ? "\(shown) and \(names.count - count) more" : shown
    }

    /// Grouped by system, stage and reason, in the order of the first failure.
    package static func all(of failures: [ReportContent.Failure]) -> [FailureGroup] {
        struct Line: Hashable {
            var reason: String
            var videos: [ReportContent.VideoKey]
        }
        func cause(_ failure: ReportContent.Failure) -> Reason {
            failure.cause.without(metric: failure.stage)
        }
        let groups = failures.grouped { [$0.video.system, $0.stage] + cause($0).kind.parts }
        let ofStages = groups.map { members in
            (
                first: members[0],
                line: Line(reason: text(of: members.map(cause)), videos: members.map(\.video))
            )
        }
        return ofStages.grouped(by: \.line).map { stages in
            let (first, line) = stages[0]
            let isAlone = stages.count == 1 && line.videos.count == 1
            return FailureGroup(
                system: first.video.system, stages: stages.map(\.first.stage), cause: first.cause,
                reason: isAlone ? first.reason : line.reason, videos: line.videos)
        }
    }

    /// - Parameter causes: of one kind.
    private static func text(of causes: [Reason]) -> String {
        // A name that all of them have is not that of a video.
        if Set(causes).count == 1 { return causes[0].description }

        var lengths: [Int] = []
        for case .tooShort(_, _, let found) in causes.map(\.unnamed) { lengths.append(found) }
        guard case .tooShort(let reader, let needed, _) = causes[0].unnamed, let shortest = lengths.min(),
            let longest = lengths.max()
        else { return causes[0].unnamed.description }
        return Reason.tooShortText(for: reader, needed: needed, found: shortest...longest)
    }
}

extension Reason {
    /// The reason without the video's name and length. The texts of other programs are compared whole, because a number in
    /// them may be an error code.
    fileprivate var kind: Reason {
        guard case .tooShort(let reader, let needed, _) = unnamed else { return unnamed }
        return .tooShort(for: reader, needed: needed, found: 0)
    }
}
