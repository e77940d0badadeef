import Files
import Foundation
import Glibc
import Hashing

/// Bytes that are read once, front to back.
protocol ByteStream: AnyObject {
    /// Fills `target` as far as bytes remain and returns how many there were. Throws: `MediaError`.
    func read(into target: UnsafeMutableRawBufferPointer) throws -> Int

    /// Passes over the next `count` bytes. Throws: `MediaError`.
    func skip(_ count: Int) throws

    /// At most so many bytes are in the stream.
    var size: Int { get }
}

/// A file, read from memory if its bytes were kept when it was hashed.
final class FileBytes: ByteStream {
    let path: String
    let size: Int
    private(set) var position = 0
    private let kept: [UInt8]?
    private let descriptor: Int32

    init(path: String) throws {
        self.path = path
        kept = FileDigests.current.contents(of: path)
        descriptor = kept == nil ? open(path, O_RDONLY | O_CLOEXEC) : -1
        var status = stat()
        guard kept != nil || descriptor >= 0 && fstat(descriptor, &status) == 0 else {
            throw MediaError.unreadable(path: path, reason: String(cString: strerror(errno)))
        }
        size = kept?.count ?? Int(status.st_size)
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// All bytes of a file. Throws: `MediaError.unreadable`.
    static func all(of path: String) throws -> [UInt8] {
        let file = try FileBytes(path: path)
        return try file.read(file.size)
    }

    func seek(to offset: Int) { position = max(0, offset) }

    func skip(_ count: Int) { position += count }

    func read(into target: UnsafeMutableRawBufferPointer) throws -> Int {
        if let kept {
            let start = min(position, kept.count)
            let count = min(target.count, kept.count - start)
            kept.withUnsafeBytes { target.copyMemory(from: .init(rebasing: $0[start..<start + count])) }
            position = start + count
            return count
        }
        var done = 0
        while done < target.count {
            let rest = UnsafeMutableRawBufferPointer(rebasing: target[done...])
            let count = pread(descriptor, rest.baseAddress, rest.count, off_t(position))
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else {
                throw MediaError.unreadable(path: path, reason: String(cString: strerror(errno)))
            }
            if count == 0 { break }
            (done, position) = (done + count, position + count)
        }
        return done
    }
}

extension ByteStream {
    /// The next `count` bytes, or fewer at the end.
    func read(_ count: Int) throws -> [UInt8] {
        var failure: (any Error)?
        let bytes = [UInt8](unsafeUninitializedCapacity: count) { target, initialized in
            do { initialized = try read(into: UnsafeMutableRawBufferPointer(target)) } catch {
                failure = error
            }
        }
        if let failure { throw failure }
        return bytes
    }
}

/// A member of a zip file.
final class MemberBytes: ByteStream {
    private let path: String
    private let stream: MemberStream

    /// Throws: `MediaError.unsupported` for compression other than none and deflate.
    init(_ entry: ArchiveReader.Entry, of archive: ArchiveReader, path: String) throws {
        if case .other(let method) = entry.compression {
            throw MediaError.unsupported(
                path: path, found: "zip compression \(method) of \(entry.name)",
                advice: "Save the array with numpy.savez or numpy.savez_compressed.")
        }
        self.path = path
        stream = try MediaError.translatingDamage(of: path) { try archive.open(entry) }
    }

    var size: Int { stream.entry.isReachable ? stream.entry.size : 0 }

    func read(into target: UnsafeMutableRawBufferPointer) throws -> Int {
        try MediaError.translatingDamage(of: path) { try stream.read(into: target) }
    }

    func skip(_ count: Int) throws {
        try MediaError.translatingDamage(of: path) { try stream.read(upTo: count) { _ in } }
    }
}

extension ArchiveReader {
    static func zip(ofMedia path: String) throws -> ArchiveReader {
        let file = try FileBytes(path: path)
        return try MediaError.translatingDamage(of: path) {
            try ArchiveReader(.zip, size: file.size) { target, offset in
                file.seek(to: offset)
                return try file.read(into: target)
            }
        }
    }
}

extension MediaError {
    fileprivate static func translatingDamage<Result>(of path: String, _ body: () throws -> Result) throws
        -> Result
    {
        do {
            return try body()
        } catch let damage as Damage where damage == ArchiveReader.noEnd {
            throw truncated(
                path: path, framesRead: 0, reason: "the directory at the end of the zip archive is missing")
        } catch let damage as Damage {
            throw notMedia(
                path: path, found: "a zip archive with \(damage.found) instead of \(damage.expected)")
        }
    }
}
