import Hashing
import Media
import Tensor

/// Recognises the image that a video starts from. Each file is decoded at most once, and the answers are cached in the
/// database.
///
/// Models resize, crop and redraw their input, so a difference alone proves little. A video's assigned image is rejected only
/// if another image, called a rival, is much closer.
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

        private enum CodingKeys: String, CodingKey { case distance, fits, rivalDistance }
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
    private var known: [String: Picture?] = [:]

    private func pictures(_ sources: [Source]) -> [Picture?] {
        let new = sources.filter { known[$0.content] == nil }.uniqued(by: \.content)
        let digests = FileDigests.current
        let read = Parallel.map(new.count) { index in
            FileDigests.$current.withValue(digests) { try? Picture(new[index]) }
        }
        for (source, picture) in zip(new, read) { known[source.content] = .some(picture) }
        return sources.map { known[$0.content] ?? nil }
    }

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
            Self.classes(of: pictures(videos)).filter { $0.count > 1 }
        }
    }

    /// Groups equal images. Each is compared with the first of a group, so that a slow pan does not chain different ones
    /// together.
    private static func classes(of pictures: [Picture?]) -> [[Int]] {
        var classes: [[Int]] = []
        var brightness: [Float] = []
        var index = PatternIndex()
        for case (let position, let picture?) in pictures.enumerated() where !picture.pattern.isPlain {
            let equal = index.images(within: sameImage, of: picture.pattern).keys
            if let found = equal.filter({ abs(brightness[$0] - picture.pattern.brightness) < 3 }).min() {
                classes[found].append(position)
            } else {
                index.add([picture.pattern], ofImage: classes.count)
                classes.append([position])
                brightness.append(picture.pattern.brightness)
            }
        }
        return classes
    }

    /// Compares the videos of one model with some images.
    ///
    /// Cost: reads the videos' own images. The others are read and searched only if a video differs from its own.
    ///
    /// - Parameter claims: the index of each video's assigned image.
    func starts(of videos: [Source], claims: [Int?], among images: [Source], margin: Float) throws -> [Start]
    {
        let details = claims.map { String($0 ?? -1) }.joined(separator: " ") + " \(margin)"
        return try remembered(
            "starts among \(images.first?.path ?? "")", about: videos + images, given: details
        ) {
            let frames = pictures(videos)
            var starts = compare(frames, withOwn: claims, among: images)
            let shown = frames.indices.filter { frames[$0]?.pattern.isPlain == false }
            func search(_ chosen: [Int]) {
                guard !chosen.isEmpty else { return }
                let inputs = pictures(images)
                for (video, near) in Self.neighbours(of: chosen, frames, among: inputs) {
                    guard let frame = frames[video] else { continue }
                    Self.decide(
                        &starts[video], frame, claim: claims[video], near: near, inputs, margin: margin)
                }
            }
            search(shown.filter { starts[$0].distance ?? .infinity > margin })
            // Once the order is known to be wrong, a close image may be the wrong one, too.
            if starts.contains(where: { $0.rivalDistance != nil }) {
                search(shown.filter { starts[$0].distance ?? .infinity <= margin })
            }
            Self.withdrawLoneRivals(&starts, claims: claims)
            Self.withdrawChanceRivals(&starts)

            // In text-to-video, a few frames resemble some image by chance. A broken model may show one image in all videos.
            let claimed = shown.filter { claims[$0] != nil }
            let expected = claimed.isEmpty ? min(shown.count, images.count) : claimed.count
            let recognised = (claimed.isEmpty ? shown : claimed).compactMap { starts[$0].fits.min() }
            let tellApart = Set(recognised).count > 1 || Set(claimed.map { claims[$0] }).count == 1
            return 2 * recognised.count > expected && tellApart
                ? starts : starts.map { Start(distance: $0.distance) }
        }
    }

    private func compare(_ frames: [Picture?], withOwn claims: [Int?], among images: [Source]) -> [Start] {
        let claimed = claims.compactMap(\.self).uniqued()
        let inputs = pictures(claimed.map { images[$0] })
        let positions = Dictionary(uniqueKeysWithValues: zip(claimed, claimed.indices))
        var equals: [Int: [Int]] = [:]
        for indices in Self.classes(of: inputs) {
            let fits = indices.prefix(Self.mostFits).map { claimed[$0] }
            for index in indices { equals[index] = fits }
        }
        return zip(frames, claims).map { frame, claim in
            guard let frame, let position = claim.flatMap({ positions[$0] }), let input = inputs[position]
            else { return Start() }
            let distance = frame.distance(from: input)
            return Start(
                distance: distance, fits: distance <= Self.similarImage ? equals[position] ?? [] : [])
        }
    }

    /// A video may begin just after a cut, in the scene of another sample. That is no mix-up if the other image has its own
    /// video, no video shows this one's image, and the frame is not the other image itself.
    private static func withdrawLoneRivals(_ starts: inout [Start], claims: [Int?]) {
        let shown = Set(starts.compactMap(\.fits.first))
        let served = Set(
            starts.indices.filter { starts[$0].rivalDistance == nil && !starts[$0].fits.isEmpty }.map {
                claims[$0]
            })
        for case (let index, let claim?) in claims.enumerated() {
            guard let distance = starts[index].rivalDistance, distance > sameImage,
                served.contains(starts[index].fits[0]),
                !shown.contains(claim)
            else { continue }
            starts[index] = Start(distance: starts[index].distance)
        }
    }

    /// A mix-up explains most of the videos that differ from their images. Otherwise the model does not keep its input, and among
    /// similar scenes only an exact copy of another image is more than chance.
    private static func withdrawChanceRivals(_ starts: inout [Start]) {
        let explained = starts.count { $0.rivalDistance != nil }
        let unexplained = starts.count { $0.rivalDistance == nil && $0.distance ?? 0 > similarImage }
        guard explained < 2 * unexplained else { return }
        for index in starts.indices where starts[index].rivalDistance ?? 0 > sameImage {
            starts[index] = Start(distance: starts[index].distance)
        }
    }

    /// If a model starts two samples alike, they may have one image, which the other model has redrawn in two ways. Only an exact
    /// copy of an unrelated frame is then a mix-up.
    func withdrawRivalsOfOneImage(_ starts: inout [Start], of videos: [Source], claims: [Int?]) throws {
        guard starts.contains(where: { $0.rivalDistance != nil }) else { return }
        for family in try twins(among: videos) {
            let samples = Set(family.compactMap { claims[$0] })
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
    private static func neighbours(of chosen: [Int], _ frames: [Picture?], among inputs: [Picture?]) -> [Int:
        [Int: Float]]
    {
        var found: [Int: [Int: Float]] = [:]
        for group in chosen.grouped(by: { frames[$0].map { (30 * $0.image.aspectRatio).rounded() } }) {
            guard let shape = frames[group[0]]?.image.aspectRatio else { continue }
            var index = PatternIndex()
            for case (let position, let input?) in inputs.enumerated() where !input.pattern.isPlain {
                index.add(input.views.flatMap { $0.patterns(fittedTo: shape) }, ofImage: position)
            }
            for video in group {
                let near =
                    frames[video]?.views.map { index.images(within: similarImage, of: $0.pattern) } ?? []
                // Bars make all images alike, so they count only if nothing resembles the picture between them.
                found[video] = near.last { !$0.isEmpty }
            }
        }
        return found
    }

    private static func decide(
        _ start: inout Start, _ frame: Picture, claim: Int?, near: [Int: Float], _ inputs: [Picture?],
        margin: Float
    ) {
        guard let nearest = near.values.min() else { return }
        let close = near.filter { $0.value <= 1.5 * nearest + sameImage }
        start.fits = close.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.prefix(mostFits).map(\.key)
        guard let claim, !start.fits.contains(claim) else { return }
        if let distance = start.distance, let picture = inputs[claim], distance > 2 * nearest + margin {
            // The search of unusual crops is slow, and none would beat an exact copy of an unrelated image.
            let isEvident = nearest <= sameImage && distance > unrelatedImage
            if isEvident || nearest < 0.8 * picture.image.distanceOfAnyView(from: frame.image, refines: false)
            {
                start.rivalDistance = nearest
                return
            }
        }
        start.fits.append(claim)
    }
}
