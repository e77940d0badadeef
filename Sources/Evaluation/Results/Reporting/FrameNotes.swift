import Analysis
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork

/// The notes of a report about frame rates and crops.
struct FrameNotes {
    /// A scored video.
    private struct Video {
        var video: RunVideo
        var file: VideoFile
        var selection: FrameSelection
        var name: String

        var content: String { FrameView(ofVideo: selection).content(file.sha256) }
    }

    private let report: StoredRun
    private let videos: [Video]
    /// The built-in metrics that have values in this run.
    private let metrics: [MetricDescriptor]

    private var facts: [ScoreFact] = []

    private var plan: RunPlan { report.plan }

    /// The number of frames that FVD reads. A note warns about videos that are at least three times as long.
    private static let clipFrames = 16

    init(_ report: StoredRun) {
        self.report = report
        let plan = report.plan
        videos = report.runVideos.compactMap { video in
            let variant = plan.variants[video.variantIndex]
            guard let file = report.scoredFile(of: video), variant.kind != .reference,
                !file.traits.contains(.setOfImages)
            else {
                return nil
            }
            let name = variant.kind == .imported ? (file.path as NSString).lastPathComponent : video.sample
            return Video(
                video: video, file: file, selection: report.frameSelection(of: video),
                name: (plan.variants.count > 1 ? "\(variant.id)/" : "") + name)
        }
        let scored = Set(report.scores.values.joined().lazy.filter { $0.status == .finished }.map(\.metric))
        metrics = (MetricRegistry.all + MetricRegistry.standIns).map(\.descriptor).filter {
            scored.contains($0.id)
        }
        facts = assumedRates + rateOfReference + unseenFrames
    }

    var all: [Note] { customMetrics + removedBars.map(Note.routine) + facts.map(Note.fact) }

    private var customMetrics: [Note] {
        let custom = plan.metrics.filter { $0.program != nil }.map(\.id)
        guard plan.hashed.frames != nil, !custom.isEmpty else { return [] }
        let fact = "custom metrics read the files as they are, without frame options"
        return [.changing(custom, of: [], "\(custom.joined(separator: ", ")): \(fact)", brief: fact)]
    }

    /// Makes a fact about some videos. Its note consists of their names, followed by `text`.
    private func fact(_ kind: ScoreFact.Kind, of videos: [Video], in metrics: [String]? = nil, _ text: String)
        -> ScoreFact
    {
        let variants = videos.map { plan.variants[$0.video.variantIndex].id }.uniqued()
        return ScoreFact(kind, variants: variants, metrics: metrics, note: "\(Self.subject(videos)): \(text)")
    }

    private static func subject(_ videos: [Video]) -> String { FrameNoteText.videos(videos.map(\.name)) }
}

// The notes about frame rates.
extension FrameNotes {
    /// Returns the frame rate that a video was scored at, or nil if the rate is only assumed.
    private func rate(of video: Video) -> Double? {
        let isKnown = !report.videosWithAssumedRate.contains(video.video.id)
        return video.selection.scoredRate ?? (isKnown ? video.file.framesPerSecond : nil)
    }

    static func median(_ values: [Double]) -> Double? {
        values.isEmpty ? nil : values.sorted()[values.count / 2]
    }

    private struct ModelRate {
        var model: String
        var rate: Double

        var text: String { "\(model) \(FrameNoteText.rates([rate]))" }
    }

    /// The median of the known rates of each model.
    private var modelRates: [ModelRate] {
        videos.grouped(by: \.video.variantIndex).compactMap { group in
            Self.median(group.compactMap(rate(of:))).map {
                ModelRate(model: plan.variants[group[0].video.variantIndex].id, rate: $0)
            }
        }
    }

