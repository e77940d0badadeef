import Checkpoints
import Files
import Foundation

/// The location at which an official weight file is kept, in one of two caches.
///
/// In the Hugging Face cache, the bytes are a *blob*, a file named after its hash. A *snapshot* is the folder of one commit,
/// and has a link to the blob under the file's real name. In i2vbench's own cache, the file is stored under its real name,
/// and a *receipt* records its hash and source.
struct WeightPlace {
    let file: OfficialFile
    /// The file's repository, commit and ETag in the hub's cache, or nil for our own cache.
    var hub: WeightManifest.Hub?
    let locator: WeightLocator

    /// The path of the blob or of the plain file.
    var path: String {
        (hub.map { locator.hub.blob($0.file, etag: $0.etag) }
            ?? locator.cache.appendingPathComponent(file.location)).path
    }

    /// Locks the location against other processes for as long as the returned lock lives.
    func lock(isCancelled: () -> Bool, onWait: () -> Void) throws -> DownloadLock {
        let place =
            hub.map { locator.hub.lock($0.file, etag: $0.etag) }
            ?? locator.cache.appendingPathComponent(".locks/\(file.id).lock")
        return try DownloadLock(place.path, isCancelled: isCancelled, onWait: onWait)
    }

    /// Puts complete bytes in place. A different file or link under the published name may be the user's own, so it is renamed.
    ///
    /// - Returns: the new path of that file; nil if there was none.
    func commit(_ partial: PartialFile) throws -> String? {
        let displaced = try vacateName(for: partial.path)
        // A blob is named by its hash, so other contents under that name are damage and can be overwritten.
        try FileSystem.writing { try partial.commit(isDurable: true) }
        return displaced
    }

    private func vacateName(for successor: String) throws -> String? {
        guard let hub else { return try FileSystem.setAside(path, unlessEqualTo: successor) }
        // The links in a snapshot are the cache's own record of its blobs.
        let snapshot = locator.hub.snapshot(hub.file, commit: hub.commit).path
        return FileSystem.isLink(snapshot) ? nil : try FileSystem.setAside(snapshot, unlessEqualTo: successor)
    }

    /// Completes a file that is in place, by writing its receipt or linking its blob into the snapshot. Returns the path to
    /// open.
    ///
    /// - Parameter receipt: the receipt of a file that has just arrived in our own cache.
    func finish(_ receipt: DownloadReceipt? = nil) throws -> String {
        guard let hub else {
            try receipt?.write(file, in: locator.cache)
            return path
        }
        let snapshot = locator.hub.snapshot(hub.file, commit: hub.commit)
        // A blob that was there already has not passed `commit`.
        _ = try vacateName(for: path)
        try FileSystem.link(snapshot, to: locator.hub.blob(hub.file, etag: hub.etag))
        if hub.file.revision != hub.commit {
            try FileSystem.write(hub.commit, to: locator.hub.reference(hub.file).path)
        }
        return snapshot.path
    }
}
