import Statistics

// Findings that qualify the numbers: what failed, what was not scored alike, and leads that static videos may explain.
extension PageSuite {
    var circumstances: [Finding] {
        [unfinished, sections.stoppingFinding, unlike, failures, shortage, events].compactMap(\.self)
    }

    /// The number of videos that the run should have.
    var expectedVideos: Int {
        content.stopping == nil
            ? content.systems.reduce(0) { $0 + content.suite.videos(of: $1) }
            : Set(content.scores.map(\.video)).count
    }

    /// `3 of 40 videos`
    func fraction(_ count: Int) -> String {
        "\(count) of \(CountText.text(max(count, expectedVideos), "video"))"
    }

    var pendingVideos: Int { Set(content.scores.filter { $0.cause == .plain(.pending) }.map(\.video)).count }

    var failedVideos: Set<ReportContent.VideoKey> { Set(content.allFailures.map(\.video)) }

    private var unfinished: Finding? {
        let count = pendingVideos
        guard count > 0, content.stopping == nil else { return nil }
        return Finding(
            kind: .unfinished, title: "Unfinished:", text: "\(fraction(count)) are not scored yet.")
    }

    private var unlike: Finding? {
        let all = sections.comparisons.unlike
        guard !all.isEmpty else { return nil }
        let kinds = all.flatMap(\.differences).map(\.kind.rawValue).uniqued()
        return Finding(
            kind: .unlike, title: "Not scored alike.",
            text:
                "The scores of \(names(all.map(\.metric).uniqued(by: \.id))) differ in their \(Phrase.list(kinds)), "
                + "so their verdicts may mislead.")
    }

    private var failures: Finding? {
        let videos = failedVideos
        guard !videos.isEmpty else {
            let sets = content.metrics.filter { metric in
                content.setGaps.contains { $0.isFailure && $0.metric == metric.id }
            }
            return sets.isEmpty
                ? nil
                : Finding(
                    kind: .failures, title: "\(names(sets).withCapital) could not be computed.", text: "")
        }
        let failed = Set(videos.map(\.system))
        let owners = content.systems.filter { failed.contains($0.id) }
        let owner = owners.count == 1 && content.systems.count > 1 ? ", all of \(labels[owners[0].id])" : ""
        let stages = Set(content.allFailures.map(\.stage))
        let metrics = content.metrics.filter { stages.contains($0.id) }
        let place = metrics.count == stages.count ? " in \(names(metrics))" : ""
        return Finding(
            kind: .failures, size: Double(videos.count) / Double(max(1, expectedVideos)),
            title: "\(fraction(videos.count)) failed\(place)\(owner).", text: "The means leave them out.")
    }

    /// Models that lack many samples for another reason than failures.
    private var shortage: Finding? {
        let failed = Set(failedVideos.map(\.system))
        let short = (sections.report.ranking?.systems.apart ?? []).filter {
            $0.isShort && !failed.contains($0.system)
        }
        guard !short.isEmpty, pendingVideos == 0 else { return nil }
        let listed = Phrase.list(short.map { labels[$0.system] }, atMost: 2, of: sections.noun)
        return Finding(
            kind: .failures, title: "\(listed) \(short.count == 1 ? "lacks" : "lack") many samples",
            text: "and cannot be ranked with the others.")
    }

    /// Of the models with events, the most affected first.
    var eventCounts: [EventSummary.Count] {
        let models = Set(design.variants.map(\.id))
        return (sections.report.events?.counts ?? []).filter {
            models.contains($0.variant) && $0.affected ?? 0 > 0
        }
        .sorted { ($0.affected ?? 0) * $1.inspected > ($1.affected ?? 0) * $0.inspected }
    }

    private var events: Finding? {
        guard let most = eventCounts.first, let affected = most.affected else { return nil }
        let kinds = (sections.report.events?.found ?? []).filter { $0.video.system == most.variant }
            .grouped(by: \.kind).sorted { $0.count > $1.count }.map(\.[0].kind.title)
        let isAlone = design.variants.count == 1
        // Among many models, one has a few events by chance.
        let fraction = Double(isAlone ? affected : affected - 1) / Double(most.inspected)
        return Finding(
            kind: .events, size: fraction,
            title:
                "\(affected) of \(CountText.text(most.inspected, "video"))\(isAlone ? "" : " of \(labels[most.variant])") "
                + "\(affected == 1 ? "looks" : "look") faulty:",
            text: "\(Phrase.list(kinds, atMost: 4, of: "kind")).",
            remark: eventCounts.count > 1
                ? "Other \(sections.noun)s have such videos, too."
                : "The means include \(affected == 1 ? "it" : "them").")
    }
}

// MARK: - Blurry and static videos

extension PageSuite {
    private typealias Lead = EffectFindings.Lead

    private var dynamicDegree: MetricInfo? {
        sections.scoredMetrics.first { $0.name == Weakness.still.measure }
    }

    func doubts(about leads: [EffectFindings.Lead]) -> [Finding] {
        let motions = leads.isEmpty ? [:] : pixelMotions
        var findings: [Finding] = []
        var unchecked: [Lead] = []
        for won in leads.sorted(by: { $0.size > $1.size }).grouped(by: \.winner) {
            let doubts = won.compactMap { lessMotion($0, motions) ?? loss(behind: $0) }
            if let first = doubts.first {
                findings.append(first)
            } else {
                unchecked += won.filter { !uncheckedWeaknesses($0).isEmpty }
            }
        }
        guard !unchecked.isEmpty else { return findings }
        let missing = unchecked.flatMap(uncheckedWeaknesses).filter {
            !sections.scoredMetrics.contains(where: $0.isRuledOut)
        }
        let advice = missing.isEmpty ? "" : "Measure \(Phrase.list(missing.map(\.measure).uniqued())), too."
        let favoured = names(unchecked.map(\.metric).uniqued()).withCapital
        return findings
            + [
                Finding(
                    kind: .uncheckedLead, title: "\(favoured) can favour blurry or static videos.",
                    text: advice)
            ]
    }

