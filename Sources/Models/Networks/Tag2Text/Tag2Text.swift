import Checkpoints
import Foundation
import Tensor

/// Configuration of Tag2Text, in the names of the reference's configuration files; defaults are Swin-B 14M's.
package struct Tag2TextConfig: Codable, Hashable, Sendable, NetworkConfig {
    package var network: String { Tag2Text.name }

    @ConfigKey("image_size") package var imageSize = 384
    @ConfigKey("patch_size") package var patchSize = 4
    @ConfigKey("embed_dim") package var visionWidth = 128
    @ConfigKey("depths") package var depths = [2, 2, 18, 2]
    @ConfigKey("num_heads") package var visionHeads = [4, 8, 16, 32]
    @ConfigKey("window_size") package var windowSize = 12
    @ConfigKey("mlp_ratio") package var mlpRatio = 4

    @ConfigKey("num_class") package var tagCount = 3429
    @ConfigKey("num_tagging_layers") package var tagLayers = 2
    @ConfigKey("num_tagging_heads") package var tagHeads = 4
    /// An image gets a tag if the sigmoid of the tag's logit exceeds this.
    @ConfigKey("threshold") package var threshold = 0.7
    /// Indices of tags that are never used; published: quarter, three, four, two, five, one.
    @ConfigKey("delete_tag_index") package var deletedTags = [127, 3265, 3338, 3351, 3355, 3359]
    /// Number of tokens to which the list of tags is cut or padded.
    @ConfigKey("num_tag_tokens") package var tagTokens = 40

    /// Number of token ids, including special tokens after the vocabulary.
    @ConfigKey("vocab_size") package var vocabularySize = 30524
    @ConfigKey("hidden_size") package var hiddenSize = 768
    @ConfigKey("num_hidden_layers") package var layers = 12
    @ConfigKey("num_attention_heads") package var heads = 12
    @ConfigKey("intermediate_size") package var intermediateSize = 3072
    @ConfigKey("max_position_embeddings") package var positions = 512
    @ConfigKey("layer_norm_eps") package var layerNormEpsilon = 1e-12

    @ConfigKey("prompt") package var prompt = "a picture of "
    @ConfigKey("num_beams") package var beams = 3
    /// Maximum length of a caption in tokens, including its prompt.
    @ConfigKey("max_length") package var maxLength = 30
    /// Minimum length of a caption in tokens, including its prompt.
    @ConfigKey("min_length") package var minLength = 10

    package init() {}

    /// Side of the square grid of patches, and widths, at every stage.
    var stageSides: [Int] { depths.indices.map { (imageSize / patchSize) >> $0 } }
    var stageWidths: [Int] { depths.indices.map { visionWidth << $0 } }
    package var imageWidth: Int { stageWidths.last ?? 0 }

    func validate() throws {
        try requirePositive(
            $imageSize, $patchSize, $visionWidth, $windowSize, $mlpRatio, $tagCount, $tagLayers,
            $tagHeads, $hiddenSize, $layers, $heads, $intermediateSize, $beams)
        try validateImage()
        try require($hiddenSize, "a multiple of \(heads) heads") { $0 % heads == 0 }
        try require($hiddenSize, "a multiple of \(tagHeads) tagging heads") { $0 % tagHeads == 0 }
        // The tagging layers are the first layers of the tag encoder.
        try require($tagLayers, "at most \(layers), the number of layers") { $0 <= layers }
        try require($tagTokens, "3 to \(positions), the number of positions") {
            $0 >= 3 && $0 <= positions
        }
        try require($maxLength, "2 to \(positions), the number of positions") {
            $0 >= 2 && $0 <= positions
        }
        try require($vocabularySize, "more than twice the \(beams) beams") { $0 > 2 * beams }
        try require($deletedTags, "indices below \(tagCount)") { $0.allSatisfy { 0..<tagCount ~= $0 } }
    }

    private func validateImage() throws {
        try require($depths, "the depth of every stage") {
            !$0.isEmpty && $0.allSatisfy { 1...1000 ~= $0 }
        }
        try require($visionHeads, "a number for each of the \(depths.count) stages") {
            $0.count == depths.count && $0.allSatisfy { $0 > 0 }
        }
        let halvings = depths.count - 1
        try require($imageSize, "a multiple of \(patchSize) pixels, halved \(halvings) times") {
            halvings < 8 && $0 % (patchSize << halvings) == 0
        }
        try require($visionHeads, "divisors of the widths \(stageWidths)") {
            zip(stageWidths, $0).allSatisfy { $0 % $1 == 0 }
        }
        try require($windowSize, "a divisor of the grids \(stageSides)") { window in
            stageSides.allSatisfy { $0 <= window || $0 % window == 0 }
        }
    }
}

