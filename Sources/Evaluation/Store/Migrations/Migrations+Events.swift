/// The migration that adds the tables for the events and the motion of videos.
extension Migrations {
    /// Events and motion of videos. Earlier runs get them when their command is repeated.
    static let events = """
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
