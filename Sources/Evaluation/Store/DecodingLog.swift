internal import Foundation

/// Records beside a database which files are being decoded, so that the next process knows the one that caused a crash.
package struct DecodingLog: Sendable {
    /// Those of earlier processes, by the SHA-256 of the file.
    package let crashes: [String: Store.Crash]
    private let claims: ClaimFile?

    package init(_ store: Store) throws {
        crashes = try store.crashes()
        claims = store.claims
    }

    /// The database need not exist. It is created only if there is an earlier crash to record.
    package init(storePath: String) throws {
        let claims = try ClaimFile(store: storePath)
        self.claims = claims
        let deaths = try claims.join(store: storePath)
        guard !deaths.isEmpty || FileManager.default.fileExists(atPath: storePath) else {
            crashes = [:]
            return
        }

        let store = try Store(path: storePath)
        defer { try? store.close() }
        try store.record(deaths)
        crashes = try store.crashes()
    }

    /// See `Store.noting`.
    package func noting<Result>(content: String, code: String, _ body: () throws -> Result) rethrows -> Result
    {
        guard let claims else { return try body() }
        return try claims.noting(content, code: code, body)
    }
}
