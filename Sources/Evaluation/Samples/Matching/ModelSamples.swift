import Files
import Statistics

/// Decides, within each model, which videos are different seeds of the same sample.
///
/// For example, `cat_seed0.mp4` and `cat_seed1.mp4` become the sample `cat` with the seeds 0 and 1. The evidence is, in this
/// order:
/// 1. A pattern or a manifest states the sample.
/// 2. Videos that match the same row of the prompt table are one sample. Videos with different inputs never are.
/// 3. The file names suggest seeds (``SeedReading``).
///
/// Videos that only might be one sample stay separate, but get the same *group*, which statistical tests count as one unit.
struct ModelSamples {
    struct Video {
        let model: Int
        let found: Sample
        /// Shared with the samples that may come from the same prompt.
        var group: String?
        /// A key that is equal for the videos of one sample within a model.
        var sample: String
        var seed: Int?
        /// The name that is compared with the videos of other models.
        var name: SampleMatching.Name
        /// The sample's id, or nil if it is the video's name without the seed.
        var sampleID: String?
        /// Whether a pattern or a manifest gives both its sample and its seed, so that nothing is left to decide.
        var isStated = false

        /// Spells the seed out, so that matching does not have to guess it again.
        fileprivate mutating func assign(sample: String, seed: Int) {
            self.sample = sample
            self.seed = seed
            name.path = "\(sample)_seed\(seed)"
        }
    }

    /// The videos of all models, one model after another.
    private(set) var videos: [Video] = []
    /// A note that videos were joined into one sample because they match the same row of prompts.
    private(set) var rowNote: String?
    /// Says which seeds were guessed. Rows are better evidence, so it is nil if they have a note.
    private(set) var seedNote: String?
    /// For each model whose names and numbered folders suggest different seeds: the pattern of each reading.
    private var rivalPatterns: [(ofFolders: String, ofNames: String)] = []
    private let references: [String]
    /// Read only if a guess has to be checked. Reference videos that cannot be read are reported by the plan.
    private lazy var referenceNames = Set(
        (try? VideoSet(references: references))?.samples.flatMap { [$0.id, FileName($0.id).leaf] } ?? [])

    /// - Parameter references: what `--reference` names.
    init(_ models: [ModelVideoFolder], references: [String]) {
        self.references = references
        let readings = readings(of: models)
        var seedNotes = zip(readings, models).map { $0.note(on: $1) }
        for (number, model) in models.enumerated() {
            var ownVideos = Self.videos(of: model, number: number, readings[number])
            if !model.areSeedsCategories { joinVideosOfSameRow(of: &ownVideos) }
            groupEqualPrompts(of: &ownVideos)
            if let example = groupNumberedFolders(of: &ownVideos, model, readings[number]) {
                seedNotes[number] = seedNotes[number] ?? SeedReading.note(on: example, areSeeds: false)
            }
            videos += ownVideos
        }
        if rowNote == nil { seedNote = seedNotes.compactMap(\.self).first }
    }

    /// Whether videos can be seeds of one sample: they have equal inputs, and no separate reference videos.
    private mutating func mayBeOneSample(_ videos: [Sample]) -> Bool {
        videos.haveEqualInputs
            && [videos.map(\.id), videos.map { FileName($0.id).leaf }].allSatisfy { names in
                referenceNames.intersection(names).count < 2
            }
    }

    /// Reads the seeds in each model's names. Seeds are guessed for all models or for none.
    private mutating func readings(of models: [ModelVideoFolder]) -> [SeedReading] {
        var readings = models.map { SeedReading($0) }
        let families = zip(models, readings).flatMap { model, reading in
            reading.guessedFamilies.map { family in family.map { model.videos[$0] } }
        }
        guard families.allSatisfy({ mayBeOneSample($0) }) else {
            return models.map { SeedReading($0.names, mayGuess: false) }
        }

        let guessed = Set(readings.flatMap(\.seeded).compactMap { $0?.isGuessed == true ? $0?.sample : nil })
        for index in readings.indices { readings[index].adoptSeeds(of: guessed) }
        return readings
    }

