internal import Foundation
internal import GRDB

// The migration that turns carried metrics into ordinary metrics of a run. Before the format `20-plans`, a report also showed
// ("carried") the metrics that earlier commands had computed for its videos. In this file, a column is one such metric.
extension Migrations {
    static func adoptCarriedColumns(in database: Database) throws {
        // Later runs carry the columns of earlier ones, so all are read before any is changed.
        let runs = try Int64.fetchAll(database, sql: "SELECT id FROM run ORDER BY id")
        let tables = try runs.map { try CarriedTable(of: $0, in: database) }
        try database.execute(sql: "DELETE FROM run_score WHERE is_carried")

        for table in tables {
            for (columns, experiments) in table.ofEarlierExperiments {
                let copy = try copyRun(table.run, for: experiments, in: database)
                try add(columns, to: copy, in: database)
            }
            try add(table.columns, to: table.run, in: database)
        }
        try withoutViews(in: database) {
            try database.execute(
                sql: """
                    DROP TABLE carried_metric;
                    ALTER TABLE run DROP COLUMN has_carried;
                    ALTER TABLE run_score DROP COLUMN is_carried;
                    ALTER TABLE recorded_suite DROP COLUMN carried;
                    """)
        }
    }

    /// Gives some experiments a copy of a shared run, because they have shown it with other columns.
    private static func copyRun(_ run: Int64, for experiments: [Int64], in database: Database) throws -> Int64
    {
        let copy = try copyForEarlierExperiment(run, in: database)
        for experiment in experiments {
            try database.run(
                "UPDATE recorded_suite SET run = ? WHERE run = ? AND experiment = ?", [copy, run, experiment])
        }
        return copy
    }

    private static func add(_ columns: [CarriedColumn], to run: Int64, in database: Database) throws {
        guard !columns.isEmpty else { return }
        // Each goes to the front, where reports have had them.
        for column in columns.reversed() {
            try addToTables(column, of: run, in: database)
            try addToPlans(column, of: run, in: database)
        }
        // The command alone does not give these columns, so repeating it starts another experiment.
        try database.run(
            "UPDATE recorded_suite SET plan_key = 'with earlier columns' WHERE run = ? AND coverage <> 'outdated'",
            [run])
    }

    private static func addToTables(_ column: CarriedColumn, of run: Int64, in database: Database) throws {
        let metric = column.details.metric
        // The run may have asked for the metric while its weights were missing.
        for table in ["run_metric", "set_score", "set_failure"] {
            try database.run("DELETE FROM \(table) WHERE run = ? AND metric = ?", [run, metric.id])
        }
        // Positions must be unique after each updated row, so they are shifted by way of negative numbers.
        try database.run("UPDATE run_metric SET position = -1 - position WHERE run = ?", [run])
        try database.run("UPDATE run_metric SET position = -position WHERE run = ?", [run])
        try database.insert(into: "run_metric", Store.row(of: metric, at: 0, in: run))

        for (video, score) in column.scores {
            try database.insert(
                or: .replace, into: "run_score",
                ["video": video, "run": run, "metric": metric.id, "score": score])
        }
        for set in column.details.sets { try Store.insert(set, run: run, in: database) }
        for gap in column.details.setGaps {
            let cause = Reason(parts: gap.reason) ?? .other(gap.reason.joined(separator: " "))
            let failure = SetFailure(
                variantIndex: gap.subject, metric: metric.id, isOmission: gap.isOmission, cause: cause)
            try Store.insert(failure, run: run, in: database)
        }
        guard !column.details.sets.isEmpty, let source = column.details.sources.first else { return }
        try database.run(
            """
            INSERT INTO run_reference (run, position, path, sha256, status, reason)
            SELECT :run, position, path, sha256, status, reason FROM run_reference
            WHERE run = :source AND variant IS NULL AND NOT EXISTS (SELECT 1 FROM run_reference WHERE run = :run)
            """, ["run": run, "source": source.run])
    }

    private static func addToPlans(_ column: CarriedColumn, of run: Int64, in database: Database) throws {
        var metric = column.details.metric
        metric.frameLayout = metric.frameLayout ?? EarlierFrameLayouts.layout(of: metric.id)
        for (table, key, plan) in [("run", "id", "plan"), ("recorded_suite", "run", "run_plan")] {
            try database.run(
                """
                UPDATE \(table) SET \(plan) = json_patch(
                    \(plan),
                    json_object(
                        'reference', json(coalesce(json_extract(\(plan), '$.reference'), json_extract(:details, '$.reference'))),
                        'metrics', (
                            SELECT json_group_array(json(value)) FROM (
                                SELECT -1 AS key, :metric AS value
                                UNION ALL SELECT key, value FROM json_each(\(plan), '$.metrics')
                                WHERE json_extract(value, '$.id') <> :id ORDER BY key)),
                        'realClips', json(nullif(json_patch(
                            coalesce(json_extract(:details, '$.realClips'), '{}'),
                            coalesce(json_extract(\(plan), '$.realClips'), '{}')), '{}')),
                        'earlierColumns', json_object(:id, json_object(
                            'inputs', json_extract(:details, '$.inputs'), 'stopping', json_extract(:details, '$.stopping'),
                            'origins', json_extract(:details, '$.origins')))))
                WHERE \(key) = :run AND \(plan) IS NOT NULL
                """,
                [
                    "run": run, "id": metric.id, "metric": try CanonicalJSON.text(metric),
                    "details": column.text,
                ])
        }
    }
}

