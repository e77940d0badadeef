import Analysis
import Statistics

// Findings about factors that were not shown to make a difference. A factor is something that the experiment varies, such as
// `steps`, and its levels are its values.
//
// There are four cases: the videos are identical, the levels are equivalent, the tests are undecided, or nothing could be
// tested.
extension PageTestSet {
    private func isIdentical(_ pair: VariantContrast) -> Bool {
        metrics.lazy.compactMap { test(pair, $0) }.first?.isIdentical == true
    }

    func identicalVideos(along factor: Factor) -> Finding? {
        let all = pairs(along: factor)
        let identical = all.filter(isIdentical)
        guard let first = identical.first else { return nil }

        let ids = first.baselines + identical.filter { $0.baselines == first.baselines }.flatMap(\.variants)
        let subject = Phrase.list(ids.map { name(of: $0) }, atMost: 3, of: context.rowNoun)
        var finding = Finding(
            kind: .identical, title: "\(subject) have identical videos,",
            text: identical == all ? "so nothing was compared." : "so there is nothing to test between them.")
        finding.factor = factor
        if factor.kind != .model {
            finding.title =
                "\(self.subject(factor)) had no effect\(identical == all ? "" : " in some variants"):"
            finding.text = "\(subject) have identical videos."
        }
        finding.claims = identical.map {
            Claim(kind: .identical, variants: $0.variants, baselines: $0.baselines)
        }
        return finding
    }

    private func canPairAllLevels(of factor: Factor) -> Bool {
        (factor == .variants ? design.variants.count : factor.levels.count) <= Self.mostPairedLevels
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

    /// Returns an open question for each metric in which some comparison along the factor is undecided.
    func openQuestions(along factor: Factor) -> [OpenQuestion] {
        let compared = decidingContrasts(of: factor).filter { !isIdentical($0) }
        // The pairs that were left out may differ by more than these.
        let omitted: [Assessment?] = canPairAllLevels(of: factor) ? [] : [nil]
        return metrics.compactMap { metric in
            let printed = compared.filter(\.isPair).compactMap { pair in
                context.report.comparisons.assessment(
                    of: pair.variants[0], against: pair.baselines[0], in: metric.id)
            }
            return OpenQuestion(
                compared.map { test($0, metric) } + omitted, printed: printed.compactMap(\.interval),
                in: metric)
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

    /// The line of a factor without a significant effect; nil if its videos are identical, if nothing was scored, or if every
    /// verdict on a setting is withheld.
    func absence(of factor: Factor) -> Finding? {
        let distinct = pairs(along: factor).filter { !isIdentical($0) }
        guard !distinct.isEmpty, !metrics.isEmpty else { return nil }
        let isTested = metrics.contains { metric in distinct.contains { test($0, metric)?.isTested == true } }

        let isWithheld = metrics.allSatisfy { !confounds(in: $0).isEmpty }
        guard isTested || !isWithheld || [.component, .model].contains(factor.kind) else { return nil }

        var finding = isTested ? noEffect(of: factor) : notTested(factor, isExplainedAbove: isWithheld)
        finding.factor = factor
        var sentences = [finding.text]
        if factor.isOfModels {
            sentences += [choiceByRank(along: factor)].compactMap(\.self)
        } else if factor.kind == .checkpoint, isTested, finding.kind == .undecided {
            sentences += bestMeans(along: factor)
        }
        finding.text = sentences.filter { !$0.isEmpty }.joined(separator: " ")
        return finding
    }

    private func subject(_ factor: Factor) -> String {
        if factor.isOfModels {
            let names = design.variants.map(\.id).filter { competes($0, along: factor) }.map { name(of: $0) }
            return "The choice between \(Phrase.list(names, atMost: 4, of: context.rowNoun))"
        }
        let isPhrase = factor.kind == .model || factor.name == VariantSetting.weights
        return isPhrase ? name(of: factor).withCapital : name(of: factor)
    }

    private func notTested(_ factor: Factor, isExplainedAbove: Bool) -> Finding {
        guard !isExplainedAbove else {
            return Finding(
                kind: .undecided, title: "\(subject(factor)): not tested,", text: "for the reason above.")
        }
        // A defect explains only the metrics that reward it, and those of single videos need the fewest samples.
        let directed = metrics.filter { $0.direction != .neither }
        let unconfounded = directed.filter { confounds(in: $0).isEmpty }
        let candidates =
            unconfounded.filter(context.videoMetrics.contains) + unconfounded + directed + metrics
        // That a metric has failed for a variant does not explain the others.
        let scored = candidates.first { metric in competitorIDs.count { mean($0, metric) != nil } > 1 }
        let reason = reasonForNoTest(in: scored ?? candidates[0])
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
        let allContrasts = VariantContrast(
            variants: contrasts.flatMap(\.variants), baselines: contrasts.flatMap(\.baselines))
        let equivalent = metrics.filter { metric in
            canPairAllLevels(of: factor) && contrasts.allSatisfy { test($0, metric)?.verdict == .equivalent }
        }
        let questions = openQuestions(along: factor)

        var claims = equivalent.map { metric in
            Claim(.equivalent, allContrasts, in: metric, tests: contrasts.compactMap { test($0, metric) })
        }
        let untested = metrics.filter { metric in !contrasts.contains { test($0, metric)?.isTested == true } }
        let gap = untested.isEmpty ? "" : " Not tested: \(Phrase.names(untested))."
        if questions.isEmpty, !equivalent.isEmpty {
            let scope =
                equivalent == metrics && metrics.count > 1 ? "any metric of the table" : names(equivalent)
            var condition = ""
            if factor.kind == .component, allContrasts.isPair,
                let levels = otherLevels(of: allContrasts.baselines[0], besides: factor)
            {
                condition = " (\(levels))"
            }
            return Finding(
                kind: .equivalent, title: "\(subject(factor)) makes no practical difference",
                text: "to \(scope)\(condition)." + gap, claims: claims)
        }

        claims += questions.map { question in
            Claim(
                kind: .undecided, metrics: [question.metric.id], variants: allContrasts.variants.uniqued(),
                baselines: allContrasts.baselines.uniqued(), samples: question.samples, bound: question.bound,
                samplesNeeded: question.samplesNeeded)
        }
        // A blank model, say, has no test, so nothing can be said about all.
        let hasUntestedPairs = contrasts.contains { contrast in
            !metrics.contains { test(contrast, $0)?.isTested == true }
        }
        var text = "No difference is significant"
        if hasUntestedPairs || !untested.isEmpty { text = "No tested difference is significant" }
        if questions.isEmpty {
            text = "The tested pairs are equivalent, but not every pair was tested"
        } else if equivalent.isEmpty {
            text += ", but there may be one that matters"
        } else {
            text += ", but there may be one that matters in \(names(questions.map(\.metric)))"
        }
        let isChoiceOfModel = factor == .variants && !isBlock
        let title =
            isChoiceOfModel
            ? "Which \(context.noun) is better is undecided." : "\(subject(factor)): undecided."
        return Finding(kind: .undecided, title: title, text: text + "." + gap, claims: claims)
    }
}
