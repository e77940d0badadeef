import Foundation
import Synchronization

/// Identifies the state of a file, to detect changes.
package struct FileStamp: Hashable, Sendable {
    package let path: String
    /// Size, inode number, and the times of the last change of contents and metadata.
    package let text: String

    package init(path: String, _ status: stat) {
        self.path = Self.full(path)
        text =
            "\(status.st_size) \(status.st_ino) \(status.st_mtim.tv_sec).\(status.st_mtim.tv_nsec) "
            + "\(status.st_ctim.tv_sec).\(status.st_ctim.tv_nsec)"
    }

    /// Returns nil if the file does not exist.
    package init?(path: String) {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        self.init(path: path, status)
    }

    /// The state of a file, with an empty text where there is none.
    package static func current(_ path: String) -> FileStamp {
        FileStamp(path: path) ?? FileStamp(path: full(path), text: "")
    }

    /// Every file is stamped a dozen times, and a `URL` takes far longer than the look at the file; most paths need none.
    private static func full(_ path: String) -> String {
        let full =
            path.utf8.first == UInt8(ascii: "/")
            ? path : FileManager.default.currentDirectoryPath + "/" + path
        let isPlain =
            path.utf8.first != UInt8(ascii: "~") && strstr(full, "/.") == nil && strstr(full, "//") == nil
        return isPlain && full.utf8.last != UInt8(ascii: "/")
            ? full : URL(fileURLWithPath: path).standardizedFileURL.path
    }

    /// Size in bytes.
    package var size: Int { Int(text.prefix { $0 != " " }) ?? 0 }

    /// Restores a stored stamp.
    package init(path: String, text: String) { (self.path, self.text) = (path, text) }
}

