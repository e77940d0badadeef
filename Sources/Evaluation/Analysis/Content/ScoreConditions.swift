/// The conditions under which a score was computed, such as frame size, frame rate, crop and input image. A difference in them
/// between two variants may be a `Confound`.
package struct ScoreConditions: Sendable, Hashable {
    /// The frame rate that a file states, which an option may have replaced.
    package struct RateLabel: Sendable, Hashable {
        private var rate: Double
        fileprivate var frames: Int
        /// Frames of the file per scored frame.
        private var step: Double

        package init(rate: Double, frames: Int, step: Double = 1) {
            self.rate = rate
            self.frames = frames
            self.step = step
        }

        fileprivate var scoredRate: Double { rate / step }

        /// Whether two files really differ in frame rate: their labels and frame counts differ, but their durations agree.
        /// Files with equal frames and a false label do not pass this check.
        fileprivate func isConfirmed(by other: RateLabel) -> Bool {
            func ratio(_ one: Double, _ other: Double) -> Double { max(one, other) / min(one, other) }
            let lengthRatio = ratio(Double(frames), Double(other.frames))
            let durationRatio = ratio(Double(frames) / rate, Double(other.frames) / other.rate)
            return FrameSelection.areDifferent(rate, other.rate) && durationRatio <= 1.1
                && durationRatio < lengthRatio
        }
    }

    /// A value that is missing is unknown, or not read by the metric. It counts as equal to any other.
    package var values: [ConditionDifference.Kind: String]
    /// The cut of the reference clips, or nil if the metric reads no real videos or if their cut is unknown.
    package var cut: ClipCut?
    /// The numbers of the real frames that a paired metric has used, if they are known.
    package var referenceFrames: [Int]?
    /// The names of the metrics that `--protocol common` would make impossible, if there are any.
    package var metricsLostToCommon: [String]?
    /// The frame rate that the file states, if any.
    package var label: RateLabel?
    /// The mean distance between the scored frames in their file, if they are so unevenly spaced that the metric notices it.
    package var unevenStep: Double?
    /// The median over the variant's lossy files.
    package var bitsPerPixel: Double?
    /// The options that chose other frames or pixels than the usual ones, as the user would type them.
    package var frameOptions: [String] = []
    /// The parts of the model that has generated the video, if they are known.
    package var parts: ModelParts?
    /// The run that has the score.
    package var run: String?
    /// The sample's name in the score's own run, if a report of several runs has renamed it.
    package var ownSample: String?

    package init(_ values: [ConditionDifference.Kind: String] = [:]) { self.values = values }

    /// The value of a frame rate, such as `29.97`.
    package static func text(ofRate rate: Double) -> String {
        NumberFormat.short((rate * 100).rounded() / 100)
    }

    /// The value of a frame rate that can no longer be read. It names the variant, so that it equals no other's.
    package static func unknownRate(of variantID: String) -> String { unknownPrefix + variantID }

    static func isUnknownRate(_ value: String) -> Bool { value.hasPrefix(unknownPrefix) }

    private static let unknownPrefix = "unknown in "

    /// Whether two scores of one video were computed from the same frames and inputs, as far as both are known.
    package func agrees(with other: ScoreConditions) -> Bool {
        // These differ for one video only if two versions of the program have looked for them.
        differences(from: other).allSatisfy { $0.kind == .bars || $0.kind == .compression }
    }

    private func differences(from other: ScoreConditions) -> [ConditionDifference] {
        guard values != other.values || cut != other.cut || referenceFrames != other.referenceFrames else {
            return []
        }
        return ConditionDifference.Kind.recorded.compactMap { kind in
            if kind == .cut, let difference = differenceOfClips(from: other) { return difference }
            guard let value = values[kind], let otherValue = other.values[kind], value != otherValue else {
                return nil
            }
            var difference = ConditionDifference(kind: kind, value: value, baselineValue: otherValue)
            if kind == .compression, let bitsPerPixel, let otherBits = other.bitsPerPixel {
                difference.ratioOfBits = bitsPerPixel / otherBits
            }
            difference.hasEqualLengths = kind == .rate && label != nil && label?.frames == other.label?.frames
            difference.metricsLostToCommon = metricsLostToCommon
            return difference
        }
    }

    /// The frames that were used decide, where they are known. Equal descriptions can stand for other frames, and the reverse.
    private func differenceOfClips(from other: ScoreConditions) -> ConditionDifference? {
        guard let cut, let otherCut = other.cut else { return nil }
        var texts = cut == otherCut ? nil : [cut.text, otherCut.text]
        var hasOtherStride = cut.pace != otherCut.pace
        if let frames = referenceFrames, let otherFrames = other.referenceFrames {
            let shared = Set(frames).intersection(otherFrames).count
            hasOtherStride = shared < min(Set(frames).count, Set(otherFrames).count)
            if frames == otherFrames, !cut.hasOtherPicture(than: otherCut) { texts = nil }
            if hasOtherStride, texts == nil { texts = [frames, otherFrames].map(Self.text(ofFrames:)) }
        }
        guard let texts else { return nil }

        var difference = ConditionDifference(kind: .cut, value: texts[0], baselineValue: texts[1])
        let areBothByTime = [self, other].allSatisfy { $0.frameOptions.contains { $0.contains(Self.byTime) } }
        let hasOtherFormat =
            cut.hasOtherPicture(than: otherCut) || cut.frames != otherCut.frames
            || cut.offset != otherCut.offset
            || values[.rate] != other.values[.rate] || (hasOtherStride && areBothByTime)
        difference.hasOnlyOtherStride = hasOtherStride && !hasOtherFormat
        difference.metricsLostToCommon = metricsLostToCommon
        return difference
    }

    /// Early frames are easier to predict, so it matters if only one model skips them as its conditioning frames.
    private func differenceOfScoredFrames(from other: ScoreConditions) -> ConditionDifference? {
        guard let frames = referenceFrames, let otherFrames = other.referenceFrames, frames != otherFrames
        else { return nil }
        let isOnlyShorter =
            values[.length] != other.values[.length] && zip(frames, otherFrames).allSatisfy(==)
        guard !isOnlyShorter else { return nil }
        return ConditionDifference(
            kind: .frames, value: Self.text(ofFrames: frames), baselineValue: Self.text(ofFrames: otherFrames)
        )
    }

    static let byTime = "\(FrameOptions.Option.align.flag) \(FrameSelection.Alignment.time.rawValue)"

    /// Such as `frames 3, 6, …, 45`.
    private static func text(ofFrames numbers: [Int]) -> String {
        let texts = numbers.map(String.init)
        return "frames "
            + (texts.count > 3 ? texts.prefix(2) + ["…"] + texts.suffix(1) : texts).joined(separator: ", ")
    }

    /// The ways in which two scores were not computed alike, without those that are too small to matter.
    func notableDifferences(from other: ScoreConditions) -> [ConditionDifference] {
        var found = withTrueRate(beside: other).notableDifferencesInValues(
            from: other.withTrueRate(beside: self))
        if unevenStep != other.unevenStep, !found.contains(where: { $0.kind == .frames }) {
            var difference = ConditionDifference(
                kind: .frames, value: stepText, baselineValue: other.stepText)
            difference.hasUnevenSteps = true
            found.append(difference)
        }
        if !found.contains(where: { $0.kind == .frames || $0.kind == .cut }),
            let difference = differenceOfScoredFrames(from: other)
        {
            found.append(difference)
        }
        if let otherParts = other.parts, let difference = parts?.difference(from: otherParts) {
            found.append(difference)
        }
        return found
    }

    private var stepText: String {
        unevenStep.map { "uneven steps of \(NumberFormat.short(($0 * 100).rounded() / 100)) frames" }
            ?? "even steps"
    }

    /// Returns the conditions with the frame rate that the file states, if the two files really differ in rate. `--fps` only
    /// relabels videos, so it must not hide that one has 8 and the other 24 frames for the same second.
    private func withTrueRate(beside other: ScoreConditions) -> ScoreConditions {
        guard let label, let otherLabel = other.label, label.isConfirmed(by: otherLabel) else { return self }
        var corrected = self
        corrected.values[.rate] = Self.text(ofRate: label.scoredRate)
        return corrected
    }

    private func notableDifferencesInValues(from other: ScoreConditions) -> [ConditionDifference] {
        differences(from: other).filter { difference in
            let numbers = difference.numbers
            let otherNumbers = difference.reversed.numbers
            switch difference.kind {
            // Options that one command gives its models are meant to differ.
            case .frames, .crop: return run == nil || run != other.run
            // Another crop explains another size, and is either intended or named itself.
            case .size:
                return values[.crop] == other.values[.crop]
                    && !zip(numbers, otherNumbers).allSatisfy(Self.areNearSides)
            case .length: return zip(numbers, otherNumbers).contains { !Self.areNearLengths($0, $1) }
            case .rate where difference.concernsUnknownRate: return true
            case .rate: return zip(numbers, otherNumbers).contains { FrameSelection.areDifferent($0, $1) }
            case .bars:
                return zip(numbers, otherNumbers).contains { abs($0 - $1) >= Double(FrameCrop.notableBars) }
            case .compression: return PixelEncoding.areDifferent(difference.value, difference.baselineValue)
            default: return true
            }
        }
    }

    /// Models round sizes to a multiple of 8 or 16, and compression moves each edge between bars by up to two pixels.
    private static func areNearSides(_ side: Double, _ other: Double) -> Bool {
        abs(side - other) <= max(4, min(side, other) / 20)
    }

    /// Many models make one frame more than others, such as 49 instead of 48.
    private static func areNearLengths(_ frames: Double, _ other: Double) -> Bool {
        abs(frames - other) <= min(frames, other) / 10
    }
}
