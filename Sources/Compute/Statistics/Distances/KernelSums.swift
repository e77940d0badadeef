import Tensor

/// The kernel sums of many subsets of two sets, from kernels that are each computed once.
///
/// Each of the two sets, called a *side*, is divided into blocks of rows.
/// With K the kernels between two blocks of rows and m a subset's 0-1 vector over a block, the subset's sum is mᵀKm′. For all
/// subsets together that is one more, small matrix product.
struct PairedSubsets {
    /// One entry for each subset.
    let sums: [KernelSums]

    /// - Parameter choices: the rows of every subset, by side.
    init(_ sides: [BlockedRows], _ choices: [[[Int]]]) throws {
        // members[side][block] is a matrix [subsets, rows of the block], with 1 where a subset contains a row.
        let members = sides.indices.map { side -> [[Double]] in
            var places = [(block: Int, place: Int)](repeating: (0, 0), count: sides[side].features.rows)
            for (block, rows) in sides[side].blocks.enumerated() {
                for (place, row) in rows.enumerated() { places[row] = (block, place) }
            }
            var members = sides[side].blocks.map { [Double](repeating: 0, count: choices.count * $0.count) }
            for (subset, chosen) in choices.enumerated() {
                for row in chosen[side] {
                    let (block, place) = places[row]
                    members[block][subset * sides[side].blocks[block].count + place] = 1
                }
            }
            return members
        }
        /// The sums between two sides, as [block][other block][subset]. Within one side, only the upper triangle is filled.
        func pairs(_ one: Int, _ other: Int) throws -> [[[Double]]] {
            try Parallel.map(sides[one].blocks.count) { row in
                try sides[other].blocks.indices.map { column in
                    guard one != other || row <= column else { return [] }
                    return try Self.sums(
                        (sides[one], row, members[one][row]), (sides[other], column, members[other][column]),
                        subsets: choices.count, skipsEqualPlaces: one == other && row == column)
                }
            }
        }
        let within = [try pairs(0, 0), try pairs(1, 1)], between = try pairs(0, 1)
        sums = choices.indices.map { subset in
            KernelSums(
                sizes: members.indices.map { side in
                    zip(members[side], sides[side].blocks).map { members, rows in
                        members[subset * rows.count..<(subset + 1) * rows.count].reduce(0, +)
                    }
                },
                within: within.map { sums in
                    sums.indices.map { row in
                        sums.indices.map { sums[min(row, $0)][max(row, $0)][subset] }
                    }
                }, between: between.map { $0.map { $0[subset] } })
        }
    }

    private typealias Side = (set: BlockedRows, block: Int, members: [Double])

    /// For each subset, the sum of the kernels between its rows in two blocks.
    private static func sums(
        _ first: Side, _ second: Side, subsets: Int, skipsEqualPlaces: Bool
    ) throws -> [Double] {
        let (rows, others) = (first.set.blocks[first.block], second.set.blocks[second.block])
        guard !rows.isEmpty, !others.isEmpty else { return [Double](repeating: 0, count: subsets) }
        let values = try first.set.features.doubles(rows)
        let otherValues = try second.set.features.doubles(others)
        // [others, rows], so that a row meets the members of the first block.
        var kernels = Kernel.cubic.values(otherValues[...], values[...], columns: first.set.features.columns)
        if skipsEqualPlaces { for place in rows.indices { kernels[place * rows.count + place] = 0 } }
        var sums = [Double](repeating: 0, count: subsets * others.count)
        Dense.product(
            first.members, rows: subsets, kernels, rows: others.count, columns: rows.count, into: &sums)
        return (0..<subsets).map { (subset: Int) -> Double in
            let start = subset * others.count
            var total = 0.0
            for index in start..<start + others.count { total += sums[index] * second.members[index] }
            return total
        }
    }
}

/// Kernel sums over all pairs of blocks of two sets: MMD² of the sets and of any of their blocks follow from them, so
/// that no kernel is computed twice.
struct KernelSums: Sendable {
    /// Rows of every block, by side.
    private let sizes: [[Double]]
    /// Within each side, [B, B], without pairs of a vector with itself.
    private let within: [[[Double]]]
    /// Between the sides, [B, B′].
    private let between: [[Double]]
    /// Whether vectors also count as pairs with themselves.
    private let countsSelf: Bool

    /// Computes the sums, reading two blocks at a time.
    init(_ first: BlockedRows, _ second: BlockedRows, _ kernel: Kernel) throws {
        countsSelf = kernel.isZeroForEqual
        sizes = [first, second].map { side in side.blocks.map { Double($0.count) } }
        within = try [first, second].map { side in
            let upper = try Self.sums(side, side, kernel, isSelf: true)
            return upper.indices.map { row in
                upper.indices.map { column in row <= column ? upper[row][column] : upper[column][row] }
            }
        }
        between = try Self.sums(first, second, kernel, isSelf: false)
    }

    /// Takes sums that have been computed already.
    init(sizes: [[Double]], within: [[[Double]]], between: [[Double]]) {
        (self.sizes, self.within, self.between, countsSelf) = (sizes, within, between, false)
    }

    private static func sums(
        _ first: BlockedRows, _ second: BlockedRows, _ kernel: Kernel, isSelf: Bool
    ) throws -> [[Double]] {
        try Parallel.map(first.blocks.count) { row in
            try second.blocks.indices.map { column in
                guard !isSelf || row <= column else { return 0 }
                return try kernel.sum(
                    first.features, first.blocks[row], second.features, second.blocks[column],
                    skipsEqualPlaces: isSelf && row == column)
            }
        }
    }

    /// MMD² between the given blocks of the two sets; an argument of nil means all blocks. Returns nil if the blocks of a set
    /// have fewer than two rows.
    func discrepancy(first: [Int]? = nil, second: [Int]? = nil) -> Double? {
        let kept = [first ?? Array(sizes[0].indices), second ?? Array(sizes[1].indices)]
        let counts = (0..<2).map { side in kept[side].reduce(0) { $0 + sizes[side][$1] } }
        guard counts.allSatisfy({ $0 > 1 }) else { return nil }
        var value = 0.0
        for side in 0..<2 {
            let total = kept[side].reduce(0) { sum, row in
                kept[side].reduce(sum) { $0 + within[side][row][$1] }
            }
            value += total / (counts[side] * (counts[side] - (countsSelf ? 0 : 1)))
        }
        let cross = kept[0].reduce(0) { sum, row in kept[1].reduce(sum) { $0 + between[row][$1] } }
        return value - 2 * cross / (counts[0] * counts[1])
    }
}
