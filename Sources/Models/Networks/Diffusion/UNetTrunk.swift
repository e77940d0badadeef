import Checkpoints
import Foundation
import Tensor

/// The keys of Stable Diffusion's `unet/config.json`, which all U-Nets here have; defaults are 2.1-base's.
package struct UNetConfig: Codable, Hashable, Sendable, NetworkConfig {
    package let network: String

    @ConfigKey("in_channels") package var inChannels = 4
    @ConfigKey("out_channels") package var outChannels = 4
    @ConfigKey("block_out_channels") package var blockOutChannels = [320, 640, 1280, 1280]
    @ConfigKey("layers_per_block") package var layersPerBlock = 2
    @ConfigKey("cross_attention_dim") package var crossAttentionDim = 1024
    /// Head **counts** of the spatial transformers by block, or one for all; the key's name is historical.
    @ConfigKey("attention_head_dim", reading: headCounts) package var attentionHeadDim = [5, 10, 20, 20]
    @ConfigKey("norm_num_groups") package var normNumGroups = 32
    @ConfigKey("norm_eps") package var normEps = 1e-5
    /// Whether `proj_in` and `proj_out` are stored as linear layers or as 1×1 convolutions; they compute the same.
    @ConfigKey("use_linear_projection") package var useLinearProjection = true
    @ConfigKey("down_block_types") package var downBlockTypes = [
        "CrossAttnDownBlock2D", "CrossAttnDownBlock2D", "CrossAttnDownBlock2D", "DownBlock2D",
    ]
    @ConfigKey("up_block_types") package var upBlockTypes = [
        "UpBlock2D", "CrossAttnUpBlock2D", "CrossAttnUpBlock2D", "CrossAttnUpBlock2D",
    ]

    package init() { self.init(StableDiffusionUNet.name) }

    package init(_ network: String) { self.network = network }

    private static func headCounts(_ file: ConfigReader, _ key: ConfigName) throws -> [Int]? {
        guard let count = try? file.decode(Int.self, forKey: key) else {
            return try file.decodeIfPresent([Int].self, forKey: key)
        }
        let widths = try file.decodeIfPresent([Int].self, forKey: "block_out_channels")
        return Array(repeating: count, count: widths?.count ?? 4)
    }

    var embeddingWidth: Int { 4 * blockOutChannels[0] }

    /// Refuses levels of another kind: all but the deepest have transformers.
    func validate() throws {
        let blocks = blockOutChannels.count
        try require($blockOutChannels, "at least two blocks") { $0.count >= 2 }
        try require($attentionHeadDim, "\(blocks) head counts") {
            $0.count == blocks && $0.allSatisfy { $0 > 0 }
        }
        let down = Array(repeating: "CrossAttnDownBlock2D", count: blocks - 1) + ["DownBlock2D"]
        try require($downBlockTypes, "\(down)") { $0 == down }
        try requirePositive($normNumGroups)
        let up = ["UpBlock2D"] + Array(repeating: "CrossAttnUpBlock2D", count: blocks - 1)
        try require($upBlockTypes, "\(up)") { $0 == up }
    }

    /// - Parameter fits: what widths have to be beside multiples of the groups and of the head counts.
    func requireWidths(_ expected: String, _ fits: (Int) -> Bool = { $0 > 0 }) throws {
        for (width, heads) in zip(blockOutChannels, attentionHeadDim)
        where width % heads != 0 || width % normNumGroups != 0 || !fits(width) {
            throw NetworkError.configuration(
                network: network, key: "block_out_channels", expected: expected, found: "\(width)")
        }
    }
}

/// The configuration of a U-Net that has keys of its own beside those that all have.
@dynamicMemberLookup
package protocol ExtendedUNetConfig: Codable, Hashable, Sendable {
    var unet: UNetConfig { get set }
}

extension ExtendedUNetConfig {
    package var network: String { unet.network }

    package subscript<Value>(dynamicMember path: WritableKeyPath<UNetConfig, Value>) -> Value {
        get { unet[keyPath: path] }
        set { unet[keyPath: path] = newValue }
    }
}

/// What stays the same through one forward of a U-Net.
package struct UNetPass: Sendable {
    /// Frames of a video, the first included; 1 for images.
    let frames: Int
    var conditioning = FirstFrameConditioning(spatial: false, temporal: false)
    var text: TextContext
    /// `silu(time embedding + stride embedding)`, one row for all frames or one for each `[1 or N, E]`.
    var activatedEmbedding: Tensor
    /// Whether look-back modules, which mix earlier frames into each frame, leave frame 0 unchanged.
    var holdsFirstFrame = false
    var trace: Trace?

    package init(
        frames: Int, conditioning: FirstFrameConditioning = .init(spatial: false, temporal: false),
        text: TextContext, activatedEmbedding: Tensor, holdsFirstFrame: Bool = false, trace: Trace? = nil
    ) {
        (self.frames, self.conditioning, self.text) = (frames, conditioning, text)
        (self.activatedEmbedding, self.holdsFirstFrame) = (activatedEmbedding, holdsFirstFrame)
        self.trace = trace
    }
}

