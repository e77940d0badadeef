import Checkpoints
import Files
import Foundation
import Hashing

/// Imports weights from an exported archive or folder.
package struct WeightImport {
    let locator: WeightLocator
    let registry: [OfficialFile]
    let isCancelled: () -> Bool
    let report: (_ id: String) -> Void

    /// - Parameters:
    ///   - registry: the files that may be imported.
    ///   - report: called with the id of each file before it is copied.
    package init(
        locator: WeightLocator, registry: [OfficialFile] = OfficialFile.all,
        isCancelled: @escaping () -> Bool = { false }, report: @escaping (_ id: String) -> Void = { _ in }
    ) {
        (self.locator, self.registry) = (locator, registry)
        (self.isCancelled, self.report) = (isCancelled, report)
    }

    /// Imports every file of the bundle. Identical files that are already present are kept.
    ///
    /// A file gets its final name only when its hash matches the manifest and the registry.
    package func read(_ path: String) throws -> [FetchedFile] {
        let reader = try BundleReader(path)
        let entries = try reader.manifest().files
        let known = Dictionary(uniqueKeysWithValues: registry.map { ($0.id, $0) })
        let files = try entries.map { entry -> (WeightManifest.Entry, OfficialFile) in
            guard let file = known[entry.id] else {
                throw DownloadError.bundle(
                    path: path, expected: "files that this version of i2vbench knows",
                    found: "\"\(entry.id)\"",
                    advice: "Export it with the same version of i2vbench, or update this one.")
            }
            return (entry, file)
        }
        return try files.map { entry, file in
            if isCancelled() { throw CancellationError() }
            report(entry.id)
            return try place(entry, file, from: reader)
        }
    }

    private func place(_ entry: WeightManifest.Entry, _ file: OfficialFile, from reader: BundleReader) throws
        -> FetchedFile
    {
        // Looked for first, because a cache that several machines share may be read-only for this one.
        let present = try (locator.officialFile(for: file)?.path).flatMap {
            try FileSystem.size($0) == entry.size && SHA256.hex(ofFile: $0) == entry.sha256 ? $0 : nil
        }
        guard let present else { return try copy(entry, file, from: reader) }
        return FetchedFile(
            id: entry.id, path: present, wasPresent: true, size: entry.size, source: reader.path,
            sha256: entry.sha256)
    }

    /// The place in the hub's cache, where the manifest names one that the registry knows.
    private func hub(_ entry: WeightManifest.Entry, _ file: OfficialFile) -> WeightManifest.Hub? {
        guard let hub = entry.hub, file.hubFiles.contains(hub.file),
            HubCache.isCommit(hub.commit), hub.etag.wholeMatch(of: #/[A-Za-z0-9][A-Za-z0-9._-]*/#) != nil
        else { return nil }
        return hub
    }

    /// Copies a file to its place.
    private func copy(_ entry: WeightManifest.Entry, _ file: OfficialFile, from reader: BundleReader) throws
        -> FetchedFile
    {
        let place = WeightPlace(file: file, hub: hub(entry, file), locator: locator)
        let lock = try place.lock(isCancelled: isCancelled, onWait: {})
        defer { withExtendedLifetime(lock) {} }
        try FileSystem.checkSpace(for: entry.size, at: place.path)
        try FileSystem.createFolder(of: place.path)
        let displaced: String?
        do {
            displaced = try FileSystem.writing {
                let partial = try PartialFile(for: place.path)
                try reader.read(entry.path) { piece in
                    if isCancelled() { throw CancellationError() }
                    try partial.write(piece)
                }
                let check = ContentCheck(file: place.file, etag: place.hub?.etag, noted: (entry.sha256, ""))
                let isPublished = try check.compareHashes(
                    partial.path, sha256: SHA256.hex(ofFile: partial.path))
                if !isPublished { try check.checkFormat(partial.path) }
                return try place.commit(partial)
            }
        } catch let damage as Damage {
            throw DownloadError.bundle(
                path: reader.path, expected: "\(entry.path) with \(damage.expected)", found: damage.found,
                advice: "Nothing was imported; copy the archive again.")
        }
        let receipt = DownloadReceipt(sha256: entry.sha256, size: entry.size, source: entry.source)
        return FetchedFile(
            id: entry.id, path: try place.finish(receipt), wasPresent: false, size: entry.size,
            source: reader.path, sha256: entry.sha256, displacedFile: displaced)
    }
}

/// Reads an exported folder or tar archive.
struct BundleReader {
    let path: String
    /// Where the bytes of each member are in an archive; nil for a folder.
    private let members: [String: Range<Int>]?

    /// - Throws: `DownloadError.unreadable` when there is nothing, `.bundle` for what is no archive of ours.
    init(_ path: String) throws {
        self.path = path
        switch PathKind(at: path) {
        case nil: throw DownloadError.unreadable(path: path, reason: "no such file or folder.")
        case .folder: members = nil
        case .file: members = try Self.index(path)
        }
    }

    /// Every member's name and place. Only headers are read.
    private static func index(_ path: String) throws -> [String: Range<Int>] {
        let handle = try open(path)
        defer { try? handle.close() }
        let end = Int(try handle.seekToEnd())
        var members: [String: Range<Int>] = [:]
        var offset = 0
        do {
            while true {
                try handle.seek(toOffset: UInt64(offset))
                let block = Array(try handle.read(upToCount: TarHeader.blockSize) ?? Data())
                if offset == 0, block.starts(with: [0x1F, 0x8B]) {
                    throw TarHeader.damage("a compressed file; unpack it with gunzip first")
                }
                guard block.count == TarHeader.blockSize else { throw TarHeader.damage("a truncated file") }
                guard let header = try TarHeader(block) else { break }
                let start = offset + TarHeader.blockSize
                guard header.size <= end - start else {
                    throw TarHeader.damage("\(header.path) truncated")
                }
                let name = header.path.hasPrefix("./") ? String(header.path.dropFirst(2)) : header.path
                switch header.kind {
                case UInt8(ascii: "0"): members[name] = start..<start + header.size
                case UInt8(ascii: "5"): break
                default: throw TarHeader.damage("\(header.path), which is not a regular file")
                }
                offset = start + header.paddedSize
            }
        } catch let damage as Damage {
            throw DownloadError.bundle(
                path: path, expected: damage.expected, found: damage.found,
                advice: "Copy it again, or export it again with `i2vbench weights export`.")
        }
        return members
    }

    private static func open(_ path: String) throws -> FileHandle {
        do {
            return try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
        } catch {
            throw DownloadError.unreadable(path: path, reason: error.systemReason)
        }
    }

    /// Hands over the bytes of a member in pieces.
    ///
    /// - Throws: `DownloadError.bundle` when there is no such member, and what `body` throws.
    func read(_ member: String, _ body: (UnsafeRawBufferPointer) throws -> Void) throws {
        let place = members == nil ? path + "/" + member : path
        guard let range = members == nil ? FileSystem.size(place).map({ 0..<$0 }) : members?[member] else {
            throw DownloadError.bundle(
                path: path, expected: "a member \(member)", found: "no such file",
                advice: "Copy it again, or export it again with `i2vbench weights export`.")
        }
        let handle = try Self.open(place)
        defer { try? handle.close() }
        try handle.seek(toOffset: UInt64(range.lowerBound))
        try handle.readPieces(upTo: range.count, body)
    }

    func manifest() throws -> WeightManifest {
        var bytes = Data()
        try read(WeightManifest.fileName) { bytes.append(contentsOf: $0) }
        return try WeightManifest(bytes, path: path)
    }
}
