import Checkpoints
import Files
import Foundation

/// A disk that has too little free space for the weights that are to be downloaded to it.
package struct DiskShortage: Sendable, Equatable {
    /// The folder of a cache on that disk.
    package let folder: String
    /// Bytes of the weights, and of whatever else is written to the same disk.
    package let needed: Int
    package let available: Int

    /// Bytes that will be written below a folder, which need not exist yet.
    package struct Demand: Sendable {
        package let folder: String
        package let bytes: Int

        package init(folder: String, bytes: Int) {
            self.folder = folder
            self.bytes = bytes
        }

        /// The device number, which is equal for all folders of one file system.
        fileprivate var disk: dev_t {
            var status = stat()
            var existingFolder = URL(fileURLWithPath: folder).standardizedFileURL.path
            while stat(existingFolder, &status) != 0, existingFolder.count > 1 {
                existingFolder = (existingFolder as NSString).deletingLastPathComponent
            }
            return status.st_dev
        }
    }

    /// The first disk on which the missing parts of some files do not fit; nil if they all do.
    ///
    /// - Parameters:
    ///   - results: what else the command writes. It counts if it shares a disk with the weights.
    ///   - availableBytes: the free space at a path.
    package static func find(
        for files: [OfficialFile], besides results: Demand, locator: WeightLocator,
        availableBytes: ((String) -> Int?)? = nil
    ) -> DiskShortage? {
        let disks = Dictionary(grouping: demands(of: files, locator), by: \.disk)
        for (disk, weights) in disks.sorted(by: { $0.key < $1.key }) {
            let folder = weights[0].folder
            guard let available = (availableBytes ?? FileSystem.availableBytes)(folder) else { continue }
            let resultBytes = results.disk == disk ? results.bytes : 0
            let needed = weights.reduce(resultBytes) { $0 + $1.bytes }
            if needed > available {
                return DiskShortage(folder: folder, needed: needed, available: available)
            }
        }
        return nil
    }

    /// Returns the bytes that each cache still needs, without those that interrupted downloads have already written.
    private static func demands(of files: [OfficialFile], _ locator: WeightLocator) -> [Demand] {
        var ownCacheBytes = 0
        var hubBytes = 0
        var repositories: Set<URL> = []
        for file in files {
            let missing = max(0, (file.downloadSize ?? 0) - WeightStatus(file, locator: locator).size)
            if case .hub(let published) = file.firstDownload.origin {
                hubBytes += missing
                repositories.insert(locator.hub.repository(published))
            } else {
                ownCacheBytes += missing
            }
        }

        // The hub's cache names unfinished files by their hash, so they can only be counted for a whole repository.
        for repository in repositories {
            let blobs = repository.appendingPathComponent("blobs").path
            let names = (try? FileManager.default.contentsOfDirectory(atPath: blobs)) ?? []
            for name in names where name.hasSuffix(".incomplete") {
                hubBytes -= FileSystem.size("\(blobs)/\(name)") ?? 0
            }
        }

        let demands = [
            Demand(folder: locator.hub.folder.path, bytes: hubBytes),
            Demand(folder: locator.cache.path, bytes: ownCacheBytes),
        ]
        return demands.filter { $0.bytes > 0 }
    }

    package var warning: String {
        "the weights and results need about \(ByteText.text(needed)), but the disk of \(folder) has "
            + "\(ByteText.text(available)) free; free some space, or set HF_HUB_CACHE and I2VBENCH_CACHE to another disk"
    }
}
