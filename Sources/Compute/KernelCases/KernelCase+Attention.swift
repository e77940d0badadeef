import Foundation
import Tensor

/// Test and benchmark cases for attention.
///
/// Each case makes seeded inputs and returns a `KernelWork` with two closures. The first runs the operation on a range of the
/// batch; `given` marks its inputs, so that it can also be recorded as a graph for a GPU. The second, `reference`, computes the
/// expected output element at a flat index in double precision. `place` splits such an index into the coordinates of all axes.
extension KernelCase {
    /// Multi-head attention of T queries over keys of one or more segments, heads of `size` columns.
    static func multiHead(
        batch: Int, heads: Int, queries: Int, keys: [Int], size: Int, causal: Bool = false,
        shared: Bool = false, bias: BiasKind? = nil
    ) -> KernelCase {
        let (width, total) = (heads * size, keys.reduce(0, +))
        return KernelCase(
            name: "attention",
            shape:
                "\(batch) × \(heads) heads, \(queries) q, \(keys.map(String.init).joined(separator: "+")) kv, "
                + "d \(size)" + (causal ? " causal" : "") + (shared ? " shared" : "")
                + (bias.map { " \($0.name)" } ?? ""),
            operations: 4 * Double(batch * heads * queries) * Double(total * size), tolerance: 3e-6
        ) {
            let q = Values.tensor([batch, queries, width], seed: 12, scale: 2)
            // Keys and values lie in one tensor, as a joint projection leaves them.
            let segments = keys.enumerated().map { index, count in
                Values.tensor([shared ? 1 : batch, count, 2 * width], seed: 13 + UInt64(index), scale: 2)
            }
            let term = bias?.terms(batch: batch, heads: heads, queries: queries, keys: total)
            return KernelWork(batch: batch) { range in
                let q = given(q[range])
                let parts = segments.map {
                    let joint = given(shared ? $0 : $0[range])
                    return KeyValueSegment(joint, queriesPerEntry: q.shape[0] / joint.shape[0])
                }
                return attention(
                    TokenColumns(q), parts, heads: heads, causal: causal, bias: term?.bias(range))
            } reference: { index in
                let (column, query, entry) = (index % width, index / width % queries, index / width / queries)
                var sources: [Source] = []
                for segment in segments {
                    let count = segment.shape[1]
                    for key in 0..<(causal ? query + 1 : count) {
                        sources.append(
                            Source(
                                segment, ((shared ? 0 : entry) * count + key) * 2 * width,
                                term: term?.at(entry, column / size, query, sources.count) ?? 0))
                    }
                }
                return attended(q, index, size: size, sources)
            }
        }
    }

    /// Attention along F frames at every pixel of `[B, F, H, W, heads · size]`.
    static func overTime(
        _ videos: Int, frames: Int, side: Int, heads: Int, size: Int, window: Bool
    ) -> KernelCase {
        let (depth, pixels) = (heads * size, side * side)
        let keys = frames + (window ? 8 : 0)
        return KernelCase(
            name: "temporal attention",
            shape: "\(videos)×\(side)×\(side) px, \(heads) heads, \(frames) q, \(keys) kv, d \(size)",
            operations: 4 * Double(videos * pixels * depth) * Double(frames * keys), tolerance: 1e-6
        ) {
            let shape = [videos, frames, side, side, depth]
            let tensors = (0..<3).map { Values.tensor(shape, seed: 20 + UInt64($0), scale: 2) }
            return KernelWork(batch: videos) { range in
                let parts = tensors.map { given($0[range]) }
                return temporalAttention(
                    queries: parts[0], keys: parts[1], values: parts[2], heads: heads, window: window)
            } reference: { index in
                let at = place(index, [frames, side, side, depth])
                func source(_ frame: Int, _ row: Int, _ column: Int) -> Source {
                    let (y, x) = (min(max(row, 0), side - 1), min(max(column, 0), side - 1))
                    let start = ((at[0] * frames + frame) * pixels + y * side + x) * depth
                    return Source(tensors[1], start, values: (tensors[2], start))
                }
                var sources = (0..<frames).map { source($0, at[2], at[3]) }
                if window {
                    // The 3×3 neighbourhood in the first frame, without its centre.
                    for place in 0..<9 where place != 4 {
                        sources.append(source(0, at[2] + place / 3 - 1, at[3] + place % 3 - 1))
                    }
                }
                return attended(tensors[0], index, size: size, sources)
            }
        }
    }

