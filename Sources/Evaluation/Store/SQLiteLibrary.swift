internal import GRDBSQLite

/// Checks that this machine's SQLite can read the schema. An older one would report a sound database as damaged.
package enum SQLiteLibrary {
    /// The first version with `STRICT` tables.
    package static let oldestVersion: String = "3.37"

    package static var version: String { String(cString: sqlite3_libversion()) }

    package static var isRecentEnough: Bool { isAtLeast(oldestVersion) }

    /// Older versions check a column that a migration adds with a query of their own, which has strings in double quotes.
    static var needsDoubleQuotedStrings: Bool { !isAtLeast("3.40") }

    private static func isAtLeast(_ other: String) -> Bool {
        func numbers(_ version: String) -> [Int] { version.split(separator: ".").compactMap { Int($0) } }
        return !numbers(version).lexicographicallyPrecedes(numbers(other))
    }

    package static let advice: String =
        "Use SQLite \(oldestVersion) or newer, as in the release archive and in Packaging/environment.yml"

    /// - Throws: `StoreError.failed` if the library is too old for the database at `path`.
    package static func require(for path: String) throws {
        guard !isRecentEnough else { return }
        throw StoreError.failed(
            path: path, found: "version \(version), which is too old. Nothing was changed. \(advice)")
    }
}
