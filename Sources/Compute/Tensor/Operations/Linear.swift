import CKernels
import Foundation

/// `y = activation(x Wᵀ + b) (+ residual)`, or the gated form `u · gelu(g)` with `[u, g] = x Wᵀ + b`.
///
/// Weights are repacked once for the kernels, and the original tensor is not kept. With `Precision.bfloat16`, factors
/// are rounded to bfloat16 and products are summed in Float32. This needs a processor with bfloat16 dot products (see
/// `Compute.checked()`). After a layer has run in bfloat16, it keeps only the bfloat16 weights.
/// Shapes: x `[…, K]`, W `[N, K]`, b `[N]`, y `[…, N]` (gated: `[…, N / 2]`).
package final class Linear: @unchecked Sendable {
    package let inputWidth: Int
    package let outputWidth: Int
    private let weights: PackedWeights

    /// - Parameter gated: whether the first half of the outputs is multiplied by the GELU of the second half.
    package init(weight: Tensor, bias: Tensor?, gated: Bool = false) {
        precondition(
            weight.rank == 2 && (bias == nil || bias!.count == weight.shape[0]), "linear \(weight.shape)")
        weights = PackedWeights(weight: weight, bias: bias, gated: gated)
        inputWidth = weights.depth
        outputWidth = weights.columns
    }

    /// The weight `[N, K]` in its original layout. Not available after the layer has run in bfloat16.
    package var weight: Tensor { weights.unpacked }

    /// The bias `[N]`, if there is one.
    package var bias: Tensor? { weights.plain.bias }

    package func callAsFunction(_ x: Tensor, activation: Activation = .none, residual: Tensor? = nil)
        -> Tensor
    {
        product(x, activation, residual) { $0..<$0 + $1 }
    }

    /// Applies the layer and reorders the rows, so that splitting an image into windows and joining them needs no copy.
    ///
    /// In every group of `order.count` rows, row i of the result comes from row `order[i]` of x. The residual is in the
    /// order of the result.
    package func callAsFunction(
        _ x: Tensor, order: [Int], activation: Activation = .none, residual: Tensor? = nil
    ) -> Tensor {
        let period = order.count
        precondition(
            period > 0 && x.rows % period == 0 && order.allSatisfy { 0..<period ~= $0 },
            "an order of \(period) rows for \(x.shape)")
        if let graph = x.graph {
            let ordered = graph.gathered(x.reshaped([-1, period, x.width]), axis: 1, order)
            return graph.linear(ordered.reshaped(x.shape), weights, activation, residual)
        }
        return product(x, activation, residual) { first, _ in
            let source = first / period * period + order[first % period]
            return source..<source + 1
        }
    }

    /// - Parameter run: the rows of x, at most as many as the second argument says, that follow each other in the
    ///   result from the row of the first argument on.
    private func product(
        _ x: Tensor, _ activation: Activation, _ residual: Tensor?,
        run: @escaping @Sendable (_ first: Int, _ count: Int) -> Range<Int>
    ) -> Tensor {
        precondition(x.width == inputWidth, "linear of width \(inputWidth) given \(x.shape)")
        if let graph = x.graph { return graph.linear(x, weights, activation, residual) }
        let result = Tensor(x.shape.dropLast() + [outputWidth])
        let (xs, width) = (Elements(x.pointer), inputWidth)
        // What a device computes in does not concern what is left to the processor.
        let precision = Compute.current.precision == .bfloat16 ? Precision.bfloat16 : .float32
        precondition(
            precision == .float32 || KernelTier.hasBFloat16,
            "precision bf16 needs a processor with AVX512_BF16; use fp32")
        MatrixProduct(weights: weights, rows: x.rows, precision: precision) { first, count, block, stride in
            var done = 0
            while done < count {
                let source = run(first + done, count - done)
                let (rows, target) = (xs.base + source.lowerBound * width, block + done * stride)
                if precision == .bfloat16 {
                    target.withMemoryRebound(to: UInt16.self, capacity: source.count * stride * 2) {
                        ck_copy_rows_bf16(rows, width, source.count, width, $0, stride)
                    }
                } else {
                    ck_copy_rows(rows, width, source.count, width, target, stride)
                }
                done += source.count
            }
        }.run(into: result, activation: activation, residual: residual)
        return withExtendedLifetime(x) { result }
    }
}

