import Analysis
import Statistics

// The legend below the main table, which explains its marks and arrows and states its caveats.
//
// A mark, such as ▲, is the verdict on a cell against the reference variant. A measure is one metric of one test set. A
// confound is a difference other than quality, such as the frame rate, that has prevented a verdict. The competitors are the
// variants that are tested, which excludes real videos and controls. `markedTestSets` also has the variants that the user has
// hidden.
extension MainTable {
    /// The sentences that explain the arrows beside the metrics, and any scaling of their values.
    var directions: [String] {
        let metrics = measures.map(\.metric)
        let higher = metrics.filter { $0.direction == .higher }
        let arrows = [
            higher.contains(where: \.measuresQuality) ? "↑ higher is better" : nil,
            metrics.contains { $0.direction == .lower } ? "↓ lower is better" : nil,
        ].compactMap(\.self)

        var sentences = arrows.isEmpty ? [] : [arrows.joined(separator: ", ") + "."]
        sentences += meaningOfMotionArrow
        if let scaling = metrics.scaling { sentences.append(scaling.withCapital + ".") }
        return sentences
    }

    var meaningOfMotionArrow: [String] {
        let hasArrow = measures.contains { $0.metric.direction == .higher && $0.metric.measuresMotion }
        return hasArrow ? ["For dynamic degree, ↑ only means more motion."] : []
    }

    /// The caveat about motion, for a table without the page's findings.
    var motionNotes: [String] {
        CaveatText.merged(
            markedTestSets.map { testSet in
                let line = testSet.motionLine()?.text(isBrief: true).withCapital
                return TestSetSentences(name: testSet.name, sentences: [line].compactMap(\.self))
            })
    }

    /// `17 more metrics and 42 more variants are`; nil if the table has all.
    package var omitted: String? {
        let metrics = testSets.reduce(0) { $0 + $1.context.scoredMetrics.count } - measures.count
        let hiddenVariants = variantCount - variants.count
        let parts = [
            metrics > 0 ? CountText.text(metrics, "more metric") : nil,
            hiddenVariants > 0 ? CountText.text(hiddenVariants, "more \(testSets[0].context.rowNoun)") : nil,
        ].compactMap(\.self)
        guard !parts.isEmpty else { return nil }
        return Phrase.list(parts) + (max(0, metrics) + hiddenVariants == 1 ? " is" : " are")
    }

    /// Returns the sentences that explain the marks.
    ///
    /// - Parameter isBrief: true for the terminal.
    package func legend(hasVariantRows: Bool, isBrief: Bool = false) -> [String] {
        hasVariantRows
            ? markLegend(of: measures, unit: "row", previous: "the row above", isBrief: isBrief)
            : markLegend(of: measures, unit: "column", previous: "the column to the left", isBrief: isBrief)
    }

    /// The caveats of the variants and metrics shown, and of the metrics that have no value to show.
    ///
    /// - Parameter isStated: whether the reader is told a caveat in another place.
    package func caveats(except isStated: (Caveat) -> Bool) -> [String] {
        testSets.caveats(except: isStated)
    }

    func boldLegend(of table: Table) -> [String] {
        guard table.rows.joined().contains(where: { $0.emphasis == .best }) else { return [] }
        let meaning =
            testSets[0].context.report.bold == .ties ? "best, or not significantly worse" : "best value"
        return ["Bold: \(meaning)."]
    }

    /// - Parameters:
    ///   - unit: `row` or `column`, whichever holds one variant.
    ///   - previous: the words for the preceding variant, such as `the row above`.
    func markLegend(of measures: [Measure], unit: String, previous: String, isBrief: Bool = false) -> [String]
    {
        let used = Set(measures.flatMap { measure in variants.compactMap { mark(measure, $0) } })
        let comparedTestSets = markedTestSets.filter { $0.competitorIDs.count > 1 && !$0.metrics.isEmpty }
        let margin = comparedTestSets.first?.sharedMargin(of: measures.map(\.metric))
        let meanings: [Mark: String] = [
            .better: "significantly better", .worse: "significantly worse",
            .movesMore: "moves significantly more", .movesLess: "moves significantly less",
            .different: "significantly different",
            .equivalent: margin.map { "equivalent within \($0)" }
                ?? (isBrief ? "equivalent" : Self.equivalence),
            .identical: "identical videos",
            .undecided: "undecided",
        ]
        let explained = Mark.allCases.filter(used.contains).compactMap { mark in
            meanings[mark].map { "\(mark.rawValue)\u{A0}\($0)" }
        }
        let references = namesOfReferences(in: comparedTestSets, measures, unit: unit, previous: previous)
        var sentences: [String] = []
        if !explained.isEmpty {
            sentences.append(
                "Against \(Phrase.list(references, last: "or")): \(explained.joined(separator: ", ")).")
        }
        sentences += testedDistances(of: measures)
        if used.contains(.otherSamples) { sentences.append(verdictsOnOtherSamples(in: measures)) }
        let untested = measures.filter { measure in variants.contains { mark(measure, $0) == .untested } }
        if !untested.isEmpty {
            sentences.append(legendOfUntested(untested, in: comparedTestSets, isBrief: isBrief))
        }
        return sentences
    }

