import Checkpoints
import Tensor

/// Describes regions of an image in words: region tokens first, then text, through one BERT encoder.
///
/// Region tokens see each other, a text token sees all regions' tokens and the text up to itself. Region tokens never
/// see text, so their keys and values are computed once a region, and those of text once a token; under this mask the
/// results are those of running the whole sequence again.
///
/// Shapes: region features are `[N, s, s, C]` for N regions of s × s cells, and each cell becomes one token of width D. V is the
/// size of the vocabulary. A layer's *memory* is the keys and values of some tokens side by side, of width 2 D. A *row* is one
/// unfinished description (a beam) of one region, and A is the number of rows in a step.
///
/// On the CPU, `step` computes just those rows. A device such as a GPU runs recorded graphs of fixed shapes, so
/// `describeOnDevice` always computes I = `regionsAtOnce` regions with K beams each.
/// Source: Wu et al. 2022 (arXiv 2212.00280).
struct RegionTextDecoder: Sendable {
    private let projection: Linear
    private let projectionNorm: LayerNorm
    private let embedding: TokenEmbedding
    private let embeddingNorm: LayerNorm
    private let layers: [BERTCrossLayer]
    private let heads: Int
    private let output: Linear
    /// For a device: the graph that computes the memories of the regions, and the graph of one decoding step.
    private let regionGraph = DeviceGraph(capacity: 1)
    private let stepGraph = DeviceGraph(capacity: 1)

    /// Most regions of one call of `describe`, so that memory stays bounded.
    static let regionsAtOnce = 16

    init(_ scope: WeightScope, _ config: GRiTConfig) throws {
        let (width, tables) = (config.textWidth, scope("embedding"))
        let projected = scope("object_feature_projection")
        projection = try Linear(projected(0), input: config.pyramidWidth, output: width)
        projectionNorm = try LayerNorm(projected(1), width: width, epsilon: 1e-5)
        embedding = try TokenEmbedding(
            GRiT.name, tables("words"), vocabulary: config.vocabularySize,
            positions: tables("positions").tensor("weight", [config.textPositions, width]))
        embeddingNorm = try LayerNorm(tables("layer_norm"), width: width, epsilon: 1e-8)
        layers = try (0..<config.textLayers).map {
            try BERTCrossLayer(
                scope("transformer")("encoder")("layer")($0), attention: "attention", width: width,
                inner: config.textInnerWidth, epsilon: 1e-12)
        }
        heads = config.textHeads
        // The output layer shares its matrix with the word embedding, so the checkpoint's second copy is not read.
        scope("output").ignore("weight")
        output = Linear(
            weight: embedding.tokens, bias: try scope("output").tensor("bias", [config.vocabularySize]))
    }

    /// Region features as tokens `[N, s · s, D]`.
    func projected(_ features: Tensor) -> Tensor {
        let cells = features.shape[1] * features.shape[2]
        return projectionNorm(projection(features.reshaped([features.shape[0], cells, features.width])))
    }

    /// The descriptions of regions that the search ends with, best first.
    ///
    /// Memory: keys and values of every region in every layer, for the published model 7 MiB a region.
    func describe(_ features: Tensor, search: RegionTextSearch) throws -> [[RegionTextSearch.Hypothesis]] {
        if DeviceGraph.isActive { return try describeOnDevice(features, search: search) }
        let cache = RegionTextCache(regions: memories(of: projected(features)))
        return try search.run(items: cache.regionCount) { rows, _ in try step(rows, cache) }
    }

    private func describeOnDevice(_ features: Tensor, search: RegionTextSearch) throws
        -> [[RegionTextSearch.Hypothesis]]
    {
        // One tensor `[I, s · s, 2 D]` for each layer. Padding fills the batch up to I regions; the search never asks for those.
        let regions = try regionGraph([features.padded(toEntries: Self.regionsAtOnce)]) { inputs in
            memories(of: projected(inputs[0])).map { $0.keptOnDevice() }
        }
        // The begin token is given, so there is one step fewer than tokens. The device returns only a shortlist of tokens for
        // each row, which must serve the first step (`beams` tokens) and the later ones (`candidatesPerBeam`).
        let sizes = DeviceDecoding.Sizes(
            beams: search.beams, steps: search.maximumTokens - 1,
            choices: max(search.beams, search.candidatesPerBeam), vocabulary: output.outputWidth)
        let decoding = DeviceDecoding(
            stepGraph, sizes, memories: regions, embed: embedding.callAsFunction, logits: recordedStep)
        return try search.run(items: features.shape[0]) { rows, length in
            // After the first step, a token may not follow itself. The device must know that, because it normalises the scores.
            try decoding.step(
                rows.map { row in
                    DeviceDecoding.Row(
                        item: row.item, parent: row.parent, token: Int32(row.token),
                        excluded: length > 1 ? row.token : nil)
                })
        }
    }

