import Files
import Foundation
import Harness
import Store

/// The results of a sweep or of one shard: a store, its videos, and a report per test set.
public struct SweepFolder: Sendable, Hashable {
    public let path: String

    package init(_ path: String) { self.path = URL(fileURLWithPath: path).standardizedFileURL.path }

    public var store: String { path + "/store.sqlite" }
    package var videos: String { path + "/videos" }
    var videoDirectory: VideoDirectory { VideoDirectory(inResults: path) }
    /// Scripts, logs and states of Slurm jobs.
    package var jobs: String { path + "/slurm" }

    /// Returns the default folder of a shard, inside the results of the whole plan.
    package func shard(_ position: Int, of count: Int) -> SweepFolder {
        SweepFolder("\(path)/shards/\(position)-of-\(count)")
    }

    /// The folders under `shards/`, in the order of their numbers.
    var shardFolders: [String] {
        let names = (try? FileManager.default.contentsOfDirectory(atPath: path + "/shards")) ?? []
        return names.filter { !$0.hasPrefix(".") }
            .sorted { $0.compare($1, options: .numeric) == .orderedAscending }
            .map { "\(path)/shards/\($0)" }
    }

    /// The results of the whole plan that this is a shard of; itself if it lies in no folder `shards`.
    var whole: SweepFolder {
        let shards = URL(fileURLWithPath: path).deletingLastPathComponent()
        return shards.lastPathComponent == "shards"
            ? SweepFolder(shards.deletingLastPathComponent().path) : self
    }

    /// When its store was last written; nil if it has none.
    var lastSaved: Date? { Self.modificationDate(of: store) }

    static func modificationDate(of file: String) -> Date? {
        try? FileManager.default.attributesOfItem(atPath: file)[.modificationDate] as? Date
    }

    /// Opens the store for one shard or the whole plan.
    package func open(_ part: RunPart) throws -> Store {
        try RunnerError.makeFolder(path)
        let store = try Store(path: store)
        let found = try store.shard().map { try Shard(position: $0.position, of: $0.count) }
        let wanted = part.shard
        let isNew = try found == nil && store.runs().isEmpty
        guard found == wanted || isNew else {
            throw RunnerError.otherShard(
                folder: path, expected: Shard.title(of: wanted), found: Shard.title(of: found))
        }
        if let wanted { try store.begin(shard: wanted.position, of: wanted.count) }
        return store
    }

    /// Makes the folder stand for the experiment of its own store, and no longer for that of its shards.
    func supersedeShards(in store: Store) throws {
        // A shard that cannot be read is named when its videos are looked for.
        if (try? UnmergedShards(in: path)) != nil { try store.renewExperiment() }
    }
}

extension Shard {
    /// Returns a text such as `shard 2/4`, or `the whole plan` for nil.
    static func title(of shard: Shard?) -> String { shard.map { "shard \($0)" } ?? "the whole plan" }
}

extension SweepFolder {
    /// Gives some of its videos their new names as well.
    func addNames(of renamed: [Store.RenamedFile]) throws {
        for file in renamed {
            try VideoDirectory.place("\(path)/\(file.path)", at: "\(path)/\(file.newPath)", linking: true)
        }
    }

    /// Moves the videos to `replaced/` that another folder has with other contents. They belong to the store that is set aside.
    func setVideosAside(unlikeThoseOf other: SweepFolder) throws {
        for name in videoDirectory.files
        where VideoDirectory.differ("\(videos)/\(name)", "\(other.videos)/\(name)") {
            let target = try freePath(for: "videos/\(name)")
            do {
                try FileManager.default.moveItem(atPath: "\(videos)/\(name)", toPath: target)
            } catch {
                throw RunnerError.unwritable(path: target, found: error.systemReason)
            }
        }
    }

    /// Copies the store to `replaced/` before it is overwritten. Returns the path of the copy.
    func setStoreAside() throws -> String {
        let target = try freePath(for: "store.sqlite")
        let original = try Store(path: store, access: .readOnly)
        defer { try? original.close() }
        try original.copy(to: target)
        return target
    }

    /// The first of `replaced/1/NAME`, `replaced/2/NAME` … that does not exist. Its folder is made.
    private func freePath(for name: String) throws -> String {
        var number = 1
        while PathKind(at: "\(path)/replaced/\(number)/\(name)") != nil { number += 1 }
        let place = "\(path)/replaced/\(number)/\(name)"
        try RunnerError.makeFolder(place.parentFolder)
        return place
    }
}
