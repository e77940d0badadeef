import Files
import Foundation
import Hashing
import Media

/// Finds the samples in a folder and all its subfolders.
///
/// Where there is a manifest, it names the samples. Elsewhere, every video (or input image) is a sample. Its id is its path,
/// its category is its folder, and its prompt and input image come from the files next to it.
package struct FolderScan {
    package enum Purpose: Sendable {
        /// The inputs of a test set. An image can be a sample.
        case inputs
        /// Generated videos. Images are first frames, or the frames of a video. Reference videos among them are skipped.
        case videos
        /// Reference videos. Images are treated as for `videos`.
        case references
    }

    let purpose: Purpose
    let tree: FileTree
    package internal(set) var samples: [Sample] = []
    package internal(set) var counts: FileCounts
    /// The location of each sample, valid until categories are assigned. It is nil where a column states the category.
    var locations: [FolderLocation?] = []
    /// Files that samples are made of or described by, below the root.
    var used: Set<String> = []
    let options: InputOptions
    /// The tables of a test set.
    var join = TableJoin()
    /// The samples that `options` leave out.
    package private(set) var excluded: [Sample] = []
    /// The pattern that names the files of a test set, if the user gave one instead of a folder.
    private(set) var pattern: InputPattern?
    /// The files of the samples that no manifest lists.
    private(set) var foundFiles: Set<String> = []
    private var listed = ListedFiles()
    /// Whether a file called `manifest` was read.
    var hasManifest = false

    /// - Parameter root: for a test set, it may be a pattern.
    /// - Parameter listing: finds the files that the user's tables name.
    init(
        root given: String, purpose: Purpose, options: InputOptions = InputOptions(),
        listing: (FileTree) -> ListedFiles = { _ in ListedFiles() }
    ) throws {
        let written = purpose == .inputs ? FieldPattern(testSet: given) : nil
        let root = written?.root ?? given
        self.purpose = purpose
        self.options = options
        guard !ResultsLocation.holdsResults(root) else {
            throw TestSetError.definition(
                file: root,
                reason:
                    "this is a results folder; give the test set, or one variant's folder in \(root)/videos")
        }
        tree = try FileTree.listing(root)
        ReadingCache.countScan(of: tree)
        counts = FileCounts(noun: purpose == .inputs ? "sample" : "video")
        if let written { pattern = try InputPattern(written, in: tree, &counts) }
        listed = listing(tree)
        // Texts may name the samples, or hold their prompts.
        let hasTexts = !tree.files.allSatisfy { FileKind(path: $0).isMedia }
        let (free, issues) = try hasTexts ? addManifests() : (tree.folders, [])
        let ofFolders = pattern?.namesFolders == true ? written : nil
        let contents = FolderContents(
            free, of: tree, findsFrames: purpose != .inputs || ofFolders != nil,
            leavesOutReal: purpose == .videos, listed: listed.all, pattern: ofFolders)
        try collect(contents)
        if purpose == .inputs { joinReferences(areStated: pattern?.namesSampleFolders == true) }
        let areWanted = samples.map { isSelected($0) && (listed.all.isEmpty || isListed($0)) }
        FolderLocation.assignCategories(to: &samples, at: locations, isSelected: areWanted)
        if purpose == .videos { readConsistI2VOutputs() }
        guard !samples.isEmpty else {
            let archive = tree.files.first { ManifestText.archives.contains($0.fileEnding) }
            throw issues.first?.error ?? archive.map { ManifestText.refusal(of: tree.absolute($0)) }
                ?? TestSetError.empty(
                    file: root,
                    expected: purpose == .inputs ? "at least one image or video" : "at least one video",
                    found: Self.summary(of: tree))
        }
        counts.samples += samples.count
        let unnamed = try applyPattern()
        samples.sort { NaturalOrder.precedes($0.id, $1.id) }
        excluded = options.select(from: &samples, below: root, &counts) + unnamed
        countExcludedFrames(of: contents.videos)
        if purpose != .inputs {
            VBenchLeftovers.remove(from: &samples, in: tree, &counts)
            DuplicateVideos.remove(from: &samples, &counts)
            noteTwins(of: contents.videos)
        }
        do {
            if hasTexts { try addTexts(in: free, issues) }
        } catch {
            // A list has too few lines if files are taken for samples.
            if purpose == .inputs {
                try requireSamples(among: samples, described: join.remarks.describedFiles)
            }
            throw error
        }
        join.apply(to: &samples, &counts)
        // A test set counts its files when it has read `--prompts`.
        if purpose != .inputs { counts.see(tree, using: used) }
    }

    /// Scans a single folder for videos that the user named one by one. They get the same prompts and images as if the folder
    /// had been named.
    ///
    /// - Parameter files: names in the folder. Each is a sample here, whatever it holds.
    init(naming files: [String], in folder: String, options: InputOptions) throws {
        purpose = .videos
        self.options = options
        tree = try FileTree(root: folder, entering: Set(Self.promptNames))
        counts = FileCounts(noun: "video")
        collectVideos(FolderContents(tree.folders, of: tree, findsFrames: false))
        let named = Set(files.map(tree.absolute))
        try addCaptions(tree.folders, to: samples.indices.filter { named.contains(samples[$0].video ?? "") })
        try addPrompts(tree.folders)
        let start = samples.count
        for name in named.subtracting(samples.compactMap(\.video)).map(tree.relative) {
            append(.init(name), id: name.withoutEnding, image: nil, video: name)
        }
        try addCaptions(tree.folders, to: Array(samples.indices[start...]))
    }

    private mutating func addTexts(in folders: [FileTree.Folder], _ issues: [Issue]) throws {
        try addCaptions(folders, to: Array(samples.indices))
        try addPrompts(folders)
        tell(try issues.filter { try !addPrompts(in: $0) })
        useNamedPrompts()
        if purpose == .videos { try addDescribingTables() }
    }

    var hasListedFiles: Bool { !listed.all.isEmpty }

    /// Whether the user's pattern or table names one of its files.
    func isNamedByUser(_ sample: Sample) -> Bool { pattern?.reading(of: sample) != nil || isListed(sample) }

    func isListed(_ sample: Sample) -> Bool { sample.files.contains(where: listed.all.contains) }

    func isSelected(_ sample: Sample) -> Bool {
        options.selects(sample.files.first ?? sample.id, below: tree.root)
            && (pattern == nil || pattern?.reading(of: sample) != nil)
    }

    /// Names the samples by the user's pattern. Removes and returns those that do not fit it.
    private mutating func applyPattern() throws -> [Sample] {
        guard let pattern else { return [] }
        let others = samples.filter { pattern.reading(of: $0) == nil }
        samples.removeAll { pattern.reading(of: $0) == nil }
        for other in others {
            counts.dismiss(other.file ?? other.id, as: other.video == nil ? .picture : .unmatched)
        }
        try pattern.name(&samples) { [foundFiles] in foundFiles.contains($0.file ?? "") }
        return others
    }

    /// An excluded folder of frames has been counted as one file.
    private mutating func countExcludedFrames(of videos: [FolderContents.Item]) {
        let paths = Set(excluded.compactMap(\.video))
        for video in videos where video.files.count > 1 && paths.contains(tree.absolute(video.path)) {
            for _ in video.files.dropFirst() { counts.leaveOut(video.path.fileName, .excluded) }
        }
    }

    private mutating func collect(_ contents: FolderContents) throws {
        if purpose == .inputs { try requireDifferentNames(contents.videos) }
        collectVideos(contents)
        if purpose == .inputs {
            try collectInputs(contents.images)
        } else if samples.isEmpty {
            try collectFrames(contents.images)
        }
    }

    mutating func collectVideos(_ contents: FolderContents) {
        let names = Dictionary(grouping: contents.videos, by: \.id)
        for (video, image) in zip(contents.videos, inputImages(of: contents)) {
            let isAlone = names[video.id]?.count == 1
            append(video, id: isAlone ? video.id : video.path, image: image, video: video.path)
            used.formUnion(video.files + [image].compactMap(\.self))
        }
    }

    /// Pictures that belong to no video are samples of their own.
    private mutating func collectInputs(_ pictures: [FolderContents.Item]) throws {
        let unused = pictures.filter { !used.contains($0.path) }
        let plain = unused.filter { !FolderKind.isAboutVideos($0.path) }
        let hasOthers = samples.contains(where: isSelected)
        let chosen = plain.filter(isChosen)
        let inputs = unused.filter { FolderKind.input.holds($0.path) && isChosen($0) }
        let ofRows = Set(unused.map(\.path).filter { listed.ofSamples.contains(tree.absolute($0)) })
        if pattern == nil, ofRows.isEmpty, !hasOthers, let other = chosen.first, inputs.count >= chosen.count
        {
            throw question(about: inputs[0].path, beside: other.path)
        }
        let takesAll = pattern != nil || chosen.isEmpty && !hasOthers
        let lone = unused.filter {
            ofRows.contains($0.path) || !FolderKind.isAboutVideos($0.path)
                || takesAll && (isChosen($0) || plain.isEmpty)
        }
        try requireDifferentNames(lone)
        for image in lone { append(image, id: image.id, image: image.path, video: nil) }
        used.formUnion(lone.map(\.path))
    }

    /// Asks which of two images is an input. `input` is the one in a folder such as `images`.
    private func question(about input: String, beside other: String) -> TestSetError {
        let folder = input.split(separator: "/").first { FolderKind($0) == .input } ?? ""
        return .question(
            InputQuestion(
                "\(tree.absolute(input)) and \(tree.absolute(other)) may each be an input image",
                answers: [
                    .init(if: "the inputs are in “\(folder)”", [.include(String(folder))]),
                    .init(if: "they are the other images", [.exclude(String(folder))]), everyFileIsASample,
                ]))
    }

    private func isChosen(_ item: FolderContents.Item) -> Bool {
        let path = tree.absolute(item.path)
        return options.selects(path, below: tree.root) && pattern?.fits(path) != false
    }

    private func requireDifferentNames(_ items: [FolderContents.Item]) throws {
        guard let twins = items.filter(isChosen).twins(by: \.id).first else { return }
        let files = twins.map { tree.absolute($0.path) }.sorted()
        throw TestSetError.question(
            InputQuestion(
                "\(tree.root): \(files.joined(separator: " and ")) share the name “\(twins[0].id)”",
                answers: files.map(\.fileEnding).uniqued().map {
                    .init(if: "the .\($0) files are no samples", [.exclude("*.\($0)")])
                }, otherwise: "rename one"))
    }

    mutating func append(_ item: FolderContents.Item, id: String, image: String?, video: String?) {
        var sample = Sample(
            id: id, category: Manifest.defaultCategory, image: image.map(tree.absolute),
            video: video.map(tree.absolute))
        if purpose != .inputs { sample.imageGuess = image.map(ImageGuess.init(path:)) }
        foundFiles.insert(sample.file ?? "")
        samples.append(sample)
        locations.append(FolderLocation(path: item.path))
    }

    /// The picture of each video that may be its input image. Beside samples for generation only equal names count: other
    /// pictures are samples of their own.
    private mutating func inputImages(of contents: FolderContents) -> [String?] {
        let pictures = contents.images.map(\.path).filter { !FolderKind.isFromVideos($0) }
        let none = contents.videos.map { _ in String?.none }
        guard !pictures.isEmpty, !none.isEmpty else { return none }
        do {
            let matching = try SampleMatching(
                [contents.videos.map { .init($0.path) }, pictures.map { .init($0) }], for: .beside)
            guard purpose != .inputs || matching.rule == .name else { return none }
            return matching.partners.map { $0.count == 1 ? pictures[$0[0]] : nil }
        } catch {
            if purpose != .inputs { counts.note(.routine(error.text(tree.root, .beside))) }
            return none
        }
    }

    /// Adds a note for videos whose names differ only in their extensions.
    private mutating func noteTwins(of videos: [FolderContents.Item]) {
        let counted = Set(samples.compactMap(\.video))
        for twins in videos.filter({ counted.contains(tree.absolute($0.path)) }).twins(by: \.id) {
            let paths = twins.map(\.path).joined(separator: " and ")
            counts.note(.routine("\(paths) have the same name “\(twins[0].id)”; both are counted"))
        }
    }

    /// Describes a folder's files, as in `3 text files and 1 other file`, for the error that nothing can be used.
    private static func summary(of tree: FileTree) -> String {
        let kinds = tree.files.map { FileKind(path: $0) }
        let counts = [(FileKind.image, "image"), (.text, "text file"), (.other, "other file")]
            .compactMap { kind, name -> String? in
                let count = kinds.count { $0 == kind }
                return count == 0 ? nil : CountText.text(count, name)
            }
        return counts.isEmpty ? "none" : counts.joined(separator: ", ")
    }
}

