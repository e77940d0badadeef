import Planning
import Store
import StoredWork

/// One of several equal parts of a plan's videos. It depends on the plan alone.
///
/// Videos are dealt out by sample and seed in the plan's order, so a part has every variant's video of a sample and
/// looks at its input image once.
public struct Shard: Sendable, Hashable {
    /// Position, starting at 1.
    public var position: Int
    public var count: Int
    /// The position of each sample and seed in the order in which a sweep deals them out. If it is empty, the test set's own
    /// order is used.
    fileprivate var ranks: [ShardDivision.SampleAndSeed: Int] = [:]

    /// - Throws: `RunnerError.badShard` for a position outside of 1...count.
    public init(position: Int, of count: Int) throws {
        guard count >= 1, (1...count).contains(position) else {
            throw RunnerError.badShard(found: "\(position)/\(count)")
        }
        self.position = position
        self.count = count
    }

    /// Reads `2/4`. Throws: `RunnerError.badShard`.
    public init(_ text: String) throws {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false).map { Int($0) }
        guard parts.count == 2, let position = parts[0], let count = parts[1],
            let shard = try? Shard(position: position, of: count)
        else { throw RunnerError.badShard(found: text) }
        self = shard
    }

    /// Whether the shard contains the item at `index`, counted from 0.
    public func contains(_ index: Int) -> Bool { index % count == position - 1 }
}

extension Shard: CustomStringConvertible {
    public var description: String { "\(position)/\(count)" }
}

/// Which videos of a plan a process generates and scores.
package enum RunPart: Sendable, Hashable {
    /// All missing videos, then set metrics and means.
    case whole
    /// The videos of one shard. Set metrics are computed after all shards are merged.
    case shard(Shard)
    /// Merge only: aggregate the results of finished shards.
    case joined

    package var isShard: Bool { if case .shard = self { true } else { false } }

    /// The shard to work on. It is nil for the whole plan.
    package var shard: Shard? { if case .shard(let shard) = self { shard } else { nil } }

    /// Splits this part further, as among the GPUs of one node, and returns the piece as a shard of the whole plan. For
    /// example, piece 2/3 of shard 1/4 is shard 5/12.
    package func divided(into subShard: Shard) -> Shard {
        guard case .shard(let shard) = self else { return subShard }
        var result = shard
        result.position = shard.position + shard.count * (subShard.position - 1)
        result.count = shard.count * subShard.count
        return result
    }

    /// The videos that belong to the part, in the order of `videos`.
    package func videos(_ videos: [RunVideo]) -> [RunVideo] {
        guard case .shard(let shard) = self else { return videos }
        var ranks = shard.ranks
        return videos.filter { video in
            let key = ShardDivision.SampleAndSeed(sample: video.sample, seed: video.seed)
            let rank = ranks[key] ?? ranks.count
            ranks[key] = rank
            return shard.contains(rank)
        }
    }

    /// The reference videos that the part reads.
    func references(_ videos: [ReferenceVideo]) -> [ReferenceVideo] {
        guard case .shard(let shard) = self else { return videos }
        return videos.indices.filter(shard.contains).map { videos[$0] }
    }
}

/// Deals the videos of a sweep out to shards, test set after test set.
///
/// A sample that an earlier test set has with the same image and prompt stays in that test set's shard, so that its videos are
/// generated once.
package struct ShardDivision {
    struct SampleAndSeed: Hashable {
        var sample: String
        var seed: Int
    }

    /// The videos of one test set.
    package struct TestSet: Sendable {
        /// All planned videos, in the order of a run.
        package let videos: [RunVideo]
        fileprivate let ranks: [SampleAndSeed: Int]

        /// Returns the part with the ranks of this test set.
        package func applied(to part: RunPart) -> RunPart {
            guard var shard = part.shard else { return part }
            shard.ranks = ranks
            return .shard(shard)
        }
    }

    private var earlier: [GenerationKey: Int] = [:]

    package init() {}

    package mutating func add(_ plan: RunPlan, samples: [SampleRecord]) -> TestSet {
        var videos: [RunVideo] = []
        var ranks: [SampleAndSeed: Int] = [:]
        let omitted = plan.omittedVideos
        for (position, variant) in plan.variants.enumerated() {
            let seeds = (variant.seeds.isEmpty ? [0] : variant.seeds).map { Int(truncatingIfNeeded: $0) }
                .sorted()
            for sample in samples {
                for seed in seeds {
                    var video = RunVideo(expected: sample.id, variantIndex: position, seed: seed, id: -1)
                    video.status = .planned
                    if !omitted.contains(VideoAddress(video)) { videos.append(video) }
                    let sampleAndSeed = SampleAndSeed(sample: sample.id, seed: seed)
                    guard ranks[sampleAndSeed] == nil else { continue }
                    let key = GenerationKey(generator: "", sample: sample, seed: seed, encoding: "")
                    let rank = earlier[key] ?? ranks.count
                    earlier[key] = rank
                    ranks[sampleAndSeed] = rank
                }
            }
        }
        return TestSet(videos: videos, ranks: ranks)
    }
}