/// The part that all U-Nets here share: a first convolution, down blocks, a middle, up blocks with skip connections from the down
/// blocks, and a last convolution.
///
/// It works on images `[N, h, w, C]`, where N covers all frames of the B videos of a batch. On a device such as a GPU, the
/// forward pass is recorded as a graph, whose result is checked against the CPU's (`comparison`).
struct UNetTrunk: Sendable {
    private let config: UNetConfig
    let timeEmbedding: TimestepEmbedding
    private let convIn: Convolution2D
    private let downBlocks: [UNetDownBlock]
    private let middle: UNetLayer
    private let upBlocks: [UNetUpBlock]
    private let normOut: GroupNorm
    private let convOut: Convolution2D
    private let transformers: [UNetTransformer]
    private let graph: DeviceGraph

    /// An ablation has four kinds of conditioning, and each may end with a smaller batch.
    private static let mostSessions = 8

    /// - Parameter sessions: how many input shapes stay ready on a GPU at least. Each holds its own working memory.
    init(_ scope: WeightScope, _ layers: UNetLayerFactory, sessions: Int = 1) throws {
        graph = DeviceGraph(capacity: sessions, spare: Self.mostSessions - sessions, followsPrecision: true)
        var factory = layers
        config = layers.config
        let width = config.blockOutChannels[0]
        timeEmbedding = try TimestepEmbedding(
            scope("time_embedding"), width: width, output: config.embeddingWidth)
        convIn = try Convolution2D(scope("conv_in"), input: config.inChannels, output: width)
        downBlocks = try config.blockOutChannels.indices.map {
            try UNetDownBlock(scope("down_blocks")($0), index: $0, factory: &factory)
        }
        middle = try factory.middle(scope("mid_block"))
        upBlocks = try config.blockOutChannels.indices.map {
            try UNetUpBlock(scope("up_blocks")($0), index: $0, factory: &factory)
        }
        normOut = try GroupNorm(
            scope("conv_norm_out"), groups: config.normNumGroups, channels: width,
            epsilon: Float(config.normEps))
        convOut = try Convolution2D(scope("conv_out"), input: width, output: config.outChannels)
        transformers = factory.transformers
    }

    func prepare(text: Tensor) -> TextContext { TextContext(text, transformers) }

    /// - Parameter axes: the names of the axes before the channels, separated by commas, such as `B, F, h, w`.
    /// - Throws: `NetworkError.input` for a sample or a number of prompts that do not fit.
    func check(_ sample: Tensor, _ axes: String, _ text: TextContext) throws {
        let shape = sample.shape
        guard shape.count == axes.split(separator: ",").count + 1, shape.last == config.inChannels,
            shape.allSatisfy({ $0 > 0 }), text.batch % shape[0] == 0
        else {
            throw NetworkError.input(
                network: config.network,
                expected: "sample [\(axes), \(config.inChannels)] and a multiple of B prompts",
                found: "\(shape) and \(text.batch) prompts")
        }
    }

    /// A forward on the device of the current task.
    ///
    /// - Parameters:
    ///   - addedEmbedding: what the network adds to the embedding of the timestep.
    ///   - images: makes `[N, h, w, C]` of the inputs.
    ///   - result: what becomes of the images that come out.
    func callAsFunction(
        _ inputs: [Tensor], _ pass: UNetPass, addedEmbedding: Tensor? = nil, images: ([Tensor]) -> Tensor,
        result: (Tensor) -> Tensor
    ) throws -> Tensor {
        // The graph takes the caller's inputs, then the prompts, then the embedding.
        let promptsIndex = inputs.count
        let embeddingIndex = inputs.count + 1
        // Each combination of these flags gets its own graph and its own check. The last is there because a check of a single
        // video proves nothing about batches.
        let variant = [
            pass.conditioning.spatial, pass.conditioning.temporal, pass.holdsFirstFrame, pass.text.batch > 1,
        ]
        let isOnDevice = DeviceGraph.isActive || DeviceGraph.isRecording
        let all = inputs + [pass.text.prompts, pass.activatedEmbedding]
        return try graph(all, variant: variant, comparison: comparison(of: pass, addedEmbedding)) { given in
            var pass = pass
            // This closure runs the forward on the CPU, records it for a device, or computes the CPU's side of a check. What was
            // prepared from the prompts can be reused only in the first case, where `given` has the caller's own tensor.
            let hasOtherPrompts = !isOnDevice && given[promptsIndex].pointer != pass.text.prompts.pointer
            if isOnDevice || hasOtherPrompts {
                pass.text = prepare(text: given[promptsIndex])
            }
            pass.activatedEmbedding = given[embeddingIndex]
            return [result(forward(images(given), pass))]
        }[0]
    }

