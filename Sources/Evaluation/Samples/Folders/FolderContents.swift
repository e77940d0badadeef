import Files
import Foundation
import Hashing
import Media

/// The files below a folder. Links are followed; folders and videos that are reached twice count once, under their own name.
struct FileTree {
    struct Folder {
        /// The path below the root, ending in `/`. It is empty for the root itself.
        var path: String
        var files: [String]
    }

    let root: String
    /// The names of the folders to enter, or nil for all.
    private let entered: Set<String>?
    /// All folders, including empty ones, in natural order of their paths.
    private(set) var folders: [Folder] = []
    /// The paths below the root, folder by folder.
    private(set) var files: [String] = []
    /// The entries that cannot be used, such as broken links and hidden files, with their paths below the root.
    private(set) var unusable: [(path: String, reason: FileCounts.Reason)] = []

    /// The results folders that were skipped, apart from that of the running command.
    private(set) var results: [String] = []
    private let entersResults: Bool
    /// The pages, pictures and tables that i2vbench has exported, by path below the root.
    private var exported: Set<String> = []

    private struct Identity: Hashable {
        var device: UInt64
        var number: UInt64
    }

    private var visited: Set<Identity> = []
    private var videos: Set<Identity> = []
    /// Symbolic links, which are followed last so that a file is listed under its real name if possible.
    private var links: [(folder: Int, name: String)] = []

    init(root: String, entering entered: Set<String>? = nil, entersResults: Bool = false) throws {
        self.entersResults = entersResults
        self.entered = entered
        self.root = root.count > 1 && root.hasSuffix("/") ? String(root.dropLast()) : root
        if let results = ResultsLocation.folder.flatMap({ Self.status($0, followingLinks: true) }) {
            visited.insert(results.identity)
        }
        exported = ExportRecord.copies(amongFilesIn: root)
        do {
            try collect("")
        } catch {
            throw TestSetError.unreadable(file: root, reason: error.systemReason)
        }
        while !links.isEmpty {
            let waiting = links
            links = []
            for link in waiting { add(link.name, in: link.folder, isLink: true) }
        }
        folders.sort { NaturalOrder.precedes($0.path, $1.path) }
        files = folders.flatMap { folder in folder.files.map { folder.path + $0 } }
    }

    static func listing(_ root: String) throws -> FileTree {
        try ReadingCache.value(for: root) { try FileTree(root: root) }
    }

    func absolute(_ path: String) -> String { "\(root)/\(path)" }

    func relative(_ path: String) -> String { String(path.dropFirst(root.count + 1)) }

    /// Returns the folders that contain a path, outermost first: `""`, `a/` and `a/b/` for `a/b/c.mp4`.
    static func folders(around path: String) -> [String] {
        path[..<(path.lastIndex(of: "/") ?? path.startIndex)].split(separator: "/")
            .reduce(into: [""]) { $0.append("\($0[$0.count - 1])\($1)/") }
    }

    private mutating func collect(_ folder: String) throws {
        FileDigests.current.see(absolute(folder))
        let names = try FileManager.default.contentsOfDirectory(atPath: absolute(folder))
            .sorted(by: NaturalOrder.precedes)
        if let folderStatus = Self.status(absolute(folder), followingLinks: true) {
            visited.insert(folderStatus.identity)
        }
        let position = folders.count
        folders.append(Folder(path: folder, files: []))
        if names.contains(where: [ExportRecord.reportName, ExportRecord.excerptsName].contains) {
            let record = ExportRecord(in: absolute(folder))
            let copies = record.hasReport ? ExportRecord.unrecordedCopies(in: absolute(folder)) : []
            exported.formUnion(record.paths.union(copies).map { folder + $0 })
        }
        for name in names where !exported.contains(folder + name) {
            if ExportRecord.isAnimationOfPage(name, in: folder) { continue }
            guard name.hasPrefix(".") else {
                add(name, in: position)
                continue
            }
            if FileKind(path: name).isMedia { unusable.append((folder + name, .hidden)) }
            if entered == nil, holdsMedia(folder + name) {
                unusable.append((folder + name + "/", .hiddenFolder))
            }
        }
    }

