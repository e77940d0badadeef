import Checkpoints
import Tensor

// The text side of Tag2Text, which captions an image in three steps. `TagHead` finds which tags, such as "dog", the image has.
// `TagEncoder` reads those tags together with the image. `CaptionDecoder` writes the caption from the result.
//
// A layer's *memory* is the keys and values of the tokens that it attends to. D is the width of text tokens, W that of image
// tokens, K the number of tags and V the size of the vocabulary. A *row* of the decoder is one unfinished caption (a beam).

extension Tag2TextConfig {
    /// A layer that attends to tokens of width `source` and then feeds forward.
    func crossLayer(_ scope: WeightScope, source: Int) throws -> BERTCrossLayer {
        try BERTCrossLayer(
            scope, attention: "crossattention", width: hiddenSize, source: source, inner: intermediateSize,
            epsilon: Float(layerNormEpsilon))
    }
}

/// A full layer: self-attention, then attention to other tokens and feed-forward.
struct TextLayer: Sendable {
    let selfAttention: BERTSelfAttention
    let cross: BERTCrossLayer

    init(_ scope: WeightScope, _ config: Tag2TextConfig, cross: BERTCrossLayer) throws {
        selfAttention = try BERTSelfAttention(
            scope("attention"), width: config.hiddenSize, heads: config.heads,
            epsilon: Float(config.layerNormEpsilon))
        self.cross = cross
    }
}

extension WeightScope {
    /// Marks all tensors of a cross-layer, for those that a file repeats elsewhere.
    func ignoreCrossLayer() {
        let dense = ["intermediate.dense", "output.dense", "output.LayerNorm"]
        let attention = ["self.query", "self.key", "self.value", "output.dense", "output.LayerNorm"]
        for name in dense + attention.map({ "crossattention." + $0 }) {
            for part in ["weight", "bias"] { ignore("\(name).\(part)") }
        }
    }

    /// The tensor that a file holds under several names: the last of them that it has, or the last one.
    func tied(_ names: [String], _ shape: [Int]) throws -> Tensor {
        let name = names.last(where: has) ?? names[names.count - 1]
        for other in names where other != name { ignore(other) }
        return try tensor(name, shape)
    }
}

/// Which tags an image has: every tag's embedding queries the image's tokens.
///
/// `logit_k = Σ_d W[k, d] x[k, d] + b[k]` after layers of attention to the image and feed-forward.
/// Shapes: image tokens `[B, T, W]` to logits `[B, K]`.
/// Source: Query2Label (arXiv 2107.10834), as used by Tag2Text.
struct TagHead: Sendable {
    private let layers: [BERTCrossLayer]
    private let heads: Int
    private let embedding: Tensor
    /// Queries of the first layer, which are the same for every image.
    private let queries: Tensor
    private let weight: Tensor
    private let bias: Tensor
    private let graph = DeviceGraph(capacity: 1)

    init(_ config: Tag2TextConfig, weights scope: WeightScope, layers: [BERTCrossLayer]) throws {
        (self.layers, heads) = (layers, config.tagHeads)
        let (count, width) = (config.tagCount, config.hiddenSize)
        embedding = try scope("label_embed").tensor("weight", [count, width]).reshaped([1, count, width])
        queries = layers[0].attention.queries(embedding)
        weight = try scope("fc").tensor("W", [1, count, width])
        bias = try scope("fc").tensor("b", [1, count])
    }

    func callAsFunction(_ image: Tensor, trace: Trace? = nil) throws -> Tensor {
        try graph(image, batch: 1) { logits(of: $0, trace: trace) }
    }

    private func logits(of image: Tensor, trace: Trace?) -> Tensor {
        // An image's tags are thousands of rows: several images at once would only need more memory.
        let hidden = (0..<image.shape[0]).map { entry in
            var h = embedding
            for (index, layer) in layers.enumerated() {
                h = layer.attention(
                    h, memory: layer.attention.memory(image[entry..<entry + 1]), heads: heads,
                    queries: index == 0 ? queries : nil)
                h = layer.feedForward(h)
            }
            // Only a trace needs the hidden states `[1, K, D]`. Otherwise they are reduced to logits at once.
            return trace == nil ? logits(h) : h
        }
        guard let trace else { return .stacked(hidden) }
        trace.record("tag.hidden", .stacked(hidden))
        return .stacked(hidden.map(logits))
    }

    /// `[1, K, D]` to `[1, K]`. Sums in Double.
    private func logits(_ hidden: Tensor) -> Tensor { hidden.rowProducts(with: weight, bias: bias) }
}

/// Reads the list of tags beside the image, for the decoder to put into words.
///
/// Embedding, then layers of self-attention (padding hidden), attention to the image, feed-forward.
/// Shapes: B rows of T ids, image tokens `[B, I, W]`, to `[B, T, D]`.
struct TagEncoder: Sendable {
    /// What the scores of padding are lowered by.
    private static let paddingTerm: Float = -10000

