import Checkpoints
import Files
import Foundation
import Hashing

/// Imports weight files that the user has downloaded by hand. They are recognised by their contents, and copied into the cache
/// if they are the official weights or cannot be verified.
package struct WeightAddition {
    /// The result for one file.
    package struct Added: Sendable, Equatable {
        /// How sure it is that these are the published weights.
        package enum Verdict: String, Sendable, Codable {
            /// The values are those that were published.
            case published
            /// The tensors fit, but no hash of the published file is known.
            case unverified
            /// The tensors fit, but the values differ: a fine-tuned network, for `--weights FILE`.
            case custom
            /// No known network.
            case unknown
        }

        package let file: String
        /// Id of the published file; nil for unknown weights.
        package let id: String?
        /// The network in the file, such as `CLIP ViT-B/32`, or a description of its other contents.
        package let contents: String
        package let verdict: Verdict
        /// The path in the cache, or nil if the file was not imported.
        package let path: String?
        /// New path of a different file that was in that place before.
        package var displacedFile: String?
    }

    let locator: WeightLocator

    package init(locator: WeightLocator) { self.locator = locator }

    /// Copies published weights into the cache and says what every file is.
    ///
    /// Cost: one pass over each file, and one over its tensors if only their values can identify it.
    /// - Parameter path: a file, or a folder whose files are looked through.
    /// - Throws: `CheckpointError` for a file that cannot be read, `DownloadError` for a cache that cannot be written.
    package func add(_ path: String) throws -> [Added] {
        guard let kind = PathKind(at: path) else { throw CheckpointError.absent(path: path) }
        if kind == .file { return try addData(path) ?? add(path, locator.open(path)) }
        // Repositories hold other files, too.
        let folder = WeightFolder(path)
        let added = try folder.files.flatMap { file -> [Added] in
            if let data = try addData(file) { return data }
            guard let checkpoint = try? locator.open(file) else { return [] }
            return try add(file, checkpoint)
        }.filter { $0.verdict != .unknown }
        guard added.isEmpty else { return added }
        throw DownloadError.bundle(
            path: path, expected: "files of known networks", found: "\(folder)",
            advice: "`i2vbench inspect FILE` lists the tensors of a file.")
    }

    /// Imports a data file, which is recognised by its hash; nil for any other file.
    private func addData(_ path: String) throws -> [Added]? {
        let size = FileSystem.size(path)
        let candidates = OfficialFile.all.filter { $0.isData && $0.size == size }
        guard !candidates.isEmpty, let size else { return nil }
        let sha256 = try SHA256.hex(ofFile: path)
        guard let file = candidates.first(where: { $0.sha256 == sha256 }) else { return nil }
        let place = WeightPlace(file: file, locator: locator)
        var displaced: String?
        if (try? SHA256.hex(ofFile: place.path)) != sha256 {
            displaced = try place.commit(FileSystem.uncommittedCopy(of: path, for: place.path))
        }
        _ = try place.finish(DownloadReceipt(sha256: sha256, size: size, source: path))
        return [
            Added(
                file: path, id: file.id, contents: file.location, verdict: .published, path: place.path,
                displacedFile: displaced)
        ]
    }

    private func add(_ path: String, _ checkpoint: Checkpoint) throws -> [Added] {
        let networks = NetworkOutline.found(in: checkpoint).flatMap(\.networks)
        let name = (path as NSString).lastPathComponent
        var files = OfficialFile.all.filter { file in
            if file.networks.contains(where: networks.contains) { return true }
            // A TorchScript file has no tensor names to recognise it by, so its file name is used.
            return networks.isEmpty && !file.isComponent && file.fileNames.contains(name)
        }
        // A hash decides among files that share a name, and identifies a scripted network under any name.
        let sha256 = try SHA256.hex(ofFile: checkpoint.path)
        let identical = OfficialFile.all.filter {
            $0.matches(sha256: sha256) == true || $0.matchesGitBlob(at: checkpoint.path)
        }
        if !identical.isEmpty { files = identical }
        let contents = NetworkOutline.describe(checkpoint)
        guard !files.isEmpty else {
            return [Added(file: path, id: nil, contents: contents, verdict: .unknown, path: nil)]
        }
        return try files.map { file in
            let isPublished = file.isPublished(checkpoint, sha256: sha256)
            if file.isVerifiable, !isPublished {
                return Added(file: path, id: file.id, contents: contents, verdict: .custom, path: nil)
            }
            let place = WeightPlace(file: file, locator: locator)
            let displaced = try copy(checkpoint, sha256: sha256, to: place)
            return Added(
                file: path, id: file.id, contents: contents, verdict: isPublished ? .published : .unverified,
                path: place.path, displacedFile: displaced)
        }
    }

    /// Copies a checkpoint to its place unless it is there. The parts of a sharded one are joined.
    ///
    /// - Returns: the new path of a different file that was in that place.
    private func copy(_ checkpoint: Checkpoint, sha256: String, to place: WeightPlace) throws -> String? {
        var displaced: String?
        var receiptHash = sha256
        if checkpoint.container == .sharded {
            try FileSystem.createFolder(of: place.path)
            let joined = try FileSystem.writing { try PartialFile(for: place.path) }
            try checkpoint.convert(to: joined.path)
            displaced = try place.commit(joined)
            receiptHash = try SHA256.hex(ofFile: place.path)
        } else if try FileSystem.size(place.path) != FileSystem.size(checkpoint.path)
            || SHA256.hex(ofFile: place.path) != sha256
        {
            displaced = try place.commit(FileSystem.uncommittedCopy(of: checkpoint.path, for: place.path))
        }
        let size = FileSystem.size(place.path) ?? 0
        _ = try place.finish(DownloadReceipt(sha256: receiptHash, size: size, source: checkpoint.path))
        return displaced
    }
}
