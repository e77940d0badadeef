import Records
import Checkpoints
import Foundation
import Hashing
import Media
import Networks
import Tensor

/// ConsistI2V: generates a video from a first frame and a prompt.
///
/// First frame (or layout video) → VAE posterior sample → initial noise (PYoCo, FrameInit) → DDIM over frames 2…F with
/// text and image guidance → VAE. Further chunks start from the last latent. Random numbers equal those of PyTorch's
/// CPU generator with the request's seed.
/// Source: arXiv 2402.04324; released pipeline.
package struct ConsistI2VGenerator: BundledGenerator, StreamingGenerator, BatchGenerator {
    package static let descriptor = GeneratorDescriptor(
        id: "consisti2v", title: "ConsistI2V",
        summary: "latent diffusion with first-frame conditioning and FrameInit",
        source: "Ren et al. 2024, arXiv 2402.04324",
        networks: ["consisti2v_unet", "sd_vae_encoder", "sd_vae_decoder", "sd_text_encoder"],
        components: ConsistI2VComponent.all.map(\.declaration))
    /// Increased when outputs change.
    package static let version = 1

    package let model: ConsistI2VModel
    package let settings: ConsistI2VSettings
    /// How many guidance copies share a forward pass of the U-Net. Pixels do not depend on it.
    package let batch: BatchSize

    /// - Throws: `GeneratorError` for settings out of range, `CheckpointError` for missing weights.
    package init(_ setup: GeneratorSetup) throws {
        try self.init(.openIncludingSmall(setup), setup)
    }

    private init(_ model: ConsistI2VModel, _ setup: GeneratorSetup) throws {
        if !setup.runsAuthorsCode { try model.configuration.unet.validate() }
        try self.init(model: model, settings: Self.settings(of: model, setup), batch: setup.batch)
    }

    private static func settings(of model: ConsistI2VModel, _ setup: GeneratorSetup) -> ConsistI2VSettings {
        if model.isSmall { return .forSmallModel(setup, trainedSize: model.training?.sizeOptions ?? [:]) }
        let isDemoSize = model.isDemoSizeWithAnyConditioning
        var setup = setup
        setup.prescribed.merge(model.trainedOptions) { _, trained in trained }
        var settings = setup.settings(
            over: ConsistI2VSettings(preset: isDemoSize ? .demo : .released), isDemoSize: isDemoSize)
        let isStrideGiven = (setup.options[strideOption] ?? setup.prescribed[strideOption]) != nil
        if let trained = model.training?.frameStrides, !isStrideGiven {
            settings.frameStride = min(max(settings.frameStride, trained.lowerBound), trained.upperBound)
        }
        return settings
    }

    private static let strideOption = "frame-stride"

    /// Only an option or a test set's protocol can set a stride that the checkpoint has not seen.
    private var strideWarning: String? {
        guard let trained = model.training?.frameStrides, !model.isSmall,
            !trained.contains(settings.frameStride)
        else { return nil }
        let strides = [trained.lowerBound, trained.upperBound].uniqued().map { "\($0)" }.joined(
            separator: " to ")
        return
            "the checkpoint was trained with frame stride \(strides), but an option or the test set's protocol sets "
            + "\(settings.frameStride); to follow the training, use --\(Self.strideOption) \(trained.lowerBound)"
    }

    /// - Throws: `GeneratorError.setting` for the first setting that is out of range, `MediaError` for a layout video
    ///   that cannot be read.
    package init(model: ConsistI2VModel, settings: ConsistI2VSettings, batch: BatchSize = .automatic) throws {
        var settings = settings
        try settings.validate(reduction: model.configuration.autoencoder.reduction, schedule: model.schedule)
        if model.isSmall {
            // Its camera would leave the range of shifts that it knows, and the picture would dissolve.
            try require(
                settings.frames <= model.configuration.unet.frames, "--frames",
                "at most \(model.configuration.unet.frames) for the small model", settings.frames,
                "For a longer video, add --chunks 2 instead.")
        }
        // Switching off what the checkpoint lacks changes no video, so it must not change their identity.
        for component in ConsistI2VComponent.all where component.isMissing(from: model.configuration.unet) {
            settings[keyPath: component.setting] = true
        }
        try settings.layout.prepare(for: settings.format)
        (self.model, self.settings, self.batch) = (model, settings, batch)
    }

    package var identity: GeneratorIdentity {
        GeneratorIdentity(
            id: Self.id, version: Self.version,
            settings: settings.summary.merging(model.summary) { own, _ in own },
            weights: model.weights)
    }

    /// The method's name, with the parts that are switched off.
    package var title: String { ablation.title(of: Self.descriptor.title) }

    package var progressSteps: Int { settings.chunks * settings.steps }

    /// A component is on if both the settings and the checkpoint have it.
    package var ablation: Ablation {
        let removed = ConsistI2VComponent.all.filter {
            !settings[keyPath: $0.setting] || $0.isMissing(from: model.configuration.unet)
        }
        return Ablation(without: removed.map(\.declaration.name))
    }

    package func ablated(_ ablation: Ablation) throws -> any VideoGenerator {
        var changed = settings
        for component in ConsistI2VComponent.all {
            changed[keyPath: component.setting] = ablation.has(component.declaration)
        }
        return try ConsistI2VGenerator(model: model, settings: changed, batch: batch)
    }

    package var abilities: GeneratorAbilities {
        var abilities = ownAbilities
        abilities.describe(model)
        abilities.describe(settings.guidance)
        if let configurationWarning { abilities.warnings.append(configurationWarning) }
        if let strideWarning { abilities.warnings.append(strideWarning) }
        if model.isSmall {
            abilities.isSmallModel = true
            abilities.warnings += settings.warningsForSmallModel
            abilities.inactiveSettings["frame-stride"] = "the small model has one speed"
        }
        abilities.hasOwnCheckpoint = model.training != nil
        abilities.trainedOptions = model.trainedOptions
        if model.training?.frameStrides?.contains(settings.frameStride) == true, !model.isSmall {
            abilities.trainedOptions[Self.strideOption] = .integer(settings.frameStride)
        }
        abilities.components = Self.descriptor.components
        abilities.trainedWithout = ConsistI2VComponent.all.filter {
            $0.isMissing(from: model.configuration.unet)
        }
        .map(\.declaration)
        // A layout uses more of the image, or none of it.
        if settings.layout != .still { abilities.firstFrame = nil }
        abilities.frameStride = Double(settings.frameStride)
        abilities.stream = self
        abilities.ablation = .init(current: ablation, make: ablated)
        abilities.withOptions = { try ConsistI2VGenerator(model, $0) }
        abilities.layout = settings.layout
        return abilities
    }

    /// Only for the published U-Net: a checkpoint of the user's own may have any configuration.
    private var configurationWarning: String? {
        let published = try? OfficialFile.file(for: ConsistI2VUNet.name)
        let differences = model.configuration.unet.differencesFromAuthorsScript
        guard model.weights.contains(where: { $0.name == published?.location }), !differences.isEmpty else {
            return nil
        }
        return "ConsistI2V's unet/config.json differs from the values that the authors' script sets: "
            + "\(differences.joined(separator: ", ")). The file's values are used; edit it to follow the script"
    }

    package var firstFrameCheck: FirstFrameCheck? { settings.firstFrameCheck }

    package var cost: GenerationCost {
        let reduction = model.configuration.autoencoder.reduction
        let forward = UNetCost(
            model.configuration.unet, height: settings.height / reduction,
            width: settings.width / reduction, frames: settings.frames,
            tokens: model.configuration.textEncoder.maxPositionEmbeddings,
            conditioning: FirstFrameConditioning(
                spatial: ablation.spatialConditioning, temporal: ablation.temporalConditioning))
        var video = settings.format
        video.frames = settings.totalFrames
        var cost = GenerationCost(
            of: video, by: model.configuration.autoencoder, steps: settings.chunks * settings.steps,
            forwards: settings.chunks * settings.steps * settings.guidance.mode.copies,
            flopsPerForward: forward.total, necessary: forward.necessary)
        cost.framesPerChunk = settings.frames
        cost.profiledFlopsPerForward = forward.profiled
        cost.smallUtilization = forward.isSmall ? 0.65 : nil
        return cost
    }
}

