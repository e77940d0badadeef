import Files

/// Numbers the finished videos of each sample. Statistical tests pair the videos that have the same sample and number.
///
/// The number is normally the seed. If every sample has different seeds, as with random ones, its videos are counted from 0.
struct SeedNumbers {
    typealias MatchedSample = SampleMatching.MatchedSample

    /// The numbers of each model's videos, in their order.
    private(set) var numbers: [[Int]] = []
    /// Whether some videos have the same number although their seeds differ.
    private var pairsDifferentSeeds = false
    /// Whether models have several videos of the same samples, but none that a test could pair.
    private var areUnpaired = false

    /// - Parameter matches: by model, the sample and seed of each video.
    init(_ matches: [[MatchedSample]]) {
        let all = matches.joined()
        let seeds = Set(all.compactMap(\.seed))
        // Seeds count as random if there are many, and less than a quarter of all combinations of sample and seed occur.
        let areRandom = seeds.count > 10 && seeds.count * Set(all.map(\.sample)).count > 4 * all.count
        let counted = areRandom ? countSeeds(of: matches) : [:]
        numbers = matches.map { Self.numbers(of: $0, counted: counted) }

        // A model with only one number is paired with every seed of the others.
        guard numbers.allSatisfy({ Set($0).count > 1 }) else { return }
        let samples = matches.flatMap { Set($0.map(\.sample)) }
        let videos = zip(matches, numbers).flatMap {
            zip($0, $1).map { MatchedSample(sample: $0.sample, seed: $1) }
        }
        areUnpaired = Set(samples).count < samples.count && Set(videos).count == videos.count
    }

    /// Replaces the seeds of each sample by 0, 1, 2 and so on.
    ///
    /// Models that share a seed of a sample form a *pool* and are numbered together, so that equal seeds stay a pair. With the
    /// seeds {17, 93}, {93} and {41, 58}, the numbers are {0, 1}, {1} and {0, 1}.
    private mutating func countSeeds(of matches: [[MatchedSample]]) -> [MatchedSample: Int] {
        var pools: [Int: [Set<Int>]] = [:]
        for model in matches {
            for videos in model.filter({ $0.seed != nil }).grouped(by: \.sample) {
                let seeds = Set(videos.compactMap(\.seed))
                let known = pools[videos[0].sample] ?? []
                let joined = seeds.union(known.filter { !$0.isDisjoint(with: seeds) }.joined())
                pools[videos[0].sample] = known.filter { $0.isDisjoint(with: seeds) } + [joined]
            }
        }
        pairsDifferentSeeds = pools.values.contains { $0.count > 1 }

        var counted: [MatchedSample: Int] = [:]
        for (sample, pool) in pools {
            for (number, seed) in pool.flatMap({ $0.sorted().enumerated() }) {
                counted[MatchedSample(sample: sample, seed: seed)] = number
            }
        }
        return counted
    }

    private static func numbers(of matches: [MatchedSample], counted: [MatchedSample: Int]) -> [Int] {
        var taken: Set<MatchedSample> = []
        let numbers = matches.map { match -> Int? in
            guard let number = counted[match] ?? match.seed else { return nil }
            return taken.insert(MatchedSample(sample: match.sample, seed: number)).inserted ? number : nil
        }
        // Videos without a seed, or with one that is there twice, take the next free number.
        return zip(numbers, matches).map { number, match in
            number ?? (0...).first { taken.insert(MatchedSample(sample: match.sample, seed: $0)).inserted }
                ?? 0
        }
    }

    /// Says what becomes of models whose seeds differ; nil if they do not.
    func note(on models: [String]) -> String? {
        let subject = "\(models.joined(separator: ", ")): the same samples with different seeds"
        if pairsDifferentSeeds {
            return "\(subject); the videos of each sample are numbered from 0 and paired by that number"
        }
        guard areUnpaired else { return nil }
        return
            "\(subject); means are compared, but videos are not paired; for a test, use the same seeds for all models"
    }
}
