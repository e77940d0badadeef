import Tensor

/// Similarity of the frames and a style such as “oil painting”: the cosine of their CLIP features.
///
/// Mean over all frames of `c(f_i, t)`, with the frames prepared as for `clipsim` and the label alone as the text.
/// Range: -1…1, higher is better; models reach 0.19 to 0.26.
/// Source: VBench, appearance_style. Differs: always Float32; published numbers come from half precision.
package struct AppearanceStyle: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "appearance_style", version: 1, family: .text, title: "Appearance style", range: -1...1,
        direction: .higher, inputs: [.styleLabel], features: [.clipOpenAIPIL, .clipStyle77],
        source: "VBench appearance_style", terms: "similarity"
    ).withTraits(margin: .points(0.5), reads: .separateFrames).withCurve(
        FrameCurve("similarity", listedAs: "appearance"), over: .frames)

    /// Parts: `similarity`, for every frame.
    /// - Throws: `MetricError.missingInput` without a label.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        try requireFrames(of: clip)
        let style = try clip.prompt(.clipStyle77)
        let frames = try clip.frames(.clipOpenAIPIL)
        return .mean(of: (0..<frames.rows).map { Cosine.of(frames, $0, style, 0) }, part: "similarity")
    }
}

extension FeatureKey {
    /// CLIP text features of the style label, `[1, D]`.
    package static let clipStyle77 = FeatureKey(extractor: "clip_vit_b32", preprocessing: "text77_style")
}