extension ConsistI2VGenerator {
    package func generate(
        _ request: GenerationRequest, output: String?, progress: (Int, Int) throws -> Void,
        frame: (RGBImage) throws -> Void
    ) throws -> GeneratedVideo {
        try abilities.generating { try stream(request, output: output, progress: progress, frame: frame) }
    }

    private func stream(
        _ request: GenerationRequest, output: String?, progress: (Int, Int) throws -> Void,
        frame: (RGBImage) throws -> Void
    ) throws -> GeneratedVideo {
        try abilities.check(Compute.current.precision)
        try firstFrameCheck?(request.firstFrame.width, request.firstFrame.height)
        let folder = try chunkFolder(request, output: output)
        let finished = min(folder?.finished ?? 0, settings.chunks)
        for chunk in 0..<finished { try folder?.forEachFrame(of: chunk, frame) }
        var work = VideoWork(self)
        if let folder, finished > 0 {
            try work.resume(request, after: finished, latent: folder.lastLatent(of: finished - 1))
        } else {
            try work.encode([request])
        }
        for chunk in finished..<settings.chunks {
            try work.denoise(chunk) { done, steps in
                try progress(chunk * steps + done, settings.chunks * steps)
            }
            let frames = try work.decode(chunk)[0]
            try folder?.store(chunk, frames: frames, lastLatent: work.lastLatent(0))
            for image in frames { try frame(image) }
        }
        return GeneratedVideo(
            frames: [], framesPerSecond: settings.framesPerSecond, seconds: work.seconds,
            flopsPerForward: cost.flopsPerForward)
    }

