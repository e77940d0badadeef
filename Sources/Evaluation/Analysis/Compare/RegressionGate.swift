import Foundation
import Statistics

/// Decides whether a model may replace its baseline: in every metric, it has to be shown no worse than the margin.
///
/// This is `compare --fail-if-worse`. The margin is the largest loss that is tolerated. The gate makes one check for each
/// metric and pair of models, and its outcome is that of the worst check. Defects in the videos, such as blank frames, prevent
/// a pass.
///
/// A check fails if the verdict of a report is “worse”. The gate passes only if every check passes, so passing needs no
/// correction for multiple tests.
package struct RegressionGate: Sendable {
    /// The cases are ordered from best to worst.
    package enum Outcome: String, Sendable, Encodable, CaseIterable {
        /// The interval of the difference ends within the margin on its worse side.
        case passed
        case undecided
        /// Significantly worse, and not shown to be within the margin.
        case failed
    }

    /// One metric of one pair of models.
    package struct Check: Sendable {
        package let metric: MetricInfo
        package let pair: RunComparison.Pair
        /// The corrected test, or nil if the metric could not be compared.
        package fileprivate(set) var assessment: Assessment?
        package fileprivate(set) var outcome = Outcome.undecided
        /// The tests before any correction; see `PairedFinding.uncorrected`.
        fileprivate var uncorrected: [Assessment] = []
        /// Why it is undecided.
        package fileprivate(set) var reason: String?
        /// About how many samples would decide it, if the difference and its spread stay as they are.
        package fileprivate(set) var samplesNeeded: Int?
        /// How the scores were not computed alike, also where that is allowed.
        fileprivate var differences: [ConditionDifference] = []
        /// Why no result of the test counts.
        fileprivate var obstacle: String?
        fileprivate var missingVideos = 0
        /// A message if over a tenth of the videos failed, so that the scored ones may not represent the model.
        fileprivate var manyFailures: String?
        /// The titles of the model's defects that are not allowed. The metric may reward them.
        fileprivate var defects: [String] = []

        /// The number of samples that were compared.
        package var samples: Int? { assessment.flatMap { $0.samples ?? setSamples } }
        fileprivate var setSamples: Int?
    }

    package let comparison: RunComparison
    package private(set) var checks: [Check]
    package private(set) var defects: [GateObjection] = []
    /// Titles of the models whose videos could not be checked for defects.
    private(set) var uninspected: [String] = []
    /// Metrics without a better direction, which cannot fail.
    package let unchecked: [MetricInfo]
    /// Default metrics that are checked only if the user names them.
    let unnamed: [MetricInfo]

    /// Why no check can be decided; nil if both test sets are current.
    let obstacle: String?

    /// - Parameter ids: the metrics to check; nil for all of the baseline's. The new run cannot pass by leaving one out.
    package init(_ comparison: RunComparison, metrics ids: [String]? = nil, obstacle: String? = nil) {
        self.obstacle = obstacle
        let baseline = comparison.baselineRun
        let measured = baseline.content.metrics.filter(Self.isMeasured(in: baseline))
        let unnamed =
            ids == nil
            ? measured.filter { baseline.content.addedDefaults.contains($0.id) } : []
        self.unnamed = unnamed
        let metrics =
            ids.map { ids in
                (baseline.content.metrics + comparison.run.content.metrics).uniqued(by: \.id).filter {
                    ids.contains($0.id)
                }
            } ?? measured.filter { !unnamed.contains($0) }
        let directed = metrics.filter { $0.direction != .neither }
        self.comparison = comparison
        unchecked = metrics.filter { $0.direction == .neither }
        let compared = comparison.pairs.flatMap { pair in directed.map { Check($0, of: pair, in: comparison) }
        }
        let absent = comparison.missingModels.map {
            RunComparison.Apart(variantID: $0, baseline: $0, reason: "only the baseline has “\($0)”")
        }
        let incomparable = (comparison.apart + absent).flatMap { apart in
            directed.map {
                Check(
                    metric: $0, pair: .init(variantID: apart.variantID, baseline: apart.baseline),
                    assessment: nil,
                    obstacle: apart.reason)
            }
        }
        checks = compared + incomparable
        for index in checks.indices where obstacle != nil { checks[index].obstacle = obstacle }
        for pair in comparison.pairs {
            let objections = GateObjection.all(of: pair, in: comparison)
            defects += objections ?? []
            for index in checks.indices where checks[index].pair == pair {
                checks[index].defects = (objections ?? []).filter { !$0.isAllowed }.map(\.title)
            }
            if objections == nil { uninspected.append(pair.variantID) }
        }
        for index in checks.indices { checks[index].decide() }
    }

    /// The number of tests that failing is corrected over.
    package var tests: Int { checks.compactMap(\.assessment?.tests).max() ?? 1 }

    /// Returns a filter for the metrics that a report has values or failures for, or lacks the means to compute. A metric that
    /// every video skips, for example for lack of prompts, is no requirement.
    private static func isMeasured(in report: Report) -> (MetricInfo) -> Bool {
        { metric in
            report.aggregates.all.contains { $0.metric == metric.id } || metric.unavailable != nil
                || report.content.scores.contains { $0.metric == metric.id && $0.status == .failed }
                || report.content.setGaps.contains { $0.metric == metric.id && $0.isFailure }
        }
    }

    /// The defects that keep the model from passing.
    var blockingDefects: [GateObjection] { defects.filter { !$0.isAllowed } }

    /// The worst outcome of all checks; undecided if there is none, or if the videos have defects.
    package var outcome: Outcome {
        let outcomes = checks.map(\.outcome) + blockingDefects.map { _ in .undecided }
        return Outcome.allCases.last(where: outcomes.contains) ?? .undecided
    }

    /// About how many samples would decide all undecided checks; nil if more samples would not help.
    package var samplesNeeded: Int? {
        let estimates = checks.filter { $0.outcome == .undecided }.map(\.samplesNeeded)
        guard outcome == .undecided, !estimates.contains(nil), blockingDefects.isEmpty else { return nil }
        return estimates.compactMap(\.self).max()
    }

    /// The fewest samples behind a check.
    package var samples: Int? { checks.compactMap(\.samples).min() }

    /// The share of failing videos that so many samples miss entirely in one run of twenty: 1 − 0.05^(1/N).
    package static func unseenFailureRate(samples: Int) -> Double { 1 - pow(0.05, 1 / Double(samples)) }
}

