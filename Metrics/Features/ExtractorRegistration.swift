import Checkpoints
import Foundation
import Hashing
import Media
import Networks
import Records
import Synchronization
import Tensor

/// Which configuration of a network computes the features.
package enum ExtractorSize: String, Sendable, Hashable, CaseIterable {
    case published
    /// Small versions of the same architectures, for 64×64 videos.
    case demo
}

/// The size and the weights that were chosen for the networks of one extractor.
package struct ExtractorWeights: Sendable {
    /// Gets a function that loads the networks, and calls it unless their files are known to load.
    package typealias Trial = @Sendable (_ load: () throws -> Void) throws -> Void

    let size: ExtractorSize
    /// Opens the weights of a network by its id; may throw that they are unavailable.
    let open: @Sendable (_ network: String) throws -> any WeightSource
    let trial: Trial

    package init(
        _ size: ExtractorSize, open: @escaping @Sendable (String) throws -> any WeightSource,
        trial: @escaping Trial = { _ in }
    ) {
        self.size = size
        self.open = open
        self.trial = trial
    }
}

/// Registers a group of features with the code that computes them: a network in several sizes, or a function of pixels alone.
public struct ExtractorRegistration: Sendable {
    package typealias OnForward = @Sendable (_ inputs: Int) -> Void

    /// The network's id; first part of its feature keys.
    let id: String
    let keys: [FeatureKey]
    /// Ids of the networks whose weights it reads.
    let networks: [String]
    /// Bytes that the published network takes: its weights, and what it computes on a batch of frames.
    package var memory: Int
    let operations: FeatureOperations
    /// The weights' identity for a size; nil for features of pixels alone.
    let identity: @Sendable (ExtractorSize, (String) throws -> any WeightSource) throws -> WeightIdentity?
    let load:
        @Sendable (ExtractorSize, (String) throws -> any WeightSource, @escaping OnForward) throws
            -> any FeatureExtractor

    /// - Parameter companion: weights that come in a file of their own.
    /// - Parameter work: MiB that the published network takes beside its weights, measured. What depends on the frames'
    ///   size is the extractor's `memory(for:)`.
    /// - Parameter operations: the operation counts from which the time is estimated.
    /// - Parameter using: maps the network's weights to the weights that the features use.
    /// - Parameter load: loads the network of a configuration and wraps it; is given the network's weights and
    ///   those of the companion, or the network's twice where there is none.
    init<Config: Codable & Sendable>(
        _ network: String, frames: [FeatureKey], prompts: [FeatureKey] = [],
        companion: String? = nil, work: Int = 200, operations: FeatureOperations, published: Config,
        demo: Config,
        using: @escaping @Sendable (any WeightSource) -> any WeightSource = { $0 },
        load:
            @escaping @Sendable (Config, any WeightSource, any WeightSource, @escaping OnForward) throws
            -> any FeatureExtractor
    ) {
        id = network
        (keys, networks) = (frames + prompts, [network] + [companion].compactMap(\.self))
        memory = 4 * ((try? NetworkRegistry.network(network))?.parameters ?? 0) + work << 20
        self.operations = operations
        identity = { size, weights in
            var identity = try using(weights(network)).identity
            var parts = Data(identity.sha256.utf8)
            if let companion {
                let other = try weights(companion).identity
                parts += Data(other.sha256.utf8)
                // Features are only as trustworthy as the weaker of the two files, so that one labels them.
                if Provenance.worst([identity, other]) != identity.provenance {
                    identity.provenance = other.provenance
                    identity.name = other.name
                }
            }
            if size == .demo {
                // Random weights exist for any configuration, so the configuration is part of their identity.
                parts += try CanonicalJSON.encoder().encode(demo)
            }
            if size == .demo || companion != nil { identity.sha256 = SHA256.hex(of: parts) }
            return identity
        }
        self.load = { size, weights, onForward in
            let own = try using(weights(network))
            return try load(
                size == .demo ? demo : published, own, try companion.map(weights) ?? own, onForward)
        }
    }

    /// Features that are made without files of weights.
    ///
    /// - Parameter weights: an identity that tells their values apart from others of the same name.
    package init(
        _ id: String, frames: [FeatureKey], prompts: [FeatureKey] = [], weights: WeightIdentity? = nil,
        operations: FeatureOperations = .pixels { _, _ in 0 },
        make: @escaping @Sendable () -> any FeatureExtractor
    ) {
        precondition(
            prompts.allSatisfy(\.isText) && !frames.contains(where: \.isText),
            "features of prompts, and no others, are called text…; see FeatureKey.isText")
        self.id = id
        (keys, networks, memory) = (frames + prompts, [], 0)
        self.operations = operations
        identity = { _, _ in weights }
        load = { _, _, _ in make() }
    }

    /// Features that are read from a published text file, such as a table. The file is chosen and recorded like weights.
    ///
    /// - Parameter make: gets the file, or nil if a stand-in is to take its place.
    init(
        dataFile id: String, frames: [FeatureKey] = [], prompts: [FeatureKey] = [],
        make: @escaping @Sendable (DataFile?) throws -> any FeatureExtractor
    ) {
        self.id = id
        keys = frames + prompts
        networks = [id]
        memory = 0
        operations = .pixels { _, _ in 0 }
        identity = { _, weights in try weights(id).identity }
        load = { _, weights, _ in
            let file = try weights(id) as? DataFile
            return try make(file?.text == nil ? nil : file)
        }
    }
}

/// All feature extractors: one line per network, and those that metrics bring.
package enum ExtractorRegistry {
    package static let all: [ExtractorRegistration] =
        [.clip, .dino, .viclip, .raft, .amt, .inception, .i3d, .c3d, .grit, .tag2text]
        + MetricRegistry.all.flatMap(\.extractors)

    /// Ids of the networks behind some features, in their order.
    package static func networks(of keys: some Sequence<FeatureKey>) -> [String] {
        keys.flatMap { key in all.first { $0.keys.contains(key.withoutSubset) }?.networks ?? [] }
    }
}
