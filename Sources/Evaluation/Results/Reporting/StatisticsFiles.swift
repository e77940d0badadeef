import Analysis
import Checkpoints
import Files
import Foundation
import Metrics
import Planning
import Reports
import Store
import StoredWork

/// Exports the mean and covariance of a run's features as `.npz` files, one for each variant and Fréchet metric.
///
/// The files are like those of `stats build`, but are made from the features in the database. Each holds one set, so `mu` and
/// `sigma` are where pytorch-fid and clean-fid look for them. It also names the protocol, the network, the weights and the
/// variant. `--reference` accepts such a file.
package struct StatisticsFiles {
    /// A set whose features are not all there.
    package struct Gap: Sendable, Equatable, CustomStringConvertible {
        package var variantID: String
        package var metric: String
        package var lacking: Int
        package var videos: Int

        package var description: String {
            "no statistics of “\(variantID)” for \(metric): the cached features of \(lacking) of \(videos) "
                + "videos were pruned; use `i2vbench stats build`"
        }
    }

    private let report: StoredRun
    private let metrics: [any FrechetMetric]
    /// The name of the folder of these files, which is beside the report.
    package static let folder = "statistics"

    /// `metrics` are the metrics to export, if the run has them.
    package init(
        _ report: StoredRun,
        metrics: [any FrechetMetric] = MetricRegistry.sets.compactMap { $0 as? any FrechetMetric }
    ) {
        self.report = report
        self.metrics = metrics
    }

    /// Writes `statistics/ROW-TITLE-METRIC.npz` below a folder.
    ///
    /// - Returns: the paths below the folder, and the sets whose features are gone.
    /// - Throws: `RunnerError.unwritable`, `CheckpointError.unwritable`, `StoreError`, `StatisticsError`.
    package func write(to folder: ReportFolder) throws -> (paths: [String], gaps: [Gap]) {
        var paths: [String] = []
        var gaps: [Gap] = []
        for metric in metrics where report.videoSets.planned(metric) != nil {
            for (variantIndex, row) in report.plan.variants.enumerated() {
                let set = report.videoSets.set(of: variantIndex, metric)
                guard set.count > 1 else { continue }
                let lacking = try set.lacking(metric.descriptor.features).count
                guard lacking == 0 else {
                    gaps.append(
                        Gap(
                            variantID: row.id, metric: metric.descriptor.id, lacking: lacking,
                            videos: set.count))
                    continue
                }
                let path = "\(Self.folder)/\(name(variantIndex, metric))"
                try folder.make(path, in: .npz) {
                    try ReferenceStatistics.write([try statistics(set, metric, row)], to: $0.path)
                }
                paths.append(path)
            }
        }
        return (paths, gaps)
    }

    private func statistics(
        _ set: StoredFeatureSet, _ metric: any FrechetMetric, _ row: Variant
    ) throws
        -> ReferenceStatistics
    {
        var statistics = try metric.statistics(of: set)
        let weights = row.weightsLabel.map { " (\($0))" } ?? ""
        let testSet = report.plan.testSet
        let planned = report.videoSets.planned(metric)
        statistics.origin.weightClass = planned?.weights?.rawValue
        statistics.origin.arithmetic = planned?.components?.first?.arithmetic ?? report.plan.scoringArithmetic
        statistics.origin.source =
            "“\(row.id)”\(weights) on \(testSet.id) version \(testSet.version), run \(report.record.id)"
        return statistics
    }

    private func name(_ variantIndex: Int, _ metric: any FrechetMetric) -> String {
        let label = FileSlug.text(report.plan.variants[variantIndex].id)
        return "\(variantIndex + 1)-\(label)-\(FileSlug.text(metric.descriptor.id)).npz"
    }
}
