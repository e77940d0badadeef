import Statistics

/// Two columns of scores. This is the one place that decides whether they may be compared, and by which test.
///
/// The result depends on the two columns alone: not on other models, on which is named first, or on what a report calls the samples.
package struct ColumnPair {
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
            found += set.basis.unintendedDifferences(from: other.basis)
        }
        differences = found + Self.differences(among: paired.matches, by: \.basis)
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
    /// - Returns: nil if nothing can be paired, or if the reference clips were cut differently.
    func assessment(_ method: Assessment.Method) -> Assessment? {
        guard !differences.contains(where: { $0.kind == .cut }) else { return nil }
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
        let relevant = differences.filter { $0.canAffect(model.metric) }
        result?.differences = relevant.isEmpty ? nil : relevant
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

    /// One difference of each kind, with the number of pairs that have it.
    private static func differences<Value>(among matches: [Match<Value>], by basis: (Value) -> ScoreBasis)
        -> [BasisDifference]
    {
        var found: [BasisDifference.Kind: BasisDifference] = [:]
        for match in matches {
            for difference in basis(match.model).unintendedDifferences(from: basis(match.baseline)) {
                var entry = found[difference.kind] ?? difference
                entry.videos = (entry.videos ?? 0) + 1
                found[difference.kind] = entry
            }
        }
        return BasisDifference.Kind.allCases.compactMap { found[$0] }
    }
}

// MARK: - All columns of two systems

extension ColumnPair {
    /// What keeps two systems from being ranked or tested with each other in any metric.
    package struct Obstacle {
        package enum Kind { case weights, protocols, format }

        package var kind: Kind
        /// What each of the two has, in words.
        var value: String
        var baselineValue: String
    }

    static func canCompare(_ model: System, _ baseline: System) -> Bool { obstacles(model, baseline).isEmpty }

    /// - Parameter changes: the settings of the test set that differ, if the systems are from two runs.
    package static func obstacles(
        _ model: System, _ baseline: System, changes: [ProtocolChange] = [],
        allowed: Allowances = Allowances()
    ) -> [Obstacle] {
        var found: [Obstacle] = []
        // A control has no weights, and is meant to be compared with any model.
        let hasControl = model.isControl == true || baseline.isControl == true
        if !hasControl, Provenance.warning([model.weights]) != Provenance.warning([baseline.weights]) {
            found.append(
                Obstacle(kind: .weights, value: model.weightsText, baselineValue: baseline.weightsText))
        }
        let common = model.protocolNames.filter(baseline.protocolNames.contains)
        if common.isEmpty {
            found.append(
                Obstacle(kind: .protocols, value: model.protocolText, baselineValue: baseline.protocolText))
        }
        // The original length and size of generated videos are those that their test set asked for.
        guard common == [System.nativeProtocol], model.weights != nil, baseline.weights != nil else {
            return found
        }
        for change in changes {
            let form = ReportContent.Setting.Form(rawValue: change.name)
            let matters = form == .frames || form == .size && !allowed.contains(BasisDifference.Kind.size)
            guard matters, let value = change.value, let other = change.baselineValue else { continue }
            found.append(Obstacle(kind: .format, value: "\(change.name) \(value)", baselineValue: other))
        }
        return found
    }

    /// Whether any two of these sets of videos differ in length, frame size or frame rate without that being intended.
    package static func differInFormat(_ bases: [ScoreBasis]) -> Bool {
        let kinds: Set<BasisDifference.Kind> = [.length, .size, .rate]
        return bases.indices.contains { index in
            bases[..<index].contains { other in
                bases[index].unintendedDifferences(from: other).contains { kinds.contains($0.kind) }
            }
        }
    }

    /// `frame size 64×64 against 128×128`, for the ids of two systems; nil if their videos agree in size, bars and frame rate.
    ///
    /// - Parameter metric: omits what cannot affect it.
    package static func formatText(
        _ model: String, _ baseline: String, in content: ReportContent, affecting metric: MetricInfo? = nil
    ) -> String? {
        let matches = content.pairedVideos(model, baseline)
        let relevant = differences(among: matches, by: \.format).filter { metric.map($0.canAffect) ?? true }
        let texts = relevant.map { difference in
            let count = difference.videos ?? 0
            let scope = count < matches.count ? " in \(count) of \(matches.count) videos" : ""
            return "\(difference.kind.title) \(difference.valuesText ?? "")\(scope)"
        }
        return texts.isEmpty ? nil : Phrase.list(texts)
    }
}

/// A setting of the test set in which two runs differ.
package struct ProtocolChange {
    var name: String
    /// nil if the run does not have the setting.
    var value: String?
    var baselineValue: String?

    static func all(_ settings: [ReportContent.Setting], _ baseline: [ReportContent.Setting])
        -> [ProtocolChange]
    {
        (settings + baseline).map(\.name).uniqued().compactMap { name in
            let value = settings.first { $0.name == name }?.value
            let other = baseline.first { $0.name == name }?.value
            return value == other ? nil : ProtocolChange(name: name, value: value, baselineValue: other)
        }
    }
}

/// The scores of two models that belong together.
package struct PairedScores {
    /// Of one source sample: the system's value and the baseline's, for each pair.
    package struct Cluster {
        package var sample = ""
        package var category: String
        var pairs: [(value: Double, baseline: Double)]
        /// nil for a sample that is independent of all others.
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
    /// By sample. Random draws depend on the order, so it is that of the names in the scores' own runs.
    package private(set) var clusters: [Cluster] = []

    package init(
        _ scores: [ReportContent.Score], _ others: [ReportContent.Score], groups: [String: String] = [:]
    ) {
        let baseline = Dictionary(grouping: others, by: Sample.init)
        var ownNames: [String] = []
        for score in scores.sorted(by: { $0.video < $1.video }) {
            let video = score.video
            let found = Match.all(of: score, among: baseline[Sample(score)] ?? [], seed: \.video.seed)
                .sorted { $0.baseline.video < $1.baseline.video }
            guard !found.isEmpty else { continue }
            if video.sample != clusters.last?.sample {
                clusters.append(
                    Cluster(
                        sample: video.sample, category: video.category, pairs: [], group: groups[video.sample]
                    ))
                ownNames.append(
                    min(
                        score.basis.ownSample ?? video.sample,
                        found[0].baseline.basis.ownSample ?? video.sample))
            }
            clusters[clusters.count - 1].pairs += found.map { (score.value ?? 0, $0.baseline.value ?? 0) }
            matches += found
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
    /// Those that can affect the metric.
    package var differences: [BasisDifference]

    init(metric: MetricInfo, system: String, baseline: String, differences: [BasisDifference]) {
        self.metric = metric
        self.system = system
        self.baseline = baseline
        self.differences = differences.filter { $0.canAffect(metric) }
    }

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
