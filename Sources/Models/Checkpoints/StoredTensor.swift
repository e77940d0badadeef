import Files
import Foundation
import Hashing
import Tensor

/// A tensor where it lies in a file: a strided view of a run of bytes.
struct StoredTensor: Sendable {
    /// Keys from the root of the file to the tensor.
    var path: [String]
    let type: ElementType
    let shape: [Int]
    /// Steps between neighbours along each axis, in elements.
    let strides: [Int]
    /// First element, in elements from the start of the region.
    let offset: Int
    let region: any ByteRegion
    /// Whether the bytes of an element stand in big-endian order.
    var isByteSwapped = false

    var count: Int { shape.reduce(1, *) }

    /// Strides of elements without gaps, whose shape may still have to be checked: overflow wraps.
    ///
    /// - Parameter isFortran: whether the first axis changes fastest, not the last.
    static func strides(of shape: [Int], isFortran: Bool = false) -> [Int] {
        if isFortran { return strides(of: shape.reversed()).reversed() }
        var strides = [Int](repeating: 1, count: shape.count)
        for axis in shape.indices.dropLast().reversed() {
            strides[axis] = strides[axis + 1] &* max(shape[axis + 1], 1)
        }
        return strides
    }

    /// Whether the elements lie in row-major order without gaps.
    var isContiguous: Bool {
        guard count != 0 else { return true }
        // The stride of an axis of length 1 is never used.
        return zip(shape, zip(strides, Self.strides(of: shape))).allSatisfy { length, axisStrides in
            let (actual, rowMajor) = axisStrides
            return length == 1 || actual == rowMajor
        }
    }

    /// What is wrong with a view of `available` elements, or nil when it lies inside.
    ///
    /// An expanded view (stride 0) may be larger than what it looks at, but not absurdly so: it would have to be
    /// written out in full one day.
    static func fault(shape: [Int], strides: [Int], offset: Int, type: ElementType, available: Int) -> String?
    {
        guard shape.count == strides.count else { return "\(shape.count) sizes and \(strides.count) strides" }
        guard shape.count <= 64 else { return "\(shape.count) axes" }
        if let size = shape.first(where: { $0 < 0 }) { return "a negative size (\(size))" }
        if let stride = strides.first(where: { $0 < 0 }) { return "a negative stride (\(stride))" }
        guard offset >= 0 else { return "a negative offset (\(offset))" }
        // Extents of an empty tensor count as one so that `[0, 2^62, 4]` is still found out.
        guard Checked.product(shape.map { max($0, 1) } + [type.byteCount]) != nil else {
            return "a shape whose size overflows (\(shape))"
        }
        let count = shape.reduce(1, *)
        guard count > 0 else { return nil }
        var last = offset
        for (extent, stride) in zip(shape, strides) {
            guard let step = Checked.product([extent - 1, stride]), let next = Checked.sum(last, step) else {
                return "strides that overflow (\(strides))"
            }
            last = next
        }
        guard last < available else { return "an element at \(last) of a storage of \(available)" }
        guard count <= max(available, 1 << 26) else {
            return "a view of \(count) elements of a storage of \(available)"
        }
        return nil
    }
}

extension StoredTensor {
    /// Calls `body` with the elements in row-major order and the machine's byte order; no copy is made when they
    /// already lie that way.
    func withContiguousBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) throws -> Result {
        let size = type.byteCount
        let total = count * size
        return try region.withBytes { bytes in
            if isContiguous && !isByteSwapped {
                return try body(
                    UnsafeRawBufferPointer(
                        rebasing: bytes.dropFirst(total == 0 ? 0 : offset * size).prefix(total)))
            }
            let gathered = UnsafeMutableRawBufferPointer.allocate(byteCount: total, alignment: 16)
            defer { gathered.deallocate() }
            StoredElements.gather(
                bytes, size: size, shape: shape, strides: strides, offset: offset, into: gathered)
            if isByteSwapped { StoredElements.swapBytes(gathered, unit: type.isComplex ? size / 2 : size) }
            return try body(UnsafeRawBufferPointer(gathered))
        }
    }

    /// The elements as Float32. Halves and bfloat16 are exact, doubles and large integers rounded once.
    func floats(file: String, name: String) throws -> Tensor {
        guard !type.isComplex else {
            throw CheckpointError.unsupportedType(
                file: file, name: name, expected: "real", found: "\(type.rawValue) \(shape)")
        }
        let result = Tensor(shape)
        nonisolated(unsafe) let elements = result.pointer
        try withContiguousBytes { bytes in
            nonisolated(unsafe) let source = bytes
            let size = type.byteCount
            Parallel.ranges(result.count, grain: 1 << 16) { range in
                let piece = UnsafeRawBufferPointer(
                    rebasing: source[range.lowerBound * size..<range.upperBound * size])
                ElementConversion.widen(piece, type, into: elements + range.lowerBound)
            }
        }
        return result
    }
}

