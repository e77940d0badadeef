import Checkpoints
import Tensor

/// Configuration of Stable Diffusion's U-Net, in the keys of its `unet/config.json`; defaults are 2.1-base's.
package struct StableDiffusionUNetConfig: Codable, Hashable, Sendable, ExtendedUNetConfig, CheckedConfig {
    package var unet = UNetConfig(StableDiffusionUNet.name)
    /// Latent height and width that the model was trained for.
    @ConfigKey("sample_size") package var sampleSize = 64

    package init() {}

    package func validate() throws {
        try require($sampleSize, "1 to 4096") { (1...4096).contains($0) }
        try unet.validate()
        try require(unet.$useLinearProjection, "true") { $0 }
        try unet.requireWidths("multiples of the groups and of the head counts")
    }
}

/// Stable Diffusion's denoiser of images, built from the blocks of the video U-Net without their temporal parts.
///
/// Whatever guidance copies share before the first text attention is computed once.
/// Shapes: sample `[B, h, w, 4]`, result `[P, h, w, 4]` for P prompts, B dividing P.
/// Source: arXiv 2112.10752; UNet2DConditionModel (diffusers), Stable Diffusion 2.1-base configuration.
package struct StableDiffusionUNet: Network {
    package static let name = "sd_unet"

    package let config: StableDiffusionUNetConfig
    private let trunk: UNetTrunk

    package init(_ config: StableDiffusionUNetConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        trunk = try UNetTrunk(scope, UNetLayerFactory(config.unet))
    }

    package func prepare(text: Tensor) -> TextContext { trunk.prepare(text: text) }

    package func callAsFunction(
        sample: Tensor, text: TextContext, timestep: Int, trace: Trace? = nil
    ) throws -> Tensor {
        try trunk.check(sample, "B, h, w", text)
        let embedding = trunk.timeEmbedding([timestep]).activated(.silu)
        let pass = UNetPass(frames: 1, text: text, activatedEmbedding: embedding, trace: trace)
        return try trunk([sample], pass) {
            $0[0]
        } result: {
            $0
        }
    }
}

extension NetworkDescriptor {
    static let stableDiffusionUNet = NetworkDescriptor(
        StableDiffusionUNet.self, title: "Stable Diffusion 2.1-base U-Net", parameters: 865_910_724,
        inputs: [
            NetworkInput("sample", "B×4×h×w, floating-point"),
            NetworkInput("text", "B×L×1024, floating-point"), NetworkInput("timestep", "1, integer"),
        ],
        outputs: ["out"], published: StableDiffusionUNetConfig()
    ) { config, weights, inputs, trace in
        let sample = try inputs.requiredReal("sample", "B×C×h×w")
        let text = try inputs.requiredPrompts(width: config.crossAttentionDim)
        let timestep = try inputs.requiredInteger("timestep")
        let network = try StableDiffusionUNet.load(config, from: weights)
        let output = try network(
            sample: sample.transposed([0, 2, 3, 1]), text: network.prepare(text: text), timestep: timestep,
            trace: trace)
        return ["out": output.transposed([0, 3, 1, 2])]
    }
}