    private static func videos(of model: ModelVideoFolder, number: Int, _ reading: SeedReading) -> [Video] {
        let ignoresSeeds = model.hasIncidentalSeeds
        return model.videos.enumerated().map { index, found in
            // Where the name is the prompt, it is compared as a name.
            let isPrompt = PromptName(found.video ?? found.id).map { $0.prompt == found.prompt } ?? false
            let name = SampleMatching.Name(found.matchingNames[0].path, prompt: isPrompt ? nil : found.prompt)
            let group = found.group ?? reading.groups[index].map(PresumedGroup.label)
            var video = Video(model: number, found: found, group: group, sample: found.id, name: name)

            let fields = model.fields(of: found)
            if let sample = fields[FieldPattern.sample], let seed = fields[FieldPattern.seed] {
                video.sample = [fields[FieldPattern.category], sample].compactMap(\.self).joined(
                    separator: "/")
                video.sampleID = video.sample
                video.seed = SeededName.number(seed)
                video.isStated = true
            } else if let sample = found.statedSample {
                video.sample = sample
                video.name.path = sample
                if let seed = found.row.seed, !ignoresSeeds { video.assign(sample: sample, seed: seed) }
                video.group = found.group
                video.isStated = true
            } else if let listed = found.row.listedName.map({ FileName($0).leaf }),
                SeededName.isMistakable(listed),
                case let file = FileName(found.id), let (stem, seed) = SeededName.trailing(file.leaf),
                stem == listed
            {
                // The table calls the sample `apple_seed_1`. So in `apple_seed_1_7`, only the last number is the seed.
                video.assign(sample: (file.folders + [stem]).joined(separator: "/"), seed: seed)
                video.sampleID = video.sample
                video.isStated = true
            } else if let seeded = reading.seeded[index], let seed = seeded.seed, !found.isListedLikeSeed {
                video.assign(sample: seeded.sample, seed: seed)
                if !seeded.isGuessed { video.name = name }
                if seeded.hadTimeStamp { video.sampleID = seeded.sample }
            }
            return video
        }
    }

    /// Groups equal names in numbered folders, together with any groups that they already have.
    ///
    /// - Returns: one of the videos, or nil if there are none.
    private mutating func groupNumberedFolders(
        of videos: inout [Video], _ model: ModelVideoFolder, _ reading: SeedReading
    ) -> Sample? {
        guard model.mayGuessSeeds, !model.statesCategories else { return nil }
        let open = videos.indices.filter {
            !videos[$0].isStated && (videos[$0].group == nil || PresumedGroup.isLabel(videos[$0].group))
        }
        let families = NumberedFolders(open.map { videos[$0].sample }).families
            .map { family in family.map { videos[open[$0]].found } }.filter { mayBeOneSample($0) }
        guard let example = families.first?.first else { return nil }

        var byFolders: [String: String] = [:]
        for family in families { for video in family { byFolders[video.id] = family[0].id } }
        let byNames = open.reduce(into: [String: String]()) { $0[videos[$1].found.id] = videos[$1].group }
        let joined = RelatedSamples.groups([byFolders, byNames])
        if reading.guess != nil, let patterns = Self.rivalPatterns(of: videos, model) {
            rivalPatterns.append(patterns)
        }
        for index in open {
            videos[index].group =
                joined[videos[index].found.id].map(PresumedGroup.folderLabel) ?? videos[index].group
        }
        return example
    }

    private static func rivalPatterns(of videos: [Video], _ model: ModelVideoFolder) -> (String, String)? {
        var byFolders = model.names
        for family in NumberedFolders(byFolders).families {
            for index in family { byFolders[index] = byFolders[family[0]] }
        }
        guard let ofFolders = VaryingNames(model.rows, samples: byFolders),
            let ofNames = VaryingNames(model.rows, samples: videos.map { $0.group ?? $0.sample })
        else { return nil }
        return (ofFolders.argument.inSingleQuotes, ofNames.argument.inSingleQuotes)
    }

    /// Takes the place of `seedNote` if two readings fit.
    var patternNote: String? {
        guard !rivalPatterns.isEmpty else { return nil }
        return "the numbers of the folders or those in the names may be seeds, so both make samples related; "
            + "if the folders are seeds, use the pattern \(rivalPatterns.map(\.ofFolders).joined(separator: " ")); "
            + "if they are categories, use \(rivalPatterns.map(\.ofNames).joined(separator: " "))"
    }

