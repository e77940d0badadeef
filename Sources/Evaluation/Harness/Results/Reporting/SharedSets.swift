import Hashing
import Metrics
import Reports
import Statistics
import Tensor

/// Prepares the values of one distribution metric for a comparison. If some videos have failed, the ranked models are evaluated again
/// on the videos that all of them have, with the reference reduced alike. Each value also gets its `SampleScores`.
package struct SharedSets {
    /// A sample, as the report calls it, and a seed.
    package struct Video: Hashable {
        var sample: String
        var seed: Int

        package init(sample: String, seed: Int) {
            self.sample = sample
            self.seed = seed
        }
    }

    /// What a value was computed from.
    package struct Features {
        var videos: any FeatureSet
        var reference: ReferenceSet?
        /// For each reference video: a hash of its contents, and its sample if it has one.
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

    /// One model's set.
    package struct Column {
        var value: ReportContent.SetValue
        var isRanked: Bool
        /// In the order of `Features.videos`.
        var videos: [Video]
        /// Throws if the features are gone.
        var features: () throws -> Features
        /// Returns the text that is stored under a key, or else that of the closure.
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

    /// What is computed for a column.
    private struct Result: Codable {
        /// nil if the column keeps its own value.
        var value: SetValue?
        var pairing: String?
        var scores: SampleScores?
    }

    private let metric: any SetMetric
    private let groups: [String: String]

    /// - Parameter groups: the group of each sample that is not alone.
    package init(_ metric: any SetMetric, groups: [String: String]) {
        self.metric = metric
        self.groups = groups
    }

    /// In the order of the columns.
    package func values(of columns: [Column]) throws -> [ReportContent.SetValue] {
        let reduced = Self.columnsToReduce(columns)
        let shared = Self.common(reduced.map { columns[$0] })
        return try columns.indices.map { index in
            let column = columns[index]
            let kept = reduced.contains(index) ? column.videos.filter(shared.contains) : column.videos
            let result = try result(of: column, on: kept, isReduced: reduced.contains(index))

            var value = column.value
            if var own = result.value {
                // These also say how the files were read.
                own.cautions = value.result.cautions
                own.blocks = own.blocks ?? []
                value.result = own
                value.pairing = result.pairing
            }
            value.sampleScores = result.scores
            return value
        }
    }

    private static func common(_ columns: [Column]) -> Set<Video> {
        columns.dropFirst().reduce(Set(columns.first?.videos ?? [])) { $0.intersection($1.videos) }
    }

    /// The ranked columns, if they differ in their videos. As in ranking, one that lacks more than a tenth takes none away from the
    /// others. One with more seeds than the others keeps them, because a distance depends on the size of its set.
    private static func columnsToReduce(_ columns: [Column]) -> [Int] {
        let ranked = columns.indices.filter { columns[$0].isRanked }
        let sizes = ranked.map { columns[$0].videos.count }.sorted()
        guard sizes.count > 1 else { return [] }
        let usual = sizes[sizes.count / 2]
        let alike = ranked.filter { Shortage.tolerates(abs(columns[$0].videos.count - usual), of: usual) }

        let shared = common(alike.map { columns[$0] })
        let loses = alike.contains { columns[$0].videos.count > shared.count }
        return loses && 2 * shared.count > usual ? alike : []
    }

    private func result(of column: Column, on kept: [Video], isReduced: Bool) throws -> Result {
        let samples = Set(kept.map(\.sample))
        let needsScores = samples.count >= Shortfall.fewestSamplesOfSets
        guard isReduced || needsScores else { return Result() }

        let ownGroups = groups.filter { samples.contains($0.key) }
        let names = kept.map { "\($0.sample) \($0.seed)" }
        let key = names + ["\(isReduced)", try CanonicalJSON.text(ownGroups)]
        let text = try column.cached(key.joined(separator: "\n")) {
            let all = try column.features()
            let isKept = Set(kept).contains
            let videos = SelectedVideos(
                all.videos, column.videos.indices.filter { isKept(column.videos[$0]) },
                samples: column.videos.map(\.sample))

            var reference = all.reference
            var contents = all.referenceVideos.map(\.content)
            if case .videos(let real) = reference {
                let owners = all.referenceVideos.map(\.sample)
                let positions = owners.indices.filter { owners[$0].map(samples.contains) ?? true }
                reference = .videos(SelectedVideos(real, positions, samples: owners))
                contents = positions.map { contents[$0] }
            }

            var result = Result()
            if isReduced {
                result.value = try metric.evaluate(videos, against: reference)
                result.pairing = SHA256.hex(of: (names + contents).joined(separator: "\n").utf8)
            }
            if needsScores {
                result.scores = try metric.sampleScores(of: videos, against: reference, groups: ownGroups)
            }
            return try CanonicalJSON.text(result)
        }
        return try CanonicalJSON.value(Result.self, text)
    }
}

/// Some videos of a set, with the report's names of their samples.
private struct SelectedVideos: FeatureSet {
    private let all: any FeatureSet
    private let positions: [Int]
    private let samples: [String?]

    /// - Parameter samples: of all videos.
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