    /// - Parameter isLink: whether the entry is a postponed symbolic link, which is now followed.
    private mutating func add(_ name: String, in folder: Int, isLink: Bool = false) {
        let path = folders[folder].path + name
        guard let status = Self.status(absolute(path), followingLinks: isLink) else {
            let mayHoldVideos = FileKind(path: name) == .video || name.fileEnding.isEmpty
            if isLink {
                FileDigests.current.see(absolute(path))
                unusable.append((path, mayHoldVideos ? .missing : .broken))
            } else if name.contains("\u{FFFD}") {
                // Foundation replaces bytes that are not UTF-8, and then nothing has that name.
                unusable.append((path, mayHoldVideos ? .misnamed : .other))
            }
            return
        }
        switch status.kind {
        case S_IFLNK: links.append((folder, name))
        case S_IFDIR:
            // A link may lead to a folder around one that has been seen.
            guard entered?.contains(name) != false, !visited.contains(status.identity) else { return }
            guard entersResults || !ResultsLocation.holdsResults(absolute(path)) else {
                return results.append(absolute(path))
            }
            do { try collect(path + "/") } catch { unusable.append((path + "/", .unreadable)) }
        case S_IFREG where isLink && videos.contains(status.identity): unusable.append((path, .duplicate))
        case S_IFREG:
            if !isLink, FileKind(path: name) == .video { videos.insert(status.identity) }
            folders[folder].files.append(name)
            if isLink { folders[folder].files.sort(by: NaturalOrder.precedes) }
        // Reading from a pipe may block forever.
        default: unusable.append((path, .special))
        }
    }

    /// Whether a folder contains a video or an image. Only 10,000 entries are checked, because caches can be huge.
    private func holdsMedia(_ folder: String) -> Bool {
        FileDigests.current.see(absolute(folder))
        let files = FileManager.default.enumerator(atPath: absolute(folder))
        return files?.prefix(10_000).contains { FileKind(path: $0 as? String ?? "").isMedia } ?? false
    }

    private static func status(_ path: String, followingLinks: Bool) -> (kind: mode_t, identity: Identity)? {
        var found = stat()
        guard (followingLinks ? stat(path, &found) : lstat(path, &found)) == 0 else { return nil }
        return (
            found.st_mode & S_IFMT, Identity(device: UInt64(found.st_dev), number: UInt64(found.st_ino))
        )
    }
}

/// Scans skip results folders, so that their pictures and videos never become samples.
package enum ResultsLocation {
    /// The results folder of the running command, whose database may be elsewhere.
    @TaskLocal package static var folder: String?

    /// Whether an experiment keeps its report or its generated videos in a folder.
    package static func holdsResults(_ folder: String) -> Bool {
        func has(_ name: String) -> Bool { PathKind(at: "\(folder)/\(name)") != nil }
        let record = ExportRecord(in: folder)
        // The database of a bundle is an export like its other files.
        let hasDatabase = has("store.sqlite") && !record.paths.contains("store.sqlite")
        return record.isOfResults || hasDatabase && (record.hasReport || has("videos"))
    }
}

/// The videos and pictures below a folder.
struct FolderContents {
    struct Item {
        /// The path below the root. A folder of frames has no trailing `/`, and a video in an array file has its number
        /// appended.
        var path: String
        var files: [String]

        init(_ path: String, files: [String]? = nil) { (self.path, self.files) = (path, files ?? [path]) }

        var id: String {
            guard files.count == 1, path.hasPrefix(files[0]) else { return path }
            return files[0].withoutEnding + path.dropFirst(files[0].count)
        }
    }

    private(set) var videos: [Item] = []
    private(set) var images: [Item] = []

    /// The names in one folder.
    struct Listing {
        /// The folder's path, in the form of `FileTree.Folder.path`.
        var folder: String
        var videos: [String]
        var pictures: [String]
    }

