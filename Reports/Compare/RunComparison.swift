import Statistics

/// Compares two runs of one suite video by video, on the same samples and seeds.
package struct RunComparison: Sendable {
    package struct Pair: Sendable, Equatable {
        package var system: String
        package var baseline: String

        package init(system: String, baseline: String) {
            (self.system, self.baseline) = (system, baseline)
        }
    }

    /// Rows that are not compared because they were not taken under one protocol or with one kind of weights.
    package struct Apart: Sendable, Codable, Equatable {
        package var system: String
        package var baseline: String
        package var reason: String

        private enum CodingKeys: String, CodingKey { case system = "variant", baseline, reason }
    }

    package struct Gap: Sendable, Codable, Equatable {
        package var metric: String
        package var reason: String
    }

    package let run: Report
    package let baselineRun: Report
    package let pairs: [Pair]
    /// By pair and metric: over all videos first, then by category in the suite's order.
    package let findings: [PairedFinding]
    package let totals: [VBenchTotals.Difference]
    package let gaps: [Gap]
    /// Pairs of rows that belong together by name and are not compared.
    package let apart: [Apart]
    /// What a reader must know before trusting a difference: other settings, versions, files.
    package let notices: [String]
    package let margins: Margins

    /// - Parameters:
    ///   - named: none for all rows with one title in both runs, or the only row of each.
    ///   - margins: nil for those of the first run.
    ///   - isPlanned: whether these pairs are the only question. Two systems of one run then get the p values that they would
    ///     have in two runs, not those of the report, which corrects over all its pairs.
    ///
    /// Throws: ``ReportError/incomparable(what:expected:found:advice:)`` for runs on different suites or versions of one,
    /// and without rows that belong together and were taken under one protocol and with one kind of weights, ``ReportError/unknown(kind:id:referredBy:known:)`` for a row that is not there.
    package init(
        _ run: Report, with baseline: Report, pairs named: [Pair] = [], margins: Margins? = nil,
        isPlanned: Bool = false
    )
        throws
    {
        let (one, other) = (run.content, baseline.content)
        guard one.suite.id == other.suite.id else {
            throw ReportError.incomparable(
                what: "the two runs", expected: "one suite",
                found: "“\(one.suite.id)” and “\(other.suite.id)”",
                advice: "Compare runs on the same suite.")
        }
        guard one.suite.version == other.suite.version else {
            throw ReportError.incomparable(
                what: "the two runs", expected: "one version of the suite “\(one.suite.id)”",
                found: "versions \(one.suite.version) and \(other.suite.version)",
                advice: "Their samples differ; repeat one of the runs.")
        }
        (self.run, baselineRun) = (run, baseline)
        func system(_ name: String, _ content: ReportContent) throws -> System {
            guard let system = content.system(called: name) else {
                throw ReportError.unknown(
                    kind: "system", id: name, referredBy: "the comparison",
                    known: content.systems.map(\.title))
            }
            return system
        }
        let candidates =
            try named.isEmpty
            ? Self.pairs(one, other)
            : named.map { (try system($0.system, one), try system($0.baseline, other)) }
        // A report has no test for a system against itself or a control, nor for most pairs of many variants.
        let isOneRun =
            !isPlanned && one == other && candidates.allSatisfy { run.comparisons.hasTested($0.id, $1.id) }
        let margins = margins ?? one.margins ?? Margins()
        self.margins = margins
        var (works, apart): ([PairedWork], [Apart]) = ([], [])
        for (system, unlike) in candidates {
            if let reason = Self.obstacle(system, one, unlike, other) {
                apart.append(Apart(system: system.title, baseline: unlike.title, reason: reason))
            } else {
                works.append(
                    PairedWork(
                        run: run, system: system, baselineRun: baseline, baseline: unlike, isOneRun: isOneRun,
                        margins: margins)
                )
            }
        }
        guard !works.isEmpty else {
            throw ReportError.incomparable(
                what: "the systems of the two runs", expected: "the same protocol and kind of weights",
                found: apart.map { "“\($0.system)” and “\($0.baseline)”: \($0.reason)" }
                    .joined(separator: "; "),
                advice: "Name other systems with --system and --baseline.")
        }
        self.apart = apart
        pairs = works.map(\.pair)
        gaps = Self.gaps(one, other)
        notices = Self.notices(one, other)
        let missing = Set(gaps.map(\.metric))
        let metrics = one.metrics.filter { !missing.contains($0.id) }
        let sequence = (one.stopping ?? other.stopping).map {
            Assessment.Sequence(order: $0.order, comparisons: works.count)
        }
        findings = Self.corrected(
            works.flatMap { work in metrics.flatMap { work.findings($0, sequence) } }, isOneRun)
        totals =
            sequence != nil || VBenchTotals.dimensions.contains { missing.contains($0.metric) }
            ? []
            : works.flatMap {
                VBenchTotals.differences($0.system, run.aggregates, to: $0.baseline, baseline.aggregates)
            }
    }

    /// As in a report: every metric is a question of its own, asked of all pairs of systems, and once more of all
    /// categories. Two systems of one run have the p values of its report.
    private static func corrected(_ findings: [PairedFinding], _ isOneRun: Bool) -> [PairedFinding] {
        var findings = findings
        let open = findings.indices.filter { !isOneRun || findings[$0].category != nil }
        for places in Dictionary(
            grouping: open,
            by: { [findings[$0].metric, findings[$0].category == nil ? "all" : "categories"] }
        ).values {
            let corrected = Assessment.corrected(places.map { findings[$0].assessment })
            for (place, assessment) in zip(places, corrected) { findings[place].assessment = assessment }
        }
        return findings
    }
}

