internal import Files
public import Foundation
internal import GRDB
internal import Hashing
@_exported public import Records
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
    /// The locks by which this process reserves videos against other processes; nil if the store is read-only.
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
        self.path = path
        self.busySeconds = busySeconds
        self.clock = clock
        usedSubsets = UsedSubsets()
        folder = URL(fileURLWithPath: path).standardizedFileURL.deletingLastPathComponent().path
        guard URL(fileURLWithPath: path).path.utf8.count <= Self.longestPath else {
            throw StoreError.longPath(path: path, limit: Self.longestPath)
        }
        try SQLiteLibrary.require(for: path)
        var abortedDecodings: [AbortedDecoding] = []
        switch access {
        case .readOnly:
            claims = nil
            database = try StoreFile(path, busySeconds: busySeconds).openForReading()
        case .readWrite:
            let claims = try ClaimFile(store: path)
            self.claims = claims
            abortedDecodings = try claims.join(store: path)
            database = try StoreFile(path, busySeconds: busySeconds, maximumPages: maximumPages)
                .open(keeping: CopyBeforeUpgrade(of: path))
        }
        formerFolders = try StoreError.translating(path, busySeconds) { [database, folder] in
            try Self.folders(otherThan: folder, in: database)
        }
        try record(abortedDecodings)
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
