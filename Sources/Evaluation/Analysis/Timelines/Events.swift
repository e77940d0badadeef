/// The events in a report's videos, such as freezes and glitches: a list of all of them, and counts for each model.
package struct EventSummary: Sendable, Codable, Equatable {
    /// A row of `events.csv`.
    package struct Row: Sendable, Codable, Equatable {
        package var video: ReportContent.VideoKey
        package var kind: VideoEvent.Kind
        package var frame: Int
        var lastFrame: Int
        /// The time of `frame`.
        var seconds: Double
        var strength: Double
        /// See `VideoEvent.isZoom`. Files for programs have only the kind.
        package var isZoom = false

        private enum CodingKeys: String, CodingKey { case video, kind, frame, lastFrame, seconds, strength }
    }

    package struct Count: Sendable, Codable, Equatable {
        package var variant: String
        /// Videos in which events were looked for.
        package var inspected: Int
        var notInspected: Int
        /// Videos with at least one event; nil if none was inspected.
        package var affected: Int?
    }

    /// The events, sorted by model, video and frame.
    package private(set) var found: [Row] = []
    package private(set) var counts: [Count] = []

    /// Returns nil for a report without videos, such as one of imported scores.
    init?(_ content: ReportContent) {
        guard !content.timelines.isEmpty else { return nil }
        let byVariant = Dictionary(grouping: content.timelines, by: \.video.variantID)
        for variant in content.variants {
            guard let timelines = byVariant[variant.id] else { continue }
            let affected = timelines.filter { $0.events?.isEmpty == false }.sorted { $0.video < $1.video }
            let inspected = timelines.count { $0.events != nil }
            counts.append(
                Count(
                    variant: variant.id, inspected: inspected, notInspected: timelines.count - inspected,
                    affected: inspected == 0 ? nil : affected.count))
            found += affected.flatMap { timeline in
                (timeline.events ?? []).map {
                    Row(
                        video: timeline.video, kind: $0.kind, frame: $0.frame, lastFrame: $0.lastFrame,
                        seconds: Double($0.frame) / timeline.framesPerSecond, strength: $0.strength,
                        isZoom: $0.isZoom)
                }
            }
        }
    }

    package static let fileName = "events.csv"

    /// Returns the text of `events.csv`, or nil if no video was inspected. A file without rows would claim that there are no
    /// events.
    package func csv(testSet: String) -> String? {
        guard counts.contains(where: { $0.inspected > 0 }) else { return nil }
        let columns = [
            "variant", "sample", "seed", "kind", "frame", "last_frame", "seconds", "strength", "test_set",
        ]
        let rows = found.map { row -> [String] in
            [
                row.video.variantID, row.video.sample, row.video.seed.map(String.init) ?? "",
                row.kind.rawValue,
                "\(row.frame)", "\(row.lastFrame)", NumberFormat.exact(row.seconds),
                NumberFormat.exact(row.strength), testSet,
            ]
        }
        return CSVText.lines([columns] + rows)
    }

    /// Says in how many videos events were not looked for; nil if they were in all.
    package var gap: String? {
        let missing = counts.reduce(0) { $0 + $1.notInspected }
        guard missing > 0 else { return nil }
        let total = counts.reduce(missing) { $0 + $1.inspected }
        return "Events were not looked for in \(missing) of \(CountText.text(total, "video")). "
            + "Repeating the experiment's command does that, if the video files can be read."
    }
}

extension Report {
    /// Names the first videos of one model that have events.
    package struct EventNotice {
        /// Id of the model.
        var variantID: String
        /// `Events in 4 of 12 videos of mine`
        package var title: String
        /// `02 (glitch at frame 10), 08 (freeze in frames 9–15)`
        package var videos: String
    }

    /// A notice for each model with events. Together they are short enough for the first screen.
    package var eventNotices: [EventNotice] {
        let content = shown
        let counts = Dictionary((events?.counts ?? []).map { ($0.variant, $0) }) { first, _ in first }
        let affected = content.variants.filter { $0.competes && counts[$0.id]?.affected ?? 0 > 0 }
        let withEvents = Dictionary(
            grouping: content.timelines.filter { $0.events?.isEmpty == false }, by: \.video.variantID)
        let limit = max(1, min(8, 12 / max(1, affected.count)))
        return affected.map { variant in
            let timelines = withEvents[variant.id] ?? []
            let inspected = counts[variant.id]?.inspected ?? 0
            let names = timelines.sorted { $0.video < $1.video }.prefix(limit).map {
                "\(variant.name(of: $0.video)) (\(($0.events ?? []).text))"
            }
            let moreSuffix = timelines.count > limit ? " and \(timelines.count - limit) more" : ""
            let model = content.variants.count > 1 ? " of \(variant.title)" : ""
            return EventNotice(
                variantID: variant.id,
                title: "Events in \(timelines.count) of \(CountText.text(inspected, "video"))\(model)",
                videos: names.joined(separator: ", ") + moreSuffix)
        }
    }
}

extension [VideoEvent] {
    /// The first two in words, and the number of the others.
    package var text: String {
        prefix(2).map(\.text).joined(separator: ", ") + (count > 2 ? ", \(count - 2) more" : "")
    }
}

/// `frames.csv`: one row for each per-frame value.
package enum FramesCSV {
    package static let fileName = "frames.csv"
    private static let columns = [
        "variant", "category", "sample", "seed", "metric", "part", "frame", "seconds", "value",
    ]
    package static let header = CSVText.lines([columns])
    package static let headerWithTestSet = CSVText.lines([columns + ["suite"]])

    /// - Parameters:
    ///   - rate: nil if it is unknown.
    ///   - testSet: the last column, under ``headerWithTestSet``.
    package static func lines(
        _ series: FrameSeries, of metric: String, in video: ReportContent.VideoKey, rate: Double?,
        testSet: String? = nil
    ) -> String {
        let names = [
            video.variantID, video.category, video.sample, video.seed.map(String.init) ?? "", metric,
            series.part,
        ]
        // The names are quoted once for all rows.
        let start = String(CSVText.lines([names]).dropLast())
        let end = testSet.map { "," + CSVText.lines([[$0]]) } ?? "\r\n"
        return zip(series.frames, series.values).reduce(into: "") { text, entry in
            let seconds = rate.map { NumberFormat.exact(Double(entry.0) / $0) } ?? ""
            text += "\(start),\(entry.0),\(seconds),\(NumberFormat.exact(entry.1))\(end)"
        }
    }
}