    /// By system: the mean change of 8-bit pixel values from frame to frame. Glitches, cuts and the like are no motion.
    private var pixelMotions: [String: Double] {
        let smooth = content.timelines.filter {
            ($0.events ?? []).allSatisfy { [.freeze, .blank].contains($0.kind) }
        }
        return Dictionary(grouping: smooth, by: \.video.system).compactMapValues { timelines in
            Summary(timelines.compactMap { $0.motion.flatMap { Summary($0.values)?.mean } }.sorted())?.mean
        }
    }

    private func lessMotion(_ lead: Lead, _ motions: [String: Double]) -> Finding? {
        guard Weakness.still.improves(lead.metric) else { return nil }
        let change = Change(from: lead.loser, to: lead.winner, step: nil)
        var finding = Finding(
            kind: .suspectLead, size: lead.size,
            title: "\(labels[lead.winner]) may lead in \(name(lead.metric)) only because it moves less.",
            text: "",
            metric: lead.metric)
        if let metric = dynamicDegree, let test = test(change, metric) {
            if test.lead < 0 {
                let values = " (\(value(lead.winner, metric)) against \(value(lead.loser, metric)))"
                let isShown = shows(change) && metrics.contains(metric)
                finding.text = "Its dynamic degree is significantly lower\(isShown ? values : "")."
                return finding
            }
            // Noise changes pixels, too. A winner that has as much optical flow is not the more static one.
            if test.difference >= 0, RangeEnd.reached(by: [test.mean], range: metric.range) != .floor {
                return nil
            }
        }
        guard let own = motions[lead.winner], let other = motions[lead.loser],
            other >= VideoDefect.leastMotion,
            own < VideoDefect.veryLowMotion * other
        else { return nil }
        finding.text = "Its frames change less than half as much as those of \(labels[lead.loser])."
        return finding
    }

    /// A significant loss in a metric that blurry or static videos make worse.
    private func loss(behind lead: Lead) -> Finding? {
        let lost = Weakness.all.filter { $0.improves(lead.metric) }.flatMap { checks(of: $0, lead) }
            .filter { $0.test.lead < 0 }.map(\.metric).uniqued()
        guard !lost.isEmpty else { return nil }
        return Finding(
            kind: .suspectLead, size: lead.size,
            title:
                "\(labels[lead.winner]) may lead in \(name(lead.metric)) only through blurry or static videos.",
            text: "It is significantly worse in \(names(lost)).", metric: lead.metric)
    }

    private struct Check {
        var metric: MetricInfo
        var test: Assessment
    }

    /// The tests of the metrics that would reveal a weakness of the winner.
    private func checks(of weakness: Weakness, _ lead: Lead) -> [Check] {
        sections.scoredMetrics.filter(weakness.isShown).compactMap { metric in
            guard let test = test(Change(from: lead.loser, to: lead.winner, step: nil), metric), test.isTested
            else { return nil }
            // 0 % motion does not show that a video moves, even if no other model reaches more.
            let isAtFloor =
                metric.direction != .lower && RangeEnd.reached(by: [test.mean], range: metric.range) == .floor
            return isAtFloor && test.lead >= 0 ? nil : Check(metric: metric, test: test)
        }
    }

    /// The weaknesses that could explain a lead and that no tested metric would reveal.
    private func uncheckedWeaknesses(_ lead: Lead) -> [Weakness] {
        Weakness.all.filter { weakness in
            weakness.improves(lead.metric)
                && !checks(of: weakness, lead).map(\.metric).contains(where: weakness.isRuledOut)
        }
    }

    var stillness: [Finding] { [control, slowerThanReal].compactMap(\.self) }

    /// Says in which metrics doing nothing scores best.
    private var control: Finding? {
        guard let control = content.systems.first(where: { $0.isControl == true }) else { return nil }
        let won = metrics.filter { metric in
            guard metric.direction != .neither, let own = mean(control.id, metric),
                let best = design.variants.compactMap({ mean($0.id, metric) }).map({ metric.sign * $0 }).max()
            else { return false }
            return metric.sign * own > best
        }
        guard !won.isEmpty else { return nil }
        return Finding(
            kind: .stillness, title: "A still image scores better than every \(sections.noun)",
            text: "in \(names(won)), so a better value there need not mean better videos.")
    }

    private var slowerThanReal: Finding? {
        guard let metric = dynamicDegree, metrics.contains(metric),
            metrics.contains(where: Weakness.still.improves),
            let real = systems.first(where: { $0.isReal == true }), let group = sections.group(real, metric),
            let most = design.variants.map(\.id).max(by: { mean($0, metric) ?? 0 < mean($1, metric) ?? 0 }),
            variants.contains(most), let motion = mean(most, metric),
            motion < min(group.summary.mean / 2, group.interval?.lower ?? 0)
        else { return nil }
        let isAlone = design.variants.count == 1
        return Finding(
            kind: .stillness,
            title:
                "\(isAlone ? "\(labels[most]) moves" : "All \(sections.noun)s move") less than the real clips",
            text:
                "(dynamic degree \(isAlone ? "" : "up to ")\(value(most, metric)) against \(value(real.id, metric))), "
                + "which flatters consistency.")
    }
}
