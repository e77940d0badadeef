import CKernels

/// What every operation becomes in a graph. Feature maps stay channels-last; ONNX's convolutions are put between
/// transpositions, which providers that compute channels-last take out again.
extension Graph {
    func sliced(_ x: Tensor, axis: Int, _ range: Range<Int>, step: Int = 1) -> Tensor {
        var shape = x.shape
        shape[axis] = (range.count + step - 1) / step
        if shape == x.shape { return x }
        return add("Slice", [x, [range.lowerBound], [range.upperBound], [axis], [step]], shape: shape)
    }

    func joined(_ parts: [Tensor], axis: Int) -> Tensor {
        var shape = parts[0].shape
        shape[axis] = parts.reduce(0) { $0 + $1.shape[axis] }
        return parts.count == 1
            ? parts[0] : add("Concat", parts, shape: shape, ["axis": .integer(axis)])
    }

    /// `left ∘ right` with ONNX's broadcasting.
    func combined(_ operation: String, _ left: Tensor, _ right: Tensor) -> Tensor {
        let rank = max(left.rank, right.rank)
        func extents(_ x: Tensor) -> [Int] { Array(repeating: 1, count: rank - x.rank) + x.shape }
        let shape = zip(extents(left), extents(right)).map { max($0, $1) }
        return add(operation, [left, right], shape: shape)
    }

    func scaled(_ x: Tensor, by factor: Float) -> Tensor {
        factor == 1 ? x : combined("Mul", x, Tensor([1], filledWith: factor))
    }

    /// Converts a value of integers.
    func floats(_ name: String, shape: [Int]) -> Tensor {
        add("Cast", [name], shape: shape, ["to": .integer(1)])
    }

    /// An operation on every element, such as `Sqrt`.
    func applied(_ operation: String, _ x: Tensor) -> Tensor { add(operation, [x], shape: x.shape) }

    /// Sums over the last axis.
    func summed(_ x: Tensor) -> Tensor {
        add("ReduceSum", [x, [x.rank - 1]], shape: x.shape.dropLast(), ["keepdims": .integer(0)])
    }

    /// `x`, with `value` wherever `left < right`.
    func replaced(_ x: Tensor, by value: Tensor, where left: Tensor, isBelow right: Tensor) -> Tensor {
        add("Where", [combined("Less", left, right), value, x], shape: x.shape)
    }

    /// The `count` largest elements of every row, in falling order.
    func largest(_ x: Tensor, count: Int) -> Tensor {
        add("TopK", [x, [count]], shape: x.shape.dropLast() + [count])
    }

    /// The columns that a result of `largest` comes from.
    func columns(ofLargest values: Tensor) -> Tensor {
        floats(name(of: values) + ".indices", shape: values.shape)
    }

    /// Picks entries of an axis.
    func gathered(_ x: Tensor, axis: Int, _ indices: [Int]) -> Tensor {
        var shape = x.shape
        shape[axis] = indices.count
        return add("Gather", [x, indices], shape: shape, ["axis": .integer(axis)])
    }

    func expanded(_ x: Tensor, to shape: [Int]) -> Tensor {
        shape == x.shape ? x : add("Expand", [x, shape], shape: shape)
    }

    func activated(_ x: Tensor, _ activation: Activation) -> Tensor {
        func apply(_ operation: String, domain: String = "", _ attributes: [String: Attribute] = [:])
            -> Tensor
        {
            add(operation, [x], shape: x.shape, domain: domain, attributes)
        }
        return switch activation {
        case .none: x
        case .relu: apply("Relu")
        // QuickGelu is x · sigmoid(alpha x), and one kernel where Sigmoid and Mul are two.
        case .silu: apply("QuickGelu", domain: "com.microsoft", ["alpha": .real(1)])
        case .quickGELU: apply("QuickGelu", domain: "com.microsoft", ["alpha": .real(1.702)])
        case .gelu: apply("Gelu")
        case .tanhGELU: apply("Gelu", ["approximate": .text("tanh")])
        case .sigmoid: apply("Sigmoid")
        case .tanh: apply("Tanh")
        }
    }

