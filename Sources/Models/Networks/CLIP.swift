import Checkpoints
import Tensor

/// Configuration of CLIP, in the names of the reference's constructor. Defaults are those of ViT-B/32.
package struct CLIPConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network = CLIP.name

    /// Width of the common embedding space of images and texts.
    @ConfigKey("embed_dim") package var embeddingWidth = 512
    @ConfigKey("image_resolution") package var imageResolution = 224
    @ConfigKey("vision_layers") package var visionLayers = 12
    /// Attention heads of the image tower have 64 channels each.
    @ConfigKey("vision_width") package var visionWidth = 768
    @ConfigKey("vision_patch_size") package var visionPatchSize = 32
    /// Number of tokens per text.
    @ConfigKey("context_length") package var contextLength = 77
    @ConfigKey("vocab_size") package var vocabularySize = 49408
    @ConfigKey("transformer_width") package var textWidth = 512
    @ConfigKey("transformer_heads") package var textHeads = 8
    @ConfigKey("transformer_layers") package var textLayers = 12

    package init() {}

    /// The small model for 64×64 video that the demo uses.
    package static var demo: CLIPConfig {
        var config = CLIPConfig()
        (config.embeddingWidth, config.imageResolution) = (64, 64)
        (config.visionLayers, config.visionWidth, config.visionPatchSize) = (3, 128, 16)
        (config.textWidth, config.textHeads, config.textLayers) = (64, 2, 2)
        return config
    }

    /// ViT-L/14.
    package static func large(resolution: Int = 224) -> CLIPConfig {
        var config = CLIPConfig()
        (config.embeddingWidth, config.imageResolution) = (768, resolution)
        (config.visionLayers, config.visionWidth, config.visionPatchSize) = (24, 1024, 14)
        (config.textWidth, config.textHeads) = (768, 12)
        return config
    }

    func validate() throws {
        try requirePositive(
            $embeddingWidth, $visionLayers, $textLayers, $contextLength, $vocabularySize,
            $visionPatchSize, $textHeads)
        try require($visionWidth, "a multiple of 64") { $0 > 0 && $0 % 64 == 0 }
        try require($textWidth, "a multiple of \(textHeads) heads") { $0 > 0 && $0 % textHeads == 0 }
        try require($imageResolution, "at least one patch of \(visionPatchSize)") { $0 >= visionPatchSize }
    }
}

/// The transformer over the patches of an image, or in ViCLIP of a clip: `ln_pre`, blocks, `ln_post` of the class
/// token, projection.
struct CLIPVisionTower: Sendable {
    let resolution: Int
    let patches: PatchEmbedding
    let classToken, positions: Tensor
    private let normPre, normPost: LayerNorm
    private let blocks: [PreNormBlock]
    private let projection: Linear

    /// - Parameter readsClips: whether the kernels of the patches have an axis for frames, of length one.
    init(_ config: CLIPConfig, weights scope: WeightScope, readsClips: Bool = false) throws {
        let (width, patch) = (config.visionWidth, config.visionPatchSize)
        let side = config.imageResolution / patch
        resolution = config.imageResolution
        let shape = readsClips ? [width, 3, 1, patch, patch] : [width, 3, patch, patch]
        let kernel = try scope("conv1").tensor("weight", shape)
        patches = PatchEmbedding(weight: kernel.reshaped([width, 3, patch, patch]), bias: nil)
        classToken = try scope.tensor("class_embedding", [width])
        positions = try scope.tensor("positional_embedding", [side * side + 1, width])
        normPre = try LayerNorm(scope("ln_pre"), width: width, epsilon: 1e-5)
        blocks = try (0..<config.visionLayers).map {
            try PreNormBlock(clip: scope("transformer")("resblocks")($0), width: width, heads: width / 64)
        }
        normPost = try LayerNorm(scope("ln_post"), width: width, epsilon: 1e-5)
        projection = try Linear(inputFirst: scope, "proj", input: width, output: config.embeddingWidth)
    }

    /// Tokens with their positions, the class token first, `[B, T, D]`, to features.
    func callAsFunction(_ tokens: Tensor, trace: Trace?) -> Tensor {
        let h = normPre(tokens)
        trace?.record("ln_pre", h)
        let summary = normPost(classTokens(of: h, after: blocks, trace: trace))
        trace?.record("ln_post", summary)
        return projection(summary)
    }
}

