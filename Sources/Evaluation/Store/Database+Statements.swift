internal import GRDB

// Short forms for the transactions and statements that the store's queries use most.
extension Database {
    typealias Columns = KeyValuePairs<String, (any DatabaseValueConvertible)?>

    /// Runs `body` in a transaction, and returns its result.
    func transaction<Result>(_ kind: TransactionKind, _ body: (Database) throws -> Result) throws
        -> Result
    {
        var result: Result?
        try inTransaction(kind) {
            result = try body(self)
            return .commit
        }
        guard let result else { preconditionFailure("a committed transaction has a result") }
        return result
    }

    /// Runs a cached statement. It is compiled only once, which matters for statements that run for every video.
    func run(_ sql: String, _ arguments: StatementArguments) throws {
        try cachedStatement(sql: sql).execute(arguments: arguments)
    }

    /// Runs a cached query that returns one integer, or nil if there is no row.
    func number(_ sql: String, _ arguments: StatementArguments) throws -> Int64? {
        try Int64.fetchOne(cachedStatement(sql: sql), arguments: arguments)
    }

    /// Adds a row.
    ///
    /// - Parameters:
    ///   - conflict: the resolution if the row exists already.
    ///   - clause: text that ends the statement, such as an `ON CONFLICT` clause.
    func insert(
        or conflict: ConflictResolution = .abort, into table: String, _ row: Columns, _ clause: String = ""
    ) throws {
        let names = row.map(\.key).joined(separator: ", ")
        let placeholders = row.map { _ in "?" }.joined(separator: ", ")
        try run(
            "INSERT OR \(conflict.rawValue) INTO \(table) (\(names)) VALUES (\(placeholders)) \(clause)",
            StatementArguments(row.map(\.value)))
    }

    /// Returns the id of a row, and inserts the row if it does not exist yet.
    ///
    /// - Parameter keys: the number of leading columns that identify the row.
    func identifier(in table: String, keys: Int = 1, _ row: Columns) throws -> Int64 {
        let condition = row.prefix(keys).map { "\($0.key) = ?" }.joined(separator: " AND ")
        let values = StatementArguments(row.prefix(keys).map(\.value))
        if let known = try number("SELECT id FROM \(table) WHERE \(condition)", values) { return known }
        try insert(into: table, row)
        return lastInsertedRowID
    }
}