/// Removes duplicate videos: one that a manifest lists twice, or that was saved as several files, such as `x.mp4` and
/// `x-audio.mp4`.
///
/// Names are a hint, the frames decide. A number at the end of a name (`x-1.mp4`) tells seeds apart, not copies.
enum DuplicateVideos {
    /// Keeps the file with the shortest name and says which others hold the same frames.
    static func remove(from samples: inout [Sample], _ counts: inout FileCounts) {
        leaveOutRepeated(&samples, &counts)
        var copies: Set<Int> = []
        for (kept, copy) in candidates(samples) where !copies.contains(kept) && !copies.contains(copy) {
            // Files that cannot be read fail when they are scored.
            guard !areTold(samples[kept], samples[copy]), let first = samples[kept].video,
                let second = samples[copy].video,
                let areSame = compared(first, second, "has the frames of", VideoReader.haveSameFrames)
            else { continue }
            if areSame {
                copies.insert(copy)
                counts.dismiss(second, as: .duplicate)
                counts.note(.routine("\(first) and \(second) have the same frames and are counted once"))
            } else if lookAlike(first, second) {
                counts.note(
                    .changingAll(
                        "\(first) and \(second) look the same but are both counted",
                        brief: "videos that look the same are all counted"))
            }
        }
        samples = samples.indices.filter { !copies.contains($0) }.map { samples[$0] }
        if let (one, other) = inTwoFormats(samples), lookAlike(one, other) {
            counts.note(
                .changingAll(
                    "\(one) and \(other) look the same but are both counted; score one of the folders",
                    brief: "videos that look the same are all counted"))
        }
    }

