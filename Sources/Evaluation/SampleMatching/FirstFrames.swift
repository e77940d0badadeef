import Hashing
import Media
import Tensor

/// Recognises the image that a video starts from. Each file is decoded at most once, and the answers are cached in the
/// database.
///
/// Models resize, crop and redraw their input, so a difference alone proves little. A video's assigned image is rejected only
/// if another image, called a rival, is much closer.
///
/// For example, the file names assign `3.png` to `clip_3.mp4`. Its first frame is at the distance 0.9 from that image, but at
/// 0.03 from `4.png`. Then `4.png` is a rival, and the video was probably misnumbered. A distance compares small grey versions of
/// two images (`ImagePattern`); it is 0 for equal ones.
///
/// `starts` is the main entry. It compares each video with its assigned image, searches the other images if they differ, and then
/// withdraws the rivals that may be chance. `twins` finds videos with equal first frames.
final class FirstFrames {
    /// An input image, or the first frame of a video.
    struct Source: Sendable {
        var path: String
        /// A key that is equal for sources with equal pixels.
        var content: String
        var read: @Sendable () throws -> RGBImage
        /// Keeps the part that the user has chosen to score.
        var crop: @Sendable (RGBImage) throws -> RGBImage = { $0 }
    }

    /// The result of comparing a video's first frame with the candidate images.
    struct Start: Sendable, Codable {
        /// The distance from its assigned image. It is nil without one, or if a file cannot be read.
        var distance: Float?
        /// The positions of the images that it may start from, the nearest first.
        var fits: [Int] = []
        /// The distance from the nearest image, if that rules out the assigned one.
        var rivalDistance: Float?
    }

    /// The `ImagePattern` distance up to which two images are the same. Resizing and compression stay below it.
    static let sameImage: Float = 0.08
    /// A video may have been generated from an image up to this distance, a correlation of 0.9.
    static let similarImage: Float = 0.45
    static let unrelatedImage = ImagePattern.unrelatedDistance
    /// An image is ruled out if it is twice as far as another one, and this much more. That protects nearly equal scenes.
    static let margin: Float = 0.15

    private struct Picture: Sendable {
        /// The image after cropping, and without black bars.
        var image: GreyImage
        var pattern: ImagePattern
        /// The whole frame and its cropped forms. Of two equal images, only one may be cropped, or have its dark sky taken for
        /// a bar.
        var views: [GreyImage]

        init(_ source: Source) throws {
            let whole = try source.read()
            let frame = try source.crop(whole)
            views = [GreyImage(whole)]
            if frame.pixels.count < whole.pixels.count { views.append(GreyImage(frame)) }
            if let inside = BarDetector.picture(in: frame) {
                views.append(
                    GreyImage(
                        frame.window(x: inside.x, y: inside.y, width: inside.width, height: inside.height)))
            }
            image = views[views.count - 1]
            pattern = image.pattern
        }

        func distance(from input: Picture) -> Float {
            if views.count == 1, input.views.count == 1, image.aspectRatio == input.image.aspectRatio {
                return pattern.distance(toNearestOf: [input.pattern])
            }
            return views.map { view in
                view.pattern.distance(
                    toNearestOf: input.views.flatMap { $0.patterns(fittedTo: view.aspectRatio) })
            }.min() ?? .infinity
        }
    }

    /// The decoded images, by `Source.content`. An unreadable file has nil; it fails with its reason when it is scored.
    private var decodedPictures: [String: Picture?] = [:]

    private func pictures(_ sources: [Source]) -> [Picture?] {
        let new = sources.filter { decodedPictures[$0.content] == nil }.uniqued(by: \.content)
        let digests = FileDigests.current
        let read = Parallel.map(new.count) { index in
            FileDigests.$current.withValue(digests) { try? Picture(new[index]) }
        }
        for (source, picture) in zip(new, read) { decodedPictures[source.content] = .some(picture) }
        return sources.map { decodedPictures[$0.content] ?? nil }
    }

    /// Returns the cached answer to a question about these files, or computes it with `find` and caches it.
    func remembered<Answer: Codable>(
        _ question: String, about sources: [Source], given details: String = "", _ find: () -> Answer
    )
        throws -> Answer
    {
        guard let first = sources.first else { return find() }
        let hash = SHA256.hex(of: (sources.map(\.content) + [details]).joined(separator: "\n").utf8)
        return try FileDigests.current.fact(
            FileStamp(path: "\(first.path)?\(question)", text: "of \(hash)"), find: find)
    }

