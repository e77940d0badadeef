internal import Foundation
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
    ///   - path: that of the database. A default results folder gets its name only when it is made.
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

    /// Whether a connection that has waited so long goes on.
    ///
    /// - Parameter limit: applies unless a command works on this database.
    static func continues(at path: String, after seconds: Double, limit: Double) -> Bool {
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
