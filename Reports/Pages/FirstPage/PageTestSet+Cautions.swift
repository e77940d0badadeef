import Analysis
import Foundation
import Statistics

// Findings that qualify the numbers: what failed, what was not scored alike, and leads that static videos may explain.
extension PageTestSet {
    var problems: [Finding] {
        [unfinished, stoppingFinding, defects, unlike, failures, shortage].compactMap(\.self)
    }

    /// The number of videos that the run should have.
    var expectedVideos: Int {
        content.stopping == nil
            ? content.variants.reduce(0) { $0 + content.testSet.videos(of: $1) }
            : Set(content.scores.map(\.video)).count
    }

    /// `3 of 40 videos`
    func fraction(_ count: Int) -> String {
        "\(count) of \(CountText.text(max(count, expectedVideos), "video"))"
    }

    var pendingVideos: Int { Set(content.scores.filter { $0.cause == .plain(.pending) }.map(\.video)).count }

    /// Those that could not be generated or read.
    var failedVideos: Set<ReportContent.VideoKey> {
        let metrics = Set(content.metrics.map(\.id))
        return Set(content.failures.filter { !metrics.contains($0.stage) }.map(\.video))
    }

    /// Those that exist, but for which some metric has failed.
    var videosLackingScores: Set<ReportContent.VideoKey> {
        Set(content.allFailures.map(\.video)).subtracting(failedVideos)
    }

    private var unfinished: Finding? {
        let count = pendingVideos
        guard count > 0, content.stopping == nil else { return nil }
        return Finding(
            kind: .unfinished, title: "Unfinished:", text: "\(fraction(count)) are not scored yet.")
    }

    /// How far a run with a stopping rule has gone.
    private var stoppingFinding: Finding? {
        guard let rule = content.stopping, let stopping = EarlyStopping(context.report) else { return nil }
        guard !rule.pairs.isEmpty else {
            return Finding(
                kind: .stopping, title: "Includes an experiment that stopped early.",
                text: "Its verdicts come from confidence sequences, and published results are left out.")
        }
        let metrics = Phrase.list(
            content.metrics.filter { rule.metrics.contains($0.id) }.map(Phrase.name), atMost: 2, of: "metric")
        let state = stopping.undecided > 0 ? "Some comparisons are undecided" : "Every comparison is decided"
        let text = "\(state) in \(metrics) after \(stopping.usedVideos) of \(stopping.totalVideos) videos."
        guard !content.scores.contains(where: { $0.cause == .plain(.pending) }) else {
            return Finding(kind: .unfinished, title: "Unfinished.", text: text)
        }
        let isEarly = stopping.usedVideos < stopping.totalVideos
        return Finding(
            kind: .stopping,
            title: stopping.undecided > 0 ? "Not decided." : isEarly ? "Stopped early." : "Decided.",
            text: text,
            remark: isEarly || stopping.undecided > 0
                ? "Without --until-decided, the command reuses them and tests the whole set once, which is more sensitive."
                : "")
    }

    private var invalidating: [Caveat] { context.grid.caveats().filter(\.invalidates) }

    /// The sentences of some of the caveats that invalidate the numbers.
    private func warnings(where isWanted: (Caveat.Kind) -> Bool) -> [String] {
        CaveatText(context).sentences(invalidating.filter { isWanted($0.kind) })
    }

    /// Rivals are compared with the full model, and not with its ablations.
    private func isCompared(_ pair: [String]) -> Bool {
        let ablations = pair.filter(design.isAblationAmongRivals)
        let isOneModel = Set(pair.map { design.variant($0)?.model }).count == 1
        return ablations.isEmpty || isOneModel || pair.contains { $0 == content.statedBaseline }
    }

    private func problem(_ kind: Finding.Kind, _ title: String, _ sentences: [String]) -> Finding? {
        sentences.isEmpty ? nil : Finding(kind: kind, title: title, text: sentences.joined(separator: " "))
    }

