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
        self.locator = locator
        self.registry = registry
        self.isCancelled = isCancelled
        self.report = report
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
            return try importUnlessPresent(entry, file, from: reader)
        }
    }

    private func importUnlessPresent(
        _ entry: WeightManifest.Entry, _ file: OfficialFile, from reader: BundleReader
    ) throws
        -> FetchedFile
    {
        // An existing copy is looked for first, because a cache that several machines share may be read-only for this one.
        let present = try (locator.officialFile(for: file)?.path).flatMap { path in
            let isIdentical =
                try FileSystem.size(path) == entry.size && SHA256.hex(ofFile: path) == entry.sha256
            return isIdentical ? path : nil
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
                let inManifest = (sha256: entry.sha256, when: "")
                let check = ContentCheck(file: place.file, etag: place.hub?.etag, noted: inManifest)
                let isPublished = try check.compareHashes(
                    partial.path, sha256: SHA256.hex(ofFile: partial.path))
                if !isPublished { try check.checkFormat(partial.path) }
                return try place.commit(partial)
            }
        } catch let damage as Damage {
            throw DownloadError.bundle(
                path: reader.path, expected: "\(entry.path) with \(damage.expected)", found: damage.found,
                advice: "Copy the archive again, and repeat the command.")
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
    /// The archive, or nil for a folder.
    private let archive: ArchiveReader?
    /// The common prefix of the archive's member names, such as `./` or `exported/`.
    private let root: String

    /// - Throws: `DownloadError.unreadable` when there is nothing, `.bundle` for what is no archive of ours.
    init(_ path: String) throws {
        self.path = path
        switch PathKind(at: path) {
        case nil: throw DownloadError.unreadable(path: path, reason: "no such file or folder.")
        case .folder: archive = nil
        case .file: archive = try Self.archive(at: path)
        }
        root = try Self.root(of: archive?.entries ?? [], in: path)
    }

    /// The folder with the manifest, because `tar` keeps the path under which it was given an exported folder.
    private static func root(of members: [ArchiveReader.Entry], in path: String) throws -> String {
        let manifests = members.map(\.name).filter { name in
            name == WeightManifest.fileName || name.hasSuffix("/" + WeightManifest.fileName)
        }
        guard manifests.count <= 1 else {
            throw DownloadError.bundle(
                path: path, expected: "one exported folder", found: manifests.joined(separator: ", "),
                advice: "Unpack the archive, and import each folder.")
        }
        return manifests.first.map { String($0.dropLast(WeightManifest.fileName.count)) } ?? ""
    }

    /// Opens a tar archive and checks its members. Only the headers are read.
    private static func archive(at path: String) throws -> ArchiveReader {
        let file = try open(path)
        do {
            let gzipMark = Data([0x1F, 0x8B])
            guard try file.read(upToCount: gzipMark.count) != gzipMark else {
                throw Damage("no compression", "a compressed file; unpack it with gunzip first")
            }
            let archive = try ArchiveReader(.tar, file: file)
            if let odd = archive.entries.first(where: { $0.kind != .file && $0.kind != .folder }) {
                throw Damage("regular files", "\(odd.name), which is none")
            }
            return archive
        } catch let damage as Damage {
            throw rejection(of: path, expected: "a tar archive with \(damage.expected)", found: damage.found)
        }
    }

    private static func rejection(of path: String, expected: String, found: String) -> DownloadError {
        .bundle(
            path: path, expected: expected, found: found,
            advice: "Copy it again, or export it again with `i2vbench weights export`.")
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
        let missing = Self.rejection(of: path, expected: "a member \(member)", found: "no such file")
        guard let archive else {
            let file = "\(path)/\(member)"
            guard FileSystem.size(file) != nil else { throw missing }
            return try Self.open(file).readPieces(body)
        }
        guard let entry = archive.entries.first(where: { $0.name == root + member }) else { throw missing }
        do {
            try archive.open(entry).read(body)
        } catch let damage as Damage {
            throw Self.rejection(of: path, expected: damage.expected, found: damage.found)
        }
    }

    func manifest() throws -> WeightManifest {
        var bytes = Data()
        try read(WeightManifest.fileName) { bytes.append(contentsOf: $0) }
        return try WeightManifest(bytes, path: path)
    }
}
