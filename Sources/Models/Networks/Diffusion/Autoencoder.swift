import Checkpoints
import Foundation
import Tensor

/// Configuration of the VAE, in the keys of its `config.json`; defaults are Stable Diffusion 2.1's.
package struct AutoencoderConfig: Codable, Hashable, Sendable, CheckedConfig {
    package var network: String { StableDiffusionAutoencoder.name }

    @ConfigKey("in_channels") package var inChannels = 3
    @ConfigKey("out_channels") package var outChannels = 3
    @ConfigKey("latent_channels") package var latentChannels = 4
    @ConfigKey("block_out_channels") package var blockOutChannels = [128, 256, 512, 512]
    @ConfigKey("layers_per_block") package var layersPerBlock = 2
    @ConfigKey("norm_num_groups") package var normNumGroups = 32
    @ConfigKey("scaling_factor") package var scalingFactor = 0.18215

    package init() {}

    /// Pixels per latent cell along each side.
    package var reduction: Int { 1 << (blockOutChannels.count - 1) }

    package func validate() throws {
        try requirePositive($inChannels, $outChannels, $latentChannels, $layersPerBlock, $normNumGroups)
        try require($blockOutChannels, "1 to 8 widths that are multiples of the groups") { widths in
            (1...8).contains(widths.count) && widths.allSatisfy { $0 > 0 && $0 % normNumGroups == 0 }
        }
    }
}

/// The VAE of Stable Diffusion: encodes images to latents and decodes latents to images.
///
/// Images are processed one at a time, or decoded in small batches on a GPU, so working memory does not grow with their number.
/// Source: AutoencoderKL (diffusers), Stable Diffusion 2.1 configuration.
package struct StableDiffusionAutoencoder: Network {
    package static let name = "sd_vae"

    package let config: AutoencoderConfig
    private let encoder: AutoencoderEncoder
    private let decoder: AutoencoderDecoder

    package init(_ config: AutoencoderConfig, weights: WeightScope) throws {
        self.config = config
        encoder = try AutoencoderEncoder(config, weights: weights)
        decoder = try AutoencoderDecoder(config, weights: weights)
    }

    /// Encodes images to the mean and log-variance of their latents: `[N, H, W, 3]` in [-1, 1] to `[N, H/8, W/8, 8]`.
    package func encodeMoments(_ images: Tensor) throws -> Tensor {
        .stacked(try (0..<images.shape[0]).map { try encoder(images[$0..<$0 + 1]) })
    }

    /// Draws latents: `mean + exp(clamp(logvar, -30, 20) / 2) · noise`.
    ///
    /// Shapes: moments `[N, h, w, 2L]`, noise and result `[N, h, w, L]`.
    package func sample(moments: Tensor, noise: Tensor) -> Tensor {
        let (mean, deviation) = Self.split(moments)
        return mean + deviation.combined(noise) { $0 * $1 }
    }

    /// Mean and standard deviation of moments `[N, h, w, 2L]`.
    package static func split(_ moments: Tensor) -> (mean: Tensor, deviation: Tensor) {
        let half = moments.width / 2
        let mean = moments.columns(0..<half)
        let logVariance = moments.columns(half..<2 * half)
        return (mean, logVariance.mapped { exp(0.5 * min(max($0, -30), 20)) })
    }

    /// Decodes latents that still include the scaling factor: `[N, h, w, 4]` to `[N, H, W, 3]`.
    package func decode(_ latents: Tensor) throws -> Tensor {
        let unscaled = latents.mapped { [factor = Float(config.scalingFactor)] in $0 / factor }
        if DeviceGraph.isActive { return try decoder(unscaled) }
        return .stacked(try (0..<latents.shape[0]).map { try decoder(unscaled[$0..<$0 + 1]) })
    }
}

