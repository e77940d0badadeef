import Analysis

// The captions and notes of plain tables, which are tables in the style of a paper. The caption states N, the scale and the
// marks. The note below has the caveats: facts that change the meaning of the numbers. Sentences that only say how the numbers
// were made are kept apart as `protocolNotes`, which LaTeX prints as comments.
extension SelectedResults {
    /// Completes the caption of a plain table, and gives it the caveats of its scope.
    static func completed(_ layout: Table, of parts: [Part]) -> Table {
        func shown(in context: ReportContext) -> [MetricInfo] {
            context.scoredMetrics.filter { layout.scope.metrics?.contains($0.id) ?? true }
        }
        func perTestSet(_ sentences: (ReportContext) -> [String]) -> [String] {
            CaveatText.merged(parts.map { TestSetSentences(name: $0.name, sentences: sentences($0.context)) })
        }
        var table = layout
        table.isPlain = true
        var caption = perTestSet { [$0.sizePhrase + "."] }
        if let scaling = parts.flatMap({ shown(in: $0.context) }).scaling {
            caption.append(scaling.hasPrefix("×") ? "Values \(scaling)." : "\(scaling.withCapital).")
        }
        if table.rows.joined().contains(where: { $0.remarks.deviation != nil }) {
            caption.append("Mean ± standard deviation over seeds.")
        }
        let emphasis = table.legend(parts[0].context.report.emphasisRule)
        table.explanation = [.text(" " + caption.joined(separator: " ") + emphasis + table.unifyIntervals())]

        var facts: [String] = []
        let marks = table.markWeights()
        table.weightsNote = ""
        if !marks.isEmpty {
            facts.append(String(marks.dropFirst()))
        } else if let weights = table.weightWarnings {
            let hasQuotedRows = parts.contains { !$0.quoted.isEmpty }
            facts.append(
                "Scored with \(weights)\(hasQuotedRows ? ", so not comparable with quoted values" : "").")
        }
        if table.rows.joined().contains(where: { $0.remarks.count != nil }) {
            facts.append("(n=…): only so many videos have a value.")
        }
        facts += perTestSet { $0.unequalCounts + $0.caveatSentences(layout.scope, except: \.isProtocol) }
        facts += perTestSet { context in
            let testSet = PageTestSet(
                nil, context, metrics: shown(in: context), shownVariants: context.content.variants,
                labels: VariantLabels(context.content.variants, context.design))
            return [testSet.motionLineOfPlainTable?.text(isBrief: true).withCapital].compactMap(\.self)
        }
        let details = perTestSet { context in
            context.caveatSentences(layout.scope) { !$0.isProtocol }
                + context.missingDeviations(in: shown(in: context))
                + context.missingBold(in: shown(in: context))
        }
        table.protocolNotes += details
        table.setUpNotes = perTestSet { $0.setUp(of: shown(in: $0)) }

        table.note = []
        table.add(notes: facts + layout.note.map(\.plain))
        let sources = (facts + details).joined(separator: " ")
        if !sources.isEmpty { table.rowSources = table.rows.map { _ in sources } }
        return table
    }
}

extension ReportContext {
    /// The phrase that states N in a paper's caption. It gives samples and seeds separately.
    var sizePhrase: String {
        let seeds = content.variants.map(\.seeds.count).max() ?? 0
        guard seeds > 1 else { return countPhrase + content.subsetPhrase }
        let samples = CountText.text(content.testSet.samples, "sample")
        let fewer = content.variants.filter { $0.competes && $0.seeds.count < seeds }
        let exceptions = fewer.grouped { max(1, $0.seeds.count) }.map { variants in
            "\(CountText.text(max(1, variants[0].seeds.count), "seed")) for \(Phrase.list(variants.map(\.title)))"
        }
        guard Set(videoCounts.values).count > 1 else {
            return "\(countPhrase) (\(samples) and \(seeds) seeds)" + content.subsetPhrase
        }
        let remark = exceptions.isEmpty ? "" : " (\(exceptions.joined(separator: "; ")))"
        return "\(samples) and \(seeds) seeds\(remark)" + content.subsetPhrase
    }

    var unequalCounts: [String] {
        let groups = content.variants.grouped { videoCounts[$0.id] }.sorted { $0.count < $1.count }
        guard groups.count > 1 else { return [] }
        let texts = groups.map { variants in
            let isRest = variants == groups.last && variants.count > 1
            return
                "\(videoCounts[variants[0].id] ?? 0) for \(isRest ? "the others" : Phrase.list(variants.map(\.title)))"
        }
        return ["Videos: \(texts.joined(separator: ", ")).".withSingleFullStops]
    }

    fileprivate func setUp(of metrics: [MetricInfo]) -> [String] {
        var sentences: [String] = []
        if !content.videoForms.isEmpty { sentences.append("Videos: \(Phrase.list(content.videoForms)).") }
        sentences += content.referenceCuts.map { "Reference clips: \($0)." }
        let custom = metrics.filter(\.hasCustomWeights)
        if !custom.isEmpty { sentences.append("Scored with custom weights: \(Phrase.names(custom)).") }
        return sentences
    }

    fileprivate func missingDeviations(in metrics: [MetricInfo]) -> [String] {
        guard report.selection.showsSeedDeviation else { return [] }
        guard content.variants.contains(where: { $0.seeds.count > 1 }) else {
            return ["No standard deviation: there is only one seed."]
        }
        let pooled = metrics.filter { !videoMetrics.contains($0) }
        var sentences: [String] = []
        if !pooled.isEmpty {
            sentences.append(
                "No standard deviation for \(Phrase.names(pooled)): one value for the whole set.")
        }
        let hasGaps = content.variants.map(\.id).filter(report.selection.shows).contains { variant in
            metrics.contains { grid.lacksSomeSeeds(variant, in: $0) }
        }
        if hasGaps { sentences.append("Standard deviations use only the samples that have all seeds.") }
        return sentences
    }

    /// Returns sentences that say why some values are not bold. Without them, such a value would seem to be worse.
    fileprivate func missingBold(in metrics: [MetricInfo]) -> [String] {
        guard design.variants.count > 1 else { return [] }
        var sentences: [String] = []
        let motion = metrics.filter(\.measuresMotion)
        if !motion.isEmpty {
            sentences.append("Not ranked: \(Phrase.names(motion)) (more motion need not be better).")
        }
        let untested = metrics.filter { !rankMarks($0, category: nil).untested.isEmpty }
        if !untested.isEmpty {
            sentences.append("Not every value was tested against the best in \(Phrase.names(untested)).")
        }
        return sentences
    }
}
