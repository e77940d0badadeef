import Files
import Foundation
import Glibc
import Hashing

/// What a file or folder contains, found without decoding frames.
package enum MediaContents: Sendable, Hashable {
    /// A sequence of frames: a video file, an animation, a folder of images or an array of frames.
    case video
    /// A single image, even if its format supports animations.
    case image
    /// An array of several videos. Each has its own path (`MediaPath.of(video:in:)`).
    case videos(count: Int)
    /// An array of unrelated images.
    case images(count: Int)

    /// File extensions of supported images. Use `init(of:)` to find out whether a PNG, WebP or GIF file is an
    /// animation.
    package static let imageExtensions: Set<String> = [
        "png", "apng", "jpg", "jpeg", "webp", "bmp", "tif", "tiff", "ppm", "pgm", "pnm", "gif", "avif",
        "heic",
        "jp2", "jxl",
    ]

    /// Reads the beginning of a file, or an animation up to its second frame.
    ///
    /// Files in an unknown format count as videos; decoding them shows whether they are.
    ///
    /// - Throws: `MediaError` if the file does not exist, cannot be read or is an array of unsupported shape.
    package init(of path: String) throws {
        let path = MediaPath(path)
        let signature = try FileSignature(path: path.file)
        switch signature {
        case .folder, .other: self = .video
        case .numpy, .zip:
            let contents = try ArrayFile(path: path.file).layout.contents
            if case .videos = contents, path.video != nil { self = .video } else { self = contents }
        case .jpeg, .tiff, .still, .heic, .avif: self = .image
        case .png, .webp, .gif:
            self = try ImageStructure(path: path.file, signature).isAnimated ? .video : .image
        }
    }

    /// Whether a file holds unrelated images, which only archives do. Throws: as the initialiser.
    package static func areImages(at path: String) throws -> Bool {
        guard try FileSignature(path: MediaPath(path).file) == .zip, case .images = try Self(of: path) else {
            return false
        }
        return true
    }
}

/// What a path is, from its first bytes.
enum FileSignature {
    case folder, jpeg, png, webp, gif, tiff, avif, numpy, zip
    /// An image in a format that holds one picture and no orientation.
    case still
    /// A photograph of a phone.
    case heic
    case other

    /// Throws: `MediaError.missing`, `.unreadable`, or `.notMedia` for an empty or no regular file.
    init(path: String) throws {
        var status = stat()
        guard stat(path, &status) == 0 else { throw MediaError.missing(path: path) }
        guard status.st_mode & S_IFMT != S_IFDIR else {
            self = .folder
            return
        }
        guard status.st_mode & S_IFMT == S_IFREG else {
            throw MediaError.notMedia(path: path, found: "a device, pipe or socket")
        }
        let head = try FileBytes(path: path).read(Self.headSize)
        guard !head.isEmpty else { throw MediaError.notMedia(path: path, found: "an empty file") }
        if let placeholder = Placeholder(head: head) {
            throw MediaError.placeholder(path: path, placeholder)
        }
        self = Self.of(head + [UInt8](repeating: 0, count: Self.headSize - head.count))
    }

    private static let headSize = 64

    private static func of(_ head: [UInt8]) -> FileSignature {
        func starts(_ bytes: [UInt8]) -> Bool { head.starts(with: bytes) }
        func starts(_ text: String) -> Bool { head.starts(with: text.utf8) }
        if starts([0xFF, 0xD8, 0xFF]) { return .jpeg }
        if starts([0x89] + Array("PNG\r\n".utf8)) { return .png }
        if starts("RIFF"), head[8..<12].elementsEqual("WEBP".utf8) { return .webp }
        // Brands stand in fours behind the word.
        if head[4..<8].elementsEqual("ftyp".utf8) {
            let brands = stride(from: 8, to: min(headSize, Int(head[3])), by: 4).map {
                String(decoding: head[$0..<$0 + 4], as: UTF8.self)
            }
            let isPicture = ["heic", "heix", "heim", "heis", "mif1"].contains(brands.first)
            guard brands.contains("avif") else { return isPicture ? .heic : .other }
            return brands.contains("avis") ? .other : .avif
        }
        if starts("GIF8") { return .gif }
        if starts([0x49, 0x49, 42, 0]) || starts([0x4D, 0x4D, 0, 42]) { return .tiff }
        if starts(NumpyHeader.magic) { return .numpy }
        if starts([0x50, 0x4B, 3, 4]) || starts([0x50, 0x4B, 5, 6]) { return .zip }
        // Bitmaps, and the family of PPM: P1 to P6 and white space.
        if starts("BM") { return .still }
        if head[0] == 0x50, (0x31...0x36).contains(head[1]), [9, 10, 13, 32].contains(head[2]) {
            return .still
        }
        return .other
    }
}

