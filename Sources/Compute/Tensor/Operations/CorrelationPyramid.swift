import CKernels

/// All-pairs correlation of two feature maps, as a pyramid of pooled targets.
///
/// Level 0 holds the dot product of every query with every target, times `scale`. Level l averages 2^l × 2^l targets;
/// odd edges are dropped. Pooling is linear, so the targets are pooled before the products.
///
/// For small images all products are computed once and stored as `B · (H·W)² · 4/3` values. If there are more than
/// `largestMaps`, they are computed only where `lookup` needs them, so that memory grows only with H·W. The results are
/// bit-identical. A recorded graph has a product for each level and band of query rows, so that no map is copied and none
/// outgrows the indices of a GPU.
/// Shapes: queries and targets `[B, H, W, C]`.
package struct CorrelationPyramid: Sendable {
    package let levels: Int
    private let queries: Tensor
    /// The pooled targets of each level, multiplied by `scale`.
    private let targets: [Tensor]
    /// For each image pair, one row per query with its correlations at all levels, `[H·W, Σ ⌊H/2^l⌋·⌊W/2^l⌋]`; nil where they are
    /// not kept.
    private let maps: [Tensor]?
    /// Empty unless the queries are recorded.
    private let bands: [Band]

    private struct Band {
        var rows: Range<Int>
        /// For every level, `[B, rows, W, ⌊H/2^l⌋, ⌊W/2^l⌋]`.
        var maps: [Tensor]
    }

    package static let largestMaps = 1 << 27

    /// - Parameters:
    ///   - keepsMaps: whether to compute and store all products now; if nil, the image size decides.
    ///   - largestBand: most elements of one product in a recorded graph.
    package init(
        queries: Tensor, targets: Tensor, levels: Int, scale: Float, keepsMaps: Bool? = nil,
        largestBand: Int = 1 << 30
    ) {
        precondition(
            queries.rank == 4 && queries.shape == targets.shape && levels > 0
                && queries.shape[1] >> (levels - 1) > 0 && queries.shape[2] >> (levels - 1) > 0,
            "\(levels) levels of \(queries.shape) with \(targets.shape)")
        self.levels = levels
        self.queries = queries
        var pooled = [targets * scale]
        for _ in 1..<levels { pooled.append(pooled.last!.averagePooled()) }
        self.targets = pooled
        let places = queries.shape[1] * queries.shape[2]
        if let graph = queries.graph {
            let height = queries.shape[1]
            let step = max(1, largestBand / (queries.shape[0] * queries.shape[2] * places))
            maps = nil
            bands = stride(from: 0, to: height, by: step).map { start in
                let rows = start..<min(start + step, height)
                let band = graph.sliced(queries, axis: 1, rows)
                return Band(rows: rows, maps: pooled.map { graph.correlated(band, with: $0) })
            }
            return
        }
        bands = []
        let keepsMaps = keepsMaps ?? (Self.mapBytes(pairs: queries.shape[0], places: places) > 0)
        maps = keepsMaps ? (0..<queries.shape[0]).map { Self.maps(queries, pooled, pair: $0) } : nil
    }

    /// Bytes needed to store the products of `pairs` image pairs with `places` pixels each; 0 if they are not stored.
    package static func mapBytes(pairs: Int, places: Int) -> Int {
        let values = pairs * places * places * 4 / 3
        return values <= largestMaps ? values * MemoryLayout<Float>.stride : 0
    }

    private static func maps(_ queries: Tensor, _ targets: [Tensor], pair: Int) -> Tensor {
        let rows = Tensor.stacked(targets.map { $0[pair..<pair + 1].reshaped([-1, queries.width]) })
        // For large images, `lookup` computes these products itself, always in Float32. The stored ones have to be the same.
        var compute = Compute.current
        compute.precision = .float32
        return Compute.$current.withValue(compute) {
            Linear(weight: rows, bias: nil)(queries[pair..<pair + 1])
        }
        .reshaped([-1, rows.shape[0]])
    }

    /// Correlation maps of all queries at one level, `[B, H, W, ⌊H/2^l⌋, ⌊W/2^l⌋]`.
    package func maps(level: Int) -> Tensor {
        let start = targets[..<level].reduce(0) { $0 + $1.shape[1] * $1.shape[2] }
        let (height, width) = (targets[level].shape[1], targets[level].shape[2])
        let all = maps ?? (0..<queries.shape[0]).map { Self.maps(queries, targets, pair: $0) }
        return Tensor.stacked(all.map { $0.columns(start..<start + height * width) })
            .reshaped(Array(queries.shape.dropLast()) + [height, width])
    }

    /// Samples a window of each query's correlation map around the position that the flow points to.
    ///
    /// Level l is sampled bilinearly, zero outside, at `(x + factor·u, y + factor·v) / 2^l + (i, j)` for i and j in
    /// `-radius ... radius`. Channel order: level, then i (horizontal), then j.
    /// Shapes: flow `[B, H, W, 2]` to `[B, H, W, levels · (2·radius + 1)²]`.
    package func lookup(_ flow: Tensor, radius: Int, factor: Float = 1) -> Tensor {
        precondition(
            flow.shape == queries.shape.dropLast() + [2] && (1...Self.largestRadius).contains(radius),
            "lookup of radius \(radius) along \(flow.shape)")
        let (height, width, channels) = (queries.shape[1], queries.shape[2], queries.width)
        if let graph = queries.graph ?? flow.graph {
            let all = bands.isEmpty ? [Band(rows: 0..<height, maps: (0..<levels).map(maps(level:)))] : bands
            let windows = all.map { band in
                let own = graph.sliced(flow, axis: 1, band.rows)
                return Tensor.joined(
                    band.maps.enumerated().map { level, maps in
                        graph.lookup(
                            maps, level: level, flow: own, firstRow: band.rows.lowerBound, radius: radius,
                            factor: factor)
                    })
            }
            return graph.joined(windows, axis: 1)
        }
        let side = 2 * radius + 1
        let columns = levels * side * side
        let result = Tensor(queries.shape.dropLast() + [columns])
        let geometry = ck_lookup_shape(
            height: height, width: width, levels: levels, radius: radius, map_stride: maps?[0].width ?? 0,
            query_width: width, flow_stride: 2, y_stride: columns, factor: factor)
        let (qs, fs, ys) = (Elements(queries.pointer), Elements(flow.pointer), Elements(result.pointer))
        let (places, tier) = (height * width, Compute.current.tier.rawValue)
        for pair in 0..<queries.shape[0] {
            let source = maps?[pair] ?? padded(pair, radius: radius)
            let (values, keepsMaps) = (Elements(source.pointer), maps != nil)
            Parallel.ranges(places, grain: 64) { range in
                var geometry = geometry
                let first = pair * places
                let (flow, output) = (fs.base + first * 2, ys.base + (first + range.lowerBound) * columns)
                // Both kernels write the windows of a range of queries: one from stored maps, the other from queries and targets.
                if keepsMaps {
                    ck_lookup(tier, &geometry, values.base, flow, range.lowerBound, range.count, output)
                } else {
                    ck_correlate(
                        tier, &geometry, qs.base + first * channels, channels, values.base, flow,
                        range.lowerBound, range.count, output)
                }
            }
            withExtendedLifetime(source) {}
        }
        return withExtendedLifetime((self, flow)) { result }
    }

    /// The targets of a pair at all levels, laid out for windows of that radius.
    private func padded(_ pair: Int, radius: Int) -> Tensor {
        let sizes = targets.map { ck_target_size($0.shape[1], $0.shape[2], $0.width, radius) }
        let result = Tensor([sizes.reduce(0, +)])
        var start = 0
        for (level, size) in zip(targets, sizes) {
            let (height, width) = (level.shape[1], level.shape[2])
            ck_pad_targets(
                level.pointer + pair * height * width * level.width, height, width, level.width, radius,
                result.pointer + start)
            start += size
        }
        return withExtendedLifetime(self) { result }
    }

    package static let largestRadius = Int(CK_LARGEST_RADIUS)
}
