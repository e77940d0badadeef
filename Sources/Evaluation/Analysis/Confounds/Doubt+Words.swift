/// Turns doubts into the warnings that the terminal and the pages show.
extension Doubt {
    /// A doubt with the names that a sentence gives it.
    package struct Entry: Sendable {
        package var doubt: Doubt
        /// The affected metric, or nil for the defect of a single variant.
        var metric: MetricInfo?
        /// The title of the suspect, then that of its rival if it has one.
        var variants: [String]
    }

    /// Who reads the sentences.
    package enum Audience {
        /// Somebody who has run the command, and gets examples and advice.
        case user
        /// The same user before the scores are known. The wording is cautious, because some results may still keep their
        /// verdicts.
        case forecast
        /// The reader of a table, who has no command to change.
        case reader
    }

    /// Returns the entries for the caveats that are doubts.
    package static func entries(of caveats: [Caveat], in content: ReportContent) -> [Entry] {
        let hasCommonProtocol =
            caveats.contains { $0.doubt != nil }
            && content.scores.contains { $0.conditions.frameOptions.contains(FrameReduction.option) }
        return caveats.compactMap { caveat in
            caveat.doubt.map { found in
                var doubt = found
                // Advice that has been followed is not given again.
                if hasCommonProtocol, doubt.kind.isFormat {
                    doubt.remedy = "accept the difference with --allow \(doubt.kind.rawValue)"
                }
                return Entry(
                    doubt: doubt, metric: content.metrics.first { $0.id == caveat.metric },
                    variants: (caveat.variants + caveat.others).map(content.title(of:)))
            }
        }
    }
}

extension [Doubt.Entry] {
    /// Returns one warning for all differences in format and one for each other kind, however many metrics and variants have
    /// it.
    package func notes(for audience: Doubt.Audience) -> [Note] {
        let formats = filter { $0.doubt.kind.isFormat && $0.doubt.isOfPair }
        let formatKinds = Set(formats.map(\.doubt.kind))
        let others = filter { !formatKinds.contains($0.doubt.kind) }
        let groups = formats.grouped(by: \.doubt.outcome) + others.grouped(by: \.doubt.kind)
        let sentences = groups.map { $0.sentence(for: audience) }

        // That no test is possible comes first, because it makes every remedy useless.
        let withheld = filter { $0.doubt.outcome == .withheld }
        guard let shortage = withheld.first?.doubt.shortage, withheld.allSatisfy({ $0.doubt.shortage != nil })
        else {
            return sentences.map(Note.warning)
        }
        return [.warning(([shortage.text.withCapital + "."] + sentences).joined(separator: " "))]
    }

    /// Words one warning. The entries must be of one kind, or all be differences in format.
    private func sentence(for audience: Doubt.Audience) -> String {
        let pairs = filter(\.doubt.isOfPair)
        let isOfFormat = pairs.contains(where: \.doubt.kind.isFormat)
        let cause =
            contains { $0.doubt.found != nil } && !isOfFormat ? affectedVideos(for: audience) : differences
        let metrics = Phrase.names(pairs.compactMap(\.metric).uniqued(by: \.id))
        let testable = pairs.filter { $0.doubt.shortage == nil }
        let all = (pairs.isEmpty ? self : testable).compactMap(\.doubt.remedy).uniqued()
        // The remedy for a rate may include that for a size.
        let remedies = all.filter { remedy in !all.contains { $0 != remedy && $0.contains(remedy) } }
        let advice = audience == .reader ? "" : remedies.prefix(3).joined(separator: ", and ")

        if pairs.isEmpty { return cause + "." + (advice.isEmpty ? "" : " \(advice.withCapital).") }
        if testable.isEmpty { return cause + "." }
        if pairs[0].doubt.outcome == .allowed { return "\(cause), but were tested on request in \(metrics)." }
        return "\(cause), so \(pairs.untestedPairs(for: audience))."
            + (advice.isEmpty ? "" : " To get a verdict, \(advice).")
    }

