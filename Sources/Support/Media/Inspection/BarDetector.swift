/// Finds the picture of a video between bars: black, grey or white borders that end at a straight edge and stay in place.
///
/// A *line* is a row or a column of pixels, counted from a border. The *margin* of a frame at one border is its run of plain
/// lines there. A *bar* is a margin that nearly all frames share. `add` measures the four margins of each frame, and `picture`
/// decides which of them are bars.
///
/// The thresholds were chosen with `scripts/measure_bars.py`. Keys of scores name `FrameCrop.auto` and not the area that it found,
/// so a change here that moves that area needs a new name in those keys.
///
/// Cost: reads 48 pixels of each line of a plain border, and keeps about 100 bytes per frame.
package struct BarDetector {
    private struct Frame {
        var contrast: Double
        var columns: MarginPair
        var rows: MarginPair
    }

    private var size: FrameCrop.Window?
    private var frames: [Frame] = []

    package init() {}

    /// The picture of one image; nil if it has no bars.
    package static func picture(in image: RGBImage) -> FrameCrop.Window? {
        var detector = BarDetector()
        detector.add(image)
        return detector.picture
    }

    /// The picture of a video; nil if it has no bars.
    ///
    /// - Parameter next: returns the next frame, and nil after the last.
    package static func picture(inFrames next: () throws -> RGBImage?) rethrows -> FrameCrop.Window? {
        var detector = BarDetector()
        while let frame = try next() { detector.add(frame) }
        return detector.picture
    }

    package mutating func add(_ frame: RGBImage) {
        let whole = FrameCrop.Window(x: 0, y: 0, width: frame.width, height: frame.height)
        size = size ?? whole
        guard size == whole else { return }
        var rows = MarginPair(frame, areColumns: false, along: 0..<frame.width)
        var columns = MarginPair(frame, areColumns: true, along: 0..<frame.height)
        // With bars on all sides, an edge runs only between the other two bars.
        if let inside = columns.insideOfEqualBars(side: frame.width) {
            rows = MarginPair(frame, areColumns: false, along: inside)
        }
        if let inside = rows.insideOfEqualBars(side: frame.height) {
            columns = MarginPair(frame, areColumns: true, along: inside)
        }
        frames.append(Frame(contrast: PixelGrid(frame).contrast, columns: columns, rows: rows))
    }

    /// The picture of the frames that were added; nil if they have no bars.
    package var picture: FrameCrop.Window? {
        guard let size else { return nil }
        // In the faint frames of a fade, the picture cannot be told from the bars. So only frames count that have at least half
        // of the usual contrast, which is the upper quartile.
        let usualContrast = frames.map(\.contrast).sorted()[3 * frames.count / 4]
        let clear = frames.filter { 2 * $0.contrast >= usualContrast }
        let columns = Self.inside(clear.map(\.columns), side: size.width)
        let rows = Self.inside(clear.map(\.rows), side: size.height)
        let window = FrameCrop.Window(
            x: columns.lowerBound, y: rows.lowerBound, width: columns.count, height: rows.count)
        return window == size ? nil : window
    }

    /// The lines between the bars at two opposite borders; all lines if there are none.
    ///
    /// - Parameter side: the distance between the two borders.
    private static func inside(_ margins: [MarginPair], side: Int) -> Range<Int> {
        let starts = margins.map(\.start)
        let ends = margins.map(\.end)
        var first = bar(starts, opposite: ends, side: side)
        var last = bar(ends, opposite: starts, side: side)
        let tolerance = max(2, side / 50)
        let areEqual = first.lines > 0 && last.lines > 0 && abs(first.lines - last.lines) <= tolerance
        if !areEqual {
            if !isEvidentAlone(first, starts, side: side) { first = Margin() }
            if !isEvidentAlone(last, ends, side: side) { last = Margin() }
        }
        let lines = first.lines + last.lines
        // Borders of less than 1/32 of the side together are common in real footage.
        let areThickEnough = 32 * lines >= side
        guard areThickEnough, lines < side else { return 0..<side }
        return first.lines..<side - last.lines
    }

    /// Whether a bar counts without an equal one opposite. A table or a horizon can look like a single bar, so it has to have a
    /// complete edge, cover 1/16 of the side, and never change.
    private static func isEvidentAlone(_ bar: Margin, _ frames: [Margin], side: Int) -> Bool {
        bar.edge == .complete && 16 * bar.lines >= side && nothingHappens(in: bar, frames)
    }

    /// Padding is the same in every frame, whereas a night sky may flicker, or something may fly through it.
    private static func nothingHappens(in bar: Margin, _ frames: [Margin]) -> Bool {
        let levels = frames.map(\.level)
        let keepsColour = (levels.max() ?? 0) - (levels.min() ?? 0) <= 3
        return keepsColour && frames.allSatisfy { $0.emptyLines >= bar.lines - Margin.spill }
    }

    /// The bar at one border, from its margin in each frame; no lines if there is none.
    ///
    /// Models paint over the edge of a bar, or darken the picture beside it. A margin that moves further than that is the
    /// background of an object, unless the opposite bar tells where it ends.
    private static func bar(_ all: [Margin], opposite: [Margin], side: Int) -> Margin {
        if let steady = commonMargin(all, within: 1), steady.edge != .gradual { return steady }
        if let other = commonMargin(opposite, within: 1), other.edge != .gradual {
            let alwaysHasMargin = all.allSatisfy { $0.lines > 0 }
            let isOnceEqual = all.contains { abs($0.lines - other.lines) <= 1 }
            let isNeverThinner = all.allSatisfy { $0.lines >= other.lines - 2 }
            if alwaysHasMargin && (isOnceEqual || isNeverThinner) { return other }
        }
        // The picture begins at a straight edge, which shows in the frames that were not painted over.
        let sharpMargins = all.filter { $0.edge != .gradual }.map(\.lines).sorted()
        let staysInPlace = commonMargin(all, within: side / 20) != nil
        let isSharpInAThird = 3 * sharpMargins.count >= all.count
        guard staysInPlace, isSharpInAThird else { return Margin() }
        let isCompleteInAThird = 3 * all.count { $0.edge == .complete } >= all.count
        let upperQuartile = sharpMargins[3 * sharpMargins.count / 4]
        return Margin(lines: upperQuartile, edge: isCompleteInAThird ? .complete : .partial)
    }

    /// The median margin and edge, if nine tenths of the frames have that margin to within `tolerance` lines; otherwise nil.
    private static func commonMargin(_ all: [Margin], within tolerance: Int) -> Margin? {
        let median = all.map(\.lines).sorted()[all.count / 2]
        let nearMedian = all.filter { abs($0.lines - median) <= tolerance }
        guard 10 * nearMedian.count >= 9 * all.count else { return nil }
        return Margin(lines: median, edge: nearMedian.map(\.edge).sorted()[nearMedian.count / 2])
    }
}

