import Analysis
import Statistics

/// The samples of a frame figure, and how they were chosen.
package struct SampleChoice {
    /// A word that stands for a sample.
    package enum Role: String, CaseIterable {
        case typical, worst, best
    }

    package struct Sample {
        /// The name that the figure prints.
        package var name: String
        /// The role for which the sample was chosen, or nil if the user has named it.
        package var role: Role?
        /// One video for each variant that is shown, or nil where the variant has none.
        package var videos: [ReportContent.VideoKey?]
    }

    private let context: ReportContext
    /// The videos by sample, sorted by variant and seed.
    private let videos: [String: [ReportContent.VideoKey]]
    /// The metrics that can order the samples. They are sorted by id, so that the user's order does not change the choice.
    private let metrics: [MetricInfo]

    /// - Parameter videos: those of the first test set that have a file.
    package init(_ results: SelectedResults, videos: [ReportContent.VideoKey]) {
        let context = results.parts[0].context
        self.context = context
        self.videos = Dictionary(
            grouping: videos.filter { context.variantsByID[$0.variantID] != nil }.sorted(), by: \.sample)
        metrics = context.videoMetrics.filter(\.measuresQuality).sorted { $0.id < $1.id }
    }

    /// The samples, also with each seed if they have several: `cat (seed 3)`.
    package var names: [String] {
        let withSeeds = videos.values.filter { Set($0.compactMap(\.seed)).count > 1 }.joined().filter {
            $0.seed != nil
        }
        return videos.keys.sorted() + withSeeds.map(\.name).sorted().uniqued()
    }

    /// Returns the sample for one of `names`, or nil for any other name.
    package func sample(named name: String) -> Sample? {
        let variants = context.content.variants
        guard let all = videos[name] else {
            guard let named = videos.values.joined().first(where: { $0.name == name }) else { return nil }
            let candidates = videos[named.sample, default: []].filter {
                $0.seed == named.seed || $0.seed == nil
            }
            return Sample(name: name, videos: Self.videos(of: variants, among: candidates))
        }
        let chosen = Self.videos(of: variants, among: all)
        let seeded = chosen.compactMap(\.self).filter { $0.seed != nil }.uniqued(by: \.seed)
        let hasLaterSeed = seeded.count == 1 && seeded[0].seed != all.compactMap(\.seed).min()
        return Sample(name: hasLaterSeed ? seeded[0].name : name, videos: chosen)
    }

    /// The videos of one sample that a picture shows side by side: those of the first seed that most variants have.
    ///
    /// A variant that lacks its video of that seed gets a gap. One that never uses the seed shows its first video.
    static func videos(of variants: [Variant], among all: [ReportContent.VideoKey]) -> [ReportContent
        .VideoKey?]
    {
        let grouped = Dictionary(grouping: all, by: \.variantID)
        let byVariant = variants.map { grouped[$0.id, default: []].sorted() }
        let seeds = byVariant.joined().compactMap(\.seed).sorted().grouped(by: \.self)
        guard let seed = seeds.max(by: { $0.count < $1.count })?.first else { return byVariant.map(\.first) }
        return zip(variants, byVariant).map { variant, videos in
            videos.first { $0.seed == seed || !variant.seeds.contains(seed) }
        }
    }

    /// Returns the typical, worst or best sample, or nil if no sample has a score for all variants.
    package func sample(_ role: Role) -> Sample? {
        let ordered = worstFirst
        guard !ordered.isEmpty else { return nil }
        let position =
            switch role {
            case .worst: 0
            case .best: ordered.count - 1
            case .typical: (ordered.count - 1) / 2
            }
        var sample = ordered[position]
        sample.role = role
        return sample
    }

    /// The positions of the variants whose scores order the samples. The order of the rows must not change their sum.
    private func ratedRows(in metric: MetricInfo) -> [Int] {
        let variants = context.content.variants
        let scored = variants.indices.filter { context.group(variants[$0], metric) != nil }
        let competing = scored.filter { variants[$0].competes }
        return (competing.isEmpty ? scored : competing).sorted { variants[$0].id < variants[$1].id }
    }

    /// Says whose scores those are; empty for a figure with one row.
    private var scope: String {
        let variants = context.content.variants
        let rated = Set(metrics.flatMap(ratedRows)).sorted().map { variants[$0].title }
        guard variants.count > 1 else { return "" }
        guard rated.count > 1 else { return " for \(Phrase.list(rated))" }
        return ", averaged over "
            + (rated.count == variants.count(where: \.competes)
                ? "the \(context.noun)s shown" : Phrase.list(rated))
    }

    /// The samples, sorted by the mean rank of the videos that the figure would show. Ranks are scaled to fractions, because a
    /// metric may skip samples.
    private var worstFirst: [Sample] {
        let samples = videos.keys.sorted().compactMap(sample(named:))
        var ranks: [[Double]] = samples.map { _ in [] }
        for metric in metrics {
            var scores: [ReportContent.VideoKey: Double] = [:]
            for score in context.content.scores where score.metric == metric.id {
                scores[score.video] = score.value
            }
            let rows = ratedRows(in: metric)
            let values = samples.map { sample in
                rows.compactMap { sample.videos[$0] }.compactMap { scores[$0] }
            }
            let rated = samples.indices.filter { values[$0].count == rows.count }
            let sums = rated.map { metric.sign * values[$0].reduce(0, +) }
            for (index, rank) in zip(rated, Correlation.ranks(sums)) {
                ranks[index].append(rank / Double(rated.count + 1))
            }
        }
        let means = ranks.map { $0.reduce(0, +) / Double($0.count) }
        let order = samples.indices.filter { !ranks[$0].isEmpty }.sorted { means[$0] < means[$1] }
        return order.map { samples[$0] }
    }

    /// The sentences of the caption that say how the samples were chosen.
    package func explanation(of samples: [Sample]) -> String {
        let roles = samples.compactMap(\.role).uniqued()
        let named = samples.filter { $0.role == nil }
        var sentences: [String] = []
        if !roles.isEmpty {
            let roleNames = roles.map { $0 == .typical ? "median" : $0.rawValue }
            let subject =
                "The \(Phrase.list(roles.map(\.rawValue))) sample\(roles.count > 1 ? "s have" : " has")"

            let measure = metrics.count == 1 ? Phrase.name(metrics[0]) : "rank in \(metrics.count) metrics"
            let value = "\(Phrase.list(roleNames)) \(measure)"
            let count = CountText.text(worstFirst.count, "sample")
            sentences.append(
                "\(subject) the \(value) \(metrics.count == 1 ? "of" : "among") \(count)\(scope)."
                    .withSingleFullStops)
        }
        if !named.isEmpty {
            let subject =
                (roles.isEmpty ? "The " : "The other ") + (named.count > 1 ? "samples were" : "sample was")
            sentences.append("\(subject) chosen by hand.")
        }
        let showsFirstSeed = samples.contains {
            videos[$0.name]?.grouped(by: \.variantID).contains { $0.count > 1 } == true
        }
        if showsFirstSeed { sentences.append("Videos have the first seed, unless another is named.") }
        let mixesSeeds = samples.contains { Set($0.videos.compactMap { $0?.seed }).count > 1 }
        if mixesSeeds { sentences.append("The \(context.noun)s have different seeds.") }

        let rankingWeights = roles.isEmpty ? [] : metrics.map(\.weights)
        let weights = Provenance.warning(context.content.variants.map(\.namedWeights)).map {
            "Made with \($0.words)."
        }
        let scoringWarning = Provenance.warning(rankingWeights).map { "Scored with \($0.words)." }
        let status = context.content.provenance.testSetStatus?.caution.map { $0.withCapital + "." }
        return (sentences + [weights ?? scoringWarning, status].compactMap(\.self)).joined(separator: " ")
    }
}
