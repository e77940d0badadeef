import Files
import Media

// The checks for finished videos that are scored without a test set.
//
// Their samples, prompts and images were matched by file names, which is partly a guess. First frames check these guesses in
// three steps:
// 1. If there are input images, each video should start from its own.
// 2. Otherwise, the videos of one sample should start alike in all models. One *series* (the videos of one model and seed) is
//    chosen as the *leader*, and its first frames stand in for the images.
// 3. Each video should start like its reference video.
//
// `assignments` holds the candidate that each row got by name, and `owners` the one that it belongs to after the check. Rows are
// indices into `table`, and corrections go into `corrected`.
extension TableCheck {
    /// Compares the videos with their input images, or else with each other, and then with their reference videos.
    ///
    /// - Parameter inputs: the samples of `--prompts` and `--images`.
    /// - Parameter references: the files that the rows' reference videos were chosen from.
    package mutating func compare(inputs: [Sample], references: [String] = []) throws {
        let arePaired = try compareWithImages(inputs)
        let haveNoContradictions = faults.allSatisfy { !$0.isGuess && $0.expected == nil }
        if haveNoContradictions, !arePaired { try compareModels() }
        try compareWithReferences(references)
    }

    /// Compares the videos with their input images. Returns whether that also confirms how the models' videos are paired.
    private mutating func compareWithImages(_ inputs: [Sample]) throws -> Bool {
        var candidates: [Candidate] = []
        var positions: [String: [Int]] = [:]
        /// The candidate with a sample's image, and if possible with its prompt. It is added if there is none.
        func position(of sample: Sample, isListed: Bool) -> Int? {
            guard let image = sample.image else { return nil }
            let source = reader.source(image)
            let known = positions[source.content] ?? []
            if let same = known.first(where: { candidates[$0].sample.prompt == sample.prompt }) {
                return same
            }
            if !isListed, let first = known.first { return first }
            let bare = Sample(
                id: image.fileName.withoutEnding, category: Manifest.defaultCategory, image: image)
            positions[source.content, default: []].append(candidates.count)
            candidates.append(Candidate(sample: isListed ? sample : bare, source: source))
            return candidates.count - 1
        }
        for input in inputs { _ = position(of: input, isListed: true) }
        let assignments = table.rows.map { position(of: $0.sample, isListed: false) }
        guard candidates.count > 1 else { return false }

        evidence = "the input images"
        var owners: [Int: Int] = [:]
        var doubted: Set<Int> = []
        for rows in table.models {
            let verdict = try compare(
                rows, .image, assignments: rows.map { assignments[$0] }, with: candidates)
            owners.merge(verdict.owners) { first, _ in first }
            doubted.formUnion(verdict.doubted)
        }
        guard doubted.isEmpty else {
            var inputs = candidates.map(\.sample)
            let arePromptsJoined = inputs.contains { $0.prompt != nil }
            if arePromptsJoined { promptOrder = "images" }
            let isOrderKnown = arePromptsJoined || takePrompts(into: &inputs, by: owners)
            regroup(by: owners, among: inputs, doubted: doubted)
            for index in corrected.rows.indices
            where !isOrderKnown && corrected.rows[index].origin(.prompt) == .guessed {
                corrected.rows[index].sample.link(.prompt, to: nil, nil)
            }
            return false
        }

        guard starts.values.contains(where: { !$0.fits.isEmpty }) else { return false }
        let samples = table.rows.indices.grouped { table.rows[$0].sample.id }
        guard
            samples.allSatisfy({ rows in
                assignments[rows[0]] != nil && Set(rows.map { assignments[$0] }).count == 1
            })
        else { return false }
        for case (let index, let assigned?) in assignments.enumerated()
        where starts[index]?.fits == [assigned] {
            confirm(.sample, of: index)
            let input = candidates[assigned].sample
            if [.stated, .name].contains(input.row.origins[.prompt]),
                input.prompt == table.rows[index].sample.prompt
            {
                confirm(.prompt, of: index)
            }
        }
        return true
    }