/// The margins of one frame at the left and right, or at the top and bottom.
private struct MarginPair {
    var start: Margin
    var end: Margin

    /// - Parameter along: the part of each line that is read.
    init(_ frame: RGBImage, areColumns: Bool, along: Range<Int>) {
        start = Margin(BorderLines(frame, areColumns: areColumns, isFromEnd: false, along: along))
        end = Margin(BorderLines(frame, areColumns: areColumns, isFromEnd: true, along: along))
    }

    func insideOfEqualBars(side: Int) -> Range<Int>? {
        guard start.lines > 0, abs(start.lines - end.lines) <= 2, start.lines + end.lines < side,
            max(start.edge, end.edge) != .gradual
        else { return nil }
        return start.lines..<side - end.lines
    }
}

/// The plain lines at one border of a frame.
private struct Margin {
    /// How the picture begins behind them.
    enum Edge: Comparable {
        /// Like a shadow or a vignette.
        case gradual
        /// Abruptly along two fifths of the line. The rest of the picture may have the bar's colour.
        case partial
        /// Abruptly along three quarters of the line, and not as the start of a gradient.
        case complete
    }

    var lines = 0
    var edge = Edge.gradual
    /// The brightness of the outermost line.
    var level = 0
    /// The lines before the first pixel of another colour.
    var emptyLines = 0
}

extension Margin {
    /// How many lines of a bar compression spills the picture into.
    fileprivate static let spill = 3

