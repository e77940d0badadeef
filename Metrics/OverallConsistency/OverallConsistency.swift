import Checkpoints
import Media
import Networks
import Tensor

/// Similarity of the whole video and the prompt: the cosine of their ViCLIP features.
///
/// Eight frames spread over the video; prompts beyond 32 ids are cut.
/// Range: -1…1, higher is better; trained models reach 0.15 to 0.30.
/// Source: VBench, overall_consistency.
package struct OverallConsistency: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "overall_consistency", version: 1, family: .text, title: "Overall consistency", range: -1...1,
        direction: .higher, inputs: [.prompt], features: [.viclipVideo8, .viclipText32],
        source: "I2V-Bench (arXiv 2402.04324, appendix C); VBench overall_consistency"
    ).withTraits(margin: .points(1), shortTitle: "Overall")

    /// - Throws: `MetricError.missingInput` without a prompt.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        let text = try clip.prompt(.viclipText32)
        return VideoScore(value: Cosine.of(try clip.frames(.viclipVideo8), 0, text, 0))
    }
}

extension ExtractorRegistration {
    static let viclip = ExtractorRegistration(
        ViCLIP.name, frames: [.viclipVideo8], prompts: [.viclipText32], operations: .video(1.65e12),
        published: ViCLIPConfig(), demo: .demo
    ) { config, weights, _, onForward in
        let (network, tokenizer) = (try ViCLIP.load(config, from: weights), Shared<CLIPTokenizer>())
        let prepare = Preprocessing.vbenchUInt8(side: config.imageResolution)
        return NetworkFeatures(prompt: { prompt in
            onForward(1)
            let tokens = try tokenizer.value(CLIPTokenizer.init).tokens(prompt, context: config.contextLength)
            return try network.text([tokens])
        }) { _, clip in
            ChosenFramesAccumulator(config.frames, of: clip) { frames in
                onForward(1)
                let input = prepare(frames)
                return [.viclipVideo8: try network.video(input.reshaped([1] + input.shape))]
            }
        }
    }
}
