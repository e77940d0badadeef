import Checkpoints
import Files
import Foundation
import Hashing

/// Copies weights into one archive or folder, for machines without a network.
///
/// The bundle contains a manifest, a list for `sha256sum --check`, and every file under its path in the cache. A folder
/// also works as `--weights FOLDER`, and on any web server as `--mirror ADDRESS`.
package struct WeightExport {
    let locator: WeightLocator
    let isCancelled: () -> Bool
    let report: (_ id: String) -> Void

    /// - Parameter report: called with the id of each file before it is copied.
    package init(
        locator: WeightLocator, isCancelled: @escaping () -> Bool = { false },
        report: @escaping (_ id: String) -> Void = { _ in }
    ) {
        self.locator = locator
        self.isCancelled = isCancelled
        self.report = report
    }

    /// Writes the files to `path`, as an archive if it ends in `.tar`, and returns their size in bytes.
    ///
    /// - Throws: `DownloadError.absent` naming every missing file, `.bundle` for a file that differs from the published
    ///   one, `.unreadable`, `.unwritable`, `.noSpace`.
    package func write(_ files: [OfficialFile], to path: String) throws -> Int {
        let missing = files.filter { locator.officialFile(for: $0) == nil }
        guard missing.isEmpty else { throw DownloadError.absent(ids: missing.map(\.id)) }
        let entries = try files.map { file in
            if isCancelled() { throw CancellationError() }
            return try entry(file)
        }
        let bytes = entries.reduce(0) { $0 + $1.entry.size }
        try FileSystem.checkSpace(for: bytes, at: path)
        let manifest = WeightManifest(files: entries.map(\.entry))
        let writer = try BundleWriter(path)
        for (entry, source) in entries {
            if isCancelled() { throw CancellationError() }
            report(entry.id)
            let hash = SHA256()
            try writer.add(entry.path, size: entry.size) { write in
                try FileHandle.read(source) {
                    hash.update($0)
                    try write($0)
                }
            }
            guard hash.hexDigest() == entry.sha256 else {
                throw DownloadError.unreadable(path: source, reason: "it changed while it was copied.")
            }
        }
        try writer.add(WeightManifest.hashListName, text: manifest.hashList)
        // The manifest comes last, so that a bundle which has one is complete.
        try writer.add(WeightManifest.fileName, text: try manifest.text())
        try writer.finish()
        return bytes
    }

    private func entry(_ file: OfficialFile) throws -> (entry: WeightManifest.Entry, source: String) {
        let verification = try WeightVerification(file, locator: locator)
        if let problem = verification.problem {
            throw DownloadError.bundle(
                path: verification.path, expected: "the official file", found: "a different one (\(problem))",
                advice: "Download it again with `i2vbench weights fetch --again \(file.id)`.")
        }
        let entry = WeightManifest.Entry(
            id: file.id, path: file.location, size: FileSystem.size(verification.path) ?? 0,
            sha256: verification.sha256, source: file.source, licence: file.licence, citation: file.citation,
            hub: hub(file, verification))
        return (entry, verification.path)
    }

    /// Returns the repository, commit and ETag of a file from the hub's cache, or nil for any other.
    private func hub(_ file: OfficialFile, _ verification: WeightVerification) -> WeightManifest.Hub? {
        for published in file.hubFiles {
            guard let commit = locator.hub.commit(published),
                locator.hub.snapshot(published, commit: commit).path == verification.path
            else { continue }
            // Where a disk has no links, Python puts the file itself into the snapshot.
            let etag = locator.hub.etag(ofSnapshotFile: verification.path) ?? verification.sha256
            return .init(file: published, commit: commit, etag: etag)
        }
        return nil
    }
}

/// Writes an exported folder, or a tar archive where the name ends in `.tar`; an archive appears when it is finished.
final class BundleWriter {
    private let path: String
    /// The archive that is being written, or nil for a folder.
    private let archive: (file: PartialFile, writer: ArchiveWriter)?

    /// - Throws: `DownloadError.unwritable` when something is there already or nothing can be written.
    init(_ path: String) throws {
        self.path = path
        let isArchive = path.hasSuffix(".tar")
        let present = try? FileManager.default.contentsOfDirectory(atPath: path)
        guard PathKind(at: path) == nil || (!isArchive && present?.isEmpty == true) else {
            throw DownloadError.unwritable(
                path: path, reason: "it already exists; name a new archive or an empty folder.")
        }
        try isArchive ? FileSystem.createFolder(of: path) : FileSystem.createFolder(path)
        archive = try FileSystem.writing {
            guard isArchive else { return nil }
            let file = try PartialFile(for: path)
            return (file, try ArchiveWriter(.tar, to: file.write))
        }
    }

    func add(_ member: String, text: String) throws {
        let bytes = Array(text.utf8)
        try add(member, size: bytes.count) { write in try bytes.withUnsafeBytes(write) }
    }

    /// Adds a file of `size` bytes, which `body` writes.
    func add(
        _ member: String, size: Int, _ body: ((UnsafeRawBufferPointer) throws -> Void) throws -> Void
    ) throws {
        try FileSystem.writing {
            guard let archive else {
                let place = "\(path)/\(member)"
                try FileSystem.createFolder(of: place)
                let file = try PartialFile(for: place)
                try body(file.write)
                return try file.commit(isDurable: true)
            }
            do {
                try archive.writer.add(member, size: size, body)
            } catch let failure as ArchiveWriter.Failure {
                throw DownloadError.unwritable(path: path, reason: "\(failure).")
            }
        }
    }

    func finish() throws {
        guard let archive else { return }
        try FileSystem.writing {
            try archive.writer.finish()
            try archive.file.commit(isDurable: true)
        }
    }
}
