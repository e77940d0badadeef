import Statistics

/// The scores of two models, paired by sample and seed.
package struct PairedScores {
    /// The pairs of one sample, each with the variant's value and the baseline's.
    package struct Cluster {
        package var sample = ""
        package var category: String
        var pairs: [(value: Double, baseline: Double)]
        /// The group of related samples, or nil if the sample is independent of all others.
        var group: String?

        package var differences: [Double] { pairs.map { $0.value - $0.baseline } }

        package var means: SequentialTest.Pair {
            let count = Double(pairs.count)
            return SequentialTest.Pair(
                value: pairs.reduce(0) { $0 + $1.value } / count,
                baseline: pairs.reduce(0) { $0 + $1.baseline } / count)
        }
    }

    private(set) var matches: [Match<ReportContent.Score>] = []
    /// One cluster for each sample. Random draws depend on the order, so they are sorted by the samples' names in their own
    /// runs.
    package private(set) var clusters: [Cluster] = []

    package init(
        _ scores: [ReportContent.Score], _ others: [ReportContent.Score], groups: [String: String] = [:]
    ) {
        let baseline = Dictionary(grouping: others, by: Sample.init)
        var originalNames: [String] = []
        for score in scores.sorted(by: { $0.video < $1.video }) {
            let video = score.video
            let videoMatches = Match.all(of: score, among: baseline[Sample(score)] ?? [], seed: \.video.seed)
                .sorted { $0.baseline.video < $1.baseline.video }
            guard !videoMatches.isEmpty else { continue }
            if video.sample != clusters.last?.sample {
                clusters.append(
                    Cluster(
                        sample: video.sample, category: video.category, pairs: [], group: groups[video.sample]
                    ))
                originalNames.append(
                    min(
                        score.conditions.ownSample ?? video.sample,
                        videoMatches[0].baseline.conditions.ownSample ?? video.sample))
            }
            clusters[clusters.count - 1].pairs += videoMatches.map {
                (score.value ?? 0, $0.baseline.value ?? 0)
            }
            matches += videoMatches
        }
        guard originalNames != originalNames.sorted() else { return }
        clusters = zip(originalNames, clusters).sorted { $0.0 < $1.0 }.map(\.1)
    }

    private struct Sample: Hashable {
        let name: String
        let category: String

        init(_ score: ReportContent.Score) {
            name = score.video.sample
            category = score.video.category
        }
    }

    var differences: [[Double]] { clusters.map(\.differences) }
}

extension [PairedScores.Cluster] {
    /// The differences of each independent unit: a group of samples, or a sample that is in none.
    var differencesByGroup: [[Double]] {
        guard contains(where: { $0.group != nil }) else { return map(\.differences) }
        return grouped { $0.group ?? $0.sample }.map { $0.flatMap(\.differences) }
    }
}
