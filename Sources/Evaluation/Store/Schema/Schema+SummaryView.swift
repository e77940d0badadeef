/// The SQL view of the means that reports show.
extension Schema {
    /// Returns the SQL for a view of the means that reports show. It also works while a run is going on.
    ///
    /// Variants can be compared fairly only on the same samples, so the view repeats the rule of `CommonSamples` in
    /// `Analysis`:
    ///
    /// 1. `competing` lists the variants that are compared, without controls, reference videos and deleted checkpoints that
    ///    lack videos.
    /// 2. `ranked` excludes those that lack many samples.
    /// 3. `common` lists the samples that all ranked variants have.
    /// 4. `found` averages ranked variants over these samples, and all others over their own samples.
    ///
    /// SQLite does not apply an outer `WHERE` to materialized steps. A view of only some runs must therefore select them in
    /// the first step, or it would read all runs.
    ///
    /// - Parameter runs: a condition on the view `runs`.
    static func summaryView(named name: String, where runs: String) -> String {
        """
        -- One row for each variant and metric that has a value: the mean over videos, or the value of a distribution metric.
        -- Ranked variants are averaged over the samples that they all have.
        CREATE VIEW IF NOT EXISTS \(name) AS
        WITH chosen AS MATERIALIZED (
            SELECT * FROM runs WHERE \(runs)
        ), shown AS MATERIALIZED (
            SELECT * FROM chosen JOIN variants USING (run) JOIN metrics USING (run)
        ), competing AS MATERIALIZED (
            SELECT variant.run, label AS variant FROM run, json_each(plan, '$.variants') AS entry
            JOIN variant ON (variant.run, variant.position) = (run.id, entry.key)
            WHERE run.id IN (SELECT run FROM chosen) AND json_extract(plan, '$.stopping') IS NULL
                AND NOT coalesce(json_extract(entry.value, '$.isControl'), 0)
                AND NOT coalesce(json_extract(entry.value, '$.isReal'), 0)
                AND NOT coalesce(json_extract(entry.value, '$.isIncomplete'), 0)
        ), scored AS MATERIALIZED (
            SELECT run, metric, variant, sample, count(value) AS count, sum(value) AS total FROM video_scores
            WHERE run IN (SELECT run FROM chosen) AND status = 'finished' GROUP BY run, metric, variant, sample
        ), candidates AS MATERIALIZED (
            SELECT run, metric, variant, sample FROM scored JOIN competing USING (run, variant)
        ), \(withoutShortVariants("candidates", as: "remaining")), \(withoutShortVariants("remaining", as: "ranked")),
        ranked_variants AS MATERIALIZED (
            SELECT run, metric, variant, count(*) OVER (PARTITION BY run, metric) AS variants
            FROM ranked GROUP BY run, metric, variant
        ), common AS MATERIALIZED (
            SELECT run, metric, sample FROM ranked JOIN ranked_variants USING (run, metric, variant)
            GROUP BY run, metric, sample HAVING count(*) = max(variants)
        ), limited AS MATERIALIZED (
            SELECT run, metric, variant FROM ranked_variants WHERE (run, metric) IN (SELECT run, metric FROM common)
        ), found AS (
            SELECT run, variant, metric, sum(count) AS count, sum(total) / sum(count) AS value FROM scored
            LEFT JOIN limited USING (run, metric, variant) LEFT JOIN common USING (run, metric, sample)
            WHERE limited.run IS NULL OR common.run IS NOT NULL
            GROUP BY run, variant, metric
            UNION ALL
            SELECT shown.run, shown.variant, shown.metric, coalesce(json_extract(details, '$.compared.count'), count),
                coalesce(json_extract(details, '$.compared.value'), value)
            FROM shown
            JOIN set_score ON (set_score.run, set_score.variant, set_score.metric) = (shown.run, shown.position, shown.metric)
            WHERE is_distribution
        )
        SELECT run, suite, variant, short_name, frameinit, tcond, scond, metric, value, count, scale, direction,
            is_distribution, metric_weights, generator_weights, carried_from
        FROM found JOIN shown USING (run, variant, metric);
        """
    }

    /// Returns the SQL steps that exclude variants with too few samples. A sample is *expected* if at least half of the
    /// variants have it, and a variant needs nine tenths of the expected samples. Excluding a variant can make further
    /// samples expected, so the view applies these steps twice.
    private static func withoutShortVariants(_ source: String, as name: String) -> String {
        """
        \(name)_sizes AS MATERIALIZED (
            SELECT run, metric, count(DISTINCT variant) AS variants FROM \(source) GROUP BY run, metric
        ), \(name)_expected AS MATERIALIZED (
            SELECT run, metric, sample, count(*) OVER (PARTITION BY run, metric) AS samples
            FROM \(source) JOIN \(name)_sizes USING (run, metric)
            GROUP BY run, metric, sample HAVING 2 * count(*) >= max(variants)
        ), \(name)_complete AS MATERIALIZED (
            SELECT run, metric, variant FROM \(source) JOIN \(name)_expected USING (run, metric, sample)
            GROUP BY run, metric, variant HAVING 10 * (max(samples) - count(*)) <= max(samples)
        ), \(name) AS MATERIALIZED (
            SELECT run, metric, variant, sample FROM \(source) JOIN \(name)_complete USING (run, metric, variant)
        )
        """
    }
}
