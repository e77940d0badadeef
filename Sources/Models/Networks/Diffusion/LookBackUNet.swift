import Checkpoints
import Tensor

/// Configuration of the look-back U-Net: the keys of Stable Diffusion's `unet/config.json` and two of its own; defaults
/// are Stable Diffusion 1.5's and the paper's.
package struct LookBackConfig: Codable, Hashable, Sendable, ExtendedUNetConfig, CheckedConfig {
    package var unet = UNetConfig(LookBackUNet.name)
    /// Number of frames that the look-back convolution sees, including the current one.
    @ConfigKey("look_back_depth") package var lookBackDepth = 5
    /// Height and width of the look-back convolution's kernel.
    @ConfigKey("look_back_kernel") package var lookBackKernel = 5

    package init() {
        (unet.crossAttentionDim, unet.attentionHeadDim) = (768, [8, 8, 8, 8])
        unet.useLinearProjection = false
    }

    package func validate() throws {
        try unet.validate()
        try unet.requireWidths("multiples of the groups and of the head counts")
        try unet.requirePositive(unet.$layersPerBlock)
        try requirePositive($lookBackDepth)
        try require($lookBackKernel, "an odd number") { $0 >= 1 && $0 % 2 == 1 }
    }
}

/// The denoiser of implicit semi-autoregressive video diffusion: Stable Diffusion 1.5's U-Net on every frame, with a
/// look-back module after each residual block and each transformer.
///
/// Frame 0 is processed with the others at the same timestep. The sampler decides what it contains. Weights of the
/// image model have the names of Stable Diffusion; look-back modules are `resnet_look_backs.N` and
/// `attention_look_backs.N` beside the layers they follow. If all adapters are zero, every frame is predicted as by the
/// image model.
/// Shapes: sample `[B, F, h, w, 4]`, result `[P, F, h, w, 4]` for P prompts, B dividing P.
/// Source: "Implicit Semi-Auto-Regressive Image-to-Video Diffusion", section 2. No weights were published.
package struct LookBackUNet: Network {
    package static let name = "lookback_unet"

    package let config: LookBackConfig
    private let trunk: UNetTrunk

    package init(_ config: LookBackConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        let lookBack = (config.lookBackDepth, config.lookBackKernel)
        // Inversion runs on a single frame before every video.
        trunk = try UNetTrunk(scope, UNetLayerFactory(config.unet, lookBack: lookBack), sessions: 2)
    }

    /// Projects prompts `[P, T, D]` to the keys and values of all text attention layers.
    package func prepare(text: Tensor) -> TextContext { trunk.prepare(text: text) }

    /// Predicts the noise of all frames.
    ///
    /// - Parameter holdsFirstFrame: whether look-back modules leave frame 0 unchanged, so that it is predicted as by
    ///   the image model.
    package func callAsFunction(
        sample: Tensor, text: TextContext, timestep: Int, holdsFirstFrame: Bool = false,
        trace: Trace? = nil
    ) throws -> Tensor {
        let shape = sample.shape
        try trunk.check(sample, "B, F, h, w", text)
        let pass = UNetPass(
            frames: shape[1], text: text,
            activatedEmbedding: trunk.timeEmbedding([timestep]).activated(.silu),
            holdsFirstFrame: holdsFirstFrame, trace: trace)
        return try trunk([sample], pass) {
            $0[0].reshaped([-1] + shape[2...])
        } result: {
            $0.reshaped([-1, shape[1]] + $0.shape[1...])
        }
    }
}

