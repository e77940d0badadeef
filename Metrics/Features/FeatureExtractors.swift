import Checkpoints
import Foundation
import Hashing
import Media
import Networks
import Records
import Synchronization
import Tensor

/// The networks that compute features. Each is loaded once, when first needed.
///
/// A `FeatureKey` names a network and a preprocessing. For a video, `begin(_:of:)` loads the networks behind some keys,
/// reserves their memory, and returns an accumulator that takes the frames. Images and prompts get their features directly.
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
    private let inputCounts = Mutex<[String: Int]>([:])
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

    /// The size of a network, for estimates. If its weights are unavailable, the published size is assumed; the error is
    /// reported when they are opened.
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
    package var forwardCounts: [String: Int] { inputCounts.withLock { $0 } }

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
        /// The kernels that a device starts. `count` then includes the padding of its batches.
        package var launches = 0.0
        /// Whether the network is the demo's, which is too small to keep a GPU busy.
        package var isSmall = false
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
        var result = Operations(
            count: count, onCPU: published > 0 ? total(operations.onCPU) * count / published : 0,
            isWide: demo == nil && operations.isWide, spread: operations.spread(keys.map(\.withoutSubset)))
        result.isSmall = size(of: network) == .demo
        if Compute.current.device != .cpu, !result.isSmall, let batching = operations.batching {
            result.count = total { clip, keys in
                operations.published(clip, keys) * batching(clip, keys).padding
            }
            result.launches = total { clip, keys in batching(clip, keys).launches }
        }
        return result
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
        let reservation = room.reserve(bytes: parts.reduce(0) { $0 + $1.memory })
        lazy var available = ProcessMemory.available
        for index in parts.indices where parts[index].memory > 0 && parts[index].memory > available {
            parts[index].work = .failure(
                MetricError.tooLarge(
                    network: parts[index].network, width: video.width, height: video.height,
                    needed: parts[index].memory, available: available))
        }
        return VideoFeatureAccumulator(parts, reservation)
    }

    /// Loads networks in parallel, if all fit into memory; `extractor` keeps them. One that fails is loaded again when it is
    /// needed, and reports its error then.
    private func load(_ keys: [FeatureKey]) {
        guard keys.count > 1, memory(of: keys) <= ProcessMemory.available else { return }
        let digests = FileDigests.current
        _ = Parallel.map(keys.count) { index in
            FileDigests.$current.withValue(digests) { try? extractor(keys[index]) }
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
                self?.inputCounts.withLock { $0[registration.id, default: 0] += count }
            }
        }
    }
}
