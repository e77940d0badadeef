import Checkpoints
import Tensor

/// Configuration of DINO's vision transformer, in the names of the reference's constructor; defaults are ViT-B/16's.
package struct DINOConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { DINO.name }

    /// Side of the images that the position table was trained for.
    @ConfigKey("img_size") package var imageSize = 224
    @ConfigKey("patch_size") package var patchSize = 16
    @ConfigKey("embed_dim") package var width = 768
    @ConfigKey("depth") package var depth = 12
    @ConfigKey("num_heads") package var heads = 12
    /// The value that the factors of LayerScale had before training; nil for a network without them.
    @ConfigKey("init_values") package var layerScale: Double? = nil

    package init() {}

    /// The small model for 64×64 video that the demo uses.
    package static var demo: DINOConfig {
        var config = DINOConfig()
        (config.imageSize, config.patchSize) = (64, 8)
        (config.width, config.depth, config.heads) = (96, 3, 2)
        return config
    }

    /// DINOv2 ViT-B/14, without registers.
    package static var version2: DINOConfig {
        var config = DINOConfig()
        config.imageSize = 518
        config.patchSize = 14
        config.layerScale = 1
        return config
    }

    /// Patches along each side of the trained position grid.
    package var gridSide: Int { imageSize / patchSize }

    func validate() throws {
        try requirePositive($patchSize)
        try require($imageSize, "at least one patch of \(patchSize)") { $0 >= patchSize }
        try requirePositive($depth, $heads)
        try require($width, "a multiple of \(heads) heads") { $0 > 0 && $0 % heads == 0 }
    }
}

/// A square table of position embeddings that is resampled for images of other sizes.
///
/// Bicubic interpolation (a = -0.75, border-clamped, no antialias) with scale factors `(h + 0.1) / side` and
/// `(w + 0.1) / side`, source coordinate `(d + 0.5) / scale - 0.5`. The row of the class token stays as it is.
/// Source: VisionTransformer.interpolate_pos_encoding of DINO's published code.
struct PositionGrid: Sendable {
    /// `[1, 1 + side², D]`, class token first.
    let table: Tensor
    let side: Int

    /// Positions for a grid of `height` × `width` patches: `[1 + height · width, D]`.
    ///
    /// - Parameter isSquare: whether the image itself is square; only then, and with as many patches as in
    ///   training, is the table used unchanged.
    func table(height: Int, width: Int, isSquare: Bool) -> Tensor {
        let depth = table.width
        if height * width == side * side && isSquare { return table.reshaped([1 + side * side, depth]) }
        let columns = taps(width)
        let cells = taps(height).flatMap { vertical in
            columns.map { horizontal in
                vertical.flatMap { y in
                    horizontal.map { x in (row: 1 + y.cell * side + x.cell, weight: y.weight * x.weight) }
                }
            }
        }
        return table.weightedRows([[(row: 0, weight: 1)]] + cells)
    }

    /// The four cells that each of `count` target cells reads along one axis, and their weights.
    private func taps(_ count: Int) -> [[(cell: Int, weight: Double)]] {
        let scale = (Double(count) + 0.1) / Double(side)
        return (0..<count).map { target in
            let source = (Double(target) + 0.5) / scale - 0.5
            let base = source.rounded(.down)
            return (-1...2).map { offset in
                (min(max(Int(base) + offset, 0), side - 1), Self.cubic(abs(source - base - Double(offset))))
            }
        }
    }

    /// Keys' cubic kernel with a = -0.75 at distance `x`.
    private static func cubic(_ x: Double) -> Double {
        let a = -0.75
        if x <= 1 { return ((a + 2) * x - (a + 3)) * x * x + 1 }
        return x < 2 ? ((a * x - 5 * a) * x + 8 * a) * x - 4 * a : 0
    }
}

