import Files
import Foundation
import Hashing
import Media

/// The kind of files that a folder's name suggests, such as input images for `inputs` or derived data for `masks`.
enum FolderKind {
    /// A name such as `train` or `videos`, which only says how data is split or stored.
    case plain
    /// Input images.
    case input
    /// Data computed from videos, such as masks.
    case derived
    /// Thumbnails, contact sheets and plots.
    case preview
    /// Reference videos.
    case real

    private static let names: KeyValuePairs<FolderKind, Set<String>> = [
        .plain: [
            "train", "test", "val", "valid", "validation", "data", "videos", "video", "clips", "frames",
            "pictures", "photos", "img", "imgs",
        ],
        .input: FileName.inputFolders,
        .derived: [
            "depth", "mask", "masks", "control", "annotation", "annotations", "segmentation", "segmentations",
            "flow", "optical_flow", "alpha", "mattes",
        ],
        .preview: [
            "preview", "previews", "thumbnail", "thumbnails", "thumb", "thumbs", "contact_sheets", "sheets",
            "grid", "grids", "plots", "@eadir",
        ],
        .real: ["gt", "ground_truth", "groundtruth", "reference", "references"],
    ]

    private static let kindsByName = Dictionary(
        names.flatMap { kind, names in names.map { ($0, kind) } }, uniquingKeysWith: { first, _ in first })

    init?(_ folder: some StringProtocol) {
        guard let kind = Self.kindsByName[folder.lowercased()] else { return nil }
        self = kind
    }

    /// The kinds of the folders around a file. Splitting bytes is much faster than splitting characters.
    private static func kinds(around path: String) -> [FolderKind] {
        var kinds: [FolderKind] = []
        var rest = path.utf8[...]
        while let slash = rest.firstIndex(of: UInt8(ascii: "/")) {
            if let kind = FolderKind(Substring(rest[..<slash])) { kinds.append(kind) }
            rest = rest[rest.index(after: slash)...]
        }
        return kinds
    }

    func holds(_ path: String) -> Bool { Self.kinds(around: path).contains(self) }

    /// Whether a file is in a folder of inputs, derived data, previews or references.
    static func isAboutVideos(_ path: String) -> Bool {
        kinds(around: path).contains { $0 != .plain }
    }

    /// Whether a file is in a folder of previews or derived data.
    static func isFromVideos(_ path: String) -> Bool {
        kinds(around: path).contains { $0 == .preview || $0 == .derived }
    }
}

/// The kind of a file, judged by its extension.
package enum FileKind: Sendable {
    case video, image, text, other

    private static let textEndings: Set<String> = [
        "txt", "caption", "md", "csv", "tsv", "json", "jsonl", "ndjson", "yaml", "yml", "html", "log", "srt",
        "vtt",
        "xml",
    ]

    package init(path: String) {
        // Table cells are tested too, and may be long texts.
        let ending = path.utf8.count > Int(PATH_MAX) ? "" : path.fileEnding
        if FileName.videoEndings.contains(ending) {
            self = .video
        } else if MediaContents.imageExtensions.contains(ending) {
            self = .image
        } else {
            self = Self.textEndings.contains(ending) ? .text : .other
        }
    }

    static let animatedEndings: Set = ["png", "apng", "webp", "gif"]

    /// Classifies a file by its contents, so that an animated image is a video. The answer is cached until the file changes.
    init(reading path: String) {
        let isAnimation =
            Self.animatedEndings.contains(path.fileEnding)
            && FileDigests.current.answer("moves", about: path) { (try? MediaContents(of: path)) == .video }
        self = isAnimation ? .video : FileKind(path: path)
    }

    var isMedia: Bool { self == .video || self == .image }
}

extension String {
    /// The extension in lower case: `mp4` for `a/b.MP4`.
    package var fileEnding: String { (plainEnding ?? (self as NSString).pathExtension).lowercased() }

    /// The letters and digits behind the last dot, if they are certainly an extension. Foundation takes far longer to find them.
    private var plainEnding: String? {
        var text = self
        return text.withUTF8 { bytes in
            var start = bytes.count
            while start > 0, isalnum(Int32(bytes[start - 1])) != 0 { start -= 1 }
            guard start > 1, start < bytes.count, bytes[start - 1] == UInt8(ascii: "."),
                isalnum(Int32(bytes[start - 2])) != 0
            else { return nil }
            return String(decoding: UnsafeBufferPointer(rebasing: bytes[start...]), as: UTF8.self)
        }
    }

    /// The absolute path without `.` and `..`.
    package var standardizedPath: String { URL(fileURLWithPath: self).standardizedFileURL.path }
}
