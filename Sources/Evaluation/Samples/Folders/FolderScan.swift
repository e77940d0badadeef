import Files
import Foundation
import Hashing
import Media

/// Finds the samples in a folder and all its subfolders.
///
/// Where there is a manifest, it names the samples. Elsewhere, every video (or input image) is a sample. Its id is its path,
/// its category is its folder, and its prompt and input image come from the files next to it.
///
/// A manifest is a table such as `manifest.csv` that lists files. Without one, `boats/sea.mp4`, `boats/sea.png` and
/// `boats/sea.txt` become the sample `boats/sea` in the category `boats`, with that image and the text as its prompt.
///
/// The initialiser does all the work, in this order:
/// 1. It reads the manifests, and makes samples of the files in the folders that no manifest covers.
/// 2. It assigns categories, and removes what the user's pattern, `--include` or `--exclude` does not select.
/// 3. It removes duplicate videos.
/// 4. It reads prompts from caption files and lists.
///
/// Where files can be read in two ways, it throws a question (`InputQuestion`): an error that lists the options for each way.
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
    /// The selected array files of a test set that hold no pictures, such as trajectories, by their paths below the folder.
    private(set) var otherArrays: [String] = []
    private var listed = ListedFiles()
    /// Whether a file called `manifest` was read.
    var hasManifest = false

    /// - Parameter root: for a test set, it may be a pattern.
    /// - Parameter listing: finds the files that the user's tables name.
    init(
        root given: String, purpose: Purpose, options: InputOptions = InputOptions(),
        listing: (FileTree) -> ListedFiles = { _ in ListedFiles() }
    ) throws {
        let userPattern = purpose == .inputs ? FieldPattern(testSet: given) : nil
        let root = userPattern?.root ?? given
        self.purpose = purpose
        self.options = options
        guard !ResultsLocation.holdsResults(root) else {
            throw TestSetError.definition(
                file: root,
                reason:
                    "this is a results folder; give the test set, or one variant's folder in \(root)/videos. To compare its "
                    + "videos with another model's, name both: `i2vbench sweep TEST_SET --model MODEL --model FOLDER`"
            )
        }
        tree = try FileTree.listing(root)
        ReadingCache.countScan(of: tree)
        counts = FileCounts(noun: purpose == .inputs ? "sample" : "video")
        if let userPattern { pattern = try InputPattern(userPattern, in: tree, &counts) }
        listed = listing(tree)
        // Texts may name the samples, or hold their prompts.
        let hasTexts = !tree.files.allSatisfy { FileKind(path: $0).isMedia }
        let (unlistedFolders, issues) = try hasTexts ? addManifests() : (tree.folders, [])
        let folderPattern = pattern?.namesFolders == true ? userPattern : nil
        var contents = FolderContents(
            unlistedFolders, of: tree, findsFrames: purpose != .inputs || folderPattern != nil,
            leavesOutReal: purpose == .videos, listed: listed.all, pattern: folderPattern)
        if purpose == .inputs { skipOtherArrays(in: &contents) }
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
        let outsidePattern = try applyPattern()
        samples.sort { NaturalOrder.precedes($0.id, $1.id) }
        excluded = options.select(from: &samples, below: root, &counts) + outsidePattern
        countExcludedFrames(of: contents.videos)
        if purpose != .inputs {
            VBenchLeftovers.remove(from: &samples, in: tree, &counts)
            DuplicateVideos.remove(from: &samples, &counts)
            noteTwins(of: contents.videos)
        }
        do {
            if hasTexts { try addTexts(in: unlistedFolders, issues) }
        } catch {
            // A prompt list also seems too short if other files, such as frames, were taken for samples. Ask about those first.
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

    /// Counts the remaining frames of each excluded folder of frames as skipped. So far, such a folder counts as one file.
    private mutating func countExcludedFrames(of videos: [FolderContents.Item]) {
        let paths = Set(excluded.compactMap(\.video))
        for video in videos where video.files.count > 1 && paths.contains(tree.absolute(video.path)) {
            for _ in video.files.dropFirst() { counts.leaveOut(video.path.fileName, .excluded) }
        }
    }

    private mutating func skipOtherArrays(in contents: inout FolderContents) {
        let others = Set(
            contents.videos.map(\.path).filter { path in
                let file = tree.absolute(path)
                return FolderContents.arrayEndings.contains(path.fileEnding)
                    && !listed.ofSamples.contains(file)
                    && FileDigests.current.answer("other data", about: file) {
                        MediaContents.isOtherArray(file)
                    }
            })
        contents.keep(contents.videos.filter { !others.contains($0.path) })
        otherArrays = others.sorted().filter { path in
            options.selects(tree.absolute(path), below: tree.root)
                && pattern?.fits(tree.absolute(path)) != false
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

    /// Makes a sample of each image that belongs to no video.
    ///
    /// Images in folders such as `inputs` or `masks` normally accompany other samples. They become samples only if a table or
    /// pattern names them, or if there is nothing else.
    private mutating func collectInputs(_ pictures: [FolderContents.Item]) throws {
        let unused = pictures.filter { !used.contains($0.path) }
        let inOrdinaryFolders = unused.filter { !FolderKind.isAboutVideos($0.path) }
        let hasOtherSamples = samples.contains(where: isSelected)
        let selectedOrdinary = inOrdinaryFolders.filter(isChosen)
        let inputs = unused.filter { FolderKind.input.holds($0.path) && isChosen($0) }
        let namedByTable = Set(unused.map(\.path).filter { listed.ofSamples.contains(tree.absolute($0)) })
        if pattern == nil, namedByTable.isEmpty, !hasOtherSamples, let other = selectedOrdinary.first,
            inputs.count >= selectedOrdinary.count
        {
            throw question(about: inputs[0].path, beside: other.path)
        }
        let takesAll = pattern != nil || selectedOrdinary.isEmpty && !hasOtherSamples
        let sampleImages = unused.filter {
            namedByTable.contains($0.path) || !FolderKind.isAboutVideos($0.path)
                || takesAll && (isChosen($0) || inOrdinaryFolders.isEmpty)
        }
        try requireDifferentNames(sampleImages)
        for image in sampleImages { append(image, id: image.id, image: image.path, video: nil) }
        used.formUnion(sampleImages.map(\.path))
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

    /// Returns the input image of each video, or nil. In a test set, image and video must have the same name, because any other
    /// image is a sample of its own.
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
