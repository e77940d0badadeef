import CKernels

/// The convolutions of `Winograd` and `WinogradFrames`, with products in int16.
///
/// Winograd's algorithm transforms each tile of the input, and the weights, to a number of *positions* (36 for 3×3 kernels), and
/// computes one matrix product for each position. Here the transforms are in Float32, and their results are rounded to int16 for
/// each position separately. The transformed weights are cached. They are made from the layer's int16 weights, because a
/// generator's layer drops the others after its first pass. Weights come in *panels* of 32 output channels, two to a *strip*.
///
/// `BlockedProduct.run` calls `prepare` and then `multiply` for blocks of rows. A *row* is one tile in all frames of a video; an
/// image is a video of one frame. For each position, a block has a *plane* of rounded tiles `[frame, row]`.
struct Int16Winograd: BlockedProduct, @unchecked Sendable {
    let rows: Int
    private let tier = Compute.current.tier.rawValue
    private let shape: ck_winograd
    private let positions, frames, tilesPerFrame: Int
    /// The frame that each tap along time reads, relative to its output. The first one exists for every output.
    private let shifts: [Int]
    private let weights: PackedWeights
    /// `[strips, positions, shifts, words]`.
    private let transformed: Tensor
    private let kernel: Int16Kernel
    private let x, y: Elements
    private let yStride: Int
    private let epilogue: ck_epilogue

    /// Wide layers convolve tiny images directly. They have too little work to pay for transformed weights, which are two to four
    /// times as large. In the U-Net, that is the deepest level.
    static func applies(to shape: ck_winograd) -> Bool {
        var shape = shape
        let isTiny = ck_winograd_tiles(&shape) <= (shape.line_taps > 0 ? 64 : 1)
        return Winograd.applies(to: shape) && !(isTiny && shape.channels >= 1024)
    }

    /// - Parameters:
    ///   - frames: of each video, for a kernel with three taps along time; nil for images.
    ///   - column: where the outputs begin in the rows of `result`, which may be wider.
    init(
        _ shape: ck_winograd, images: Int, frames: Int? = nil, weights: PackedWeights, x: Tensor,
        result: Tensor,
        column: Int, epilogue: ck_epilogue
    ) {
        var geometry = shape
        self.shape = shape
        self.frames = frames ?? 1
        self.weights = weights
        self.epilogue = epilogue
        tilesPerFrame = ck_winograd_tiles(&geometry)
        rows = images * tilesPerFrame
        positions = ck_winograd_positions(&geometry)
        shifts = frames == nil ? [0] : [0, -1, 1]
        kernel = Int16Kernel(depth: shape.channels)
        transformed = weights.transform(Compute.current.tier, isInt16: true) { [shifts] in
            Self.transform(weights, for: shape, shifts: shifts)
        }
        self.x = Elements(x.pointer)
        y = Elements(result.pointer + column)
        yStride = result.width
    }

    private static func transform(_ weights: PackedWeights, for shape: ck_winograd, shifts: [Int]) -> Tensor {
        var geometry = shape
        let positions = ck_winograd_positions(&geometry)
        let tier = Compute.current.tier.rawValue
        let strips = weights.strips
        let result = Tensor([
            weights.stripCount, positions, shifts.count, ck_int16_strip_size(shape.channels),
        ])
        Parallel.forEach(weights.panelCount) { panel in
            var shape = shape
            let (strip, column) = (panel / 2, panel % 2 * 32)
            let taps = Tensor([shifts.count, weights.depth / shifts.count * 32])
            let planes = Tensor([positions, ck_winograd_plane(shape.channels, 32)])
            ck_restore_panel(tier, strips.words + strip * strips.width, weights.depth, column, taps.pointer)
            for (index, shift) in shifts.enumerated() {
                let ofFrame = taps.pointer + (shifts.count / 2 + shift) * taps.width
                ck_winograd_weights(tier, &shape, ofFrame, planes.pointer, planes.width)
                for position in 0..<positions {
                    ck_round_panel(
                        tier, planes.pointer + position * planes.width, shape.channels, column,
                        result.words + ((strip * positions + position) * shifts.count + index) * result.width)
                }
            }
            withExtendedLifetime((taps, planes)) {}
        }
        return result
    }