    package var streams: Bool { settings.chunks > 1 }

    package var framesPerSecond: Double { settings.framesPerSecond }

    package func finishedParts(_ request: GenerationRequest, output: String) throws -> Int {
        min(try chunkFolder(request, output: output)?.finished ?? 0, settings.chunks)
    }

    package func discardParts(of output: String) throws { try ChunkFolder.removeAll(of: output) }

    package func generate(_ requests: [GenerationRequest], progress: (Int, Int) throws -> Void) throws
        -> [GeneratedVideo]
    {
        try abilities.generating { try videos(requests, progress: progress) }
    }

    private func videos(_ requests: [GenerationRequest], progress: (Int, Int) throws -> Void) throws
        -> [GeneratedVideo]
    {
        try abilities.check(Compute.current.precision)
        for request in requests {
            try firstFrameCheck?(request.firstFrame.width, request.firstFrame.height)
        }
        var work = VideoWork(self)
        try work.encode(requests)
        var frames = [[RGBImage]](repeating: [], count: requests.count)
        for chunk in 0..<settings.chunks {
            try work.denoise(chunk) { done, steps in
                try progress(chunk * steps + done, settings.chunks * steps)
            }
            for (video, images) in try work.decode(chunk).enumerated() { frames[video] += images }
        }
        let share = work.seconds.mapValues { $0 / Double(max(requests.count, 1)) }
        return frames.map {
            GeneratedVideo(
                frames: $0, framesPerSecond: settings.framesPerSecond, seconds: share,
                flopsPerForward: cost.flopsPerForward)
        }
    }

    package var videosAtOnce: Int {
        // One large video keeps all cores busy. A batch would be no faster, and would only delay the first result.
        if batch == .automatic, Compute.current.device.runner == nil, mapBytes > Self.smallMap { return 1 }
        return max(copyLimit(lanes: lanes(videos: .max)) / settings.guidance.mode.copies, 1)
    }

    package func rest() { model.release() }

    /// Where finished chunks are kept; videos of one chunk have none.
    private func chunkFolder(_ request: GenerationRequest, output: String?) throws -> ChunkFolder? {
        guard let output, settings.chunks > 1 else { return nil }
        return ChunkFolder(output: output, key: try resumeKey(request), chunkFrames: settings.frames)
    }

    /// Everything that decides the pixels of a request, as a hash.
    private func resumeKey(_ request: GenerationRequest) throws -> String {
        struct Essence: Encodable {
            var generator: GeneratorIdentity
            var firstFrame: String
            var prompt: String
            var negativePrompt: String
            var seed: UInt64
            var arithmetic: String
        }
        let (image, compute) = (request.firstFrame, abilities.compute)
        return SHA256.hex(
            of: try CanonicalJSON.encoder().encode(
                Essence(
                    generator: identity,
                    firstFrame: "\(image.width)×\(image.height) \(SHA256.hex(of: image.pixels))",
                    prompt: request.prompt, negativePrompt: request.negativePrompt, seed: request.seed,
                    arithmetic: "\(compute.precision) \(compute.allowsWinograd) "
                        + (compute.device == .cpu ? "\(compute.tier)" : compute.device.name))))
    }
}

