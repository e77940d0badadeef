import Benchmarks
import Files
import Foundation
import Hashing
import Media
import Metrics

/// Inspects the image files of a plan: whether those next to videos are inputs or previews, and whether they are transparent.
extension PlanResolver {
    /// Decides whether the images in the videos' folders are input images.
    ///
    /// `fish.png` beside `fish.mp4` may be the model's input, or a preview that a tool has saved from the video. If one such
    /// image turns out to be a preview, all of them are removed from their samples. Images that are named as first frames
    /// always stay.
    ///
    /// An image does not count as a preview just because it resembles the first frame, since a faithful model's input does too.
    ///
    /// - Returns: a note that explains the decision, if there are such images.
    func settlePictures(
        of selection: inout [NumberedSample], _ task: RunConfiguration.Task, in testSet: any TestSet
    ) throws -> [String] {
        let sameNameIndices = selection.indices.filter { selection[$0].sample.imageGuess == .sameName }
        let firstFrameIndices = selection.indices.filter { selection[$0].sample.imageGuess == .firstFrame }
        guard let first = (firstFrameIndices + sameNameIndices).first else { return [] }
        // Among several models, a picture is compared with the video that it lies beside.
        var videosByPicture: [String: String] = [:]
        let finishedVideos = testSet.finished?.table.rows.map(\.found) ?? []
        // Later entries overwrite earlier ones, so the video with the first path wins.
        for found in finishedVideos.sorted(by: { ($0.video ?? "") > ($1.video ?? "") }) {
            if let image = found.image { videosByPicture[image] = found.video }
        }
        func video(of sample: Sample) -> String? {
            sample.video ?? sample.image.flatMap { videosByPicture[$0] }
        }
        let pairs = sameNameIndices.compactMap { index -> (String, String)? in
            let sample = selection[index].sample
            return sample.image.flatMap { image in video(of: sample).map { (image, $0) } }
        }
        let pictureFolders = pairs.map(\.0.parentFolder).uniqued()
        var subject = "the videos"
        var folder = pictureFolders.count == 1 ? pictureFolders[0] : "FOLDER"
        if case .score(let videos, _, _) = task {
            subject = videos.joined(separator: " ")
            if videos.count == 1 { folder = subject }
        }
        if try arePreviews(pairs) {
            for index in sameNameIndices { selection[index].sample.image = nil }
            let count = CountText.text(sameNameIndices.count, "picture")
            return [
                "\(subject): \(count) beside the videos may be inputs or previews and \(sameNameIndices.count == 1 ? "is" : "are") not "
                    + "used; to use \(sameNameIndices.count == 1 ? "it" : "them"), add --images \(folder)"
            ]
        }
        let sample = selection[first].sample
        let names = [sample.image, video(of: sample)].map {
            (($0 ?? "") as NSString).lastPathComponent
        }
        return [
            "\(subject): \(CountText.text(sameNameIndices.count + firstFrameIndices.count, "picture")) beside the videos, such as \(names[0]) for "
                + "\(names[1]), \(sameNameIndices.count + firstFrameIndices.count == 1 ? "is" : "are") used as input images; to leave them out, add --images none"
        ]
    }

    static func readsInputImage(_ metric: any Metric) -> Bool {
        metric.descriptor.inputs.contains(.firstFrame) || metric is CustomMetric
    }

    /// Says which input images have transparent pixels, since the networks see what is stored behind them.
    static func transparency(of samples: [Sample]) -> [String] {
        // JPEG, which most data sets have, knows no transparency.
        let all = samples.compactMap(\.image).uniqued().filter { !["jpg", "jpeg"].contains($0.fileEnding) }
        let traits = PlanningProgress.map(all, "reading input image") { try? ImageFacts.of($0).transparency }
        let images = zip(all, traits).filter { $1 != nil }.map(\.0)
        guard let first = images.first, let text = traits.lazy.compactMap(\.self).first else { return [] }
        let name = (first as NSString).lastPathComponent
        let subject =
            images.count == 1 ? "input image \(name)" : "\(images.count) input images, such as \(name)"
        return ["\(subject): \(text)"]
    }

    private func arePreviews(_ pairs: [(picture: String, video: String)]) throws -> Bool {
        guard !pairs.isEmpty else { return false }
        // Reading the beginning of a file takes less time than decoding a video.
        if pairs.contains(where: {
            MediaDecoder.isGenerated(imageAt: $0.picture) || Self.hasSoundtrack($0.video)
        }) {
            return true
        }
        let decoder = try host.guardedDecoder()
        return pairs.contains { picture, video in
            // What cannot be read fails, with its reason, when it is scored.
            guard let content = try? FileHash.of(video), let hash = try? FileHash.of(picture) else {
                return false
            }
            return FileDigests.current.answer("is shown later by \(hash)", about: video) {
                func isPreview() throws -> Bool { try Self.isPreview(picture, from: video) }
                return (try? decoder?.decode(video, content: content, isPreview) ?? isPreview()) ?? false
            }
        }
    }

    /// Whether `NAME-audio.mp4` lies beside `NAME.mp4`: ComfyUI writes both, and a preview `NAME.png`.
    private static func hasSoundtrack(_ video: String) -> Bool {
        let path = video as NSString
        return FileManager.default.fileExists(
            atPath: "\(path.deletingPathExtension)-audio.\(path.pathExtension)")
    }

    /// Whether a picture is smaller than the video, or a later frame of it and not the first.
    private static func isPreview(_ path: String, from video: String) throws -> Bool {
        let picture = try MediaDecoder().image(at: path)
        let reader = try VideoReader(path: video)
        guard let first = try reader.next() else { return false }
        if picture.width < first.width, picture.height < first.height { return true }
        guard (picture.width, picture.height) == (first.width, first.height) else { return false }
        // A frame that was saved from the file differs by rounding.
        let rounding = 1.0
        let distance = picture.meanAbsoluteDifference(to: first)
        let isClearlyNotFirstFrame = distance > 4 * rounding
        guard isClearlyNotFirstFrame else { return false }
        while let frame = try reader.next() {
            if picture.meanAbsoluteDifference(to: frame) <= rounding { return true }
        }
        return false
    }
}