/// Tag2Text: describes an image with tags and a caption.
///
/// An image encoder, a tag head over its tokens, an encoder for the tags of the image, and a text decoder.
/// Source: Huang et al. 2023 (arXiv 2303.05657), Swin-B trained on 14 million images.
/// Differs: keys and values of earlier tokens are cached instead of recomputed, with the same results.
package struct Tag2Text: Network {
    package static let name = "tag2text_swinb"
    /// Images that go through the encoders at once.
    static let imagesAtOnce = 2

    package let config: Tag2TextConfig
    /// Images `[B, R, R, 3]` (normalised) to tokens `[B, 1 + T, W]`.
    package let image: SwinTransformer
    private let head: TagHead
    private let encoder: TagEncoder
    let decoder: CaptionDecoder

    package init(_ config: Tag2TextConfig, weights: WeightScope) throws {
        try config.validate()
        self.config = config
        image = try SwinTransformer(config, weights: weights("visual_encoder"))
        // A file has these layers twice, here and as the first ones of the tag encoder; it may leave out either.
        let shared = try (0..<config.tagLayers).map { index in
            let places = ["vision_multi", "tag_encoder"].map { weights($0)("encoder")("layer")(index) }
            let present = places.first { $0("output")("dense").has("weight") } ?? places[0]
            for place in places { place.ignoreCrossLayer() }
            return try config.crossLayer(present, source: config.imageWidth)
        }
        head = try TagHead(config, weights: weights, layers: shared)
        encoder = try TagEncoder(config, weights: weights("tag_encoder"), shared: shared)
        decoder = try CaptionDecoder(config, weights: weights("text_decoder"))
    }

    /// Heads that are only used for training.
    package static func isOptional(_ tensor: String) -> Bool {
        !["visual_encoder.", "vision_multi.", "tag_encoder.", "text_decoder.", "label_embed.", "fc."]
            .contains(where: tensor.hasPrefix)
    }

    /// Logits `[B, K]` of all tags, from image tokens.
    package func tagLogits(_ tokens: Tensor, trace: Trace? = nil) throws -> Tensor {
        try head(tokens, trace: trace)
    }

    /// Indices of the tags of each image, ascending, from logits `[B, K]`.
    package func tags(_ logits: Tensor) -> [[Int]] {
        let deleted = Set(config.deletedTags)
        return (0..<logits.shape[0]).map { row in
            logits.columns(ofRow: row, withSigmoidAbove: config.threshold).filter { !deleted.contains($0) }
        }
    }

    /// Encodes the tags of images to states `[B, T, D]`.
    /// - Parameter tagTokens: token ids of the joined tags, one padded row per image.
    /// - Throws: `NetworkError.input` for rows or ids that do not fit.
    package func encode(_ tagTokens: [[Int32]], image tokens: Tensor, padding: Int32 = 0) throws -> Tensor {
        try encoder(tagTokens, image: tokens, padding: padding)
    }

    /// Logits `[B, T, V]` of the token that follows each token, given the states of the tag encoder.
    /// - Throws: `NetworkError.input` for rows or ids that do not fit.
    package func wordLogits(_ tokens: [[Int32]], states: Tensor) throws -> Tensor {
        try Self.require(
            tokens.count == states.shape[0], "a row of token ids for each of \(states.shape[0]) images",
            found: "\(tokens.count)")
        return try decoder(tokens, decoder.begin(states, capacity: tokens.first?.count ?? 0))
    }

    /// Writes a caption for each image by beam search. Returns its ids, including the prompt, and its mean
    /// log-probability.
    /// - Parameter prompt: ids at the start of every caption.
    /// - Parameter end: id that ends a caption.
    /// - Throws: `NetworkError.input` for an empty prompt or one that is too long.
    package func write(_ states: Tensor, prompt: [Int32], end: Int32) throws -> [(ids: [Int32], score: Float)]
    {
        try Self.require(
            1..<config.maxLength ~= prompt.count, "a prompt of 1 to \(config.maxLength - 1) tokens",
            found: "\(prompt.count)")
        let search = BeamSearch(
            beams: config.beams, minLength: config.minLength, maxLength: config.maxLength, end: end)
        return try decoder.write(states, prompt: prompt, search: search).map { ($0.tokens, $0.score) }
    }
}

extension NetworkDescriptor {
    static let tag2TextSwinB = NetworkDescriptor(
        Tag2Text.self, title: "Tag2Text Swin-B, tags and captions", parameters: 372_007_193,
        inputs: [
            NetworkInput("image", "B×3×R×R, normalised, R = image_size"),
            NetworkInput(
                "tag_tokens", "B×T integers, 0 pads; ids of the joined tags that are on if left out"),
            NetworkInput("tokens", "B×T integers, the beginning of a caption; for dec.logits"),
        ],
        outputs: [
            "swin.embeds", "tag.logits", "tag.indices", "enc.out", "dec.logits", "beam.ids", "beam.score",
        ],
        published: Tag2TextConfig()
    ) { config, weights, inputs, trace in
        let image = try inputs.requiredReal("image", "B×3×R×R")
        let (given, beginning) = (try inputs.tokenRows("tag_tokens"), try inputs.tokenRows("tokens"))
        let network = try Tag2Text.load(config, from: weights)
        let embeds = try network.image(image.transposed([0, 2, 3, 1]), trace: trace)
        let logits = try network.tagLogits(embeds, trace: trace)
        let tags = network.tags(logits)
        var outputs = [
            "swin.embeds": embeds, "tag.logits": logits,
            "tag.indices": padded(tags.map { $0.map(Float.init) }),
        ]
        // Networks of other tags or words than the published ones have no text of their own here.
        let captioner = try? ImageCaptioner(network: network)
        guard let rows = given ?? captioner.map({ words in tags.map(words.tagTokens) }) else {
            return outputs
        }
        let states = try network.encode(rows, image: embeds)
        trace?.record("enc.ids", padded(rows.map { $0.map(Float.init) }))
        outputs["enc.out"] = states
        outputs["dec.logits"] = try beginning.map { try network.wordLogits($0, states: states) }
        if let captioner {
            let written = try captioner.write(states)
            outputs["beam.ids"] = padded(written.map { $0.ids.map(Float.init) })
            outputs["beam.score"] = Tensor([written.count], written.map(\.score))
        }
        return outputs
    }

    /// Rows of unequal length, filled up with zeros.
    private static func padded(_ rows: [[Float]]) -> Tensor {
        let length = rows.map(\.count).max() ?? 0
        return Tensor(
            [rows.count, length], rows.flatMap { $0 + Array(repeating: 0, count: length - $0.count) })
    }
}
