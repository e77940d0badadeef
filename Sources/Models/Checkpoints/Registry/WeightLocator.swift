import Files
import Foundation
import Hashing
import Tensor

/// Finds weights: published files, files at a path, included demo weights or synthetic ones.
public struct WeightLocator: Sendable {
    /// Folder of published files that are not from the Hugging Face Hub, and of files copied there by hand.
    package let cache: URL
    /// Cache of the Hugging Face Hub, shared with Python.
    package let hub: HubCache
    /// Folder of the included demo weights, one `NETWORK.safetensors` each.
    package let demoFolder: URL?

    /// - Parameter environment: `I2VBENCH_CACHE` names the cache; without it, `XDG_CACHE_HOME` and then
    ///   `HOME` contain it. The variables of `HubCache` name the hub's.
    /// - Parameter home: the home folder where `HOME` is not set.
    package init(environment: [String: String], home: URL, demoFolder: URL? = nil) {
        let home = HubCache.home(environment) ?? home
        func folder(_ name: String) -> URL? {
            environment[name].flatMap { $0.isEmpty ? nil : URL(fileURLWithPath: $0, isDirectory: true) }
        }
        let userCache = folder("XDG_CACHE_HOME") ?? home.appendingPathComponent(".cache", isDirectory: true)
        cache =
            folder("I2VBENCH_CACHE")
            ?? userCache.appendingPathComponent("i2vbench/weights", isDirectory: true)
        hub = HubCache(environment: environment, home: home)
        self.demoFolder = demoFolder
    }

    /// The digests of weights that were used before.
    package var digests: DigestJournal { DigestJournal(cache.appendingPathComponent(".digests")) }

    /// The weights of `network`.
    ///
    /// - Parameter isPublishedSize: whether the network has the published sizes, so that a file of the user's can be
    ///   refused before it is loaded.
    /// - Throws: `CheckpointError.unavailable` if a published file is missing, with its expected path and its source;
    ///   `.otherWeights` for a file of another network; the errors of `Checkpoint.open` for a file that cannot be used.
    package func weights(for network: String, _ choice: WeightChoice, isPublishedSize: Bool = false) throws
        -> any WeightSource
    {
        if let official = try? OfficialFile.file(for: network), official.isData {
            return try dataFile(official, sources(of: [network], in: choice.forMetrics())[0])
        }
        switch choice {
        case .list:
            let source = try sources(of: [network], in: choice.forMetrics())[0]
            return try weights(for: network, source, isPublishedSize: isPublishedSize)
        case .synthetic(let salt): return SyntheticWeights(salt: salt)
        case .demo:
            guard let file = demoFile(for: network) else { return SyntheticWeights() }
            return CheckpointWeights(try Checkpoint.open(file.path), provenance: .demo)
        case .official, .small:
            let official = try OfficialFile.file(for: network)
            let file = try requiredFile(official, for: network)
            return CheckpointWeights(
                try open(file.path), standingFor: [official], name: Self.name(official, at: file))
        case .path(let path):
            let checkpoint = try open(try resolve(path, for: network))
            if isPublishedSize, !NetworkOutline.mayHold(network, checkpoint) {
                throw CheckpointError.otherWeights(
                    network: network, path: path, found: NetworkOutline.describe(checkpoint))
            }
            return CheckpointWeights(checkpoint)
        }
    }

    /// Path of a published file in one of the caches.
    ///
    /// - Throws: `CheckpointError.unavailable` with its expected path and its source.
    package func requiredFile(_ official: OfficialFile, for network: String? = nil) throws -> URL {
        if let file = officialFile(for: official) { return file }
        var searched = [cache.appendingPathComponent(official.location).path]
        if case .hub(let published) = official.origin { searched.append(hub.repository(published).path) }
        throw CheckpointError.unavailable(
            network: network ?? official.id, searched: searched, name: official.fetchName,
            source: official.source, licence: official.licence)
    }

    /// Opens a checkpoint. DreamSim's needs the published DINO as well, wherever that is.
    package func open(_ path: String) throws -> Checkpoint {
        let dino = try officialFile(for: OfficialFile.file(for: DreamSimReader.backbone))
        return try Checkpoint.open(path, folders: [cache] + (dino.map { [$0] } ?? []))
    }

    /// The file or folder to open for `network`, given a path from the user.
    ///
    /// A folder may be the cache of another program, a copy of a repository, a diffusers pipeline or one of its components.
    /// Official file names come first; without one, the files' contents decide.
    package func resolve(_ path: String, for network: String) throws -> String {
        guard let kind = PathKind(at: path) else { throw CheckpointError.absent(path: path) }
        if kind == .file { return path }
        let folder = URL(fileURLWithPath: path, isDirectory: true)
        guard let official = try? OfficialFile.file(for: network) else { return path }
        if let named = Self.candidates(official, in: folder).first(where: Self.isFile) { return named.path }
        if official.isComponent, let model = try Self.finalModel(ofTrainingRun: path) {
            return try resolve(model, for: network)
        }
        let contents = WeightFolder(path)
        if let file = try contents.file(with: network) { return file }
        throw CheckpointError.otherWeights(network: network, path: path, found: contents.description)
    }

