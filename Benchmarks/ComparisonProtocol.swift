import Media

/// A named way to bring videos of all models to one size, length and frame rate.
///
/// Frames are scaled (Pillow's bicubic, exact) until they just cover the size, keeping their shape, and cut to its
/// centred window. The first frames are taken, and are then said to have the protocol's rate.
package struct ComparisonProtocol: Sendable, Hashable, Codable {
    package let id: String
    package let width: Int
    package let height: Int
    package let frames: Int
    package let framesPerSecond: Double
    package let source: String

    /// The protocol of ConsistI2V's human evaluation: 256×256, 16 frames, 8 fps.
    ///
    /// Differs: the paper names neither the filter nor the order of cutting and scaling. Scaling comes first here.
    package static let consistI2V = ComparisonProtocol(
        TestSetProtocol(frames: 16, width: 256, height: 256, framesPerSecond: 8), id: "consisti2v-256",
        source: "ConsistI2V, arXiv 2402.04324, appendix D")

    /// The size, length and rate of a test set's videos, for the real clips that they are compared with.
    package init(_ settings: TestSetProtocol, id: String? = nil, source: String = "the test set's protocol") {
        self.id =
            id ?? "\(settings.width)x\(settings.height)-\(settings.frames)f-\(settings.framesPerSecond)fps"
        width = settings.width
        height = settings.height
        frames = settings.frames
        framesPerSecond = settings.framesPerSecond
        self.source = source
    }

    package static let all = [consistI2V]
    /// The valid values of `protocol`.
    package static let names = [Variant.nativeProtocol] + all.map(\.id)

    package static func named(_ id: String) throws -> ComparisonProtocol {
        guard let found = all.first(where: { $0.id == id }) else {
            throw TestSetError.unknownProtocol(id: id, known: all.map(\.id))
        }
        return found
    }

    /// - Parameter clip: the frames that take the place of the first ones.
    package func summary(of clip: PublishedClip? = nil) -> String {
        let taken =
            clip.map { "\(frames) frames at stride \($0.stride) from the input frame" }
            ?? "first \(frames) frames"
        return
            "scaled (pil-bicubic) to cover \(width)×\(height), centred window, \(taken), \(framesPerSecond) fps"
    }

    package func frame(_ image: RGBImage) -> RGBImage {
        // Compares width / height of the two without dividing.
        let isWider = image.width * height >= image.height * width
        let size =
            isWider
            ? (width: image.width * height / image.height, height: height)
            : (width: width, height: image.height * width / image.width)
        let scaled =
            (image.width, image.height) == (size.width, size.height)
            ? image : Resize.pilBicubic(image, width: size.width, height: size.height)
        return Framing.centreCrop(scaled, width: width, height: height)
    }

    /// Converts a video to this protocol.
    ///
    /// Throws: `TestSetError.tooShort` for a video of fewer frames, `MediaError`.
    package func frames(of path: String) throws -> [RGBImage] {
        let video = try VideoReader(path: path)
        var result: [RGBImage] = []
        while result.count < frames, let image = try video.next() { result.append(frame(image)) }
        guard result.count == frames else {
            throw TestSetError.tooShort(file: path, expected: frames, found: result.count)
        }
        return result
    }
}