/// Encodes images to the mean and log-variance of their latents.
///
/// Shapes: `[N, H, W, 3]` in [-1, 1] to moments `[N, H/8, W/8, 8]` (channels 0…3 mean, 4…7 log-variance).
/// Source: AutoencoderKL of Stable Diffusion 2.1.
package struct AutoencoderEncoder: Network {
    package static let name = "sd_vae_encoder"

    private let convIn: Convolution2D
    private let blocks: [(resnets: [ResidualBlock2D], downsampler: Downsampler?)]
    private let mid: AutoencoderMidBlock
    private let normOut: GroupNorm
    private let convOut, quantConv: Convolution2D
    private let graph = DeviceGraph(capacity: 1, followsPrecision: true)

    package init(_ config: AutoencoderConfig, weights root: WeightScope) throws {
        let (scope, widths, groups) = (root("encoder"), config.blockOutChannels, config.normNumGroups)
        let (deepest, moments) = (widths[widths.count - 1], 2 * config.latentChannels)
        convIn = try Convolution2D(scope("conv_in"), input: config.inChannels, output: widths[0])
        blocks = try widths.indices.map { block in
            let below = scope("down_blocks")(block)
            let resnets = try config.resnets(
                below, config.layersPerBlock, widths[max(block - 1, 0)], widths[block])
            guard block < widths.count - 1 else { return (resnets, nil) }
            let bottomRight = Padding2D(top: 0, left: 0, bottom: 1, right: 1)
            return (
                resnets,
                try Downsampler(below("downsamplers")(0), channels: widths[block], padding: bottomRight)
            )
        }
        mid = try AutoencoderMidBlock(scope("mid_block"), config)
        normOut = try GroupNorm(scope("conv_norm_out"), groups: groups, channels: deepest, epsilon: 1e-6)
        convOut = try Convolution2D(scope("conv_out"), input: deepest, output: moments)
        quantConv = try Convolution2D(root("quant_conv"), input: moments, output: moments, kernel: 1)
    }

    /// The decoder, which the same file holds.
    package static func isOptional(_ tensor: String) -> Bool {
        tensor.hasPrefix("decoder.") || tensor.hasPrefix("post_quant_conv.")
    }

    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Tensor {
        try graph(images) { images in
            var h = convIn(images)
            trace?.recordImages("encoder.conv_in", h)
            for (index, block) in blocks.enumerated() {
                for resnet in block.resnets { h = resnet(h) }
                if let downsampler = block.downsampler { h = downsampler(h) }
                trace?.recordImages("encoder.down_blocks.\(index)", h)
            }
            h = mid(h)
            trace?.recordImages("encoder.mid_block", h)
            return quantConv(tail(h))
        }
    }

    /// `conv_out(silu(conv_norm_out(x)))`.
    package func tail(_ x: Tensor) -> Tensor { convOut(normOut(x, activation: .silu)) }
}

/// Decodes latents, already divided by the scaling factor, to images.
///
/// Shapes: `[N, h, w, 4]` to `[N, 8h, 8w, 3]`, about [-1, 1], not clamped.
/// Source: AutoencoderKL of Stable Diffusion 2.1.
package struct AutoencoderDecoder: Network {
    package static let name = "sd_vae_decoder"

    private let postQuantConv, convIn: Convolution2D
    private let mid: AutoencoderMidBlock
    private let blocks: [(resnets: [ResidualBlock2D], upsampler: Upsampler?)]
    private let normOut: GroupNorm
    private let convOut: Convolution2D
    /// One graph for each size of a `DeviceBatch`'s calls.
    private let graph = DeviceGraph(capacity: 2, followsPrecision: true)
    /// The numbers that a device holds at once for each cell of a latent.
    private let valuesPerCell: Int

    /// The working memory on a device, in feature maps of the last block.
    private static let mapsPerImage = 10

    package init(_ config: AutoencoderConfig, weights root: WeightScope) throws {
        let (scope, latent) = (root("decoder"), config.latentChannels)
        let (widths, groups) = (Array(config.blockOutChannels.reversed()), config.normNumGroups)
        let last = widths[widths.count - 1]
        valuesPerCell = Self.mapsPerImage * last * config.reduction * config.reduction
        postQuantConv = try Convolution2D(root("post_quant_conv"), input: latent, output: latent, kernel: 1)
        convIn = try Convolution2D(scope("conv_in"), input: latent, output: widths[0])
        mid = try AutoencoderMidBlock(scope("mid_block"), config)
        blocks = try widths.indices.map { block in
            let below = scope("up_blocks")(block)
            let resnets = try config.resnets(
                below, config.layersPerBlock + 1, widths[max(block - 1, 0)], widths[block])
            guard block < widths.count - 1 else { return (resnets, nil) }
            return (resnets, try Upsampler(below("upsamplers")(0), channels: widths[block]))
        }
        normOut = try GroupNorm(scope("conv_norm_out"), groups: groups, channels: last, epsilon: 1e-6)
        convOut = try Convolution2D(scope("conv_out"), input: last, output: config.outChannels)
    }

    /// The encoder, which the same file holds.
    package static func isOptional(_ tensor: String) -> Bool {
        tensor.hasPrefix("encoder.") || tensor.hasPrefix("quant_conv.")
    }

    package func callAsFunction(_ latents: Tensor, trace: Trace? = nil) throws -> Tensor {
        let bytesPerValue = Compute.current.precision == .float16 ? 2 : 4
        let cells = latents.shape[1] * latents.shape[2]
        let batch = DeviceBatch(bytesPerEntry: cells * valuesPerCell * bytesPerValue)
        return try graph(latents, batch: batch) { latents in
            var h = mid(convIn(postQuantConv(latents)))
            trace?.recordImages("decoder.mid_block", h)
            for (index, block) in blocks.enumerated() {
                for resnet in block.resnets { h = resnet(h) }
                if let upsampler = block.upsampler { h = upsampler(h) }
                trace?.recordImages("decoder.up_blocks.\(index)", h)
            }
            return convOut(normOut(h, activation: .silu))
        }
    }
}

