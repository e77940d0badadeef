import Files
import Foundation

/// Decides which sample and seed each finished video has, for folders, patterns and plans alike.
///
/// Each model's videos are first gathered by sample: by the field `{seed}`, by their names (``SeedReading``), and by the rows of
/// a prompt table. Then the samples of the models are matched with each other. Where a test set names the samples,
/// ``VideoMatch`` matches with those instead, and reads and numbers the seeds in the same way.
struct SampleAssignment {
    fileprivate struct Video {
        var place = SampleMatching.Place(sample: 0)
        /// The evidence that pairs it with the videos of other models.
        var origin = VideoRow.Origin.name
        /// Shared with the samples that may come from the same prompt.
        var group: String?
        /// Equal for the videos of one sample within a model.
        var sample: String
        var seed: Int?
        /// What is compared with the videos of other models.
        var name: SampleMatching.Name
        /// nil if the sample is called like the video without its seed.
        var sampleID: String?
        /// Whether a pattern or a manifest gives both its sample and its seed, so that nothing is left to decide.
        var isStated = false

        /// The id of its sample, if this is the sample's first video.
        func id(of video: Sample) -> String {
            if let stated = video.statedSample { return stated }
            return place.seed == nil ? video.id : sampleID ?? FileName.withoutSeed(video.id)
        }

        /// Spells the seed out, so that matching does not have to guess it again.
        mutating func assign(sample: String, seed: Int) {
            self.sample = sample
            self.seed = seed
            name.path = "\(sample)_seed\(seed)"
        }
    }

    /// By model, in the order of its videos.
    private var videos: [[Video]] = []
    /// false if the models have no samples in common.
    private var areMatched = true
    /// What was guessed, and how names were matched.
    private(set) var notes: [String] = []
    /// The one of `notes` that is about guessed seeds.
    private(set) var seedNote: String?
    private let models: [SystemFolder]

    /// - Parameter references: what `--reference` names.
    init(_ models: [SystemFolder], by choice: SampleMatching.Choice?, references: [String]) {
        self.models = models
        let references = ReferenceNames(references)
        let readings = Self.readings(of: models, references: references)
        videos = zip(models, readings).map(Self.videos)
        for model in models.indices where !models[model].areSeedsCategories { joinRows(of: model) }
        // Rows of prompts are better evidence than names, and their note replaces that about a guess.
        if notes.isEmpty { seedNote = zip(readings, models).compactMap { $0.note(on: $1) }.first }
        if let seedNote { notes.append(seedNote) }
        for model in models.indices { groupEqualPrompts(of: model, references: references) }
        if models.count == 1 || shareStatedSamples {
            placeByEqualNames()
            noteOrigins(of: nil, by: choice)
        } else {
            match(by: choice)
        }
        separateSeedsWithOwnInputs()
    }

    /// The videos with the ids of their samples.
    var table: VideoTable {
        var ids: [Int: String] = [:]
        var taken: Set<String> = []
        var rows = models.flatMap(\.rows)
        for (index, video) in videos.joined().enumerated() {
            let found = rows[index].found
            var id = ids[video.place.sample] ?? video.id(of: found)
            if ids[video.place.sample] == nil {
                // Two samples may have one name in two systems.
                if taken.contains(id) || !areMatched { id = "\(rows[index].model)/\(id)" }
                while !taken.insert(id).inserted { id += "'" }
                ids[video.place.sample] = id
            }
            rows[index].sample.id = id
            rows[index].namedSeed = video.place.seed
            rows[index].found.group = video.group
            rows[index].found.row.origins[.sample] = found.row.origins[.sample] ?? video.origin
            // The folder of one seed says nothing of its sample.
            if video.place.seed != nil, found.statedSample == nil, SeededName.isSeed(found.category) {
                rows[index].found.category = Manifest.defaultCategory
            }
        }
        return VideoTable(rows)
    }
}

// MARK: - The samples of one model

extension SampleAssignment {
    /// The reference videos are looked through at most once, and only if a guess has to be checked.
    private final class ReferenceNames {
        private let paths: [String]

        init(_ paths: [String]) { self.paths = paths }

        lazy var names: Set<String> = {
            // Reference videos that cannot be read are reported when the plan reads them.
            guard !paths.isEmpty, let clips = try? VideoSet(references: paths).samples else { return [] }
            return Set(clips.map { FileName($0.id).leaf })
        }()
    }