    private var defects: Finding? {
        let sentences = warnings { kind in
            switch kind {
            case .defect, .found: true
            default: false
            }
        }
        return problem(.defect, "Some scores mislead.", sentences)
    }

    /// The doubts that a finding states.
    private var statedDoubts: [Caveat] {
        invalidating.filter { $0.doubt != nil && isCompared($0.variants + $0.others) }
    }

    /// Those whose videos only the finding about doubts has to count. A severe one has a finding of its own.
    var defectsNamedInDoubts: Set<ModelDefect> {
        let doubts = statedDoubts
        return Set(context.aggregates.defects.filter { !$0.isSevere && doubts.contains(where: $0.explains) })
    }

    private var unlike: Finding? {
        let doubts = Doubt.entries(of: statedDoubts, in: content, after: invalidating.compactMap(\.defect))
        let ofSets = warnings { if case .unequalSets = $0 { true } else { false } }
        let notes = doubts.notes(withAdvice: true) + ofSets.map(Note.warning)
        var finding = problem(.unlike, "Not like for like.", notes.texts)
        finding?.notes = notes
        return finding
    }

    private var failures: Finding? {
        let lost = failedVideos
        let lacking = videosLackingScores
        let videos = lost.isEmpty ? lacking : lost
        let gaps = warnings { $0 == .failed }
        guard !videos.isEmpty else { return problem(.failures, "Some metrics could not be computed.", gaps) }
        let failed = Set(videos.map(\.variantID))
        let owners = content.variants.filter { failed.contains($0.id) }
        let owner = owners.count == 1 && content.variants.count > 1 ? ", all of \(labels[owners[0].id])" : ""
        let stages = Set(content.allFailures.map(\.stage))
        let metrics = content.metrics.filter { stages.contains($0.id) }
        let scope = lost.isEmpty ? " in \(names(metrics))" : ""
        var sentences = ["The means leave them out."]
        if !lost.isEmpty, !lacking.isEmpty {
            sentences.append(
                "\(CountText.text(lacking.count, "other video lacks", "other videos lack")) a score in \(names(metrics))."
            )
        }
        return Finding(
            kind: .failures, title: "\(fraction(videos.count)) failed\(scope)\(owner).",
            text: (sentences + gaps).joined(separator: " "))
    }

    /// Models that lack many samples for another reason than failures.
    private var shortage: Finding? {
        let failed = Set(content.allFailures.map(\.video.variantID))
        let short = (context.report.ranking?.variants.apart ?? []).filter {
            $0.isShort && !failed.contains($0.variantID)
        }
        guard !short.isEmpty, pendingVideos == 0 else { return nil }
        let listed = Phrase.list(short.map { labels[$0.variantID] }, atMost: 2, of: context.noun)
        return Finding(
            kind: .failures, title: "\(listed) \(short.count == 1 ? "lacks" : "lack") many samples",
            text: "and cannot be ranked with the others.")
    }

}

