import Statistics

/// A summary of a run with a stopping rule: which comparisons it has decided, and how many videos that took.
///
/// Such a run tests its comparisons repeatedly, and stops generating videos once they have a verdict.
package struct EarlyStopping: Sendable, Codable, Equatable {
    /// The numbers of samples and videos that one variant has used.
    package struct StoppedVariant: Sendable, Codable, Equatable {
        package var variant: String
        package var samples: Int
        package var videos: Int
    }

    /// One comparison of the rule in one of its metrics.
    package struct Decision: Sendable, Equatable {
        package var metric: String
        package var pair: StoppingRule.Pair
        package var assessment: Assessment
    }

    /// The numbers of samples and videos that the run would have needed without stopping early.
    package let totalSamples: Int
    package let totalVideos: Int
    package let usedVideos: Int
    /// The competing variants, which excludes reference videos and controls.
    package let variants: [StoppedVariant]
    package let decisions: [Decision]
    /// The number of decisions that are still open.
    package let undecided: Int

    /// Returns nil for a run without a stopping rule.
    package init?(_ report: Report) {
        let content = report.content
        guard let rule = content.stopping else { return nil }
        let attempted = Set(
            content.scores.lazy.filter { [.scored, .failed].contains($0.status) }.map(\.video))
        let videos = Dictionary(grouping: attempted, by: \.variantID)
        let models = content.variants.filter(\.competes)
        totalSamples = rule.order.count
        totalVideos = models.reduce(0) { $0 + rule.order.count * max(1, $1.seeds.count) }
        variants = models.map { model in
            let modelVideos = videos[model.id] ?? []
            // A run with only distribution metrics has no scores of single videos.
            let largestSetSize =
                content.setValues.filter { $0.variantID == model.id }.map(\.videos).max() ?? 0
            let seeds = max(1, model.seeds.count)
            return StoppedVariant(
                variant: model.id,
                samples: max(Set(modelVideos.map(\.sample)).count, (largestSetSize + seeds - 1) / seeds),
                videos: max(modelVideos.count, largestSetSize))
        }
        usedVideos = variants.reduce(0) { $0 + $1.videos }
        decisions = rule.pairs.flatMap { pair in
            rule.metrics.compactMap { metric in
                report.comparisons.assessment(of: pair.variant, against: pair.baseline, in: metric).map {
                    Decision(metric: metric, pair: pair, assessment: $0)
                }
            }
        }
        undecided =
            rule.pairs.count * rule.metrics.count
            - decisions.count { $0.assessment.isDecided == true }
    }
}

/// In files, the fields of the pair and of the assessment are listed beside the metric.
extension EarlyStopping.Decision: Codable {
    private enum CodingKeys: String, CodingKey { case metric }

    package init(from decoder: any Decoder) throws {
        metric = try decoder.container(keyedBy: CodingKeys.self).decode(String.self, forKey: .metric)
        pair = try StoppingRule.Pair(from: decoder)
        assessment = try Assessment(from: decoder)
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric, forKey: .metric)
        try pair.encode(to: encoder)
        try assessment.encode(to: encoder)
    }
}
