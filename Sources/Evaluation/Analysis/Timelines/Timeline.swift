extension ReportContent {
    /// The events and per-frame values of one video.
    package struct Timeline: Sendable, Equatable {
        package var video: VideoKey
        package var frames: Int
        package var framesPerSecond: Double
        /// The events, or nil if they were not looked for.
        package var events: [VideoEvent]?
        /// The series that `FrameMeasure` describes, by metric id. `FrameSeries.motionMetric` has the change of the pixels.
        package var series: [String: FrameSeries]
        /// The values whose mean is the flow magnitude, if that was measured.
        package var flow: FrameSeries?

        package init(
            video: VideoKey, frames: Int, framesPerSecond: Double, events: [VideoEvent]?,
            series: [String: FrameSeries]
        ) {
            self.video = video
            self.frames = frames
            self.framesPerSecond = framesPerSecond
            self.series = series
            self.events = events?.map { event in
                var event = event
                event.isZoom = event.kind == .freeze && event.frames.count == frames - 1 && isMoving
                return event
            }
        }

        /// Only two kinds of video are frozen from their first frame to their last: a still image, and a steady zoom into one.
        /// The pixels of a still image change by less than this fraction of an 8-bit value, even after compression.
        private var isMoving: Bool {
            let changes = (motion?.values ?? []).sorted()
            return !changes.isEmpty && changes[changes.count / 2] >= 0.1
        }

        package var seconds: Double { Double(frames) / framesPerSecond }
        package var motion: FrameSeries? { series[FrameSeries.motionMetric] }
    }

    /// The timelines of the competing variants, which excludes real videos and controls.
    package var timelinesOfModels: [Timeline] {
        let models = Set(variants.filter(\.competes).map(\.id))
        return timelines.filter { models.contains($0.video.variantID) }
    }

    /// The sample of a video, with its seed if the model has several.
    package func name(of video: VideoKey) -> String {
        variants.first { $0.id == video.variantID }?.name(of: video) ?? video.sample
    }

    /// The series that `curves` lists, for each video. Metrics that share a curve give one.
    package var curvesOfTimelines: [Curve] {
        let measures = FrameMeasure.all(in: self).filter { $0.curve.listedAs != nil }
        return timelines.flatMap { timeline in
            let curves = measures.compactMap { measure -> Curve? in
                guard let id = measure.curve.listedAs, let series = timeline.series[measure.metric.id],
                    let first = series.frames.first
                else { return nil }
                return Curve(
                    video: timeline.video, id: id, title: "\(measure.metric.title) along the video",
                    firstFrame: first + 1, values: series.values, weights: measure.metric.weights)
            }
            return curves.uniqued(by: \.id)
        }
    }

    /// The timelines of several runs. A video that is in more than one has the series of all.
    static func joinedTimelines(of contents: [ReportContent]) -> [Timeline] {
        contents.flatMap(\.timelines).grouped(by: \.video).map { timelinesOfVideo in
            timelinesOfVideo.dropFirst().reduce(into: timelinesOfVideo[0]) { joined, other in
                joined.events = joined.events ?? other.events
                joined.flow = joined.flow ?? other.flow
                joined.series.merge(other.series) { first, _ in first }
            }
        }
    }
}

extension Variant {
    func name(of video: ReportContent.VideoKey) -> String { seeds.count > 1 ? video.name : video.sample }
}

/// The one series of a metric that curves and timelines show, and how to read it.
package struct FrameMeasure: Sendable {
    /// The metric, with the title, direction and scale of the series.
    package private(set) var metric: MetricInfo
    let curve: FrameCurve

    package static let motion = FrameMeasure(
        MetricInfo(
            id: FrameSeries.motionMetric, version: 1, title: "Motion", unit: "1", direction: .neither,
            scale: 1, source: ""),
        .motion)

    package init(_ metric: MetricInfo, _ curve: FrameCurve) {
        self.metric = metric
        self.curve = curve
        if let quantity = curve.quantity {
            self.metric.title = quantity.title
            self.metric.direction = quantity.direction
            self.metric.unit = quantity.unit
            self.metric.scale = quantity.scale
            self.metric.decimals = quantity.decimals
        }
        self.metric.title += curve.titleSuffix
    }

    /// The measures of a report, in the order of its metrics.
    static func all(in content: ReportContent) -> [FrameMeasure] {
        content.metrics.compactMap { metric in
            content.timelines.lazy.compactMap { $0.series[metric.id] }.first.map {
                FrameMeasure(metric, metric.frameCurve ?? FrameCurve($0.part))
            }
        }
    }

    /// An id that is equal for metrics that summarise one series in different ways.
    package var id: String { curve.quantity?.id ?? metric.id }

    /// A stored value, or a mean of some, in the metric's own unit.
    package func converted(_ value: Double) -> Double { curve.isPixelError ? (255 - value) / 255 : value }

    /// The mean over a window of frames; nil if it has no value. A pair of frames belongs to the window of the later one.
    func mean(of series: FrameSeries, in window: Range<Int>) -> Double? {
        series.mean(in: window, withoutFirst: false).map(converted)
    }

    /// The mean over a window as if it were a whole video, that is without the pair of frames that leads into it.
    func mean(of series: FrameSeries, asClip window: Range<Int>) -> Double? {
        series.mean(in: window, withoutFirst: curve.isOfPairs).map(converted)
    }
}