    private static func lookAlike(_ one: String, _ other: String) -> Bool {
        compared(one, other, "looks like", VideoReader.lookAlike) == true
    }

    /// Compares two videos, and caches the answer by their hashes. Returns nil if either cannot be read.
    static func compared(
        _ one: String, _ other: String, _ question: String, _ answer: (String, String) throws -> Bool
    ) -> Bool? {
        try? FileDigests.current.fact(
            FileStamp(
                path: "\(one)?\(question) \(other)", text: "of \(FileHash.of(one)) \(FileHash.of(other))")
        ) { try answer(one, other) }
    }

    /// Removes the rows of a manifest that repeat an earlier row's file without giving it other inputs.
    private static func leaveOutRepeated(_ samples: inout [Sample], _ counts: inout FileCounts) {
        struct Row: Hashable {
            /// The path as bytes, because Swift strings treat both Unicode forms of é as equal.
            let file: [UInt8]
            let texts: [String?]
        }
        var rows: Set<Row> = []
        var firsts: [[UInt8]: Sample] = [:]
        samples = samples.filter { sample in
            guard let video = sample.video else { return true }
            let row = Row(
                file: Array(video.utf8),
                texts: [sample.variant, sample.prompt, sample.image, sample.reference])
            let isTold = firsts[row.file].map { areTold($0, sample) } ?? true
            if rows.insert(row).inserted, isTold {
                firsts[row.file] = firsts[row.file] ?? sample
                return true
            }
            counts.dismiss(video, as: nil)
            counts.note(.routine("\(video) is listed several times and counted once"))
            return false
        }
    }