    /// Measures a margin in three steps: it reads lines inwards until they stop being plain, takes the steepest step between two
    /// lines as the end of the margin, and then classifies that edge. Distances are differences of 8-bit pixel values.
    fileprivate init(_ border: BorderLines) {
        self.init()
        guard border.count > 2, border.hasColourOfBar else { return }
        level = border.level
        // The mean distance of each line from the border's colour, up to a little behind the plain ones.
        var means: [Double] = []
        var plainLines: Int?
        while means.count < min(border.count - 1, (plainLines ?? border.count) + Self.spill + 1) {
            let distances = border.distances(inLine: means.count)
            let outliers = distances.count { $0 > Int(FrameSummary.black) }
            if outliers == 0, emptyLines == means.count { emptyLines += 1 }
            // A line is plain while at most a tenth of its points have another colour.
            if plainLines == nil, 10 * outliers > distances.count { plainLines = means.count }
            guard plainLines != 0 else { return }
            means.append(Double(distances.reduce(0, +)) / Double(distances.count))
        }

        // An outermost line that varies this much has the grain of a filmed sky. Padding has none.
        if means[0] > 4 { emptyLines = 0 }

        // A dark picture differs from black by little, so steps are measured against the noise of the lines before them.
        var noise = 0.0
        var steepest = 0.0
        var leastStep = 0.0
        for line in means.indices.dropFirst() {
            noise = max(noise, 2 * means[max(0, line - Self.spill - 1)] + 2)
            let steepness = (means[line] - means[line - 1]) / noise
            guard steepness > steepest else { continue }
            steepest = steepness
            leastStep = min(2 * noise, 32)
            lines = line
        }
        // Count the points along the edge at which the picture differs clearly from the margin.
        let steps = zip(
            border.distances(inLine: lines + 1), border.distances(inLine: max(0, lines - Self.spill)))
        let abruptPoints = steps.count { inPicture, inMargin in Double(inPicture - inMargin) >= leastStep }
        // A gradient rises from the border on, whereas the outer half of a bar is flat.
        let isFlat = lines >= 2 && 8 * means[lines / 2] <= means[min(lines + 1, means.count - 1)]
        let isAbruptAlongTwoFifths = 5 * abruptPoints > 2 * border.points
        guard isFlat, isAbruptAlongTwoFifths else {
            lines = plainLines ?? 0
            return
        }
        // A sky that fades into black goes on getting brighter behind what looks like an edge.
        let behind = border.distances(inLine: lines + 1).reduce(0, +)
        let farBehind = border.distances(inLine: min(lines + 9, border.count - 1)).reduce(0, +)
        let keepsBrightening = farBehind > 2 * behind
        let isAbruptAlongThreeQuarters = 4 * abruptPoints >= 3 * border.points
        edge = isAbruptAlongThreeQuarters && !keepsBrightening ? .complete : .partial
    }
}

/// Some pixels of each row or column of a frame. Lines are counted from one border.
private struct BorderLines {
    let count: Int
    private let pixels: [UInt8]
    /// Where the pixels of the outermost line are in `pixels`, and how far those of the next line are from them.
    private let offsets: [Int]
    private let lineStep: Int
    /// The median red, green and blue of the outermost line.
    private let colour: SIMD3<Int>

    private static let mostPoints = 48

    init(_ frame: RGBImage, areColumns: Bool, isFromEnd: Bool, along: Range<Int>) {
        let rowStep = 3 * frame.width
        let across = areColumns ? 3 : rowStep
        let pointStep = areColumns ? rowStep : 3
        let count = areColumns ? frame.width : frame.height
        let start = isFromEnd ? (count - 1) * across : 0
        let points = min(along.count, Self.mostPoints)
        let offsets = (0..<points).map { (point: Int) -> Int in
            // The middle of each of `points` equal parts of the line.
            let position = along.lowerBound + (2 * point + 1) * along.count / (2 * points)
            return start + position * pointStep
        }
        let pixels = frame.pixels
        func median(_ channel: Int) -> Int { Int(offsets.map { pixels[$0 + channel] }.sorted()[points / 2]) }
        self.count = count
        self.pixels = pixels
        self.offsets = offsets
        lineStep = isFromEnd ? -across : across
        colour = SIMD3(median(0), median(1), median(2))
    }

    var points: Int { offsets.count }
    var level: Int { colour.max() }

    /// Plain borders of other colours are more often a sky or a wall.
    var hasColourOfBar: Bool { colour.max() <= Int(FrameSummary.black) || colour.max() - colour.min() <= 12 }

    /// For each point, the largest difference of a channel from the border's colour.
    func distances(inLine line: Int) -> [Int] {
        offsets.map { (offset: Int) -> Int in
            let start = offset + line * lineStep
            let red = abs(Int(pixels[start]) - colour.x)
            let green = abs(Int(pixels[start + 1]) - colour.y)
            let blue = abs(Int(pixels[start + 2]) - colour.z)
            return max(red, green, blue)
        }
    }
}