extension [PageTestSet] {
    /// One line for all test sets and variants; nil if no video has an event. Real videos have cuts and freezes too, so it does
    /// not judge them.
    var videosWithEvents: Finding? {
        var counts: [EventSummary.Count] = []
        var kinds: [String] = []
        var hasZooms = false
        var examples: [String] = []
        for opened in self {
            guard let events = opened.context.report.events else { continue }
            // A model has a line at the top if its videos are nearly all blank or frozen, or if that costs it a verdict.
            let severe = opened.context.grid.caveats().compactMap(\.defect).filter(\.isSevere)
            let withoutOtherEvents = opened.defectsNamedInDoubts.filter { defect in
                Set(events.found.filter { $0.video.variantID == defect.variant }.map(\.kind)).count == 1
            }
            let defective = severe + withoutOtherEvents
            let variants = Set(opened.design.variants.map(\.id)).subtracting(defective.map(\.variant))
            counts += events.counts.filter { variants.contains($0.variant) }
            let found = events.found.filter { variants.contains($0.video.variantID) }
            kinds += found.map(\.phrase)
            if found.contains(where: \.isZoom) { hasZooms = true }

            guard let event = found.grouped(by: \.video.variantID).max(by: { $0.count < $1.count })?.first
            else {
                continue
            }
            let owner = opened.design.variants.count > 1 ? " of \(opened.labels[event.video.variantID])" : ""
            let testSet = opened.name.map { " in \($0)" } ?? ""
            let frame = event.isZoom ? "" : ", frame \(event.frame)"
            examples.append("\(opened.content.name(of: event.video))\(owner)\(testSet)\(frame)")
        }
        guard let example = examples.first else { return nil }

        let affected = counts.compactMap(\.affected).reduce(0, +)
        let videos = CountText.text(counts.map(\.inspected).reduce(0, +), "video")
        let byFrequency = kinds.grouped(by: \.self).sorted { $0.count > $1.count }
        let phrases = Phrase.list(byFrequency.map(\.[0]), last: affected == 1 ? "and" : "or")
        // A model that zooms into a still image mostly does the like in other videos, too.
        let isLowerBound = hasZooms && affected < counts.map(\.inspected).reduce(0, +)
        let count = isLowerBound ? "At least \(affected)" : "\(affected)"
        let limit = isLowerBound ? " Pans over a still image, and some zooms, are not detected." : ""
        return Finding(
            kind: .events, title: "\(count) of \(videos) \(affected == 1 ? "has" : "have") \(phrases)",
            text: "(\(kinds.count == 1 ? "" : "such as ")\(example)).\(limit)")
    }
}

extension EventSummary.Row {
    /// What a video has.
    fileprivate var phrase: String {
        switch kind {
        case .freeze: isZoom ? "only a steady zoom" : "a freeze"
        case .cut: "a scene cut"
        case .glitch: "a glitch"
        case .blank: "blank frames"
        case .colourDrift: "a colour drift"
        }
    }
}

// MARK: - What undermines a lead

extension PageTestSet {
    /// Dynamic degree counts the videos above a threshold, so it tells nothing if all or none of them are.
    private var measureOfMotion: MetricInfo? {
        context.scoredMetrics.first { metric in
            let means = Set(variants.compactMap { mean($0.id, metric) })
            return metric.measuresMotion && !(metric.isRate == true && (means == [0] || means == [1]))
        }
    }

    /// The facts to print beside some leads: one of each kind, but less motion for each winner.
    func caveats(about leads: [Lead]) -> [Claim] {
        func fact(_ kind: Claim.Kind, among chosenLeads: [Lead]? = nil, _ words: (Lead) -> String?) -> Claim?
        {
            for lead in chosenLeads ?? leads {
                guard let text = words(lead) else { continue }
                return Claim(
                    kind: kind, metrics: [lead.metric.id], variants: lead.contrast.variants,
                    baselines: lead.contrast.baselines, text: text)
            }
            return nil
        }
        // A custom metric has no official weights to differ from.
        let unofficial = leads.map(\.metric).filter {
            ($0.weights ?? .official) != .official && !$0.isExternal
        }
        let named = unofficial.filter { Provenance.warning([$0.weights]) == nil }
        let beaten = leads.filter { isBeatenByControl([$0.winner], in: $0.metric) }.map(\.metric).uniqued()

        let ofMotion = leads.grouped(by: \.winner).map { ownLeads in
            fact(.lessMotion, among: ownLeads) { lessMotion(behind: $0, among: leads) }
        }
        let others = [
            fact(.control) {
                beaten.contains($0.metric) ? "A still image scores even better in \(names(beaten))." : nil
            },
            fact(.oneSample) { lead in
                lead.test.dominantSample.map {
                    "One sample (\(Phrase.abridged($0))) makes most of the difference in \(name(lead.metric))."
                }
            },
            fact(.fewCategories, oppositeCategories),
            fact(.weights) { lead in
                guard unofficial.contains(lead.metric) else { return nil }
                let kinds = named.compactMap(\.weights).uniqued()
                let weights = "\(Phrase.list(kinds.map(\.rawValue))) weights"
                guard named.count < leads.count else { return "Scored with \(weights)." }
                return "\(names(named.uniqued()).withCapital): scored with \(weights)."
            },
        ]
        var facts = (ofMotion + others).compactMap(\.self)

        // `report.json` keeps this fact with its finding, although the page says it further up.
        for (index, claim) in facts.enumerated() where claim.kind == .weights && named.isEmpty {
            facts[index].text = nil
        }
        return facts
    }

