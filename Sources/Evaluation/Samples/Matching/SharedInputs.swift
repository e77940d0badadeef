import Files
import Media

/// The samples that several models have in common, according to the inputs of their videos.
///
/// For example, `a/fox.mp4` and `b/0007.mp4` get the same sample number if both were made from the same image file and prompt.
/// `SampleAssignment` uses these numbers to check and correct a match by names.
struct SharedInputs {
    /// The strongest of the inputs that were compared.
    let link: VideoRow.Link
    /// The shared sample of each video. It is nil if the video's inputs are missing, fit several samples, or match nothing
    /// else.
    private(set) var samples: [Int?]
    /// Whether different samples have equal inputs, as one image with two unknown prompts has.
    private(set) var areRepeated = false
    /// The models that have each shared sample.
    private var modelsBySample: [Set<Int>] = []
    /// The models most of whose videos have one of the samples.
    private var sharingModels: Set<Int> = []
    private let videos: [ModelSamples.Video]

    /// Compares images and prompts together or one of them alone, whichever pairs the most models. A model may have rewritten
    /// all prompts or resized all images.
    ///
    /// - Parameter samples: the videos of each sample within a model.
    init?(_ videos: [ModelSamples.Video], samples: [[Int]], namedBy rule: SampleMatching.Rule?) {
        let images = videos.map(\.found.imageContents)
        let choices = [[VideoRow.Link.image, .prompt], [.image], [.prompt]].map { links in
            let keys = zip(videos, images).map { video, image in
                links.map { $0 == .image ? image : video.found.prompt }
            }
            return SharedInputs(
                videos, samples: samples, keys: keys, link: links[0],
                areNamesUseless: rule == nil || rule == .order)
        }
        guard let best = choices.max(by: { $0.pairedModels < $1.pairedModels }), best.pairedModels > 0 else {
            return nil
        }
        self = best
        for modelVideos in videos.indices.grouped(by: { videos[$0].model })
        where 2 * modelVideos.count(where: { best.samples[$0] != nil }) > modelVideos.count {
            sharingModels.insert(videos[modelVideos[0]].model)
        }
    }

    private init(
        _ videos: [ModelSamples.Video], samples groups: [[Int]], keys: [[String?]], link: VideoRow.Link,
        areNamesUseless: Bool
    ) {
        self.link = link
        self.videos = videos
        samples = videos.map { _ in nil }
        // Use only samples whose videos all have the same inputs. Images that differ between seeds are previews, not inputs.
        let keyed = groups.filter { indices in
            !keys[indices[0]].contains(nil) && Set(indices.map { keys[$0] }).count == 1
        }
        for withEqualInputs in keyed.twins(by: { keys[$0[0]] }) {
            let models = withEqualInputs.grouped { videos[$0[0]].model }
            // Several samples may have one image or prompt. Only without better names are their videos taken for seeds.
            let isOneSample = models.filter { $0.count > 1 }.allSatisfy { repeated in
                let found = repeated.joined().map { videos[$0].found }
                let isOneRow = found[0].row.listedName != nil && Set(found.map(\.row.listedName)).count == 1
                let isStated = repeated.contains { videos[$0[0]].isStated }
                return areNamesUseless && !isStated && found.haveEqualInputs && (link == .image || isOneRow)
            }
            guard isOneSample else {
                areRepeated = true
                continue
            }
            for index in withEqualInputs.joined() { samples[index] = modelsBySample.count }
            modelsBySample.append(Set(withEqualInputs.map { videos[$0[0]].model }))
        }
    }

    /// The number of models that share several samples. A single one may be an image or a prompt for all videos.
    private var pairedModels: Int { modelsBySample.filter { $0.count > 1 }.joined().twins(by: \.self).count }

    /// Whether some videos cannot be one sample.
    func contradict(_ indices: [Int]) -> Bool {
        let found = Set(indices.compactMap { samples[$0] })
        let others = indices.filter { samples[$0] == nil }
        guard found.count < 2, !others.isEmpty else { return found.count > 1 }
        if let sample = found.first,
            others.contains(where: { modelsBySample[sample].contains(videos[$0].model) })
        {
            return true
        }

        // If one model lost job 3 and another job 4, both have a video numbered 3, each with an image that the other lacks.
        // Neither has a shared sample, so compare the images themselves.
        let videosWithImages = indices.map { videos[$0] }.filter {
            link == .image && sharingModels.contains($0.model)
        }
        let images = videosWithImages.map(\.found).uniqued(by: \.imageContents).compactMap(\.image)
        return images.dropFirst().contains {
            DuplicateVideos.compared(images[0], $0, "is unlike", Self.areUnrelated) == true
        }
    }

    /// Whether two images show different things. A resized or re-encoded copy is not unrelated.
    private static func areUnrelated(_ path: String, _ other: String) throws -> Bool {
        let image = GreyImage(try MediaDecoder().image(at: path))
        let views = GreyImage(try MediaDecoder().image(at: other)).patterns(fittedTo: image.aspectRatio)
        return image.pattern.distance(toNearestOf: views) > ImagePattern.unrelatedDistance
    }
}