extension RegressionGate.Check {
    fileprivate init(_ metric: MetricInfo, of pair: RunComparison.Pair, in comparison: RunComparison) {
        let finding = comparison.finding(of: pair, in: metric)
        let columns = comparison.columns.first { $0.metric.id == metric.id && $0.pair == pair }
        self.init(
            metric: metric, pair: pair, assessment: finding?.assessment,
            uncorrected: finding?.uncorrected ?? [], differences: columns?.differences ?? [])
        let unallowedKinds = differences.filter { !comparison.allowed.contains($0.kind) }.map(\.kind)
        let advice = "--allow \(unallowedKinds.map(\.rawValue).joined(separator: ",")) accepts that"
        guard let assessment else {
            let gap = comparison.gaps.first { $0.metric == metric.id }?.reason
            let canBeAllowed =
                gap != nil && !unallowedKinds.isEmpty && !unallowedKinds.contains(where: \.isOfReferences)
            let unpaired =
                comparison.differsInAllSeeds(pair)
                ? "\(RunComparison.otherSeeds); \(RunComparison.otherSeedsAdvice)"
                : "the models have no values for the same videos"
            obstacle = (gap ?? unpaired) + (canBeAllowed ? "; \(advice)" : "")
            return
        }
        let model = comparison.run.content.variant(called: pair.variantID)
        setSamples = comparison.run.content.set(model?.id ?? "", metric.id).map { $0.samples ?? $0.videos }
        missingVideos = Self.missingVideos(
            in: metric, of: pair, comparison, columns?.sequence, samples: assessment.samples ?? 0)
        manyFailures = Self.manyFailures(of: model, in: metric, comparison.run)
    }

