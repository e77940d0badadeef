import Benchmarks
import Checkpoints
import Foundation
import Hashing
import Media
import Metrics
import Planning
import Store
import Tensor

/// Looks up cached features in the database. A feature's address consists of the network that made it, the preprocessing, and
/// the hash of the video, image or prompt.
package struct FeatureCache: Sendable {
    package let store: Store
    /// The version and kernels that new features are recorded with, or nil if none are computed.
    package let engine: EngineRecord?
    /// The record of each network, by the extractor name in feature keys. Features that need no network have none.
    private let networks: [String: ExtractorRecord]

    package init(
        _ store: Store, _ networks: [NetworkWeights], arithmetic: String, engine: EngineRecord? = nil
    ) {
        self.store = store
        self.engine = engine
        self.networks = Dictionary(
            networks.map {
                ($0.extractor, ExtractorRecord($0.extractor, $0, arithmetic: $0.arithmetic ?? arithmetic))
            }
        ) { first, _ in first }
    }

    /// Makes the cache for the features that a plan's metrics read.
    package init(_ store: Store, _ plan: RunPlan, engine: EngineRecord? = nil) {
        self.init(
            store, plan.metrics.flatMap { $0.components ?? [] }, arithmetic: plan.scoringArithmetic,
            engine: engine)
    }

    private func extractor(_ key: FeatureKey) -> ExtractorRecord {
        networks[key.extractor] ?? ExtractorRecord(key.extractor, nil, arithmetic: "exact")
    }

    /// Returns the records of the extractors of these features, each once.
    package func extractors(of keys: some Sequence<FeatureKey>) -> [ExtractorRecord] {
        Set(keys.map(extractor)).sorted { $0.hash < $1.hash }
    }

    func weights(_ key: FeatureKey) -> String { extractor(key).weightsHash }

    /// The video, image or prompt that a feature is computed from.
    package enum Subject {
        /// The frames of a video, by the hash of their contents. The metadata adds the frame rate, which some features depend
        /// on and some files do not state. Features of paired metrics belong to `pair`, the hash of the video with its
        /// reference clip.
        case frames(String, VideoMetadata, pair: String? = nil)
        /// An input image, by its hash.
        case image(String)
        case prompt(String)
    }

    /// Returns the key under which the database keeps a feature.
    package func address(_ key: FeatureKey, of subject: Subject) -> FeatureRecord.Address {
        let kind: FeatureRecord.Kind
        let content: String
        var preprocessing = key.preprocessing
        switch subject {
        case .frames(let hash, let video, let pair):
            kind = .frames
            content = key.isPaired ? pair ?? hash : hash
            if key.isTimed { preprocessing += "@\(video.framesPerSecond)fps" }
        case .image(let hash):
            kind = .firstFrame
            content = hash
        case .prompt(let text):
            kind = .prompt
            content = SHA256.hex(of: text.utf8)
        }
        return FeatureRecord.Address(
            extractor: extractor(key).hash, preprocessing: preprocessing, kind: kind, content: content)
    }

    /// Returns the missing features of each video, with one query. A key also counts as present if its `whole` is.
    package func missing(_ keys: [FeatureKey], of videos: [Subject]) throws -> [[FeatureKey]] {
        let addresses = videos.map { video in
            keys.map { [$0, $0.whole].compactMap(\.self).map { address($0, of: video) } }
        }
        let present = try store.present(addresses.joined().flatMap { $0 })
        return addresses.map { ofVideo in
            zip(keys, ofVideo).filter { _, alternatives in present.isDisjoint(with: alternatives) }.map {
                key, _ in key
            }
        }
    }

}

extension FeatureRecord {
    package var tensor: Tensor { Tensor([rows, columns], elements) }
}

extension ExtractorRecord {
    /// - Parameter component: nil for features of pixels alone.
    fileprivate init(_ name: String, _ component: NetworkWeights?, arithmetic: String) {
        let version = component?.version ?? 1
        let weights = component?.weights
        let hash = weights?.sha256 ?? "none"
        self.init(
            hash: SHA256.hex(of: "\(name) \(version) \(hash) \(arithmetic)".utf8), name: name,
            version: version, weightsName: weights?.name ?? "none", weightsHash: hash,
            provenance: weights?.provenance.rawValue ?? "none", arithmetic: arithmetic)
    }
}
