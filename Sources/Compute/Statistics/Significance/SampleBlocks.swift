import Tensor

/// The videos of a set, grouped by the sample that they were made from. Samples are independent; the seeds of one are not.
package struct SampleGroups: Sendable {
    /// Name of each sample, in order of appearance; nil where it is unknown.
    private(set) var names: [String?] = []
    /// The videos of each sample.
    private(set) var videos: [[Int]] = []

    /// - Parameter samples: the sample of each video. A video without one is a sample of its own.
    package init(_ samples: [String?]) {
        var indices: [String: Int] = [:]
        for (video, name) in samples.enumerated() {
            if let name, let index = indices[name] {
                videos[index].append(video)
                continue
            }
            if let name { indices[name] = videos.count }
            names.append(name)
            videos.append([video])
        }
    }

    package var count: Int { videos.count }

    /// The videos of some samples, ascending.
    func videos(of samples: some Sequence<Int>) -> [Int] { samples.flatMap { videos[$0] }.sorted() }

    /// The same videos, listed for the given names; names without videos get none.
    package func aligned(to all: [String]) -> SampleGroups {
        let known = Dictionary(zip(names, videos)) { first, _ in first }
        var aligned = self
        aligned.names = all
        aligned.videos = all.map { known[$0] ?? [] }
        return aligned
    }
}