    /// The positions of the videos that have equal first frames, in groups of at least two.
    func twins(among videos: [Source]) throws -> [[Int]] {
        try remembered("equal first frames", about: videos) {
            Self.equalGroups(of: pictures(videos)).filter { $0.count > 1 }
        }
    }

    /// Groups equal images. Each is compared with the first of a group, so that a slow pan does not chain different ones
    /// together.
    private static func equalGroups(of pictures: [Picture?]) -> [[Int]] {
        var equalGroups: [[Int]] = []
        var brightness: [Float] = []
        var index = PatternIndex()
        for case (let position, let picture?) in pictures.enumerated() where !picture.pattern.isPlain {
            let equal = index.images(within: sameImage, of: picture.pattern).keys
            if let found = equal.filter({ abs(brightness[$0] - picture.pattern.brightness) < 3 }).min() {
                equalGroups[found].append(position)
            } else {
                index.add([picture.pattern], ofImage: equalGroups.count)
                equalGroups.append([position])
                brightness.append(picture.pattern.brightness)
            }
        }
        return equalGroups
    }

    /// Compares the videos of one model with some images.
    ///
    /// Cost: reads the videos' own images. The others are read and searched only if a video differs from its own.
    ///
    /// - Parameter assignments: the index of each video's assigned image.
    func starts(of videos: [Source], assignments: [Int?], among images: [Source], margin: Float) throws
        -> [Start]
    {
        let details = assignments.map { String($0 ?? -1) }.joined(separator: " ") + " \(margin)"
        return try remembered(
            "starts among \(images.first?.path ?? "")", about: videos + images, given: details
        ) {
            let frames = pictures(videos)
            var starts = compare(frames, withOwn: assignments, among: images)
            let framesWithDetail = frames.indices.filter { frames[$0]?.pattern.isPlain == false }
            func search(_ chosen: [Int]) {
                guard !chosen.isEmpty else { return }
                let inputs = pictures(images)
                for (video, nearImages) in Self.similarImages(of: chosen, frames, among: inputs) {
                    guard let frame = frames[video] else { continue }
                    Self.decide(
                        &starts[video], frame, assigned: assignments[video], nearImages: nearImages, inputs,
                        margin: margin)
                }
            }
            search(framesWithDetail.filter { starts[$0].distance ?? .infinity > margin })
            // Once the order is known to be wrong, a close image may be the wrong one, too.
            if starts.contains(where: { $0.rivalDistance != nil }) {
                search(framesWithDetail.filter { starts[$0].distance ?? .infinity <= margin })
            }
            Self.withdrawLoneRivals(&starts, assignments: assignments)
            Self.withdrawChanceRivals(&starts)

            // Report matches only if most videos were recognised, and not all as the same image. In text-to-video, a few frames
            // resemble some image by chance, and a broken model may show one image in all videos.
            let assignedVideos = framesWithDetail.filter { assignments[$0] != nil }
            let expected =
                assignedVideos.isEmpty ? min(framesWithDetail.count, images.count) : assignedVideos.count
            let recognised = (assignedVideos.isEmpty ? framesWithDetail : assignedVideos).compactMap {
                starts[$0].fits.min()
            }
            let showDifferentImages =
                Set(recognised).count > 1 || Set(assignedVideos.map { assignments[$0] }).count == 1
            return 2 * recognised.count > expected && showDifferentImages
                ? starts : starts.map { Start(distance: $0.distance) }
        }
    }

    private func compare(_ frames: [Picture?], withOwn assignments: [Int?], among images: [Source]) -> [Start]
    {
        let assignedImages = assignments.compactMap(\.self).uniqued()
        let inputs = pictures(assignedImages.map { images[$0] })
        let positions = Dictionary(uniqueKeysWithValues: zip(assignedImages, assignedImages.indices))
        var equals: [Int: [Int]] = [:]
        for indices in Self.equalGroups(of: inputs) {
            let fits = indices.prefix(Self.mostFits).map { assignedImages[$0] }
            for index in indices { equals[index] = fits }
        }
        return zip(frames, assignments).map { frame, assigned in
            guard let frame, let position = assigned.flatMap({ positions[$0] }), let input = inputs[position]
            else { return Start() }
            let distance = frame.distance(from: input)
            return Start(
                distance: distance, fits: distance <= Self.similarImage ? equals[position] ?? [] : [])
        }
    }