extension RunComparison {
    private static func pairs(_ one: ReportContent, _ other: ReportContent) throws -> [(System, System)] {
        // Real videos and controls are the same in every run.
        func models(_ content: ReportContent) -> [System] {
            content.systems.filter {
                content.systems.contains(where: \.competes) ? $0.competes : $0.isReal != true
            }
        }
        let systems = models(one)
        let others = models(other)
        let common = systems.compactMap { system in
            others.first { $0.title == system.title }.map { (system, $0) }
        }
        if !common.isEmpty { return common }
        guard systems.count == 1, others.count == 1 else {
            throw ReportError.incomparable(
                what: "the systems of the two runs",
                expected: "systems with the same name, or a single system each",
                found: ReportSections.listed(systems.map(\.title)) + " and "
                    + ReportSections.listed(others.map(\.title)),
                advice: "Name two of them with --system and --baseline.")
        }
        return [(systems[0], others[0])]
    }

    /// Why two rows must not be compared; nil where they may.
    private static func obstacle(
        _ system: System, _ one: ReportContent, _ baseline: System, _ other: ReportContent
    ) -> String? {
        if let mismatch = Mismatch.all(system, baseline).first {
            return "\(mismatch.text(of: system)) here, \(mismatch.text(of: baseline)) there"
        }
        let common = Set(system.protocolNames).intersection(baseline.protocolNames)
        guard common == [System.nativeProtocol], system.weights != nil, baseline.weights != nil else {
            return nil
        }
        return differences(one, other).first { name, here, there in
            ReportContent.Setting.Form(rawValue: name) != nil && here != nil && there != nil
        }.map { "\($0) \($1 ?? "") here, \($2 ?? "") there" }
    }

    /// Settings of the suite in which two runs differ, with both values.
    private static func differences(
        _ one: ReportContent, _ other: ReportContent
    ) -> [(name: String, here: String?, there: String?)] {
        let (settings, others) = (one.suite.protocolSettings, other.suite.protocolSettings)
        return (settings + others).map(\.name).uniqued().map { name in
            (
                name, settings.first { $0.name == name }?.value, others.first { $0.name == name }?.value
            )
        }.filter { $0.1 != $0.2 }
    }

    private static func notices(_ one: ReportContent, _ other: ReportContent) -> [String] {
        let codes = [one.provenance.codeVersion, other.provenance.codeVersion]
        return differences(one, other).map {
            "Protocol, \($0): \($1 ?? "none") in one run, \($2 ?? "none") in the other."
        } + (codes[0] == codes[1] ? [] : ["The runs were made by \(codes[0]) and \(codes[1])."])
    }

    private static func gaps(_ one: ReportContent, _ other: ReportContent) -> [Gap] {
        let apart = one.metricsWithOtherReference(than: other)
        return (one.metrics + other.metrics).map(\.id).uniqued().compactMap { id in
            let reason =
                apart.contains(id)
                ? "computed against other reference videos"
                : reason(one.metrics.first { $0.id == id }, other.metrics.first { $0.id == id })
            return reason.map { Gap(metric: id, reason: $0) }
        }
    }

