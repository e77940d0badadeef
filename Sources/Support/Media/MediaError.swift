import Files
import Tensor

/// Why a video or image cannot be read or written. Every text names the file, what was found and what to do.
package enum MediaError: Error, Sendable, Equatable {
    case missing(path: String)
    case unreadable(path: String, reason: String)
    case notMedia(path: String, found: String)
    /// The file only stands for another one that was not downloaded.
    case placeholder(path: String, Placeholder)
    /// The file is cut off or damaged after `framesRead` good frames.
    case truncated(path: String, framesRead: Int, reason: String)
    case noFrames(path: String, found: String)
    case tooLarge(path: String, found: String)
    /// A frame needs more memory than is free; both in bytes.
    case noMemory(path: String, found: String, needed: Int, available: Int)
    case unsupported(path: String, found: String, advice: String)
    case sizeChanges(path: String, frame: Int, expected: String, found: String)
    case unwritable(path: String, reason: String)
    /// A different file exists at the path and must not be replaced.
    case occupied(path: String)
    /// These frames or this file name are not supported for writing.
    case unencodable(path: String, found: String, advice: String)
}

extension MediaError: UserFacingError, ReasonedError {
    package var endsRun: Bool { if case .unwritable = self { true } else { false } }

    package var exitCode: Int32 {
        switch self {
        case .unwritable, .occupied, .unencodable: 1
        default: 65
        }
    }

    package var description: String { reason.description }

    package var reason: Reason {
        let (path, matter, remedy) = parts
        return .about(path, "\(matter). \(remedy)")
    }

    /// The file, what is wrong with it, and what to do.
    package var parts: (path: String, matter: String, remedy: String) {
        switch self {
        case .missing(let path): (path, "no such file or folder", "Check the path.")
        case .unreadable(let path, let reason):
            (path, "cannot be read (\(reason))", "Check the permissions of the file and of its folder.")
        case .notMedia(let path, let found):
            (
                path, "expected a video, an image, a folder of images or a NumPy array, found \(found)",
                "Check that this is the file you meant and that it was copied completely."
            )
        case .placeholder(let path, let placeholder): (path, placeholder.matter, placeholder.remedy)
        case .truncated(let path, let framesRead, let reason):
            (
                path,
                "expected a complete file, but decoding stopped after \(framesRead) "
                    + "frame\(framesRead == 1 ? "" : "s") (\(reason))",
                "Copy, download or generate the file again."
            )
        case .noFrames(let path, let found):
            (
                path, "expected at least one video frame, found \(found)",
                "Generate or download the file again."
            )
        case .tooLarge(let path, let found):
            (
                path, "expected at most \(Self.pixelLimit) pixels a frame, found \(found)",
                "Scale it down first."
            )
        case .noMemory(let path, let found, let needed, let available):
            (
                path,
                "not enough memory for a frame of \(found): it takes about \(needed >> 20) MiB, "
                    + "\(available >> 20) MiB are free",
                "Scale it down first, or use a machine with more memory."
            )
        case .unsupported(let path, let found, let advice): (path, "\(found) is not supported", advice)
        case .sizeChanges(let path, let frame, let expected, let found):
            (
                path,
                "expected every frame to be \(expected) like the first, found \(found) at frame \(frame)",
                "Bring all frames to one size first."
            )
        case .unwritable(let path, let reason):
            (
                path, "cannot be written (\(reason))",
                "Check the free space and the permissions of the folder, or choose another one."
            )
        case .occupied(let path):
            (
                path, "the file exists and is not overwritten",
                "Move or delete it, then run the same command again."
            )
        case .unencodable(let path, let found, let advice): (path, "cannot store \(found)", advice)
        }
    }

    /// Frames of more pixels are refused before memory is taken for them.
    static let pixelLimit = 1 << 28

    /// Refuses frames of too many pixels, those that do not fit into memory, and those that are so narrow that libav
    /// cannot scale them.
    static func checkSize(width: Int, height: Int, path: String) throws(MediaError) {
        try checkPixels(width: width, height: height, path: path)
        guard (width + 128) * (height + 128) < pixelLimit else {
            throw .unsupported(path: path, found: "a frame of \(width)×\(height)", advice: "Crop it first.")
        }
    }

    /// Refuses frames of too many pixels, and those that do not fit into memory.
    static func checkPixels(width: Int, height: Int, path: String) throws(MediaError) {
        let pixels = width.multipliedReportingOverflow(by: height)
        guard !pixels.overflow, pixels.partialValue <= pixelLimit else {
            throw .tooLarge(path: path, found: "\(width)×\(height)")
        }
        // Frames up to 4K are not worth asking the system for every one.
        guard pixels.partialValue > 1 << 24 else { return }
        // Decoded, as RGB, and as the numbers that are resized.
        let (needed, available) = (pixels.partialValue * (4 + 3 + 12), ProcessMemory.available)
        guard needed <= available else {
            throw .noMemory(
                path: path, found: "\(width)×\(height)", needed: needed, available: available)
        }
    }
}
