import Checkpoints
import Media
import Metrics

extension ClipFeatures {
    /// The features of generated frames, each with its reference frame.
    package static func paired(_ pairs: [(RGBImage, RGBImage)], _ keys: [FeatureKey]) throws -> ClipFeatures {
        let metadata = VideoMetadata(
            width: pairs[0].0.width, height: pairs[0].0.height, frames: pairs.count, framesPerSecond: 8)
        let extractors = FeatureExtractors(weights: { _ in SyntheticWeights() })
        let accumulator = try extractors.begin(keys, of: metadata)
        for (frame, real) in pairs { accumulator.append([frame]) { PairedFrame.joined($0, real) } }
        let found = accumulator.finish()
        for failure in found.failures.values { throw failure }
        return ClipFeatures(sampleID: "pair", metadata: metadata, frames: found.features)
    }
}
