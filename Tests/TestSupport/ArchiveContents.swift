import Files
import Foundation

extension ArchiveReader {
    /// An archive in memory.
    package convenience init(_ format: Format, bytes: [UInt8]) throws {
        try self.init(format, size: bytes.count) { target, offset in
            bytes.dropFirst(offset).prefix(target.count).copyBytes(to: target)
        }
    }

    package func contents(of entry: Entry) throws -> [UInt8] {
        var contents: [UInt8] = []
        try open(entry).read { contents += $0 }
        return contents
    }

    /// The members of a ZIP file of texts, by name.
    package static func texts(inZip file: URL) throws -> [String: String] {
        let archive = try ArchiveReader(.zip, file: FileHandle(forReadingFrom: file))
        return try Dictionary(
            uniqueKeysWithValues: archive.entries.map {
                ($0.name, String(decoding: try archive.contents(of: $0), as: UTF8.self))
            })
    }
}