    /// Sampling begins where the predicted noise is mostly the input, whatever the inner layers compute. So a device is checked at
    /// a later timestep, and with random prompts, whose tokens all differ.
    private static let probeTimestep = 250
    /// Sources/Compute/Accelerator/README.md has the measured rounding, and the differences that faults cause.
    private static let largestDifference = 0.02

    /// Says how a device's result is checked. The CPU computes only the last video of the batch: it gets the last entry of each
    /// input, and the last `frames` rows of the embedding. The probe replaces the last two inputs, the prompts and the embedding.
    private func comparison(of pass: UNetPass, _ addedEmbedding: Tensor?) -> CPUComparison {
        func last(_ count: Int, of tensor: Tensor) -> Tensor {
            tensor[max(0, tensor.shape[0] - count)..<tensor.shape[0]]
        }
        let lastVideo = pass.text.batch - 1
        var comparison = CPUComparison(
            from: lastVideo,
            inputs: { given in
                let embedding = given[given.count - 1]
                return given.dropLast().map { last(1, of: $0) } + [last(pass.frames, of: embedding)]
            })
        comparison.limit = Self.largestDifference
        comparison.probe = { given in
            var random = TorchNormalSource(seed: 0)
            let prompts = Tensor(pass.text.prompts.shape, random.normals(pass.text.prompts.count))
            let rows = pass.activatedEmbedding.shape[0]
            var embedding = timeEmbedding([Int](repeating: Self.probeTimestep, count: rows))
            if let addedEmbedding { embedding = embedding + addedEmbedding }
            return Array(given.dropLast(2)) + [prompts, embedding.activated(.silu)]
        }
        return comparison
    }

    private func forward(_ images: Tensor, _ pass: UNetPass) -> Tensor {
        var h = convIn(images)
        pass.trace?.recordImages("conv_in", h)
        var skips = [h]
        for (index, block) in downBlocks.enumerated() {
            skips += block(h, pass)
            h = skips[skips.count - 1]
            pass.trace?.recordImages("down_blocks.\(index)", h)
        }
        h = middle(h, pass)
        pass.trace?.recordImages("mid_block", h)
        for (index, block) in upBlocks.enumerated() {
            h = block(h, skips: &skips, pass)
            pass.trace?.recordImages("up_blocks.\(index)", h)
        }
        return exit(h)
    }

    /// `conv_out(silu(conv_norm_out(x)))`.
    func exit(_ x: Tensor) -> Tensor { convOut(normOut(x, activation: .silu)) }
}

/// Layers at one resolution and the step to the next smaller one. Every result is kept as a skip connection.
package struct UNetDownBlock: Sendable {
    private let layers: [UNetLayer]
    private let downsampler: Downsampler?

    package init(_ scope: WeightScope, index: Int, factory: inout UNetLayerFactory) throws {
        let (config, widths) = (factory.config, factory.config.blockOutChannels)
        let isLast = index == widths.count - 1
        layers = try (0..<config.layersPerBlock).map { layer in
            try factory.layer(
                scope, layer, input: layer == 0 ? widths[max(index - 1, 0)] : widths[index],
                output: widths[index], heads: isLast ? nil : config.attentionHeadDim[index])
        }
        downsampler = isLast ? nil : try Downsampler(scope("downsamplers")(0), channels: widths[index])
    }

    package func callAsFunction(_ x: Tensor, _ pass: UNetPass) -> [Tensor] {
        var (skips, h) = ([Tensor](), x)
        for layer in layers {
            h = layer(h, pass)
            skips.append(h)
        }
        if let downsampler { skips.append(downsampler(h)) }
        return skips
    }
}

/// Layers that take a skip connection each, and the step to the next larger resolution.
struct UNetUpBlock: Sendable {
    private let layers: [UNetLayer]
    private let upsampler: Upsampler?

    init(_ scope: WeightScope, index: Int, factory: inout UNetLayerFactory) throws {
        let (config, widths) = (factory.config, factory.config.blockOutChannels)
        // Up blocks count from the deepest level, and `widths` from the finest. A block has one layer more than its down block,
        // for the skip connection from the level above, which has that level's width.
        let level = widths.count - 1 - index
        let previous = widths[min(level + 1, widths.count - 1)]
        layers = try (0...config.layersPerBlock).map { layer in
            let skip = layer == config.layersPerBlock ? widths[max(level - 1, 0)] : widths[level]
            return try factory.layer(
                scope, layer, input: (layer == 0 ? previous : widths[level]) + skip, output: widths[level],
                heads: index == 0 ? nil : config.attentionHeadDim[level])
        }
        upsampler = level == 0 ? nil : try Upsampler(scope("upsamplers")(0), channels: widths[level])
    }

