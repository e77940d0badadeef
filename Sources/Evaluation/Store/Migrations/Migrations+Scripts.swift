internal import GRDB

// Earlier versions stored a script's words like their own. Whatever a script may have written is marked as such, so that it
// stays out of pages and exports.
extension Migrations {
    static let scriptsVersion = 25

    /// Marks the reasons of custom models and metrics that are only known as text. No reader searches the reasons any more.
    static let scripts = """
        UPDATE video SET reason_parts = \(partsOfUnknownAuthor)
        WHERE \(isFailureInWords) AND NOT is_absent AND generator IN (SELECT id FROM generator WHERE name = 'worker');
        UPDATE score SET reason_parts = \(partsOfUnknownAuthor) WHERE \(isFailureInWords) AND metric LIKE '%@external';

        DROP INDEX IF EXISTS failed_video;
        DROP INDEX IF EXISTS failed_score;
        """

    private static let isFailureInWords =
        "status = 'failed' AND (reason_parts IS NULL OR json_extract(reason_parts, '$[#-2]') = 'other')"
    private static let partsOfUnknownAuthor =
        "json_array('script', 'An earlier version has recorded this failure, perhaps in a script''s words', reason)"

    /// The endings of the notes that i2vbench itself has made about a script.
    private static let endingsOfOwnNotes = [
        ": it does not read prompts", "; set it with the option fps", " declared harmless with --keep-videos",
        " that it made before",
    ]

    /// Moves all other notes about a script to its `scriptWarnings`.
    static func separateScriptWarnings(in database: Database) throws {
        let programs = try Row.fetchAll(
            database,
            sql: """
                SELECT run.id AS run, entry.fullkey AS place, json_extract(entry.value, '$.notes') AS notes
                FROM run, json_each(run.plan, '$.programs') AS entry
                WHERE json_array_length(entry.value, '$.notes') > 0
                """)
        for program in programs {
            let run: Int64 = program["run"]
            let place: String = program["place"]
            let notes = try CanonicalJSON.value([String].self, program["notes"])
            let ownNotes = notes.filter { note in endingsOfOwnNotes.contains { note.hasSuffix($0) } }
            let warnings = notes.filter { !ownNotes.contains($0) }
            guard !warnings.isEmpty else { continue }
            try database.run(
                "UPDATE run SET plan = json_set(plan, ?, json(?), ?, json(?)) WHERE id = ?",
                [
                    place + ".notes", try CanonicalJSON.text(ownNotes), place + ".scriptWarnings",
                    try CanonicalJSON.text(warnings), run,
                ])
        }
    }
}
