import Foundation
import Synchronization

/// The members of a ZIP or tar file, which can be read in any order. The file is not trusted.
///
/// Several threads may read members if they may call the `Source`.
package final class ArchiveReader: @unchecked Sendable {
    package enum Format: Sendable {
        case zip, tar
    }

    /// Fills a buffer from an offset of the file on, as far as there are bytes, and returns their number.
    package typealias Source = (UnsafeMutableRawBufferPointer, _ offset: Int) throws -> Int

    package struct Entry: Sendable {
        package enum Kind: Sendable, Equatable {
            case file, folder
            /// Its contents are the name of its target.
            case symbolicLink(target: String)
            /// A hard link, a device or the like.
            case other
        }

        package enum Compression: Sendable, Equatable {
            case none, deflate
            /// With libarchive's name for the method. Such members are listed, but not read.
            case other(String)
        }

        package let name: String
        package let kind: Kind
        package let compression: Compression
        /// The declared number of unpacked bytes.
        package let size: Int
        /// The position among the archive's members.
        let index: Int
        /// The member's bytes in the file. The range is exact if it `isStored`, and otherwise extends to the next member's
        /// bytes.
        package internal(set) var range: Range<Int>

        /// Whether `range` holds the contents as they are.
        package var isStored: Bool { kind == .file && compression == .none }

        /// Whether the bytes in the file can expand to the declared size. Deflate expands by a factor of at most 1032.
        package var isReachable: Bool { size / 1032 <= range.count }
    }

    /// The error for a truncated ZIP file, which lacks the end record that locates its members.
    package static let noEnd = Damage("an end record", "none")

    /// The members, in the order of the file.
    package private(set) var entries: [Entry] = []
    private let format: Format
    private let size: Int
    private let source: Source
    /// A cursor is one pass of libarchive over the file, and only moves forward. A new one for each member would take
    /// quadratic time, so used cursors are kept here for later members.
    private let idleCursors = Mutex<[ArchiveCursor]>([])

    private static let mostIdleCursors = 32

    /// Reads the headers of all members.
    ///
    /// - Parameter size: the size of the file in bytes.
    /// - Throws: `Damage` for truncated or contradictory archives, duplicate names, encrypted members, and members that
    ///   overlap or leave the file; the errors of `source`.
    package init(_ format: Format, size: Int, source: @escaping Source) throws {
        self.format = format
        self.size = size
        self.source = source
        switch format {
        case .zip:
            // libarchive silently skips a member whose directory entry points at another member.
            let declared = try ZipDirectory(size: size, source: source).declaredMembers
            if declared != 0 { try readHeaders() }
            // The declared number has only 16 bits. A larger archive stores the highest value there, or the low bits.
            let isCountUnknown = declared == .max
            guard isCountUnknown || declared == UInt16(truncatingIfNeeded: entries.count) else {
                throw Damage("\(declared) members", "\(entries.count)")
            }
        case .tar:
            // libarchive accepts a file that is cut off between two members.
            guard try readHeaders() < size else { throw Damage("an end mark", "a truncated file") }
        }
        try checkNamesAndRanges()
    }

    package convenience init(_ format: Format, file: FileHandle) throws {
        try self.init(format, size: Int(file.seekToEnd())) { buffer, offset in
            let count = pread(file.fileDescriptor, buffer.baseAddress, buffer.count, off_t(offset))
            guard count >= 0 else { throw Damage("readable bytes", String(cString: strerror(errno))) }
            return count
        }
    }

    /// Returns the offset at which the members end.
    @discardableResult
    private func readHeaders() throws -> Int {
        let cursor = try ArchiveCursor(format, size: size, source: source)
        while try cursor.advance() { entries.append(try cursor.entry()) }
        return cursor.headerOffset
    }

    /// Checks that no name occurs twice and no members overlap. It goes from the last member to the first, and extends the
    /// range of each compressed member to the start of the next one.
    private func checkNamesAndRanges() throws {
        var names: Set<String> = []
        var end = size
        for entry in entries.reversed() {
            guard names.insert(entry.name).inserted else {
                throw Damage("names that occur once", "two members named \"\(entry.name)\"")
            }
            guard entry.range.upperBound <= end else {
                throw Damage("members that follow one another", "\"\(entry.name)\" passing byte \(end)")
            }
            if !entry.isStored { entries[entry.index].range = entry.range.lowerBound..<end }
            end = entry.range.lowerBound
        }
    }

    /// The names of the members of a ZIP file whose checksum is given as 0, which a writer does if it computes none.
    ///
    /// - Throws: `Damage`; the errors of the source.
    package func membersWithoutChecksum() throws -> Set<String> {
        precondition(format == .zip, "only ZIP files have checksums of their members")
        return try ZipDirectory(size: size, source: source).membersWithoutChecksum()
    }

    /// The unpacked bytes of a member. Throws: `Damage`, also for compression other than deflate.
    package func open(_ entry: Entry) throws -> MemberStream {
        try entry.requireSupportedCompression()
        let cursor = try idleCursor(before: entry.index) ?? ArchiveCursor(format, size: size, source: source)
        while cursor.index < entry.index {
            guard try cursor.advance() else { throw Damage("a member \"\(entry.name)\"", "none") }
        }
        return MemberStream(entry, of: self, cursor: cursor)
    }

    /// Takes the cursor that has the shortest way to a member.
    private func idleCursor(before index: Int) -> ArchiveCursor? {
        idleCursors.withLock { cursors in
            let usable = cursors.indices.filter { cursors[$0].index < index }
            return usable.max { cursors[$0].index < cursors[$1].index }.map { cursors.remove(at: $0) }
        }
    }

    fileprivate func keep(_ cursor: ArchiveCursor) {
        guard !cursor.hasFailed else { return }
        idleCursors.withLock { cursors in
            cursors.append(cursor)
            if cursors.count > Self.mostIdleCursors { cursors.removeFirst() }
        }
    }
}

