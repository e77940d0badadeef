import CKernels

/// Columns `start ..< start + width` of the first `count` tokens of each batch entry.
///
/// With it, a joint q/k/v projection or a partly filled cache can be used without a copy.
package struct TokenColumns: Sendable {
    /// Tokens `[S, T, D]`.
    package let tensor: Tensor
    package let start: Int
    package let width: Int
    package let count: Int

    package init(_ tensor: Tensor) { self.init(tensor, start: 0, width: tensor.width) }

    /// - Parameter count: number of tokens; nil for all.
    package init(_ tensor: Tensor, start: Int, width: Int, count: Int? = nil) {
        precondition(
            tensor.rank == 3 && start + width <= tensor.width, "columns \(start)+\(width) of \(tensor.shape)")
        precondition(0...tensor.shape[1] ~= count ?? 0, "the first \(count ?? 0) tokens of \(tensor.shape)")
        (self.tensor, self.start, self.width) = (tensor, start, width)
        self.count = count ?? tensor.shape[1]
    }

    /// Columns of head `head` (of `size` columns) of entry `entry`, first token.
    func head(_ head: Int, size: Int, entry: Int) -> UnsafeMutablePointer<Float> {
        tensor.pointer + entry * tensor.shape[1] * tensor.width + start + head * size
    }
}

/// A range of keys and values `[S, T, D]`. Batch entry b of the queries uses entry `b / queriesPerEntry`.
package struct KeyValueSegment: Sendable {
    package let keys: TokenColumns
    package let values: TokenColumns
    /// Number of consecutive query entries that share an entry of keys and values.
    package let queriesPerEntry: Int

    package init(keys: TokenColumns, values: TokenColumns, queriesPerEntry: Int = 1) {
        (self.keys, self.values, self.queriesPerEntry) = (keys, values, queriesPerEntry)
    }

    /// Keys and then values in the columns of `joint` from `start` on.
    package init(_ joint: Tensor, from start: Int = 0, count: Int? = nil, queriesPerEntry: Int = 1) {
        let width = (joint.width - start) / 2
        self.init(
            keys: TokenColumns(joint, start: start, width: width, count: count),
            values: TokenColumns(joint, start: start + width, width: width, count: count),
            queriesPerEntry: queriesPerEntry)
    }
}

/// Attention of tokens to each other. Shapes: queries, keys and values side by side `[B, T, 3 D]`, result `[B, T, D]`.
package func selfAttention(
    _ joint: Tensor, heads: Int, causal: Bool = false, bias: AttentionBias? = nil
) -> Tensor {
    let width = joint.width / 3
    return attention(
        TokenColumns(joint, start: 0, width: width), [KeyValueSegment(joint, from: width)], heads: heads,
        causal: causal, bias: bias)
}

/// Multi-head attention: `softmax(q kᵀ · scale + bias) v` over the keys of all segments joined.
///
/// If all keys are hidden from a query, its result is zero. Memory use is O(T · D), because the score matrix is never
/// stored. With `Precision.int16`, both products are taken in int16, unless keys can be hidden: a hidden key would change
/// the rounding of the others.
///
/// Shapes: queries `[B, T, D]`, result `[B, T, D]`; heads are contiguous column blocks.
/// - Parameter scale: factor on the scores; 1/√(D/heads) when nil.
/// - Parameter causal: whether to hide keys after the query (one segment only).
/// - Parameter bias: a term added to the score of each query and key; -∞ hides the key.
package func attention(
    _ queries: TokenColumns, _ segments: [KeyValueSegment], heads: Int, scale: Float? = nil,
    causal: Bool = false, bias: AttentionBias? = nil
) -> Tensor {
    let width = queries.width
    precondition(width % heads == 0, "\(width) columns, \(heads) heads")
    precondition(!causal || segments.count == 1, "causal attention over \(segments.count) segments")
    precondition(
        segments.allSatisfy { $0.keys.width == width && $0.values.width == width },
        "keys and values of \(segments.map { ($0.keys.width, $0.values.width) }) columns for \(width)")
    precondition(segments.contains { $0.keys.count > 0 }, "attention without keys")
    precondition(
        segments.allSatisfy { $0.keys.count == $0.values.count },
        "\(segments.map { ($0.keys.count, $0.values.count) }) keys and values")
    // Constant queries may attend to recorded keys.
    if let graph = queries.tensor.graph ?? segments.map(\.keys.tensor).firstGraph {
        return graph.attention(queries, segments, heads: heads, scale: scale, causal: causal, bias: bias)
    }
    let size = width / heads
    bias?.check(
        batch: queries.tensor.shape[0], heads: heads, queries: queries.count,
        keys: segments.reduce(0) { $0 + $1.keys.count })
    let usesInt16 = Compute.current.precision == .int16 && !causal && bias?.canHideKeys != true
    let job = AttentionJob(
        tier: Compute.current.tier.rawValue, queries: queries, segments: segments, heads: heads, size: size,
        scale: scale ?? 1 / Float(size).squareRoot(), causal: causal, bias: bias,
        int16: usesInt16 ? .current : nil,
        result: Tensor([queries.tensor.shape[0], queries.count, width]))
    job.run()
    return job.result
}

