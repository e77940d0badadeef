import Statistics

/// Compares two runs of one test set video by video, on the same samples and seeds.
///
/// The first run is the one being judged, and the second is its baseline. A protocol is the set of rules by which videos are
/// made and scored. A margin is the largest difference that still counts as equivalent. A confound is a difference other than
/// quality, such as the frame rate, that could explain a result; the verdict is then withheld. The gate is the check that fails
/// a command if a model has become worse.
///
/// The initialiser does all the work:
/// 1. It pairs each model of the first run with a baseline in the second, and sets aside pairs that share no protocol
///   (`apart`).
/// 2. It finds the metrics that cannot be compared, for example because their weights differ (`gaps`).
/// 3. It tests every pair in every other metric (`findings`), and explains the verdicts that are withheld (`doubts`).
package final class RunComparison: Sendable {
    /// The titles of a model in the first run and of its baseline in the second.
    package struct Pair: Sendable, Equatable {
        package var variantID: String
        package var baseline: String

        package init(variantID: String, baseline: String) {
            self.variantID = variantID
            self.baseline = baseline
        }
    }

    /// Two variants that are not compared because they share no protocol.
    package struct Apart: Sendable, Codable, Equatable {
        package var variantID: String
        package var baseline: String
        package var reason: String

        private enum CodingKeys: String, CodingKey { case variantID = "variant", baseline, reason }
    }

    /// A metric that could not be compared, with the reason.
    package struct Gap: Sendable, Codable, Equatable {
        package var metric: String
        package var reason: String
    }

    package let run: Report
    package let baselineRun: Report
    package let pairs: [Pair]
    /// The differences, sorted by pair and metric. All videos come first, then the categories in the test set's order.
    package let findings: [PairedFinding]
    /// The differences in VBench's total scores.
    package let totals: [VBenchTotals.Difference]
    package let gaps: [Gap]
    /// Pairs of rows that belong together by name and are not compared.
    package let apart: [Apart]
    /// Sentences about what else differs between the runs, such as protocol settings and program versions.
    package let notices: [String]
    package let margins: Margins
    /// Titles of the baseline's models that the first run lacks, and the other way round. Empty if the pairs were named.
    package let missingModels: [String]
    package let newModels: [String]
    /// The confounds in spite of which the user wants verdicts.
    package let allowed: Allowances
    /// Says which verdicts are withheld, why, and what would give them.
    package let doubts: [String]
    /// One entry for each pair and metric, including those that were not tested.
    package let columns: [PairedColumns]
    /// The values of each of `pairs` alone.
    private let contentsOfPairs: [Deferred<ReportContent>]

    /// The conditions under which one pair of models was scored in one metric.
    package struct PairedColumns: Sendable {
        var pair: Pair
        var metric: MetricInfo
        var differences: [ConditionDifference]
        package var sequence: SampleSequence?
    }

    /// - Parameters:
    ///   - named: the pairs to compare. If it is empty, variants are paired by title, or each run must have a single variant.
    ///   - margins: nil for those of the first run.
    ///   - allowed: the differences in spite of which a metric is tested, and the gate may pass; nil for those of the first run.
    ///   - shared: the ranked report of both sides, if they are one run.
    ///
    /// Throws: ``ReportError/incomparable(what:expected:found:advice:)`` for runs on different test sets or versions of one,
    /// and without rows that belong together and were taken under one protocol, ``ReportError/unknown(kind:id:referredBy:known:)`` for a row that is not there.
    package init(
        _ run: Report, with baseline: Report, pairs named: [Pair] = [], margins: Margins? = nil,
        allowed: Allowances? = nil, shared: Report? = nil
    )
        throws
    {
        let one = run.content
        let other = baseline.content
        try Self.requireSameTestSet(one, other)
        self.run = run
        baselineRun = baseline
        let candidates = try named.isEmpty ? Self.pairs(one, other) : Self.variants(of: named, one, other)
        func unpaired(_ content: ReportContent, _ paired: [Variant]) -> [String] {
            let ids = Set(paired.map(\.id))
            return named.isEmpty
                ? content.variants.filter { $0.competes && !ids.contains($0.id) }.map(\.title) : []
        }
        newModels = unpaired(one, candidates.map(\.0))
        missingModels = unpaired(other, candidates.map(\.1))
        let margins = margins ?? one.margins ?? Margins()
        self.margins = margins
        let allowed = allowed ?? one.allowed ?? Allowances()
        self.allowed = allowed

        // Step 1: set aside the pairs that share no protocol.
        var comparers: [ModelPairComparer] = []
        var apart: [Apart] = []
        let changes = ProtocolChange.all(one.testSet.protocolSettings, other.testSet.protocolSettings)
        for (variant, partner) in candidates {
            if !variant.sharesProtocol(with: partner) {
                let reason = "\(variant.protocolText) here, \(partner.protocolText) there"
                apart.append(Apart(variantID: variant.title, baseline: partner.title, reason: reason))
            } else {
                comparers.append(
                    ModelPairComparer(
                        run: run, variant: variant, baselineRun: baseline, baseline: partner, margins: margins
                    ))
            }
        }
        guard !comparers.isEmpty else { throw Self.errorAboutProtocols(apart, run, baseline) }
        self.apart = apart
        pairs = comparers.map(\.pair)

        // Step 2: line up the scores of both sides for each pair and metric, and find the metrics that cannot be compared.
        let paired = comparers.flatMap { comparer in
            one.metrics.compactMap { comparer.columns(in: $0.id).map { (comparer: comparer, columns: $0) } }
        }
        columns = paired.map {
            PairedColumns(
                pair: $0.comparer.pair, metric: $0.columns.model.metric,
                differences: $0.columns.confounds.map(\.difference),
                sequence: $0.columns.sequence)
        }
        gaps = Self.gaps(one, other, columns, allowed)
        let metricsWithGaps = Set(gaps.map(\.metric))
        let metrics = one.metrics.filter { !metricsWithGaps.contains($0.id) }

        // Step 3: test. All pairs and test sets share one error rate.
        var findings: [PairedFinding] = []
        var doubts: [Doubt.Entry] = []
        var contentsOfPairs: [Deferred<ReportContent>] = []
        for comparer in comparers {
            let tests = PageTests(
                .init(report: run, variant: comparer.variant),
                against: .init(report: baseline, variant: comparer.baseline),
                in: shared, metrics: metrics, margins: margins, allowed: allowed,
                families: comparers.count * one.testSetCount)
            contentsOfPairs.append(tests.contentOfPair)
            for entry in paired
            where entry.comparer.pair == comparer.pair
                && !metricsWithGaps.contains(entry.columns.model.metric.id)
            {
                let findingsInMetric = comparer.findings(entry.columns, tests, allowed: allowed)
                findings += findingsInMetric
                if let overall = findingsInMetric.first {
                    doubts += comparer.doubts(
                        about: overall, in: entry.columns.model.metric, allowed: allowed)
                }
            }
        }
        self.findings = findings
        self.contentsOfPairs = contentsOfPairs
        self.doubts = doubts.notes(for: .user).texts
        // A changed setting that a doubt already names gets no notice.
        let settingsWithDoubts = doubts.compactMap { ProtocolChange.settings[$0.doubt.kind]?.rawValue }
        notices = Self.notices(one, other, changes.filter { !settingsWithDoubts.contains($0.name) })

        // VBench's totals combine its dimensions, so they are omitted if any of these has no verdict.
        let metricsWithoutVerdict = metricsWithGaps.union(
            findings.filter { $0.category == nil && $0.isWithheld }.map(\.metric))
        let hasStoppedEarly = columns.contains { $0.sequence != nil }
        let lacksDimension = VBenchTotals.dimensions.contains { metricsWithoutVerdict.contains($0.metric) }
        totals =
            hasStoppedEarly || lacksDimension
            ? []
            : comparers.flatMap {
                VBenchTotals.differences($0.variant, run.aggregates, to: $0.baseline, baseline.aggregates)
            }
    }

    /// Returns the difference over all videos.
    package func finding(of pair: Pair, in metric: MetricInfo) -> PairedFinding? {
        findings.first {
            $0.metric == metric.id && $0.category == nil && $0.variantID == pair.variantID
                && $0.baseline == pair.baseline
        }
    }
}

