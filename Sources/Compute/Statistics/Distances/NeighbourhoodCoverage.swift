/// Finds which vectors of each of two sets lie within a neighbourhood of the other set, for precision and recall.
///
/// The *neighbourhood* of a vector is the ball that reaches to its k-th nearest neighbour in its own set. The jackknife needs the
/// answer for up to 64 subsets of each set, called *variants*, so all of them are computed in one pass, with one bit for each.
///
/// Vectors are read in ranges of rows, and only two ranges are in memory at a time, besides about 1 kB for every vector.
/// Distances are estimated by a matrix product in single precision, and computed exactly only where an estimate is too close to a
/// radius.
///
/// Cost: (M²/2 + N²/2 + MN)·D operations.
struct NeighbourhoodCoverage: Sendable {
    /// The variants of one set. The set is divided into blocks, and each variant keeps some. The first one keeps all.
    struct Variants: Sendable {
        /// The block of every row of the set.
        let blockOfRow: [Int]
        let blockCount: Int
        /// Blocks of each variant.
        let kept: [[Int]]

        /// - Precondition: at most 64 variants.
        init(blockOfRow: [Int], blockCount: Int, kept: [[Int]]) {
            precondition(kept.count <= 64, "a bit for every variant")
            (self.blockOfRow, self.blockCount, self.kept) = (blockOfRow, blockCount, kept)
        }

        /// For each row, a mask of the variants that contain it.
        var membership: [UInt64] {
            var masks = [UInt64](repeating: 0, count: blockCount)
            for (variant, blocks) in kept.enumerated() {
                for block in blocks { masks[block] |= 1 << UInt64(variant) }
            }
            return blockOfRow.map { masks[$0] }
        }

        /// By variant, whether it has each block.
        var choices: [[Bool]] { kept.map { kept in (0..<blockCount).map(kept.contains) } }
    }

    /// `masks[set][vector]` has bit v set if the vector lies within any neighbourhood of variant v of the other set.
    let masks: [[UInt64]]

    /// - Precondition: every variant has more than `neighbours` vectors.
    init(_ sets: [any FeatureSource], neighbours: Int, _ variants: [Variants]) throws {
        let readers = sets.map(BlockReader.init)
        let neighbourhoods = try zip(readers, variants).map { try Neighbourhoods(of: $0, neighbours, $1) }
        var masks = sets.map { [UInt64](repeating: 0, count: $0.rows) }
        for rows in sets[0].rowBlocks {
            let first = try readers[0].block(rows)
            for otherRows in sets[1].rowBlocks {
                let distances = BlockDistances(first, try readers[1].block(otherRows))
                // The same distances serve both directions: first set against the second's neighbourhoods, and the reverse.
                for (side, tile) in [distances, distances.transposed].enumerated() {
                    let (points, centres) = (tile.rows, tile.columns)
                    let known = Array(masks[side][points])
                    let found = try BlockDistances.perChunk(points.count) { chunk in
                        chunk.map {
                            neighbourhoods[1 - side].mask(ofPoint: $0, centres, tile, known: known[$0])
                        }
                    }
                    masks[side].replaceSubrange(points, with: found)
                }
            }
        }
        self.masks = masks
    }
}

/// The neighbourhoods that the vectors of a set form, in every variant that has them.
private struct Neighbourhoods: Sendable {
    /// The squared radii, [vector][variant].
    private let radii: [[Double]]
    /// The largest squared radius of each vector in any variant.
    private let widest: [Double]
    /// The variants that have each vector.
    private let membership: [UInt64]

    init(of reader: BlockReader, _ neighbours: Int, _ variants: NeighbourhoodCoverage.Variants) throws {
        let (set, choices) = (reader.source, variants.choices)
        var nearest = [Nearest](
            repeating: Nearest(blocks: variants.blockCount, rank: neighbours), count: set.rows)
        for rows in set.rowBlocks {
            let block = try reader.block(rows)
            for otherRows in set.rowBlocks where otherRows.lowerBound >= rows.lowerBound {
                let isSelf = otherRows == rows
                let distances = BlockDistances(
                    block, isSelf ? block : try reader.block(otherRows), isSelf: isSelf)
                for tile in isSelf ? [distances] : [distances, distances.transposed] {
                    let known = Array(nearest[tile.rows])
                    let found = try BlockDistances.perChunk(tile.rows.count) { chunk in
                        chunk.map { row in
                            var updated = known[row]
                            updated.take(tile, row, variants.blockOfRow, isSelf: isSelf, choices)
                            return updated
                        }
                    }
                    nearest.replaceSubrange(tile.rows, with: found)
                }
            }
        }
        let radii = try BlockDistances.perChunk(set.rows) { [nearest] chunk in
            chunk.map { nearest[$0].distances(rank: neighbours, in: choices) }
        }
        (self.radii, membership) = (radii, variants.membership)
        widest = radii.map { $0.reduce(0, max) }
    }