/// One call of `attention` on the CPU.
///
/// For each head of each batch entry, `pack` first copies the keys and values into the layout that the C kernel reads. `attend`
/// then computes the result for one block of queries. The layout consists of *panels* of 32 lanes: 32 keys in a panel of keys,
/// and 32 channels in a panel of values. For int16 products, two panels are rounded into one *strip*.
private struct AttentionJob: @unchecked Sendable {
    let tier: Int32
    let queries: TokenColumns
    let segments: [KeyValueSegment]
    let heads: Int
    /// The number of channels of one head.
    let size: Int
    let scale: Float
    let causal: Bool
    let bias: AttentionBias?
    /// Nil for products in Float32.
    let int16: Int16Instructions?
    let result: Tensor

    private static var queriesPerBlock: Int { CK_BLOCK_ROWS }

    private var batch: Int { queries.tensor.shape[0] }
    private var queryCount: Int { queries.count }
    private var keyCount: Int { segments.reduce(0) { $0 + $1.keys.count } }
    private var blockCount: Int { (queryCount + Self.queriesPerBlock - 1) / Self.queriesPerBlock }
    /// The numbers of panels of one head's keys and values.
    private var keyPanels: Int { (keyCount + 31) / 32 }
    private var valuePanels: Int { (size + 31) / 32 }
    private var keyBlocks: Int { (keyCount + CK_KEY_BLOCK - 1) / CK_KEY_BLOCK }
    /// The room that one head's packed keys and values need, counted in floats.
    private var keySize: Int {
        int16 == nil ? keyPanels * 32 * size : (keyPanels + 1) / 2 * ck_int16_strip_size(size)
    }
    private var valueSize: Int { int16 == nil ? valuePanels * 32 * keyCount : keyBlocks * roundedBlockSize }
    /// The room for the int16 values of `CK_KEY_BLOCK` keys.
    private var roundedBlockSize: Int { (valuePanels + 1) / 2 * ck_int16_strip_size(CK_KEY_BLOCK) }

    func run() {
        let (keySize, valueSize, blocks) = (keySize, valueSize, blockCount)
        // With four heads for each thread, one task per head keeps all threads busy. With fewer, all heads are packed first, and
        // each block of queries is a task.
        let hasEnoughHeads = batch * heads >= 4 * Compute.current.threads
        if hasEnoughHeads || blocks == 1 {
            Parallel.forEach(batch * heads) { task in
                let keys = TensorStorage(count: keySize)
                let values = TensorStorage(count: valueSize)
                pack(task, keys.base, values.base)
                for block in 0..<blocks { attend(task, block, keys.base, values.base) }
                withExtendedLifetime((keys, values)) {}
            }
        } else {
            let keys = TensorStorage(count: keySize * batch * heads)
            let values = TensorStorage(count: valueSize * batch * heads)
            let (ks, vs) = (Elements(keys.base), Elements(values.base))
            Parallel.forEach(batch * heads) { pack($0, ks.base + $0 * keySize, vs.base + $0 * valueSize) }
            Parallel.forEach(batch * heads * blocks) { task in
                let head = task / blocks
                attend(head, task % blocks, ks.base + head * keySize, vs.base + head * valueSize)
            }
            withExtendedLifetime((keys, values)) {}
        }
    }

    /// - Parameter task: `entry * heads + head`, here and in the following functions.
    private func pack(
        _ task: Int, _ keys: UnsafeMutablePointer<Float>, _ values: UnsafeMutablePointer<Float>
    ) {
        guard int16 != nil else { return packPanels(task, keys, values) }
        let total = keyCount
        let plainKeys = Tensor([keyPanels, size * 32])
        let plainValues = Tensor([valuePanels, total * 32])
        // The last panel has lanes without a key. They are set to zero, because leftover values could be slow to compute with.
        (plainKeys.pointer + (keyPanels - 1) * size * 32).update(repeating: 0, count: size * 32)
        packPanels(task, plainKeys.pointer, plainValues.pointer)
        // `ck_round_panel` rounds the given number of rows of a panel to int16, and writes them to the left (lane 0) or the right
        // (lane 32) half of a strip.
        for panel in 0..<keyPanels {
            let strip = keys.words + panel / 2 * ck_int16_strip_size(size)
            ck_round_panel(tier, plainKeys.pointer + panel * size * 32, size, panel % 2 * 32, strip)
        }
        for block in 0..<keyBlocks {
            let first = block * CK_KEY_BLOCK
            for panel in 0..<valuePanels {
                let strip =
                    values.words + block * roundedBlockSize + panel / 2 * ck_int16_strip_size(CK_KEY_BLOCK)
                ck_round_panel(
                    tier, plainValues.pointer + (panel * total + first) * 32,
                    min(CK_KEY_BLOCK, total - first),
                    panel % 2 * 32, strip)
            }
        }
        withExtendedLifetime((plainKeys, plainValues)) {}
    }

