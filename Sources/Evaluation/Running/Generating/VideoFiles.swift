import Files
import Foundation
import Generators
import Hashing
import Media
import Planning
import Store
import StoredWork
import Tensor

/// Writes generated videos to their places, and records them with their times. Different videos may be written in parallel.
///
/// A video arrives as frames in memory, as a file that a custom model has written, or frame by frame (`stream`). In each case,
/// `path` is where it belongs, and `target` is where it is written. They differ only if a file is at `path` already.
package struct VideoFiles {
    let run: RecordedRun
    let share: SharedWork
    /// The folder for all videos.
    let videoRoot: String

    private static let deliveryPrefix = ".delivered-"

    private var resolved: ResolvedPlan { run.resolved }
    private var store: Store { run.store }

    /// Removes the half-written files of killed processes.
    package func removeAbandoned() { PartialFile.removeAbandoned(in: videoRoot, isDeep: true) }

    /// Returns the path of a video. It follows from the video's key, never from what a database already holds, so shards agree
    /// on it.
    func path(of video: RunVideo) throws -> String {
        let plan = resolved.plan
        let variant = plan.variants[video.variantIndex]
        let hash = try variant.generatorHash(arithmetic: plan.arithmetic)
        let name = VideoFolder.name(of: run.assignment.folderNames[hash] ?? variant.id)
        let folder = try VideoFolder(
            "\(videoRoot)/\(name)-\(hash.prefix(8))", fileExtension: resolved.encoding.fileExtension)
        let sample = run.sample(video)
        let key = GenerationKey(generator: hash, sample: sample, seed: video.seed, encoding: plan.encoding)
        return folder.path(of: key)
    }

    /// Returns the hidden folder into which a custom model's process delivers the video that belongs at `path`. The video stays
    /// there until it is stored, so it survives a kill.
    func deliveryFolder(for path: String) -> String {
        let name = path.dropFirst(videoRoot.count)
        return "\(videoRoot)/\(Self.deliveryPrefix)\(SHA256.hex(of: name.utf8).prefix(32))"
    }

    private func comment(_ video: RunVideo) -> String? {
        resolved.plan.variants[video.variantIndex].weightsLabel.map { "Made with \($0)." }
    }

    /// Returns `path`, or a numbered name next to it if a file is already there. That file may be the user's, or one that a
    /// killed run had not recorded yet and that a GPU or script now generates with other bytes.
    private static func freePath(for path: String) -> String {
        let ending = (path as NSString).pathExtension
        var target = path
        var number = 1
        while PathKind(at: target) != nil {
            number += 1
            target = "\(path.withoutEnding)-\(number)" + (ending.isEmpty ? "" : ".\(ending)")
        }
        return target
    }

    /// Writes a made video and records it.
    ///
    /// - Parameter peakMemory: of this process while it generated; nil for a custom model, which has memory of its own.
    /// - Parameter traits: what was found in the video, besides the assumptions that it was read under.
    func keep(
        _ video: GeneratedVideo, of runVideo: RunVideo, at path: String, times: GenerationTimes,
        peakMemory: Int?, traits: [FileTrait] = []
    ) throws {
        let begin = share.uptime()
        var file: VideoFile
        if let finished = video.file {
            file = try take(finished, video.framesPerSecond, to: path)
        } else {
            let target = Self.freePath(for: path)
            try VideoWriter.write(
                video.frames, to: target, frameRate: FrameRate(video.framesPerSecond),
                encoding: resolved.encoding, comment: comment(runVideo), keepsOther: true)
            file = try recorded(
                target, for: path, video.frames.count, video.frames[0].width, video.frames[0].height,
                video.framesPerSecond)
        }
        file.traits = video.assumptions.map(\.trait) + traits
        try finish(runVideo, video, file, times, writing: share.uptime() - begin, peakMemory: peakMemory)
    }

    /// Generates a long video directly into its file, and resumes from the chunks that an interrupted run has left.
    func stream(
        _ runVideo: RunVideo, _ request: GenerationRequest, with generator: any StreamingGenerator,
        to path: String,
        waiting: Double
    ) throws {
        let begin = share.uptime()
        let target = Self.freePath(for: path)
        var writer: VideoWriter?
        var frames = 0
        var video = try generator.generate(
            request, output: path,
            progress: { step, steps in
                var progress = StepProgress(
                    label: run.describe(runVideo), step: step, steps: steps, seconds: share.uptime() - begin)
                progress.isResumable = true
                share.tell { $0.report(progress) }
                // Finished chunks are kept, so a long video need not be waited for.
                try share.interruption.check()
            },
            frame: { frame in
                let currentWriter =
                    try writer
                    ?? VideoWriter(
                        path: target, width: frame.width, height: frame.height,
                        frameRate: FrameRate(generator.framesPerSecond), encoding: resolved.encoding,
                        comment: comment(runVideo), keepsOther: true)
                writer = currentWriter
                try currentWriter.append(frame)
                frames += 1
            })
        guard let writer else { preconditionFailure("a video has frames") }
        try writer.finish()
        let file = try recorded(
            target, for: path, frames, writer.width, writer.height, generator.framesPerSecond)
        video.duration = share.uptime() - begin
        try finish(
            runVideo, video, file, GenerationTimes(of: video, waiting: waiting), writing: 0,
            peakMemory: ProcessMemory.peak)
        // The parts are removed last, so that hours of work survive an earlier kill. Leftover parts only take up space.
        try? generator.discardParts(of: path)
    }

    /// Copies a finished file to its place, with its own ending.
    private func take(_ file: FinishedFile, _ framesPerSecond: Double, to path: String) throws -> VideoFile {
        let ending = (file.path as NSString).pathExtension
        let base = resolved.encoding.fileExtension.isEmpty ? path : (path as NSString).deletingPathExtension
        let path = ending.isEmpty ? base : "\(base).\(ending)"
        let target = Self.freePath(for: path)
        let copy = try PartialFile(for: target)
        try Data(contentsOf: URL(fileURLWithPath: file.path), options: .alwaysMapped).withUnsafeBytes(
            copy.write)
        try copy.commit(isDurable: true, replacing: false)
        return try recorded(target, for: path, file.frames, file.width, file.height, framesPerSecond)
    }

    /// Describes a written video. If `path` already has the same bytes as `target`, that file is used and `target` is removed.
    private func recorded(
        _ target: String, for path: String, _ frames: Int, _ width: Int, _ height: Int,
        _ framesPerSecond: Double
    ) throws -> VideoFile {
        let isSame = target != path && FileManager.default.contentsEqual(atPath: target, andPath: path)
        if isSame { try FileManager.default.removeItem(atPath: target) }
        let path = isSame ? path : target
        return VideoFile(
            sha256: try FileHash.of(path), path: store.recorded(path), frames: frames, width: width,
            height: height, framesPerSecond: framesPerSecond)
    }

    /// Records a written video in the database, with the time of each stage, and counts it. `writing` is in seconds.
    private func finish(
        _ runVideo: RunVideo, _ video: GeneratedVideo, _ file: VideoFile, _ times: GenerationTimes,
        writing: Double,
        peakMemory: Int?
    ) throws {
        let cost = resolved.sources[runVideo.variantIndex].cost
        let ownStages = video.seconds.filter { $0.key != GenerationTimes.loadingStage }
        var timings = ownStages.sorted { $0.key < $1.key }.map { name, seconds in
            let stage = cost?.stages[name]
            return Timing(
                stage: "generate.\(name)", seconds: seconds, repetitions: stage?.repetitions,
                operations: stage?.operations)
        }
        if let seconds = times.generating {
            let operations = timings.compactMap(\.operations).reduce(0, +)
            timings.append(
                Timing(
                    stage: "generate", seconds: seconds, peakMemory: peakMemory,
                    flops: video.flopsPerForward > 0 ? video.flopsPerForward : nil,
                    profiledFlops: cost?.profiledFlopsPerForward,
                    operations: operations > 0 ? operations : nil))
        }
        timings += [
            Timing(stage: "generate.load", seconds: times.loading),
            Timing(stage: "generate.wait", seconds: times.waiting),
            Timing(stage: "generate.write", seconds: writing),
        ]
        try store.finish(video: runVideo.id, file: file, timings: timings, origin: run.origin)
        let isReal = resolved.plan.variants[runVideo.variantIndex].kind == .reference
        share.count { work in
            work.generated += 1
            if isReal { work.realClips += 1 }
        }
    }

    /// Does what remains once the videos of custom models are stored. A process that has generated nothing must call this too,
    /// because an earlier one may have been killed after its last video.
    package func completeCustomVideos() throws {
        guard !resolved.customModels.isEmpty else { return }
        let videos = try run.videos().filter { resolved.sources[$0.variantIndex].custom != nil }
        try separateLoadingFromFirstVideos(among: videos)
        try removeStoredDeliveries(of: videos)
    }

    /// A process that is killed right after storing a video leaves its delivery behind.
    private func removeStoredDeliveries(of videos: [RunVideo]) throws {
        guard PathKind(at: videoRoot) == .folder else { return }
        let names = try FileManager.default.contentsOfDirectory(atPath: videoRoot)
        guard names.contains(where: { $0.hasPrefix(Self.deliveryPrefix) }) else { return }
        for video in videos where video.status == .finished {
            let folder = deliveryFolder(for: try path(of: video))
            guard PathKind(at: folder) != nil, try !store.lacksFile(of: video) else { continue }
            // Another process may be removing it too.
            try? FileManager.default.removeItem(atPath: folder)
        }
    }

    /// Splits the time of each worker's first video into loading and generating, if the worker has not reported when it had
    /// loaded its model.
    ///
    /// Such a video is taken to have cost as much as the variant's others on average, and the rest to be loading. It keeps
    /// its whole time as loading while there are no others.
    private func separateLoadingFromFirstVideos(among videos: [RunVideo]) throws {
        let generating = try store.seconds(ofStage: "generate")
        let loading = try store.seconds(ofStage: "generate.load")
        for variant in videos.grouped(by: \.variantIndex) {
            let measured = variant.compactMap { generating[$0.id] }
            guard !measured.isEmpty else { continue }
            let mean = measured.reduce(0, +) / Double(measured.count)
            for video in variant where generating[video.id] == nil {
                guard let whole = loading[video.id] else { continue }
                let withoutLoading = min(mean, whole)
                let timings = [
                    Timing(stage: "generate", seconds: withoutLoading),
                    Timing(stage: "generate.\(ExternalGenerator.id)", seconds: withoutLoading),
                    Timing(stage: "generate.load", seconds: whole - withoutLoading),
                ]
                try store.revise(timings, video: video.id, origin: run.origin)
            }
        }
    }
}

extension GenerationTimes {
    /// The name of the stage in which built-in generators load their networks.
    fileprivate static let loadingStage = "load"

    /// Makes the times of a video that was generated in this process.
    init(of video: GeneratedVideo, waiting: Double) {
        let loading = video.seconds[Self.loadingStage] ?? 0
        self.init(waiting: waiting, loading: loading, generating: max(0, video.duration - loading))
    }
}
