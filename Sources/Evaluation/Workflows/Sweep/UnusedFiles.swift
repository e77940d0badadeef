import Files
import Foundation
import Harness
import Media
import Store

/// The generated videos and merged shards of a results folder that its last experiment does not use.
///
/// Only files that a store has recorded count, and only while they have the recorded contents.
///
/// `i2vbench prune` lists and removes them. There are three kinds: videos that only earlier experiments use and that have been
/// replaced or can be made again, folders of shards that have been merged, and “deliveries”, which are videos that a custom model
/// had written when its command was killed.
package struct UnusedFiles {
    package struct Item: Encodable {
        package enum Kind: String, Encodable { case videos, shard, delivery }

        package var kind: Kind
        /// The folder, relative to the results folder like `files`.
        package var folder: String
        package var videos: Int
        package var files: [String]
        /// The space that removing them frees. A hard link of a file that stays frees none.
        package var bytes = 0
    }

    package private(set) var items: [Item] = []
    /// Says what is kept although it may look unused.
    package private(set) var notes: [String] = []
    /// The earlier experiments that lose videos.
    package private(set) var experiments: [Int64] = []
    private let root: SweepFolder
    private let storePath: String
    /// The results folder if the database lies in another one, and otherwise nil.
    private let results: String?

    /// Finds the unused files. Nothing is removed yet.
    ///
    /// - Parameters:
    ///   - results: the results folder, if the database lies in another one.
    ///   - followsLink: whether to look into `videos` if that is a link. Copies of the results folder then share it.
    /// - Throws: `RunnerError.shards` while shards are not merged, because they may need any video.
    package init(ofStoreAt storePath: String, in results: String? = nil, followsLink: Bool) throws {
        let path = results ?? (storePath.parentFolder.isEmpty ? "." : storePath.parentFolder)
        self.results = results
        root = SweepFolder(path)
        self.storePath = storePath
        guard try UnmergedShards(in: path) == nil else {
            throw RunnerError.shards(
                "the shards in \(path) are not merged yet", advice: "Run `i2vbench merge PLAN` first.")
        }
        let store = try Store(path: storePath, access: .readOnly)
        defer { try? store.close() }

        // An experiment records its folder relative to the database, so `.` is the database's own.
        let others = try store.experiments().compactMap(\.folder).uniqued().filter { $0 != "." }
        if results == nil, !others.isEmpty {
            notes.append(
                "other results folders share this database; prune each by its name: \(others.joined(separator: ", "))"
            )
        }

        var videos = try store.ownVideos(in: results)
        try keepIrreplaceable(&videos, of: store)
        if !followsLink, let target = try? FileManager.default.destinationOfSymbolicLink(atPath: root.videos)
        {
            notes.append(
                "\(root.videos) is kept: it is a link to \(target), which other results folders may use; "
                    + "add --follow-link if none does")
        } else {
            try addVideos(withoutInputs(videos.filter { !$0.isUsed }, of: store), of: store)
            try addDeliveries(of: store)
        }
        if results == nil { try addShards(mergedInto: store, used: videos.filter(\.isUsed)) }
        countFreedBytes()
    }

    /// Marks the videos as used that would be lost for good, and says why.
    private mutating func keepIrreplaceable(_ videos: inout [Store.OwnVideo], of store: Store) throws {
        let unused = videos.filter { !$0.isUsed && PathKind(at: "\(root.path)/\($0.path)") != nil }
        let causes = try IrreplaceableVideos(among: Set(unused.map(\.path)), of: store, in: results).causes
        for index in videos.indices where causes[videos[index].path] != nil { videos[index].isUsed = true }
        for cause in IrreplaceableVideos.Cause.allCases {
            let count = causes.values.count { $0 == cause }
            guard count > 0 else { continue }
            notes.append(
                "\(CountText.text(count, "earlier video is", "earlier videos are")) kept: \(cause.text)")
        }
    }

    /// Returns the videos that no command has been given as inputs, here or in other results folders. Such commands need them
    /// for their pages and for further metrics.
    private mutating func withoutInputs(_ videos: [Store.OwnVideo], of store: Store) throws -> [Store
        .OwnVideo]
    {
        var unused = try self.videos(videos, notGivenTo: store)
        for path in otherStores where !unused.isEmpty {
            let before = unused.count
            var reason = "for the results in \(path.parentFolder)"
            do {
                // Try the quick way of opening first. The ordinary way also waits for a writer, and reads older formats.
                let other = try (try? Store(neighbourAt: path)) ?? Store(path: path, access: .readOnly)
                unused = try self.videos(unused, notGivenTo: other)
            } catch StoreError.notAStore {
                continue
            } catch let error as StoreError {
                unused = []
                reason = "because results that cannot be read may need them. \(error)"
            }
            guard unused.count < before else { continue }
            notes.append("\(CountText.text(before - unused.count, "video is", "videos are")) kept \(reason)")
        }
        return unused
    }

    /// The databases in `runs/` and beside the results folder, with those of their shards.
    private var otherStores: [String] {
        let home = Self.resolved(root.path)
        let parents = [home.parentFolder, Self.resolved(ResultFolder.root)].uniqued()
        let folders = parents.flatMap { parent in FolderAlias.otherNames(in: parent).map { "\(parent)/\($0)" }
        }
        let shards = folders.filter { $0 != home }.map { $0 + "/shards" }
        return (parents + shards).flatMap(Store.paths(in:)).filter { $0.parentFolder != home }
    }

    private func videos(_ videos: [Store.OwnVideo], notGivenTo store: Store) throws -> [Store.OwnVideo] {
        let files = try store.givenFiles().map { Self.resolved(MediaPath($0).file) }
        // An input image may be a frame of a video that is a folder.
        let given = Set(files + files.map(\.parentFolder))
        return videos.filter { !given.contains(Self.resolved("\(root.path)/\($0.path)")) }
    }

    private static func resolved(_ path: String) -> String {
        URL(fileURLWithPath: path).resolvingSymlinksInPath().path
    }

    private mutating func addVideos(_ videos: [Store.OwnVideo], of store: Store) throws {
        let unused = intactPaths(videos, in: root)
        experiments = try store.experiments(withVideosAt: unused, in: results)
        // There is one item for each variant's folder, which is the first two parts of a path: `videos/NAME`.
        for group in unused.grouped(by: { $0.split(separator: "/").prefix(2) }) {
            let folder = group[0].split(separator: "/").prefix(2).joined(separator: "/")
            items.append(
                Item(
                    kind: .videos, folder: folder, videos: group.count, files: Self.files(of: group, in: root)
                ))
        }
    }

    /// Adds the videos that custom models had delivered when a command was killed, unless an unfinished test set may still use
    /// them.
    private mutating func addDeliveries(of store: Store) throws {
        let testSets = try store.lastExperiment(in: URL(fileURLWithPath: root.path))?.testSets ?? []
        guard testSets.allSatisfy({ $0.status == .current }) else { return }
        let names = (try? FileManager.default.contentsOfDirectory(atPath: root.videos)) ?? []
        for folder in names.filter({ $0.hasPrefix(".delivered-") }).sorted().map({ "videos/\($0)" }) {
            let contents =
                (try? FileManager.default.subpathsOfDirectory(atPath: "\(root.path)/\(folder)")) ?? []
            let files = contents.map { "\(folder)/\($0)" }.filter {
                PathKind(at: "\(root.path)/\($0)") == .file
            }
            items.append(Item(kind: .delivery, folder: folder, videos: 1, files: files.sorted()))
        }
    }

    /// Adds the folders of shards whose results are all in `store`. A shard stays if it has a used video that is missing or
    /// changed in the results folder.
    private mutating func addShards(mergedInto store: Store, used: [Store.OwnVideo]) throws {
        let folders = root.shardFolders.map(SweepFolder.init).filter { $0.lastSaved != nil }
        guard !folders.isEmpty else { return }
        let merged = try store.finishedResults()
        let lost = Set(used.filter { (try? FileHash.of(store.absolute($0.path))) != $0.sha256 }.map(\.sha256))

        for folder in folders {
            let name = "shards/" + (folder.path as NSString).lastPathComponent
            let shard = try Store(path: folder.store, access: .readOnly)
            defer { try? shard.close() }
            let videos = try shard.ownVideos()
            guard try shard.shard() != nil, try shard.finishedResults().isSubset(of: merged) else {
                notes.append("\(name) is kept: it has results that were never merged")
                continue
            }
            guard lost.isDisjoint(with: videos.map(\.sha256)) else {
                notes.append("\(name) is kept: it has videos that the results folder has lost")
                continue
            }

            let paths = intactPaths(videos, in: folder)
            // The store goes last, so that an interrupted removal can be repeated.
            let stores = ["store.sqlite-claims", "store.sqlite"].filter {
                PathKind(at: "\(folder.path)/\($0)") != nil
            }
            let files = (Self.files(of: paths, in: folder) + stores).map { "\(name)/\($0)" }
            items.append(Item(kind: .shard, folder: name, videos: paths.count, files: files))
        }
    }

    /// The paths of the videos whose files are still what was generated.
    private mutating func intactPaths(_ videos: [Store.OwnVideo], in folder: SweepFolder) -> [String] {
        var paths: [String] = []
        for versions in videos.grouped(by: \.path) {
            let file = "\(folder.path)/\(versions[0].path)"
            guard PathKind(at: file) != nil else { continue }
            let isLink = (try? FileManager.default.destinationOfSymbolicLink(atPath: file)) != nil
            if !isLink, let hash = try? FileHash.of(file), versions.map(\.sha256).contains(hash) {
                paths.append(versions[0].path)
            } else {
                notes.append("\(file) is kept: it is not the file that was generated")
            }
        }
        return paths
    }

    private static func files(of videos: [String], in folder: SweepFolder) -> [String] {
        // The hash of a folder of frames covers neither hidden files nor subfolders.
        folder.videoDirectory.files(of: videos).map { "videos/\($0)" }.filter {
            !$0.contains("/.") && PathKind(at: "\(folder.path)/\($0)") == .file
        }
    }

    private mutating func countFreedBytes() {
        var removedLinkCounts: [[UInt64]: Int] = [:]
        for index in items.indices {
            for file in items[index].files {
                var status = stat()
                guard lstat("\(root.path)/\(file)", &status) == 0 else { continue }
                let inode = [UInt64(status.st_dev), UInt64(status.st_ino)]
                // A file frees its space only when its last hard link is removed.
                removedLinkCounts[inode, default: 0] += 1
                if removedLinkCounts[inode] == Int(status.st_nlink) {
                    items[index].bytes += Int(status.st_size)
                }
            }
        }
    }

    /// Removes the files, and the folders that become empty. The results folder's store is not changed.
    package func remove() throws {
        let stores = [storePath] + root.shardFolders.map { SweepFolder($0).store }
        if let busy = stores.first(where: Store.isInUse) {
            throw RunnerError.shards(
                "another process is working with \(busy)", advice: "Try again when it has ended.")
        }

        for file in items.flatMap(\.files) {
            guard unlink("\(root.path)/\(file)") == 0 || errno == ENOENT else {
                throw RunnerError.unwritable(
                    path: "\(root.path)/\(file)", found: String(cString: strerror(errno)))
            }
            var folder = file.parentFolder
            while !folder.isEmpty, rmdir("\(root.path)/\(folder)") == 0 { folder = folder.parentFolder }
        }
    }
}
