import Files
import Foundation
import Hashing
import Media

/// Finished videos to score: files, folders or patterns, with optional prompts and input images.
///
/// For `score a b --prompts list.txt`, reading takes three steps:
/// 1. The arguments are divided into models, here the folders `a` and `b`. Each model is read as a `VideoSet` of its own.
/// 2. Each video gets its prompt and input image (`addInputs`).
/// 3. The videos of all models are grouped by sample (`gather`), so that `a/fox_seed0.mp4` and `b/fox_seed1.mp4` are both videos
///    of the sample `fox`. `table` then has one row for each video.
///
/// Ambiguous files raise a *question*: an error that proposes options, each of which has been tried by reading the files again.
package struct VideoSet: Sendable {
    /// A sample for each video, or for each group of videos once they are grouped by sample.
    package internal(set) var samples: [Sample] = []
    package internal(set) var counts = FileCounts(noun: "video")
    /// The videos of each model, once they are grouped by sample.
    package internal(set) var importedModels: [ImportedModel] = []
    /// Whether there is one model without a name, whose videos are samples of their own.
    package internal(set) var isPlain = false
    package internal(set) var table = VideoTable([])
    /// The VBench dimensions that are computed on each category, if VBench's list of prompts is used.
    package internal(set) var vbenchDimensions: [String: [String]] = [:]
    /// The note of `counts` about guessed seeds.
    package internal(set) var seedNote: String?
    /// The error if the names of the given images fit no video; see `InputOptions.checksFrames`.
    package internal(set) var unmatchedImages: TestSetError?
    /// The error if the given prompts fit no video.
    var unmatchedPrompts: TestSetError?
    /// How each video fits its pattern, by its path.
    var readings: [String: FieldPattern.Reading] = [:]
    /// The prompts, images and options that the videos are matched with.
    package private(set) var given = InputSamples()
    var options: InputOptions { given.options }
    /// The videos that `options` leave out.
    var excluded: [Sample] = []

    init() {}

    /// Reads the arguments of `score`. Several folders are several models. Files, a single folder, and folders that each hold
    /// the frames of one video belong to one model. A model may have several videos of one sample, made from different seeds.
    ///
    /// - Parameters:
    ///   - words: paths, `NAME=FOLDER`, or a ``FieldPattern``.
    ///   - categories: the categories that the user asks for. A folder such as `seed_1` among them is a category, not a seed.
    /// - Throws: `TestSetError` as for `paths`, and for two models of one name.
    package init(
        models words: [String], prompts: String? = nil, images: String? = nil,
        categories: [String] = [], by choice: SampleMatching.Choice? = nil,
        options: InputOptions = InputOptions()
    ) throws {
        func read(_ options: InputOptions) throws -> VideoSet {
            try VideoSet(
                reading: words, prompts: prompts, images: images, categories: categories, by: choice,
                options: options)
        }
        do {
            self = try read(options)
        } catch TestSetError.question(let question) where !question.isTried {
            let tried = question.tried(counting: "video") {
                try read(options.applying($0)).table.rows.map(\.sample)
            }
            throw TestSetError.question(tried)
        }
    }

    private init(
        reading words: [String], prompts: String?, images: String?, categories: [String],
        by choice: SampleMatching.Choice?, options: InputOptions
    ) throws {
        var options = options
        options.takesWholeRows = true
        options.hasPromptsOfVideos = prompts != nil
        let given = InputSamples(prompts: prompts, images: images, by: choice, options: options)
        var folders =
            try ModelVideoFolder.named(words, given: given)
            ?? ModelVideoFolder.listed(VideoSet(words, for: .videos, given: given), words)
        if categories.contains(where: SeededName.isSeed) {
            for index in folders.indices { folders[index].takeSeedsAsCategories() }
        }
        self.given = given
        gather(folders)
        // It is enough if the images match the video names of one model.
        if folders.allSatisfy({ $0.given.unmatchedImages != nil }) {
            unmatchedImages = folders[0].given.unmatchedImages
        }
        if let unmatchedImages, !options.checksFrames { throw unmatchedImages }
        // Prompts that match no name are no error yet if comparing first frames can still find each video's image and its row.
        let mayFindRows = unmatchedImages != nil || options.checksFrames && !given.samples.isEmpty
        if !mayFindRows, folders.allSatisfy({ $0.given.unmatchedPrompts != nil }),
            let error = folders[0].given.unmatchedPrompts
        {
            throw error
        }
        let videos = folders.map { $0.videos.compactMap(\.video) }
        let all = folders.flatMap { $0.videos + $0.given.excluded }
        for note in options.unusedPatterns(among: all) { counts.note(.routine(note)) }
        let suspects = SuspectFiles(videos)
        // Patterns, manifests and single files say which videos are meant.
        let areFolders = words.allSatisfy { PathKind(at: VideoArgument($0).path) == .folder }
        let areListed =
            all.allSatisfy { $0.row.origins[.sample] == .stated }
            || words.contains { Manifest.file(in: $0) != nil }
        if areFolders, !areListed, !options.selectsFiles, let question = suspects.question {
            throw TestSetError.question(question)
        }
        for note in suspects.notes { counts.note(note) }
    }

    /// - Parameters:
    ///   - paths: files, folders or patterns with `*`, `?` and `[…]`. A folder's manifest is used when there is one.
    ///   - prompts: a file that gives names or lines their prompts; it wins over prompts found beside the videos.
    ///   - images: a folder of first frames, matched by name, or `noImages`.
    ///   - choice: the value of `--match`.
    ///
    /// Throws: `TestSetError` when something is missing, two videos cannot be told apart, or prompts or images fit none.
    package init(
        paths: [String], prompts: String? = nil, images: String? = nil,
        by choice: SampleMatching.Choice? = nil
    ) throws {
        try self.init(paths, for: .videos, given: InputSamples(prompts: prompts, images: images, by: choice))
        if let error = unmatchedImages ?? unmatchedPrompts { throw error }
        counts.describeMatches()
        divideByDimensions()
    }

    /// Reads reference videos.
    ///
    /// - Parameter paths: as for the videos of one model, or patterns with fields.
    package init(references paths: [String]) throws {
        let plain = paths.filter { FieldPattern($0) == nil }
        do {
            self = try plain.isEmpty ? VideoSet() : VideoSet(plain, for: .references)
        } catch let error as TestSetError {
            // Neither `--column` nor `--exclude` applies to reference videos.
            throw error.replacingAnswers(with: "correct the file, or give the videos themselves")
        }
        for pattern in paths.compactMap(FieldPattern.init(_:)) { try add(references: pattern) }
        try requireUniqueIDs()
        samples.settleArrayRanges(of: \.video)
    }

    init(_ paths: [String], for purpose: FolderScan.Purpose, given: InputSamples = InputSamples()) throws {
        self.given = given
        if paths.count == 1, PathKind(at: paths[0]) == .folder {
            let folder = try FolderScan(root: paths[0], purpose: purpose, options: options)
            samples = folder.samples
            counts = folder.counts
            excluded = folder.excluded
        } else {
            try add(paths, for: purpose)
        }
        if samples.isEmpty, !excluded.isEmpty { throw options.nothingSelected(in: paths[0], of: excluded) }
        try requireUniqueIDs()
        let root = paths.first.map { PathKind(at: $0) == .folder ? $0 : $0.parentFolder }
        try addInputs(above: purpose == .videos ? root : nil)
    }

    /// The videos of one variant. It has none if `options` exclude all that a pattern names.
    init(_ variant: VariantFolders.VariantFolder, given: InputSamples) throws {
        guard variant.parts.contains(where: { !$0.fields.isEmpty }) || variant.parts.count > 1 else {
            try self.init(variant.parts.map(\.path), for: .videos, given: given)
            return
        }
        self.init()
        self.given = given
        try add(variant.parts)
        guard !samples.isEmpty else { return }
        let first = variant.parts[0]
        try addInputs(above: first.root.isEmpty ? first.path : first.root)
    }

    /// The videos of some samples, model by model.
    package func videos(of samples: [Sample]) -> [ImportedModel.Video] {
        let chosen = Set(samples.map(\.id))
        return importedModels.flatMap(\.videos).filter { chosen.contains($0.sample) }
    }

    /// The value of `--images` that turns off all input images, even those next to the videos.
    package static let noImages = "none"

    /// Videos of the same name in several folders are told apart by their paths, then by their endings.
    private mutating func requireUniqueIDs() throws {
        func namesakes() -> [[Int]] { samples.indices.twins { samples[$0].id } }
        for index in namesakes().joined() { samples[index].id = (samples[index].video ?? "").withoutEnding }
        for index in namesakes().joined() { samples[index].id = samples[index].video ?? "" }
        // Accents have two Unicode forms, and a folder may hold both after files were copied into it.
        for group in namesakes()
        where Set(group.map { Array((samples[$0].video ?? "").utf8) }).count == group.count {
            for (number, index) in group.enumerated().dropFirst() { samples[index].id += " (\(number + 1))" }
        }
        if let clash = namesakes().min(by: { samples[$0[0]].id < samples[$1[0]].id }) {
            throw TestSetError.sameName(
                folder: "the given videos", id: samples[clash[0]].id,
                files: clash.compactMap { samples[$0].video })
        }
    }
}

