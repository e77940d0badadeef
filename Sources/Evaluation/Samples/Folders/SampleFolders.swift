import Files
import Records

/// Tells whether the innermost folders belong to one sample each, as in `maze/m1/first_frame.png`, or are categories.
///
/// The main sign is that the same file names recur. If `m1/` and `m2/` both have `first_frame.png` and `solution.mp4`, each
/// folder is a sample, and those names are the *roles* of its files. If `cats/` and `dogs/` have unrelated names, they are
/// categories.
///
/// The extension of `FolderScan` below uses this to join an image with its reference video, and to ask the user which file is the
/// input when a folder has several.
struct SampleFolders {
    struct File {
        /// Its index in the list of all files.
        var index: Int
        /// Its name without the ending, with `*` for the name of its folder.
        var role: String
        var isVideo: Bool
        /// The number of folders around it.
        var depth = 0

        /// Whether the name only counts the files of a folder, as `cat_01` and `a` do.
        var isCounted: Bool {
            let lastWord = role.split { "_-. ".contains($0) }.last ?? ""
            return role.last?.isNumber == true || lastWord.count == 1 && lastWord != "*"
        }
    }

    /// The files of each folder.
    let folders: [[File]]
    /// Whether all folders have numbers in their names.
    let areNumbered: Bool
    /// Whether the folders' names differ only in their numbers.
    private let areOnlyNumbered: Bool

    /// - Parameter locations: nil for a file that does not count.
    init(_ locations: [FolderLocation?]) {
        let placed = locations.enumerated().compactMap { index, location in
            location.flatMap { $0.folders.isEmpty ? nil : (index: index, location: $0) }
        }
        let groups = placed.grouped(by: \.location.folders)
        areNumbered = groups.allSatisfy { $0[0].location.folders.last?.contains(where: \.isNumber) == true }
        let names = groups.compactMap { $0[0].location.folders.last }
        areOnlyNumbered = areNumbered && Set(names).count > 1 && Set(names.map(\.letters)).count == 1
        folders = groups.map { files in
            files.map {
                File(
                    index: $0.index, role: Self.role(of: $0.location),
                    isVideo: FileKind(path: $0.location.name) != .image, depth: $0.location.folders.count)
            }
        }
    }

    private static func role(of location: FolderLocation) -> String {
        let name = location.name.withoutEnding
        guard let folder = location.folders.last, name.hasPrefix(folder) else { return name }
        let rest = name.dropFirst(folder.count)
        return rest.first.map("_-. ".contains) ?? true ? "*" + rest : name
    }

    /// The folders at the most frequent depth. Some samples may have a subfolder with further files.
    private var mainFolders: [[File]] {
        let levels = folders.grouped(by: \.[0].depth).sorted { $0[0][0].depth < $1[0][0].depth }
        return levels.max { $0.count < $1.count } ?? []
    }

    /// The files whose names recur in most folders; empty unless most files do.
    private var recurring: [File] {
        let folders = mainFolders
        let roles = folders.flatMap { $0.uniqued(by: \.role) }.twins(by: \.role)
        let recurring = Array(roles.filter { 2 * $0.count > folders.count }.joined())
        return 2 * recurring.count >= folders.joined().count ? recurring : []
    }

    /// Whether numbered folders repeat file names, as in `01/0.png` and `02/0.png`. Either number may then count the samples.
    var repeatNamesInNumberedFolders: Bool { areOnlyNumbered && !recurring.isEmpty }

    /// Whether the same names recur in most folders, or numbered folders have an image and a video at most.
    var looksLikeSamples: Bool {
        let folders = mainFolders
        let recurring = recurring
        let haveRecurringNames = !recurring.isEmpty
        if recurring.contains(where: { !$0.isCounted }) { return true }
        guard areNumbered else { return false }
        // More numbered images are a category's samples, or frames.
        if haveRecurringNames { return folders.allSatisfy { $0.count <= 2 } }
        return folders.count > 2 && folders.allSatisfy { $0.twins(by: \.isVideo).isEmpty }
    }

    var haveOneFileEach: Bool { folders.allSatisfy { $0.count == 1 } }
}

