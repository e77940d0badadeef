import Statistics

// Findings about factors that were not shown to make a difference.
extension PageSuite {
    private struct Absence {
        var factor: Factor
        /// By the id of the metric.
        var equivalences: [String: Claim]
        var isTested: Bool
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

    /// Equivalence is not transitive, so it takes every pair of levels.
    private func absence(of factor: Factor) -> Absence? {
        let some = pairs(along: factor).filter { !isIdentical($0) }
        guard !some.isEmpty else { return nil }
        let isTested = metrics.contains { metric in some.contains { test($0, metric)?.isTested == true } }
        var absence = Absence(factor: factor, equivalences: [:], isTested: isTested)
        guard (factor == .systems ? design.variants.count : factor.levels.count) <= Self.mostPairedLevels
        else { return absence }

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

        let open = all.filter { $0.isTested && !isMostOfTheMetrics($0.equivalences.count) }.map(\.factor)
        if !open.isEmpty {
            let subject = Phrase.list(open.map(name(of:)), last: "or")
            findings.append(
                Finding(
                    kind: .undecided, title: "Not enough data",
                    text: "to tell whether \(subject) makes a difference on average.",
                    remark: largestGap(along: open) ?? ""))
        }

        let untested = all.filter { !$0.isTested }.map(\.factor)
        if !untested.isEmpty, let metric = metrics.first(where: { $0.direction != .neither }) ?? metrics.first
        {
            let scope = hasTests ? " for \(Phrase.list(untested.map(name(of:))))" : ""
            findings.append(
                Finding(
                    kind: .undecided, title: "No difference was tested\(scope):",
                    text: reasonForNoTest(in: metric) + ".", remark: largestGap(along: untested) ?? ""))
        }
        return findings
    }

    private func isMostOfTheMetrics(_ count: Int) -> Bool { 2 * count > metrics.count }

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

        let isBroad = isMostOfTheMetrics(common.count)
        let verb = factors.count == 1 ? "makes" : "make"
        return Finding(
            kind: isBroad ? .equivalent : .partlyEquivalent,
            title:
                "\(factors[0].kind == .model ? subject.withCapital : subject) \(verb) no practical difference to \(names(common))",
            text: "(within \(margin(of: common)) on average\(samples))." + rest + scope,
            remark: isBroad ? largestGap(along: factors) ?? "" : "", claims: claims)
    }

    /// Where to look first among the differences without a verdict; nil if none exceeds the metric's margin.
    private func largestGap(along factors: [Factor]) -> String? {
        var text: String?
        var largest = 1.0
        let quotable = metrics.filter { !context.report.isNoise($0) }
        for factor in factors {
            for pair in pairs(along: factor) where shows(pair) {
                for metric in quotable {
                    guard let test = test(pair, metric), test.verdict == .notEnoughData,
                        metric.size(of: test) > largest
                    else { continue }
                    largest = metric.size(of: test)
                    let ends = (pair.baselines + pair.variants).map { name(of: $0, along: factor) }
                    let cause =
                        factor.kind == .component ? "without \(factor.name)" : "from \(ends[0]) to \(ends[1])"
                    let outlier =
                        test.dominantSample.map { ", mostly from one sample (\(Phrase.abridged($0)))" } ?? ""
                    text =
                        "Largest gap, possibly chance: \(name(metric)) \(values(pair, metric)) \(cause)"
                        + "\(context(of: pair.baselines[0], besides: factor))\(outlier)."
                }
            }
        }
        return text
    }
}
