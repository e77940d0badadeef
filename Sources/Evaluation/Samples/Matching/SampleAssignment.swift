import Files
import Foundation

/// Decides which finished videos of several models are the same sample. With a test set, ``VideoMatch`` does that.
///
/// Videos with the same prompt or input image belong to the same sample. Names decide if no other model has a video's inputs,
/// and names that match without a guess overrule the inputs. Where both agree, the names also give the seeds: `cat_42` has the
/// seed 42 if another model calls the sample `cat`.
///
/// For example, `a/fox.mp4` and `b/0007.mp4` are one sample if both have the input image `fox.png`. The steps are:
/// 1. `ModelSamples` joins the seeds of each sample within a model.
/// 2. `match` pairs the models' samples by name, and `place` checks and corrects the result by their inputs.
/// 3. `write` gives each sample an id in `table`.
///
/// If some model fits no other, the models are divided into groups that do fit, and the steps are repeated for each group.
struct SampleAssignment {
    private typealias MatchedSample = SampleMatching.MatchedSample

    /// The sample of each video, and the evidence for it.
    private struct Placement {
        var matches: [MatchedSample]
        var origins: [VideoRow.Origin]

        /// The videos of each sample.
        var samples: [[Int]] { matches.indices.grouped { matches[$0].sample } }
    }

    /// The videos with the ids of their samples.
    private(set) var table: VideoTable
    /// Notes on what was guessed, and on how the models were matched.
    private(set) var notes: [String]
    /// The one of `notes` that is about guessed seeds.
    let seedNote: String?
    /// Whether every model has samples in common with another.
    private var isShared = true
    private let models: [ModelVideoFolder]
    private let videos: [ModelSamples.Video]
    private let choice: SampleMatching.Choice?

    /// - Parameter references: what `--reference` names.
    init(_ models: [ModelVideoFolder], by choice: SampleMatching.Choice?, references: [String]) {
        func assign(_ some: [ModelVideoFolder]) -> SampleAssignment {
            SampleAssignment(together: some, by: choice, references: references)
        }
        self = assign(models)
        guard !isShared, models.count > 2 else { return }

        // A model that matches no other must not keep the others from being paired.
        let groups = Self.groups(of: models, assign)
        let paired = groups.filter { $0.count > 1 }
        guard !paired.isEmpty else { return }
        let positions = videos.indices.grouped { videos[$0].model }
        var usedIDs: Set<String> = []
        notes = []
        for group in paired {
            let part = assign(group.map { models[$0] })
            var rows = part.table.rows
            let isClashing = rows.contains { usedIDs.contains($0.sample.id) }
            for index in rows.indices where isClashing {
                rows[index].sample.id = "\(models[group[0]].name)/\(rows[index].sample.id)"
            }
            usedIDs.formUnion(rows.map(\.sample.id))
            for (position, row) in zip(group.flatMap { positions[$0] }, rows) { table.rows[position] = row }
            notes += part.notes
        }
        let examples = groups.map { group in
            "\(group.map { models[$0].name }.joined(separator: ", ")) (such as “\(models[group[0]].videos[0].id)”)"
        }
        notes.append(
            "no names or inputs pair the videos of \(examples.joined(separator: " with those of ")); to pair them, correct the "
                + "column “sample” in a copy of videos.csv, and score that table")
    }

    private init(together models: [ModelVideoFolder], by choice: SampleMatching.Choice?, references: [String])
    {
        let gathered = ModelSamples(models, references: references)
        self.models = models
        self.choice = choice
        videos = gathered.videos
        seedNote = gathered.seedNote
        notes = [gathered.rowNote, gathered.patternNote ?? gathered.seedNote].compactMap(\.self)
        table = VideoTable(models.flatMap(\.rows))

        guard models.count > 1, !shareStatedSamples else {
            write(equalNames(acrossModels: models.count > 1), isShared: true)
            return
        }
        let placement = equalNames(acrossModels: false)
        let shared = match(placement)
        isShared = shared != nil
        write(shared ?? placement, isShared: isShared)
    }

