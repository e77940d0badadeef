import Statistics

extension ReportSections {
    /// The result in a few sentences: which system is significantly best in which metrics, and by how much.
    var headline: [Block] {
        let systems = content.systems.filter { report.ranked.contains($0.id) }
        let metrics = scoredMetrics.filter { metric in
            metric.direction != .neither && systems.count { mean(metric, $0) != nil } > 1
        }
        guard systems.count > 1, !metrics.isEmpty else { return keyValues }
        let isAblation =
            systems[0].toggles == Ablation() && systems.dropFirst().allSatisfy { $0.toggles != nil }
        let found = isAblation ? lossesOfParts(systems, metrics) : strengths(systems, metrics)
        let sentences = found.isEmpty ? [noWinner(systems, metrics)] : found
        return [.paragraph(Array(sentences.joined(separator: [" "])))]
    }

    /// Most metrics that a sentence names with their values.
    private static let named = 3

    private func noWinner(_ systems: [System], _ metrics: [MetricInfo]) -> [Span] {
        let undecided = metrics.compactMap { leaders[$0.id]?.undecided }
        if undecided.count == metrics.count {
            return undecided.allSatisfy({ $0 == .differentVideos })
                ? [.strong("The systems have different videos"), " and are not ranked."]
                : [.strong("Too few videos to tell the systems apart."), " See the note below the table."]
        }
        let isAnyDifferent = metrics.contains { metric in
            systems.contains { one in systems.contains { comparisons.verdict(one.id, $0.id, in: metric) == 1 }
            }
        }
        let others = undecided.isEmpty ? "" : "; \(undecided.count) not ranked, as the table says"
        let count = CountText.text(metrics.count - undecided.count, "metric")
        return [
            .strong(
                isAnyDifferent
                    ? "No system is significantly better than all others"
                    : "No significant difference between the \(systems.count) systems"),
            .text(metrics.count == 1 ? " in \(Self.inText(metrics[0]))." : " in any of \(count)\(others)."),
        ]
    }

    // MARK: - Ablations

    /// A system and the one that has exactly one part more.
    private struct Step {
        var part: String
        var with: System
        var without: System
        var worse: [MetricInfo]
        var better: [MetricInfo]
        /// Whether no metric changes, those included that blur or stillness explain.
        var isIdle: Bool
    }

    /// What gets worse without each part of the generator, the most important part first.
    private func lossesOfParts(_ systems: [System], _ metrics: [MetricInfo]) -> [[Span]] {
        func loss(_ step: Step) -> Double {
            step.worse.map { change($0, step.with, step.without) }.max() ?? 0
        }
        let steps = systems.indices.dropFirst().compactMap {
            step(to: systems[$0], from: systems[..<$0], metrics)
        }
        .sorted { loss($0) > loss($1) }
        let telling = steps.filter { !$0.worse.isEmpty || !$0.better.isEmpty }
        // Small changes, and variants that lack several parts at once, say nothing of a part, but still of the systems.
        guard !telling.isEmpty else { return strengths(systems, metrics) }
        var sentences = telling.enumerated().map { place, step -> [Span] in
            let changes = [("worse", step.worse), ("better", step.better)].filter { !$0.1.isEmpty }
                .map { "\(listed(changes: $1, from: step.with, to: step.without)) significantly \($0)" }
                .joined(separator: ", and ")
            // Rows may lack further parts.
            let start = step.with.id == systems[0].id ? "removing" : "also removing"
            guard place == 0, steps.count > 1, !step.worse.isEmpty else {
                return [.text("\(start.capitalisedFirst) \(step.part) makes \(changes).")]
            }
            return [
                .strong("\(step.part.capitalisedFirst) matters most"),
                .text(": \(start) it makes \(changes)."),
            ]
        }
        let idle = steps.filter(\.isIdle).map(\.part)
        if !idle.isEmpty {
            let parts = Self.enumerated(idle, last: "or")
            sentences.append([.text("Removing \(parts) changes no metric significantly by more than 1 %.")])
        }
        let open = telling.flatMap { step in
            step.worse.filter { isFair($0, to: step.with, over: [step.without]) == nil }
                + step.better.filter { isFair($0, to: step.without, over: [step.with]) == nil }
        }
        let missing = unmeasured(open)
        if !missing.isEmpty {
            let videos = Self.enumerated(missing.map(\.name), last: "or").capitalisedFirst
            sentences.append([
                .text(
                    "\(videos) videos also do well in these metrics: measure \(Self.measures(missing)), too.")
            ])
        }
        return sentences
    }

    /// Smaller changes are not worth a sentence, significant or not.
    private static let leastChange = 0.01

