import Foundation
import I2VBenchKit
import Reports

/// The parts of a run's printed results other than the main table: remarks, failures, totals and the scores of each video.
struct RunTables {
    private let report: Report
    private let content: ReportContent
    private let listsFailures: Bool

    /// - Parameter listsFailures: whether every failed video is named, not the first few for each reason.
    init(report: Report, listsFailures: Bool) {
        self.report = report
        content = report.shown
        self.listsFailures = listsFailures
    }

    /// Returns the remarks on the files and failures of the run, which are printed before the table.
    ///
    /// - Parameter isDetailed: whether it also has the routine notes and the events, and counts files of which none was skipped.
    func remarks(isDetailed: Bool) -> [Remark] {
        let files = (content.files ?? []).flatMap { files in
            (isDetailed || !files.leftOut.isEmpty ? ["\(files.subject): \(files.summary)"] : []) + files.notes
        }
        let others = isDetailed ? events : []
        let notes = files.map { Note($0) } + notes(isDetailed: isDetailed)
        return notes.map { Remark(note: $0) } + failures + others.map { Remark(note: Note($0)) }
    }

    private var events: [String] {
        let notices = report.eventNotices
        let listed = listsFailures ? notices : Array(notices.prefix(Self.mostEventNotices))
        var lines = listed.map { "\($0.title): \($0.videos)." }
        if listed.count < notices.count {
            lines.append(
                "Events in \(CountText.text(notices.count - listed.count, "more variant")): see \(EventSummary.fileName)."
            )
        }
        return lines + [report.events?.gap].compactMap(\.self)
    }

    private static let mostEventNotices = 2
    private static let mostFailureLines = 10

    /// The totals of VBench's leaderboards, a line for each variant.
    var totals: [String] { report.vbenchScoreLines + i2vTotals }

    private var i2vTotals: [String] {
        report.shownTotals.map { totals in
            func text(_ value: Double?) -> String { NumberFormat.fixed(value, decimals: 2, scale: 100) }
            let name = content.variants.count > 1 ? " of \(totals.variantID)" : ""
            guard let total = totals.total else {
                return "VBench-I2V total\(name): \(text(totals.lowest)) to \(text(totals.highest)), without "
                    + totals.missing.joined(separator: ", ")
            }
            return
                "VBench-I2V total\(name): \(text(total.value)) (I2V score \(text(totals.i2v?.value)), quality "
                + "score \(text(totals.quality?.value)))"
        }
    }

    var perVideo: String {
        let hasSeveralModels = content.variants.count > 1
        let hasSeeds = content.variants.contains { !$0.seeds.isEmpty }
        // Distribution metrics have no value for a single video.
        let metrics = content.metrics.filter { $0.describesSets != true }
        let marks = WeightMarks([content])
        var table = ConsoleTable(
            ["video"] + (hasSeveralModels ? ["model"] : []),
            numbers: (hasSeeds ? ["seed"] : []) + metrics.map(\.title))
        let scores = Dictionary(grouping: content.scores, by: \.video)
        for video in content.scores.map(\.video).uniqued() {
            guard let variant = content.variants.first(where: { $0.id == video.variantID }) else { continue }
            let values = metrics.map { metric in
                let value = scores[video]?.first { $0.metric == metric.id }?.value
                return NumberFormat.cell(value, of: metric) + (value == nil ? "" : marks.mark(metric))
            }
            let seed = hasSeeds ? [video.seed.map(String.init) ?? ""] : []
            table.rows.append([video.sample] + (hasSeveralModels ? [variant.title] : []) + seed + values)
        }
        // The columns that identify a video: its sample, model and seed.
        let labelColumns = 1 + (hasSeveralModels ? 1 : 0) + (hasSeeds ? 1 : 0)
        return table.text(repeatingLeading: labelColumns)
    }

    /// Says that a run is outdated, interrupted or still running, which is no failure of its videos.
    private var unfinishedNotice: String? {
        let videos = Set(content.scores.filter { $0.cause == .plain(.pending) }.map(\.video))
        if let status = content.provenance.testSetStatus, let caution = status.caution,
            status == .outdated || videos.isEmpty
        {
            return "\(status.label): \(caution)."
        }
        guard !videos.isEmpty else { return nil }
        let total = content.variants.reduce(0) { $0 + content.testSet.videos(of: $1) }
        return "unfinished: \(videos.count) of \(CountText.text(total, "video")) not scored yet. "
            + "If the experiment was interrupted, repeat its command to resume."
    }

    private func notes(isDetailed: Bool) -> [Note] {
        let areFilesCounted = content.files?.contains { !$0.isReference && !$0.leftOut.isEmpty } == true
        let shown = content.typedNotes.filter { note in
            // The count of the files says how many samples were selected.
            if case .subset? = note.fact?.kind, areFilesCounted { return false }
            return isDetailed || note.fact.map(changesNumbers) == true
                || content.omissions.contains(note.text)
        }
        var notes = (content.scriptWarnings + shown.texts).map(Note.routine)
        notes += report.doubts { $0.outcome == .minor }.map(Note.routine) + unavailable + skips
        if let emptyAblation = Note(emptyAblationOf: content.variants) { notes.append(emptyAblation) }
        if let unfinishedNotice { notes.append(Note(unfinishedNotice)) }
        return notes
    }

