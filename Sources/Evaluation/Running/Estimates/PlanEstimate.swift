import Benchmarks
import Checkpoints
import Downloads
import Foundation
import Generators
import Media
import Metrics
import Networks
import Planning
import Store
import StoredWork
import Tensor

/// The remaining work of a plan: exact counts and rough times.
///
/// It first looks up which videos and scores the database already has. Times for the others come from earlier timings if there
/// are any, and otherwise from the networks' numbers of operations and a short speed test of this machine.
public struct PlanEstimate: Sendable, Hashable, Codable {
    public var samples: Int
    public var videos: Int
    /// Number of videos to generate or read.
    public var missingVideos: Int
    public var scores: Int
    public var missingScores: Int
    /// Seconds needed to generate the missing videos; nil where this machine lacks the device, or its speed is unknown.
    public var generationSeconds: Double?
    /// Seconds needed for scoring; nil where this machine lacks the device, or its speed is unknown.
    public var scoringSeconds: Double?
    /// Whether the times are missing although this machine has the device, because a short trial cannot predict them.
    package var isSpeedUnknown = false
    /// The variants whose generation time is not included: custom models that have made no video yet.
    public var untimed: [String] = []
    /// Scoring time by network, slowest first.
    package var networks: [NetworkCost] = []
    /// Peak memory of the remaining work, in bytes.
    public var memory: Int
    /// Disk space for videos and features, in bytes.
    public var disk: Int

    private enum CodingKeys: String, CodingKey {
        case samples, videos, missingVideos, scores, missingScores, generationSeconds, scoringSeconds,
            untimed, networks, memory, disk
    }

    /// The share of one network in the scoring time.
    package struct NetworkCost: Sendable, Hashable, Codable {
        package var network: String
        package var seconds: Double
        /// The seconds that it may take less, for videos that move or show few objects.
        package var fewerSeconds: Double?
        /// The seconds that it may take more, for videos that are static or show many objects.
        package var furtherSeconds: Double?
        package var metrics: [String]
    }

    /// Estimates the remaining work of a single plan.
    ///
    /// - Parameters:
    ///   - store: the database of finished work. Its timings are better than any estimate.
    ///   - others: databases whose features the run would copy.
    ///   - jobs: how many videos are scored in parallel; nil for a number that suits this machine.
    /// - Throws: `StoreError`.
    package init(_ resolved: ResolvedPlan, store: Store?, others: [Store] = [], jobs: Int? = nil) throws {
        try self.init(resolved, store: store, others: others, jobs: jobs, shared: PlannedVideos.Shared())
    }

    /// Estimates the remaining work of one of a command's plans.
    ///
    /// - Parameters:
    ///   - shared: videos that earlier plans of the same command generate.
    ///   - relatedStores: paths of other results whose scores the run takes.
    ///   - spareFolders: other folders of the same results, from which deleted videos are restored.
    ///   - triesDevice: whether the device may be used to find its speed. There are no times without.
    package init(
        _ resolved: ResolvedPlan, store: Store?, others: [Store], jobs: Int?, shared: PlannedVideos.Shared,
        relatedStores: [String] = [], spareFolders: [String] = [], triesDevice: Bool = true
    ) throws {
        let plan = resolved.plan
        samples = plan.selection.count
        videos = plan.videoCount
        scores = videos * resolved.metrics.count
        memory = Self.programBytes
        let request = try resolved.request(RunEnvironment())
        let finishedRun = try store?.hasFinished(request) == true ? store?.run(of: request) : nil
        var stored =
            try finishedRun.flatMap { try store?.videos(run: $0) } ?? store?.videos(of: request) ?? []
        let lost = try stored.indices.filter {
            try resolved.hasLost(stored[$0], in: store, spareFolders: spareFolders)
        }
        if lost.isEmpty, finishedRun != nil {
            missingVideos = 0
            missingScores = 0
            disk = 0
            generationSeconds = 0
            scoringSeconds = 0
            return
        }

        // Count the missing videos and scores. A video whose file was deleted counts as missing.
        for index in lost { stored[index].status = .planned }
        let finished = stored.filter { $0.status == .finished }
        let reusable = try store.map { try Self.reusable(resolved, $0, besides: finished) } ?? []
        let known = (finished + reusable + shared.videos + stored).uniqued(by: VideoAddress.init)
        // A finished run that has stopped early needs only its own videos again, and has their scores.
        let lacking = known.filter { $0.status != .finished && !$0.isAbsent }
        missingVideos = finishedRun == nil ? videos - known.count { $0.status == .finished } : lacking.count
        let unscoredCounts =
            finishedRun != nil ? [:] : try Self.unscored(resolved, known, store, relatedStores, shared)
        missingScores = unscoredCounts.values.reduce(0, +)

        // Estimate memory and disk space.
        let scoring = try ScoringEstimate(
            resolved, unscored: unscoredCounts, store: store, others: others, jobs: jobs)
        let unmade: VideosToMake =
            finishedRun == nil
            ? Self.unmade(plan, known)
            : lacking.grouped(by: \.variantIndex).map { ($0[0].variantIndex, $0.count) }
        memory += Self.memory(resolved, unmade, networks: scoring.networkMemory)
        let features = missingVideos * Self.featureBytes(resolved, frames: scoring.frames)
        disk = Self.videoBytes(resolved, unmade) + features

        // Estimate the times.
        guard triesDevice, Compute.current.hasDevice else { return }
        do {
            try estimateTimes(resolved, unmade, scoring, known: known, store: store)
        } catch is MachineSpeed.Unknown {
            isSpeedUnknown = true
        }
    }

