internal import Foundation

/// Records in a database's `ClaimFile` which files are being decoded, and lists the files that crashed earlier processes.
package struct DecodingLog: DecodingJournal {
    package let crashes: [String: DecoderCrash]
    private let claims: ClaimFile?

    package init(_ store: Store) throws {
        crashes = try store.crashes()
        claims = store.claims
    }

    /// Opens the log without creating the database. Until that exists, earlier crashes stay in the claim file.
    package init(storePath: String) throws {
        let claims = try ClaimFile(store: storePath, keepsCrashRecords: true)
        self.claims = claims
        let abortedDecodings = try claims.join(store: storePath)
        guard FileManager.default.fileExists(atPath: storePath) else {
            let crashesByFile = abortedDecodings.map {
                ($0.content, DecoderCrash(signal: $0.signal, code: $0.code))
            }
            crashes = Dictionary(crashesByFile) { _, later in later }
            return
        }

        // Opening the store for writing moves the crashes from the claim file into the table `crash`.
        let store = try Store(path: storePath)
        defer { try? store.close() }
        crashes = try store.crashes()
    }

    /// See `Store.noting`.
    package func noting<Result>(content: String, code: String, _ body: () throws -> Result) rethrows -> Result
    {
        guard let claims else { return try body() }
        return try claims.noting(content, code: code, body)
    }
}