    private static func readings(of models: [SystemFolder], references: ReferenceNames) -> [SeedReading] {
        var readings = models.map { SeedReading($0) }
        let isRefuted = zip(models, readings).contains { refutes($0.videos, $1, references: references) }
        guard !isRefuted else {
            return models.map { SeedReading($0.videos.map { $0.matchingNames[0].text }, mayGuess: false) }
        }

        let guessed = Set(readings.flatMap(\.seeded).compactMap { $0?.isGuessed == true ? $0?.sample : nil })
        for index in readings.indices { readings[index].adoptSeeds(of: guessed) }
        return readings
    }

    /// Whether videos that were guessed to be seeds of one sample have prompts, images or reference videos of their own.
    private static func refutes(_ videos: [Sample], _ reading: SeedReading, references: ReferenceNames)
        -> Bool
    {
        guard reading.guess != nil else { return false }
        let keys = zip(reading.seeded, reading.groups).map { $0?.sample ?? $1 }
        let families = videos.indices.filter { keys[$0] != nil }.twins { keys[$0] }.map {
            $0.map { videos[$0] }
        }
        return areDistinct(families, references: references)
    }

    private static func areDistinct(_ families: [[Sample]], references: ReferenceNames) -> Bool {
        families.contains(where: haveDifferentInputs)
            || families.contains {
                Set($0.map { FileName($0.id).leaf }).intersection(references.names).count > 1
            }
    }

    private static func haveDifferentInputs(_ videos: [Sample]) -> Bool {
        videos.count > 1 && InputCell.identifying.contains { $0.values(in: videos).count > 1 }
    }

    private static func videos(of model: SystemFolder, _ reading: SeedReading) -> [Video] {
        let ignoresSeeds = model.hasIncidentalSeeds
        return model.videos.enumerated().map { index, found in
            // Where the name is the prompt, it is compared as a name.
            let isPrompt = PromptName(found.video ?? found.id).map { $0.prompt == found.prompt } ?? false
            let name = SampleMatching.Name(found.matchingNames[0].path, prompt: isPrompt ? nil : found.prompt)
            let group = found.group ?? reading.groups[index].map(PresumedGroup.label)
            var video = Video(group: group, sample: found.id, name: name)

            let fields = model.fields(of: found)
            if let sample = fields[FieldPattern.sample], let seed = fields[FieldPattern.seed] {
                video.sample = [fields[FieldPattern.category], sample].compactMap(\.self).joined(
                    separator: "/")
                video.sampleID = video.sample
                video.seed = SeededName.number(seed)
                video.isStated = true
            } else if let sample = found.statedSample {
                video.sample = sample
                if let seed = found.row.seed, !ignoresSeeds { video.assign(sample: sample, seed: seed) }
                video.group = found.group
                video.isStated = true
            } else if let seeded = reading.seeded[index], let seed = seeded.seed {
                video.assign(sample: seeded.sample, seed: seed)
                if !seeded.isGuessed { video.name = name }
                if seeded.hadTimeStamp { video.sampleID = seeded.sample }
            }
            return video
        }
    }

    /// A list may repeat each prompt for its seeds. One or two prompts for all videos say nothing about seeds.
    private mutating func groupEqualPrompts(of model: Int, references: ReferenceNames) {
        let found = models[model].videos
        let own = videos[model]
        let prompted = found.indices.filter {
            own[$0].group == nil && !own[$0].isStated && found[$0].prompt != nil
        }
        let families = prompted.twins { found[$0].prompt }.filter { Set($0.map { own[$0].sample }).count > 1 }
        guard families.count >= SeedReading.fewestGroups,
            !Self.areDistinct(families.map { $0.map { found[$0] } }, references: references)
        else { return }
        for index in families.joined() {
            videos[model][index].group = found[index].prompt.map(PresumedGroup.label)
        }
    }