    /// Takes this block's skips off the end of `skips`; the enlargement goes to the size of the next one.
    func callAsFunction(_ x: Tensor, skips: inout [Tensor], _ pass: UNetPass) -> Tensor {
        var h = x
        for layer in layers {
            let skip = skips.removeLast()
            // A skip from before the first use of the prompts may have fewer entries than `h`, and is then repeated.
            h = layer(.joined(h, skip.tiled(h.shape[0] / skip.shape[0])), pass)
        }
        guard let upsampler, let next = skips.last else { return h }
        return upsampler(h, to: (next.shape[1], next.shape[2]))
    }
}

/// One layer of a block, on images `[N, H, W, C]`.
package typealias UNetLayer = @Sendable (Tensor, UNetPass) -> Tensor

/// Takes layers from the checkpoint and numbers their transformers, in the order of the network.
///
/// A layer is a residual block, temporal convolutions, and (except in the deepest blocks) the spatial and the temporal
/// transformer. Only ConsistI2V has temporal parts. In look-back U-Nets a module follows every residual block and every
/// transformer.
package struct UNetLayerFactory {
    let config: UNetConfig
    /// Nil without temporal parts.
    private let temporalHeads: Int?
    /// Frames and kernel of the look-back modules; nil without them.
    private let lookBack: (depth: Int, kernel: Int)?
    package private(set) var transformers: [UNetTransformer] = []

    package init(
        _ config: UNetConfig, temporalHeads: Int? = nil, lookBack: (depth: Int, kernel: Int)? = nil
    ) {
        (self.config, self.temporalHeads, self.lookBack) = (config, temporalHeads, lookBack)
    }

    package func resnet(_ scope: WeightScope, input: Int, output: Int) throws -> ResidualBlock2D {
        try ResidualBlock2D(
            scope, input: input, output: output, embedding: config.embeddingWidth,
            groups: config.normNumGroups, epsilon: Float(config.normEps))
    }

    package mutating func transformer(
        _ scope: WeightScope, channels: Int, heads: Int, isTemporal: Bool = false
    ) throws -> UNetTransformer {
        let transformer = try UNetTransformer(
            scope, config, channels: channels, heads: heads, index: transformers.count, isTemporal: isTemporal
        )
        transformers.append(transformer)
        return transformer
    }

    /// Layer `index` of the block at `scope`.
    /// - Parameter heads: of the spatial transformer; nil without transformers.
    mutating func layer(
        _ scope: WeightScope, _ index: Int, input: Int, output: Int, heads: Int?, isMiddle: Bool = false
    ) throws -> UNetLayer {
        let resnet = try resnet(scope("resnets")(index), input: input, output: output)
        var steps: [UNetLayer] = [{ resnet($0, activatedEmbedding: $1.activatedEmbedding) }]
        if temporalHeads != nil {
            let block = try TemporalResidualBlock(scope("conv3ds")(index), channels: output)
            steps.append { block($0, frames: $1.frames) }
        }
        steps += try lookBackModule(scope("resnet_look_backs")(index), channels: output)
        if let heads {
            let spatial = try transformer(scope("attentions")(index), channels: output, heads: heads)
            steps.append { spatial($0, $1) }
            steps += try lookBackModule(scope("attention_look_backs")(index), channels: output)
        }
        if heads != nil, !isMiddle, let temporalHeads {
            let temporal = try transformer(
                scope("tempo_attns")(index), channels: output, heads: temporalHeads, isTemporal: true)
            steps.append { temporal($0, $1) }
        }
        return { [steps] x, pass in steps.reduce(x) { $1($0, pass) } }
    }

    private func lookBackModule(_ scope: WeightScope, channels: Int) throws -> [UNetLayer] {
        guard let lookBack else { return [] }
        let module = try LookBackModule(
            scope, channels: channels, depth: lookBack.depth, kernel: lookBack.kernel)
        return [{ module($0, frames: $1.frames, holdsFirstFrame: $1.holdsFirstFrame) }]
    }

    /// Two layers between the way down and the way up, the first with a spatial transformer.
    package mutating func middle(_ scope: WeightScope) throws -> UNetLayer {
        let (width, heads) = (config.blockOutChannels.last!, config.attentionHeadDim.last!)
        let first = try layer(scope, 0, input: width, output: width, heads: heads, isMiddle: true)
        let second = try layer(scope, 1, input: width, output: width, heads: nil)
        return { second(first($0, $1), $1) }
    }
}
