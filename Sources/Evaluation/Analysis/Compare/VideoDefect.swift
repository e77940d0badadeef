import Statistics

/// Something wrong with a model's videos that most metrics reward. It is found in the pixels, whichever metrics a run has.
package struct VideoDefect: Sendable, Encodable {
    package enum Kind: String, Sendable, Encodable, CaseIterable {
        case blank, frozen, motion

        var title: String { self == .motion ? "much less change between frames" : "\(rawValue) videos" }
    }

    package var kind: Kind
    /// Titles of the models.
    package var variant: String
    package var baseline: String
    package var text: String
    package var isAllowed = false

    /// A video of the model and the baseline's video of the same sample and seed.
    private struct Match {
        var timeline: ReportContent.Timeline
        var baseline: ReportContent.Timeline?
    }

    /// The share of the baseline's motion below which a significant loss counts, and below which any loss does.
    private static let lowMotion = 0.75
    private static let veryLowMotion = 0.5
    /// In 8-bit pixel values. Less is the noise of a video codec.
    private static let leastMotion = 0.25

    /// Mean changes of 8-bit pixel values from frame to frame.
    private struct MotionLoss {
        var own: Double
        var theirs: Double

        var text: String {
            let values = [own, theirs].map { NumberFormat.fixed($0, decimals: 2) }
            return
                "changes \(NumberFormat.fixed(own / theirs, decimals: 0, scale: 100)) % as much between frames as the baseline "
                + "(\(values[0]) instead of \(values[1]) of 255), so it has less motion or fewer artefacts"
        }
    }

    private static func timelines(of id: String?, in content: ReportContent) -> [ReportContent.Timeline] {
        content.timelines.filter { $0.video.system == id }.sorted { $0.video < $1.video }
    }

    private static func matches(_ own: [ReportContent.Timeline], _ others: [ReportContent.Timeline])
        -> [Match]
    {
        let theirs = Dictionary(grouping: others, by: \.video.sample)
        return own.filter { $0.events != nil }.map { timeline in
            let candidates = theirs[timeline.video.sample] ?? []
            return Match(
                timeline: timeline,
                baseline: candidates.first { $0.video.seed == timeline.video.seed } ?? candidates.first)
        }
    }

    /// A system's share of another one's pixel change; nil unless it is so small that the gate would object.
    package static func pixelChangeRatio(of system: String, against other: String, in content: ReportContent)
        -> Double?
    {
        let loss = lossOfMotion(
            in: matches(timelines(of: system, in: content), timelines(of: other, in: content)))
        return loss.map { $0.own / $0.theirs }
    }

    /// - Returns: nil if none of the model's videos was inspected.
    static func all(of pair: RunComparison.Pair, in comparison: RunComparison) -> [VideoDefect]? {
        func videos(_ title: String, _ report: Report) -> [ReportContent.Timeline] {
            timelines(of: report.content.system(called: title)?.id, in: report.content)
        }
        let matches = matches(
            videos(pair.system, comparison.run), videos(pair.baseline, comparison.baselineRun))
        guard !matches.isEmpty else { return nil }
        // A scene that comes to rest has a freeze, too. So freezes in a part of a video need clearer evidence.
        let freezes = matches.flatMap { $0.timeline.events ?? [] }.filter { $0.kind == .freeze }
        let frozen = newEvents(
            freezes.allSatisfy(\.isZoom) ? "only zooms in" : "is frozen for most of", in: matches,
            tolerance: 1
        ) {
            $0.kind == .freeze && 2 * $0.frames.count > $1
        }
        let texts: [Kind: String?] = [
            .blank: newEvents("has blank frames in", in: matches, tolerance: 1) { event, _ in
                event.kind == .blank
            },
            .frozen: frozen
                ?? newEvents("has a freeze in", in: matches, tolerance: 2) { event, _ in event.kind == .freeze
                },
            .motion: lossOfMotion(in: matches)?.text,
        ]
        return Kind.allCases.compactMap { kind in
            texts[kind]?.map {
                VideoDefect(
                    kind: kind, variant: pair.system, baseline: pair.baseline,
                    text: "“\(pair.system)” \($0).",
                    isAllowed: comparison.allowed.contains(kind))
            }
        }
    }

    /// Two equally good models have such videos on different samples. So the baseline's own excuse as many, and a multiple of their
    /// square root.
    ///
    /// - Parameter counts: whether an event counts, in a video of so many frames.
    private static func newEvents(
        _ verb: String, in matches: [Match], tolerance: Double, counts: (VideoEvent, Int) -> Bool
    ) -> String? {
        func hasEvent(_ timeline: ReportContent.Timeline?) -> Bool {
            timeline?.events?.contains { counts($0, timeline?.frames ?? 0) } == true
        }
        let new = matches.filter { hasEvent($0.timeline) && !hasEvent($0.baseline) }
        let mended = Double(matches.count { !hasEvent($0.timeline) && hasEvent($0.baseline) })
        guard Double(new.count) > mended + tolerance * mended.squareRoot() else { return nil }
        let samples = new.map(\.timeline.video.sample).uniqued()
        let examples = samples.prefix(3).joined(separator: ", ") + (samples.count > 3 ? ", …" : "")
        return
            "\(verb) \(new.count) of \(CountText.text(matches.count, "video")), unlike the baseline (\(examples))"
    }

    private static func lossOfMotion(in matches: [Match]) -> MotionLoss? {
        func motion(_ timeline: ReportContent.Timeline?) -> Double? {
            timeline?.motion.flatMap { Summary($0.values)?.mean }
        }
        let measured = matches.filter { motion($0.timeline) != nil && motion($0.baseline) != nil }
        guard let own = Summary(measured.compactMap { motion($0.timeline) })?.mean,
            let theirs = Summary(measured.compactMap { motion($0.baseline) })?.mean, theirs >= leastMotion,
            own < lowMotion * theirs
        else { return nil }
        let differences = measured.grouped(by: \.timeline.video.sample).map { sample in
            sample.map { (motion($0.timeline) ?? 0) - (motion($0.baseline) ?? 0) }
        }
        let pValue = PairedPermutationTest().outcome(ofDifferences: differences)?.pValue ?? 1
        guard pValue < Comparison.level || own < veryLowMotion * theirs else { return nil }
        return MotionLoss(own: own, theirs: theirs)
    }
}
