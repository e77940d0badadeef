import CLibAV
import Foundation
import Hashing
import Tensor
@_exported import Records

/// Reads a video: a video file, an animated or single image, a folder of images (in natural order of their names), or a
/// video in a NumPy array. The type is determined by the content, not by the extension.
///
/// Frames are decoded one at a time and not kept. They come in presentation order and are rotated as the container
/// specifies. The frame rate follows from their times, and a frame that is held for several steps is repeated.
public final class VideoReader: FrameSource {
    public let path: String
    let source: any FrameSource
    public private(set) var frameCount = 0

    /// Opens a video. Throws: `MediaError` with the path of the file.
    public convenience init(path: String) throws { try self.init(path: path, .hasty) }

    /// Opens a NumPy array of floats whose range is known.
    package convenience init(path: String, floats range: FloatRange) throws {
        try self.init(path: path, source: ArraySource(path: MediaPath(path), range: PixelRange(range)))
    }

    fileprivate convenience init(path: String, _ pace: DecodingPace) throws {
        SHA256.keep(MediaPath(path).file)
        let media = MediaPath(path)
        var source = try Self.open(media.wholeVideo, media.moment == nil ? pace : .careful)
        var cadence = try Cadence.of(source, at: media.file)
        if let moment = media.moment {
            // Tables count the stored frames of a film, as other programs do.
            cadence = cadence?.withoutHolds(stated: source.properties.frameRate)
            source = MomentSource(moment, of: source, at: media.wholeVideo)
        }
        if let cadence { source = CadencedSource(source, cadence) }
        try self.init(path: path, source: source)
    }

    /// nil if the header's rate is right and no frame is held.
    package var cadence: Cadence? { (source as? CadencedSource)?.cadence }

    private init(path: String, source: any FrameSource) throws {
        self.path = path
        self.source = source
        // A container may declare any number; arrays and folders have what they say.
        if !MediaPath(path).canStateFrameRate, let frames = properties.declaredFrames, frames > Limits.frames
        {
            try rejectLength("\(frames)")
        }
    }

    /// Throws unless this is a set of images, which may be larger than any video.
    private func rejectLength(_ frames: String) throws {
        guard try !MediaContents.areImages(at: path) else { return }
        throw MediaError.unsupported(
            path: path, found: "a video of \(frames) frames",
            advice: "Cut it into parts of at most \(Limits.frames).")
    }

    public var properties: MediaProperties { source.properties }

    public func nextFrame() throws -> VideoFrame? {
        guard let frame = try source.nextFrame() else { return nil }
        frameCount += 1
        if frameCount == Limits.frames + 1 { try rejectLength("more than \(Limits.frames)") }
        return frame
    }

    /// Rejects a PNG or GIF whose header declares too many pixels. libav would report such a file as damaged.
    private static func checkDeclaredSize(of path: String, _ signature: FileSignature) throws {
        guard signature == .png || signature == .gif else { return }
        let file = try ImageBytes(path: path)
        let isPNG = signature == .png
        guard !isPNG || file.has("IHDR", at: 12),
            let width = isPNG ? file.bigEndian(16, 4) : file.littleEndian(6, 2),
            let height = isPNG ? file.bigEndian(20, 4) : file.littleEndian(8, 2)
        else { return }
        try MediaError.checkSize(width: width, height: height, path: path)
    }

    private static func open(_ path: String, _ pace: DecodingPace) throws -> any FrameSource {
        let media = MediaPath(path)
        let signature = try FileSignature(path: media.file)
        try checkDeclaredSize(of: path, signature)
        switch signature {
        case .folder: return try FolderSource(path: path, pace)
        case .jpeg: return try JPEGSource(path: path)
        case .numpy, .zip: return try ArraySource(path: media)
        case .webp where try ImageStructure(path: path, signature).isAnimated:
            return try WebPSource(path: path)
        case .png where try ImageStructure(path: path, signature).isPackedAnimation:
            // libav 5 misreads the frames of such files that replace only a part of the image.
            throw MediaError.unsupported(
                path: path, found: "an animated PNG with fewer than 8 bits per pixel",
                advice: "Save it as RGB (in Pillow, `frame.convert(\"RGB\")`), or as a folder of frames.")
        // Newer versions of libav would show one tile of many.
        case .heic:
            throw MediaError.unsupported(
                path: path, found: "a HEIC photograph", advice: "Save it as JPEG or PNG.")
        case .tiff, .avif:
            if signature == .avif { try FFmpegLibrary.requireAVIF(for: path) }
            if let feature = try ImageStructure(path: path, signature).unsupported {
                throw MediaError.unsupported(path: path, found: feature, advice: "Save it as JPEG or PNG.")
            }
            return try LibAVSource(path: path, pace)
        case .png:
            // A careful input would decode a still image twice, and a hasty one begins anew at any doubt.
            return try LibAVSource(path: path, .hasty)
        case .webp, .gif, .still, .other:
            return try LibAVSource(path: path, pace)
        }
    }
}

