import Checkpoints
import Media
import Networks
import Tensor

/// All settings that decide a generated first frame, apart from weights, prompt and seed. Defaults are those of Stable
/// Diffusion's pipeline.
package struct TextToImageSettings: Sendable, Hashable {
    package var steps = 50
    package var guidance = 7.5
    /// Width in pixels; nil for the size that the model was trained for.
    package var width: Int?
    /// Height in pixels; nil for the size that the model was trained for.
    package var height: Int?

    package init() {}
}

/// Stable Diffusion: generates a first frame from text.
///
/// Noise `[1, C, h, w]` from PyTorch's CPU generator with the seed → the sampler that the model's
/// `scheduler_config.json` names (DDIM or PNDM) with text guidance → VAE → bytes, rounded half to even.
/// Source: arXiv 2112.10752; StableDiffusionPipeline (diffusers). ConsistI2V takes its first frames from 2.1-base
/// (arXiv 2402.04324, appendix F).
package struct TextToImageGenerator: Sendable {
    package typealias Model = DiffusionModel<StableDiffusionUNet>

    package let model: Model
    package let settings: TextToImageSettings

    /// - Throws: `GeneratorError.setting` for the first setting that is out of range, or if the model's networks do not
    ///   fit together.
    package init(model: Model, settings: TextToImageSettings = TextToImageSettings()) throws {
        (self.model, self.settings) = (model, settings)
        try Self.requireFit(model.configuration)
        _ = try model.schedule.timesteps(settings.steps)
        let advice = "Stable Diffusion 2.1-base was trained on 512×512 and is used with guidance 7.5."
        let unit = model.configuration.autoencoder.reduction
        for (name, value) in [("first frame width", width), ("first frame height", height)] {
            try require(
                value >= unit && value <= 4096 && value % unit == 0, name,
                "a multiple of \(unit) up to 4096", value, advice)
        }
        try require(settings.guidance, in: 0...100, "first frame guidance", advice)
    }

    /// Number of denoiser predictions per image.
    package var steps: Int {
        settings.steps + (model.configuration.scheduler.isMultistep && settings.steps > 1 ? 1 : 0)
    }

    /// Floating-point operations of one image: all denoiser predictions and the decoder, without the text encoder.
    var operations: Double {
        let parts = model.configuration
        let reduction = parts.autoencoder.reduction
        let forward = UNetCost(
            parts.unet, height: height / reduction, width: width / reduction,
            tokens: parts.textEncoder.maxPositionEmbeddings)
        let forwards = steps * Guidance(text: settings.guidance).mode.copies
        let decoding = AutoencoderCost(parts.autoencoder, height: height, width: width).decode
        return Double(forwards) * forward.necessary + decoding
    }

    private static func requireFit(_ parts: Model.Configuration) throws {
        let pairs = [
            ("latent channels", parts.unet.inChannels, parts.autoencoder.latentChannels, "VAE"),
            ("text width", parts.unet.crossAttentionDim, parts.textEncoder.hiddenSize, "text encoder"),
        ]
        for (name, expected, found, part) in pairs where expected != found {
            throw GeneratorError.setting(
                "first frame model's \(name)", expected: "\(expected), as its U-Net has",
                found: "\(found) in the \(part)", advice: "Take all parts from one published folder.")
        }
    }

    package var width: Int { settings.width ?? trainedSize }
    package var height: Int { settings.height ?? trainedSize }

    private var trainedSize: Int {
        model.configuration.unet.sampleSize * model.configuration.autoencoder.reduction
    }

    /// Everything that decides the pixels, apart from the request.
    package var identity: GeneratorIdentity {
        GeneratorIdentity(
            id: "stable_diffusion", version: 1,
            settings: model.summary.merging([
                "steps": "\(settings.steps)", "guidance": "\(settings.guidance)", "width": "\(width)",
                "height": "\(height)",
            ]) { own, _ in own }, weights: model.weights)
    }

    /// Generates an image.
    ///
    /// - Parameter progress: called after every step with the number of finished steps and their total. It may throw to
    ///   stop.
    package func callAsFunction(
        prompt: String, negativePrompt: String = "", seed: UInt64,
        progress: (Int, Int) throws -> Void = { _, _ in }
    ) throws -> RGBImage {
        var random = TorchNormalSource(seed: seed)
        return try image(
            of: latents(of: prompt, negativePrompt: negativePrompt, random: &random, progress: progress))
    }

    /// Latents of an image, `[1, h, w, C]`, still multiplied by the scaling factor. One draw `[1, C, h, w]`.
    package func latents(
        of prompt: String, negativePrompt: String, random: inout some NormalSource,
        progress: (Int, Int) throws -> Void = { _, _ in }
    ) throws -> Tensor {
        let guidance = Guidance(text: settings.guidance)
        let text = Tensor.stacked(
            try model.embed(guidance.mode == .none ? [prompt] : [negativePrompt, prompt]))
        let unet = try model.unet()
        let context = unet.prepare(text: text)
        let unit = model.configuration.autoencoder.reduction
        var latents = try random.imageNormals([1, height / unit, width / unit, unet.config.inChannels])
        var sampler = try ImageSampler(model.schedule, model.configuration.scheduler, steps: settings.steps)
        for (index, timestep) in sampler.timesteps.enumerated() {
            let predictions = try unet(sample: latents, text: context, timestep: timestep)
            latents = try sampler.step(latents, prediction: guidance.combine(predictions), index: index)
                .checked(after: "step \(index + 1) of \(sampler.timesteps.count) of the first frame")
            try progress(index + 1, sampler.timesteps.count)
        }
        return latents
    }

    package func image(of latents: Tensor) throws -> RGBImage {
        let decoded = try model.autoencoder().decode(latents).checked(after: "decoding the first frame")
        let unit = StableDiffusionAutoencoder.unitRange(decoded)
        return RGBImage(rounding: unit.entry(0) * 255)
    }
}

extension StableDiffusionUNet: DiffusionUNet {
    package static let modelTitle = "Stable Diffusion"

    /// Stable Diffusion 2.1-base with its own noise schedule, which differs from ConsistI2V's.
    package static var fullConfiguration: DiffusionConfiguration<StableDiffusionUNetConfig> {
        DiffusionConfiguration(unet: StableDiffusionUNetConfig(), scheduler: .stableDiffusion)
    }

    package static let demoFolder = "text_to_image"

    /// The VAE and the text encoder are shared with the demo-size video model.
    package static func demoFolder(of component: DiffusionComponent) -> String {
        component == .unet ? "text_to_image/unet" : "\(ConsistI2VUNet.demoFolder)/\(component.rawValue)"
    }
}