extension RunComparison {
    static let otherSeeds = "the models have samples in common, but with different seeds"
    static let otherSeedsAdvice = "generate both with the same seeds"

    /// Why there are no findings, if no metric has a gap.
    package var reasonForNoFindings: String {
        pairs.contains { differsInAllSeeds($0) }
            ? "\(Self.otherSeeds), so no videos are paired; \(Self.otherSeedsAdvice)"
            : "the experiments have no samples in common"
    }

    /// Whether two models have scores for some of the same samples, but never for the same seed.
    func differsInAllSeeds(_ pair: Pair) -> Bool {
        func seeds(of title: String, in content: ReportContent) -> [String: Set<UInt64?>] {
            let id = content.variant(called: title)?.id
            return content.scores.filter { $0.video.variantID == id && $0.status == .scored }
                .reduce(into: [:]) { $0[$1.video.sample, default: []].insert($1.video.seed) }
        }
        let baselineSeeds = seeds(of: pair.baseline, in: baselineRun.content)
        let common = seeds(of: pair.variantID, in: run.content).compactMap { sample, sampleSeeds in
            baselineSeeds[sample].map { (sampleSeeds, $0) }
        }
        // A video without a seed is paired with every seed.
        return !common.isEmpty && common.allSatisfy { $0.isDisjoint(with: $1) && !$0.union($1).contains(nil) }
    }

