// Per-frame values and events. The views, and the queries behind reports and exports, are all made from the same two tables below.
extension Schema {
    static let frameViewNames = [
        "frame_values", "video_events", "event_counts", "current_frames", "current_events",
    ]

    /// `seen`: each finished video of a run, with the rate at which the run reads it and what was found in it. The rate is unknown
    /// in a run of an earlier format that had frame options. The `crop` of a reduced video begins with its number of frames.
    static let seenVideos = """
        plain_run AS MATERIALIZED (SELECT id FROM run WHERE json_type(plan, '$.frames') IS NULL),
        read_video AS NOT MATERIALIZED (
            SELECT run_video.run, run_video.variant AS position, video.id AS video, sample.category, sample.name AS sample,
                video.seed, video.sha256, coalesce(crop, '') AS crop, pair_start, pair_spacing,
                CASE WHEN crop GLOB '[0-9]* frames *' THEN CAST(crop AS INTEGER) ELSE video.frames END AS frames,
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

    /// `frame_part`: the `FrameLayout` of each metric of a run, with a row for each part.
    private static let frameParts = """
        planned_layout AS MATERIALIZED (
            SELECT run.id AS run, json_extract(entry.value, '$.id') AS metric,
                json_extract(entry.value, '$.frameLayout') AS layout
            FROM run, json_each(run.plan, '$.metrics') AS entry
        ), frame_part AS MATERIALIZED (
            SELECT run, metric, entry.key AS part, entry.value AS axis,
                json_extract(layout, '$.clipSeconds') AS clip_seconds
            FROM planned_layout, json_each(layout, '$.axes') AS entry
        )
        """

    /// `series`: each part of a score that has values for frames, and where they lie.
    ///
    /// A part has `count` values for each clip of `length` frames; without `clip_starts`, the video is one clip. Value k of a clip
    /// belongs to its frame nearest to (`start` + k) × `spacing`. With `repeats`, the values are instead of the middle frames of
    /// 16 equal stretches, each that often. Frames that the clip before has too keep that clip's values.
    ///
    /// Custom metrics declare nothing. Their parts count if they have a value for every frame, or for every pair of neighbours.
    static let frameSeries = """
        \(frameParts), score_part AS NOT MATERIALIZED (
            SELECT seen.run, position, seen.video, category, sample, seed, rate, pair_start, pair_spacing,
                run_score.metric, entry.key AS part, entry.value AS numbers, coalesce(axis, 'custom') AS axis,
                CASE WHEN clip_seconds IS NULL THEN frames
                     ELSE min(frames, max(1, CAST(rate AS INTEGER)) * clip_seconds) END AS length,
                CASE WHEN clip_seconds IS NOT NULL THEN json_extract(score.parts, '\(clipStartsPath)') END AS clip_starts,
                json_array_length(entry.value)
                    / CASE WHEN clip_seconds IS NULL THEN 1 ELSE json_array_length(score.parts, '\(clipStartsPath)') END AS count
            FROM seen
            CROSS JOIN run_score ON run_score.video = seen.video AND run_score.run = seen.run
            CROSS JOIN score ON score.id = run_score.score
            CROSS JOIN json_each(score.parts) AS entry
            LEFT JOIN frame_part ON frame_part.run = run_score.run AND frame_part.metric = run_score.metric
                AND frame_part.part = entry.key
            WHERE entry.type = 'array' AND (frame_part.axis IS NOT NULL OR run_score.metric GLOB '*@external')
        ), series AS NOT MATERIALIZED (
            SELECT run, position, video, category, sample, seed, rate, metric, part, numbers, length, count, clip_starts,
                CASE WHEN axis = 'reference_pairs' THEN coalesce(pair_start, CASE WHEN count = length THEN 0 END)
                     WHEN axis = 'odd_frames' THEN 0.5
                     WHEN axis IN ('flow_pairs', 'leading_flow_pairs') THEN 1
                     WHEN axis IN ('sampled', 'sampled_thrice') AND count = 16 THEN 0
                     WHEN axis = 'clips' THEN (length - 1) / 2
                     WHEN axis IN ('frames', 'custom') AND count = length THEN 0
                     WHEN axis IN ('pairs', 'custom') AND count = length - 1 THEN 1 END AS start,
                CASE WHEN axis = 'reference_pairs' THEN coalesce(pair_spacing, 1)
                     WHEN axis = 'odd_frames' THEN 2
                     -- The nearest whole number to rate / 8; of two, the even one.
                     WHEN axis IN ('flow_pairs', 'leading_flow_pairs')
                        THEN max(1, round(rate / 8) - (rate - 16 * CAST(rate / 16 AS INTEGER) = 4))
                     ELSE 1 END AS spacing,
                CASE axis WHEN 'sampled' THEN 1 WHEN 'sampled_thrice' THEN 3 END AS repeats,
                axis = 'clips' AS is_of_clips
            FROM score_part WHERE length IS NOT NULL AND count > 0
            UNION ALL
            SELECT run, position, video, category, sample, seed, rate, '\(FrameSeries.motionMetric)',
                '\(FrameSeries.motionPart)', motion, frames, json_array_length(motion), NULL, 1, 1, NULL, 0
            FROM seen WHERE motion IS NOT NULL
        )
        """

    private static let clipStartsPath = "$." + FrameLayout.clipStartsPart

    static let frameViews = """
        -- One row for each per-frame value. Frames count from 0, and the value of a pair belongs to its later frame.
        CREATE VIEW IF NOT EXISTS frame_values AS
        WITH \(seenVideos), \(frameSeries), shown AS MATERIALIZED (SELECT * FROM runs JOIN variants USING (run)),
        numbered AS NOT MATERIALIZED (
            SELECT series.*, number.value, number.key / count AS clip, number.key % count AS k
            FROM series CROSS JOIN json_each(numbers) AS number
            WHERE start IS NOT NULL AND spacing IS NOT NULL
        ), placed AS NOT MATERIALIZED (
            SELECT *, CAST(coalesce(json_extract(clip_starts, '$[' || clip || ']'), 0) AS INTEGER)
                + CASE WHEN repeats IS NULL THEN CAST(round((start + k) * spacing) AS INTEGER)
                    ELSE (k / repeats * length / min(16, length) + (k / repeats + 1) * length / min(16, length) - 1) / 2
                END AS frame
            FROM numbered WHERE repeats IS NULL OR k % repeats = 0 AND k / repeats < length
        )
        SELECT run, suite, variant, short_name, category, sample, seed, metric, part, frame, frame / rate AS seconds, value
        FROM placed JOIN shown USING (run, position)
        WHERE CASE WHEN clip = 0 OR is_of_clips THEN 1
            ELSE frame >= json_extract(clip_starts, '$[' || (clip - 1) || ']') + length END;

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