    /// Adds to the mask `known` the variants in which a point lies within the neighbourhood of one of `centres`.
    func mask(ofPoint point: Int, _ centres: Range<Int>, _ distances: BlockDistances, known: UInt64) -> UInt64
    {
        distances.withRow(point) { row in mask(centres, distances, row, known: known) }
    }

    private func mask(
        _ centres: Range<Int>, _ distances: BlockDistances, _ row: BlockDistances.Row, known: UInt64
    ) -> UInt64 {
        var mask = known
        for (index, centre) in centres.enumerated() {
            let undecided = membership[centre] & ~mask
            guard undecided != 0 else { continue }
            let (estimate, slack) = row.estimate(index)
            // The true distance is within `slack` of the estimate. The comparisons are negated so that an estimate that
            // overflowed to NaN leads to the exact distance.
            guard !(estimate > widest[centre] + slack) else { continue }
            var exact: Double?
            for (variant, radius) in radii[centre].enumerated()
            where undecided >> UInt64(variant) & 1 == 1 && !(estimate > radius + slack) {
                if !(estimate < radius - slack) {
                    let distance = exact ?? distances.exact(row.number, index)
                    exact = distance
                    guard distance <= radius else { continue }
                }
                mask |= 1 << UInt64(variant)
            }
        }
        return mask
    }
}

/// The smallest squared distances of a vector to the others of its set, by block, ascending in each. Those that are too
/// large to be a radius in any variant may be missing.
private struct Nearest: Sendable {
    private let rank: Int
    private var distances: [Double]

    init(blocks: Int, rank: Int) {
        self.rank = rank
        distances = [Double](repeating: .infinity, count: blocks * rank)
    }

    /// Records the distances in one row of a tile. A first pass uses estimates to find the vectors that may be among the nearest,
    /// and only their distances are then computed exactly.
    ///
    /// - Parameter choices: by variant, whether it has each block.
    mutating func take(
        _ tile: BlockDistances, _ row: Int, _ blockOfRow: [Int], isSelf: Bool, _ choices: [[Bool]]
    ) {
        tile.withRow(row) { estimates in
            // Upper bounds of the nearest distances, and the vectors whose lower bounds do not exceed them.
            var limits = self
            var candidates: [(index: Int, block: Int, atLeast: Double)] = []
            blockOfRow.withUnsafeBufferPointer { blocks in
                for index in 0..<tile.columns.count where !isSelf || index != row {
                    let block = blocks[tile.columns.lowerBound + index]
                    let (estimate, slack) = estimates.estimate(index)
                    guard !(estimate - slack > limits.distances[(block + 1) * rank - 1]) else { continue }
                    candidates.append((index, block, estimate - slack))
                    limits.take(estimate + slack, of: block)
                }
            }
            // For each block, the largest radius among the variants that keep it. Vectors beyond that cannot matter.
            var largest = [Double](repeating: 0, count: distances.count / rank)
            for (choice, radius) in zip(choices, limits.distances(rank: rank, in: choices)) {
                for (block, isKept) in choice.enumerated() where isKept {
                    largest[block] = max(largest[block], radius)
                }
            }
            for (index, block, atLeast) in candidates where !(atLeast > largest[block]) {
                take(tile.exact(row, index), of: block)
            }
        }
    }

    /// Inserts a distance into the sorted list of its block, if it is among the `rank` smallest.
    private mutating func take(_ distance: Double, of block: Int) {
        var place = (block + 1) * rank - 1
        guard distance < distances[place] else { return }
        distances[place] = distance
        while place > block * rank, distances[place - 1] > distances[place] {
            distances.swapAt(place - 1, place)
            place -= 1
        }
    }

    /// The distance of that rank among the vectors of some blocks, for every choice of them: whether each block counts.
    func distances(rank: Int, in choices: [[Bool]]) -> [Double] {
        let order = distances.indices.sorted { distances[$0] < distances[$1] }
        return choices.map { isKept in
            var left = rank
            for index in order where isKept[index / self.rank] {
                left -= 1
                if left == 0 { return distances[index] }
            }
            return .infinity
        }
    }
}
