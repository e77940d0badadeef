import Analysis
import Benchmarks
import Checkpoints
import Files
import Foundation
import Hashing
import Metrics
import Synchronization
import Tensor

extension FeatureExtractors {
    /// Makes the metrics' networks with the chosen weights.
    package convenience init(_ given: WeightChoice, locator: WeightLocator) {
        self.init(registrations: ExtractorRegistry.all) { networks in
            let planned = try PlannedWeights(of: networks, in: given.forMetrics(), locator: locator)
            return ExtractorWeights(planned.size, open: planned.open, trial: planned.trial)
        }
    }

    /// The networks and weights that a metric needs; none for metrics of pixels alone.
    ///
    /// - Throws: the error of a file that does not load, so that it is reported before any video is generated.
    package func weights(of metric: MetricDescriptor, in compute: Compute) throws -> [NetworkWeights] {
        try metric.allFeatures.reduce(into: []) { found, key in
            guard let weights = try weightIdentity(for: key) else { return }
            try tryLoading(key)
            var network = NetworkWeights(extractor: key.extractor, version: Self.version, weights: weights)
            network.arithmetic = precision(of: key.extractor).ownArithmetic(in: compute)
            if !found.contains(network) { found.append(network) }
        }
    }
}

/// Opens the weight files of one feature extractor's networks. It checks that they load and do not change during the run, and
/// tells a damaged download, which only disables its metrics, from a bad file of the user's, which is an error.
private final class PlannedWeights: Sendable {
    private struct File {
        let network: String
        let path: String
        let identity: WeightIdentity
    }

    let size: ExtractorSize
    private let networks: [String]
    private let sources: [String: WeightChoice]
    private let locator: WeightLocator
    /// The hash of each network's weights when the plan was made. Its file is opened again for every load, and may have been
    /// replaced.
    private let hashes = Mutex<[String: String]>([:])

    init(of networks: [String], in choice: WeightChoice, locator: WeightLocator) throws {
        let sources = try locator.sources(of: networks, in: choice)
        size = (sources.first ?? choice) == .demo ? .demo : .published
        self.networks = networks
        self.sources = Dictionary(uniqueKeysWithValues: zip(networks, sources))
        self.locator = locator
    }

    /// Opens the weights of a network.
    ///
    /// - Throws: `CheckpointError.unreadable` if they have changed since the first time, and `.unloadable` for a file in the
    ///   cache that cannot be opened.
    func open(_ network: String) throws -> any WeightSource {
        guard let source = sources[network] else {
            preconditionFailure("\(network) is not among \(networks)")
        }
        let weights: any WeightSource
        do {
            weights = try locator.weights(for: network, source, isPublishedSize: true)
        } catch let error as CheckpointError where source == .official {
            throw try failure(error, ofCached: [network])
        }
        let identity = weights.identity
        let planned = hashes.withLock { hashes in
            hashes[network] = hashes[network] ?? identity.sha256
            return hashes[network]
        }
        guard planned == identity.sha256 else { throw CheckpointError.changed(file: identity.name) }
        return weights
    }

    /// Calls `load` once for each state of the files and each version of `i2vbench`, so that a repeated command starts quickly.
    ///
    /// - Throws: `CheckpointError.unloadable` if a file in the cache is at fault, and the error of `load` for a file of the user's.
    func trial(_ load: () throws -> Void) throws {
        guard size == .published else { return }
        let files = try networks.compactMap(file)
        guard let first = files.first else { return }
        let contents = files.map { file in "\(file.network) \(file.identity.sha256)" }.joined(separator: " ")
        do {
            _ = try FileDigests.current.fact("\(I2VBenchVersion.text) loads \(contents)", about: first.path) {
                try load()
                return true
            }
        } catch let error as any UserFacingError {
            let suspects = Self.suspects(of: error, among: files)
            guard suspects.allSatisfy(isInCache) else { throw error }
            throw try failure(error, ofCached: suspects.map(\.network))
        }
    }

    /// The file of the network that the error names. Otherwise a file with the official hash is blamed only if there is no other.
    private static func suspects(of error: any Error, among files: [File]) -> [File] {
        if case CheckpointError.mismatch(let network, _, _, _, _) = error,
            let named = files.first(where: { $0.network == network })
        {
            return [named]
        }
        let unverified = files.filter { $0.identity.provenance != .official }
        return unverified.isEmpty ? files : unverified
    }

    /// Returns the file of a network's weights, or nil if they come from no file, as random weights do.
    private func file(of network: String) throws -> File? {
        let weights = try open(network)
        if let stored = weights as? CheckpointWeights {
            return File(network: network, path: stored.checkpoint.path, identity: stored.identity)
        }
        guard let table = weights as? DataFile, table.text != nil else { return nil }
        return File(network: network, path: table.path, identity: table.identity)
    }

    private func isInCache(_ file: File) -> Bool {
        (try? OfficialFile.file(for: file.network)).flatMap(locator.officialFile)?.path == file.path
    }

    /// Converts the error of a cached file into one that disables only its metrics, as a missing file does. The user has not
    /// chosen these files.
    private func failure(_ error: any UserFacingError, ofCached networks: [String]) throws -> any Error {
        let files = try networks.map(OfficialFile.file)
        let paths = files.compactMap { locator.officialFile(for: $0)?.path }
        let checkpointError = error as? CheckpointError
        guard checkpointError?.absence == nil, !paths.isEmpty else { return error }
        return CheckpointError.unloadable(
            paths: paths.uniqued(), names: files.map(\.fetchName).uniqued(),
            fault: checkpointError?.fault ?? error.description.withoutFullStop)
    }
}

extension RunConfiguration {
    /// The weights of the metrics' networks, as `WeightChoice` reads them.
    package func metricWeights(on definition: TestSetDefinition) -> String {
        let standard = definition.weights.rawValue
        guard let weights else { return standard }
        let choice = WeightChoice(weights)
        guard choice.entries.contains(.small) else { return weights }
        return choice.forMetrics(otherwise: WeightChoice(standard)).description
    }
}
