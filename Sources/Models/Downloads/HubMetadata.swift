import Checkpoints
import Foundation

/// A server under the hub's address that knows nothing of commits: a cache or a mirror of plain files.
struct PlainServer: Error {
    /// Its answer's HTTP status.
    let status: Int
}

/// The hub's metadata of a file: its commit, its ETag and its size.
struct HubMetadata {
    let commit: String
    /// SHA-256 of large files, git's blob name of small ones.
    let etag: String
    /// The size in bytes, or nil if a proxy has dropped that header. The hash in the ETag is checked anyway.
    let size: Int?

    /// Asks the hub.
    ///
    /// - Throws: `PlainServer` when the answer is not a hub's, `TransferFailure` when there is no such file or no permission.
    init(at url: String, credential: Credential?, client: HTTPClient) throws {
        let head = try client.get(WebAddress(url), credential: credential, receiver: nil)
        // Caches in front of a hub often give its files and nothing else.
        if head["x-error-code"] == nil, [404, 405, 501].contains(head.status) {
            throw PlainServer(status: head.status)
        }
        guard head.status < 400 else { throw TransferFailure(status: head, hasToken: credential != nil) }
        guard let commit = head["x-repo-commit"], HubCache.isCommit(commit) else {
            throw PlainServer(status: head.status)
        }
        // `W/"abc"` and `"abc"` are `abc`.
        let tag = (head["x-linked-etag"] ?? head["etag"] ?? "").wholeMatch(
            of: #/(?:W\/)?"*([A-Za-z0-9][A-Za-z0-9._-]*)"*/#)
        guard let tag else { throw TransferFailure("the server sent no usable ETag") }
        let length = head["x-linked-size"] ?? (head.redirect == nil ? head["content-length"] : nil)
        self.commit = commit
        etag = String(tag.1)
        size = length.flatMap { Int($0) }
    }
}
