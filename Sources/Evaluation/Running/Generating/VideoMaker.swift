import Benchmarks
import Foundation
import Generators
import Hashing
import Media
import Planning
import Store
import StoredWork
import Tensor

/// Makes videos in this process: those of built-in generators, and a test set's real clips. Only one thread may use it at a
/// time.
final class VideoMaker {
    private let intake: VideoIntake
    private let decoder: GuardedDecoder
    /// The folder for what external programs print.
    private let logs: String
    private let loaded: LoadedGenerator
    /// When a model last finished a batch.
    private var idleSince: Double?

    private var run: RecordedRun { intake.run }
    private var share: SharedWork { intake.share }
    private var resolved: ResolvedPlan { run.resolved }

    init(_ intake: VideoIntake, decoder: GuardedDecoder, logs: String) {
        self.intake = intake
        self.decoder = decoder
        self.logs = logs
        loaded = LoadedGenerator(intake.run.resolved)
    }

    /// How many videos the generator of a variant makes together.
    func batchSize(of variantIndex: Int) throws -> Int {
        min(
            try loaded.generator(of: variantIndex)?.videosAtOnce ?? 1,
            loaded.largestBatches[variantIndex] ?? .max)
    }

    /// Makes those of `wanted` that are still missing. Returns the ones that other processes hold, unless it waits for them.
    func make(_ wanted: [RunVideo], waits: Bool) throws -> [RunVideo] {
        guard !wanted.isEmpty else { return [] }
        let videos = try run.videos().filter { !run.isImported($0) }
        let addresses = Set(wanted.map(VideoAddress.init))
        let done = videos.count { $0.status == .finished && !addresses.contains(VideoAddress($0)) }
        return try share.work(
            .generate, videos.filter { addresses.contains(VideoAddress($0)) }, done: done,
            total: videos.count,
            waits: waits,
            // A batch is the next videos of one variant, as many as its generator makes together.
            together: { [self] remainingVideos in
                try intake.check()
                guard let variantIndex = remainingVideos.first?.variantIndex, !intake.hasStopped(variantIndex)
                else {
                    return 1
                }
                return min(
                    try batchSize(of: variantIndex),
                    remainingVideos.prefix { $0.variantIndex == variantIndex }.count)
            },
            // Nil means that a video needs no more work. There is nothing else to pass on, hence the empty tuple.
            remaining: { [intake] in try intake.needs($0) ? () : nil },
            attempt: { [self] claimed in
                do {
                    try make(claimed.map(\.video), with: loaded.generator(of: claimed[0].video.variantIndex))
                } catch {
                    // The error releases this process's claims on the videos. Those that were generated must be stored first,
                    // or another process would generate them again.
                    intake.queue.waitForEarlierJobs()
                    throw error
                }
            })
    }

    /// Frees the memory of the generator. The next video loads it again.
    func rest() { loaded.rest() }

    /// Makes videos of one variant.
    ///
    /// - Parameter generator: nil for the test set's own real clips.
    private func make(_ videos: [RunVideo], with generator: (any VideoGenerator)?) throws {
        let isModel = resolved.sources[videos[0].variantIndex].isBundledModel
        intake.queue.waitForRoom(backlog: videos.count)
        ProcessMemory.resetPeak()
        var wanted: [(video: RunVideo, path: String, request: GenerationRequest)] = []
        for video in videos {
            do {
                let path = try intake.files.path(of: video)
                if generator != nil {
                    wanted.append((video, path, try request(video)))
                } else {
                    keep(try realClip(of: video), of: video, at: path, waiting: 0)
                }
            } catch {
                try intake.fail(video, error)
            }
        }
        guard let generator, let first = wanted.first else { return }

        // The time for which the model has been idle since its last batch is divided among these videos, as their waiting time.
        let idle = isModel ? idleSince.map { share.uptime() - $0 } : nil
        let waiting = (idle ?? 0) / Double(wanted.count)
        defer { if isModel { idleSince = share.uptime() } }
        // A long video is written to its file frame by frame.
        if videos.count == 1, let stream = generator.abilities.stream, stream.streams {
            return try intake.store(first.video) {
                try intake.files.stream(
                    first.video, first.request, with: stream, to: first.path, waiting: waiting)
            }
        }
        try generator.generate(wanted.map(\.request), in: begin(wanted.map(\.video), with: generator)) {
            index, result in
            let (runVideo, path, _) = wanted[index]
            switch result {
            case .success(let video): keep(video, of: runVideo, at: path, waiting: waiting)
            case .failure(let error): try intake.generatorFailed(on: runVideo, error)
            }
        }
    }

