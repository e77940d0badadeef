/// The samples of a frame figure, and how they were chosen.
package struct SampleChoice {
    /// A word that stands for a sample.
    package enum Role: String, CaseIterable {
        case typical, worst, best
    }

    package struct Sample {
        /// As the figure prints it.
        package var name: String
        /// nil for a sample that was named.
        package var role: Role?
        /// One for each variant that is shown; nil where it has none.
        package var videos: [ReportContent.VideoKey?]
    }

    private let context: ReportContext
    /// By sample, the smallest seed first.
    private let videos: [String: [ReportContent.VideoKey]]
    /// The first of the metrics that can order the samples.
    private let metric: MetricInfo?

    /// - Parameter videos: those of the first test set that have a file.
    package init(_ results: SelectedResults, videos: [ReportContent.VideoKey]) {
        let context = results.parts[0].context
        self.context = context
        self.videos = Dictionary(
            grouping: videos.filter { context.systemsByID[$0.system] != nil }.sorted(), by: \.sample)
        metric = context.videoMetrics.first(where: \.measuresQuality)
    }

    /// The samples, also with each seed if they have several: `cat (seed 3)`.
    package var names: [String] {
        let withSeeds = videos.values.filter { Set($0.compactMap(\.seed)).count > 1 }.joined().filter {
            $0.seed != nil
        }
        return videos.keys.sorted() + withSeeds.map(\.name).sorted().uniqued()
    }

    /// One of `names`. A variant without the named seed shows its first video.
    package func sample(named name: String) -> Sample? {
        guard
            let sample = videos[name] == nil
                ? videos.values.joined().first(where: { $0.name == name })?.sample : name
        else {
            return nil
        }
        let keys = context.content.systems.map { system in
            let own = videos[sample, default: []].filter { $0.system == system.id }
            return own.first { $0.name == name } ?? own.first
        }
        return Sample(name: name, videos: keys)
    }

    /// nil if no sample has a score for all variants.
    package func sample(_ role: Role) -> Sample? {
        let ordered = worstFirst
        guard !ordered.isEmpty else { return nil }
        var sample = ordered[role == .worst ? 0 : role == .best ? ordered.count - 1 : (ordered.count - 1) / 2]
        sample.role = role
        return sample
    }

    /// The positions of the variants whose scores order the samples. The order of the rows must not change their sum.
    private var ratedRows: [Int] {
        let systems = context.content.systems
        let scored = systems.indices.filter { row in metric.flatMap { context.group(systems[row], $0) } != nil
        }
        let competing = scored.filter { systems[$0].competes }
        return (competing.isEmpty ? scored : competing).sorted { systems[$0].id < systems[$1].id }
    }

    /// Says whose scores those are; empty for a figure with one row.
    private var scope: String {
        let systems = context.content.systems
        let rated = ratedRows.sorted().map { systems[$0].title }
        guard systems.count > 1 else { return "" }
        guard rated.count > 1 else { return " for \(Phrase.list(rated))" }
        return ", averaged over "
            + (rated.count == systems.count(where: \.competes)
                ? "the \(context.noun)s shown" : Phrase.list(rated))
    }

    /// By the mean score of the videos that the figure would show.
    private var worstFirst: [Sample] {
        guard let metric else { return [] }
        var scores: [ReportContent.VideoKey: Double] = [:]
        for score in context.content.scores where score.metric == metric.id {
            scores[score.video] = score.value
        }
        let rows = ratedRows
        let rated = videos.keys.sorted().compactMap(sample(named:)).compactMap {
            sample -> (sample: Sample, sum: Double)? in
            let values = rows.compactMap { sample.videos[$0].flatMap { scores[$0] } }
            return values.count == rows.count ? (sample, metric.sign * values.reduce(0, +)) : nil
        }
        return rated.sorted { $0.sum < $1.sum }.map(\.sample)
    }

    /// The sentences of the caption that say how the samples were chosen.
    package func explanation(of samples: [Sample]) -> String {
        let roles = samples.compactMap(\.role).uniqued()
        let named = samples.filter { $0.role == nil }
        var sentences: [String] = []
        if let metric, !roles.isEmpty {
            let places = roles.map { $0 == .typical ? "median" : $0.rawValue }
            let subject =
                "The \(Phrase.list(roles.map(\.rawValue))) sample\(roles.count > 1 ? "s have" : " has")"

            let value = "\(Phrase.list(places)) \(Phrase.name(metric))"
            let count = CountText.text(worstFirst.count, "sample")
            sentences.append("\(subject) the \(value) of \(count)\(scope).".withSingleFullStops)
        }
        if !named.isEmpty {
            let subject =
                (roles.isEmpty ? "The " : "The other ") + (named.count > 1 ? "samples were" : "sample was")
            sentences.append("\(subject) chosen by hand.")
        }
        let showsFirstSeed = samples.contains {
            videos[$0.name]?.grouped(by: \.system).contains { $0.count > 1 } == true
        }
        if showsFirstSeed { sentences.append("Videos have the first seed, unless another is named.") }

        let rankingWeights = roles.isEmpty ? nil : metric?.weights
        let weights = Provenance.warning(context.content.systems.map(\.weights)).map {
            "Made with \($0.words)."
        }
        let ofRanking = Provenance.warning([rankingWeights]).map { "Scored with \($0.words)." }
        let status = context.content.provenance.suiteStatus?.caution.map { $0.withCapital + "." }
        return (sentences + [weights ?? ofRanking, status].compactMap(\.self)).joined(separator: " ")
    }
}