    /// One decoding step as a device's graph records it: from the embedded last tokens `[I, K, D]` to logits `[I, K, V]`.
    private func recordedStep(_ tokens: Tensor, _ context: DeviceDecoding.Context) -> Tensor {
        // The bias is added to the attention scores. Its first part, `[I, 1, K, s · s]`, is zero, so every beam sees its whole
        // region. Its second part, `[I, 1, K, steps · K]`, hides the text tokens that do not belong to the beam.
        let wholeRegion = Tensor(
            context.mask.shape.dropLast() + [context.memories[0].shape[1]], filledWith: 0)
        let bias = AttentionBias(.joined(wholeRegion, context.mask))
        var h = embeddingNorm(tokens)
        for (layer, region) in zip(layers, context.memories) {
            // The keys are in the order of the bias: region tokens, earlier text tokens, and those of this step.
            let segments = [KeyValueSegment(region)] + context.text(adding: layer.attention.memory(h))
            h = layer.feedForward(layer.attention(h, segments: segments, bias: bias, heads: heads))
        }
        return output(h)
    }

    /// Logits `[N, T, V]` after each of the T tokens of a prefix that all regions share.
    ///
    /// - Parameter tokens: region tokens `[N, s · s, D]`.
    func logits(_ tokens: Tensor, prefix: [Int]) throws -> Tensor {
        let (cache, regions) = (RegionTextCache(regions: memories(of: tokens)), 0..<tokens.shape[0])
        let steps = try prefix.enumerated().map { position, token in
            try step(regions.map { .init(item: $0, parent: position == 0 ? nil : $0, token: token) }, cache)
        }
        return Tensor.joined(steps).reshaped([regions.count, prefix.count, output.outputWidth])
    }

    /// From region tokens `[N, s · s, D]` to their keys and values, `[N, s · s, 2 D]` for each layer.
    private func memories(of tokens: Tensor) -> [Tensor] {
        var (h, kept) = (tokens, [Tensor]())
        for (index, layer) in layers.enumerated() {
            kept.append(layer.attention.memory(h))
            // Nobody reads what the last layer makes of the regions.
            if index < layers.count - 1 {
                h = layer.feedForward(layer.attention(h, memory: kept[index], heads: heads))
            }
        }
        return kept
    }

    /// Logits `[A, V]` of the token after every row's last one.
    private func step(_ rows: [RegionTextSearch.Row], _ cache: RegionTextCache) throws -> Tensor {
        cache.advance(rows)
        let tokens = try embedding(rows.map { [Int32($0.token)] }, start: cache.length - 1)
        var h = embeddingNorm(tokens.reshaped([rows.count, tokens.width]))
        for (index, layer) in layers.enumerated() {
            cache.append(layer.attention.memory(h), layer: index)
            let runs = rows.indices.map { cache.runs(row: $0, layer: index) }
            h = layer.feedForward(layer.attention(h, runs: runs, heads: heads))
        }
        return output(h)
    }
}

/// The keys and values that decoding on the CPU has computed so far. They are never copied when a beam branches: each row
/// remembers which row it continued in every step, and attention reads them there.
final class RegionTextCache {
    /// Of region tokens, by layer: `[N, s · s, 2 D]`.
    private let regions: [Tensor]
    /// Of text tokens, by layer and step: `[A, 2 D]`.
    private var steps: [[Tensor]]
    /// For every row of the latest step, its region and its row in every step so far.
    private var histories: [(item: Int, rows: [Int])] = []
    /// The number of text tokens in each row of the latest step.
    private(set) var length = 0

    init(regions: [Tensor]) {
        self.regions = regions
        steps = Array(repeating: [], count: regions.count)
    }

    var regionCount: Int { regions[0].shape[0] }

    /// Starts a step whose rows go on from rows of the step before.
    func advance(_ rows: [RegionTextSearch.Row]) {
        histories = rows.enumerated().map { index, row in
            (row.item, (row.parent.map { histories[$0].rows } ?? []) + [index])
        }
        length += 1
    }

    func append(_ keyValues: Tensor, layer: Int) { steps[layer].append(keyValues) }

    /// What a row attends to: all tokens of its region, then its own text token from each step.
    func runs(row: Int, layer: Int) -> [KeyValueRun] {
        let (item, rows) = histories[row]
        let count = regions[layer].shape[1]
        return [KeyValueRun(regions[layer], first: item * count, count: count)]
            + zip(steps[layer], rows).map { KeyValueRun($0, first: $1, count: 1) }
    }
}

