import Checkpoints
import Tensor

/// Configuration of the ConsistI2V U-Net, in the keys of its `unet/config.json`; defaults are the published model's.
package struct ConsistI2VConfig: Codable, Hashable, Sendable, ExtendedUNetConfig, CheckedConfig {
    package var unet = UNetConfig(ConsistI2VUNet.name)
    @ConfigKey("use_temporal") package var useTemporal = true
    @ConfigKey("n_temp_heads") package var temporalHeads = 8
    @ConfigKey("temp_pos_embedding") package var temporalPositionEmbedding = "rotary"
    @ConfigKey("use_frame_stride_condition") package var useFrameStrideCondition = true
    @ConfigKey("n_frames") package var frames = 16
    /// `concat`: every frame's spatial attention also sees frame 1; `input_only`: it does not.
    @ConfigKey("first_frame_condition_mode") package var firstFrameConditionMode = "concat"
    /// Whether temporal attention also sees frame 1's 3×3 neighbourhood.
    @ConfigKey("augment_temporal_attention") package var augmentTemporalAttention = true

    package init() {}

    /// The kinds of first-frame conditioning that the model has.
    package var conditioning: FirstFrameConditioning {
        FirstFrameConditioning(
            spatial: !["input_only", "none"].contains(firstFrameConditionMode),
            temporal: augmentTemporalAttention)
    }

    /// The keys whose values differ from those that the authors' script sets, whatever the file says. It sets three more,
    /// for which `validate` accepts no other value.
    package var differencesFromAuthorsScript: [String] {
        let script = ConsistI2VConfig()
        func difference<Value>(_ own: ConfigKey<Value>, _ expected: Value) -> String? {
            own.wrappedValue == expected ? nil : "\(own.name) is \(own.wrappedValue) instead of \(expected)"
        }
        return [
            difference($temporalHeads, script.temporalHeads), difference($frames, script.frames),
            difference($firstFrameConditionMode, script.firstFrameConditionMode),
            difference($augmentTemporalAttention, script.augmentTemporalAttention),
        ].compactMap(\.self)
    }

    package func validate() throws {
        try validateSizes()
        try require(unet.$useLinearProjection, "true") { $0 }
        try require($useTemporal, "true") { $0 }
        try require($temporalPositionEmbedding, "rotary") { $0 == "rotary" }
        try require($useFrameStrideCondition, "true") { $0 }
        try require($firstFrameConditionMode, "concat or input_only") {
            ["concat", "input_only"].contains($0)
        }
    }

    package func validateSizes() throws {
        try unet.validate()
        try requirePositive($temporalHeads)
        try unet.requireWidths("multiples of 32, of the groups and of the head counts") {
            $0 % temporalHeads == 0 && $0 % 32 == 0
        }
    }
}

/// The denoiser of ConsistI2V: Stable Diffusion 2.1's U-Net with temporal layers and first-frame conditioning.
///
/// The clean first frame is processed with the noisy frames at the same timestep, and its prediction is discarded.
/// Everything that does not change between steps or pixels is computed once: text keys and values (`prepare`),
/// first-frame keys and values, and whatever guidance copies share before the first text attention.
/// Shapes: sample `[B, F-1, h, w, 4]`, first frame `[B, 1, h, w, 4]`, result `[P, F-1, h, w, 4]` for P prompts, B
/// dividing P.
/// Source: arXiv 2402.04324 section 4; released implementation.
/// Differs: the modes `none` and `conv2d` are not supported, because no weights were published for them.
package struct ConsistI2VUNet: Network {
    package static let name = "consisti2v_unet"

    package let config: ConsistI2VConfig
    private let trunk: UNetTrunk
    private let strideEmbedding: TimestepEmbedding

    package init(_ config: ConsistI2VConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        trunk = try UNetTrunk(scope, UNetLayerFactory(config.unet, temporalHeads: config.temporalHeads))
        strideEmbedding = try TimestepEmbedding(
            scope("frame_stride_embedding"), width: config.blockOutChannels[0],
            output: config.unet.embeddingWidth)
    }

    /// Projects prompts `[P, T, D]` to the keys and values of all text attention layers.
    package func prepare(text: Tensor) -> TextContext { trunk.prepare(text: text) }

    /// The first-frame conditioning of the configuration.
    package var configuredConditioning: FirstFrameConditioning { config.conditioning }

    /// Predicts the noise of frames 2…F.
    package func callAsFunction(
        sample: Tensor, firstFrame: Tensor, text: TextContext, timestep: Int, frameStride: Int,
        conditioning: FirstFrameConditioning? = nil, trace: Trace? = nil
    ) throws -> Tensor {
        let (shape, channels) = (sample.shape, config.inChannels)
        guard shape.count == 5, shape[4] == channels, shape.allSatisfy({ $0 > 0 }),
            firstFrame.shape == [shape[0], 1] + shape[2...], text.batch % shape[0] == 0
        else {
            throw NetworkError.input(
                network: Self.name,
                expected: "sample [B, F-1, h, w, \(channels)], first frame [B, 1, h, w, \(channels)] and a "
                    + "multiple of B prompts",
                found: "\(shape), \(firstFrame.shape) and \(text.batch) prompts")
        }
        let frames = shape[1] + 1
        let ofStride = strideEmbedding([frameStride])
        let embedding = trunk.timeEmbedding([timestep]) + ofStride
        let pass = UNetPass(
            frames: frames, conditioning: conditioning ?? configuredConditioning, text: text,
            activatedEmbedding: embedding.activated(.silu), trace: trace)
        return try trunk([sample, firstFrame], pass, addedEmbedding: ofStride) { inputs in
            // Each video's first frame stands in front of its noisy ones.
            .stacked((0..<inputs[0].shape[0]).flatMap { [inputs[1].entry($0), inputs[0].entry($0)] })
        } result: { output in
            let noisy = stride(from: 0, to: output.shape[0], by: frames).map { output[$0 + 1..<$0 + frames] }
            return Tensor.stacked(noisy).reshaped([-1, frames - 1] + output.shape[1...])
        }
    }

    /// `conv_out(silu(conv_norm_out(x)))`, for parity tests of single modules.
    package func tail(_ x: Tensor) -> Tensor { trunk.exit(x) }
}

extension NetworkDescriptor {
    static let consistI2VUNet = NetworkDescriptor(
        ConsistI2VUNet.self, title: "ConsistI2V U-Net", parameters: 1_249_975_241,
        inputs: [
            NetworkInput("sample", "B×4×(F-1)×h×w, floating-point"),
            NetworkInput("first_frame", "B×4×1×h×w, floating-point"),
            NetworkInput("text", "B×L×1024, floating-point"),
            NetworkInput("timestep", "1, integer"),
            NetworkInput("frame_stride", "1, integer"),
        ],
        outputs: ["out"], published: ConsistI2VConfig()
    ) { config, weights, inputs, trace in
        let sample = try inputs.requiredReal("sample", "B×C×F×h×w")
        let firstFrame = try inputs.requiredReal("first_frame", "B×C×1×h×w")
        let text = try inputs.requiredPrompts(width: config.crossAttentionDim)
        let timestep = try inputs.requiredInteger("timestep")
        let frameStride = try inputs.requiredInteger("frame_stride")
        let network = try ConsistI2VUNet.load(config, from: weights)
        let output = try network(
            sample: sample.transposed([0, 2, 3, 4, 1]), firstFrame: firstFrame.transposed([0, 2, 3, 4, 1]),
            text: network.prepare(text: text), timestep: timestep, frameStride: frameStride, trace: trace)
        return ["out": output.transposed([0, 4, 1, 2, 3])]
    }
}