    /// Returns false if all metrics that a fact is about lack their weights.
    private func changesNumbers(_ fact: ScoreFact) -> Bool {
        let affected = content.metrics.filter { fact.metrics?.contains($0.id) ?? true }
        return affected.isEmpty || affected.contains { $0.unavailable == nil }
    }

    /// A line for each reason, with the metrics that it holds for and the first videos.
    private var failures: [Remark] {
        let groups = FailureGroup.all(of: content.allFailures)
        let listed = groups.prefix(listsFailures ? .max : Self.mostFailureLines)
        // A reason that was printed during the run is shortened to “for the reason above”, but only if there is just one.
        // Unfinished work does not count as a reason, because it results from the others.
        let hasOneReason = Set(groups.map(\.cause)).subtracting([.plain(.unfinished)]).count == 1

        var remarks = listed.map { group in
            let subject = "failed: \(group.stages.joined(separator: ", ")) of \(described(group))"
            let line = "\(subject): \(group.reason)"
            return Remark(
                note: Note(line, about: .failure(group.cause)),
                reminder: hasOneReason ? "\(subject), for the reason above" : line)
        }
        if listed.count < groups.count {
            let rest = CountText.text(groups.count - listed.count, "more reason")
            remarks.append(Remark(note: Note("failed for \(rest): see report.json")))
        }
        return remarks
    }

    /// The notes on metrics without weights: one for all that a download would fix, and one for each reason that needs another
    /// file.
    private var unavailable: [Note] {
        func reason(_ metric: MetricInfo) -> String {
            metric.unavailable.map { "\($0.reason) \($0.remedy)" } ?? ""
        }
        let absent = content.metrics.filter {
            $0.unavailable != nil && !content.leftOutDefaults.contains($0.id)
        }
        let withUnsuitableWeights = absent.filter { $0.unavailable?.needsAnotherFile == true }
        let missing = absent.filter { $0.unavailable?.needsAnotherFile == false }

        var lines = withUnsuitableWeights.grouped(by: reason).map { entries in
            let cause = reason(entries[0])
            return Note(
                "not computed: \(entries.map(\.id).joined(separator: ", ")). \(cause)", about: .text(cause))
        }
        if let line = Note(missingWeightsOf: missing) { lines.append(line) }
        return lines + (listsFailures ? missing.map(reason).uniqued().map { Note($0) } : [])
    }

    /// The notes on distribution metrics without a value, then on skipped scores, grouped by reason.
    private var skips: [Note] {
        let gaps = content.metrics.compactMap { metric -> ReportContent.SetGap? in
            let setGaps = content.setGaps.filter { $0.metric == metric.id }
            guard var gap = setGaps.first(where: \.isFailure) ?? setGaps.first else { return nil }
            if case .leftOut(_, let reason) = gap.cause {
                gap.cause = .leftOut(metric: "this metric", reason)
            }
            return gap
        }
        let sets = gaps.grouped { ["\($0.isFailure)"] + $0.cause.parts }.map { entries in
            let skipVerb = entries.count == 1 ? "was skipped" : "were skipped"
            let verb = entries[0].isFailure ? "failed" : skipVerb
            return Note("\(entries.map(\.metric).joined(separator: ", ")) \(verb): \(entries[0].cause)")
        }
        let skipped = content.scores.filter { $0.status == .skipped && $0.cause != .plain(.pending) }
            .filter { !content.leftOutDefaults.contains($0.metric) }
            // A test set that has its own samples for each metric skips most scores by design.
            .filter { if case .otherSamples? = $0.cause { false } else { true } }
            .map { ReportContent.Failure(video: $0.video, stage: $0.metric, cause: $0.cause ?? "") }
        // What all variants lack is said once.
        return sets
            + FailureGroup.all(of: skipped).grouped { $0.stages + [$0.reason] }.map { entries in
                let group = entries[0]
                let variantIDs = entries.map(\.variantID).uniqued()
                let count = entries.reduce(0) { $0 + $1.videos.count }
                let videos =
                    variantIDs.count > 1
                    ? "\(count) videos of \(variantIDs.joined(separator: ", "))" : described(group)
                let lacksImages = content.testSet.id != "videos" && group.cause == .lacks(.firstFrame)
                let reason = lacksImages ? group.cause.descriptionForTestSet : group.reason
                let verb = group.stages.count == 1 ? "was" : "were"
                return Note(
                    "\(group.stages.joined(separator: ", ")) \(verb) skipped for \(videos): \(reason)",
                    about: .skip(group.cause))
            }
    }

    /// Returns a text such as `6 videos (a, b, c and 3 more)`.
    private func described(_ group: FailureGroup) -> String {
        CountText.text(group.videos.count, "video")
            + (content.variants.count > 1 ? " of \(group.variantID)" : "")
            + " (\(group.names(atMost: listsFailures ? .max : 3)))"
    }
}
