import Foundation
import Hashing

/// The files, modules, packages and options that a worker process has used so far. Only the Python helper `serve` reports them.
package struct WorkerUsage: Sendable, Hashable, Codable {
    /// Details of the process's file accesses. All paths are full paths.
    struct Reads: Sendable, Hashable, Codable {
        /// Files in the form of `files` that changed during the request, most likely through the program's native code.
        var fresh: [String: String]
        var written: [String]
        /// The files that the user's code has read after asking whether they exist.
        var optional: [String]
        /// The folders that it has listed.
        var listed: [String]
        /// Their entries whose dates the user's code has asked for; nil from the `serve` of earlier versions.
        var dated: [String]?
        /// The files such as `refs/main` that it has used in the Hub's cache; nil likewise.
        var branches: [String]?
        /// The folders that it has given to programs whose reads cannot be seen.
        var passed: [String]
        /// The names of the environment variables that the user's code has read; nil from the `serve` of earlier versions.
        var variables: [String]?
    }

    /// The details, or nil from the `serve` of earlier versions.
    var reads: Reads?
    /// The files as they were read, by their full paths: a SHA-256, the stamp of a large one, or nothing for an absent one.
    var files: [String: String] = [:]
    /// The names of those that are modules, by the same paths.
    var modules: [String: String] = [:]
    /// `WorkerDescription.locations` of their top-level modules.
    var locations: [String: String] = [:]
    /// Versions of installed packages, by their names.
    var packages: [String: String] = [:]
    /// The options that it has read only once.
    var options: [String] = []
    /// The hashes of the variables that count, by their recorded names. They are added here, so that a delivered video keeps them.
    var variableHashes: [String: String]?

    /// The entry of `options` that means all of them, because the program has copied them or iterated over them.
    static let allOptions = "*"

    init() {}

    /// The SHA-256 for a value of `files`; nil if the file was changed before it could be hashed.
    static func hash(_ reported: String, of path: String) -> String? {
        struct Changed: Error {}
        let prefix = "stamp "
        guard reported.hasPrefix(prefix) else { return reported }
        let stamp = FileStamp(path: path, text: String(reported.dropFirst(prefix.count)))
        return try? FileDigests.current.digest(stamp) {
            let hash = try SHA256.hex(ofFile: path)
            guard FileStamp.current(path).text == stamp.text else { throw Changed() }
            return hash
        }
    }
}
