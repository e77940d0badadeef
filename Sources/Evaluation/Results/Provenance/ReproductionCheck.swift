import Analysis
import Files
import Foundation
import Planning
import Reports
import Statistics
import Store
import StoredWork
import Tensor

/// Compares a repeated run with the original, number by number.
public struct ReproductionCheck: Sendable, Codable, Equatable {
    /// A number that was not reproduced.
    public struct Difference: Sendable, Codable, Equatable {
        package var variantID: String
        public var metric: String
        /// The video's sample. It is nil for the value of a distribution metric.
        public var sample: String?
        public var seed: UInt64?
        public var expected: Double
        /// The value of the new run. It is nil if that run has none.
        public var found: Double?

        private enum CodingKeys: String, CodingKey {
            case variantID = "variant", metric, sample, seed, expected, found
        }
    }

    /// How many numbers of the earlier run were compared.
    public var values: Int
    public var differences: [Difference]
    /// How many videos the earlier run has, and how many are identical.
    public var videos: Int
    public var identicalVideos: Int
    /// Whether both plans are the same; nil if only a part was repeated, or under other names.
    public var isSamePlan: Bool?

    /// Whether every number is equal to the last bit.
    public var isIdentical: Bool { differences.isEmpty }

    /// Compares two runs. If `metrics` or `row` is given, only those metrics or that variant are compared.
    ///
    /// - Throws: `StoreError.noSuchRun`, `RunnerError.damagedPlan`.
    public init(
        of run: Int64, in store: Store, against newRun: Int64, in newStore: Store, metrics: [String]? = nil,
        row: String? = nil
    ) throws {
        let before = try StoredRun(store: store, run: run)
        let after = try StoredRun(store: newStore, run: newRun)
        let unrepeated = before.plan.metrics.filter { $0.carriedFrom != nil }.map(\.id)
        let old = try before.ownContent()
        let new = try after.ownContent()
        func takesPart(_ metric: String, _ variantID: String) -> Bool {
            let isChosenMetric = metrics?.contains(metric) ?? !unrepeated.contains(metric)
            let isChosenVariant = row == nil || row == variantID
            return isChosenMetric && isChosenVariant
        }
        // A variant may have another name by now.
        var presentNames: [String: String] = [:]
        for variant in before.plan.variants
        where !after.plan.variants.contains(where: { $0.id == variant.id }) {
            presentNames[variant.id] = after.plan.variants.first { $0.generator == variant.generator }?.id
        }
        func keyInNewRun(_ video: ReportContent.VideoKey) -> ReportContent.VideoKey {
            var key = video
            key.variantID = presentNames[video.variantID] ?? video.variantID
            return key
        }
        let newScores = Dictionary(grouping: new.scores, by: \.video)
        let scores = old.scores.filter { takesPart($0.metric, $0.video.variantID) && $0.value != nil }
        let sets = old.setValues.filter { takesPart($0.metric, $0.variantID) }
        differences =
            scores.compactMap { score in
                let value = newScores[keyInNewRun(score.video)]?.first { $0.metric == score.metric }?.value
                guard let expected = score.value, value != expected else { return nil }
                return Difference(
                    variantID: score.video.variantID, metric: score.metric, sample: score.video.sample,
                    seed: score.video.seed, expected: expected, found: value)
            }
            + sets.compactMap { set in
                let variantID = presentNames[set.variantID] ?? set.variantID
                let value = new.setValues.first { $0.variantID == variantID && $0.metric == set.metric }?
                    .value
                guard value != set.value else { return nil }
                return Difference(
                    variantID: set.variantID, metric: set.metric, expected: set.value, found: value)
            }
        values = scores.count + sets.count
        let files = after.videoHashes
        let expected = before.videoHashes.filter { row == nil || row == $0.key.variantID }
        videos = expected.count
        identicalVideos = expected.count { files[keyInNewRun($0.key)] == $0.value }
        let hashes = try [before, after].map { try $0.record.decodedPlan().version.key }
        let isWhole = metrics == nil && row == nil && unrepeated.isEmpty
        isSamePlan = isWhole && presentNames.isEmpty ? hashes[0] == hashes[1] : nil
    }

    /// Returns this comparison combined with that of another test set.
    package func adding(_ other: Self) -> Self {
        var both = self
        both.values += other.values
        both.differences += other.differences
        both.videos += other.videos
        both.identicalVideos += other.identicalVideos
        if other.isSamePlan == false { both.isSamePlan = false }
        return both
    }
}
