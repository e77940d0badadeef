import Checkpoints
import Media
import Networks
import Tensor

/// The share of frames whose caption names the labelled scene.
///
/// A frame succeeds when every space-separated word of the label is a substring of its Tag2Text caption
/// (case-sensitive); the value is successes / 16 frames spread over the video. In the form `vbench` frame i has the
/// caption of frame ⌊i / 3⌋, as in the reference, whose beams attend to the wrong frames; in the form `corrected`
/// every frame has its own.
/// Range: 0…1, higher is better.
/// Source: VBench, scene, with the versions of transformers and decord it pins.
package struct SceneConsistency: PerVideoMetric {
    package let form: SceneCaptions
    package let descriptor: MetricDescriptor

    package init(_ form: SceneCaptions) {
        self.form = form
        descriptor = MetricDescriptor(
            id: "scene_consistency@\(form.rawValue)", version: 2, family: .text,
            title: form == .vbench ? "Scene consistency" : "Scene consistency, corrected", range: 0...1,
            direction: .higher, inputs: [.sceneLabel],
            features: [form == .vbench ? .tag2textEarlyCaptions : .tag2textCaptions],
            source: "I2V-Bench (arXiv 2402.04324, appendix C); VBench scene", isRate: true,
            terms: "success"
        ).withTraits(
            margin: .points(8), shortTitle: form == .vbench ? "Scene" : "Scene, corrected",
            reads: .separateFrames
        ).withCurve(FrameCurve("success"), over: form == .vbench ? .sampledThrice : .sampled)
    }

    /// Parts: `success`, 0 or 1 for every frame.
    /// - Throws: `MetricError.missingInput` without a label.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        guard let scene = clip.labels.scene, !scene.isEmpty else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .sceneLabel)
        }
        let captions = FeatureText.decode(try clip.frames(descriptor.features[0]))
        let success = form.sourceFrames(count: FeatureText.frames).map {
            SceneCaptions.succeeds(captions[$0], scene: scene) ? 1.0 : 0.0
        }
        return .mean(of: success, part: "success")
    }
}

extension ExtractorRegistration {
    /// Captions of Tag2Text for 16 frames spread over a video, or for those whose captions count.
    static let tag2text = ExtractorRegistration(
        Tag2Text.name, frames: [.tag2textCaptions, .tag2textEarlyCaptions], work: 430,
        operations: FeatureOperations(
            demo: { $1.contains(.tag2textCaptions) ? 36e9 : 15e9 },
            { $1.contains(.tag2textCaptions) ? 3.6e12 : 1.6e12 }),
        published: Tag2TextConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let captioner = try ImageCaptioner(network: Tag2Text.load(config, from: weights))
        let early = SceneCaptions.vbench.sourceFrames(count: FeatureText.frames).last! + 1
        return texts([.tag2textCaptions: FeatureText.frames, .tag2textEarlyCaptions: early], onForward) {
            try captioner($0).map(\.text)
        }
    }
}
