import Analysis
import Foundation
import Metrics
import Statistics

/// Ablations and comparisons of models with scores that a test chooses.
package enum VerdictContent {
    /// The paper's four variants, and the full model without spatial conditioning alone.
    package static let fiveVariants = Ablation.paperRows + [Ablation(spatialConditioning: false)]

    package static func metric(_ id: String, _ direction: Direction = .higher) -> MetricInfo {
        SampleContent.metric(id, id.uppercased(), direction, weights: nil)
    }

    package static func variants(_ rows: [Ablation], of model: String = "Model") -> [Variant] {
        rows.map { Variant(id: $0.title(of: model), toggles: $0) }
    }

    /// - Parameters:
    ///   - categories: their number. The samples take turns.
    ///   - score: of a variant, a metric and a sample; nil for a missing video.
    package static func make(
        _ variants: [Variant], metrics: [MetricInfo] = [metric("quality")], samples: Int, categories: Int = 1,
        score: (Variant, MetricInfo, Int) -> Double?
    ) -> ReportContent {
        var scores: [ReportContent.Score] = []
        let names = (0..<samples).map { categories == 1 ? "all" : "kind-\($0 % categories)" }
        for variant in variants {
            for sample in 0..<samples {
                let video = ReportContent.VideoKey(
                    sample: "s\(sample)", category: names[sample], variantID: variant.id)
                for metric in metrics {
                    guard let value = score(variant, metric, sample) else { continue }
                    scores.append(ReportContent.Score(video: video, metric: metric.id, value: value))
                }
            }
        }
        let testSet = ReportContent.TestSet(
            id: "folder", version: "1", title: "Test set",
            categories: names.grouped(by: \.self).map { .init(name: $0[0], samples: $0.count) })
        return ReportContent(
            title: testSet.title, testSet: testSet, variants: variants, metrics: metrics, scores: scores,
            provenance: SampleContent.provenance)
    }

    /// Adds a distribution metric, with 16 feature vectors for each video.
    package static func addDistance(to content: inout ReportContent, value: (Variant) -> Double) {
        content.metrics.append(
            MetricInfo(id: "fid", version: 1, title: "FID", direction: .lower, scale: 1, source: "here")
                .withRegisteredTraits)
        let videos = content.testSet.samples
        content.setValues = content.variants.enumerated().map { index, variant in
            let total = value(variant)
            let without = (0..<8).map { total + 0.05 * sin(Double(($0 + 1) * (index + 1) * (index + 3))) }
            let blocks = BlockValues(value: total, without: without, sizes: without.map { _ in videos / 8 })
            return ReportContent.SetValue(
                variantID: variant.id, metric: "fid", value: total, videos: videos, vectors: 16 * videos,
                blocks: [blocks], pairing: "same")
        }
    }
}
