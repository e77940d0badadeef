import Statistics

// Findings about factors that were not shown to make a difference.
extension PageSuite {
    private struct Absence {
        var factor: Factor
        /// By the id of the metric.
        var equivalences: [String: Claim]
        var testedMetrics: Int

        var isTested: Bool { testedMetrics > 0 }
        /// Otherwise the main news is that too much is undecided.
        var isMostlyEquivalent: Bool { 2 * equivalences.count > testedMetrics }
    }

    private func isIdentical(_ pair: VariantContrast) -> Bool {
        metrics.lazy.compactMap { test(pair, $0) }.first?.isIdentical == true
    }

    func identicalVideos(along factor: Factor) -> Finding? {
        let all = pairs(along: factor)
        let identical = all.filter(isIdentical)
        guard let first = identical.first else { return nil }

        let ids = first.baselines + identical.filter { $0.baselines == first.baselines }.flatMap(\.variants)
        let subject = Phrase.list(ids.map { labels[$0] }, atMost: 3, of: context.rowNoun)
        var finding = Finding(
            kind: .identical, title: "\(subject) have identical videos,", text: "so nothing was compared.")
        if factor.kind != .model {
            finding.title = "\(name(of: factor)) had no effect\(identical == all ? "" : " in some variants"):"
            finding.text = "\(subject) have identical videos."
        }
        finding.claims = identical.map {
            Claim(kind: .identical, variants: $0.variants, baselines: $0.baselines)
        }
        return finding
    }

    private func canPairAllLevels(of factor: Factor) -> Bool {
        (factor == .systems ? design.variants.count : factor.levels.count) <= Self.mostPairedLevels
    }

    /// Equivalence is not transitive, so it takes every pair of levels.
    private func absence(of factor: Factor) -> Absence? {
        let some = pairs(along: factor).filter { !isIdentical($0) }
        guard !some.isEmpty else { return nil }
        let tested = metrics.count { metric in some.contains { test($0, metric)?.isTested == true } }
        var absence = Absence(factor: factor, equivalences: [:], testedMetrics: tested)
        guard canPairAllLevels(of: factor) else { return absence }

        let all = pairs(along: factor, isComplete: true)
        let covered = VariantContrast(variants: all.flatMap(\.variants), baselines: all.flatMap(\.baselines))
        for metric in metrics where all.allSatisfy({ test($0, metric)?.verdict == .equivalent }) {
            absence.equivalences[metric.id] = Claim(
                .equivalent, covered, in: metric, tests: all.compactMap { test($0, metric) })
        }
        return absence
    }

    func absences(of factors: [Factor]) -> [Finding] {
        let all = factors.compactMap(absence)
        let equivalent = all.filter { !$0.equivalences.isEmpty }
        var findings = equivalent.grouped { Set($0.equivalences.keys) }.map(equivalence)

        let open = all.filter { $0.isTested && !$0.isMostlyEquivalent }.map(\.factor)
        if !open.isEmpty { findings.append(undecided(along: open)) }

        let untested = all.filter { !$0.isTested }.map(\.factor)
        if !untested.isEmpty, let metric = metrics.first(where: { $0.direction != .neither }) ?? metrics.first
        {
            let scope = hasTests || isBlock ? " for \(Phrase.list(untested.map(name(of:))))" : ""
            findings.append(
                Finding(
                    kind: .undecided, title: "No difference was tested\(scope):",
                    text: reasonForNoTest(in: metric) + ".", remark: clearestGap(along: untested) ?? ""))
        }
        return findings
    }

    /// One for each metric in which some comparison along these factors is undecided.
    func openQuestions(along factors: [Factor]) -> [OpenQuestion] {
        let all = factors.flatMap { pairs(along: $0, isComplete: canPairAllLevels(of: $0)) }
        let compared = all.filter { !isIdentical($0) }
        // The pairs that were left out may differ by more than these.
        let omitted: [Assessment?] = factors.allSatisfy(canPairAllLevels) ? [] : [nil]
        let ofMeans = context.videoMetrics
        return metrics.compactMap { metric in
            let printed = compared.filter(\.isPair).compactMap { pair in
                context.report.comparisons.assessment(
                    of: pair.variants[0], against: pair.baselines[0], in: metric.id)
            }
            return OpenQuestion(
                compared.map { test($0, metric) } + omitted, printed: printed.compactMap(\.interval),
                in: metric,
                isOfMeans: ofMeans.contains(metric))
        }
    }

