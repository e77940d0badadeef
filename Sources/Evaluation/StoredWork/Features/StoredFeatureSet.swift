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

/// One video of a set, with the values that are needed to look up its features.
package struct SetVideo: Sendable, Hashable, Codable {
    /// The hash of the frames that metrics saw; see `FrameView.content`.
    package var content: String
    package var metadata: VideoMetadata
    var prompt: String?
    /// The id of its sample, or nil in a folder of reference videos. Error estimates need it, because videos of one sample are
    /// not independent.
    package var sample: String?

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
    /// The members of the set. Each is a video, or one image of an array of images.
    private let addresses: [(video: Int, row: Int?)]
    /// The array that was read last: its pictures are asked for one after another.
    private let recent = Recent()

    private final class Recent: Sendable {
        let array = Mutex<(video: Int, key: FeatureKey, features: Tensor)?>(nil)
    }

    package init(name: String, videos: [SetVideo], cache: FeatureCache, interruption: Interruption? = nil) {
        self.interruption = interruption
        self.name = name
        self.videos = videos
        self.cache = cache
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

    /// Returns the address of a feature, or nil for a prompt's feature if the video has no prompt.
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

    /// A hash of the set's contents, which does not depend on the videos' paths.
    package var contentHash: String {
        SHA256.hex(
            of: videos.map { "\($0.content) \($0.metadata.framesPerSecond) \($0.prompt ?? "")" }
                .joined(separator: "\n").utf8)
    }
}