    /// Groups videos with equal prompts, since a list may repeat each prompt for its seeds. One or two prompts for all videos
    /// say nothing about seeds.
    private mutating func groupEqualPrompts(of videos: inout [Video]) {
        let prompted = videos.indices.filter {
            videos[$0].group == nil && !videos[$0].isStated && videos[$0].found.prompt != nil
        }
        let families = prompted.twins { videos[$0].found.prompt }.filter {
            Set($0.map { videos[$0].sample }).count > 1
        }
        guard families.count >= SeedReading.fewestGroups,
            families.allSatisfy({ family in mayBeOneSample(family.map { videos[$0].found }) })
        else { return }
        for index in families.joined() {
            videos[index].group = videos[index].found.prompt.map(PresumedGroup.label)
        }
    }

    /// Makes one sample of the videos that match the same prompt row but whose names did not show that, such as `fox_100512` and
    /// `fox_100847`. Its id is their common stem, or else the prompt. Videos in different folders, or with different input
    /// images, only stay a group.
    private mutating func joinVideosOfSameRow(of videos: inout [Video]) {
        let found = videos.map(\.found)
        let files = found.map { FileName($0.id, sampleNames: $0.isListedLikeSeed ? [$0.id.fileName] : []) }
        let rows = found.indices.filter { PresumedGroup.isLabel(found[$0].group) && !videos[$0].isStated }
            .grouped { [found[$0].group ?? ""] + files[$0].folders }
            .filter { row in row.map { found[$0] }.haveEqualInputs }
        let rowsWithSeveralSamples = rows.filter { Set($0.map { videos[$0].sample }).count > 1 }
        guard let example = rowsWithSeveralSamples.first else { return }

        let names = files.map { SeededName($0.stem) }
        let seeds = zip(names, files).map { name, file in
            let mayBeTime = !name.isCertain && TimeStamp.removed(from: file.leaf) != file.leaf
            return mayBeTime ? nil : name.seed.flatMap(SeededName.number)
        }
        func haveOwnSeeds(_ row: [Int]) -> Bool { Set(row.compactMap { seeds[$0] }).count == row.count }
        let areStemsShared = rowsWithSeveralSamples.allSatisfy {
            haveOwnSeeds($0) && Set($0.map { names[$0].stem }).count == 1
        }
        // A sample may have lost all its seeds but one.
        let usualSeeds = Set(rowsWithSeveralSamples.joined().map { seeds[$0] })
        let rowsWithOneSeed = rows.filter {
            $0.count == 1 && videos[$0[0]].seed == nil && usualSeeds.contains(seeds[$0[0]])
        }
        var usedIDs: Set<String> = []
        for row in areStemsShared ? rowsWithSeveralSamples + rowsWithOneSeed : rows {
            let first = row[0]
            let prompt = found[first].prompt?.replacing("/", with: " ") ?? names[first].stem
            var sample = (files[first].folders + [areStemsShared ? names[first].stem : prompt])
                .joined(separator: "/")
            if !usedIDs.insert(sample).inserted { sample = found[first].id }
            // Other numbers may be times of day, which would pair no videos of two models.
            let keepsSeeds = areStemsShared || haveOwnSeeds(row) && row.allSatisfy { names[$0].isCertain }
            for (position, index) in row.enumerated() {
                videos[index].assign(
                    sample: sample, seed: keepsSeeds ? seeds[index] ?? position : position)
                videos[index].sampleID = sample
                if !areStemsShared { videos[index].name.prompt = nil }
            }
        }
        guard rowNote == nil else { return }
        rowNote =
            "videos that match the same row of the prompts count as seeds of one sample, such as "
            + "\(found[example[0]].id) and \(found[example[1]].id)"
    }
}

extension Sample {
    /// Whether its whole name looks like a seed, as `seed_03` does, but is that of its row.
    fileprivate var isListedLikeSeed: Bool {
        SeededName.isSeed(id.fileName) && row.listedName.map { FileName($0).leaf } == id.fileName
    }
}