    /// Makes one sample of the videos that match one row of a prompt table. Those in different folders, or with different
    /// input images, only stay a group.
    private mutating func joinRows(of model: Int) {
        let found = models[model].videos
        let own = videos[model]
        let files = found.map { FileName($0.id) }
        let rows = found.indices.filter { PresumedGroup.isLabel(found[$0].group) && !own[$0].isStated }
            .grouped { [found[$0].group ?? ""] + files[$0].folders }
            .filter { !Self.haveDifferentInputs($0.map { found[$0] }) }
        let divided = rows.filter { Set($0.map { own[$0].sample }).count > 1 }
        guard let example = divided.first else { return }

        let names = files.map { SeededName($0.stem) }
        let seeds = zip(names, files).map { name, file in
            let mayBeTime = !name.isCertain && TimeStamp.removed(from: file.leaf) != file.leaf
            return mayBeTime ? nil : name.seed.flatMap(SeededName.number)
        }
        func haveOwnSeeds(_ row: [Int]) -> Bool { Set(row.compactMap { seeds[$0] }).count == row.count }
        let areStemsShared = divided.allSatisfy {
            haveOwnSeeds($0) && Set($0.map { names[$0].stem }).count == 1
        }
        // A sample may have lost all its seeds but one.
        let usualSeeds = Set(divided.joined().map { seeds[$0] })
        let lone = rows.filter {
            $0.count == 1 && own[$0[0]].seed == nil && usualSeeds.contains(seeds[$0[0]])
        }
        var taken: Set<String> = []
        for row in areStemsShared ? divided + lone : rows {
            let first = row[0]
            let prompt = found[first].prompt?.replacing("/", with: " ") ?? names[first].stem
            var sample = (files[first].folders + [areStemsShared ? names[first].stem : prompt])
                .joined(separator: "/")
            if !taken.insert(sample).inserted { sample = found[first].id }
            // Other numbers may be times of day, which would pair no videos of two models.
            let keepsSeeds = areStemsShared || haveOwnSeeds(row) && row.allSatisfy { names[$0].isCertain }
            for (position, index) in row.enumerated() {
                videos[model][index].assign(
                    sample: sample, seed: keepsSeeds ? seeds[index] ?? position : position)
                videos[model][index].sampleID = sample
                if !areStemsShared { videos[model][index].name.prompt = nil }
            }
        }
        guard notes.isEmpty else { return }
        notes.append(
            "videos that match the same row of the prompts count as seeds of one sample, such as "
                + "\(found[example[0]].id) and \(found[example[1]].id)")
    }
}

// MARK: - The samples of all models

extension SampleAssignment {
    /// Whether manifests name all samples, or patterns do and some name occurs in two models. Then only equal names mean the
    /// same sample.
    private var shareStatedSamples: Bool {
        let listed = models.flatMap(\.videos)
        if listed.allSatisfy({ $0.statedSample != nil && $0.row.origins[.sample] == .stated }) { return true }
        let areNamed = models.allSatisfy { model in
            model.videos.allSatisfy {
                model.fields(of: $0)[FieldPattern.sample] != nil || $0.statedSample != nil
            }
        }
        let samples = videos.flatMap { Set($0.map(\.sample)) }
        return areNamed && Set(samples).count < samples.count
    }

    private mutating func place(_ place: (_ model: Int, _ video: Video) -> SampleMatching.Place) {
        for model in videos.indices {
            for index in videos[model].indices {
                videos[model][index].place = place(model, videos[model][index])
            }
        }
    }

    private mutating func placeByEqualNames() {
        // Bytes, because two files may differ only in the Unicode form of an accent.
        var numbers = Numbering<[UInt8]>()
        let isAlone = models.count == 1
        place { _, video in
            let name = isAlone ? video.sample : video.sample.precomposedStringWithCanonicalMapping
            return .init(sample: numbers.number(of: Array(name.utf8)), seed: video.seed)
        }
    }

    private mutating func match(by choice: SampleMatching.Choice?) {
        let subject = models.map(\.name).joined(separator: ", ")
        do {
            let matching = try SampleMatching(videos.map { $0.map(\.name) }, for: .systems, by: choice)
            for (model, places) in matching.places.enumerated() {
                for (index, place) in places.enumerated() { videos[model][index].place = place }
            }
            noteOrigins(of: matching, by: choice)
            if placeByInputs(insteadOf: matching.rule) { return }
            if let text = note(on: matching) { notes.append("\(subject): \(text)") }
        } catch {
            if placeByInputs(insteadOf: nil) { return }
            notes.append("\(error.text(subject, .systems)). The models are listed without paired tests")
            areMatched = false
            var numbers = Numbering<String>()
            place { model, video in
                .init(sample: numbers.number(of: "\(model)/\(video.sample)"), seed: video.seed)
            }
            noteOrigins(of: nil, by: choice)
        }
    }

    private mutating func noteOrigins(of matching: SampleMatching?, by choice: SampleMatching.Choice?) {
        for model in models.indices {
            let names = models[model].videos.map(\.id)
            let origins =
                matching?.origins(of: names, in: model, by: choice)
                ?? SampleMatching.origins(ofEqual: names, videos[model].map(\.place), by: choice)
            for (index, origin) in origins.enumerated() { videos[model][index].origin = origin }
        }
    }

