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

    /// Whether i2vbench itself has worded a note about a script.
    ///
    /// A script's warning was stored as `NAME: TEXT`, so a note of that form counts only if its whole text is one of ours.
    private static func isOwn(_ note: String) -> Bool {
        guard let separator = note.firstRange(of: #/: /#.matchingSemantics(.unicodeScalar)) else {
            return true
        }
        let text = note[separator.upperBound...]
        let guessedRate =
            #/the frame rate of [0-9.]{1,20} fps is a guess, and motion metrics depend on it; set it with the option fps/#
        return text == "it does not read prompts" || text.wholeMatch(of: guessedRate) != nil
    }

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
            let ownNotes = notes.filter(isOwn)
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
