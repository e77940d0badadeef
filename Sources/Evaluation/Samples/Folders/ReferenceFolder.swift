import Media
import Records

/// A folder of videos that `--reference` would match with some input images, and that start with those images.
///
/// It is used to suggest an option to the user. For a test set with `images/fox.png`, the folder `clips` qualifies if most images
/// have a video there, such as `clips/fox.mp4`, and the first few of these videos begin with their images.
struct ReferenceFolder {
    let path: String
    /// The number of samples that get a video.
    let matchCount: Int
    /// The mean distance of the first frames from the images.
    private let distance: Float

    /// The number of samples whose first frames are compared with their images.
    private static let comparedSamples = 3

    /// Returns the folder whose videos start nearest to the images. A download may have several cuts of each scene under
    /// similar names.
    static func best(among folders: [String], for samples: [Sample]) -> ReferenceFolder? {
        guard samples.allSatisfy({ $0.video == nil && $0.reference == nil }) else { return nil }
        return folders.compactMap { ReferenceFolder($0, for: samples) }.min { $0.distance < $1.distance }
    }

    private init?(_ path: String, for samples: [Sample]) {
        guard let videos = try? VideoSet(references: [path]).samples,
            let matching = try? SampleMatching(
                samples, with: videos.map { $0.matchingNames[0] }, for: .clips),
            2 * matching.pairs.count > samples.count
        else { return nil }

        var distances: [Float] = []
        for (sampleIndex, videoIndex) in matching.pairs.prefix(Self.comparedSamples) {
            guard let image = Self.firstFrame(of: samples[sampleIndex].image),
                let frame = Self.firstFrame(of: videos[videoIndex].video), !image.isUnlike(frame)
            else { return nil }
            distances.append(frame.pattern.distance(toNearestOf: image.patterns(fittedTo: frame.aspectRatio)))
        }
        self.path = path
        matchCount = matching.pairs.count
        distance = distances.reduce(0, +) / Float(distances.count)
    }

    private static func firstFrame(of path: String?) -> GreyImage? {
        path.flatMap { try? VideoReader(path: $0).next() }.map(GreyImage.init)
    }
}
