import Analysis
import Hashing
import Metrics
import Statistics
import Tensor

/// Makes the values of one distribution metric, such as FVD, comparable between models.
///
/// Such a value depends on the number of videos. If some videos have failed, or the ranked models differ in their numbers of
/// seeds, the metric is evaluated again on equally many videos, with the reference reduced in the same way. For example, if
/// model A has 100 videos and model B lacks 2 of them, both are evaluated on the 98 that they share.
///
/// A value with enough samples also gets its `SampleScores`, which the statistical tests use.
package struct SharedSets {
    /// Identifies a video by its seed and by its sample's name in the report.
    package struct Video: Hashable {
        var sample: String
        var seed: Int

        package init(sample: String, seed: Int) {
            self.sample = sample
            self.seed = seed
        }
    }

    /// The features that a value was computed from.
    package struct Features {
        var videos: any FeatureSet
        var reference: ReferenceSet?
        /// A hash of the contents of each reference video, and its sample if it has one.
        var referenceVideos: [(content: String, sample: String?)]

        package init(
            videos: any FeatureSet, reference: ReferenceSet?,
            referenceVideos: [(content: String, sample: String?)]
        ) {
            self.videos = videos
            self.reference = reference
            self.referenceVideos = referenceVideos
        }
    }

    /// One model's videos, with its stored value of the metric.
    package struct Column {
        var value: ReportContent.SetValue
        var isRanked: Bool
        /// The videos, in the order of `Features.videos`.
        var videos: [Video]
        /// Loads the features. It throws if they are gone.
        var features: () throws -> Features
        /// Returns the text that is cached under a key, or else computes it with the closure.
        var cached: (_ key: String, () throws -> String) throws -> String = { try $1() }

        package init(
            _ value: ReportContent.SetValue, isRanked: Bool, videos: [Video],
            features: @escaping () throws -> Features
        ) {
            self.value = value
            self.isRanked = isRanked
            self.videos = videos
            self.features = features
        }
    }

    /// A video, with the key that pairs it with the videos of other models.
    ///
    /// The key is usually the video itself. If the models differ in their numbers of seeds, its seed is the video's position
    /// (0, 1, …) among the kept videos of its sample.
    private struct PairedVideo {
        var video: Video
        var key: Video
    }

    /// The newly computed values of one model.
    private struct Result: Codable {
        /// The value on the reduced set. It is nil if the model keeps its stored value.
        var value: SetValue?
        /// A hash of the videos' keys and the reference videos. Values with the same hash can be compared in pairs.
        var pairing: String?
        var scores: SampleScores?
    }

    private let metric: any SetMetric
    private let groups: [String: String]

    /// `groups` gives the group of each sample that is related to other samples.
    package init(_ metric: any SetMetric, groups: [String: String]) {
        self.metric = metric
        self.groups = groups
    }

    /// Returns the comparable value of each model, in the order of the columns.
    package func values(of columns: [Column]) throws -> [ReportContent.SetValue] {
        let seeds = Self.sharedSeedCount(of: columns)
        let videos = columns.map { Self.videos(of: $0, seeds: seeds, among: columns) }
        let keys = videos.map { Set($0.map(\.key)) }
        let similarColumns = Self.columnsOfSimilarSize(
            keys, ranked: columns.indices.filter { columns[$0].isRanked })
        let shared = Self.common(similarColumns.map { keys[$0] })
        let losesVideos = similarColumns.contains { keys[$0].count > shared.count }

        return try columns.indices.map { index in
            let column = columns[index]
            let isShared = losesVideos && similarColumns.contains(index)
            let kept = videos[index].filter { !isShared || shared.contains($0.key) }
            let result = try result(of: column, on: kept, isReduced: isShared || seeds != nil)

            var value = column.value
            if var ownValue = result.value {
                // The stored cautions are kept, because they also say how the files were read.
                ownValue.cautions = value.result.cautions
                ownValue.blocks = ownValue.blocks ?? []
                value.result = ownValue
                value.pairing = result.pairing
            }
            value.sampleScores = result.scores
            return value
        }
    }

    /// Returns the smallest number of seeds per sample among the ranked models, or nil if all have equally many.
    static func sharedSeedCount(of columns: [Column]) -> Int? {
        let counts = columns.filter(\.isRanked).compactMap {
            $0.videos.grouped(by: \.sample).map(\.count).max()
        }
        return Set(counts).count > 1 ? counts.min() : nil
    }

    /// Returns a model's videos with at most `seeds` for each sample, because a distance depends on the size of its set.
    ///
    /// The seeds that all ranked models have are preferred.
    private static func videos(of column: Column, seeds: Int?, among columns: [Column]) -> [PairedVideo] {
        guard let seeds else { return column.videos.map { PairedVideo(video: $0, key: $0) } }
        let shared = common(columns.filter(\.isRanked).map { Set($0.videos) })
        return column.videos.grouped(by: \.sample).flatMap { videos in
            let preferred = (videos.filter(shared.contains) + videos).uniqued().prefix(seeds)
            return preferred.enumerated().map { number, video in
                PairedVideo(video: video, key: Video(sample: video.sample, seed: number))
            }
        }
    }

    private static func common(_ sets: [Set<Video>]) -> Set<Video> {
        sets.dropFirst().reduce(sets.first ?? []) { $0.intersection($1) }
    }

    /// Returns the positions of the ranked columns that share most of their videos. As in ranking, a model that lacks more than
    /// a tenth is left out, so that it does not reduce the sets of the others.
    private static func columnsOfSimilarSize(_ keys: [Set<Video>], ranked: [Int]) -> [Int] {
        let sizes = ranked.map { keys[$0].count }.sorted()
        guard sizes.count > 1 else { return [] }
        let medianSize = sizes[sizes.count / 2]
        let similarColumns = ranked.filter {
            Shortage.tolerates(abs(keys[$0].count - medianSize), of: medianSize)
        }
        let sharedCount = common(similarColumns.map { keys[$0] }).count
        let sharesMoreThanHalf = 2 * sharedCount > medianSize
        return sharesMoreThanHalf ? similarColumns : []
    }

    /// Evaluates the metric on the given videos if the set is reduced, and computes the sample scores if there are enough
    /// samples.
    private func result(of column: Column, on setVideos: [PairedVideo], isReduced: Bool) throws -> Result {
        let kept = setVideos.map(\.video)
        let samples = Set(kept.map(\.sample))
        let needsScores = samples.count >= Shortfall.fewestSamplesOfSets
        guard isReduced || needsScores else { return Result() }

        let ownGroups = groups.filter { samples.contains($0.key) }
        let names = kept.map { "\($0.sample) \($0.seed)" }
        let keys = setVideos.map { "\($0.key.sample) \($0.key.seed)" }
        // The cache key names everything that the result depends on, apart from the column itself.
        var key = names + ["\(isReduced)", try CanonicalJSON.text(ownGroups)]
        if keys != names { key += keys }
        let text = try column.cached(key.joined(separator: "\n")) {
            let all = try column.features()
            let isKept = Set(kept).contains
            let videos = SelectedVideos(
                all.videos, column.videos.indices.filter { isKept(column.videos[$0]) },
                samples: column.videos.map(\.sample))

            let (reference, contents) = Self.reference(in: all, keeping: samples)

            var result = Result()
            if isReduced {
                result.value = try metric.evaluate(videos, against: reference)
                result.pairing = SHA256.hex(of: (keys + contents).joined(separator: "\n").utf8)
            }
            if needsScores {
                result.scores = try metric.sampleScores(of: videos, against: reference, groups: ownGroups)
            }
            return try CanonicalJSON.text(result)
        }
        return try CanonicalJSON.value(Result.self, text)
    }

    /// Returns the reference set without the videos of other samples, and the hashes of the videos that stay. A reference video
    /// that belongs to no sample always stays.
    private static func reference(in all: Features, keeping samples: Set<String>)
        -> (reference: ReferenceSet?, contents: [String])
    {
        let contents = all.referenceVideos.map(\.content)
        guard case .videos(let real) = all.reference else { return (all.reference, contents) }
        let samplesOfVideos = all.referenceVideos.map(\.sample)
        let positions = samplesOfVideos.indices.filter { samplesOfVideos[$0].map(samples.contains) ?? true }
        return (
            .videos(SelectedVideos(real, positions, samples: samplesOfVideos)), positions.map { contents[$0] }
        )
    }
}

/// Some videos of a set, with the report's names of their samples.
private struct SelectedVideos: FeatureSet {
    private let all: any FeatureSet
    private let positions: [Int]
    private let samples: [String?]

    /// Selects the videos at `positions`. `samples` has an entry for each video of `all`.
    init(_ all: any FeatureSet, _ positions: [Int], samples: [String?]) {
        self.all = all
        self.positions = positions
        self.samples = samples
    }

    var name: String { all.name }
    var count: Int { positions.count }
    func metadata(of video: Int) -> VideoMetadata { all.metadata(of: positions[video]) }
    func weights(_ key: FeatureKey) -> String? { all.weights(key) }
    func features(_ key: FeatureKey, of video: Int) throws -> Tensor {
        try all.features(key, of: positions[video])
    }
    func prompt(_ key: FeatureKey, of video: Int) throws -> Tensor {
        try all.prompt(key, of: positions[video])
    }
    func sample(of video: Int) -> String? { samples[positions[video]] }
}