    var rowUnit: Int { 1 }
    var slices: Int { weights.stripCount }
    var rowWork: Int { frames * shifts.count * positions * shape.channels * weights.columns }

    /// The products of a block and a strip should stay in the L2 cache. But weights that do not fit into the shared cache
    /// need more tiles to make up for the time of reading them from main memory.
    var mostRows: Int {
        if shape.line_taps > 0 { return 256 }
        let sharedCacheBytes = 16 << 20
        let exceedsCache = transformed.count * MemoryLayout<Float>.size > sharedCacheBytes
        return (exceedsCache ? 128 : 64) / frames
    }

    /// Words from one position to the next in a block. The added cache line (16 words) keeps positions out of each other's cache
    /// sets.
    private func plane(height: Int) -> Int { kernel.size(height: frames * height) + 16 }

    func blockSize(height: Int) -> Int { positions * plane(height: height) }

    /// The number of a row's tile among those of all frames of all videos.
    private func tile(row: Int, frame: Int) -> Int {
        let (video, place) = row.quotientAndRemainder(dividingBy: tilesPerFrame)
        return (video * frames + frame) * tilesPerFrame + place
    }

    /// The rounded tiles of one position, from a frame and row on.
    private func tiles(of block: RowBlock, position: Int, frame: Int, row: Int = 0) -> ck_int16_rows {
        kernel.rows(
            at: block.base + position * plane(height: block.height), height: frames * block.height,
            from: frame * block.count + row)
    }

    func prepare(_ part: Range<Int>, of block: RowBlock) {
        var shape = shape
        let stride = ck_row_stride(shape.channels)
        let plain = TensorStorage(count: positions * stride)
        for frame in 0..<frames {
            for row in part {
                ck_winograd_input(
                    tier, &shape, x.base, tile(row: block.first + row, frame: frame), 1, plain.base, 0, stride
                )
                // The positions of this tile are rounded together, and go to the same row of every plane.
                var target = tiles(of: block, position: 0, frame: frame, row: row)
                target.row_stride = plane(height: block.height)
                kernel.round(plain.base, stride: stride, rows: positions, areCached: true, to: target)
            }
        }
        withExtendedLifetime(plain) {}
    }

    func multiply(_ block: RowBlock, slices: Range<Int>) {
        let plane = ck_winograd_plane(frames * block.height, CK_INT16_STRIP)
        let products = TensorStorage(count: positions * plane)
        for strip in slices {
            for position in 0..<positions {
                multiply(block, strip: strip, position: position, into: products.base + position * plane)
            }
            finish(block, strip: strip, products: products.base, plane: plane)
        }
        withExtendedLifetime(products) {}
    }

    /// - Parameter sums: `[frame, row, 64]`.
    private func multiply(
        _ block: RowBlock, strip: Int, position: Int, into sums: UnsafeMutablePointer<Float>
    ) {
        let first = transformed.words + (strip * positions + position) * shifts.count * kernel.stripSize
        // Each tap along time adds the product of the shifted frames. Outputs whose shifted frame is outside the video are
        // skipped.
        for (index, shift) in shifts.enumerated() where abs(shift) < frames {
            let firstOutput = max(0, -shift)
            kernel.multiply(
                tiles(of: block, position: position, frame: firstOutput + shift),
                count: (frames - abs(shift)) * block.count, by: first + index * kernel.stripSize,
                columns: weights.panels(ofStrip: strip).count * 32,
                sums: sums + firstOutput * block.count * CK_INT16_STRIP, accumulates: index > 0)
        }
    }

    /// Transforms the products of a strip back to outputs, applies bias and activation, and stores them in y.
    private func finish(_ block: RowBlock, strip: Int, products: UnsafeMutablePointer<Float>, plane: Int) {
        var shape = shape
        var result = ck_winograd_block()
        result.first_panel = weights.panels(ofStrip: strip).lowerBound
        result.last_panel = weights.panels(ofStrip: strip).upperBound
        result.columns = weights.columns
        result.epilogue = epilogue
        result.y = y.base
        result.y_stride = yStride
        for frame in 0..<frames {
            for row in 0..<block.count {
                ck_winograd_results(
                    tier, &shape, &result, tile(row: block.first + row, frame: frame),
                    products + (frame * block.count + row) * CK_INT16_STRIP, plane)
            }
        }
    }
}
