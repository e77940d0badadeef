internal import GRDB
internal import Hashing

// What generators were given, and what custom models and metrics have loaded.
extension Schema {
    static let programTables = """
        -- The seed that a generator gets for a sample and a plan's seed. It is text, because SQLite's integers are signed.
        CREATE TABLE derived_seed (
            sample_name TEXT NOT NULL,
            plan_seed INTEGER NOT NULL,
            model_seed TEXT NOT NULL,
            model_seed31 INTEGER NOT NULL,
            PRIMARY KEY (sample_name, plan_seed)
        ) STRICT, WITHOUT ROWID;

        -- The code behind the results of a custom model's variant, or of a custom metric; `ProgramRecord` describes the columns.
        CREATE TABLE program (
            id INTEGER PRIMARY KEY,
            key TEXT NOT NULL UNIQUE,
            settings TEXT NOT NULL CHECK (json_valid(settings)),
            revision TEXT NOT NULL,
            script TEXT,
            float_range TEXT,
            has_ended INTEGER NOT NULL DEFAULT 0,
            used REAL NOT NULL DEFAULT 0
        ) STRICT;

        -- The user's source files that it has loaded. The hash is empty for a file that one of its versions did not have.
        CREATE TABLE program_file (
            program INTEGER NOT NULL REFERENCES program,
            name TEXT NOT NULL,
            sha256 TEXT NOT NULL,
            path TEXT NOT NULL,
            full_path TEXT NOT NULL,
            PRIMARY KEY (program, name, sha256)
        ) STRICT, WITHOUT ROWID;

        -- The installed packages that it has imported. They are no part of any key.
        CREATE TABLE program_package (
            program INTEGER NOT NULL REFERENCES program,
            name TEXT NOT NULL,
            version TEXT NOT NULL,
            first_used TEXT NOT NULL,
            PRIMARY KEY (program, name, version)
        ) STRICT, WITHOUT ROWID;

        -- Two versions of a source file that, by the user's word, give the same results.
        CREATE TABLE harmless_edit (
            name TEXT NOT NULL,
            old_sha256 TEXT NOT NULL,
            new_sha256 TEXT NOT NULL,
            PRIMARY KEY (name, old_sha256, new_sha256)
        ) STRICT, WITHOUT ROWID;
        """

    /// Whether a row of `generator` is a model that gets seeds, unlike finished videos and a test set's own clips.
    static let takesSeeds = "generator.name NOT IN ('external', 'reference')"

    /// Joins `derived_seed` to rows of `video` and `sample`.
    static let seedOfVideo = """
        LEFT JOIN derived_seed ON (sample_name, plan_seed) = (sample.name, video.seed)
            AND (SELECT \(takesSeeds) FROM generator WHERE generator.id = video.generator)
        """

    /// Fills `derived_seed` for the videos that meet a condition. It needs `seedFunctions`.
    static func derivingSeeds(where condition: String) -> String {
        """
        INSERT OR IGNORE INTO derived_seed
        SELECT name, seed, model_seed(seed, name), model_seed31(seed, name) FROM (
            SELECT DISTINCT sample.name, video.seed
            FROM video JOIN sample ON sample.id = video.sample JOIN generator ON generator.id = video.generator
            WHERE \(takesSeeds) AND \(condition))
        WHERE (name, seed) NOT IN (SELECT sample_name, plan_seed FROM derived_seed);
        """
    }

    /// Only statements that write use them. Views must work in any SQLite client.
    static var seedFunctions: [DatabaseFunction] {
        @Sendable func seed(_ values: [DatabaseValue]) -> UInt64 {
            let planSeed = UInt64(truncatingIfNeeded: Int64.fromDatabaseValue(values[0]) ?? 0)
            return SampleSeed.derive(planSeed: planSeed, sampleID: String.fromDatabaseValue(values[1]) ?? "")
        }
        return [
            DatabaseFunction("model_seed", argumentCount: 2, pure: true) { String(seed($0)) },
            DatabaseFunction("model_seed31", argumentCount: 2, pure: true) {
                Int64(SampleSeed.narrow(seed($0)))
            },
        ]
    }

    private static let programsOfRuns = """
        run, json_each(run.plan, '$.programs') AS entry JOIN program ON program.key = json_extract(entry.value, '$.key')
        """

    /// A run that has ended does not show what later runs of the same program have used.
    static let packagesOfRuns = """
        SELECT run.id AS run, json_extract(entry.value, '$.user') AS used_by, program_package.name AS package, version
        FROM \(programsOfRuns) JOIN program_package ON program_package.program = program.id
        WHERE run.finished IS NULL OR first_used <= run.finished
        """

    static let programViewNames = ["source_files", "package_versions"]

    static let programViews = """
        CREATE VIEW IF NOT EXISTS source_files AS
        SELECT run.id AS run, json_extract(entry.value, '$.user') AS used_by, program_file.path, sha256
        FROM \(programsOfRuns) JOIN program_file ON program_file.program = program.id
        WHERE sha256 <> '';

        CREATE VIEW IF NOT EXISTS package_versions AS \(packagesOfRuns);
        """
}
