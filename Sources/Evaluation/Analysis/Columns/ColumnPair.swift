import Statistics

/// The scores of a model and of a baseline in one metric. This type finds the ways in which they were computed differently, and
/// measures their difference before any correction.
///
/// A column is all values of one model in one metric. In a run that stops early, it also has a sequence: the order in which the
/// samples were taken, which the sequential test has to follow.
///
/// The result depends on the two columns alone: not on other models, on which is named first, or on what a report calls the samples.
package struct ColumnPair {
    let model: ScoreColumn
    let baseline: ScoreColumn
    let paired: PairedScores
    private let margins: Margins

    /// Scores in int16 and in fp32 have differed by at most this part of their metric's automatic margin.
    private static let roundingInMargins = 0.025

    /// - Parameter margins: these matter only if the two columns come from different runs, which may differ in precision.
    init(_ model: ScoreColumn, _ baseline: ScoreColumn, margins: Margins = Margins()) {
        self.margins = margins
        self.model = model
        self.baseline = baseline
        let groups =
            model.groups == baseline.groups
            ? model.groups : RelatedSamples.groups([model.groups, baseline.groups])
        paired = PairedScores(model.scores, baseline.scores, groups: groups)
    }

    /// The ways in which the two were not scored alike, whether or not they can change the metric.
    var confounds: [Confound] {
        var found = differencesOfMetrics
        if let set = model.set, let other = baseline.set {
            found += set.conditions.notableDifferences(from: other.conditions)
        }

        var allConditions = paired.matches.map {
            (sample: $0.model.video.sample, model: $0.model.conditions, baseline: $0.baseline.conditions)
        }
        if model.scores.isEmpty {
            allConditions = model.videos.paired(with: baseline.videos).map {
                ($0.model.sample, $0.model.format, $0.baseline.format)
            }
        }
        let cases = allConditions.flatMap { pair in
            pair.model.notableDifferences(from: pair.baseline).map {
                Confound.Case(sample: pair.sample, difference: $0)
            }
        }
        return found.map(Confound.init)
            + Confound.all(in: cases, sharedSamples: Set(allConditions.map(\.sample)).count)
    }

    /// Returns the pair without some samples, or nil for a distribution metric, whose value needs all samples.
    func without(_ samples: Set<String>) -> ColumnPair? {
        guard model.set == nil else { return nil }
        var reducedModel = model
        reducedModel.scores.removeAll { samples.contains($0.video.sample) }
        return ColumnPair(reducedModel, baseline, margins: margins)
    }

    /// The sequence that the test follows; nil for a test with a fixed number of samples.
    var sequence: SampleSequence? { isSequenceOfBaseline ? baseline.sequence : model.sequence }

    /// Whether the sequential test follows the baseline's sequence. The test has to stop where its run did, and the run took
    /// the margin from one of the two models, so the test is made in the same direction.
    private var isSequenceOfBaseline: Bool {
        guard let baselineSequence = baseline.sequence else { return false }
        guard let sequence = model.sequence else { return true }
        guard sequence.order == baselineSequence.order else {
            return baselineSequence.order.lexicographicallyPrecedes(sequence.order)
        }
        if sequence.baselines.contains(baselineSequence.position) { return false }
        return baselineSequence.baselines.contains(sequence.position)
            || baselineSequence.position > sequence.position
    }

    /// Measures the difference. It has a verdict once its family is corrected.
    ///
    /// - Returns: nil if nothing can be paired.
    func assessment(_ method: Assessment.Method) -> Assessment? {
        // A distribution metric of too small a test set gets the fixed-size test instead, which reports that the set is too
        // small.
        let isTestable = model.set == nil || sequence?.order.count ?? 0 >= Shortfall.fewestSamplesOfSets
        if let sequence, isTestable {
            guard isSequenceOfBaseline else {
                return Self.assessment(of: model, against: baseline, in: sequence, method)
            }
            return Self.assessment(of: baseline, against: model, in: sequence, method)?.reversed.judged(
                with: method.margin)
        }
        guard let set = model.set, let other = baseline.set else {
            return Assessment(paired.clusters, method)
        }
        return Assessment(set, against: other, samples: min(model.samples, baseline.samples), method)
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

    /// How the metric itself differs between the two columns: in its version, or else in its weights. The same weights in int16
    /// and in fp32 count as different only if the margin is so small that rounding could decide the verdict.
    private var differencesOfMetrics: [ConditionDifference] {
        let metric = model.metric
        let other = baseline.metric
        guard metric.version == other.version else {
            return [
                ConditionDifference(
                    kind: .version, value: "\(metric.version)", baselineValue: "\(other.version)")
            ]
        }
        guard let modelIdentity = metric.identity, let baselineIdentity = other.identity,
            modelIdentity != baselineIdentity
        else { return [] }
        guard metric.identityInFloat32 == baselineIdentity || other.identityInFloat32 == modelIdentity else {
            return [
                ConditionDifference(kind: .weights, value: modelIdentity, baselineValue: baselineIdentity)
            ]
        }
        guard isMarginWithinRounding else { return [] }
        let isInt16 = metric.identityInFloat32 != nil
        let difference = ConditionDifference(kind: .weights, value: "int16", baselineValue: "fp32")
        return [isInt16 ? difference : difference.reversed]
    }

    /// Whether the margin is so small that the difference between int16 and fp32 could decide the verdict.
    private var isMarginWithinRounding: Bool {
        let metric = baseline.metric
        let mean = baseline.set?.result.value ?? Summary(baseline.scores.compactMap(\.value))?.mean ?? 1
        let margin = margins.margin(of: metric).width(baseline: mean)
        return metric.size(of: margin, from: mean) <= Self.roundingInMargins
    }
}

extension Variant {
    /// Videos that were converted to a protocol are tested and ranked only with others of that protocol.
    package func sharesProtocol(with other: Variant) -> Bool {
        protocolNames.contains(where: other.protocolNames.contains)
    }
}

/// A setting of the test set in which two runs differ.
package struct ProtocolChange {
    var name: String
    /// The value in the model's run, or nil if that run does not have the setting.
    var value: String?
    var baselineValue: String?

    /// The setting that each difference in format concerns.
    static let settings: [ConditionDifference.Kind: ReportContent.Setting.Form] = [
        .length: .frames, .size: .size, .rate: .rate,
    ]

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
