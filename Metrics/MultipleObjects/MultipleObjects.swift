import Tensor

/// The fraction of frames in which both labelled objects are detected.
///
/// A frame succeeds if each of the two names equals the name of something that GRiT finds in it.
/// Range: 0…1, higher is better.
/// Source: VBench, multiple_objects.
/// Differs: labels are lower-cased, like GRiT's names.
package struct MultipleObjects: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "multiple_objects", version: 1, family: .text, title: "Multiple objects", range: 0...1,
        direction: .higher, inputs: [.objectPair], features: [.gritBoxes], source: "VBench multiple_objects",
        isRate: true, terms: "success"
    ).withTraits(margin: .points(8), reads: .separateFrames).withCurve(FrameCurve("success"), over: .sampled)

    /// Parts: `success`, 0 or 1 for each of 16 frames.
    /// - Throws: `MetricError.missingInput` without exactly two object labels.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        guard let names = SemanticLabels.pair(in: clip.labels.objects) else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .objectPair)
        }
        let success = FrameDetection.decode(try clip.frames(.gritBoxes)).map { detections in
            Set(names).isSubset(of: detections.map(\.name)) ? 1.0 : 0.0
        }
        return .mean(of: success, part: "success")
    }
}
