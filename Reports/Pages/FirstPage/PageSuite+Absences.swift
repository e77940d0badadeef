import Analysis
import Statistics

// Findings about factors that were not shown to make a difference.
extension PageSuite {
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
        finding.factor = factor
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

    /// The comparisons that decide whether a factor matters. Equivalence is not transitive, so that takes every pair of levels.
    /// In a factorial design, it takes the main effect.
    private func decidingContrasts(of factor: Factor) -> [VariantContrast] {
        if isFactorial, factor.kind == .component {
            let average = VariantContrast(design.steps.filter { $0.factor == factor.name })
            if metrics.contains(where: { test(average, $0) != nil }) { return [average] }
        }
        return pairs(along: factor, isComplete: canPairAllLevels(of: factor))
    }

    /// One for each metric in which some comparison along the factor is undecided.
    func openQuestions(along factor: Factor) -> [OpenQuestion] {
        let compared = decidingContrasts(of: factor).filter { !isIdentical($0) }
        // The pairs that were left out may differ by more than these.
        let omitted: [Assessment?] = canPairAllLevels(of: factor) ? [] : [nil]
        let ofMeans = context.videoMetrics
        return metrics.compactMap { metric in
            let printed = compared.filter(\.isPair).compactMap { pair in
                context.report.comparisons.assessment(
                    of: pair.variants[0], against: pair.baselines[0], in: metric.id)
            }
            return OpenQuestion(
                compared.map { test($0, metric) } + omitted, printed: printed.compactMap(\.interval),
                in: metric, isOfMeans: ofMeans.contains(metric))
        }
    }

    /// A line for each component that was only removed together with others.
    var confoundedComponents: [Finding] {
        guard !isBlock else { return [] }
        let tested = testedFactors
        let components = design.factors.filter { $0.kind == .component && $0.levels.count > 1 }
        return components.filter { !tested.contains($0) }.map { factor in
            Finding(
                kind: .undecided, title: "\(name(of: factor)): not measured on its own.",
                text: "No two variants differ only in it.", factor: factor)
        }
    }

    /// The line of a factor without a significant effect; nil if its videos are identical, if nothing was scored, or if every verdict is withheld.
    func absence(of factor: Factor) -> Finding? {
        let distinct = pairs(along: factor).filter { !isIdentical($0) }
        guard !distinct.isEmpty, !metrics.isEmpty else { return nil }
        let isTested = metrics.contains { metric in distinct.contains { test($0, metric)?.isTested == true } }

        // A finding above has said why.
        let isWithheld = metrics.allSatisfy { !confounds(in: $0).isEmpty }
        guard isTested || !isWithheld || factor.kind == .component else { return nil }

        var finding = isTested ? noEffect(of: factor) : notTested(factor)
        finding.factor = factor
        return finding
    }

    private func subject(_ factor: Factor) -> String {
        factor.kind == .model ? name(of: factor).withCapital : name(of: factor)
    }

    private func notTested(_ factor: Factor) -> Finding {
        // A defect explains only the metrics that reward it, and those of single videos need the fewest samples.
        let directed = metrics.filter { $0.direction != .neither }
        let sound = directed.filter { confounds(in: $0).isEmpty }
        let candidates = sound.filter(context.videoMetrics.contains) + sound + directed + metrics
        let reason = reasonForNoTest(in: candidates[0])
        let factors = testedFactors
        if factors.count == 1, factor.kind != .component, !isBlock {
            return Finding(kind: .undecided, title: "No difference was tested:", text: reason + ".")
        }
        let isReasonSaid = !hasTests && factor != factors.first
        return Finding(
            kind: .undecided, title: "\(subject(factor)): not tested.",
            text: isReasonSaid ? "" : reason.withCapital + ".")
    }

