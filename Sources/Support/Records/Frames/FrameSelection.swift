/// Which frames of a video and of its reference video are scored, and which part of them. nil stands for the default.
package struct FrameSelection: Sendable, Hashable, Codable {
    /// How frames of a video are paired with those of its reference video.
    package enum Alignment: String, Sendable, Codable { case time, index }

    /// How a reference video of another aspect ratio is brought to the video's size.
    package enum Fit: String, Sendable, Codable { case crop, stretch }

    /// What the times of a file's frames say, if its header says otherwise.
    package struct Timing: Sendable, Hashable, Codable {
        package var rate: Double
        /// The length with the repeats of held frames; nil if no frame is held.
        package var frames: Int?

        package init(rate: Double, frames: Int?) {
            self.rate = rate
            self.frames = frames
        }

        /// Identifies the frames in keys; nil if they are the stored ones. The SQL views read their number from its start.
        package var id: String? { frames.map { "\($0) frames with holds" } }
    }

    /// Replaces the frame rate that the video states or is assumed to have.
    package var rate: Double?
    package var crop: FrameCrop?
    package var alignment: Alignment?
    /// The frame of the reference video that the video's first frame shows.
    package var offset: Int?
    /// How many frames at the start of the video the model was given. Paired metrics skip them.
    package var conditioningFrames: Int?
    /// The number of frames at the end of the video that the model was given.
    package var lastConditioningFrames: Int?
    package var referenceRate: Double?
    package var referenceCrop: FrameCrop?
    /// Frames of the reference video per frame of the video.
    package var referenceStride: Double?
    package var referenceFit: Fit?
    /// The reduction to a shared format that `--protocol common` applies to the cropped video. No option of a model sets it.
    package var reduction: FrameReduction?
    /// It keeps the file's results apart from those that were stored under its header's rate.
    package var timing: Timing?

    package init() {}

    package var isDefault: Bool { self == FrameSelection() }

    /// Returns the part of the selection that a metric's scores can depend on. Custom metrics open the file themselves, so
    /// nothing applies to them.
    package func restricted(to metric: MetricInfo, reading inputs: [MetricInput]) -> FrameSelection {
        guard metric.program == nil else { return FrameSelection() }
        // A metric that compares each video with its own reference clip, frame by frame, depends on all of the selection.
        if inputs.contains(.realClip) { return self }
        var result = FrameSelection()
        result.rate = rate
        result.crop = crop
        result.reduction = reduction
        result.reduction?.reference = nil
        result.timing = timing
        // A metric that compares whole sets, such as FVD, reads reference videos, but pairs no frames.
        if inputs.contains(.referenceSet) {
            result.referenceRate = referenceRate
            result.referenceCrop = referenceCrop
            result.referenceStride = referenceStride
        }
        return result
    }

    /// The options that give this selection, such as `--fps 32 --crop right`. Keys of scores contain this text.
    package var text: String {
        var words = options.map { "\($0.option.flag) \($0.value)" }
        if let reduction { words.append("\(FrameReduction.option) (\(reduction.id))") }
        if let reference = reduction?.reference { words.append(reference.id) }
        if let timing { words += ["at \(timing.rate) fps", timing.id].compactMap(\.self) }
        return words.joined(separator: " ")
    }

    /// The rate of the frames that are scored; nil for that of the file.
    package var scoredRate: Double? { reduction?.rate ?? rate ?? timing?.rate }

    /// The options that are set.
    package var options: [(option: FrameOptions.Option, value: String)] {
        let values: KeyValuePairs<FrameOptions.Option, String?> = [
            .fps: rate.map(Self.text), .crop: crop?.description, .align: alignment?.rawValue,
            .referenceOffset: offset.map(String.init),
            .conditioningFrames: conditioningFrames.map(String.init),
            .lastConditioningFrames: lastConditioningFrames.map(String.init),
            .referenceFPS: referenceRate.map(Self.text), .referenceCrop: referenceCrop?.description,
            .referenceStride: referenceStride.map(Self.text), .referenceFit: referenceFit?.rawValue,
        ]
        return values.compactMap { option, value in value.map { (option, $0) } }
    }

    private static func text(_ number: Double) -> String {
        number == number.rounded() ? "\(Int(number))" : "\(number)"
    }

    /// Reads a frame rate such as `16`, `29.97` or `30000/1001`; nil for anything else.
    package static func rate(from text: String) -> Double? {
        let parts = text.split(separator: "/", omittingEmptySubsequences: false).map { Double($0) }
        guard parts.count <= 2, let first = parts[0], let last = parts[parts.count - 1] else { return nil }
        let rate = parts.count == 2 ? first / last : first
        return (0.001...100_000).contains(rate) ? rate : nil
    }

    /// Whether two rates differ by more than rounding; 29.97 and 30 do not.
    package static func areDifferent(_ rate: Double, _ other: Double) -> Bool {
        max(rate, other) > 1.01 * min(rate, other)
    }
}

