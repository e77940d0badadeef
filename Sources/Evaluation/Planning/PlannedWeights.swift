import Benchmarks
import Checkpoints
import Metrics
import Synchronization

extension FeatureExtractors {
    /// The metrics' networks with the weights that somebody chose.
    package convenience init(_ given: WeightChoice, locator: WeightLocator) {
        let choice = given.forMetrics()
        self.init(registrations: ExtractorRegistry.all) { networks in
            let sources = try locator.sources(of: networks, in: choice)
            let sourceByNetwork = Dictionary(uniqueKeysWithValues: zip(networks, sources))
            let planned = PlannedWeights()
            return ExtractorWeights((sources.first ?? choice) == .demo ? .demo : .published) { network in
                let weights = try locator.weights(
                    for: network, sourceByNetwork[network] ?? choice, isPublishedSize: true)
                try planned.require(weights.identity, for: network)
                return weights
            }
        }
    }

    /// The networks and weights that a metric needs; none for metrics of pixels alone.
    package func weights(of metric: MetricDescriptor) throws -> [NetworkWeights] {
        try metric.allFeatures.reduce(into: []) { found, key in
            guard let weights = try weightIdentity(for: key) else { return }
            let network = NetworkWeights(extractor: key.extractor, version: Self.version, weights: weights)
            if !found.contains(network) { found.append(network) }
        }
    }
}

/// The weights that each network had when the plan was made. Its file is opened again for every load, and may have been replaced.
private final class PlannedWeights: Sendable {
    private let hashes = Mutex<[String: String]>([:])

    /// - Throws: `CheckpointError.unreadable` for other weights than the first time.
    func require(_ weights: WeightIdentity, for network: String) throws {
        let planned = hashes.withLock { hashes in
            hashes[network] = hashes[network] ?? weights.sha256
            return hashes[network]
        }
        guard planned != weights.sha256 else { return }
        throw CheckpointError.changed(file: weights.name)
    }
}

extension RunConfiguration {
    /// The weights of the metrics' networks, as `WeightChoice` reads them.
    package func metricWeights(on definition: SuiteDefinition) -> String {
        let standard = definition.weights.rawValue
        guard let weights else { return standard }
        let choice = WeightChoice(weights)
        guard choice.entries.contains(.small) else { return weights }
        return choice.forMetrics(otherwise: WeightChoice(standard)).description
    }
}
