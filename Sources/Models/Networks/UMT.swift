import Checkpoints
import Foundation
import Tensor

/// Configuration of UMT, in the names of the reference's constructor; defaults are those of ViT-L/16 for Kinetics-400.
package struct UMTConfig: NetworkConfig {
    package var network: String { UMT.name }

    @ConfigKey("img_size") package var imageSize = 224
    @ConfigKey("patch_size") package var patchSize = 16
    @ConfigKey("all_frames") package var frames = 16
    @ConfigKey("embed_dim") package var width = 1024
    @ConfigKey("depth") package var depth = 24
    @ConfigKey("num_heads") package var heads = 16
    @ConfigKey("num_classes") package var classes = 400

    package init() {}

    /// A small network for 64×64 video.
    package static var demo: UMTConfig {
        var config = UMTConfig()
        config.imageSize = 64
        config.width = 64
        config.depth = 2
        config.heads = 2
        config.classes = 10
        return config
    }

    var patchesPerFrame: Int { (imageSize / patchSize) * (imageSize / patchSize) }

    func validate() throws {
        try requirePositive($patchSize, $frames, $depth, $heads, $classes)
        try require($imageSize, "at least one patch of \(patchSize)") { $0 >= patchSize }
        try require($width, "a multiple of \(heads) heads") { $0 > 0 && $0 % heads == 0 }
    }
}

/// Unmasked Teacher: classifies actions with a plain vision transformer over the patches of all frames.
///
/// Tokens are ordered by frame, row and column. There is no class token: their mean is normalised and classified.
/// Shapes: `[B, F, R, R, 3]` (normalised, F and R as configured) to logits `[B, classes]`.
/// Source: Li et al. 2023 (arXiv 2303.16058), as VBench runs it.
package struct UMT: Network {
    package static let name = "umt_l16"

    package let config: UMTConfig
    private let patches: PatchEmbedding
    private let positions: Tensor
    private let blocks: [PreNormBlock]
    private let norm: LayerNorm
    private let head: Linear
    private let graph = DeviceGraph()

    package init(_ config: UMTConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        let width = config.width
        let patch = config.patchSize
        let projection = scope("patch_embed")("proj")
        patches = PatchEmbedding(
            weight: try projection.tensor("weight", [width, 3, 1, patch, patch])
                .reshaped([width, 3, patch, patch]), bias: try projection.tensor("bias", [width]))
        positions =
            scope.has("pos_embed")
            ? try scope.tensor("pos_embed", [1, config.frames * config.patchesPerFrame, width])
            : Self.positionTable(config)
        blocks = try (0..<config.depth).map { index in
            let attention = scope("blocks")(index)("attn")
            // Keys have no bias.
            let bias = Tensor.stacked([
                try attention.tensor("q_bias", [width]), Tensor([width], filledWith: 0),
                try attention.tensor("v_bias", [width]),
            ])
            let joint = Linear(weight: try attention("qkv").tensor("weight", [3 * width, width]), bias: bias)
            return try PreNormBlock(
                scope("blocks")(index), width: width, heads: config.heads, queryKeyValue: joint)
        }
        norm = try LayerNorm(scope("fc_norm"), width: width, epsilon: 1e-6)
        head = try Linear(scope("head"), input: width, output: config.classes)
    }

    /// The sinusoid table of eight frames, stretched linearly in time to the configured number: `[F · P, D]`.
    ///
    /// Token p and channel c have the angle `p / 10000^(2⌊c/2⌋ / D)`, with the sine for even c and the cosine for odd c.
    /// Differs: for other sizes than 224, the table is computed for that size; the reference resizes the one for 224.
    package static func positionTable(_ config: UMTConfig) -> Tensor {
        let trainedFrames = 8
        let count = config.patchesPerFrame
        let periods = (0..<config.width).map { pow(10_000, Double($0 / 2 * 2) / Double(config.width)) }
        let table = Tensor([trainedFrames * count, config.width])
        for token in 0..<trainedFrames * count {
            let row = table.pointer + token * config.width
            for (channel, period) in periods.enumerated() {
                let angle = Double(token) / period
                row[channel] = Float(channel.isMultiple(of: 2) ? sin(angle) : cos(angle))
            }
        }
        let mixtures = (0..<config.frames).flatMap { frame -> [[(row: Int, weight: Double)]] in
            let source = (Double(frame) + 0.5) * Double(trainedFrames) / Double(config.frames) - 0.5
            let time = min(max(source, 0), Double(trainedFrames - 1))
            let earlier = Int(time)
            let later = min(earlier + 1, trainedFrames - 1)
            let fraction = time - Double(earlier)
            return (0..<count).map { [(earlier * count + $0, 1 - fraction), (later * count + $0, fraction)] }
        }
        return table.weightedRows(mixtures)
    }

    /// - Throws: `NetworkError.input` for clips of another size or length.
    package func callAsFunction(_ clips: Tensor, trace: Trace? = nil) throws -> Tensor {
        let side = config.imageSize
        try Self.check(
            clips, "B, F, H, W, C", clips.rank == 5 && clips.shape[1...] == [config.frames, side, side, 3],
            "clips of \(config.frames) frames of \(side)×\(side) pixels, 3 channels")
        return try graph(clips) { clips in
            let batch = clips.shape[0]
            let embedded = patches(clips.reshaped([batch * config.frames, side, side, 3]))
                .reshaped([batch, config.frames * config.patchesPerFrame, config.width])
            trace?.record("patch_embed", embedded)
            var tokens = embedded.addingToEverySequence(positions)
            for (index, block) in blocks.enumerated() {
                tokens = block(tokens)
                trace?.record("block\(index)", tokens)
            }
            let pooled = norm(tokens.transposed([0, 2, 1]).meanOfLastAxis())
            trace?.record("fc_norm", pooled)
            return head(pooled)
        }
    }
}

extension NetworkDescriptor {
    static let umtL16 = NetworkDescriptor(
        UMT.self, title: "UMT ViT-L/16, Kinetics-400", parameters: 303_484_304,
        inputs: [NetworkInput("video", "B×F×3×R×R, normalised, F = all_frames, R = img_size")],
        outputs: ["logits"], published: UMTConfig()
    ) { config, weights, inputs, trace in
        let video = try inputs.requiredReal("video", "B×F×3×R×R").transposed([0, 1, 3, 4, 2])
        return ["logits": try UMT.load(config, from: weights)(video, trace: trace)]
    }
}
