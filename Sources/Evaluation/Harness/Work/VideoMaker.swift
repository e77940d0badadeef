import Benchmarks
import Files
import Foundation
import Generators
import Hashing
import Media
import Metrics
import Store
import Tensor

/// Makes the videos of a run's generators, and writes those of a suite's real clips.
struct VideoMaker {
    let run: RecordedRun
    let share: SharedWork
    let decoder: GuardedDecoder
    /// The folders for the videos, and for what external programs print.
    let videoRoot: String
    let logs: String
    private let loaded: LoadedGenerator
    private let streaks: FailureStreaks

    private var resolved: ResolvedPlan { run.resolved }
    private var store: Store { run.store }

    init(run: RecordedRun, share: SharedWork, decoder: GuardedDecoder, videoRoot: String, logs: String) throws
    {
        self.run = run
        self.share = share
        self.decoder = decoder
        self.videoRoot = videoRoot
        self.logs = logs
        loaded = LoadedGenerator(run.resolved)
        streaks = FailureStreaks(run.resolved.plan, units: try run.resolved.makesVideos ? run.units() : [])
    }

    /// Removes the half-written files of killed processes.
    func removeAbandonedFiles() { PartialFile.removeAbandoned(in: videoRoot, isDeep: true) }

    /// The videos that the store lacks.
    func missing() throws -> [RunUnit] {
        try run.units().filter { try !run.isImported($0) && store.lacksFile(of: $0) }
    }

    /// How many videos the generator of a system makes together.
    func batchSize(of system: Int) throws -> Int {
        min(try loaded.generator(of: system)?.videosAtOnce ?? 1, loaded.largestBatches[system] ?? .max)
    }

    /// Makes those of `wanted` that are still missing. Returns the ones that other processes hold, unless it waits for them.
    func make(_ wanted: [RunUnit], waits: Bool) throws -> [RunUnit] {
        guard !wanted.isEmpty else { return [] }
        let units = try run.units().filter { !run.isImported($0) }
        let addresses = Set(wanted.map(VideoAddress.init))
        let done = units.count { $0.status == .finished && !addresses.contains(VideoAddress($0)) }
        return try share.work(
            .generate, units.filter { addresses.contains(VideoAddress($0)) }, done: done, total: units.count,
            waits: waits,
            together: { left in
                guard let system = left.first?.system, !streaks.hasStopped(system) else { return 1 }
                return min(try batchSize(of: system), left.prefix { $0.system == system }.count)
            },
            remaining: { try !streaks.hasStopped($0.system) && store.lacksFile(of: $0) ? () : nil },
            attempt: { open in
                try make(open.map(\.unit), with: loaded.generator(of: open[0].unit.system))
            })
    }

    /// Ends the processes of a generator. The next video starts them again.
    func rest() { loaded.rest() }

    /// Ends a program of the user's where scoring may need its GPU: for the metrics' networks, or for a judge.
    func makeRoomForScoring() {
        let mayNeedGPU = Compute.current.device != .cpu || resolved.metrics.contains { $0 is ExternalJudge }
        if mayNeedGPU, loaded.isProgram { loaded.rest() }
    }

    /// Makes videos of one system.
    ///
    /// - Parameter generator: nil for the suite's own real clips.
    private func make(_ units: [RunUnit], with generator: (any VideoGenerator)?) throws {
        ProcessMemory.resetPeak()
        var wanted: [(unit: RunUnit, path: String, request: GenerationRequest)] = []
        for unit in units {
            try keepingFailure(of: unit) {
                let path = try path(of: unit)
                guard let generator else { return try keep(realClip(of: unit), of: unit, at: path) }
                let request = try request(unit)
                if units.count == 1, let stream = generator.abilities.stream, stream.streams {
                    return try generating(unit) { try self.stream(unit, request, with: stream, to: path) }
                }
                wanted.append((unit, path, request))
            }
        }
        guard let generator, !wanted.isEmpty else { return }
        let label = units.count == 1 ? run.describe(units[0]) : "\(units.count) videos"
        var context = GenerationContext(
            folder: videoRoot, log: "\(logs)/\(VideoFolder.safe(generator.abilities.title ?? "")).log",
            check: share.interruption.check,
            progress: { [observer = share.observer] in observer.step(.generate, unit: label, step: $0, of: $1)
            })
        context.batchFailed = { [loaded, system = units[0].system, count = wanted.count] error in
            // The next batch of this size would not fit either, and each attempt prepares the network twice.
            if error.isOutOfDeviceMemory {
                loaded.largestBatches[system] = max(1, count / 2)
            }
        }
        try generator.generate(wanted.map(\.request), in: context) { place, result in
            let (unit, path, _) = wanted[place]
            try generating(unit) { try keep(result.get(), of: unit, at: path) }
        }
    }

