import Checkpoints
import Media
import Networks
import Tensor

/// All settings that decide a look-back video, apart from weights and request. Defaults are the paper's, where it gives
/// any.
package struct LookBackSettings: GeneratorSettings, FittingSettings, ConfigPart {
    @ConfigKey("width") package var width = 256
    @ConfigKey("height") package var height = 256
    /// Number of frames. The first is the input image, encoded and decoded by the VAE.
    @ConfigKey("frames") package var frames = 16
    @ConfigKey("steps") package var steps = 50
    /// Text guidance scale; 1 disables it. Only used with a prompt.
    @ConfigKey("text_guidance") package var textGuidance = 7.5
    /// The content of frame 0 during denoising.
    @ConfigKey("initialization") package var initialization = LookBackInitialization.hybrid
    @ConfigKey("frames_per_second") package var framesPerSecond = 8.0
    @ConfigKey("image_fit") package var imageFit: ImageFit? = nil

    package init() {}

    package static var demo: LookBackSettings {
        var settings = LookBackSettings()
        (settings.width, settings.height, settings.steps) = (64, 64, 10)
        return settings
    }

    /// Number of steps reported as progress. Inversion takes as many steps as sampling.
    package var progressSteps: Int { initialization == .inversion ? 2 * steps : steps }

    package static var options: [SettingOption<Self>] {
        [
            .integer("steps", \.steps, "DDIM steps."),
            .number("text-guidance", \.textGuidance, "Text guidance scale; 1 disables it."),
            .choice(
                "initialization", \.initialization,
                "First frame during sampling: hybrid (the clean image), add_noise or inversion."
            ),
        ] + formatOptions + [imageFitOption]
    }

    package var warnings: [String] {
        frames > 48 ? ["frames \(frames): the paper trains on 32 frames and shows up to 48."] : []
    }

    /// Checks every setting.
    /// - Parameter reduction: pixels per latent cell along each side.
    /// - Throws: `GeneratorError.setting` naming the first setting that is out of range.
    package func validate(reduction: Int = 8, schedule: DDIMSchedule) throws {
        try format.validate(reduction: reduction)
        _ = try schedule.timesteps(steps)
        try require(textGuidance, in: 0...100, "text guidance", "1 disables it.")
    }
}

/// The content of frame 0 while the other frames are denoised.
package enum LookBackInitialization: String, Sendable, Codable, Hashable, CaseIterable {
    /// The clean latent of the image at every step, as the method proposes.
    case hybrid
    /// The latent of the image with the noise level of the other frames. The noise is the same at every step.
    case addNoise = "add_noise"
    /// The DDIM inversion of the latent, denoised with the other frames. Look-back modules do not change it.
    case inversion
}