/// A run of bytes that tensors lie in.
protocol ByteRegion: Sendable {
    var count: Int { get }
    /// Calls `body` with the bytes, checked against their checksum if the container keeps one.
    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) throws -> Result
    /// Tells that the bytes are not needed for now.
    func release()
}

/// Part of a mapped file.
struct MappedRegion: ByteRegion {
    let file: MappedFile
    let range: Range<Int>

    var count: Int { range.count }

    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) throws -> Result {
        try file.reading { try body(UnsafeRawBufferPointer(rebasing: file.bytes[range])) }
    }

    func release() { file.release(range) }
}

/// Bytes that a pickle carried inside itself.
struct MemoryRegion: ByteRegion {
    let bytes: [UInt8]

    var count: Int { bytes.count }

    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) throws -> Result {
        try bytes.withUnsafeBytes(body)
    }

    func release() {}
}

/// A file mapped for reading: opening costs the same whatever its size, and pages come in when they are touched.
///
/// The file must not be shortened while it is open.
final class MappedFile: @unchecked Sendable {
    let path: String
    let bytes: UnsafeRawBufferPointer
    let stamp: FileStamp
    private let memory: Memory
    /// Of the file when it was opened.
    private let status: stat

    private enum Memory {
        case mapping
        /// Bytes that lie in the archive's mapping.
        case part(of: MappedArchive)
        case buffer
    }

