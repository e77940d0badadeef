import Checkpoints
import Files
import Foundation
import Hashing

/// A ZIP file of a dataset on the Hugging Face Hub.
package struct DatasetArchive: Sendable {
    package let file: HubFile
    package let size: Int?
    /// The expected SHA-256. If it is nil, the hash that the hub reports is compared instead.
    package let sha256: String?

    package init(_ file: HubFile, size: Int? = nil, sha256: String? = nil) {
        self.file = file
        self.size = size
        self.sha256 = sha256
    }

    package var name: String { file.path.split(separator: "/").last.map(String.init) ?? file.path }
}

/// The result of fetching one archive.
package struct FetchedArchive: Sendable {
    /// The source of the hash that the archive's SHA-256 was compared with.
    package enum Verification: String, Sendable, Codable {
        /// The hash that comes with the test set.
        case pinned
        /// The hash that the hub reports. This detects a damaged transfer, but not a changed copy.
        case hub
        /// No hash was available. Only the checksums of the ZIP members were compared.
        case unverified
    }

    /// Whether an earlier fetch had unpacked all its files.
    package var wasPresent = false
    package var sha256: String
    package var verification: Verification
    /// The number of files in the archive.
    package var files: Int
    /// Files that exist with other contents than in the archive. They were not touched.
    package var conflicts: [String] = []
}