    /// The significant loss of motion that may explain a lead, seen from the side that moves more.
    func lossOfMotion(behind lead: Lead) -> Lead? {
        // Motion that the reference lacks is an error too, so a still image often has the best PSNR.
        let comparesFrames =
            lead.metric.traits.rewards.contains(.copies) && context.videoMetrics.contains(lead.metric)
        guard lead.metric.favoursStaticVideos || comparesFrames else { return nil }
        let measures = context.scoredMetrics.filter(\.measuresMotion)
        let losses = measures.compactMap { self.lead(of: lead.contrast.reversed, in: $0) }
        guard lead.metric.name == "psnr", let flow = losses.first(where: { $0.metric.isRate != true }) else {
            return losses.first
        }

        // The error of a displacement grows at most in proportion to it.
        let amounts = [flow.test.mean, flow.test.baselineMean].sorted()
        let explainedDecibels = 20 * log10(amounts[1] / amounts[0])
        return abs(lead.test.difference) <= explainedDecibels ? flow : nil
    }

    /// Whether one side gains only in metrics that reward stillness, and moves significantly less.
    func isOnlyStiller(_ gains: [Lead]) -> Bool {
        !gains.isEmpty && gains.allSatisfy { lossOfMotion(behind: $0) != nil }
    }

    /// - Parameter quoted: the leads whose values the finding has already.
    private func lessMotion(behind lead: Lead, among quoted: [Lead]) -> String? {
        guard let loss = lossOfMotion(behind: lead) else { return nil }
        let subject =
            lead.contrast.isPair
            ? "“\(labels[lead.winner])” moves less than “\(labels[lead.loser])”"
            : "The leading variants move less"
        let isQuoted = quoted.contains { $0.metric == loss.metric && $0.contrast == loss.contrast }
        let amounts = " (\(name(loss.metric)) \(values(loss.contrast, loss.metric, separator: " against ")))"
        return "\(subject)\(isQuoted ? "" : amounts), which flatters \(name(lead.metric))."
    }

    /// Every video has the same weight, so one large category can outvote all others.
    private func oppositeCategories(behind lead: Lead) -> String? {
        struct Category {
            var name: String
            var samples: Int
            /// The sum of its differences; positive if they agree with the lead.
            var gain: Double
        }
        guard content.testSet.categories.count > 1 else { return nil }
        let clusters = pairedScores(lead.contrast, lead.metric)
        let categories = clusters.grouped(by: \.category).map { inCategory in
            let sum = inCategory.reduce(0) { $0 + $1.means.value - $1.means.baseline }
            return Category(
                name: inCategory[0].category, samples: inCategory.count, gain: lead.metric.sign * sum)
        }
        let opposite = categories.count { $0.gain < 0 }
        let gainWithEqualWeights = categories.reduce(0) { $0 + $1.gain / Double($1.samples) }
        guard 2 * opposite > categories.count || gainWithEqualWeights < 0,
            let largest = categories.max(by: { $0.gain < $1.gain })
        else { return nil }

        let share = NumberFormat.fixed(
            Double(largest.samples) / Double(clusters.count), decimals: 0, scale: 100)
        return
            "In \(name(lead.metric)), the opposite holds in \(opposite) of \(categories.count) categories; "
            + "the category \(Phrase.abridged(largest.name)) (\(share) % of the samples) contributes most to the lead."
    }

