internal import GRDB

/// Why a store cannot be used. Every text names the file, what was expected, what was found and what to do.
package enum StoreError: Error, Sendable, Equatable {
    case absent(path: String)
    /// The file is not an SQLite database, or belongs to another program.
    case notAStore(path: String, found: String)
    /// The store was written by a later version.
    case newerVersion(path: String, supported: Int, found: Int)
    case notWritable(path: String, found: String)
    case notReadable(path: String, found: String)
    case longPath(path: String, limit: Int)
    /// A process on another machine is using the store.
    case usedElsewhere(path: String, by: WorkingProcess)
    /// Another process works on a different experiment.
    case otherExperiment(path: String)
    case withoutLocks(path: String, found: String)
    /// Another process locked the store for too long.
    case locked(path: String, seconds: Double)
    case full(path: String)
    case damaged(path: String, found: String)
    case failed(path: String, found: String)
    case noSuchRun(path: String, run: String, known: [Int64])
    /// Two stores contain different data for the same item.
    case differs(path: String, other: String, what: String, found: [String])
}

extension StoreError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .absent(let path):
            "\(path): no such database. `i2vbench runs` lists results; folders of videos are compared with `i2vbench score A B`."
        case .notAStore(let path, let found):
            "\(path): expected an i2vbench database, found \(found). Choose another file or folder; this "
                + "one was not changed."
        case .newerVersion(let path, let supported, let found):
            "\(path): expected database version \(supported) or older, found \(found), written by a newer "
                + "i2vbench. Update i2vbench, or choose another file or folder."
        case .notWritable(let path, let found):
            "\(path): cannot be written (\(found)). Check the permissions of the file and its folder, or "
                + "choose another folder with --out."
        case .notReadable(let path, let found):
            "\(path): cannot be read (\(found)). Check the permissions of the file and its folders."
        case .longPath(let path, let limit):
            "\(path): the path has \(path.utf8.count) bytes; SQLite allows \(limit). Name a shorter one "
                + "with --out."
        case .usedElsewhere(let path, let process):
            "\(path): \(process) is using this database, and machines cannot share a database. Run one shard "
                + "per machine, `i2vbench sweep PLAN --shard 1/2 --out FOLDER`, and join them with `i2vbench "
                + "merge`."
        case .otherExperiment(let path):
            "\(path): another experiment is running in this database. Wait until it has ended, or name another "
                + "folder with --out."
        case .withoutLocks(let path, let found):
            "\(path): a database needs file locks, which this file system does not support (\(found)). Name "
                + "a folder on a local disk with --out."
        case .locked(let path, let seconds):
            "\(path): the database has been locked for \(Int(seconds.rounded())) seconds by another process,"
                + " or this file system does not support file locks. Wait for the process or end it, or copy "
                + "the database to a local disk; finished work is kept."
        case .full(let path):
            "\(path): the disk is full. Free some space and run the same command again; finished work is kept. "
                + "`i2vbench cache prune` makes the database smaller and needs 100 KB for that."
        case .damaged(let path, let found):
            "\(path): the database is damaged (\(found)). Restore a copy, or save what is readable with "
                + "`sqlite3 \(path) .recover`."
        case .failed(let path, let found):
            "\(path): SQLite reports: \(found)."
        case .noSuchRun(let path, let run, let known):
            "\(path): no run \(run); "
                + (known.isEmpty
                    ? "the database holds no runs."
                    : "the database holds \(known.map(String.init).joined(separator: ", ")).")
        case .differs(let path, let other, let what, let found):
            """
            \(path) and \(other) cannot be merged: both have \(what), with different contents \
            (\(found.joined(separator: " and "))). Run one of them again with the same version on the same \
            kind of machine.

            """
        }
    }
}

extension StoreError {
    /// Runs `body` and says what SQLite's errors mean for the store at `path`.
    static func translating<Result>(
        _ path: String, _ busySeconds: Double, _ body: () throws -> Result
    ) throws -> Result {
        do {
            return try body()
        } catch let error as DatabaseError {
            throw StoreError(error, path: path, busySeconds: busySeconds)
        }
    }

    /// Converts an SQLite error into the error for the user of the database at `path`.
    init(_ error: DatabaseError, path: String, busySeconds: Double) {
        let text = error.message ?? "result code \(error.resultCode.rawValue)"
        switch error.resultCode {
        case .SQLITE_FULL: self = .full(path: path)
        case .SQLITE_BUSY, .SQLITE_LOCKED: self = .locked(path: path, seconds: busySeconds)
        case .SQLITE_READONLY, .SQLITE_CANTOPEN, .SQLITE_PERM: self = .notWritable(path: path, found: text)
        case .SQLITE_NOTADB: self = .notAStore(path: path, found: "a file that is no SQLite database")
        case .SQLITE_CORRUPT: self = .damaged(path: path, found: text)
        default: self = .failed(path: path, found: error.description)
        }
    }
}