/// A part of every frame of a video.
package enum FrameCrop: Sendable, Hashable, Codable {
    package enum Half: String, Sendable, Codable { case left, right, top, bottom }

    /// A rectangle in pixels, from the top left corner.
    package struct Window: Sendable, Hashable, Codable, CustomStringConvertible {
        package var x: Int
        package var y: Int
        package var width: Int
        package var height: Int

        package init(x: Int, y: Int, width: Int, height: Int) {
            self.x = x
            self.y = y
            self.width = width
            self.height = height
        }

        package var description: String { "\(width)x\(height)+\(x)+\(y)" }

        /// The percentage of a frame that lies outside this picture, rounded.
        package func percentOfBars(amongPixels pixels: Int) -> Int {
            Int((100 * (1 - Double(width * height) / Double(pixels))).rounded())
        }
    }

    case half(Half)
    case window(Window)
    /// The picture between the bars of each video. It is known only once the video is decoded.
    case auto

    /// The percentage of a frame from which bars, or a difference in bars, are reported. It is above the thinnest bars that
    /// are found, so two videos do not differ because theirs lie on either side of that limit.
    package static let notableBars = 5

    /// Reads `auto`, `left`, `right`, `top`, `bottom` or `WIDTHxHEIGHT+X+Y`.
    package init?(_ text: String) {
        if text == Self.auto.description {
            self = .auto
            return
        }
        if let half = Half(rawValue: text) {
            self = .half(half)
            return
        }
        guard let match = text.wholeMatch(of: #/([0-9]{1,6})[x×]([0-9]{1,6})\+([0-9]{1,6})\+([0-9]{1,6})/#),
            let width = Int(match.1), let height = Int(match.2), let x = Int(match.3), let y = Int(match.4),
            width > 0, height > 0
        else { return nil }
        self = .window(Window(x: x, y: y, width: width, height: height))
    }

    /// The rectangle in a frame of this size; nil if it does not fit. For `auto`, it is the whole frame.
    package func window(width: Int, height: Int) -> Window? {
        let window =
            switch self {
            case .window(let window): window
            case .auto: Window(x: 0, y: 0, width: width, height: height)
            case .half(.left): Window(x: 0, y: 0, width: width / 2, height: height)
            case .half(.right): Window(x: width - width / 2, y: 0, width: width / 2, height: height)
            case .half(.top): Window(x: 0, y: 0, width: width, height: height / 2)
            case .half(.bottom): Window(x: 0, y: height - height / 2, width: width, height: height / 2)
            }
        let fits = window.x + window.width <= width && window.y + window.height <= height
        return fits && window.width > 0 && window.height > 0 ? window : nil
    }
}

extension FrameCrop: CustomStringConvertible {
    package var description: String {
        switch self {
        case .half(let half): half.rawValue
        case .window(let window): window.description
        case .auto: "auto"
        }
    }
}

/// Applies a `FrameSelection` to one video and its reference: it gives the reference frame that each frame is compared with.
///
/// Frames of the reference are counted within the clip that the test set's protocol takes from it.
///
/// For example, with a video at 8 fps and a reference at 24 fps, `step` is 3, and frames 0, 1 and 2 are compared with reference
/// frames 0, 3 and 6. Conditioning frames are those that the model was given as input. They are not scored.
package struct FramePairing: Sendable, Hashable {
    package let selection: FrameSelection
    /// Frames of the reference video per frame of the video.
    package let step: Double

    /// - Parameter step: the ratio of the frame rates if the clips are aligned by time. A stride in `selection` overrides it.
    package init(_ selection: FrameSelection = FrameSelection(), step: Double = 1) {
        self.selection = selection
        self.step = selection.referenceStride ?? step
    }

    package var offset: Int { selection.offset ?? 0 }

    /// The nearest frame of the reference; nil if the frame is not compared. If the video has the higher rate, only its
    /// nearest frame to each reference frame is compared.
    package func referenceFrame(for frame: Int) -> Int? {
        let nearest = (Double(frame) * step).rounded()
        guard step >= 1 || Int((nearest / step).rounded()) == frame else { return nil }
        let number = offset + Int(nearest)
        return number >= 0 ? number : nil
    }

    /// The reference frame of a frame that metrics see; nil if it is not compared.
    ///
    /// - Parameter index: counts only the frames that `reduction` keeps.
    package func referenceFrame(for index: Int, reducedBy reduction: FrameReduction?) -> Int? {
        guard let common = reduction?.reference else {
            return referenceFrame(for: reduction?.sourceFrame(of: index) ?? index)
        }
        return common.number(for: index)
    }

    /// How many frames the reference needs for a video of this length.
    package func neededFrames(forVideoOf frames: Int) -> Int {
        ((0..<frames).reversed().lazy.compactMap(referenceFrame).first ?? 0) + 1
    }

    /// How many frames at the start of the video are not scored. By default, those up to the reference's first frame.
    package var skippedFrames: Int {
        if let conditioningFrames = selection.conditioningFrames { return conditioningFrames }
        // With a positive offset, the video starts after the reference's first frame.
        guard offset <= 0 else { return 0 }
        let frameAtReferenceStart = Int((Double(-offset) / step).rounded())
        return frameAtReferenceStart + 1
    }

    /// The pairs without the conditioning frames, as positions among all pairs of a video of this length.
    ///
    /// - Parameter reduction: only the frames that it keeps are paired.
    package func scoredPairs(inVideoOf frames: Int, reducedBy reduction: FrameReduction? = nil) -> Range<Int>
    {
        scored(among: pairs(inVideoOf: frames, reducedBy: reduction), inVideoOf: frames)
    }

    /// The reference frames that a paired metric scores a video of this length against.
    package func scoredReferenceFrames(inVideoOf frames: Int, reducedBy reduction: FrameReduction?) -> [Int] {
        let pairs = pairs(inVideoOf: frames, reducedBy: reduction)
        return pairs[scored(among: pairs, inVideoOf: frames)].map(\.reference)
    }

    private typealias Pair = (frame: Int, reference: Int)

    private func scored(among pairs: [Pair], inVideoOf frames: Int) -> Range<Int> {
        let start = pairs.count { $0.frame < skippedFrames }
        let end = pairs.count { $0.frame < frames - (selection.lastConditioningFrames ?? 0) }
        return start..<max(start, end)
    }

    private func pairs(inVideoOf frames: Int, reducedBy reduction: FrameReduction?) -> [Pair] {
        (0..<(reduction?.result.frames ?? frames)).compactMap { index in
            let frame = reduction?.sourceFrame(of: index) ?? index
            guard frame < frames, let reference = referenceFrame(for: index, reducedBy: reduction) else {
                return nil
            }
            return (frame, reference)
        }
    }

    /// Identifies the pixels that are compared, in keys of features and scores. It is empty for the default, so that
    /// stored results keep their keys. Conditioning frames are not part of it: all pairs are measured.
    package var id: String {
        let parts = [
            offset == 0 ? nil : "offset \(offset)", step == 1 ? nil : "step \(step)",
            selection.referenceCrop.map { "crop \($0)" },
            selection.referenceFit.map { "fit \($0.rawValue)" },
        ]
        return parts.compactMap(\.self).map { " " + $0 }.joined()
    }
}