    /// The folder with the finished model, if `path` is the output folder of ConsistI2V's training script.
    ///
    /// - Throws: `CheckpointError.malformed` for a run that has only intermediate checkpoints.
    private static func finalModel(ofTrainingRun path: String) throws -> String? {
        if PathKind(at: path + "/final_checkpoint") == .folder { return path + "/final_checkpoint" }
        guard TrainingCheckpoint(path) == nil else { return nil }
        let checkpoints = TrainingCheckpoint.all(at: [path])
        guard checkpoints.count > 1, let last = checkpoints.last else { return checkpoints.first?.path }
        throw CheckpointError.malformed(
            file: path, expected: "one model", found: "a training run with \(checkpoints.count) checkpoints",
            advice:
                "Name one of them, such as \(last.path), or run `i2vbench sweep TESTSET --model \(path)` for all."
        )
    }

    /// Path of a published file in one of the caches; nil if it is missing. The user's own copy comes first.
    package func officialFile(for file: OfficialFile) -> URL? {
        (file.variants + file.substitutes).lazy.compactMap { variant in
            Self.candidates(variant, in: cache).first(where: Self.isFile) ?? hubFile(variant.origin)
                ?? mirroredFile(variant)
        }.first
    }

    /// A mirror's copy in the hub's cache. Python tools may have cached a revision that has another file under the same name.
    private func mirroredFile(_ file: OfficialFile) -> URL? {
        file.mirrors.lazy.compactMap(hubFile).first { copy in
            file.size == nil || FileStamp(path: copy.path)?.size == file.size
        }
    }

    /// Returns the file in the Hub's cache, at the commit that the cache has for its revision.
    private func hubFile(_ origin: FileOrigin) -> URL? {
        guard case .hub(let file) = origin else { return nil }
        // Python tools cache a file under the main branch, whose commit need not be the pinned one.
        return [file, file.onMainBranch].compactMap { revision in
            hub.commit(revision).map { hub.snapshot(revision, commit: $0) }
        }.first(where: Self.isFile)
    }

    /// Returns the display name of a file, so that the same weights have the same name wherever they are kept. With nil, it is
    /// derived from the path.
    private static func name(_ file: OfficialFile, at place: URL) -> String? {
        let hasUsualName = file.fileNames.contains(place.lastPathComponent)
        if file.isComponent { return hasUsualName ? file.location : nil }
        return hasUsualName ? nil : file.location
    }

    /// The included demo weights of `network`, if there are any.
    package func demoFile(for network: String) -> URL? {
        // At the demo's size, DINOv2 is the same network as DINO.
        let name = network == "dinov2_vitb14" ? "dino_vitb16" : network
        let file = demoFolder?.appendingPathComponent("\(name).safetensors")
        return file.flatMap { Self.isFile($0) ? $0 : nil }
    }

    /// Returns the paths at which `file` may be below `folder`. For the location `model/unet/a.bin`, the folder may be the
    /// cache, the model or the U-Net, which gives `model/unet/a.bin`, `unet/a.bin` and `a.bin`.
    private static func candidates(_ file: OfficialFile, in folder: URL) -> [URL] {
        let parts = file.location.split(separator: "/").map(String.init)
        let isWeights = file.isComponent && file.isCheckpoint
        let names = isWeights ? file.fileNames + Checkpoint.componentFileNames : file.fileNames
        // Every component's configuration has the same file name, so it must be found with its folder.
        let starts = file.isComponent && !file.isCheckpoint ? parts.indices.dropLast() : parts.indices
        return starts.flatMap { first in
            let parent = parts[first..<parts.count - 1].reduce(folder) { $0.appendingPathComponent($1) }
            return names.map { parent.appendingPathComponent($0) }
        }
    }

    private static func isFile(_ url: URL) -> Bool {
        FileDigests.current.see(url.path)
        return PathKind(at: url.path) == .file
    }
}

extension OfficialFile {
    /// Returns the identity of these weights, which is the same for all their editions.
    ///
    /// - Parameter digest: SHA-256 of the file at hand, for weights whose publisher's file has no registered hash.
    func identity(sha256 digest: String) -> WeightIdentity {
        WeightIdentity(
            provenance: .official, name: isComponent ? location : fileNames[0], sha256: sha256 ?? digest)
    }
}

extension WeightIdentity {
    /// The identity that these weights have now. Older results may be stored under the hash of another edition of the same
    /// weights.
    package var current: WeightIdentity { Self.identitiesByEditionHash[sha256] ?? self }

    /// A warning about weights that are named like an official file but are not verified to be it.
    package var caveat: String? {
        // A loader may have added a remark in parentheses.
        let fileName = name.components(separatedBy: " (")[0]
        switch provenance {
        case .unverified:
            return "\(fileName) is unverified: it matches no known hash of the official file"
        case .custom:
            let namesakes = OfficialFile.named(fileName) + OfficialFile.all.filter { $0.location == fileName }
            guard namesakes.contains(where: \.isVerifiable) else { return nil }
            return
                "\(fileName) differs from the official file of that name, so its results are labelled custom"
        case .official, .demo, .synthetic: return nil
        }
    }

    /// Maps the hash of each edition, that is another file with the same weights, to the identity that its results have now.
    /// The aesthetic metric hashes CLIP's hash together with that of its linear head, so these combined hashes are listed
    /// too.
    private static let identitiesByEditionHash: [String: WeightIdentity] = {
        let head = OfficialFile.all.first { $0.id == "laion_aesthetic_l14" }?.sha256 ?? ""
        var found: [String: WeightIdentity] = [:]
        for file in OfficialFile.all {
            for edition in file.editions {
                var identity = file.identity(sha256: edition.sha256)
                found[edition.sha256] = identity
                identity.sha256 = SHA256.hex(of: (identity.sha256 + head).utf8)
                found[SHA256.hex(of: (edition.sha256 + head).utf8)] = identity
            }
        }
        return found
    }()
}
