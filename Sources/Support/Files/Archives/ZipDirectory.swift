import Foundation

/// Reads the facts in a ZIP file's central directory that libarchive does not expose: the declared number of members, and which
/// of them lack a checksum. The file is not trusted.
///
/// Source: PKWARE's APPNOTE.TXT, sections 4.3.12 to 4.3.16.
struct ZipDirectory {
    private let size: Int
    private let source: ArchiveReader.Source
    private let endRecord: [UInt8]
    private let endOffset: Int

    /// - Throws: `ArchiveReader.noEnd`; the errors of `source`.
    init(size: Int, source: @escaping ArchiveReader.Source) throws {
        self.size = size
        self.source = source
        // The end record has 22 bytes, and is followed by a comment that ends with the file.
        let recordSize = 22
        var tail = [UInt8](repeating: 0, count: min(size, recordSize + Int(UInt16.max)))
        let tailStart = size - tail.count
        _ = try tail.withUnsafeMutableBytes { try source($0, tailStart) }
        let start = stride(from: tail.count - recordSize, through: 0, by: -1).first { start in
            tail[start...].starts(with: "PK\u{5}\u{6}".utf8)
                && tail.number(at: start + 20, bytes: 2) == tail.count - start - recordSize
        }
        guard let start else { throw ArchiveReader.noEnd }
        endRecord = Array(tail[start..<start + recordSize])
        endOffset = tailStart + start
    }

    /// The number of members according to the end record; `.max` if it is too large for that record.
    var declaredMembers: UInt16 { UInt16(endRecord.number(at: 10, bytes: 2)) }

    func membersWithoutChecksum() throws -> Set<String> {
        let headerSize = 46
        var names: Set<String> = []
        var offset = try directoryOffset()
        while let header = try bytes(at: offset, count: headerSize), header.starts(with: "PK\u{1}\u{2}".utf8)
        {
            let nameLength = header.number(at: 28, bytes: 2)
            let extraLength = header.number(at: 30, bytes: 2)
            let commentLength = header.number(at: 32, bytes: 2)
            let checksum = header.number(at: 16, bytes: 4)
            if checksum == 0, let name = try bytes(at: offset + headerSize, count: nameLength) {
                names.insert(String(decoding: name, as: UTF8.self))
            }
            offset += headerSize + nameLength + extraLength + commentLength
        }
        return names
    }

    /// Returns the offset of the central directory. Beyond 4 GB it is in a ZIP64 end record, to which a locator points.
    private func directoryOffset() throws -> Int {
        let locatorSize = 20
        guard let locator = try bytes(at: endOffset - locatorSize, count: locatorSize),
            locator.starts(with: "PK\u{6}\u{7}".utf8),
            let record = try bytes(at: locator.number(at: 8, bytes: 8), count: 56)
        else { return endRecord.number(at: 16, bytes: 4) }
        return record.number(at: 48, bytes: 8)
    }

    /// Returns nil if the bytes do not lie inside the file.
    private func bytes(at offset: Int, count: Int) throws -> [UInt8]? {
        guard offset >= 0, offset <= size - count else { return nil }
        var bytes = [UInt8](repeating: 0, count: count)
        _ = try bytes.withUnsafeMutableBytes { try source($0, offset) }
        return bytes
    }
}

extension [UInt8] {
    /// A little-endian number. One of 64 bits whose highest is set comes out negative.
    fileprivate func number(at offset: Int, bytes count: Int) -> Int {
        self[offset..<offset + count].reversed().reduce(0) { number, byte in number << 8 | Int(byte) }
    }
}
