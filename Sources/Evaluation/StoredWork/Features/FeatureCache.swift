import Benchmarks
import Checkpoints
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import Synchronization
import Tensor

/// The features in a store, found by what they were made from.
package struct FeatureCache: Sendable {
    package let store: Store
    /// What new features are computed with; nil where none are.
    package let engine: EngineRecord?
    /// What makes features, by the names in their keys; those of pixels alone are missing.
    private let networks: [String: ExtractorRecord]

    package init(
        _ store: Store, _ networks: [NetworkWeights], arithmetic: String, engine: EngineRecord? = nil
    ) {
        (self.store, self.engine) = (store, engine)
        self.networks = Dictionary(
            networks.map {
                ($0.extractor, ExtractorRecord($0.extractor, $0, arithmetic: $0.arithmetic ?? arithmetic))
            }
        ) { first, _ in first }
    }

    /// The features that a plan's metrics read.
    package init(_ store: Store, _ plan: RunPlan, engine: EngineRecord? = nil) {
        self.init(
            store, plan.metrics.flatMap { $0.components ?? [] }, arithmetic: plan.scoringArithmetic,
            engine: engine)
    }

    private func extractor(_ key: FeatureKey) -> ExtractorRecord {
        networks[key.extractor] ?? ExtractorRecord(key.extractor, nil, arithmetic: "exact")
    }

    /// What made some features.
    package func extractors(of keys: some Sequence<FeatureKey>) -> [ExtractorRecord] {
        Set(keys.map(extractor)).sorted { $0.hash < $1.hash }
    }

    func weights(_ key: FeatureKey) -> String { extractor(key).weightsHash }

    /// What a feature describes.
    package enum Subject {
        /// The frames of a video, by their content. Some files do not state their rate, so that alone does not tell
        /// features apart that depend on it. Features of pairs belong to `pair`: the video with its real clip.
        case frames(String, VideoMetadata, pair: String? = nil)
        /// An input image, by its hash.
        case image(String)
        case prompt(String)
    }

    /// Where a feature is kept.
    package func address(_ key: FeatureKey, of subject: Subject) -> FeatureRecord.Address {
        let (kind, content, rate): (FeatureRecord.Kind, String, String) =
            switch subject {
            case .frames(let content, let video, let pair):
                (
                    .frames, key.isPaired ? pair ?? content : content,
                    key.isTimed ? "@\(video.framesPerSecond)fps" : ""
                )
            case .image(let hash): (.firstFrame, hash, "")
            case .prompt(let text): (.prompt, SHA256.hex(of: text.utf8), "")
            }
        return FeatureRecord.Address(
            extractor: extractor(key).hash, preprocessing: key.preprocessing + rate, kind: kind,
            content: content)
    }

    /// Which features of several videos are not there yet, in one look at the store.
    package func missing(_ keys: [FeatureKey], of videos: [Subject]) throws -> [[FeatureKey]] {
        let addresses = videos.map { video in
            keys.map { [$0, $0.whole].compactMap(\.self).map { address($0, of: video) } }
        }
        let present = try store.present(addresses.joined().flatMap { $0 })
        return addresses.map { ofVideo in
            zip(keys, ofVideo).filter { present.isDisjoint(with: $0.1) }.map(\.0)
        }
    }

}

extension FeatureRecord {
    package var tensor: Tensor { Tensor([rows, columns], elements) }
}

extension ExtractorRecord {
    /// - Parameter component: nil for features of pixels alone.
    fileprivate init(_ name: String, _ component: NetworkWeights?, arithmetic: String) {
        let (version, weights) = (component?.version ?? 1, component?.weights)
        let hash = weights?.sha256 ?? "none"
        self.init(
            hash: SHA256.hex(of: "\(name) \(version) \(hash) \(arithmetic)".utf8), name: name,
            version: version, weightsName: weights?.name ?? "none", weightsHash: hash,
            provenance: weights?.provenance.rawValue ?? "none", arithmetic: arithmetic)
    }
}

