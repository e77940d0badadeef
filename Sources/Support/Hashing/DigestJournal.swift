import Foundation

/// A file that remembers the digests of large files for every process of a user: weights and source videos are hashed once, not
/// once for each dry run, shard and folder of results.
///
/// One line for each state of a file: digest, stamp and path, separated by tabs. It may be deleted at any time.
package struct DigestJournal: Sendable {
    /// Smaller files are hashed again, which takes no time.
    static let smallestFile = 1 << 18
    /// Smaller images are decoded again. A plot of 12 megapixels can have 40 kB.
    static let smallestCompressedFile = 1 << 13
    /// Only the end of the journal is read, which has about 100,000 files.
    private static let mostBytes: UInt64 = 1 << 24

    private let path: String

    package init(_ file: URL) { path = file.path }

    /// What was added after some bytes; nothing where the journal cannot be read. A line that was cut short does not count.
    ///
    /// - Parameter offset: moves to the end of the last whole line.
    func digests(after offset: inout UInt64) -> [FileStamp: String] {
        guard let file = FileHandle(forReadingAtPath: path), let size = try? file.seekToEnd(), size > offset
        else { return [:] }
        let start = max(offset, size - min(size, Self.mostBytes))
        var bytes: [UInt8] = []
        guard (try? file.seek(toOffset: start)) != nil, (try? file.readPieces { bytes += $0 }) != nil,
            let end = bytes.lastIndex(of: UInt8(ascii: "\n"))
        else { return [:] }
        let lines = bytes[..<end].split(separator: UInt8(ascii: "\n")).dropFirst(start > offset ? 1 : 0)
        offset = start + UInt64(end + 1)

        return lines.reduce(into: [:]) { known, line in
            let fields = line.split(separator: UInt8(ascii: "\t"), omittingEmptySubsequences: false).map {
                String(decoding: $0, as: UTF8.self)
            }
            guard fields.count == 4, fields[3] == "." else { return }
            known[FileStamp(path: fields[2], text: fields[1])] = fields[0]
        }
    }

    /// Adds a line at once, so that processes which write at the same time do not mix theirs. Where that is not possible, the
    /// file is hashed again the next time.
    package func add(_ digest: String, of file: FileStamp) {
        guard !file.path.contains(where: { "\t\n".contains($0) }) else {
            return
        }
        let folder = (path as NSString).deletingLastPathComponent
        try? FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
        let descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o644)
        guard descriptor >= 0 else { return }
        defer { close(descriptor) }
        let line = Array("\(digest)\t\(file.text)\t\(file.path)\t.\n".utf8)
        _ = write(descriptor, line, line.count)
    }
}