    /// Withdraws rivals that a scene change can explain.
    ///
    /// A video may begin just after a scene change, and so resemble the image of another sample. The rival is withdrawn if three
    /// things hold: that image already has a video of its own, no video starts from the assigned image, and the frame is no exact
    /// copy of the rival.
    private static func withdrawLoneRivals(_ starts: inout [Start], assignments: [Int?]) {
        let imagesSeenInVideos = Set(starts.compactMap(\.fits.first))
        let imagesWithOwnVideo = Set(
            starts.indices.filter { starts[$0].rivalDistance == nil && !starts[$0].fits.isEmpty }.map {
                assignments[$0]
            })
        for case (let index, let assigned?) in assignments.enumerated() {
            guard let distance = starts[index].rivalDistance, distance > sameImage,
                imagesWithOwnVideo.contains(starts[index].fits[0]),
                !imagesSeenInVideos.contains(assigned)
            else { continue }
            starts[index] = Start(distance: starts[index].distance)
        }
    }

    /// Withdraws rivals if the model does not keep its input image at all.
    ///
    /// After a real mix-up, at least two thirds of the videos that differ from their images have a rival. With fewer, a similar
    /// image is probably chance, so only exact copies remain rivals.
    private static func withdrawChanceRivals(_ starts: inout [Start]) {
        let explained = starts.count { $0.rivalDistance != nil }
        let unexplained = starts.count { $0.rivalDistance == nil && $0.distance ?? 0 > similarImage }
        guard explained < 2 * unexplained else { return }
        for index in starts.indices where starts[index].rivalDistance ?? 0 > sameImage {
            starts[index] = Start(distance: starts[index].distance)
        }
    }

    /// Withdraws rivals between samples that share an input image. It applies when the "images" are the first frames of another
    /// model.
    ///
    /// If this model's videos of two samples start with the same frame, the samples probably have one image. The other model may
    /// have redrawn it in two ways, so that one of its frames looks like a rival. The rival stays only if the video is an exact
    /// copy of it and is unrelated to its assigned frame.
    func withdrawRivalsOfOneImage(_ starts: inout [Start], of videos: [Source], assignments: [Int?]) throws {
        guard starts.contains(where: { $0.rivalDistance != nil }) else { return }
        for family in try twins(among: videos) {
            let samples = Set(family.compactMap { assignments[$0] })
            for index in family {
                let start = starts[index]
                guard let rival = start.rivalDistance, !samples.isDisjoint(with: start.fits) else { continue }
                let isEvident = rival <= Self.sameImage && start.distance ?? 0 > Self.unrelatedImage
                if !isEvident { starts[index].rivalDistance = nil }
            }
        }
    }

    /// A limit on `Start.fits`, which keeps the answer small if thousands of samples share an image.
    private static let mostFits = 32

    /// Returns the distances of the similar images for each chosen frame. Frames of about the same shape share one index of the
    /// images.
    private static func similarImages(
        of chosen: [Int], _ frames: [Picture?], among inputs: [Picture?]
    ) -> [Int: [Int: Float]] {
        var found: [Int: [Int: Float]] = [:]
        for group in chosen.grouped(by: { frames[$0].map { (30 * $0.image.aspectRatio).rounded() } }) {
            guard let shape = frames[group[0]]?.image.aspectRatio else { continue }
            var index = PatternIndex()
            for case (let position, let input?) in inputs.enumerated() where !input.pattern.isPlain {
                index.add(input.views.flatMap { $0.patterns(fittedTo: shape) }, ofImage: position)
            }
            for video in group {
                let nearImages =
                    frames[video]?.views.map { index.images(within: similarImage, of: $0.pattern) } ?? []
                // Bars make all images alike, so they count only if nothing resembles the picture between them.
                found[video] = nearImages.last { !$0.isEmpty }
            }
        }
        return found
    }

    /// Records which images a frame fits. If the assigned image is not among them and is much further away than the nearest, that
    /// one becomes a rival. Otherwise the assigned image still counts as fitting.
    private static func decide(
        _ start: inout Start, _ frame: Picture, assigned: Int?, nearImages: [Int: Float],
        _ inputs: [Picture?],
        margin: Float
    ) {
        guard let nearest = nearImages.values.min() else { return }
        let close = nearImages.filter { $0.value <= 1.5 * nearest + sameImage }
        start.fits = close.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.prefix(mostFits).map(\.key)
        guard let assigned, !start.fits.contains(assigned) else { return }
        if let distance = start.distance, let picture = inputs[assigned], distance > 2 * nearest + margin {
            // The search of unusual crops is slow, and none would beat an exact copy of an unrelated image.
            let isEvident = nearest <= sameImage && distance > unrelatedImage
            if isEvident || nearest < 0.8 * picture.image.distanceOfAnyView(from: frame.image, refines: false)
            {
                start.rivalDistance = nearest
                return
            }
        }
        start.fits.append(assigned)
    }
}