    private func noEffect(of factor: Factor) -> Finding {
        let contrasts = decidingContrasts(of: factor)
        let covered = VariantContrast(
            variants: contrasts.flatMap(\.variants), baselines: contrasts.flatMap(\.baselines))
        let equivalent = metrics.filter { metric in
            canPairAllLevels(of: factor) && contrasts.allSatisfy { test($0, metric)?.verdict == .equivalent }
        }
        let questions = openQuestions(along: factor)

        var claims = equivalent.map { metric in
            Claim(.equivalent, covered, in: metric, tests: contrasts.compactMap { test($0, metric) })
        }
        // The samples that a variant lacks may be its worst.
        let fewest = claims.compactMap(\.samples).min() ?? content.suite.samples
        let lacksSamples = content.stopping == nil && fewest < content.suite.samples
        let samples = lacksSamples ? " over \(CountText.text(fewest, "shared sample"))" : ""
        let isOneRemoval = factor.kind == .component && contrasts.count == 1

        if questions.isEmpty, !equivalent.isEmpty {
            var text = "(within \(margin(of: equivalent)) on average\(samples))."
            if isOneRemoval, covered.isPair,
                let levels = otherLevels(of: covered.baselines[0], besides: factor)
            {
                text += " It was removed with \(levels)."
            }
            let others = metrics.filter { !equivalent.contains($0) }
            if !others.isEmpty { text += " That is not shown for \(names(others))." }
            return Finding(
                kind: .equivalent,
                title: "\(subject(factor)) makes no practical difference to \(names(equivalent))", text: text,
                claims: claims)
        }

        claims += questions.map { question in
            Claim(
                kind: .undecided, metrics: [question.metric.id], variants: covered.variants.uniqued(),
                baselines: covered.baselines.uniqued(), samples: question.samples, bound: question.bound,
                samplesNeeded: question.samplesNeeded)
        }
        var text = clearestGap(along: factor) ?? ""
        // A blank model, say, has no test, so equivalence cannot be claimed for all.
        if questions.isEmpty { text = "The tested pairs are equivalent, but not every pair could be tested." }
        let isChoiceOfModel = factor.kind == .model && !isBlock
        var title =
            isChoiceOfModel
            ? "Which \(context.noun) is better is undecided." : "\(subject(factor)): undecided."
        if !equivalent.isEmpty, !questions.isEmpty {
            let open = questions.map(\.metric)
            title =
                "\(subject(factor)): no practical difference in \(namesOrCount(equivalent))\(samples); "
                + "\(namesOrCount(open)) \(open.count == 1 ? "is" : "are") undecided."
        }
        return Finding(kind: .undecided, title: title, text: text, claims: claims)
    }

    private func namesOrCount(_ metrics: [MetricInfo]) -> String {
        metrics.count > 3 ? "\(metrics.count) metrics" : names(metrics)
    }

    private struct Gap {
        var contrast: VariantContrast
        var metric: MetricInfo
        var test: Assessment
    }

    /// Where to look first among the differences without a verdict; nil if there is none.
    ///
    /// Gaps are compared by their t value. By their size, the noisiest metric would nearly always have the largest.
    private func clearestGap(along factor: Factor) -> String? {
        let quotable = metrics.filter { !context.report.isNoise($0) }
        let contrasts = pairs(along: factor)
        var gaps: [Gap] = []
        for contrast in contrasts where shows(contrast) {
            for metric in quotable {
                guard let test = test(contrast, metric), test.verdict == .notEnoughData, test.difference != 0
                else { continue }
                gaps.append(Gap(contrast: contrast, metric: metric, test: test))
            }
        }
        func rank(_ gap: Gap) -> [Double] { [gap.test.clarity, gap.metric.size(of: gap.test)] }
        guard var gap = gaps.max(by: { rank($0).lexicographicallyPrecedes(rank($1)) }) else { return nil }

        // A factorial design quotes a single pair only if its main effect would hide much of the gap.
        if let average = decidingContrasts(of: factor).first, !average.isPair,
            let effect = test(average, gap.metric),
            abs(gap.test.difference) < 1.5 * abs(effect.difference)
        {
            gap = Gap(contrast: average, metric: gap.metric, test: effect)
        }
        let ends = (gap.contrast.variants + gap.contrast.baselines).map { name(of: $0, along: factor) }
        var sides = factor.kind == .component ? "without it" : "with \(ends[0]) than with \(ends[1])"
        if contrasts.count > 1, gap.contrast.isPair { sides += context(of: gap.contrast, along: factor) }
        let direction = gap.test.difference < 0 ? "lower" : "higher"
        return "\(name(gap.metric).withCapital) is \(direction) \(sides) \(extent(of: gap))."
    }

    /// `in 9 of 10 samples`. A distribution metric has no such count, and a gap that most samples lack shows only in the means.
    private func extent(of gap: Gap) -> String {
        let means = "(\(values(gap.contrast.reversed, gap.metric, separator: " against ")))"
        let bySample = pairedScores(gap.contrast, gap.metric).grouped(by: \.sample)
        guard !bySample.isEmpty else { return means }

        let agreeing = bySample.count { clusters in
            clusters.flatMap(\.differences).reduce(0, +) * gap.test.difference > 0
        }
        let count = "in \(agreeing) of \(CountText.text(bySample.count, "sample"))"
        return 2 * agreeing > bySample.count ? count : "\(means), but only \(count)"
    }
}
