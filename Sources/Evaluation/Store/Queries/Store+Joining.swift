internal import Files
internal import Foundation
internal import GRDB

/// Copies results between databases: from shards, backups and neighbours.
///
/// A *shard* is the database of one part of a plan, such as one task on a cluster. A *neighbour* is another results folder
/// whose videos and features can be reused. `AttachedRows` has the SQL that copies the rows.
extension Store {
    /// The results that one database copies from another. Rows are matched by their keys, and finished rows are not replaced.
    package enum Work {
        /// All results of a shard, except for values of distribution metrics, which are computed from all videos.
        case shard
        /// All results of a backup. Runs that have ended there keep their state and their values of distribution metrics.
        case backup
        /// Finished videos with their costs and scores. No run lists them yet, and their files are the caller's concern.
        case videos([GeneratedFile])
        /// Finished videos from another results folder, with only the scores whose `MetricInfo.column` is listed. The caller
        /// has recorded the code of custom models and metrics.
        case neighboursVideos([GeneratedFile], scores: Set<String>, kernels: String)
        /// The features of some files, by their SHA-256. Those of other kernels would give mixtures whose last digits differ.
        case features(of: Set<String>, kernels: String)
    }

    /// - Returns: whether this store has all that was asked for. Videos that were generated again in a backup, since a run had
    ///   used them, cannot be merged.
    /// - Throws: `StoreError.differs` if a shard or backup has a finished video of the same sample, generator and seed with
    ///   other contents, or scores with other values.
    @discardableResult
    package func copy(_ work: Work, from other: String) throws -> Bool {
        switch work {
        case .shard: return try inCurrentFormat(other) { try join($0, called: other, withEndedRuns: false) }
        case .backup: return try inCurrentFormat(other) { try join($0, called: other, withEndedRuns: true) }
        case .videos(let videos):
            try inCurrentFormat(other) { file in
                try attached(file) { rows in
                    try rows.copyPrograms()
                    try rows.copy(videos)
                }
            }
        case .neighboursVideos(let videos, let scores, let kernels):
            try attached(other) { try $0.copy(videos, withScores: scores, madeBy: kernels) }
        case .features(let contents, let kernels):
            try copyFeatures(of: contents, madeBy: kernels, from: other)
        }
        return true
    }

    /// A temporary store for reading that shows a results folder as if its shards had been merged, finished or not. It has
    /// no features of the shards, and its videos stay where they are.
    ///
    /// - Parameters:
    ///   - base: the folder's own store, if it has one.
    ///   - shards: their stores. The experiment of the last one counts.
    package static func overview(of base: String?, shards: [String]) throws -> Store {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        do {
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        } catch {
            throw StoreError.notWritable(path: folder.path, found: error.systemReason)
        }
        // An open store outlives its file.
        defer { try? FileManager.default.removeItem(at: folder) }
        let store = try Store(path: folder.appendingPathComponent("store.sqlite").path)
        if let base {
            try store.replaceContents(with: base)
            try store.write { try AttachedRows(database: $0).anchorPaths(at: base) }
        }
        for shard in shards {
            try store.inCurrentFormat(shard) { file in
                try store.attached(file) { rows in
                    try rows.matchVideos()
                    try rows.copyResults(withFeatures: false)
                    try rows.anchorPaths(at: shard)
                    try rows.markRunsAsPending()
                    if shard == shards.last { try rows.copyLastExperiment() }
                }
            }
        }
        try store.close()
        return try Store(path: store.path, access: .readOnly)
    }

    /// Replaces the contents of this store with those of another, under the locks that other processes respect.
    package func replaceContents(with other: String) throws {
        let source = try StoreFile(other, busySeconds: busySeconds).openForReading()
        defer { try? source.close() }
        try StoreError.translating(path, busySeconds) { try source.backup(to: database) }
    }

    /// Runs `body` with the path of a store, or of an upgraded copy: the file of an earlier version is left as it is.
    @discardableResult
    private func inCurrentFormat<Result>(_ other: String, _ body: (String) throws -> Result) throws -> Result
    {
        let file = StoreFile(other, busySeconds: busySeconds)
        guard let current = try? file.openAsItIs() else { return try file.withCopy(body) }
        try current.close()
        // SQLite would wait for a lock that cannot be had, and name this store.
        guard !file.lacksLocks else { throw StoreError.withoutLocks(path: other, found: "locks are refused") }
        return try body(other)
    }