    /// Returns a message if over a tenth of a model's videos have failed, even if the baseline has failed on the same ones.
    private static func manyFailures(of variant: Variant?, in metric: MetricInfo, _ report: Report) -> String?
    {
        let scores = report.content.scores.filter {
            $0.metric == metric.id && $0.video.variantID == variant?.id
        }
        let failed = scores.count { $0.status == .failed }
        let tried = failed + scores.count { $0.status == .scored }
        let moreThanATenthFailed = 10 * failed > tried
        return moreThanATenthFailed ? "\(failed) of \(tried) videos failed in both models" : nil
    }

    /// Sets the outcome and, if it stays undecided, the reason and the number of samples needed.
    fileprivate mutating func decide() {
        reason = obstacle
        guard let assessment, let uncorrectedTest = uncorrected.first, obstacle == nil else { return }
        // The direction of dynamic degree counts here, although a report only calls it lower.
        let isWorse = assessment.verdict == .worse || assessment.verdict == .lower
        let isNoWorse = !isWorse && uncorrected.allSatisfy(\.isNoWorseThanMargin)
        // A sequential interval is wide, and often still reaches into the margin for a model that all samples would pass.
        let isLossConclusive = assessment.method != .confidenceSequence || assessment.isWorseThanMargin
        if isWorse, isLossConclusive {
            outcome = .failed
        } else if assessment.isWithheld {
            reason = assessment.notTested?.text
        } else if missingVideos > 0 {
            reason = "\(CountText.text(missingVideos, "video")) failed or missing in only one of the models"
        } else if let manyFailures {
            reason = manyFailures
        } else if let shortfall = assessment.notTested {
            reason = shortfall.text
            guard shortfall.reason != .disagreement else { return }
            samplesNeeded = [samples.flatMap(uncorrectedTest.samplesForDecision), shortfall.needed]
                .compactMap(\.self)
                .max()
        } else if isNoWorse, !defects.isEmpty {
            reason =
                "no worse than the margin, but that does not count with \(Phrase.list(defects))"
        } else if isNoWorse {
            outcome = .passed
        } else if uncorrectedTest.lead < 0, !uncorrectedTest.isNoWorseThanMargin,
            assessment.method != .confidenceSequence
        {
            reason = "worse, but not significantly after the correction for multiple tests"
            samplesNeeded = samples.map { $0 + $0 / 2 }
        } else if uncorrectedTest.isIntervalNoWorse, let kernel = uncorrectedTest.kernel {
            reason = "\(kernel.name) does not confirm the value, which is biased in small sets"
        } else {
            reason = "the interval reaches beyond the margin"
            samplesNeeded = samples.flatMap((uncorrected.last ?? uncorrectedTest).samplesForDecision)
        }
    }

