import Files
import Foundation
import Media

// Collects the videos of a variant whose paths have fields.
//
// A *part* is a folder or a single video that fits the user's pattern, with the values of the fields. For
// `out/seed{seed}/{category}/{sample}.mp4`, the part `out/seed1/boats/sea.mp4` becomes a video with the id `seed1/boats/sea`.
extension VideoSet {
    /// Takes the videos of all parts. Their ids begin with the seed and the category, like paths in a folder of one model.
    mutating func add(_ parts: [VariantFolders.Part]) throws {
        for part in parts {
            var found = try part.video.map { select([named($0, in: part)], of: part) } ?? scan(part)
            for index in found.indices {
                let isPartItself = part.video == nil && found[index].video == part.path
                let category = part.fields[FieldPattern.category]
                let seed = isPartItself ? nil : part.seed.map { "seed\($0)" }
                let wildcards = part.video == nil ? part.wildcards : []
                found[index].id = ([seed, category].compactMap(\.self) + wildcards + [found[index].id])
                    .filter { !$0.isEmpty }.joined(separator: "/")
                if let category { found[index].category = category }
                readings[found[index].video ?? ""] = .init(values: part.fields, wildcards: part.wildcards)
            }
            samples += found
        }
        guard let twins = samples.twins(by: \.id).first else { return }
        throw TestSetError.unmatched(
            "\(twins[0].video ?? "") and \(twins[1].video ?? "") are the same sample of one variant; add a field for "
                + "what they differ in")
    }

    func fields(of video: Sample) -> [String: String] { readings[video.video ?? ""]?.values ?? [:] }

    private func named(_ video: Sample, in part: VariantFolders.Part) -> Sample {
        var sample = video
        let wildcards = part.wildcards.filter { !$0.isEmpty }.joined(separator: "/")
        let hasEnding = wildcards.fileEnding == part.path.fileEnding
        sample.id = part.fields[FieldPattern.sample] ?? (hasEnding ? wildcards.withoutEnding : wildcards)
        if sample.id.isEmpty { sample.id = "video" }
        // Only a manifest's category is kept: folders mean what the pattern says.
        if part.path.split(separator: "/").contains(sample.category[...]) {
            sample.category = Manifest.defaultCategory
        }
        return sample
    }

    private mutating func select(_ videos: [Sample], of part: VariantFolders.Part) -> [Sample] {
        var selected = videos
        excluded += options.select(from: &selected, below: part.root, &counts)
        return selected
    }

    private mutating func scan(_ part: VariantFolders.Part) throws -> [Sample] {
        let scan = try FolderScan(root: part.path, purpose: .videos, options: options.besidePattern)
        excluded += scan.excluded
        counts.add(scan.counts)
        return scan.samples
    }

    /// Adds the reference videos that a pattern with fields names. Each model may have its own copy of a clip.
    mutating func add(references pattern: FieldPattern) throws {
        let found = try VariantFolders(references: pattern)
        counts.add(found.counts)
        var known: [String: String] = [:]
        for variant in found.variants {
            var videoSet = VideoSet()
            try videoSet.add(variant.parts)
            counts.add(videoSet.counts)
            for clip in videoSet.samples {
                let file = clip.video ?? ""
                guard let first = known[clip.id] else {
                    known[clip.id] = file
                    samples.append(clip)
                    continue
                }
                guard try FileHash.of(first) == FileHash.of(file) else {
                    throw TestSetError.unmatched(
                        "\(pattern.text): \(first) and \(file) are different reference videos of “\(clip.id)”; name one "
                            + "of them, or give each model's in the column “reference” of a manifest")
                }
                counts.dismiss(file, as: .duplicate)
            }
        }
    }
}

// Resolves the paths of `--prompts` and `--images`, which may have fields and wildcards.
extension VideoSet {
    /// Some videos, and the prompts or images that belong to them.
    struct InputSource {
        /// The path, with its fields filled in.
        var path: String
        /// The files or folders that it stands for.
        var found: [String]
        /// Positions in `samples`.
        var indices: [Int]
        /// Whether the path has the field `{sample}`, so that it leads to the prompt or image itself.
        var isOfOneSample = false
    }

    /// - Throws: `TestSetError` for a field that the videos do not have, and if none of the files exists.
    mutating func inputSources(of path: String) throws -> [InputSource] {
        guard let pattern = FieldPattern(path) else {
            let found = PathPattern.hasWildcards(path) ? try PathPattern.paths(path) : [path]
            return [InputSource(path: path, found: found, indices: Array(samples.indices))]
        }
        let resolved = try samples.indices.map { try inputSource(ofVideo: $0, in: pattern) }
        let all = resolved.grouped(by: \.path).map { sourcesWithSamePath in
            var source = sourcesWithSamePath[0]
            source.indices = sourcesWithSamePath.flatMap(\.indices)
            return source
        }
        let missing = all.filter(\.found.isEmpty)
        guard let example = missing.first?.path else { return all }
        guard missing.count < all.count else {
            throw TestSetError.unreadable(file: example, reason: "no such file or folder")
        }
        counts.note(
            .routine("\(missing.count) of \(all.count) paths of \(path) do not exist, such as \(example)"))
        return all.filter { !$0.found.isEmpty }
    }

    /// Fills in a pattern for one video. Videos in plain folders have a sample and a category too. `{sample}` is tried with and
    /// without the video's seed.
    private func inputSource(ofVideo index: Int, in pattern: FieldPattern) throws -> InputSource {
        let video = samples[index]
        var values = fields(of: video)
        let names = values[FieldPattern.sample].map { [$0] } ?? [video.id, video.id.fileName]
        values[FieldPattern.sample] = names[0]
        values[FieldPattern.category] = values[FieldPattern.category] ?? video.category
        if let unknown = pattern.fields.first(where: { values[$0] == nil }) {
            throw TestSetError.definition(
                file: pattern.text, reason: "the pattern of the videos has no field {\(unknown)}")
        }

        var source = InputSource(
            path: pattern.filled(with: values), found: [], indices: [index],
            isOfOneSample: pattern.fields.contains(FieldPattern.sample))
        for name in (names + names.map(FileName.withoutSeed)).uniqued() where source.found.isEmpty {
            values[FieldPattern.sample] = name
            source.found = pattern.existingPaths(with: values)
            if !source.found.isEmpty { source.path = pattern.filled(with: values) }
        }
        return source
    }
}
