/// The migration that adds the table of reference videos.
extension Migrations {
    /// Runs list their reference videos. Earlier runs did not record all paths, so they list none.
    static let references = """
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
        """
}