/// Reads the frames of a video in order.
package protocol FrameSource: AnyObject {
    var properties: MediaProperties { get }

    /// Returns the next frame, or nil after the last.
    ///
    /// Throws: `MediaError` with the path of the file and, if decoding fails, the number of frames before the error. It
    /// also throws for a video without any frames.
    func nextFrame() throws -> VideoFrame?
}

extension FrameSource {
    /// The image of the next frame, or nil after the last. Throws like `nextFrame`.
    package func next() throws -> RGBImage? { try nextFrame()?.image }
}

public struct VideoFrame: Sendable, Hashable {
    public let image: RGBImage
    /// Time in seconds since the first frame; nil if the container stores no times.
    public let seconds: Double?
}

/// Properties of a video, as stated by its container.
public struct MediaProperties: Sendable, Hashable {
    /// Width of the frames after rotation.
    public var width: Int
    /// Height of the frames after rotation.
    public var height: Int
    /// Frame rate, from the times of the frames; nil for images, folders of images and arrays.
    public var frameRate: FrameRate?
    /// Number of frames according to the container. Some files declare more frames than can be decoded.
    public var declaredFrames: Int?
    public var duration: Double?
    /// Codec as named by libav, such as `h264` or `png`; `npy` for arrays.
    public var codec: String
    /// Pixel format of the decoded frames, as named by libav.
    public var pixelFormat = "rgb24"
    /// Clockwise rotation of the stored frames in degrees, a multiple of 90.
    public var rotation = 0
    /// Properties that affect scores but are not visible, such as HDR colours. Complete after the last frame.
    package var traits: [FileTrait] = []
    /// Its rate control is known after the first frame, and its bits after the last.
    package var compression = Compression(.lossless, codec: "")

    /// The same in words.
    public var notes: [String] {
        get { traits.map(\.description) }
        set { traits = newValue.map(FileTrait.init(words:)) }
    }

    /// The declared number of frames, or an estimate for containers that declare none, such as Matroska and WebM.
    package var expectedFrames: Int? {
        if let declaredFrames { return declaredFrames }
        guard let duration, let frameRate else { return nil }
        let frames = (duration * frameRate.value).rounded()
        return (1...Double(Limits.frames)).contains(frames) ? Int(frames) : nil
    }

    /// The note for animations whose frames are shown for slightly different times.
    package static let unevenFrames =
        "some frames of the animation are shown longer than others; each counts once"

    /// The note for files that store equal neighbours as one frame.
    package static let heldFrames =
        "some frames are held; each counts as often as it is shown at the video's rate"

    /// The note for videos whose frames are stored narrower or wider than they are shown.
    package static let oblongPixels =
        "pixels are not square; the frames were used as stored, not stretched as on screen"

    package static let interlaced = "the video is interlaced; each frame was used with both its fields"
}

/// A frame rate in frames per second, as a fraction.
public struct FrameRate: Sendable, Hashable, Codable {
    public let numerator: Int
    public let denominator: Int

    /// - Precondition: both numbers are positive and fit into 32 bits.
    package init(_ numerator: Int, _ denominator: Int = 1) {
        precondition(
            numerator > 0 && denominator > 0 && max(numerator, denominator) <= Int(Int32.max),
            "frame rate \(numerator)/\(denominator)")
        (self.numerator, self.denominator) = (numerator, denominator)
    }

    /// The fraction closest to `value`; exact for multiples of 1/1000. Files can state any rate, so it is limited to
    /// 0.001…1,000,000.
    package init(_ value: Double) {
        let thousandths = value > 0.001 ? Int((min(value, 1e6) * 1000).rounded()) : 1
        let divisor = greatestCommonDivisor(thousandths, 1000)
        self.init(thousandths / divisor, 1000 / divisor)
    }

    public var value: Double { Double(numerator) / Double(denominator) }
}

extension FrameRate: CustomStringConvertible {
    public var description: String { denominator == 1 ? "\(numerator)" : "\(numerator)/\(denominator)" }
}

public struct MediaDecoder: Sendable {
    private let onOpen: (@Sendable (String) -> Void)?