extension AutoencoderConfig {
    fileprivate func resnets(_ scope: WeightScope, _ count: Int, _ input: Int, _ output: Int) throws
        -> [ResidualBlock2D]
    {
        try (0..<count).map {
            try ResidualBlock2D(
                scope("resnets")($0), input: $0 == 0 ? input : output, output: output, groups: normNumGroups)
        }
    }
}

/// Residual block, attention, residual block at the VAE's smallest size. Shapes: `[N, H, W, C]` to the same.
private struct AutoencoderMidBlock: Sendable {
    let resnets: [ResidualBlock2D]
    let attention: AutoencoderAttention

    init(_ scope: WeightScope, _ config: AutoencoderConfig) throws {
        let channels = config.blockOutChannels.last!
        resnets = try config.resnets(scope, 2, channels, channels)
        attention = try AutoencoderAttention(
            scope("attentions")(0), channels: channels, groups: config.normNumGroups)
    }

    func callAsFunction(_ x: Tensor) -> Tensor { resnets[1](attention(resnets[0](x))) }
}

/// The VAE's single-head self-attention over pixels, with group norm before and the input added after.
///
/// Shapes: `[N, H, W, C]` to the same.
package struct AutoencoderAttention: Sendable {
    private let norm: GroupNorm
    private let queryKeyValue: Linear
    private let output: Linear
    private let channels: Int

    package init(_ scope: WeightScope, channels: Int, groups: Int) throws {
        self.channels = channels
        norm = try GroupNorm(scope("group_norm"), groups: groups, channels: channels, epsilon: 1e-6)
        let parts = try ["to_q", "to_k", "to_v"].map { try Self.projection(scope, $0, channels) }
        queryKeyValue = Linear(weight: .stacked(parts.map(\.weight)), bias: .stacked(parts.map(\.bias)))
        let last = try Self.projection(scope, "to_out.0", channels)
        output = Linear(weight: last.weight, bias: last.bias)
    }

    package func callAsFunction(_ x: Tensor) -> Tensor {
        let shape = [x.shape[0], x.shape[1] * x.shape[2], channels]
        let attended = selfAttention(queryKeyValue(norm(x).reshaped(shape)), heads: 1)
        return output(attended, residual: x.reshaped(shape)).reshaped(x.shape)
    }

    /// Files of older diffusers versions use other names, and sometimes 1×1 convolution shapes.
    private static func projection(
        _ scope: WeightScope, _ name: String, _ channels: Int
    ) throws -> (weight: Tensor, bias: Tensor) {
        let older = ["to_q": "query", "to_k": "key", "to_v": "value", "to_out.0": "proj_attn"][name]!
        let chosen = scope(older).has("weight") ? older : name
        let isConvolution = scope(chosen).shape(of: "weight")?.count == 4
        let shape = isConvolution ? [channels, channels, 1, 1] : [channels, channels]
        let weight = try scope(chosen).tensor("weight", shape)
        return (weight.reshaped([channels, channels]), try scope(chosen).tensor("bias", [channels]))
    }
}