    private static func requireSameTestSet(_ one: ReportContent, _ other: ReportContent) throws {
        guard one.testSet.id == other.testSet.id else {
            throw ReportError.incomparable(
                what: "the two experiments", expected: "one test set",
                found: "“\(one.testSet.id)” and “\(other.testSet.id)”",
                advice: "Compare experiments on the same test set.")
        }
        guard one.testSet.version == other.testSet.version else {
            throw ReportError.incomparable(
                what: "the two experiments", expected: "one version of the test set “\(one.testSet.id)”",
                found: "versions \(one.testSet.version) and \(other.testSet.version)",
                advice: "Their samples differ; repeat one of the experiments.")
        }
    }

    /// Looks up the model and the baseline of each pair that the user has named.
    private static func variants(of named: [Pair], _ one: ReportContent, _ other: ReportContent) throws -> [(
        Variant, Variant
    )] {
        func variant(_ name: String, _ content: ReportContent) throws -> Variant {
            guard let variant = content.variant(called: name) else {
                throw ReportError.unknown(
                    kind: "model", id: name, referredBy: "the comparison",
                    known: content.variants.map(\.title))
            }
            return variant
        }
        return try named.map { (try variant($0.variantID, one), try variant($0.baseline, other)) }
    }

    /// The error for two runs in which no pair shares a protocol.
    private static func errorAboutProtocols(_ apart: [Apart], _ run: Report, _ baseline: Report)
        -> ReportError
    {
        let hasOtherModels = [run, baseline].contains { $0.content.variants.count(where: \.competes) > 1 }
        return ReportError.incomparable(
            what: "the models of the two experiments", expected: "the same protocol",
            found: apart.map {
                "“\(run.shownName($0.variantID))” and “\(baseline.shownName($0.baseline))”: \($0.reason)"
            }
            .joined(separator: "; "),
            advice: hasOtherModels
                ? "Name other models with --system and --baseline."
                : "Repeat one of the experiments with the other's settings.")
    }

    /// Pairs the models that have the same title. If there are none, each run must have a single model, and those are paired.
    private static func pairs(_ one: ReportContent, _ other: ReportContent) throws -> [(Variant, Variant)] {
        // Real videos and controls are the same in every run, so they are skipped. A control counts only if the run has no model.
        func models(_ content: ReportContent) -> [Variant] {
            content.variants.filter {
                content.variants.contains(where: \.competes) ? $0.competes : $0.isReal != true
            }
        }
        let variants = models(one)
        let others = models(other)
        let common = variants.compactMap { variant in
            others.first { $0.title == variant.title }.map { (variant, $0) }
        }
        if !common.isEmpty { return common }
        guard variants.count == 1, others.count == 1 else {
            throw ReportError.incomparable(
                what: "the models of the two experiments",
                expected: "models with the same name, or a single model each",
                found: Phrase.quoted(variants.map(\.withShownTitle.title)) + " and "
                    + Phrase.quoted(others.map(\.withShownTitle.title)),
                advice: "Name two of them with --system and --baseline.")
        }
        return [(variants[0], others[0])]
    }

    private static func notices(_ one: ReportContent, _ other: ReportContent, _ changes: [ProtocolChange])
        -> [String]
    {
        let codes = [one.provenance.codeVersion, other.provenance.codeVersion]
        return changes.map {
            "Protocol, \($0.name): \($0.value ?? "none") in one experiment, \($0.baselineValue ?? "none") in the other."
        } + (codes[0] == codes[1] ? [] : ["The experiments were made by \(codes[0]) and \(codes[1])."])
    }

