internal import GRDB

/// Recognises trials, so that `prune` keeps the videos of the full experiment before them.
///
/// Normally only the last experiment of a results folder keeps its videos. But a user who has evaluated 300 samples and then
/// tries something with `--limit 5` does not mean to give up the other 295.
extension Store {
    /// The options with which a command takes only some samples of its test sets.
    private static let selectingOptions = ["--limit", "--skip", "--categories", "--include", "--exclude"]

    /// A *trial* is a command whose options leave out samples that an earlier experiment of its folder has.
    /// Leaving them out in the plan file is no trial.
    ///
    /// - Returns: the number of the last such experiment; nil if `experiment` is no trial.
    package func original(ofTrial experiment: ExperimentRecord) throws -> Int64? {
        guard try selectsSamples(experiment) else { return nil }

        let originals: [Int64] = try fetch(
            """
            WITH chosen AS MATERIALIZED (
                SELECT coalesce(entry.name, '') AS test_set, sample.name FROM recorded_suite AS entry
                JOIN run_sample USING (run) JOIN sample ON sample.id = run_sample.sample
                WHERE experiment = :trial)
            SELECT experiment FROM recorded_suite AS entry
            JOIN recorded_experiment ON recorded_experiment.id = experiment
            JOIN run_sample USING (run) JOIN sample ON sample.id = run_sample.sample
            WHERE experiment < :trial AND folder IS :folder
                AND coalesce(entry.name, '') IN (SELECT test_set FROM chosen)
                AND (coalesce(entry.name, ''), sample.name) NOT IN chosen
            ORDER BY experiment DESC LIMIT 1
            """, arguments: ["trial": experiment.id, "folder": experiment.folder]
        ) { $0["experiment"] }
        return originals.first
    }

    private func selectsSamples(_ experiment: ExperimentRecord) throws -> Bool {
        let flags: [String] = try fetch(
            """
            SELECT DISTINCT json_extract(option.value, '$.flag') FROM recorded_suite JOIN run ON run.id = recorded_suite.run,
                json_each(run.plan, '$.request.options') AS option
            WHERE experiment = ? AND coverage <> 'outdated'
            """, arguments: [experiment.id]
        ) { $0[0] }
        return flags.contains(where: Self.selectingOptions.contains)
    }

    /// The numbers of each results folder's last experiment, and of the original if that is a trial.
    func experimentsInUse() throws -> [Int64] {
        var used: [Int64] = []
        for experiments in try experiments().grouped(by: \.folder) {
            var needed = Set(experiments.suffix(1).map(\.id))
            for experiment in experiments.reversed() where needed.contains(experiment.id) {
                if let original = try original(ofTrial: experiment) { needed.insert(original) }
            }
            used += needed.sorted()
        }
        return used
    }
}
