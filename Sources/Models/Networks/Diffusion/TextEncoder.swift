import Checkpoints
import Tensor

/// Configuration of the text encoder, in the keys of its `config.json`; defaults are Stable Diffusion 2.1's
/// (OpenCLIP ViT-H/14 without its last layer).
package struct TextEncoderConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { StableDiffusionTextEncoder.name }

    @ConfigKey("vocab_size") package var vocabSize = 49408
    @ConfigKey("hidden_size") package var hiddenSize = 1024
    @ConfigKey("intermediate_size") package var intermediateSize = 4096
    @ConfigKey("num_hidden_layers") package var numHiddenLayers = 23
    @ConfigKey("num_attention_heads") package var numAttentionHeads = 16
    @ConfigKey("max_position_embeddings") package var maxPositionEmbeddings = 77
    @ConfigKey("hidden_act") package var hiddenAct = "gelu"
    @ConfigKey("layer_norm_eps") package var layerNormEps = 1e-5

    package init() {}
}

/// The CLIP text tower that conditions Stable Diffusion.
///
/// Token and position embeddings, causal pre-norm transformer layers, final layer norm; no padding mask.
/// Shapes: tokens N rows of T ids (T ≤ 77), result `[N, T, D]`.
/// Source: CLIPTextModel (transformers), Stable Diffusion 2.1 configuration.
package struct StableDiffusionTextEncoder: Network {
    package static let name = "sd_text_encoder"

    package let config: TextEncoderConfig
    private let embedding: TokenEmbedding
    private let layers: [PreNormBlock]
    private let finalNorm: LayerNorm
    private let graph = DeviceGraph(capacity: 1, followsPrecision: true)

    package init(_ config: TextEncoderConfig, weights: WeightScope) throws {
        self.config = config
        // Files written by transformers 5 and later leave the prefix out.
        let isBare = weights.has("embeddings.token_embedding.weight")
        let (root, width) = (isBare ? weights : weights("text_model"), config.hiddenSize)
        let tables = root("embeddings")
        embedding = try TokenEmbedding(
            Self.name, tables("token_embedding"), vocabulary: config.vocabSize,
            positions: tables("position_embedding").tensor("weight", [config.maxPositionEmbeddings, width]))
        tables.ignore("position_ids")
        try config.require(config.$hiddenAct, "gelu or quick_gelu") { ["gelu", "quick_gelu"].contains($0) }
        let (attention, epsilon) = ("self_attn.", Float(config.layerNormEps))
        let names = PreNormBlock.Names(
            norm1: "layer_norm1", queryKeyValue: ["q_proj", "k_proj", "v_proj"].map { attention + $0 },
            output: attention + "out_proj", norm2: "layer_norm2")
        layers = try (0..<config.numHiddenLayers).map {
            try PreNormBlock(
                root("encoder")("layers")($0), names, width: width, inner: config.intermediateSize,
                heads: config.numAttentionHeads, epsilon: epsilon,
                activation: config.hiddenAct == "gelu" ? .gelu : .quickGELU, causal: true)
        }
        finalNorm = try LayerNorm(root("final_layer_norm"), width: width, epsilon: epsilon)
    }

    package func callAsFunction(_ tokens: [[Int32]], trace: Trace? = nil) throws -> Tensor {
        let length = tokens.first?.count ?? 0
        guard length > 0, length <= config.maxPositionEmbeddings, tokens.allSatisfy({ $0.count == length })
        else {
            throw NetworkError.input(
                network: Self.name, expected: "rows of 1 to \(config.maxPositionEmbeddings) token ids",
                found: "rows of \(Set(tokens.map(\.count)).sorted()) ids")
        }
        return try graph(embedding(tokens)) { embedded in
            var h = embedded
            for (index, layer) in layers.enumerated() {
                h = layer(h)
                trace?.record("text_model.encoder.layers.\(index)", h)
            }
            return finalNorm(h)
        }
    }
}

extension NetworkDescriptor {
    static let stableDiffusionTextEncoder = NetworkDescriptor(
        StableDiffusionTextEncoder.self, title: "OpenCLIP ViT-H/14 text encoder", parameters: 340_387_840,
        inputs: [NetworkInput("tokens", "N×T, T at most 77, integer")], outputs: ["last_hidden_state"],
        published: TextEncoderConfig()
    ) { config, weights, inputs, trace in
        let tokens = try inputs.requiredTokenRows("tokens")
        let network = try StableDiffusionTextEncoder.load(config, from: weights)
        return ["last_hidden_state": try network(tokens, trace: trace)]
    }
}
