import Tensor

/// Decodes texts token by token on a device, with one graph for all steps.
///
/// Graphs have fixed shapes, so every step has `beams` slots for each of I items, and room for all earlier steps. Keys and values
/// stay on the device, in the slot where they were computed. A beam is never moved: a mask shows it the slots of its ancestors.
final class DeviceDecoding {
    /// A beam that asks for its next token.
    struct Row {
        var item: Int
        /// The row of the previous step that it continues; nil in the first step.
        var parent: Int?
        var token: Int32
        /// A token that gets no probability.
        var excluded: Int?
    }

    struct Sizes: Hashable {
        var beams: Int
        /// Most tokens that a text is given.
        var steps: Int
        /// Tokens in the shortlist of each row.
        var choices: Int
        var vocabulary: Int
    }

    /// What the layers attend to while a step is recorded.
    final class Context {
        /// By layer, keys and values of what the texts are about, `[I, S, 2 D]`.
        let memories: [Tensor]
        /// `[I, 1, beams, steps · beams]`, for the result of `text(adding:)`.
        let mask: Tensor
        /// `[layers, I, (steps - 1) · beams, 2 D]`.
        private let earlier: Tensor
        fileprivate var added: [Tensor] = []

        fileprivate init(memories: [Tensor], mask: Tensor, earlier: Tensor) {
            self.memories = memories
            self.mask = mask
            self.earlier = earlier
        }

        /// Keys and values of all text tokens, given those of the new ones, `[I, beams, 2 D]`. Each layer calls it once, in order.
        func text(adding keyValues: Tensor) -> [KeyValueSegment] {
            defer { added.append(keyValues) }
            return [KeyValueSegment(earlier.entry(added.count)), KeyValueSegment(keyValues)]
        }
    }

    /// The term of the attention mask that hides a key.
    private static let hidden: Float = -1e9

    private let graph: DeviceGraph
    private let sizes: Sizes
    private let memories: [Tensor]
    private let embed: (_ tokens: [[Int32]], _ position: Int) throws -> Tensor
    private let logits: (_ tokens: Tensor, Context) -> Tensor
    /// Keys and values of every step so far, `[layers · I, beams · 2 D]`.
    private var steps: [Tensor] = []
    /// For every row of the last step, its beam in every step so far.
    private var paths: [[Int]] = []

    /// - Parameters:
    ///   - embed: rows of one token to `[rows, 1, D]`, on the host.
    ///   - logits: the decoder, from embedded tokens `[I, beams, D]` to `[I, beams, V]`.
    init(
        _ graph: DeviceGraph, _ sizes: Sizes, memories: [Tensor],
        embed: @escaping (_ tokens: [[Int32]], _ position: Int) throws -> Tensor,
        logits: @escaping (_ tokens: Tensor, Context) -> Tensor
    ) {
        self.graph = graph
        self.sizes = sizes
        self.memories = memories
        self.embed = embed
        self.logits = logits
    }

    private var items: Int { memories[0].shape[0] }
    private var earlierSteps: Int { max(1, sizes.steps - 1) }

    /// The best tokens after each row. An item has at most `beams` rows.
    func step(_ rows: [Row]) throws -> TokenShortlist {
        let slots = assignSlots(to: rows)
        var tokens = [[Int32]](repeating: [0], count: items * sizes.beams)
        // Each slot may exclude one token from the choice. No token has a negative id.
        let noToken: Float = -1
        let excluded = Tensor([tokens.count, 1], filledWith: noToken)
        for (row, slot) in zip(rows, slots) {
            tokens[slot] = [row.token]
            excluded.pointer[slot] = row.excluded.map { Float($0) } ?? noToken
        }
        let embedded = try embed(tokens, steps.count).reshaped([items, sizes.beams, -1])

        // Steps that are still to come are hidden, so any finite numbers can stand in for them.
        let filler =
            steps.first ?? Tensor([memories.count * items, sizes.beams * memories[0].width], filledWith: 0)
        let earlier = steps + Array(repeating: filler, count: earlierSteps - steps.count)
        // Says which values to compare when a device's results are checked against the CPU's; see `record` for the two outputs.
        let comparison = CPUComparison(pairs: { outputs in
            TokenShortlist.pairs(table: outputs[0].device, logits: outputs[0].cpu, excluded: excluded) + [
                outputs[1]
            ]
        })
        let outputs = try graph(
            [embedded, mask(for: slots), excluded] + memories + earlier, variant: sizes,
            comparison: comparison, record)
        steps.append(outputs[1])
        return TokenShortlist(
            outputs[0].gathered(rows: slots), excluded: rows.map(\.excluded), vocabulary: sizes.vocabulary)
    }

    /// Returns each row's place among the slots of all items, and extends the paths.
    private func assignSlots(to rows: [Row]) -> [Int] {
        var usedBeams = [Int](repeating: 0, count: items)
        var slots: [Int] = []
        var longerPaths: [[Int]] = []
        for row in rows {
            let beam = usedBeams[row.item]
            precondition(beam < sizes.beams, "more than \(sizes.beams) rows of one item")
            usedBeams[row.item] += 1
            slots.append(row.item * sizes.beams + beam)
            let ancestors = row.parent.map { paths[$0] } ?? []
            longerPaths.append(ancestors + [beam])
        }
        paths = longerPaths
        return slots
    }

    private func mask(for slots: [Int]) -> Tensor {
        let beams = sizes.beams
        let keys = (earlierSteps + 1) * beams
        let mask = Tensor([items, 1, beams, keys], filledWith: Self.hidden)
        let terms = mask.pointer
        // Every slot sees its own token, so that the results of unused ones stay finite too.
        for slot in 0..<items * beams { terms[slot * keys + earlierSteps * beams + slot % beams] = 0 }
        for (slot, path) in zip(slots, paths) {
            for step in steps.indices { terms[slot * keys + step * beams + path[step]] = 0 }
        }
        return mask
    }

    /// The graph of `step`, whose results are the shortlist and the new keys and values. The CPU gives all logits instead of
    /// a shortlist.
    private func record(_ inputs: [Tensor]) -> [Tensor] {
        let layers = memories.count
        let earlier = Tensor.joined(inputs.suffix(earlierSteps)).reshaped([
            layers, items, -1, memories[0].width,
        ])
        // As in `step`, these three inputs are followed by each layer's memory, and then by the earlier steps.
        let (embedded, mask, excluded) = (inputs[0], inputs[1], inputs[2])
        let context = Context(memories: Array(inputs[3..<3 + layers]), mask: mask, earlier: earlier)
        let logits = logits(embedded, context).reshaped([-1, sizes.vocabulary])
        let added = Tensor.stacked(context.added).reshaped([layers * items, -1]).keptOnDevice()
        guard DeviceGraph.isRecording else { return [logits, added] }
        return [TokenShortlist.table(of: logits, count: sizes.choices, excluded: excluded), added]
    }
}
