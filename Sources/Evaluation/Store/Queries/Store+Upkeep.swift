internal import Foundation
internal import GRDB

/// Shrinks the database by removing cached features, and checks its integrity.
extension Store {
    /// The result of pruning. All sizes are in bytes.
    package struct Pruning: Sendable, Hashable, Codable {
        /// Number of removed features.
        package var removed: Int
        /// Size of the removed features.
        package var freed: Int
        /// Number of remaining features.
        package var kept: Int
        /// Size of the remaining features.
        package var bytes: Int
        /// Unused space in the file, which is left if the disk has no room to rewrite the file. New results will fill
        /// it.
        package var unused: Int
    }

    /// Removes the oldest features until the rest takes at most `limit` bytes, and reduces the size of the file.
    ///
    /// It works in small steps, so that it also succeeds on an almost full disk. Scores and set values are kept.
    /// Removed features are computed again when needed.
    package func prune(to limit: Int) throws -> Pruning {
        let before = try featureTotals()
        var freed = 0
        try inPortions { portion in
            let removed = try removeOldest(portion, upTo: before.bytes - limit - freed)
            freed += removed
            try giveBackSpace()
            return removed > 0
        }
        let after = try featureTotals()
        if after.count < before.count { try rewriteOldFile() }
        return Pruning(
            removed: before.count - after.count, freed: before.bytes - after.bytes, kept: after.count,
            bytes: after.bytes, unused: try unusedBytes())
    }

    /// Calls `work` with portions of 1, 2, 4, …, and with smaller ones if the disk has no room for SQLite's journal.
    ///
    /// - Parameter work: does one portion of the given size, and returns whether more may be left.
    /// - Throws: `StoreError.full` where there is no room for a portion of 1.
    private func inPortions(_ work: (Int) throws -> Bool) throws {
        var portion = 1
        while true {
            do {
                guard try work(portion) else { return }
                portion *= 2
            } catch StoreError.full where portion > 1 {
                portion = max(1, portion / 4)
            }
        }
    }

    /// Removes up to `count` of the oldest features, and stops early once `bytes` are freed. Returns the freed bytes.
    private func removeOldest(_ count: Int, upTo bytes: Int) throws -> Int {
        try write { database in
            let features = try Row.fetchCursor(
                database, sql: "SELECT id, length(elements) AS bytes FROM feature ORDER BY id LIMIT ?",
                arguments: [count])
            var lastID: Int64?
            var removed = 0
            while removed < bytes, let feature = try features.next() {
                lastID = feature["id"]
                removed += feature["bytes"] as Int
            }
            try database.execute(sql: "DELETE FROM feature WHERE id <= ?", arguments: [lastID])
            return removed
        }
    }

    /// Cuts unused pages off the file. Where there is no room for that, new results will fill them.
    private func giveBackSpace() throws {
        do {
            try inPortions { pages in
                var unused = 0
                try outsideTransaction { database in
                    _ = try Row.fetchAll(database, sql: "PRAGMA incremental_vacuum(\(pages))")
                    unused = try Int.fetchOne(database, sql: "PRAGMA freelist_count") ?? 0
                    // A file of an earlier version keeps them until it is written anew.
                    if try Int.fetchOne(database, sql: "PRAGMA auto_vacuum") == 0 { unused = 0 }
                }
                return unused > 0
            }
        } catch StoreError.full {}
    }

    /// Rewrites a database of an earlier version with `VACUUM`, so that it can shrink in steps. That needs as much free space
    /// as the remaining data.
    private func rewriteOldFile() throws {
        try outsideTransaction { database in
            guard try Int.fetchOne(database, sql: "PRAGMA auto_vacuum") == 0 else { return }
            do {
                try database.execute(sql: "PRAGMA auto_vacuum = INCREMENTAL")
                try database.execute(sql: "VACUUM")
            } catch let error as DatabaseError where error.resultCode == .SQLITE_FULL {
                // The result says how much is unused.
            }
        }
    }

    private func unusedBytes() throws -> Int {
        try read { database in
            let pages = try Int.fetchOne(database, sql: "PRAGMA freelist_count") ?? 0
            return try pages * (Int.fetchOne(database, sql: "PRAGMA page_size") ?? 0)
        }
    }
}

extension Store {
    /// Checks the file and returns all problems: errors of SQLite's integrity check, broken references and missing
    /// video files.
    package func problems() throws -> [String] {
        let (integrity, references, files) = try read { database in
            (
                try String.fetchAll(database, sql: "PRAGMA integrity_check"),
                try Row.fetchAll(database, sql: "PRAGMA foreign_key_check"),
                try String.fetchAll(
                    database, sql: "SELECT path FROM video WHERE status = 'finished' ORDER BY id")
            )
        }
        var found = integrity.filter { $0 != "ok" }
        found += references.map { row in
            let table: String = row[0]
            let parent: String = row[2]
            return "a row of \(table) refers to a row of \(parent) that does not exist"
        }
        found += files.filter { !FileManager.default.fileExists(atPath: absolute($0)) }
            .map { "the video \($0) is recorded as finished and is not there" }
        return found
    }

    /// Rows of a query as text, for tests that compare whole stores.
    package func rows(_ sql: String) throws -> [String] {
        try read { database in
            try Row.fetchAll(database, sql: sql).map { row in
                row.databaseValues.map { $0.isNull ? "NULL" : "\($0)" }.joined(separator: " | ")
            }
        }
    }

}