    /// As `keepingFailure`, for the work of a generator: one that fails again and again is not given further videos.
    private func generating(_ unit: RunUnit, _ body: () throws -> Void) throws {
        guard let error = try keepingFailure(of: unit, body) else { return streaks.recordSuccess(of: unit) }
        guard let count = streaks.recordFailure(of: unit) else { return }
        let left = try missing().count { $0.status == .planned && streaks.hasStopped($0.system) }
        guard left > 0 else { return }
        share.observer.note(
            "stopped: \(count) videos of \(resolved.plan.systems[unit.system].title) failed in a row, so its other "
                + "videos are not tried. The last reason: \(Reason(error))\nFix the cause, then run the same command again."
        )
    }

    /// Records and returns the failure of a sample; other errors end the run.
    @discardableResult
    private func keepingFailure(of unit: RunUnit, _ body: () throws -> Void) throws -> (any Error)? {
        do {
            try body()
            return nil
        } catch  where !error.endsRun {
            // Slurm sends its signal to a custom model's process as well. That is no failure of the video.
            try share.interruption.check()
            try store.fail(video: unit.video, cause: Reason(error), origin: run.origin)
            share.observer.report(Notice(failureOf: run.describe(unit), Reason(error)))
            return error
        }
    }

    private func realClip(of unit: RunUnit) throws -> GeneratedVideo {
        let begin = share.uptime()
        guard case .reference(let clip) = resolved.sources[unit.system].producer,
            let frames = try clip(run.member(unit).sample), !frames.isEmpty
        else { throw Reason.other("the suite has no real clip for the sample “\(unit.sample)”") }
        var video = GeneratedVideo(
            frames: frames, framesPerSecond: resolved.plan.suite.settings.framesPerSecond)
        video.duration = share.uptime() - begin
        return video
    }

    private func request(_ unit: RunUnit) throws -> GenerationRequest {
        let sample = run.member(unit).sample
        return GenerationRequest(
            firstFrame: try decoder.firstFrame(of: sample, in: resolved.suite), prompt: sample.prompt ?? "",
            negativePrompt: resolved.sources[unit.system].negativePrompt,
            seed: SampleSeed.derive(planSeed: unit.planSeed, sampleID: unit.sample))
    }

    /// The path follows from the video's key, never from what a store already holds, so shards agree on it.
    private func path(of unit: RunUnit) throws -> String {
        let plan = resolved.plan
        let system = plan.systems[unit.system]
        let hash = try system.generatorHash(arithmetic: plan.arithmetic)
        let name = VideoFolder.name(of: resolved.firstNames[hash] ?? system.id)
        let folder = try VideoFolder(
            "\(videoRoot)/\(name)-\(hash.prefix(8))", fileExtension: resolved.encoding.fileExtension)
        let sample = run.member(unit)
        let key = GenerationKey(generator: hash, sample: sample, seed: unit.seed, encoding: plan.encoding)
        return folder.path(of: key)
    }

    private func comment(_ unit: RunUnit) -> String? {
        resolved.plan.systems[unit.system].weightsLabel.map { "Made with \($0)." }
    }

