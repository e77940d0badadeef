import Checkpoints
import Tensor

/// The Swin transformer that encodes images for Tag2Text.
///
/// Patches, stages of windowed attention with merging of 2×2 neighbours between them, final norm. The mean of all
/// tokens is put in front of them.
/// Shapes: `[B, R, R, 3]` (normalised) to `[B, 1 + T, D]`.
/// Source: Liu et al. 2021 (arXiv 2103.14030), as used by Tag2Text.
/// Differs: relative positions for another window size are an error; the reference resamples them.
package struct SwinTransformer: Sendable {
    private let imageSize: Int
    private let patches: PatchEmbedding
    private let patchNorm: LayerNorm
    private let stages: [[SwinBlock]]
    private let merges: [PatchMerging]
    private let norm: LayerNorm
    private let graph = DeviceGraph()

    init(_ config: Tag2TextConfig, weights scope: WeightScope) throws {
        let (widths, sides, patch) = (config.stageWidths, config.stageSides, scope("patch_embed"))
        imageSize = config.imageSize
        patches = try PatchEmbedding(
            patch("proj"), patch: config.patchSize, width: config.visionWidth, bias: true)
        patchNorm = try LayerNorm(patch("norm"), width: config.visionWidth, epsilon: 1e-5)
        stages = try config.depths.indices.map { stage in
            // Blocks of one kind cut the grid alike.
            let partitions = [false, true].map {
                WindowPartition(side: sides[stage], window: config.windowSize, isShifted: $0)
            }
            return try (0..<config.depths[stage]).map { block in
                try SwinBlock(
                    scope("layers")(stage)("blocks")(block), width: widths[stage],
                    heads: config.visionHeads[stage],
                    inner: config.mlpRatio * widths[stage], partition: partitions[block % 2])
            }
        }
        merges = try config.depths.indices.dropLast().map {
            try PatchMerging(scope("layers")($0)("downsample"), side: sides[$0], width: widths[$0])
        }
        norm = try LayerNorm(scope("norm"), width: config.imageWidth, epsilon: 1e-5)
    }

    package func callAsFunction(_ images: Tensor, trace: Trace? = nil) throws -> Tensor {
        try Tag2Text.check(
            images, "B, H, W, C", images.shape.dropFirst() == [imageSize, imageSize, 3],
            "images of \(imageSize)×\(imageSize) pixels, 3 channels")
        return try graph(images, batch: Tag2Text.imagesAtOnce) { tokens(of: $0, trace: trace) }
    }

    private func tokens(of images: Tensor, trace: Trace?) -> Tensor {
        var h = patchNorm(patches(images))
        trace?.record("swin.patch_embed", h)
        for (index, blocks) in stages.enumerated() {
            for block in blocks { h = block(h) }
            if merges.indices.contains(index) { h = merges[index](h) }
            trace?.record("swin.stage\(index)", h)
        }
        return withMean(norm(h))
    }

    /// `[B, T, D]` with the mean of all tokens in front. Sums in Double.
    private func withMean(_ tokens: Tensor) -> Tensor {
        let (batch, count, width) = (tokens.shape[0], tokens.shape[1], tokens.width)
        let means = tokens.transposed([0, 2, 1]).meanOfLastAxis()
        return Tensor.joined(means, tokens.reshaped([batch, count * width])).reshaped([
            batch, count + 1, width,
        ])
    }
}

/// Joins 2×2 neighbours to one token of twice the width: concatenation, norm, linear layer.
///
/// The four come in the order upper left, lower left, upper right, lower right.
/// Shapes: `[B, side · side, D]` to `[B, side · side / 4, 2 D]`.
struct PatchMerging: Sendable {
    private let side: Int
    private let norm: LayerNorm
    private let reduction: Linear

    init(_ scope: WeightScope, side: Int, width: Int) throws {
        self.side = side
        norm = try LayerNorm(scope("norm"), width: 4 * width, epsilon: 1e-5)
        reduction = try Linear(scope("reduction"), input: 4 * width, output: 2 * width, bias: false)
    }

    func callAsFunction(_ tokens: Tensor) -> Tensor {
        let (batch, half, width) = (tokens.shape[0], side / 2, tokens.width)
        let neighbours = tokens.reshaped([batch, half, 2, half, 2, width]).transposed([0, 1, 3, 4, 2, 5])
        return reduction(norm(neighbours.reshaped([batch, half * half, 4 * width])))
    }
}

