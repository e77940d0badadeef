import Files
import Media

/// One input of a sample, such as its prompt or a label. All videos of the sample share it, unless they came with different
/// values.
struct InputCell: Sendable {
    let noun: String
    let value: any WritableKeyPath<Sample, String?> & Sendable
    var isFile = false

    static let all = [
        InputCell(noun: "prompts", value: \.prompt),
        InputCell(noun: "input images", value: \.certainImage, isFile: true),
        InputCell(noun: "reference videos", value: \.reference, isFile: true),
        InputCell(noun: "object labels", value: \.joinedObjects),
        InputCell(noun: "scene labels", value: \.scene),
        InputCell(noun: "colour labels", value: \.anyLabels.color),
        InputCell(noun: "relationship labels", value: \.anyLabels.relationship),
        InputCell(noun: "style labels", value: \.anyLabels.style),
        InputCell(noun: "action labels", value: \.anyLabels.action),
    ]
    /// The inputs that tell samples apart: prompt, input image and reference video.
    static let identifying = all.prefix(3)

    /// The different values, including nil. Files are compared by their contents.
    func values(in videos: [Sample]) -> Set<String?> {
        let values = Set(videos.map { $0[keyPath: value] })
        guard isFile, values.count > 1 else { return values }
        return Set(values.map { path in (try? path.map(FileHash.of)) ?? path })
    }
}

extension [Sample] {
    var haveEqualInputs: Bool {
        count < 2 || InputCell.identifying.allSatisfy { $0.values(in: self).count == 1 }
    }
}

extension VideoTable {
    /// Builds one sample from all videos that have the same sample id.
    ///
    /// If `a/fox.mp4` came with a prompt and `b/fox.mp4` with an image, the sample `fox` has both. If the two came with different
    /// prompts, the prompt is recorded in their rows' `ownCells`, and each video is scored with its own.
    mutating func gatherSamples(_ counts: inout FileCounts) -> [Sample] {
        var samples: [Sample] = []
        var sampleWithDifferentImages: String?
        for indices in rows.indices.grouped(by: { rows[$0].sample.id }) {
            let videos = indices.map { rows[$0].found }
            var sample = rows[indices[0]].sample
            sample.video = nil
            for video in videos { sample.complete(by: video) }
            let cells = InputCell.all.filter { $0.values(in: videos).subtracting([nil]).count > 1 }
            for index in indices { rows[index].ownCells = cells }

            // Different pictures beside the videos may be their first frames. If all videos have the same, it is no guess.
            let videosWithImages = sample.image == nil ? videos.filter { $0.image != nil } : []
            if Set(videosWithImages.map(\.imageContents)).count > 1 {
                sampleWithDifferentImages = sampleWithDifferentImages ?? sample.id
            } else if let first = videosWithImages.first {
                sample.image = first.image
                sample.imageGuess =
                    videos.count > 1 && videosWithImages.count == videos.count ? nil : first.imageGuess
            }
            samples.append(sample)
        }
        if let sampleWithDifferentImages {
            counts.explain(
                "the images next to the videos of one sample differ, for example for “\(sampleWithDifferentImages)”, so "
                    + "they are not used; set the input images in a manifest or with --images FOLDER")
        }
        let affected = rows.filter(\.hasOwnInputs).uniqued(by: \.sample.id)
        if let example = affected.first?.sample.id {
            let nouns = affected.flatMap(\.ownCells).map(\.noun).uniqued().joined(separator: " and ")
            counts.explain(
                "the \(nouns) differ between the videos of \(affected.count) of "
                    + "\(CountText.text(samples.count, "sample")), such as “\(example)”; each video is scored with its own"
            )
        }
        return samples.sorted { NaturalOrder.precedes($0.id, $1.id) }
    }