    /// The one part that a system lacks and the nearest row above has; nil if there is no such row.
    private func step(to system: System, from others: ArraySlice<System>, _ metrics: [MetricInfo]) -> Step? {
        for other in others.reversed() {
            guard let parts = system.toggles?.missing(from: other.toggles), parts.count == 1 else { continue }
            let changes = metrics.filter { change($0, other, system) >= Self.leastChange }
            let worse = changes.filter { isBetter(other, than: system, in: $0) }
            let better = changes.filter { isBetter(system, than: other, in: $0) }
            return Step(
                part: parts[0], with: other, without: system,
                worse: worse.filter { isFair($0, to: other, over: [system]) != false },
                better: better.filter { isFair($0, to: system, over: [other]) != false },
                isIdle: worse.isEmpty && better.isEmpty)
        }
        return nil
    }

    /// `background consistency (96.4 → 89.7), CLIPSIM (85.1 → 77.8) and 6 more`
    private func listed(changes metrics: [MetricInfo], from one: System, to other: System) -> String {
        let largest = metrics.sorted { change($0, one, other) > change($1, one, other) }
        return Self.enumerated(largest) { "\(Self.inText($0)) (\(value($0, one)) → \(value($0, other)))" }
    }

    // MARK: - Systems side by side

    /// Who is better than the rest in which metrics, and what the next one reaches: single systems, or groups without a
    /// difference between them where no system is alone at the top of a metric.
    private func strengths(_ systems: [System], _ metrics: [MetricInfo]) -> [[Span]] {
        var groups: [(best: [System], metrics: [MetricInfo])] = []
        var unfair: [(place: Int, metric: MetricInfo)] = []
        for metric in metrics where leaders[metric.id]?.isClear == true {
            let best = systems.filter { leaders[metric.id]?.systems.contains($0.id) == true }
            let rest = systems.filter { !best.contains($0) && (best.count == 1 || mean(metric, $0) != nil) }
            guard !rest.isEmpty else { continue }
            if !best.allSatisfy({ isFair(metric, to: $0, over: rest) == true }) {
                if best.count == 1 { unfair.append((systems.firstIndex(of: best[0]) ?? 0, metric)) }
            } else if let place = groups.firstIndex(where: { $0.best == best }) {
                groups[place].metrics.append(metric)
            } else {
                groups.append((best, [metric]))
            }
        }
        let winners = systems.compactMap { system in groups.first { $0.best == [system] } }
            .sorted { $0.metrics.count > $1.metrics.count }
        let shared = metrics.filter { (leaders[$0.id]?.systems.count ?? 0) > 1 }
        var sentences = winners.map { best, won -> [Span] in
            [.strong(best[0].title), .text(" is significantly best in \(leads(won, best, systems)).")]
        }
        if sentences.isEmpty {
            sentences = groups.map { best, metrics in
                [
                    .strong(Self.enumerated(best.map(\.title))),
                    .text(
                        " are significantly better than the rest in \(leads(metrics, best, systems)); between them "
                            + "there is no significant difference."),
                ]
            }
        } else if !shared.isEmpty {
            sentences.append([.text("No clear winner in \(Self.enumerated(shared, text: Self.inText)).")])
        }
        guard !unfair.isEmpty else { return sentences }
        let uncounted = unfair.sorted { $0.place < $1.place }.map(\.metric)
        let missing = unmeasured(uncounted)
        return (sentences.isEmpty ? [[.strong("No clear winner.")]] : sentences) + [
            [
                .text(
                    "Not counted: \(Self.enumerated(uncounted, text: Self.inText)), which "
                        + "\(uncounted.count == 1 ? "is" : "are") also better for blurred or still videos."
                        + (missing.isEmpty ? "" : " Measure \(Self.measures(missing)), too."))
            ]
        ]
    }

    /// `CLIPSIM (31.2, next: SEINE 29.8) and 2 more`, the clearest lead first.
    private func leads(_ metrics: [MetricInfo], _ best: [System], _ systems: [System]) -> String {
        func next(_ metric: MetricInfo) -> System? {
            systems.filter { !best.contains($0) && mean(metric, $0) != nil }
                .reduce(nil) { next, system in
                    next.map { isAhead(system, of: $0, in: metric) ? system : $0 } ?? system
                }
        }
        func lead(_ metric: MetricInfo) -> Double { next(metric).map { change(metric, best[0], $0) } ?? 0 }
        return Self.enumerated(metrics.sorted { lead($0) > lead($1) }) { metric in
            let rest = next(metric).map { ", next: \($0.title) \(value(metric, $0))" } ?? ""
            let values = best.map { value(metric, $0) }
            let all = Set(values).count == 1 ? values[0] : values.joined(separator: " and ")
            return "\(Self.inText(metric)) (\(all)\(rest))"
        }
    }

    // MARK: - Blur and stillness

