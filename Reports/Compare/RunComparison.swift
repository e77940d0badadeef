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

    /// - Parameter named: none for all rows with one title in both runs, or the only row of each.
    ///
    /// Throws: ``ReportError/incomparable(what:expected:found:advice:)`` for runs on different suites or versions of one,
    /// and without rows that belong together and were taken under one protocol and with one kind of weights, ``ReportError/unknown(kind:id:referredBy:known:)`` for a row that is not there.
    package init(_ run: Report, with baseline: Report, pairs named: [Pair] = []) throws {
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
        let isOneRun = one == other
        var (works, apart): ([PairedWork], [Apart]) = ([], [])
        for (system, unlike) in candidates {
            if let reason = Self.obstacle(system, one, unlike, other) {
                apart.append(Apart(system: system.title, baseline: unlike.title, reason: reason))
            } else {
                works.append(
                    PairedWork(
                        run: run, system: system, baselineRun: baseline, baseline: unlike, isOneRun: isOneRun)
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
        let metrics = one.metrics.map(\.id).filter { !missing.contains($0) }
        findings = Self.corrected(works.flatMap { work in metrics.flatMap(work.findings) }, isOneRun)
        totals =
            VBenchTotals.dimensions.contains { missing.contains($0.metric) }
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
            let adjusted = Holm.adjusted(places.map { findings[$0].pValue })
            for (place, value) in zip(places, adjusted) { findings[place].adjustedPValue = value }
        }
        return findings
    }
}

extension RunComparison {
    private static func pairs(_ one: ReportContent, _ other: ReportContent) throws -> [(System, System)] {
        // Real videos are the same in every run.
        let systems = one.systems.filter { $0.isReal != true }
        let others = other.systems.filter { $0.isReal != true }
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
package struct PairedFinding: Sendable, Codable, Equatable {
    package var metric: String
    /// Titles of the two rows.
    package var system: String
    package var baseline: String
    /// nil for all videos.
    package var category: String?
    /// Means over the pairs, unscaled; for set metrics, the values of the sets.
    package var mean: Double
    package var baselineMean: Double
    /// System minus baseline.
    package var difference: Double
    /// Confidence interval of the mean difference: a BCa bootstrap over samples; for set metrics, from the jackknife
    /// and Student's t.
    package var interval: Interval?
    /// Effect size over single videos; nil for set metrics.
    package var effect: EffectSize?
    /// Number of pairs of videos, or of blocks for set metrics.
    package var pairs: Int
    /// Number of samples behind the pairs; nil for set metrics.
    package var samples: Int?
    package var method: Comparison.Method
    /// Two-sided.
    package var pValue: Double
    /// The p-value after Holm's correction. Findings over all videos are corrected separately from those of
    /// categories.
    package var adjustedPValue: Double

    private enum CodingKeys: String, CodingKey {
        case metric, system = "variant", baseline, category, mean, baselineMean, difference, interval, effect,
            pairs, samples, method, pValue, adjustedPValue
    }

    package var isSignificant: Bool { adjustedPValue < Comparison.level }
}

private struct PairedWork {
    let run: Report
    let system: System
    let baselineRun: Report
    let baseline: System
    let isOneRun: Bool

    var pair: RunComparison.Pair { .init(system: system.title, baseline: baseline.title) }

    /// The p value over all videos as the run's own report has it, or the one that was found.
    private func reported(_ metric: String, _ found: Double) -> Double {
        let own = isOneRun ? run.comparisons.between(system.id, baseline.id, in: metric) : nil
        return own?.adjustedPValue ?? found
    }

    /// Over all videos, then by category; none without a pair.
    func findings(_ metric: String) -> [PairedFinding] {
        if let value = run.content.set(system.id, metric),
            let other = baselineRun.content.set(baseline.id, metric)
        {
            return finding(metric, value, other).map { [$0] } ?? []
        }
        // What a run's report compares, or all scores where the systems come from two runs.
        func scores(_ run: Report, _ system: System) -> [ReportContent.Score] {
            isOneRun ? run.aggregates.compared(system.id, metric) : run.aggregates.all(system.id, metric)
        }
        let clusters = PairedScores(scores(run, system), scores(baselineRun, baseline)).clusters
        let categories = Dictionary(grouping: clusters, by: \.category)
        return ([nil] + run.content.suite.categories.map(\.name)).compactMap { category in
            finding(metric, category, category.map { categories[$0] ?? [] } ?? clusters)
        }
    }

    private func finding(
        _ metric: String, _ category: String?, _ clusters: [PairedScores.Cluster]
    ) -> PairedFinding? {
        let differences = clusters.map(\.differences)
        let pairs = clusters.flatMap(\.pairs)
        return PairedPermutationTest().outcome(ofDifferences: differences).map { outcome in
            PairedFinding(
                metric: metric, system: system.title, baseline: baseline.title, category: category,
                mean: pairs.reduce(0) { $0 + $1.value } / Double(pairs.count),
                baselineMean: pairs.reduce(0) { $0 + $1.baseline } / Double(pairs.count),
                difference: outcome.difference, interval: run.bootstrap.interval(ofMean: differences),
                effect: EffectSize(ofDifferences: differences), pairs: outcome.pairs,
                samples: outcome.clusters,
                method: outcome.method, pValue: outcome.pValue,
                adjustedPValue: category == nil ? reported(metric, outcome.pValue) : outcome.pValue)
        }
    }

    private func finding(
        _ metric: String, _ value: ReportContent.SetValue, _ other: ReportContent.SetValue
    ) -> PairedFinding? {
        value.jackknife(against: other).map { found in
            let level = run.bootstrap.level
            let reach =
                found.standardError
                * StudentT.quantile(tail: (1 - level) / 2, degreesOfFreedom: found.degreesOfFreedom)
            return PairedFinding(
                metric: metric, system: system.title, baseline: baseline.title, category: nil,
                mean: value.value, baselineMean: other.value, difference: found.difference,
                interval: Interval(
                    lower: found.difference - reach, upper: found.difference + reach, level: level),
                effect: nil, pairs: found.blocks, samples: nil, method: .jackknife, pValue: found.pValue,
                adjustedPValue: reported(metric, found.pValue))
        }
    }
}
