import Foundation
import Tensor

/// Whether two labelled objects lie side by side, or one above the other, as the label asks.
///
/// A pair of boxes is aligned if their centres are further apart along the relationship's axis than across it. With the
/// intersection over union u, an aligned pair scores `min(1, 0.1 / u)`. A frame has the score of its best pair.
/// Range: 0…1, higher is better.
/// Source: VBench, spatial_relationship. As there, left is not told from right, and both boxes may show the same object.
/// Differs: a relationship that VBench does not know is skipped instead of scoring 0; two empty boxes do not overlap.
package struct SpatialRelationship: PerVideoMetric {
    package init() {}

    package let descriptor = MetricDescriptor(
        id: "spatial_relationship", version: 1, family: .text, title: "Spatial relationship", range: 0...1,
        direction: .higher, inputs: [.objectPair, .relationshipLabel], features: [.gritBoxes],
        source: "VBench spatial_relationship"
    ).withTraits(margin: .points(8), reads: .separateFrames).withCurve(
        FrameCurve("per_frame"), over: .sampled)

    private static let horizontal = ["on the left of", "on the right of"]
    private static let vertical = ["on the top of", "on the bottom of"]
    /// The overlap up to which an aligned pair has the full score.
    private static let allowedOverlap = 0.1

    /// Parts: `per_frame`, for 16 frames.
    /// - Throws: `MetricError.missingInput` without the labels, `.leftOut` for an unknown relationship.
    package func score(_ clip: ClipFeatures) throws -> VideoScore {
        guard let names = SemanticLabels.pair(in: clip.labels.objects) else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .objectPair)
        }
        guard let relationship = clip.labels.semantic.relationship?.lowercased() else {
            throw MetricError.missingInput(sample: clip.sampleID, input: .relationshipLabel)
        }
        let phrases = Self.horizontal + Self.vertical
        guard let phrase = phrases.first(where: { $0.contains(relationship) }) else {
            let known = phrases.map { "“\($0)”" }.joined(separator: ", ")
            throw MetricError.leftOut(
                metric: descriptor.id, reason: "the relationship “\(relationship)” is none of \(known)")
        }
        let isHorizontal = Self.horizontal.contains(phrase)
        let frames = FrameDetection.decode(try clip.frames(.gritBoxes)).map { detections in
            let boxes = detections.filter { names.contains($0.name) }.map { Rectangle($0.box) }
            let pairs = boxes.indices.flatMap { first in
                boxes[(first + 1)...].map { Self.score(boxes[first], $0, isHorizontal: isHorizontal) }
            }
            return pairs.max() ?? 0
        }
        return .mean(of: frames)
    }

    private static func score(_ one: Rectangle, _ other: Rectangle, isHorizontal: Bool) -> Double {
        // Twice the distances of the centres.
        let across = abs(one.left + one.right - other.left - other.right)
        let down = abs(one.top + one.bottom - other.top - other.bottom)
        // “Left of” and “right of” need boxes that lie more beside than above each other; the vertical relations the opposite.
        let liesAlongAxis = isHorizontal ? across > down : down > across
        guard liesAlongAxis else { return 0 }
        let overlap = one.intersectionOverUnion(with: other)
        return overlap < allowedOverlap ? 1 : allowedOverlap / overlap
    }
}

private struct Rectangle {
    let left, top, right, bottom: Int

    init(_ coordinates: [Int]) {
        left = coordinates[0]
        top = coordinates[1]
        right = coordinates[2]
        bottom = coordinates[3]
    }

    private var area: Int { (right - left) * (bottom - top) }

    func intersectionOverUnion(with other: Rectangle) -> Double {
        let width = max(0, min(right, other.right) - max(left, other.left))
        let height = max(0, min(bottom, other.bottom) - max(top, other.top))
        let union = area + other.area - width * height
        return union > 0 ? Double(width * height) / Double(union) : 0
    }
}
