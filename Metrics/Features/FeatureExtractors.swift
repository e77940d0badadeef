import Checkpoints
import Foundation
import Hashing
import Media
import Networks
import Records
import Synchronization
import Tensor

/// Computes features of frames and prompts. Features of the same network share one forward pass.
package protocol FeatureExtractor: Sendable {
    /// Starts on one video, or on one image, with some of the features that it is registered for.
    func begin(_ keys: [FeatureKey], of clip: VideoMetadata) -> any FeatureAccumulator

    /// Peak memory in bytes for the frames of a video, without the weights. Only networks that process frames at full
    /// size need much.
    func memory(for clip: VideoMetadata) -> Int

    /// The feature of a prompt, `[1, D]`.
    /// - Throws: `MetricError.unknownFeature` where the network reads no text.
    func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor
}

extension FeatureExtractor {
    package func memory(for clip: VideoMetadata) -> Int { 0 }

    package func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor {
        throw MetricError.unknownFeature(key: key)
    }
}

/// A feature extractor that is assembled from closures for frames, prompts and memory.
struct NetworkFeatures: FeatureExtractor {
    typealias Gather = @Sendable (_ keys: [FeatureKey], _ clip: VideoMetadata) -> any FeatureAccumulator

    private let bytes: @Sendable (VideoMetadata) -> Int
    private let text: (@Sendable (String) throws -> Tensor)?
    private let gather: Gather

    init(
        memory: @escaping @Sendable (VideoMetadata) -> Int = { _ in 0 },
        prompt: (@Sendable (String) throws -> Tensor)? = nil,
        gather: @escaping Gather
    ) {
        (bytes, text, self.gather) = (memory, prompt, gather)
    }

    func begin(_ keys: [FeatureKey], of clip: VideoMetadata) -> any FeatureAccumulator { gather(keys, clip) }

    func memory(for clip: VideoMetadata) -> Int { bytes(clip) }

    func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor {
        guard let text else { throw MetricError.unknownFeature(key: key) }
        return try text(prompt)
    }
}

/// Takes the frames of one video in order, in batches of any size, and keeps only their features.
package protocol FeatureAccumulator: AnyObject {
    func append(_ frames: [RGBImage]) throws

    /// The features of the whole video. Called once, after the last frame.
    /// - Throws: `MetricError` for a video that has no such features, `UnexpectedFrameCount` when the container
    ///   had announced another number of frames and the features depend on it.
    func finish() throws -> [FeatureKey: Tensor]
}

/// The video has a different number of frames than its container states.
package struct UnexpectedFrameCount: Error, Sendable, Hashable {
    package var announced: Int?
    package var found: Int
}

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

