import Analysis
import Statistics

/// Explains the verdicts and p values that a table has.
struct VerdictLegend {
    private let assessments: [Assessment]
    private let margin: String
    private var isJoint = false

    init(_ assessments: [Assessment], margins: Margins?, metrics: [MetricInfo]) {
        self.assessments = assessments
        margin = (margins ?? Margins()).words(for: metrics)
    }

    /// For the tests of ``Evidence``.
    init(joint assessments: [Assessment], margins: Margins, metrics: [MetricInfo]) {
        self.init(assessments, margins: margins, metrics: metrics)
        isJoint = true
    }

    init(_ assessments: [Assessment], of content: ReportContent, metrics: [MetricInfo]) {
        self.init(joint: assessments, margins: content.pageMargins, metrics: metrics)
    }

    var sentences: [String] { [equivalence, correction, kernel, openVerdicts].compactMap(\.self) + reasons }

    private var equivalence: String? {
        guard assessments.contains(where: \.isTested) else { return nil }
        return
            "Equivalent: the \(isJoint ? "corrected" : "confidence") interval lies within the margin, \(margin)."
    }

    var correction: String? {
        let sizes = Set(assessments.filter(\.isTested).map(\.tests)).sorted()
        guard let largest = sizes.last else { return nil }
        let rule = "A difference counts if p < \(NumberFormat.exact(Comparison.level))"
        guard !isJoint else { return "\(rule), after the correction over all tests of the report." }
        guard !assessments.contains(where: { $0.method == .confidenceSequence }) else {
            let family = "the \(Phrase.list(sizes.map(String.init), last: "or")) comparisons of each metric"
            return
                "\(rule). Intervals and p values come from a confidence sequence, which allows for repeated "
                + (largest > 1 ? "tests, with Bonferroni's correction over \(family)." : "tests.")
        }
        guard largest > 1 else { return "\(rule); each metric has one test, so p needs no correction." }
        let counts = Phrase.list(sizes.map(String.init), last: "or")
        return "\(rule), after Holm's correction over \(counts) tests in each metric."
    }

    private var kernel: String? {
        let names = assessments.filter(\.isTested).compactMap(\.kernel?.name).uniqued()
        guard !names.isEmpty else { return nil }
        return
            "For distribution metrics, the interval is that of the metric, but p is that of \(Phrase.list(names, last: "or"))."
    }

    private var openVerdicts: String? {
        guard assessments.contains(where: { $0.verdict == .notEnoughData && $0.notTested == nil }) else {
            return nil
        }
        let meaning = "Undecided: neither a difference nor equivalence was shown."
        guard assessments.contains(where: \.isUndecidedDespiteInterval) else { return meaning }
        return meaning + " The printed intervals are not corrected, so they may still exclude zero."
    }

    private var reasons: [String] {
        let shortfalls = assessments.compactMap(\.notTested).grouped(by: \.reason)
        return shortfalls.compactMap { alike in
            alike.max { $0.needed ?? 0 < $1.needed ?? 0 }.map { "Not tested: \($0.text)." }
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