/// DINO's self-supervised vision transformer. The similarity of class tokens tells whether images show the same thing.
///
/// Patches, class token and (interpolated) positions, pre-norm transformer with exact GELU, final norm, class token.
/// Shapes: `[B, H, W, 3]` (normalised, any size of at least one patch) to `[B, D]`, not of unit length.
/// Source: Caron et al. 2021 (arXiv 2104.14294), ViT-B/16.
package struct DINO: Network {
    package static let name = "dino_vitb16"

    package let config: DINOConfig
    private let patches: PatchEmbedding
    private let classToken: Tensor
    private let positions: PositionGrid
    private let blocks: [PreNormBlock]
    private let norm: LayerNorm
    /// Two graphs for the size of each video in flight, and two for the square crops of all.
    private let graph = DeviceGraph(capacity: 2 * (DeviceGraph.videosInFlight + 1))

    package init(_ config: DINOConfig, weights scope: WeightScope) throws {
        try config.validate()
        self.config = config
        let width = config.width
        let names = scope.has(Names.transformers.classToken) ? Names.transformers : Names()
        var block = names.block
        if config.layerScale == nil {
            block.outputScale = nil
            block.fc2Scale = nil
        }
        patches = try PatchEmbedding(scope(names.patches), patch: config.patchSize, width: width, bias: true)
        classToken = try scope.tensor(names.classToken, [1, 1, width])
        positions = PositionGrid(
            table: try scope.tensor(names.positions, [1, config.gridSide * config.gridSide + 1, width]),
            side: config.gridSide)
        blocks = try (0..<config.depth).map {
            try PreNormBlock(scope(names.blocks)($0), block, width: width, heads: config.heads)
        }
        norm = try LayerNorm(scope(names.norm), width: width, epsilon: 1e-6)
    }

    /// Names of the tensors; defaults are those of the authors' code.
    private struct Names {
        var patches = "patch_embed.proj"
        var classToken = "cls_token"
        var positions = "pos_embed"
        var blocks = "blocks"
        var block = PreNormBlock.Names(outputScale: "ls1.gamma", fc2Scale: "ls2.gamma")
        var norm = "norm"

        /// Those of the Transformers library, in which DINOv2 is published on the Hugging Face Hub.
        static let transformers = Names(
            patches: "embeddings.patch_embeddings.projection", classToken: "embeddings.cls_token",
            positions: "embeddings.position_embeddings", blocks: "encoder.layer",
            block: PreNormBlock.Names(
                queryKeyValue: ["query", "key", "value"].map { "attention.attention.\($0)" },
                output: "attention.output.dense", outputScale: "layer_scale1.lambda1",
                fc2Scale: "layer_scale2.lambda1"), norm: "layernorm")
    }

    /// - Throws: `NetworkError.input` for images smaller than a patch.
    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Tensor {
        let (shape, patch) = (images.shape, config.patchSize)
        try Self.check(
            images, "B, H, W, C",
            shape.count == 4 && shape[3] == 3 && shape[1] >= patch && shape[2] >= patch,
            "images of at least \(patch)×\(patch) pixels, 3 channels")
        return try graph(images, batch: .images(like: images)) { images in
            let embedded = patches(images)
            trace?.record("patch_embed", embedded)
            let table = positions.table(
                height: shape[1] / patch, width: shape[2] / patch, isSquare: shape[1] == shape[2])
            trace?.record("pos_embed", table)
            let h = embedded.prepending(token: classToken).addingToEverySequence(table)
            trace?.record("tokens", h)
            return norm(classTokens(of: h, after: blocks, trace: trace))
        }
    }
}

/// DINOv2: the same transformer with patches of 14 and LayerScale.
///
/// The position table is resized as in the authors' code, which VBench runs: see `PositionGrid`. The Transformers library and
/// timm resize it differently, so their features differ with the same weights.
/// Source: Oquab et al. 2024 (arXiv 2304.07193), ViT-B/14 without registers.
package struct DINOv2: Network {
    package static let name = "dinov2_vitb14"
    package let transformer: DINO

    package init(_ config: DINOConfig, weights: WeightScope) throws {
        transformer = try DINO(config, weights: weights)
    }

    /// The token that replaces masked patches in training.
    package static func isOptional(_ tensor: String) -> Bool { tensor.hasSuffix("mask_token") }
}

extension NetworkDescriptor {
    static let dinoViTB16 = NetworkDescriptor(
        DINO.self, title: "DINO ViT-B/16", parameters: 85_798_656, inputs: dinoInputs, outputs: ["cls"],
        published: DINOConfig()
    ) { config, weights, inputs, trace in
        try features(DINO.load(config, from: weights), inputs, trace)
    }

    static let dinov2ViTB14 = NetworkDescriptor(
        DINOv2.self, title: "DINOv2 ViT-B/14", parameters: 86_580_480, inputs: dinoInputs, outputs: ["cls"],
        published: .version2
    ) { config, weights, inputs, trace in
        try features(DINOv2.load(config, from: weights).transformer, inputs, trace)
    }

    private static let dinoInputs = [
        NetworkInput("image", "B×3×H×W, normalised"),
        NetworkInput("wide", "B×3×H×W, normalised; outputs carry the prefix wide."),
    ]

    private static func features(_ network: DINO, _ inputs: NamedTensors, _ trace: Trace?) throws
        -> [String: Tensor]
    {
        var outputs: [String: Tensor] = [:]
        for (name, prefix) in [("image", ""), ("wide", "wide.")] {
            guard let image = try inputs.real(name, "B×3×H×W") else { continue }
            outputs[prefix + "cls"] = try network(image.transposed([0, 2, 3, 1]), trace: trace?.part(prefix))
        }
        return outputs
    }
}