/// The networks that compute features. Each is loaded once, when first needed.
package final class FeatureExtractors: Sendable {
    /// Raised when features change although the weights are the same.
    package static let version = 1

    private struct Entry {
        let registration: ExtractorRegistration
        /// Chosen once, so that a file which arrives during a run does not change its numbers halfway.
        let weights = Shared<ExtractorWeights>()
        let trial = Shared<Result<Void, any Error>>()
        let loaded = Shared<any FeatureExtractor>()
    }

    private let networks: [Entry]
    private let choose: @Sendable ([String]) throws -> ExtractorWeights
    private let inputs = Mutex<[String: Int]>([:])
    private let room = MemoryRoom()

    /// - Parameters:
    ///   - registrations: what makes features; all networks of the metrics unless told otherwise.
    ///   - weights: opens the weights of a network by its id; may throw that they are unavailable.
    package convenience init(
        _ size: ExtractorSize = .published, _ registrations: [ExtractorRegistration] = ExtractorRegistry.all,
        weights: @escaping @Sendable (_ network: String) throws -> any WeightSource
    ) {
        self.init(registrations: registrations) { _ in ExtractorWeights(size, open: weights) }
    }

    /// - Parameter choose: decides size and weights for the networks of one extractor, given by their ids.
    package init(
        registrations: [ExtractorRegistration],
        choose: @escaping @Sendable (_ networks: [String]) throws -> ExtractorWeights
    ) {
        self.choose = choose
        networks = registrations.map { Entry(registration: $0) }
    }

    private func weights(of entry: Entry) throws -> ExtractorWeights {
        try entry.weights.value { try choose(entry.registration.networks) }
    }

    /// Weights that cannot be chosen fail when they are opened; estimates assume the published size for them.
    private func size(of entry: Entry) -> ExtractorSize { (try? weights(of: entry))?.size ?? .published }

    /// Decides the precision of the network with this id.
    package func precision(of network: String) -> NetworkPrecision {
        let entry = networks.first { $0.registration.id == network }
        return NetworkPrecision(of: network, size: entry.map(size(of:)) ?? .published)
    }

    /// Frees the memory of all networks. They are loaded again when they are next needed.
    package func unload() {
        for network in networks { network.loaded.release() }
        MemoryPool.shared.trim()
    }

    /// Number of inputs processed by each network: frames, pairs of frames, clips or prompts.
    package var forwardCounts: [String: Int] { inputs.withLock { $0 } }

    /// The weights behind `key`; nil for features without a network.
    ///
    /// For another configuration than the published one the hash covers the configuration too.
    /// - Throws: what opening the weights throws; nothing is loaded.
    package func weightIdentity(for key: FeatureKey) throws -> WeightIdentity? {
        let entry = try network(of: key)
        let weights = try weights(of: entry)
        return try entry.registration.identity(weights.size, weights.open)
    }

    /// Finds out whether the network behind `key` loads, which checks the name, shape and checksum of each tensor.
    ///
    /// The network is not kept, because a generator may need the memory first. One that does not fit into memory is not tried;
    /// it fails by itself later.
    package func tryLoading(_ key: FeatureKey) throws {
        let entry = try network(of: key)
        let weights = try weights(of: entry)
        let outcome = entry.trial.value {
            guard memory(of: [key]) <= ProcessMemory.available else { return .success(()) }
            return Result {
                try weights.trial {
                    defer { MemoryPool.shared.trim() }
                    _ = try entry.registration.load(weights.size, weights.open) { _ in }
                }
            }
        }
        try outcome.get()
    }

    /// Bytes that the networks behind some features take.
    package func memory(of keys: some Sequence<FeatureKey>) -> Int {
        let names = Set(keys.map(\.extractor))
        let large = networks.filter { names.contains($0.registration.id) && size(of: $0) == .published }
        return large.reduce(0) { $0 + $1.registration.memory }
    }

    /// The work of a network for the features of one video.
    package struct Operations {
        /// Two per multiply-add.
        package var count = 0.0
        /// The part of `count` that stays on the CPU whatever the device.
        package var onCPU = 0.0
        /// Whether they gain from AVX-512.
        package var isWide = true
        /// The range of factors by which a video's real count may differ from `count`.
        package var spread = 1.0...1.0
    }

    package func operations(of keys: [FeatureKey], in clip: VideoMetadata) -> Operations {
        guard let key = keys.first, let network = try? network(of: key) else { return Operations() }
        let operations = network.registration.operations
        let demo = size(of: network) == .demo ? operations.demo : nil
        var counted = clip
        counted.frames = Int(clip.length)
        func total(_ count: FeatureOperations.Count) -> Double {
            guard keys.contains(where: { $0.subset != nil }) else { return count(clip, keys) }
            return FramePass.all(for: keys, of: counted).reduce(0) { $0 + count($1.metadata, $1.keys) }
        }
        let published = total(operations.published)
        let count = demo.map(total) ?? published
        return Operations(
            count: count, onCPU: published > 0 ? total(operations.onCPU) * count / published : 0,
            isWide: demo == nil && operations.isWide, spread: operations.spread(keys.map(\.withoutSubset)))
    }

    /// Starts the features of one video. A network that does not fit into memory fails alone.
    package func begin(_ keys: [FeatureKey], of video: VideoMetadata) throws -> VideoFeatureAccumulator {
        for key in keys { _ = try network(of: key) }
        let groups = Dictionary(grouping: Set(keys), by: \.extractor).sorted { $0.key < $1.key }
        load(try groups.map(\.value[0]).filter { try !network(of: $0).loaded.isMade })
        var parts = try groups.map { network, keys in
            do {
                let extractor = try extractor(keys[0])
                let accumulator =
                    keys.contains { $0.subset != nil }
                    ? SubsetAccumulator(keys.sorted(), of: video, by: extractor)
                    : extractor.begin(keys.sorted(), of: video)
                return VideoFeatureAccumulator.Part(
                    network: network, precision: precision(of: network), keys: keys,
                    memory: extractor.memory(for: video), work: .success(accumulator))
            } catch let error as MetricError {
                return VideoFeatureAccumulator.Part(
                    network: network, precision: precision(of: network), keys: keys, memory: 0,
                    work: .failure(error))
            }
        }
        let place = room.place(for: parts.reduce(0) { $0 + $1.memory })
        lazy var available = ProcessMemory.available
        for index in parts.indices where parts[index].memory > 0 && parts[index].memory > available {
            parts[index].work = .failure(
                MetricError.tooLarge(
                    network: parts[index].network, width: video.width, height: video.height,
                    needed: parts[index].memory, available: available))
        }
        return VideoFeatureAccumulator(parts, place)
    }

    /// Loads networks in parallel, if all fit into memory; `extractor` keeps them. One that fails is loaded again when it is
    /// needed, and reports its error then.
    private func load(_ keys: [FeatureKey]) {
        guard keys.count > 1, memory(of: keys) <= ProcessMemory.available else { return }
        let digests = FileDigests.current
        _ = Parallel.map(keys.count) { place in
            FileDigests.$current.withValue(digests) { try? extractor(keys[place]) }
        }
    }

    /// The feature of an input image, `[1, D]`.
    package func feature(_ key: FeatureKey, of image: RGBImage) throws -> Tensor {
        guard !key.isText else { throw MetricError.unknownFeature(key: key) }
        let metadata = VideoMetadata(width: image.width, height: image.height, frames: 1, framesPerSecond: 1)
        let accumulator = try extractor(key).begin([key], of: metadata)
        let features = try precision(of: key.extractor).run {
            try accumulator.append([image])
            return try accumulator.finish()
        }
        guard let feature = features[key] else { throw MetricError.unknownFeature(key: key) }
        return feature
    }

    /// The feature of a prompt, `[1, D]`.
    package func feature(_ key: FeatureKey, ofPrompt prompt: String) throws -> Tensor {
        guard key.isText else { throw MetricError.unknownFeature(key: key) }
        let extractor = try extractor(key)
        return try precision(of: key.extractor).runOnText { try extractor.feature(key, ofPrompt: prompt) }
    }

    private func network(of key: FeatureKey) throws -> Entry {
        guard let found = networks.first(where: { $0.registration.keys.contains(key.withoutSubset) }) else {
            throw MetricError.unknownFeature(key: key)
        }
        return found
    }

    private func extractor(_ key: FeatureKey) throws -> any FeatureExtractor {
        let entry = try network(of: key)
        let registration = entry.registration
        let weights = try weights(of: entry)
        return try entry.loaded.value {
            let (needed, available) = (memory(of: [key]), ProcessMemory.available)
            guard needed <= available else {
                throw MetricError.noRoom(network: registration.id, needed: needed, available: available)
            }
            return try registration.load(weights.size, weights.open) { [weak self] count in
                self?.inputs.withLock { $0[registration.id, default: 0] += count }
            }
        }
    }
}

