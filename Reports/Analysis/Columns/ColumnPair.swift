import Statistics

/// Two columns of scores. This is the one place that decides whether they may be compared, and by which test.
///
/// The result depends on the two columns alone: not on other models, on which is named first, or on what a report calls the samples.
struct ColumnPair {
    let model: ScoreColumn
    let baseline: ScoreColumn
    /// The unintended ones.
    let differences: [BasisDifference]
    let paired: PairedScores

    init(_ model: ScoreColumn, _ baseline: ScoreColumn) {
        self.model = model
        self.baseline = baseline
        let groups =
            model.groups == baseline.groups
            ? model.groups : RelatedSamples.groups([model.groups, baseline.groups])
        paired = PairedScores(model.scores, baseline.scores, groups: groups)
        var found = Self.differences(between: model.metric, baseline.metric)
        if let set = model.set, let other = baseline.set {
            found += set.basis.unintendedDifferences(from: other.basis).map {
                Self.difference(in: $0, set.basis, other.basis)
            }
        }
        differences = found + Self.differences(among: paired.matches)
    }

    /// The sequence that the test follows; nil for a test with a fixed number of samples.
    var sequence: SampleSequence? { isSequenceOfBaseline ? baseline.sequence : model.sequence }

    /// A sequential test ends where its run did, which took the margin from one of the two models. So it is made in that direction.
    private var isSequenceOfBaseline: Bool {
        guard let theirs = baseline.sequence else { return false }
        guard let own = model.sequence else { return true }
        guard own.order == theirs.order else { return theirs.order.lexicographicallyPrecedes(own.order) }
        if own.baselines.contains(theirs.position) { return false }
        return theirs.baselines.contains(own.position) || theirs.position > own.position
    }

    /// Measures the difference. It has a verdict once its family is corrected.
    ///
    /// - Returns: nil if nothing can be paired.
    func assessment(_ method: Assessment.Method) -> Assessment? {
        var result: Assessment?
        // Too small a test set has no sequential test of a distribution, and the usual one says so.
        let isTestable = model.set == nil || sequence?.order.count ?? 0 >= Shortfall.fewestSamplesOfSets
        if let sequence, isTestable {
            result =
                isSequenceOfBaseline
                ? Self.assessment(of: baseline, against: model, in: sequence, method)?.reversed.judged(
                    with: method.margin)
                : Self.assessment(of: model, against: baseline, in: sequence, method)
        } else if let set = model.set, let other = baseline.set {
            result = Assessment(set, against: other, samples: min(model.samples, baseline.samples), method)
        } else {
            result = Assessment(paired.clusters, method)
        }
        result?.differences = differences.isEmpty ? nil : differences
        return result
    }

    private static func assessment(
        of model: ScoreColumn, against baseline: ScoreColumn, in sequence: SampleSequence,
        _ method: Assessment.Method
    ) -> Assessment? {
        guard let set = model.set else {
            return Assessment(PairedScores(model.scores, baseline.scores).clusters, in: sequence, method)
        }
        return Assessment(
            set.result.looks ?? [], against: baseline.set?.result.looks ?? [], in: sequence, method)
    }

    private static func differences(between metric: MetricInfo, _ other: MetricInfo) -> [BasisDifference] {
        guard metric.version == other.version else {
            return [
                BasisDifference(kind: .version, value: "\(metric.version)", baselineValue: "\(other.version)")
            ]
        }
        guard let own = metric.identity, let theirs = other.identity, own != theirs else { return [] }
        return [BasisDifference(kind: .weights, value: own, baselineValue: theirs)]
    }

    private static func differences(among matches: [PairedScores.Match]) -> [BasisDifference] {
        var found: [BasisDifference.Kind: BasisDifference] = [:]
        for match in matches {
            let basis = match.score.basis
            for kind in basis.unintendedDifferences(from: match.baseline.basis) {
                var entry = found[kind] ?? difference(in: kind, basis, match.baseline.basis)
                entry.videos = (entry.videos ?? 0) + 1
                found[kind] = entry
            }
        }
        return BasisDifference.Kind.allCases.compactMap { found[$0] }
    }

