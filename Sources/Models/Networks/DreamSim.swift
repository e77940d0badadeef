import Checkpoints
import Foundation
import Media
import Tensor

/// Configuration of DreamSim's ensemble: that of its vision transformers, which are alike, and of their adapters.
package struct DreamSimConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { DreamSim.name }

    package var backbone = DINOConfig()
    /// Width of the projected features of CLIP and OpenCLIP.
    @ConfigKey("proj_dim") package var projectionWidth = 512
    /// Adapters to merge. The published archive brings its own; nil for weights that are merged already.
    @ConfigKey("adapters") package var adapters: LowRankAdapters? = nil

    package init() {}

    /// The small ensemble that the demo uses.
    package static var demo: DreamSimConfig {
        var config = DreamSimConfig()
        config.backbone = .demo
        config.projectionWidth = 64
        return config
    }

    func validate() throws {
        try backbone.validate()
        try requirePositive($projectionWidth)
        guard adapters?.rank ?? 1 > 0 else {
            throw NetworkError.configuration(
                network: network, key: "adapters", expected: "a rank r of at least 1",
                found: "\(adapters!.rank)")
        }
    }
}

/// Low-rank adapters (LoRA) of linear layers: `W' = W + (lora_alpha / r) · B A`.
///
/// Source: Hu et al. 2021 (arXiv 2106.09685), as the package peft stores and merges them.
package struct LowRankAdapters: Codable, Sendable, Hashable {
    package var rank: Int
    package var alpha: Double

    package init(rank: Int, alpha: Double) { (self.rank, self.alpha) = (rank, alpha) }

    enum CodingKeys: String, CodingKey {
        case rank = "r"
        case alpha = "lora_alpha"
    }

    /// Options of peft that change how adapters are merged.
    private struct Options: Decodable {
        var use_rslora: Bool?
        var use_dora: Bool?
        var alpha_pattern: [String: Double]?
        var rank_pattern: [String: Int]?

        var unsupported: [String] {
            [
                use_rslora == true ? "use_rslora" : nil, use_dora == true ? "use_dora" : nil,
                alpha_pattern?.isEmpty == false ? "alpha_pattern" : nil,
                rank_pattern?.isEmpty == false ? "rank_pattern" : nil,
            ].compactMap { $0 }
        }
    }

    /// Reads peft's `adapter_config.json`.
    ///
    /// - Parameter file: the checkpoint that it comes from, for error texts.
    /// - Throws: `CheckpointError.malformed` for another kind of adapters.
    init(configuration json: String, file: String) throws {
        func failure(_ found: String) -> CheckpointError {
            .malformed(
                file: file, expected: "plain LoRA adapters with r and lora_alpha in adapter_config.json",
                found: found, advice: "Use the published archive of release 0.2.")
        }
        let data = Data(json.utf8)
        guard let options = try? JSONDecoder().decode(Options.self, from: data),
            let adapters = try? JSONDecoder().decode(Self.self, from: data), adapters.rank > 0
        else { throw failure("a configuration without them") }
        guard options.unsupported.isEmpty else {
            throw failure(options.unsupported.joined(separator: " and "))
        }
        self = adapters
    }

    /// The weight of a layer with its adapter.
    ///
    /// Shapes: weight `[N, K]` of the layer; the adapter's `lora_A.weight` `[r, K]` and `lora_B.weight` `[N, r]`.
    func merged(_ weight: Tensor, adapter: WeightScope) throws -> Tensor {
        let (output, input) = (weight.shape[0], weight.shape[1])
        let down = try adapter("lora_A").tensor("weight", [rank, input])
        let up = try adapter("lora_B").tensor("weight", [output, rank])
        var compute = Compute.current
        compute.precision = .float32
        return Compute.$current.withValue(compute) {
            let product = Linear(weight: down.transposed([1, 0]), bias: nil)(up)
            return weight + product * Float(alpha / Double(rank))
        }
    }
}

/// One vision transformer of the ensemble, under the names of DINO's code.
private struct DreamSimBranch: Sendable {
    enum Kind: String, CaseIterable {
        /// The class token after the last block, before the final norm.
        case dino
        /// The class token after the final norm, projected.
        case clip
        case openCLIP = "open_clip"
    }

    private let name: String
    private let normalization: Normalization
    private let patches: PatchEmbedding
    private let classToken: Tensor
    private let positions: Tensor
    private let normPre: LayerNorm?
    private let blocks: [PreNormBlock]
    private let head: (norm: LayerNorm, projection: Linear)?
    private let graph = DeviceGraph()

