import Tensor

/// The squared maximum mean discrepancy of a set and its reference, without any pair of vectors that belong to one sample.
///
/// Samples are independent, so it is unbiased even if a video resembles its own reference video, its other seeds and its own frames.
package struct UnpairedKernelDistance {
    /// One of the two sets.
    package struct Side {
        var features: any FeatureSource
        /// The rows of each video.
        var units: [Range<Int>]
        package var groups: SampleGroups

        package init(_ features: any FeatureSource, units: [Range<Int>], groups: SampleGroups) {
            self.features = features
            self.units = units
            self.groups = groups
        }
    }

    /// Kernel sums and numbers of pairs, by the blocks of the two rows.
    private struct Sums: Sendable {
        var kernels: [[Double]]
        var pairs: [[Double]]

        func mean(in blocks: [Int]) -> Double {
            func total(_ values: [[Double]]) -> Double {
                blocks.reduce(0) { sum, row in blocks.reduce(sum) { $0 + values[row][$1] } }
            }
            return total(kernels) / total(pairs)
        }
    }

    private struct Rows: Sendable {
        /// Their groups are their blocks.
        var all: KernelRows
        /// By sample: positions in `all`.
        var samples: [Range<Int>]
    }

    /// Frames of one video add little, so large sets of frames are thinned to about this many vectors.
    private static let mostRows = 2048

    /// The rows of a video that are used: the middles of equal parts, because the first frame would only show the input image.
    static func thinned(_ rows: Range<Int>, amongVideos videos: Int) -> [Int] {
        let count = min(max(1, mostRows / videos), rows.count)
        return (0..<count).map { rows.lowerBound + (2 * $0 + 1) * rows.count / (2 * count) }
    }

    /// The distance, also without each block of samples.
    ///
    /// - Parameter onlyIfPaired: whether to return nil unless most samples have a reference video of their own.
    package static func values(
        _ set: Side, _ reference: Side, kernel: Kernel, blocks: SampleBlocks, onlyIfPaired: Bool = true
    ) throws -> BlockValues? {
        let partners = set.groups.partners(in: reference.groups)
        let isAtLeastHalfPaired = 2 * partners.count(where: { $0 != nil }) >= partners.count
        guard !onlyIfPaired || isAtLeastHalfPaired else { return nil }
        let rows = try zip([set, reference], blocks.videos).map(Self.rows)
        let columns = set.features.columns
        let sums = Parallel.map(3) { part in
            part < 2
                ? Self.sums(
                    rows[part], rows[part], Array(rows[part].samples.indices), kernel, columns: columns)
                : Self.sums(rows[0], rows[1], partners, kernel, columns: columns)
        }
        @Sendable func distance(without omitted: [Int]) -> Double {
            let kept = blocks.remaining(without: omitted)
            return sums[0].mean(in: kept) + sums[1].mean(in: kept) - 2 * sums[2].mean(in: kept)
        }
        let values = try blocks.values(distance(without: []), without: distance)
        return values?.withoutPairs?.allSatisfy(\.isFinite) == true ? values : nil
    }

    /// - Parameter blocks: the videos of each block.
    private static func rows(of side: Side, blocks: [[Int]]) throws -> Rows {
        var blockOfVideo: [Int: Int] = [:]
        for (block, videos) in blocks.enumerated() {
            for video in videos { blockOfVideo[video] = block }
        }
        var indices: [Int] = []
        var groups: [Int] = []
        var samples: [Range<Int>] = []
        for videos in side.groups.videos {
            let start = indices.count
            for video in videos {
                let rows = thinned(side.units[video], amongVideos: side.units.count)
                indices += rows
                groups += repeatElement(blockOfVideo[video] ?? blocks.count - 1, count: rows.count)
            }
            samples.append(start..<indices.count)
        }
        let all = KernelRows(
            values: try side.features.doubles(indices), groups: groups, groupCount: blocks.count)
        return Rows(all: all, samples: samples)
    }

    /// - Parameter partners: for each sample of the first set, the same sample in the second.
    private static func sums(
        _ first: Rows, _ second: Rows, _ partners: [Int?], _ kernel: Kernel, columns: Int
    ) -> Sums {
        func sizes(_ rows: KernelRows) -> [Double] {
            rows.groups.reduce(into: [Double](repeating: 0, count: rows.groupCount)) { $0[$1] += 1 }
        }
        func values(_ rows: Rows, _ range: Range<Int>) -> ArraySlice<Double> {
            rows.all.values[range.lowerBound * columns..<range.upperBound * columns]
        }
        let others = sizes(second.all)
        var sums = Sums(
            kernels: kernel.sums(first.all, second.all, columns: columns, skipsEqualPlaces: false).byGroup,
            pairs: sizes(first.all).map { size in others.map { size * $0 } })
        for case (let own, let partner?) in zip(first.samples, partners) {
            let theirs = second.samples[partner]
            guard !own.isEmpty, !theirs.isEmpty else { continue }
            let row = first.all.groups[own.lowerBound]
            let column = second.all.groups[theirs.lowerBound]
            sums.kernels[row][column] -= kernel.values(
                values(first, own), values(second, theirs), columns: columns
            ).reduce(0, +)
            sums.pairs[row][column] -= Double(own.count * theirs.count)
        }
        return sums
    }
}

extension SampleGroups {
    /// For each sample, its position in the reference: by name, or else by position in a reference with equally many samples.
    fileprivate func partners(in reference: SampleGroups) -> [Int?] {
        let positions = Dictionary(zip(reference.names, 0...)) { first, _ in first }
        let named = names.map { $0 == nil ? nil : positions[$0] }
        return named.allSatisfy { $0 == nil } && count == reference.count ? Array(0..<count) : named
    }
}
