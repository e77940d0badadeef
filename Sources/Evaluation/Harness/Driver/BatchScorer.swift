import Foundation
import Metrics
import Planning
import Reports
import Results
import Running
import Store
import StoredWork
import Tensor

/// Scores one batch of videos after another with networks that stay loaded, as in a training loop.
///
/// The values equal those of an ``Evaluation`` of the same videos. No report is written. The features of the reference videos
/// are cached in the evaluation's database.
package final class BatchScorer {
    private let configuration: RunConfiguration
    private var context: EvaluationContext
    private let store: Store

    /// Opens the database and downloads any missing weights.
    ///
    /// - Parameter evaluation: metrics, weights, reference and device of every batch. Its own videos are not scored.
    /// - Throws: `StoreError`, and the errors of a download.
    package init(_ evaluation: Evaluation, observer: any RunObserver = SilentObserver()) throws {
        configuration = evaluation.configuration
        context = evaluation.context
        store = try Store(path: context.storePath)
        context.store = store.path
        context.folder = ResultFolder(URL(fileURLWithPath: store.path).deletingLastPathComponent().path)
        // No batch should wait for a download, so everything that any of them may need is fetched now.
        if !context.isOffline {
            try NeededWeights(
                of: [configuration], testSetRegistry: context.testSetRegistry, locator: context.locator
            )
            .download(settings: context.downloads, observer: observer)
        }
        context.isOffline = true
    }

    /// Scores one batch.
    ///
    /// - Parameters:
    ///   - videos: as in ``Evaluation``.
    ///   - prompts: a file of prompts by video name.
    ///   - images: a folder of input images, matched by name.
    /// - Throws: what ``Evaluation`` throws. A video that cannot be scored is no error: the report names it.
    package func score(_ videos: [String], prompts: String? = nil, images: String? = nil) throws
        -> EvaluationReport
    {
        var configuration = configuration
        configuration.task = .score(videos: videos, prompts: prompts, images: images)
        let driver = try EvaluationDriver(Plan(configuration), context: context)
        return try driver.context.withSettings(configuration.compute.checked()) {
            let resolved = try driver.plans(SilentObserver(), Interruption())[0]
            context.networks = resolved.features
            let assigned = AssignedRun(resolved: resolved, assignment: RunAssignment(role: .alone))
            let outcome = try driver.runner(for: assigned, in: store).run()
            return EvaluationReport(
                report: try StoredRun(store: store, run: outcome.run).report(), outcome: outcome,
                folder: driver.home)
        }
    }
}