    /// - Parameters:
    ///   - extractor: the scope of the branch.
    ///   - adapters: the scope of its adapters.
    init(_ kind: Kind, _ extractor: WeightScope, adapters: WeightScope, config: DreamSimConfig) throws {
        let (backbone, scope) = (config.backbone, extractor("model"))
        let (width, isDINO) = (backbone.width, kind == .dino)
        let epsilon: Float = isDINO ? 1e-6 : 1e-5
        name = kind.rawValue
        normalization = isDINO ? .imageNet : .clip
        patches = try PatchEmbedding(
            scope("patch_embed")("proj"), patch: backbone.patchSize, width: width, bias: true)
        classToken = try scope.tensor("cls_token", [1, 1, width])
        positions = try scope.tensor("pos_embed", [1, backbone.gridSide * backbone.gridSide + 1, width])
            .entry(0)
        normPre = isDINO ? nil : try LayerNorm(scope("pos_drop"), width: width, epsilon: epsilon)
        blocks = try (0..<backbone.depth).map { index in
            let joint = scope("blocks")(index)("attn")("qkv")
            var weight = try joint.tensor("weight", [3 * width, width])
            if let lora = config.adapters {
                weight = try lora.merged(weight, adapter: adapters("model")("blocks")(index)("attn")("qkv"))
            }
            return try PreNormBlock(
                scope("blocks")(index), width: width, heads: backbone.heads, epsilon: epsilon,
                activation: kind == .clip ? .quickGELU : .gelu,
                queryKeyValue: Linear(weight: weight, bias: try joint.tensor("bias", [3 * width])))
        }
        if isDINO {
            for part in ["weight", "bias"] { scope("norm").ignore(part) }
            head = nil
        } else {
            head = (
                try LayerNorm(scope("norm"), width: width, epsilon: epsilon),
                try Linear(inputFirst: extractor, "proj", input: width, output: config.projectionWidth)
            )
        }
    }

    /// Images `[B, R, R, 3]` from 0 to 1 to features `[B, D]`.
    func callAsFunction(_ images: Tensor, trace: Trace?) throws -> Tensor {
        let trace = trace?.part("\(name).")
        return try graph(normalization(images, white: 1), batch: .images(like: images)) { images in
            var h = patches(images).prepending(token: classToken).addingToEverySequence(positions)
            if let normPre { h = normPre(h) }
            if let trace {
                trace.record("tokens", h)
                trace.record("qkv0", blocks[0].queryKeyValue(blocks[0].norm1(h)))
                trace.record("merged_qkv0", blocks[0].queryKeyValue.weight)
            }
            let summary = classTokens(of: h, after: blocks, trace: trace)
            let feature = head.map { $0.projection($0.norm(summary)) } ?? summary
            trace?.record("feature", feature)
            return feature
        }
    }
}

/// DreamSim's ensemble: embeds images so that their cosine similarity follows human judgement.
///
/// The features of three fine-tuned ViT-B/16 (DINO 768, CLIP 512, OpenCLIP 512) side by side, minus their mean, divided
/// by their norm. DreamSim's distance is 1 minus the cosine of two embeddings.
/// Shapes: `[B, R, R, 3]` (values 0…1, R = 224) to `[B, 1792]`, of unit length.
/// Source: Fu et al. 2023 (arXiv 2306.09344), release 0.2.
package struct DreamSim: Network {
    package static let name = "dreamsim"

    package let config: DreamSimConfig
    private let branches: [DreamSimBranch]

    package init(_ config: DreamSimConfig, weights: WeightScope) throws {
        try config.validate()
        self.config = config
        branches = try DreamSimBranch.Kind.allCases.enumerated().map { index, kind in
            try DreamSimBranch(
                kind, weights("extractor_list")(index),
                adapters: weights("base_model")("model")("extractor_list")(index), config: config)
        }
    }

    /// The published archive says how its adapters are merged. Synthetic weights have adapters of rank 16 with half their
    /// product.
    ///
    /// - Throws: `CheckpointError` for unsupported adapters.
    package static func completed(_ config: DreamSimConfig, by source: any WeightSource) throws
        -> DreamSimConfig
    {
        var config = config
        if let checkpoint = (source as? CheckpointWeights)?.checkpoint,
            let json = checkpoint.metadata["adapter_config.json"]
        {
            config.adapters = try LowRankAdapters(configuration: json, file: checkpoint.path)
        } else if source.names == nil, config.adapters == nil {
            config.adapters = LowRankAdapters(rank: 16, alpha: 8)
        }
        return config
    }

    /// - Throws: `NetworkError.input` for images of another size than the configured one.
    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Tensor {
        let side = config.backbone.imageSize
        try Self.check(
            images, "B, H, W, C", images.shape.dropFirst() == [side, side, 3],
            "images of \(side)×\(side) pixels, 3 channels")
        let features = Tensor.joined(try branches.map { try $0(images, trace: trace) })
        return Self.centred(features).unitRows()
    }

    private static func centred(_ features: Tensor) -> Tensor {
        let (width, values) = (features.width, features.values)
        let result = Tensor(features.shape)
        for row in 0..<features.rows {
            let range = row * width..<(row + 1) * width
            let mean = values[range].reduce(0) { $0 + Double($1) } / Double(width)
            for index in range { result.pointer[index] = Float(Double(values[index]) - mean) }
        }
        return result
    }
}

extension NetworkDescriptor {
    static let dreamSim = NetworkDescriptor(
        DreamSim.self, title: "DreamSim ensemble, image similarity", parameters: 259_954_944,
        inputs: [NetworkInput("images", "B×R×R×3 bytes, or B×3×R×R from 0 to 1, R = img_size")],
        outputs: ["embedding"], published: DreamSimConfig()
    ) { config, weights, inputs, trace in
        var images = try inputs.requiredFrames("images")
        if case .integer = inputs.values["images"] { images = Normalization.none(images) }
        let embeddings = try DreamSim.load(config, from: weights)(images, trace: trace)
        if let trace, images.shape[0] == 2 {
            let (first, second) = (embeddings[0..<1].values, embeddings[1..<2].values)
            let cosine = zip(first, second).reduce(0) { $0 + Double($1.0) * Double($1.1) }
            trace.record("distance", Tensor([1], [Float(1 - cosine)]))
        }
        return ["embedding": embeddings]
    }
}
