import CKernels

/// The rows of the left matrix of a product.
enum MatrixRows: Sendable {
    /// Contiguous in memory.
    case inMemory(Elements)
    /// Made on demand: writes rows `first ..< first + count` with the given row stride.
    case produced(
        @Sendable (_ first: Int, _ count: Int, _ block: UnsafeMutablePointer<Float>, _ stride: Int) -> Void)

    func write(_ first: Int, _ count: Int, depth: Int, to block: UnsafeMutablePointer<Float>, stride: Int) {
        switch self {
        case .inMemory(let matrix):
            ck_copy_rows(matrix.base + first * depth, depth, count, depth, block, stride)
        case .produced(let fill): fill(first, count, block, stride)
        }
    }
}

/// `y = outer(activation(A W + b) + residual)` for a matrix A `[M, K]`. K is called the depth.
///
/// The weights W are packed in *panels* of 32 columns for Float32 products, and in *strips* of two panels for int16 products. The
/// *epilogue* is everything after `A W`, which the C kernel applies before it stores y.
struct MatrixProduct: @unchecked Sendable {
    fileprivate let matrix: MatrixRows
    fileprivate let weights: PackedWeights
    fileprivate let rows: Int
    private let y: Elements
    private let yStride: Int
    private let epilogue: ck_epilogue
    /// Keeps alive the tensors that `y` and `epilogue` point into.
    private let operands: [Tensor?]

    /// - Parameter column: where y begins in the rows of `result`, which may be wider than y.
    init(
        _ matrix: MatrixRows, _ weights: PackedWeights, into result: Tensor, column: Int = 0,
        activation: Activation, residual: Tensor? = nil, outer: Activation = .none
    ) {
        precondition(
            residual == nil || residual!.shape == result.shape,
            "residual \(residual!.shape) onto \(result.shape)")
        self.matrix = matrix
        self.weights = weights
        rows = result.rows
        y = Elements(result.pointer + column)
        yStride = result.width
        epilogue = weights.epilogue(activation, residual?.pointer, outer: outer)
        operands = [result, residual]
    }

    func run(inInt16: Bool) {
        if inInt16 { Int16Product(self).run() } else { FloatProduct(self).run() }
        withExtendedLifetime(operands) {}
    }

    /// A job for the C kernel that says where the results of a block and some panels go. The caller still has to set A and W.
    fileprivate func result(of block: RowBlock, panels: Range<Int>) -> ck_product {
        var product = ck_product()
        product.rows = block.count
        product.columns = weights.columns
        product.first_panel = panels.lowerBound
        product.last_panel = panels.upperBound
        product.y = y.base + block.first * yStride
        product.y_stride = yStride
        product.epilogue = epilogue
        product.epilogue.residual = epilogue.residual.map { $0 + block.first * weights.columns }
        return product
    }
}

/// Copies blocks of rows to the cache, and multiplies them by panels.
private struct FloatProduct: BlockedProduct {
    private let product: MatrixProduct
    private let panels: Tensor
    private let tier = Compute.current.tier
    private let depth, stride: Int
    /// Whether the product is large enough to gain from reordering the rows of A, see `interleaved.h`.
    private let isInterleaved: Bool

    /// Bytes of a row block that still leave the shared cache room for the weights.
    private static let blockBytes = 2400 << 10

    init(_ product: MatrixProduct) {
        self.product = product
        panels = product.weights.panels
        depth = product.weights.depth
        stride = ck_row_stride(depth)
        let isLarge = product.rows >= 60 && product.weights.columns >= 256 && depth >= 128
        isInterleaved = isLarge && tier == .avx2 && depth % CK_INTERLEAVED_STEP == 0
    }