/// Finds descriptions token by token: greedily with one beam, or keeping the best few.
///
/// The K best first tokens start the beams. In every later step the token that a beam has just produced is ruled out,
/// each open beam offers its best continuations, and the K best sums of log-probabilities go on; a beam that has
/// produced the end token stays as it is. An *item* is one thing to describe, such as a region. Items never influence each other.
/// Source: Wu et al. 2022 (arXiv 2212.00280), GRiT's decoder.
package struct RegionTextSearch: Sendable {
    /// A beam of one item that asks for the logits of its next token.
    package struct Row: Sendable {
        package let item: Int
        /// The row of the step before that this one goes on from; nil in the first step.
        package let parent: Int?
        package let token: Int
    }

    /// A description: tokens from the begin token up to and including the first end token, if there is one.
    package struct Hypothesis: Sendable {
        package var tokens: [Int]
        /// The sum of the log-probabilities of the generated tokens.
        package var sum: Double
        package var hasEnded: Bool
        /// Its row in the last step.
        fileprivate var row: Int?

        /// Mean log-probability of the generated tokens, the first end token included.
        package var meanLogProbability: Float { Float(sum / Double(max(1, tokens.count - 1))) }
    }

    package let beginToken: Int
    package let endToken: Int
    /// The most tokens of a description, the begin token included.
    package let maximumTokens: Int
    package var beams = 1
    package var candidatesPerBeam = 1

    package init(
        beginToken: Int, endToken: Int, maximumTokens: Int, beams: Int = 1, candidatesPerBeam: Int = 1
    ) {
        (self.beginToken, self.endToken, self.maximumTokens) = (beginToken, endToken, maximumTokens)
        (self.beams, self.candidatesPerBeam) = (beams, candidatesPerBeam)
    }

    /// The beams of every item, best sum first.
    ///
    /// - Parameter step: logits `[rows, V]` of the next token of every row; the rows of an item stand together.
    package func run<Logits: NextTokens>(items: Int, step: (_ rows: [Row], _ length: Int) throws -> Logits)
        rethrows
        -> [[Hypothesis]]
    {
        let start = Hypothesis(tokens: [beginToken], sum: 0, hasEnded: false, row: nil)
        var beamsByItem = [[Hypothesis]](repeating: [start], count: items)
        for length in 1..<maximumTokens {
            var rows: [Row] = []
            for item in 0..<items {
                for beam in beamsByItem[item].indices where !beamsByItem[item][beam].hasEnded {
                    let hypothesis = beamsByItem[item][beam]
                    rows.append(Row(item: item, parent: hypothesis.row, token: hypothesis.tokens.last!))
                    beamsByItem[item][beam].row = rows.count - 1
                }
            }
            guard !rows.isEmpty else { break }
            let logits = try step(rows, length)
            for item in 0..<items {
                beamsByItem[item] = continued(beamsByItem[item], logits: logits, isFirst: length == 1)
            }
        }
        return beamsByItem
    }

    /// Extends the unfinished beams of one item by a token, and returns the best beams. Ties keep their order.
    private func continued(_ beams: [Hypothesis], logits: some NextTokens, isFirst: Bool) -> [Hypothesis] {
        guard beams.contains(where: { !$0.hasEnded }) else { return beams }
        var candidates: [Hypothesis] = []
        for beam in beams {
            guard !beam.hasEnded, let row = beam.row else {
                candidates.append(beam)
                continue
            }
            let count = isFirst ? self.beams : candidatesPerBeam
            // A token may not follow itself.
            let previous = isFirst ? nil : beam.tokens.last
            let (highest, logSum) = logits.logSum(ofRow: row, without: previous)
            // `bestTokens` scores a token as logit − highest − normalizer + start, in Float. The zeros make it return the plain
            // logits. They become log-probabilities below, where the subtraction is done in Double.
            let choices = logits.bestTokens(
                count, ofRow: row, without: previous, highest: 0, normalizer: 0, start: 0)
            for choice in choices {
                var next = beam
                next.tokens.append(Int(choice.token))
                next.sum += Double(Float(Double(choice.score) - (Double(highest) + logSum)))
                next.hasEnded = next.tokens.last == endToken
                candidates.append(next)
            }
        }
        let order = candidates.indices.sorted {
            candidates[$0].sum != candidates[$1].sum ? candidates[$0].sum > candidates[$1].sum : $0 < $1
        }
        return order.prefix(self.beams).map { candidates[$0] }
    }
}
