/// The migration that gives scores their keys.
extension Migrations {
    /// Scores are found by what they were computed from, and every run lists those that it shows.
    ///
    /// Not all inputs of earlier scores were stored, so they get a key that names their video row. Each run keeps exactly the
    /// scores that it had.
    static let keys = """
        ALTER TABLE run ADD COLUMN requested INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE run ADD COLUMN has_carried INTEGER NOT NULL DEFAULT 0;
        UPDATE run SET requested = id;

        ALTER TABLE run_video ADD COLUMN has_inputs INTEGER NOT NULL DEFAULT 0;
        ALTER TABLE run_video ADD COLUMN prompt TEXT;
        ALTER TABLE run_video ADD COLUMN image_sha256 TEXT;
        ALTER TABLE run_video ADD COLUMN objects TEXT;
        ALTER TABLE run_video ADD COLUMN scene TEXT;
        ALTER TABLE run_video ADD COLUMN movement TEXT;
        ALTER TABLE run_video ADD COLUMN clip TEXT;
        ALTER TABLE run_video ADD COLUMN image_path TEXT;
        ALTER TABLE run_video ADD COLUMN clip_path TEXT;

        CREATE TABLE new_score (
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

        INSERT INTO new_score
        SELECT score.id,
            'legacy ' || sample.hash || ' ' || generator.hash || ' ' || seed || ' ' || encoding || ' '
                || coalesce(sha256, '') || ' ' || metric || ' ' || score.version || ' ' || weights
                || CASE WHEN is_current THEN '' ELSE ' ' || video.id END,
            video, metric, score.version, weights, score.provenance, score.status, score.reason, value, parts,
            score.engine, score.reason_parts
        FROM score JOIN video ON video.id = score.video
        JOIN sample ON sample.id = video.sample JOIN generator ON generator.id = video.generator;

        DROP TABLE score;
        ALTER TABLE new_score RENAME TO score;

        CREATE INDEX score_by_video ON score (video);
        -- The score that a run shows for a video and a metric. One that `is_carried` belongs to a row of `carried_metric`.
        CREATE TABLE run_score (
            video INTEGER NOT NULL REFERENCES video ON DELETE CASCADE,
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            metric TEXT NOT NULL,
            score INTEGER NOT NULL REFERENCES score ON DELETE CASCADE,
            is_carried INTEGER NOT NULL DEFAULT 0,
            PRIMARY KEY (video, run, metric)
        ) STRICT, WITHOUT ROWID;
        CREATE INDEX run_score_by_score ON run_score (score);
        -- A metric that a run shows although its command did not compute it, with where it comes from.
        CREATE TABLE carried_metric (
            run INTEGER NOT NULL REFERENCES run ON DELETE CASCADE,
            position INTEGER NOT NULL,
            metric TEXT NOT NULL,
            details TEXT NOT NULL CHECK (json_valid(details)),
            PRIMARY KEY (run, position)
        ) STRICT, WITHOUT ROWID;
        -- Every folder that this store was used in, so that files outside of it are found after a project has moved.
        CREATE TABLE location (folder TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;

        INSERT INTO run_score (video, run, metric, score)
        SELECT DISTINCT score.video, run_video.run, score.metric, score.id FROM run_video
        JOIN run_metric ON run_metric.run = run_video.run
        JOIN score ON score.video = run_video.video AND score.metric = run_metric.metric
            AND score.version = run_metric.version AND score.weights = run_metric.weights;
        """
}
