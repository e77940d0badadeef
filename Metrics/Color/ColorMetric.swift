import Foundation
import Media
import Tensor

/// Whether the labelled object has the labelled colour, according to GRiT's captions.
///
/// A frame counts if its best detection is the object and some caption of the frame contains a colour word. The value is the
/// fraction of those frames in which some caption contains the labelled colour.
/// Range: 0…1, higher is better.
/// Source: VBench, color. As there, a video without such a frame has no value.
/// Differs: a colour that is not one of VBench's words is skipped, because its value could exceed 1.
package struct ColorMetric: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "color", version: 1, family: .text, title: "Color", range: 0...1, direction: .higher,
        inputs: [.colorLabel], features: [.gritCaptions], source: "VBench color"
    ).withTraits(margin: .points(8), reads: .separateFrames).withCurve(
        FrameCurve("success", continuesAcrossClips: false), over: .sampled)

    /// Parts: `success`, 0 or 1 for each frame that counts.
    /// - Throws: `MetricError.missingInput` without the labels, `.leftOut` if no frame counts or the colour is unknown.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        let labels = clip.labels.semantic
        guard let color = labels.color?.lowercased(), let object = labels.coloredObject?.lowercased() else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .colorLabel)
        }
        guard ColorWords.all.contains(color) else {
            throw MetricError.leftOut(
                metric: descriptor.id,
                reason: "the colour “\(color)” is none of \(ColorWords.all.joined(separator: ", "))")
        }
        let frames = FrameDetection.decode(try clip.frames(.gritCaptions))
        let success = frames.compactMap { detections -> Double? in
            func mentions(_ word: String) -> Bool { detections.contains { $0.caption.contains(word) } }
            guard detections.first?.name == object, ColorWords.all.contains(where: mentions) else {
                return nil
            }
            return mentions(color) ? 1 : 0
        }
        guard !success.isEmpty else {
            throw MetricError.leftOut(
                metric: descriptor.id,
                reason: "no frame has the labelled object as its best detection and a colour in a caption")
        }
        return .mean(of: success, part: "success")
    }
}

/// The words that VBench looks for in captions.
enum ColorWords {
    static let all = [
        "black", "blue", "gray", "green", "grey", "orange", "pink", "purple", "red", "silver", "white",
        "yellow",
    ]

    /// Typical RGB values of the words that name different colours.
    private static let swatches: KeyValuePairs<String, SIMD3<Int>> = [
        "black": [20, 20, 20], "blue": [40, 90, 220], "gray": [128, 128, 128], "green": [50, 170, 70],
        "orange": [245, 140, 30], "pink": [250, 150, 190], "purple": [140, 60, 180], "red": [220, 40, 40],
        "white": [245, 245, 245], "yellow": [245, 220, 50],
    ]

    /// A caption such as `red ball` for the demo detector, which cannot write any: the most frequent colour among 8×8 pixels
    /// in the middle of the box.
    static func caption(for detection: FrameDetection, in frame: RGBImage) -> String {
        let box = detection.box
        var votes = [Int](repeating: 0, count: swatches.count)
        for cell in 0..<64 {
            let x = min(box[0] + (box[2] - box[0]) * (4 + cell % 8) / 16, frame.width - 1)
            let y = min(box[1] + (box[3] - box[1]) * (4 + cell / 8) / 16, frame.height - 1)
            let start = 3 * (y * frame.width + x)
            let pixel = SIMD3<Int>(frame.pixels[start..<start + 3].map(Int.init))
            let distances = swatches.map { (($0.value &- pixel) &* ($0.value &- pixel)).wrappedSum() }
            votes[distances.indices.min { distances[$0] < distances[$1] } ?? 0] += 1
        }
        let winner = votes.indices.max { votes[$0] < votes[$1] } ?? 0
        return "\(swatches[winner].key) \(detection.name)"
    }
}
