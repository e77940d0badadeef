import CKernels

extension Tensor {
    /// Reorders axes: axis `i` of the result is axis `order[i]` of this tensor.
    package func transposed(_ order: [Int]) -> Tensor {
        precondition(order.sorted() == Array(0..<rank), "\(order) for \(shape)")
        let turned = order.map { shape[$0] }
        if let graph { return graph.add("Transpose", [self], shape: turned, ["perm": .integers(order)]) }
        let result = Tensor(turned)
        guard rank > 1 else { return copy() }
        guard result.count > 0 else { return result }
        let (strides, resultStrides) = (Self.strides(shape), Self.strides(result.shape))
        let steps = order.map { strides[$0] }
        let (xs, ys) = (Elements(pointer), Elements(result.pointer))
        if order[rank - 1] == rank - 1 {
            let (inner, extents) = (result.width, result.shape.dropLast())
            Parallel.ranges(result.rows, grain: max(1, (1 << 14) / inner)) { rows in
                for row in rows {
                    let source = Self.offset(of: row, extents, steps)
                    (ys.base + row * inner).update(from: xs.base + source, count: inner)
                }
            }
        } else {
            // The last axes of both change places under every setting of the others, a strip at a time.
            let (across, down) = (order[rank - 1], order.firstIndex(of: rank - 1)!)
            let others = (0..<rank - 1).filter { $0 != down }
            let (extents, strip) = (others.map { result.shape[$0] }, 64)
            let (from, to) = (others.map { steps[$0] }, others.map { resultStrides[$0] })
            let (columns, rows) = (shape[rank - 1], shape[across])
            let (rowStep, columnStep) = (strides[across], resultStrides[down])
            let strips = (rows + strip - 1) / strip
            let tier = Compute.current.tier.rawValue
            Parallel.forEach(extents.reduce(1, *) * strips) { task in
                let (place, start) = (task / strips, task % strips * strip)
                let (source, target) = (
                    Self.offset(of: place, extents, from), Self.offset(of: place, extents, to)
                )
                ck_transpose(
                    tier, xs.base + source + start * rowStep, rowStep, min(strip, rows - start), columns,
                    ys.base + target + start, columnStep)
            }
        }
        return withExtendedLifetime(self) { result }
    }

    package static func strides(_ shape: [Int]) -> [Int] {
        var strides = [Int](repeating: 1, count: shape.count)
        for axis in stride(from: shape.count - 2, through: 0, by: -1) {
            strides[axis] = strides[axis + 1] * shape[axis + 1]
        }
        return strides
    }

    /// Where the row-major place `index` of `extents` lies under `steps`.
    private static func offset(of index: Int, _ extents: some BidirectionalCollection<Int>, _ steps: [Int])
        -> Int
    {
        var (rest, offset, axis) = (index, 0, extents.count)
        for extent in extents.reversed() {
            axis -= 1
            offset += rest % extent * steps[axis]
            rest /= extent
        }
        return offset
    }

    /// Concatenates `[…, A]` and `[…, B]` along the last axis: `[…, A + B]`.
    package static func joined(_ left: Tensor, _ right: Tensor) -> Tensor { joined([left, right]) }

    /// Concatenates tensors along the last axis. All other axes must match.
    package static func joined(_ parts: [Tensor]) -> Tensor {
        precondition(
            !parts.isEmpty && parts.allSatisfy { $0.shape.dropLast() == parts[0].shape.dropLast() },
            "\(parts.map(\.shape)) side by side")
        if let graph = parts.firstGraph { return graph.joined(parts, axis: parts[0].rank - 1) }
        let width = parts.reduce(0) { $0 + $1.width }
        let result = Tensor(parts[0].shape.dropLast() + [width])
        let columns = parts.map { (from: Elements($0.pointer), count: $0.width) }
        let ys = Elements(result.pointer)
        Parallel.ranges(result.rows, grain: 256) { rows in
            for row in rows {
                var target = ys.base + row * width
                for part in columns {
                    target.update(from: part.from.base + row * part.count, count: part.count)
                    target += part.count
                }
            }
        }
        return withExtendedLifetime(parts) { result }
    }

    /// Concatenates tensors along the first axis. All other axes must match.
    package static func stacked(_ parts: [Tensor]) -> Tensor {
        precondition(
            !parts.isEmpty && parts.allSatisfy { $0.shape.dropFirst() == parts[0].shape.dropFirst() })
        if let graph = parts.firstGraph { return graph.joined(parts, axis: 0) }
        let result = Tensor([parts.reduce(0) { $0 + $1.shape[0] }] + parts[0].shape.dropFirst())
        var position = result.pointer
        for part in parts {
            position.update(from: part.pointer, count: part.count)
            position += part.count
        }
        return withExtendedLifetime(parts) { result }
    }