/// Passes each frame to all networks that need it, and measures the time of each.
///
/// A network that cannot use the video does not keep the others from theirs.
package final class VideoFeatureAccumulator {
    /// The features of one video.
    package struct Result {
        package var found: ClipFeatures.Found = [:]
        /// Seconds per network.
        package var seconds: [String: Double] = [:]

        package init() {}

        package var features: [FeatureKey: Tensor] { found.compactMapValues { try? $0.get() } }

        /// Why some features could not be computed.
        package var failures: [FeatureKey: any Error] {
            found.compactMapValues { if case .failure(let error) = $0 { error } else { nil } }
        }
    }

    struct Part {
        let network: String
        let precision: NetworkPrecision
        let keys: [FeatureKey]
        /// The memory that it needs, in bytes.
        let memory: Int
        /// The accumulator that takes the frames, or the error that has stopped it.
        var work: Swift.Result<any FeatureAccumulator, any Error>

        var isPaired: Bool { keys[0].isPaired }
    }

    private var parts: [Part]
    private let place: AnyObject
    private var result = Result()

    /// - Parameter place: the reservation of the parts' memory.
    init(_ parts: [Part], _ place: AnyObject) { (self.parts, self.place) = (parts, place) }

    /// Adds the next frames.
    ///
    /// - Parameter pair: joins a frame with its reference frame, for paired features. It returns nil for a frame without one.
    package func append(_ frames: [RGBImage], pair: (RGBImage) throws -> RGBImage? = { _ in nil }) {
        func append(_ frames: Swift.Result<[RGBImage], any Error>, to index: Int) {
            parts[index].work = measured(parts[index]) { accumulator in
                try accumulator.append(frames.get())
                return accumulator
            }
        }
        for index in parts.indices where !parts[index].isPaired { append(.success(frames), to: index) }
        // Pairs are twice as large, and a few are enough for threads to share.
        let together = 4
        for start in stride(from: 0, to: frames.count, by: together) {
            let open = parts.indices.filter { parts[$0].isPaired && (try? parts[$0].work.get()) != nil }
            if open.isEmpty { break }
            let pairs = Swift.Result { try frames[start...].prefix(together).compactMap(pair) }
            for index in open { append(pairs, to: index) }
        }
    }

    /// The features of the whole video. Called once, after the last frame.
    ///
    /// - Parameter checkPairs: throws if the paired features cannot be computed.
    package func finish(checkPairs: () throws -> Void = {}) -> Result {
        for part in parts {
            let features = measured(part) { accumulator in
                if part.isPaired { try checkPairs() }
                return try accumulator.finish()
            }
            for key in part.keys {
                result.found[key] = features.flatMap { features in
                    guard let feature = features[key] else {
                        return .failure(MetricError.unknownFeature(key: key))
                    }
                    return .success(feature)
                }
            }
        }
        return result
    }

    private func measured<Value>(
        _ part: Part, _ body: (any FeatureAccumulator) throws -> Value
    ) -> Swift.Result<Value, any Error> {
        part.work.flatMap { accumulator in
            let start = ContinuousClock.now
            defer { result.seconds[part.network, default: 0] += (ContinuousClock.now - start) / .seconds(1) }
            return part.precision.run { Swift.Result { try body(accumulator) } }
        }
    }
}