    /// `outer(activation(y) + residual)`, or `leak(y + residual)`: how every product here ends.
    private func finished(
        _ y: Tensor, _ weights: PackedWeights, _ activation: Activation, _ residual: Tensor?,
        _ outer: Activation = .none
    ) -> Tensor {
        let active = activated(y, activation)
        let sum = residual.map { combined("Add", active, $0) } ?? active
        guard let slopes = weights.plain.slopes else { return activated(sum, outer) }
        return combined("PRelu", sum, slopes)
    }

    func linear(
        _ x: Tensor, _ weights: PackedWeights, _ activation: Activation, _ residual: Tensor?
    ) -> Tensor {
        // Gemm reads the weight as state dicts store it, so that it need not be copied.
        let weight = weights.unpacked
        let (outputs, rows) = (weight.shape[0], x.reshaped([x.rows, x.width]))
        let operands = [rows, weight] + [weights.plain.bias].compactMap(\.self)
        var y = add("Gemm", operands, shape: [x.rows, outputs], ["transB": .integer(1)])
            .reshaped(x.shape.dropLast() + [outputs])
        if weights.isGated {
            let half = outputs / 2
            y = combined("Mul", y.columns(0..<half), activated(y.columns(half..<outputs), .gelu))
        }
        return finished(y, weights, activation, residual)
    }
}

/// Attention.
extension Graph {
    /// Heads are contiguous column blocks on both sides, so nothing is transposed here.
    func attention(
        _ queries: TokenColumns, _ segments: [KeyValueSegment], heads: Int, scale: Float?, causal: Bool,
        bias: AttentionBias?
    ) -> Tensor {
        var query = tokens(queries)
        let shape = query.shape
        var parts = segments.map { (tokens($0.keys), tokens($0.values)) }
        if segments.count == 1 && bias == nil {
            // Queries that see the same keys stand in one sequence: nothing is repeated.
            let each = segments[0].queriesPerEntry
            query = query.reshaped([shape[0] / each, each * shape[1], shape[2]])
        } else {
            parts = zip(parts, segments).map { part, segment in
                (repeated(part.0, segment.queriesPerEntry), repeated(part.1, segment.queriesPerEntry))
            }
        }
        let (keys, values) = (joined(parts.map(\.0), axis: 1), joined(parts.map(\.1), axis: 1))
        let size = shape[2] / heads
        let padding = headPadding(size: size, queries: query.shape, heads: heads)
        var inputs: [any GraphInput] = [query, keys, values].map {
            resizedHeads($0, heads, to: size + padding)
        }
        if let bias {
            inputs += ["", "", bias.recorded(in: self, batch: shape[0], heads: heads, queries: shape[1])]
        }
        let result = add(
            "MultiHeadAttention", inputs, shape: query.shape.dropLast() + [heads * (size + padding)],
            domain: "com.microsoft",
            [
                "num_heads": .integer(heads), "scale": .real(scale ?? 1 / Float(size).squareRoot()),
                "unidirectional": .integer(causal ? 1 : 0),
            ])
        return resizedHeads(result, heads, to: size).reshaped(shape)
    }

    /// The zeros that heads need to be computed rightly on a GPU.
    ///
    /// With too few blocks of queries to fill the GPU, ONNX Runtime's FlashAttention divides the keys. It then rounds the size of
    /// heads up to a multiple of 32 for its buffers, but above 128 to one of 64 for its kernels, and mixes up the rows.
    private func headPadding(size: Int, queries: [Int], heads: Int) -> Int {
        let queriesOfBlock = 64
        let blocksThatFillAnyGPU = 256
        let blocks = queries[0] * heads * ((queries[1] + queriesOfBlock - 1) / queriesOfBlock)
        guard isFused, blocks < blocksThatFillAnyGPU, 129...160 ~= size || 193...224 ~= size else { return 0 }
        return (size < 192 ? 192 : 256) - size
    }