    private func packPanels(
        _ task: Int, _ keys: UnsafeMutablePointer<Float>, _ values: UnsafeMutablePointer<Float>
    ) {
        let (entry, head, total) = (task / heads, task % heads, keyCount)
        var position = 0
        for segment in segments {
            let (source, count) = (entry / segment.queriesPerEntry, segment.keys.count)
            ck_pack_keys(
                tier, segment.keys.head(head, size: size, entry: source), segment.keys.tensor.width, count,
                size,
                position, keys)
            ck_pack_values(
                segment.values.head(head, size: size, entry: source), segment.values.tensor.width, count,
                size,
                position, total, values)
            position += count
        }
    }

    private func attend(
        _ task: Int, _ block: Int, _ keys: UnsafeMutablePointer<Float>, _ values: UnsafeMutablePointer<Float>
    ) {
        let (entry, head, first) = (task / heads, task % heads, block * Self.queriesPerBlock)
        let scratch = TensorStorage(count: ck_attention_scratch(size))
        let width = result.width
        var job = ck_attention_block()
        job.queries = UnsafePointer(
            queries.head(head, size: size, entry: entry) + first * queries.tensor.width)
        job.query_stride = queries.tensor.width
        job.rows = min(Self.queriesPerBlock, queryCount - first)
        job.size = size
        (job.keys, job.values, job.total) = (UnsafePointer(keys), UnsafePointer(values), keyCount)
        if let int16 {
            job.rounded_keys = UnsafePointer(keys.words)
            job.rounded_values = UnsafePointer(values.words)
            job.instructions = int16.rawValue
        }
        (job.first_query, job.causal, job.scale) = (first, causal ? 1 : 0, scale)
        bias?.point(&job, entry: entry, head: head, heads: heads, query: first)
        job.y = result.pointer + (entry * queryCount + first) * width + head * size
        (job.y_stride, job.scratch) = (width, scratch.base)
        ck_attention(tier, &job)
        withExtendedLifetime(scratch) {}
    }
}

