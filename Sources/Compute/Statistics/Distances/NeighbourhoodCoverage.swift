/// Which vectors of two sets lie within the neighbourhoods that the vectors of the other one form, and which still do when
/// only some blocks of that other set are there.
///
/// The radius of a neighbourhood is the distance to the k-th nearest neighbour in its own set, itself excluded. Blocks
/// of both sets are read again and again and never held: memory is that of two blocks of rows with their distances, and
/// about 1 kB for every vector. Distances are decided exactly at the price of a matrix product in single precision.
///
/// Cost: (M²/2 + N²/2 + MN)·D operations.
struct NeighbourhoodCoverage: Sendable {
    /// A choice of blocks of a set; the first of all variants has all of them.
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

        /// The variants that hold a row, a bit each.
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

    /// By set, of every vector, a bit for every variant of the other set: whether it lies within any of that variant's
    /// neighbourhoods.
    let masks: [[UInt64]]

    /// - Precondition: every variant has more than `neighbours` vectors.
    init(_ sets: [any FeatureSource], neighbours: Int, _ variants: [Variants]) throws {
        let readers = sets.map(BlockReader.init)
        let formed = try zip(readers, variants).map { try Neighbourhoods(of: $0, neighbours, $1) }
        var masks = sets.map { [UInt64](repeating: 0, count: $0.rows) }
        for rows in sets[0].rowBlocks {
            let first = try readers[0].block(rows)
            for otherRows in sets[1].rowBlocks {
                let distances = BlockDistances(first, try readers[1].block(otherRows))
                for (side, seen) in [distances, distances.transposed].enumerated() {
                    let (points, centres) = (seen.rows, seen.columns)
                    let known = Array(masks[side][points])
                    let found = try BlockDistances.perChunk(points.count) { chunk in
                        chunk.map { formed[1 - side].mask(ofPoint: $0, centres, seen, known: known[$0]) }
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
    /// Squared, [vector][variant].
    private let radii: [[Double]]
    /// The largest of each vector.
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
                for seen in isSelf ? [distances] : [distances, distances.transposed] {
                    let known = Array(nearest[seen.rows])
                    let found = try BlockDistances.perChunk(seen.rows.count) { chunk in
                        chunk.map { row in
                            var own = known[row]
                            own.take(seen, row, variants.blockOfRow, isSelf: isSelf, choices)
                            return own
                        }
                    }
                    nearest.replaceSubrange(seen.rows, with: found)
                }
            }
        }
        let radii = try BlockDistances.perChunk(set.rows) { [nearest] chunk in
            chunk.map { nearest[$0].distances(rank: neighbours, in: choices) }
        }
        (self.radii, membership) = (radii, variants.membership)
        widest = radii.map { $0.reduce(0, max) }
    }

    /// What is known of a point of a block after looking at the neighbourhoods around some centres.
    func mask(ofPoint point: Int, _ centres: Range<Int>, _ distances: BlockDistances, known: UInt64) -> UInt64
    {
        distances.withRow(point) { row in mask(centres, distances, row, known: known) }
    }

    private func mask(
        _ centres: Range<Int>, _ distances: BlockDistances, _ row: BlockDistances.Row, known: UInt64
    ) -> UInt64 {
        var mask = known
        for (index, centre) in centres.enumerated() {
            let open = membership[centre] & ~mask
            guard open != 0 else { continue }
            let (estimate, slack) = row.estimate(index)
            // An estimate that overflowed is no number, and decides nothing.
            guard !(estimate > widest[centre] + slack) else { continue }
            var exact: Double?
            for (variant, radius) in radii[centre].enumerated()
            where open >> UInt64(variant) & 1 == 1 && !(estimate > radius + slack) {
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

    /// Looks at the distances of one row of a block.
    ///
    /// - Parameter choices: by variant, whether it has each block.
    mutating func take(
        _ seen: BlockDistances, _ row: Int, _ blockOfRow: [Int], isSelf: Bool, _ choices: [[Bool]]
    ) {
        seen.withRow(row) { estimates in
            // Distances that hold whatever the estimates are off by, and the vectors that may be nearer.
            var limits = self
            var candidates: [(index: Int, block: Int, atLeast: Double)] = []
            blockOfRow.withUnsafeBufferPointer { blocks in
                for index in 0..<seen.columns.count where !isSelf || index != row {
                    let block = blocks[seen.columns.lowerBound + index]
                    let (estimate, slack) = estimates.estimate(index)
                    guard !(estimate - slack > limits.distances[(block + 1) * rank - 1]) else { continue }
                    candidates.append((index, block, estimate - slack))
                    limits.take(estimate + slack, of: block)
                }
            }
            // The largest distance that a vector of each block may have to count: as a radius of any variant.
            var largest = [Double](repeating: 0, count: distances.count / rank)
            for (choice, radius) in zip(choices, limits.distances(rank: rank, in: choices)) {
                for (block, isKept) in choice.enumerated() where isKept {
                    largest[block] = max(largest[block], radius)
                }
            }
            for (index, block, atLeast) in candidates where !(atLeast > largest[block]) {
                take(seen.exact(row, index), of: block)
            }
        }
    }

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