    /// Counts the pairs in each metric, because a pair may keep its verdict in some: `3 comparisons are not tested in FVD,
    /// and 2 in temporal flickering`.
    private func untestedPairs(for audience: Doubt.Audience) -> String {
        let counts = grouped(by: \.metric?.id).map { entries in
            (metric: entries[0].metric, pairs: Set(entries.map { Set($0.variants) }).count)
        }
        let clauses = counts.grouped(by: \.pairs).enumerated().map { position, withEqualCount in
            let count = withEqualCount[0].pairs
            let metrics = Phrase.names(withEqualCount.compactMap(\.metric))
            guard position == 0 else { return "\(count) in \(metrics)" }
            let isNot = count == 1 ? "is not" : "are not"
            let verb = audience == .forecast ? "may not be" : isNot
            return "\(CountText.text(count, "comparison")) \(verb) tested in \(metrics)"
        }
        return clauses.joined(separator: ", and ")
    }

    private static func list(_ names: [String]) -> String {
        Phrase.list(names.map { "“\($0)”" }, atMost: 4, of: "variant")
    }

    /// `3 of 9 videos of “A” (cat, dog, fox) have frozen frames`
    private func affectedVideos(for audience: Doubt.Audience) -> String {
        let owners = compactMap { entry in entry.doubt.found.map { (name: entry.variants[0], found: $0) } }
            .uniqued(by: \.name)
        let texts = owners.map { name, found in
            let samples = found.samples.uniqued()
            let showsExamples =
                audience != .reader && owners.count == 1 && found.samples.count < found.inspected
            let examples = samples.prefix(3).map { Phrase.abridged($0) } + (samples.count > 3 ? ["…"] : [])
            return "\(found.samples.count) of \(CountText.text(found.inspected, "video"))"
                + (name == Variant.unnamed ? "" : " of “\(name)”")
                + (showsExamples ? " (\(examples.joined(separator: ", ")))" : "")
        }
        let titles = Phrase.list(owners.map(\.found.title).uniqued(), last: "or")
        let isSingle = owners.count == 1 && owners[0].found.samples.count == 1
        return "\(Phrase.list(texts, atMost: 4, of: "variant")) \(isSingle ? "has" : "have") \(titles)"
    }

    /// `“A” and “B” differ in frame rate (8 and 24 fps) and letterbox bars`
    private var differences: String {
        let names = flatMap(\.variants).uniqued()
        let kinds = grouped(by: \.doubt.kind).sorted { $0[0].doubt.kind < $1[0].doubt.kind }.map { alike in
            let kind = alike[0].doubt.kind
            let details = alike.values(of: names).flatMap { kind.text(ofValues: $0) } ?? alike.extentOfDefect
            return kind.title + (details.map { " (\($0))" } ?? "")
        }
        guard names.count > 2,
            let odd = names.first(where: { name in allSatisfy { $0.variants.contains(name) } })
        else { return "\(Self.list(names)) differ in \(Phrase.list(kinds))" }
        return "\(Self.list(names.filter { $0 != odd })) differ from “\(odd)” in \(Phrase.list(kinds))"
    }

    /// `in 1 of 16 videos of “A”`; nil unless the entries are about a defect that only some videos have.
    private var extentOfDefect: String? {
        let owners = compactMap { entry in entry.doubt.found.map { (name: entry.variants[0], found: $0) } }
            .uniqued(by: \.name)
        guard owners.contains(where: { $0.found.samples.count < $0.found.inspected }) else { return nil }
        let counts = owners.map { name, found in
            "\(found.samples.count) of \(CountText.text(found.inspected, "video")) of “\(name)”"
        }
        return "in " + Phrase.list(counts, atMost: 2, of: "variant")
    }

    /// Returns the values in which some variants differ, for entries of one kind. It is nil if there are too many to read, or if
    /// the entries lack one of the variants, whose value would then be missing.
    private func values(of names: [String]) -> [String]? {
        let values = flatMap(\.doubt.values).uniqued()
        guard values.count <= 3, Set(flatMap(\.variants)).count == names.count else { return nil }
        // Readers take two values to be in the order of the two names.
        if names.count == 2, values.count == 2 {
            return self[0].variants[0] == names[0] ? values : values.reversed()
        }
        return values.sorted { one, other in
            ConditionDifference.numbers(in: one).lexicographicallyPrecedes(
                ConditionDifference.numbers(in: other))
        }
    }
}
