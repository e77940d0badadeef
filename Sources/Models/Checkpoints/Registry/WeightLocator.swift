import Files
import Foundation
import Hashing
import Synchronization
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
        let general = folder("XDG_CACHE_HOME") ?? home.appendingPathComponent(".cache", isDirectory: true)
        cache =
            folder("I2VBENCH_CACHE") ?? general.appendingPathComponent("i2vbench/weights", isDirectory: true)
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

    /// Places where `file` can be below `folder`: its full location, or any end of it.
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
    package var current: WeightIdentity { Self.earlier[sha256] ?? self }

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

    /// The current identity for the hash of each edition, both alone and combined with the hash of the aesthetic head.
    private static let earlier: [String: WeightIdentity] = {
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

/// The weights in an open checkpoint, under their state-dict names.
package final class CheckpointWeights: WeightSource {
    package let checkpoint: Checkpoint
    private let claim: Provenance?
    /// The registered files that this one is taken for, by its name or its place in a cache.
    private let namesakes: [OfficialFile]
    private let givenName: String?
    private let digests: FileDigests
    private let known = Mutex<WeightIdentity?>(nil)
    private let shapes: [String: [Int]]
    package let names: Set<String>?

    /// Metadata key under which this package records the origin of weights that it writes.
    package static let provenanceKey = "i2vbench.provenance"

    /// - Parameter provenance: origin of the weights, used if neither the file's metadata nor its hash decides it.
    ///   Only a hash can make weights official; a claim that they are counts as `unverified`.
    /// - Parameter name: display name, for files whose path does not tell it, as in a cache of hashes.
    package convenience init(
        _ checkpoint: Checkpoint, provenance: Provenance? = nil, name: String? = nil,
        digests: FileDigests = .current
    ) {
        self.init(
            checkpoint,
            standingFor: OfficialFile.named(URL(fileURLWithPath: checkpoint.path).lastPathComponent),
            claim: provenance, name: name, digests: digests)
    }

    init(
        _ checkpoint: Checkpoint, standingFor namesakes: [OfficialFile], claim: Provenance? = nil,
        name: String?,
        digests: FileDigests = .current
    ) {
        self.checkpoint = checkpoint
        self.namesakes = namesakes
        self.claim = claim
        givenName = name
        self.digests = digests
        let real = checkpoint.weights.filter { !$0.type.isComplex }
        shapes = Dictionary(real.map { ($0.name, $0.shape) }) { first, _ in first }
        names = Set(shapes.keys)
    }

    /// Origin, name and hash of the weights. Published weights have those of the publisher's file, whatever file holds them.
    ///
    /// Cost: one pass over the file for the hash, the first time, and another one where its values have to decide.
    package var identity: WeightIdentity {
        known.withLock { known in
            if let known { return known }
            let sha256 = digests.digest(of: checkpoint)
            let declared = checkpoint.metadata[Self.provenanceKey].flatMap(Provenance.init)
            let identity =
                if declared == .synthetic || declared == .demo {
                    WeightIdentity(provenance: declared ?? .custom, name: name, sha256: sha256)
                } else if let file = OfficialFile.all.first(where: { $0.matches(sha256: sha256) == true })
                    ?? OfficialFile.all.first(where: { $0.isPublished(checkpoint, sha256: sha256) })
                {
                    file.identity(sha256: sha256)
                } else {
                    WeightIdentity(provenance: provenance, name: name, sha256: sha256)
                }
            known = identity
            return identity
        }
    }

    package func shape(of name: String) -> [Int]? { shapes[name] }

    package func tensor(_ name: String, shape: [Int]) throws -> Tensor {
        let tensor = try checkpoint.tensor(name)
        checkpoint.release(name)
        precondition(tensor.shape == shape, "\(name): \(shape) asked for, \(tensor.shape) announced")
        return tensor
    }

    /// The file's name; component files are all called alike, so theirs starts with the folder.
    private var name: String {
        if let givenName { return givenName }
        let parts = URL(fileURLWithPath: checkpoint.path).pathComponents
        let isComponent = Checkpoint.componentFileNames.contains(parts.last ?? "")
        return parts.suffix(isComponent ? 3 : 1).joined(separator: "/")
    }

    /// The origin of weights that match no registered hash or values. It is never `official`.
    private var provenance: Provenance {
        if namesakes.contains(where: \.isVerifiable) { return .custom }
        if let claim { return claim == .official ? .unverified : claim }
        return namesakes.isEmpty ? .custom : .unverified
    }

    /// Whether this is a published file, or is given as one.
    var standsForPublishedFile: Bool { !namesakes.isEmpty || identity.provenance == .official }
}

extension FileDigests {
    /// The digest of a checkpoint: that of its file, or of the list of its files' digests.
    ///
    /// Cost: one pass over new files (about a second a gigabyte); memory stays as it is.
    func digest(of checkpoint: Checkpoint) -> String {
        let parts = checkpoint.files.map { file in digest(file.stamp) { file.digest() } }
        guard parts.count > 1 else { return parts[0] }
        // Each part counts by its current identity, so that another edition of it gives the same digest.
        let known = parts.map { WeightIdentity(provenance: .official, name: "", sha256: $0).current.sha256 }
        return SHA256.hex(of: known.joined(separator: "\n").utf8)
    }
}
