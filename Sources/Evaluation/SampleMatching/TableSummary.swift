import Files

/// A few lines that tell the user how the videos were divided into models, samples and seeds. A dry run prints the same ones.
///
/// For example:
/// `understood: 40 videos = 2 models × 10 samples × 2 seeds`
/// `first frames: 40 of 40 agree with the input images`
/// `example: 7_0.mp4 → sample fox, fox.png, “a fox runs”`
///
/// A *guess* is a sample, prompt or image that a video got only by a number or a position. `check` has compared these guesses
/// with the videos' first frames.
package struct TableSummary {
    /// The lines. There are none if equal names or a manifest have left nothing in doubt.
    package private(set) var lines: [String] = []
    /// The line that suggests a pattern, if a part of the names varies without explanation.
    package private(set) var names: String?
    private let check: TableCheck
    private var rows: [VideoTable.Row] { check.table.rows }

    /// - Parameter matches: the notes on how names were matched.
    /// - Parameter seedNote: the one of them that is about guessed seeds.
    /// - Parameter hasGrouped: whether equal first frames have joined samples.
    package init(_ check: TableCheck, matches: [String], seedNote: String? = nil, hasGrouped: Bool = false) {
        self.check = check
        // A note that gives two patterns has taken the place of the one on seeds.
        if seedNote.map(matches.contains) != false {
            names = varyingNames(seedNote: hasGrouped ? nil : seedNote, hasGuessed: !matches.isEmpty)
        }
        let guessed = rows.indices.filter { index in
            VideoRow.Link.allCases.contains { rows[index].origin($0) == .guessed }
        }
        let hasUnrelatedFirstFrame = guessed.contains { distance($0) > FirstFrames.unrelatedImage }
        let mayLackVideos = !guessed.isEmpty && Set(sampleCountsOfModels).count > 1
        guard !rows.isEmpty,
            !matches.isEmpty || names != nil || hasGrouped || hasUnrelatedFirstFrame || mayLackVideos
        else { return }

        lines = [counts] + matches.filter { names == nil || $0 != seedNote }
        lines += [names, frames(areGuessed: !guessed.isEmpty), repeatedJob, example(among: guessed)]
            .compactMap(\.self)
    }

    private func distance(_ row: Int) -> Float { check.starts[row]?.distance ?? 0 }

    private var sampleCountsOfModels: [Int] {
        check.table.models.map { modelRows in Set(modelRows.map { rows[$0].sample.id }).count }
    }

    private var counts: String {
        let matched = rows.filter(\.hasSample)
        let samples = Set(matched.map(\.sample.id)).count
        let seeds = matched.grouped { [$0.model, $0.sample.id] }.map(\.count).max() ?? 1
        let models = check.table.models.count
        var parts = [CountText.text(models, "model"), CountText.text(samples, "sample")]
        let groups = Set(matched.map { $0.sample.group ?? $0.sample.id }).count
        if groups < samples { parts[1] += " in \(CountText.text(groups, "group"))" }
        if seeds > 1 { parts.append("\(seeds) seeds") }
        let missing = models * samples * seeds - matched.count
        return "understood: \(CountText.text(matched.count, "video")) = \(parts.joined(separator: " × "))"
            + (missing > 0 ? " − \(missing)" : "")
    }

    private func frames(areGuessed: Bool) -> String? {
        let compared = check.starts.values.filter { $0.distance != nil }
        let agreeing = compared.count { $0.fits.count == 1 && $0.rivalDistance == nil }
        guard let evidence = check.evidence, compared.contains(where: { !$0.fits.isEmpty }) else {
            guard areGuessed else { return nil }
            let unrelatedCount = compared.count { $0.distance ?? 0 > FirstFrames.unrelatedImage }
            let reason =
                unrelatedCount > 0
                ? "\(unrelatedCount) of \(compared.count) do not resemble \(check.evidence ?? ""), so " : ""
            return "first frames: \(reason)they cannot check these guesses; see \(VideoTable.fileName)"
        }
        let differingCount = compared.count { $0.fits.isEmpty || $0.rivalDistance != nil }
        let unclear = compared.count - agreeing - differingCount
        var parts = ["first frames: \(agreeing) of \(compared.count) agree with \(evidence)"]
        if unclear > 0 { parts.append("\(CountText.text(unclear, "fits", "fit")) several samples") }
        if differingCount > 0 {
            // Where many differ, a model redraws its input.
            let isException = 4 * differingCount <= agreeing
            parts.append(
                CountText.text(differingCount, "differs", "differ")
                    + (isException ? "; check the example, which may show another sample" : ""))
        }
        return parts.joined(separator: ", ")
    }

    /// Whether equal first frames are so frequent that they are images with several prompts. A few are repeated jobs.
    static func areSharedImages(_ repeats: Int, of videos: Int) -> Bool { 4 * repeats > videos }

    /// A warning if two videos with equal first frames were given different prompts by position.
    private var repeatedJob: String? {
        let repeats = check.twins.filter { row, first in
            rows[row].origin(.prompt) == .guessed && rows[row].sample.prompt != rows[first].sample.prompt
        }
        guard let (row, first) = repeats.min(by: { $0.key < $1.key }),
            !Self.areSharedImages(repeats.count, of: rows.count)
        else {
            return nil
        }
        return
            "prompts: \(rows[first].video) and \(rows[row].video) have the same first frame; if that job ran twice, "
            + "the later videos have the wrong prompts, so correct \(VideoTable.fileName) and score that"
    }

    /// Returns a line that shows how one video was matched. It takes the video that is furthest from its input image. If all are
    /// close, it takes one from the middle, because the first is right under almost any wrong order.
    private func example(among guessed: [Int]) -> String? {
        let all = (guessed.isEmpty ? Array(rows.indices) : guessed).filter { rows[$0].hasSample }
        let last = all.filter { rows[$0].model == rows[all[all.count - 1]].model }
        guard let furthest = all.max(by: { distance($0) < distance($1) }) else { return nil }
        let row = rows[distance(furthest) > FirstFrames.sameImage ? furthest : last[last.count / 2]]
        let others = rows.filter { $0.sample.id == row.sample.id && $0.model != row.model }
        let partner = others.first { $0.seed == row.seed } ?? (others.count == 1 ? others[0] : nil)
        let prompt = row.sample.prompt.map { "“\($0.prefix { !$0.isNewline }.prefix(60))”" }
        let parts = [
            "sample \(row.sample.id)", row.sample.image?.fileName, prompt, row.sample.reference?.fileName,
            partner.map { "paired with \($0.video.fileName) of \($0.model)" },
        ]
        let isNameShared = rows.count { $0.video.fileName == row.video.fileName } > 1
        let name = row.video.split(separator: "/").suffix(isNameShared ? 2 : 1).joined(separator: "/")
        return "example: \(name) → \(parts.compactMap(\.self).joined(separator: ", "))"
    }

    /// Returns advice on a pattern if the videos of one input differ in a part of their names, as `cat_epoch1` and `cat_epoch2`
    /// do. Without the pattern, that part is guessed to be a seed or is ignored.
    ///
    /// - Parameter seedNote: says which numbers were taken for seeds.
    /// - Parameter hasGuessed: whether the seeds of a sample may be a guess.
    private func varyingNames(seedNote: String?, hasGuessed: Bool) -> String? {
        var found: [VaryingNames] = []
        var areSeedsKnown = true
        for positions in rows.indices.filter({ rows[$0].hasSample }).grouped(by: { rows[$0].model }) {
            let ownRows = positions.map { rows[$0] }
            let samples = zip(ownRows, positions).map { row, position -> String in
                if let twin = check.twins[position] { return rows[twin].video }
                if check.hasTestSet { return row.sample.id }
                return row.sample.group ?? row.sample.image.map { "\($0) \(row.sample.prompt ?? "")" }
                    ?? row.sample.id
            }
            let ids = Set(ownRows.map(\.sample.id)).count
            let isExplained = ids < ownRows.count && ids == Set(samples).count
            guard ownRows[0].origin(.sample) != .stated, !isExplained || hasGuessed,
                let names = VaryingNames(ownRows, samples: samples)
            else { continue }
            areSeedsKnown = areSeedsKnown && isExplained && !names.hasUnreadSeeds
            found.append(names)
        }
        guard let first = found.first else {
            return seedNote.map { "\($0); to state the seeds, use a pattern with {sample} and {seed}" }
        }

        let words = found.map(\.argument).uniqued().map { "'\($0.replacing("'", with: "'\\''"))'" }
        let others = found.count < check.table.models.count ? " beside the other models" : ""
        let advice = "use the pattern \(words.joined(separator: " "))\(others)"
        let factor = first.fields.first { $0.name != "seed" }
        if factor == nil, let seedNote {
            return "\(seedNote); to state the seeds, \(advice)\(adviceForIndependentSamples(first.pattern))"
        }
        guard let field = factor ?? (areSeedsKnown ? nil : first.fields.first) else { return nil }
        let values = field.values.prefix(3).joined(separator: ", ") + (field.values.count > 3 ? ", …" : "")
        return
            "names: a part (\(values)) varies among videos of the same input, and they are pooled; if it is the "
            + "\(field.name), \(advice)"
    }

    private func adviceForIndependentSamples(_ pattern: String) -> String {
        // A pattern has only one category.
        guard !check.hasTestSet, !pattern.contains("{category}"),
            let form = pattern.firstMatch(of: #/\{(?:sample|seed)\}.*\{(?:sample|seed)\}/#)?.output
        else { return "" }
        let independent = form.replacing("{sample}", with: "{category}").replacing("{seed}", with: "{sample}")
        return "; for independent samples, write \(independent) in it"
    }
}
