internal import GRDB

/// Brings stores of earlier versions up to date. Append only: a published migration never changes. Views are made anew.
enum Migrations {
    /// `I2VB` in ASCII, SQLite's `application_id` of every store.
    static let applicationID = 0x4932_5642

    /// The version that version 0.1.0 wrote to SQLite's `user_version`. None was published before.
    static let firstVersion = 5

    /// The migrations from `firstVersion` to the current one, each with its name and SQL. Each raises the version by one.
    private static let steps = [
        ("5-history", history), ("6-notes", notes), ("7-omissions", omissions), ("8-reasons", reasons),
        ("9-answers", answers), ("10-faults", faults), ("11-keys", keys), ("12-views", references),
        ("13-events", events), ("14-settings", settings), ("15-experiments", experiments),
        ("16-factors", factors), ("17-sources", sources), ("18-analysis", analysis), ("19-origins", origins),
        ("20-plans", plans), ("21-runs", runs), ("22-summary", summary), ("23-common", common),
        ("24-scripts", scripts),
    ]

    static var currentVersion: Int { firstVersion + steps.count }

    /// The first version whose videos, scores and features can be read as they are. Later ones have not changed their tables.
    static let firstReusableVersion = analysisVersion

    /// The error that says that another process has migrated the database in the meantime.
    struct AppliedMeanwhile: Error {}

    /// Creates the tables of an empty database, or upgrades an older one, in a single transaction.
    ///
    /// An upgrade drops the program's views, runs the SQL of the `steps` that the database lacks, makes the changes that need
    /// Swift code, and creates the views again. GRDB sees all this as one migration, which has the name of the last step.
    static var migrator: DatabaseMigrator {
        var migrator = DatabaseMigrator()
        let names = ["1-tables", "1-views", "2-sets", "3-costs", "4-shards"] + steps.map(\.0)
        migrator.registerMigration(names[names.count - 1], merging: Set(names)) { database, _ in
            let version = try Int.fetchOne(database, sql: "PRAGMA user_version") ?? 0
            guard version < currentVersion else { throw AppliedMeanwhile() }
            // A table of the user's may have the name of a view.
            for view in Schema.viewNames(inVersion: version) where try database.viewExists(view) {
                try database.drop(view: view)
            }
            // A view of the user's own may name tables that are made anew.
            try database.execute(sql: "PRAGMA legacy_alter_table = ON")
            let tables =
                version == 0
                ? [Schema.tables, Schema.programTables]
                : steps.dropFirst(version - firstVersion).map(\.1)
            for change in tables { try database.execute(sql: change) }
            if (firstVersion..<analysisVersion).contains(version) { try completeAnalysis(in: database) }
            if (firstVersion..<plansVersion).contains(version) {
                try completePlans(in: database)
                try recordPaperTables(in: database)
                try adoptCarriedColumns(in: database)
            }
            if (firstVersion...plansVersion).contains(version) {
                try separateSharedRuns(in: database)
                try recordCommandsAsValues(in: database)
            }
            if (firstVersion..<scriptsVersion).contains(version) { try separateScriptWarnings(in: database) }
            try database.execute(sql: Schema.views)
            try database.execute(sql: "PRAGMA legacy_alter_table = OFF")
            try database.execute(sql: "PRAGMA application_id = \(applicationID)")
            try database.execute(sql: "PRAGMA user_version = \(currentVersion)")
        }
        return migrator
    }
}

extension Migrations {
    /// No table changes. The views that are made anew know the settings of variants and the test sets of a sweep.
    static let settings = ""

    /// No table changes. The views that are made anew know the factors of finished videos, and the baseline.
    static let factors = ""

    /// `completePlans(in:)` rewrites the plans, and `adoptCarriedColumns(in:)` changes the tables. The views that are made anew have
    /// the means of the reports.
    static let plans = "ALTER TABLE recorded_suite ADD COLUMN paper_table INTEGER"

    /// `separateSharedRuns(in:)` changes the tables, and `recordCommandsAsValues(in:)` rewrites the plans.
    static let runs = ""

    /// The view `current_summary` is made anew, so that it reads only the current runs.
    static let summary = """
        CREATE INDEX failed_video ON video (reason) WHERE status = 'failed';
        CREATE INDEX failed_score ON score (reason) WHERE status = 'failed';
        """

    /// No table changes. The views of frames that are made anew know the videos of the common protocol.
    static let common = ""