    private static func gaps(
        _ one: ReportContent, _ other: ReportContent, _ columns: [PairedColumns], _ allowed: Allowances
    ) -> [Gap] {
        (one.metrics + other.metrics).grouped(by: \.id).compactMap { both in
            let id = both[0].id
            guard both.count == 2 else {
                return Gap(metric: id, reason: "only one of the experiments has it")
            }
            if let unavailable = both[0].unavailable ?? both[1].unavailable {
                return Gap(metric: id, reason: unavailable.reason)
            }
            let differences = columns.filter { $0.metric.id == id }.flatMap(\.differences)
            let difference = differences.first { $0.preventsTest(despite: allowed) }
            return difference.map { Gap(metric: id, reason: reason($0)) }
        }
    }

    private static func reason(_ difference: ConditionDifference) -> String {
        let values = [difference.value, difference.baselineValue]
        return switch difference.kind {
        case .version: "computed as version \(values[0]) here and version \(values[1]) there"
        case .weights where values.contains("int16"):
            "computed in \(values[0]) here and \(values[1]) there, which can differ by as much as the margin; "
                + "score both with --metric-precision fp32"
        case .weights:
            "computed with other weights or arithmetic (\(values[0].prefix(12))… and \(values[1].prefix(12))…)"
        case .cut: "computed against other reference clips (here: \(values[0]); there: \(values[1]))"
        default: "computed against other reference videos"
        }
    }
}

/// The difference in a metric between variants of two runs, over all samples or one category.
@dynamicMemberLookup
package struct PairedFinding: Sendable, Equatable {
    package var metric: String
    /// Titles of the two rows.
    package var variantID: String
    package var baseline: String
    /// The category, or nil for all videos.
    package var category: String?
    /// Tables print the values multiplied by this.
    package var scale: Double
    /// Effect size over single videos; nil for distribution metrics.
    package var effect: EffectSize?
    /// The test. Over all videos it is corrected as in a report, and the categories of a metric are corrected among themselves.
    package var assessment: Assessment
    /// The uncorrected tests that the gate needs for a pass: over all samples, and without the samples that a confound touches.
    var uncorrected: [Assessment] = []
    var confounds: [Confound] = []
    /// The samples that differ most. It is nil for a category and for distribution metrics.
    package var extremes: PairedExtremes?

    /// Number of pairs of videos, or of blocks for distribution metrics.
    package var pairs: Int { assessment.count }

    package subscript<Value>(dynamicMember field: KeyPath<Assessment, Value>) -> Value {
        assessment[keyPath: field]
    }
}

extension PairedFinding: Encodable {
    private enum CodingKeys: String, CodingKey {
        case metric, variant, baseline, category, scale, effect, pairs, ties
        case largest = "largest_differences"
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric, forKey: .metric)
        try fields.encode(variantID, forKey: .variant)
        try fields.encode(baseline, forKey: .baseline)
        try fields.encodeIfPresent(category, forKey: .category)
        try fields.encode(scale, forKey: .scale)
        try fields.encodeIfPresent(effect, forKey: .effect)
        try fields.encode(pairs, forKey: .pairs)
        try fields.encodeIfPresent(extremes?.largest, forKey: .largest)
        try fields.encodeIfPresent(extremes?.ties, forKey: .ties)
        try assessment.encode(to: encoder)
    }
}

/// Computes the findings and doubts for one model and its baseline.
private struct ModelPairComparer {
    let run: Report
    let variant: Variant
    let baselineRun: Report
    let baseline: Variant
    let margins: Margins

    var pair: RunComparison.Pair { .init(variantID: variant.title, baseline: baseline.title) }

    /// Returns the scores of both sides, or nil unless both runs have the metric.
    func columns(in metric: String) -> ColumnPair? {
        func column(_ run: Report, _ variant: Variant) -> ScoreColumn? {
            run.content.metrics.first { $0.id == metric }.map {
                ScoreColumn(variant.id, $0, in: run.content, scores: run.aggregates.all(variant.id, metric))
            }
        }
        guard let model = column(run, variant), let other = column(baselineRun, baseline) else { return nil }
        return ColumnPair(model, other, margins: margins)
    }