    private func isBeatenByControl(_ variants: [String], in metric: MetricInfo) -> Bool {
        guard let control = content.variants.first(where: { $0.isControl == true }),
            let own = mean(control.id, metric),
            metric.measuresQuality, !context.report.isNoise(metric),
            context.aggregates.cuts(of: variants + [control.id], in: metric.id).count < 2
        else { return false }
        let means = variants.compactMap { mean($0, metric) }
        return !means.isEmpty && means.allSatisfy { metric.sign * own > metric.sign * $0 }
    }

    /// Warnings about static videos that the caveats of these findings do not give.
    func doubts(beside findings: [Finding]) -> [Finding] {
        let namesControl = findings.flatMap(\.claims).contains { $0.kind == .control }
        let unexplained = findings.filter { !$0.claims.contains { $0.kind == .lessMotion } }
        return [namesControl ? nil : control, slowerThanReal, unchecked(unexplained.flatMap(\.leads))]
            .compactMap(\.self)
    }

    /// Names the leads that static videos could explain, if no test of the run would reveal that.
    private func unchecked(_ leads: [Lead]) -> Finding? {
        var open = leads.filter(\.metric.favoursStaticVideos)
        var text = "Add dynamic_degree@flow to --metrics."
        if measureOfMotion != nil {
            open = open.filter(mayMoveLess)
            text = "The leader has less motion, but that is not tested."
        } else if content.metrics.contains(where: { $0.measuresMotion && $0.isRate != true }) {
            text = "Flow magnitude would show that, but has no values."
        }
        guard !open.isEmpty else { return nil }
        let favoured = names(open.map(\.metric).uniqued())
        return Finding(
            kind: .uncheckedLead, title: "\(favoured.withCapital) can favour static videos.", text: text)
    }

    /// Whether the winner's motion is lower by more than the margin, while a confound withholds that verdict.
    private func mayMoveLess(_ lead: Lead) -> Bool {
        context.scoredMetrics.filter(\.measuresMotion).contains { metric in
            guard let motion = test(lead.contrast, metric) else { return false }
            return motion.isWithheld && motion.difference < 0 && metric.size(of: motion) > 1
        }
    }

    /// Says in which metrics doing nothing scores best.
    private var control: Finding? {
        let variants = design.variants.map(\.id)
        let won = metrics.filter { isBeatenByControl(variants, in: $0) }
        guard !won.isEmpty else { return nil }
        return Finding(
            kind: .stillness, title: "A still image scores better than every \(context.noun)",
            text: "in \(names(won)), so a better value there need not mean better videos.",
            claims: [Claim(kind: .control, metrics: won.map(\.id), variants: variants)])
    }

    private var slowerThanReal: Finding? {
        guard let metric = measureOfMotion, metrics.contains(metric),
            metrics.contains(where: \.favoursStaticVideos),
            let real = variants.first(where: { $0.isReal == true }), let group = context.group(real, metric),
            let most = design.variants.map(\.id).max(by: { mean($0, metric) ?? 0 < mean($1, metric) ?? 0 }),
            competitorIDs.contains(most), let motion = mean(most, metric),
            motion < min(group.summary.mean / 2, group.interval?.lower ?? 0)
        else { return nil }
        let isAlone = design.variants.count == 1
        return Finding(
            kind: .stillness,
            title:
                "\(isAlone ? "\(labels[most]) moves" : "All \(context.noun)s move") less than the real clips",
            text:
                "(\(name(metric)) \(isAlone ? "" : "at most ")\(value(most, metric)); real clips \(value(real.id, metric))), "
                + "which flatters consistency.",
            claims: [
                Claim(
                    kind: .lessMotion, metrics: [metric.id], variants: design.variants.map(\.id),
                    baselines: [real.id])
            ])
    }
}
