/// The tables of a database as this version creates them. Any change to them needs a migration.
enum Schema {
    static let tables = """
        -- A test set in one version: what was to be generated and scored.
        CREATE TABLE suite (
            id INTEGER PRIMARY KEY,
            name TEXT NOT NULL,
            version TEXT NOT NULL,
            hash TEXT NOT NULL UNIQUE,
            title TEXT NOT NULL,
            frames INTEGER NOT NULL,
            width INTEGER NOT NULL,
            height INTEGER NOT NULL,
            frames_per_second REAL NOT NULL
        ) STRICT;

        -- One row of a test set, shared by all versions that hold it unchanged. `hash` covers every other column.
        CREATE TABLE sample (
            id INTEGER PRIMARY KEY,
            hash TEXT NOT NULL UNIQUE,
            name TEXT NOT NULL,
            category TEXT NOT NULL,
            prompt TEXT,
            image_sha256 TEXT,
            video_sha256 TEXT,
            objects TEXT NOT NULL CHECK (json_valid(objects)),
            scene TEXT
        ) STRICT;

        -- Everything that decides the pixels of a video, apart from sample and seed.
        CREATE TABLE generator (
            id INTEGER PRIMARY KEY,
            hash TEXT NOT NULL UNIQUE,
            name TEXT NOT NULL,
            version INTEGER NOT NULL,
            identity TEXT NOT NULL CHECK (json_valid(identity)),
            provenance TEXT NOT NULL
        ) STRICT;

        -- One suite of one experiment. Repeating the experiment continues the same row, and a later one starts from a copy.
        -- `session` numbers the times that work began; an ended run shows no costs of later ones.
        -- `requested` orders the runs by the last time that a command asked for each.
        CREATE TABLE run (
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
            requested INTEGER NOT NULL DEFAULT 0,
            CHECK (finished IS NULL OR state <> 'running')
        ) STRICT;

        CREATE INDEX run_by_plan ON run (plan_hash);

        -- What a command was asked to evaluate; `ExperimentRecord` describes the columns. A results folder stands for its last one.
        CREATE TABLE recorded_experiment (
            id INTEGER PRIMARY KEY,
            name TEXT,
            command TEXT NOT NULL,
            plan TEXT,
            last_suite INTEGER NOT NULL,
            started TEXT NOT NULL,
            requested REAL NOT NULL,
            folder TEXT DEFAULT '.'
        ) STRICT;

        -- All suites of an experiment, selected or not. `plan_key` identifies the resolved plan, if that is known. `coverage` says
        -- whether `run` has all variants of that plan or some of them. An outdated suite has no run of its own, and names the last
        -- one that it had. `analysis` has the `AnalysisSettings` of the whole plan. `paper_table` is the number of the ConsistI2V
        -- paper's table that the suite fills.
        CREATE TABLE recorded_suite (
            experiment INTEGER NOT NULL REFERENCES recorded_experiment ON DELETE CASCADE,
            position INTEGER NOT NULL,
            name TEXT,
            plan_key TEXT,
            generators TEXT NOT NULL DEFAULT '[]' CHECK (json_valid(generators)),
            run INTEGER REFERENCES run ON DELETE SET NULL,
            coverage TEXT NOT NULL CHECK (coverage IN ('all', 'some', 'outdated')),
            analysis TEXT CHECK (analysis IS NULL OR json_valid(analysis)),
            paper_table INTEGER,
            PRIMARY KEY (experiment, position)
        ) STRICT, WITHOUT ROWID;

        CREATE INDEX recorded_suite_by_run ON recorded_suite (run, experiment);
        CREATE UNIQUE INDEX owner_of_run ON recorded_suite (run) WHERE coverage <> 'outdated';

        -- The samples that a run covers; `position` is the place in the suite.
        CREATE TABLE run_sample (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            position INTEGER NOT NULL,
            sample INTEGER NOT NULL REFERENCES sample,
            PRIMARY KEY (run, position),
            UNIQUE (run, sample)
        ) STRICT, WITHOUT ROWID;

        -- The rows of a run's tables: a generator and its ablations.
        CREATE TABLE variant (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            position INTEGER NOT NULL,
            label TEXT NOT NULL,
            generator INTEGER NOT NULL REFERENCES generator,
            PRIMARY KEY (run, position),
            UNIQUE (run, label)
        ) STRICT, WITHOUT ROWID;

        -- The columns of a run's tables, and why one of them is empty. A video's score of a metric that `is_set` counts the feature
        -- vectors that the video adds to the set.
        CREATE TABLE run_metric (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            position INTEGER NOT NULL,
            metric TEXT NOT NULL,
            version INTEGER NOT NULL,
            weights TEXT NOT NULL,
            provenance TEXT NOT NULL,
            status TEXT NOT NULL CHECK (status IN ('available', 'unavailable')),
            reason TEXT,
            is_set INTEGER NOT NULL DEFAULT 0,
            PRIMARY KEY (run, position),
            UNIQUE (run, metric),
            CHECK ((status = 'unavailable') = (reason IS NOT NULL))
        ) STRICT, WITHOUT ROWID;

        -- A version of this program with the kernels that it computed with.
        CREATE TABLE engine (
            id INTEGER PRIMARY KEY,
            code TEXT NOT NULL,
            kernels TEXT NOT NULL,
            UNIQUE (code, kernels)
        ) STRICT;

        -- One generated or imported video. `path` is relative to the store's folder where the file lies below it.
        -- Before a video changes that an ended run has, that run gets a row of its own, which is not current.
        -- `notes` lists its traits: names for those that the program acts on, else words. `reason_parts` is as in `score`.
        CREATE TABLE video (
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
            is_absent INTEGER NOT NULL DEFAULT 0,
            reason_parts TEXT CHECK (reason_parts IS NULL OR json_valid(reason_parts)),
            CHECK ((status = 'failed') = (reason IS NOT NULL)),
            CHECK ((status = 'finished') = (sha256 IS NOT NULL)),
            CHECK ((status = 'finished') = (path IS NOT NULL)),
            CHECK ((status = 'finished') = (frames IS NOT NULL AND frames > 0))
        ) STRICT;

        CREATE UNIQUE INDEX current_video ON video (sample, generator, seed, encoding) WHERE is_current;

        CREATE INDEX video_by_content ON video (sha256);

        -- The videos of a run's rows; runs share them. With `has_inputs`, the further columns are what metrics read beside this
        -- video, and where the image and the reference video were; without, the video has the inputs of its sample.
        -- `source` is the test set's clip or image behind the video.
        CREATE TABLE run_video (
            run INTEGER NOT NULL,
            variant INTEGER NOT NULL,
            video INTEGER NOT NULL REFERENCES video,
            has_inputs INTEGER NOT NULL DEFAULT 0,
            prompt TEXT,
            image_sha256 TEXT,
            objects TEXT,
            scene TEXT,
            movement TEXT,
            clip TEXT,
            image_path TEXT,
            clip_path TEXT,
            source TEXT,
            PRIMARY KEY (run, variant, video),
            FOREIGN KEY (run, variant) REFERENCES variant (run, position) ON DELETE CASCADE
        ) STRICT, WITHOUT ROWID;

        CREATE INDEX run_video_by_video ON run_video (video);

        -- The reference videos that a run has read for its distribution metrics. `variant` is the position of the only one that
        -- is compared with the video, if it is not for all. `sha256` is missing where the file could not be read.
        CREATE TABLE run_reference (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            position INTEGER NOT NULL,
            variant INTEGER,
            path TEXT NOT NULL,
            sha256 TEXT,
            status TEXT NOT NULL CHECK (status IN ('used', 'unsuitable', 'failed')),
            reason TEXT,
            PRIMARY KEY (run, position),
            CHECK ((status = 'used') = (reason IS NULL))
        ) STRICT, WITHOUT ROWID;

        -- A network with its weights, as far as features depend on it.
        CREATE TABLE extractor (
            id INTEGER PRIMARY KEY,
            hash TEXT NOT NULL UNIQUE,
            name TEXT NOT NULL,
            version INTEGER NOT NULL,
            weights_name TEXT NOT NULL,
            weights_sha256 TEXT NOT NULL,
            provenance TEXT NOT NULL,
            arithmetic TEXT NOT NULL
        ) STRICT;

        -- Features of file contents, whatever video, image or prompt they came with:
        -- `row_count` x `column_count` little-endian 32-bit floats, row by row.
        CREATE TABLE feature (
            id INTEGER PRIMARY KEY,
            extractor INTEGER NOT NULL REFERENCES extractor ON DELETE CASCADE,
            preprocessing TEXT NOT NULL,
            kind TEXT NOT NULL CHECK (kind IN ('frames', 'first_frame', 'prompt')),
            content_sha256 TEXT NOT NULL,
            row_count INTEGER NOT NULL,
            column_count INTEGER NOT NULL,
            elements BLOB NOT NULL,
            engine INTEGER REFERENCES engine,
            UNIQUE (extractor, preprocessing, kind, content_sha256),
            CHECK (length(elements) = 4 * row_count * column_count)
        ) STRICT;

        -- One metric's value, with the numbers it was made from, under the hash of all that it was computed from (`ScoreKey`).
        -- `video` is the first that it was computed for. Failures, imported values and scores of earlier formats have a key that
        -- names their video row. `reason_parts` is what a reason is made of; missing where its words are all that is known.
        CREATE TABLE score (
            id INTEGER PRIMARY KEY,
            score_key TEXT NOT NULL UNIQUE,
            video INTEGER NOT NULL REFERENCES video ON DELETE CASCADE,
            metric TEXT NOT NULL,
            version INTEGER NOT NULL,
            weights TEXT NOT NULL,
            provenance TEXT NOT NULL,
            status TEXT NOT NULL CHECK (status IN ('finished', 'failed', 'skipped')),
            reason TEXT,
            value REAL,
            parts TEXT NOT NULL CHECK (json_valid(parts)),
            engine INTEGER REFERENCES engine,
            reason_parts TEXT CHECK (reason_parts IS NULL OR json_valid(reason_parts)),
            CHECK ((status = 'finished') = (value IS NOT NULL)),
            CHECK ((status = 'finished') = (reason IS NULL))
        ) STRICT;
        CREATE INDEX score_by_video ON score (video);
        -- The score that a run shows for a video and a metric.
        CREATE TABLE run_score (
            video INTEGER NOT NULL REFERENCES video ON DELETE CASCADE,
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            metric TEXT NOT NULL,
            score INTEGER NOT NULL REFERENCES score ON DELETE CASCADE,
            PRIMARY KEY (video, run, metric)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX run_score_by_score ON run_score (score);
        -- What reports compute for a distribution metric: its value on the videos that all models have, and a score for each sample.
        -- It outlasts the features that it was computed from.
        CREATE TABLE set_subset (key TEXT PRIMARY KEY, result TEXT NOT NULL CHECK (json_valid(result))) STRICT;
        -- Every folder that this store was used in, so that files outside of it are found after a project has moved.
        CREATE TABLE location (folder TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
        -- One metric's value for a set of videos; an empty category means all of them. `details` has its spread, extrapolation and
        -- warnings, and what it was computed from.
        CREATE TABLE set_score (
            run INTEGER NOT NULL,
            variant INTEGER NOT NULL,
            metric TEXT NOT NULL,
            category TEXT NOT NULL,
            count INTEGER NOT NULL CHECK (count > 0),
            reference_count INTEGER,
            value REAL NOT NULL,
            standard_error REAL,
            bias_corrected REAL,
            details TEXT CHECK (details IS NULL OR json_valid(details)),
            engine INTEGER REFERENCES engine,
            PRIMARY KEY (run, variant, metric, category),
            FOREIGN KEY (run, variant) REFERENCES variant (run, position) ON DELETE CASCADE
        ) STRICT, WITHOUT ROWID;

        -- Why a set of videos has no value.
        CREATE TABLE set_failure (
            run INTEGER NOT NULL,
            variant INTEGER NOT NULL,
            metric TEXT NOT NULL,
            is_omission INTEGER NOT NULL,
            reason TEXT NOT NULL,
            parts TEXT CHECK (parts IS NULL OR json_valid(parts)),
            PRIMARY KEY (run, variant, metric),
            FOREIGN KEY (run, variant) REFERENCES variant (run, position) ON DELETE CASCADE
        ) STRICT, WITHOUT ROWID;

        -- What a stage of the work on a video cost. `flops` is per network forward, `profiled_flops` the same as the profiler counts
        -- it whose numbers the generator's paper prints; `operations` are those of the whole stage, which repeated its part
        -- `repetitions` times: denoising steps, decoded frames.
        CREATE TABLE timing (
            video INTEGER NOT NULL REFERENCES video ON DELETE CASCADE,
            stage TEXT NOT NULL,
            seconds REAL NOT NULL,
            peak_memory INTEGER,
            flops REAL,
            profiled_flops REAL,
            repetitions INTEGER,
            operations REAL,
            session INTEGER NOT NULL DEFAULT 0,
            PRIMARY KEY (video, stage)
        ) STRICT, WITHOUT ROWID;

        -- Which part of its plan's videos a store is for, and whether it has them; no row where it is for all.
        CREATE TABLE shard (
            id INTEGER PRIMARY KEY CHECK (id = 1),
            position INTEGER NOT NULL,
            count INTEGER NOT NULL,
            finished TEXT,
            CHECK (position BETWEEN 1 AND count)
        ) STRICT;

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

        -- What changes numbers of a file without being visible, such as HDR colours; no row where nothing does.
        CREATE TABLE file_note (
            content_sha256 TEXT PRIMARY KEY,
            notes TEXT NOT NULL CHECK (json_valid(notes))
        ) STRICT, WITHOUT ROWID;

        -- What the pixels of a file show over time, as seen with a crop (empty for none) at a frame rate. `events` lists its
        -- freezes, cuts and so on, and `motion` the change of each frame from the one before. No row means not looked for.
        CREATE TABLE inspection (
            sha256 TEXT NOT NULL,
            crop TEXT NOT NULL,
            rate REAL NOT NULL,
            version INTEGER NOT NULL,
            events TEXT NOT NULL CHECK (json_valid(events)),
            motion TEXT NOT NULL CHECK (json_valid(motion)),
            PRIMARY KEY (sha256, crop, rate)
        ) STRICT;

        -- How a run reads a video, if the run has frame options or does not pair frames one to one. `rate` replaces that of
        -- the file. Pair k of a paired metric belongs to the frame nearest to (`pair_start` + k) x `pair_spacing`.
        CREATE TABLE run_frames (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            variant INTEGER NOT NULL,
            sample_name TEXT NOT NULL,
            seed INTEGER NOT NULL,
            crop TEXT NOT NULL,
            rate REAL,
            pair_start REAL NOT NULL,
            pair_spacing REAL NOT NULL,
            PRIMARY KEY (run, variant, sample_name, seed)
        ) STRICT, WITHOUT ROWID;
        """
}
