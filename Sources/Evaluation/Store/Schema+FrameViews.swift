// Per-frame values and events. The views, and the queries behind reports and exports, are all made from the same two tables below.
extension Schema {
    static let frameViewNames = [
        "frame_values", "video_events", "event_counts", "current_frames", "current_events",
    ]

    /// `seen`: each finished video of a run, with the rate at which the run reads it and what was found in it. The rate is unknown
    /// in a run of an earlier format that had frame options.
    static let seenVideos = """
        plain_run AS MATERIALIZED (SELECT id FROM run WHERE json_type(plan, '$.frames') IS NULL),
        read_video AS NOT MATERIALIZED (
            SELECT run_video.run, run_video.variant AS position, video.id AS video, sample.category, sample.name AS sample,
                video.seed, video.frames, video.sha256, coalesce(crop, '') AS crop, pair_start, pair_spacing,
                CASE WHEN crop IS NOT NULL OR run_video.run IN plain_run THEN coalesce(rate, video.frames_per_second) END AS rate
            FROM run_video
            JOIN video ON video.id = run_video.video
            JOIN sample ON sample.id = video.sample
            LEFT JOIN run_frames ON run_frames.run = run_video.run AND run_frames.variant = run_video.variant
                AND run_frames.sample_name = sample.name AND run_frames.seed = video.seed
            WHERE video.status = 'finished' AND NOT instr(video.notes, '"set_of_images"')
        ), seen AS NOT MATERIALIZED (
            SELECT * FROM read_video LEFT JOIN inspection USING (sha256, crop, rate)
        )
        """

    /// `series`: each part of a score that has values for frames, and where they lie. Value k belongs to the frame nearest to
    /// (`start` + k) × `spacing`. With `repeats`, the values are instead of the middle frames of 16 equal stretches, each that often.
    ///
    /// A part with a value for every frame, or for every pair of adjacent frames, needs no rule of its own, also in a custom metric.
    static let frameSeries = """
        score_part AS NOT MATERIALIZED (
            SELECT seen.run, position, seen.video, category, sample, seed, frames, rate, pair_start, pair_spacing,
                run_score.metric, entry.key AS part, entry.value AS numbers, json_array_length(entry.value) AS count,
                run_score.metric NOT LIKE '%@external' AND entry.key = 'per_frame' AND (run_score.metric GLOB 'psnr*'
                    OR run_score.metric GLOB 'ssim*' OR run_score.metric GLOB 'lpips@*') AS is_paired,
                run_score.metric NOT LIKE '%@external'
                    AND (entry.key = 'success' OR run_score.metric = 'spatial_relationship') AS is_sampled
            FROM seen
            CROSS JOIN run_score ON run_score.video = seen.video AND run_score.run = seen.run
            CROSS JOIN score ON score.id = run_score.score
            CROSS JOIN json_each(score.parts) AS entry
            WHERE entry.type = 'array' AND entry.key NOT IN ('slope', 'displacements', 'top2')
                -- These list the values of overlapping clips one after another.
                AND run_score.metric NOT GLOB '*@long*'
        ), series AS NOT MATERIALIZED (
            SELECT run, position, video, category, sample, seed, frames, rate, metric, part, numbers,
                CASE WHEN is_paired THEN coalesce(pair_start, CASE WHEN count = frames THEN 0 END)
                     WHEN metric = 'motion_smoothness' THEN 0.5
                     WHEN part IN ('top5', 'mean_magnitude') THEN 1
                     WHEN is_sampled THEN CASE WHEN count = 16 THEN 0 END
                     WHEN count = frames THEN 0
                     WHEN count = frames - 1 THEN 1 END AS start,
                CASE WHEN is_paired THEN coalesce(pair_spacing, 1)
                     WHEN metric = 'motion_smoothness' THEN 2
                     -- The nearest whole number to rate / 8; of two, the even one.
                     WHEN part IN ('top5', 'mean_magnitude') THEN max(1, round(rate / 8) - (rate - 16 * CAST(rate / 16 AS INTEGER) = 4))
                     ELSE 1 END AS spacing,
                CASE WHEN metric = 'scene_consistency@vbench' THEN 3 WHEN is_sampled THEN 1 END AS repeats
            FROM score_part
            UNION ALL
            SELECT run, position, video, category, sample, seed, frames, rate, '\(FrameSeries.motionMetric)',
                '\(FrameSeries.motionPart)', motion, 1, 1, NULL
            FROM seen WHERE motion IS NOT NULL
        )
        """

    static let frameViews = """
        -- One row for each per-frame value. Frames count from 0, and the value of a pair belongs to its later frame.
        CREATE VIEW IF NOT EXISTS frame_values AS
        WITH \(seenVideos), \(frameSeries), shown AS MATERIALIZED (SELECT * FROM runs JOIN variants USING (run)),
        placed AS NOT MATERIALIZED (
            SELECT series.*, number.value, CASE WHEN repeats IS NULL THEN CAST(round((start + number.key) * spacing) AS INTEGER)
                ELSE (number.key / repeats * frames / min(16, frames)
                    + (number.key / repeats + 1) * frames / min(16, frames) - 1) / 2 END AS frame
            FROM series CROSS JOIN json_each(numbers) AS number
            WHERE start IS NOT NULL AND spacing IS NOT NULL
                AND (repeats IS NULL OR number.key % repeats = 0 AND number.key / repeats < frames)
        )
        SELECT run, suite, variant, short_name, category, sample, seed, metric, part, frame, frame / rate AS seconds, value
        FROM placed JOIN shown USING (run, position);

        -- One row for each freeze, cut, glitch, stretch of blank frames and colour drift.
        CREATE VIEW IF NOT EXISTS video_events AS
        WITH \(seenVideos), shown AS MATERIALIZED (SELECT * FROM runs JOIN variants USING (run))
        SELECT run, suite, variant, short_name, category, sample, seed, json_extract(event.value, '$.kind') AS kind,
            json_extract(event.value, '$.frame') AS frame, json_extract(event.value, '$.lastFrame') AS last_frame,
            json_extract(event.value, '$.frame') / rate AS seconds, json_extract(event.value, '$.strength') AS strength
        FROM seen JOIN shown USING (run, position), json_each(seen.events) AS event;

        -- One row for each video. `events` is NULL where they were not looked for.
        CREATE VIEW IF NOT EXISTS event_counts AS
        WITH \(seenVideos), shown AS MATERIALIZED (SELECT * FROM runs JOIN variants USING (run))
        SELECT run, suite, variant, short_name, category, sample, seed, json_array_length(events) AS events
        FROM seen JOIN shown USING (run, position);

        CREATE VIEW IF NOT EXISTS current_frames AS
        SELECT * FROM frame_values WHERE run IN (SELECT run FROM runs WHERE is_current);

        CREATE VIEW IF NOT EXISTS current_events AS
        SELECT * FROM video_events WHERE run IN (SELECT run FROM runs WHERE is_current);
        """
}