    /// Where a video is written: at its path, or beside it where a file lies that the store does not know. That may be the
    /// user's, or what a killed run had not recorded yet and a GPU or program now makes with other bytes.
    private static func freePlace(for path: String) -> String {
        let ending = (path as NSString).pathExtension
        var (place, number) = (path, 1)
        while PathKind(at: place) != nil {
            number += 1
            place = "\(path.withoutEnding)-\(number)" + (ending.isEmpty ? "" : ".\(ending)")
        }
        return place
    }

    /// Writes a made video and records it.
    private func keep(_ video: GeneratedVideo, of unit: RunUnit, at path: String) throws {
        let begin = share.uptime()
        let file: VideoFile
        if let finished = video.file {
            file = try take(finished, video.framesPerSecond, to: path)
        } else {
            let place = Self.freePlace(for: path)
            try VideoWriter.write(
                video.frames, to: place, frameRate: FrameRate(video.framesPerSecond),
                encoding: resolved.encoding, comment: comment(unit), keepsOther: true)
            file = try recorded(
                place, for: path, video.frames.count, video.frames[0].width, video.frames[0].height,
                video.framesPerSecond)
        }
        try finish(unit, video, file, writing: share.uptime() - begin)
    }

    /// Makes a long video straight into its file; what an interrupted run has left of it is taken up.
    private func stream(
        _ unit: RunUnit, _ request: GenerationRequest, with generator: any StreamingGenerator, to path: String
    ) throws {
        let begin = share.uptime()
        let place = Self.freePlace(for: path)
        var writer: VideoWriter?
        var frames = 0
        var video = try generator.generate(
            request, output: path,
            progress: { step, steps in
                share.observer.step(.generate, unit: run.describe(unit), step: step, of: steps)
                // Finished chunks are kept, so a long video need not be waited for.
                try share.interruption.check()
            },
            frame: { frame in
                let open =
                    try writer
                    ?? VideoWriter(
                        path: place, width: frame.width, height: frame.height,
                        frameRate: FrameRate(generator.framesPerSecond), encoding: resolved.encoding,
                        comment: comment(unit), keepsOther: true)
                writer = open
                try open.append(frame)
                frames += 1
            })
        guard let writer else { preconditionFailure("a video has frames") }
        try writer.finish()
        let file = try recorded(
            place, for: path, frames, writer.width, writer.height, generator.framesPerSecond)
        video.duration = share.uptime() - begin
        try finish(unit, video, file, writing: 0)
        // Only now, so that hours of work survive a kill before. Parts that stay take room and do no harm.
        try? generator.discardParts(of: path)
    }

    /// Copies a finished file to its place, with its own ending.
    private func take(_ file: FinishedFile, _ framesPerSecond: Double, to path: String) throws -> VideoFile {
        let ending = (file.path as NSString).pathExtension
        let base = resolved.encoding.fileExtension.isEmpty ? path : (path as NSString).deletingPathExtension
        let path = ending.isEmpty ? base : "\(base).\(ending)"
        let place = Self.freePlace(for: path)
        let copy = try PartialFile(for: place)
        try Data(contentsOf: URL(fileURLWithPath: file.path), options: .alwaysMapped).withUnsafeBytes(
            copy.write)
        try copy.commit(isDurable: true, replacing: false)
        return try recorded(place, for: path, file.frames, file.width, file.height, framesPerSecond)
    }

    /// Describes a written video. Where its own path has the same bytes, that file is it.
    private func recorded(
        _ place: String, for path: String, _ frames: Int, _ width: Int, _ height: Int,
        _ framesPerSecond: Double
    ) throws -> VideoFile {
        let isSame = place != path && FileManager.default.contentsEqual(atPath: place, andPath: path)
        if isSame { try FileManager.default.removeItem(atPath: place) }
        let path = isSame ? path : place
        return VideoFile(
            sha256: try FileHash.of(path), path: store.recorded(path), frames: frames, width: width,
            height: height, framesPerSecond: framesPerSecond)
    }

