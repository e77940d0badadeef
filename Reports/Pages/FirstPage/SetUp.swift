import Analysis

/// The end of the first page: what was varied, what failed, and how to repeat the run.
struct SetUp {
    let testSets: [PageTestSet]
    let design: Design
    let missing: [String]
    /// Whether the page compares all its test sets with the paper, and has named the settings and datasets that differ from it.
    var isOfPaper = false
    /// The ids of the metrics whose custom weights a finding names.
    var metricsWithStatedWeights: Set<String> = []
    private let command: String

    private static let mostEntries = 12
    /// In characters. Longer ones, which list many folders, are only in the details.
    private static let longestCommand = 400

    /// - Parameter command: those of the sweeps, a line for each; nil for that of the first test set.
    init(_ testSets: [PageTestSet], design: Design, missing: [String], command: String?) {
        self.testSets = testSets
        self.design = design
        self.missing = missing
        let lines = (command ?? testSets[0].content.provenance.command).split(whereSeparator: \.isNewline)
        let fits = lines.allSatisfy { $0.count <= Self.longestCommand }
        self.command = fits ? lines.joined(separator: "\n") : ""
    }

    func blocks(_ links: FirstPage.Links) -> [Block] {
        let settings =
            isOfPaper
            ? SettingsSummary([], Design([]))
            : SettingsSummary(testSets.upToDate.flatMap(\.content.variants), design)
        let facts: KeyValuePairs = [
            "Varied": listed(settings.varied), "Also different": listed(settings.differing),
            "Held fixed": listed(settings.fixed(where: Self.isWorthNaming), separator: ", "),
            "Videos": videos, "Metrics": metrics, "Reference clips": referenceClips, "Cost": costs,
            "Tests": tests,
            "Weight checks": testSets.flatMap { $0.content.provenance.weightChecks ?? [] }.summary,
            "Device checks": testSets.flatMap { $0.content.provenance.deviceChecks ?? [] }.summary,
        ]
        let items = facts.filter { !$1.isEmpty }.map {
            [Span.strong($0 + ":"), .text(" \($1).".withSingleFullStops)]
        }
        let files =
            [Span.reference("Intervals, tests, costs, notes and provenance", to: links.details)]
            + links.files.flatMap { [Span.text(" · "), $0] }
        return [.heading(2, "Set-up"), .list([data(links)] + items)]
            + (command.isEmpty ? [] : [.literal(command)])
            + (links.isStandalone ? [] : [.paragraph(files)])
    }

    /// The usual settings of a sampler, and those that the user gave. The details have all.
    private static func isWorthNaming(_ row: SettingsSummary.Row) -> Bool {
        // The page begins with a warning about such weights.
        if row.name == VariantSetting.weights,
            (Provenance.warnings.map(\.rawValue) + [StandInModel.small.rawValue]).contains(row.values[0].text)
        {
            return false
        }
        return [VariantSetting.weights, "sampler", "steps", "text-guidance"].contains(row.name)
            || row.values[0].origins.contains { $0 != .standard && $0 != .testSet }
    }

    private func listed(_ texts: [String], separator: String = "; ") -> String {
        let rest = texts.count > Self.mostEntries ? ["\(texts.count - Self.mostEntries) more"] : []
        return (texts.prefix(Self.mostEntries) + rest).joined(separator: separator)
    }

    private func data(_ links: FirstPage.Links) -> [Span] {
        let named = testSets.compactMap { testSet in
            testSet.name.map {
                [
                    Span.reference($0, to: links.testSet($0)),
                    .text(" (N = \(testSet.content.testSet.samples))"),
                ]
            }
        }
        guard !named.isEmpty else { return [.strong("Data:"), .text(" \(testSets[0].content.dataLabel).")] }
        let entries = named + missing.map { [.text("\($0) (not run yet)")] }
        let rest = entries.count > Self.mostEntries ? " and \(entries.count - Self.mostEntries) more." : "."
        return [.strong("Test sets:"), " "] + entries.prefix(Self.mostEntries).joined(separator: [", "]) + [
            .text(rest)
        ]
    }

    private func scope(_ testSet: PageTestSet) -> String { testSet.name.map { " in \($0)" } ?? "" }

    /// Which metrics were left out, and which the command below does not give on every machine.
    private var metrics: String {
        let remarks = testSets.flatMap { testSet -> [String] in
            let content = testSet.content
            let custom = content.metrics.filter {
                $0.hasCustomWeights && !metricsWithStatedWeights.contains($0.id)
            }

            var texts = content.omissions
            if !custom.isEmpty {
                texts.append("\(Phrase.names(custom)) with custom weights, not the official files")
            }
            return texts.map { $0 + scope(testSet) }
        }
        return listed(remarks)
    }

    private var referenceClips: String {
        listed(testSets.flatMap { testSet in testSet.content.referenceCuts.map { $0 + scope(testSet) } })
    }

    private var videos: String {
        let gaps = testSets.flatMap { testSet -> [String] in
            func count(_ videos: Set<ReportContent.VideoKey>, _ verb: String) -> String? {
                let groups = testSet.content.failureGroups
                guard let commonest = groups.first(where: { $0.videos.contains(where: videos.contains) })
                else { return nil }
                return
                    "\(testSet.fraction(videos.count)) \(verb)\(scope(testSet)) (\(Phrase.start(of: commonest.reason, words: 45)))"
            }
            let stopping = EarlyStopping(testSet.context.report)
            return [
                count(testSet.failedVideos, "failed"), count(testSet.videosLackingScores, "lacked a score"),
                testSet.pendingVideos > 0
                    ? "\(testSet.fraction(testSet.pendingVideos)) are not scored yet\(scope(testSet))" : nil,
                stopping.map { "\($0.usedVideos) of \($0.totalVideos) were used\(scope(testSet))" },
            ].compactMap(\.self)
        }
        let absent = testSets.flatMap { testSet in
            testSet.content.metrics.filter {
                !testSet.context.scoredMetrics.contains($0)
                    && !testSet.content.leftOutDefaults.contains($0.id)
            }
        }
        let unscored = absent.uniqued(by: \.id).grouped { $0.unavailable == nil }.map { metrics in
            "no values for \(Phrase.names(metrics))"
                + (metrics[0].unavailable == nil ? "" : " (weights missing)")
        }
        let hasFailedSets = testSets.flatMap(\.content.setGaps).contains(where: \.isFailure)
        let forms = testSets.flatMap(\.content.videoForms).uniqued()
        let form = forms.isEmpty ? [] : [Phrase.list(forms, atMost: 3, of: "format")]
        return listed(form + (gaps.isEmpty && !hasFailedSets ? ["no computation failed"] : gaps) + unscored)
    }

    /// Only where no finding has said it.
    private var costs: String {
        listed(
            testSets.filter(\.saving.isEmpty).compactMap { testSet in
                testSet.context.costTradeOff.map { $0.summary { testSet.labels[$0.id] } + scope(testSet) }
            })
    }

    private var tests: String {
        guard testSets.contains(where: \.hasTests) else { return "" }
        let method = testSets.contains { $0.content.stopping != nil } ? "sequential, paired" : "paired"
        let scope =
            testSets[0].content.testSetCount > 1
            ? "comparisons, metrics and test sets" : "comparisons and metrics"
        return
            "\(method) by sample and seed. The chance of any false difference, over all \(scope), is at most "
            + "\(NumberFormat.short(100 * Comparison.level)) %"
    }
}
