import DemoClips
import Hashing
import Media

/// The demo test set. Its clips are rendered when needed, and nothing is downloaded.
package struct DemoTestSet: TestSet {
    package let definition: TestSetDefinition
    package let samples: [Sample]
    private let numbers: [String: Int]

    /// Throws: `TestSetError.definition` when a category cannot be drawn.
    package init(definition: TestSetDefinition) throws {
        self.definition = definition
        var samples: [Sample] = []
        var numbers: [String: Int] = [:]
        let size = definition.protocolSettings
        for category in definition.categories {
            for number in 0..<(category.clips ?? 0) {
                guard
                    let clip = DemoClip(
                        category: category.id, split: .test, number: number, width: size.width,
                        height: size.height)
                else {
                    throw TestSetError.definition(
                        file: "\(definition.id)/suite.yaml",
                        reason:
                            "`categories`: expected one of \(DemoClip.categories.joined(separator: ", ")),"
                            + " found \(category.id)")
                }
                numbers[clip.id] = number
                samples.append(
                    Sample(
                        id: clip.id, category: category.id, prompt: clip.caption, objects: clip.objects,
                        scene: clip.scene, motion: clip.motion))
            }
        }
        self.samples = samples
        self.numbers = numbers
    }

    /// The rendered clip of a sample, with its frames and optical flow.
    package func clip(of sample: Sample) throws -> DemoClip {
        let size = definition.protocolSettings
        guard let number = numbers[sample.id],
            let clip = DemoClip(
                category: sample.category, split: .test, number: number, width: size.width,
                height: size.height)
        else { throw TestSetError.unknownSample(testSet: id, id: sample.id) }
        return clip
    }

    package func firstFrame(of sample: Sample) throws -> RGBImage {
        try clip(of: sample).frame(
            definition.conditioningFrame(of: sample.id, frames: definition.protocolSettings.frames))
    }

    package func referenceFrames(of sample: Sample) throws -> [RGBImage]? {
        try clip(of: sample).frames(definition.protocolSettings.frames)
    }

    /// Hash of the definition, the samples and the pixels of every input image.
    package var hash: String {
        get throws { try Self.bundledHashes[hashWithoutPixels] ?? renderedHash }
    }

    package var hashWithoutPixels: String {
        get throws { try TestSetHash.digest(definition: definition, samples: samples, inputs: []) }
    }

    /// The value of `hash`, computed by drawing every input image. That takes longer than a small run.
    package var renderedHash: String {
        get throws {
            let inputs = try samples.map { SHA256.hex(of: try firstFrame(of: $0).pixels) }
            return try TestSetHash.digest(definition: definition, samples: samples, inputs: inputs)
        }
    }

    /// The hashes of `demo` and `demo-56`, by `hashWithoutPixels`. Every machine draws the same bytes, and a test
    /// compares these with `renderedHash`.
    package static let bundledHashes: [String: String] = [
        "1175f6b9024511caad0b51225cb70bc1affee376ac8d66c24cbd4160acaa0a13":
            "9173165b0fc1dbe378fa52f8c94e61f61944fe3064e1b7c9efef89928bea3207",
        "8d8eb1ebc006073653f0072f905c010882f154ac4687d235e5b08db66f1fce82":
            "354e65bb0413303fee1bf272bf0ab8e49aed838660e93ed059d514c97e89bfad",
    ]
}
