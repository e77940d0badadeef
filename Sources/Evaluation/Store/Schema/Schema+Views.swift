// The views are the stable SQL interface that `docs/database.md` describes: their names and columns stay as they are.
extension Schema {
    static let views =
        [olderViews, experimentViews, runViews, resultViews, frameViews, settingsView, programViews].joined(
            separator: "\n\n")

    /// The views that a store with this `user_version` has from this program. Any other is the user's.
    static func viewNames(inVersion version: Int) -> [String] {
        let older = [
            "scores_long", "category_means", "overall_means", "set_values", "stage_costs", "failures",
        ]
        let newer = [
            "runs", "variants", "metrics", "reference_videos", "video_scores", "summary_values",
            "current_scores",
            "current_summary",
        ]
        return older + (version < 13 ? [] : newer) + (version < 14 ? [] : frameViewNames)
            + (version < 15 ? [] : ["variant_settings"])
            + (version < 16 ? [] : ["experiments", "experiment_suites"])
            + (version < 18 ? [] : programViewNames)
    }

    private static let olderViews = """
        -- One row for each video and metric of a run, with the value or the reason why there is none. A distribution metric has no
        -- value for a single video: its rows only say whether the video is part of the set.
        CREATE VIEW scores_long AS
        SELECT run.id AS run, variant.label AS variant, suite.name AS suite, sample.category, sample.name AS sample,
            video.seed, run_metric.metric, CASE WHEN NOT is_set THEN score.value END AS value, coalesce(score.status,
                CASE WHEN video.status <> 'finished' THEN 'no video'
                     WHEN run_metric.status = 'unavailable' THEN 'unavailable'
                     WHEN run.state = 'finished' THEN 'skipped' ELSE 'missing' END) AS status,
            coalesce(score.reason, video.reason, run_metric.reason) AS reason,
            run_metric.provenance AS metric_weights, generator.provenance AS generator_weights,
            video.path, video.sha256, model_seed, model_seed31, run_video.source
        FROM run
        JOIN suite ON suite.id = run.suite
        JOIN variant ON variant.run = run.id
        JOIN generator ON generator.id = variant.generator
        JOIN run_video ON run_video.run = run.id AND run_video.variant = variant.position
        JOIN video ON video.id = run_video.video
        JOIN sample ON sample.id = video.sample
        \(seedOfVideo)
        JOIN run_metric ON run_metric.run = run.id
        LEFT JOIN run_score ON run_score.video = video.id AND run_score.run = run.id AND run_score.metric = run_metric.metric
        LEFT JOIN score ON score.id = run_score.score;

        -- The mean over videos of every metric of single videos, variant and category.
        CREATE VIEW category_means AS
        SELECT scores_long.run, variant, scores_long.metric, category, count(value) AS count, avg(value) AS mean,
            min(value) AS minimum, max(value) AS maximum
        FROM scores_long
        JOIN run_metric ON run_metric.run = scores_long.run AND run_metric.metric = scores_long.metric
        WHERE scores_long.status = 'finished' AND NOT is_set
        GROUP BY scores_long.run, variant, scores_long.metric, category;

        -- The mean over all videos: categories weigh by how many videos they have.
        CREATE VIEW overall_means AS
        SELECT scores_long.run, variant, scores_long.metric, count(value) AS count, avg(value) AS mean,
            min(value) AS minimum, max(value) AS maximum
        FROM scores_long
        JOIN run_metric ON run_metric.run = scores_long.run AND run_metric.metric = scores_long.metric
        WHERE scores_long.status = 'finished' AND NOT is_set
        GROUP BY scores_long.run, variant, scores_long.metric;

        -- The values of metrics that compare sets. Error estimates that were stored without `calibration` are unreliable.
        CREATE VIEW set_values AS
        SELECT set_score.run, variant.label AS variant, set_score.metric, set_score.count, reference_count, value,
            CASE WHEN is_calibrated THEN standard_error END AS standard_error,
            CASE WHEN is_calibrated THEN bias_corrected END AS bias_corrected,
            CASE WHEN is_calibrated THEN json_extract(details, '$.value.limit') END AS extrapolated
        FROM (SELECT *, json_extract(details, '$.value.calibration') IS NOT NULL AS is_calibrated FROM set_score) AS set_score
        JOIN variant ON variant.run = set_score.run AND variant.position = set_score.variant
        JOIN run_metric ON run_metric.run = set_score.run AND run_metric.metric = set_score.metric
        WHERE is_set;

        -- Means over the videos of every variant and stage; seconds per part, and the rate that was reached.
        CREATE VIEW stage_costs AS
        SELECT run_video.run, variant.label AS variant, timing.stage, count(*) AS videos,
            avg(timing.seconds) AS seconds,
            sum(CASE WHEN timing.repetitions > 0 THEN timing.seconds END) / sum(timing.repetitions)
                AS seconds_per_repetition,
            max(timing.peak_memory) AS peak_memory, avg(timing.operations) AS operations,
            sum(timing.operations) / sum(CASE WHEN timing.operations IS NOT NULL THEN timing.seconds END) / 1e9
                AS gflops
        FROM run_video
        JOIN variant ON variant.run = run_video.run AND variant.position = run_video.variant
        JOIN timing ON timing.video = run_video.video
        GROUP BY run_video.run, run_video.variant, timing.stage;

        -- Everything that went wrong and why; `metric` is empty where no video could be made or read.
        CREATE VIEW failures AS
        SELECT run_video.run, variant.label AS variant, sample.category, sample.name AS sample, video.seed,
            NULL AS metric, video.reason, model_seed, model_seed31, run_video.source
        FROM run_video
        JOIN variant ON variant.run = run_video.run AND variant.position = run_video.variant
        JOIN video ON video.id = run_video.video
        JOIN sample ON sample.id = video.sample
        \(seedOfVideo)
        WHERE video.status = 'failed'
        UNION ALL
        SELECT run, variant, category, sample, seed, metric, reason, model_seed, model_seed31, source
        FROM scores_long WHERE status = 'failed';
        """

