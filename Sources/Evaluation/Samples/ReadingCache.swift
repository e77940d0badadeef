/// Caches folder listings, parsed tables and matches while one test set is read.
///
/// Each candidate table and each suggested option is tried by reading the folder again, so a folder would otherwise be listed,
/// and its tables parsed, dozens of times. Nothing is kept afterwards, because the files may change while a command runs.
final class ReadingCache: @unchecked Sendable {
    private struct Key<Input: Hashable>: Hashable {
        var input: Input
        var result: ObjectIdentifier
    }

    /// A test set is read by one thread, so this needs no lock.
    private var results: [AnyHashable: Any] = [:]
    private var scannedFiles = 0

    /// Scanning this many files takes a few seconds, even if nothing is read from disk.
    private static let mostScannedFiles = 100_000

    @TaskLocal private static var current: ReadingCache?

    static func keepingResults<Value>(during body: () throws -> Value) rethrows -> Value {
        try $current.withValue(current ?? ReadingCache(), operation: body)
    }

    static func countScan(of tree: FileTree) { current?.scannedFiles += tree.files.count }

    /// Whether so much has been scanned that the user should not wait for more advice.
    static var isExhausted: Bool { current?.scannedFiles ?? 0 > mostScannedFiles }

    /// Returns the earlier value of this type for the same input, or throws the earlier error.
    ///
    /// - Parameter input: everything that the value depends on, apart from the contents of files.
    static func value<Value, Failure>(
        for input: some Hashable, read: () throws(Failure) -> Value
    ) throws(Failure) -> Value {
        guard let cache = current else { return try read() }
        let key = Key(input: input, result: ObjectIdentifier(Value.self))
        if let known = cache.results[key] as? Result<Value, Failure> {
            return try known.get()
        }
        let result = Result(catching: read)
        cache.results[key] = result
        return try result.get()
    }
}
