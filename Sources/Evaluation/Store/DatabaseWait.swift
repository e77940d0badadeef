internal import Foundation
internal import GRDB
internal import Synchronization

/// Makes the connections to one database wait for other programs' locks without a time limit, for as long as this object
/// lives.
///
/// SQLite commits only when no reader is active. A query that the user has left open in a notebook would therefore make a
/// write time out, and end a sweep that has run for days. A command prevents that by creating a `DatabaseWait`. It opens its
/// database in many places and on many threads, so the object registers a `Rule` in a global list, where every connection
/// looks it up by the database's path.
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
    /// A wait of up to this many seconds is normal, because the command's own processes also lock the database briefly. It is
    /// not announced, and an interruption does not end it.
    private static let normalWaitSeconds = 3.0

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
        guard let deadline = attemptDeadline else {
            return keepsWaiting(at: path, after: seconds, limit: limit)
        }
        return ContinuousClock.now < deadline
    }

    /// The time at which the present attempt to write stops waiting, or nil while reading.
    @TaskLocal private static var attemptDeadline: ContinuousClock.Instant?
    /// How long one attempt to write waits inside SQLite. The queries of other commands end within this time, and readers
    /// that the attempt blocks wait far longer before they give up.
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
                    guard keepsWaiting(at: path, after: (.now - start) / .seconds(1), limit: limit) else {
                        throw busy
                    }
                    Thread.sleep(forTimeInterval: 0.2)
                } while try !canLockExclusively(database)
            }
        }
    }

    private static func canLockExclusively(_ database: DatabaseQueue) throws -> Bool {
        do {
            try $attemptDeadline.withValue(.now) {
                try database.unsafeReentrantWrite { try $0.inTransaction(.exclusive) { .rollback } }
            }
            return true
        } catch let busy as DatabaseError where busy.resultCode == .SQLITE_BUSY {
            return false
        }
    }

    /// Whether to keep waiting for a lock after `seconds`. Without a rule for the database, the wait ends at `limit`. With
    /// one, a long wait is announced once, and goes on until the user interrupts it.
    private static func keepsWaiting(at path: String, after seconds: Double, limit: Double) -> Bool {
        guard seconds >= min(normalWaitSeconds, limit) else { return true }
        let database = URL(fileURLWithPath: path).standardizedFileURL.path
        let registeredRules = rules.withLock { $0 }
        let rule = registeredRules.last {
            URL(fileURLWithPath: $0.path()).standardizedFileURL.path == database
        }
        let isWithinLimit = seconds < limit
        let isLongWait = seconds >= normalWaitSeconds
        guard let rule, isLongWait else { return isWithinLimit }

        if rule.isInterrupted() { return false }
        if !rule.hasAnnounced.exchange(true, ordering: .relaxed) { rule.announce() }
        return true
    }
}
