import Benchmarks
import Media

/// Finds the frame rate, length and picture area that all videos of one sample share, for `--protocol common`.
///
/// For example, videos of 2 s at 8 fps and of 4 s at 24 fps are both reduced to their first 2 s at 8 fps.
package enum CommonFormat {
    /// One of the videos, without its bars.
    package struct Video {
        var format: FrameReduction.Format
        var rate: Double
        /// Reads the first frame, or returns nil if that fails. It is called only if the videos differ in aspect ratio.
        var firstFrame: () -> RGBImage?

        package init(format: FrameReduction.Format, rate: Double, firstFrame: @escaping () -> RGBImage?) {
            self.format = format
            self.rate = rate
            self.firstFrame = firstFrame
        }

        fileprivate var size: ReferenceWindow.Size { .init(width: format.width, height: format.height) }
    }

    /// Videos whose sides differ by no more pixels are cropped instead of scaled. The edges of bars are no more exact than that.
    private static let croppedMargin = 4

    /// Returns the reduction that brings each video to the common format.
    package static func reductions(of videos: [Video]) -> [FrameReduction] {
        guard !videos.isEmpty else { return [] }
        let rate = commonRate(of: videos)
        let steps = videos.map { step(from: $0.rate, to: rate) }
        let lengths = zip(videos, steps).map { length(of: $0, step: $1) }

        let areas = sharedAreas(of: videos)
        let result = FrameReduction.Format(
            width: areas.map(\.width).reduce(.max, min), height: areas.map(\.height).reduce(.max, min),
            frames: lengths.reduce(.max, min))
        let needsScaling = areas.contains { area in
            max(area.width - result.width, area.height - result.height) > croppedMargin
        }

        return videos.indices.map { index in
            var window = areas[index]
            if !needsScaling {
                window.x += (window.width - result.width) / 2
                window.y += (window.height - result.height) / 2
                window.width = result.width
                window.height = result.height
            }
            return FrameReduction(
                source: videos[index].format, result: result, step: steps[index], rate: rate, window: window,
                isSoftened: needsScaling)
        }
    }
}

// Chooses the common frame rate and length.
extension CommonFormat {
    /// The lowest rate is divided further only within these limits.
    private static let largestDivisor = 4
    private static let lowestDividedRate = 3.0
    private static let fewestStepsAtDividedRate = 3.0

    /// Returns the lowest rate of the videos, or a fraction of it at which the other videos can be read in more even steps.
    ///
    /// For example, videos at 16 and 24 fps get 8 fps. Taking 16 of 24 frames would alternate between steps of one and two
    /// frames, and metrics would blame the model for that jerky motion.
    private static func commonRate(of videos: [Video]) -> Double {
        let lowest = videos.map(\.rate).reduce(.infinity, min)
        let seconds = videos.map { Double($0.format.frames - 1) / $0.rate }.reduce(.infinity, min)
        let fractions = (2...largestDivisor).map { lowest / Double($0) }.filter { rate in
            rate >= lowestDividedRate && rate * seconds >= fewestStepsAtDividedRate
        }
        func highestRate(withUnevennessUpTo limit: Double) -> Double? {
            ([lowest] + fractions).first { rate in
                videos.allSatisfy {
                    FrameReduction.unevenness(ofStep: step(from: $0.rate, to: rate)) <= limit
                }
            }
        }
        return highestRate(withUnevennessUpTo: 0)
            ?? highestRate(withUnevennessUpTo: FrameReduction.slightUnevenness) ?? lowest
    }

    /// Returns the number of source frames per kept frame. A nearly whole ratio, such as that of 29.97 to 10 fps, is rounded.
    private static func step(from rate: Double, to commonRate: Double) -> Double {
        let ratio = rate / commonRate
        return FrameSelection.areDifferent(ratio, ratio.rounded()) ? ratio : ratio.rounded()
    }

    private static func length(of video: Video, step: Double) -> Int {
        (0..<video.format.frames).count { Int((Double($0) * step).rounded()) < video.format.frames }
    }
}

// Chooses the common picture area.
extension CommonFormat {
    /// The part of a scene that a video shows. The sample's first video shows 0…1 along both axes.
    private struct Extent {
        var width = 1.0
        var height = 1.0
        /// From 0 (it shares the left and upper border with the first video) to 1 (it shares the opposite ones).
        var position = 0.5