    /// Returns the rows of the given samples, each filled in with its sample's inputs. Inputs in which the videos differ are
    /// kept.
    package func completed(by samples: [Sample]) -> VideoTable {
        let shared = Dictionary(samples.map { ($0.id, $0) }) { first, _ in first }
        let completed = rows.compactMap { row -> Row? in
            guard var sample = shared[row.sample.id] else { return nil }
            sample.video = row.video
            sample.framesPerSecond = row.found.framesPerSecond
            for cell in row.ownCells { sample[keyPath: cell.value] = row.found[keyPath: cell.value] }
            // An input taken from another model's video is only as certain as the match between the two videos.
            for link in VideoRow.Link.allCases {
                sample.row.origins[link] = row.found.row.origins[row.found[link] == nil ? .sample : link]
            }
            var row = row
            row.sample = sample
            return row
        }
        return VideoTable(completed)
    }
}

extension ImportedModel {
    /// Returns a table row for each of the model's videos of the given samples.
    package func rows(of samples: [Sample]) -> [VideoTable.Row] {
        let bySample = Dictionary(grouping: videos, by: \.sample)
        return samples.flatMap { sample in
            bySample[sample.id, default: []].map { video in
                var row = VideoTable.Row(unmatched: video.file, model: name)
                row.seed = video.index
                row.sample = sample.asStatedInputs
                row.sample.video = video.file
                row.sample.framesPerSecond = video.framesPerSecond
                row.found.framesPerSecond = video.framesPerSecond
                return row
            }
        }
    }
}

extension Sample {
    /// This test set sample as the inputs of a finished video. Its own video becomes the reference, and all links count as
    /// stated.
    package var asStatedInputs: Sample {
        var inputs = self
        inputs.reference = reference ?? video
        inputs.framesPerSecond = nil
        for link in VideoRow.Link.allCases { inputs.row.origins[link] = .stated }
        return inputs
    }

    /// The hash of the input image, or its path if it cannot be read.
    var imageContents: String? { (try? image.map(FileHash.of)) ?? image }

    /// The input image, unless it was only guessed. An image next to a video may be that video's own first frame.
    fileprivate var certainImage: String? {
        get { imageGuess == nil ? image : nil }
        set { image = newValue }
    }

    fileprivate var joinedObjects: String? {
        get { objects.isEmpty ? nil : objects.joined(separator: "\0") }
        set { objects = newValue?.split(separator: "\0").map(String.init) ?? [] }
    }

    fileprivate var anyLabels: SemanticLabels {
        get { labels ?? SemanticLabels() }
        set { labels = newValue.nonEmpty }
    }

    /// Fills the empty cells from another row of the same sample.
    mutating func complete(by other: Sample) {
        if category == Manifest.defaultCategory { category = other.category }
        if prompt == nil {
            prompt = other.prompt
            promptSource = other.promptSource
            promptIssue = other.prompt == nil ? promptIssue ?? other.promptIssue : nil
        }
        if image == nil { image = other.certainImage }
        reference = reference ?? other.reference
        if objects.isEmpty { objects = other.objects }
        scene = scene ?? other.scene
        labels = labels?.completed(by: other.labels) ?? other.labels
        row.dimensions = row.dimensions ?? other.row.dimensions
        group = group ?? other.group
        if motion.isEmpty { motion = other.motion }
    }
}

extension VideoTable {
    /// Makes all float arrays of a model use the same pixel range, such as 0…1 or -1…1; see `ArrayRanges`.
    mutating func settleArrayRanges() {
        for modelRows in models {
            let ranges = ArrayRanges(of: modelRows.map { rows[$0].video })
            for index in modelRows {
                rows[index].sample.video = rows[index].sample.video.map(ranges.applied)
                rows[index].found.video = rows[index].found.video.map(ranges.applied)
            }
        }
    }
}

extension [Sample] {
    /// Makes all float arrays in one property of the samples use the same pixel range; see `ArrayRanges`.
    mutating func settleArrayRanges(of column: WritableKeyPath<Sample, String?>) {
        let ranges = ArrayRanges(of: compactMap { $0[keyPath: column] })
        for index in indices {
            self[index][keyPath: column] = self[index][keyPath: column].map(ranges.applied)
        }
    }
}