/// `y = outer(activation(A W + b) + residual)` for a matrix A `[M, K]` whose rows are produced block by block.
///
/// Blocks of rows are copied to cache before they are multiplied. With many blocks each is one task; with few, all
/// rows are copied first and the columns are shared out too. Either way every element is the same sum.
struct MatrixProduct {
    let weights: PackedWeights
    let rows: Int
    /// Whether products are taken in bfloat16; `fill` then writes pairs.
    var precision = Precision.float32
    /// Writes rows `first ..< first + count` of A with the given row stride (in Float32, or in pairs).
    let fill:
        @Sendable (_ first: Int, _ count: Int, _ block: UnsafeMutablePointer<Float>, _ stride: Int) -> Void

    /// Bytes of a row block that still leave the shared cache room for the weights.
    private static let blockBytes = 2400 << 10
    /// Elements of a block that lies in huge pages: the processor then keeps the addresses of all its rows at hand.
    private static let hugeBlock = 1 << 20
    /// Work below which a second thread costs more than it brings.
    private static let smallProduct = 1 << 20

    /// Whether the product is large enough to gain from reordering the rows of A, see `interleaved.h`.
    private var interleavesRows: Bool {
        let isLarge = rows >= 60 && weights.columns >= 256 && weights.depth >= 128
        return isLarge && Compute.current.tier == .avx2 && precision == .float32
            && weights.depth % Int(CK_INTERLEAVED_STEP) == 0
    }

    /// - Parameter column: where y begins in the rows of `result`, which may be wider than y.
    func run(
        into result: Tensor, column: Int = 0, activation: Activation, residual: Tensor?,
        outer: Activation = .none
    ) {
        precondition(
            residual == nil || residual!.shape == result.shape,
            "residual \(residual!.shape) onto \(result.shape)")
        guard rows > 0 else { return }
        let panels = precision == .bfloat16 ? weights.bfloat16Pairs : weights.panels
        let stride = ck_row_stride(panels.shape[1])
        let isInterleaved = interleavesRows
        let tileRows = isInterleaved ? Int(CK_INTERLEAVED_ROWS) : 14
        let tiles = (rows + tileRows - 1) / tileRows
        let fittingTiles = max(1, min(Int(CK_BLOCK_ROWS), Self.blockBytes / (stride * 4)) / tileRows)
        let blocks = (tiles + fittingTiles - 1) / fittingTiles
        // Blocks are about equally high, because a short last one would wait for the weights.
        let height = (tiles + blocks - 1) / blocks * tileRows
        let (tier, columns) = (Compute.current.tier.rawValue, weights.columns)
        let (y, added) = (Elements(result.pointer + column), residual.map { Elements($0.pointer) })
        nonisolated(unsafe) let epilogue = weights.epilogue(activation, nil, outer: outer)
        let (rows, fill, precision, panelCount) = (rows, fill, precision, weights.panelCount)
        /// Writes some tiles of the block of rows `first ..< first + count` to that block's place `a`.
        @Sendable func prepare(
            _ first: Int, _ count: Int, _ a: UnsafeMutablePointer<Float>, _ part: Range<Int>
        ) {
            guard isInterleaved else {
                return fill(first + part.lowerBound, part.count, a + part.lowerBound * stride, stride)
            }
            let tile = TensorStorage(count: tileRows * stride)
            for row in Swift.stride(from: part.lowerBound, to: part.upperBound, by: tileRows) {
                fill(first + row, min(tileRows, count - row), tile.base, stride)
                ck_interleave_tile(tile.base, stride, panels.shape[1], row, count, a)
            }
            withExtendedLifetime(tile) {}
        }
        /// Multiplies `count` rows of A, which lie at `a`, by some panels.
        @Sendable func multiply(
            _ first: Int, _ count: Int, _ a: UnsafeMutablePointer<Float>, _ range: Range<Int>
        ) {
            var epilogue = epilogue
            epilogue.residual = added.map { UnsafePointer($0.base + first * columns) }
            var product = ck_product(
                rows: count, depth: panels.shape[1], a: a, a_stride: stride, runs: 1, a_run: 0,
                panels: panels.pointer,
                columns: columns, first_panel: range.lowerBound, last_panel: range.upperBound,
                y: y.base + first * result.width, y_stride: result.width, epilogue: epilogue)
            if precision == .bfloat16 {
                ck_gemm_bf16(&product)
            } else if isInterleaved {
                ck_gemm_interleaved(&product)
            } else {
                ck_gemm(tier, &product)
            }
        }
        let threads = Compute.current.threads
        if threads == 1 || blocks >= 6 * threads || rows * columns * weights.depth < Self.smallProduct {
            Parallel.forEach(blocks) { block in
                let (first, count) = (block * height, min(height, rows - block * height))
                let scratch = TensorStorage(count: max(height * stride, Self.hugeBlock))
                prepare(first, count, scratch.base, 0..<count)
                multiply(first, count, scratch.base, 0..<panelCount)
                withExtendedLifetime(scratch) {}
            }
        } else {
            let storage = TensorStorage(count: tiles * tileRows * stride)
            let matrix = Elements(storage.base)
            Parallel.forEach(tiles) { tile in
                let first = tile * tileRows / height * height
                let count = min(height, rows - first)
                let row = tile * tileRows - first
                prepare(first, count, matrix.base + first * stride, row..<min(row + tileRows, count))
            }
            let groups = min(panelCount, (12 * threads + blocks - 1) / blocks)
            Parallel.forEach(blocks * groups) { task in
                let (block, group) = (task / groups, task % groups)
                let (first, count) = (block * height, min(height, rows - block * height))
                multiply(
                    first, count, matrix.base + first * stride,
                    panelCount * group / groups..<panelCount * (group + 1) / groups)
            }
            withExtendedLifetime(storage) {}
        }
        withExtendedLifetime((result, residual, panels)) {}
    }
}

