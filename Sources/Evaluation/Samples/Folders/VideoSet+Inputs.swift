import Files

// Matches the videos of one model with the samples of `--prompts` and `--images`.
//
// For example, `fox_seed0.mp4` matches the row `fox,a fox runs,fox.png` of a prompt table, and gets that prompt and image. Each
// prompt or image is stored with its *origin*, the evidence for it: stated by a table, found by an equal name, or guessed.
extension VideoSet {
    /// Gives each video its prompt and input image. A video is looked up in the list of prompts, whose row names the image.
    /// Failing that, it is looked up among the images, and gets that image's row. It is matched with both separately only if
    /// nothing joins rows and images.
    ///
    /// - Parameter root: the folder that the user named; a list of prompts may lie above it.
    mutating func addInputs(above root: String?) throws {
        var rejections: [TestSetError] = []
        var areAllRejected = false
        if let prompts = given.prompts {
            let sources = try inputSources(of: prompts)
            rejections = try sources.compactMap { try add(prompts: $0) }
            areAllRejected = rejections.count == sources.count
        } else if !samples.allSatisfy({ $0.row.origins[.prompt] == .stated }) {
            takePromptsFromNames()
            if let root { try takePrompts(above: root) }
        }
        try completeListedRows()
        if let images = given.images {
            try add(images: images)
            if takeRowsOfImages() { return }
        }
        for rejection in rejections { counts.explain(rejection.readableDescription) }
        if areAllRejected { unmatchedPrompts = rejections.first }
    }

    /// Applies what depends on all rows of a list together: categories, the moments of references, and groups by source video.
    private mutating func completeListedRows() throws {
        // A row replaces the category of a folder, but not that of the user's pattern.
        for index in samples.indices {
            samples[index].category =
                fields(of: samples[index])[FieldPattern.category] ?? samples[index].category
        }
        var listed = samples.map { video in
            var listed = video
            if video.row.listedName == nil { listed.row.moment = nil }
            return listed
        }
        for note in try MomentPlacement(in: &listed, fields: [\.reference]).warnings { counts.note(note) }
        for index in samples.indices { samples[index].reference = listed[index].reference }
        SourceVideoGroup.join(&samples) { video in
            let certainty = video.row.moment?.certainty ?? .faint
            return certainty > .faint ? video.row.listedName : nil
        }
    }

    /// Takes the prompts from the file names, unless any video already has a prompt.
    private mutating func takePromptsFromNames() {
        guard samples.allSatisfy({ $0.prompt == nil && $0.promptIssue == nil }) else { return }
        let names = samples.map { PromptName($0.video ?? $0.id) }
        for (index, name) in names.enumerated() { samples[index].prompt = name?.prompt }
        if let name = names.lazy.compactMap(\.self).first {
            counts.explain("prompts are taken from file names, such as “\(name.prompt)-\(name.index)”")
        }
    }

    /// Reads a list of prompts in a parent folder, which several models often share. It may be meant for other videos, so one
    /// that does not fit is mentioned only if a metric needs prompts.
    private mutating func takePrompts(above root: String) throws {
        guard samples.allSatisfy({ $0.prompt == nil && $0.promptIssue == nil }),
            let file = FolderScan.promptList(above: root)
        else { return }
        do {
            let source = PromptSource(file: file, by: given.choice, options: options)
            counts.add(try source.give(to: &samples, Array(samples.indices), besides: excluded))
            counts.explain("prompts are read from \(file)")
        } catch let error as TestSetError {
            for index in samples.indices { samples[index].promptIssue = error.readableDescription }
        }
    }

    /// Returns why the file does not fit these videos; nil if it does.
    private mutating func add(prompts inputSource: InputSource) throws -> TestSetError? {
        let isOneFile = inputSource.found.count == 1
        guard isOneFile || !inputSource.isOfOneSample else {
            throw TestSetError.severalPromptFiles(inputSource.found, fitting: inputSource.path)
        }
        let file = isOneFile ? inputSource.found[0] : inputSource.path
        let source = try PromptSource(named: file, by: given.choice, options: options)
        if let list = VBenchPrompts(file: file) {
            try list.give(to: &samples, counts: &counts)
            return nil
        }
        do {
            if inputSource.isOfOneSample {
                let prompt = try Caption.prompt(in: file, options)
                for index in inputSource.indices { samples[index].prompt = prompt }
            } else if source.meansFileNames {
                for (index, video) in samples.enumerated() {
                    let name = SeededName(FileName(video.id).leaf)
                    samples[index].prompt = PromptSource.prompt(
                        inNameOf: video,
                        field: fields(of: video)[FieldPattern.sample] ?? (name.isCertain ? name.stem : ""))
                }
            } else {
                counts.add(
                    try source.give(to: &samples, inputSource.indices, besides: excluded), in: given.prompts)
            }
            return nil
        } catch let error as TestSetError {
            for index in inputSource.indices where samples[index].prompt == nil {
                samples[index].promptIssue = error.readableDescription
            }
            return error
        }
    }