    /// Gives the images the prompts of the videos that start from them, since a plain list does not say which image each line
    /// belongs to. Only models that cover all images count.
    ///
    /// - Returns: false if they disagree.
    private func takePrompts(into inputs: inout [Sample], by owners: [Int: Int]) -> Bool {
        let complete = table.models.filter { rows in
            Set(rows.compactMap { owners[$0] }).count == inputs.count && !table.rows[rows[0]].hasRejectedList
        }
        let videos = Dictionary(grouping: complete.joined()) { owners[$0] }.mapValues {
            $0.map { table.rows[$0] }
        }
        guard videos.values.allSatisfy({ Set($0.map(\.sample.prompt)).count == 1 }) else { return false }
        for case (let owner?, let rows) in videos {
            inputs[owner].link(.prompt, to: rows[0].sample.prompt, rows[0].origin(.prompt))
        }
        return true
    }

    /// Names every sample after its image, because the videos' names have proved unreliable.
    private mutating func regroup(by owners: [Int: Int], among inputs: [Sample], doubted: Set<Int>) {
        var usedIDs = Set(
            table.rows.indices.filter { owners[$0] == nil && !doubted.contains($0) }.map {
                table.rows[$0].sample.id
            })
        let areNamesUnique = Set(inputs.map(\.id)).count == Set(inputs.map(\.image)).count
        var ids = inputs.map {
            areNamesUnique ? $0.id : $0.image?.withoutEnding.ends.suffix(2).first ?? $0.id
        }
        // The prompts of one image are numbered as in a test set, so that the table also serves `import` and plans.
        for namesakes in ids.indices.twins(by: { ids[$0] }) {
            for (number, input) in namesakes.enumerated().dropFirst() { ids[input] += " (\(number + 1))" }
        }
        for rows in table.rows.indices.grouped(by: { owners[$0] }) {
            guard let owner = owners[rows[0]] else {
                for index in rows where doubted.contains(index) { move(index, to: nil) }
                continue
            }
            // A model whose names were right knows the sample's prompt and labels.
            let trustedSamples = rows.filter { !doubted.contains($0) }.map { table.rows[$0].sample }.uniqued(
                by: \.prompt)
            for index in rows where doubted.contains(index) {
                move(
                    index,
                    to: trustedSamples.count == 1 && trustedSamples[0].prompt != nil
                        ? trustedSamples[0] : inputs[owner])
            }
            let hasSeveralPrompts = rows.grouped { table.rows[$0].model }.contains { modelRows in
                Set(modelRows.map { corrected.rows[$0].sample.prompt }).count > 1
            }
            for indices in rows.grouped(by: { hasSeveralPrompts ? corrected.rows[$0].sample.prompt : nil }) {
                var id = ids[owner]
                while !usedIDs.insert(id).inserted { id += "'" }
                for index in indices { corrected.rows[index].sample.id = id }
            }
        }
    }

    /// The most series that serve as the leader in `compareModels`. If no other model starts like these, the videos share no
    /// input images.
    private static let mostLeaders = 3

    /// Compares the models with each other. The first frames of one model and seed, the leader, stand in for the input images.
    /// Videos that it does not explain get another round with a new leader.
    private mutating func compareModels() throws {
        var uncheckedSeries = table.series
        for _ in 0..<Self.mostLeaders where uncheckedSeries.count > 1 {
            let samples = uncheckedSeries.map { rows in rows.uniqued { corrected.rows[$0].sample.id } }
            let leader = try leader(among: samples)
            let leading = uncheckedSeries.remove(at: leader)
            let candidates = zip(samples[leader], videos(samples[leader])).map {
                Candidate(sample: corrected.rows[$0].sample, source: $1)
            }
            guard candidates.count > 1 else { return }
            let positions = Dictionary(
                uniqueKeysWithValues: zip(candidates.map(\.sample.id), candidates.indices))
            if starts.values.allSatisfy(\.fits.isEmpty) {
                evidence = "those of the other \(table.models.count > 1 ? "models" : "seeds")"
                promptOrder = "videos such as \(table.rows[leading[0]].video)"
            }

            var unexplained: [[Int]] = []
            for rows in uncheckedSeries {
                let assignments = rows.map { positions[corrected.rows[$0].sample.id] }
                let verdict = try compare(rows, .sample, assignments: assignments, with: candidates) {
                    [frames, sources = videos(rows)] starts in
                    try frames.withdrawRivalsOfOneImage(&starts, of: sources, assignments: assignments)
                }
                for index in verdict.doubted {
                    move(index, to: verdict.owners[index].map { candidates[$0].sample })
                }
                unexplained.append(
                    verdict.isRecognised ? rows.filter { verdict.owners[$0] == nil } : rows)
            }
            let confirmed = Set(
                uncheckedSeries.joined().filter { table.rows[$0].origin(.sample) == .frames }.map {
                    table.rows[$0].sample.id
                })
            for index in leading where confirmed.contains(table.rows[index].sample.id) {
                confirm(.sample, of: index)
            }
            uncheckedSeries = unexplained.filter { !$0.isEmpty }
        }
    }

