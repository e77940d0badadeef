import Checkpoints
import Media
import Tensor

/// GRiT's backbone: a vision transformer that keeps its tokens on a grid, most blocks attending within windows.
///
/// Patches plus resampled absolute positions, then the blocks; no class token, no final norm.
/// Shapes: `[B, H, W, 3]` (normalised, sides multiples of the patch) to `[B, H / p, W / p, D]`.
/// Source: Li et al. 2022 (arXiv 2203.16527), ViTDet.
struct GridTransformer: Sendable {
    private let patches: PatchEmbedding
    /// `[side, side, D]`.
    private let positions: Tensor
    private let blocks: [GridBlock]

    init(_ scope: WeightScope, _ config: GRiTConfig) throws {
        let side = config.positionImageSize / config.patchSize
        patches = try PatchEmbedding(
            scope("patch_embed")("proj"), patch: config.patchSize, width: config.width, bias: true)
        // The first entry belongs to a class token that this network does not have.
        positions = try scope.tensor("pos_embed", [1, side * side + 1, config.width])
            .reshaped([side * side + 1, config.width])[1..<side * side + 1]
            .reshaped([side, side, config.width])
        blocks = try (0..<config.depth).map {
            try GridBlock(scope("blocks")($0), config, isGlobal: config.globalBlocks.contains($0))
        }
    }

    func callAsFunction(_ images: Tensor, trace: Trace? = nil) -> Tensor {
        let (batch, height, width) = (
            images.shape[0], images.shape[1] / patches.patch, images.shape[2] / patches.patch
        )
        let embedded = patches(images)
        let depth = embedded.width
        trace?.record("vit.patch_embed", embedded.reshaped([batch, height, width, depth]))
        let table =
            positions.shape[0] == height && positions.shape[1] == width
            ? positions : Resize.torchBicubic(positions, height: height, width: width)
        trace?.record("vit.abs_pos", table)
        var grid = embedded.addingToEverySequence(table).reshaped([batch, height, width, depth])
        for (index, block) in blocks.enumerated() {
            grid = block(grid)
            trace?.record("vit.block\(index)", grid)
        }
        return grid
    }
}

/// A pre-norm transformer block over a grid of tokens, within windows or across the whole grid.
///
/// Shapes: `[B, H, W, D]` to the same.
///
/// Window blocks of the reference pad the normalised grid with zeros to whole windows; the padded cells are
/// ordinary keys, whose key and value are the biases. Their queries are never read, so here they are not computed.
struct GridBlock: Sendable {
    private let block: PreNormBlock
    private let positions: RelativePositions
    private let heads: Int
    /// Nil for blocks that attend to the whole grid.
    private let window: Int?

    init(_ scope: WeightScope, _ config: GRiTConfig, isGlobal: Bool) throws {
        (heads, window) = (config.heads, isGlobal ? nil : config.windowSize)
        block = try PreNormBlock(scope, width: config.width, heads: heads)
        let side = isGlobal ? config.imageSize / config.patchSize : config.windowSize
        positions = try RelativePositions(scope("attn"), length: 2 * side - 1, width: config.width / heads)
    }

    func callAsFunction(_ grid: Tensor) -> Tensor {
        let shape = grid.shape
        let joint = block.queryKeyValue(block.norm1(grid))
            .reshaped([shape[0], shape[1] * shape[2], 3 * grid.width])
        let attended =
            window.map { windows(joint, height: shape[1], width: shape[2], side: $0) }
            ?? whole(joint, height: shape[1], width: shape[2])
        return block.feedForward(block.output(attended.reshaped(shape), residual: grid))
    }

    /// Every token against every other: `[B, T, 3 D]` to `[B, T, D]`.
    private func whole(_ joint: Tensor, height: Int, width: Int) -> Tensor {
        let queries = joint.columns(0..<joint.width / 3)
        let bias = positions.bias(queries, grid: (height, width), keys: (height, width))
        return selfAttention(joint, heads: heads, bias: bias)
    }

    private func windows(_ joint: Tensor, height: Int, width: Int, side: Int) -> Tensor {
        let depth = joint.width / 3
        let layout = WindowLayout(images: joint.shape[0], height: height, width: width, side: side)
        // Cells of a window that lie beyond the grid are zeros, which the projection maps to its bias. One extra row holds that
        // bias, and `layout.cells` points all such cells to it.
        let padding = block.queryKeyValue.bias!.reshaped([1, joint.width])
        let rows = Tensor.stacked([joint.reshaped([-1, joint.width]), padding])
        let parts = layout.kinds.map { kind in
            let queries = rows.gathered(rows: layout.tokens(kind)).columns(0..<depth)
                .reshaped([kind.windows.count, kind.height * kind.width, depth])
            let cells = rows.gathered(rows: layout.cells(kind))
                .reshaped([kind.windows.count, side * side, joint.width])
            let bias = positions.bias(queries, grid: (kind.height, kind.width), keys: (side, side))
            return attention(
                TokenColumns(queries), [KeyValueSegment(cells, from: depth)], heads: heads, bias: bias
            ).reshaped([-1, depth])
        }
        return Tensor.stacked(parts).gathered(rows: layout.places).reshaped([
            joint.shape[0], height * width, depth,
        ])
    }
}

