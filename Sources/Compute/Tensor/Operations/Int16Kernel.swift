import CKernels

/// Rounds rows of one depth to int16, and multiplies them by strips of weights. `CKernelsInt16.h` describes the format.
///
/// A block of rounded rows is `[part, row, record]`, so that a tile reads its rows from one stretch of memory.
struct Int16Kernel: Sendable {
    let depth: Int
    /// Words of a strip of weights.
    let stripSize: Int
    private let record: Int
    private let tier = Compute.current.tier.rawValue
    private let instructions = Int16Instructions.current.rawValue

    /// Rounding works on this many rows at a time.
    static let roundedTogether = 16

    init(depth: Int) {
        self.depth = depth
        stripSize = ck_int16_strip_size(depth)
        record = ck_int16_record(ck_int16_part(depth))
    }

    /// Words of a block that has room for `height` rows.
    func size(height: Int) -> Int { ck_int16_parts(depth) * height * record }

    /// The rows of such a block, from row `first` on.
    func rows(at base: UnsafeMutablePointer<Float>, height: Int, from first: Int = 0) -> ck_int16_rows {
        ck_int16_rows(records: base.words + first * record, row_stride: record, part_stride: height * record)
    }

    /// - Parameter areCached: true for rows that were just written. Prefetching beyond them would only load the memory bus.
    func round(_ x: UnsafePointer<Float>, stride: Int, rows: Int, areCached: Bool, to target: ck_int16_rows) {
        ck_round_rows(tier, x, stride, rows, depth, areCached ? 1 : 0, target)
    }

    /// Writes or adds the products to `sums` `[count, 64]`. With a `result`, they go on through its epilogue.
    func multiply(
        _ rows: ck_int16_rows, count: Int, by strip: UnsafePointer<UInt32>, columns: Int,
        sums: UnsafeMutablePointer<Float>, accumulates: Bool = false,
        result: UnsafePointer<ck_product>? = nil
    ) {
        var job = ck_int16_strip(
            instructions: instructions, rows: count, depth: depth, columns: columns, a: rows, weights: strip,
            c: sums,
            c_stride: CK_INT16_STRIP, accumulate: accumulates ? 1 : 0)
        ck_multiply_strip(tier, &job, result)
    }
}

// The memory pool has only Float32 blocks. Swift never reads the words; it only passes their addresses on.
extension UnsafeMutablePointer<Float> {
    var words: UnsafeMutablePointer<UInt32> {
        UnsafeMutableRawPointer(self).assumingMemoryBound(to: UInt32.self)
    }
}

extension Tensor {
    var words: UnsafeMutablePointer<UInt32> { pointer.words }
}