/// Batch sizes. Guidance runs the U-Net on up to three *copies* of each video. A *forward* is one pass of the U-Net over a batch
/// of copies, and *lanes* are forwards that run in parallel on the CPU.
extension ConsistI2VGenerator {
    /// The most copies in one forward, however much memory is free. Larger batches are no faster.
    private static let automaticLimit = 16
    /// The memory that one copy needs, in multiples of `mapBytes`. Up to 32 were measured on the small model. A little more than
    /// twice that leaves room for models whose lower levels are wider.
    private static let mapsPerCopy = 70
    /// Attention along time has a sequence for each pixel of each copy. A CUDA launch supports at most this many.
    private static let mostSequences = 65_535
    /// Feature maps of up to this many bytes are too small to divide among threads, so each thread takes a video instead.
    private static let smallMap = 1 << 20

    /// How `videos` videos go through the U-Net: as many copies at once as `batch` says or memory allows, and small ones
    /// on a thread each.
    func forwardSharing(videos: Int) -> ForwardSharing {
        let lanes = lanes(videos: videos)
        let limit = copyLimit(lanes: lanes)
        guard Compute.current.device.runner != nil else { return ForwardSharing(copies: limit, lanes: lanes) }
        // A GPU keeps the U-Net ready for one shape, so all forwards of a step must have the same size.
        let perVideo = settings.guidance.mode.copies
        guard limit >= perVideo else { return ForwardSharing(copies: 1) }
        let together = (1...limit / perVideo).last { videos % $0 == 0 } ?? 1
        return ForwardSharing(copies: together * perVideo)
    }

    private func lanes(videos: Int) -> Int {
        let compute = Compute.current
        guard compute.device.runner == nil, mapBytes <= Self.smallMap else { return 1 }
        return max(min(compute.threads, videos), 1)
    }

    /// The most copies that one forward may hold.
    private func copyLimit(lanes: Int) -> Int {
        let device = Compute.current.device
        // The widest tensor, that of the gated feed-forward layers, has eight times the elements of a feature map.
        let indexable = Graph.mostElements / (8 * mapBytes / MemoryLayout<Float>.size)
        let most = device.runner == nil ? Int.max : max(min(Self.mostSequences / latentPixels, indexable), 1)
        switch batch {
        case .copies(let count): return min(count, most)
        case .automatic:
            // Half of what is free: the weights may not be loaded yet, and others need memory too.
            let free = model.initialFreeMemory(on: device) ?? ProcessMemory.available
            let fitting = free / 2 / (Self.mapsPerCopy * mapBytes * lanes)
            return min(max(fitting, 1), Self.automaticLimit, most)
        }
    }

    /// The bytes of one copy's feature map in the U-Net's first level.
    private var mapBytes: Int {
        settings.frames * latentPixels * model.configuration.unet.blockOutChannels[0]
            * MemoryLayout<Float>.size
    }

    private var latentPixels: Int {
        let reduction = model.configuration.autoencoder.reduction
        return (settings.height / reduction) * (settings.width / reduction)
    }
}

/// The networks of one ConsistI2V model.
package typealias ConsistI2VModel = DiffusionModel<ConsistI2VUNet>

extension ConsistI2VModel {
    /// The settings that a user's checkpoint was trained with. They go before a test set's, and the user's options before both.
    fileprivate var trainedOptions: GeneratorOptionValues {
        guard let training else { return [:] }
        return GeneratorOptionValues([
            "noise": training.noise.map { .text($0.rawValue) }, "alpha": training.alpha.map { .number($0) },
            "frames": .integer(configuration.unet.frames),
        ]).merging(training.sizeOptions) { $1 }
    }

    /// A demo model that was trained without a component keeps the demo's settings, so that the two can be compared.
    fileprivate var isDemoSizeWithAnyConditioning: Bool {
        guard var demo = try? Self.demoConfiguration() else { return false }
        demo.unet.augmentTemporalAttention = configuration.unet.augmentTemporalAttention
        demo.unet.firstFrameConditionMode = configuration.unet.firstFrameConditionMode
        return configuration == demo
    }
}

extension ConsistI2VUNet: DiffusionUNet {
    package static let modelTitle = "ConsistI2V"

    /// The published model.
    package static let fullConfiguration = DiffusionConfiguration(unet: ConsistI2VConfig())

    package static let demoFolder = "demo"
}
