import Foundation

/// Reads the dependencies of a shared library from its file, without loading it. The layout is that of 64-bit ELF.
enum SharedLibrary {
    /// The start of a 64-bit, little-endian ELF file.
    private static let magic: [UInt8] = [0x7F, 0x45, 0x4C, 0x46, 2, 1]

    /// The kinds of segment (`PT_LOAD`, `PT_DYNAMIC`).
    private static let loadedSegment = 1
    private static let dynamicSegment = 2

    /// The tags of the dynamic segment's entries (`DT_NEEDED`, `DT_STRTAB`). The first kind of entry holds the offset of a
    /// library's name in the string table, and the second the address of that table in memory.
    private static let neededLibraryTag = 1
    private static let stringTableTag = 5

    private static let longestName = 256

    /// Returns the names of the libraries that a file needs, in its order; none if it is no such ELF file.
    static func needs(of path: String) -> [String] {
        guard let file = try? Data(contentsOf: URL(fileURLWithPath: path), options: .alwaysMapped),
            file.starts(with: magic)
        else { return [] }

        /// A little-endian integer, or 0 beyond the file.
        func number(at offset: Int, bytes: Int) -> Int {
            guard offset >= 0, offset <= file.count - bytes else { return 0 }
            return (0..<bytes).reduce(0) { value, byte in
                value | Int(truncatingIfNeeded: UInt64(file[offset + byte]) << (8 * byte))
            }
        }
        let firstSegmentHeader = number(at: 32, bytes: 8)
        let segmentHeaderSize = number(at: 54, bytes: 2)
        let segmentCount = number(at: 56, bytes: 2)
        let segments = (0..<segmentCount).map { index in
            let start = firstSegmentHeader + index * segmentHeaderSize
            return (
                kind: number(at: start, bytes: 4), offset: number(at: start + 8, bytes: 8),
                address: number(at: start + 16, bytes: 8), size: number(at: start + 32, bytes: 8)
            )
        }
        guard let dynamic = segments.first(where: { $0.kind == dynamicSegment }), dynamic.size <= file.count
        else { return [] }

        let entries = stride(from: dynamic.offset, to: dynamic.offset + dynamic.size, by: 16).map { start in
            (tag: number(at: start, bytes: 8), value: number(at: start + 8, bytes: 8))
        }
        guard let tableAddress = entries.first(where: { $0.tag == stringTableTag })?.value else { return [] }
        let segmentOfTable = segments.first { segment in
            segment.kind == loadedSegment && segment.address <= tableAddress
                && tableAddress < segment.address + segment.size
        }
        guard let segmentOfTable else { return [] }

        let tableOffset = tableAddress - segmentOfTable.address + segmentOfTable.offset
        return entries.filter { $0.tag == neededLibraryTag }.map { entry in
            let start = min(max(tableOffset + entry.value, 0), file.count)
            return String(decoding: file[start...].prefix(longestName).prefix { $0 != 0 }, as: UTF8.self)
        }
    }
}
