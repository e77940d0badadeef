import Files
import Foundation
import Harness
import Store
import Synchronization

/// The results of a sweep or of one shard: a store, its videos, and a report per suite.
public struct SweepFolder: Sendable, Hashable {
    public let path: String

    package init(_ path: String) { self.path = URL(fileURLWithPath: path).standardizedFileURL.path }

    public var store: String { path + "/store.sqlite" }
    package var videos: String { path + "/videos" }
    /// Scripts, logs and states of Slurm jobs.
    package var jobs: String { path + "/slurm" }

    /// Where a shard's results lie in those of the whole plan.
    package func shard(_ position: Int, of count: Int) -> SweepFolder {
        SweepFolder("\(path)/shards/\(position)-of-\(count)")
    }

    package func report(_ run: Sweep.Run) -> URL {
        URL(fileURLWithPath: path, isDirectory: true).appendingPathComponent(run.name, isDirectory: true)
    }

    /// Name of that folder, taken from the stored plan; nil if the run is not part of a sweep.
    public static func reportName(of run: RunRecord) -> String? {
        (try? RunPlan(stored: run.plan))?.reportFolder
    }

    /// Opens the store for one shard or the whole plan.
    package func open(_ part: RunPart) throws -> Store {
        try RunnerError.makeFolder(path)
        let store = try Store(path: store)
        let found = try store.shard().map { try Shard(position: $0.position, of: $0.count) }
        var wanted: Shard?
        if case .shard(let shard) = part { wanted = shard }
        let isNew = try found == nil && store.runs().isEmpty
        guard found == wanted || isNew else {
            func text(_ shard: Shard?) -> String { shard.map { "shard \($0)" } ?? "the whole plan" }
            throw RunnerError.otherShard(folder: path, expected: text(wanted), found: text(found))
        }
        if let wanted { try store.begin(shard: wanted.position, of: wanted.count) }
        return store
    }
}

extension SweepFolder {
    /// Makes its videos also be in another folder. Those that are being written are left out.
    ///
    /// - Parameter linking: whether both may be one file.
    func placeVideos(in goal: SweepFolder, linking: Bool) throws {
        try RunnerError.makeFolder(goal.videos)
        let names = FileManager.default.enumerator(atPath: videos)
        while let name = names?.nextObject() as? String {
            guard !name.split(separator: "/").contains(where: { $0.hasPrefix(".") }) else { continue }
            let source = "\(videos)/\(name)"
            if PathKind(at: source) == .folder {
                try RunnerError.makeFolder("\(goal.videos)/\(name)")
            } else {
                try Self.place(source, at: "\(goal.videos)/\(name)", linking: linking)
            }
        }
    }

    /// Makes the file `source` also be at `goal`. One that is there with the same size stays.
    fileprivate static func place(_ source: String, at goal: String, linking: Bool) throws {
        let files = FileManager.default
        func size(_ path: String) -> Int? { (try? files.attributesOfItem(atPath: path))?[.size] as? Int }
        do {
            if let there = size(goal) {
                if there == size(source) { return }
                try files.removeItem(atPath: goal)
            }
            if linking, link(source, goal) == 0 { return }
            // A copy gets its name when it is whole. What a killed one left is overwritten by the next.
            let partial = "\(goal.parentFolder)/.\((goal as NSString).lastPathComponent).partial"
            try? files.removeItem(atPath: partial)
            try files.copyItem(atPath: source, toPath: partial)
            try files.moveItem(atPath: partial, toPath: goal)
        } catch {
            throw RunnerError.unwritable(path: goal, found: error.systemReason)
        }
    }
}

/// Backs up results from temporary disks, such as the local disk of a cluster node.
///
/// The copy is a whole store with its videos at any moment, so work that was killed goes on from the last one,
/// wherever that is.
package final class SweepArchive: Sendable {
    private let work: SweepFolder
    private let saved: SweepFolder
    private let interval: Double
    private let lastSave = Mutex(ProcessInfo.processInfo.systemUptime)

    /// - Parameters:
    ///   - work: where the work is done.
    ///   - saved: where the copies go.
    ///   - interval: seconds between two copies at least.
    package init(of work: SweepFolder, in saved: SweepFolder, every interval: Double) {
        (self.work, self.saved, self.interval) = (work, saved, interval)
    }

    /// Restores the last backup if it is ahead of the local results, for example on another machine. Returns whether
    /// there was a backup.
    package func restore() throws -> Bool {
        guard FileManager.default.fileExists(atPath: saved.store) else { return false }
        if FileManager.default.fileExists(atPath: work.store) {
            guard try Self.progress(work) < Self.progress(saved) else { return false }
            for ending in ["", "-journal", "-wal", "-shm"] {
                try? FileManager.default.removeItem(atPath: work.store + ending)
            }
        }
        try saved.placeVideos(in: work, linking: false)
        // Last, because a store stands for the videos that it names.
        try SweepFolder.place(saved.store, at: work.store, linking: false)
        return true
    }

    private static func progress(_ folder: SweepFolder) throws -> Int {
        let store = try Store(path: folder.store, access: .readOnly)
        defer { try? store.close() }
        let progress = try store.progress()
        return progress.videos + progress.scores
    }

    package func save(_ store: Store) throws {
        lastSave.withLock { $0 = ProcessInfo.processInfo.systemUptime }
        try work.placeVideos(in: saved, linking: false)
        try store.copy(to: saved.store)
    }

    package func saveIfDue(_ store: Store) throws {
        let age = ProcessInfo.processInfo.systemUptime - lastSave.withLock(\.self)
        if age >= interval { try save(store) }
    }
}