/// Decomposed relative positions: a query meets a vector for every distance along rows and one along columns.
///
/// `bias[(y, x), (y', x')] = q · R_h[y - y' + H - 1] + q · R_w[x - x' + W - 1]`, with tables that are resized
/// linearly to 2 H - 1 and 2 W - 1 rows where they have another length. The query is not scaled.
/// Source: Li et al. 2022, MViTv2, as ViTDet uses it.
struct RelativePositions: Sendable {
    /// `[L, D / heads]`.
    private let rows: Tensor
    private let columns: Tensor

    init(_ scope: WeightScope, length: Int, width: Int) throws {
        rows = try scope.tensor("rel_pos_h", [length, width])
        columns = try scope.tensor("rel_pos_w", [length, width])
    }

    /// The terms of queries `[B, T, heads · d]`, the cells of a grid, for keys that are the cells of a grid which begins at
    /// the same place.
    func bias(_ queries: Tensor, grid: (height: Int, width: Int), keys: (height: Int, width: Int))
        -> AttentionBias
    {
        let (batch, count, size) = (queries.shape[0], queries.shape[1], rows.width)
        precondition(grid.height * grid.width == count, "\(grid) places for \(queries.shape)")
        let heads = queries.width / size
        // Each query is multiplied by the vectors of all possible vertical distances, then of all horizontal ones. The tables are
        // reversed, so that the terms for keys 0, 1, 2, … are consecutive, from an offset that depends on the query's position.
        let distances = (vertical: 2 * keys.height - 1, horizontal: 2 * keys.width - 1)
        let table = Tensor.stacked([
            Self.reversed(rows, length: distances.vertical),
            Self.reversed(columns, length: distances.horizontal),
        ])
        let products = Linear(weight: table, bias: nil)(queries.reshaped([batch * count * heads, size]))
        let termsPerHead = distances.vertical + distances.horizontal
        if DeviceGraph.isRecording {
            let cells = products.reshaped([batch, grid.height, grid.width, heads, termsPerHead])
            return AttentionBias(
                rows: Self.terms(cells, axis: 1, from: keys.height - 1, count: keys.height),
                columns: Self.terms(
                    cells, axis: 2, from: distances.vertical + keys.width - 1, count: keys.width))
        }
        let down = Tensor([batch, count, heads * keys.height])
        let across = Tensor([batch, count, heads * keys.width])
        Parallel.ranges(batch * count, grain: 32) { range in
            for query in range {
                let (row, column) = (query % count / grid.width, query % count % grid.width)
                for head in 0..<heads {
                    let place = query * heads + head
                    let terms = products.pointer + place * termsPerHead
                    (down.pointer + place * keys.height).update(
                        from: terms + keys.height - 1 - row, count: keys.height)
                    (across.pointer + place * keys.width).update(
                        from: terms + distances.vertical + keys.width - 1 - column, count: keys.width)
                }
            }
        }
        return withExtendedLifetime(products) { AttentionBias(rows: down, columns: across) }
    }

    /// Of cells `[B, H, W, heads, L]`, the `count` terms that begin at `start - i` for place i along an axis:
    /// `[B, H · W, heads · count]`.
    private static func terms(_ cells: Tensor, axis: Int, from start: Int, count: Int) -> Tensor {
        let (shape, order) = (cells.shape, axis == 1 ? [1, 0, 2, 3, 4] : [2, 0, 1, 3, 4])
        let first = cells.transposed(order)
        let chosen = Tensor.stacked(
            (0..<shape[axis]).map { first[$0..<$0 + 1].columns(start - $0..<start - $0 + count) })
        return chosen.transposed(axis == 1 ? [1, 0, 2, 3, 4] : [1, 2, 0, 3, 4])
            .reshaped([shape[0], shape[1] * shape[2], shape[3] * count])
    }

    /// A table resized to `length` rows, last row first.
    private static func reversed(_ table: Tensor, length: Int) -> Tensor {
        let column = table.reshaped([table.shape[0], 1, table.width])
        let resized =
            table.shape[0] == length ? column : Resize.torchBilinear(column, height: length, width: 1)
        return resized.gathered(rows: (0..<length).reversed())
    }
}

/// How a grid of tokens is cut into square windows, the last of a row or column possibly reaching beyond it.
///
/// Windows that hold a grid part of equal size form a kind: their queries are the tokens that exist, their keys all
/// cells of the window.
struct WindowLayout: Sendable {
    /// Windows with `height` × `width` tokens of the grid, by image and first row and column.
    struct Kind: Sendable {
        let height: Int
        let width: Int
        let windows: [(image: Int, row: Int, column: Int)]
    }

    let images: Int
    let side: Int
    let height: Int
    let width: Int
    let kinds: [Kind]

