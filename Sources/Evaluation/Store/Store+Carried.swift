internal import Foundation
internal import GRDB

/// A metric that a run shows although its command did not compute it.
package struct CarriedRecord: Sendable, Hashable, Codable {
    package var metric: String
    /// JSON: the metric's description and where it comes from.
    package var details: String
    /// `ScoreRecord.key` by video. With `Int`, this is an object in JSON.
    package var keys: [Int: String]

    package init(metric: String, details: String, keys: [Int64: String]) {
        self.metric = metric
        self.details = details
        self.keys = Dictionary(uniqueKeysWithValues: keys.map { (Int($0), $1) })
    }
}

extension Store {
    /// The details of a run's carried metrics, in their order; nil for a run of an earlier format, which stored none.
    package func carriedMetrics(run: Int64) throws -> [String]? {
        try read { database in
            if let kept = try keptCarried(run: run) {
                return try CanonicalJSON.value([CarriedRecord]?.self, kept)?.map(\.details)
            }
            guard try database.number("SELECT has_carried FROM run WHERE id = ?", [run]) == 1 else {
                return nil
            }
            return try String.fetchAll(
                database, sql: "SELECT details FROM carried_metric WHERE run = ? ORDER BY position",
                arguments: [run])
        }
    }

    /// JSON of the records that a run had in the shown experiment, if a later one has replaced them.
    func keptCarried(run: Int64) throws -> String? {
        guard let shownExperiment else { return nil }
        return try read { database in
            try String.fetchOne(
                database, sql: "SELECT carried FROM recorded_suite WHERE run = ? AND experiment = ?",
                arguments: [run, shownExperiment])
        }
    }

    /// Replaces the carried metrics of a run for its last experiment. Earlier experiments keep theirs.
    ///
    /// - Parameter foreign: finds a score that another store has, by its key.
    package func replaceCarried(
        of run: Int64, with records: [CarriedRecord], foreign: (_ key: String) throws -> ScoreRecord?
    ) throws {
        let former = try carried(run: run)
        guard former != records else { return }
        try write { database in
            try database.run(
                """
                UPDATE recorded_suite SET carried = :former WHERE run = :run AND carried IS NULL
                    AND experiment < (SELECT max(experiment) FROM recorded_suite WHERE run = :run)
                """, ["run": run, "former": try CanonicalJSON.text(former)])
            try database.run("UPDATE run SET has_carried = 1 WHERE id = ?", [run])
            try database.run("DELETE FROM carried_metric WHERE run = ?", [run])
            try database.run(
                "DELETE FROM run_score WHERE video IN (SELECT video FROM run_video WHERE run = :run) AND run = :run AND is_carried",
                ["run": run])
            for (position, record) in records.enumerated() {
                try database.insert(
                    into: "carried_metric",
                    ["run": run, "position": position, "metric": record.metric, "details": record.details])
                for (video, key) in record.keys.sorted(by: { $0.key < $1.key }) {
                    let score =
                        try database.number("SELECT id FROM score WHERE score_key = ?", [key])
                        ?? foreign(key).map { try Self.insert($0, video: Int64(video), in: database) }
                    guard let score else { continue }
                    try database.insert(
                        or: .ignore, into: "run_score",
                        [
                            "video": video, "run": run, "metric": record.metric, "score": score,
                            "is_carried": true,
                        ])
                }
            }
        }
    }

    private func carried(run: Int64) throws -> [CarriedRecord]? {
        guard try carriedMetrics(run: run) != nil else { return nil }
        var records = try fetch(
            "SELECT * FROM carried_metric WHERE run = ? ORDER BY position", arguments: [run]
        ) {
            CarriedRecord(metric: $0["metric"], details: $0["details"], keys: [:])
        }
        guard !records.isEmpty else { return records }
        for (video, scores) in try scores(run: run, terms: [:], part: nil, carried: true, withKeys: true) {
            for score in scores {
                guard let index = records.firstIndex(where: { $0.metric == score.metric }) else { continue }
                records[index].keys[Int(video)] = score.key
            }
        }
        return records
    }
}
