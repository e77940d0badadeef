import Tensor

/// Similarity of frames and prompt: the cosine of their CLIP features.
///
/// Mean over frames of `c(f_i, t)`, frames through the CLIP package's preprocessing, the prompt cut to 77 ids.
/// Range: -1…1, higher is better; real videos and their captions have about 0.3.
/// Source: CLIPSIM as in Wu et al. 2021 (GODIVA, arXiv 2104.14806), ViT-B/32.
package struct CLIPSIM: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "clipsim", version: 1, family: .text, title: "CLIPSIM", range: -1...1, direction: .higher,
        inputs: [.prompt],
        features: [.clipOpenAIPIL, .clipText77], source: "GODIVA (arXiv 2104.14806); CLIP ViT-B/32"
    ).withTraits(margin: .points(0.5), reads: .separateFrames).withCurve(
        FrameCurve("similarity", listedAs: "clipsim"), over: .frames)

    /// Parts: `similarity`, for every frame.
    /// - Throws: `MetricError.missingInput` without a prompt.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        let text = try clip.prompt(.clipText77)
        let frames = try clip.frames(.clipOpenAIPIL)
        return .mean(of: (0..<frames.rows).map { Cosine.of(frames, $0, text, 0) }, part: "similarity")
    }
}