    /// One query a row over keys in two stretches, as a decoder with kept keys and values has them.
    static func scattered(_ rows: Int, keys: [Int], heads: Int, size: Int) -> KernelCase {
        let width = heads * size
        return KernelCase(
            name: "scattered attention",
            shape: "\(rows) q, \(keys.map(String.init).joined(separator: "+")) kv, \(heads) heads, d \(size)",
            operations: 4 * Double(rows * keys.reduce(0, +) * width), tolerance: 1e-6
        ) {
            let queries = Values.tensor([rows, width], seed: 42, scale: 2)
            let tables = keys.enumerated().map {
                Values.tensor([rows * $1, 2 * width], seed: 43 + UInt64($0), scale: 2)
            }
            return KernelWork(batch: rows) { range in
                let runs = range.map { row in
                    zip(tables, keys).map { KeyValueRun($0, first: row * $1, count: $1) }
                }
                return attention(queries[range], runs: runs, heads: heads)
            } reference: { index in
                let row = index / width
                let sources = zip(tables, keys).flatMap { table, count in
                    (row * count..<(row + 1) * count).map { Source(table, $0 * 2 * width) }
                }
                return attended(queries, index, size: size, sources)
            }
        }
    }
}

/// Where the columns of a key begin, and those of its value.
private struct Source {
    let keys, values: Tensor
    let key, value: Int
    /// Added to its score.
    let term: Double

    /// - Parameter values: right of the key if nil.
    init(_ keys: Tensor, _ key: Int, values: (Tensor, Int)? = nil, term: Double = 0) {
        (self.keys, self.key, self.term) = (keys, key, term)
        (self.values, value) = values ?? (keys, key + keys.width / 2)
    }
}

/// Element `index` of the result of queries `[…, D]`: the mean of values under the softmax of their scores.
private func attended(_ queries: Tensor, _ index: Int, size: Int, _ sources: [Source]) -> Double {
    let column = index % queries.width
    let head = column / size * size
    let scores = sources.map {
        $0.keys.dot($0.key + head, queries, index - column + head, size) / Double(size).squareRoot() + $0.term
    }
    let highest = scores.max()!
    let weights = scores.map { exp($0 - highest) }
    let weightedSum = zip(sources, weights).reduce(0.0) { sum, pair in
        let (source, weight) = pair
        return sum + source.values.at(source.value + column) * weight
    }
    return weightedSum / weights.reduce(0, +)
}

/// The kinds of bias that attention takes.
enum BiasKind: Sendable {
    /// `groups` tables with a term for each head, query and key. Table g hides the keys whose index modulo `groups` is below g.
    case windows(groups: Int)
    /// One mask for each batch entry, which hides all keys before the last third.
    case padding
    /// The keys form a grid of `width` columns, and each has one term for its row and one for its column.
    case grid(width: Int)

    /// A bias for a kernel case, and its terms by the definition.
    struct Terms: Sendable {
        /// The bias of a range of batch entries.
        let bias: @Sendable (Range<Int>) -> AttentionBias
        let at: @Sendable (_ entry: Int, _ head: Int, _ query: Int, _ key: Int) -> Double
    }

    var name: String {
        switch self {
        case .windows(let groups): "bias of \(groups) windows"
        case .padding: "padded"
        case .grid(let width): "grid bias of width \(width)"
        }
    }

    func terms(batch: Int, heads: Int, queries: Int, keys: Int) -> Terms {
        func table(_ shape: [Int], hides: (Int) -> Bool) -> Tensor {
            let table = Values.tensor(shape, seed: 17, scale: 3)
            table.withElements { elements in
                for index in elements.indices where hides(index) { elements[index] = -.infinity }
            }
            return table
        }
        switch self {
        case .windows(let groups):
            let terms = table([groups, heads, queries, keys]) {
                $0 % keys % groups < $0 / (heads * queries * keys)
            }
            return Terms { range in
                AttentionBias(terms, groups: range.map { $0 % groups })
            } at: { entry, head, query, key in
                terms.at(((entry % groups * heads + head) * queries + query) * keys + key)
            }
        case .padding:
            let terms = table([batch, 1, 1, keys]) { $0 % keys < keys * 2 / 3 }
            return Terms {
                AttentionBias(terms[$0])
            } at: { entry, _, _, key in
                terms.at(entry * keys + key)
            }
        case .grid(let width):
            let height = keys / width
            let rows = table([batch, queries, heads * height]) { _ in false }
            let columns = table([batch, queries, heads * width]) { _ in false }
            return Terms {
                AttentionBias(rows: given(rows[$0]), columns: given(columns[$0]))
            } at: { entry, head, query, key in
                let place = (entry * queries + query) * heads + head
                return rows.at(place * height + key / width) + columns.at(place * width + key % width)
            }
        }
    }
}
