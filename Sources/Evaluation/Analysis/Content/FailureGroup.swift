/// Videos of one variant that failed in the same metrics for the same reason.
package struct FailureGroup: Sendable, Equatable {
    package var variantID: String
    /// Metric ids; `decode` or `generate` for videos without any value.
    package var stages: [String]
    /// Why the first of them failed.
    package var cause: Reason
    /// The common reason, without names. Lengths of videos that are too short are given as a range.
    package var reason: String
    /// The failed videos. The list is empty if a distribution metric failed as a whole.
    package var videos: [ReportContent.VideoKey]

    package init(
        variantID: String, stages: [String], cause: Reason, reason: String, videos: [ReportContent.VideoKey]
    ) {
        self.variantID = variantID
        self.stages = stages
        self.cause = cause
        self.reason = reason
        self.videos = videos
    }

    /// `a, b, c and 4 more`.
    package func names(atMost count: Int) -> String {
        let names = videos.map(\.name)
        let shown = names.prefix(count).joined(separator: ", ")
        return names.count > count ? "\(shown) and \(names.count - count) more" : shown
    }

    /// Groups failures by variant, stage and reason, in the order of their first occurrence.
    package static func all(of failures: [ReportContent.Failure]) -> [FailureGroup] {
        struct ReasonAndVideos: Hashable {
            var reason: String
            var videos: [ReportContent.VideoKey]
        }
        func cause(_ failure: ReportContent.Failure) -> Reason {
            failure.cause.without(metric: failure.stage)
        }
        // First group the failures within each stage. Then merge the stages that have the same reason and the same videos.
        let groups = failures.grouped { [$0.video.variantID, $0.stage] + cause($0).kind.parts }
        let groupsByStage = groups.map { similarFailures in
            (
                first: similarFailures[0],
                line: ReasonAndVideos(
                    reason: text(of: similarFailures.map(cause)), videos: similarFailures.map(\.video))
            )
        }
        return groupsByStage.grouped(by: \.line).map { stages in
            let (first, line) = stages[0]
            let isAlone = stages.count == 1 && line.videos.count == 1
            return FailureGroup(
                variantID: first.video.variantID, stages: stages.map(\.first.stage), cause: first.cause,
                reason: isAlone ? first.reason : line.reason, videos: line.videos)
        }
    }

    /// Returns one text for several causes of the same kind.
    private static func text(of causes: [Reason]) -> String {
        // If all causes are equal, any name in them is not that of a single video, so it stays.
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
