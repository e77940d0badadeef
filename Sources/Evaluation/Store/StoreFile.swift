internal import CProcess
internal import Files
internal import Foundation
internal import GRDB
internal import Glibc

/// Opens the SQLite file of a results database, and checks that it is one.
///
/// `open` is for writing, and creates or upgrades the file. `openForReading` never changes the file, and reads an upgraded
/// temporary copy if it must. `openWithoutTraces` is for the databases of other results folders, and throws instead of making
/// a copy.
struct StoreFile {
    private let path: String
    private let busySeconds: Double
    private let maximumPages: Int?

    init(_ path: String, busySeconds: Double, maximumPages: Int? = nil) {
        self.path = path
        self.busySeconds = busySeconds
        self.maximumPages = maximumPages
    }

    private func configuration(isReadOnly: Bool) -> Configuration {
        var configuration = Configuration()
        configuration.busyMode = .callback { [self] tries in
            let pause = 0.01
            Thread.sleep(forTimeInterval: pause)
            // No wait helps on a disk without locks.
            if tries == 100, lacksLocks { return false }
            return DatabaseWait.continuesInHandler(at: path, after: Double(tries) * pause, limit: busySeconds)
        }
        configuration.label = "store"
        configuration.readonly = isReadOnly
        guard !isReadOnly else { return configuration }
        configuration.acceptsDoubleQuotedStringLiterals = SQLiteLibrary.needsDoubleQuotedStrings
        configuration.prepareDatabase { [maximumPages] database in
            for function in Schema.seedFunctions { database.add(function: function) }
            // This lets a new database shrink in steps. It is skipped for an existing file, which the pragma would write to.
            if try Int.fetchOne(database, sql: "PRAGMA page_count") == 0 {
                try database.execute(sql: "PRAGMA auto_vacuum = INCREMENTAL")
            }
            // Nothing in here is secret, and overwriting what was deleted takes space in the journal.
            try database.execute(sql: "PRAGMA secure_delete = OFF")
            // A cut of the power may undo the last transactions, never a part of one.
            try database.execute(sql: "PRAGMA synchronous = NORMAL")
            if let maximumPages { try database.execute(sql: "PRAGMA max_page_count = \(maximumPages)") }
        }
        return configuration
    }

    /// Opens the file for writing, and creates or migrates it if necessary. If several processes do so at once, one succeeds
    /// and the others try again.
    ///
    /// Everything is in this one file between transactions: a write-ahead log, as older versions used, would hold what
    /// was done last, and could not be read from folders without write permission.
    ///
    /// - Parameter copy: where a store of an earlier version is copied to before it changes; nil for nowhere.
    func open(keeping copy: CopyBeforeUpgrade? = nil) throws -> DatabaseQueue {
        try StoreError.translating(path, busySeconds) {
            let deadline = Date().addingTimeInterval(busySeconds)
            while true {
                do {
                    let queue = try DatabaseQueue(path: path, configuration: configuration(isReadOnly: false))
                    let version = try checkedVersion(queue)
                    try queue.writeWithoutTransaction { try $0.execute(sql: "PRAGMA journal_mode = DELETE") }
                    if version < Migrations.currentVersion {
                        if version > 0 { try copy?.make(from: queue) }
                        try DatabaseWait.writing(to: queue, at: path, limit: busySeconds) {
                            try Migrations.migrator.migrate(queue)
                        }
                    }
                    return queue
                } catch is Migrations.AppliedMeanwhile {
                    continue
                } catch let error as DatabaseError
                    where [.SQLITE_BUSY, .SQLITE_LOCKED].contains(error.resultCode) && Date() < deadline
                {
                    Thread.sleep(forTimeInterval: 0.02)
                }
            }
        }
    }

    /// Opens the file for reading without changing it. If a killed process or an older version has left it in a state that
    /// cannot be read like that, a repaired and migrated copy is read instead.
    func openForReading() throws -> DatabaseQueue {
        guard FileManager.default.fileExists(atPath: path) else { throw StoreError.absent(path: path) }
        guard access(path, R_OK) == 0 else {
            throw StoreError.notReadable(path: path, found: String(cString: strerror(errno)))
        }
        return try StoreError.translating(path, busySeconds) {
            do {
                if let queue = try openAsItIs() { return queue }
            } catch let error as DatabaseError
                where [.SQLITE_CANTOPEN, .SQLITE_READONLY, .SQLITE_IOERR].contains(error.resultCode)
            {
                // The file may need a repair, which a read-only connection cannot make. The copy below gets it.
            } catch let error as DatabaseError where error.resultCode == .SQLITE_BUSY {
                // On a disk without locks nobody can be writing.
                guard lacksLocks else { throw error }
            }
            return try openCopy()
        }
    }