    /// The models in groups that have samples in common. Those that fit the others best come first, so that a model with odd
    /// names joins a group only if the group stays paired.
    private static func groups(
        of models: [ModelVideoFolder], _ assign: ([ModelVideoFolder]) -> SampleAssignment
    )
        -> [[Int]]
    {
        let byName = models.indices.sorted { models[$0].name < models[$1].name }
        let names = models.map { $0.videos.map { $0.matchingNames[0] } }
        let rules = SampleMatching.Rule.allCases
        let distances = models.indices.map { model in
            byName.prefix(mostComparedModels).filter { $0 != model }.map { other in
                let rule = try? SampleMatching([names[model], names[other]], for: .models).rule
                return rule.flatMap(rules.firstIndex) ?? rules.count
            }.min() ?? 0
        }
        var groups: [[Int]] = []
        for model in byName.sorted(by: { distances[$0] < distances[$1] }) {
            let fitting = groups.firstIndex { assign(($0 + [model]).sorted().map { models[$0] }).isShared }
            if let fitting { groups[fitting].append(model) } else { groups.append([model]) }
        }
        return groups.map { $0.sorted() }
    }

    private static let mostComparedModels = 8

    /// Matches the samples across models. Returns nil if they have none in common.
    private mutating func match(_ ownPlacement: Placement) -> Placement? {
        let subject = models.map(\.name).joined(separator: ", ")
        var matching: SampleMatching?
        var text: String?
        let names = videos.grouped(by: \.model).map { $0.map(\.name) }
        do {
            matching = try SampleMatching(names, for: .models, by: choice)
            text = matching.flatMap(note).map { "\(subject): \($0)" }
        } catch {
            let problem = error.text(subject, .models) { try? SampleMatching(names, for: .models, by: $0) }
            text = "\(problem). The models are listed without paired tests"
        }

        let named = matching.map { placement($0.matches, by: $0) }
        if let inputs = SharedInputs(videos, samples: ownPlacement.samples, namedBy: matching?.rule),
            let placed = place(
                by: inputs, named ?? equalNames(acrossModels: true), rule: matching?.rule,
                placement: ownPlacement),
            placed.samples != named?.samples
        {
            notes.append("\(subject): matched by equal \(inputs.link == .image ? "input images" : "prompts")")
            return placed
        }
        if let text { notes.append(text) }
        return named
    }

    /// Names each sample after its first video.
    private mutating func write(_ placement: Placement, isShared: Bool) {
        var usedIDs: Set<String> = []
        for indices in placement.samples {
            let first = videos[indices[0]]
            var id = first.found.id
            if placement.matches[indices[0]].seed != nil { id = first.sampleID ?? FileName.withoutSeed(id) }
            id = first.found.statedSample ?? id
            // Two samples may have one name in two models.
            if usedIDs.contains(id) || !isShared { id = "\(models[first.model].name)/\(id)" }
            while !usedIDs.insert(id).inserted { id += "'" }
            for index in indices { table.rows[index].sample.id = id }
        }
        for (index, match) in placement.matches.enumerated() {
            var found = videos[index].found
            found.group = videos[index].group
            found.row.origins[.sample] = found.row.origins[.sample] ?? placement.origins[index]
            // The folder of one seed says nothing of its sample.
            if match.seed != nil, found.statedSample == nil, SeededName.isSeed(found.category) {
                found.category = Manifest.defaultCategory
            }
            table.rows[index].found = found
            table.rows[index].namedSeed = match.seed
        }
    }
}

// MARK: - Inputs

extension SampleAssignment {
    /// What identifies a sample: shared inputs, a matched name, or only its sample within its own model.
    private enum Key: Hashable { case inputs(Int), name(Int), alone(Int) }

