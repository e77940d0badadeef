// Members of documented types as programs for version 0.2.0 spell them. That this compiles is the test.

import Benchmarks
import Checkpoints
import Generators
import Media
import Networks
import Reports
import Statistics
import Store

@available(*, deprecated, message: "uses earlier names on purpose")
func members(_ store: Store, _ content: ReportContent, _ checkpoint: Checkpoint, _ why: String) throws
    -> [Any]
{
    let report = try Report(content, bootstrap: ClusterBootstrap(resamples: 1000, level: 0.9))
    let reasons: [String?] = [
        content.scores[0].reason, content.setGaps[0].reason, content.failures[0].reason,
        try store.scores(run: 1)[1]?[0].reason, try store.setFailures(run: 1)[0].reason,
        try store.units(run: 1)[0].reason, try store.state(video: 1).reason,
    ]
    var file = VideoFile(
        sha256: "", path: "", frames: 1, width: 1, height: 1, framesPerSecond: 8, notes: [why])
    file.notes.append(MediaProperties.setOfImages)
    try store.fail(video: 1, reason: why)
    try store.keep([], extractors: [], notes: [file.sha256: try store.notes(content: file.sha256)])
    return [
        reasons, file, Aggregates(content, bootstrap: report.bootstrap),
        try ReportContent.joined([content]) ?? content,
        ReportContent.Score(video: content.scores[0].video, metric: "m", status: .failed, reason: why),
        ReportContent.SetGap(system: "A", metric: "m", isFailure: true, reason: why),
        ReportContent.SetValue(
            system: "A", metric: "m", value: 1, videos: 2, vectors: 2, points: [.init(count: 2, value: 1)]),
        ScoreRecord(content.metrics[0], status: .failed, reason: why), try store.settledMetrics(video: 1),
        SetFailure(system: 0, metric: "m", isOmission: false, reason: why),
        RunUnit(absent: "a", system: 0, seed: 0, reason: why), WorkerValue.text(why),
        try checkpoint.rawTensors(),
    ]
}

/// Those that are reached through an alias or a dynamic member, or whose types could change unnoticed.
@available(*, deprecated, message: "uses earlier names on purpose")
func indirect(_ content: ReportContent, _ weights: any WeightSource) throws -> [Any] {
    var stage = ReportContent.Stage(name: "score", videos: 2, seconds: 1, peakMemory: Int64(1))
    let peak: Int64? = stage.peakMemory
    stage.peakMemory = peak
    stage.name += ".more"
    let (set, memory): (ReportContent.SetValue, Int64?) = (content.setValues[0], content.costs[0].peakMemory)
    let numbers: [Double?] = [
        set.value, set.biasCorrected, set.limit, set.limitError, set.slope, set.standardError,
        set.points[0].value,
        set.points[0].spread, stage.seconds, stage.operations, stage.rate,
    ]
    let counts: [Int?] = [
        set.videos, set.vectors, set.referenceVideos, set.referenceVectors, set.points[0].count,
        set.blocks.count,
        set.warnings.count, stage.videos + 1, stage.repetitions,
    ]
    let sides: Set<Preprocessing> = [
        .vbenchFloat(side: 64), .i3dTATS(side: 64), Preprocessing.cmmd(side: 64),
    ]
    return [
        numbers, counts, memory ?? 0, sides, try GRiT.load(from: weights), ImportedSystem.format,
        ConsistI2VUNet.widths(ConsistI2VConfig()),
    ]
}