    private func undecided(along factors: [Factor]) -> Finding {
        let questions = openQuestions(along: factors)
        let quoted = questions.prefix(2)
        var sentences = [
            "to tell whether \(Phrase.list(factors.map(name(of:)), last: "or")) makes a difference on average."
        ]
        let bounds = quoted.compactMap { question in
            question.boundText.map { "\($0) in \(name(question.metric))" }
        }
        if !bounds.isEmpty { sentences.append("Differences above \(Phrase.list(bounds)) are ruled out.") }

        let estimated = questions.filter { $0.samplesNeeded != nil }
        if let most = estimated.compactMap(\.samplesNeeded).max() {
            let others = questions.count - estimated.count
            let scope = others == 0 ? "" : " \(names(estimated.map(\.metric)))"
            sentences.append("About \(most) samples would decide\(scope), or fewer if differences are large.")
        }

        let all = factors.flatMap { pairs(along: $0) }
        let claims = questions.map { question in
            Claim(
                kind: .undecided, metrics: [question.metric.id], variants: all.flatMap(\.variants).uniqued(),
                baselines: all.flatMap(\.baselines).uniqued(), samples: question.samples,
                bound: question.bound,
                samplesNeeded: question.samplesNeeded)
        }
        return Finding(
            kind: .undecided, title: "Not enough data", text: sentences.joined(separator: " "),
            remark: clearestGap(along: factors) ?? "", claims: claims)
    }

    /// - Parameter absences: of factors that are equivalent in the same metrics.
    private func equivalence(of absences: [Absence]) -> Finding {
        let common = metrics.filter { absences[0].equivalences[$0.id] != nil }
        let factors = absences.map(\.factor)
        let subject = Phrase.list(factors.map(name(of:)), atMost: 3, of: "factor")
        let removals = factors.filter { $0.kind == .component }.compactMap { factor -> String? in
            let tested = pairs(along: factor)
            guard tested.count == 1 else { return nil }
            return otherLevels(of: tested[0].baselines[0], besides: factor).map {
                "\(factor.name) with \($0)"
            }
        }
        let scope = removals.isEmpty ? "" : " Tested: \(removals.joined(separator: "; "))."
        let claims = absences.flatMap { absence in common.compactMap { absence.equivalences[$0.id] } }
        // The samples that a variant lacks may be its worst.
        let fewest = claims.compactMap(\.samples).min() ?? 0
        let lacksSamples = content.stopping == nil && fewest < content.suite.samples
        let samples = lacksSamples ? " over \(CountText.text(fewest, "shared sample"))" : ""
        let others = metrics.filter { !common.contains($0) }
        let rest = others.isEmpty ? "" : " That is not shown for \(names(others))."

        let isBroad = absences.allSatisfy(\.isMostlyEquivalent)
        let verb = factors.count == 1 ? "makes" : "make"
        return Finding(
            kind: isBroad ? .equivalent : .partlyEquivalent,
            title:
                "\(factors[0].kind == .model ? subject.withCapital : subject) \(verb) no practical difference to \(names(common))",
            text: "(within \(margin(of: common)) on average\(samples))." + rest + scope,
            remark: isBroad ? clearestGap(along: factors) ?? "" : "", claims: claims)
    }

    /// Where to look first among the differences without a verdict; nil if all are small.
    ///
    /// Gaps are compared by their t value. By their size, the noisiest metric would nearly always have the largest.
    private func clearestGap(along factors: [Factor]) -> String? {
        struct Gap {
            var factor: Factor
            var pair: VariantContrast
            var metric: MetricInfo
            var test: Assessment
        }
        let quotable = metrics.filter { !context.report.isNoise($0) }
        var gaps: [Gap] = []
        for factor in factors {
            for pair in pairs(along: factor) where shows(pair) {
                for metric in quotable {
                    guard let test = test(pair, metric), test.verdict == .notEnoughData else { continue }
                    gaps.append(Gap(factor: factor, pair: pair, metric: metric, test: test))
                }
            }
        }
        func rank(_ gap: Gap) -> [Double] { [gap.test.clarity, gap.metric.size(of: gap.test)] }
        // Half the margin is where equivalence becomes unlikely.
        guard let gap = gaps.max(by: { rank($0).lexicographicallyPrecedes(rank($1)) }),
            gap.metric.size(of: gap.test) > 0.5
        else { return nil }

        let ends = (gap.pair.baselines + gap.pair.variants).map { name(of: $0, along: gap.factor) }
        let cause =
            gap.factor.kind == .component ? "without \(gap.factor.name)" : "from \(ends[0]) to \(ends[1])"
        let outlier =
            gap.test.dominantSample.map { ", mostly from one sample (\(Phrase.abridged($0)))" } ?? ""
        let needed =
            context.videoMetrics.contains(gap.metric)
            ? gap.test.samplesToConfirm : gap.test.samplesToConfirmSets
        let advice = needed.map { " If it is real, about \($0) samples would show it." } ?? ""
        return "Clearest gap, possibly chance: \(name(gap.metric)) \(values(gap.pair, gap.metric)) \(cause)"
            + "\(context(of: gap.pair.baselines[0], besides: gap.factor))\(outlier).\(advice)"
    }
}
