import Statistics

/// Decides whether a model may replace its baseline: in every metric, it has to be shown no worse than the margin.
package struct RegressionGate: Sendable {
    /// From best to worst.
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
        /// nil if the metric could not be compared.
        package let assessment: Assessment?
        package fileprivate(set) var outcome = Outcome.undecided
        /// Why it is undecided.
        package fileprivate(set) var reason: String?
        /// About how many samples would decide it, if the difference and its spread stay as they are.
        package fileprivate(set) var samplesNeeded: Int?
    }

    package let comparison: RunComparison
    package let checks: [Check]
    /// Metrics without a better direction, which cannot fail.
    package let unchecked: [MetricInfo]

    /// - Parameter ids: the metrics to check; nil for all of the baseline's. The new run cannot pass by leaving one out.
    package init(_ comparison: RunComparison, metrics ids: [String]? = nil) {
        let baseline = comparison.baselineRun
        let metrics =
            ids.map { ids in
                (baseline.content.metrics + comparison.run.content.metrics).uniqued(by: \.id).filter {
                    ids.contains($0.id)
                }
            } ?? baseline.content.metrics.filter(Self.isMeasured(in: baseline))
        let directed = metrics.filter { $0.direction != .neither }
        self.comparison = comparison
        unchecked = metrics.filter { $0.direction == .neither }
        let compared = comparison.pairs.flatMap { pair in directed.map { Check($0, of: pair, in: comparison) }
        }
        let incomparable = comparison.apart.flatMap { apart in
            directed.map {
                Check(
                    metric: $0, pair: .init(system: apart.system, baseline: apart.baseline), assessment: nil,
                    reason: apart.reason)
            }
        }
        checks = compared + incomparable
    }

    /// A metric that every video skips, for example for lack of prompts, was never a requirement.
    private static func isMeasured(in report: Report) -> (MetricInfo) -> Bool {
        { metric in
            report.aggregates.all.contains { $0.metric == metric.id } || metric.unavailable != nil
                || report.content.scores.contains { $0.metric == metric.id && $0.status == .failed }
                || report.content.setGaps.contains { $0.metric == metric.id && $0.isFailure }
        }
    }

    /// The worst outcome of all checks; undecided if there is none.
    package var outcome: Outcome {
        Outcome.allCases.last { outcome in checks.contains { $0.outcome == outcome } } ?? .undecided
    }

    /// About how many samples would decide all undecided checks; nil if more samples would not help.
    package var samplesNeeded: Int? {
        let open = checks.filter { $0.outcome == .undecided }.map(\.samplesNeeded)
        return outcome == .undecided && !open.contains(nil) ? open.compactMap(\.self).max() : nil
    }
}

extension RegressionGate.Check {
    fileprivate init(_ metric: MetricInfo, of pair: RunComparison.Pair, in comparison: RunComparison) {
        let finding = comparison.findings.first {
            $0.metric == metric.id && $0.category == nil && $0.system == pair.system
                && $0.baseline == pair.baseline
        }
        self.init(metric: metric, pair: pair, assessment: finding?.assessment)
        guard let assessment else {
            reason =
                comparison.gaps.first { $0.metric == metric.id }?.reason
                ?? "the models have no values for the same videos"
            return
        }
        let missing = Self.missingVideos(in: metric, of: pair, comparison, samples: assessment.samples ?? 0)
        if assessment.lead < 0, !assessment.isNoWorseThanMargin {
            outcome = .failed
        } else if missing > 0 {
            reason = "\(CountText.text(missing, "video")) failed or missing in only one of the models"
        } else if assessment.isNoWorseThanMargin {
            outcome = .passed
        } else {
            reason = assessment.notTested?.text ?? "the interval reaches beyond the margin"
            let estimate = assessment.samplesForDecision(
                from: assessment.samples ?? comparison.run.content.suite.samples)
            samplesNeeded = [estimate, assessment.notTested?.needed].compactMap(\.self).max()
        }
    }

    /// The videos that the pairs leave out, although they could be the model's worst: those that it lacks, and those that failed
    /// on one side. Seeds that it was not run with do not count.
    ///
    /// - Parameter samples: how many the test has used.
    private static func missingVideos(
        in metric: MetricInfo, of pair: RunComparison.Pair, _ comparison: RunComparison, samples: Int
    ) -> Int {
        struct Video: Hashable {
            var sample: String
            var seed: UInt64?
        }
        let model = comparison.run.content.system(called: pair.system)
        let baseline = comparison.baselineRun.content.system(called: pair.baseline)
        let seeds = Set(model?.seeds ?? []).intersection(baseline?.seeds ?? [])
        // Finished videos have only the seeds that their files have, so a seed that they lack entirely is missing, too.
        let isGenerated = model?.weights != nil
        func videos(of system: System?, in report: Report, _ status: ReportContent.Status) -> Set<Video> {
            let scores = report.content.scores.filter {
                $0.metric == metric.id && $0.video.system == system?.id && $0.status == status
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
        guard let rule = comparison.run.content.stopping ?? comparison.baselineRun.content.stopping else {
            return missing.count
        }
        // Samples after the end of the test were never needed. Each gap before it has moved that end by a sample.
        let gaps = Set(missing.map(\.sample))
        let end = rule.order.indices.filter { !gaps.contains(rule.order[$0]) }.prefix(samples).last ?? -1
        let needed = Set(rule.order.prefix(rule.sampleCounts.first { $0 > end } ?? 0))
        return missing.count { needed.contains($0.sample) }
    }
}

extension Assessment {
    /// The difference and the worse end of its interval, with the sign that makes gains positive.
    private var gain: (estimate: Double, lowest: Double)? {
        interval.map { direction == .lower ? (-difference, -$0.upper) : (difference, $0.lower) }
    }

    /// A test of non-inferiority at 2.5 %, which is one half of the test for ``Verdict/equivalent``.
    var isNoWorseThanMargin: Bool { isTested && gain.map { $0.lowest >= -margin } == true }

    /// The number of samples at which the interval, shrinking with 1/√N, would end at the margin, or at zero if the difference
    /// is beyond the margin. That gives about an even chance of a decision.
    func samplesForDecision(from samples: Int) -> Int? {
        guard let gain, let interval else { return nil }
        let reach = gain.estimate - gain.lowest
        let ratio =
            gain.estimate > -margin
            ? reach / (gain.estimate + margin) : (interval.upper - interval.lower - reach) / -gain.estimate
        let needed = (Double(samples) * ratio * ratio).rounded(.up)
        return needed < Double(Limits.videos) ? max(samples + 1, Int(needed)) : nil
    }
}

extension RegressionGate.Check: Encodable {
    private enum CodingKeys: String, CodingKey {
        case metric, variant, baseline, outcome, reason, samplesNeeded
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric.id, forKey: .metric)
        try fields.encode(pair.system, forKey: .variant)
        try fields.encode(pair.baseline, forKey: .baseline)
        try fields.encode(outcome, forKey: .outcome)
        try fields.encodeIfPresent(reason, forKey: .reason)
        try fields.encodeIfPresent(samplesNeeded, forKey: .samplesNeeded)
        try assessment?.encode(to: encoder)
    }
}