        var left: Double { (1 - width) * position }
        var top: Double { (1 - height) * position }
    }

    /// The aspect ratios (width over height) of usual input images.
    private static let usualShapes: [Double] = [9.0 / 16, 2.0 / 3, 3.0 / 4, 1, 4.0 / 3, 3.0 / 2, 16.0 / 9]

    /// The part of each video that the others show too.
    private static func sharedAreas(of videos: [Video]) -> [FrameCrop.Window] {
        let first = videos[0]
        let hasOneShape = !videos.contains { $0.size.hasOtherShape(than: first.size) }
        let firstImage = hasOneShape ? nil : first.firstFrame().map { GreyImage($0) }
        let extents = videos.map { extent(of: $0, beside: first, firstImage) }
        let columns = sharedLines(of: videos.map(\.format.width), extents, start: \.left, length: \.width)
        let rows = sharedLines(of: videos.map(\.format.height), extents, start: \.top, length: \.height)
        return zip(columns, rows).map { columns, rows in
            FrameCrop.Window(
                x: columns.lowerBound, y: rows.lowerBound, width: columns.count, height: rows.count)
        }
    }

    /// Along one axis, the pixels of each video that lie in all extents. Videos that share none are left whole.
    private static func sharedLines(
        of sides: [Int], _ extents: [Extent], start: (Extent) -> Double, length: (Extent) -> Double
    ) -> [Range<Int>] {
        let from = extents.map(start).reduce(0, max)
        let to = extents.map { start($0) + length($0) }.reduce(1, min)
        guard from < to else { return sides.map { 0..<$0 } }
        return zip(sides, extents).map { side, extent in
            let pixelsPerUnit = Double(side) / length(extent)
            let count = min(side, max(1, Int(((to - from) * pixelsPerUnit).rounded())))
            let first = min(side - count, Int(((from - start(extent)) * pixelsPerUnit).rounded()))
            return first..<first + count
        }
    }

    /// Estimates which part of the scene a video shows. A narrower video may lack the sides of the scene, show more of its top
    /// and bottom, or be squeezed. Comparing the first frames decides between these.
    private static func extent(of video: Video, beside first: Video, _ firstImage: GreyImage?) -> Extent {
        guard video.size.hasOtherShape(than: first.size) else { return Extent() }
        let candidates = possibleExtents(of: video, beside: first)
        guard let firstImage, let frame = video.firstFrame() else { return candidates[0] }

        let image = GreyImage(frame)
        var best = candidates[0]
        var leastDistance = ImagePattern.unrelatedDistance
        for extent in candidates {
            let videoPattern = image.pattern(
                width: min(1, 1 / extent.width), height: min(1, 1 / extent.height), at: extent.position)
            let firstPattern = firstImage.pattern(
                width: min(1, extent.width), height: min(1, extent.height), at: extent.position)
            // Models crop the centre, so another position has to fit much better.
            let isCentral = extent.position == 0.5
            let distance = videoPattern.distance(toNearestOf: [firstPattern]) * (isCentral ? 1 : 2)
            if distance < leastDistance {
                best = extent
                leastDistance = distance
            }
        }
        return best
    }

    /// Lists the extents that are possible if both videos are crops of one image, or if both show all of it. The first one is
    /// assumed without evidence: both videos show the centre and the full height.
    private static func possibleExtents(of video: Video, beside first: Video) -> [Extent] {
        let shape = Double(video.format.width) / Double(video.format.height)
        let firstShape = Double(first.format.width) / Double(first.format.height)
        func extent(inImageOfShape image: Double, at position: Double = 0.5) -> Extent {
            let width = min(1, shape / image) / min(1, firstShape / image)
            let height = min(1, image / shape) / min(1, image / firstShape)
            return Extent(width: width, height: height, position: position)
        }
        let narrower = min(shape, firstShape)
        let wider = max(shape, firstShape)
        let imageShapes = [wider, narrower] + usualShapes.filter { $0 > narrower && $0 < wider }
        let central = imageShapes.map { extent(inImageOfShape: $0) }
        let atBorders = [wider, narrower].flatMap {
            [extent(inImageOfShape: $0, at: 0), extent(inImageOfShape: $0, at: 1)]
        }
        return central + [Extent()] + atBorders
    }
}