/// Random blocks of whole samples, which a jackknife leaves out of a set and its reference at once.
///
/// A generated video resembles the real clip of its sample, so both are in the same block. They are matched by name, or
/// by position in sets with equally many samples; for unrelated sets, such a match does no harm.
///
/// All blocks have equally many samples, and a few samples may be in none. A distance of small sets depends strongly on
/// their size, and blocks of different sizes would count that as noise.
package struct SampleBlocks: Sendable {
    /// The fewest samples with an error estimate: two remain without a pair of blocks.
    package static let minimumSamples = 4
    /// Blocks of a large set.
    private static let usualCount = 20
    /// Precision and recall use a 64-bit mask with one bit for the whole set, each block and each pair: 1 + 2 × 31 bits.
    private static let maximumCount = 31

    /// Number of blocks, g.
    package let count: Int
    /// Number of samples in the smaller set.
    package let samples: Int
    /// For the set and for its reference, if any: the videos of each block, followed by those that are in no block.
    package let videos: [[[Int]]]
    private let fraction: Double
    private let sets: [SampleGroups]

    /// Returns nil if a set has fewer than ``minimumSamples``.
    package init?(_ set: SampleGroups, reference: SampleGroups? = nil) {
        samples = min(set.count, reference?.count ?? .max)
        guard samples >= Self.minimumSamples else { return nil }
        let sets = reference.map { Self.aligned(set, $0) } ?? [set]
        let smallest = sets.map(\.count).min() ?? 0
        // Each block takes the same fraction of both sets: about a twentieth, and at least one sample of the smaller set.
        let share = Double(max(1, smallest / Self.usualCount)) / Double(smallest)
        let blockSizes = sets.map { set in
            min(Int((share * Double(set.count)).rounded()), set.count / Self.minimumSamples)
        }
        let fittingCounts = zip(sets, blockSizes).map { set, size in set.count / size }
        let count = fittingCounts.reduce(Self.maximumCount, min)
        videos = zip(sets, blockSizes).map { set, size in
            var random = SplitMix64(seed: 0)
            let order = random.permutation(set.count)
            let blocks = (0..<count).map { set.videos(of: order[$0 * size..<($0 + 1) * size]) }
            return blocks + [set.videos(of: order[(count * size)...])]
        }
        let fractions = zip(sets, blockSizes).map { set, size in Double(size) / Double(set.count) }
        fraction = fractions.reduce(0, +) / Double(sets.count)
        self.count = count
        self.sets = sets
    }

    /// Lists both sets by the same names if they share most of them, as when a few videos failed.
    private static func aligned(_ set: SampleGroups, _ reference: SampleGroups) -> [SampleGroups] {
        let setNames = set.names.compactMap { $0 }
        let referenceNames = reference.names.compactMap { $0 }
        guard setNames.count == set.count, referenceNames.count == reference.count else {
            return [set, reference]
        }
        let known = Set(setNames)
        let all = setNames + referenceNames.filter { !known.contains($0) }
        let shared = setNames.count + referenceNames.count - all.count
        let shareTwoThirds = 3 * shared >= 2 * all.count
        guard shareTwoThirds else { return [set, reference] }
        return [set.aligned(to: all), reference.aligned(to: all)]
    }

    /// The blocks that are left out together: each by itself, then each with the next.
    var omissions: [[Int]] { (0..<count).map { [$0] } + (0..<count).map { [$0, ($0 + 1) % count] } }

    /// The indices in ``videos`` that remain without some blocks.
    package func remaining(without omitted: [Int]) -> [Int] { (0...count).filter { !omitted.contains($0) } }

    /// Computes a statistic without each block, and without pairs of blocks.
    ///
    /// - Parameter value: the statistic of all videos.
    /// - Parameter statistic: the statistic without the given blocks. It is called from several threads.
    /// - Returns: nil if too few vectors remain for the statistic.
    package func values(
        _ value: Double, without statistic: @Sendable ([Int]) throws -> Double
    ) throws -> BlockValues? {
        let omissions = omissions
        return try ifLargeEnough {
            values(value, results: try Parallel.map(omissions.count) { try statistic(omissions[$0]) })
        }
    }

    /// The same for a statistic that is expensive to prepare for a block: `summary` is called about once for each.
    ///
    /// - Parameter statistic: the statistic without the blocks that have the given summaries.
    package func values<Summary>(
        _ value: Double, summary: @Sendable (Int) throws -> Summary,
        without statistic: @Sendable ([Summary]) throws -> Double
    ) throws -> BlockValues? {
        let taskCount = min(Compute.current.threads, count)
        return try ifLargeEnough {
            let results = try Parallel.map(taskCount) { task in
                let blocks = task * count / taskCount..<(task + 1) * count / taskCount
                var current = try summary(blocks.lowerBound)
                return try blocks.map { block in
                    let next = try summary((block + 1) % count)
                    defer { current = next }
                    return (
                        withoutBlock: try statistic([current]), withoutPair: try statistic([current, next])
                    )
                }
            }.joined()
            return values(value, results: results.map(\.withoutBlock) + results.map(\.withoutPair))
        }
    }

    /// - Parameter results: the statistic for each of ``omissions``.
    func values(_ value: Double, results: [Double]) -> BlockValues {
        var values = BlockValues(
            value: value, without: Array(results[..<count]), sizes: videos[0][..<count].map(\.count))
        values.withoutPairs = Array(results[count...])
        values.fraction = fraction
        return values
    }

    /// Computes a distance for subsets of the samples, and extrapolates it to infinitely many.
    ///
    /// The reference shrinks in proportion, since its size biases a distance just as much.
    ///
    /// - Parameter distance: of the given videos of the set and of its reference, if any.
    /// - Returns: nil if the subsets are too small for the distance.
    package func curve(
        _ extrapolation: SizeExtrapolation, distance: @Sendable ([[Int]]) throws -> Double
    ) throws -> ExtrapolationCurve? {
        let mainSet = sets[0]
        return try ifLargeEnough {
            try extrapolation.curve(set: "", blocks: mainSet.videos.map(\.count)) { samples in
                let kept = Set(samples)
                // A sample of the reference is kept if the sample at the same relative position of the main set is.
                let videos = sets.map { set in
                    set.videos(of: (0..<set.count).filter { kept.contains($0 * mainSet.count / set.count) })
                }
                return try distance(videos)
            }
        }
    }

    /// The rows of each block, for the set and its reference.
    func rows(_ features: [any FeatureSource], units: [[Range<Int>]]) -> [BlockedRows] {
        features.indices.map { BlockedRows(features[$0], videos: videos[$0], units: units[$0]) }
    }
}
