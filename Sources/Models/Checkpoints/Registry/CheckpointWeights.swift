import Files
import Foundation
import Hashing
import Synchronization
import Tensor

/// The weights in an open checkpoint, under their state-dict names, and their origin (`Provenance`).
///
/// They are `official` if their hash or their values are those of a registered file. If they only have the name of such a
/// file, they are `custom` where its hash is known and differs, and `unverified` where it is not known.
package final class CheckpointWeights: WeightSource {
    package let checkpoint: Checkpoint
    /// The origin that the caller has stated.
    private let claim: Provenance?
    /// The registered files that this one is taken for, by its name or its place in a cache.
    private let namesakes: [OfficialFile]
    private let givenName: String?
    private let digests: FileDigests
    private let cachedIdentity = Mutex<WeightIdentity?>(nil)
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
        cachedIdentity.withLock { known in
            if let known { return known }
            let sha256 = digests.digest(of: checkpoint)
            let identity = makeIdentity(sha256: sha256)
            known = identity
            return identity
        }
    }

    /// Decides the origin of the weights: by the file's own metadata for demo and synthetic ones, then by the official hashes,
    /// and then by the official tensor values.
    private func makeIdentity(sha256: String) -> WeightIdentity {
        let declared = checkpoint.metadata[Self.provenanceKey].flatMap(Provenance.init)
        if let declared, declared == .synthetic || declared == .demo {
            return WeightIdentity(provenance: declared, name: name, sha256: sha256)
        }

        let withSameHash = OfficialFile.all.first { $0.matches(sha256: sha256) == true }
        let official = withSameHash ?? OfficialFile.all.first { $0.isPublished(checkpoint, sha256: sha256) }
        if let official { return official.identity(sha256: sha256) }
        return WeightIdentity(provenance: provenance, name: name, sha256: sha256)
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
