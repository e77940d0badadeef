import Files
import Records
import Samples

/// A clip that is in a test set twice: as a video, and as an image of its first frame.
package struct RepeatedClip {
    package var image: Sample
    package var video: Sample
}

extension TableCheck.Reader {
    /// Finds the repeated clips, except those whose two samples are already in one group.
    package func repeatedClips(among samples: [Sample]) throws -> [RepeatedClip] {
        let imagesOfVideos = Set(samples.filter(\.hasRealVideo).compactMap(\.image))
        let comparedSamples = samples.filter {
            $0.hasRealVideo || $0.image.map(imagesOfVideos.contains) == false
        }
        let files = comparedSamples.compactMap { $0.video ?? $0.reference ?? $0.image }

        return try FirstFrames().twins(among: files.map { source($0) }).compactMap { family in
            let twins = family.map { comparedSamples[$0] }
            guard let image = twins.first(where: { !$0.hasRealVideo }),
                let video = twins.first(where: \.hasRealVideo),
                image.group == nil || image.group != video.group
            else { return nil }
            return RepeatedClip(image: image, video: video)
        }
    }
}

extension [RepeatedClip] {
    /// Asks which of the two files is the sample; nil if there are no such clips.
    package func question(aboutFolder folder: String) -> InputQuestion? {
        guard let image = first?.image.image, let video = first?.video.video ?? first?.video.reference else {
            return nil
        }
        func leavingOut(_ files: [String?]) -> [InputQuestion.Change] {
            files.compactMap { $0?.fileEnding }.uniqued().map { .exclude("*.\($0)") }
        }
        return InputQuestion(
            "\(CountText.text(count, "clip")) would count twice, as a video and as an image of its first frame, such as "
                + "\(video) and \(image)",
            answers: [
                .init(if: "the videos are the samples", leavingOut(map(\.image.image))),
                .init(if: "the images are the samples", leavingOut(map(\.video.video))),
                .init(if: "every file is a sample", [.testSet("\(folder)/**")]),
            ],
            otherwise:
                "give both files the same name, or use a table with the header “image,video,prompt” and rows such as "
                + "“\(image),\(video),its prompt”")
    }
}

extension Sample {
    /// Whether a test set's sample has a reference video.
    package var hasRealVideo: Bool { video != nil || reference != nil }
}
