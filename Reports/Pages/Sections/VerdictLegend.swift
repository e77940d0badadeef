import Analysis
import Statistics

/// Explains the verdicts and p values that a table has.
struct VerdictLegend {
    private let assessments: [Assessment]
    private let margin: String

    init(_ assessments: [Assessment], margins: Margins?, metrics: [MetricInfo]) {
        self.assessments = assessments
        margin = (margins ?? Margins()).words(for: metrics)
    }

    var sentences: [String] {
        [equivalence, correction, kernel, meaningOfUndecided].compactMap(\.self) + reasons
    }

    private var equivalence: String? {
        guard assessments.contains(where: \.isTested) else { return nil }
        return "Equivalent: the corrected interval lies within the margin, \(margin)."
    }

    private var correction: String? {
        guard assessments.contains(where: \.isTested) else { return nil }
        return
            "A difference counts if p < \(NumberFormat.exact(Comparison.level)), after the correction over all tests of the report."
    }

    private var kernel: String? {
        let names = assessments.filter(\.isTested).compactMap(\.kernel?.name).uniqued()
        guard !names.isEmpty else { return nil }
        return
            "For distribution metrics, the interval is that of the metric, but p is that of \(Phrase.list(names, last: "or"))."
    }

    private var meaningOfUndecided: String? {
        guard assessments.contains(where: { $0.verdict == .notEnoughData && $0.notTested == nil }) else {
            return nil
        }
        let meaning = "Undecided: neither a difference nor equivalence was shown."
        guard assessments.contains(where: \.isUndecidedDespiteInterval) else { return meaning }
        return meaning
            + " The printed intervals are not corrected, so they may still exclude zero or lie within the margin."
    }

    /// The reasons why some differences were not tested. Confounds are omitted, because they have their own caveats.
    private var reasons: [String] {
        let shortfalls = assessments.filter { !$0.isWithheld }.compactMap(\.notTested).grouped(by: \.reason)
        return shortfalls.compactMap { sameReason in
            sameReason.max { $0.needed ?? 0 < $1.needed ?? 0 }.map { "Not tested: \($0.text)." }
        }
    }
}

extension Assessment {
    /// The corrected p value as tables print it.
    package var pValueText: String {
        adjustedPValue.flatMap { isTested ? NumberFormat.pValue($0) : nil } ?? NumberFormat.missing
    }

    /// The verdict, in bold if it is a difference.
    var span: Span { verdict.isDifference ? .strong(words) : .text(words) }
}