    init(_ path: String) throws {
        self.path = path
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw Self.failure(path) }
        defer { close(descriptor) }
        var status = stat()
        guard fstat(descriptor, &status) == 0 else { throw Self.failure(path) }
        guard status.st_mode & S_IFMT == S_IFREG else {
            throw CheckpointError.unreadable(
                file: path, reason: "expected a checkpoint file, found no regular file.")
        }
        let count = Int(status.st_size)
        guard count > 0 else {
            throw CheckpointError.malformed(
                file: path, expected: "a checkpoint", found: "an empty file",
                advice: "The download was probably interrupted; download it again.")
        }
        guard let base = mmap(nil, count, PROT_READ, MAP_PRIVATE, descriptor, 0), base != MAP_FAILED else {
            throw Self.failure(path)
        }
        bytes = UnsafeRawBufferPointer(start: base, count: count)
        stamp = FileStamp(path: path, status)
        self.status = status
        memory = .mapping
    }

    /// A member of an archive as a file of its own, checked against its checksum: where it lies if it is stored, in
    /// memory if it is deflated.
    init(_ entry: ArchiveReader.Entry, of archive: MappedArchive) throws {
        path = archive.file.path + "/" + entry.name
        stamp = archive.file.stamp
        status = archive.file.status
        let region = try archive.region(entry)
        if entry.isStored {
            try region.withBytes { _ in }
            bytes = UnsafeRawBufferPointer(rebasing: archive.file.bytes[entry.range])
            memory = .part(of: archive)
        } else {
            bytes = UnsafeRawBufferPointer(try region.inflated())
            memory = .buffer
            region.release()
        }
    }

    deinit {
        switch memory {
        case .mapping: munmap(UnsafeMutableRawPointer(mutating: bytes.baseAddress), bytes.count)
        case .part: break
        case .buffer: bytes.deallocate()
        }
    }

    var count: Int { bytes.count }

    /// Runs `body`, which reads `bytes`. A file that is overwritten in place changes under its mapping, and its weights would be
    /// used under the hash of the old ones. One that is replaced or deleted stays as it was.
    ///
    /// - Throws: `CheckpointError.unreadable` if it has changed.
    func reading<Result>(_ body: () throws -> Result) throws -> Result {
        try requireUnchanged()
        let result = try body()
        try requireUnchanged()
        return result
    }

    private func requireUnchanged() throws {
        var now = stat()
        guard stat(stamp.path, &now) == 0, now.st_dev == status.st_dev, now.st_ino == status.st_ino else {
            return
        }
        let hasSameTime =
            now.st_mtim.tv_sec == status.st_mtim.tv_sec && now.st_mtim.tv_nsec == status.st_mtim.tv_nsec
        guard now.st_size != status.st_size || !hasSameTime else { return }
        throw CheckpointError.changed(file: stamp.path)
    }

    /// Copies bytes from a place on, as far as there are any.
    @Sendable
    func read(into target: UnsafeMutableRawBufferPointer, at offset: Int) -> Int {
        let source = UnsafeRawBufferPointer(rebasing: bytes.dropFirst(offset).prefix(target.count))
        target.copyMemory(from: source)
        return source.count
    }

    /// Tells the kernel that the pages of `range` are not needed for now, so that one pass over a large file
    /// does not fill memory with it. They come back from the file when touched again.
    func release(_ range: Range<Int>) {
        // What was inflated would be lost.
        if case .buffer = memory { return }
        let page = Int(sysconf(Int32(_SC_PAGESIZE)))
        let first = Int(bitPattern: bytes.baseAddress)
        let start = (first + range.lowerBound + page - 1) / page * page
        let end = (first + range.upperBound) / page * page
        guard start < end else { return }
        _ = madvise(UnsafeMutableRawPointer(bitPattern: start), end - start, MADV_DONTNEED)
    }

    /// SHA-256 of the file, as lower-case hexadecimal digits.
    func digest() -> String {
        let hash = SHA256()
        let step = 1 << 24
        for start in stride(from: 0, to: count, by: step) {
            let range = start..<min(start + step, count)
            hash.update(UnsafeRawBufferPointer(rebasing: bytes[range]))
            release(range)
        }
        return hash.hexDigest()
    }

    private static func failure(_ path: String) -> CheckpointError {
        CheckpointError.unreadable(file: path, reason: String(cString: strerror(errno)) + ".")
    }
}

/// Reads little-endian values from bytes that may end anywhere; never beyond them.
struct ByteCursor {
    private let bytes: UnsafeRawBufferPointer
    private(set) var position: Int

    init(_ bytes: UnsafeRawBufferPointer, at position: Int = 0) {
        (self.bytes, self.position) = (bytes, position)
    }

    var count: Int { bytes.count }
    var remaining: Int { count - position }

    /// The next `count` bytes, or nil (without moving) when fewer are left or `count` is negative.
    mutating func take(_ count: Int) -> UnsafeRawBufferPointer? {
        guard position >= 0, count >= 0, count <= remaining else { return nil }
        defer { position += count }
        return UnsafeRawBufferPointer(rebasing: bytes[position..<position + count])
    }

    mutating func byte() -> UInt8? { take(1)?.first }

    /// A little-endian integer.
    mutating func integer<Value: FixedWidthInteger>(_ type: Value.Type = Value.self) -> Value? {
        take(MemoryLayout<Value>.size).map { Value(littleEndian: $0.loadUnaligned(as: Value.self)) }
    }

    /// A little-endian length or offset that fits an `Int`.
    mutating func size<Value: FixedWidthInteger & UnsignedInteger>(_ type: Value.Type) -> Int? {
        integer(Value.self).flatMap { Int(exactly: $0) }
    }

    /// The bytes up to the next line feed, which is consumed and left out.
    mutating func line() -> UnsafeRawBufferPointer? {
        guard let end = bytes[position...].firstIndex(of: UInt8(ascii: "\n")) else { return nil }
        defer { position = end + 1 }
        return UnsafeRawBufferPointer(rebasing: bytes[position..<end])
    }
}
