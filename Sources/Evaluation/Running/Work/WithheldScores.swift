import Planning
import Store
import StoredWork

/// Holds back the scores of a model while it is unclear which reference frames its videos should be compared with.
///
/// For example, a custom model's frames may turn out to match every third real frame. Such a doubt is a `ClipQuestion`, which
/// only the user can answer, with an option such as `--reference-stride`. It may arise only after several videos have been
/// generated, so it is checked again before each batch is scored.
final class WithheldScores {
    private var questions = ClipQuestions()
    /// The reason for each variant's withheld scores, by its index.
    private var reasons: [Int: Reason] = [:]

    /// Asks with the videos that the run has now, and withdraws the values that are in question: a custom model's first videos
    /// may have been scored before the others raised it. Call it only while no video is being scored.
    ///
    /// - Returns: the positions of the custom models whose question has changed. Their videos have to be looked at again.
    func update(with runVideos: [RunVideo], of run: RecordedRun, _ pipeline: VideoPipeline) throws -> Set<Int>
    {
        guard !run.wasFinished else { return [] }
        let resolved = run.resolved
        let previous = (questions: questions, reasons: reasons)
        questions = try resolved.clipQuestions(with: runVideos, decoder: pipeline.reader.decoder) {
            try resolved.path(of: $0, in: run.store)
        }
        let variantIndices = resolved.plan.variants.indices
        for variantIndex in variantIndices {
            reasons[variantIndex] = questions.reason(ofVariant: variantIndex)
        }

        // The same question may have spread to further videos.
        let changed = Set(
            variantIndices.filter {
                reasons[$0] != previous.reasons[$0]
                    || !questions.isSame(as: previous.questions, forVariant: $0)
            })
        for metric in resolved.plan.metrics {
            let videos = runVideos.filter {
                changed.contains($0.variantIndex) && questions.withholds(metric, of: $0)
            }
            try run.store.withdraw(metric.id, ofVideos: videos.map(\.id), from: run.id)
        }
        let custom = variantIndices.filter { resolved.sources[$0].custom != nil }
        if custom.allSatisfy({ Self.hasEnoughVideos($0, among: runVideos) }) {
            announce(resolved, pipeline.share)
        }
        return changed.intersection(custom)
    }

    /// Whether a variant has as many videos as are inspected, or will get no more. A warning waits for that, because fewer
    /// videos may suggest a wrong option.
    private static func hasEnoughVideos(_ variantIndex: Int, among videos: [RunVideo]) -> Bool {
        let ownVideos = videos.filter { $0.variantIndex == variantIndex }
        return ownVideos.count { $0.file != nil } >= ClipQuestions.inspectedVideos
            || !ownVideos.contains { $0.status == .planned }
    }

    /// Reports the questions that were not known before the first video.
    private func announce(_ resolved: ResolvedPlan, _ share: SharedWork) {
        let known = resolved.questionWarnings.map(\.topic)
        for warning in questions.warnings(about: resolved.metrics.map(resolved.planned))
        where !known.contains(warning.topic) {
            share.tellOnce(warning)
        }
    }

    /// Returns why a score is withheld, or nil if it can be computed.
    func reason(for metric: MetricInfo, of video: RunVideo) -> Reason? {
        questions.withholds(metric, of: video) ? reasons[video.variantIndex] : nil
    }
}
