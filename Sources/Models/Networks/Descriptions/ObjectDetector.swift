import Media
import Tensor

/// Detects and names objects with GRiT.
///
/// Source: VBench, `object_class` dimension. Images whose smaller side exceeds 768 pixels are resized to a smaller side
/// of 720 (bilinear with antialiasing, not rounded). Others are used as they are.
package final class ObjectDetector: Sendable {
    package let network: GRiT
    package let tokenizer: WordPieceTokenizer

    /// The smaller side from which images are resized, and to which.
    private static let largestSide = 768
    private static let resizedSide = 720.0
    /// Images of one size that go through the backbone at once.
    private static let group = 4

    package init(network: GRiT, tokenizer: WordPieceTokenizer) throws {
        let config = network.config
        try config.require(config.$vocabularySize, "at most \(tokenizer.count), the ids of the tokenizer") {
            $0 <= tokenizer.count
        }
        (self.network, self.tokenizer) = (network, tokenizer)
    }

    package convenience init(network: GRiT) throws {
        try self.init(
            network: network, tokenizer: WordPieceTokenizer(vocabulary: .embedded(), additional: []))
    }

    /// Detects the objects in every image, highest objectness first. Results do not depend on the other images.
    ///
    /// - Throws: `NetworkError.input` when features or boxes are not numbers.
    package func detect(_ images: [RGBImage], withCaptions: Bool = false) throws -> [[DetectedObject]] {
        var (result, start) = ([[DetectedObject]](), 0)
        while start < images.count {
            let size = (images[start].width, images[start].height)
            let end = images[start...].prefix(Self.group).firstIndex { ($0.width, $0.height) != size }
            let group = images[start..<(end ?? min(start + Self.group, images.count))]
            let inputs = Tensor.stacked(group.map { Self.input($0) })
            result += try network.detect(inputs, withCaptions: withCaptions).map { detections in
                detections.map { object($0, in: images[start]) }
            }
            start = group.endIndex
        }
        return result
    }

    package static func inputSize(width: Int, height: Int) -> (width: Int, height: Int) {
        let smaller = min(width, height)
        guard smaller > largestSide else { return (width, height) }
        let scale = resizedSide / Double(smaller)
        return (Int(Double(width) * scale), Int(Double(height) * scale))
    }

    private static func input(_ image: RGBImage) -> Tensor {
        let size = inputSize(width: image.width, height: image.height)
        return Resize.torchBilinearAntialias.tensor(of: image, height: size.height, width: size.width)
            .reshaped([1, size.height, size.width, 3])
    }

    private func object(_ detection: Detection, in image: RGBImage) -> DetectedObject {
        let size = Self.inputSize(width: image.width, height: image.height)
        let box = detection.box
        let (across, down) = (
            Float(image.width) / Float(size.width), Float(image.height) / Float(size.height)
        )
        return DetectedObject(
            box: Box(
                left: box.left * across, top: box.top * down, right: box.right * across,
                bottom: box.bottom * down),
            score: detection.score, objectness: detection.objectness,
            text: tokenizer.decode(detection.tokens.map { Int32($0) }), inputBox: box,
            caption: detection.captionTokens.map { tokenizer.decode($0.map { Int32($0) }) })
    }
}

package struct DetectedObject: Sendable, Hashable, Codable {
    /// Position in pixels of the image.
    package let box: Box
    /// Confidence in the object and its name, 0…1.
    package let score: Float
    /// Confidence that there is an object, 0…1.
    package let objectness: Float
    /// The name, e.g. "teddy bear".
    package let text: String
    /// Position in pixels of the network's input, which is smaller than a large image.
    package let inputBox: Box
    /// A phrase such as "a red car on the road", if captions were asked for.
    package let caption: String?
}

/// VBench's object class test: a frame passes if one of its descriptions equals the object's name.
///
/// Names are compared code point by code point: "cats", "a cat" and "Cat" are not "cat".
/// Source: VBench, `object_class`.
package enum ObjectClassRule {
    package static func successes(of object: String, frames: [[String]]) -> Int {
        frames.count { descriptions in
            descriptions.contains { $0.unicodeScalars.elementsEqual(object.unicodeScalars) }
        }
    }
}
