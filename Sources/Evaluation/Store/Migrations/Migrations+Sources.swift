/// The migration that adds the tables for derived seeds and for the source files of custom models and metrics.
extension Migrations {
    /// Earlier formats did not record what a script has imported. Their results get records without such files, so they stay
    /// current, and the next command adds the files as they are then.
    static let sources = """
        CREATE TABLE derived_seed (
            sample_name TEXT NOT NULL,
            plan_seed INTEGER NOT NULL,
            model_seed TEXT NOT NULL,
            model_seed31 INTEGER NOT NULL,
            PRIMARY KEY (sample_name, plan_seed)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE program (
            id INTEGER PRIMARY KEY,
            key TEXT NOT NULL UNIQUE,
            settings TEXT NOT NULL CHECK (json_valid(settings)),
            revision TEXT NOT NULL,
            script TEXT,
            float_range TEXT,
            has_ended INTEGER NOT NULL DEFAULT 0,
            used REAL NOT NULL DEFAULT 0
        ) STRICT;

        CREATE TABLE program_file (
            program INTEGER NOT NULL REFERENCES program,
            name TEXT NOT NULL,
            sha256 TEXT NOT NULL,
            path TEXT NOT NULL,
            full_path TEXT NOT NULL,
            PRIMARY KEY (program, name, sha256)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE program_package (
            program INTEGER NOT NULL REFERENCES program,
            name TEXT NOT NULL,
            version TEXT NOT NULL,
            first_used TEXT NOT NULL,
            PRIMARY KEY (program, name, version)
        ) STRICT, WITHOUT ROWID;

        CREATE TABLE harmless_edit (
            name TEXT NOT NULL,
            old_sha256 TEXT NOT NULL,
            new_sha256 TEXT NOT NULL,
            PRIMARY KEY (name, old_sha256, new_sha256)
        ) STRICT, WITHOUT ROWID;

        \(Schema.derivingSeeds(where: "true"))

        -- The order of the runs stands in for the time of use.
        INSERT INTO program (key, settings, revision, has_ended, used)
        SELECT 'earlier ' || hash,
            json_remove(json_extract(identity, '$.generator.settings'), '$.program', '$.negative_prompt'),
            json_extract(identity, '$.generator.settings.program'), max(state IN ('finished', 'partial')), max(requested)
        FROM generator JOIN variant ON variant.generator = generator.id JOIN run ON run.id = variant.run
        WHERE name = 'worker' AND json_extract(identity, '$.generator.settings.program') IS NOT NULL
        GROUP BY generator.id;

        INSERT INTO program_file SELECT id, '(script)', revision, '', '' FROM program;

        -- Of a custom metric, only one hash of its script and settings was recorded.
        INSERT OR IGNORE INTO program (key, settings, revision, has_ended)
        SELECT 'earlier ' || hash, json_object('metric', hash), '', 1 FROM (
            SELECT json_extract(entry.value, '$.components[0].weights.sha256') AS hash
            FROM run, json_each(run.plan, '$.metrics') AS entry WHERE json_extract(entry.value, '$.program') IS NOT NULL)
        WHERE hash IS NOT NULL;
        """
}
