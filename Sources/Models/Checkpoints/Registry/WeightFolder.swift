import Files
import Foundation
import Hashing

/// Finds the checkpoints in a user's folder by their contents, whatever they are called. The folder may hold downloads, a copy
/// of a repository, or a Hub cache.
package struct WeightFolder: CustomStringConvertible {
    private let path: String
    /// Every file once, by its own name and not that of the blob it links to.
    package let files: [String]

    /// Cost: lists the folder and everything below it; opens no file.
    package init(_ path: String) {
        self.path = path
        FileDigests.current.see(path)
        // The enumerator does not enter a link, and a folder of weights often is one.
        let real = URL(fileURLWithPath: path).resolvingSymlinksInPath().path
        let names = FileManager.default.enumerator(atPath: real)?.compactMap { $0 as? String } ?? []
        var seenTargets: Set<String> = []
        var repositoriesWithSnapshots: Set<Substring> = []
        files = names.filter { !$0.hasSuffix(".incomplete") && !$0.hasSuffix(".lock") }
            .sorted { Self.order($0) < Self.order($1) }
            .compactMap { name in
                let url = URL(fileURLWithPath: path).appendingPathComponent(name)
                let target = url.resolvingSymlinksInPath().path
                guard PathKind(at: target) == .file, seenTargets.insert(target).inserted else { return nil }
                // In a Hub cache, `snapshots/` has links to `blobs/`. Copying the cache may turn them into second copies, so
                // the blobs of a repository with snapshots are skipped. The order of the names puts them last.
                let cacheFolder = name.range(of: "snapshots/") ?? name.range(of: "blobs/")
                let repository = name[..<(cacheFolder?.lowerBound ?? name.startIndex)]
                if name.contains("snapshots/") { repositoriesWithSnapshots.insert(repository) }
                let isDuplicateBlob =
                    name.contains("blobs/") && repositoriesWithSnapshots.contains(repository)
                return isDuplicateBlob ? nil : url.path
            }
    }

    /// Returns a sort key: real names before blob hashes, a sharded checkpoint's index before its parts, and safetensors before
    /// other formats.
    private static func order(_ name: String) -> (Int, String) {
        if name.contains("blobs/") { return (3, name) }
        if name.hasSuffix(".index.json") { return (0, name) }
        if name.hasSuffix(".safetensors") { return (1, name) }
        return (2, name)
    }

    /// The file with the weights of a network; nil if there is none.
    ///
    /// - Throws: `CheckpointError.malformed` where several files have different ones.
    package func file(with network: String) throws -> String? {
        let found = files.filter { file in
            FileDigests.current.answer("holds \(network)", about: file) {
                NetworkOutline.found(inFile: file).contains { $0.networks.contains(network) }
            }
        }
        guard found.count > 1 else { return found.first }
        let published = found.first { file in
            (try? Checkpoint.open(file)).map { CheckpointWeights($0).identity.provenance } == .official
        }
        if let published { return published }
        let values = try found.map { try TensorValues(of: Checkpoint.open($0)) }
        guard Set(values).count == 1 else {
            throw CheckpointError.malformed(
                file: path, expected: "one file with the weights of \(network)",
                found: "\(found.count): "
                    + found.prefix(3).map { ($0 as NSString).lastPathComponent }
                    .joined(separator: ", "), advice: "Name one of them with --weights FILE.")
        }
        return found.first
    }

    /// A list of the networks found, such as `CLIP ViT-B/32 (open_clip_model.safetensors)`, for messages.
    package var description: String {
        let found = files.flatMap { file in
            NetworkOutline.found(inFile: file).map { "\($0.title) (\((file as NSString).lastPathComponent))" }
        }
        if found.isEmpty {
            for file in files {
                guard let placeholder = Placeholder(path: file) else { continue }
                return "\((file as NSString).lastPathComponent): \(placeholder)".trimmingCharacters(in: ["."])
            }
            return "none in \(CountText.text(files.count, "file"))"
        }
        return found.prefix(4).joined(separator: ", ") + (found.count > 4 ? ", …" : "")
    }
}

extension NetworkOutline {
    /// Returns the networks that a file holds, or none if it is not a checkpoint.
    static func found(inFile path: String) -> [NetworkOutline] {
        (try? Checkpoint.open(path)).map { found(in: $0) } ?? []
    }
}