    var rows: Int { product.rows }
    /// The rows that a C kernel multiplies at once. Without interleaving, the widest one takes 14.
    var rowUnit: Int { isInterleaved ? CK_INTERLEAVED_ROWS : 14 }
    var mostRows: Int { min(CK_BLOCK_ROWS, Self.blockBytes / (stride * MemoryLayout<Float>.size)) }
    var slices: Int { product.weights.panelCount }
    var rowWork: Int { product.weights.columns * depth }

    func blockSize(height: Int) -> Int { height * stride }

    func prepare(_ part: Range<Int>, of block: RowBlock) {
        guard isInterleaved else {
            return product.matrix.write(
                block.first + part.lowerBound, part.count, depth: depth,
                to: block.base + part.lowerBound * stride,
                stride: stride)
        }
        let tile = TensorStorage(count: rowUnit * stride)
        for row in Swift.stride(from: part.lowerBound, to: part.upperBound, by: rowUnit) {
            product.matrix.write(
                block.first + row, min(rowUnit, block.count - row), depth: depth, to: tile.base,
                stride: stride)
            ck_interleave_tile(tile.base, stride, depth, row, block.count, block.base)
        }
        withExtendedLifetime(tile) {}
    }

    func multiply(_ block: RowBlock, slices: Range<Int>) {
        var job = product.result(of: block, panels: slices)
        job.depth = depth
        job.a = UnsafePointer(block.base)
        job.a_stride = stride
        job.runs = 1
        job.panels = UnsafePointer(panels.pointer)
        if isInterleaved { ck_gemm_interleaved(&job) } else { ck_gemm(tier.rawValue, &job) }
    }
}

/// Rounds blocks of rows to int16, and multiplies them by strips.
private struct Int16Product: BlockedProduct {
    private let product: MatrixProduct
    private let strips: Tensor
    private let kernel: Int16Kernel

    init(_ product: MatrixProduct) {
        self.product = product
        strips = product.weights.strips
        kernel = Int16Kernel(depth: product.weights.depth)
    }

    var rows: Int { product.rows }
    var rowUnit: Int { Int16Kernel.roundedTogether }
    /// Enough tiles to fetch the next part of the weights from main memory while they use the current one.
    var mostRows: Int { 288 }
    var slices: Int { product.weights.stripCount }
    var rowWork: Int { product.weights.columns * kernel.depth }

    func blockSize(height: Int) -> Int { kernel.size(height: height) }

    func prepare(_ part: Range<Int>, of block: RowBlock) {
        let depth = kernel.depth
        switch product.matrix {
        case .inMemory(let matrix):
            kernel.round(
                matrix.base + (block.first + part.lowerBound) * depth, stride: depth, rows: part.count,
                areCached: false,
                to: kernel.rows(at: block.base, height: block.height, from: part.lowerBound))
        case .produced(let fill):
            let stride = ck_row_stride(depth)
            let plain = TensorStorage(count: rowUnit * stride)
            for row in Swift.stride(from: part.lowerBound, to: part.upperBound, by: rowUnit) {
                let count = min(rowUnit, part.upperBound - row)
                fill(block.first + row, count, plain.base, stride)
                kernel.round(
                    plain.base, stride: stride, rows: count, areCached: true,
                    to: kernel.rows(at: block.base, height: block.height, from: row))
            }
            withExtendedLifetime(plain) {}
        }
    }

    func multiply(_ block: RowBlock, slices: Range<Int>) {
        let weights = product.weights
        let sums = TensorStorage(count: block.height * CK_INT16_STRIP)
        let computedColumns = weights.isGated ? weights.panelCount * 32 : weights.columns
        for strip in slices {
            var result = product.result(of: block, panels: weights.panels(ofStrip: strip))
            kernel.multiply(
                kernel.rows(at: block.base, height: block.height), count: block.count,
                by: strips.words + strip * kernel.stripSize,
                columns: min(CK_INT16_STRIP, computedColumns - strip * CK_INT16_STRIP), sums: sums.base,
                result: &result)
        }
        withExtendedLifetime(sums) {}
    }
}