// Several paths, files and patterns.
extension VideoSet {
    private mutating func add(_ words: [String], for purpose: FolderScan.Purpose) throws {
        let paths = try words.flatMap(PathPattern.paths)
        let videos = Set(paths.filter { FileKind(path: $0) == .video }.map(\.withoutEnding))
        var earlierPaths: Set<Data> = []
        var files: Set<String> = []
        for path in paths {
            let count = samples.count
            // Among videos, as in `videos/*`, texts may be their prompts.
            let isPrompt =
                videos.contains(path.withoutEnding)
                || !videos.isEmpty && FolderScan.promptNames.contains(path.fileName.withoutEnding)
            if PathKind(at: path) == .folder {
                let scan = try FolderScan(root: path, purpose: purpose, options: options)
                samples += scan.samples
                excluded += scan.excluded
                counts.add(scan.counts)
            } else if ManifestText.isTable(path) && !isPrompt
                || FileKind(path: path) == .text && paths.count == 1
            {
                let manifest = try Manifest(file: path, listsResults: purpose == .videos, options: options)
                for note in manifest.notes + manifest.remarks.doubts { counts.note(note) }
                try manifest.requireVideos()
                samples += manifest.samples
                counts.add(FileCounts(of: manifest.samples, noun: "video"))
            } else {
                samples += FolderContents.videos(in: path).map { number in
                    Sample(
                        id: path.fileName.withoutEnding + number, category: Manifest.defaultCategory,
                        video: path + number)
                }
                files.formUnion(samples[count...].compactMap(\.video))
                counts.add(FileCounts(of: Array(samples[count...]), noun: "video"))
            }
            if PathKind(at: path) != .folder {
                var added = Array(samples[count...])
                excluded += options.select(from: &added, below: path.parentFolder, &counts)
                samples.replaceSubrange(count..., with: added)
            }
            removeRepeated(earlierPaths, from: count)
            earlierPaths.formUnion(
                samples[count...].compactMap(\.video).map { Data($0.standardizedPath.utf8) })
        }
        addInputsFromSameFolder(files)
        DuplicateVideos.remove(from: &samples, &counts)
    }

