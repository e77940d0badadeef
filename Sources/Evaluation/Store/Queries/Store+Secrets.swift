internal import Foundation
internal import GRDB

extension Schema {
    /// Every reader looks for secrets in the reasons of failures, and must not read all scores to find those.
    static let failureIndexes = """
        CREATE INDEX failed_video ON video (reason) WHERE status = 'failed';
        CREATE INDEX failed_score ON score (reason) WHERE status = 'failed';
        """
}

// Masks secrets before results are read. A database has the signed links among its options, and earlier versions also stored
// credentials in options and reasons.
extension Store {
    /// The store as reports, exports and bundles read it. One with secrets is read from a copy in which they are masked, so
    /// that no writer of any format can show them. The file itself stays as it is.
    package func withoutSecrets(known: KnownSecrets = .ofProcess) throws -> Store {
        let secrets = try storedSecrets()
        let hasRevealingReason = try failureReasons().contains { known.masking($0) != $0 }
        guard !secrets.isEmpty || hasRevealingReason else { return self }
        return try StoreError.translating(path, busySeconds) {
            // SQLite keeps a database without a name in a temporary file, and deletes that when it is closed.
            let copy = try DatabaseQueue(path: "")
            try database.backup(to: copy)
            try copy.write { database in
                try Self.maskReasons(with: known, in: database)
                try Self.mask(secrets, in: database)
            }
            return Store(self, reading: copy)
        }
    }

    private func failureReasons() throws -> [String] {
        try fetch(
            """
            SELECT reason FROM video WHERE status = 'failed'
            UNION SELECT reason FROM score WHERE status = 'failed' AND reason IS NOT NULL
            """
        ) { $0[0] }
    }

    /// Masks the reasons of failures. No other column is changed, because a variable's value may also be a word of a prompt or
    /// a path.
    private static func maskReasons(with known: KnownSecrets, in database: Database) throws {
        database.add(
            function: DatabaseFunction("masked_message", argumentCount: 1, pure: true) { values in
                String.fromDatabaseValue(values[0]).map(known.masking)
            })
        for table in ["video", "score"] {
            // The last part of a reason has the script's words.
            try database.execute(
                sql: """
                    UPDATE \(table) SET reason = masked_message(reason),
                        reason_parts = json_replace(reason_parts, '$[#-1]', masked_message(json_extract(reason_parts, '$[#-1]')))
                    WHERE status = 'failed'
                    """)
        }
    }

    private func storedSecrets() throws -> [String] {
        let options = try fetch("SELECT option.key, option.value FROM program, json_each(settings) AS option")
        {
            Secrets.found(inOption: $0[0], value: $0[1]) + Secrets.linkQueries(in: $0[1])
        }
        // These also have the values that no model has taken.
        let texts = try fetch(
            "SELECT command FROM recorded_experiment UNION SELECT plan FROM recorded_experiment"
        ) { Secrets.found(inText: $0[0] ?? "") + Secrets.linkQueries(in: $0[0] ?? "") }
        return Array((options + texts).joined()).uniqued()
    }

    private static func mask(_ secrets: [String], in database: Database) throws {
        database.add(
            function: DatabaseFunction("masked", argumentCount: 1, pure: true) { values in
                String.fromDatabaseValue(values[0]).map { Secrets.masking(secrets, in: $0) }
            })
        let columns = try Row.fetchAll(
            database,
            sql: """
                SELECT item.name, field.name FROM sqlite_schema AS item, pragma_table_info(item.name) AS field
                WHERE item.type = 'table' AND field.type = 'TEXT'
                """)
        for row in columns {
            let table = (row[0] as String).quotedDatabaseIdentifier
            let column = (row[1] as String).quotedDatabaseIdentifier
            for spelling in secrets.flatMap(Secrets.spellings) {
                try database.execute(
                    sql:
                        "UPDATE OR REPLACE \(table) SET \(column) = masked(\(column)) WHERE instr(\(column), ?)",
                    arguments: [spelling])
            }
        }
    }
}