    private mutating func add(images: String) throws {
        // `--images` replaces the images that were found next to the videos or in a list of prompts.
        for index in samples.indices
        where samples[index].imageGuess != nil || samples[index].row.imageName != nil {
            samples[index].link(.image, to: nil, nil)
        }
        if images == Self.noImages, PathKind(at: images) == nil { return }
        for source in try inputSources(of: images) {
            let pictures = try (source.path == images ? given.pictures : nil) ?? source.pictures()
            if source.isOfOneSample, pictures.count == 1 {
                for index in source.indices { samples[index].link(.image, to: pictures[0].path, .name) }
            } else {
                try add(pictures, in: source)
            }
        }
    }

    /// Gives each video its input image. There are two ways to find it: the prompt row of the video names it, or the image is
    /// named like the video. If the rows are certain and cover most videos, they win over names that contradict them.
    private mutating func add(_ pictures: [InputSource.Picture], in source: InputSource) throws {
        let videos = source.indices.map { samples[$0] }
        let listed = ImageFiles(videos.contains { $0.row.imageName != nil } ? pictures.map(\.path) : [])
        let imagesByRow = videos.map { listed.path(named: $0.row.imageName) ?? given.image(inRowOf: $0) }
        let mostRowsHaveImages = 2 * imagesByRow.count { $0 != nil } > videos.count
        func takeImagesOfRows() {
            for case (let index, let path?) in zip(source.indices, imagesByRow) {
                let origin = given.isJoinGuessed ? .guessed : samples[index].row.origins[.prompt]
                samples[index].link(.image, to: path, origin)
            }
        }
        if !given.isJoinGuessed, !imagesByRow.contains(nil) { return takeImagesOfRows() }

        let names = pictures.map(\.name)
        let matching: SampleMatching
        do {
            matching = try SampleMatching(
                videos, with: names.map { .init($0) }, for: .images, by: given.choice)
        } catch {
            if mostRowsHaveImages { return takeImagesOfRows() }
            guard source.isOfOneSample else {
                let text = error.text(source.path, .images) { choice in
                    try? SampleMatching(videos, with: names.map { .init($0) }, for: .images, by: choice)
                }
                unmatchedImages = .unmatched(text)
                return
            }
            throw TestSetError.unmatched(
                "\(source.path): found \(pictures.count) images for one sample, such as \(names[0]) and \(names[1]); "
                    + "use a pattern that fits only the input image")
        }
        let imagesByName = matching.partners.map { $0.count == 1 ? pictures[$0[0]].path : nil }
        let contradictsRows = zip(imagesByRow, imagesByName).contains { $0 != nil && $0 != $1 }
        if mostRowsHaveImages, contradictsRows, !given.isJoinGuessed { return takeImagesOfRows() }

        let ids = videos.map(\.id)
        let origins = matching.origins(of: ids, by: given.choice)
        for case (let video, let path?) in imagesByName.enumerated() {
            samples[source.indices[video]].link(.image, to: path, origins[video])
        }
        counts.add(
            MatchReport(matching, source: source.path, use: .images, videos: ids, files: names),
            in: given.images)
    }

    /// Completes the videos that the list does not fit from the rows of their images. Returns whether all of them have one.
    private mutating func takeRowsOfImages() -> Bool {
        guard let list = given.prompts, samples.allSatisfy({ $0.promptIssue != nil }) else { return false }
        // Videos 0 to 8 for images 0 to 9 may lack the last sample. But job 4 may also have failed, so that all later videos
        // have the number of another image. Rows that were joined by position would then be wrong.
        let images = Set(samples.compactMap(\.image))
        let mayHaveMoved =
            given.choice != .name && images == Set(given.samples.prefix(images.count).compactMap(\.image))
        if given.isJoinGuessed, mayHaveMoved { return false }

        for index in samples.indices {
            guard let input = given.sample(withImage: samples[index].image) else { continue }
            samples[index].complete(by: input)
            samples[index].row.listedName = input.row.listedName
            samples[index].row.origins[.prompt] =
                given.isJoinGuessed ? .guessed : samples[index].row.origins[.image]
            counts.explain(
                "\(list): the videos have the prompts of their images"
                    + (given.isJoinGuessed ? ", by position" : ""))
        }
        return samples.allSatisfy { $0.prompt != nil }
    }
}

extension VideoSet.InputSource {
    struct Picture {
        var path: String
        /// The name that is compared with the names of videos.
        var name: String
    }

    func pictures() throws -> [Picture] {
        var pictures: [Picture] = []
        var files: [String] = []
        for path in found {
            let isExact = path == self.path
            if PathKind(at: path) == .file, !isExact || isOfOneSample {
                if isExact || FileKind(path: path) == .image {
                    pictures.append(Picture(path: path, name: path))
                }
                files.append(path)
                continue
            }
            let tree = try FileTree(root: path)
            pictures += FolderContents(tree.folders, of: tree, findsFrames: false).images.map {
                Picture(path: tree.absolute($0.path), name: isExact ? $0.path : tree.absolute($0.path))
            }
            files += tree.files
        }
        guard pictures.isEmpty else { return pictures }
        let endings = Set(files.map { "." + $0.fileEnding }).sorted()
        throw TestSetError.empty(
            file: path, expected: "images such as PNG, JPEG or WebP",
            found: endings.isEmpty ? "none" : "files ending in \(endings.joined(separator: ", "))")
    }
}