    private func finish(_ unit: RunUnit, _ video: GeneratedVideo, _ file: VideoFile, writing: Double) throws {
        let cost = resolved.sources[unit.system].cost
        let stages = video.seconds.sorted { $0.key < $1.key }.map { name, seconds in
            let stage = cost?.stages[name]
            return Timing(
                stage: "generate.\(name)", seconds: seconds, repetitions: stage?.repetitions,
                operations: stage?.operations)
        }
        let operations = stages.compactMap(\.operations).reduce(0, +)
        let whole = Timing(
            stage: "generate", seconds: video.duration + writing,
            // Another process has memory of its own.
            peakMemory: video.seconds[ExternalGenerator.id] == nil ? ProcessMemory.peak : nil,
            flops: video.flopsPerForward > 0 ? video.flopsPerForward : nil,
            profiledFlops: cost?.profiledFlopsPerForward, operations: operations > 0 ? operations : nil)
        try store.finish(
            video: unit.video, file: file,
            timings: [whole] + stages + [Timing(stage: "generate.write", seconds: writing)],
            origin: run.origin)
        share.count { $0.generated += 1 }
    }
}

/// The one generator that is in memory. Its variants take turns without loading it again.
private final class LoadedGenerator {
    private let resolved: ResolvedPlan
    private var current: (system: Int, generator: any VideoGenerator)?
    /// By system, where a larger batch has not fitted into the device's memory.
    var largestBatches: [Int: Int] = [:]

    init(_ resolved: ResolvedPlan) { self.resolved = resolved }

    var isProgram: Bool { current?.generator is ExternalGenerator }

    /// The generator of a system; nil where its videos are not generated. Loading concerns all samples: an error here
    /// ends the run.
    func generator(of system: Int) throws -> (any VideoGenerator)? {
        if let current, current.system == system { return current.generator }
        guard case .generator(let load) = resolved.sources[system].producer else { return nil }
        let model = resolved.sources[system].model
        let loadedModel = current.flatMap { resolved.sources[$0.system].model }
        if model == nil || model != loadedModel { rest() }
        let generator = try load()
        current = (system, generator)
        return generator
    }

    func rest() {
        guard let generator = current?.generator else { return }
        generator.rest()
        current = nil
        MemoryPool.shared.trim()
    }
}

/// Where the videos of a system lie: `videos/<system>-<hash>/<sample>-<hash of its inputs>-seed<seed>.<extension>`.
struct VideoFolder {
    private let path: String
    private let fileExtension: String

    /// Makes the folder if need be. Throws: `RunnerError.unwritable`.
    init(_ path: String, fileExtension: String) throws {
        (self.path, self.fileExtension) = (path, fileExtension)
        try RunnerError.makeFolder(path)
    }

    func path(of key: GenerationKey) -> String {
        let name =
            "\(path)/\(Self.safe(key.sample))-\(key.inputsDigest.prefix(8))-seed\(UInt64(truncatingIfNeeded: key.seed))"
        return fileExtension.isEmpty ? name : "\(name).\(fileExtension)"
    }

    /// A readable folder name for a model: `ConsistI2V-without-FrameInit-T.Cond`. It need not be unique, because the
    /// generator's hash follows it. Videos in folders with earlier names are found by their recorded paths.
    static func name(of model: String) -> String {
        let words = model.replacing("w/o", with: "without")
            .split { !($0.isASCII && ($0.isLetter || $0.isNumber || "._".contains($0))) }
            .map { $0.trimmingCharacters(in: ["."]) }.filter { !$0.isEmpty }
        return words.isEmpty ? safe(model) : String(words.joined(separator: "-").prefix(80))
    }

    /// A file name for any id: what file systems may not hold is replaced, and a hash keeps such names apart.
    static func safe(_ id: String) -> String {
        let kept = String(
            id.unicodeScalars.prefix(80).map { scalar in
                let isPlain =
                    scalar.isASCII
                    && (scalar.properties.isAlphabetic || ("0"..."9").contains(scalar)
                        || "._-".unicodeScalars.contains(scalar))
                return isPlain ? Character(scalar) : "_"
            })
        return kept == id && !id.hasPrefix(".")
            ? id : "\(kept.drop { $0 == "." })-\(SHA256.hex(of: id.utf8).prefix(8))"
    }
}
