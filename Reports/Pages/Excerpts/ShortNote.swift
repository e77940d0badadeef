/// The facts that change the meaning of a plain table or a figure, in as few words as possible.
struct ShortNote {
    private let parts: [SelectedResults.Part]

    init(_ parts: [SelectedResults.Part]) { self.parts = parts }

    /// `N = 8 videos per model.`, for each test set if they differ.
    var counts: String {
        let phrases = parts.map(\.context.countPhrase)
        guard Set(phrases).count > 1 else { return phrases[0] + (parts.count > 1 ? " and test set." : ".") }
        let numbers = zip(parts, phrases).map { part, phrase in
            "\(phrase.dropFirst("N = ".count).split(separator: " video")[0]) (\(part.name))"
        }
        return "N = \(Phrase.list(numbers)) videos per \(parts[0].context.noun)."
    }

    /// What also holds for a figure.
    var statusAndDifferences: [String] {
        perSuite { [status(of: $0), videoCounts(in: $0), differences(in: $0), crops(in: $0)] }
    }

    /// Completes the caption of a table, and gives it the note.
    ///
    /// - Parameters:
    ///   - metrics: those that it shows.
    ///   - legend: further sentences that explain its marks.
    func explain(_ table: inout Table, metrics: [MetricInfo], legend: [String] = []) {
        let scaling = metrics.scaling.map { " \($0.hasPrefix("×") ? "Values " + $0 : $0.withCapital)." } ?? ""
        let emphasis = table.legend(parts[0].context.report.emphasisRule)
        table.explanation = [.text(" " + counts + scaling + emphasis + table.unifyIntervals())]

        let marks = table.markWeights()
        let weights = Provenance.warning(table.rows.joined().flatMap(\.remarks.weights)).map {
            marks.isEmpty ? "Made with \($0.words)." : String(marks.dropFirst())
        }
        table.weightsNote = ""
        let hasCounts = table.rows.joined().contains { $0.remarks.count != nil }
        let facts =
            [weights, hasCounts ? "(n=…): only so many videos have a value." : nil].compactMap(\.self)
            + statusAndDifferences
            + perSuite { [unranked(in: $0, metrics: metrics), untested(in: $0), inference(in: $0)] }
            + perSuite { $0.content.assumptions(about: metrics) }
        let note = (facts + legend).joined(separator: " ")
        table.note = note.isEmpty ? [] : [.text(note)]
        table.rowSources = facts.isEmpty ? nil : table.rows.map { _ in facts.joined(separator: " ") }
        table.isPlain = true
    }

    /// A sentence that does not hold for all test sets names its own.
    private func perSuite(_ sentences: (ReportContext) -> [String?]) -> [String] {
        let found = parts.map { sentences($0.context).compactMap(\.self) }
        return found.joined().uniqued().map { sentence in
            let names = zip(parts, found).filter { $1.contains(sentence) }.map(\.0.name)
            return (names.count < parts.count ? "\(Phrase.list(names)): \(sentence)" : sentence.withCapital)
                + "."
        }
    }

    private func status(of context: ReportContext) -> String? {
        context.content.provenance.suiteStatus?.caution
    }

    private func videoCounts(in context: ReportContext) -> String? {
        let groups = context.content.systems.grouped { context.videoCounts[$0.id] ?? 0 }.sorted {
            $0.count < $1.count
        }
        guard groups.count > 1 else { return nil }
        let texts = groups.enumerated().map { index, systems in
            let names =
                index == groups.count - 1 && systems.count > 1
                ? "the others" : Phrase.list(systems.map(\.title))
            return "\(context.videoCounts[systems[0].id] ?? 0) for \(names)"
        }
        return "N is \(texts.joined(separator: ", "))"
    }

    private func differences(in context: ReportContext) -> String? {
        let metrics = Set(context.content.metrics.map(\.id))
        let found = context.unlike.filter { metrics.contains($0.metric.id) }.flatMap(\.differences)
        let kinds = found.grouped(by: \.kind).map { alike in
            // The readers of a paper have not seen the report, which says what bars are.
            let title = alike[0].kind == .bars ? "letterbox bars" : alike[0].kind.title
            return title + (BasisDifference.values(of: alike).map { " (\($0))" } ?? "")
        }
        return kinds.isEmpty ? nil : "the \(context.noun)s differ in \(Phrase.list(kinds))"
    }

    private func crops(in context: ReportContext) -> String? {
        let count = context.content.crops?.count { context.systemsByID[$0.video.system] != nil } ?? 0
        return count == 0 ? nil : "black bars were cropped from \(CountText.text(count, "video"))"
    }

    /// Says why some rows or columns have nothing in bold.
    private func unranked(in context: ReportContext, metrics all: [MetricInfo]) -> String? {
        let metrics = context.scoredMetrics.filter { metric in all.contains { $0.id == metric.id } }
        let noisy = metrics.filter(context.report.isNoise)
        let noise = "\(Phrase.names(noisy)) (mostly noise at this N)"
        guard context.content.systems.count(where: \.competes) > 1 else {
            return noisy.isEmpty ? nil : "unreliable: \(noise)"
        }
        guard context.sampleBlocks.isEmpty else {
            return "not ranked, because the \(context.noun)s have different samples"
        }

        let apart = (context.report.ranking?.systems.apart ?? []).compactMap { entry in
            context.systemsByID[entry.system].flatMap { $0.competes ? "\($0.title) (\(entry.reason))" : nil }
        }
        let motion = metrics.filter(\.measuresMotion)
        let stopped = metrics.filter { context.content.isSequential($0.id) }
        let reasons = [
            noisy.isEmpty ? nil : noise,
            motion.isEmpty ? nil : "\(Phrase.names(motion)) (more motion need not be better)",
            stopped.isEmpty ? nil : "\(Phrase.names(stopped)) (stopped early)",
        ]
        let texts = apart + reasons.compactMap(\.self)
        return texts.isEmpty ? nil : "not ranked: \(texts.joined(separator: "; "))"
    }

    /// Without this, a value that is not bold would seem to be significantly worse.
    private func untested(in context: ReportContext) -> String? {
        let metrics = context.scoredMetrics.filter { !context.rankMarks($0, category: nil).untested.isEmpty }
        return metrics.isEmpty
            ? nil : "not every value was tested against the best in \(Phrase.names(metrics))"
    }

    private func inference(in context: ReportContext) -> String? {
        context.content.systems.contains(where: \.lacksConditioning)
            ? "T.Cond and S.Cond are switched off only at inference" : nil
    }
}
