import Checkpoints
import Files
import Foundation
import Hashing

/// The result of comparing a local file with the published one.
package struct WeightVerification: Sendable, Equatable {
    /// The kind of hash that the file was compared with, and whether it matched.
    package enum Verdict: String, Sendable, Codable {
        /// Matches the hash stated by the publisher or by several independent sources.
        case published
        /// Matches the hash that the Hugging Face Hub gave for the download.
        case hub
        /// Matches the hash recorded at download. No published hash is known.
        case asFetched = "as_fetched"
        /// The file is readable, but no hash is known.
        case unknown
        /// The file differs from the expected one or is damaged.
        case wrong
    }

    package let id: String
    package let path: String
    package let verdict: Verdict
    package let sha256: String
    /// A message that says what was expected and found, or nil unless the file is wrong.
    package var problem: String?

    /// Reads the whole file and compares it with all known sizes and hashes.
    ///
    /// Cost: one pass over the file, and another where its format has checksums.
    package init(_ file: OfficialFile, locator: WeightLocator) throws {
        guard let path = locator.officialFile(for: file)?.path else {
            throw DownloadError.absent(ids: [file.id])
        }
        id = file.id
        self.path = path
        do {
            sha256 = try SHA256.hex(ofFile: path)
        } catch {
            throw DownloadError.unreadable(path: path, reason: "\(error)")
        }
        let etag = Self.etag(path, in: locator.hub)
        let isInOwnCache = path == locator.cache.appendingPathComponent(file.location).path
        let receipt = isInOwnCache ? DownloadReceipt.read(file, in: locator.cache) : nil
        let noted = receipt.map { (sha256: $0.sha256, when: ", recorded when it was downloaded") }
        let isPublished: Bool
        do {
            let check = ContentCheck(file: file, etag: etag, noted: noted)
            isPublished = try check.compareHashes(path, sha256: sha256)
            // The published bytes are right even if this version cannot read them.
            if !isPublished {
                try check.checkFormat(path)
                if file.isCheckpoint { try Checkpoint.open(path).verify() }
            }
        } catch let damage as Damage {
            verdict = .wrong
            problem = "expected \(damage.expected), found \(damage.found)"
            return
        } catch let error as CheckpointError {
            verdict = .wrong
            problem = error.description
            return
        }
        if isPublished {
            verdict = .published
        } else if etag != nil {
            verdict = .hub
        } else {
            verdict = receipt != nil ? .asFetched : .unknown
        }
    }

    /// Returns the name of the hub's blob that a link leads to, if that name is a hash.
    private static func etag(_ path: String, in hub: HubCache) -> String? {
        // A model's folder in our own cache may have been completed with links into a snapshot.
        let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path)
        guard let name = hub.etag(ofSnapshotFile: path) ?? target.map(path.resolving).flatMap(hub.etag) else {
            return nil
        }
        return name.wholeMatch(of: #/[0-9a-f]{40}|[0-9a-f]{64}/#) != nil ? name : nil
    }
}

/// Says whether an official weight file is on this machine, without reading it.
package struct WeightStatus: Sendable, Equatable {
    /// How much of the file is there.
    package enum State: String, Sendable, Codable {
        case present, incomplete, absent
    }

    package let state: State
    /// Path of the file, or the place where a download will store it.
    package let path: String
    package let size: Int

    /// Looks for the file and for an unfinished download of it.
    ///
    /// Cost: reads no file contents.
    package init(_ file: OfficialFile, locator: WeightLocator) {
        if let found = locator.officialFile(for: file)?.path {
            state = .present
            path = found
            size = FileSystem.size(found) ?? 0
            return
        }
        let pathInOwnCache = locator.cache.appendingPathComponent(file.location).path
        let downloadedBytes =
            (FileSystem.incomplete(of: pathInOwnCache) + FileSystem.incomplete(of: pathInOwnCache + ".zip"))
            .compactMap(FileSystem.size).max() ?? 0
        state = downloadedBytes > 0 ? .incomplete : .absent
        size = downloadedBytes
        switch file.firstDownload.origin {
        case .web: path = pathInOwnCache
        case .hub(let published): path = locator.hub.repository(published).path
        }
    }
}

