import CKernels
import Tensor

/// Reads the feature vectors of a set in blocks of consecutive rows, and caches the block that it read last.
final class BlockReader {
    let source: any FeatureSource
    private var last: VectorBlock?

    init(_ source: any FeatureSource) { self.source = source }

    func block(_ rows: Range<Int>) throws -> VectorBlock {
        if let last, last.rows == rows { return last }
        last = nil
        let read = try VectorBlock(source, rows: rows)
        // A NaN or infinite feature makes its vector's squared length non-finite, so the lengths are a cheap first test. Very
        // large features can overflow too, so `requireFinite` looks at the features themselves and throws only for a non-finite
        // one.
        if !read.norms.allSatisfy(\.isFinite) { try source.requireFinite() }
        last = read
        return read
    }
}

/// Some vectors of a set in memory, with their squared lengths.
struct VectorBlock: Sendable {
    /// Their row indices in the set.
    let rows: Range<Int>
    let width: Int
    let values: [Double]
    /// `values` in single precision.
    let singles: [Float]
    /// The squared length of each vector.
    let norms: [Double]

    init(_ features: any FeatureSource, rows: Range<Int>) throws {
        let values = try features.doubles(Array(rows))
        let width = features.columns
        (self.rows, self.width, self.values, singles) = (rows, width, values, values.map(Float.init))
        let origin = [Double](repeating: 0, count: width)
        norms = try BlockDistances.perChunk(rows.count) { chunk in
            values.withUnsafeBufferPointer { values in
                chunk.map {
                    ck_squared_distance(
                        Compute.current.tier.rawValue, values.baseAddress! + $0 * width, origin, width)
                }
            }
        }
    }
}

/// Squared distances between the vectors of two blocks.
///
/// They are estimated quickly as |a|² + |b|² − 2·a·b, with all products a·b from one matrix product in single precision. Each
/// estimate has an error bound. Where that is too large to decide a comparison, callers ask for the `exact` distance.
struct BlockDistances: Sendable {
    private let first: VectorBlock
    private let second: VectorBlock
    /// a·b, with one row for each vector of `first` and one column for each vector of `second`.
    private let products: [Float]

    /// Rows that one thread works on at a time.
    private static let chunkRows = 64

    /// Calls `body` in parallel for consecutive ranges of `0..<count`, and joins the results in order.
    static func perChunk<Element: Sendable>(
        _ count: Int, _ body: @Sendable (Range<Int>) throws -> [Element]
    ) throws -> [Element] {
        let chunks = stride(from: 0, to: count, by: chunkRows).map { $0..<min($0 + chunkRows, count) }
        return try Parallel.map(chunks.count) { try body(chunks[$0]) }.flatMap { $0 }
    }

    /// - Parameter isSelf: whether both blocks are the same one; half of the products then follow from the others.
    init(_ first: VectorBlock, _ second: VectorBlock, isSelf: Bool = false) {
        (self.first, self.second) = (first, second)
        let (height, width, columns) = (first.rows.count, second.rows.count, first.width)
        products = Self.filled(height, width) { chunk, target in
            // A symmetric matrix is computed only from the diagonal to the right.
            let firstColumn = isSelf ? chunk.lowerBound : 0
            first.singles.withUnsafeBufferPointer { rows in
                second.singles.withUnsafeBufferPointer { others in
                    Dense.product(
                        rows.baseAddress! + chunk.lowerBound * columns, rows: chunk.count,
                        others.baseAddress! + firstColumn * columns, rows: width - firstColumn,
                        columns: columns,
                        into: target + chunk.lowerBound * width + firstColumn, width: width)
                }
            }
            guard isSelf else { return }
            // Mirror the products to the right of this chunk's diagonal square into the rows below it, where no other chunk
            // writes. The arguments after the tier are: source, its row stride, its rows and columns, destination, its row
            // stride.
            ck_transpose(
                Compute.current.tier.rawValue, target + chunk.lowerBound * width + chunk.upperBound, width,
                chunk.count, width - chunk.upperBound,
                target + chunk.upperBound * width + chunk.lowerBound, width)
        }
    }

    private init(_ first: VectorBlock, _ second: VectorBlock, products: [Float]) {
        (self.first, self.second, self.products) = (first, second, products)
    }

    /// The same distances, seen from the second block.
    var transposed: BlockDistances {
        let (height, width) = (second.rows.count, first.rows.count)
        let turned = Self.filled(height, width) { [products] chunk, target in
            products.withUnsafeBufferPointer {
                ck_transpose(
                    Compute.current.tier.rawValue, $0.baseAddress! + chunk.lowerBound, height, width,
                    chunk.count, target + chunk.lowerBound * width, width)
            }
        }
        return BlockDistances(second, first, products: turned)
    }

    /// A matrix whose rows are written by `body`, a chunk of them at a time.
    private static func filled(
        _ height: Int, _ width: Int, _ body: @Sendable (Range<Int>, UnsafeMutablePointer<Float>) -> Void
    ) -> [Float] {
        [Float](unsafeUninitializedCapacity: height * width) { buffer, count in
            nonisolated(unsafe) let start = buffer.baseAddress!
            // Each chunk's matrix product packs the second block again, so chunks are large: about four for each thread.
            let size = max(chunkRows, height / (4 * Compute.current.threads))
            Parallel.forEach((height + size - 1) / size) { chunk in
                body(chunk * size..<min((chunk + 1) * size, height), start)
            }
            count = height * width
        }
    }

    /// The row indices that the vectors of the first and of the second block have in their sets.
    var rows: Range<Int> { first.rows }
    var columns: Range<Int> { second.rows }

    /// The distances of one vector of the first block.
    struct Row {
        let number: Int
        private let norm: Double
        private let norms: UnsafePointer<Double>
        private let products: UnsafePointer<Float>
        private let relativeError: Double

        fileprivate init(
            _ number: Int, _ distances: BlockDistances, _ norms: UnsafePointer<Double>,
            _ products: UnsafePointer<Float>
        ) {
            (self.number, norm) = (number, distances.first.norms[number])
            (self.norms, self.products) = (norms, products + number * distances.second.rows.count)
            relativeError = 4 * Double(distances.first.width + 4) * 0x1p-24
        }

        /// An estimate of a squared distance, and a bound on its error (`slack`).
        ///
        /// For D dimensions, rounding in single precision causes an error of at most 2(D + 4)·2⁻²⁴·(|a|² + |b|²). The slack is
        /// twice that, for safety.
        func estimate(_ column: Int) -> (value: Double, slack: Double) {
            let norms = norm + norms[column]
            return (norms - 2 * Double(products[column]), relativeError * norms)
        }
    }

    func withRow<Result>(_ number: Int, _ body: (Row) -> Result) -> Result {
        second.norms.withUnsafeBufferPointer { norms in
            products.withUnsafeBufferPointer { products in
                body(Row(number, self, norms.baseAddress!, products.baseAddress!))
            }
        }
    }

    /// The squared distance as a sum of squared differences in double precision.
    func exact(_ row: Int, _ column: Int) -> Double {
        let width = first.width
        return first.values.withUnsafeBufferPointer { left in
            second.values.withUnsafeBufferPointer { right in
                ck_squared_distance(
                    Compute.current.tier.rawValue, left.baseAddress! + row * width,
                    right.baseAddress! + column * width, width)
            }
        }
    }
}
