import Files
import Foundation
import Hashing
import Media

/// Lists all files below a folder.
///
/// Symbolic links are followed. A folder or video that is reached both directly and through a link is listed once, under its real
/// name. Hidden files, results folders and i2vbench's own exports are not listed.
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
            // A link may point to a parent folder, whose subfolders have been listed already.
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