    /// What runs consist of. `IF NOT EXISTS` keeps a table or view of the user's that has had such a name before.
    private static let runViews = """
        -- The models and ablation variants of a run. `short_name` leaves out the model's name where there is only one.
        CREATE VIEW IF NOT EXISTS variants AS
        WITH planned AS MATERIALIZED (
            SELECT run.id AS run, entry.key AS position, json_extract(entry.value, '$.toggles.frameInit') AS frameinit,
                json_extract(entry.value, '$.toggles.temporalConditioning') AS tcond,
                json_extract(entry.value, '$.toggles.spatialConditioning') AS scond,
                coalesce(json_extract(entry.value, '$.isControl'), 0) AS is_control,
                coalesce(json_extract(entry.value, '$.isBaseline'), 0) AS is_baseline
            FROM run, json_each(run.plan, '$.variants') AS entry
        ), complete AS (
            SELECT run, min(label) AS label FROM planned JOIN variant USING (run, position)
            WHERE frameinit AND tcond AND scond GROUP BY run HAVING count(*) = 1
        )
        SELECT variant.run, variant.label AS variant,
            CASE WHEN instr(variant.label, complete.label || ' w/o ') = 1
                THEN substr(variant.label, length(complete.label) + 2) ELSE variant.label END AS short_name,
            variant.position, frameinit, tcond, scond, generator.provenance AS generator_weights, is_control, is_baseline
        FROM variant
        JOIN generator ON generator.id = variant.generator
        LEFT JOIN planned ON planned.run = variant.run AND planned.position = variant.position
        LEFT JOIN complete ON complete.run = variant.run;

        -- The metrics that a run's report shows.
        CREATE VIEW IF NOT EXISTS metrics AS
        WITH planned AS MATERIALIZED (
            SELECT run.id AS run, json_extract(entry.value, '$.id') AS metric, entry.value AS info
            FROM run, json_each(run.plan, '$.metrics') AS entry
        )
        SELECT run, metric, json_extract(info, '$.title') AS title, json_extract(info, '$.direction') AS direction,
            coalesce(json_extract(info, '$.scale'), json_extract(info, '$.displayScale')) AS scale,
            is_set AS is_distribution, nullif(provenance, '') AS metric_weights,
            json_extract(info, '$.carriedFrom') AS carried_from, reason AS unavailable
        FROM run_metric LEFT JOIN planned USING (run, metric);

        -- The videos that distribution metrics were compared with. `variant` is NULL where a video is for all.
        CREATE VIEW IF NOT EXISTS reference_videos AS
        SELECT run_reference.run, variant.label AS variant, path, sha256, status, reason
        FROM run_reference
        LEFT JOIN variant ON variant.run = run_reference.run AND variant.position = run_reference.variant;
        """

    /// The values that reports show.
    private static let resultViews = """
        -- One row for each video and per-video metric that a run's report shows.
        CREATE VIEW IF NOT EXISTS video_scores AS
        WITH shown AS MATERIALIZED (
            SELECT * FROM runs JOIN variants USING (run) JOIN metrics USING (run) WHERE NOT is_distribution
        )
        SELECT shown.run, shown.suite, shown.variant, short_name, sample.category, sample.name AS sample, video.seed,
            shown.metric, score.value, coalesce(score.status,
                CASE WHEN video.status <> 'finished' THEN 'no video'
                     WHEN unavailable IS NOT NULL THEN 'unavailable'
                     WHEN state = 'finished' OR carried_from IS NOT NULL THEN 'skipped' ELSE 'missing' END) AS status,
            coalesce(score.reason, video.reason, unavailable) AS reason,
            CASE WHEN has_inputs THEN run_video.prompt ELSE sample.prompt END AS prompt, video.path, score.parts,
            metric_weights, generator_weights, carried_from, model_seed, model_seed31, run_video.source
        FROM shown
        JOIN run_video ON run_video.run = shown.run AND run_video.variant = shown.position
        JOIN video ON video.id = run_video.video
        JOIN sample ON sample.id = video.sample
        \(seedOfVideo)
        LEFT JOIN run_score ON run_score.video = video.id AND run_score.run = shown.run AND run_score.metric = shown.metric
        LEFT JOIN score ON score.id = run_score.score;

        \(summaryView(named: "summary_values", where: "true"))

        CREATE VIEW IF NOT EXISTS current_scores AS
        SELECT * FROM video_scores WHERE run IN (SELECT run FROM runs WHERE is_current);

        \(summaryView(named: "current_summary", where: "is_current"))
        """
}