/// A metric that a run has shown although its command did not ask for it.
struct CarriedColumn: Hashable {
    struct Details: Codable, Hashable {
        struct Source: Codable, Hashable {
            var run: Int64
        }

        /// Why the set of a variant has no value.
        struct Gap: Codable, Hashable {
            var subject: Int
            var reason: [String]
            var isOmission: Bool
        }

        var metric: MetricInfo
        var sources: [Source]
        /// The inputs that the metric was computed from and that the run's own command did not give, by sample.
        var inputs: [String: VideoInputs] = [:]
        var sets: [SetScore] = []
        var setGaps: [Gap] = []
    }

    /// The full JSON. It has more than `details`: the reference videos, and the rule of a source that stopped early.
    let text: String
    let details: Details
    /// The ids of the scores, by those of the videos.
    let scores: [Int64: Int64]

    init(_ text: String, scores: [Int64: Int64]) throws {
        self.text = text
        self.scores = scores
        details = try CanonicalJSON.value(Details.self, text)
    }
}

/// The carried columns of a run.
private struct CarriedTable {
    /// An element of `recorded_suite.carried`.
    private struct Kept: Decodable {
        var details: String
        /// The keys of the scores, by the ids of the videos.
        var keys: [Int: String]
    }

    let run: Int64
    private(set) var columns: [CarriedColumn] = []
    /// The different columns that earlier experiments have shown for this run, with the ids of these experiments.
    private(set) var ofEarlierExperiments: [(columns: [CarriedColumn], experiments: [Int64])] = []

    init(of run: Int64, in database: Database) throws {
        self.run = run
        let areStored = try database.number("SELECT has_carried FROM run WHERE id = ?", [run]) == 1
        columns = try shown(
            areStored ? stored(in: database) : ImpliedColumns(of: run, in: database).all(), in: database)

        let earlier = try Row.fetchAll(
            database,
            sql:
                "SELECT experiment, carried FROM recorded_suite WHERE run = ? AND carried IS NOT NULL ORDER BY 1",
            arguments: [run])
        for row in earlier {
            let kept = try shown(kept(row["carried"], in: database), in: database)
            guard kept != columns else { continue }
            if let index = ofEarlierExperiments.firstIndex(where: { $0.columns == kept }) {
                ofEarlierExperiments[index].experiments.append(row["experiment"])
            } else {
                ofEarlierExperiments.append((kept, [row["experiment"]]))
            }
        }
    }

    private func stored(in database: Database) throws -> [CarriedColumn] {
        let rows = try Row.fetchAll(
            database, sql: "SELECT metric, details FROM carried_metric WHERE run = ? ORDER BY position",
            arguments: [run])
        return try rows.map { row in
            let links = try Row.fetchAll(
                database,
                sql: "SELECT video, score FROM run_score WHERE run = ? AND metric = ? AND is_carried",
                arguments: [run, row["metric"]])
            let scores: [Int64: Int64] = Dictionary(
                uniqueKeysWithValues: links.map { ($0["video"], $0["score"]) })
            return try CarriedColumn(row["details"], scores: scores)
        }
    }

    private func kept(_ text: String, in database: Database) throws -> [CarriedColumn] {
        guard let kept = try CanonicalJSON.value([Kept]?.self, text) else {
            return try ImpliedColumns(of: run, in: database).all()
        }
        return try kept.map { column in
            var scores: [Int64: Int64] = [:]
            for (video, key) in column.keys {
                scores[Int64(video)] = try database.number("SELECT id FROM score WHERE score_key = ?", [key])
            }
            return try CarriedColumn(column.details, scores: scores)
        }
    }

    /// Returns the columns without the metrics that the run has since computed itself.
    private func shown(_ columns: [CarriedColumn], in database: Database) throws -> [CarriedColumn] {
        guard !columns.isEmpty else { return [] }
        let runMetrics = try String.fetchSet(
            database, sql: "SELECT metric FROM run_score WHERE run = ? AND NOT is_carried", arguments: [run])
        return columns.filter { !runMetrics.contains($0.details.metric.id) }
    }
}
