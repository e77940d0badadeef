import Files
import Synchronization

/// A zip archive in a mapped file, whose stored members are read where they lie.
final class MappedArchive: Sendable {
    let file: MappedFile
    private let reader: ArchiveReader
    private let byName: [String: ArchiveReader.Entry]
    /// After `torch.serialization.set_crc32_options(False)`, PyTorch computes no checksums.
    fileprivate let membersWithoutChecksum: Set<String>

    init(_ file: MappedFile) throws {
        self.file = file
        let reader = try Self.translatingDamage(of: file) {
            try ArchiveReader(.zip, size: file.count, source: file.read)
        }
        self.reader = reader
        membersWithoutChecksum = try Self.translatingDamage(of: file, reader.membersWithoutChecksum)
        byName = Dictionary(uniqueKeysWithValues: reader.entries.map { ($0.name, $0) })
    }

    var entries: [ArchiveReader.Entry] { reader.entries }

    subscript(_ name: String) -> ArchiveReader.Entry? { byName[name] }

    /// The bytes of a member.
    ///
    /// - Throws: `CheckpointError.malformed` when the member is compressed in a way other than deflate or
    ///   declares a size that its compressed bytes cannot unfold to.
    func region(_ entry: ArchiveReader.Entry, skipping skipped: Int = 0) throws -> ZipRegion {
        try Self.translatingDamage(of: file) {
            try entry.requireSupportedCompression()
            guard entry.isReachable else {
                throw Damage(
                    "sizes that deflate can reach",
                    "\(entry.size) bytes out of \(entry.range.count) in \"\(entry.name)\"")
            }
        }
        return ZipRegion(archive: self, entry: entry, skipped: skipped)
    }

    /// Reads a member from its start. Throws: `CheckpointError.malformed` for a damaged one.
    func withStream<Result>(of entry: ArchiveReader.Entry, _ body: (MemberStream) throws -> Result) throws
        -> Result
    {
        try Self.translatingDamage(of: file) { try body(reader.open(entry)) }
    }

    private static func translatingDamage<Result>(of file: MappedFile, _ body: () throws -> Result) throws
        -> Result
    {
        do {
            return try body()
        } catch let damage as Damage {
            throw CheckpointError.malformed(
                file: file.path, expected: "a zip archive with \(damage.expected)", found: damage.found,
                advice: "The file is damaged or truncated; download it again.")
        }
    }
}

/// The bytes of a member of a zip archive; the first reading compares them with their CRC-32, if they have one.
final class ZipRegion: ByteRegion {
    private let archive: MappedArchive
    private let entry: ArchiveReader.Entry
    /// Bytes at the start that belong to a header, not to the tensor.
    private let skipped: Int
    private let isVerified = Atomic<Bool>(false)

    fileprivate init(archive: MappedArchive, entry: ArchiveReader.Entry, skipped: Int) {
        (self.archive, self.entry, self.skipped) = (archive, entry, skipped)
    }

    var count: Int { entry.size - skipped }

    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) throws -> Result {
        try archive.file.reading {
            guard entry.isStored else {
                let inflated = try inflated()
                defer { inflated.deallocate() }
                return try body(UnsafeRawBufferPointer(rebasing: inflated[skipped...]))
            }
            try verify()
            return try body(
                UnsafeRawBufferPointer(rebasing: archive.file.bytes[entry.range].dropFirst(skipped)))
        }
    }

    /// All bytes of a deflated member in new memory, which the caller deallocates.
    func inflated() throws -> UnsafeMutableRawBufferPointer {
        let inflated = UnsafeMutableRawBufferPointer.allocate(byteCount: entry.size, alignment: 16)
        do {
            _ = try archive.withStream(of: entry) { try $0.read(into: inflated) }
            return inflated
        } catch {
            inflated.deallocate()
            throw error
        }
    }

    func release() { archive.file.release(entry.range) }

    /// libarchive does not tell a member's checksum, but compares it when the member is read to its end.
    private func verify() throws {
        guard !isVerified.load(ordering: .acquiring), !archive.membersWithoutChecksum.contains(entry.name)
        else { return }
        try archive.withStream(of: entry) { stream in try stream.read { _ in } }
        isVerified.store(true, ordering: .releasing)
    }
}
