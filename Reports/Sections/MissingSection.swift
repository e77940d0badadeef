import Foundation

extension ReportSections {
    /// Metrics and scores that are absent on purpose or for want of a file. Metrics that lack the same share a row.
    var notComputed: [Block] {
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

    /// Longest list of failures that is printed; all of them are in `report.json`.
    private static let printedFailures = 50
    private static let namedVideos = 5

    /// Videos that could not be made and scores that could not be computed, by metric and reason.
    var failures: [Block] {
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
            columns: Table.texts("Metric or stage") + [systemColumn] + Table.numbers("Videos")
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
                    system: $0.system, stages: [$0.metric], reason: $0.reason, videos: [])
            }
    }
}

/// Videos of one system that failed in the same metrics for the same reason.
package struct FailureGroup: Sendable, Equatable {
    package var system: String
    /// Metric ids; `decode` or `generate` for videos without any value.
    package var stages: [String]
    /// The common reason, without names. Numbers that differ are given as ranges.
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
        let ofStages = failures.grouped {
            [$0.video.system, $0.stage] + NumberedText(cause($0).unnamed).words
        }
        .map { members in
            // What is the same for all of them is told as it is: a name in it is none of a video.
            let causes = members.map(cause)
            let reason =
                Set(causes).count == 1
                ? causes[0].description : NumberedText.summary(of: causes.map { NumberedText($0.unnamed) })
            return (first: members[0], line: Line(reason: reason, videos: members.map(\.video)))
        }
        return ofStages.grouped(by: \.line).map { stages in
            let (first, line) = stages[0]
            let isAlone = stages.count == 1 && line.videos.count == 1
            return FailureGroup(
                system: first.video.system, stages: stages.map(\.first.stage),
                reason: isAlone ? first.reason : line.reason, videos: line.videos)
        }
    }
}

/// Texts that differ in their numbers alone are told once. FFmpeg and users' programs give nothing but text, and ours are folded
/// alike; no word is looked for, so wording changes no group.
private struct NumberedText {
    /// Runs of digits, and what stands between them.
    private var pieces: [String] = []

    /// Most numbers that are given as ranges; more, such as those of a matrix, say nothing.
    private static let mostRanges = 2

    init(_ reason: Reason) {
        var endsInDigit = false
        for character in reason.description {
            let isDigit = ("0"..."9").contains(character)
            if pieces.isEmpty || isDigit != endsInDigit { pieces.append("") }
            pieces[pieces.count - 1].append(character)
            endsInDigit = isDigit
        }
    }

    /// What such texts share.
    var words: [String] { pieces.map { Int($0) == nil ? $0 : "#" } }

    /// - Parameter texts: with the same words.
    static func summary(of texts: [NumberedText]) -> String {
        var pieces = texts[0].pieces
        let differing = pieces.indices.filter { place in texts.contains { $0.pieces[place] != pieces[place] }
        }
        guard differing.count <= mostRanges else {
            return pieces.joined() + " (the others differ in their numbers)"
        }
        for place in differing {
            let numbers = texts.compactMap { Int($0.pieces[place]) }
            if let least = numbers.min(), let most = numbers.max(), least != most {
                pieces[place] = "\(least)–\(most)"
            }
        }
        return pieces.joined()
    }
}
