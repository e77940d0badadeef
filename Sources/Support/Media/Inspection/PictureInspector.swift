/// What a video shows besides, or instead of, a generated picture. Windows are in the pixels of the file.
package struct PictureFindings: Sendable, Hashable, Codable {
    package enum Blank: String, Sendable, Codable { case black, colour }

    /// At least half of the frames have one constant colour.
    package var blank: Blank?
    /// The picture between the bars that the inspected frames have.
    package var insideBars: FrameCrop.Window?
    /// The area that `FrameCrop.auto` has kept; nil if it removed nothing. The other findings concern this area.
    package var croppedTo: FrameCrop.Window?
    /// The generated video, if frames consist of several panels that start from the same image.
    package var panel: FrameCrop.Window?
    /// True if frames are repeated throughout, as after a conversion to a higher frame rate.
    package var repeatsFrames: Bool?
    /// nil for arrays and folders of frames.
    package var compression: Compression?
    /// x264's rate factor, which is all that earlier versions have stored of the compression.
    package var rateFactor: Double?
    /// See `HiddenFlicker.gain`. It is nil unless `--protocol common` has dropped frames.
    package var hiddenFlicker: Double?

    package init() {}

    /// Of an input image, in which only bars are looked for.
    package init(ofImage image: RGBImage) { insideBars = BarDetector.picture(in: image) }
}

/// Looks for `PictureFindings` and events in the frames of one video. It keeps a few numbers per frame.
package struct PictureInspector {
    private var size: FrameCrop.Window?
    private var previous: FrameSummary?
    private var frames = 0
    /// Uniform frames that equal the one before, and how many of them are black.
    private var blankFrames = 0
    private var blackFrames = 0
    /// How much each frame differs from the one before.
    private var changes: [Double] = []
    private var bars = BarDetector()
    private var panels: Panels?
    private var detector: EventDetector

    package init(framesPerSecond: Double) { detector = EventDetector(framesPerSecond: framesPerSecond) }

    /// The events and the motion of the frames that were added.
    package var timeline: VideoTimeline { timeline(from: nil) }

    /// The same for a video that was generated from an image.
    package func timeline(from inputImage: RGBImage?) -> VideoTimeline {
        VideoTimeline(
            events: detector.events(inputImage: inputImage),
            motion: changes.map { ($0 * 100).rounded() / 100 })
    }

    package mutating func add(_ frame: RGBImage) {
        let whole = FrameCrop.Window(x: 0, y: 0, width: frame.width, height: frame.height)
        if size == nil {
            size = whole
            panels = Panels(firstFrame: frame)
        }
        guard size == whole else { return }
        let summary = FrameSummary(frame)
        if let previous {
            let change = summary.grid.difference(to: previous.grid)
            changes.append(change)
            if summary.isUniform, change < 0.5 {
                blankFrames += 1
                if summary.thumbnail.meanColour.max() <= Float(FrameSummary.black) { blackFrames += 1 }
            }
        }
        bars.add(frame)
        panels?.add(frame)
        detector.add(frame, summary, change: changes.last ?? 0)
        previous = summary
        frames += 1
    }

    /// - Parameter crop: the part of the file's frames that was inspected; nil for all.
    package func findings(crop: FrameCrop.Window? = nil) -> PictureFindings {
        func inFile(_ window: FrameCrop.Window) -> FrameCrop.Window {
            var moved = window
            moved.x += crop?.x ?? 0
            moved.y += crop?.y ?? 0
            return moved
        }
        var findings = PictureFindings()
        // The first blank frame differs from the one before it, so it was not counted.
        let isHalfBlank = blankFrames > 0 && 2 * (blankFrames + 1) >= frames
        if isHalfBlank {
            let isMostlyBlack = 2 * blackFrames >= blankFrames
            findings.blank = isMostlyBlack ? .black : .colour
            return findings
        }
        findings.panel = panels?.video.map(inFile)
        findings.insideBars = bars.picture.map(inFile)
        findings.repeatsFrames = repeatsFrames ? true : nil
        return findings
    }

    /// Whether motion stops and resumes every few frames. A single pause does not count.
    private var repeatsFrames: Bool {
        guard changes.count >= 6 else { return false }
        // The 90th percentile is the change between distinct frames, even if most frames are repeats.
        let typical = changes.sorted()[changes.count * 9 / 10]
        let isRepeat = changes.map { $0 < 0.1 * typical }
        let jumps = changes.indices.dropFirst().count { isRepeat[$0 - 1] && changes[$0] > 0.4 * typical }
        let moves = typical > 1
        let repeatsThreeInTen = 10 * isRepeat.count(where: \.self) >= 3 * changes.count
        let resumesOften = jumps >= max(3, changes.count / 6)
        return moves && repeatsThreeInTen && resumesOften
    }
}

