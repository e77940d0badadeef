import Benchmarks
import Checkpoints
import Foundation
import Media
import Metrics
import Planning
import Store
import StoredWork
import Tensor

/// Computes the mean and covariance of a set of real videos once, for use in many runs.
package struct StatisticsBuilder {
    /// A summary of one set of statistics in a file.
    package struct Summary: Sendable, Codable {
        package var metric: String?
        package var dimension: Int
        package var videos: Int?
        package var vectors: Int?
        package var description: String

        package init(_ statistics: ReferenceStatistics) {
            metric = statistics.origin.metric
            dimension = statistics.dimension
            videos = statistics.origin.videos
            vectors = statistics.origin.vectors
            description = statistics.description
        }
    }

    /// The written file, and the number of unusable videos.
    package struct Result: Sendable, Codable {
        package var path: String
        package var statistics: [Summary]
        package var failed: Int
        package var failures: [String]
        package var files: FileCounts?
    }

    private let testSetRegistry: TestSetRegistry
    private let locator: WeightLocator
    private let weights: String
    private let metrics: [String]

    /// - Parameter metrics: ids, or the first words of several.
    package init(testSetRegistry: TestSetRegistry, locator: WeightLocator, weights: String, metrics: [String])
    {
        (self.testSetRegistry, self.locator, self.weights, self.metrics) = (
            testSetRegistry, locator, weights, metrics
        )
    }

    /// - Parameter store: for features; opened once there is something to compute.
    /// - Throws: `RunnerError.unknown` for metrics without statistics, `CheckpointError.unavailable` without weights,
    ///   `CancellationError` when interrupted; features that are finished are in the store.
    package func build(
        videos: [String], to path: String, store: @autoclosure () throws -> Store, compute: Compute,
        interruption: Interruption = Interruption(), observer: any RunObserver = SilentObserver(),
        environment: RunEnvironment = RunEnvironment()
    ) throws -> Result {
        let metrics = try chosen()
        let set = try VideoSet(references: videos)
        let features = FeatureExtractors(WeightChoice(weights), locator: locator)
        let store = try store()
        let descriptors = metrics.map(\.descriptor)
        let arithmetic = compute.scoring.arithmeticLabel
        func networks(of metric: MetricDescriptor) throws -> [NetworkWeights] {
            try features.weights(of: metric, in: compute)
        }
        let cache = FeatureCache(store, try descriptors.flatMap(networks), arithmetic: arithmetic)
        let reader = try FeatureReader(
            cache, features, environment,
            framesPerSecond: try testSetRegistry.definition("folder").protocolSettings.framesPerSecond)
        let pipeline = VideoPipeline(
            reader: reader, share: SharedWork(store, observer, interruption, uptime: environment.uptime),
            lanes: Lanes.count(hasNetworks: true))
        let read = try ReferenceFeatures(
            set.samples.compactMap(\.video).map { ReferenceVideo(path: $0) }, for: descriptors, pipeline)
        let statistics = try metrics.map { metric in
            let setVideos = read.videos(for: metric.descriptor)
            var statistics = try metric.statistics(
                of: StoredFeatureSet(name: "reference videos", videos: setVideos, cache: cache))
            statistics.origin.arithmetic = try networks(of: metric.descriptor).first?.arithmetic ?? arithmetic
            return statistics
        }
        try ReferenceStatistics.write(statistics, to: path)
        var files = set.counts
        files.fail(read.unreadable.map { ($0 as NSString).lastPathComponent })
        // Most reasons name the file.
        let failures = read.failures().map { $1 == $1.unnamed ? Reason.about($0, $1) : $1 }
        return Result(
            path: path, statistics: statistics.map(Summary.init), failed: failures.count,
            failures: failures.map(\.description), files: files)
    }

    private func chosen() throws -> [any FrechetMetric] {
        let known = MetricRegistry.sets.compactMap { $0 as? any FrechetMetric }
        let ids = known.map(\.descriptor.id)
        return try metrics.flatMap { name in
            let named = MetricRegistry.ids(named: name)
            let found = known.filter { named.contains($0.descriptor.id) }
            guard !found.isEmpty else {
                throw RunnerError.unknown(
                    kind: "metric for reference statistics", id: name,
                    nearest: NearestNames.nearest(to: name, in: ids), known: ids)
            }
            return found
        }
    }
}