    private let embedding: BERTEmbedding
    private let layers: [TextLayer]
    private let heads: Int
    private let graph = DeviceGraph(capacity: 1)

    /// - Parameter shared: the tag head's layers, which are the first layers here.
    init(_ config: Tag2TextConfig, weights scope: WeightScope, shared: [BERTCrossLayer]) throws {
        heads = config.heads
        embedding = try BERTEmbedding(
            scope("embeddings"), network: Tag2Text.name, vocabulary: config.vocabularySize,
            width: config.hiddenSize, positions: config.positions, epsilon: Float(config.layerNormEpsilon))
        layers = try (0..<config.layers).map { index in
            let layer = scope("encoder")("layer")(index)
            return try TextLayer(
                layer, config,
                cross: index < shared.count
                    ? shared[index] : config.crossLayer(layer, source: config.imageWidth))
        }
    }

    /// - Parameter padding: id of the padding.
    func callAsFunction(_ tokens: [[Int32]], image: Tensor, padding: Int32) throws -> Tensor {
        try Tag2Text.require(
            tokens.count == image.shape[0], "a row of tag tokens for each of \(image.shape[0]) images",
            found: "\(tokens.count)")
        let embedded = try embedding(tokens)
        let mask = Tensor(
            [tokens.count, 1, 1, tokens[0].count],
            tokens.flatMap { $0.map { $0 == padding ? Self.paddingTerm : 0 } })
        return try graph([embedded, mask, image], batch: Tag2Text.imagesAtOnce) { inputs in
            [states(of: inputs[0], mask: inputs[1], image: inputs[2])]
        }[0]
    }

    private func states(of embedded: Tensor, mask: Tensor, image: Tensor) -> Tensor {
        var h = embedded
        for layer in layers {
            h = layer.selfAttention(h, bias: AttentionBias(mask))
            let attention = layer.cross.attention
            h = layer.cross.feedForward(attention(h, memory: attention.memory(image), heads: heads))
        }
        return h
    }
}

/// Writes captions token by token.
///
/// Embedding, layers of causal self-attention, attention to the tag encoder's states (padding included) and
/// feed-forward; then a dense layer with GELU and norm, and one logit for every word, tied to the embedding.
/// Source: the text decoder of BLIP (arXiv 2201.12086), as used by Tag2Text.
struct CaptionDecoder: Sendable {
    private let embedding: BERTEmbedding
    private let layers: [TextLayer]
    private let heads: Int
    private let width: Int
    private let transform: Linear
    private let norm: LayerNorm
    private let words: Linear
    private let memoryGraph = DeviceGraph(capacity: 1)
    private let stepGraph = DeviceGraph(capacity: 1)

    /// Captions that a device writes at once.
    private static let captionsAtOnce = 8

    init(_ config: Tag2TextConfig, weights scope: WeightScope) throws {
        (heads, width) = (config.heads, config.hiddenSize)
        let (vocabulary, epsilon) = (config.vocabularySize, Float(config.layerNormEpsilon))
        let last = scope("cls")("predictions")("decoder")
        // The embedding and the output layer share one table `[V, D]`.
        let table =
            last.has("token_ids")
            ? try last.vocabularyTable(network: Tag2Text.name, vocabulary: vocabulary, width: width)
            : try scope.tied(
                ["bert.embeddings.word_embeddings.weight", "cls.predictions.decoder.weight"],
                [vocabulary, width])
        embedding = try BERTEmbedding(
            scope("bert")("embeddings"), network: Tag2Text.name, vocabulary: vocabulary, width: width,
            positions: config.positions, epsilon: epsilon, words: table)
        layers = try (0..<config.layers).map { index in
            let layer = scope("bert")("encoder")("layer")(index)
            return try TextLayer(layer, config, cross: config.crossLayer(layer, source: config.hiddenSize))
        }
        let predictions = scope("cls")("predictions")
        transform = try Linear(predictions("transform")("dense"), input: width, output: width)
        norm = try LayerNorm(predictions("transform")("LayerNorm"), width: width, epsilon: epsilon)
        words = Linear(weight: table, bias: try predictions.tied(["bias", "decoder.bias"], [vocabulary]))
    }

    /// A caption for each entry of the tag encoder's states `[B, T, D]`.
    func write(_ states: Tensor, prompt: [Int32], search: BeamSearch) throws -> [BeamSearch.Result] {
        let count = states.shape[0]
        if DeviceGraph.isActive {
            return try stride(from: 0, to: count, by: Self.captionsAtOnce).flatMap { start in
                try writeOnDevice(states[start..<min(start + Self.captionsAtOnce, count)], prompt, search)
            }
        }
        let state = begin(states, capacity: search.maxLength)
        return try search.run(prompts: Array(repeating: prompt, count: count)) { step in
            state.select(rows: step.parents, images: step.searches)
            // Only the tokens that the caches lack are computed: the whole prompt at first, and then one in each step.
            return try last(step.sequences.map { Array($0[state.count...]) }, state)
        }
    }

