import Files
import Foundation

/// Writes frames to a video file or a folder of images.
///
/// The same frames give the same bytes on any machine with the same libraries, because there is only one encoder thread
/// and the container stores no dates or library versions. The file appears at its path only when `finish` has completed
/// it.
package final class VideoWriter {
    package let path: String
    package let width: Int
    package let height: Int
    private let sink: any FrameSink
    private var frames = 0

    /// - Parameter encoding: nil to choose by the extension of `path`.
    /// - Parameter comment: stored in the container if it supports comments.
    /// - Parameter keepsOther: whether to keep a different video that already exists at `path`; `finish` then throws
    ///   `MediaError.occupied`.
    ///
    /// Throws: `MediaError.unencodable` for unsupported sizes or an unknown extension, `.unwritable` if the file cannot
    /// be created.
    package init(
        path: String, width: Int, height: Int, frameRate: FrameRate, encoding: VideoEncoding? = nil,
        comment: String? = nil, keepsOther: Bool = false
    ) throws {
        (self.path, self.width, self.height) = (path, width, height)
        guard width > 0, height > 0,
            width.multipliedReportingOverflow(by: height).partialValue <= MediaError.pixelLimit
        else {
            throw MediaError.unencodable(
                path: path, found: "frames of \(width)×\(height)",
                advice: "At most \(MediaError.pixelLimit) pixels are possible.")
        }
        guard let encoding = encoding ?? VideoEncoding(path: path) else {
            throw MediaError.unencodable(
                path: path, found: "video under this extension",
                advice: "Use .mp4 (H.264), .mkv (FFV1, lossless) or a folder name (PNG, lossless).")
        }
        func file(_ format: LibAVSink.Format) throws -> LibAVSink {
            try LibAVSink(
                path: path, width: width, height: height, frameRate: frameRate, format: format,
                comment: comment,
                keepsOther: keepsOther)
        }
        sink =
            switch encoding {
            case .pngFolder: try FolderSink(path: path, keepsOther: keepsOther)
            case .h264(let quality): try file(.h264(quality: quality, preset: "medium"))
            case .ffv1: try file(.ffv1)
            }
    }

    /// Adds a frame. Throws: `MediaError`.
    ///
    /// - Precondition: the frame has the writer's size.
    package func append(_ image: RGBImage) throws {
        precondition(
            image.width == width && image.height == height,
            "a frame of \(image.width)×\(image.height) for a video of \(width)×\(height)")
        try sink.append(image)
        frames += 1
    }

    /// Completes the file and moves it to its path. Without this call, nothing is kept. Throws: `MediaError`.
    package func finish() throws {
        guard frames > 0 else {
            throw MediaError.unencodable(
                path: path, found: "a video without frames", advice: "Add at least one.")
        }
        try sink.finish()
    }

    /// Writes a complete video. Throws: `MediaError`.
    package static func write(
        _ frames: [RGBImage], to path: String, frameRate: FrameRate, encoding: VideoEncoding? = nil,
        comment: String? = nil, keepsOther: Bool = false
    ) throws {
        guard let first = frames.first else {
            throw MediaError.unencodable(
                path: path, found: "a video without frames", advice: "Add at least one.")
        }
        let writer = try VideoWriter(
            path: path, width: first.width, height: first.height, frameRate: frameRate, encoding: encoding,
            comment: comment, keepsOther: keepsOther)
        for frame in frames { try writer.append(frame) }
        try writer.finish()
    }
}

/// The codec and container of a video.
public enum VideoEncoding: Sendable, Hashable {
    /// H.264 in MP4, 4:2:0, BT.601 limited range. `quality` is x264's constant rate factor, from 0 (best) to 51.
    case h264(quality: Double)
    /// FFV1 in Matroska, 8-bit RGB, lossless.
    case ffv1
    /// A folder of PNG images, `frame_00001.png` and so on; lossless. The frame rate is not stored.
    case pngFolder

    /// Visually lossless H.264.
    package static let standard = VideoEncoding.h264(quality: 10)

    /// Chooses the encoding by file name: `.mp4`, `.mkv`, or a folder if there is no extension; nil for other
    /// extensions.
    package init?(path: String, quality: Double = 10) {
        let name = path.split(separator: "/").last ?? ""
        guard !path.hasSuffix("/"), let dot = name.lastIndex(of: "."), dot != name.startIndex else {
            self = .pngFolder
            return
        }
        switch name[dot...].lowercased() {
        case ".mp4", ".m4v", ".mov": self = .h264(quality: quality)
        case ".mkv": self = .ffv1
        default: return nil
        }
    }
}

/// Where a writer's frames go.
protocol FrameSink {
    func append(_ image: RGBImage) throws
    func finish() throws
}

extension MediaError {
    package init(_ failure: PartialFile.Failure) {
        self =
            failure.number == EEXIST
            ? .occupied(path: failure.path) : .unwritable(path: failure.path, reason: failure.reason)
    }
}

/// A folder of numbered PNG files, built under a hidden name and renamed when complete.
final class FolderSink: FrameSink {
    private let path: String
    private let partial: PartialFile
    private let keepsOther: Bool
    private var count = 0

    init(path: String, keepsOther: Bool) throws {
        self.keepsOther = keepsOther
        let trimmed = path.count > 1 && path.hasSuffix("/") ? String(path.dropLast()) : path
        self.path = trimmed
        // rename() replaces an empty folder and refuses any other, so nothing of the user's is lost.
        guard
            keepsOther || (try? FileManager.default.contentsOfDirectory(atPath: trimmed))?.isEmpty ?? true
        else { throw MediaError.unwritable(path: trimmed, reason: "the folder exists and is not empty") }
        partial = try PartialFile.translating(MediaError.init) {
            try PartialFile(for: trimmed, isFolder: true)
        }
    }

    func append(_ image: RGBImage) throws {
        count += 1
        let digits = String(count)
        let number = String(repeating: "0", count: max(0, 5 - digits.count)) + digits
        try PNGWriter.write(image, to: "\(partial.path)/frame_\(number).png")
    }

    func finish() throws {
        try PartialFile.translating(MediaError.init) {
            try partial.commit(isDurable: true, replacing: !keepsOther)
        }
    }
}