/// Downloads the archives of a dataset and unpacks them into a folder. No existing file is replaced or deleted.
///
/// Downloads are kept in the hidden folder `.i2vbench-downloads` until they are unpacked. A receipt then takes their place,
/// so that an archive is downloaded again only if some of its files are missing.
package struct DatasetFetcher {
    /// The record of an unpacked archive, which is kept in place of the download.
    private struct Receipt: Codable {
        var sha256: String
        var verification: FetchedArchive.Verification
        /// The sizes of the unpacked files, by their paths below the folder.
        var files: [String: Int]
    }

    private let folder: String
    /// Provides the settings, the HTTP client and the receiver of events.
    private let connection: WeightFetcher

    package init(folder: String, connection: WeightFetcher) {
        self.folder = folder
        self.connection = connection
    }

    package func address(of archive: DatasetArchive) -> String {
        archive.file.url(endpoint: connection.settings.endpoint)
    }

    /// Brings the files of an archive into the folder. An archive that the user put there is used instead of a download.
    ///
    /// - Parameter unpacking: called with the numbers of finished files and of all files.
    /// - Throws: `DownloadError`, or `CancellationError`. After both, the next call resumes.
    package func fetch(_ archive: DatasetArchive, unpacking: (Int, Int) -> Void = { _, _ in }) throws
        -> FetchedArchive
    {
        let downloaded = "\(folder)/.i2vbench-downloads/\(archive.name)"
        let receiptFile = downloaded + ".json"
        if let present = alreadyUnpacked(archive, receiptFile: receiptFile) { return present }
        let local = ["\(folder)/\(archive.name)", downloaded].first { FileSystem.size($0) != nil }
        if local == nil, let variable = connection.settings.offlineVariable {
            throw unavailable(archive, reason: "\(variable) disables downloads")
        }
        let lock = try DownloadLock(
            downloaded + ".lock", isCancelled: connection.client.isCancelled,
            onWait: { connection.report(.waiting) })
        defer { withExtendedLifetime(lock) {} }
        // Another process may have finished while this one waited.
        if let present = alreadyUnpacked(archive, receiptFile: receiptFile) { return present }

        let path = local ?? downloaded
        var receipt =
            try FileSystem.size(path) == nil ? download(archive, to: path, lock) : check(archive, at: path)
        let unpacker = try ArchiveUnpacker(path: path)
        try requireSpace(unpacker.missingBytes(in: folder))
        let conflicts = try unpacker.unpack(
            into: folder, isCancelled: connection.client.isCancelled, progress: unpacking)
        receipt.files = unpacker.sizes
        // With conflicts the download is kept, so that the user can remove them and unpack again.
        if conflicts.isEmpty {
            try FileSystem.write(
                String(decoding: JSONEncoder().encode(receipt), as: UTF8.self), to: receiptFile)
            if path == downloaded { unlink(downloaded) }
        }
        return FetchedArchive(
            sha256: receipt.sha256, verification: receipt.verification, files: receipt.files.count,
            conflicts: conflicts)
    }

    /// Returns the result of an earlier fetch, if its receipt has the expected hash and all its files still have their sizes.
    private func alreadyUnpacked(_ archive: DatasetArchive, receiptFile: String) -> FetchedArchive? {
        guard let text = FileManager.default.contents(atPath: receiptFile),
            let receipt = try? JSONDecoder().decode(Receipt.self, from: text),
            archive.sha256 == nil || archive.sha256 == receipt.sha256,
            receipt.files.allSatisfy({ FileSystem.size("\(folder)/\($0.key)") == $0.value })
        else { return nil }
        return FetchedArchive(
            wasPresent: true, sha256: receipt.sha256, verification: receipt.verification,
            files: receipt.files.count)
    }

    /// Checks an archive that is on disk already.
    private func check(_ archive: DatasetArchive, at path: String) throws -> Receipt {
        connection.report(.checking)
        let found = try SHA256.hex(ofFile: path)
        if let expected = archive.sha256, expected != found {
            throw DownloadError.bundle(
                path: path, expected: "SHA-256 \(expected)", found: found,
                advice:
                    "The file was not changed. Unpack it yourself, or move it away to download the archive.")
        }
        return Receipt(sha256: found, verification: archive.sha256 == nil ? .unverified : .pinned, files: [:])
    }

    private func download(_ archive: DatasetArchive, to path: String, _ lock: DownloadLock) throws -> Receipt
    {
        do {
            let metadata = try metadata(of: archive)
            if let size = archive.size, let stated = metadata?.size, stated != size {
                throw TransferFailure("expected \(size) bytes, the server has \(stated)")
            }
            // The ETag of a large file is its SHA-256.
            let hubHash = metadata.flatMap {
                $0.etag.wholeMatch(of: #/[0-9a-f]{64}/#) == nil ? nil : $0.etag
            }
            let expected = archive.sha256 ?? hubHash
            let size = archive.size ?? metadata?.size
            let partial = try lock.partial(of: path)
            // Videos hardly compress, so the unpacked files need about as much space again.
            if let size { try requireSpace(min(size, .max / 2) * 2 - partial.count) }
            let source = ResumableDownload.Source(
                address: try WebAddress(
                    archive.file.url(endpoint: connection.settings.endpoint, commit: metadata?.commit)),
                credential: connection.settings.credential, size: size, isIdentified: expected != nil)
            let found: String
            do {
                found = try ResumableDownload(source, into: partial, by: connection).run {
                    connection.report(.checking)
                    let sha256 = try SHA256.hex(ofFile: partial.path)
                    if let expected, expected != sha256 { throw Damage("SHA-256 \(expected)", sha256) }
                    return sha256
                }
            } catch let damage as Damage {
                partial.clear()
                throw DownloadError.bundle(
                    path: address(of: archive), expected: damage.expected, found: damage.found,
                    advice: "The download was deleted. Try again, or get the dataset from its home page.")
            }
            try FileSystem.writing { try partial.commit(isDurable: true) }
            partial.clear()
            let verification: FetchedArchive.Verification =
                if archive.sha256 != nil { .pinned } else if hubHash != nil { .hub } else { .unverified }
            return Receipt(sha256: found, verification: verification, files: [:])
        } catch let failure as TransferFailure {
            throw unavailable(archive, reason: failure.reason)
        }
    }

    /// Returns the hub's metadata of the archive, or nil if the endpoint serves plain files.
    private func metadata(of archive: DatasetArchive) throws -> HubMetadata? {
        do {
            return try connection.client.persist(connection.settings.retry, report: connection.report) {
                try HubMetadata(
                    at: address(of: archive), credential: connection.settings.credential,
                    client: connection.client)
            }
        } catch is PlainServer {
            return nil
        }
    }

    private func requireSpace(_ bytes: Int) throws {
        guard let available = connection.settings.availableBytes(folder), available < bytes else { return }
        throw DownloadError.noSpace(path: folder, needed: bytes, available: available)
    }

    private func unavailable(_ archive: DatasetArchive, reason: String) -> DownloadError {
        .unavailable(
            id: archive.name, attempts: [.init(source: address(of: archive), reason: reason)],
            advice:
                "Run the same command again to resume, or copy the archive to \(folder)/\(archive.name) first."
        )
    }
}
