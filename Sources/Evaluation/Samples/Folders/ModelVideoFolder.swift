import Files
import Foundation

/// The finished videos of one model or variant, as found in a folder, a pattern or a manifest, before they are matched with
/// samples.
///
/// For example, `score A=out/a B=out/b` gives two of these, and so does one manifest whose column `model` has two values.
/// `VideoSet.gather`, at the end of this file, then works out which videos of the models show the same sample.
struct ModelVideoFolder {
    /// The name that reports show.
    var name: String
    /// Whether the model was given a name. An unnamed model is not shown if every sample has one video.
    var isNamed = false
    var given: VideoSet
    var label = VariantLabel()
    /// The pattern with fields that names its videos, if any.
    var pattern: FieldPattern?
    /// The folder or manifest that holds all its videos, if any.
    var path: String?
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

    /// Returns the values of the pattern's fields for one video.
    func fields(of video: Sample) -> [String: String] { given.fields(of: video) }

    /// Its videos before they are matched.
    var rows: [VideoTable.Row] {
        videos.map { video in
            var row = VideoTable.Row(unmatched: video.video ?? "", model: name)
            row.label = label
            row.found = video
            row.pattern = pattern
            row.reading = given.readings[row.video]
            return row
        }
    }
}

// Divides the arguments of a command into models.
extension ModelVideoFolder {
    /// Returns the models that several folders, `NAME=FOLDER` or patterns name. Returns nil if the arguments name one set of
    /// videos.
    ///
    /// - Parameter isAlwaysModel: whether a single folder or a manifest is a model, too.
    static func named(_ words: [String], given: InputSamples, isAlwaysModel: Bool = false) throws
        -> [ModelVideoFolder]?
    {
        guard let found = try VariantFolders(words, options: given.options, isAlwaysModel: isAlwaysModel)
        else { return nil }
        let sets = try found.variants.map { try VideoSet($0, given: given) }
        // If every supposed model is itself a single video, such as a folder of frames, the arguments name videos and not models.
        let areFrames = zip(found.variants, sets).allSatisfy {
            $1.samples.map(\.video) == $0.parts.map(\.path)
        }
        if areFrames, !found.isStated, !isAlwaysModel { return nil }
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
    private static func models(of found: VariantFolders, _ sets: [VideoSet]) throws -> [ModelVideoFolder] {
        let models = zip(found.variants, sets).flatMap { variant, set -> [ModelVideoFolder] in
            var model = ModelVideoFolder(
                name: variant.name, isNamed: variant.name != Variant.unnamed || sets.count > 1, given: set,
                label: variant.label, pattern: FieldPattern(variant.source))
            if variant.parts.count == 1 { model.path = variant.parts[0].path }
            if variant.foundName != nil, ManifestText.isTable(variant.source) {
                model.name = set.samples.first?.model ?? variant.name.withoutEnding
            }
            return model.pattern == nil ? model.variants : [model]
        }
        guard let twins = models.twins(by: \.name).first else { return models }
        throw TestSetError.sameName(
            folder: "the models", id: twins[0].name, files: found.variants.map(\.source))
    }

    /// Returns the models that a manifest names, or else one unnamed model with all videos.
    static func listed(_ videos: VideoSet, _ words: [String]) -> [ModelVideoFolder] {
        var models = ModelVideoFolder(name: Variant.unnamed, given: videos).variants
        if models.count == 1, words.count > 1, words.allSatisfy(ManifestText.isTable) {
            models[0].given.counts.note(
                .routine(
                    "\(words.joined(separator: ", ")): scored as one model; to compare several, name each, as in "
                        + "A=\(words[0])"))
        }
        return models
    }

    /// Divides the videos by the models and factors of their manifest.
    var variants: [ModelVideoFolder] {
        let groups = videos.grouped(by: \.variant)
        guard groups.count > 1 else { return [self] }
        return groups.enumerated().map { position, group in
            let settings = group[0].row.settings
            let model = group[0].model ?? (isNamed ? name : nil)
            let prefix = group[0].variant.map { $0 + "/" } ?? ""
            var videoSet = position == 0 ? given : VideoSet()
            videoSet.unmatchedImages = given.unmatchedImages
            videoSet.unmatchedPrompts = given.unmatchedPrompts
            videoSet.samples = group
            for index in group.indices { videoSet.samples[index].id.trimPrefix(prefix) }
            guard !settings.isEmpty else {
                return ModelVideoFolder(name: model ?? "unnamed", isNamed: true, given: videoSet)
            }
            return ModelVideoFolder(
                name: VariantFolders.name(of: model, settings), isNamed: true, given: videoSet,
                label: VariantLabel(model: model ?? Variant.unnamed, settings: settings))
        }
    }

    /// Whether a manifest gives each sample one video, with seeds that vary between samples. Such seeds only record how a video
    /// was made, and are not used to pair the videos of different models.
    var hasIncidentalSeeds: Bool {
        Set(videos.map(\.row.seed)).count > 1 && videos.twins { $0.statedSample ?? $0.id }.isEmpty
    }
}

// Combines the videos of all models into one table of samples.
extension VideoSet {
    /// Groups the videos by sample. If no samples can be matched across models, every video is a sample of its own.
    mutating func gather(_ folders: [ModelVideoFolder]) {
        for folder in folders { counts.add(folder.given.counts) }
        counts.describeMatches()

        let assignment = SampleAssignment(folders, by: given.choice, references: options.references)
        seedNote = assignment.seedNote
        for note in assignment.notes { counts.explain(note) }
        table = assignment.table
        isPlain = folders.count == 1 && !folders[0].isNamed && table.rows.twins(by: \.sample.id).isEmpty
        if isPlain {
            samples = folders[0].videos
            for index in samples.indices {
                samples[index].group = table.rows[index].found.group
                table.rows[index].sample = samples[index]
                table.rows[index].found = samples[index]
            }
        } else {
            if let note = table.numberSeeds() { counts.explain(note) }
            samples = table.gatherSamples(&counts)
        }
        PresumedGroup.removeSingles(from: &samples)
        divideByDimensions()
        samples.settleArrayRanges(of: \.video)
        samples.settleArrayRanges(of: \.reference)
        table.settleArrayRanges()
        table = table.completed(by: samples)
        importedModels = table.importedModels
    }
}