/// Implicit semi-autoregressive image-to-video diffusion: each layer passes features of the first frame from frame to
/// frame.
///
/// First frame → VAE posterior sample → frame 0, followed by noise for the other frames → DDIM, with text guidance if
/// there is a prompt → VAE. Random numbers equal those of PyTorch's CPU generator with the request's seed.
/// Source: "Implicit Semi-Auto-Regressive Image-to-Video Diffusion" (anonymous).
package struct LookBackGenerator: BundledGenerator {
    package static let descriptor = GeneratorDescriptor(
        id: "lookback", title: "Look-back",
        summary: "latent diffusion with convolutions that look back at earlier frames",
        source: "Implicit Semi-Auto-Regressive Image-to-Video Diffusion (anonymous)",
        networks: [LookBackUNet.name, "sd_vae_encoder", "sd_vae_decoder", "sd_text_encoder"],
        needsPrompt: false)
    /// Increased when outputs change.
    package static let version = 1

    package let model: LookBackModel
    package let settings: LookBackSettings

    package init(_ setup: GeneratorSetup) throws {
        try self.init(.open(setup.weights, size: setup.size ?? .full, locator: setup.locator), setup)
    }

    private init(_ model: LookBackModel, _ setup: GeneratorSetup) throws {
        try self.init(
            model: model,
            settings: setup.settings(
                over: model.isDemoSize ? .demo : LookBackSettings(), isDemoSize: model.isDemoSize))
    }

    package init(model: LookBackModel, settings: LookBackSettings) throws {
        try settings.validate(reduction: model.configuration.autoencoder.reduction, schedule: model.schedule)
        (self.model, self.settings) = (model, settings)
    }

    package var identity: GeneratorIdentity {
        GeneratorIdentity(
            id: Self.id, version: Self.version,
            settings: settings.texts.merging(model.summary) { own, _ in own }, weights: model.weights)
    }

    /// The method's name, with the initialisation if it is not the proposed one.
    package var title: String {
        switch settings.initialization {
        case .hybrid: Self.descriptor.title
        case .addNoise: "\(Self.descriptor.title) (add noise)"
        case .inversion: "\(Self.descriptor.title) (inversion)"
        }
    }

    package var progressSteps: Int { settings.progressSteps }

    package var abilities: GeneratorAbilities {
        var abilities = ownAbilities
        abilities.describe(model)
        abilities.describe(Guidance(text: settings.textGuidance))
        abilities.withOptions = { try LookBackGenerator(model, $0) }
        return abilities
    }

    package func rest() { model.release() }

    package var cost: GenerationCost {
        let reduction = model.configuration.autoencoder.reduction
        let forward = UNetCost(
            model.configuration.unet, height: settings.height / reduction,
            width: settings.width / reduction, frames: settings.frames,
            tokens: model.configuration.textEncoder.maxPositionEmbeddings)
        let copies = settings.textGuidance > 1 ? 2 : 1
        // Inversion predicts single frames.
        let inversion =
            settings.initialization == .inversion
            ? (settings.steps + settings.frames - 1) / settings.frames : 0
        var cost = GenerationCost(
            of: settings.format, by: model.configuration.autoencoder, steps: settings.steps,
            forwards: settings.steps * copies + inversion, flopsPerForward: forward.total,
            necessary: forward.necessary)
        cost.smallUtilization = forward.isSmall ? 0.39 : nil
        return cost
    }

    package func generate(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
        -> GeneratedVideo
    {
        try abilities.generating { try video(request, progress: progress) }
    }

    private func video(_ request: GenerationRequest, progress: (Int, Int) throws -> Void) throws
        -> GeneratedVideo
    {
        var (clock, random) = (StageClock(), TorchNormalSource(seed: request.seed))
        _ = try model.autoencoder()
        clock.finish("load")
        let image = settings.firstFrame(request.firstFrame)
        let firstLatent = try model.latents(of: image, random: &random)
        clock.finish("encode")
        let isGuided = !request.prompt.isEmpty && settings.textGuidance > 1
        let embeddings = try model.embed([request.prompt] + (isGuided ? [request.negativePrompt] : []))
        clock.finish("text")
        let unet = try model.unet()
        clock.finish("load")
        let latents = try LookBackSampler(settings, schedule: model.schedule)(
            firstLatent: firstLatent, prompt: embeddings[0], negativePrompt: isGuided ? embeddings[1] : nil,
            predictor: unet, random: &random, progress: progress)
        clock.finish("denoise")
        let frames = try model.autoencoder().frames(of: latents)
        clock.finish("decode")
        return GeneratedVideo(
            frames: frames, framesPerSecond: settings.framesPerSecond, seconds: clock.seconds,
            flopsPerForward: cost.flopsPerForward)
    }
}

package typealias LookBackModel = DiffusionModel<LookBackUNet>

extension LookBackUNet: DiffusionUNet {
    package static let modelTitle = "look-back"

    /// Stable Diffusion 1.5 with look-back modules. It uses the text tower of CLIP ViT-L/14 and the image model's noise
    /// schedule.
    package static let fullConfiguration: DiffusionConfiguration<LookBackConfig> = {
        var configuration = DiffusionConfiguration(unet: LookBackConfig())
        configuration.textEncoder.hiddenSize = 768
        configuration.textEncoder.intermediateSize = 3072
        configuration.textEncoder.numHiddenLayers = 12
        configuration.textEncoder.numAttentionHeads = 12
        configuration.textEncoder.hiddenAct = "quick_gelu"
        configuration.scheduler.betaSchedule = "scaled_linear"
        configuration.scheduler.setAlphaToOne = false
        return configuration
    }()

    package static let demoFolder = "lookback"

    /// The VAE and the text encoder are shared with the other demo-size model.
    package static func demoFolder(of component: DiffusionComponent) -> String {
        component == .unet ? "\(demoFolder)/unet" : ConsistI2VUNet.demoFolder(of: component)
    }
}
