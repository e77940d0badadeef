import Statistics

// A test weighs a difference against its spread over the samples, which a table of means does not show. So a large difference
// can be undecided beside a small one that is significant.
extension PageSuite {
    private struct Difference {
        var contrast: VariantContrast
        var test: Assessment

        var size: Double { abs(test.difference) }

        /// The width of the interval of what was tested.
        var uncertainty: Double {
            (test.kernel?.interval ?? test.correctedInterval).map { $0.upper - $0.lower } ?? 0
        }
    }

    private struct Puzzle {
        var metric: MetricInfo
        var undecided: Difference
        var significant: Difference

        var ratio: Double { undecided.size / significant.size }

        var reason: String {
            guard undecided.uncertainty > significant.uncertainty else {
                guard let kernel = undecided.test.kernel else {
                    return "fewer samples agree on its direction"
                }
                return "the test uses \(kernel.name), which changes less"
            }
            if undecided.test.samples ?? 0 < significant.test.samples ?? 0 {
                return "it rests on fewer samples"
            }
            let isFarWider = undecided.uncertainty > 2 * significant.uncertainty
            return "its size varies \(isFarWider ? "much more" : "more") with the choice of samples"
        }
    }

    /// Explains the most striking such pair of a table; nil if it has none.
    ///
    /// - Parameters:
    ///   - quotesDifferences: whether the table has main effects instead of means.
    ///   - marked: the comparisons behind the marks of a metric.
    func reasonForPuzzlingMark(quotesDifferences: Bool, among marked: (MetricInfo) -> [VariantContrast])
        -> String?
    {
        let puzzles = metrics.compactMap { puzzle(in: $0, among: marked($0)) }.sorted { $0.ratio > $1.ratio }
        guard let first = puzzles.first else { return nil }
        func quote(_ difference: Difference) -> String {
            let contrast = difference.contrast
            if quotesDifferences {
                let component =
                    design.step(from: contrast.variants[0], to: contrast.baselines[0])?.component ?? ""
                return
                    "with \(component) (\(NumberFormat.signed(difference.test.difference, of: first.metric)))"
            }
            let removed = design.step(from: contrast.baselines[0], to: contrast.variants[0])?.component
            let cause =
                removed.map { isFactorial ? "from removing only \($0)" : "without \($0)" }
                ?? "for “\(labels[contrast.variants[0]])”"
            return "\(cause) (\(values(contrast, first.metric)))"
        }

        var text = "The change in \(name(first.metric)) \(quote(first.significant)) is significant. "
        text += "The larger change \(quote(first.undecided)) is undecided, because \(first.reason)."
        text += confirmation(of: first.undecided.test, in: first.metric)
        if puzzles.count > 1 {
            text += " There is a similar case in \(Phrase.names(puzzles.dropFirst().map(\.metric)))."
        }
        return text
    }

    private func puzzle(in metric: MetricInfo, among contrasts: [VariantContrast]) -> Puzzle? {
        let differences = contrasts.compactMap { contrast in
            test(contrast, metric).map { Difference(contrast: contrast, test: $0) }
        }
        let smallestFirst = differences.filter(\.test.isTested).sorted { $0.size < $1.size }
        guard let significant = smallestFirst.first(where: \.test.verdict.isDifference) else { return nil }
        let larger = smallestFirst.filter { $0.test.verdict == .notEnoughData && $0.size > significant.size }
        // A change in one factor is the easiest to find in the table.
        let planned = larger.filter {
            design.step(from: $0.contrast.baselines[0], to: $0.contrast.variants[0]) != nil
        }
        guard let undecided = planned.last ?? larger.last else { return nil }
        return Puzzle(metric: metric, undecided: undecided, significant: significant)
    }
}