    /// Cuts each head of `[B, T, heads · size]` to another size, or fills it up with zeros.
    private func resizedHeads(_ x: Tensor, _ heads: Int, to size: Int) -> Tensor {
        let present = x.width / heads
        guard size != present else { return x }
        let byHead = x.reshaped([-1, present])
        let resized =
            size < present
            ? sliced(byHead, axis: 1, 0..<size)
            : add("Pad", [byHead, [0, 0, 0, size - present]], shape: [byHead.shape[0], size])
        return resized.reshaped(x.shape.dropLast() + [heads * size])
    }

    private func tokens(_ columns: TokenColumns) -> Tensor {
        let all = sliced(columns.tensor, axis: 1, 0..<columns.count)
        return sliced(all, axis: 2, columns.start..<columns.start + columns.width)
    }

    /// Every entry of the first axis `times` in a row.
    private func repeated(_ x: Tensor, _ times: Int) -> Tensor {
        if times == 1 { return x }
        let rest = Array(x.shape.dropFirst())
        return expanded(x.reshaped([x.shape[0], 1] + rest), to: [x.shape[0], times] + rest)
            .reshaped([x.shape[0] * times] + rest)
    }

    /// See `temporalAttention`: a pixel's tokens become a sequence of their own.
    func temporalAttention(queries: Tensor, keys: Tensor, values: Tensor, heads: Int, neighbours: [Int])
        -> Tensor
    {
        let shape = queries.shape
        let (videos, frames, pixels, width) = (shape[0], shape[1], shape[2] * shape[3], shape[4])
        func sequences(_ x: Tensor) -> Tensor {
            x.reshaped([videos, frames, pixels, width]).transposed([0, 2, 1, 3])
                .reshaped([videos * pixels, frames, width])
        }
        func withNeighbours(_ x: Tensor) -> TokenColumns {
            guard !neighbours.isEmpty else { return TokenColumns(sequences(x)) }
            let first = sliced(x.reshaped([videos, frames, pixels, width]), axis: 1, 0..<1)
            let around = gathered(first.reshaped([videos, pixels, width]), axis: 1, neighbours)
            return TokenColumns(
                joined([sequences(x), around.reshaped([videos * pixels, 8, width])], axis: 1))
        }
        let segment = KeyValueSegment(keys: withNeighbours(keys), values: withNeighbours(values))
        let result = attention(
            TokenColumns(sequences(queries)), [segment], heads: heads, scale: nil, causal: false, bias: nil
        ).reshaped([videos, pixels, frames, width]).transposed([0, 2, 1, 3]).reshaped(shape)
        compounds[name(of: result)] = .temporalAttention(
            Compound.TemporalAttention(
                queries: name(of: queries), keys: name(of: keys), values: name(of: values), heads: heads,
                hasNeighbours: !neighbours.isEmpty))
        return result
    }
}

/// What operations that walk windows over videos and images, or sample between pixels, become in a graph.
extension Graph {
    /// ONNX's kernel, strides and padding along the axes between the first and the last one.
    struct Window {
        var kernel, stride, before, after: [Int]
    }

    /// An operation with a window on `[N, places…, C]`, whose result has `channels`.
    /// - Parameter groups: of a convolution's channels; pools have none.
    func windowed(
        _ operation: String, _ x: Tensor, _ others: [Tensor], _ window: Window, channels: Int,
        groups: Int? = nil
    ) -> Tensor {
        let places = window.kernel.count
        let outputs = (0..<places).map { axis in
            let padded = x.shape[axis + 1] + window.before[axis] + window.after[axis]
            return (padded - window.kernel[axis]) / window.stride[axis] + 1
        }
        let planes = x.transposed([0, places + 1] + Array(1...places))
        var attributes: [String: Attribute] = [
            "kernel_shape": .integers(window.kernel), "strides": .integers(window.stride),
            "pads": .integers(window.before + window.after),
        ]
        attributes["group"] = groups.map { .integer($0) }
        let y = add(operation, [planes] + others, shape: [x.shape[0], channels] + outputs, attributes)
        return y.transposed([0] + Array(2...places + 1) + [1])
    }