    /// Sets all times, or none if it throws.
    private mutating func estimateTimes(
        _ resolved: ResolvedPlan, _ unmade: VideosToMake, _ scoring: ScoringEstimate, known: [RunVideo],
        store: Store?
    ) throws {
        let machine = MachineSpeed()
        let timings = try known.isEmpty ? [:] : store?.seconds(ofStage: "generate") ?? [:]
        let seconds = try unmade.map { index, count in
            let measured = known.filter { $0.variantIndex == index }.compactMap { timings[$0.id] }
            return try Self.generationSeconds(of: count, variantIndex: index, resolved, measured, machine)
        }
        let networks = try scoring.networks(on: machine)
        scoringSeconds = try scoring.seconds(beside: networks, on: machine)
        self.networks = networks
        generationSeconds = seconds.compactMap(\.self).reduce(Self.loadingSeconds(resolved, unmade), +)
        untimed = zip(unmade, seconds).filter { _, seconds in seconds == nil }.map { videos, _ in
            resolved.plan.variants[videos.variantIndex].title
        }
    }
}

extension PlanEstimate {
    /// Returns a warning if the work will not fit into the memory that this process may use.
    ///
    /// - Parameter usable: in bytes; by default what the process has and can still get.
    package func memoryWarning(usable: Int = ProcessMemory.resident + ProcessMemory.available) -> String? {
        guard memory > usable else { return nil }
        return
            "this needs about \(ByteText.text(memory)) of memory, but only \(ByteText.text(usable)) are available; "
            + "free some, or choose a smaller model or fewer metrics"
    }

    /// Seconds to generate a video on this machine, from matrix products of the right size; nil if they cannot tell.
    ///
    /// - Throws: `AcceleratorError` of a device that does not answer.
    package static func seconds(of cost: GenerationCost) throws -> Double? {
        do {
            return try MachineSpeed().seconds(for: operations(of: cost), Compute.current)
        } catch is MachineSpeed.Unknown {
            return nil
        }
    }

    /// Videos that the store has under the same keys, for samples that differ only in what generators do not read.
    private static func reusable(_ resolved: ResolvedPlan, _ store: Store, besides finished: [RunVideo])
        throws
        -> [RunVideo]
    {
        let known = Set(finished.map(VideoAddress.init))
        var videos: [RunVideo] = []
        for (index, variant) in resolved.plan.variants.enumerated() where variant.kind != .imported {
            let stored = try StoredVideos(store, resolved, variantIndex: index)
            guard !stored.isEmpty else { continue }
            for sample in resolved.samples {
                for seed in variant.seeds.isEmpty ? [0] : variant.seeds.map(\.stored) {
                    var video = RunVideo(expected: sample.id, variantIndex: index, seed: seed, id: -1)
                    guard !known.contains(VideoAddress(video)),
                        let found = stored.video(of: sample, seed: seed)
                    else {
                        continue
                    }
                    video.id = found.video
                    video.file = found.file
                    videos.append(video)
                }
            }
        }
        return videos
    }