/// Floating-point operations of the VAE for one image, computed from the configuration.
///
/// Counts all matrix products, with two operations per multiply-add.
package struct AutoencoderCost: Sendable {
    package private(set) var encode = 0.0
    package private(set) var decode = 0.0

    /// - Parameters:
    ///   - height: height of the image in pixels.
    ///   - width: width of the image in pixels.
    package init(_ config: AutoencoderConfig, height: Int, width: Int) {
        let (widths, last) = (config.blockOutChannels, config.blockOutChannels.count - 1)
        let pixels = widths.indices.map { Double((height >> $0) * (width >> $0)) }
        let (deepest, latent, moments) = (widths[last], pixels[last], 2 * config.latentChannels)
        func convolution(_ input: Int, _ output: Int, _ taps: Int, _ pixels: Double) -> Double {
            2 * pixels * Double(taps * input * output)
        }
        func residual(_ input: Int, _ output: Int, _ pixels: Double) -> Double {
            convolution(input, output, 9, pixels) + convolution(output, output, 9, pixels)
                + (input == output ? 0 : convolution(input, output, 1, pixels))
        }
        let attention =
            4 * convolution(deepest, deepest, 1, latent) + 4 * latent * latent * Double(deepest)
        let middle = 2 * residual(deepest, deepest, latent) + attention
        encode =
            middle + convolution(config.inChannels, widths[0], 9, pixels[0])
            + convolution(deepest, moments, 9, latent) + convolution(moments, moments, 1, latent)
        decode =
            middle + convolution(config.latentChannels, config.latentChannels, 1, latent)
            + convolution(config.latentChannels, deepest, 9, latent)
            + convolution(widths[0], config.outChannels, 9, pixels[0])
        for level in widths.indices {
            let (width, layers) = (widths[level], Double(config.layersPerBlock))
            let further = residual(width, width, pixels[level])
            encode += residual(widths[max(level - 1, 0)], width, pixels[level]) + (layers - 1) * further
            decode += residual(widths[min(level + 1, last)], width, pixels[level]) + layers * further
            if level < last { encode += convolution(width, width, 9, pixels[level + 1]) }
            if level > 0 { decode += convolution(width, width, 9, pixels[level - 1]) }
        }
    }
}

extension NetworkDescriptor {
    static let stableDiffusionEncoder = NetworkDescriptor(
        AutoencoderEncoder.self, title: "Stable Diffusion VAE, encoder", parameters: 34_163_664,
        inputs: [NetworkInput("image", "N×3×H×W in [-1, 1], floating-point")], outputs: ["moments"],
        published: AutoencoderConfig()
    ) { config, weights, inputs, trace in
        let image = try image(inputs, "image", channels: config.inChannels, multiple: config.reduction)
        let moments = try AutoencoderEncoder.load(config, from: weights)(image, trace: trace)
        let (mean, deviation) = StableDiffusionAutoencoder.split(moments)
        trace?.recordImages("mean", mean)
        trace?.recordImages("std", deviation)
        return ["moments": moments.transposed([0, 3, 1, 2])]
    }

    static let stableDiffusionDecoder = NetworkDescriptor(
        AutoencoderDecoder.self, title: "Stable Diffusion VAE, decoder", parameters: 49_490_199,
        inputs: [NetworkInput("z", "N×4×h×w without the scaling factor, floating-point")],
        outputs: ["decoded"], published: AutoencoderConfig()
    ) { config, weights, inputs, trace in
        let latents = try image(inputs, "z", channels: config.latentChannels)
        let decoded = try AutoencoderDecoder.load(config, from: weights)(latents, trace: trace)
        return ["decoded": decoded.transposed([0, 3, 1, 2])]
    }

    private static func image(
        _ inputs: NamedTensors, _ name: String, channels: Int, multiple: Int = 1
    ) throws -> Tensor {
        let image = try inputs.requiredReal(name, name == "z" ? "N×4×h×w" : "N×3×H×W")
        let shape = image.shape
        guard shape[1] == channels, shape[2] % multiple == 0, shape[3] % multiple == 0 else {
            throw inputs.refusal(
                "\(channels) channels"
                    + (multiple > 1 ? " and sides that are multiples of \(multiple)" : ""),
                found: shape.map(String.init).joined(separator: "×"))
        }
        return image.transposed([0, 2, 3, 1])
    }
}
