import Files
import Foundation
import Media

/// The videos of one system.
struct SystemFolder {
    /// What tables call it.
    var name: String
    /// Whether anybody gave it a name. A system without one is left out where every sample has one video.
    var isNamed = false
    var given: VideoSet
    var label = VariantLabel()
    /// The pattern with fields that names its videos, if any.
    var pattern: String?
    var videos: [Sample] { given.samples }

    /// Whether the user has asked for a folder such as `seed_1` as a category.
    private(set) var areSeedsCategories = false

    mutating func takeSeedsAsCategories() {
        areSeedsCategories = true
        for index in videos.indices {
            let folders = videos[index].id.split(separator: "/").dropLast().map(String.init)
            if let seed = folders.last(where: SeededName.isSeed) { given.samples[index].category = seed }
        }
    }

    /// What a pattern says of one of its videos.
    func fields(of video: Sample) -> [String: String] { given.fields[video.video ?? ""] ?? [:] }
}

// Several systems.
extension SystemFolder {
    /// The systems of several folders, of `NAME=FOLDER` and of patterns; nil for other words, which name videos
    /// together.
    static func named(_ words: [String], given: InputSamples) throws -> [SystemFolder]? {
        guard let found = try VariantFolders(words, options: given.options) else { return nil }
        let sets = try found.variants.map { try VideoSet($0, given: given) }
        let areFrames = zip(found.variants, sets).allSatisfy {
            $1.samples.map(\.video) == $0.parts.map(\.path)
        }
        if areFrames, !found.isStated { return nil }
        try found.requireOneModel(forEachOf: sets.map(\.samples))

        let all = try models(of: found, sets)
        // `--exclude` may leave out a whole variant of a pattern.
        var folders = all.filter { !$0.videos.isEmpty }
        guard !folders.isEmpty else {
            throw given.options.nothingSelected(in: words[0], of: sets.flatMap(\.excluded))
        }
        folders[0].given.counts.add(found.counts)
        for empty in sets where empty.samples.isEmpty {
            folders[0].given.counts.add(empty.counts)
            folders[0].given.excluded += empty.excluded
        }
        return folders
    }

    /// - Parameter sets: the videos of each variant.
    static func models(of found: VariantFolders, _ sets: [VideoSet]) throws -> [SystemFolder] {
        let models = zip(found.variants, sets).flatMap { variant, set -> [SystemFolder] in
            var model = SystemFolder(
                name: variant.name, isNamed: variant.name != System.unnamed || sets.count > 1, given: set,
                label: variant.label, pattern: FieldPattern(variant.source)?.text)
            if variant.foundName != nil, ManifestText.isTable(variant.source) {
                model.name = set.samples.first?.system ?? variant.name.withoutEnding
            }
            return model.pattern == nil ? model.variants : [model]
        }
        guard let twins = models.twins(by: \.name).first else { return models }
        throw SuiteError.sameName(
            folder: "the models", id: twins[0].name, files: found.variants.map(\.source))
    }

    /// The systems that a manifest names for its videos, else one of all.
    static func listed(_ videos: VideoSet, _ words: [String]) -> [SystemFolder] {
        var models = SystemFolder(name: System.unnamed, given: videos).variants
        if models.count == 1, words.count > 1, words.allSatisfy(ManifestText.isTable) {
            models[0].given.counts.note(
                "\(words.joined(separator: ", ")): scored as one model; to compare several, name each, as in "
                    + "A=\(words[0])")
        }
        return models
    }

    /// Divides the videos by the models and factors of their manifest.
    var variants: [SystemFolder] {
        let groups = videos.grouped(by: \.variant)
        guard groups.count > 1 else { return [self] }
        return groups.enumerated().map { position, group in
            let settings = group[0].row.settings
            let model = group[0].system ?? (isNamed ? name : nil)
            let prefix = group[0].variant.map { $0 + "/" } ?? ""
            var own = position == 0 ? given : VideoSet()
            own.unmatchedImages = given.unmatchedImages
            own.samples = group
            for index in group.indices { own.samples[index].id.trimPrefix(prefix) }
            guard !settings.isEmpty else {
                return SystemFolder(name: model ?? "unnamed", isNamed: true, given: own)
            }
            return SystemFolder(
                name: VariantFolders.name(of: model, settings), isNamed: true, given: own,
                label: VariantLabel(model: model ?? System.unnamed, settings: settings))
        }
    }

