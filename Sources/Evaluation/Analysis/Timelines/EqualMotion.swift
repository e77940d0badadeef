import Statistics

/// Compares two variants' similarity to their first frames after equally much motion, instead of at equal times.
///
/// A slower video stays closer to its first frame only because less has happened in it. So each video's similarity is read as a
/// curve over the optical flow that it has accumulated, and two curves are compared over the range that both cover.
package struct EqualMotion {
    /// A mean difference, unscaled.
    package struct Difference {
        package var mean: Double
        /// It is nil for too few samples.
        package var interval: Interval?
    }

    package let atEqualTimes: Difference
    package let atEqualMotion: Difference
    package let samples: Int

    /// The names of the per-frame values that it reads.
    package static let similarityPart = "cos_first"
    package static let flowPart = "top5"
    package static let flowMetric = "dynamic_degree@flow"
    /// The number of evenly spaced points at which two curves are compared.
    private static let points = 15

    /// Returns nil if no pair of videos has both kinds of values.
    package init?(_ pair: VariantContrast, in metric: MetricInfo, _ report: Report) {
        func videos(of variant: String) -> [Video] {
            report.content.timelines.filter { $0.video.variantID == variant }.sorted { $0.video < $1.video }
                .compactMap { Video($0, metric: metric.id) }
        }
        let others = Dictionary(grouping: videos(of: pair.baselines[0]), by: \.key.sample)
        let matches = videos(of: pair.variants[0]).flatMap {
            Match.all(of: $0, among: others[$0.key.sample] ?? [], seed: \.key.seed)
        }
        guard !matches.isEmpty else { return nil }

        let groups = report.content.sampleGroups
        let clusters = matches.grouped { groups[$0.model.key.sample] ?? $0.model.key.sample }
        func difference(along axis: (Video) -> Polyline) -> Difference {
            let values = clusters.map {
                $0.map { axis($0.model).meanExcess(over: axis($0.baseline), at: Self.points) }
            }
            return Difference(
                mean: Summary(Array(values.joined()))?.mean ?? 0,
                interval: report.bootstrap.interval(ofMean: values))
        }
        atEqualTimes = difference(along: \.byTime)
        atEqualMotion = difference(along: \.byMotion)
        samples = Set(matches.map(\.model.key.sample)).count
    }
}

/// The similarity of one video's frames to its first.
private struct Video {
    var key: ReportContent.VideoKey
    var byTime: Polyline
    var byMotion: Polyline

    init?(_ timeline: ReportContent.Timeline, metric: String) {
        guard let similarity = timeline.series[metric], similarity.part == EqualMotion.similarityPart,
            let flow = timeline.flow, let lastFrame = flow.frames.last
        else { return nil }
        // Flow skips frames above about 8 a second.
        let accumulated = Polyline(
            x: [0] + flow.frames.map(Double.init),
            y: flow.values.reduce(into: [0]) { sums, step in sums.append(sums[sums.count - 1] + step) })
        let covered = similarity.restricted(to: 1..<lastFrame + 1)
        let frames = [0] + covered.frames.map(Double.init)
        key = timeline.video
        byTime = Polyline(x: frames.map { $0 / timeline.framesPerSecond }, y: [1] + covered.values)
        byMotion = Polyline(x: frames.map(accumulated.value), y: byTime.y)
    }
}

/// Straight lines between points whose `x` starts at 0 and never falls.
private struct Polyline {
    var x: [Double]
    var y: [Double]

    func value(at position: Double) -> Double {
        guard let end = x.firstIndex(where: { $0 >= position }) else { return y[y.count - 1] }
        guard end > 0 else { return y[0] }
        let fraction = (position - x[end - 1]) / (x[end] - x[end - 1])
        return y[end - 1] + fraction * (y[end] - y[end - 1])
    }

    func meanExcess(over other: Polyline, at points: Int) -> Double {
        let shared = min(x[x.count - 1], other.x[other.x.count - 1])
        let positions = (1...points).map { shared * Double($0) / Double(points) }
        return positions.map { value(at: $0) - other.value(at: $0) }.reduce(0, +) / Double(points)
    }
}
