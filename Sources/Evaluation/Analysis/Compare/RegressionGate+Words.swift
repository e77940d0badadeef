import Statistics

/// The sentences in which `compare --fail-if-worse` reports the outcome of the gate.
extension RegressionGate {
    /// The outcome in words, such as `Failed: significantly worse in PSNR.`
    package var conclusion: String {
        func names(_ outcome: Outcome) -> String {
            Phrase.names(checks.filter { $0.outcome == outcome }.map(\.metric).uniqued())
        }
        if let obstacle { return "Undecided: \(obstacle). Run the whole plan to decide." }
        let margin = comparison.margins.words(for: checks.map(\.metric))
        guard !checks.isEmpty else { return "Undecided: there is no metric in which a model can be worse." }
        let flaws = Phrase.list(blockingDefects.map(\.title).uniqued())
        switch outcome {
        case .passed:
            let limit = samples.map { count in
                let rate = 100 * Self.unseenFailureRate(samples: count)
                return " \(CountText.text(count, "sample")) cannot rule out failures in "
                    + "\(NumberFormat.fixed(rate, decimals: rate < 3 ? 1 : 0)) % of videos."
            }
            return "Passed: no worse than the margin of \(margin) in \(names(.passed))." + (limit ?? "")
        case .failed:
            return
                "Failed: significantly worse in \(names(.failed)), and not shown to be within the margin of \(margin)."
        case .undecided where !blockingDefects.isEmpty:
            return "Undecided: the model cannot pass with \(flaws)."
        case .undecided:
            let advice =
                samplesNeeded.map { "About \($0) samples are needed." }
                ?? "More samples alone will not decide it."
            return "Undecided in \(names(.undecided)), with a margin of \(margin). \(advice)"
        }
    }

    /// Sentences that say what is wrong with the videos, why checks are undecided, what was skipped, and how tests are
    /// corrected.
    package var remarks: [String] {
        let flaws = defects.map {
            $0.text + ($0.isAllowed ? " This is allowed." : " --allow \($0.kind) accepts that.")
        }
        // The doubts say why a verdict is withheld.
        let reasonsForUndecided = checks.filter { $0.reason != obstacle && $0.assessment?.isWithheld != true }
            .grouped {
                [$0.reason, $0.samplesNeeded.map(String.init)]
            }.map { sameReason in
                let estimate = sameReason[0].samplesNeeded.map { " (about \($0) samples needed)" } ?? ""
                return
                    "\(Phrase.names(sameReason.map(\.metric).uniqued()).withCapital): \(sameReason[0].reason ?? "")\(estimate)."
            }
        let skippedAndCorrections: [String?] = [
            unchecked.isEmpty
                ? nil : "Not checked, because neither direction is better: \(Phrase.names(unchecked)).",
            unnamed.isEmpty ? nil : "Checked only if --metrics names them: \(Phrase.names(unnamed)).",
            comparison.newModels.isEmpty
                ? nil
                : "Not checked, because the baseline lacks them: \(Phrase.quoted(comparison.newModels)).",
            uninspected.isEmpty
                ? nil
                : "Not checked for blank or frozen videos, because the experiment has no events: \(Phrase.quoted(uninspected)).",
            extraSamples, correction,
        ]
        return flaws + comparison.doubts + reasonsForUndecided + comparison.groupingNotes
            + skippedAndCorrections.compactMap(\.self)
    }

    private var extraSamples: String? {
        let scoredSamples = comparison.run.content.scoredSamples
        let baselineSamples = comparison.baselineRun.content.scoredSamples
        let extra = comparison.pairs.map { pair in
            let model = comparison.run.content.variant(called: pair.variantID)?.id ?? ""
            let baseline = comparison.baselineRun.content.variant(called: pair.baseline)?.id ?? ""
            return scoredSamples[model]?.subtracting(baselineSamples[baseline] ?? []).count ?? 0
        }
        guard let most = extra.max(), most > 0, comparison.columns.allSatisfy({ $0.sequence == nil }) else {
            return nil
        }
        return "Not compared, because the baseline lacks them: \(CountText.text(most, "sample"))."
    }

    private var correction: String? {
        let assessments = checks.compactMap(\.assessment)
        guard assessments.contains(where: \.isTested) else { return nil }
        if assessments.contains(where: { $0.method == .confidenceSequence }) {
            return "To fail, the whole interval of the confidence sequence has to lie beyond the margin."
        }
        let correction = tests > 1 ? " after the correction over \(tests) tests" : ""
        return "To fail, a loss needs p < \(NumberFormat.exact(Comparison.level))\(correction)."
    }
}