    /// Whether a manifest gives two samples other models, prompts, input images or real clips.
    private static func areTold(_ one: Sample, _ other: Sample) -> Bool {
        func differ(_ field: KeyPath<Sample, String?>) -> Bool {
            guard let first = one[keyPath: field], let second = other[keyPath: field] else { return false }
            return first != second
        }
        return differ(\.variant) || differ(\.prompt) || differ(\.reference)
            || one.imageGuess == nil && other.imageGuess == nil && differ(\.image)
    }

    /// The first video that lies in two folders with different endings, as in `mp4/a.mp4` and `gif/a.gif`.
    private static func inTwoFormats(_ samples: [Sample]) -> (String, String)? {
        var known: [String: String] = [:]
        for video in samples.compactMap(\.video) {
            let name = video.fileName.withoutEnding
            guard let first = known[name] else {
                known[name] = video
                continue
            }
            let (one, other) = ((first as NSString).pathExtension, (video as NSString).pathExtension)
            if one != other, !other.isEmpty, first.parentFolder != video.parentFolder {
                return (first, video)
            }
        }
        return nil
    }

    /// Pairs of one folder in which one name begins with the other, the shorter one first.
    private static func candidates(_ samples: [Sample]) -> [(Int, Int)] {
        let stems = samples.map { sample in
            let path = sample.video ?? ""
            // Videos of one array, or moments of one video, are not copies of each other.
            return MediaPath(path).isWholeFile ? path.withoutEnding : path
        }
        // A file that is listed several times counts at its first position.
        var known: Set<[UInt8]> = []
        let firsts = samples.indices.filter { known.insert(Array((samples[$0].video ?? "").utf8)).inserted }
        let indicesByStem = Dictionary(grouping: firsts) { stems[$0] }
        return samples.indices.flatMap { index -> [(Int, Int)] in
            let stem = stems[index]
            let start = stem.lastIndex(of: "/").map { stem.index(after: $0) } ?? stem.startIndex
            let shorter = stem[start...].indices.dropFirst().filter { end in
                "-_ .(".contains(stem[end]) && Int(stem[stem.index(after: end)...]) == nil
            }.flatMap { indicesByStem[String(stem[..<$0])] ?? [] }
            return ((indicesByStem[stem] ?? []).filter { $0 < index } + shorter).map { ($0, index) }
        }
    }
}