    /// Announces that the videos are begun, and returns what their generator reports to.
    private func begin(_ videos: [RunVideo], with generator: any VideoGenerator) -> GenerationContext {
        let label = videos.count == 1 ? run.describe(videos[0]) : "\(videos.count) videos"
        let start = share.uptime()
        let report = { [share] (step: Int, steps: Int) in
            let progress = StepProgress(
                label: label, videos: videos.count, step: step, steps: steps, seconds: share.uptime() - start)
            share.tell { $0.report(progress) }
        }
        // The first step of a large model takes a minute on a CPU, and Ctrl-C may come before its end.
        if let model = generator as? any BundledGenerator,
            resolved.sources[videos[0].variantIndex].isBundledModel
        {
            report(0, model.progressSteps)
        }

        var context = GenerationContext(
            folder: intake.files.videoRoot, log: VideoFolder.log(of: generator, in: logs),
            check: intake.check,
            progress: report)
        context.batchFailed = { [loaded] error in
            // The next batch of this size would not fit either, and each attempt prepares the network twice.
            if error.isOutOfDeviceMemory {
                loaded.largestBatches[videos[0].variantIndex] = max(1, videos.count / 2)
            }
        }
        return context
    }

    private func keep(_ video: GeneratedVideo, of runVideo: RunVideo, at path: String, waiting: Double) {
        let times = GenerationTimes(of: video, waiting: waiting)
        let peakMemory = ProcessMemory.peak
        intake.storeLater(runVideo) { [files = intake.files] in
            try files.keep(video, of: runVideo, at: path, times: times, peakMemory: peakMemory)
        }
    }

    private func realClip(of runVideo: RunVideo) throws -> GeneratedVideo {
        let begin = share.uptime()
        let source = resolved.sources[runVideo.variantIndex]
        let sample = run.sample(runVideo).sample
        let file = sample.reference ?? sample.video
        guard case .reference(let clip) = source.producer,
            let frames = try decoder.decode(
                file ?? sample.id, content: file.map(FileHash.of), { try clip(sample) }),
            !frames.isEmpty
        else { throw Reason.other("the test set has no real clip for the sample “\(runVideo.sample)”") }
        var video = GeneratedVideo(
            frames: frames,
            framesPerSecond: source.realClipRate ?? resolved.plan.testSet.settings.framesPerSecond)
        video.duration = share.uptime() - begin
        return video
    }

    private func request(_ video: RunVideo) throws -> GenerationRequest {
        let sample = run.sample(video)
        return GenerationRequest(
            firstFrame: try decoder.firstFrame(
                of: sample.sample, in: resolved.testSet, hash: sample.imageHash),
            prompt: sample.prompt ?? "",
            negativePrompt: resolved.sources[video.variantIndex].negativePrompt,
            seed: SampleSeed.derive(planSeed: video.planSeed, sampleID: video.sample))
    }
}

/// The one generator that is in memory. Its variants take turns without loading it again.
private final class LoadedGenerator {
    private let resolved: ResolvedPlan
    private var current: (variantIndex: Int, generator: any VideoGenerator)?
    /// The largest batch size of each variant for which a larger batch has not fitted into the device's memory.
    var largestBatches: [Int: Int] = [:]

    init(_ resolved: ResolvedPlan) { self.resolved = resolved }

    /// The generator of a variant; nil where its videos are not generated. Loading concerns all samples: an error here
    /// ends the run.
    func generator(of variantIndex: Int) throws -> (any VideoGenerator)? {
        if let current, current.variantIndex == variantIndex { return current.generator }
        guard case .generator(let load) = resolved.sources[variantIndex].producer else { return nil }
        // A control has no networks, so it need not displace those of a model.
        guard resolved.sources[variantIndex].isBundledModel else { return try load() }
        // Variants with the same `model` share their networks, which can then stay loaded.
        let model = resolved.sources[variantIndex].model
        let loadedModel = current.flatMap { resolved.sources[$0.variantIndex].model }
        if model == nil || model != loadedModel { rest() }
        let generator = try load()
        current = (variantIndex, generator)
        return generator
    }

    func rest() {
        guard let generator = current?.generator else { return }
        generator.rest()
        current = nil
        MemoryPool.shared.trim()
    }
}