/// What is known of files, above all their SHA-256. A file is read only once unless its path, size, inode or times change.
package final class FileDigests: Sendable {
    private struct State {
        var known: [FileStamp: String]
        var fresh: Set<FileStamp> = []
        var seen: Set<FileStamp> = []
        var contents: [FileStamp: [UInt8]] = [:]
        /// Bytes that may still be kept.
        var room: Int
        /// Bytes of the journal that have been read.
        var journalOffset: UInt64 = 0
        var ofJournal: [FileStamp: String] = [:]
        var ofCommand: [FileStamp: any Sendable] = [:]
    }

    private let state: Mutex<State>
    private let journal: DigestJournal?

    /// - Parameters:
    ///   - known: digests from earlier processes.
    ///   - journal: remembers those of large files for other folders of results.
    ///   - room: how many bytes of files may be kept, so that decoding a small video does not read it again.
    package init(known: [FileStamp: String] = [:], journal: DigestJournal? = nil, room: Int = 0) {
        self.journal = journal
        state = Mutex(State(known: known, room: room))
    }

    /// The digests that `SHA256.hex(ofFile:)` uses.
    @TaskLocal package static var current = FileDigests()

    /// Every file and folder that was looked at, in the state that it was in; those that were not there have an empty stamp.
    package var seen: Set<FileStamp> { state.withLock(\.seen) }

    /// Notes that a file was read or looked for, or a folder listed; an empty path is the working directory.
    package func see(_ path: String) {
        let stamp = FileStamp.current(path.isEmpty ? "." : path)
        state.withLock { _ = $0.seen.insert(stamp) }
    }

    /// Returns the digest of a file with this stamp. `compute` is called only if it is unknown.
    package func digest(_ stamp: FileStamp, compute: () throws -> String) rethrows -> String {
        state.withLock { _ = $0.seen.insert(stamp) }
        return try known(stamp) {
            guard stamp.size >= DigestJournal.smallestFile else { return try compute() }
            if let shared = entryInJournal(stamp) { return shared }
            let digest = try compute()
            journal?.add(digest, of: stamp)
            return digest
        }
    }

    /// Another shard may have hashed the file a moment ago.
    private func entryInJournal(_ stamp: FileStamp) -> String? {
        guard let journal else { return nil }
        return state.withLock { state in
            if let digest = state.ofJournal[stamp] { return digest }
            let added = journal.digests(after: &state.journalOffset)
            state.ofJournal.merge(added) { _, new in new }
            return added[stamp]
        }
    }

    /// A value found in what is no file itself, such as a frame of one: the stamp names it and all that it depends on.
    package func fact<Fact: Codable>(_ stamp: FileStamp, find: () throws -> Fact) throws -> Fact {
        let text = try known(stamp) { String(decoding: try JSONEncoder().encode(find()), as: UTF8.self) }
        return try JSONDecoder().decode(Fact.self, from: Data(text.utf8))
    }

    /// A value that takes decoding a file. Dry runs and other results folders find it in the journal.
    ///
    /// - Parameter question: names the value, and whatever it depends on besides the file.
    package func fact<Fact: Codable>(_ question: String, about path: String, find: () throws -> Fact) throws
        -> Fact
    {
        guard let file = FileStamp(path: path) else { return try find() }
        state.withLock { _ = $0.seen.insert(file) }
        let stamp = FileStamp(path: "\(file.path)?\(question)", text: file.text)
        let isShared = file.size >= DigestJournal.smallestCompressedFile
        let text = try known(stamp) {
            if isShared, let shared = entryInJournal(stamp) { return shared }
            let text = String(decoding: try JSONEncoder().encode(find()), as: UTF8.self)
            if isShared { journal?.add(text, of: stamp) }
            return text
        }
        return try JSONDecoder().decode(Fact.self, from: Data(text.utf8))
    }

    /// A value that depends on the files of a folder, which its stamp does not cover. It is kept only until the command ends, and
    /// not at all outside a command.
    package func once<Value: Sendable>(_ question: String, aboutFolder path: String, find: () throws -> Value)
        rethrows -> Value
    {
        guard journal != nil, let folder = FileStamp(path: path) else { return try find() }
        let stamp = FileStamp(path: "\(folder.path)?\(question)", text: folder.text)
        if let value = state.withLock({ $0.ofCommand[stamp] }) as? Value { return value }
        let value = try find()
        state.withLock { $0.ofCommand[stamp] = value }
        return value
    }

    private func known(_ stamp: FileStamp, compute: () throws -> String) rethrows -> String {
        if let known = state.withLock({ $0.known[stamp] }) { return known }
        let digest = try compute()
        state.withLock {
            $0.known[stamp] = digest
            $0.fresh.insert(stamp)
        }
        return digest
    }

    /// The answer to a question about a file or folder, which is looked for once for each state of it.
    package func answer(_ question: String, about path: String, find: () throws -> Bool) rethrows -> Bool {
        guard let stamp = FileStamp(path: path) else { return try find() }
        state.withLock { _ = $0.seen.insert(stamp) }
        return try known(FileStamp(path: "\(stamp.path)?\(question)", text: stamp.text)) {
            try find() ? "yes" : "no"
        } == "yes"
    }

    /// Whether a file that fits was not hashed yet.
    func isNew(_ stamp: FileStamp) -> Bool {
        state.withLock { $0.known[stamp] == nil && stamp.size <= $0.room }
    }

    /// Whether a file of this size may be kept.
    func hasRoom(for size: Int) -> Bool { state.withLock { size <= $0.room } }

    func keep(_ contents: [UInt8], of stamp: FileStamp) {
        state.withLock {
            $0.contents[stamp] = contents
            $0.room -= contents.count
        }
    }

    /// The bytes of an unchanged file that was hashed and kept; nil for others.
    package func contents(of path: String) -> [UInt8]? {
        guard state.withLock({ !$0.contents.isEmpty }), let stamp = FileStamp(path: path) else { return nil }
        return state.withLock { $0.contents[stamp] }
    }

    /// Frees the bytes of a file that will not be read again.
    package func release(_ path: String) {
        guard let stamp = FileStamp(path: path) else { return }
        state.withLock { $0.room += $0.contents.removeValue(forKey: stamp)?.count ?? 0 }
    }

    /// Returns the digests computed since the last call, to store them for later processes.
    package func takeFresh() -> [FileStamp: String] {
        state.withLock { state in
            defer { state.fresh = [] }
            return state.known.filter { state.fresh.contains($0.key) }
        }
    }
}