    /// Records the engine behind each number, the hashes of files and crashes. It also keeps the videos of ended runs
    /// unchanged.
    static let history = """
        -- A version of this program with the kernels that it computed with.
        CREATE TABLE engine (
            id INTEGER PRIMARY KEY,
            code TEXT NOT NULL,
            kernels TEXT NOT NULL,
            UNIQUE (code, kernels)
        ) STRICT;

        ALTER TABLE score ADD COLUMN engine INTEGER REFERENCES engine;
        ALTER TABLE feature ADD COLUMN engine INTEGER REFERENCES engine;
        ALTER TABLE set_score ADD COLUMN engine INTEGER REFERENCES engine;

        -- Every time that work on a run begins has a number, and an ended run shows no costs of later times.
        ALTER TABLE run ADD COLUMN session INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE timing ADD COLUMN session INTEGER NOT NULL DEFAULT 0;

        -- SHA-256 of files as they were when they were last read; one with another stamp is read again.
        CREATE TABLE digest (
            path TEXT PRIMARY KEY,
            stamp TEXT NOT NULL,
            sha256 TEXT NOT NULL
        ) STRICT, WITHOUT ROWID;

        -- Files that a process died on while it read them; no signal where it was killed from outside.
        CREATE TABLE crash (
            content_sha256 TEXT PRIMARY KEY,
            signal INTEGER,
            code TEXT NOT NULL
        ) STRICT, WITHOUT ROWID;

        -- Who works on what is told by locks beside the store, which end with their process.
        DROP TABLE claim;

        -- One generated or imported video. `path` is relative to the store's folder where the file lies below it.
        -- Before a video changes that an ended run has, that run gets a row of its own, which is not current.
        CREATE TABLE new_video (
            id INTEGER PRIMARY KEY,
            sample INTEGER NOT NULL REFERENCES sample,
            generator INTEGER NOT NULL REFERENCES generator,
            seed INTEGER NOT NULL,
            encoding TEXT NOT NULL,
            is_current INTEGER NOT NULL DEFAULT 1,
            status TEXT NOT NULL CHECK (status IN ('planned', 'finished', 'failed')),
            reason TEXT,
            sha256 TEXT,
            path TEXT,
            frames INTEGER,
            width INTEGER,
            height INTEGER,
            frames_per_second REAL,
            notes TEXT NOT NULL DEFAULT '[]' CHECK (json_valid(notes)),
            engine INTEGER REFERENCES engine,
            CHECK ((status = 'failed') = (reason IS NOT NULL)),
            CHECK ((status = 'finished') = (sha256 IS NOT NULL)),
            CHECK ((status = 'finished') = (path IS NOT NULL)),
            CHECK ((status = 'finished') = (frames IS NOT NULL AND frames > 0))
        ) STRICT;

        INSERT INTO new_video (id, sample, generator, seed, encoding, status, reason, sha256, path, frames, width,
            height, frames_per_second)
        SELECT id, sample, generator, seed, encoding, status, reason, sha256, path, frames, width, height,
            frames_per_second
        FROM video;

        DROP TABLE video;
        ALTER TABLE new_video RENAME TO video;

        CREATE UNIQUE INDEX current_video ON video (sample, generator, seed, encoding) WHERE is_current;
        CREATE INDEX video_by_content ON video (sha256);
        """

    /// Adds the table of traits for files that are not videos of a run.
    static let notes = """
        -- What changes numbers of a file without being visible, such as HDR colours; no row where nothing does.
        CREATE TABLE file_note (
            content_sha256 TEXT PRIMARY KEY,
            notes TEXT NOT NULL CHECK (json_valid(notes))
        ) STRICT, WITHOUT ROWID;
        """

