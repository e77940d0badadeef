internal import CProcess
internal import Files
public import Foundation
internal import GRDB
internal import Hashing
@_exported public import Records
internal import Glibc
internal import Synchronization

/// The results database: runs, videos, features and scores in one SQLite file.
///
/// Results are stored in transactions. Whenever the process ends, the file contains all finished results and no partial
/// ones. No other file is needed. Several processes on one machine can use a store at the same time.
public final class Store: Sendable {
    /// How the file is opened.
    public enum Access: Sendable {
        /// Create the file if necessary, and migrate it to the current version.
        case readWrite
        case readOnly
    }

    /// Path of the file.
    package let path: String
    let folder: String
    /// Other folders that the store was used in before it was moved or copied.
    private let formerFolders: [String]
    let database: DatabaseQueue
    let claims: ClaimFile?
    let busySeconds: Double
    let clock: @Sendable () -> Date
    /// The last experiment that was started through this object.
    let startedExperiment = Mutex<Int64?>(nil)
    /// The last request that was recorded through this object, and the experiment that it has started or continued.
    let recordedRequest = Mutex<(request: ExperimentRequest, experiment: Int64?)?>(nil)
    let usedSubsets: UsedSubsets

    /// Opens the store at `path`.
    ///
    /// - Parameters:
    ///   - busySeconds: how long to wait for another process that is writing.
    ///   - maximumPages: limit of the file's size in pages, to test a full disk.
    ///   - clock: source of the timestamps.
    /// - Throws: `StoreError` if the file is not a store, is newer than this version, is locked, is in use on another
    ///   machine, or cannot be written.
    public init(
        path: String, access: Access = .readWrite, busySeconds: Double = 30, maximumPages: Int? = nil,
        clock: @escaping @Sendable () -> Date = { Date() }
    ) throws {
        (self.path, self.busySeconds, self.clock) = (path, busySeconds, clock)
        usedSubsets = UsedSubsets()
        folder = URL(fileURLWithPath: path).standardizedFileURL.deletingLastPathComponent().path
        guard URL(fileURLWithPath: path).path.utf8.count <= Self.longestPath else {
            throw StoreError.longPath(path: path, limit: Self.longestPath)
        }
        try SQLiteLibrary.require(for: path)
        var deaths: [Death] = []
        switch access {
        case .readOnly:
            claims = nil
            database = try StoreFile(path, busySeconds: busySeconds).openForReading()
        case .readWrite:
            let claims = try ClaimFile(store: path)
            self.claims = claims
            deaths = try claims.join(store: path)
            database = try StoreFile(path, busySeconds: busySeconds, maximumPages: maximumPages)
                .open(keeping: CopyBeforeUpgrade(of: path))
        }
        formerFolders = try StoreError.translating(path, busySeconds) { [database, folder] in
            try Self.folders(otherThan: folder, in: database)
        }
        try record(deaths)
    }

    /// Opens the database of another results folder, without waiting for it and without leaving a trace beside it.
    ///
    /// - Throws: `StoreError` if it is busy, damaged or of another format. It is never migrated or repaired.
    package init(neighbourAt path: String) throws {
        self.path = path
        folder = URL(fileURLWithPath: path).standardizedFileURL.deletingLastPathComponent().path
        claims = nil
        busySeconds = 0.25
        clock = { Date() }
        usedSubsets = UsedSubsets()
        database = try StoreFile(path, busySeconds: busySeconds).openWithoutTraces()
        formerFolders = try StoreError.translating(path, busySeconds) { [database, folder] in
            try Self.folders(otherThan: folder, in: database)
        }
    }

    private static func folders(otherThan folder: String, in database: DatabaseQueue) throws -> [String] {
        try database.unsafeRead {
            try String.fetchAll($0, sql: "SELECT folder FROM location WHERE folder <> ?", arguments: [folder])
        }
    }

    /// Creates a read-only store that stands in for `store`, and reads from a copy of its database.
    init(_ store: Store, reading copy: DatabaseQueue) {
        path = store.path
        folder = store.folder
        formerFolders = store.formerFolders
        database = copy
        claims = nil
        busySeconds = store.busySeconds
        clock = store.clock
        usedSubsets = store.usedSubsets
    }

    /// SQLite's limit, less the ending of the journal's name.
    private static let longestPath = 500

    /// The present moment as rows hold it, such as `2026-03-01T12:30:00Z`.
    func now() -> String { clock().formatted(.iso8601) }

    /// Runs `body` on one state of the store. GRDB's own `read` switches `query_only` on and off, after which SQLite compiles
    /// every cached statement again.
    func read<Result>(_ body: (Database) throws -> Result) throws -> Result {
        try transaction(body) { try $0.transaction(.deferred, body) }
    }

    /// Runs `body` in one immediate transaction. It runs again if a reader has kept that from committing.
    func write<Result>(_ body: (Database) throws -> Result) throws -> Result {
        try transaction(body) { connection in
            try waitingForReaders { try connection.transaction(.immediate, body) }
        }
    }

    /// Runs `body` as a part of the open transaction, or else has `begin` run it in a new one.
    private func transaction<Result>(
        _ body: (Database) throws -> Result, otherwise begin: (Database) throws -> Result
    )
        throws -> Result
    {
        try StoreError.translating(path, busySeconds) {
            try database.unsafeReentrantWrite { try $0.isInsideTransaction ? body($0) : begin($0) }
        }
    }

    private func waitingForReaders<Result>(_ write: () throws -> Result) throws -> Result {
        try DatabaseWait.writing(to: database, at: path, limit: busySeconds, write)
    }

    /// Stores all that `body` does in one transaction: everything or, if it throws, nothing.
    package func together(_ body: () throws -> Void) throws { try write { _ in try body() } }

