import Checkpoints
import Foundation
import Hashing
import Media
import Networks
import Records
import Synchronization
import Tensor

/// Computes features of frames and prompts. Features of the same network share one forward pass.
package protocol FeatureExtractor: Sendable {
    /// Starts on one video, or on one image, with some of the features that it is registered for.
    func begin(_ keys: [FeatureKey], of clip: VideoMetadata) -> any FeatureAccumulator

    /// Peak memory in bytes for the frames of a video, without the weights. Only networks that process frames at full
    /// size need much.
    func memory(for clip: VideoMetadata) -> Int

    /// The feature of a prompt, `[1, D]`.
    /// - Throws: `MetricError.unknownFeature` where the network reads no text.
    func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor
}

extension FeatureExtractor {
    package func memory(for clip: VideoMetadata) -> Int { 0 }

    package func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor {
        throw MetricError.unknownFeature(key: key)
    }
}

/// A feature extractor that is assembled from closures for frames, prompts and memory.
struct NetworkFeatures: FeatureExtractor {
    typealias Gather = @Sendable (_ keys: [FeatureKey], _ clip: VideoMetadata) -> any FeatureAccumulator

    private let bytes: @Sendable (VideoMetadata) -> Int
    private let text: (@Sendable (String) throws -> Tensor)?
    private let gather: Gather

    init(
        memory: @escaping @Sendable (VideoMetadata) -> Int = { _ in 0 },
        prompt: (@Sendable (String) throws -> Tensor)? = nil,
        gather: @escaping Gather
    ) {
        (bytes, text, self.gather) = (memory, prompt, gather)
    }

    func begin(_ keys: [FeatureKey], of clip: VideoMetadata) -> any FeatureAccumulator { gather(keys, clip) }

    func memory(for clip: VideoMetadata) -> Int { bytes(clip) }

    func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor {
        guard let text else { throw MetricError.unknownFeature(key: key) }
        return try text(prompt)
    }
}

/// Takes the frames of one video in order, in batches of any size, and keeps only their features.
package protocol FeatureAccumulator: AnyObject {
    func append(_ frames: [RGBImage]) throws

    /// The features of the whole video. Called once, after the last frame.
    /// - Throws: `MetricError` for a video that has no such features, `UnexpectedFrameCount` when the container
    ///   had announced another number of frames and the features depend on it.
    func finish() throws -> [FeatureKey: Tensor]
}

/// The video has a different number of frames than its container states.
package struct UnexpectedFrameCount: Error, Sendable, Hashable {
    package var announced: Int?
    package var found: Int
}