extension ArchiveReader.Entry {
    /// Throws `Damage` unless the member is stored or deflated. Other methods can expand without a useful bound, and the
    /// packages do not contain all their libraries.
    package func requireSupportedCompression() throws {
        guard case .other(let method) = compression else { return }
        throw Damage("stored or deflated members", "\(method) compression for \"\(name)\"")
    }
}

/// The bytes of a member, unpacked piece by piece. Its size and checksum are compared when the last byte is read.
package final class MemberStream {
    package let entry: ArchiveReader.Entry
    private let archive: ArchiveReader
    private let cursor: ArchiveCursor
    /// The part of libarchive's latest block that was not handed out yet.
    private var unreadBytes = UnsafeRawBufferPointer(start: nil, count: 0)
    private var position = 0

    fileprivate init(_ entry: ArchiveReader.Entry, of archive: ArchiveReader, cursor: ArchiveCursor) {
        self.entry = entry
        self.archive = archive
        self.cursor = cursor
    }

    deinit { archive.keep(cursor) }

    /// Fills `target` as far as the member has bytes and returns their number. Throws: `Damage`.
    package func read(into target: UnsafeMutableRawBufferPointer) throws -> Int {
        var filled = 0
        try read(upTo: target.count) { piece in
            UnsafeMutableRawBufferPointer(rebasing: target[filled...]).copyMemory(from: piece)
            filled += piece.count
        }
        return filled
    }

    /// Hands over the next bytes in pieces. Throws: `Damage`, and the errors of `body`.
    package func read(upTo limit: Int = .max, _ body: (UnsafeRawBufferPointer) throws -> Void) throws {
        let count = min(limit, entry.size - position)
        guard count > 0 else { return }
        let end = position + count
        if case .symbolicLink(let target) = entry.kind {
            defer { position = end }
            return try Array(target.utf8)[position..<end].withUnsafeBytes(body)
        }
        while position < end {
            if unreadBytes.isEmpty {
                guard let block = try cursor.block(at: position, of: entry) else { throw wrongSize("fewer") }
                guard block.count <= entry.size - position else { throw wrongSize("more") }
                unreadBytes = block
            }
            let piece = UnsafeRawBufferPointer(rebasing: unreadBytes.prefix(end - position))
            unreadBytes = UnsafeRawBufferPointer(rebasing: unreadBytes.dropFirst(piece.count))
            position += piece.count
            try body(piece)
        }
        // libarchive may compare the checksum only when it is asked for more.
        if position == entry.size, try cursor.block(at: position, of: entry) != nil {
            throw wrongSize("more")
        }
    }

    private func wrongSize(_ found: String) -> Damage {
        Damage("\(entry.size) bytes in \"\(entry.name)\"", found)
    }
}
