import Analysis

/// The end of the first page: what was measured, what failed, and how to repeat the run.
struct SetUp {
    let testSets: [PageTestSet]
    let design: Design
    let missing: [String]
    /// Whether the page compares all its test sets with the paper, and has named the settings and datasets that differ from it.
    var isOfPaper = false
    private let command: String

    private static let mostEntries = 12

    /// - Parameter command: the commands of the sweeps, one per line. If it is nil, the first test set's command is shown.
    init(_ testSets: [PageTestSet], design: Design, missing: [String], command: String?) {
        self.testSets = testSets
        self.design = design
        self.missing = missing
        self.command = command ?? testSets[0].content.provenance.command
    }

    func blocks(_ links: FirstPage.Links) -> [Block] {
        let settings =
            isOfPaper
            ? SettingsSummary([], Design([]))
            : SettingsSummary(testSets.upToDate.flatMap(\.content.variants), design)
        let provenances = testSets.map(\.content.provenance)
        let failedWeightChecks = provenances.flatMap { $0.weightChecks ?? [] }.filter {
            $0.verdict == .failed || $0.verdict == .warning
        }
        // A comparison without a difference was skipped by the user.
        let failedDeviceChecks = provenances.flatMap { $0.deviceChecks ?? [] }.filter {
            $0.exceedsRounding || $0.difference == nil
        }
        let facts: KeyValuePairs = [
            // The table of an ablation or of checkpoints says what was varied.
            "Varied": design.variedSettings.allSatisfy { $0.kind == .checkpoint }
                ? "" : listed(settings.varied),
            "Checkpoints": settings.trainings(isComplete: true).joined(separator: ". "),
            "Also different": listed(settings.differing),
            "Settings": listed(fixed(in: settings), separator: ", "),
            "Videos": videos, "Left out": omissions, "Reference": reference, "Tests": tests,
            "Weight checks": failedWeightChecks.summary, "Device checks": failedDeviceChecks.summary,
            "Program": listed(provenances.map(\.codeVersion).filter { !$0.isEmpty }.uniqued()),
        ]
        let items = facts.filter { !$1.isEmpty }.map {
            [Span.strong($0 + ":"), .text(" \($1).".withSingleFullStops)]
        }
        let files =
            [Span.reference("Intervals, tests, notes and provenance", to: links.details)]
            + links.files.flatMap { [Span.text(" · "), $0] }
        return [.heading(2, "Set-up"), .list([data(links)] + items)] + metricTable
            + (command.isEmpty ? [] : [.literal(command)])
            + (links.isStandalone ? [] : [.paragraph(files)])
    }

    /// Returns the fixed settings that matter. FrameInit's two stop frequencies are merged into `d0` if they are equal.
    private func fixed(in settings: SettingsSummary) -> [String] {
        let texts = settings.fixed(where: matters)
        guard let value = texts.first(where: { $0.hasPrefix("ds ") })?.dropFirst(2),
            texts.contains("dt" + value)
        else { return texts }
        return texts.filter { $0 != "ds" + value && $0 != "dt" + value } + [
            VariantSetting.stopFrequency + value
        ]
    }

    /// Whether the first page lists a fixed setting. It lists the weights, the number of steps, the settings that the user
    /// gave, and FrameInit's if the experiment is about it. The details list all.
    private func matters(_ row: SettingsSummary.Row) -> Bool {
        if row.name == VariantSetting.weights {
            // The page begins with a warning about such weights.
            let announced = Provenance.warnings.map(\.rawValue) + [StandInModel.small.rawValue]
            return !announced.contains(row.values[0].text)
        }
        let frameInitNames = [
            Ablation.Component.frameInit.rawValue, VariantSetting.noiseStep, VariantSetting.stopFrequency,
            "ds", "dt",
        ]
        if frameInitNames.dropFirst().contains(row.name),
            design.factors.contains(where: { frameInitNames.contains($0.name) })
        {
            return true
        }
        return row.name == "steps"
            || row.values[0].origins.contains { ![.standard, .testSet, .checkpoint].contains($0) }
    }