    /// Metrics that would show that videos are spoilt in this way, and can tell systems apart.
    private func counterweights(to weakness: Weakness) -> [MetricInfo] {
        scoredMetrics.filter { weakness.isShown(by: $0) && leaders[$0.id]?.undecided == nil }
    }

    /// Whether a lead cannot come from blurred or still videos; nil where no metric would show these.
    private func isFair(_ metric: MetricInfo, to winner: System, over others: [System]) -> Bool? {
        var isKnown = true
        for weakness in Weakness.all where weakness.improves(metric) {
            // A value of 0 % motion does not show that a video moves, even if no other system reaches more.
            let measured = counterweights(to: weakness).filter {
                $0.direction == .lower
                    || RangeEnd.reached(by: [mean($0, winner) ?? .nan], range: $0.range) != .floor
            }
            for other in others {
                let verdicts = measured.compactMap { comparisons.verdict(winner.id, other.id, in: $0) }
                if verdicts.contains(-1) { return false }
                isKnown = isKnown && !verdicts.isEmpty
            }
        }
        return isKnown ? true : nil
    }

    /// What could explain a lead in some metrics, since no metric shows it.
    private func unmeasured(_ metrics: [MetricInfo]) -> [Weakness] {
        Weakness.all.filter { metrics.contains(where: $0.improves) && counterweights(to: $0).isEmpty }
    }

    private static func measures(_ weaknesses: [Weakness]) -> String { enumerated(weaknesses.map(\.measure)) }

    // MARK: - One system

    /// The first metric of each family.
    private var keyValues: [Block] {
        guard let system = content.systems.first(where: { $0.isReal != true }) else { return [] }
        let values = MetricFamily.allCases.compactMap { family in
            scoredMetrics.first { $0.family == family && mean($0, system) != nil }
                .map { "\(Self.inText($0)) \(value($0, system))\(margin($0, system)?.text ?? "")" }
        }
        guard !values.isEmpty else { return [] }
        return [.paragraph([.strong(system.title), .text(": \(values.joined(separator: " · "))")])]
    }

    // MARK: - Parts of sentences

    private func mean(_ metric: MetricInfo, _ system: System) -> Double? {
        group(system, metric)?.summary.mean
    }

    private func value(_ metric: MetricInfo, _ system: System) -> String {
        NumberFormat.cell(mean(metric, system), of: metric, decimals: decimals(metric))
    }

    /// Whether both the printed means and the test behind them say so.
    private func isBetter(_ one: System, than other: System, in metric: MetricInfo) -> Bool {
        comparisons.verdict(one.id, other.id, in: metric) == 1 && isAhead(one, of: other, in: metric)
    }

    private func isAhead(_ one: System, of other: System, in metric: MetricInfo) -> Bool {
        guard let first = mean(metric, one), let second = mean(metric, other) else { return false }
        return metric.direction == .higher ? first > second : first < second
    }

    /// How far two values are apart, as part of the larger.
    private func change(_ metric: MetricInfo, _ one: System, _ other: System) -> Double {
        guard let first = mean(metric, one), let second = mean(metric, other) else { return 0 }
        return abs(first - second) / max(abs(first), abs(second), 1e-12)
    }

    /// A title inside a sentence: `Subject consistency` → `subject consistency`, `CLIPSIM` as it is.
    private static func inText(_ metric: MetricInfo) -> String {
        let isWord = metric.title.dropFirst().first?.isLowercase == true
        return isWord ? metric.title.prefix(1).lowercased() + metric.title.dropFirst() : metric.title
    }

    /// `CLIPSIM, ISIM, FVD and 2 more`
    private static func enumerated(_ metrics: [MetricInfo], text: (MetricInfo) -> String) -> String {
        let more = metrics.count - named
        let texts = metrics.prefix(named).map(text)
        return more > 0 ? texts.joined(separator: ", ") + " and \(more) more" : enumerated(texts)
    }

    private static func enumerated(_ texts: [String], last word: String = "and") -> String {
        guard let last = texts.last, texts.count > 1 else { return texts.first ?? "" }
        return texts.dropLast().joined(separator: ", ") + " \(word) " + last
    }
}

extension String {
    fileprivate var capitalisedFirst: String { prefix(1).uppercased() + dropFirst() }
}

extension Ablation {
    /// The parts that another variant has and this one lacks; nil if this one has any that the other lacks.
    fileprivate func missing(from other: Ablation?) -> [String]? {
        guard let other else { return nil }
        let parts = [
            ("FrameInit", frameInit, other.frameInit),
            ("temporal conditioning", temporalConditioning, other.temporalConditioning),
            ("spatial conditioning", spatialConditioning, other.spatialConditioning),
        ]
        return parts.contains { $1 && !$2 } ? nil : parts.filter { !$1 && $2 }.map(\.0)
    }
}