/// Two to ten panels in a row or a column, such as an input image or the ground truth next to the generated video.
///
/// The first and the last panel show the same picture in the first frame and differ later. A periodic texture does not.
private struct Panels {
    private let first: FrameCrop.Window
    private let last: FrameCrop.Window
    private let firstAtStart: PixelGrid
    private let lastAtStart: PixelGrid
    private let differenceAtStart: Double
    private var largestDifference = 0.0
    private var motionOfFirst = 0.0
    private var motionOfLast = 0.0

    private static let mostPanels = 10
    /// The widest gap between panels that is tried, in pixels.
    private static let widestGap = 16

    /// nil unless the frame shows a picture twice.
    init?(firstFrame frame: RGBImage) {
        // Two halves of four panels are alike too, so the largest number is tried first.
        for count in (2...Self.mostPanels).reversed() {
            let found = [true, false].flatMap { Self.candidates(in: frame, count: count, isRow: $0) }
            guard let best = found.min(by: { $0.differenceAtStart < $1.differenceAtStart }) else { continue }
            self = best
            return
        }
        return nil
    }

    /// - Parameter displaced: a window that overlaps the first panel. It tells how much unrelated parts differ.
    private init?(
        _ frame: RGBImage, first: FrameCrop.Window, last: FrameCrop.Window, displaced: FrameCrop.Window
    ) {
        self.first = first
        self.last = last
        firstAtStart = PixelGrid(frame, in: first)
        lastAtStart = PixelGrid(frame, in: last)
        differenceAtStart = firstAtStart.difference(to: lastAtStart)
        let unrelated = firstAtStart.difference(to: PixelGrid(frame, in: displaced))
        guard unrelated > 8, differenceAtStart < 0.25 * unrelated else { return nil }
        // Two black bars are alike too, but they show no picture.
        let contrast = min(firstAtStart.contrast, lastAtStart.contrast)
        guard contrast > 3, differenceAtStart < 0.5 * contrast else { return nil }
    }

    /// Layouts with a gap between the panels, and with or without a border of the same width around them.
    private static func candidates(in frame: RGBImage, count: Int, isRow: Bool) -> [Panels] {
        let length = isRow ? frame.width : frame.height
        let breadth = isRow ? frame.height : frame.width
        return (0...widestGap).flatMap { gap in
            (gap == 0 ? [0] : [0, gap]).compactMap { border -> Panels? in
                let room = length - (count - 1) * gap - 2 * border
                let side = room / count
                let across = breadth - 2 * border
                guard room % count == 0, min(side, across) >= 16 else { return nil }
                func window(at start: Int) -> FrameCrop.Window {
                    isRow
                        ? FrameCrop.Window(x: start, y: border, width: side, height: across)
                        : FrameCrop.Window(x: border, y: start, width: across, height: side)
                }
                func panels(endingAt end: Int) -> Panels? {
                    Panels(
                        frame, first: window(at: border), last: window(at: end - side),
                        displaced: window(at: border + side / 3))
                }
                // Narrow windows may be the middles of fewer and wider panels. Their neighbours then show something else.
                if count > 4, panels(endingAt: length - border - side - gap) == nil { return nil }
                return panels(endingAt: length - border)
            }
        }
    }

    mutating func add(_ frame: RGBImage) {
        let one = PixelGrid(frame, in: first)
        let other = PixelGrid(frame, in: last)
        largestDifference = max(largestDifference, one.difference(to: other))
        motionOfFirst = max(motionOfFirst, one.difference(to: firstAtStart))
        motionOfLast = max(motionOfLast, other.difference(to: lastAtStart))
    }

    /// The last panel, unless that is a still image; nil if the panels have stayed alike.
    var video: FrameCrop.Window? {
        let haveDiverged = largestDifference > 2 * differenceAtStart + 3
        guard haveDiverged else { return nil }
        let isLastStill = motionOfLast < 0.25 * motionOfFirst
        return isLastStill ? first : last
    }
}