    /// The network and the protocol behind each metric of the page.
    private var metricTable: [Block] {
        let rows = testSets.flatMap { testSet in
            testSet.metrics.map { metric -> [Table.Cell] in
                var networks = Phrase.list(testSet.content.networks[metric.id] ?? [])
                if let weights = metric.weights, weights != .official, !metric.isExternal {
                    networks +=
                        networks.isEmpty ? "\(weights.rawValue) weights" : ", \(weights.rawValue) weights"
                }
                // The details have the citations.
                let source = metric.source.replacing(#/ \(arXiv[^)]*\)/#, with: "")
                return [
                    Table.Cell(metric.title + metric.unitSuffix), Table.Cell([.code(metric.id)]),
                    Table.Cell(networks.isEmpty ? NumberFormat.missing : networks), Table.Cell(source),
                ]
            }
        }
        guard !rows.isEmpty else { return [] }
        let table = Table(
            "main-metrics", title: [], columns: Table.texts("Metric", "Id", "Network", "Protocol"),
            rows: rows.uniqued { $0.map(\.plain) })
        return [.table(table)]
    }

    private func listed(_ texts: [String], separator: String = "; ") -> String {
        let ending = texts.count > Self.mostEntries ? ["\(texts.count - Self.mostEntries) more"] : []
        return (texts.prefix(Self.mostEntries) + ending).joined(separator: separator)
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
        let ending = entries.count > Self.mostEntries ? " and \(entries.count - Self.mostEntries) more." : "."
        return [.strong("Test sets:"), " "] + entries.prefix(Self.mostEntries).joined(separator: [", "]) + [
            .text(ending)
        ]
    }

    private func scope(_ testSet: PageTestSet) -> String { testSet.name.map { " in \($0)" } ?? "" }

    /// Which of the default metrics were left out, and why.
    private var omissions: String {
        listed(testSets.flatMap { testSet in testSet.content.omissions.map { $0 + scope(testSet) } })
    }

    private var reference: String {
        let descriptions = testSets.flatMap { testSet in
            let content = testSet.content
            let texts =
                content.referenceCuts.isEmpty ? [content.reference].compactMap(\.self) : content.referenceCuts
            return texts.map { $0 + scope(testSet) }
        }
        return listed(descriptions)
    }

    private var videos: String {
        let gaps = testSets.flatMap { testSet -> [String] in
            func count(_ videos: Set<ReportContent.VideoKey>, _ verb: String) -> String? {
                let groups = testSet.content.failureGroups
                guard let commonest = groups.first(where: { $0.videos.contains(where: videos.contains) })
                else { return nil }
                let alike = videos.intersection(
                    groups.filter { $0.reason == commonest.reason }.flatMap(\.videos))
                let reasons = groups.filter { $0.videos.contains(where: videos.contains) }.map(\.reason)
                let share = Set(reasons).count > 1 ? "one of several reasons, for \(alike.count): " : ""
                return
                    "\(testSet.fraction(videos.count)) \(verb)\(scope(testSet)) (\(share)\(Phrase.start(of: commonest.reason, words: 45)))"
            }
            let stopping = EarlyStopping(testSet.context.report)
            return [
                count(testSet.failedVideos, "failed"), count(testSet.videosLackingScores, "lacked a score"),
                testSet.pendingVideos > 0
                    ? "\(testSet.fraction(testSet.pendingVideos)) are not scored yet\(scope(testSet))" : nil,
                stopping.map { "\($0.usedVideos) of \($0.totalVideos) were used\(scope(testSet))" },
            ].compactMap(\.self)
        }
        let metricsWithoutValues = testSets.flatMap { testSet in
            testSet.content.metrics.filter {
                !testSet.context.scoredMetrics.contains($0)
                    && !testSet.content.leftOutDefaults.contains($0.id)
            }
        }
        let unscored = metricsWithoutValues.uniqued(by: \.id).grouped { $0.unavailable == nil }.map {
            metrics in
            "no values for \(Phrase.names(metrics))"
                + (metrics[0].unavailable == nil ? "" : " (weights missing)")
        }
        let forms = testSets.flatMap(\.content.videoForms).uniqued()
        let form = forms.isEmpty ? [] : [Phrase.list(forms, atMost: 3, of: "format")]
        return listed(form + gaps + unscored)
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