/// What makes a video model of an image model: after a layer, every frame takes in the frames before it.
///
/// `u_i = conv(u_{i-d+1}, …, u_{i-1}, h_i)` for i = 0…F-1 in turn, so that one module carries information from the
/// first frame to the last; `y = h + adapter(channels(u))` with a 1-D convolution over channels and a depth-wise
/// 3×3×3 convolution. Frames before the first are frame 0. With an adapter of zeros, y is h.
/// Information runs forward without limit; backward it runs as far as the adapter's kernel, one frame a module.
/// Cost and memory are linear in F. Shapes: h `[B·F, H, W, C]` to the same.
/// Source: "Implicit Semi-Auto-Regressive Image-to-Video Diffusion", section 2.2 and algorithm 1.
/// Differs: the paper leaves open what stands before the first frame, the kernel of the 1-D convolution (one here),
/// and the residual connection around the module.
package struct LookBackModule: Sendable {
    private let lookBack: Convolution2D
    private let channelMixing: Linear
    private let adapter: DepthwiseConvolution3D
    private let depth: Int

    package init(_ scope: WeightScope, channels: Int, depth: Int, kernel: Int) throws {
        func part(_ name: String, _ shape: [Int], _ kernel: [Int]) throws -> (weight: Tensor, bias: Tensor) {
            let weight = try scope(name).tensor("weight", shape).reshaped(kernel)
            return (weight, try scope(name).tensor("bias", [channels]))
        }
        // Checkpoints hold the kernel `[C, d·C, k, k]`. Where a source has no shapes it is asked for as the matrix of
        // the same numbers: synthetic matrices keep the spread of what they are multiplied with, synthetic kernels
        // double its square, and a recurrence would do that once a frame.
        let shape = [channels, depth * channels, kernel, kernel]
        let isKernel = scope("look_back").shape(of: "weight")?.count == shape.count
        let recurrence = try part(
            "look_back", isKernel ? shape : [channels, shape[1...].reduce(1, *)], shape)
        lookBack = Convolution2D(weight: recurrence.weight, bias: recurrence.bias, padding: .all(kernel / 2))
        let mixing = try part("channels", [channels, channels, 1], [channels, channels])
        channelMixing = Linear(weight: mixing.weight, bias: mixing.bias)
        let volume = [channels, 1, 3, 3, 3]
        let depthwise = try part("adapter", volume, volume)
        adapter = DepthwiseConvolution3D(weight: depthwise.weight, bias: depthwise.bias)
        self.depth = depth
    }

    /// - Parameter holdsFirstFrame: whether frame 0 leaves the module as it came.
    package func callAsFunction(_ h: Tensor, frames: Int, holdsFirstFrame: Bool = false) -> Tensor {
        let (shape, videos) = (h.shape, h.shape[0] / frames)
        let mixed = channelMixing(updated(h, frames: frames))
        let folded = [videos, frames] + shape[1...]
        let result = adapter(mixed.reshaped(folded), residual: h.reshaped(folded)).reshaped(shape)
        guard holdsFirstFrame else { return result }
        let parts = stride(from: 0, to: shape[0], by: frames).flatMap {
            [h[$0..<$0 + 1], result[$0 + 1..<$0 + frames]]
        }
        return .stacked(parts)
    }

    /// The frames after the recurrence, `[B·F, H, W, C]`.
    package func updated(_ h: Tensor, frames: Int) -> Tensor {
        let (shape, videos) = (h.shape, h.shape[0] / frames)
        let byFrame = h.reshaped([videos, frames] + shape[1...]).transposed([1, 0, 2, 3, 4])
            .reshaped([frames * videos] + shape[1...])
        var done: [Tensor] = []
        for index in 0..<frames {
            let own = byFrame[index * videos..<(index + 1) * videos]
            let earlier = (index - depth + 1..<index).map { index == 0 ? own : done[max($0, 0)] }
            done.append(lookBack(.joined(earlier + [own])))
        }
        return Tensor.stacked(done).reshaped([frames, videos] + shape[1...]).transposed([1, 0, 2, 3, 4])
            .reshaped(shape)
    }
}

extension NetworkDescriptor {
    static let lookBackUNet = NetworkDescriptor(
        LookBackUNet.self, title: "Look-back U-Net", parameters: 5_221_511_364,
        inputs: [
            NetworkInput("sample", "B×4×F×h×w, floating-point"),
            NetworkInput("text", "B×L×768, floating-point"), NetworkInput("timestep", "1, integer"),
        ],
        outputs: ["out"], published: LookBackConfig()
    ) { config, weights, inputs, trace in
        let sample = try inputs.requiredReal("sample", "B×C×F×h×w")
        let text = try inputs.requiredPrompts(width: config.crossAttentionDim)
        let timestep = try inputs.requiredInteger("timestep")
        let network = try LookBackUNet.load(config, from: weights)
        let output = try network(
            sample: sample.transposed([0, 2, 3, 4, 1]), text: network.prepare(text: text),
            timestep: timestep, trace: trace)
        return ["out": output.transposed([0, 4, 1, 2, 3])]
    }
}