    /// Returns whether this store has every finished video of the other one afterwards.
    private func join(_ file: String, called other: String, withEndedRuns: Bool) throws -> Bool {
        var isComplete = false
        try attached(file) { rows in
            try rows.matchVideos()
            try rows.checkAgreement(self.path, other)
            try rows.copyResults(withFeatures: true)
            if withEndedRuns { try rows.copyEndedRuns() }
            if try rows.database.number("SELECT 1 FROM main.recorded_experiment", []) == nil {
                try rows.copyLastExperiment()
            }
            isComplete = try rows.hasEveryVideo()
        }
        try relativizePaths()
        return isComplete
    }

    /// The lock that is held while features are copied. Two databases that copied from each other at once would deadlock.
    private static let featureCopyLock = NSLock()

    /// Copying keeps the other store's writer waiting, so this copies a few videos at a time.
    private func copyFeatures(of contents: Set<String>, madeBy kernels: String, from other: String) throws {
        Self.featureCopyLock.lock()
        defer { Self.featureCopyLock.unlock() }
        let sorted = contents.sorted()
        for start in stride(from: 0, to: sorted.count, by: Self.filesPerTransaction) {
            let batch = Set(sorted[start...].prefix(Self.filesPerTransaction))
            try attached(other) { try $0.copyFeatures(of: batch, madeBy: kernels) }
        }
    }

    private static let filesPerTransaction = 512

    /// Attaches the database at `other`, and runs `body` in one transaction.
    private func attached(_ other: String, _ body: (AttachedRows) throws -> Void) throws {
        try outsideTransaction { database in
            try database.execute(sql: "ATTACH DATABASE ? AS other", arguments: [other])
            defer { try? database.execute(sql: "DETACH DATABASE other") }
            // An immediate transaction would lock the other store, too, which all tasks of a cluster may be reading.
            try database.inTransaction(.deferred) {
                // This deletes nothing, but takes the write lock of this store alone.
                try database.execute(sql: "DELETE FROM main.shard WHERE false")
                try database.execute(sql: AttachedRows.createIDMap)
                defer { try? database.execute(sql: "DROP TABLE temp.same") }
                try body(AttachedRows(database: database))
                return .commit
            }
        }
    }

    /// Makes the absolute paths of videos relative if they lie in this database's folder.
    private func relativizePaths() throws {
        let folder = absolute("")
        try write { database in
            try database.execute(
                sql:
                    "UPDATE video SET path = substr(path, length(?) + 1) WHERE substr(path, 1, length(?)) = ?",
                arguments: [folder, folder, folder])
        }
    }
}

extension Store {
    /// The shard that the store belongs to; nil if it is for a whole plan.
    package func shard() throws -> ShardRecord? {
        try fetch("SELECT * FROM shard") {
            ShardRecord(position: $0["position"], count: $0["count"], finished: $0["finished"])
        }.first
    }

    /// Records the shard as unfinished.
    package func begin(shard position: Int, of count: Int) throws {
        try write {
            try $0.insert(or: .replace, into: "shard", ["id": 1, "position": position, "count": count])
        }
    }

    /// Records that all videos of the shard were processed.
    package func finishShard() throws {
        try write { try $0.execute(sql: "UPDATE shard SET finished = ?", arguments: [self.now()]) }
    }

    /// Number of finished videos and scores.
    package func progress() throws -> (videos: Int, scores: Int) {
        try read { database in
            (
                try Int.fetchOne(database, sql: "SELECT count(*) FROM video WHERE status = 'finished'") ?? 0,
                try Int.fetchOne(database, sql: "SELECT count(*) FROM score WHERE status <> 'failed'") ?? 0
            )
        }
    }

    /// Writes a copy of all finished results to `path`. Other processes may continue to write to this store. An
    /// existing copy is replaced atomically.
    package func copy(to path: String) throws { _ = try copy(to: path) { true } }

    /// Takes a snapshot, and then puts it at `path` if `isReady` agrees. Returns whether it did.
    package func copy(to path: String, if isReady: () throws -> Bool) throws -> Bool {
        do {
            let partial = try PartialFile(for: path)
            try outsideTransaction { database in
                try database.execute(sql: "VACUUM INTO ?", arguments: [partial.path])
            }
            guard try isReady() else { return false }
            try partial.commit(isDurable: true)
            return true
        } catch let failure as PartialFile.Failure {
            throw StoreError.notWritable(path: path, found: failure.reason)
        }
    }
}

/// Which shard of a plan a store holds.
package struct ShardRecord: Sendable, Hashable, Codable {
    /// Number of the shard, starting at 1.
    package var position: Int
    /// Total number of shards.
    package var count: Int
    /// Time when all videos of the shard had been processed; nil before that.
    package var finished: String?

    package init(position: Int, count: Int, finished: String? = nil) {
        self.position = position
        self.count = count
        self.finished = finished
    }
}