    /// Whether a manifest gives each sample one video with a seed of its own. Such seeds say nothing about pairs.
    var hasIncidentalSeeds: Bool {
        Set(videos.map(\.row.seed)).count > 1 && videos.twins { $0.statedSample ?? $0.id }.isEmpty
    }
}

// The samples of all videos together.
extension VideoSet {
    /// Videos by sample. Where samples that several systems share cannot be told, every video is a sample of its own.
    mutating func gather(_ folders: [SystemFolder]) {
        for folder in folders {
            counts.add(folder.given.counts)
            labels[folder.name] = folder.label
        }
        counts.describeMatches()

        let assignment = SampleAssignment(folders, by: given.choice, references: options.references)
        seedNote = assignment.seedNote
        for note in assignment.notes { counts.explain(note) }
        let first = assignment.videos[0]
        isPlain =
            folders.count == 1 && !folders[0].isNamed && Set(first.map(\.place.sample)).count == first.count
        if isPlain {
            samples = folders[0].videos
            for index in samples.indices { samples[index].group = first[index].group }
            add(system: System.unnamed, samples.map { ($0, $0.id, 0) })
        } else {
            collect(folders, assignment)
        }
        PresumedGroup.removeSingles(from: &samples)
        divideByDimensions()
    }

    private mutating func collect(_ folders: [SystemFolder], _ assignment: SampleAssignment) {
        var ids: [Int: String] = [:]
        var members: [String: [Sample]] = [:]
        for (folder, (assigned, numbers)) in zip(folders, zip(assignment.videos, assignment.numbers)) {
            var videos: [(Sample, String, Int)] = []
            for (sample, (video, index)) in zip(folder.videos, zip(assigned, numbers)) {
                let place = video.place
                var id = ids[place.sample] ?? video.id(of: sample)
                if ids[place.sample] == nil {
                    // Two samples may have one name in two systems.
                    if members[id] != nil || !assignment.areMatched { id = "\(folder.name)/\(id)" }
                    while members[id] != nil { id += "'" }
                    ids[place.sample] = id
                }
                var member = sample
                member.group = video.group
                member.row.origins[.sample] = sample.row.origins[.sample] ?? video.origin
                // The folder of one seed says nothing of its sample.
                if place.seed != nil, sample.statedSample == nil, SeededName.isSeed(sample.category) {
                    member.category = Manifest.defaultCategory
                }
                members[id, default: []].append(member)
                videos.append((member, id, index))
            }
            add(system: folder.name, videos)
        }
        samples = members.keys.sorted(by: NaturalOrder.precedes).map { id in
            var sample = Sample(id: id, category: Manifest.defaultCategory)
            for video in members[id, default: []] { sample.complete(by: video) }
            return sample
        }
        takePictures(of: members)
        inputs.findDifferences(among: members)
        if let note = inputs.note(among: samples) { counts.explain(note) }
    }

    private mutating func add(system name: String, _ videos: [(found: Sample, sample: String, index: Int)]) {
        var system = ImportedSystem(name: name, suite: "", suiteHash: "", videos: [])
        for (found, sample, index) in videos {
            guard let path = found.video else { continue }
            inputs.add(found, system: name, sample: sample, number: index)
            // A file that cannot be read fails by itself, when it is scored.
            system.videos.append(
                .init(sample: sample, index: index, file: path, sha256: (try? FileHash.of(path)) ?? ""))
        }
        systems.append(system)
    }

    /// Pictures beside the videos of a sample are its input image where all of them are the same; others may be the first
    /// frames of those videos. If only some of the videos have one, it remains a guess, as for a single video.
    private mutating func takePictures(of members: [String: [Sample]]) {
        var doubtful: String?
        for index in samples.indices where samples[index].image == nil {
            let group = members[samples[index].id] ?? []
            let pictures = group.compactMap(\.image)
            guard let first = group.first(where: { $0.image != nil }) else { continue }
            if pictures.count > 1 {
                let contents = Set(pictures.map { try? FileHash.of($0) })
                guard contents.count == 1, !contents.contains(nil) else {
                    doubtful = doubtful ?? samples[index].id
                    continue
                }
            }
            samples[index].image = first.image
            let isConfirmed = group.count > 1 && pictures.count == group.count
            samples[index].imageGuess = isConfirmed ? nil : first.imageGuess
        }
        guard let doubtful else { return }
        counts.explain(
            "the images next to the videos of one sample differ, for example for “\(doubtful)”, so "
                + "they are not used; set the input images in a manifest or with --images FOLDER")
    }
}
