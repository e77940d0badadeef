import Analysis
import Statistics

// Findings that qualify the numbers: what failed, and what was not scored alike.
extension PageTestSet {
    var problems: [Finding] {
        [unfinished, stoppingFinding, misleadingInputs].compactMap(\.self) + inputProblems + doubts
            + [failures, shortage].compactMap(\.self)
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

    /// The videos that could not be generated or read.
    var failedVideos: Set<ReportContent.VideoKey> {
        let metrics = Set(content.metrics.map(\.id))
        return Set(content.failures.filter { !metrics.contains($0.stage) }.map(\.video))
    }

    /// The videos that exist, but for which some metric has failed.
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
        let titleIfDecided = isEarly ? "Stopped early." : "Decided."
        return Finding(
            kind: .stopping, title: stopping.undecided > 0 ? "Not decided." : titleIfDecided, text: text)
    }

    private var invalidating: [Caveat] { context.grid.caveats().filter(\.invalidates) }

    /// The sentences of some of the caveats that invalidate the numbers.
    private func warnings(where isWanted: (Caveat.Kind) -> Bool) -> [String] {
        CaveatText(context).sentences(invalidating.filter { isWanted($0.kind) })
    }

    /// Whether the page compares two variants. Other models are compared with the full model, and not with its ablations.
    private func isCompared(_ pair: [String]) -> Bool {
        let ablations = pair.filter(design.isAblationAmongRivals)
        let isOneModel = Set(pair.map { design.variant($0)?.model }).count == 1
        return ablations.isEmpty || isOneModel || pair.contains { $0 == content.statedBaseline }
    }

    private func problem(_ kind: Finding.Kind, _ title: String, _ sentences: [String]) -> Finding? {
        sentences.isEmpty ? nil : Finding(kind: kind, title: title, text: sentences.joined(separator: " "))
    }

    private var misleadingInputs: Finding? {
        problem(.inputs, "Some scores mislead.", warnings { if case .found = $0 { true } else { false } })
    }

    /// A line for the formats, and one for each defect or other difference between the variants.
    private var doubts: [Finding] {
        let caveats = invalidating.filter { $0.doubt != nil && isCompared($0.variants + $0.others) }
        let entries = Doubt.entries(of: caveats, in: content)
        let title = entries.contains(where: \.doubt.isOfPair) ? "Not like for like." : "Some scores mislead."
        let setSizeWarnings = warnings { if case .unequalSets = $0 { true } else { false } }
        return entries.notes(for: .user).texts.map { Finding(kind: .doubt, title: title, text: $0) }
            + setSizeWarnings.map {
                Finding(
                    kind: .doubt, title: "Not like for like.",
                    text: $0 + " Use the same samples and equally many seeds.")
            }
    }

    private var failures: Finding? {
        let unusableVideos = failedVideos
        let partlyScoredVideos = videosLackingScores
        let videos = unusableVideos.isEmpty ? partlyScoredVideos : unusableVideos
        let failedMetricWarnings = warnings { $0 == .failed }
        guard !videos.isEmpty else {
            return problem(.failures, "Some metrics could not be computed.", failedMetricWarnings)
        }
        let failed = Set(videos.map(\.variantID))
        let owners = content.variants.filter { failed.contains($0.id) }
        let owner = owners.count == 1 && content.variants.count > 1 ? ", all of \(labels[owners[0].id])" : ""
        let stages = Set(content.allFailures.map(\.stage))
        let metrics = content.metrics.filter { stages.contains($0.id) }
        let counts = metrics.map { metric in
            Set(content.allFailures.filter { $0.stage == metric.id }.map(\.video)).count
        }
        var scope = unusableVideos.isEmpty ? " in \(Phrase.names(metrics))" : ""
        var sentences = ["The means leave them out."]
        if unusableVideos.isEmpty, counts.contains(where: { $0 != videos.count }) {
            scope = " in some metric"
            let each = zip(counts, metrics).map { "\($0) in \(name($1))" }
            sentences.insert("Failed: \(Phrase.list(each, atMost: 5, of: "metric")).", at: 0)
        }
        if !unusableVideos.isEmpty, !partlyScoredVideos.isEmpty {
            sentences.append(
                "\(CountText.text(partlyScoredVideos.count, "other video lacks", "other videos lack")) a score in \(Phrase.names(metrics, last: "or"))."
            )
        }
        return Finding(
            kind: .failures, title: "\(fraction(videos.count)) failed\(scope)\(owner).",
            text: (sentences + failedMetricWarnings).joined(separator: " "))
    }

    /// Models that lack many samples for another reason than failures.
    private var shortage: Finding? {
        let failed = Set(content.allFailures.map(\.video.variantID))
        let short = (context.report.ranking?.variants.apart ?? []).filter {
            $0.isShort && !failed.contains($0.variantID)
        }
        guard !short.isEmpty, pendingVideos == 0 else { return nil }
        let listed = Phrase.list(short.map { labels[$0.variantID] }, atMost: 2, of: context.noun)
        // A deleted checkpoint is set apart for a single video.
        let incomplete = content.variants.filter { $0.isIncomplete == true }.map(\.id)
        let lack =
            short.contains { incomplete.contains($0.variantID) } ? "videos" : "samples that the others have"
        return Finding(
            kind: .failures, title: "\(listed) \(short.count == 1 ? "lacks" : "lack") \(lack).",
            text: "Such means are not ranked; marks and findings compare only the shared samples.")
    }
}
