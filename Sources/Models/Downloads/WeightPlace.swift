import Checkpoints
import Files
import Foundation

/// Where a published file is kept: in the hub's cache, as a blob with a link in a snapshot, or in our own, with a receipt.
struct WeightPlace {
    let file: OfficialFile
    /// How the hub's cache knows the file; nil for our own cache.
    var hub: WeightManifest.Hub?
    let locator: WeightLocator

    /// Path of the bytes.
    var path: String {
        (hub.map { locator.hub.blob($0.file, etag: $0.etag) }
            ?? locator.cache.appendingPathComponent(file.location)).path
    }

    /// Keeps others from the place for as long as the lock lives.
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

    /// Makes bytes that are in place known under the file's name, and returns the path that they have there.
    ///
    /// - Parameter receipt: what our own cache notes of bytes that have just arrived.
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
