internal import Foundation
internal import GRDB
internal import Synchronization

/// While this lives, the connections to one database wait for other programs without a time limit.
///
/// SQLite commits only when no reader is active, so an open cursor in a notebook would otherwise end a sweep of days. A command opens
/// its database in many places and on many threads, so they find this by the database's path.
package final class DatabaseWait {
    fileprivate final class Rule: Sendable {
        let path: @Sendable () -> String
        let announce: @Sendable () -> Void
        let isInterrupted: @Sendable () -> Bool
        let hasAnnounced = Atomic(false)

        init(
            path: @escaping @Sendable () -> String, announce: @escaping @Sendable () -> Void,
            isInterrupted: @escaping @Sendable () -> Bool
        ) {
            self.path = path
            self.announce = announce
            self.isInterrupted = isInterrupted
        }
    }

    private static let rules = Mutex<[Rule]>([])
    /// The command's own processes lock the database for shorter times. It waits for those even after an interruption.
    private static let usualSeconds = 3.0

    private let rule: Rule

    /// - Parameters:
    ///   - path: returns the path of the database. It is a closure, because a default results folder is named only when it is
    ///     made.
    ///   - announce: called once, on any thread, when a wait becomes long.
    ///   - isInterrupted: ends a long wait with `StoreError.locked`.
    package init(
        for path: @escaping @Sendable () -> String, announce: @escaping @Sendable () -> Void,
        isInterrupted: @escaping @Sendable () -> Bool
    ) {
        let rule = Rule(path: path, announce: announce, isInterrupted: isInterrupted)
        self.rule = rule
        Self.rules.withLock { $0.append(rule) }
    }

    deinit { Self.rules.withLock { [rule] in $0.removeAll { $0 === rule } } }

    /// Whether SQLite's busy handler goes on after a further pause.
    ///
    /// - Parameters:
    ///   - seconds: how long it has waited for this lock.
    ///   - limit: applies unless a command works on this database.
    static func continuesInHandler(at path: String, after seconds: Double, limit: Double) -> Bool {
        guard let deadline = attemptDeadline else { return continues(at: path, after: seconds, limit: limit) }
        return ContinuousClock.now < deadline
    }

    /// The time at which the present attempt to write stops waiting, or nil while reading.
    @TaskLocal private static var attemptDeadline: ContinuousClock.Instant?
    /// This is long enough for the queries of other commands, and far less than readers wait.
    private static let attemptSeconds = 1.0

    /// Runs `write`, and runs it again if another program has kept it from committing.
    ///
    /// A writer that waits inside SQLite keeps all new readers out. So it soon gives up, which rolls its transaction back, and waits here.
    static func writing<Result>(
        to database: DatabaseQueue, at path: String, limit: Double, _ write: () throws -> Result
    ) throws -> Result {
        let start = ContinuousClock.now
        while true {
            do {
                return try $attemptDeadline.withValue(
                    .now + .seconds(min(attemptSeconds, limit)), operation: write)
            } catch let busy as DatabaseError where busy.resultCode == .SQLITE_BUSY {
                repeat {
                    guard continues(at: path, after: (.now - start) / .seconds(1), limit: limit) else {
                        throw busy
                    }
                    Thread.sleep(forTimeInterval: 0.2)
                } while try !isFree(database)
            }
        }
    }

    private static func isFree(_ database: DatabaseQueue) throws -> Bool {
        do {
            try $attemptDeadline.withValue(.now) {
                try database.unsafeReentrantWrite { try $0.inTransaction(.exclusive) { .rollback } }
            }
            return true
        } catch let busy as DatabaseError where busy.resultCode == .SQLITE_BUSY {
            return false
        }
    }

    private static func continues(at path: String, after seconds: Double, limit: Double) -> Bool {
        guard seconds >= min(usualSeconds, limit) else { return true }
        let database = URL(fileURLWithPath: path).standardizedFileURL.path
        let all = rules.withLock { $0 }
        let rule = all.last { URL(fileURLWithPath: $0.path()).standardizedFileURL.path == database }
        guard let rule, seconds >= usualSeconds else { return seconds < limit }
        if rule.isInterrupted() { return false }
        if !rule.hasAnnounced.exchange(true, ordering: .relaxed) { rule.announce() }
        return true
    }
}
