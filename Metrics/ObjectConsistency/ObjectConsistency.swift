import Checkpoints
import Media
import Networks
import Tensor

/// The share of frames in which the labelled object is detected.
///
/// A frame succeeds when every label of the sample, in lower case, is letter by letter the description of something
/// that GRiT finds in it; the value is successes / 16 frames spread over the video.
/// Range: 0…1, higher is better.
/// Source: VBench, object_class, as I2V-Bench counts it (frames, not videos).
/// Differs: the reference compares labels as they are written; GRiT's words are lower-case, so one with a capital
/// letter could never be found.
package struct ObjectConsistency: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "object_consistency", version: 2, family: .text, title: "Object consistency", range: 0...1,
        direction: .higher,
        inputs: [.objectLabel], features: [.gritObjects],
        source: "I2V-Bench (arXiv 2402.04324, appendix C); VBench object_class", isRate: true,
        terms: "success")

    /// Parts: `success`, 0 or 1 for every frame.
    /// - Throws: `MetricError.missingInput` without a label.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        let objects = clip.labels.objects.map { $0.lowercased() }
        guard !objects.isEmpty else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .objectLabel)
        }
        let success = FeatureText.decode(try clip.frames(.gritObjects)).map { line in
            let found = line.split(separator: "\n").map(String.init)
            let succeeds = objects.allSatisfy { ObjectClassRule.successes(of: $0, frames: [found]) == 1 }
            return succeeds ? 1.0 : 0.0
        }
        return .mean(of: success, part: "success")
    }
}

extension ExtractorRegistration {
    /// Names of what GRiT finds in 16 frames spread over a video.
    static let grit = ExtractorRegistration(
        GRiT.name, frames: [.gritObjects],
        // The frames, and some ten objects in each.
        operations: FeatureOperations(
            spread: { _ in 0.5...2 },
            demo: { clip, _ in
                Double(FeatureText.frames) * ((3.2e9 + 0.25e9 * clip.area) * clip.area + 0.45e9)
            },
            { clip, _ in Double(FeatureText.frames) * (75e9 * clip.area + 170e9) }),
        published: GRiTConfig(), demo: .demo, using: GRiT.sparing
    ) { config, weights, _, onForward in
        let detector = try ObjectDetector(network: GRiT.load(config, from: weights))
        return texts([.gritObjects: FeatureText.frames], onForward) { frames in
            try detector.detect(frames).map { Set($0.map(\.text)).sorted().joined(separator: "\n") }
        }
    }
}
