internal import GRDB

/// The sweep that a run belongs to, as its plan records it.
package struct SweepRecord: Sendable, Hashable, Codable {
    package var name: String
    /// The names of all suites of the plan, in its order; nil if the command left some out of the plan itself.
    package var suites: [String]?

    package init(name: String, suites: [String]?) {
        self.name = name
        self.suites = suites
    }
}

/// What a results folder stands for: the last requested sweep with all its suites, or else the last requested run.
package struct CurrentRuns: Sendable {
    package struct Suite: Sendable {
        /// The folder of its report.
        package var name: String
        /// Its last requested run; nil if it has not been run yet.
        package var run: Int64?
    }

    /// nil for an empty store.
    package var latest: Int64?
    /// nil in stores of earlier versions.
    package var sweepName: String?
    /// In the order of the plan; empty if the latest run is no part of a sweep.
    package var suites: [Suite] = []
}

extension Store {
    /// The same as the SQL view `runs` calls current.
    package func currentRuns() throws -> CurrentRuns {
        struct Entry {
            var id: Int64
            var suite: String?
            var sweep: String?
        }
        let entries = try fetch(
            """
            SELECT id, json_extract(plan, '$.reportFolder') AS suite, json_extract(plan, '$.sweep') AS sweep
            FROM run ORDER BY requested DESC, id DESC
            """
        ) { Entry(id: $0["id"], suite: $0["suite"], sweep: $0["sweep"]) }
        var current = CurrentRuns(latest: entries.first?.id)
        guard let latest = entries.first, latest.suite != nil else { return current }
        let sweep = try latest.sweep.map { try CanonicalJSON.value(SweepRecord.self, $0) }
        let names = sweep?.suites ?? entries.sorted { $0.id < $1.id }.compactMap(\.suite).uniqued()
        current.sweepName = sweep?.name
        current.suites = names.map { name in .init(name: name, run: entries.first { $0.suite == name }?.id) }
        return current
    }
}
