/// How many of the videos that VBench expects are behind each dimension, for one model and one protocol.
///
/// Source: VBench, `VBench_full_info.json`, with five videos for each prompt.
package struct VBenchCoverage: Sendable {
    package struct Count: Sendable, Codable, Equatable {
        package var found: Int
        package var expected: Int

        var text: String { "\(found)/\(expected)" }
    }

    package struct Dimension {
        package var name: String
        package var count: Count
    }

    package let variantID: String
    let mode: VBenchDimension.Mode
    /// The dimensions that were requested, in VBench's order.
    package let dimensions: [Dimension]

    static let videosPerPrompt = 5
    /// The number of prompts of each dimension.
    package static let prompts = [
        "subject_consistency": 72, "background_consistency": 86, "temporal_flickering": 75,
        "motion_smoothness": 72,
        "dynamic_degree": 72, "aesthetic_quality": 93, "imaging_quality": 93, "object_class": 79,
        "multiple_objects": 82,
        "human_action": 100, "color": 85, "spatial_relationship": 84, "scene": 86, "appearance_style": 90,
        "temporal_style": 100, "overall_consistency": 93,
    ]

    package static let warning =
        "Videos that VBench expects are missing: do not compare the scores with its leaderboard."

    /// Returns nil unless the prompts are VBench's and one of its dimensions was requested.
    ///
    /// - Parameter isCompared: true to count only the videos that the tables compare, false to count all videos of the model.
    package init?(
        of variantID: String, _ mode: VBenchDimension.Mode, _ content: ReportContent,
        _ aggregates: Aggregates,
        isCompared: Bool = true
    ) {
        guard content.hasVBenchPrompts else { return nil }
        let asked = Set(content.metrics.map(\.id))
        // Dropped videos count as found, because VBench drops them too: moving ones for flickering, those without the object
        // for colour.
        let dropped = content.scores.filter { score in
            guard case .leftOut? = score.cause else { return false }
            return score.video.variantID == variantID
        }
        self.variantID = variantID
        self.mode = mode
        dimensions = VBenchDimension.all.compactMap { dimension in
            let candidates = dimension.metrics(mode).reversed().filter(asked.contains)
            guard let metric = content.metric(for: dimension, mode, aggregates) ?? candidates.first else {
                return nil
            }
            let scored =
                isCompared ? aggregates.compared(variantID, metric) : aggregates.all(variantID, metric)
            let seen = scored + dropped.filter { $0.metric == metric }
            // For flickering, a video with any number may be among the five static videos of a prompt.
            let found =
                metric == dimension.staticMetric(mode)
                ? seen.grouped(by: \.video.sample).reduce(0) { $0 + min($1.count, Self.videosPerPrompt) }
                : VBenchValues.firstOfEachPrompt(seen).count
            let expected = Self.videosPerPrompt * Self.prompts[dimension.name, default: 0]
            return Dimension(name: dimension.name, count: Count(found: found, expected: expected))
        }
        guard !dimensions.isEmpty else { return nil }
    }

    package var isComplete: Bool { dimensions.allSatisfy { $0.count.found >= $0.count.expected } }

    /// Such as `color 12/425, scene 430/430`.
    package var text: String { dimensions.map { "\($0.name) \($0.count.text)" }.joined(separator: ", ") }
}

extension Report {
    var lacksVBenchVideos: Bool {
        !VBenchDimension.Mode.allCases.flatMap(vbenchCoverage).allSatisfy(\.isComplete)
    }

    /// Returns the coverage of every competing model.
    package func vbenchCoverage(_ mode: VBenchDimension.Mode) -> [VBenchCoverage] {
        content.variants.filter(\.competes).compactMap {
            VBenchCoverage(of: $0.id, mode, content, aggregates)
        }
    }
}
