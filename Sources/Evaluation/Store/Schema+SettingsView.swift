extension Schema {
    static var settingsView: String {
        func list(_ keys: [String]) -> String { keys.map { "'\($0)'" }.joined(separator: ", ") }
        let names = GeneratorIdentity.optionNames.sorted { $0.key < $1.key }.map {
            "WHEN '\($0)' THEN '\($1)'"
        }
        return """
            -- One row for each variant and setting. Runs of earlier formats recorded no origins and no factors: their settings are
            -- read from their generators, and count as factors if they differ between variants.
            CREATE VIEW IF NOT EXISTS variant_settings AS
            WITH planned AS MATERIALIZED (
                SELECT run.id AS run, entry.key AS position, json_extract(entry.value, '$.settings') AS settings,
                    json_extract(entry.value, '$.generator.settings') AS identity,
                    json_extract(entry.value, '$.generator.id') = '\(GeneratorIdentity.customID)' AS is_custom
                FROM run, json_each(\(planOfRun), '$.variants') AS entry
                WHERE json_extract(entry.value, '$.generator.id') NOT IN ('external', 'reference')
                    OR json_extract(entry.value, '$.settings') IS NOT NULL
            ), earlier AS (
                SELECT run, position,
                    CASE WHEN is_custom AND key <> '\(GeneratorIdentity.negativePromptKey)' THEN key
                        ELSE CASE key \(names.joined(separator: " ")) ELSE replace(key, '_', '-') END END AS setting,
                    CASE WHEN value GLOB '*.0' AND json_valid(value) THEN substr(value, 1, length(value) - 2) ELSE value END AS value
                FROM planned, json_each(identity)
                WHERE settings IS NULL AND CASE WHEN is_custom THEN key NOT IN (\(list(GeneratorIdentity.internalCustomKeys)))
                    ELSE key NOT IN (\(list(GeneratorIdentity.internalKeys))) END
            ), found AS (
                SELECT run, position, json_extract(entry.value, '$.name') AS setting, json_extract(entry.value, '$.value') AS value,
                    json_extract(entry.value, '$.origin') AS origin, json_extract(entry.value, '$.level') AS level
                FROM planned, json_each(settings) AS entry
                UNION ALL
                SELECT run, position, setting, value, NULL,
                    CASE WHEN min(value) OVER alike <> max(value) OVER alike THEN value END
                FROM earlier WINDOW alike AS (PARTITION BY run, setting)
            )
            SELECT found.run, runs.suite, variant.label AS variant, setting, CAST(value AS TEXT) AS value,
                CASE WHEN json_valid(value) THEN CASE WHEN json_type(value) IN ('integer', 'real') THEN CAST(value AS REAL) END END
                    AS number,
                origin, level IS NOT NULL AS is_factor, level
            FROM found
            JOIN runs ON runs.run = found.run
            JOIN variant ON variant.run = found.run AND variant.position = found.position;
            """
    }
}