/// A video of a set, as far as its features in the store are found by it.
package struct SetVideo: Sendable, Hashable, Codable {
    /// SHA-256 of what was seen of the file.
    package var content: String
    package var metadata: VideoMetadata
    var prompt: String?
    /// Videos of one sample are not independent, which error estimates must know. nil for a folder of reference videos.
    package var sample: String?

    private enum CodingKeys: String, CodingKey { case content, metadata, prompt, sample }

    package init(content: String, metadata: VideoMetadata, prompt: String? = nil, sample: String? = nil) {
        self.content = content
        self.metadata = metadata
        self.prompt = prompt
        self.sample = sample
    }
}

/// The features of a set of videos, read from the store whenever they are wanted.
package struct StoredFeatureSet: FeatureSet {
    package let name: String
    package let videos: [SetVideo]
    private let interruption: Interruption?
    private let cache: FeatureCache
    /// What counts as one: a video, or a single picture of an array of images.
    private let addresses: [(video: Int, row: Int?)]
    /// The array that was read last: its pictures are asked for one after another.
    private let recent = Recent()

    private final class Recent: Sendable {
        let array = Mutex<(video: Int, key: FeatureKey, features: Tensor)?>(nil)
    }

    package init(name: String, videos: [SetVideo], cache: FeatureCache, interruption: Interruption? = nil) {
        self.interruption = interruption
        (self.name, self.videos, self.cache) = (name, videos, cache)
        addresses = videos.enumerated().flatMap { index, video -> [(video: Int, row: Int?)] in
            guard video.metadata.areImages == true else { return [(index, nil)] }
            return (0..<(video.metadata.frames ?? 0)).map { (index, $0) }
        }
    }

    package var count: Int { addresses.count }

    package func metadata(of video: Int) -> VideoMetadata { videos[addresses[video].video].metadata }

    package func sample(of video: Int) -> String? {
        addresses[video].row == nil ? videos[addresses[video].video].sample : nil
    }

    package func weights(_ key: FeatureKey) -> String? { cache.weights(key) }

    package func checkInterruption() throws { try interruption?.check() }

    package func replacing(videos: [SetVideo]) -> StoredFeatureSet {
        StoredFeatureSet(name: name, videos: videos, cache: cache, interruption: interruption)
    }

    package func features(_ key: FeatureKey, of video: Int) throws -> Tensor {
        try checkInterruption()
        let (videoIndex, row) = addresses[video]
        guard let row else { return try feature(key, of: videos[videoIndex]) }
        return try recent.array.withLock { recent in
            let known = recent.flatMap { $0.video == videoIndex && $0.key == key ? $0.features : nil }
            let features = try known ?? feature(key, of: videos[videoIndex])
            recent = (videoIndex, key, features)
            return features[row..<row + 1]
        }
    }

    package func prompt(_ key: FeatureKey, of video: Int) throws -> Tensor {
        try feature(key, of: videos[addresses[video].video])
    }

    private func feature(_ key: FeatureKey, of video: SetVideo) throws -> Tensor {
        guard let address = address(key, of: video) else {
            throw MetricError.missingInput(sample: name, input: .prompt)
        }
        guard let record = try cache.store.feature(address) else {
            throw MetricError.missingFeature(sample: name, key: key)
        }
        return record.tensor
    }

    /// Where a feature is kept; nil for that of a prompt that the video does not have.
    private func address(_ key: FeatureKey, of video: SetVideo) -> FeatureRecord.Address? {
        guard key.isText else { return cache.address(key, of: .frames(video.content, video.metadata)) }
        return video.prompt.map { cache.address(key, of: .prompt($0)) }
    }

    /// Videos that lack one of the features, as after the cache was pruned.
    package func lacking(_ keys: [FeatureKey]) throws -> [SetVideo] {
        try videos.filter { video in
            let addresses = Set(keys.compactMap { address($0, of: video) })
            return try cache.store.present(Array(addresses)).count < addresses.count
        }
    }

    /// Names the set's contents, whatever the videos' places.
    package var contentHash: String {
        SHA256.hex(
            of: videos.map { "\($0.content) \($0.metadata.framesPerSecond) \($0.prompt ?? "")" }
                .joined(separator: "\n").utf8)
    }
}
