// Images and feature maps read at points between their pixels. Pixel centres have whole coordinates, and points
// outside an image read its border.

extension Tensor {
    /// Bilinear resize of `[B, H, W, C]` that keeps the corner pixels, like torch's `interpolate` with
    /// `align_corners=True`: source coordinate `d · (in - 1) / (out - 1)`.
    package func resizedAligningCorners(height: Int, width: Int) -> Tensor {
        precondition(rank == 4 && height > 0 && width > 0, "\(shape) resized to \(height)×\(width)")
        if height == shape[1] && width == shape[2] { return self }
        if let graph {
            return graph.resizedBilinear(self, height: height, width: width, places: "align_corners")
        }
        func places(_ count: Int, of extent: Int) -> [Float] {
            let step = count > 1 ? Float(extent - 1) / Float(count - 1) : 0
            return (0..<count).map { Float($0) * step }
        }
        let (rows, columns) = (places(height, of: shape[1]), places(width, of: shape[2]))
        let grid = Tensor([1, height * width, 2], rows.flatMap { row in columns.flatMap { [$0, row] } })
        return sampled(at: grid.tiled(shape[0])).reshaped([shape[0], height, width, shape[3]])
    }

    /// Bilinear samples of `[B, H, W, C]` at points `[B, N, 2]`, x before y: `[B, N, C]`.
    package func sampled(at points: Tensor) -> Tensor {
        precondition(
            rank == 4 && points.rank == 3 && points.shape[0] == shape[0] && points.width == 2,
            "\(shape) sampled at \(points.shape)")
        let (height, width, channels, count) = (shape[1], shape[2], shape[3], points.shape[1])
        return .computed(
            [shape[0], count, channels], from: self, and: points, over: shape[0] * count, of: channels
        ) { job, range in
            for point in range {
                let image = job.x + point / count * height * width * channels
                let column = Neighbours(job.z[2 * point], extent: width)
                let row = Neighbours(job.z[2 * point + 1], extent: height)
                let upper = image + row.first * width * channels
                let lower = image + row.second * width * channels
                let (left, right) = (column.first * channels, column.second * channels)
                let weights = (
                    (1 - row.weight) * (1 - column.weight), (1 - row.weight) * column.weight,
                    row.weight * (1 - column.weight), row.weight * column.weight
                )
                let target = job.y + point * channels
                for channel in 0..<channels {
                    target[channel] =
                        weights.0 * upper[left + channel] + weights.1 * upper[right + channel]
                        + weights.2 * lower[left + channel] + weights.3 * lower[right + channel]
                }
            }
        }
    }

    /// Dot products of every point's features with the feature maps around the point.
    ///
    /// Level l of the pyramid is read at `position / 2^l + (i, j)` for i and j in `-radius ... radius`. Channel order:
    /// level, then i (horizontal), then j. Only the products that are needed are computed.
    /// Shapes: features `[F, N, C]`, positions `[F, N, 2]` in pixels of level 0, pyramid `[F, h, w, C]` for every level;
    /// result `[F, N, levels · (2·radius + 1)²]`.
    package func correlations(with pyramid: [Tensor], at positions: Tensor, radius: Int, scale: Float)
        -> Tensor
    {
        precondition(
            rank == 3 && positions.shape == shape.dropLast() + [2]
                && pyramid.allSatisfy { $0.rank == 4 && $0.shape[0] == shape[0] && $0.width == width },
            "\(shape) with \(pyramid.map(\.shape)) at \(positions.shape)")
        let (count, channels, side) = (shape[1], width, 2 * radius + 1)
        let columns = pyramid.count * side * side
        let maps = pyramid.map { (values: Elements($0.pointer), height: $0.shape[1], width: $0.shape[2]) }
        let result = Tensor.computed(
            shape.dropLast() + [columns], from: self, and: positions, over: rows, of: columns * channels
        ) { job, range in
            var products = [Float](repeating: 0, count: (side + 1) * (side + 1))
            for point in range {
                let features = job.x + point * channels
                var target = job.y + point * columns
                for (level, map) in maps.enumerated() {
                    let image = map.values.base + point / count * map.height * map.width * channels
                    let factor = 1 / Float(1 << level)
                    let column = Window(job.z[2 * point] * factor, radius: radius, extent: map.width)
                    let row = Window(job.z[2 * point + 1] * factor, radius: radius, extent: map.height)
                    for i in 0...side {
                        for j in 0...side {
                            let cell = row[j] * map.width + column[i]
                            products[i * (side + 1) + j] =
                                scale * dotProduct(features, image + cell * channels, channels)
                        }
                    }
                    for i in 0..<side {
                        for j in 0..<side {
                            let place = i * (side + 1) + j
                            let left = products[place] * (1 - row.weight) + products[place + 1] * row.weight
                            let next = place + side + 1
                            let right = products[next] * (1 - row.weight) + products[next + 1] * row.weight
                            target[i * side + j] = left * (1 - column.weight) + right * column.weight
                        }
                    }
                    target += side * side
                }
            }
        }
        return withExtendedLifetime(pyramid) { result }
    }
}

/// The two cells beside a coordinate, and the weight of the second.
private struct Neighbours {
    let first: Int
    let second: Int
    let weight: Float

    init(_ coordinate: Float, extent: Int) {
        // In this order, what is no number becomes 0.
        let inside = min(max(0, coordinate), Float(extent - 1))
        first = Int(inside)
        second = min(first + 1, extent - 1)
        weight = inside - Float(first)
    }
}

/// The cells that a window around a coordinate reads, and the weight of each cell's successor.
private struct Window {
    private let start: Int
    private let last: Int
    let weight: Float

    init(_ coordinate: Float, radius: Int, extent: Int) {
        // Further outside, the whole window reads the border.
        let near = min(max(Float(-radius - 1), coordinate), Float(extent + radius))
        let cell = near.rounded(.down)
        (start, last, weight) = (Int(cell) - radius, extent - 1, near - cell)
    }

    subscript(_ index: Int) -> Int { min(max(start + index, 0), last) }
}

private func dotProduct(_ left: UnsafePointer<Float>, _ right: UnsafePointer<Float>, _ count: Int) -> Float {
    let (lefts, rights) = (UnsafeRawPointer(left), UnsafeRawPointer(right))
    let whole = count / 16 * 16
    var sums = SIMD16<Float>.zero
    for start in stride(from: 0, to: whole * 4, by: 64) {
        sums +=
            lefts.loadUnaligned(fromByteOffset: start, as: SIMD16<Float>.self)
            * rights.loadUnaligned(fromByteOffset: start, as: SIMD16<Float>.self)
    }
    return (whole..<count).reduce(sums.sum()) { $0 + left[$1] * right[$1] }
}
