import Files

/// The samples that `--prompts` and `--images` describe, whatever the videos are called.
///
/// The rows of the prompt list are joined with the images before any video is looked at. For example, the row `fox,a fox runs`
/// and the image `fox.png` become one sample. A video that later matches only the row, or only the image, then gets both.
package struct InputSamples: Sendable {
    let prompts: String?
    let images: String?
    let choice: SampleMatching.Choice?
    let options: InputOptions
    /// The samples that have an image.
    package private(set) var samples: [Sample] = []
    /// Whether rows and images were joined by their positions or numbers, and not by equal names.
    private(set) var isJoinGuessed = false
    /// The images of `--images`, read once for all models.
    private(set) var pictures: [VideoSet.InputSource.Picture]?
    private var byRow: [[String?]: [Sample]] = [:]
    private var byImage: [String?: [Sample]] = [:]

    /// Joins the prompts with the images. Errors in the files are reported later, when videos are matched with them.
    init(
        prompts: String? = nil, images: String? = nil, by choice: SampleMatching.Choice? = nil,
        options: InputOptions = InputOptions()
    ) {
        self.prompts = prompts
        self.images = images
        self.choice = choice
        self.options = options
        guard options.takesWholeRows, images != VideoSet.noImages else { return }

        if let images, let found = try? PathPattern.paths(FieldPattern(images)?.glob ?? images) {
            let source = VideoSet.InputSource(path: images, found: found, indices: [])
            pictures = try? source.pictures()
        }
        let paths = pictures?.map(\.path) ?? []
        samples = listedSamples(among: paths)
        if samples.isEmpty { join(paths) }

        let listed = samples.filter { $0.row.origins[.prompt] != nil }
        byRow = Dictionary(grouping: listed, by: Self.row)
        byImage = Dictionary(grouping: listed, by: \.image)
    }

    /// The rows that name their images.
    private func listedSamples(among paths: [String]) -> [Sample] {
        guard let prompts, let table = try? PromptTable(file: prompts, options: options) else { return [] }
        let files = ImageFiles(paths)
        return (table.readings.last?.entries ?? []).compactMap { row in
            guard let name = row.image else { return nil }
            var sample = Self.sample(namedAfter: name)
            sample.prompt = row.prompt
            row.complete(&sample, from: prompts, origin: .stated)
            if images != nil { sample.image = files.path(named: name) }
            return sample.image == nil ? nil : sample
        }
    }

    /// Makes a sample of each image, and finds its row in the prompt list. `--match` is ignored, because it applies to videos.
    private mutating func join(_ paths: [String]) {
        samples = paths.map(Self.sample)
        for (index, path) in paths.enumerated() { samples[index].link(.image, to: path, .stated) }
        guard let prompts, !paths.isEmpty,
            let report = try? PromptSource(file: prompts, options: options)
                .give(to: &samples, Array(samples.indices))
        else { return }

        isJoinGuessed = report.rule?.isExact != true
        for index in samples.indices where !isJoinGuessed && samples[index].row.origins[.prompt] != nil {
            samples[index].row.origins[.prompt] = .name
        }
    }

    private static func sample(namedAfter image: String) -> Sample {
        Sample(id: image.fileName.withoutEnding, category: Manifest.defaultCategory)
    }

    private static func row(of sample: Sample) -> [String?] { [sample.row.listedName, sample.prompt] }

    /// The image of the row that a video has matched; nil unless there is exactly one.
    func image(inRowOf video: Sample) -> String? {
        guard let found = byRow[Self.row(of: video)], found.count == 1 else { return nil }
        return found[0].image
    }

    /// Returns the sample of an image, or nil unless the image has exactly one row.
    func sample(withImage path: String?) -> Sample? {
        guard let found = byImage[path], found.count == 1 else { return nil }
        return found[0]
    }
}

/// Finds the image that a row names among those of `--images`, which may have other folders or another format.
struct ImageFiles {
    private var paths: [String: [String]] = [:]

    init(_ images: [String]) {
        for image in images {
            for end in image.withoutEnding.ends { paths[end, default: []].append(image) }
        }
    }

    func path(named name: String?) -> String? {
        let found = name?.withoutEnding.ends.lazy.compactMap { paths[$0] }.first
        return found?.count == 1 ? found?.first : nil
    }
}