extension PackedWeights {
    /// The epilogue of a product with these weights.
    func epilogue(
        _ activation: Activation, _ residual: UnsafeMutablePointer<Float>?, outer: Activation = .none
    ) -> ck_epilogue {
        let known: Bool =
            switch outer {
            case .none: slopes == nil || activation == .none
            case .relu: slopes == nil && (activation == .none || activation == .relu)
            case .sigmoid, .tanh: slopes == nil && activation == .none
            case .silu, .gelu, .quickGELU, .tanhGELU: false
            }
        precondition(known && (outer == .none || !isGated), "no epilogue \(outer) of \(activation)")
        return ck_epilogue(
            bias: bias.map { UnsafePointer($0.pointer) }, residual: residual.map { UnsafePointer($0) },
            residual_stride: columns, activation: activation.rawValue, gated: isGated ? 1 : 0,
            outer: outer.rawValue, slopes: slopes.map { UnsafePointer($0.pointer) })
    }
}

/// A weight matrix in the kernels' 32-column panels, the only copy that a layer keeps.
///
/// The matrix stays as it was given until a kernel first asks for panels: a graph for a device takes it as it is.
/// Panels are `[⌈N / 32⌉, K, 32]`; the depth K runs over taps, then channels. Gated weights hold 16 columns u and
/// the 16 columns g that gate them in every panel.
final class PackedWeights: @unchecked Sendable {
    let columns: Int
    let depth: Int
    let isGated: Bool
    let panelCount: Int
    let bias: Tensor?
    /// Factors of negative results, `[⌈N / 32⌉, 32]`; see `Convolution2D`.
    let slopes: Tensor?
    /// Bias and slopes as they were given.
    let plain: (bias: Tensor?, slopes: Tensor?)
    private let shape: (rows: Int, channels: Int, taps: Int)
    private let lock = NSLock()
    private let panelsLock = NSLock()
    private var given: Tensor?
    /// Graphs share the given matrix, so it stays when the CPU computes with the layer too.
    private var isInGraph = false
    private var floats: Tensor?
    private var pairs: Tensor?
    private var transforms: [KernelTier: Tensor] = [:]

