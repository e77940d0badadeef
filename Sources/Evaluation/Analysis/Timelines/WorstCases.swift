import Statistics

/// A video that a reader should look at, because it lost against the baseline or has events, with the frame that shows this
/// best.
package struct WorstCase: Sendable, Codable, Equatable {
    /// How a video does in one metric, against the same sample of another model.
    package struct Loss: Sendable, Codable, Equatable {
        package var metric: String
        /// Id of the other model.
        package var baseline: String
        package var value: Double
        package var baselineValue: Double
        /// The difference in standard deviations of the metric over all videos; positive if the video is worse.
        package var deviations: Double
    }

    package var video: ReportContent.VideoKey
    /// The loss, or nil for a video that is only listed for its events.
    package var loss: Loss?
    package var events: [VideoEvent]
    /// The frame to show, or nil if the metric has no per-frame values.
    package var frame: Int?
    /// The frame to show beside it: the one before it, or the one before a colour drift began. It is nil for frame 0, which is
    /// shown with the input image.
    package var earlierFrame: Int?
}

/// Finds the videos that lost most against a baseline, and those with events.
///
/// Each variant gets a baseline. A video's counterpart is the baseline's video of the same sample and seed. Its loss is how
/// much worse it scores than the counterpart, in standard deviations of the metric, in the metric where that is largest.
package struct WorstCases: Sendable {
    private typealias VideoKey = ReportContent.VideoKey

    private(set) var cases: [WorstCase] = []
    /// The id of the baseline of each variant, by variant id.
    package let baselines: [String: String]
    /// For each video that has a counterpart, the metric in which it does worst.
    package private(set) var losses: [ReportContent.VideoKey: WorstCase.Loss] = [:]

    private var timelines: [VideoKey: ReportContent.Timeline] = [:]
    private let measures: [FrameMeasure]

    /// The number of rows in the table `worst-cases`. Pictures and `report.json` have more.
    package static let listedVideos = 5
    /// The maximum number of videos that are listed for their loss. Those with only events get `eventLimit`, or fill up to
    /// eight.
    private static let lossLimit = 12
    private static let eventLimit = 4

    init(_ content: ReportContent, _ design: Design, measures: [FrameMeasure]) {
        self.measures = measures
        baselines = Self.baselines(in: content, design)
        // Without videos there is nothing to look at.
        guard !content.timelines.isEmpty else { return }
        timelines = Dictionary(content.timelines.map { ($0.video, $0) }) { first, _ in first }
        let scores = Dictionary(grouping: baselines.isEmpty ? [] : content.scores, by: \.metric)
        for metric in content.metrics where metric.measuresQuality {
            addLosses(in: metric, scores[metric.id] ?? [])
        }
        cases = chosen(among: content.timelinesOfModels)
    }

    /// Chooses each variant's baseline: the full model of its ablation, or else the report's baseline. If there are just two
    /// unrelated models and no stated baseline, either may be the new one, so each is compared with the other.
    private static func baselines(in content: ReportContent, _ design: Design) -> [String: String] {
        let variants = content.variants.filter(\.competes)
        let byID = Dictionary(variants.map { ($0.id, $0) }) { first, _ in first }
        let baselineOfRemoval = Dictionary(
            design.steps.filter { $0.component != nil }.map { ($0.variant, $0.baseline) }
        ) { first, _ in first }
        let reportBaseline = content.baseline()
        let isPair = variants.count == 2 && baselineOfRemoval.isEmpty
        var baselines: [String: String] = [:]
        for variant in variants {
            let full = Array(sequence(first: variant.id) { baselineOfRemoval[$0] }).dropFirst().last
            let other =
                isPair
                ? content.baseline(preferring: variants.first { $0.id != variant.id }?.id) : reportBaseline
            guard let baseline = (full ?? other).flatMap({ byID[$0] }),
                baseline.id != variant.id,
                variant.sharesProtocol(with: baseline), baselines[baseline.id] != variant.id || isPair
            else { continue }
            // A full model is never listed as losing against its own ablations.
            if sequence(first: baseline.id, next: { baselineOfRemoval[$0] }).contains(variant.id) { continue }
            baselines[variant.id] = baseline.id
        }
        return baselines
    }

    /// The baseline's video of the same sample and seed, or its only one.
    private func counterpart(of video: VideoKey) -> VideoKey? {
        guard let baseline = baselines[video.variantID] else { return nil }
        var other = video
        other.variantID = baseline
        if timelines.keys.contains(other) { return other }
        other.seed = video.seed == nil ? 0 : nil
        return timelines.keys.contains(other) ? other : nil
    }

    private mutating func addLosses(in metric: MetricInfo, _ scores: [ReportContent.Score]) {
        var values: [VideoKey: Double] = [:]
        for score in scores { values[score.video] = score.value }
        guard let spread = Summary(values.values.sorted())?.standardDeviation, spread > 0 else { return }
        for (video, value) in values where timelines[video] != nil {
            guard let other = counterpart(of: video), let baseline = values[other] else { continue }
            let deviations = (metric.direction == .higher ? baseline - value : value - baseline) / spread
            guard deviations > losses[video]?.deviations ?? -.infinity else { continue }
            losses[video] = WorstCase.Loss(
                metric: metric.id, baseline: other.variantID, value: value, baselineValue: baseline,
                deviations: deviations)
        }
    }

    /// Chooses the videos to list: the largest losses of each model and of all models together, then further videos with
    /// events.
    private func chosen(among all: [ReportContent.Timeline]) -> [WorstCase] {
        let notable: [ReportContent.Timeline] = all.filter { hasLost($0) || $0.events?.isEmpty == false }
        let deviations: [Double] = notable.map { losses[$0.video]?.deviations ?? 0 }
        func precedes(_ one: Int, _ other: Int) -> Bool {
            deviations[one] == deviations[other]
                ? notable[one].video < notable[other].video : deviations[one] > deviations[other]
        }
        let ordered = notable.indices.sorted(by: precedes).map { notable[$0] }
        let byModel = ordered.filter(hasLost).grouped(by: \.video.variantID)
        let limitPerModel = max(2, 6 / max(1, byModel.count))
        // The table lists the largest losses, whichever models they belong to.
        let largest = ordered.filter(hasLost).prefix(Self.listedVideos)
        let candidates = Set((byModel.flatMap { $0.prefix(limitPerModel) } + largest).map(\.video))
        let losers = ordered.filter { candidates.contains($0.video) }.prefix(Self.lossLimit)
        let listed = Set(losers.map(\.video))
        let others = ordered.filter { !listed.contains($0.video) && $0.events?.isEmpty == false }
        return (losers + others.prefix(max(Self.eventLimit, 8 - losers.count))).map(worstCase)
    }

    /// Defects such as a freeze improve some metrics, so an intact video has not lost against one with events.
    private func hasLost(_ timeline: ReportContent.Timeline) -> Bool {
        guard let loss = losses[timeline.video], loss.deviations >= 0.05 else { return false }
        let other = counterpart(of: timeline.video).flatMap { timelines[$0] }
        return timeline.events?.isEmpty == false || other?.events?.isEmpty != false
    }

    private func worstCase(_ timeline: ReportContent.Timeline) -> WorstCase {
        let loss = hasLost(timeline) ? losses[timeline.video] : nil
        let other = counterpart(of: timeline.video).flatMap { timelines[$0] }
        let events = timeline.events ?? []
        var result = WorstCase(video: timeline.video, loss: loss, events: events)
        let eventWithoutCounterpart = events.first { event in
            other?.events?.contains { $0.kind == event.kind && $0.frame == event.frame } != true
        }
        if let event = eventWithoutCounterpart ?? (loss == nil ? events.first : nil) {
            guard timeline.frames > 1 else { return result }
            result.frame = max(1, event.kind == .colourDrift ? event.lastFrame : event.frame)
            result.earlierFrame = max(0, event.frame - 1)
        } else if let measure = measures.first(where: { $0.metric.id == loss?.metric }),
            let frame = worstFrame(of: timeline, against: other, measure)
        {
            result.frame = frame
            result.earlierFrame = frame > 0 ? frame - 1 : nil
        }
        return result
    }

    /// Returns the worst frame of a video, or nil if the metric has no per-frame values.
    package func worstFrame(of video: ReportContent.VideoKey, in metric: String) -> Int? {
        guard let timeline = timelines[video], let measure = measures.first(where: { $0.metric.id == metric })
        else { return nil }
        return worstFrame(of: timeline, against: nil, measure)
    }

    /// Among the frames that the metric reads, the one that is furthest behind the same frame of the baseline.
    private func worstFrame(
        of timeline: ReportContent.Timeline, against baseline: ReportContent.Timeline?,
        _ measure: FrameMeasure
    ) -> Int? {
        let frames = 0..<(measure.metric.readsOnlyFirstFrame ? 1 : timeline.frames)
        guard let series = timeline.series[measure.metric.id]?.restricted(to: frames) else { return nil }
        let other = baseline?.series[measure.metric.id]?.restricted(to: frames)
        let baselineValues = other?.frames == series.frames ? other?.values : nil
        let sign: Double = measure.metric.direction == .higher ? -1 : 1
        let deficits = series.values.indices.map { index in
            sign * (measure.converted(series.values[index]) - measure.converted(baselineValues?[index] ?? 0))
        }
        return deficits.indices.max { deficits[$0] < deficits[$1] }.map { series.frames[$0] }
    }
}
