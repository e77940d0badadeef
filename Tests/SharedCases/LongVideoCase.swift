import Checkpoints
import Foundation
import Media
import Metrics
import Networks
import Testing

/// A video of three clips, scored with the demo networks.
package enum LongVideoCase {
    /// At 3.5 frames a second, clips have 6 frames: 0–5, 6–11 and 7–12.
    package static let rate = 3.5

    package static let frames = (0..<13).map { frame in
        let pixels = (0..<64 * 64 * 3).map { (place: Int) -> UInt8 in
            let x = Double(place / 3 % 64 - frame * frame / 4)
            let y = Double(place / 192 + 9 * (place % 3))
            return UInt8(128 + 60 * sin(x / 5) + 60 * sin(y / 4 + x / 9))
        }
        return RGBImage(width: 64, height: 64, pixels: pixels)
    }

    package static func extractors() -> FeatureExtractors {
        let locator = WeightLocator(
            environment: [:], home: DemoWeights.folder, demoFolder: DemoWeights.folder)
        return FeatureExtractors(.demo) { try locator.weights(for: $0, .demo) }
    }

    package static func scores(
        _ ids: [String], of frames: [RGBImage], rate: Double = rate, batch: Int = 5,
        _ extractors: FeatureExtractors = extractors()
    ) throws -> [VideoScore] {
        let metrics = try ids.map { try #require(MetricRegistry.metric($0) as? any PerVideoMetric) }
        let video = VideoMetadata(width: 64, height: 64, frames: frames.count, framesPerSecond: rate)
        let accumulator = try extractors.begin(metrics.map(\.descriptor).frameFeatures, of: video)
        for start in stride(from: 0, to: frames.count, by: batch) {
            accumulator.append(Array(frames[start...].prefix(batch)))
        }
        let texts = try Set(metrics.flatMap(\.descriptor.promptFeatures)).map {
            ($0, try extractors.feature($0, ofPrompt: "a ball"))
        }
        let clip = ClipFeatures(
            sampleID: "video", metadata: video, frames: accumulator.finish().features,
            prompt: Dictionary(uniqueKeysWithValues: texts))
        return try metrics.map { try $0.checkedScore(clip) }
    }
}