    /// Returns the finding over all videos, then one for each category. A sequential test has no categories. The list is empty
    /// if no videos can be paired.
    func findings(_ columns: ColumnPair, _ tests: PageTests, allowed: Allowances) -> [PairedFinding] {
        let metric = columns.model.metric
        func finding(_ assessment: Assessment, _ category: String?, _ clusters: [PairedScores.Cluster])
            -> PairedFinding
        {
            PairedFinding(
                metric: metric.id, variantID: variant.title, baseline: baseline.title, category: category,
                scale: metric.scale, effect: EffectSize(ofDifferences: clusters.map(\.differences)),
                assessment: assessment)
        }
        /// Tests a difference as if it were the only one. Correcting a family of one keeps its p value, and derives the verdict.
        func testAlone(_ pair: ColumnPair?) -> Assessment? {
            pair?.assessment(Assessment.Method(metric, margins, run.bootstrap)).map {
                Assessment.corrected([$0])[0]
            }
        }
        guard let test = tests.test(in: metric), let uncorrected = testAlone(columns) else { return [] }
        let clusters = columns.paired.clusters
        var overall = finding(test.completed(by: uncorrected), nil, clusters)
        overall.extremes = PairedExtremes(clusters)
        overall.confounds = tests.confounds(in: metric)
        let confoundedSamples = overall.confounds.filter {
            $0.touchesFewSamples && !allowed.contains($0.kind)
        }.flatMap(
            \.samples)
        let testWithoutConfounded =
            confoundedSamples.isEmpty ? nil : testAlone(columns.without(Set(confoundedSamples)))
        overall.uncorrected = [uncorrected, testWithoutConfounded].compactMap(\.self)

        // `tests` assumes one version and one set of weights for each metric, as in a single report. Two runs can differ in
        // those.
        let ofMetric = columns.confounds.filter { $0.kind == .version || $0.kind == .weights }
        overall.confounds += ofMetric
        if !ofMetric.isEmpty {
            overall.assessment.differences = ofMetric.map(\.difference) + (test.differences ?? [])
        }

        let method = Assessment.Method(metric.withNeutralMotion, margins, run.bootstrap)
        let byCategory = Dictionary(grouping: columns.sequence == nil ? clusters : [], by: \.category)
        let categories = run.content.testSet.categories.compactMap { byCategory[$0.name] }
        let corrected = Assessment.corrected(categories.compactMap { Assessment($0, method) })
        return [overall]
            + zip(categories, corrected).map { inCategory, test in
                let confounds = overall.confounds.compactMap { $0.limited(to: Set(inCategory.map(\.sample))) }
                let screened = test.screened(by: confounds, in: metric, allowed: allowed) { omitted in
                    Assessment(inCategory.filter { !omitted.contains($0.sample) }, method).map {
                        Assessment.corrected([$0])[0]
                    }
                }
                return finding(screened.completed(by: nil), inCategory[0].category, inCategory)
            }
    }

    func doubts(about finding: PairedFinding, in metric: MetricInfo, allowed: Allowances) -> [Doubt.Entry] {
        let sides = [
            Doubt.Side(variant: variant, defects: run.aggregates.defects),
            Doubt.Side(variant: baseline, defects: baselineRun.aggregates.defects),
        ]
        let withholding = Set(finding.notTested?.causes ?? [])
        return finding.confounds.compactMap { confound in
            guard
                let doubt = Doubt(
                    confound, between: sides, withholding: withholding,
                    shortage: finding.notTested?.lackOfSamples, allowed: allowed)
            else { return nil }
            var names = [run.shownName(variant.title), baselineRun.shownName(baseline.title)]
            if names[0] == names[1] { names = [names[0], names[1] + " (baseline)"] }
            if confound.suspect == .baseline { names.reverse() }
            return Doubt.Entry(doubt: doubt, metric: metric, variants: names)
        }
    }
}

extension RunComparison {
    /// Sentences that say which samples were resampled together.
    package var groupingNotes: [String] {
        (run.content.groupingNotes + baselineRun.content.groupingNotes).uniqued().map { $0.withCapital + "." }
    }

    /// Names the models that only one of the runs has.
    package var unpairedModels: [String] {
        zip(["Only the baseline has", "The baseline lacks"], [missingModels, newModels])
            .compactMap { start, models in
                models.isEmpty ? nil : "\(start) \(Phrase.quoted(models))."
            }
    }
}

extension RunComparison {
    /// The report of one pair alone in some metrics, as `score BASELINE MODEL` would give it.
    ///
    /// - Parameter names: the titles of the two.
    package func report(of pair: Pair, in metrics: [MetricInfo], called names: Pair) -> Report? {
        guard var content = pairs.firstIndex(of: pair).map({ contentsOfPairs[$0].value }) else { return nil }
        let ids = Set(metrics.map(\.id))
        content.metrics.removeAll { !ids.contains($0.id) }
        content.scores.removeAll { !ids.contains($0.metric) }
        content.setValues.removeAll { !ids.contains($0.metric) }
        content.variants[0].title = names.baseline
        content.variants[0].isBaseline = true
        content.variants[1].title = names.variantID
        return Report(ReportAnalysis(content, run.bootstrap, isRanked: true))
    }
}