    /// Why two columns do not hold the same quantity; nil where they do.
    private static func reason(_ one: MetricInfo?, _ other: MetricInfo?) -> String? {
        guard let one, let other else { return "only one of the runs has it" }
        guard one.version == other.version else {
            return "computed as version \(one.version) here and version \(other.version) there"
        }
        if let unavailable = one.unavailable ?? other.unavailable { return unavailable.reason }
        guard let weights = one.identity, let others = other.identity, weights != others else { return nil }
        return "computed with other weights or arithmetic (\(weights.prefix(12))… and \(others.prefix(12))…)"
    }
}

/// The difference in a metric between systems of two runs, over all samples or one category.
@dynamicMemberLookup
package struct PairedFinding: Sendable, Equatable {
    package var metric: String
    /// Titles of the two rows.
    package var system: String
    package var baseline: String
    /// nil for all videos.
    package var category: String?
    /// Tables print the values multiplied by this.
    package var scale: Double
    /// Effect size over single videos; nil for distribution metrics.
    package var effect: EffectSize?
    /// Findings over all videos are corrected separately from those of categories.
    package var assessment: Assessment

    /// Number of pairs of videos, or of blocks for distribution metrics.
    package var pairs: Int { assessment.count }

    package subscript<Value>(dynamicMember field: KeyPath<Assessment, Value>) -> Value {
        assessment[keyPath: field]
    }
}

extension PairedFinding: Encodable {
    private enum CodingKeys: String, CodingKey {
        case metric, variant, baseline, category, scale, effect, pairs, pValue, adjustedPValue
    }

    package func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: CodingKeys.self)
        try fields.encode(metric, forKey: .metric)
        try fields.encode(system, forKey: .variant)
        try fields.encode(baseline, forKey: .baseline)
        try fields.encodeIfPresent(category, forKey: .category)
        try fields.encode(scale, forKey: .scale)
        try fields.encodeIfPresent(effect, forKey: .effect)
        try fields.encode(pairs, forKey: .pairs)
        try assessment.encode(to: encoder)
        // Programs rely on every finding having p values.
        guard assessment.pValue == nil else { return }
        try fields.encode(1.0, forKey: .pValue)
        try fields.encode(1.0, forKey: .adjustedPValue)
    }
}

private struct PairedWork {
    let run: Report
    let system: System
    let baselineRun: Report
    let baseline: System
    let isOneRun: Bool
    let margins: Margins

    var pair: RunComparison.Pair { .init(system: system.title, baseline: baseline.title) }

    /// Over all videos, then by category; none without a pair.
    ///
    /// - Parameter sequence: set if a run has stopped early. Categories are then not tested.
    func findings(_ metric: MetricInfo, _ sequence: Assessment.Sequence?) -> [PairedFinding] {
        // What a run's report compares, or all scores where the systems come from two runs.
        func source(_ run: Report, _ system: System) -> MeanSource {
            let scores =
                isOneRun
                ? run.aggregates.compared(system.id, metric.id) : run.aggregates.all(system.id, metric.id)
            return MeanSource(system.id, metric.id, run.content, scores: scores)
        }
        func finding(_ assessment: Assessment, _ category: String?, _ clusters: [PairedScores.Cluster])
            -> PairedFinding
        {
            PairedFinding(
                metric: metric.id, system: system.title, baseline: baseline.title, category: category,
                scale: metric.scale, effect: EffectSize(ofDifferences: clusters.map(\.differences)),
                assessment: assessment)
        }
        var method = Assessment.Method(metric, margins, run.bootstrap)
        method.sequence = sequence
        let one = source(run, system)
        let other = source(baselineRun, baseline)
        let clusters = PairedScores(one.scores, other.scores).clusters
        let overall =
            isOneRun
            ? run.comparisons.assessment(of: system.id, against: baseline.id, in: metric.id)?.judged(
                with: method.margin)
            : Assessment(one, against: other, method)
        guard let overall else { return [] }
        guard sequence == nil else { return [finding(overall, nil, clusters)] }
        let categories = Dictionary(grouping: clusters, by: \.category)
        return [finding(overall, nil, clusters)]
            + run.content.suite.categories.compactMap { category in
                let own = categories[category.name] ?? []
                return Assessment(own, method).map { finding($0, category.name, own) }
            }
    }
}