    /// - Parameter onOpen: called with the path whenever a file or folder is opened for decoding.
    public init(onOpen: (@Sendable (String) -> Void)? = nil) { self.onOpen = onOpen }

    package func video(at path: String) throws -> VideoReader {
        onOpen?(path)
        return try VideoReader(path: path)
    }

    /// Opens a video for its properties or its first frame.
    package func head(of path: String) throws -> VideoReader {
        onOpen?(path)
        return try VideoReader(path: path, .careful)
    }

    /// Reads all frames of a video into memory.
    package func frames(at path: String) throws -> [RGBImage] {
        let reader = try video(at: path)
        var frames: [RGBImage] = []
        while let frame = try reader.next() { frames.append(frame) }
        return frames
    }

    /// Reads a single image, or the first frame of a video. Images are rotated according to their EXIF orientation.
    ///
    /// In folders of frames this tag is ignored, as in the reference code of metrics.
    public func image(at path: String) throws -> RGBImage {
        let reader = try head(of: path)
        guard let image = try reader.next() else { throw MediaError.noFrames(path: path, found: "none") }
        // Newer versions of libav turn an AVIF image themselves.
        if let source = reader.source as? LibAVSource, source.orientation != .upright { return image }
        return try Orientation(ofImage: path).applied(to: image)
    }

    /// What a still image does not show: transparency, and pixels that are not square. None for a video.
    package static func notes(ofImage path: String) throws -> [String] {
        try traits(ofImage: path).map(\.description)
    }

    package static func traits(ofImage path: String) throws -> [FileTrait] {
        guard try MediaContents(of: path) == .image else { return [] }
        // No further than `image(at:)` reads: what follows the first frame must not make an image unusable.
        let reader = try VideoReader(path: path, .careful)
        _ = try reader.next()
        return (reader.source as? LibAVSource)?.traitsSoFar ?? reader.properties.traits
    }

    /// Whether an image says that a program generated it.
    package static func isGenerated(imageAt path: String) -> Bool {
        guard let signature = try? FileSignature(path: path), signature == .png else { return false }
        return (try? ImageStructure(path: path, signature).isGenerated) ?? false
    }

    /// Whether `image(at:)` rotates or mirrors the stored image.
    package static func turnsImage(at path: String) throws -> Bool {
        try Orientation(ofImage: path) != .upright
    }
}

extension VideoReader {
    /// What `transform` makes of some frames, by their positions. Positions beyond the end have no entry.
    ///
    /// Cost: decodes a file up to the last position, but of a folder only the chosen frames.
    package static func frames<Value>(
        of path: String, at positions: [Int], _ transform: (RGBImage) throws -> Value
    ) throws -> [Int: Value] {
        let reader = try VideoReader(path: path)
        let wanted = Set(positions)
        var order = Array(0...(wanted.max() ?? 0))
        if let folder = reader.source as? FolderSource {
            folder.keepFrames(at: wanted)
            order.removeAll { !wanted.contains($0) }
        }
        var values: [Int: Value] = [:]
        for position in order {
            guard let image = try reader.next() else { break }
            if wanted.contains(position) { values[position] = try transform(image) }
        }
        return values
    }

    /// Whether all frames of two files look the same, as after encoding a video again.
    ///
    /// Cost: decodes both files up to the first pair of frames that differ by more than encoding changes.
    package static func lookAlike(_ one: String, _ other: String) throws -> Bool {
        let (first, second) = (try VideoReader(path: one), try VideoReader(path: other))
        while true {
            guard let left = try first.next() else { return try second.next() == nil }
            guard let right = try second.next(), (left.width, left.height) == (right.width, right.height),
                left.meanAbsoluteDifference(to: right) <= max(4, 0.4 * left.detail)
            else { return false }
        }
    }

    /// Whether two files have the same frames in the same order, for example copies with another soundtrack or
    /// container.
    ///
    /// Cost: reads both files. They are decoded only if their streams differ, up to the first different frame.
    package static func haveSameFrames(_ one: String, _ other: String) throws -> Bool {
        let (first, second) = (try VideoReader(path: one), try VideoReader(path: other))
        guard first.properties.width == second.properties.width,
            first.properties.height == second.properties.height
        else { return false }
        let orientations = [first, second].map { ($0.source as? LibAVSource)?.orientation }
        if orientations[0] != nil, orientations[0] == orientations[1], try PacketReader.areEqual(one, other) {
            return true
        }
        while true {
            let (left, right) = (try first.next(), try second.next())
            guard left == right else { return false }
            if left == nil { return true }
        }
    }
}
