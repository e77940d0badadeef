import Files
import Foundation

/// Unpacks a ZIP file that is not trusted.
///
/// All members are checked before the first is written. Only folders and regular files are created: a link in the archive
/// becomes a small file that holds the name of its target, and permissions are not restored.
struct ArchiveUnpacker {
    private let path: String
    private let archive: ArchiveReader
    /// The members that are files, without the metadata that macOS adds.
    private let members: [ArchiveReader.Entry]

    /// Videos do not compress, and annotations do about tenfold. An archive that unfolds much further is a ZIP bomb.
    private static let maximumExpansion = 20
    /// Up to this many unpacked bytes, any expansion is harmless.
    private static let harmlessBytes = 64 << 20
    private static let maximumMembers = 1_000_000

    /// Throws: `DownloadError` for an archive that is damaged or unsafe.
    init(path: String) throws {
        self.path = path
        guard let size = FileSystem.size(path), let file = FileHandle(forReadingAtPath: path) else {
            throw DownloadError.unreadable(path: path, reason: String(cString: strerror(errno)))
        }
        do {
            archive = try ArchiveReader(.zip, file: file)
            try Self.check(archive.entries, archiveSize: size)
        } catch let damage as Damage {
            throw Self.rejection(of: path, damage)
        }
        members = archive.entries.filter { $0.kind != .folder && !$0.name.hasPrefix("__MACOSX/") }
    }

    private static func check(_ entries: [ArchiveReader.Entry], archiveSize: Int) throws {
        guard entries.count <= maximumMembers else {
            throw Damage("at most \(maximumMembers) members", "\(entries.count)")
        }
        let limit = harmlessBytes + archiveSize * maximumExpansion
        var remaining = limit
        for entry in entries {
            guard isSafe(memberName: entry.name) else {
                throw Damage("paths inside the dataset's folder", entry.name.debugDescription)
            }
            try entry.requireSupportedCompression()
            guard entry.size <= remaining else {
                throw Damage("at most \(ByteText.text(limit)) of files", "more, up to \"\(entry.name)\"")
            }
            remaining -= entry.size
        }
    }

    /// Whether a member's path stays inside the dataset's folder, and away from the hidden files that i2vbench keeps there.
    private static func isSafe(memberName name: String) -> Bool {
        // Split by bytes: a slash with a combining mark is another `Character`, but still separates folders.
        let slash = UInt8(ascii: "/")
        let parts = name.utf8.split(separator: slash).map { String(decoding: $0, as: UTF8.self) }
        let leavesFolder = name.utf8.first == slash || parts.contains("..")
        let hasControlOrBackslash = name.utf8.contains { $0 < 32 || $0 == UInt8(ascii: "\\") }
        let isReserved = parts.contains { $0.hasPrefix(".i2vbench") }
        return !parts.isEmpty && !leavesFolder && !hasControlOrBackslash && !isReserved
    }

    private static func rejection(of path: String, _ damage: Damage) -> DownloadError {
        .bundle(
            path: path, expected: "a ZIP archive with \(damage.expected)", found: damage.found,
            advice: "The archive was kept; delete it to download it again.")
    }

    /// The sizes of the files, by their paths in the archive.
    var sizes: [String: Int] { Dictionary(uniqueKeysWithValues: members.map { ($0.name, $0.size) }) }

    /// The disk space that the files need which are not in the folder yet.
    func missingBytes(in folder: String) -> Int {
        members.filter { FileSystem.size("\(folder)/\($0.name)") == nil }.reduce(0) { $0 + $1.size }
    }

    /// Writes the files that are missing. Each gets its name only when it is complete and its checksum is correct.
    ///
    /// - Returns: the members at whose path there is something else, which is left as it is.
    func unpack(into folder: String, isCancelled: () -> Bool, progress: (Int, Int) -> Void) throws -> [String]
    {
        var conflicts: [String] = []
        for (index, member) in members.enumerated() {
            if isCancelled() { throw CancellationError() }
            do {
                if try !extract(member, at: "\(folder)/\(member.name)") { conflicts.append(member.name) }
            } catch let damage as Damage {
                throw Self.rejection(of: path, damage)
            }
            progress(index + 1, members.count)
        }
        return conflicts
    }

    /// Writes a member unless something is at its path. Returns whether the target has the member's contents afterwards.
    private func extract(_ member: ArchiveReader.Entry, at target: String) throws -> Bool {
        // Unlike `stat`, `lstat` also sees a broken link, which must not be replaced either.
        var status = stat()
        guard lstat(target, &status) != 0 else { return try hasContents(of: member, at: target) }
        try FileSystem.createFolder(of: target)
        try FileSystem.writing(member.size) {
            let file = try PartialFile(for: target)
            try archive.open(member).read(file.write)
            try file.commit(replacing: false)
        }
        return true
    }

    private func hasContents(of member: ArchiveReader.Entry, at target: String) throws -> Bool {
        guard FileSystem.size(target) == member.size, let file = FileHandle(forReadingAtPath: target) else {
            return false
        }
        var isEqual = true
        try archive.open(member).read { piece in
            if isEqual { isEqual = try file.read(upToCount: piece.count) == Data(piece) }
        }
        return isEqual
    }
}
