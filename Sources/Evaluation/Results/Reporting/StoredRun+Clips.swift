import Analysis
import Metrics
import Planning
import Store
import StoredWork

/// Supports long videos in a report: advice on suitable metrics, and the values of single clips.
extension StoredRun {
    /// Says where other metrics would suit the videos better.
    var metricAdvice: [String] {
        MetricRegistry.advice(
            on: plan.metrics.map(\.id), for: runVideos.compactMap(\.file).map(VideoMetadata.init))
    }

    /// Adds the values of the single clips to each score that is a mean over clips.
    func addClipValues(to content: inout ReportContent) throws {
        lazy var videos = Dictionary(runVideos.map { (key($0), $0.id) }) { first, _ in first }
        for metric in plan.metrics where LongVariant.isLong(metric.id) {
            let clips = try store.part(LongVariant.clipsPart, of: metric.id, run: record.id)
            for index in content.scores.indices {
                let score = content.scores[index]
                guard score.metric == metric.id, score.value != nil else { continue }
                content.scores[index].clips = videos[score.video].flatMap { clips[$0] }
            }
        }
    }
}
