import Foundation
import Metrics
import Planning
import Statistics
import Store
import StoredWork

/// Computes the value of a distribution metric once more, from the features in the database.
///
/// Neither weights nor videos are read, and nothing is written. A hash first confirms that the inputs are the ones that the
/// stored value was computed from.
struct SetRecomputation {
    private let report: StoredRun
    private let metrics: [any SetMetric]
    private let sets: VideoSets

    /// `metrics` are the distribution metrics that this version of the program can compute.
    init(_ report: StoredRun, metrics: [any SetMetric]) {
        self.report = report
        self.metrics = metrics
        sets = report.videoSets
    }

    /// The reason why a value cannot be recomputed.
    struct Obstacle: Error { var text: String }

    /// The metric and the features that a stored value was computed from.
    struct Inputs {
        var metric: any SetMetric
        var videos: StoredFeatureSet
        var reference: ReferenceSet?
        /// The end of the description, such as ` and 8 reference videos`.
        var referenceText: String
        /// Earlier versions divided even the smallest sets into ten splits for an Inception Score.
        var hasTenSplits: Bool
    }

    /// Recomputes a metric for one variant.
    ///
    /// - Returns: the value, and what it was computed from in words.
    /// - Throws: `Obstacle`, `StoreError`, `StatisticsError`, `MetricError`.
    func value(of id: String, variantIndex: Int) throws -> (value: Double, source: String) {
        let inputs = try inputs(of: id, variantIndex: variantIndex)
        let result = try inputs.metric.evaluate(inputs.videos, against: inputs.reference)
        let earlierValue = inputs.hasTenSplits ? result.parts?["ten_splits"] : nil
        return (
            earlierValue ?? result.value,
            "from the cached features of \(CountText.text(inputs.videos.count, "video"))\(inputs.referenceText)"
        )
    }

    /// Collects the inputs of a stored value, and checks that they are unchanged.
    ///
    /// - Throws: `Obstacle`, `StoreError`.
    func inputs(of id: String, variantIndex: Int) throws -> Inputs {
        guard let metric = metrics.first(where: { $0.descriptor.id == id }),
            let planned = sets.planned(metric)
        else { throw Obstacle(text: "this version of the program computes \(id) differently") }
        guard
            let stored = report.sets.first(where: {
                $0.score.variantIndex == variantIndex && $0.score.metric == id
            })
        else { throw Obstacle(text: "the experiment has no value for it") }
        let videos = sets.set(of: variantIndex, metric, without: stored.details.omittedSamples)
        let (reference, words) = try reference(metric, stored.details)
        try requireFeatures(of: videos, metric)
        if let real = reference?.stored { try requireFeatures(of: real, metric) }
        let key = sets.key(planned, metric, videos: videos, reference: reference?.stored)
        let earlier = SetScoreKey.earlierDigests(
            planned, videos: videos, reference: sets.hash(of: reference?.stored))
        guard ([key.digest] + earlier).contains(stored.details.inputs) else {
            throw Obstacle(
                text: "videos or reference changed since this value was computed; run the plan again")
        }
        return Inputs(
            metric: metric, videos: videos, reference: reference, referenceText: words,
            hasTenSplits: stored.details.result.calibration == nil)
    }

    private func requireFeatures(of set: StoredFeatureSet, _ metric: any SetMetric) throws {
        let lacking = try set.lacking(metric.descriptor.features).count
        guard lacking == 0 else {
            throw Obstacle(
                text:
                    "the cached features of \(lacking) of \(CountText.text(set.count, "video")) "
                    + "(\(set.name)) were pruned; `i2vbench reproduce` recomputes them and the value")
        }
    }

    /// Returns the reference that the set was compared with, and a description of it.
    private func reference(_ metric: any SetMetric, _ details: SetDetails) throws -> (
        ReferenceSet?, words: String
    ) {
        guard metric.descriptor.inputs.contains(.referenceSet), let planned = report.plan.reference else {
            return (nil, "")
        }
        func videos(_ setVideos: [SetVideo]) -> (ReferenceSet?, words: String) {
            let set = sets.reference(setVideos)
            return (.videos(set), " and \(CountText.text(set.count, "reference video"))")
        }
        switch planned.kind {
        case .realClips:
            guard let row = report.plan.variants.firstIndex(where: { $0.kind == .reference }) else {
                throw Obstacle(text: "the experiment has no real clips")
            }
            return videos(sets.set(of: row, metric).videos)
        case .videos:
            guard let setVideos = details.reference else {
                throw Obstacle(text: "the experiment did not record which reference videos were used")
            }
            return videos(setVideos)
        case .statistics:
            // The files are used only if they are still the ones that the run read.
            let files = planned.files ?? []
            guard !files.isEmpty else {
                throw Obstacle(text: "the experiment did not record the location of \(planned.title)")
            }
            guard files.allSatisfy(FileManager.default.fileExists),
                try GivenReferences.hash(ofFiles: files) == planned.hash
            else { throw Obstacle(text: "missing or changed: \(files.joined(separator: ", "))") }
            let statistics = try files.flatMap(ReferenceStatistics.read)
            return (.statistics(statistics), " and the reference statistics")
        }
    }
}