    private var assumedRates: [ScoreFact] {
        let timed = metrics.filter(\.dependsOnFrameRate).map(\.id)
        let assumed = timed.isEmpty ? [] : videos.filter { rate(of: $0) == nil }
        guard !assumed.isEmpty else { return [] }
        let remedy = "; give the rate with --fps or in a manifest's column “fps”"
        let text =
            "arrays and folders of frames state no frame rate, so "
            + "\(FrameNoteText.rates(assumed.map(\.file.framesPerSecond))) was assumed for \(timed.joined(separator: ", "))\(remedy)"
        return [fact(.assumedRate(assumed[0].file.framesPerSecond), of: assumed, in: timed, text)]
    }

    /// Metrics that see motion only in the first frames of a video.
    private var clipMetrics: [MetricDescriptor] {
        metrics.filter { !Set($0.features).isDisjoint(with: [.i3dTATS, .i3dStyleGANV, .c3dLogits]) }
    }

    /// Warns if a model's frame rate differs from that of the reference videos, because FVD then compares clips of different
    /// durations. For a model at 8 fps and a reference at 24 fps, it suggests `--reference-stride 3`, which reads every third
    /// frame.
    private var rateOfReference: [ScoreFact] {
        let compared = clipMetrics.filter { $0.inputs.contains(.referenceSet) }.map(\.id)
        let videos = report.sets.first { compared.contains($0.score.metric) }?.details.reference ?? []
        guard plan.hashed.cuts == nil, plan.hashed.frames?.shared.referenceStride == nil,
            plan.findings.isReferenceRateUnknown != true,
            let referenceRate = Self.median(videos.map(\.metadata.framesPerSecond))
        else { return [] }
        let different = modelRates.filter { FrameSelection.areDifferent($0.rate, referenceRate) }
        guard let first = different.first else { return [] }
        let stride = referenceRate / first.rate
        let allReferencesSuitStride = videos.allSatisfy { video in
            let isLongEnough = Double(video.metadata.frames ?? 0) > stride * Double(Self.clipFrames - 1)
            return isLongEnough && !FrameSelection.areDifferent(video.metadata.framesPerSecond, referenceRate)
        }
        let canSuggestStride =
            allReferencesSuitStride && stride >= 1 && plan.testSet.clipStride == nil
            && Set(modelRates.map(\.rate)).count == 1
        let note =
            "the frame rate differs from the reference's (\(different.map(\.text).joined(separator: ", ")), reference "
            + "\(FrameNoteText.rates([referenceRate]))), so the \(Self.clipFrames) frames that \(compared.joined(separator: ", ")) "
            + "reads cover different times"
            + (canSuggestStride
                ? "; --reference-stride \(FrameNoteText.number(stride)) reads the reference at the same rate"
                : "")
        return [
            ScoreFact(.otherReferenceRate, variants: different.map(\.model), metrics: compared, note: note)
        ]
    }

    private var unseenFrames: [ScoreFact] {
        // Only videos of at least three times the length of a clip are worth a note.
        let long = videos.filter { $0.file.frames >= 3 * Self.clipFrames }
        let lengths = long.map(\.file.frames)
        guard !clipMetrics.isEmpty, let shortest = lengths.min(), let longest = lengths.max() else {
            return []
        }
        let length = shortest == longest ? "\(longest)" : "\(shortest) to \(longest)"
        let ids = clipMetrics.map(\.id)
        let text = "\(ids.joined(separator: ", ")) saw only the first \(Self.clipFrames) of \(length) frames"
        return [fact(.unseenFrames(after: Self.clipFrames), of: long, in: ids, text)]
    }
}

// The notes about what `--crop auto` has removed.
extension FrameNotes {
    private var removedBars: [String] {
        guard plan.hashed.frames?.removesBars == true else { return [] }
        let cropped = videos.compactMap { video in
            report.pictureFindings[video.content]?.croppedTo.map { (video: video, area: $0) }
        }
        guard !cropped.isEmpty else { return ["--crop auto removed no bars"] }
        let areas = RunWarnings.listed(cropped.map(\.area.description).uniqued())
        return [
            "\(Self.subject(cropped.map(\.video))): --crop auto removed bars and kept \(areas); report.json has each "
                + "video's area in content.crops"
        ]
    }
}