/// A term that `attention` adds to its scaled scores before the softmax; -∞ hides a key from a query.
package struct AttentionBias: Sendable {
    private enum Form {
        case table(Tensor, groups: [Int])
        case grid(rows: Tensor, columns: Tensor)
    }

    private let form: Form

    /// A table of terms `[G, heads, T, K]`. A head or query axis of length 1 applies to all heads or queries.
    ///
    /// It can hold relative positions (G = 1), padding masks `[B, 1, 1, K]` and several kinds of windows.
    /// - Parameter groups: selects the table of batch entry b, `groups[b % groups.count]`; if nil, entry b uses table
    ///   `b % G`.
    package init(_ table: Tensor, groups: [Int]? = nil) {
        precondition(table.rank == 4, "a bias of shape \(table.shape)")
        let groups = groups ?? Array(0..<table.shape[0])
        precondition(
            !groups.isEmpty && groups.allSatisfy { 0..<table.shape[0] ~= $0 },
            "groups \(groups) of \(table.shape[0])")
        form = .table(table, groups: groups)
    }

    /// Terms for keys that are the pixels of an image, in row-major order:
    /// `rows[query, key / W] + columns[query, key % W]`.
    ///
    /// This gives decomposed relative positions without a T × H·W table. The terms are finite.
    /// Shapes: rows `[B, T, heads · H]`, columns `[B, T, heads · W]`; heads are contiguous column blocks.
    package init(rows: Tensor, columns: Tensor) {
        precondition(
            rows.rank == 3 && columns.rank == 3 && rows.shape[..<2] == columns.shape[..<2],
            "bias of rows \(rows.shape) and columns \(columns.shape)")
        form = .grid(rows: rows, columns: columns)
    }

    /// A table may hold -∞ and so serve as a mask. The terms of a grid are finite.
    fileprivate var canHideKeys: Bool {
        if case .table = form { true } else { false }
    }

    /// Stands for -∞ in graphs. A GPU takes the softmax in blocks of keys, and a block with nothing but -∞ can give NaN. This term
    /// leaves a key no weight either, and is finite in Float16.
    private static let hidingTerm: Float = -10_000

    /// `[B or 1, heads or 1, T, K]` as a graph's attention takes it.
    func recorded(in graph: Graph, batch: Int, heads: Int, queries: Int) -> Tensor {
        switch form {
        case .table(var table, let groups):
            if table.graph == nil, table.values.contains(-.infinity) {
                table = table.mapped { term in term == -.infinity ? Self.hidingTerm : term }
            }
            let places = (0..<batch).map { groups[$0 % groups.count] }
            let chosen =
                Set(places).count == 1 && table.shape[0] == 1 ? table : graph.gathered(table, axis: 0, places)
            return graph.expanded(chosen, to: Array(chosen.shape[..<2]) + [queries, chosen.shape[3]])
        case .grid(let rows, let columns):
            let (height, width) = (rows.width / heads, columns.width / heads)
            return graph.combined(
                "Add", rows.reshaped([batch, queries, heads, height, 1]),
                columns.reshaped([batch, queries, heads, 1, width])
            ).transposed([0, 2, 1, 3, 4]).reshaped([batch, heads, queries, height * width])
        }
    }

    func check(batch: Int, heads: Int, queries: Int, keys: Int) {
        switch form {
        case .table(let table, _):
            precondition(
                [1, heads].contains(table.shape[1]) && [1, queries].contains(table.shape[2])
                    && table.shape[3] == keys,
                "a bias of shape \(table.shape) for \(heads) heads, \(queries) queries, \(keys) keys")
        case .grid(let rows, let columns):
            precondition(
                rows.shape[..<2] == [batch, queries] && rows.width % heads == 0
                    && columns.width % heads == 0
                    && rows.width / heads * (columns.width / heads) == keys,
                "bias of rows \(rows.shape) and columns \(columns.shape) for \(batch) entries, \(heads) heads, "
                    + "\(queries) queries, \(keys) keys")
        }
    }

    /// Sets the bias pointers of a C job to the terms of one batch entry and head, from query `query` on.
    func point(_ block: inout ck_attention_block, entry: Int, head: Int, heads: Int, query: Int) {
        switch form {
        case .table(let table, let groups):
            // A stride of 0 gives all queries the same row of terms.
            let (group, stride) = (groups[entry % groups.count], table.shape[2] == 1 ? 0 : table.shape[3])
            let plane = group * table.shape[1] + (table.shape[1] == 1 ? 0 : head)
            block.bias = UnsafePointer(
                table.pointer + plane * table.shape[2] * table.shape[3] + query * stride)
            block.bias_stride = stride
        case .grid(let rows, let columns):
            let (height, width, row) = (
                rows.width / heads, columns.width / heads, entry * rows.shape[1] + query
            )
            block.grid_rows = UnsafePointer(rows.pointer + row * rows.width + head * height)
            block.grid_columns = UnsafePointer(columns.pointer + row * columns.width + head * width)
            (block.grid_rows_stride, block.grid_columns_stride) = (rows.width, columns.width)
            block.grid_width = width
        }
    }
}

/// Consecutive rows of a table of keys and values: `count` rows of `[…, 2 D]`, starting at `first`. Keys are on the
/// left, values on the right.
package struct KeyValueRun: Sendable {
    package let table: Tensor
    package let first: Int
    package let count: Int

    package init(_ table: Tensor, first: Int, count: Int) {
        precondition(
            table.width % 2 == 0 && first >= 0 && count >= 0 && first + count <= table.rows,
            "rows \(first)+\(count) of \(table.shape)")
        (self.table, self.first, self.count) = (table, first, count)
    }
}

/// Attention of one query per row, with keys and values that may be scattered over several tables.
///
/// Token-by-token decoding can read its cache with it, without copying.
///
/// Shapes: queries `[A, D]`; `runs[a]` has the keys and values of row a, in order; result `[A, D]`. Heads are
/// contiguous column blocks, and the scale is 1/√(D/heads).
package func attention(_ queries: Tensor, runs: [[KeyValueRun]], heads: Int) -> Tensor {
    let width = queries.width
    precondition(
        queries.rank == 2 && runs.count == queries.shape[0] && width % heads == 0,
        "\(queries.shape) queries, \(runs.count) rows of keys, \(heads) heads")
    precondition(
        runs.allSatisfy { row in
            row.contains { $0.count > 0 } && row.allSatisfy { $0.table.width == 2 * width }
        }, "keys for queries of width \(width)")
    return .computed(queries.shape, from: queries, over: runs.count, of: width << 8) { job, rows in
        for row in rows {
            var work = ScatteredAttention(
                heads: heads, size: width / heads, keys: runs[row].reduce(0) { $0 + $1.count })
            for run in runs[row] {
                for index in run.first..<run.first + run.count {
                    let key = run.table.pointer + index * 2 * width
                    work.add(key, key + width)
                }
            }
            work.attend(job.tier, job.x + row * width, job.y + row * width, count: 1, stride: width)
        }
    }
}