/// CLIP's image tower.
///
/// Shapes: `[B, R, R, 3]` (normalised, R the configured resolution) to features `[B, D]`, not of unit length.
package struct CLIPImageEncoder: Sendable {
    private let tower: CLIPVisionTower
    private let graph = DeviceGraph()

    init(_ config: CLIPConfig, weights scope: WeightScope) throws {
        tower = try CLIPVisionTower(config, weights: scope)
    }

    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Tensor {
        let resolution = tower.resolution
        try CLIP.check(
            images, "B, H, W, C", images.shape.dropFirst() == [resolution, resolution, 3],
            "images of \(resolution)×\(resolution) pixels, 3 channels")
        return try graph(images, batch: .images(like: images)) { images in
            let (embedded, side) = (tower.patches(images), resolution / tower.patches.patch)
            trace?.recordImages("conv1", embedded.reshaped([-1, side, side, embedded.width]))
            let tokens = embedded.prepending(token: tower.classToken)
            return tower(tokens.addingToEverySequence(tower.positions), trace: trace)
        }
    }
}

/// CLIP's text tower.
///
/// Token and position embeddings, causal transformer, `ln_final`, the row of the first highest id (the end of the
/// text), projection. Tokens after the end of the longest text are skipped, because they cannot influence the result.
/// Shapes: N rows of T ids (T the configured context length) to features `[N, D]`, not of unit length.
package struct CLIPTextEncoder: Sendable {
    private let embedding: TokenEmbedding
    private let blocks: [PreNormBlock]
    private let normFinal: LayerNorm
    private let projection: Linear

    init(_ config: CLIPConfig, weights scope: WeightScope) throws {
        let width = config.textWidth
        embedding = try TokenEmbedding(
            config.network, scope("token_embedding"), vocabulary: config.vocabularySize,
            positions: scope.tensor("positional_embedding", [config.contextLength, width]))
        blocks = try (0..<config.textLayers).map {
            try PreNormBlock(
                clip: scope("transformer")("resblocks")($0), width: width, heads: config.textHeads,
                causal: true)
        }
        normFinal = try LayerNorm(scope("ln_final"), width: width, epsilon: 1e-5)
        projection = try Linear(
            inputFirst: scope, "text_projection", input: width, output: config.embeddingWidth)
    }

    package func callAsFunction(_ tokens: [[Int32]], trace: Trace? = nil) throws -> Tensor {
        let ends = tokens.map { row in row.firstIndex(of: row.max() ?? 0) ?? 0 }
        let length = embedding.positions.shape[0]
        guard !tokens.isEmpty, tokens.allSatisfy({ $0.count == length }) else {
            throw NetworkError.input(
                network: embedding.network, expected: "rows of \(length) token ids",
                found: "rows of \(Set(tokens.map(\.count)).sorted()) ids")
        }
        var h = try embedding(tokens)
        // Whoever traces wants whole rows.
        if trace == nil { h = h.firstTokens((ends.max() ?? 0) + 1) }
        for (index, block) in blocks.enumerated() {
            h = block(h)
            trace?.record("block\(index)", h)
        }
        h = normFinal(h)
        trace?.record("ln_final", h)
        return projection(h.tokens(at: ends))
    }
}

extension PreNormBlock {
    /// `x += attn(ln_1(x))`, `x += c_proj(quickgelu(c_fc(ln_2(x))))`.
    init(clip scope: WeightScope, width: Int, heads: Int, causal: Bool = false) throws {
        let attention = scope("attn")
        let joint = Linear(
            weight: try attention.tensor("in_proj_weight", [3 * width, width]),
            bias: try attention.tensor("in_proj_bias", [3 * width]))
        try self.init(
            scope,
            Names(norm1: "ln_1", output: "attn.out_proj", norm2: "ln_2", fc1: "mlp.c_fc", fc2: "mlp.c_proj"),
            width: width, heads: heads, epsilon: 1e-5, activation: .quickGELU, causal: causal,
            queryKeyValue: joint)
    }
}

/// CLIP: embeds images and texts in one space, where cosine similarity compares them.
///
/// Source: Radford et al. 2021 (arXiv 2103.00020), ViT-B/32 as published by OpenAI.
/// Differs: Float32 or TF32; the published code runs in half precision on a GPU.
package struct CLIP: Network {
    package static let name = "clip_vit_b32"

    package let config: CLIPConfig
    package let image: CLIPImageEncoder
    package let text: CLIPTextEncoder

    package init(_ config: CLIPConfig, weights: WeightScope) throws {
        try config.validate()
        self.config = config
        image = try CLIPImageEncoder(config, weights: weights("visual"))
        text = try CLIPTextEncoder(config, weights: weights)
        weights.ignore("logit_scale")
    }

    /// Sizes that the published archive stores as tensors, and masks.
    package static func isOptional(_ tensor: String) -> Bool {
        ["input_resolution", "context_length", "vocab_size"].contains(tensor) || tensor.hasSuffix("attn_mask")
    }
}