    /// The same on a device such as a GPU. Its graphs have fixed shapes, so the states are padded to `captionsAtOnce` entries,
    /// and every step takes exactly one token for each row.
    private func writeOnDevice(_ states: Tensor, _ prompt: [Int32], _ search: BeamSearch) throws
        -> [BeamSearch.Result]
    {
        let memories = try memoryGraph([states.padded(toEntries: Self.captionsAtOnce)]) { inputs in
            layers.map { $0.cross.attention.memory(inputs[0]).keptOnDevice() }
        }
        // The search wants two tokens for each beam, and passes over the end token while a caption is short.
        let sizes = DeviceDecoding.Sizes(
            beams: search.beams, steps: search.maxLength - 1, choices: 2 * search.beams + 1,
            vocabulary: words.outputWidth)
        let decoding = DeviceDecoding(
            stepGraph, sizes, memories: memories, embed: embedding.callAsFunction, logits: recordedStep)

        var imageOfRow = Array(0..<states.shape[0])
        var hasBegun = false
        func advance(_ tokens: [Int32], parents: [Int]) throws -> TokenShortlist {
            let rows = zip(tokens, parents).map { token, parent in
                DeviceDecoding.Row(item: imageOfRow[parent], parent: hasBegun ? parent : nil, token: token)
            }
            imageOfRow = rows.map(\.item)
            hasBegun = true
            return try decoding.step(rows)
        }
        // The prompt is fed in token by token, with one row for each image. Its last token is the search's first step.
        for token in prompt.dropLast() {
            _ = try advance(Array(repeating: token, count: imageOfRow.count), parents: imageOfRow)
        }
        return try search.run(prompts: Array(repeating: prompt, count: imageOfRow.count)) { step in
            try advance(step.sequences.compactMap(\.last), parents: step.parents)
        }
    }

    /// One step as a device's graph records it: from embedded tokens `[images, beams, D]` to logits `[images, beams, V]`.
    private func recordedStep(_ tokens: Tensor, _ context: DeviceDecoding.Context) -> Tensor {
        var h = tokens
        for (layer, memory) in zip(layers, context.memories) {
            h = layer.selfAttention(h, context: context)
            h = layer.cross.feedForward(layer.cross.attention(h, memory: memory, heads: heads))
        }
        return logits(h)
    }

    /// The decoder before its first token.
    /// - Parameter states: of the tag encoder, `[B, T, D]`: one row of tokens to begin with for each.
    /// - Parameter capacity: most tokens of a row.
    func begin(_ states: Tensor, capacity: Int) -> CaptionState {
        CaptionState(
            memories: layers.map { $0.cross.attention.memory(states) },
            caches: layers.map { _ in
                KeyValueCache(rows: states.shape[0], capacity: capacity, width: width)
            })
    }

    /// Logits `[R, T, V]` after each of the T new ids of R rows. Only the first ids may be several.
    func callAsFunction(_ ids: [[Int32]], _ state: CaptionState) throws -> Tensor {
        logits(try hidden(ids, state))
    }

    /// Logits `[R, V]` after the last of the new ids.
    private func last(_ ids: [[Int32]], _ state: CaptionState) throws -> Tensor {
        let h = try hidden(ids, state)
        return logits(h.tokens(at: Array(repeating: h.shape[1] - 1, count: h.shape[0])))
    }

    private func hidden(_ ids: [[Int32]], _ state: CaptionState) throws -> Tensor {
        var h = try embedding(ids, start: state.count)
        for (index, layer) in layers.enumerated() {
            h = layer.selfAttention(h, cache: state.caches[index])
            h = layer.cross.attention(h, memory: state.memories[index], heads: heads)
            h = layer.cross.feedForward(h)
        }
        return h
    }

    private func logits(_ hidden: Tensor) -> Tensor { words(norm(transform(hidden, activation: .gelu))) }
}

/// What the decoder keeps between tokens. Rows are sorted by image, as many for each.
final class CaptionState {
    /// Keys and values of the tag encoder's states, a tensor a layer.
    private(set) var memories: [Tensor]
    let caches: [KeyValueCache]

    init(memories: [Tensor], caches: [KeyValueCache]) { (self.memories, self.caches) = (memories, caches) }

    /// The number of tokens that each row has so far.
    var count: Int { caches.first?.count ?? 0 }

    /// Row r becomes what row `rows[r]` was, and of the images those numbered `images` stay.
    func select(rows: [Int], images: [Int]) {
        for cache in caches { cache.select(rows) }
        guard let first = memories.first, images != Array(0..<first.shape[0]) else { return }
        memories = memories.map { memory in .stacked(images.map { memory[$0..<$0 + 1] }) }
    }
}