    /// Nearest-neighbour resize of `[B, H, W, C]`: source index `floor(target · in / out)`.
    package func resizedNearest(height: Int, width: Int) -> Tensor {
        precondition(rank == 4, "nearest resize of \(shape)")
        let (inHeight, inWidth, channels) = (shape[1], shape[2], shape[3])
        if let graph {
            let rows = graph.gathered(self, axis: 1, (0..<height).map { $0 * inHeight / height })
            return graph.gathered(rows, axis: 2, (0..<width).map { $0 * inWidth / width })
        }
        return .computed(
            [shape[0], height, width, channels], from: self, over: shape[0] * height, of: width * channels
        ) { job, rows in
            for row in rows {
                let source = (row / height) * inHeight + (row % height) * inHeight / height
                for column in 0..<width {
                    (job.y + (row * width + column) * channels).update(
                        from: job.x + (source * inWidth + column * inWidth / width) * channels,
                        count: channels)
                }
            }
        }
    }

    /// Copies columns `range` of the last axis: `[…, C]` to `[…, range.count]`.
    package func columns(_ range: Range<Int>) -> Tensor {
        precondition(range.lowerBound >= 0 && range.upperBound <= width, "columns \(range) of \(shape)")
        if let graph { return graph.sliced(self, axis: rank - 1, range) }
        let width = width
        return .computed(shape.dropLast() + [range.count], from: self, over: rows, of: range.count) {
            for row in $1 {
                ($0.y + row * range.count).update(
                    from: $0.x + row * width + range.lowerBound, count: range.count)
            }
        }
    }

    /// This tensor with the columns from `start` on replaced by `part`. Reuses the memory, so the tensor must not be
    /// shared yet.
    package func overwritingColumns(from start: Int, with part: Tensor) -> Tensor {
        precondition(
            part.rows == rows && start >= 0 && start + part.width <= width,
            "\(part.shape) into columns \(start)... of \(shape)")
        if graph != nil || part.graph != nil {
            let end = start + part.width
            return .joined(
                (start > 0 ? [columns(0..<start)] : []) + [part] + (end < width ? [columns(end..<width)] : [])
            )
        }
        let (xs, ys) = (Elements(part.pointer), Elements(pointer))
        let (count, width) = (part.width, width)
        Parallel.ranges(rows, grain: 256) { rows in
            for row in rows {
                (ys.base + row * width + start).update(from: xs.base + row * count, count: count)
            }
        }
        return withExtendedLifetime(part) { self }
    }

    /// Every `step`-th entry of the first axis, beginning with the first.
    package func everyEntry(_ step: Int) -> Tensor {
        if let graph { return graph.sliced(self, axis: 0, 0..<shape[0], step: step) }
        return .stacked(stride(from: 0, to: shape[0], by: step).map { self[$0..<$0 + 1] })
    }

    /// Gathers rows: row i of the result is row `places[i]` of this tensor. Shapes: `[…, C]` to `[places, C]`.
    package func gathered(rows places: [Int]) -> Tensor {
        let count = rows
        precondition(places.allSatisfy { 0..<count ~= $0 }, "rows beyond \(shape)")
        if let graph { return graph.gathered(reshaped([count, width]), axis: 0, places) }
        let width = width
        return .computed([places.count, width], from: self, over: places.count, of: width) {
            for row in $1 { ($0.y + row * width).update(from: $0.x + places[row] * width, count: width) }
        }
    }

    /// Repeats the last entry of the first axis until there are `count` entries.
    package func padded(toEntries count: Int) -> Tensor {
        guard count > shape[0] else { return self }
        return .stacked([self] + Array(repeating: self[shape[0] - 1..<shape[0]], count: count - shape[0]))
    }

    /// Repeats the whole tensor along the first axis: entries A, B become A, B, A, B if `times` is 2.
    package func tiled(_ times: Int) -> Tensor {
        times == 1 ? self : .stacked(Array(repeating: self, count: times))
    }
}

/// Outputs of branches over one input, side by side along the last axis. Each branch writes to its own columns, so that
/// none is copied.
package final class ConcatenatedBranches {
    private let shape: [Int]
    private lazy var target = Tensor(shape)
    private var recorded: [Tensor] = []
    private var column = 0

    /// - Parameter shape: shape of the result.
    package init(_ shape: [Int]) { self.shape = shape }

    /// The result, after all branches.
    package var result: Tensor {
        precondition(column == shape.last, "branches with \(column) columns for \(shape)")
        return recorded.isEmpty ? target : .joined(recorded)
    }

    /// Adds the output of an operation on `x`.
    ///
    /// - Parameters:
    ///   - write: computes it into the columns of a tensor from the given one on.
    ///   - record: returns it instead, while a graph is recorded.
    func add(
        _ x: Tensor, shape: [Int], write: (_ target: Tensor, _ column: Int) -> Void, record: () -> Tensor
    ) {
        precondition(
            shape.dropLast() == self.shape.dropLast()
                && column + shape[shape.count - 1] <= self.shape[shape.count - 1],
            "\(shape) at column \(column) of \(self.shape)")
        if x.graph == nil { write(target, column) } else { recorded.append(record()) }
        column += shape[shape.count - 1]
    }
}
