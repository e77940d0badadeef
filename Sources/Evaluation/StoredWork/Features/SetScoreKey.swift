import Hashing
import Metrics
import Store

/// Everything that the value of a distribution metric is computed from: the counterpart of `ScoreKey` for a set of videos.
///
/// Names of variants and samples, categories and paths are no part of it.
package struct SetScoreKey: Hashable {
    struct Video: Hashable {
        /// SHA-256 of the frames that were read.
        let content: String
        let framesPerSecond: Double
        /// The prompt, if the metric reads it.
        let prompt: String?
        /// A number that is equal for videos of the same sample, also across both sets. Error estimates depend on it.
        let group: Int?
    }

    let metric: String
    let version: Int
    /// Hash of the weights and the arithmetic.
    let weights: String
    /// The videos in their order, which matters because Inception Score splits a set in that order.
    let videos: [Video]
    let referenceVideos: [Video]?
    /// SHA-256 of the files with the reference's means and covariances.
    let referenceStatistics: String?

    init(
        _ metric: MetricInfo, readsPrompts: Bool, videos: [SetVideo], referenceVideos: [SetVideo]?,
        referenceStatistics: String?
    ) {
        let samples = (videos + (referenceVideos ?? [])).compactMap(\.sample).uniqued()
        let groups = Dictionary(uniqueKeysWithValues: zip(samples, 0...))
        func video(_ setVideo: SetVideo) -> Video {
            Video(
                content: setVideo.content, framesPerSecond: setVideo.metadata.framesPerSecond,
                prompt: readsPrompts ? setVideo.prompt : nil, group: setVideo.sample.flatMap { groups[$0] })
        }
        self.metric = metric.id
        version = metric.version
        weights = metric.identity ?? ""
        self.videos = videos.map(video)
        self.referenceVideos = referenceVideos?.map(video)
        self.referenceStatistics = referenceStatistics
    }

    /// SHA-256 over all fields, as the store keeps it.
    package var digest: String {
        func line(_ video: Video) -> String {
            // With the prompt's length, so that it cannot run into the next line.
            let prompt = video.prompt.map { "\($0.utf8.count):\($0)" } ?? "-"
            let noGroup = -1
            return "\(video.content) \(video.framesPerSecond) \(video.group ?? noGroup) \(prompt)"
        }
        func lines(_ videos: [Video]) -> [String] { ["\(videos.count) videos"] + videos.map(line) }
        let head = [metric, "\(version)", weights, referenceStatistics ?? ""]
        return SHA256.hex(
            of: (head + lines(videos) + lines(referenceVideos ?? [])).joined(separator: "\n").utf8)
    }

    /// Returns the digests that earlier versions stored. They serve only to verify those values, never to reuse them.
    ///
    /// - Parameter reference: `VideoSets.hash(of:)`.
    package static func earlierDigests(_ metric: MetricInfo, videos: StoredFeatureSet, reference: String)
        -> [String]
    {
        ["with curves, reference videos, sizes and notes", "with curves and reference videos"].map { format in
            let parts = [
                metric.id, "\(metric.version)", metric.identity ?? "", videos.contentHash, reference, format,
            ]
            return SHA256.hex(of: parts.joined(separator: "\n").utf8)
        }
    }
}