    init(images: Int, height: Int, width: Int, side: Int) {
        (self.images, self.side, self.height, self.width) = (images, side, height, width)
        func starts(_ extent: Int) -> [[Int]] {
            let all = Array(stride(from: 0, to: extent, by: side))
            let (whole, cut) = (all.filter { $0 + side <= extent }, all.filter { $0 + side > extent })
            return [whole, cut].filter { !$0.isEmpty }
        }
        kinds = starts(height).flatMap { rows in
            starts(width).map { columns in
                Kind(
                    height: min(side, height - rows[0]), width: min(side, width - columns[0]),
                    windows: (0..<images).flatMap { image in
                        rows.flatMap { row in columns.map { (image, row, $0) } }
                    })
            }
        }
    }

    /// Rows of `[B · H · W, D]` that hold the tokens of a kind's windows, window by window.
    func tokens(_ kind: Kind) -> [Int] {
        rows(kind, height: kind.height, width: kind.width)
    }

    /// The same for all cells of the windows. Those beyond the grid have the row after the last.
    func cells(_ kind: Kind) -> [Int] { rows(kind, height: side, width: side) }

    private func rows(_ kind: Kind, height rows: Int, width columns: Int) -> [Int] {
        kind.windows.flatMap { window in
            (0..<rows).flatMap { row in
                (0..<columns).map { column in
                    row < kind.height && column < kind.width
                        ? (window.image * height + window.row + row) * width + window.column + column
                        : images * height * width
                }
            }
        }
    }

    /// Where each token of the grids lies when the tokens of all kinds follow each other.
    var places: [Int] {
        var result = [Int](repeating: 0, count: images * height * width)
        for (place, token) in kinds.flatMap(tokens).enumerated() { result[token] = place }
        return result
    }
}

/// Five feature maps from one: strides of half the patch to eight patches, all of one width.
///
/// Shapes: `[B, H, W, D]` to maps of 2 H, H, H / 2, ⌈H / 4⌉ and ⌈H / 8⌉ rows (columns likewise), C channels.
/// Source: Li et al. 2022 (arXiv 2203.16527), the simple feature pyramid; the two coarsest as in FCOS.
struct FeaturePyramid: Sendable {
    /// `[H, W, D]` to `[H, W, C]`: 1×1, norm, 3×3, norm.
    private struct Lateral: Sendable {
        let conv1: Linear
        let conv2: Convolution2D
        let norm1, norm2: LayerNorm

        init(_ scope: WeightScope, stride: Int, _ config: GRiTConfig) throws {
            let (width, name) = (config.pyramidWidth, "fpn_stride\(stride)_")
            let weight = try scope(name + "conv1").tensor("weight", [width, config.width, 1, 1])
            conv1 = Linear(weight: weight.reshaped([width, config.width]), bias: nil)
            norm1 = try LayerNorm(scope(name + "norm1"), width: width, epsilon: 1e-5)
            conv2 = try Convolution2D(scope(name + "conv2"), input: width, output: width, bias: false)
            norm2 = try LayerNorm(scope(name + "norm2"), width: width, epsilon: 1e-5)
        }

        func callAsFunction(_ grid: Tensor) -> Tensor { norm2(conv2(norm1(conv1(grid)))) }
    }

    /// The transposed 2×2 convolution as a product: four groups of outputs, one a pixel.
    private let upsampling: Linear
    private let fine, middle, coarse: Lateral
    private let coarser, coarsest: Convolution2D

    init(_ scope: WeightScope, _ config: GRiTConfig) throws {
        let (depth, width) = (config.width, config.pyramidWidth)
        let transposed = try scope("fpn_stride_16_8").tensor("weight", [depth, depth, 2, 2])
        upsampling = Linear(
            weight: transposed.transposed([2, 3, 1, 0]).reshaped([4 * depth, depth]), bias: nil)
        fine = try Lateral(scope, stride: 8, config)
        middle = try Lateral(scope, stride: 16, config)
        coarse = try Lateral(scope, stride: 32, config)
        coarser = try Convolution2D(scope("top_block")("p6"), input: width, output: width, stride: 2)
        coarsest = try Convolution2D(scope("top_block")("p7"), input: width, output: width, stride: 2)
    }

    func callAsFunction(_ grid: Tensor, trace: Trace? = nil) -> [Tensor] {
        let (batch, height, width, depth) = (grid.shape[0], grid.shape[1], grid.shape[2], grid.shape[3])
        let enlarged = upsampling(grid).reshaped([batch, height, width, 2, 2, depth])
            .transposed([0, 1, 3, 2, 4, 5]).reshaped([batch, 2 * height, 2 * width, depth])
        let p5 = coarse(grid.pooled(.maximum, kernel: 2, stride: 2))
        let p6 = coarser(p5)
        let maps = [fine(enlarged), middle(grid), p5, p6, coarsest(p6.activated(.relu))]
        for (index, map) in maps.enumerated() { trace?.recordImages("fpn.p\(index + 3)", map) }
        return maps
    }
}