extension FolderScan {
    /// Makes the only video in a sample's folder the reference of its only image.
    ///
    /// - Parameter areStated: whether a pattern says that each folder is a sample.
    mutating func joinReferences(areStated: Bool) {
        let found = SampleFolders(locations)
        guard areStated || found.looksLikeSamples else { return }
        let captions = Set(tree.files.filter(Caption.isText).map { tree.absolute($0.withoutEnding) })
        // Patterns that choose the input images do not filter references.
        var exclusions = InputOptions()
        exclusions.exclude = options.exclude
        var joined: [String] = []

        for folder in found.folders {
            var images = folder.map(\.index).filter { samples[$0].video == nil && isSelected(samples[$0]) }
            if images.count > 1 { images = images.filter { isListed(samples[$0]) } }
            let videos = folder.map(\.index).filter {
                samples[$0].video != nil && exclusions.selects(samples[$0].file ?? "", below: tree.root)
            }
            guard images.count == 1, videos.count == 1, let video = samples[videos[0]].video else { continue }
            let haveOwnPrompts = (images + videos).allSatisfy {
                captions.contains(samples[$0].file?.withoutEnding ?? "")
            }
            let isOtherSample = samples[videos[0]].image != nil && isSelected(samples[videos[0]])
            if haveOwnPrompts || isOtherSample || FolderKind(video.fileName.withoutEnding) == .derived {
                continue
            }
            samples[images[0]].reference = video
            samples[images[0]].row.origins[.reference] = .name
            joined.append(video)
            samples[videos[0]].video = nil
            samples[videos[0]].image = nil
        }
        if let example = joined.min() {
            counts.note(
                .routine(
                    "videos such as \(tree.relative(example)) are taken for the real videos of their folders")
            )
        }
        let kept = samples.indices.filter { !samples[$0].files.isEmpty }
        samples = kept.map { samples[$0] }
        locations = kept.map { locations[$0] }
    }

    /// Throws a question if files that would become samples probably are not: frames, last frames, or further files of one
    /// sample. It checks nothing if the user gave a pattern.
    ///
    /// - Parameter prompted: the samples with their prompts. Different prompts tell files apart.
    /// - Parameter described: the files with a row or a caption of their own.
    /// - Throws: `TestSetError.question` with the option or pattern for each reading.
    func requireSamples(among prompted: [Sample], described: Set<String>) throws {
        guard pattern == nil else { return }
        let samples = prompted.filter { foundFiles.contains($0.file ?? "") }.uniqued(by: \.file)
        guard !described.isSuperset(of: samples.compactMap(\.file)) else { return }
        try requireNoFrames(among: samples, described: described)
        try requireFirstFrames(among: samples)
        try requireOneInput(among: samples, described: described)
    }

    var everyFileIsASample: InputQuestion.Answer {
        .init(if: "every file is a sample", [.testSet("\(tree.root)/**")])
    }

    /// Throws a question if several files seem to belong to one sample, as `m1/first.png` and `m1/last.png` do. Each answer
    /// selects one of them as the input.
    private func requireOneInput(among samples: [Sample], described: Set<String>) throws {
        let paths = samples.map { tree.relative($0.file ?? "") }
        let found = SampleFolders(paths.map(FolderLocation.init(path:)))
        func prompts(_ files: [SampleFolders.File]) -> [String] {
            files.compactMap { samples[$0.index].prompt }
        }
        // With `01/0.png` and `01/1.png`, a prompt list for the folders may have been matched with the file numbers by
        // mistake. Several folders then have the same prompts, which prove nothing.
        let areNumbersUnclear = found.repeatNamesInNumberedFolders
        let repeatedPrompts = Set(
            areNumbersUnclear ? found.folders.map(prompts).twins(by: \.self).map(\.[0]) : [])
        /// Whether neither table rows nor different prompts show that the files of a folder are separate samples.
        func mayBeOneSample(_ files: [SampleFolders.File]) -> Bool {
            guard files.count > 1, !described.isSuperset(of: files.compactMap { samples[$0.index].file })
            else {
                return false
            }
            return Set(prompts(files)).count < 2 || repeatedPrompts.contains(prompts(files))
        }

        var possibleSamples =
            found.looksLikeSamples || areNumbersUnclear ? found.folders.filter(mayBeOneSample) : []
        // Without any sign of a sample, `drawn/cat.png` and `filmed/cat.png` are in categories.
        let hasSignsOfSamples =
            found.areNumbered
            || possibleSamples.joined().contains {
                Self.inputSuffix(of: $0.role) != nil || FolderKind($0.role) == .derived
                    || samples[$0.index].prompt != nil
            }
            || possibleSamples.contains { Set($0.map(\.isVideo)).count > 1 }
        if !hasSignsOfSamples || possibleSamples.isEmpty {
            possibleSamples = Self.namesakesOfInputs(in: paths).filter(mayBeOneSample)
        }
        let withInputs = possibleSamples.filter { files in
            files.contains { Self.inputSuffix(of: $0.role) != nil }
        }
        guard let files = (withInputs.isEmpty ? possibleSamples : withInputs).max(by: { $0.count < $1.count })
        else {
            return
        }

        let images = files.filter { !$0.isVideo }
        let choices = (images.isEmpty ? files : images).sorted {
            Self.inputSuffix(of: $0.role) != nil && Self.inputSuffix(of: $1.role) == nil
        }
        func pattern(_ file: SampleFolders.File) -> String {
            // A bare number would also fit the folder of that number.
            let name = paths[file.index].fileName
            return Int(name.withoutEnding) != nil && (areNumbersUnclear || file.role != "*")
                ? name : file.role
        }
        let answers = choices.prefix(4).map { choice in
            let others = choices.filter { $0.index != choice.index }.map {
                InputQuestion.Change.exclude(pattern($0))
            }
            // A further `--include` would add files instead.
            return InputQuestion.Answer(
                if: "\(paths[choice.index].fileName) is the input",
                options.include.isEmpty || others.isEmpty ? [.include(pattern(choice))] : others)
        }
        throw question(about: files.prefix(4).map { paths[$0.index] }, answers)
    }

