import Checkpoints
import Foundation
import Media
import Networks
import Tensor

// Accumulators take the frames of a video while it is decoded, and turn them into features.

/// Checks that all frames of a video have the same size.
struct FrameSize {
    private(set) var size: (width: Int, height: Int)?

    /// - Throws: `MetricError.unsuitableFrames` for a frame of another size than the first.
    mutating func check(_ frame: RGBImage) throws {
        let (width, height) = size ?? (frame.width, frame.height)
        guard (width, height) == (frame.width, frame.height) else {
            throw MetricError.unsuitableFrames(
                expected: "frames of one size", found: "\(width)×\(height) and \(frame.width)×\(frame.height)"
            )
        }
        size = (width, height)
    }
}

/// Gathers frames until a batch is full and embeds them together.
///
/// Batches are cut from the video's start whatever the pieces in which its frames arrive.
final class BatchedAccumulator: FeatureAccumulator {
    /// Frames of one forward: enough to keep the matrix products busy, few enough to stay in the caches.
    private static let batch = 16
    /// Frames whose long side is more than this many times the short one would become inputs of absurd size.
    private static let largestAspect = 16

    private let embed: ([RGBImage]) throws -> [FeatureKey: Tensor]
    private let keys: [FeatureKey]
    private var waiting: [RGBImage] = []
    private var size = FrameSize()
    private var parts: [FeatureKey: [Tensor]] = [:]

    /// - Parameter embed: features of up to `batch` frames, `[frames, D]` for every key.
    init(_ keys: [FeatureKey], embed: @escaping ([RGBImage]) throws -> [FeatureKey: Tensor]) {
        self.keys = keys
        self.embed = embed
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames {
            try size.check(frame)
            let short = min(frame.width, frame.height)
            let long = max(frame.width, frame.height)
            guard short > 0, long <= short * Self.largestAspect else {
                throw MetricError.unsuitableFrames(
                    expected: "a long side of at most \(Self.largestAspect) times the short one",
                    found: "\(frame.width)×\(frame.height)")
            }
            waiting.append(frame)
            if waiting.count == Self.batch { try flush() }
        }
    }

    func finish() throws -> [FeatureKey: Tensor] {
        if !waiting.isEmpty { try flush() }
        return Dictionary(
            uniqueKeysWithValues: keys.map { key in
                (key, parts[key].map { Tensor.stacked($0) } ?? Tensor([0, 0]))
            })
    }

    private func flush() throws {
        for (key, features) in try embed(waiting) { parts[key, default: []].append(features) }
        waiting.removeAll(keepingCapacity: true)
    }
}

/// Keeps the first n frames and makes the feature from them.
final class LeadingFramesAccumulator: FeatureAccumulator {
    private let count: Int
    private let network: String
    private let embed: ([RGBImage]) throws -> [FeatureKey: Tensor]
    private var size = FrameSize()
    private var kept: [RGBImage] = []
    private var seen = 0

    init(_ count: Int, for network: String, embed: @escaping ([RGBImage]) throws -> [FeatureKey: Tensor]) {
        self.count = count
        self.network = network
        self.embed = embed
    }

    func append(_ frames: [RGBImage]) throws {
        for frame in frames { try size.check(frame) }
        kept += frames.prefix(count - kept.count)
        seen += frames.count
    }

    func finish() throws -> [FeatureKey: Tensor] {
        guard seen >= count else {
            throw MetricError.tooShort(network: network, needed: count, found: seen)
        }
        return try embed(kept)
    }
}