    /// Chooses the leader: among the series of the highest rank, the one whose numbering most others agree with.
    ///
    /// - Parameter series: each with one row for each of its samples.
    private func leader(among series: [[Int]]) throws -> Int {
        let twins = try series.map { rows in
            try frames.twins(among: videos(rows)).map { Set($0.map { corrected.rows[rows[$0]].sample.id }) }
        }
        let shared = Set(twins.joined().twins(by: \.self).map { $0[0] })
        let ranks = zip(series, twins).map { rank(ofSamples: $0, twins: $1, shared: shared) }
        let highest = ranks.max { $0.lexicographicallyPrecedes($1) }
        let best = ranks.indices.filter { ranks[$0] == highest }
        guard best.count > 2 else { return best[0] }

        let first = series[best[0]]
        let images = videos(first)
        let positions = Dictionary(
            uniqueKeysWithValues: zip(first.map { corrected.rows[$0].sample.id }, 0...))
        var deviations: [Int: Set<[Int?]>] = [best[0]: []]
        for other in best.dropFirst() {
            let assignments = series[other].map { positions[corrected.rows[$0].sample.id] }
            let found = try frames.starts(
                of: videos(series[other]), assignments: assignments, among: images, margin: FirstFrames.margin
            )
            guard found.contains(where: { !$0.fits.isEmpty }) else { continue }
            deviations[other] = Set(
                zip(assignments, found).filter { $1.rivalDistance != nil }.map { [$0, $1.fits.first] })
        }
        let agreeingSeries = deviations.keys.sorted().grouped { deviations[$0] }
        return agreeingSeries.max { $0.count < $1.count }?[0] ?? best[0]
    }

    /// Ranks a series as a possible leader; higher is better. In order of importance: the prompt list fits it, it shows the most
    /// different images, its samples are not guessed from a counter, and it has no video twice.
    ///
    /// - Parameters:
    ///   - twins: the samples whose first frames are equal in this model.
    ///   - shared: those that are equal in several models, and so are one image with several prompts.
    private func rank(ofSamples rows: [Int], twins: [Set<String>], shared: Set<Set<String>>) -> [Int] {
        let first = table.rows[rows[0]]
        let repeated = twins.reduce(0) { $0 + $1.count - 1 }
        // Only a model that keeps its input shows that images have several prompts.
        let areImages =
            TableSummary.areSharedImages(repeated, of: rows.count) || twins.count(where: shared.contains) > 1
        let sharesImages = areImages && rows.count - repeated > 1
        let repeatedJobs = sharesImages ? 0 : repeated
        return [
            first.hasRejectedList ? 0 : 1, rows.count - repeatedJobs,
            first.origin(.sample) == .guessed ? 0 : 1,
            sharesImages ? repeated : -repeated,
        ]
    }

    private mutating func compareWithReferences(_ given: [String]) throws {
        let paths = (given + table.rows.compactMap(\.sample.reference)).uniqued()
        guard !given.isEmpty, paths.count > 1 else { return }
        let positions = Dictionary(uniqueKeysWithValues: zip(paths, paths.indices))
        evidence = evidence ?? "the reference videos"
        for rows in table.models {
            let offset = reader.offset(table.rows[rows[0]].model)
            // Such a video begins before its reference, which therefore lacks its first frame.
            if offset < 0 { continue }
            let candidates = paths.map {
                Candidate(sample: Sample(id: $0, category: ""), source: reader.source($0, frame: offset))
            }
            let assignments = rows.map { table.rows[$0].sample.reference.flatMap { positions[$0] } }
            let verdict = try compare(rows, .reference, assignments: assignments, with: candidates)
            let doubted = Set(verdict.doubted)
            for index in rows where verdict.isRecognised {
                let origin = doubted.contains(index) ? .frames : table.rows[index].origin(.reference)
                corrected.rows[index].sample.link(
                    .reference, to: verdict.owners[index].map { paths[$0] }, origin)
            }
        }
    }

