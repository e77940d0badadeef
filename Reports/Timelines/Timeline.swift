extension ReportContent {
    /// What happens in one video over time.
    package struct Timeline: Sendable, Equatable {
        package var video: VideoKey
        package var frames: Int
        package var framesPerSecond: Double
        /// nil if they were not looked for.
        package var events: [VideoEvent]?
        /// By metric: the series that `FrameMeasure` describes. `FrameSeries.motionMetric` has the change of the pixels.
        package var series: [String: FrameSeries]

        package init(
            video: VideoKey, frames: Int, framesPerSecond: Double, events: [VideoEvent]?,
            series: [String: FrameSeries]
        ) {
            self.video = video
            self.frames = frames
            self.framesPerSecond = framesPerSecond
            self.events = events
            self.series = series
        }

        var seconds: Double { Double(frames) / framesPerSecond }
        var motion: FrameSeries? { series[FrameSeries.motionMetric] }
    }

    /// Without those of real videos and controls.
    var timelinesOfModels: [Timeline] {
        let models = Set(systems.filter(\.competes).map(\.id))
        return timelines.filter { models.contains($0.video.system) }
    }

    /// The sample of a video, with its seed if the model has several.
    func name(of video: VideoKey) -> String {
        systems.contains { $0.id == video.system && $0.seeds.count > 1 } ? video.name : video.sample
    }

    /// The timelines of several runs. A video that is in more than one has the series of all.
    static func joinedTimelines(of contents: [ReportContent]) -> [Timeline] {
        contents.flatMap(\.timelines).grouped(by: \.video).map { alike in
            alike.dropFirst().reduce(into: alike[0]) { joined, other in
                joined.events = joined.events ?? other.events
                joined.series.merge(other.series) { first, _ in first }
            }
        }
    }
}

/// The one series of a metric that curves and timelines show, and how to read it.
package struct FrameMeasure: Sendable {
    /// The parts that can be such a series. No metric has two of them.
    package static let parts = [
        "cos_first", "cos_image", "similarity", "per_frame", "pair_mae", "mean_magnitude", "success",
        FrameSeries.motionPart,
    ]

    /// With the title, direction and scale of the series.
    private(set) var metric: MetricInfo
    private let part: String

    static let motion = FrameMeasure(
        MetricInfo(
            id: FrameSeries.motionMetric, version: 1, title: "Motion", unit: "1", direction: .neither,
            scale: 1, source: ""),
        part: FrameSeries.motionPart)

    private init(_ metric: MetricInfo, part: String) {
        self.metric = metric
        self.part = part
        if part == "cos_first" { self.metric.title += " with frame 0" }
        if part == "cos_image" { self.metric.title += ", similarity to the input image" }
        if isISIM {
            self.metric.title = "ISIM"
            self.metric.direction = .higher
            self.metric.unit = "1"
            self.metric.scale = 100
            self.metric.decimals = 2
        }
    }

    /// The measures of a report, in the order of its metrics.
    static func all(in content: ReportContent) -> [FrameMeasure] {
        // Dynamic degree stops at the pair that decides it, so its series has no defined end.
        content.metrics.filter { $0.id != "dynamic_degree" }.compactMap { metric in
            content.timelines.lazy.compactMap { $0.series[metric.id] }.first.map {
                FrameMeasure(metric, part: $0.part)
            }
        }
    }

    private var isISIM: Bool { ["isim_first", "isim_average", "isim_decay"].contains(metric.id) }

    /// The same for metrics that summarise one series in different ways.
    var id: String { isISIM ? "isim" : metric.id }

    /// Whether a value compares a frame with the one before it, which then has to be in the same window.
    var isOfPairs: Bool { part == FrameSeries.motionPart || metric.id.hasPrefix("temporal_flickering") }

    /// A stored value, or a mean of some, in the metric's own unit.
    func converted(_ value: Double) -> Double { part == "pair_mae" ? (255 - value) / 255 : value }

    /// The mean over a window of frames; nil if it has no value.
    func mean(of series: FrameSeries, in window: Range<Int>) -> Double? {
        let values = series[isOfPairs && window.count > 1 ? window.dropFirst() : window]
        return values.isEmpty ? nil : converted(values.reduce(0, +) / Double(values.count))
    }
}