    /// Counts the videos that could not be paired, although they could be the model's worst: those that it lacks, and those
    /// that failed on one side only. Seeds that the model was not run with do not count.
    ///
    /// - Parameter samples: how many the test has used.
    private static func missingVideos(
        in metric: MetricInfo, of pair: RunComparison.Pair, _ comparison: RunComparison,
        _ sequence: SampleSequence?, samples: Int
    ) -> Int {
        struct Video: Hashable {
            var sample: String
            var seed: UInt64?
        }
        let model = comparison.run.content.variant(called: pair.variantID)
        let baseline = comparison.baselineRun.content.variant(called: pair.baseline)
        let seeds = Set(model?.seeds ?? []).intersection(baseline?.seeds ?? [])
        // Finished videos have only the seeds that their files have, so a seed that they lack entirely is missing, too.
        let isGenerated = model?.weights != nil
        func videos(of variant: Variant?, in report: Report, _ status: ReportContent.Status) -> Set<Video> {
            let scores = report.content.scores.filter {
                $0.metric == metric.id && $0.video.variantID == variant?.id && $0.status == status
            }
            return Set(
                scores.compactMap { score in
                    guard let seed = score.video.seed, !seeds.isEmpty else {
                        return Video(sample: score.video.sample)
                    }
                    return seeds.contains(seed) || !isGenerated
                        ? Video(sample: score.video.sample, seed: seed) : nil
                })
        }
        let lacking = videos(of: baseline, in: comparison.baselineRun, .scored)
            .subtracting(videos(of: model, in: comparison.run, .scored))
        let failedOnOneSide = videos(of: model, in: comparison.run, .failed)
            .symmetricDifference(videos(of: baseline, in: comparison.baselineRun, .failed))
        let missing = lacking.union(failedOnOneSide)
        guard let order = sequence?.order else {
            return missing.count
        }
        // A run that stops early takes its samples in `order`, and tests only at certain sample counts. Find the last sample
        // that the test has used, skipping the missing ones. Only videos up to the next such count were needed.
        let gaps = Set(missing.map(\.sample))
        let lastUsedIndex = order.indices.filter { !gaps.contains(order[$0]) }.prefix(samples).last
        let takenCount = lastUsedIndex.map { $0 + 1 } ?? 0
        let needed = Set(
            order.prefix(SequentialTest.sampleCounts(upTo: order.count).first { $0 >= takenCount } ?? 0))
        return missing.count { needed.contains($0.sample) }
    }
}

extension Assessment {
    /// The difference and the worse end of its interval, with the sign that makes gains positive.
    private var gain: (estimate: Double, lowest: Double)? {
        interval.map { direction == .lower ? (-difference, -$0.upper) : (difference, $0.lower) }
    }

    /// A test of non-inferiority at 2.5 %, which is one half of the test for ``Verdict/equivalent``.
    var isNoWorseThanMargin: Bool {
        guard isTested, isIntervalNoWorse else { return false }
        guard let kernel, !kernel.isNoWorse(than: relativeMargin) else { return true }
        // A gain that the kernel distance does not share may be bias.
        return !kernel.isSurelyWorse && gain?.lowest ?? 0 <= 0
    }

    fileprivate var isIntervalNoWorse: Bool { gain.map { $0.lowest >= -margin } == true }

    /// Whether the whole interval lies beyond the margin, on its worse side.
    fileprivate var isWorseThanMargin: Bool {
        interval.map { direction == .lower ? $0.lower > margin : $0.upper < -margin } == true
    }

    /// The number of samples at which the interval, shrinking with 1/√N, would end at the margin, or at zero if the difference
    /// is beyond the margin. That gives about an even chance of a decision.
    func samplesForDecision(from samples: Int) -> Int? {
        guard let gain, let interval else { return nil }
        let distanceToWorseEnd = gain.estimate - gain.lowest
        let ratio =
            gain.estimate > -margin
            ? distanceToWorseEnd / (gain.estimate + margin)
            : (interval.upper - interval.lower - distanceToWorseEnd) / -gain.estimate
        let needed = (Double(samples) * ratio * ratio).rounded(.up)
        return needed < Double(Limits.videos) ? max(samples + 1, Int(needed)) : nil
    }
}

extension RegressionGate.Check: Encodable {
    private enum CodingKeys: String, CodingKey {
        case metric, variant, baseline, outcome, reason, samplesNeeded, differences
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric.id, forKey: .metric)
        try fields.encode(pair.variantID, forKey: .variant)
        try fields.encode(pair.baseline, forKey: .baseline)
        try fields.encode(outcome, forKey: .outcome)
        try fields.encodeIfPresent(reason, forKey: .reason)
        try fields.encodeIfPresent(samplesNeeded, forKey: .samplesNeeded)
        try assessment?.encode(to: encoder)
        if assessment == nil, !differences.isEmpty { try fields.encode(differences, forKey: .differences) }
    }
}
