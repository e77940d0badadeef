import CZlib
import Files
import Synchronization
import Tensor

/// A zip archive in a mapped file, whose stored members are read where they lie.
final class MappedArchive: Sendable {
    let file: MappedFile
    let entries: [ZipArchive.Entry]
    private let byName: [String: ZipArchive.Entry]

    init(_ file: MappedFile) throws {
        self.file = file
        do {
            entries = try ZipArchive(size: file.count, read: file.read).entries
        } catch let damage as Damage {
            throw CheckpointError.malformed(
                file: file.path, expected: "a zip archive with \(damage.expected)", found: damage.found,
                advice: "The file is damaged or truncated; download it again.")
        }
        byName = Dictionary(uniqueKeysWithValues: entries.map { ($0.name, $0) })
    }

    subscript(_ name: String) -> ZipArchive.Entry? { byName[name] }

    /// The bytes of a member.
    ///
    /// - Throws: `CheckpointError.malformed` when the member is compressed in a way other than deflate or
    ///   declares a size that its compressed bytes cannot unfold to.
    func region(_ entry: ZipArchive.Entry, skipping skipped: Int = 0) throws -> ZipRegion {
        guard entry.isStored || entry.isDeflated else {
            throw damaged(entry, "a stored or deflated member", "compression method \(entry.method)")
        }
        guard entry.isReachable else {
            throw damaged(
                entry, "a size that deflate can reach", "\(entry.size) bytes out of \(entry.compressedSize)")
        }
        return ZipRegion(archive: self, entry: entry, skipped: skipped)
    }

    func damaged(_ entry: ZipArchive.Entry, _ expected: String, _ found: String) -> CheckpointError {
        CheckpointError.malformed(
            file: file.path, expected: expected, found: "\(found) (member \"\(entry.name)\")",
            advice: "Download the file again.")
    }
}

/// The bytes of a member of a zip archive; the first reading compares them with their CRC-32.
final class ZipRegion: ByteRegion {
    private let archive: MappedArchive
    private let entry: ZipArchive.Entry
    /// Bytes at the start that belong to a header, not to the tensor.
    private let skipped: Int
    private let isVerified = Atomic<Bool>(false)

    fileprivate init(archive: MappedArchive, entry: ZipArchive.Entry, skipped: Int) {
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
            let stored = UnsafeRawBufferPointer(rebasing: archive.file.bytes[entry.range])
            try verify(stored)
            return try body(UnsafeRawBufferPointer(rebasing: stored[skipped...]))
        }
    }

    /// All bytes of a deflated member in new memory, which the caller deallocates.
    func inflated() throws -> UnsafeMutableRawBufferPointer {
        let inflated = UnsafeMutableRawBufferPointer.allocate(byteCount: entry.size, alignment: 16)
        do {
            _ = try ZipStream(entry, archive.file.read).read(into: inflated)
            return inflated
        } catch {
            inflated.deallocate()
            guard let damage = error as? Damage else { throw error }
            throw archive.damaged(entry, damage.expected, damage.found)
        }
    }

    func release() { archive.file.release(entry.range) }

    private func verify(_ bytes: UnsafeRawBufferPointer) throws {
        guard !isVerified.load(ordering: .acquiring) else { return }
        let found = Self.checksum(bytes)
        guard found == entry.checksum else {
            throw archive.damaged(
                entry, "bytes with checksum \(String(entry.checksum, radix: 16))",
                "checksum \(String(found, radix: 16))")
        }
        isVerified.store(true, ordering: .releasing)
    }

    /// The CRC-32, of which several threads compute pieces.
    private static func checksum(_ bytes: UnsafeRawBufferPointer) -> UInt32 {
        nonisolated(unsafe) let bytes = bytes
        let size = 1 << 20
        let pieces = Parallel.map((bytes.count + size - 1) / size) { place in
            let piece = UnsafeRawBufferPointer(
                rebasing: bytes[place * size..<min((place + 1) * size, bytes.count)])
            return (crc32_z(0, piece.bindMemory(to: UInt8.self).baseAddress, piece.count), piece.count)
        }
        return UInt32(truncatingIfNeeded: pieces.reduce(0) { crc32_combine($0, $1.0, $1.1) })
    }
}