    /// - Parameters:
    ///   - findsFrames: whether to detect folders of frames. Otherwise, every image is a separate item.
    ///   - leavesOutReal: whether reference videos in folders such as `gt` are skipped if there are other videos.
    ///   - listed: the videos and folders of frames that the user's table names.
    ///   - pattern: the user's pattern, if it may name folders of frames.
    init(
        _ folders: [FileTree.Folder], of tree: FileTree, findsFrames: Bool, leavesOutReal: Bool = false,
        listed: Set<String> = [], pattern: FieldPattern? = nil
    ) {
        let listings = folders.map { folder in
            ReadingCache.value(for: [tree.root, folder.path] + folder.files) {
                Self.listing(folder, in: tree)
            }
        }
        func isListed(_ path: String) -> Bool { !listed.isEmpty && listed.contains(tree.absolute(path)) }
        let stated = Self.statedFrames(listings, of: tree) { listing in
            let path = String(listing.folder.dropLast())
            // Without `{sample}`, a folder with videos is a model or a category.
            let mayBeVideo = listing.videos.isEmpty || pattern?.fields.contains(FieldPattern.sample) == true
            return isListed(path) || mayBeVideo && pattern?.readings(of: path).isEmpty == false
        }
        let frames = stated.merging(findsFrames ? Self.frames(listings, of: tree) : [:]) { named, _ in named }
        for listing in listings {
            let derived = FrameNames.derived(from: listing.videos.map(\.withoutEnding))
            // A video among stated frames is their preview.
            for name in listing.videos where stated[listing.folder] == nil {
                let path = listing.folder + name
                if derived.contains(name.withoutEnding), !isListed(path) { continue }
                videos += Self.videos(in: tree.absolute(path)).map { Item(path + $0, files: [path]) }
            }
            if let frames = frames[listing.folder] {
                let files = frames.map { listing.folder + $0 }
                videos.append(Item(String(listing.folder.dropLast()), files: files))
            } else {
                images += listing.pictures.map { Item(listing.folder + $0) }
            }
        }
        let shown = videos.filter {
            isListed($0.path)
                || !FolderKind.isFromVideos($0.path) && !(leavesOutReal && FolderKind.real.holds($0.path))
        }
        if !shown.isEmpty { videos = shown }

        // Of `a.png` and `a.jpg`, the table says which one is meant.
        func withoutNamesakes(_ items: [Item]) -> [Item] {
            let taken = Set(items.filter { isListed($0.path) }.map(\.id))
            return items.filter { isListed($0.path) || !taken.contains($0.id) }
        }
        guard !listed.isEmpty else { return }
        videos = withoutNamesakes(videos)
        images = withoutNamesakes(images)
    }

    private static func listing(_ folder: FileTree.Folder, in tree: FileTree) -> Listing {
        let animations = animations(folder, in: tree)
        return Listing(
            folder: folder.path,
            videos: folder.files.filter { FileKind(path: $0) == .video || animations.contains($0) },
            pictures: folder.files.filter { FileKind(path: $0) == .image && !animations.contains($0) })
    }

    /// Replaces the videos by those that a pattern names.
    mutating func keep(_ named: [Item]) { videos = named }

    /// Returns the path suffix of each video in a file: a single empty one, or the numbers in an array file with several
    /// videos.
    static func videos(in file: String) -> [String] {
        // A file that cannot be read fails later, with its reason, when it is scored.
        guard ["npy", "npz"].contains(file.fileEnding), holdsSeveralVideos(file),
            case .videos(let count)? = try? MediaContents(of: file), count <= Limits.videosInArray
        else { return [""] }
        return (0..<count).map { String(MediaPath.of(video: $0, in: file).dropFirst(file.count)) }
    }

    /// The answer is cached until the file changes, so that a repeated command does not open thousands of arrays.
    private static func holdsSeveralVideos(_ file: String) -> Bool {
        FileDigests.current.answer("batch", about: file) {
            if case .videos? = try? MediaContents(of: file) { true } else { false }
        }
    }

    /// Returns the names of animated images. If the first of many numbered images is still, all are assumed to be, so that long
    /// folders of frames are scanned quickly.
    private static func animations(_ folder: FileTree.Folder, in tree: FileTree) -> Set<String> {
        func isAnimation(_ name: String) -> Bool {
            FileKind(reading: tree.absolute(folder.path + name)) == .video
        }
        let names = folder.files.filter { FileKind.animatedEndings.contains($0.fileEnding) }
        let isLong = names.count > 100 && FrameNames.areNumbered(names)
        guard let first = names.first, !isLong || isAnimation(first) else { return [] }
        return Set(names.filter(isAnimation))
    }
}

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
        self =
            FileName.videoEndings.contains(ending)
            ? .video
            : MediaContents.imageExtensions.contains(ending)
                ? .image : Self.textEndings.contains(ending) ? .text : .other
    }

    fileprivate static let animatedEndings: Set = ["png", "apng", "webp", "gif"]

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