/// The image tower of CLIP ViT-L/14, which aesthetic quality is read from. The text tower of the file is not loaded.
package struct CLIPLarge: Network {
    package static let name = "clip_vit_l14"
    package let image: CLIPImageEncoder

    package init(_ config: CLIPConfig, weights: WeightScope) throws {
        try config.validate()
        image = try CLIPImageEncoder(config, weights: weights("visual"))
    }

    package static func isOptional(_ tensor: String) -> Bool { !tensor.hasPrefix("visual.") }
}

/// The same at 336 pixels, the encoder of CMMD.
package struct CLIPLarge336: Network {
    package static let name = "clip_vit_l14_336"
    package let image: CLIPImageEncoder

    package init(_ config: CLIPConfig, weights: WeightScope) throws {
        image = try CLIPLarge(config, weights: weights).image
    }

    package static func isOptional(_ tensor: String) -> Bool { CLIPLarge.isOptional(tensor) }
}

/// LAION's aesthetic predictor: `(w · f / |f| + b) / 10` of CLIP ViT-L/14 features, mostly 0.4 to 0.7.
///
/// Shapes: `[N, 768]` to N values. Source: LAION's aesthetic-predictor, `sa_0_4_vit_l_14_linear`.
package struct AestheticHead: Network {
    package static let name = "laion_aesthetic_l14"
    private let layer: Linear

    /// - Parameter config: that of the image tower.
    package init(_ config: CLIPConfig, weights: WeightScope) throws {
        layer = try Linear(weights, input: config.embeddingWidth, output: 1)
    }

    package func callAsFunction(_ features: Tensor) -> [Float] {
        layer(features.unitRows()).values.map { $0 / 10 }
    }
}

extension NetworkDescriptor {
    static let clipViTL14 = large(CLIPLarge.self, \.image, side: 224, parameters: 427_616_513)
    static let clipViTL14At336 = large(CLIPLarge336.self, \.image, side: 336, parameters: 427_944_193)

    private static func large<Net: Network>(
        _ network: Net.Type, _ encoder: any KeyPath<Net, CLIPImageEncoder> & Sendable, side: Int,
        parameters: Int
    ) -> NetworkDescriptor where Net.Config == CLIPConfig {
        NetworkDescriptor(
            network, title: "CLIP ViT-L/14 at \(side) pixels, image", parameters: parameters,
            inputs: [NetworkInput("image", "B×3×R×R, normalised, R = image_resolution")],
            outputs: ["features"], published: .large(resolution: side)
        ) { config, weights, inputs, trace in
            let images = try inputs.requiredReal("image", "B×3×R×R").transposed([0, 2, 3, 1])
            let network = try Net.load(config, from: weights)
            return ["features": try network[keyPath: encoder](images, trace: trace)]
        }
    }

    static let clipViTB32 = NetworkDescriptor(
        CLIP.self, title: "CLIP ViT-B/32, image and text", parameters: 151_277_313,
        inputs: [
            NetworkInput("image", "B×3×R×R, normalised, R = image_resolution"),
            NetworkInput("tokens", "N×T integers, T = context_length"),
        ],
        outputs: ["image.features", "text.features"], published: CLIPConfig()
    ) { config, weights, inputs, trace in
        let image = try inputs.real("image", "B×3×R×R")
        let tokens = try inputs.tokenRows("tokens")
        let network = try CLIP.load(config, from: weights)
        return try compared(
            "image",
            image.map { try network.image($0.transposed([0, 2, 3, 1]), trace: trace?.part("image.")) },
            tokens.map { try network.text($0, trace: trace?.part("text.")) }, trace)
    }

    /// Features of what is seen and of texts, and in the trace their cosines.
    static func compared(_ kind: String, _ seen: Tensor?, _ texts: Tensor?, _ trace: Trace?) -> [String:
        Tensor]
    {
        if let trace, let seen, let texts {
            let cosines = Linear(weight: texts.unitRows(), bias: nil)(seen.unitRows())
            trace.record("cosine.\(kind)_text", cosines)
        }
        return ["\(kind).features": seen, "text.features": texts].compactMapValues(\.self)
    }
}
