/// The migration that adds the tables of experiments.
extension Migrations {
    /// Earlier formats recorded no experiments, so they are inferred here, once.
    ///
    /// Every run of `score` or `run` is one. The last requested sweep has the last run of each of its test sets. Nothing tells which
    /// earlier runs of a sweep belonged together, so they are in no experiment.
    static let experiments = """
        CREATE TABLE recorded_experiment (
            id INTEGER PRIMARY KEY,
            name TEXT,
            command TEXT NOT NULL,
            plan TEXT,
            last_suite INTEGER NOT NULL,
            started TEXT NOT NULL,
            requested REAL NOT NULL
        ) STRICT;

        CREATE TABLE recorded_suite (
            experiment INTEGER NOT NULL REFERENCES recorded_experiment ON DELETE CASCADE,
            position INTEGER NOT NULL,
            name TEXT,
            plan_key TEXT,
            generators TEXT NOT NULL DEFAULT '[]' CHECK (json_valid(generators)),
            run INTEGER REFERENCES run ON DELETE SET NULL,
            coverage TEXT NOT NULL CHECK (coverage IN ('all', 'some', 'outdated')),
            PRIMARY KEY (experiment, position)
        ) STRICT, WITHOUT ROWID;

        CREATE TEMP TABLE listed AS
        SELECT id AS run, row_number() OVER (ORDER BY requested, id) AS turn, json_extract(plan, '$.reportFolder') AS name,
            coalesce(json_extract(plan, '$.command'), '') AS command, json_extract(plan, '$.sweep') AS sweep,
            json_extract(plan, '$.variants') AS variants, json_extract(plan, '$.seeds') AS seeds, started,
            coalesce(CAST(strftime('%s', coalesce(finished, started)) AS REAL), 0) AS ended
        FROM run;

        -- The run that each experiment ended with.
        CREATE TEMP TABLE closing AS
        SELECT row_number() OVER (ORDER BY turn) AS experiment, * FROM temp.listed
        WHERE name IS NULL OR turn = (SELECT max(turn) FROM temp.listed WHERE name IS NOT NULL);

        INSERT INTO recorded_experiment
        SELECT experiment, json_extract(sweep, '$.name'),
            coalesce(replace(replace(command, ' --suite ' || name, ''), ' --suite ' || quote(name), ''), command), NULL, 0,
            started, (SELECT max(ended) FROM temp.listed WHERE listed.turn <= closing.turn)
        FROM temp.closing;

        INSERT INTO recorded_suite (experiment, position, name, run, coverage)
        SELECT experiment, 0, NULL, run, 'all' FROM temp.closing WHERE name IS NULL
        UNION ALL
        SELECT experiment, position, name, (SELECT run FROM temp.listed WHERE name = named.name ORDER BY turn DESC), 'all'
        FROM (
            SELECT experiment, key AS position, value AS name FROM temp.closing, json_each(sweep, '$.suites')
            UNION ALL
            SELECT experiment, row_number() OVER (ORDER BY min(listed.run)) - 1, listed.name FROM temp.closing, temp.listed
            WHERE closing.name IS NOT NULL AND listed.name IS NOT NULL AND json_extract(closing.sweep, '$.suites') IS NULL
            GROUP BY listed.name) AS named;

        UPDATE recorded_experiment SET last_suite = coalesce((
            SELECT position FROM recorded_suite JOIN temp.closing USING (experiment, run) WHERE experiment = id), 0);

        -- The suites of one plan share their seeds, and a model differs between them only by the settings of a suite.
        UPDATE recorded_suite SET coverage = 'outdated' WHERE EXISTS (
            SELECT 1 FROM temp.listed, temp.closing, json_each(listed.variants) AS earlier, json_each(closing.variants) AS later
            WHERE listed.run = recorded_suite.run AND closing.experiment = recorded_suite.experiment AND listed.run <> closing.run
                AND json_extract(earlier.value, '$.id') = json_extract(later.value, '$.id')
                AND (listed.seeds <> closing.seeds
                    OR json_extract(earlier.value, '$.generator') <> json_extract(later.value, '$.generator') AND (
                        json_extract(earlier.value, '$.settings') = json_extract(later.value, '$.settings') OR EXISTS (
                            SELECT 1 FROM json_each(earlier.value, '$.settings') AS one, json_each(later.value, '$.settings') AS other
                            WHERE json_extract(one.value, '$.name') = json_extract(other.value, '$.name')
                                AND json_extract(one.value, '$.value') <> json_extract(other.value, '$.value')
                                AND json_extract(one.value, '$.origin') IN ('plan', 'system', 'command line')
                                AND json_extract(other.value, '$.origin') IN ('plan', 'system', 'command line')))));

        DROP TABLE temp.listed;
        DROP TABLE temp.closing;
        """
}