    /// Moves skipped scores from the videos to the runs, and stores as values some facts that were only in the wording of
    /// reasons.
    static let omissions = """
        -- Metrics without a value because the sample has no prompt, image or real clip. Looked up again whenever work on
        -- the run begins.
        CREATE TABLE omission (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            video INTEGER NOT NULL REFERENCES video ON DELETE CASCADE,
            metric TEXT NOT NULL,
            reason TEXT NOT NULL,
            PRIMARY KEY (run, video, metric)
        ) STRICT, WITHOUT ROWID;

        INSERT OR IGNORE INTO omission (run, video, metric, reason)
        SELECT run_video.run, run_video.video, score.metric, score.reason
        FROM run_video
        JOIN run_metric ON run_metric.run = run_video.run
        JOIN score ON score.video = run_video.video AND score.metric = run_metric.metric
            AND score.version = run_metric.version AND score.weights = run_metric.weights
        WHERE score.status = 'skipped' AND score.reason IS NOT NULL;
        DELETE FROM score WHERE status = 'skipped';

        -- Whether the system never had this video, which is no failure of a file.
        ALTER TABLE video ADD COLUMN is_absent INTEGER NOT NULL DEFAULT 0;
        UPDATE video SET is_absent = 1 WHERE status = 'failed' AND reason LIKE '% has no video% for this sample';

        -- Only version 0.1.0 did not record what it computed with. Tables of other tools never have an engine.
        INSERT OR IGNORE INTO engine (code, kernels) SELECT '0.1.0', '' WHERE EXISTS (SELECT * FROM run);
        UPDATE score SET engine = (SELECT id FROM engine WHERE (code, kernels) = ('0.1.0', ''))
        WHERE engine IS NULL AND metric NOT LIKE '%@external';
        UPDATE set_score SET engine = (SELECT id FROM engine WHERE (code, kernels) = ('0.1.0', ''))
        WHERE engine IS NULL;
        UPDATE video SET engine = (SELECT id FROM engine WHERE (code, kernels) = ('0.1.0', ''))
        WHERE engine IS NULL AND status = 'finished' AND generator IN (SELECT id FROM generator WHERE name <> 'external');

        -- Version 0.1.0 called the size and length of reference videos their outline.
        UPDATE set_score SET details = replace(details, '"outline":{', '"metadata":{') WHERE details IS NOT NULL;

        -- Warnings that concern how videos were read have a list of their own.
        UPDATE set_score SET details = json_set(details, '$.reading', (
            SELECT json_group_array(value) FROM json_each(details, '$.value.warnings')
            WHERE value LIKE 'Sizes differ:%' OR value LIKE 'Reference videos, %'))
        WHERE details IS NOT NULL;
        """

    /// Stores the parts of each reason for a missing value beside its text.
    static let reasons = """
        -- What the reason is made of; missing where its words are all that is known, as in rows of earlier versions.
        ALTER TABLE omission ADD COLUMN parts TEXT CHECK (parts IS NULL OR json_valid(parts));
        ALTER TABLE set_failure ADD COLUMN parts TEXT CHECK (parts IS NULL OR json_valid(parts));
        """

    /// Turns the omissions back into skipped scores, and lets a plan have several runs.
    static let answers = """
        -- What the reason is made of, as in `set_failure`.
        ALTER TABLE score ADD COLUMN reason_parts TEXT CHECK (reason_parts IS NULL OR json_valid(reason_parts));

        -- Runs of earlier versions keep the reasons that they showed.
        INSERT OR IGNORE INTO score (video, metric, version, weights, provenance, status, reason, reason_parts, parts)
        SELECT omission.video, omission.metric, version, weights, provenance, 'skipped', omission.reason, parts, '{}'
        FROM omission JOIN run_metric ON run_metric.run = omission.run AND run_metric.metric = omission.metric;

        -- One plan has several runs where its metrics had other weights: a finished run never changes.
        CREATE TABLE new_run (
            id INTEGER PRIMARY KEY,
            plan_hash TEXT NOT NULL,
            plan TEXT NOT NULL CHECK (json_valid(plan)),
            suite INTEGER NOT NULL REFERENCES suite,
            code_version TEXT NOT NULL,
            machine TEXT NOT NULL CHECK (json_valid(machine)),
            state TEXT NOT NULL CHECK (state IN ('running', 'interrupted', 'partial', 'finished')),
            started TEXT NOT NULL,
            finished TEXT,
            session INTEGER NOT NULL DEFAULT 0,
            CHECK (finished IS NULL OR state <> 'running')
        ) STRICT;

        INSERT INTO new_run
        SELECT id, plan_hash, plan, suite, code_version, machine, state, started, finished, session FROM run;

        DROP TABLE omission;

        DROP TABLE run;
        ALTER TABLE new_run RENAME TO run;

        CREATE INDEX run_by_plan ON run (plan_hash);
        """