    /// Returns what the marks compare with, such as `the best value of each metric`. If test sets have different references, each
    /// phrase names its test sets.
    private func namesOfReferences(
        in comparedTestSets: [PageTestSet], _ measures: [Measure], unit: String, previous: String
    ) -> [String] {
        // If the user has chosen the variants, the one that a mark refers to need not be the neighbour in the table.
        let isSelected = testSets[0].context.report.selection.variants != nil
        return comparedTestSets.grouped(by: \.reference).map { group in
            let testSet = group[0]
            let text =
                switch testSet.reference {
                case .previous: isSelected ? "the variant with one more component" : previous
                case .baseline(let id): testSet.name(of: id) + headingOfLevels(id)
                case .withinBlock: "the unmarked \(unit) with the same samples"
                case .best:
                    "the best value of each metric"
                        + (testSet.variants.count > variants.count
                            ? " among all \(testSet.context.noun)s" : "")
                        + (measures.contains(where: \.metric.measuresMotion) ? ", or the most motion" : "")
                }
            let names = Phrase.list(group.compactMap(\.name), atMost: 3, of: "test set")
            return group.count == comparedTestSets.count ? text : "\(text) (\(names))"
        }
    }

    /// Returns the sentence that explains the mark `°`, with the reasons for the missing tests unless the page has given them.
    private func legendOfUntested(_ untested: [Measure], in comparedTestSets: [PageTestSet], isBrief: Bool)
        -> String
    {
        if isBrief, untested.allSatisfy({ context(of: $0).content.hasSmallSets(in: $0.metric) }) {
            return "°\u{A0}Biased, and not tested, below \(Shortfall.fewestSamplesOfSets) samples."
        }
        func isConfounded(_ measure: Measure) -> Bool {
            !markedTestSets[measure.source].confounds(in: measure.metric).isEmpty
        }
        let oneOfEachCause = untested.uniqued { [isNoise($0), isConfounded($0)] }
        let reasons = oneOfEachCause.map { markedTestSets[$0.source].reasonForNoTest(in: $0.metric) }
            .uniqued()
        let areConfounded = untested.allSatisfy(isConfounded)
        // Every table comes with the caveats that name its confounds.
        let isStated = areConfounded || reasons.allSatisfy { statedTexts.contains($0.withCapital + ".") }
        // The other variants may have been tested against each other, as the findings then say.
        let isOfLeader =
            areConfounded && comparedTestSets.contains { $0.reference == .best && $0.competitorIDs.count > 2 }
        return "°\u{A0}Not tested" + (isOfLeader ? " against the best value" : "")
            + (isStated ? "." : ": \(reasons.joined(separator: ". Also, ")).")
    }

    /// Returns sentences that name the distance by which FVD or FID is tested. They explain why a small change can be
    /// significant beside a large one that is not.
    func testedDistances(of measures: [Measure]) -> [String] {
        func distance(_ measure: Measure) -> String? {
            let testSet = markedTestSets[measure.source]
            let changes = testSet.competitorIDs.compactMap { testSet.change(to: $0, in: measure.metric) }
            return changes.compactMap { testSet.test($0, measure.metric) }.first(where: \.isTested)?.kernel?
                .name
        }
        return measures.filter(\.metric.isFrechetDistance).grouped(by: distance).compactMap { group in
            let metrics = group.map(\.metric).uniqued(by: \.id)
            let verb = metrics.count == 1 ? "is" : "are"
            return distance(group[0]).map { "\(Phrase.names(metrics)) \(verb) tested by \($0)." }
        }
    }