    private static func difference(in kind: BasisDifference.Kind, _ basis: ScoreBasis, _ other: ScoreBasis)
        -> BasisDifference
    {
        BasisDifference(kind: kind, value: basis.values[kind] ?? "", baselineValue: other.values[kind] ?? "")
    }
}

/// The scores of two models that belong together.
struct PairedScores {
    struct Match {
        var score: ReportContent.Score
        var baseline: ReportContent.Score
    }

    /// Of one source sample: the system's value and the baseline's, for each pair.
    struct Cluster {
        var sample = ""
        var category: String
        var pairs: [(value: Double, baseline: Double)]
        /// nil for a sample that is independent of all others.
        var group: String?

        var differences: [Double] { pairs.map { $0.value - $0.baseline } }

        var means: SequentialTest.Pair {
            let count = Double(pairs.count)
            return SequentialTest.Pair(
                value: pairs.reduce(0) { $0 + $1.value } / count,
                baseline: pairs.reduce(0) { $0 + $1.baseline } / count)
        }
    }

    private(set) var matches: [Match] = []
    /// By sample. Random draws depend on the order, so it is that of the names in the scores' own runs.
    private(set) var clusters: [Cluster] = []

    /// Videos of one sample belong together where their seeds agree. A video without a seed, which came finished, is
    /// held against every seed of the other side.
    init(_ scores: [ReportContent.Score], _ others: [ReportContent.Score], groups: [String: String] = [:]) {
        let baseline = Dictionary(grouping: others, by: Sample.init)
        var ownNames: [String] = []
        for score in scores.sorted(by: { $0.video < $1.video }) {
            let video = score.video
            let found = Self.counterparts(ofSeed: video.seed, among: baseline[Sample(score)] ?? [])
            guard !found.isEmpty else { continue }
            if video.sample != clusters.last?.sample {
                clusters.append(
                    Cluster(
                        sample: video.sample, category: video.category, pairs: [], group: groups[video.sample]
                    ))
                ownNames.append(
                    min(score.basis.ownSample ?? video.sample, found[0].basis.ownSample ?? video.sample))
            }
            for other in found {
                clusters[clusters.count - 1].pairs.append((score.value ?? 0, other.value ?? 0))
                matches.append(Match(score: score, baseline: other))
            }
        }
        guard ownNames != ownNames.sorted() else { return }
        clusters = zip(ownNames, clusters).sorted { $0.0 < $1.0 }.map(\.1)
    }

    private struct Sample: Hashable {
        let name: String
        let category: String

        init(_ score: ReportContent.Score) {
            name = score.video.sample
            category = score.video.category
        }
    }

    private static func counterparts(ofSeed seed: UInt64?, among candidates: [ReportContent.Score])
        -> [ReportContent.Score]
    {
        if candidates.count == 1, candidates[0].video.seed == seed { return candidates }
        // A seed of its own goes before a video without one.
        let own = candidates.filter { $0.video.seed == seed }
        let found = own.isEmpty ? candidates.filter { seed == nil || $0.video.seed == nil } : own
        return found.sorted { $0.video < $1.video }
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

/// A pair of models whose scores were not computed alike.
package struct UnlikeScores: Sendable {
    package var metric: MetricInfo
    /// Titles of the models.
    package var system: String
    package var baseline: String
    package var differences: [BasisDifference]

    /// One sentence for each difference, however many metrics and pairs of models have it.
    static func sentences(_ all: [UnlikeScores], among metrics: [MetricInfo]) -> [String] {
        let entries = all.flatMap { unlike in unlike.differences.map { (unlike: unlike, difference: $0) } }
        return entries.grouped(by: \.difference.kind).map { alike in
            let first = alike[0].unlike
            let affected = alike.map(\.unlike.metric).uniqued(by: \.id)
            let others = Set(alike.map { [$0.unlike.system, $0.unlike.baseline] }).count - 1
            let subject =
                first.system == first.baseline
                ? "The two results of “\(first.system)”" : "“\(first.system)” and “\(first.baseline)”"
            let more =
                others > 0
                ? ", and so \(others == 1 ? "does" : "do") \(CountText.text(others, "more pair"))" : ""
            let scope = affected.count < metrics.count ? Phrase.names(affected) : "every metric"
            return
                "\(subject) differ in \(alike[0].difference.text)\(more); this may explain a difference in \(scope)."
        }
    }
}
