internal import Foundation
internal import GRDB

// Masks secrets before results are read. A database has the signed links among its options, and earlier versions also stored
// credentials in options.
extension Store {
    /// The store as reports, exports and bundles read it. One with secrets is read from a copy in which they are masked, so
    /// that no writer of any format can show them. The file itself stays as it is.
    package func withoutSecrets() throws -> Store {
        let secrets = try storedSecrets()
        guard !secrets.isEmpty else { return self }
        return try StoreError.translating(path, busySeconds) {
            // SQLite keeps a database without a name in a temporary file, and deletes that when it is closed.
            let copy = try DatabaseQueue(path: "")
            try database.backup(to: copy)
            try copy.write { try Self.mask(secrets, in: $0) }
            return Store(self, reading: copy)
        }
    }

    private func storedSecrets() throws -> [String] {
        let options = try fetch("SELECT option.key, option.value FROM program, json_each(settings) AS option")
        {
            Secrets.found(inOption: $0[0], value: $0[1]) + Secrets.linkQueries(inValue: $0[1])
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