    /// Makes one sample of the videos with equal inputs, whatever they are called. Returns false if that would not pair all
    /// models, or if the names have done as well: their match also gives the ids and seeds.
    ///
    /// - Parameter rule: by which the names were matched; nil if they were not.
    private mutating func placeByInputs(insteadOf rule: SampleMatching.Rule?) -> Bool {
        let found = models.flatMap(\.videos)
        let links = [VideoRow.Link.image, .prompt].filter { link in found.allSatisfy { $0[link] != nil } }
        guard let evidence = links.first else { return false }
        var numbers = Numbering<[String?]>()
        let samples = models.map { model in
            model.videos.map { video in
                numbers.number(of: links.map { $0 == .image ? video.imageContents : video[$0] })
            }
        }
        let areNamesVoid = evidence == .image && (rule == nil || rule == .order)
        for (model, own) in samples.enumerated() {
            let families = own.indices.grouped { own[$0] }
            let joinsNames = families.contains { family in
                Set(family.map { videos[model][$0].sample }).count > 1
            }
            guard families.count > 1, areNamesVoid || !joinsNames, !Set(own).isDisjoint(with: samples[0]),
                !families.contains(where: { Self.haveDifferentInputs($0.map { models[model].videos[$0] }) })
            else { return false }
        }
        guard areNamesVoid || rule == nil || improveOnNames(Array(samples.joined())) else { return false }

        for (model, own) in samples.enumerated() {
            for (index, sample) in own.enumerated() {
                videos[model][index].place = .init(sample: sample, seed: videos[model][index].seed)
                videos[model][index].origin = models[model].videos[index].row.origins[evidence] ?? .name
            }
        }
        let inputs = evidence == .image ? "input images" : "prompts"
        notes.append("\(models.map(\.name).joined(separator: ", ")): matched by equal \(inputs)")
        return true
    }

    /// Whether other samples add pairs or correct guessed ones, and lose none.
    private func improveOnNames(_ samples: [Int]) -> Bool {
        let named = Array(videos.joined())
        let families = named.indices.grouped { named[$0].place.sample }
        let divided = families.filter { family in Set(family.map { samples[$0] }).count > 1 }
        guard divided.joined().allSatisfy({ named[$0].origin == .guessed }) else { return false }
        let count = Set(samples).count
        return count < families.count || count == families.count && !divided.isEmpty
    }

    /// How samples were matched, with an example; nil where equal names say it.
    private func note(on matching: SampleMatching) -> String? {
        // `SeedNumbers` says what becomes of different seeds.
        guard let rule = matching.rule, rule != .name, rule != .samples else { return nil }
        let others = Set(matching.places[1].map(\.sample))
        let shared = matching.places[0].first { others.contains($0.sample) }?.sample
        let example = shared.map { sample in
            zip(models, matching.places).prefix(2).compactMap { model, places in
                places.firstIndex { $0.sample == sample }.map { model.videos[$0].id }
            }.joined(separator: " = ")
        }
        return "matched \(rule.text)" + (example.map { " (\($0))" } ?? "")
    }

    /// If a prompt, an input image or a reference video belongs to some seeds of a sample alone, they are samples, not seeds.
    private mutating func separateSeedsWithOwnInputs() {
        let holdSamples = zip(models, videos).contains { model, own in
            let open = own.indices.filter { !own[$0].isStated }
            return !open.isEmpty && model.areSeedsCategories
                || open.twins { own[$0].place.sample }.contains {
                    Self.haveDifferentInputs($0.map { model.videos[$0] })
                }
        }
        guard holdSamples else { return }
        var numbers = Numbering<SampleMatching.Place>()
        place { _, video in .init(sample: numbers.number(of: video.place)) }
    }
}

/// A group of samples that no manifest declares: they match one row of a prompt table, or their names look like seeds.
package enum PresumedGroup {
    private static let prefix = "presumed: "
    private static let framePrefix = prefix + "first frame of "

    /// The value for `Sample.group`.
    static func label(_ name: String) -> String { prefix + name }

    /// The same for samples whose videos have equal first frames.
    package static func frameLabel(_ sample: String) -> String { framePrefix + sample }

    package static func isOfFirstFrame(_ group: String?) -> Bool { group?.hasPrefix(framePrefix) == true }

    package static func isLabel(_ group: String?) -> Bool { group?.hasPrefix(prefix) == true }

    private static let mostLikelySeeds = 5

    /// Whether the groups count even if they are too few for a test. Four names with five numbers each are more likely four
    /// prompts than four classes of clips; with ten numbers each, it is the other way round.
    ///
    /// - Parameter labels: one for each sample in a group.
    package static func areLikelySeeds(_ labels: [String]) -> Bool {
        labels.allSatisfy(isLabel)
            && labels.count <= mostLikelySeeds * Set(labels).count
    }

    /// Removes the labels that only one sample has.
    static func removeSingles(from samples: inout [Sample]) {
        let labelled = samples.indices.filter { isLabel(samples[$0].group) }
        for members in labelled.grouped(by: { samples[$0].group }) where members.count == 1 {
            samples[members[0]].group = nil
        }
    }
}
