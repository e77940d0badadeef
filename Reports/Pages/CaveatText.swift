import Analysis

/// Turns caveats into the sentences that all tables and captions print.
///
/// A caveat is a fact that changes the meaning of some results, such as cropped videos or a variant that is not ranked. Caveats
/// of one topic are merged into one sentence that lists their metrics and variants.
struct CaveatText {
    private let context: ReportContext

    static let rankingRule = "Only models with the same test set and protocol are ranked."

    init(_ context: ReportContext) { self.context = context }

    func sentences(_ caveats: [Caveat]) -> [String] {
        caveats.grouped(by: Self.topic).map { sentence($0).withSingleFullStops }
    }

    /// Caveats with the same topic share a sentence.
    private static func topic(of caveat: Caveat) -> [AnyHashable] {
        switch caveat.kind {
        case .doubt: ["doubts"]
        case .failed: [caveat.kind, caveat.variants]
        case .unequalSets: ["sets"]
        case .cropped: ["crops"]
        case .notRanked: ["ranks"]
        default: [caveat.kind]
        }
    }

    private func sentence(_ caveats: [Caveat]) -> String {
        let kinds = caveats.map(\.kind)
        let metrics = Phrase.names(metrics(of: caveats))
        switch kinds[0] {
        case .status(let status): return "\(status.caution?.withCapital ?? status.label)."
        case .failed:
            let variants = caveats[0].variants
            let owners =
                variants.count < context.content.variants.count ? " of \(list(variants.map(name)))" : ""
            return "No values of \(metrics): failed for all videos\(owners)."
        case .found(let fact):
            let variants = caveats.flatMap(\.variants).uniqued()
            let others = context.content.variants.filter { $0.competes && !variants.contains($0.id) }
            let namesVariants =
                !variants.isEmpty && (!others.isEmpty || fact.makesScoresDoubtful)
                && variants != [Variant.unnamed]
            let text = fact.text(owners: namesVariants ? " of \(list(variants.map(name)))" : "")
            return caveats[0].metric == nil ? "\(text.withCapital)." : "\(metrics.withCapital): \(text)."
        case .doubt:
            return Doubt.entries(of: caveats, in: context.content).notes(for: .reader).texts.joined(
                separator: " ")
        case .unequalSets:
            var sizes: Set<Int> = []
            for case .unequalSets(let pair) in kinds { sizes.formUnion(pair) }
            return
                "\(metrics.withCapital) cannot be compared at unequal N (\(Phrase.list(sizes.sorted().map(String.init))) videos)."
        case .partialSet(let videos): return "\(metrics.withCapital): N = \(CountText.text(videos, "video"))."
        case .cropped:
            var count = 0
            for case .cropped(let videos) in kinds { count += videos }
            return "Black bars were cropped from \(CountText.text(count, "video"))."
        case .notRanked: return unranked(caveats)
        case .separateSamples: return "Not ranked: only models that share samples are compared."
        case .sharedSamples: return "Means are over the samples that all ranked \(context.noun)s have."
        case .stoppedEarly:
            return "With early stopping, means of \(metrics) are over each \(context.noun)'s own samples."
        case .noise: return "Biased at this N: \(metrics)."
        case .notInSubset: return "No values of \(metrics): computed only for the whole test set."
        case .inferenceOnly: return inferenceOnly(caveats.flatMap(\.variants))
        }
    }

    private func inferenceOnly(_ variants: [String]) -> String {
        let allVariants = context.content.variants
        let ablated = allVariants.filter { variants.contains($0.id) }
        let components = ablated.flatMap(\.removedAtInference).uniqued()
        // Other variants may have been trained without the same components.
        let hasRetrained = allVariants.contains { !$0.trainedWithout.isEmpty }
        let scope = hasRetrained ? " in \(list(ablated.map { name($0.id) }))" : ""
        return
            "\(Phrase.list(components)) \(components.count == 1 ? "was" : "were") switched off at inference\(scope), "
            + "without retraining."
    }

    private func unranked(_ caveats: [Caveat]) -> String {
        var entries: [String] = []
        var rule = ""
        for sameReason in caveats.grouped(by: { Caveat(kind: $0.kind, variants: $0.variants) }) {
            guard case .notRanked(let reason, let lacksSamples) = sameReason[0].kind else { continue }
            let scope = sameReason[0].metric == nil ? "" : " in \(Phrase.names(metrics(of: sameReason)))"
            entries.append("\(name(sameReason[0].variants[0]))\(scope) (\(reason))")
            if !lacksSamples { rule = " " + Self.rankingRule }
        }
        let start = context.report.ranked.isEmpty ? "Not ranked" : "Not ranked with the others"
        return "\(start): \(list(entries)).\(rule)"
    }

    private func metrics(of caveats: [Caveat]) -> [MetricInfo] {
        let ids = Set(caveats.map(\.metric))
        return context.content.metrics.filter { ids.contains($0.id) }
    }

    private func name(_ variant: String) -> String { "“\(context.content.title(of: variant))”" }

    private func list(_ variants: [String]) -> String { Phrase.list(variants, atMost: 4, of: context.noun) }

    /// Merges the sentences of several test sets. A sentence that does not hold for all is prefixed with the names of its test
    /// sets.
    static func merged(_ testSets: [TestSetSentences]) -> [String] {
        testSets.flatMap(\.sentences).uniqued().map { sentence in
            let names = testSets.filter { $0.sentences.contains(sentence) }.map { $0.name ?? "" }
            return names.count == testSets.count ? sentence : "\(Phrase.list(names)): \(sentence)"
        }
    }
}

/// The caveat sentences of one test set.
struct TestSetSentences {
    /// The name of the test set, or nil if there is only one.
    var name: String?
    var sentences: [String]
}

extension ReportContext {
    func caveatSentences(
        _ scope: ResultScope = .init(), except isStated: (Caveat) -> Bool = { _ in false }
    ) -> [String] {
        CaveatText(self).sentences(grid.caveats(in: scope).filter { !isStated($0) })
    }

    /// Gives a document its source and its caveats, so that no section can forget one.
    ///
    /// The document states each caveat below the first table that it touches. A table on its own has all of them.
    func completed(_ sections: Document) -> Document {
        var document = sections
        var stated: Set<Caveat> = []
        document.changeTables { table in
            if content.hasTimesOfWholeSet, ["costs", "runtime"].contains(table.name) {
                table.add(notes: ["Times are over all categories."])
            }
            guard ExcerptRegistry.showsScores(table.name) else { return }
            if ExcerptRegistry.showsOnlyVideoScores(table.name) {
                table.scope.metrics = table.scope.metrics ?? idsOfVideoMetrics
            }
            // `marked` states the status.
            let caveats = grid.caveats(in: table.scope).filter {
                if case .status = $0.kind { false } else { true }
            }
            var standaloneTable = table
            standaloneTable.add(notes: CaveatText(self).sentences(caveats.filter { !$0.isProtocol }))
            let visibleSpans = standaloneTable.note.count
            standaloneTable.add(notes: CaveatText(self).sentences(caveats.filter(\.isProtocol)))
            table.commentedSpans = Array(standaloneTable.note.dropFirst(visibleSpans))
            table.standaloneNote = standaloneTable.note
            table.add(notes: CaveatText(self).sentences(caveats.filter { !stated.contains($0) }))
            stated.formUnion(caveats)
        }

        document.source = [.text("Data: \(content.dataLabel). \(countPhraseInFull).")]
        if !content.weightsLabel.isEmpty { document.source += [" "] + content.weightsLabel }
        document.removeWeightsNotes()
        return document.marked(content.provenance.testSetStatus)
    }
}