/// What the blocks of an image file say beside its pixels: whether it moves, and how it is to be turned.
///
/// A file whose blocks are damaged is upright and still as far as they tell; its decoder names the damage.
struct ImageStructure {
    /// Whether there are two frames or more.
    private(set) var isAnimated = false
    /// Whether it is an animated PNG with fewer than 8 bits a pixel.
    private(set) var isPackedAnimation = false
    /// Whether a PNG says how it was generated, as ComfyUI writes into its previews.
    private(set) var isGenerated = false
    /// The EXIF orientation; upright without one.
    private(set) var orientation = Orientation.upright
    /// A feature of the file that libav would decode to a wrong picture without an error.
    private(set) var unsupported: String?

    init(path: String, _ signature: FileSignature) throws {
        read(try ImageBytes(path: path), signature)
    }

    private mutating func read(_ file: ImageBytes, _ signature: FileSignature) {
        switch signature {
        case .jpeg: readJPEG(file)
        case .png: readPNG(file)
        case .webp: readWebP(file)
        case .gif: isAnimated = file.gifFrames(upTo: 2).count == 2
        case .tiff:
            orientation = file.orientation(at: 0) ?? .upright
            // libav reads YCbCr with black at 16, as it writes it, whatever the file's reference black is.
            if file.tag(262, at: 0) == 6, file.tag(532, at: 0, isFraction: true) ?? 0 == 0 {
                unsupported = "a TIFF image in full-range YCbCr"
            }
            // Schemes 6 and 7 are JPEG, which libav decodes only in raw photographs.
            if [6, 7].contains(file.tag(259, at: 0)) { unsupported = "a TIFF image with JPEG compression" }
        case .avif:
            let properties = AVIFProperties(file)
            orientation = properties.orientation
            unsupported = properties.unsupported
        default: break
        }
    }

    /// Segments of marker, length and contents, up to the first scan.
    private mutating func readJPEG(_ file: ImageBytes) {
        var position = 2
        while let marker = file.bigEndian(position, 2), marker >> 8 == 0xFF, marker != 0xFFDA,
            let length = file.bigEndian(position + 2, 2)
        {
            if marker == 0xFFE1, file.has("Exif\0\0", at: position + 4) {
                orientation = file.orientation(at: position + 10) ?? .upright
                return
            }
            position += 2 + length
        }
    }

    /// Chunks of length, type, contents and checksum. An `acTL` chunk holds the number of frames.
    private mutating func readPNG(_ file: ImageBytes) {
        defer { isPackedAnimation = isAnimated && (file.bigEndian(24, 1) ?? 8) < 8 }
        var position = 8
        while let length = file.bigEndian(position, 4), !file.has("IEND", at: position + 4) {
            if file.has("acTL", at: position + 4) {
                isAnimated = (file.bigEndian(position + 8, 4) ?? 0) > 1
            } else if file.has("eXIf", at: position + 4) {
                orientation = file.orientation(at: position + 8) ?? .upright
            } else if ["tEXt", "iTXt", "zTXt"].contains(where: { file.has($0, at: position + 4) }) {
                let names = ["workflow\0", "prompt\0"]
                isGenerated = isGenerated || names.contains { file.has($0, at: position + 8) }
            }
            position += 12 + length
        }
    }

    /// Chunks of type, length and contents, padded to even length. Every `ANMF` chunk is a frame.
    private mutating func readWebP(_ file: ImageBytes) {
        var (position, frames) = (12, 0)
        while let length = file.littleEndian(position + 4, 4) {
            if file.has("ANMF", at: position) {
                frames += 1
            } else if file.has("EXIF", at: position) {
                let start = position + (file.has("Exif\0\0", at: position + 8) ? 14 : 8)
                orientation = file.orientation(at: start) ?? .upright
            }
            position += 8 + length + length % 2
        }
        isAnimated = frames > 1
    }
}

/// Numbers and names at places of a file; nil and false behind its end. Only these places are read.
final class ImageBytes {
    private let file: FileBytes
    var size: Int { file.size }
    private var window: [UInt8] = []
    private var start = 0

    private static let windowSize = 256
    /// Files up to this size are read as a whole.
    private static let smallSize = 1 << 16

    init(path: String) throws {
        SHA256.keep(path, upTo: Self.smallSize)
        file = try FileBytes(path: path)
    }

    private func byte(_ offset: Int) -> Int? {
        guard offset >= 0 else { return nil }
        if !(start..<start + window.count).contains(offset) {
            start = offset
            file.seek(to: offset)
            window = (try? file.read(Self.windowSize)) ?? []
        }
        return window.isEmpty ? nil : Int(window[offset - start])
    }

    func littleEndian(_ offset: Int, _ width: Int) -> Int? {
        bigEndian(offset, width).map { value in
            (0..<width).reduce(0) { $0 << 8 | value >> (8 * $1) & 0xFF }
        }
    }

    func bigEndian(_ offset: Int, _ width: Int) -> Int? {
        var value = 0
        for place in 0..<width {
            guard let byte = byte(offset + place) else { return nil }
            value = value << 8 | byte
        }
        return value
    }

    func has(_ name: String, at offset: Int) -> Bool {
        name.utf8.enumerated().allSatisfy { byte(offset + $0.offset) == Int($0.element) }
    }

