import Files

extension VideoSet {
    /// The samples with an input image that `--prompts` and `--images` describe, whatever the videos are called.
    ///
    /// What is wrong with these files has been reported when they were matched with the videos.
    package static func inputSamples(prompts: String?, images: String?, options: InputOptions) -> [Sample] {
        guard images != noImages else { return [] }
        var paths: [String] = []
        if let images, let found = try? PathPattern.paths(FieldPattern(images)?.glob ?? images) {
            paths =
                (try? pictures(in: InputPlace(path: images, found: found, members: [])))?.map(\.path) ?? []
        }
        var samples = paths.map {
            Sample(id: $0.fileName.withoutEnding, category: Manifest.defaultCategory, image: $0)
        }
        guard let prompts else { return samples }

        let files = ImageFiles(paths)
        let rows = (try? PromptTable(file: prompts, options: options))?.readings.last?.entries ?? []
        let listed = rows.compactMap { row -> Sample? in
            guard let name = row.image else { return nil }
            var sample = Sample(
                id: name.fileName.withoutEnding, category: Manifest.defaultCategory, prompt: row.prompt)
            row.complete(&sample, from: prompts, origin: .stated)
            if images != nil { sample.image = files.path(named: name) }
            return sample.image == nil ? nil : sample
        }
        guard listed.isEmpty, !samples.isEmpty else { return listed }
        var options = options
        options.takesWholeRows = true
        _ = try? PromptSource(file: prompts, options: options).give(to: &samples, Array(samples.indices))
        return samples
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
