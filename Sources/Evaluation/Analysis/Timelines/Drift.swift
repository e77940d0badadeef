import Statistics

/// How one measure of one model changes over the length of its videos.
package struct Drift: Sendable, Codable, Equatable {
    /// A mean over videos, unscaled.
    package struct Estimate: Sendable, Codable, Equatable {
        package var mean: Double
        /// The confidence interval, or nil for a single sample.
        package var interval: Interval?
        package var videos: Int
    }

    package struct Point: Sendable, Codable, Equatable {
        /// The middle of the window.
        package var seconds: Double
        package var value: Estimate
    }

    /// Id of the metric, or `motion`.
    package var metric: String
    /// Id of the model.
    package var variant: String
    package var curve: [Point]
    /// Means over the first and the last 15 % of the frames.
    package var start: Double
    package var end: Double
    /// End minus start.
    package var change: Estimate
    /// The mean of each video's absolute change (FramePack, arXiv 2504.12626, equation 7).
    package var contrast: Estimate
}

/// Computes the drift of every measure and model from the stored per-frame values.
struct DriftAnalysis {
    /// A value of one video. Those of one sample are not independent.
    private struct Observation {
        var sample: String
        var value: Double
    }

    /// The properties of a video that decide its time windows.
    private struct Format: Hashable {
        var frames: Int
        var framesPerSecond: Double
    }

    private let content: ReportContent
    private let aggregates: Aggregates
    private let bootstrap: ClusterBootstrap
    /// The length of the windows that the points of all curves are means over.
    private let windowSeconds: Double

    private static let mostPoints = 24.0
    /// Shorter videos have no start and end to tell apart.
    private static let fewestFrames = 8

    init(_ content: ReportContent, _ aggregates: Aggregates, _ bootstrap: ClusterBootstrap) {
        self.content = content
        self.aggregates = aggregates
        self.bootstrap = bootstrap
        let timelines = content.timelinesOfModels
        let longest = timelines.map(\.seconds).max() ?? 1
        let slowest = timelines.map(\.framesPerSecond).min() ?? 1
        windowSeconds = max(1, (longest * slowest / Self.mostPoints).rounded(.up)) / slowest
    }

    /// Returns the drift of each variant in each measure, in the order of the measures, with motion last.
    func drifts(of measures: [FrameMeasure]) -> [Drift] {
        let timelines = Dictionary(
            grouping: content.timelines.filter { $0.frames >= Self.fewestFrames }, by: \.video.variantID
        )
        .mapValues { $0.sorted { $0.video < $1.video } }
        return (measures.uniqued(by: \.id) + [.motion]).flatMap { measure in
            content.variants.compactMap { variant in
                // The same samples as in the summary.
                let common = aggregates.common[measure.metric.id]
                let videos = (timelines[variant.id] ?? []).filter {
                    common?.includes($0.video, category: nil) != false
                }
                return drift(of: measure, in: videos, variantID: variant.id)
            }
        }
    }

    private func drift(of measure: FrameMeasure, in videos: [ReportContent.Timeline], variantID: String)
        -> Drift?
    {
        var starts: [Double] = []
        var changes: [Observation] = []
        var points: [Int: [Observation]] = [:]
        var times: [Int: Double] = [:]
        var windowsByFormat: [Format: [Int: Range<Int>]] = [:]
        for video in videos {
            guard let series = video.series[measure.metric.id], let first = series.values.first,
                let last = series.values.last, series.values.count > 1
            else { continue }
            // The ends of a short video may have no value of their own, as frame 0 has none against itself.
            let length = TimeWindows.endLength(frames: video.frames)
            let start = measure.mean(of: series, asClip: 0..<length) ?? measure.converted(first)
            let end =
                measure.mean(of: series, asClip: video.frames - length..<video.frames)
                ?? measure.converted(last)
            starts.append(start)
            changes.append(Observation(sample: video.video.sample, value: end - start))
            let format = Format(frames: video.frames, framesPerSecond: video.framesPerSecond)
            let windows = windowsByFormat[format] ?? windows(of: format)
            windowsByFormat[format] = windows
            for (index, window) in windows {
                guard let value = measure.mean(of: series, in: window) else { continue }
                points[index, default: []].append(Observation(sample: video.video.sample, value: value))
                times[index, default: 0] +=
                    Double(window.lowerBound + window.upperBound - 1) / 2 / video.framesPerSecond
            }
        }
        guard !changes.isEmpty else { return nil }
        // A series of another quantity does not have the metric's range.
        let range = measure.curve.quantity == nil ? measure.metric.range : nil
        let width = range?.upper.flatMap { upper in range?.lower.map { upper - $0 } }
        let curve = points.sorted { $0.key < $1.key }.map { index, values in
            var value = estimate(values, effort: 1)
            let mean = value.mean
            value.interval = value.interval?.clamped(
                lower: range?.lower.map { min($0, mean) }, upper: range?.upper.map { max($0, mean) })
            return Drift.Point(seconds: times[index, default: 0] / Double(values.count), value: value)
        }
        let start = starts.reduce(0, +) / Double(starts.count)
        var change = estimate(changes, effort: 10)
        change.interval = change.interval?.clamped(difference: change.mean, width: width)
        var contrast = estimate(
            changes.map { Observation(sample: $0.sample, value: abs($0.value)) }, effort: 10)
        contrast.interval = contrast.interval?.clamped(lower: 0, upper: nil).clamped(
            difference: contrast.mean, width: width)
        return Drift(
            metric: measure.metric.id, variant: variantID, curve: curve, start: start,
            end: start + change.mean,
            change: change, contrast: contrast)
    }

    /// The frames of a video by the point of the curve that they belong to. Every frame is in exactly one window.
    private func windows(of video: Format) -> [Int: Range<Int>] {
        var windows: [Int: Range<Int>] = [:]
        for frame in 0..<video.frames {
            let point = Int((Double(frame) + 0.5) / video.framesPerSecond / windowSeconds)
            let first = windows[point]?.lowerBound ?? frame
            windows[point] = first..<frame + 1
        }
        return windows
    }

    /// Reports have hundreds of these intervals, so large sets get fewer resamples. Their intervals are close to Student's, and
    /// never narrower.
    ///
    /// - Parameter effort: a factor on the number of resamples.
    private func estimate(_ observations: [Observation], effort: Int) -> Drift.Estimate {
        let groups = content.sampleGroups
        let clusters = observations.grouped { groups[$0.sample] ?? $0.sample }.map { $0.map(\.value) }
        var bootstrap = bootstrap
        bootstrap.resamples = min(bootstrap.resamples, effort * min(400, max(100, 20_000 / clusters.count)))
        return Drift.Estimate(
            mean: observations.reduce(0) { $0 + $1.value } / Double(observations.count),
            interval: bootstrap.interval(ofMean: clusters), videos: observations.count)
    }
}