    /// The EXIF orientation in a TIFF structure.
    func orientation(at start: Int) -> Orientation? { tag(274, at: start).flatMap(Orientation.init(exif:)) }

    /// The 16-bit value of a tag in the first directory of a TIFF structure.
    ///
    /// - Parameter isFraction: whether the tag points to fractions. The result is then the first numerator.
    func tag(_ wanted: Int, at start: Int, isFraction: Bool = false) -> Int? {
        let isLittle = has("II*\0", at: start)
        guard isLittle || has("MM\0*", at: start) else { return nil }
        func number(_ offset: Int, _ width: Int) -> Int? {
            isLittle ? littleEndian(start + offset, width) : bigEndian(start + offset, width)
        }
        guard let directory = number(4, 4), let count = number(directory, 2) else { return nil }
        for entry in 0..<count {
            let offset = directory + 2 + 12 * entry
            guard let tag = number(offset, 2) else { return nil }
            guard tag == wanted else { continue }
            return isFraction ? number(offset + 8, 4).flatMap { number($0, 4) } : number(offset + 8, 2)
        }
        return nil
    }

    /// A GIF is a header, perhaps a palette, then extensions and frames, each with data in blocks of up to 255 bytes.
    ///
    /// - Parameter most: frames to look for.
    /// - Returns: the frames found, and the byte that stands where the next part or the end mark should be.
    func gifFrames(upTo most: Int) -> (count: Int, next: Int?) {
        func palette(_ flags: Int) -> Int { flags & 0x80 == 0 ? 0 : 3 << (flags & 7 + 1) }
        var (position, frames) = (13 + palette(littleEndian(10, 1) ?? 0), 0)
        while let kind = littleEndian(position, 1), kind == 0x21 || kind == 0x2C {
            if kind == 0x2C {
                frames += 1
                if frames == most { return (frames, kind) }
                position += 11 + palette(littleEndian(position + 9, 1) ?? 0)
            } else {
                position += 2
            }
            while let length = littleEndian(position, 1), length > 0 { position += 1 + length }
            position += 1
        }
        return (frames, littleEndian(position, 1))
    }
}

/// Hashes of the files that images and videos stand for.
package enum FileHash {
    /// SHA-256 of a file's bytes; of a folder, over the names and hashes of the files in it; of one video of an array
    /// file or a moment, over the hash of the whole and what selects the part. Hidden files, which file managers leave in folders, do not count.
    package static func of(_ path: String) throws -> String {
        do {
            return try hash(path)
        } catch let error as MediaError {
            throw error
        } catch {
            throw MediaError.unreadable(path: path, reason: error.systemReason)
        }
    }

    private static func hash(_ path: String) throws -> String {
        let media = MediaPath(path)
        if let moment = media.moment {
            // A folder of frames may have thousands of moments.
            let whole = try FileDigests.current.once("hash", aboutFolder: media.wholeVideo) {
                try of(media.wholeVideo)
            }
            return SHA256.hex(of: "\(whole) #\(moment.fragment)\(media.timeOrigin)".utf8)
        }
        if let range = media.range {
            return SHA256.hex(of: "\(try of(media.path(withRange: nil))) #\(range.rawValue)".utf8)
        }
        if let video = media.video { return SHA256.hex(of: "\(try of(media.file)) #\(video)".utf8) }
        guard let kind = PathKind(at: path) else { throw MediaError.missing(path: path) }
        if kind == .file { return try SHA256.hex(ofFile: path, willBeDecoded: true) }
        FileDigests.current.see(path)
        let names = try FileManager.default.contentsOfDirectory(atPath: path).sorted().filter {
            !$0.hasPrefix(".") && PathKind(at: "\(path)/\($0)") == .file
        }
        let lines = try names.map { "\($0) \(try of(path + "/" + $0))" }
        return SHA256.hex(of: lines.joined(separator: "\n").utf8)
    }

    /// Frees the bytes that hashing kept so that decoding does not read the file, or the files of the folder, again.
    /// Those of an array file or a longer video are kept for its next part.
    package static func release(_ given: String) {
        let media = MediaPath(given)
        guard media.isWholeFile else { return }
        let path = media.file
        FileDigests.current.release(path)
        for name in (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? [] {
            FileDigests.current.release(path + "/" + name)
        }
    }

    /// The hash of an input image's file. That of a picture which is turned upright differs from the file's, which
    /// stood for the picture as stored.
    package static func ofImage(at path: String) throws -> String {
        let hash = try of(path)
        return try MediaDecoder.turnsImage(at: path) ? SHA256.hex(of: "\(hash) upright".utf8) : hash
    }

    /// The same, but a file that cannot be read has a hash too. Without one, metrics would skip it as absent; with one, they
    /// read it and fail with the cause.
    package static func identifying(imageAt path: String) -> String {
        do {
            return try ofImage(at: path)
        } catch {
            return SHA256.hex(of: "unreadable: \(error)".utf8)
        }
    }
}