/// A Swin block: `h += proj(attention in windows(norm1(h)))`, `h += fc2(gelu(fc1(norm2(h))))`.
///
/// Shapes: `[B, side · side, D]` to the same, tokens row-major over the grid.
struct SwinBlock: Sendable {
    private let block: PreNormBlock
    private let partition: WindowPartition
    private let order, places: [Int]
    private let bias: AttentionBias
    private let heads: Int

    init(
        _ scope: WeightScope, width: Int, heads: Int, inner: Int, partition: WindowPartition
    ) throws {
        (self.heads, self.partition) = (heads, partition)
        (order, places) = (partition.order, partition.places)
        let (attention, span) = (scope("attn"), 2 * partition.window - 1)
        bias = partition.bias(try attention.tensor("relative_position_bias_table", [span * span, heads]))
        attention.ignore("relative_position_index")
        scope.ignore("attn_mask")
        block = try PreNormBlock(scope, width: width, inner: inner, heads: heads, epsilon: 1e-5)
    }

    func callAsFunction(_ tokens: Tensor) -> Tensor {
        let joint = block.queryKeyValue(block.norm1(tokens), order: order)
            .reshaped([-1, partition.area, 3 * tokens.width])
        let attended = selfAttention(joint, heads: heads, bias: bias).reshaped(tokens.shape)
        return block.feedForward(block.output(attended, order: places, residual: tokens))
    }
}

/// How a Swin block cuts a square grid of tokens into square windows, and which pairs of a window's tokens attend.
///
/// Shifted blocks roll the grid by half a window first; tokens that only the roll brought together do not attend.
/// Source: Liu et al. 2021, Swin Transformer (arXiv 2103.14030), section 3.2.
struct WindowPartition: Sendable {
    let window: Int
    let shift: Int
    private let side: Int

    /// - Parameter side: of the grid, a multiple of the window; a grid of one window is never shifted.
    init(side: Int, window: Int, isShifted: Bool) {
        self.side = side
        self.window = min(window, side)
        shift = isShifted && side > window ? window / 2 : 0
    }

    var area: Int { window * window }
    private var across: Int { side / window }

    /// Token of the grid that stands at each place of the windows.
    var order: [Int] {
        (0..<side * side).map { place in
            let (cell, inside) = (place / area, place % area)
            let row = (cell / across * window + inside / window + shift) % side
            let column = (cell % across * window + inside % window + shift) % side
            return row * side + column
        }
    }

    /// Place in the windows of each token of the grid, the inverse of `order`.
    var places: [Int] {
        var result = [Int](repeating: 0, count: side * side)
        for (place, token) in order.enumerated() { result[token] = place }
        return result
    }

    /// Terms for the scores of every head: relative positions, and -100 between tokens of different regions.
    /// - Parameter table: `[(2 window - 1)², heads]`.
    func bias(_ table: Tensor) -> AttentionBias {
        let (cells, span) = ((0..<area).map { (row: $0 / window, column: $0 % window) }, 2 * window - 1)
        let distances = cells.flatMap { query in
            cells.map { key in
                (query.row - key.row + window - 1) * span + query.column - key.column + window - 1
            }
        }
        let terms = table.gathered(rows: distances).transposed([1, 0]).reshaped([1, table.width, area, area])
        guard shift > 0 else { return AttentionBias(terms) }
        // Windows differ only in whether they are the last of their row or column, where the roll brings the other
        // end of the grid in.
        let kinds = [(false, false), (false, true), (true, false), (true, true)].map { lower, right in
            // The seams divide such a window into up to four regions, numbered 0 to 3. A term of −100 hides other regions.
            let regions = cells.map {
                (lower && region($0.row) ? 2 : 0) + (right && region($0.column) ? 1 : 0)
            }
            let mask = regions.flatMap { query in regions.map { $0 == query ? Float(0) : -100 } }
            return terms + Tensor([1, area, area], mask).tiled(table.width).reshaped(terms.shape)
        }
        // Each window gets its index in `kinds`: 2 if it is in the last row, plus 1 if it is in the last column.
        let last = across - 1
        return AttentionBias(
            .stacked(kinds),
            groups: (0..<across * across).map {
                ($0 / across == last ? 2 : 0) + ($0 % across == last ? 1 : 0)
            })
    }

    /// Whether a row or column of a last window comes from the other end of the grid.
    private func region(_ index: Int) -> Bool { index >= window - shift }
}
