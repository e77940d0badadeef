import Analysis
import Foundation
import Metrics
import Planning
import Reports
import Store
import StoredWork

// Reads a run's per-frame values and events, for the timelines of a report and for `frames.csv`.
extension StoredRun {
    /// The finished videos, without sets of images.
    private var finishedVideos: [RunVideo] {
        runVideos.expected.filter {
            $0.status == .finished && $0.file?.traits.contains(.setOfImages) == false
        }
    }

    func timelines() throws -> [ReportContent.Timeline] {
        let events = try store.events(run: record.id)
        var curves = [FrameSeries.motionMetric: FrameCurve.motion]
        for metric in plan.metrics { curves[metric.id] = metric.declaredCurve }
        let parts = curves.values.map(\.part) + [EqualMotion.flowPart]
        let stored = Dictionary(grouping: try store.frameSeries(run: record.id, parts: parts), by: \.video)
        return finishedVideos.compactMap { video in
            guard let file = scoredFile(of: video), file.framesPerSecond > 0 else { return nil }
            var series: [String: FrameSeries] = [:]
            for found in stored[VariantVideo(video)] ?? [] {
                guard let curve = curves[found.metric], curve.part == found.series.part,
                    shows(found.metric, of: video)
                else { continue }
                series[found.metric] =
                    curve.skipsConditioningFrames
                    ? found.series.restricted(to: predictedFrames(of: video)) : found.series
            }
            var timeline = ReportContent.Timeline(
                video: key(video), frames: file.frames, framesPerSecond: file.framesPerSecond,
                events: events[VariantVideo(video)], series: series)
            timeline.flow =
                stored[VariantVideo(video)]?.first {
                    $0.metric == EqualMotion.flowMetric && $0.series.part == EqualMotion.flowPart
                }?.series
            return timeline
        }
    }

    private func shows(_ metric: String, of video: RunVideo) -> Bool {
        metric == FrameSeries.motionMetric || scores[video.id]?.contains { $0.metric == metric } == true
    }

    /// The frames that the model was not given.
    private func predictedFrames(of video: RunVideo) -> Range<Int> {
        let selection = frameSelection(of: video)
        let frames = video.file?.frames ?? 0
        let kept = (0..<frames).filter { selection.reduction?.keeps(sourceFrame: $0) ?? true }
        let skipped = FramePairing(selection).skippedFrames
        let start = kept.count { $0 < skipped }
        return start..<max(start, kept.count { $0 < frames - (selection.lastConditioningFrames ?? 0) })
    }

    /// All series of one metric for one video.
    func frameSeries(of metric: String, _ video: RunVideo) throws -> [FrameSeries] {
        try store.frameSeries(run: record.id, video: video.id)
            .filter { $0.video == VariantVideo(video) && $0.metric == metric }.map(\.series).sorted {
                $0.part < $1.part
            }
    }

    /// Hands over the rows of `frames.csv`, one series at a time.
    ///
    /// - Parameters:
    ///   - testSet: a further column, for the rows of several test sets.
    ///   - isNew: whether a metric of a video is wanted.
    package func writeFrameRows(
        testSet: String? = nil, where isNew: (ReportContent.VideoKey, String) -> Bool = { _, _ in true },
        to write: (String) -> Void
    ) throws {
        let stored = Dictionary(grouping: try store.frameSeries(run: record.id), by: \.video)
        for runVideo in finishedVideos {
            let video = key(runVideo)
            let all = (stored[VariantVideo(runVideo)] ?? []).sorted {
                ($0.metric, $0.series.part) < ($1.metric, $1.series.part)
            }
            for parts in all.grouped(by: \.metric)
            where shows(parts[0].metric, of: runVideo) && isNew(video, parts[0].metric) {
                for found in parts {
                    write(
                        FramesCSV.lines(
                            found.series, of: found.metric, in: video,
                            rate: scoredFile(of: runVideo)?.framesPerSecond,
                            testSet: testSet))
                }
            }
        }
    }

    /// Writes `frames.csv`. A metric that several runs have for a video is taken from the first.
    static func writeFrames(of runs: [StoredRun], to folder: ReportFolder) throws {
        var text = FramesCSV.header
        var written: [ReportContent.VideoKey: Set<String>] = [:]
        for run in runs {
            try run.writeFrameRows(
                where: { written[$0, default: []].insert($1).inserted }, to: { text += $0 })
        }
        try folder.write(text, as: FramesCSV.fileName, in: .frames)
    }
}

extension MetricInfo {
    /// The curve that the metric declares; nil if it has none.
    var declaredCurve: FrameCurve? {
        isExternal ? .custom : (try? MetricRegistry.metric(id))?.descriptor.curve
    }
}