    /// Gives files that are named one by one the prompts, images and manifest rows that they would have if their folder were
    /// named. Texts and still images among the videos are removed.
    private mutating func addInputsFromSameFolder(_ files: Set<String>) {
        func path(_ index: Int) -> String { samples[index].video ?? "" }
        let hasVideos = samples.indices.contains { FileKind(path: path($0)) == .video }
        let folders = Dictionary(grouping: samples.indices.filter { files.contains(path($0)) }) {
            path($0).parentFolder
        }
        var nonVideos: Set<Int> = []
        for (folder, indices) in folders.sorted(by: { $0.key < $1.key }) {
            let names = indices.map { path($0).fileName }.filter { FileKind(path: $0) != .text }
            // If the folder cannot be listed, its videos stay as they are.
            guard
                let scan = try? FolderScan(naming: names, in: folder.isEmpty ? "." : folder, options: options)
            else {
                continue
            }
            let found = Dictionary(scan.samples.map { (($0.video ?? "").fileName, $0) }) { first, _ in first }
            for index in indices {
                let (file, kind) = (path(index), FileKind(path: path(index)))
                if hasVideos, kind == .text || kind == .image && (try? MediaContents(of: file)) != .video {
                    let isUsed = scan.used.contains(file.fileName)
                    if isUsed {
                        counts.dismiss(file, as: nil)
                    } else {
                        counts.dismiss(file, as: kind == .text ? .text : .picture)
                    }
                    nonVideos.insert(index)
                } else if var sample = found[file.fileName] {
                    (sample.id, sample.video) = (samples[index].id, file)
                    sample.image = sample.image.map { file.resolving($0.fileName) }
                    samples[index] = sample
                }
            }
            counts.add(scan.counts)
            counts.seen += Set(indices.compactMap { samples[$0].image }).subtracting(files).count
            if let name = Manifest.name(among: scan.tree.files) {
                takeRows(of: scan.tree.absolute(name), for: indices)
            }
        }
        samples = samples.indices.filter { !nonVideos.contains($0) }.map { samples[$0] }
    }

    /// Fills in videos from their rows in a manifest. They keep their ids and stay one model, whatever the manifest calls them.
    private mutating func takeRows(of manifest: String, for indices: [Int]) {
        let rows: [Sample]
        do {
            rows = try Manifest(file: manifest, isComplete: false, listsResults: true, options: options)
                .samples
        } catch {
            // A `metadata` file may belong to another program.
            if !manifest.fileName.hasPrefix("metadata") {
                counts.note(.routine("\(manifest) is not used: \(error)"))
            }
            return
        }
        let rowsByVideo = Dictionary(grouping: rows) { $0.video?.standardizedPath }
        for index in indices {
            let given = samples[index]
            guard var row = rowsByVideo[given.video?.standardizedPath]?.first else { continue }
            row.id = given.id
            row.video = given.video
            row.model = nil
            row.row.settings = []
            row.prompt = row.prompt ?? given.prompt
            if row.image == nil {
                row.image = given.image
                row.imageGuess = given.imageGuess
            }
            samples[index] = row
        }
    }

    /// Removes files that were named before, as in `videos videos/a.mp4`. Paths are compared as bytes, because Swift strings
    /// treat both Unicode forms of é as equal.
    private mutating func removeRepeated(_ earlier: Set<Data>, from start: Int) {
        for index in samples.indices[start...].reversed() {
            guard let video = samples[index].video, earlier.contains(Data(video.standardizedPath.utf8))
            else { continue }
            samples.remove(at: index)
            counts.dismiss(video, as: .duplicate)
            counts.note(.routine("\(video) is given twice and counted once"))
        }
    }
}
