/// The SQL for experiments and the status of their test sets.
extension Schema {
    static let lastExperiment = "(SELECT max(id) FROM recorded_experiment)"

    /// The expression that gives, for a row of `run`, the name of its test set in a sweep.
    static let testSetOfRun = "json_extract(plan, '$.reportFolder')"

    /// The one definition of `TestSetStatus`, for the program and for the views.
    static let testSetsWithStatus = """
        SELECT experiment, position, name, generators, run, coverage, analysis, paper_table, CASE
            WHEN run.id IS NULL THEN 'not run'
            WHEN coverage = 'outdated' THEN 'outdated'
            WHEN coverage = 'some' OR state IN ('running', 'interrupted') THEN 'unfinished'
            WHEN state = 'partial' AND EXISTS (
                SELECT 1 FROM run_video JOIN video ON video.id = run_video.video
                WHERE run_video.run = run.id AND video.status = 'planned') THEN 'unfinished'
            ELSE 'current' END AS status
        FROM recorded_suite LEFT JOIN run ON run.id = recorded_suite.run
        """

    static let experimentViews = """
        CREATE VIEW IF NOT EXISTS experiments AS
        SELECT id AS experiment, name, id = \(lastExperiment) AS is_current, started, command, plan, folder
        FROM recorded_experiment;

        CREATE VIEW IF NOT EXISTS experiment_suites AS
        SELECT experiment, position, coalesce(entry.name, suite.name) AS suite, entry.run, status AS suite_status,
            CASE WHEN status <> 'outdated' THEN json_extract(analysis, '$.baseline') END AS baseline,
            CASE WHEN status <> 'outdated' THEN json_extract(analysis, '$.margins') END AS margins
        FROM (\(testSetsWithStatus)) AS entry
        LEFT JOIN run ON run.id = entry.run
        LEFT JOIN suite ON suite.id = run.suite;

        -- A run is current if it has the plan of a suite of the last experiment. Runs outside of that have no `suite_status`.
        CREATE VIEW IF NOT EXISTS runs AS
        WITH shown AS MATERIALIZED (
            SELECT run, status FROM (\(testSetsWithStatus)) WHERE experiment = \(lastExperiment)
        ), listed AS MATERIALIZED (
            SELECT run.id AS run, coalesce(\(testSetOfRun), suite.name) AS suite,
                coalesce(json_extract(plan, '$.suite.dataName'), suite.title) AS title, state, started, finished,
                json_extract(run.plan, '$.command') AS command
            FROM run JOIN suite ON suite.id = run.suite
        )
        SELECT run, suite, title, coalesce(status <> 'outdated', 0) AS is_current, state, started, finished, command,
            status AS suite_status
        FROM listed LEFT JOIN shown USING (run);
        """
}
