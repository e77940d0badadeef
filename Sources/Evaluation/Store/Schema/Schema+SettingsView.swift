/// The SQL view of the settings of each variant.
extension Schema {
    static let settingsView = """
        -- One row for each variant and setting. One whose origin is unknown counts as a factor if it differs between variants.
        CREATE VIEW IF NOT EXISTS variant_settings AS
        WITH planned AS MATERIALIZED (
            SELECT run.id AS run, entry.key AS position, json_extract(entry.value, '$.settings') AS settings
            FROM run, json_each(run.plan, '$.variants') AS entry
        ), listed AS (
            SELECT run, position, json_extract(entry.value, '$.name') AS setting, json_extract(entry.value, '$.value') AS value,
                json_extract(entry.value, '$.origin') AS origin, json_extract(entry.value, '$.level') AS level,
                json_extract(entry.value, '$.checkpoint.finalStep') AS final_step
            FROM planned, json_each(settings) AS entry
        ), found AS (
            SELECT run, position, setting, value, origin, final_step, coalesce(level,
                CASE WHEN origin IS NULL AND min(value) OVER alike <> max(value) OVER alike THEN value END) AS level
            FROM listed WINDOW alike AS (PARTITION BY run, setting)
        )
        SELECT found.run, runs.suite, variant.label AS variant, setting, CAST(value AS TEXT) AS value,
            CASE WHEN json_valid(value) THEN CASE WHEN json_type(value) IN ('integer', 'real') THEN CAST(value AS REAL) END END
                AS number,
            origin, level IS NOT NULL AS is_factor, level,
            CASE WHEN level GLOB 'checkpoint-[0-9]*' AND level NOT GLOB 'checkpoint-*[^0-9]*'
                THEN CAST(substr(level, length('checkpoint-') + 1) AS INTEGER) ELSE final_step END AS step
        FROM found
        JOIN runs ON runs.run = found.run
        JOIN variant ON variant.run = found.run AND variant.position = found.position;
        """
}
