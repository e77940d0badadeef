internal import Foundation
internal import GRDB

/// The migration that records the analysis settings and the results folder of each experiment.
extension Migrations {
    /// Earlier formats kept one plan for each run, which the last command overwrote. Every experiment gets that plan.
    static let analysis = """
        ALTER TABLE recorded_experiment ADD COLUMN folder TEXT DEFAULT '.';
        ALTER TABLE recorded_suite ADD COLUMN analysis TEXT CHECK (analysis IS NULL OR json_valid(analysis));
        ALTER TABLE recorded_suite ADD COLUMN run_plan TEXT CHECK (run_plan IS NULL OR json_valid(run_plan));
        ALTER TABLE recorded_suite ADD COLUMN carried TEXT CHECK (carried IS NULL OR json_valid(carried));
        CREATE INDEX recorded_suite_by_run ON recorded_suite (run, experiment);
        CREATE TABLE set_subset (key TEXT PRIMARY KEY, result TEXT NOT NULL CHECK (json_valid(result))) STRICT;

        UPDATE recorded_suite SET run_plan = (SELECT plan FROM run WHERE run.id = recorded_suite.run);

        -- Reports looked for the baseline in the titles. That guess is made once more, and recorded.
        UPDATE recorded_suite SET run_plan = coalesce((
            SELECT json_set(run_plan, '$.variants[' || entry.key || '].isGuessedBaseline', json('true'))
            FROM json_each(run_plan, '$.variants') AS entry
            WHERE (json_extract(entry.value, '$.title') LIKE '%baseline%' OR json_extract(entry.value, '$.title') LIKE 'base')
                AND json_extract(entry.value, '$.isReal') IS NULL AND json_extract(entry.value, '$.isControl') IS NULL
                AND NOT EXISTS (
                    SELECT 1 FROM json_each(entry.value, '$.settings') AS setting
                    WHERE json_extract(setting.value, '$.kind') = 'component'
                        AND lower(json_extract(setting.value, '$.level')) IN ('off', 'false', 'no', 'without', 'wo', 'disabled'))
            ORDER BY entry.key LIMIT 1), run_plan)
        WHERE json_type(run_plan, '$.designNotes') IS NOT NULL AND NOT EXISTS (
            SELECT 1 FROM json_each(run_plan, '$.variants') WHERE json_extract(value, '$.isBaseline'));
        """

    /// The format that `analysis` leads to.
    static let analysisVersion = 19

    /// Fills in the values that SQL alone cannot compute: the settings of each experiment, and its folder.
    static func completeAnalysis(in database: Database) throws {
        try database.execute(
            sql: """
                UPDATE recorded_suite SET run_plan = json_set(run_plan, '$.hasRecordedFactors', json('true'))
                WHERE json_type(run_plan, '$.designNotes') IS NOT NULL
                """)
        let entries = try Row.fetchCursor(
            database,
            sql: "SELECT experiment, position, coverage, run_plan FROM recorded_suite WHERE run IS NOT NULL")
        var changes: [(sql: String, arguments: StatementArguments)] = []
        while let entry = try entries.next() {
            let plan: String = entry["run_plan"]
            let isOutdated = entry["coverage"] == "outdated"
            // A damaged plan is reported when its run is read.
            guard !isOutdated, var settings = try? AnalysisSettings(plan: plan) else { continue }
            if entry["coverage"] != "all" { settings.variants = nil }
            changes.append(
                (
                    "UPDATE recorded_suite SET analysis = ? WHERE experiment = ? AND position = ?",
                    [
                        try CanonicalJSON.text(settings), entry["experiment"] as Int64,
                        entry["position"] as Int64,
                    ]
                ))
            if let command = try? CanonicalJSON.value(Command.self, plan) {
                changes.append(
                    (
                        "UPDATE recorded_experiment SET folder = ? WHERE id = ?",
                        [command.resultsFolder, entry["experiment"] as Int64]
                    ))
            }
        }
        for change in changes { try database.run(change.sql, change.arguments) }
    }

    /// The command of a stored plan.
    private struct Command: Decodable {
        var words: [String]
        var directory: String

        /// The results folder; see `ExperimentRecord.folder`.
        var resultsFolder: String? {
            guard let store = path(of: "--store") else { return "." }
            return path(of: "--out").map {
                Store.name(ofResultsFolder: $0, from: store.deletingLastPathComponent())
            }
        }

        private func path(of option: String) -> URL? {
            let parts = words.flatMap { word in
                word.hasPrefix(option + "=") ? [option, String(word.dropFirst(option.count + 1))] : [word]
            }
            guard let index = parts.lastIndex(of: option), index + 1 < parts.count else { return nil }
            return URL(
                fileURLWithPath: parts[index + 1],
                relativeTo: URL(fileURLWithPath: directory, isDirectory: true))
        }
    }
}
