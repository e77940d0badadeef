import Analysis
import Metrics
import Planning
import Store
import StoredWork

extension StoredRun {
    /// Says where other metrics would suit the videos better.
    var metricAdvice: [String] {
        MetricRegistry.advice(
            on: plan.metrics.map(\.id), for: runVideos.compactMap(\.file).map(VideoMetadata.init))
    }

    /// Gives scores that are means over clips the values of those clips.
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