    /// How many videos lack a value that they can have, by metric.
    ///
    /// - Parameter known: the videos that the store has.
    private static func unscored(
        _ resolved: ResolvedPlan, _ known: [RunVideo], _ store: Store?, _ relatedStores: [String],
        _ shared: PlannedVideos.Shared
    ) throws -> [String: Int] {
        let missing = MissingScores(resolved)
        let inputs = PlannedInputs(resolved)
        let stored = store.map {
            StoredScores($0, relatedStores: relatedStores)
        }
        func isStored(_ metric: MetricInfo, _ runVideo: RunVideo, _ video: ScoredFile?) throws -> Bool {
            if shared.scores[runVideo.id]?.contains(metric.column) == true { return true }
            return try video.flatMap { try stored?.find(metric, of: $0) } != nil
        }
        let videos = Dictionary(grouping: known, by: \.sample)
        let videosPerSample = resolved.plan.variants.reduce(0) { $0 + max(1, $1.seeds.count) }
        let omitted = Dictionary(grouping: resolved.plan.omittedVideos, by: \.sample)
        var unscoredCounts: [String: Int] = [:]
        for sample in resolved.samples {
            let ownVideos = videos[sample.id] ?? []
            for var runVideo in ownVideos {
                runVideo.inputs = inputs.inputs(of: runVideo)
                let video = runVideo.file.map {
                    inputs.scored(runVideo, at: store?.absolute($0.path) ?? $0.path, content: $0.sha256)
                }
                for metric in missing.metrics(for: sample, runVideo, nil).map(resolved.planned)
                where try !isStored(metric, runVideo, video) {
                    unscoredCounts[metric.id, default: 0] += 1
                }
            }
            let unknownCount = videosPerSample - ownVideos.count - omitted[sample.id, default: []].count
            for metric in missing.metrics(for: sample, nil, nil) where unknownCount > 0 {
                unscoredCounts[metric.descriptor.id, default: 0] += unknownCount
            }
        }
        return unscoredCounts
    }

    /// Converts the cost of all stages of one video to the number of matrix-product operations that take the same time.
    ///
    /// - Throws: `MachineSpeed.Unknown` for a small model on a device, which mostly waits for the host.
    private static func operations(of cost: GenerationCost) throws -> Double {
        if cost.smallUtilization != nil, Compute.current.device != .cpu { throw MachineSpeed.Unknown() }
        // A generated first frame is mostly the work of another U-Net.
        let firstFrame = cost.stages["first_frame"]?.operations ?? 0
        let denoising = Double(cost.forwards) * cost.necessaryFlopsPerForward + firstFrame
        let coding = cost.stages.filter { !["denoise", "first_frame"].contains($0.key) }.values.reduce(0) {
            $0 + $1.operations
        }
        if let utilization = cost.smallUtilization { return (denoising + coding) / utilization }
        // Winograd's algorithm shortens the convolutions, of which an autoencoder consists and a U-Net in part.
        let isShortened = Compute.current.device == .cpu && Compute.current.allowsWinograd
        return isShortened ? denoising / 1.15 + coding / 2.3 : denoising + coding
    }

    /// How many videos each variant has yet to make; those that have none to make are left out.
    private typealias VideosToMake = [(variantIndex: Int, count: Int)]

    private static func unmade(_ plan: RunPlan, _ known: [RunVideo]) -> VideosToMake {
        plan.variants.enumerated().compactMap { index, variant in
            let finished = known.count { $0.variantIndex == index && $0.status == .finished }
            let count = plan.videoCount(ofVariant: index) - finished
            return variant.kind != .imported && count > 0 ? (index, count) : nil
        }
    }

    /// Returns the seconds for `count` videos of one variant, or nil if neither timings nor a cost are known.
    ///
    /// - Parameter measured: the seconds of those that it has made.
    private static func generationSeconds(
        of count: Int, variantIndex: Int, _ resolved: ResolvedPlan, _ measured: [Double],
        _ machine: MachineSpeed
    ) throws -> Double? {
        guard measured.isEmpty else { return Double(count) * measured.reduce(0, +) / Double(measured.count) }
        let writing =
            Double(count * pixels(of: resolved, variantIndex: variantIndex)) * writingSecondsPerPixel
        if resolved.plan.variants[variantIndex].isControl == true { return writing }
        guard resolved.plan.variants[variantIndex].kind == .generated else {
            return writing + Double(count) * realClipSeconds
        }
        let compute = Compute.current.generating(isFullSize: resolved.sources[variantIndex].isFullSize)
        guard let cost = resolved.sources[variantIndex].cost else { return nil }
        let generating = try machine.seconds(for: Double(count) * operations(of: cost), compute)
        // While a device generates, all threads are free to write the previous videos.
        return compute.device == .cpu
            ? generating + writing : max(generating, writing / Double(compute.threads))
    }