    /// Returns a model that lacks some videos, if it is unknown which ones. Returns nil if there is no such model.
    ///
    /// For example, a model has the videos 0 to 8 for ten prompts. The last job may have failed, or any earlier one, after which
    /// all numbers have shifted. Its first frames have not shown which.
    package var modelWithUnknownGap: String? {
        let all = table.rows.map(\.sample.id).uniqued().sorted(by: NaturalOrder.precedes)
        return table.models.map { $0.map { table.rows[$0] } }.first { rows in
            let sampleIDs = Set(rows.map(\.sample.id))
            return rows.allSatisfy { $0.origin(.sample) == .guessed }
                && rows.contains(where: \.hasRejectedList)
                && sampleIDs == Set(all.prefix(sampleIDs.count))
        }?[0].model
    }

    /// Whether the frames have only found inputs that the names did not, and have left all pairs as they are.
    package var onlyAddsInputs: Bool {
        func samples(in table: VideoTable) -> [[Int]] {
            table.rows.indices.grouped { table.rows[$0].sample.id }
        }
        return faults.allSatisfy { $0.expected == nil } && samples(in: table) == samples(in: corrected)
    }

    /// Whether wrong guesses have put unrelated videos into one sample, or given them one image. Intervals depend on that.
    package var hasWrongGroups: Bool {
        func group(_ row: VideoTable.Row) -> String { row.sample.image ?? row.sample.id }
        return table.rows.indices.twins { group(table.rows[$0]) }.contains { rows in
            Set(rows.map { group(corrected.rows[$0]) }).count > 1
        }
    }

    /// Whether the prompt list fits two readings of the names. Its lines were given by position to the samples that the names
    /// suggest. But the first frames group the videos differently, into just as many groups.
    package var fitsPromptsBothWays: Bool {
        guard refutesSeeds, let rows = table.models.first else { return false }
        let prompts = rows.filter { table.rows[$0].origin(.prompt) == .guessed }.map {
            table.rows[$0].sample.prompt
        }
        return !prompts.isEmpty && Set(prompts).count == Set(rows.compactMap { twins[$0] }).count
    }

    /// Groups the samples without an input image whose videos have equal first frames in one model.
    ///
    /// - Parameter areSeedsGuessed: whether to compare all videos of a sample, instead of the first.
    /// - Returns: whether equal frames were found in samples that counted as independent.
    package mutating func groupEqualFrames(areSeedsGuessed: Bool) throws -> Bool {
        func group(_ index: Int) -> String { table.rows[index].sample.group ?? table.rows[index].sample.id }
        var areRelated = false
        for all in table.models {
            var rows = all.filter { index in
                let sample = table.rows[index].sample
                return sample.image == nil && (sample.group == nil || PresumedGroup.isLabel(sample.group))
            }
            if !areSeedsGuessed { rows = rows.uniqued { table.rows[$0].sample.id } }
            guard rows.count > 2 else { continue }
            let families = try frames.twins(among: videos(rows)).map { $0.map { rows[$0] } }
            let familiesAcrossGroups = families.filter { Set($0.map(group)).count > 1 }
            // One frame for most samples is a title, or one image with many prompts.
            guard !familiesAcrossGroups.isEmpty, families.allSatisfy({ 2 * $0.count <= rows.count }) else {
                continue
            }
            areRelated = true
            for family in families {
                for index in family { twins[index] = family[0] }
            }

            // If the groups that names suggest run across the frames, the frames replace them. Otherwise they join them.
            let framesContradictGroups = rows.grouped(by: group).allSatisfy {
                Set($0.compactMap { twins[$0] }).count > 1
            }
            let keys = table.rows.indices.map {
                framesContradictGroups ? table.rows[$0].sample.id : group($0)
            }
            var labels: [String: String] = [:]
            for family in familiesAcrossGroups {
                let known = family.compactMap { labels[keys[$0]] }.first
                for index in family {
                    labels[keys[index]] = known ?? PresumedGroup.frameLabel(table.rows[family[0]].sample.id)
                }
            }
            guard Set(rows.map { labels[keys[$0]] ?? keys[$0] }).count > 1 else {
                refutesSeeds = areSeedsGuessed
                continue
            }
            for (index, key) in keys.enumerated() where labels[key] != nil {
                table.rows[index].sample.group = labels[key]
            }
        }
        return areRelated
    }
}
