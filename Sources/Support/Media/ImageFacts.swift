import Hashing

/// What planning has to know of an input image. Finding it shows that the image can be decoded.
package struct ImageFacts: Sendable, Codable {
    /// Of the upright image.
    package let width: Int
    package let height: Int
    /// nil for an opaque image.
    package let transparency: FileTrait?

    /// Decodes each state of a file once, without converting its pixels.
    package static func of(_ path: String) throws -> ImageFacts {
        try FileDigests.current.fact("image", about: path) { try ImageFacts(decoding: path) }
    }

    private init(decoding path: String) throws {
        let reader = try MediaDecoder().head(of: path)
        let source = reader.source as? LibAVSource
        guard
            let size = try source?.skipFrame() ?? reader.next().map({ (width: $0.width, height: $0.height) })
        else {
            throw MediaError.noFrames(path: path, found: "none")
        }
        // Newer versions of libav turn an AVIF image themselves.
        let byLibAV = source?.orientation ?? .upright
        let orientation = try byLibAV == .upright ? Orientation(ofImage: path) : byLibAV
        (width, height) = orientation.isTransposed ? (size.height, size.width) : size
        transparency = (source?.traitsSoFar ?? reader.properties.traits).first {
            [.droppedTransparency, .whiteTransparency].contains($0)
        }
    }
}