    /// Regroups the videos by their inputs. A video without shared inputs follows the videos that match its name, unless that
    /// match was a guess that cannot be trusted; it then stays alone.
    ///
    /// - Parameter rule: by which the names were matched; nil if they are only compared letter by letter.
    /// - Parameter placement: the samples and seeds within each model.
    /// - Returns: nil if a model stays without a partner, or if the names are the better evidence.
    private func place(
        by inputs: SharedInputs, _ named: Placement, rule: SampleMatching.Rule?, placement: Placement
    ) -> Placement? {
        let contradicted = named.samples.filter(inputs.contradict).joined()
        guard contradicted.allSatisfy({ named.origins[$0] == .guessed }) else { return nil }
        // If prompts were themselves assigned by a number in the name, they share any error in that number. When this affects
        // two models, the prompts prove nothing. Keep the names; the later comparison of first frames corrects both.
        let withGuessedPrompts = contradicted.map { videos[$0] }.filter {
            $0.found.row.origins[.prompt] == .guessed
        }
        guard Set(withGuessedPrompts.map(\.model)).count < 2 else { return nil }
        // If the numbering has shifted for one video, it may have shifted for any.
        let distrustsGuessedNames = rule == nil || !contradicted.isEmpty
        guard distrustsGuessedNames || !inputs.areRepeated else { return nil }

        var placed = placement
        var numbers = Numbering<Key>()
        for namesakes in named.samples {
            let keyFromInputs = namesakes.compactMap { inputs.samples[$0] }.first.map(Key.inputs)
            for index in namesakes {
                let found = videos[index].found
                var key = keyFromInputs ?? .name(named.matches[index].sample)
                placed.origins[index] = named.origins[index]
                let hasInputDespiteOrder = rule == .order && found[inputs.link] != nil
                if let sample = inputs.samples[index] {
                    key = .inputs(sample)
                    placed.origins[index] = found.row.origins[inputs.link] ?? .name
                } else if named.origins[index] == .guessed, distrustsGuessedNames || hasInputDespiteOrder {
                    key = .alone(placement.matches[index].sample)
                }
                placed.matches[index].sample = numbers.number(of: key)
            }
        }

        // Where each sample has one video with a seed of its own, the seeds say nothing about pairs.
        for model in table.models {
            let seeded = model.map { placed.matches[$0] }.filter { $0.seed != nil }
            guard seeded.twins(by: \.sample).isEmpty, seeded.twins(by: \.seed).isEmpty else { continue }
            for index in model { placed.matches[index].seed = nil }
        }
        let paired = placed.samples.map { indices in Set(indices.map { videos[$0].model }) }.filter {
            $0.count > 1
        }
        return Set(paired.joined()).count == models.count ? placed : nil
    }
}

// MARK: - Names

extension SampleAssignment {
    /// Whether manifests name all samples, or patterns do and some name occurs in two models. Then only equal names mean the
    /// same sample.
    private var shareStatedSamples: Bool {
        if videos.allSatisfy({ $0.found.statedSample != nil }) { return true }
        let areNamed = videos.allSatisfy {
            models[$0.model].fields(of: $0.found)[FieldPattern.sample] != nil || $0.found.statedSample != nil
        }
        return areNamed && videos.twins(by: \.sample).contains { Set($0.map(\.model)).count > 1 }
    }

    private func equalNames(acrossModels: Bool) -> Placement {
        // Bytes, because two files of one model may differ only in the Unicode form of an accent.
        var numbers = Numbering<[UInt8]>()
        func matchedSample(_ video: ModelSamples.Video) -> MatchedSample {
            let name =
                acrossModels
                ? video.sample.precomposedStringWithCanonicalMapping : "\(video.model)/\(video.sample)"
            return MatchedSample(sample: numbers.number(of: Array(name.utf8)), seed: video.seed)
        }
        return placement(videos.grouped(by: \.model).map { $0.map(matchedSample) }, by: nil)
    }

    /// Builds a placement from matches. Apparent seeds become separate samples if their inputs differ, or if the user takes
    /// them as categories.
    ///
    /// - Parameter matches: by model and video.
    private func placement(_ matches: [[MatchedSample]], by matching: SampleMatching?) -> Placement {
        var placement = Placement(matches: Array(matches.joined()), origins: [])
        for (model, modelMatches) in matches.enumerated() {
            let names = models[model].videos.map(\.id)
            let origins =
                matching?.origins(of: names, in: model, by: choice)
                ?? SampleMatching.origins(ofEqual: names, modelMatches, by: choice)
            placement.origins += zip(models[model].videos, origins).map { $0.row.origins[.sample] ?? $1 }
        }
        let families = zip(videos, placement.matches).filter { video, _ in !video.isStated }.grouped {
            [$0.model, $1.sample]
        }
        let areSeeds = families.allSatisfy {
            !models[0].areSeedsCategories && $0.map { video, _ in video.found }.haveEqualInputs
        }
        var numbers = Numbering<MatchedSample>()
        if !areSeeds {
            placement.matches = placement.matches.map { MatchedSample(sample: numbers.number(of: $0)) }
        }
        return placement
    }

    /// How samples were matched, with an example; nil where equal names say it.
    private func note(on matching: SampleMatching) -> String? {
        // `SeedNumbers` says what becomes of different seeds.
        guard let rule = matching.rule, rule != .name, rule != .samples else { return nil }
        let others = Set(matching.matches[1].map(\.sample))
        let shared = matching.matches[0].first { others.contains($0.sample) }?.sample
        let example = shared.map { sample in
            zip(models, matching.matches).prefix(2).compactMap { model, matches in
                matches.firstIndex { $0.sample == sample }.map { model.videos[$0].id }
            }.joined(separator: " = ")
        }
        return "matched \(rule.text)" + (example.map { " (\($0))" } ?? "")
    }
}
