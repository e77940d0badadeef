import Media

/// Finds the frame rate, length and picture area that all videos of one sample share, for `--protocol common`.
///
/// For example, videos of 2 s at 8 fps and of 4 s at 24 fps are both reduced to their first 2 s at 8 fps.
package enum CommonFormat {
    /// One of the videos, without its bars.
    package struct Video {
        var format: FrameReduction.Format
        var rate: Double
        /// The part of the sample's scene that it shows.
        var framing: SceneView
        /// The first common time, in its own frames.
        var start: Double

        package init(format: FrameReduction.Format, rate: Double, framing: SceneView, start: Double = 0) {
            self.start = start
            self.format = format
            self.rate = rate
            self.framing = framing
        }
    }

    /// Videos whose sides differ by no more pixels are cropped instead of scaled. The edges of bars are no more exact than that.
    private static let croppedMargin = 4

    /// Returns the reduction that brings each video to the common format.
    package static func reductions(of videos: [Video]) -> [FrameReduction] {
        guard !videos.isEmpty else { return [] }
        let rate = commonRate(of: videos)
        let steps = videos.map { step(from: $0.rate, to: rate) }
        let lengths = zip(videos, steps).map { video, step in
            length(of: video.format.frames - Int(video.start.rounded()), step: step)
        }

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
            var reduction = FrameReduction(
                source: videos[index].format, result: result, step: steps[index], rate: rate, window: window,
                isSoftened: needsScaling)
            if videos[index].start > 0 { reduction.start = videos[index].start }
            return reduction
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

    private static func length(of frames: Int, step: Double) -> Int {
        (0..<frames).count { Int((Double($0) * step).rounded()) < frames }
    }
}

// Chooses the common picture area.
extension CommonFormat {
    /// The part of each video that the others show too.
    private static func sharedAreas(of videos: [Video]) -> [FrameCrop.Window] {
        let extents = videos.map(\.framing)
        let columns = sharedLines(of: videos.map(\.format.width), extents, start: \.left, length: \.width)
        let rows = sharedLines(of: videos.map(\.format.height), extents, start: \.top, length: \.height)
        return zip(columns, rows).map { columns, rows in
            FrameCrop.Window(
                x: columns.lowerBound, y: rows.lowerBound, width: columns.count, height: rows.count)
        }
    }

    /// Along one axis, the pixels of each video that lie in all extents. Videos that share none are left whole.
    private static func sharedLines(
        of sides: [Int], _ extents: [SceneView], start: (SceneView) -> Double, length: (SceneView) -> Double
    ) -> [Range<Int>] {
        let from = extents.map(start).reduce(-.infinity, max)
        let to = extents.map { start($0) + length($0) }.reduce(.infinity, min)
        guard from < to else { return sides.map { 0..<$0 } }
        return zip(sides, extents).map { side, extent in
            let pixelsPerUnit = Double(side) / length(extent)
            let count = min(side, max(1, Int(((to - from) * pixelsPerUnit).rounded())))
            let first = min(side - count, Int(((from - start(extent)) * pixelsPerUnit).rounded()))
            return first..<first + count
        }
    }
}