    /// A convolution of `[N, places…, C]` with a weight `[O, C, taps…]`.
    func convolution(
        _ x: Tensor, _ weights: PackedWeights, _ window: Window, _ activation: Activation,
        _ residual: Tensor? = nil, _ outer: Activation = .none
    ) -> Tensor {
        let weight = weights.unpacked.reshaped([weights.columns, x.width] + window.kernel)
        let operands = [weight] + [weights.plain.bias].compactMap(\.self)
        let y = windowed("Conv", x, operands, window, channels: weights.columns, groups: 1)
        return finished(y, weights, activation, residual, outer)
    }

    func pooled(_ x: Tensor, _ pooling: Pooling, _ window: Window) -> Tensor {
        var (window, source) = (window, x)
        // Images are pooled as images: not every provider pools volumes channels-last.
        let isImage = x.shape[1] == 1 && window.kernel[0] == 1
        if isImage {
            source = x.reshaped([x.shape[0]] + x.shape[2...])
            for part in [\Window.kernel, \.stride, \.before, \.after] { window[keyPath: part].removeFirst() }
        }
        let operation = pooling == .average ? "AveragePool" : "MaxPool"
        let y = windowed(operation, source, [], window, channels: x.width)
        return isImage ? y.reshaped([x.shape[0], 1] + y.shape[1...]) : y
    }

    /// - Parameter places: ONNX's name for how pixels of the result lie on those of x.
    func resizedBilinear(_ x: Tensor, height: Int, width: Int, places: String) -> Tensor {
        let shape = [x.shape[0], x.shape[3], height, width]
        return add(
            "Resize", [x.transposed([0, 3, 1, 2]), "", "", shape], shape: shape,
            ["mode": .text("linear"), "coordinate_transformation_mode": .text(places)]
        ).transposed([0, 2, 3, 1])
    }

    /// Bilinear samples of `[N, C, H, W]` at points `[N, h, w, 2]` in pixels: `[N, C, h, w]`.
    /// - Parameter outside: `border` or `zeros`.
    private func sampled(_ planes: Tensor, at points: Tensor, outside: String) -> Tensor {
        // The image's outer edges lie at -1 and 1. If the centres of its corner pixels did, an image of one row or column would
        // have no extent, and a point beside it could not be told from one on it.
        let sides = [Float(planes.shape[3]), Float(planes.shape[2])]
        let pixelSize = Tensor([1, 1, 1, 2], sides.map { side in 2 / side })
        let firstCentre = Tensor([1, 1, 1, 2], sides.map { side in 1 / side - 1 })
        let grid = combined("Add", combined("Mul", points, pixelSize), firstCentre)
        return add(
            "GridSample", [planes, grid], shape: Array(planes.shape[..<2]) + points.shape[1..<3],
            ["mode": .text("linear"), "padding_mode": .text(outside), "align_corners": .integer(0)])
    }

    func warped(_ x: Tensor, by flow: Tensor) -> Tensor {
        let (height, width) = (x.shape[1], x.shape[2])
        let places = Tensor(
            [1, height, width, 2], (0..<height * width).flatMap { [Float($0 % width), Float($0 / width)] })
        return sampled(x.transposed([0, 3, 1, 2]), at: combined("Add", flow, places), outside: "border")
            .transposed([0, 2, 3, 1])
    }

