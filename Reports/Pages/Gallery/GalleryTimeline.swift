import Analysis

/// The events and curves that the gallery draws under a video. The encoding stays small for thousands of videos, and for long
/// ones.
struct GalleryTimeline: Encodable {
    struct Event: Encodable {
        var kind: String
        var frame: Int
        var last: Int
        var text: String
    }

    /// A series between its lowest and highest value, as one letter for each point.
    struct Line: Encodable {
        var first: Int
        var last: Int
        var heights: String

        private static let mostPoints = 100

        /// - Parameter measure: nil for motion, which is drawn from zero and keeps its peaks.
        init?(_ series: FrameSeries, _ measure: FrameMeasure?) {
            guard let first = series.frames.first, let last = series.frames.last, first < last else {
                return nil
            }
            self.first = first
            self.last = last
            let count = min(Self.mostPoints, series.values.count)
            let points = (0..<count).map { point -> Double in
                let values = series.values[
                    point * series.values.count / count..<(point + 1) * series.values.count / count]
                return measure?.converted(values.reduce(0, +) / Double(values.count)) ?? values.max() ?? 0
            }
            let lowest = measure == nil ? 0 : points.min() ?? 0
            // The noise of a still video should not fill the height.
            let range = max((points.max() ?? 0) - lowest, measure == nil ? 1 : 1e-9)
            let letters = points.map { UInt8(ascii: "a") + UInt8((25 * ($0 - lowest) / range).rounded()) }
            heights = String(decoding: letters, as: UTF8.self)
        }
    }

    let frames: Int
    let rate: Double
    /// The events, or nil if they were not looked for.
    let events: [Event]?
    let motion: Line?
    /// One line for each of the gallery's metrics, in their order.
    let lines: [Line?]

    /// - Parameter measures: one for each of the gallery's metrics, or nil for a metric without per-frame values.
    init(_ timeline: ReportContent.Timeline, measures: [FrameMeasure?]) {
        frames = timeline.frames
        rate = timeline.framesPerSecond
        events = timeline.events?.map {
            Event(kind: $0.kind.rawValue, frame: $0.frame, last: $0.lastFrame, text: $0.text)
        }
        motion = timeline.motion.flatMap { Line($0, nil) }
        lines = measures.map { measure in
            measure.flatMap { timeline.series[$0.metric.id] }.flatMap { Line($0, measure) }
        }
    }
}