    /// Returns a variant's check marks, such as ` (✓ ✓ ✓)`, if they alone head its column, and otherwise an empty string.
    private func headingOfLevels(_ id: String) -> String {
        guard layout == .levels, labels.isAblation, let levels = labels.keys.first?.texts[id] else {
            return ""
        }
        return " (\(levels))"
    }

    /// The sentence that explains the mark `§`, with the verdicts and means on the shared samples.
    private func verdictsOnOtherSamples(in measures: [Measure]) -> String {
        let texts = measures.flatMap { measure -> [String] in
            let testSet = markedTestSets[measure.source]
            let metric = measure.metric
            return variants.filter { mark(measure, $0) == .otherSamples }.compactMap { variant in
                guard let change = testSet.change(to: variant.id, in: metric),
                    let test = testSet.test(change, metric)
                else { return nil }
                let verdict = test.verdict.isDifference ? "significantly \(test.verdict.words)" : test.words
                let values = [test.mean, test.baselineMean].map { NumberFormat.cell($0, of: metric) }
                return "\(labels[variant.id]) is \(verdict) in \(testSet.name(metric)) "
                    + "(\(values[0]) against \(values[1])\(testSet.sharedSamples(change.contrast, metric)))"
            }
        }
        return
            "\(Mark.otherSamples.rawValue)\u{A0}The two values cover different samples. On the shared ones, "
            + "\(Phrase.list(texts, atMost: 2, of: "comparison"))."
    }
}

extension [PageTestSet] {
    func caveats(except isStated: (Caveat) -> Bool) -> [String] {
        let sentencesByTestSet = map { testSet -> TestSetSentences in
            let metrics =
                testSet.metrics
                + testSet.content.metrics.filter { !testSet.context.scoredMetrics.contains($0) }
            let scope = ResultScope(variants: testSet.variants.map(\.id), metrics: metrics.map(\.id))
            return TestSetSentences(
                name: testSet.name, sentences: testSet.context.caveatSentences(scope, except: isStated))
        }
        return CaveatText.merged(sentencesByTestSet)
    }
}

extension PageTestSet {
    func claim(_ change: Change, _ metric: MetricInfo) -> Claim? {
        test(change, metric).flatMap { Claim(change.contrast, in: metric, test: $0) }
    }

    /// Whether the table's means contradict the verdict. That can happen because a test covers only the samples that both
    /// variants share.
    func meansContradictVerdict(on change: Change, in metric: MetricInfo) -> Bool {
        guard let test = test(change, metric), let variantMean = mean(change.variant, metric),
            let other = mean(change.baseline, metric)
        else { return false }
        if test.verdict == .equivalent || test.isIdentical == true {
            return abs(variantMean - other) > test.margin
        }
        // The difference of the means contradicts the tested one unless both have the same sign.
        return (variantMean - other) * test.difference <= 0
    }

    /// `±1 %`; nil if the metrics have different margins.
    fileprivate func sharedMargin(of metrics: [MetricInfo]) -> String? {
        let margins = content.margins ?? Margins()
        return margins.isShared(by: metrics) ? margins.words(for: metrics) : nil
    }

    /// The titles of the confounds that have cost its variants a verdict in a metric.
    func confounds(in metric: MetricInfo) -> [String] {
        let caveats = context.grid.caveats(in: ResultScope(variants: competitorIDs, metrics: [metric.id]))
        return caveats.compactMap(\.doubt).filter { $0.outcome == .withheld }.map(\.kind.title).uniqued()
    }

    func reasonForNoTest(in metric: MetricInfo) -> String {
        guard metric.direction != .neither || reference != .best else {
            return "\(Phrase.name(metric)) has no best value"
        }
        let confounds = confounds(in: metric)
        guard confounds.isEmpty else {
            return "\(Phrase.list(confounds)) can explain the result"
        }
        let shortfalls = competitorIDs.compactMap { change(to: $0, in: metric) }.compactMap {
            test($0, metric)?.notTested
        }
        if let largest = shortfalls.max(by: { $0.needed ?? 0 < $1.needed ?? 0 }) { return largest.text }

        let models = content.variants.filter { competitorIDs.contains($0.id) }
        if models.contains(where: { !$0.sharesProtocol(with: models[0]) }) {
            return "the \(context.noun)s need the same protocol"
        }
        if context.leaders[metric.id]?.undecided == .differentVideos {
            return "the \(context.noun)s have different videos"
        }
        return "the \(context.noun)s need values for the same samples and seeds"
    }
}
