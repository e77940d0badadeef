import CArchive
import CLocale
import Foundation

/// One pass of libarchive over a file, from its first member to its last. One thread uses it at a time.
final class ArchiveCursor: @unchecked Sendable {
    /// The position of the current member; -1 before the first.
    private(set) var index = -1
    /// After an error, libarchive cannot be relied on to continue.
    private(set) var hasFailed = false
    private let format: ArchiveReader.Format
    private let input: Input
    private let handle: OpaquePointer = archive_read_new()
    private var header: OpaquePointer?

    /// Throws: `Damage` for a file of another format; the errors of `source`.
    init(_ format: ArchiveReader.Format, size: Int, source: @escaping ArchiveReader.Source) throws {
        self.format = format
        input = Input(size: size, source: source)
        switch format {
        // Unlike the streaming reader, this one believes the central directory, as Python and PyTorch do.
        case .zip: archive_read_support_format_zip_seekable(handle)
        case .tar: archive_read_support_format_tar(handle)
        }
        archive_read_set_callback_data(handle, Unmanaged.passUnretained(input).toOpaque())
        archive_read_set_read_callback(handle) { _, input, block in Input.at(input).read(block) }
        archive_read_set_seek_callback(handle) { _, input, offset, origin in
            Input.at(input).seek(to: offset, from: origin)
        }
        archive_read_set_skip_callback(handle) { _, input, count in Input.at(input).skip(count) }
        try check(archive_read_open1(handle), expecting: "valid headers")
    }

    deinit { archive_read_free(handle) }

    /// Moves to the next member, and returns whether there is one. Throws: `Damage`; the errors of the source.
    func advance() throws -> Bool {
        input.blockSize = Input.headerBlockSize
        let status = withUTF8Names { archive_read_next_header(handle, &header) }
        guard status != ARCHIVE_EOF else { return false }
        try check(status, expecting: "valid headers")
        index += 1
        return true
    }

    /// The offset at which the latest call of `advance` began to look for a header.
    var headerOffset: Int { Int(archive_read_header_position(handle)) }

    /// Describes the current member, before any of its bytes are read. The range is empty unless the member is stored.
    func entry() throws -> ArchiveReader.Entry {
        guard
            let name = withUTF8Names({ archive_entry_pathname(header) }).flatMap(
                String.init(validatingCString:))
        else { throw Damage("member names in UTF-8", "a malformed name") }
        guard archive_entry_is_encrypted(header) == 0 else {
            throw Damage("readable members", "\"\(name)\" encrypted")
        }
        let kind = kind
        let size =
            if case .symbolicLink(let target) = kind { target.utf8.count } else {
                Int(archive_entry_size(header))
            }
        // libarchive has consumed the header and nothing more, so the member's bytes begin here.
        let offset = Int(archive_filter_bytes(handle, 0))
        guard size >= 0, let end = Checked.sum(offset, size) else {
            throw Damage("sizes of 63 bits", "a larger one for \"\(name)\"")
        }
        var entry = ArchiveReader.Entry(
            name: name, kind: kind, compression: compression, size: size, index: index, range: offset..<offset
        )
        if entry.isStored {
            guard end <= input.size else { throw Damage("complete members", "\"\(name)\" truncated") }
            entry.range = offset..<end
        }
        return entry
    }

    private var kind: ArchiveReader.Entry.Kind {
        guard archive_entry_hardlink(header) == nil else { return .other }
        switch archive_entry_filetype(header) {
        case S_IFREG: return .file
        case S_IFDIR: return .folder
        case S_IFLNK:
            let target = withUTF8Names { archive_entry_symlink(header) }
            return .symbolicLink(target: target.map { String(cString: $0) } ?? "")
        default: return .other
        }
    }

    /// libarchive tells the method only in the format's name, such as `ZIP 2.0 (deflation)`.
    private var compression: ArchiveReader.Entry.Compression {
        guard format == .zip else { return .none }
        let method = String(cString: archive_format_name(handle)).drop { $0 != "(" }.dropFirst().dropLast()
        return switch method {
        case "uncompressed": .none
        case "deflation": .deflate
        default: .other(String(method))
        }
    }

    /// The next unpacked bytes of the current member, valid until the next call; nil at its end.
    ///
    /// - Parameter position: how many bytes of the member were read before.
    func block(at position: Int, of entry: ArchiveReader.Entry) throws -> UnsafeRawBufferPointer? {
        input.blockSize = max(Input.headerBlockSize, min(entry.size - position, Input.largestBlockSize))
        var start: UnsafeRawPointer?
        var count = 0
        var offset: Int64 = 0
        while count == 0 {
            let status = archive_read_data_block(handle, &start, &count, &offset)
            guard status != ARCHIVE_EOF else { return nil }
            try check(status, expecting: "the size and checksum of \"\(entry.name)\"")
        }
        guard offset == position else { throw Damage("members without holes", "\"\(entry.name)\" sparse") }
        return UnsafeRawBufferPointer(start: start, count: count)
    }

    /// Warnings count as errors, because a wrong checksum is only a warning to libarchive.
    private func check(_ status: Int32, expecting expected: @autoclosure () -> String) throws {
        guard status != ARCHIVE_OK else { return }
        hasFailed = true
        throw input.error ?? Damage(expected(), "damage (\(libarchiveMessage(handle)))")
    }
}

/// The file as libarchive's callbacks see it.
private final class Input {
    /// Listing the members of a checkpoint should not read their contents from the disk.
    static let headerBlockSize = 1 << 10
    static let largestBlockSize = 1 << 18

    let size: Int
    var blockSize = headerBlockSize
    /// The error that the source threw. It is kept here because it cannot pass through C.
    private(set) var error: (any Error)?
    private let source: ArchiveReader.Source
    private let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: largestBlockSize, alignment: 16)
    private var position = 0

    init(size: Int, source: @escaping ArchiveReader.Source) {
        self.size = size
        self.source = source
    }

    deinit { buffer.deallocate() }

    static func at(_ pointer: UnsafeMutableRawPointer!) -> Input {
        Unmanaged.fromOpaque(pointer).takeUnretainedValue()
    }

    func read(_ block: UnsafeMutablePointer<UnsafeRawPointer?>!) -> Int {
        do {
            let count = try source(UnsafeMutableRawBufferPointer(rebasing: buffer[..<blockSize]), position)
            block.pointee = UnsafeRawPointer(buffer.baseAddress)
            position += count
            return count
        } catch {
            self.error = error
            return Int(ARCHIVE_FATAL)
        }
    }

    func seek(to offset: Int64, from origin: Int32) -> Int64 {
        let base =
            switch origin {
            case SEEK_SET: 0
            case SEEK_CUR: position
            default: size
            }
        guard let target = Checked.sum(base, Int(offset)), (0...size).contains(target) else {
            return Int64(ARCHIVE_FATAL)
        }
        position = target
        return Int64(target)
    }

    func skip(_ count: Int64) -> Int64 {
        let skipped = max(0, min(Int(count), size - position))
        position += skipped
        return Int64(skipped)
    }
}

/// Runs `body` in a UTF-8 locale. libarchive converts names to and from the thread's character set, which is otherwise ASCII.
func withUTF8Names<Result>(_ body: () -> Result) -> Result {
    let former = locale_use_utf8()
    defer { locale_restore(former) }
    return body()
}

func libarchiveMessage(_ handle: OpaquePointer) -> String {
    let message = archive_error_string(handle).map { String(cString: $0) } ?? "no reason given"
    return message.trimmingCharacters(in: .whitespacesAndNewlines)
}
