import Checkpoints
import Foundation
import Hashing
import Media
import Networks
import Records
import Synchronization
import Tensor

/// Passes each frame of a video to all networks that need it, and measures the time of each.
///
/// A *part* is the work of one network. If it fails, the others go on. A *paired* feature, such as that of LPIPS, needs each
/// frame together with the matching frame of a reference video.
package final class VideoFeatureAccumulator {
    /// The features of one video.
    package struct Result {
        package var found: ClipFeatures.Found = [:]
        /// Seconds per network.
        package var seconds: [String: Double] = [:]

        package init() {}

        package var features: [FeatureKey: Tensor] { found.compactMapValues { try? $0.get() } }

        /// Why some features could not be computed.
        package var failures: [FeatureKey: any Error] {
            found.compactMapValues { if case .failure(let error) = $0 { error } else { nil } }
        }
    }

    struct Part {
        let network: String
        let precision: NetworkPrecision
        let keys: [FeatureKey]
        /// The memory that it needs, in bytes.
        let memory: Int
        /// The accumulator that takes the frames, or the error that has stopped it.
        var work: Swift.Result<any FeatureAccumulator, any Error>

        var isPaired: Bool { keys[0].isPaired }
    }

    private var parts: [Part]
    private let reservation: AnyObject
    private var result = Result()

    /// - Parameter reservation: the reservation of the parts' memory.
    init(_ parts: [Part], _ reservation: AnyObject) { (self.parts, self.reservation) = (parts, reservation) }

    /// Adds the next frames.
    ///
    /// - Parameter pair: joins a frame with its reference frame, for paired features. It returns nil for a frame without one.
    package func append(_ frames: [RGBImage], pair: (RGBImage) throws -> RGBImage? = { _ in nil }) {
        func append(_ frames: Swift.Result<[RGBImage], any Error>, to index: Int) {
            parts[index].work = measured(parts[index]) { accumulator in
                try accumulator.append(frames.get())
                return accumulator
            }
        }
        for index in parts.indices where !parts[index].isPaired { append(.success(frames), to: index) }
        // Pairs are twice as large, and a few are enough for threads to share.
        let pairsPerBatch = 4
        for start in stride(from: 0, to: frames.count, by: pairsPerBatch) {
            let pairedIndices = parts.indices.filter {
                parts[$0].isPaired && (try? parts[$0].work.get()) != nil
            }
            if pairedIndices.isEmpty { break }
            let pairs = Swift.Result { try frames[start...].prefix(pairsPerBatch).compactMap(pair) }
            for index in pairedIndices { append(pairs, to: index) }
        }
    }

    /// The features of the whole video. Called once, after the last frame.
    ///
    /// - Parameter checkPairs: throws if the paired features cannot be computed.
    package func finish(checkPairs: () throws -> Void = {}) -> Result {
        for part in parts {
            let features = measured(part) { accumulator in
                if part.isPaired { try checkPairs() }
                return try accumulator.finish()
            }
            for key in part.keys {
                result.found[key] = features.flatMap { features in
                    guard let feature = features[key] else {
                        return .failure(MetricError.unknownFeature(key: key))
                    }
                    return .success(feature)
                }
            }
        }
        return result
    }

    private func measured<Value>(
        _ part: Part, _ body: (any FeatureAccumulator) throws -> Value
    ) -> Swift.Result<Value, any Error> {
        part.work.flatMap { accumulator in
            let start = ContinuousClock.now
            defer { result.seconds[part.network, default: 0] += (ContinuousClock.now - start) / .seconds(1) }
            return part.precision.run { Swift.Result { try body(accumulator) } }
        }
    }
}