    /// Opens a file that needs no repair and no migration.
    func openWithoutTraces() throws -> DatabaseQueue {
        // A journal is gone within moments unless its writer was killed. SQLite would then roll it back when it attaches the
        // file, which would change another folder's database.
        let deadline = Date().addingTimeInterval(busySeconds)
        while access(path + "-journal", F_OK) == 0 {
            guard Date() < deadline else { throw StoreError.locked(path: path, seconds: busySeconds) }
            usleep(10_000)
        }

        // Even a reader makes files beside the write-ahead log of early formats, so the version is read from the file's header.
        let header = try? FileHandle(forReadingAtPath: path)?.read(upToCount: Self.versionBytes.upperBound)
        if let header, header.starts(with: "SQLite".utf8), header.count == Self.versionBytes.upperBound {
            let version = header[Self.versionBytes].reduce(0) { $0 << 8 + Int($1) }
            guard (Migrations.firstReusableVersion...Migrations.currentVersion).contains(version) else {
                throw StoreError.newerVersion(
                    path: path, supported: Migrations.currentVersion, found: version)
            }
        }
        guard let queue = try StoreError.translating(path, busySeconds, openForReuse) else {
            throw StoreError.notAStore(path: path, found: "an empty file")
        }
        return queue
    }

    /// Where the header of an SQLite file has `user_version`, with the highest byte first.
    private static let versionBytes = 60..<64

    /// Whether the disk refuses file locks, which SQLite cannot tell from a file that another process has locked. Tried
    /// on a new file beside the store, since closing the store's own would give up locks of this process.
    var lacksLocks: Bool {
        let trial = path + "-trial-\(UUID().uuidString)"
        let descriptor = Glibc.open(trial, O_RDWR | O_CREAT | O_EXCL | O_CLOEXEC, 0o600)
        guard descriptor >= 0 else { return false }
        defer {
            close(descriptor)
            unlink(trial)
        }
        return cprocess_check_locks(descriptor, 0) != 0
    }

    /// Opens the file read-only. Returns nil for a database of an earlier version.
    func openAsItIs() throws -> DatabaseQueue? { try openAsItIs(since: Migrations.currentVersion) }

    /// Opens the file read-only to reuse its videos, scores, features and file hashes. Returns nil if its version is too old
    /// for that.
    func openForReuse() throws -> DatabaseQueue? { try openAsItIs(since: Migrations.firstReusableVersion) }

    private func openAsItIs(since oldestVersion: Int) throws -> DatabaseQueue? {
        let queue = try DatabaseQueue(path: path, configuration: configuration(isReadOnly: true))
        if try checkedVersion(queue) >= oldestVersion { return queue }
        try queue.close()
        return nil
    }

    /// Opens a migrated temporary copy, which disappears when it is closed.
    private func openCopy() throws -> DatabaseQueue {
        try withCopy { copy in
            let queue = try DatabaseQueue(path: copy, configuration: configuration(isReadOnly: true))
            // SQLite opens the file when it is first read.
            _ = try checkedVersion(queue)
            return queue
        }
    }

    /// Runs `body` with the path of a copy in the current version.
    func withCopy<Result>(_ body: (String) throws -> Result) throws -> Result {
        let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        let copy = folder.appendingPathComponent("store.sqlite").path
        defer { try? FileManager.default.removeItem(at: folder) }
        do {
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            for ending in ["", "-journal", "-wal"] where FileManager.default.fileExists(atPath: path + ending)
            {
                try FileManager.default.copyItem(atPath: path + ending, toPath: copy + ending)
            }
        } catch {
            throw StoreError.notReadable(path: path, found: error.systemReason)
        }
        chmod(copy, 0o600)
        try StoreFile(copy, busySeconds: busySeconds).open().close()
        return try body(copy)
    }

    /// The version of the store's layout. Refuses files of other programs and of later versions before anything in them
    /// is changed.
    private func checkedVersion(_ queue: DatabaseQueue) throws -> Int {
        let (application, version, tables) = try queue.read { database in
            (
                try Int.fetchOne(database, sql: "PRAGMA application_id") ?? 0,
                try Int.fetchOne(database, sql: "PRAGMA user_version") ?? 0,
                // The list of migrations comes before the first of them, in a transaction of its own.
                try Int.fetchOne(
                    database,
                    sql: "SELECT count(*) FROM sqlite_schema WHERE type = 'table' AND name NOT GLOB 'grdb_*'")
                    ?? 0
            )
        }
        let isEmpty = application == 0 && tables == 0
        if application != Migrations.applicationID, !isEmpty {
            throw StoreError.notAStore(
                path: path,
                found:
                    "an SQLite database of another program (application_id \(application), \(tables) tables)")
        }
        if (1..<Migrations.firstVersion).contains(version) {
            throw StoreError.notAStore(path: path, found: "a database from before version 0.1.0")
        }
        if version > Migrations.currentVersion {
            throw StoreError.newerVersion(path: path, supported: Migrations.currentVersion, found: version)
        }
        return version
    }
}