    /// Throws a question if the images look like pairs of first and last frames, unless the last frames have prompts of their
    /// own.
    private func requireFirstFrames(among samples: [Sample]) throws {
        let hasAtMostOnePromptPerPair = 2 * Set(samples.compactMap(\.prompt)).count <= samples.count
        guard hasAtMostOnePromptPerPair,
            let frames = FramePairs(samples.map { tree.relative($0.file ?? "") })
        else { return }

        let selection = frames.pairs.map { pair -> InputQuestion.Change in
            options.include.isEmpty ? .include(pair.first.pattern) : .exclude(pair.last.pattern)
        }
        let example = frames.pairs[0]
        throw question(
            about: [example.first.path, example.last.path],
            [.init(if: "\(example.first.path.fileName) is the input", selection.uniqued())])
    }

    private func question(about paths: [String], _ answers: [InputQuestion.Answer]) -> TestSetError {
        .question(
            InputQuestion(
                "\(paths.map(tree.absolute).joined(separator: ", ")) may belong to one sample",
                answers: answers + [everyFileIsASample]))
    }

    /// Returns the end of a name that marks an input, such as `first_frame` of `cat_first_frame`, or nil if there is none.
    private static func inputSuffix(of name: String) -> Substring? {
        let words = name.split(omittingEmptySubsequences: false) { "_-. ".contains($0) }
        let last =
            words.last.map { ["frame", "image", "img"].contains($0.lowercased()) } == true
            ? words.dropLast().last : words.last
        guard let last,
            ["first", "start", "initial", "input", "original", "source"].contains(last.lowercased())
        else { return nil }
        return name[last.startIndex...]
    }

    /// The images that begin like one that is called an input, as `cat_last.png` beside `cat_first.png` does.
    private static func namesakesOfInputs(in paths: [String]) -> [[SampleFolders.File]] {
        let images = paths.indices.filter { FileKind(path: paths[$0]) == .image }
        let starts = Set(
            images.compactMap { index -> String? in
                let path = paths[index].withoutEnding
                return inputSuffix(of: path.fileName).map { String(path.dropLast($0.count)) }
            })
        guard !starts.isEmpty else { return [] }
        let files = images.compactMap { index -> (start: String, file: SampleFolders.File)? in
            let path = paths[index].withoutEnding
            let name = path.suffix(path.fileName.count)
            let ends =
                [name.startIndex] + name.indices.filter { "_-. ".contains(name[$0]) }.map(name.index(after:))
            guard let end = ends.last(where: { starts.contains(String(path[..<$0])) }) else { return nil }
            let role = (end == name.startIndex ? "" : "*") + path[end...]
            return (String(path[..<end]), .init(index: index, role: role, isVideo: false))
        }
        return files.grouped(by: \.start).map { $0.map(\.file) }
    }
}