    /// The rows of an ablation or a grid share their weights, which are loaded once.
    private static func loadingSeconds(_ resolved: ResolvedPlan, _ unmade: VideosToMake) -> Double {
        let bundled = unmade.map(\.variantIndex).filter { resolved.sources[$0].cost != nil }
        let loaded = bundled.uniqued { resolved.plan.variants[$0].generator?.weights }
        let bytes = loaded.reduce(0) { $0 + weightBytes(resolved, variantIndex: $1) }
        return Double(loaded.count) * tokenizerSeconds + Double(bytes) / ScoringEstimate.loadedBytesPerSecond
    }

    /// Typical seconds to encode a pixel and read it back, to render a real clip of the demo, and to load the vocabulary.
    private static let writingSecondsPerPixel = 4e-7
    private static let realClipSeconds = 0.2
    private static let tokenizerSeconds = 0.2

    /// Returns the number of pixels in all frames of one video.
    private static func pixels(of resolved: ResolvedPlan, variantIndex: Int) -> Int {
        let settings = resolved.plan.testSet.settings
        let (frames, width, height) =
            resolved.sources[variantIndex].size ?? (settings.frames, settings.width, settings.height)
        return frames * width * height
    }

    private static let programBytes = 100_000_000

    /// - Parameter networks: bytes of the metrics' networks.
    private static func memory(_ resolved: ResolvedPlan, _ unmade: VideosToMake, networks: Int) -> Int {
        let generator = unmade.map { generatorMemory(resolved, variantIndex: $0.variantIndex) }.max() ?? 0
        // On a CPU, `GenerationPipeline` lets the two take turns.
        return Compute.current.device == .cpu ? max(generator, networks) : generator + networks
    }

    /// Returns the bytes that a variant's generator needs. Only one generator is in memory at a time.
    private static func generatorMemory(_ resolved: ResolvedPlan, variantIndex: Int) -> Int {
        guard let cost = resolved.sources[variantIndex].cost else { return 0 }
        // The feature maps of a forward pass take about 1.5 GiB for 16 frames of 256×256.
        let bytesPerPixel = 1536
        let pixels = (cost.framesPerChunk ?? cost.frames) * cost.width * cost.height
        return bytesPerPixel * pixels + weightBytes(resolved, variantIndex: variantIndex)
    }

    private static func weightBytes(_ resolved: ResolvedPlan, variantIndex: Int) -> Int {
        guard let cost = resolved.sources[variantIndex].cost, cost.smallUtilization == nil else { return 0 }
        guard let generator = resolved.plan.variants[variantIndex].generator else { return 0 }
        let options: GeneratorOptionValues =
            generator.generatesFirstFrame ? ["first-frame": .text("generate")] : [:]
        let models = try? GeneratorRegistry.models(of: generator.id, weights: .official, options: options)
        return (models ?? []).flatMap(\.networks).reduce(0) {
            $0 + 4 * ((try? NetworkRegistry.network($1))?.parameters ?? 0)
        }
    }

    /// Compressed videos take about a fifth of a byte per pixel and frame at the default quality.
    private static func videoBytes(_ resolved: ResolvedPlan, _ unmade: VideosToMake) -> Int {
        let perPixel =
            switch resolved.encoding {
            case .h264: 0.2
            case .ffv1, .pngFolder: 1.8
            }
        let all = unmade.reduce(0) { $0 + $1.count * pixels(of: resolved, variantIndex: $1.variantIndex) }
        return Int(perPixel * Double(all))
    }

    /// Returns the approximate size of one video's features.
    private static func featureBytes(_ resolved: ResolvedPlan, frames: Int) -> Int {
        Set(resolved.metrics.flatMap(\.descriptor.allFeatures)).count * frames * 768 * 4
    }
}