/// Compares a file with all sizes and hashes that are known for the official one: those in the registry, the hub's ETag, and
/// a hash that was recorded earlier. An ETag of 64 digits is a SHA-256, and one of 40 digits is git's hash of the file.
struct ContentCheck {
    let file: OfficialFile
    /// The file's ETag on the hub, if it comes from there.
    var etag: String?
    /// A hash that was recorded for the file earlier, with the words that an error adds about when.
    var noted: (sha256: String, when: String)?

    /// - Parameter sha256: that of the file at `path`.
    /// - Returns: whether a registered hash shows that these are the published weights.
    /// - Throws: `Damage` if a size or hash differs, or the file system's error.
    @discardableResult
    func compareHashes(_ path: String, sha256: String) throws -> Bool {
        let isPublished = isPublished(path, sha256: sha256)
        // The size is not checked for a hub file, because its branch may have moved on. Its ETag identifies it instead.
        if !isPublished, etag == nil, let size = file.size, let found = FileSystem.size(path), found != size,
            !file.variants.contains(where: { $0.size == found })
        {
            throw Damage("\(size) bytes", "\(found)")
        }
        if let etag, etag.count == 64, etag != sha256 {
            throw Damage("SHA-256 \(etag)", sha256)
        }
        if !isPublished, let expected = file.sha256 {
            throw Damage("SHA-256 \(expected)", sha256)
        }
        if !isPublished, let expected = file.gitBlobID {
            throw Damage("git blob \(expected)", try GitBlobID.hex(ofFile: path))
        }
        if let etag, etag.count == 40 {
            let found = try GitBlobID.hex(ofFile: path)
            if found != etag { throw Damage("git blob \(etag)", found) }
        }
        // A published file that the user put in place of an earlier download is not damaged.
        if !isPublished, let noted, noted.sha256 != sha256 {
            throw Damage("SHA-256 \(noted.sha256)\(noted.when)", sha256)
        }
        return isPublished
    }

    private func isPublished(_ path: String, sha256: String) -> Bool {
        // An alternative name may be that of another registered file with the same weights, such as a scripted network.
        let alternatives = file.otherNames.flatMap(OfficialFile.named)
        if ([file] + alternatives).contains(where: { $0.matches(sha256: sha256) == true }) { return true }
        if file.matchesGitBlob(at: path) { return true }
        guard file.values != nil, let checkpoint = try? Checkpoint.open(path) else { return false }
        return file.isPublished(checkpoint, sha256: sha256)
    }

    /// Checks what can be checked without a hash: that the file is a checkpoint, or JSON.
    ///
    /// - Throws: `Damage` if it cannot be parsed, which may also be a shortcoming of this program.
    func checkFormat(_ path: String) throws {
        if file.isCheckpoint {
            do {
                _ = try Checkpoint.open(path)
            } catch let error as CheckpointError {
                throw Damage("a checkpoint", error.description)
            }
        } else if file.location.hasSuffix(".json") {
            let bytes = try Data(contentsOf: URL(fileURLWithPath: path))
            guard (try? JSONSerialization.jsonObject(with: bytes)) != nil else {
                throw Damage("JSON", "something else")
            }
        }
    }
}

/// The hash, size and source of a file, recorded when it arrives in our own cache. It reveals later damage to files for which
/// nobody publishes a hash.
struct DownloadReceipt: Codable, Equatable {
    var sha256: String
    var size: Int
    var source: String

    private static func path(_ file: OfficialFile, in cache: URL) -> String {
        cache.appendingPathComponent(".receipts/\(file.id).json").path
    }

    static func read(_ file: OfficialFile, in cache: URL) -> DownloadReceipt? {
        guard let bytes = FileManager.default.contents(atPath: path(file, in: cache)) else { return nil }
        return try? JSONDecoder().decode(DownloadReceipt.self, from: bytes)
    }

    /// Writes the receipt unless one with the same hash exists, so that a read-only cache causes no error.
    func write(_ file: OfficialFile, in cache: URL) throws {
        if Self.read(file, in: cache)?.sha256 == sha256 { return }
        try FileSystem.write(
            try CanonicalJSON.text(self, .readable) + "\n", to: Self.path(file, in: cache))
    }
}