    /// The products of all queries `[B, H, W, C]` with all targets `[B, h, w, C]`, as `[B, H, W, h, w]`.
    func correlated(_ queries: Tensor, with targets: Tensor) -> Tensor {
        let rows = queries.reshaped([queries.shape[0], -1, queries.width])
        let columns = targets.reshaped([targets.shape[0], -1, targets.width]).transposed([0, 2, 1])
        return add("MatMul", [rows, columns], shape: [rows.shape[0], rows.shape[1], columns.shape[2]])
            .reshaped(Array(queries.shape.dropLast()) + targets.shape[1...2])
    }

    /// See `CorrelationPyramid.lookup`; `maps` holds one for every query, `[B, H, W, h, w]`.
    ///
    /// - Parameter firstRow: where in the whole map the queries and the flow begin.
    func lookup(_ maps: Tensor, level: Int, flow: Tensor, firstRow: Int, radius: Int, factor: Float) -> Tensor
    {
        let (place, side) = (Array(flow.shape.dropLast()), 2 * radius + 1)
        let queries = place.reduce(1, *)
        let places = Tensor(
            [queries, 1, 1, 2],
            (0..<queries).flatMap { [Float($0 % place[2]), Float(firstRow + $0 / place[2] % place[1])] })
        let offsets = Tensor(
            [1, side * side, 1, 2],
            (0..<side * side).flatMap { [Float($0 / side - radius), Float($0 % side - radius)] })
        let center = scaled(
            combined("Add", scaled(flow.reshaped([queries, 1, 1, 2]), by: factor), places),
            by: 1 / Float(1 << level))
        // A GPU samples channels-last. This transposition cancels the one that it would add, which would copy the maps.
        let planes = maps.reshaped([queries] + maps.shape[3...] + [1]).transposed([0, 3, 1, 2])
        return sampled(planes, at: combined("Add", center, offsets), outside: "zeros").reshaped(
            place + [side * side])
    }

    /// See `Tensor.upsampledConvexly`.
    func upsampledConvexly(_ flow: Tensor, by factor: Int, mask: Tensor) -> Tensor {
        let (batch, height, width, cells) = (flow.shape[0], flow.shape[1], flow.shape[2], factor * factor)
        let place = [batch, height, width]
        // For any axis but the last, the CUDA provider frees the softmax's temporary tensors while its kernels are still queued,
        // so another network could write to them.
        let byCell = mask.reshaped(place + [9, cells]).transposed([0, 1, 2, 4, 3])
        let weights = add("Softmax", [byCell], shape: byCell.shape, ["axis": .integer(-1)])
        let padded = add(
            "Pad", [scaled(flow, by: Float(factor)), [0, 1, 1, 0, 0, 1, 1, 0]],
            shape: [batch, height + 2, width + 2, 2])
        let neighbours = (0..<9).map { index in
            let (row, column) = (index / 3, index % 3)
            return sliced(sliced(padded, axis: 1, row..<row + height), axis: 2, column..<column + width)
                .reshaped(place + [1, 2])
        }
        let mixed = add("MatMul", [weights, joined(neighbours, axis: 3)], shape: place + [cells, 2])
        return mixed.reshaped(place + [factor, factor, 2]).transposed([0, 1, 3, 2, 4, 5])
            .reshaped([batch, factor * height, factor * width, 2])
    }
}

extension ck_volume {
    /// The same window for a graph.
    var recorded: Graph.Window {
        let (kernel, stride, before) = (
            [kernel_frames, kernel_height, kernel_width], [stride_frames, stride_height, stride_width],
            [front, top, left]
        )
        let (sizes, outputs) = ([frames, height, width], [output_frames, output_height, output_width])
        let after = (0..<3).map { (axis: Int) -> Int in
            let reach = (outputs[axis] - 1) * stride[axis] + kernel[axis]
            return max(0, reach - sizes[axis] - before[axis])
        }
        return Graph.Window(kernel: kernel, stride: stride, before: before, after: after)
    }
}
