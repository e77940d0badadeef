/// The values behind one of VBench's dimensions for one model, selected and weighted as VBench does it.
package struct VBenchValues {
    package struct Video {
        package var score: ReportContent.Score
        /// The value that counts. It differs from the score's value if only some of the video's clips count.
        package var value: Double
        var weight: Double
    }

    package let videos: [Video]
    package let mean: Double

    /// The number of static videos or clips of a prompt that count for flickering.
    private static let staticCount = 5
    /// The metrics whose mean gives every frame the same weight, instead of every video.
    private static let frameWeighted = ["subject_consistency", "background_consistency", "appearance_style"]

    /// Returns nil if there are no scores.
    ///
    /// - Parameters:
    ///   - scores: of one metric, with values, sorted by video.
    ///   - hasVBenchPrompts: whether only five videos of a prompt count.
    package init?(_ scores: [ReportContent.Score], hasVBenchPrompts: Bool = false) {
        guard let metric = scores.first?.metric else { return nil }
        if VBenchDimension.Mode.allCases.map(VBenchDimension.flickering.staticMetric).contains(metric) {
            videos = scores.grouped(by: \.video.sample).flatMap(Self.firstStatic)
        } else {
            let isWeighted = Self.frameWeighted.contains(metric)
            videos = (hasVBenchPrompts ? Self.firstOfEachPrompt(scores) : scores).map { score in
                let weight = score.clips?.count ?? (isWeighted ? score.terms : nil) ?? 1
                return Video(score: score, value: score.value ?? 0, weight: Double(weight))
            }
        }
        mean = videos.reduce(0) { $0 + $1.value * $1.weight } / videos.reduce(0) { $0 + $1.weight }
    }

    /// VBench looks for `PROMPT-0` to `PROMPT-4` and ignores higher numbers. Of videos that are numbered otherwise, such as by
    /// their seeds, the first five count.
    static func firstOfEachPrompt(_ scores: [ReportContent.Score]) -> [ReportContent.Score] {
        let most = VBenchCoverage.videosPerPrompt
        // Where no prompt has a second video, the number is still part of the sample's name.
        func number(_ video: ReportContent.VideoKey) -> UInt64 {
            video.seed ?? video.sample.firstMatch(of: #/-(?<number>[0-9]+)$/#).flatMap { UInt64($0.number) }
                ?? 0
        }
        let numbered = scores.filter { number($0.video) < most }
        return (numbered.isEmpty ? scores : numbered).grouped(by: \.video.sample).flatMap { $0.prefix(most) }
    }

    /// Keeps the first five static videos or clips of one prompt. Videos are ordered by name, so 10 comes before 2.
    private static func firstStatic(_ scores: [ReportContent.Score]) -> [Video] {
        var remaining = staticCount
        var result: [Video] = []
        for var score in scores.sorted(by: { "\($0.video.seed ?? 0)" < "\($1.video.seed ?? 0)" })
        where remaining > 0 {
            let values = (score.clips ?? [score.value ?? 0]).prefix(remaining)
            remaining -= values.count
            if score.clips != nil { score.clips = Array(values) }
            result.append(Video(score: score, value: values.reduce(0, +) / Double(values.count), weight: 1))
        }
        return result
    }

    /// The contribution of each sample to the deviation of the mean: Σ w·(x − mean)/Σ w over its videos.
    var deviations: [String: Double] {
        let whole = videos.reduce(0) { $0 + $1.weight }
        return videos.reduce(into: [:]) { sums, video in
            sums[video.score.video.sample, default: 0] += video.weight * (video.value - mean) / whole
        }
    }
}

extension ReportContent {
    /// Whether the videos were matched with VBench's list of prompts.
    package var hasVBenchPrompts: Bool { testSet.title == VBenchDimension.testSetTitle }

    /// The metric with values that stands for a dimension; nil if there is none.
    ///
    /// Flickering has two. The filter for static videos is preferred on VBench's prompts, which ask for such videos.
    package func metric(
        for dimension: VBenchDimension, _ mode: VBenchDimension.Mode, _ aggregates: Aggregates
    )
        -> String?
    {
        let candidates = dimension.metrics(mode)
        return (hasVBenchPrompts ? candidates.reversed() : candidates).first { id in
            variants.contains { aggregates.group(variantID: $0.id, metric: id) != nil }
        }
    }

    /// Why totals of this report cannot be compared with the leaderboard's, as sentences.
    package func vbenchCaveats(_ mode: VBenchDimension.Mode, _ aggregates: Aggregates) -> [String] {
        var sentences: [String] = []
        if !hasVBenchPrompts {
            sentences.append("The samples are not VBench's: do not compare the scores with its leaderboard.")
        }
        if metric(for: .flickering, mode, aggregates) == VBenchDimension.flickering.metric(mode) {
            sentences.append("Flickering counts all videos; the leaderboard counts static ones only.")
        }
        return sentences
    }
}
