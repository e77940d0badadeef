/// The migration that records the source file of each video.
extension Migrations {
    /// Earlier formats did not record a sample's clip, but their cache of hashes usually tells it. The next command on the test set records the exact path.
    static let origins = """
        ALTER TABLE run_video ADD COLUMN source TEXT;

        -- The hash of an input image was cached as `FILE?pixels of SAMPLE`, also if it is a frame of a clip.
        CREATE TEMP TABLE origin AS
        SELECT substr(path, 1, instr(path, '?pixels of ') - 1) AS file,
            substr(path, instr(path, '?pixels of ') + 11) AS sample_name, json_extract(sha256, '$.hash') AS image
        FROM digest WHERE instr(path, '?pixels of ') AND json_valid(sha256);
        CREATE INDEX origin_by_sample ON origin (sample_name, image);

        UPDATE run_video SET source = coalesce(image_path, (
            SELECT max(file) FROM video JOIN sample ON sample.id = video.sample
            JOIN origin ON (origin.sample_name, origin.image) = (sample.name, sample.image_sha256)
            WHERE video.id = run_video.video
        ), clip_path);
        DROP TABLE origin;
        """
}