    /// - Parameter weight: `[N, channels, taps…]`.
    init(weight: Tensor, bias: Tensor?, gated: Bool = false, slopes: Tensor? = nil) {
        let (rows, channels) = (weight.shape[0], weight.shape[1])
        let taps = weight.shape.dropFirst(2).reduce(1, *)
        precondition(bias == nil || bias!.count == rows, "\(rows) outputs, bias \(bias!.shape)")
        precondition(!gated || rows % 2 == 0, "gated weight with \(rows) rows")
        precondition(slopes == nil || (slopes!.count == rows && !gated), "\(rows) outputs, other slopes")
        shape = (rows, channels, taps)
        columns = gated ? rows / 2 : rows
        depth = channels * taps
        isGated = gated
        let count = (columns + (gated ? 15 : 31)) / (gated ? 16 : 32)
        panelCount = count
        self.bias = bias.map { Self.packed($0, gated: gated, panels: count) }
        self.slopes = slopes.map { Self.packed($0, gated: false, panels: count) }
        plain = (bias, slopes)
        given = weight
    }

    /// The panels in Float32, packed when first asked for; the given matrix is let go.
    private var packedPanels: Tensor? {
        guard floats == nil, let weight = given else { return floats }
        let panels = Tensor([panelCount, depth, 32])
        let (from, to, shape, gated) = (Elements(weight.pointer), Elements(panels.pointer), shape, isGated)
        Parallel.forEach(panelCount) { panel in
            ck_pack_weights(
                from.base, shape.rows, shape.channels, shape.taps, gated ? 1 : 0, panel, panel + 1, to.base)
        }
        floats = panels
        if !isInGraph { given = nil }
        return withExtendedLifetime(weight) { panels }
    }

    /// The panels in Float32, until `bfloat16Pairs` takes their place.
    var panels: Tensor {
        guard let floats = panelsLock.withLock({ packedPanels }) else {
            preconditionFailure("weights were rounded to bfloat16; load them again to compute in Float32")
        }
        return floats
    }

    /// The weight as it was given, `[N, channels · taps]`.
    var unpacked: Tensor {
        if Graph.isRecording { panelsLock.withLock { isInGraph = true } }
        if let given = panelsLock.withLock({ given }) { return given.reshaped([shape.rows, depth]) }
        let weight = Tensor([shape.rows, depth])
        let panels = panels
        ck_unpack_weights(
            panels.pointer, shape.rows, shape.channels, shape.taps, isGated ? 1 : 0, 0, panelCount,
            weight.pointer)
        return withExtendedLifetime(panels) { weight }
    }

    /// The panels in bfloat16 pairs `[⌈N / 32⌉, ⌈K / 2⌉, 32, 2]`, converted when first asked for; the Float32 ones are
    /// let go, so that a large model takes half the memory and not half as much again.
    var bfloat16Pairs: Tensor {
        panelsLock.withLock {
            if let pairs { return pairs }
            let rounded = roundedPanels()
            (pairs, floats) = (rounded, nil)
            // Nothing will ask for panels of Float32 again, so the pool would keep their memory for nothing.
            MemoryPool.shared.trim()
            return rounded
        }
    }

    private func roundedPanels() -> Tensor {
        guard let panels = packedPanels else { preconditionFailure("weights in neither precision") }
        let (half, depth) = ((depth + 1) / 2, depth)
        let result = Tensor([panelCount, half, 32])
        let (from, to) = (Elements(panels.pointer), Elements(result.pointer))
        Parallel.forEach(panelCount) { panel in
            (to.base + panel * half * 32).withMemoryRebound(to: UInt16.self, capacity: half * 64) {
                ck_panels_to_bf16(from.base + panel * depth * 32, 1, depth, $0)
            }
        }
        return withExtendedLifetime(panels) { result }
    }

    /// A transform of the panels that is kept: `make` is called once for every kernel tier.
    func transform(_ tier: KernelTier, _ make: () -> Tensor) -> Tensor {
        lock.withLock {
            if let transform = transforms[tier] { return transform }
            let result = make()
            transforms[tier] = result
            return result
        }
    }

    /// A bias in panel order, `[⌈N / 32⌉, 32]`.
    private static func packed(_ bias: Tensor, gated: Bool, panels: Int) -> Tensor {
        let result = Tensor([panels, 32])
        ck_pack_weights(bias.pointer, bias.count, 1, 1, gated ? 1 : 0, 0, panels, result.pointer)
        return withExtendedLifetime(bias) { result }
    }
}