    /// Runs a query and converts its rows one by one. Fetching all rows first would take many times the memory of the results.
    func fetch<Value>(
        _ sql: String, arguments: StatementArguments = [], _ make: (Row) throws -> Value
    ) throws -> [Value] {
        try StoreError.translating(path, busySeconds) {
            // One statement is a transaction by itself.
            try database.unsafeReentrantRead { database in
                let rows = try Row.fetchCursor(database.cachedStatement(sql: sql), arguments: arguments)
                var found: [Value] = []
                while let row = try rows.next() { found.append(try make(row)) }
                return found
            }
        }
    }

    /// Runs `body` on the writing connection without a transaction, for statements such as `ATTACH` and `VACUUM`.
    func outsideTransaction(_ body: (Database) throws -> Void) throws {
        try StoreError.translating(path, busySeconds) {
            try database.writeWithoutTransaction { connection in
                try waitingForReaders { try body(connection) }
            }
        }
    }

    /// Closes the file and releases all claims.
    package func close() throws {
        defer { claims?.leave() }
        try StoreError.translating(path, busySeconds) { try database.close() }
    }
}

extension Database {
    typealias Columns = KeyValuePairs<String, (any DatabaseValueConvertible)?>

    fileprivate func transaction<Result>(_ kind: TransactionKind, _ body: (Database) throws -> Result) throws
        -> Result
    {
        var result: Result?
        try inTransaction(kind) {
            result = try body(self)
            return .commit
        }
        guard let result else { preconditionFailure("a committed transaction has a result") }
        return result
    }

    /// Runs a cached statement. It is compiled only once, which matters for statements that run for every video.
    func run(_ sql: String, _ arguments: StatementArguments) throws {
        try cachedStatement(sql: sql).execute(arguments: arguments)
    }

    /// Runs a cached query that returns one integer, or nil if there is no row.
    func number(_ sql: String, _ arguments: StatementArguments) throws -> Int64? {
        try Int64.fetchOne(cachedStatement(sql: sql), arguments: arguments)
    }

    /// Adds a row.
    ///
    /// - Parameters:
    ///   - conflict: the resolution if the row exists already.
    ///   - clause: text that ends the statement, such as an `ON CONFLICT` clause.
    func insert(
        or conflict: ConflictResolution = .abort, into table: String, _ row: Columns, _ clause: String = ""
    ) throws {
        let names = row.map(\.key).joined(separator: ", ")
        let placeholders = row.map { _ in "?" }.joined(separator: ", ")
        try run(
            "INSERT OR \(conflict.rawValue) INTO \(table) (\(names)) VALUES (\(placeholders)) \(clause)",
            StatementArguments(row.map(\.value)))
    }

    /// Returns the id of a row, and inserts the row if it does not exist yet.
    ///
    /// - Parameter keys: the number of leading columns that identify the row.
    func identifier(in table: String, keys: Int = 1, _ row: Columns) throws -> Int64 {
        let condition = row.prefix(keys).map { "\($0.key) = ?" }.joined(separator: " AND ")
        let values = StatementArguments(row.prefix(keys).map(\.value))
        if let known = try number("SELECT id FROM \(table) WHERE \(condition)", values) { return known }
        try insert(into: table, row)
        return lastInsertedRowID
    }
}

extension Store {
    /// Returns the paths of the stores in a results folder and in the folders in it.
    package static func paths(in folder: String) -> [String] {
        let names = FolderAlias.otherNames(in: folder)
        return (["store.sqlite"] + names.map { "\($0)/store.sqlite" }).map { "\(folder)/\($0)" }
            .filter { FileManager.default.fileExists(atPath: $0) }
    }

    /// Returns the absolute path of a video recorded in this store. A file that has moved together with the store is found at its
    /// new place.
    package func absolute(_ path: String) -> String {
        guard path.hasPrefix("/") else { return folder + "/" + path }
        guard !formerFolders.isEmpty, !FileManager.default.fileExists(atPath: path) else { return path }
        return moved(path) ?? path
    }

    /// Returns the new path of a file that has moved together with the database, or nil if no such file exists.
    private func moved(_ path: String) -> String? {
        pathsAfterMove(of: path).first(where: FileManager.default.fileExists)
    }

    /// Where a path would be if it had moved with the store, from each of its former folders.
    package func pathsAfterMove(of path: String) -> [String] {
        formerFolders.compactMap { RelativePath.moved(path, with: $0, to: folder) }
    }

    /// Returns `path` as the store records it: relative if it is inside the store's folder, otherwise absolute.
    package func recorded(_ path: String) -> String {
        // A stamp finds the full path of most files without a `URL`, which takes far longer.
        let full = FileStamp.current(path).path
        return full.hasPrefix(folder + "/") ? String(full.dropFirst(folder.count + 1)) : full
    }
}

/// Opens the SQLite file of a store.
struct StoreFile {
    private let path: String
    private let busySeconds: Double
    private let maximumPages: Int?

    init(_ path: String, busySeconds: Double, maximumPages: Int? = nil) {
        (self.path, self.busySeconds, self.maximumPages) = (path, busySeconds, maximumPages)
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
            } catch let error as DatabaseError where error.resultCode == .SQLITE_BUSY {
                // On a disk without locks nobody can be writing.
                guard lacksLocks else { throw error }
            }
            return try openCopy()
        }
    }

    /// Opens a file that needs no repair and no migration.
    func openWithoutTraces() throws -> DatabaseQueue {
        // A journal is gone within moments unless its writer was killed. SQLite would then roll it back when it attaches the file.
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
        if application != Migrations.applicationID, application != 0 || tables > 0 {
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
