import Benchmarks
import Files
import Foundation
import Hashing
import Media

/// Looks up the prompt, image, labels and reference clip that metrics read for each video of a plan.
///
/// A generated video has the inputs of its sample. A finished one may have its own: two variants' folders can hold other prompts
/// or reference videos for the same sample.
package struct PlannedInputs {
    private let resolved: ResolvedPlan
    private let samples: [String: SampleRecord]
    private let samplesOfVideos: [PlannedVideoKey: Sample]
    private let clips: VideoPairs?

    /// - Parameter clips: takes the place of the plan's, which has them only if one of its metrics reads them.
    package init(_ resolved: ResolvedPlan, clips: VideoPairs? = nil) {
        self.resolved = resolved
        self.clips = clips ?? resolved.pairs
        samples = Dictionary(uniqueKeysWithValues: resolved.samples.map { ($0.id, $0) })
        samplesOfVideos = resolved.testSet.finishedVideos(of: resolved.samples.map(\.sample))
    }

    /// The sample that all variants share.
    package func sampleRecord(_ id: String) -> SampleRecord {
        guard let sample = samples[id] else {
            preconditionFailure("the run holds only samples of its plan, found \(id)")
        }
        return sample
    }

    /// Returns the sample with any inputs that only this video has.
    package func sample(of video: RunVideo) -> Sample {
        samplesOfVideos[resolved.plan.key(of: video)] ?? sampleRecord(video.sample).sample
    }

    package func video(_ video: RunVideo) -> VideoPairs.Video {
        VideoPairs.Video(
            sample: sample(of: video), key: resolved.plan.key(of: video), address: .init(video),
            frames: video.file?.frames, rate: video.file?.framesPerSecond)
    }

    package func inputs(of runVideo: RunVideo) -> RecordedInputs {
        let shared = sampleRecord(runVideo.sample)
        let sample = sample(of: runVideo)
        let key = resolved.plan.key(of: runVideo)
        var values = VideoInputs()
        values.prompt = sample.prompt
        values.image =
            sample.image == shared.image
            ? shared.imageHash : sample.image.map(FileHash.identifying(imageAt:))
        values.objects = sample.objects
        values.scene = sample.scene
        values.labels = sample.completedLabels
        values.movement = sample.requestedMovement
        values.clip = clips?.identity(of: video(runVideo))

        let clip = clips?.file(at: key)
        var inputs = RecordedInputs(
            values, imagePath: sample.image.map(Self.fullPath), clipPath: clip.map(Self.fullPath))
        // Among finished videos, `video` is the one that is scored.
        let ownClip = sample.reference ?? (resolved.testSet.finished == nil ? sample.video : nil)
        inputs.sourcePath = (ownClip ?? sample.image ?? clip).map(Self.fullPath)
        return inputs
    }

    private static func fullPath(_ path: String) -> String { FileStamp.current(path).path }

    /// A video with all that its scores depend on.
    ///
    /// - Parameter content: SHA-256 of its file.
    package func scored(_ video: RunVideo, at path: String, content: String) -> ScoredFile {
        let isImported = resolved.plan.variants[video.variantIndex].kind == .imported
        // Arrays and folders of frames state no frame rate. A custom generator reports one; imported videos get that of the
        // test set.
        let rate = isImported ? nil : video.file?.framesPerSecond
        let name = isImported ? path.withoutEnding : video.sample
        return ScoredFile(
            content: content,
            assumedRate: MediaPath(path).canStateFrameRate
                ? nil : rate ?? resolved.plan.testSet.settings.framesPerSecond,
            inputs: (video.inputs ?? inputs(of: video)).values,
            name: String(name.split(separator: "/").last ?? ""),
            sample: video.sample, frames: resolved.plan.frameSelection(of: video),
            imageWindow: resolved.plan.imageWindow(of: video))
    }

    /// Records in the plan the inputs in which videos differ from their samples, so that changing them changes the plan's hash.
    func describeOwnInputs(of videos: [VideoTable.Row], in plan: inout RunPlan) {
        guard !samplesOfVideos.isEmpty else { return }
        let readsMovement = plan.metrics.contains { $0.neededInputs.contains(.cameraMovement) }
        guard readsMovement || videos.contains(where: \.hasOwnInputs) else { return }
        var lines: [String] = []
        var movements: [String: CameraMovement] = [:]
        for video in finishedVideos {
            let shared = sampleRecord(video.sample)
            var stored = shared.sample
            stored.video = nil
            var inputsOfSample = VideoInputs(shared)
            var values = inputs(of: video).values
            values.clip = nil
            inputsOfSample.movement = readsMovement ? stored.requestedMovement : values.movement
            guard values != inputsOfSample else { continue }
            if values.movement != inputsOfSample.movement {
                movements[video.sample] = movements[video.sample] ?? values.movement
            }
            lines.append(
                "\(video.variantIndex) \(video.sample) \(video.seed) \((try? CanonicalJSON.text(values)) ?? "")"
            )
        }
        plan.inputs.movementsInPaths = movements.isEmpty ? nil : movements
        plan.hashed.ownInputsHash = lines.isEmpty ? nil : SHA256.hex(of: lines.joined(separator: "\n").utf8)
    }

    /// The videos that came finished, before a store has rows for them.
    private var finishedVideos: [RunVideo] {
        resolved.sources.enumerated().flatMap { variantIndex, source -> [RunVideo] in
            guard case .files(let videos) = source.producer else { return [] }
            return videos.readable(of: resolved.plan.selection).map {
                RunVideo(expected: $0.sample, variantIndex: variantIndex, seed: $0.index, id: -1)
            }
        }
    }
}

extension TestSet {
    /// The samples as each of their finished videos has them; empty for a test set of inputs.
    func finishedVideos(of samples: [Sample]) -> [PlannedVideoKey: Sample] {
        let rows = finished?.table.completed(by: samples).rows ?? []
        return Dictionary(rows.map { (PlannedVideoKey($0), $0.sample) }) { first, _ in first }
    }
}

/// One video with all that its scores can depend on.
package struct ScoredFile {
    /// SHA-256 of the file.
    package var content: String
    var assumedRate: Double?
    package var inputs: VideoInputs
    /// The name of the file, without folders and extension.
    var name: String
    /// The id of its sample.
    var sample: String
    package var frames: FrameSelection
    package var imageWindow: ImageWindow?

    package func key(for metric: MetricInfo) -> ScoreKey {
        var read = inputs.restricted(to: metric.readInputs)
        if let imageWindow, metric.readsImageWindow { read.image? += " \(imageWindow.id)" }
        var key = ScoreKey(
            metric, video: content, assumedRate: assumedRate, inputs: read,
            name: metric.program == nil ? nil : name)
        key.frames = frames.restricted(to: metric, reading: metric.readInputs)
        return key
    }

    /// Returns the key under which the reason is stored if a metric skips this video.
    package func keyOfSkip(for metric: MetricInfo) -> ScoreKey {
        var key = key(for: metric)
        key.sample = sample
        return key
    }
}