    /// Parses the texts of earlier failures, warnings and traits into values. No other code reads those texts.
    static let faults = #"""
        ALTER TABLE video ADD COLUMN reason_parts TEXT CHECK (reason_parts IS NULL OR json_valid(reason_parts));

        -- A failure began with the file or sample that it is about, and named the metric that a video was too short for.
        CREATE TEMP TABLE told (reason TEXT PRIMARY KEY, parts TEXT NOT NULL);
        WITH failure AS (
            SELECT reason, name FROM video JOIN sample ON sample.id = video.sample WHERE status = 'failed'
            UNION SELECT score.reason, name FROM score JOIN video ON video.id = score.video
            JOIN sample ON sample.id = video.sample WHERE score.status = 'failed'
        ), beginning AS (
            SELECT reason, name, substr(reason, 1, instr(reason, ': ') - 1) AS start FROM failure
        ), named AS (
            SELECT reason, max(CASE WHEN instr(start, '.') OR substr(start, -length(name)) = name
                THEN nullif(start, 'video too short') END) AS subject
            FROM beginning GROUP BY reason
        ), rest AS (
            SELECT reason, subject, substr(reason, coalesce(length(subject) + 3, 1)) AS matter FROM named
        )
        INSERT INTO told SELECT reason,
            CASE WHEN subject IS NULL THEN '[' ELSE '["about",' || json_quote(subject) || ',' END || substr(
            CASE WHEN matter GLOB 'video too short: * needs at least [0-9]* frames, found [0-9]*.' THEN json_array(
                'too short', substr(matter, 18, instr(matter, ' needs at least ') - 18),
                '' || CAST(substr(matter, instr(matter, ' needs at least ') + 16) AS INTEGER),
                '' || CAST(substr(matter, instr(matter, ', found ') + 8) AS INTEGER))
            ELSE json_array('other', matter) END, 2)
        FROM rest;
        UPDATE video SET reason_parts = (SELECT parts FROM told WHERE told.reason = video.reason) WHERE status = 'failed';
        UPDATE score SET reason_parts = (SELECT parts FROM told WHERE told.reason = score.reason) WHERE status = 'failed';
        DROP TABLE told;

        -- A warning began with the set that it is about.
        UPDATE set_score SET details = json_set(details, '$.cautions', json((
            SELECT json_group_array(json(CASE WHEN instr(value, ': ')
                THEN json_array(substr(value, 1, instr(value, ': ') - 1), substr(value, instr(value, ': ') + 2))
                ELSE json_array(NULL, value) END))
            FROM json_each(details, '$.value.warnings'))))
        WHERE details IS NOT NULL;

        -- Traits of files that the program acts on have names.
        CREATE TEMP TABLE trait (name TEXT, words TEXT);
        INSERT INTO trait VALUES
            ('set_of_images', 'the array “arr_0” is read as a set of images; save it as “frames” if it is a video'),
            ('variable_frame_rate', 'the frame rate varies; metrics that sample frames at a fixed rate treat it as constant'),
            ('white_transparency', 'transparent pixels were read as white'),
            ('dropped_transparency',
                'transparency was ignored; transparent pixels have the colour that is stored for them, often black'),
            ('unit_range', 'values read as 0…1'), ('signed_range', 'values read as −1…1');
        UPDATE video SET notes = (
            SELECT json_group_array(coalesce((SELECT name FROM trait WHERE words = value), value)) FROM json_each(notes))
        WHERE notes <> '[]';
        UPDATE file_note SET notes = (
            SELECT json_group_array(coalesce((SELECT name FROM trait WHERE words = value), value)) FROM json_each(notes));
        DROP TABLE trait;

        -- The report of a sweep's run lies in a folder that its command named, else in that of its suite.
        UPDATE run SET plan = json_set(plan, '$.reportFolder', (
            SELECT CASE WHEN NOT instr(command, ' --suite ') THEN json_extract(plan, '$.suite.id')
                WHEN rest LIKE '''%' THEN replace(substr(rest, 2, instr(rest, ''' ') - 2), char(1), '''')
                ELSE substr(rest, 1, instr(rest, ' ') - 1) END
            FROM (SELECT command,
                    replace(substr(command, instr(command, ' --suite ') + 9), '''\''''', char(1)) || ' ' AS rest
                FROM (SELECT json_extract(plan, '$.command') AS command))))
        WHERE json_extract(plan, '$.command') LIKE 'i2vbench sweep %';
        """#
}
