import Analysis
import Media

/// A doubt about which reference frames one model's videos should be compared with. Only the user can resolve it, with an
/// option.
///
/// For example, if the frames match every third reference frame, the user has to say whether that stride is intended.
///
/// A timing is a stride and an offset: with stride 3 and offset 1, frames 0, 1 and 2 of a video show the real frames 1, 4 and
/// 7. A few videos, the witnesses, are compared with their references pixel by pixel to find the timing that they really have.
enum ClipQuestion: Sendable, Hashable {
    /// The stride and offset that fit most of the inspected videos. A nil value means that the current one stays.
    struct Fit: Sendable, Hashable {
        enum Stride: Sendable, Hashable {
            case frames(Double)
            case byTime
        }

        enum Offset: Sendable, Hashable {
            case frames(Int)
            /// It is not the current one, but several fit equally well.
            case tied
        }

        var stride: Stride?
        var offset: Offset?
        var needsMatchedLength = false
    }

    /// The real videos are longer, and their rate differs or is unknown.
    case longerReference(hasRates: Bool, Fit?)
    /// The frames clearly fit another stride or a shift. A model that lags or hurries looks the same.
    case otherTiming(Fit, current: Fit)
    /// This many frames at each end are copies of the reference frames. The model may have been given them.
    case copies(leading: Int?, trailing: Int?, skipped: Int)
    /// Most of the test set's videos do not begin like their input images, so they may be control signals.
    case otherScenes(example: String)
}

// Derives a question from comparing the pixels of some videos with their reference videos.
extension ClipQuestion {
    /// An inspected video.
    struct Witness {
        var evidence: PairEvidence
        var plan: PlannedPair
        var pace: ClipPace
        var rateRatio: Double?

        fileprivate var current: FrameTiming {
            FrameTiming(stride: pace.step, offset: plan.selection.offset ?? 0)
        }

        /// Whether a stride selects the frames that were found.
        fileprivate func fits(stride: Double?) -> Bool {
            guard let stride, let found = evidence.timing else { return false }
            let other = FrameTiming(stride: stride, offset: found.offset)
            return (0..<TimingSearch.frames).allSatisfy {
                found.position(ofFrame: $0) == other.position(ofFrame: $0)
            }
        }

        /// Whether its frames contradict a stride or an offset that nobody has stated.
        fileprivate var contradictsPlan: Bool {
            guard let found = evidence.timing else { return false }
            // A stride below 1 means that the video is slower than the real one. No option can state that, so it counts as an
            // error of the model.
            if !plan.isStrideStated, found.stride >= 1, !fits(stride: pace.step) { return true }
            let hasAboutItsStride = abs(found.stride / pace.step - 1) < 0.1
            return !plan.isOffsetStated && hasAboutItsStride && found.offset != current.offset
        }
    }

    /// Returns nil if the videos fit their clips, or fit nothing clearly. One video may look shifted by chance, so several have
    /// to agree.
    init?(askedBy witnesses: [Witness], matchesLength: Bool) {
        let moving = witnesses.filter(\.evidence.hasMotion)
        guard
            let question = Self.aboutTiming(of: moving, matchesLength: matchesLength)
                ?? Self.aboutCopies(in: moving)
        else { return nil }
        self = question
    }

    private static func aboutTiming(of moving: [Witness], matchesLength: Bool) -> ClipQuestion? {
        let contradicting = moving.filter(\.contradictsPlan)
        let agreeingCount = moving.count { $0.evidence.timing == $0.current }
        // They must outnumber the videos that agree with the plan, and be at least a third of all.
        let areEnough = contradicting.count > agreeingCount && 3 * contradicting.count >= moving.count
        guard let first = contradicting.first, areEnough,
            var fit = Fit(of: contradicting, matchesLength: matchesLength)
        else { return nil }

        let onlyShiftedCount = contradicting.count { $0.fits(stride: $0.pace.step) }
        let areMostOnlyShifted = 2 * onlyShiftedCount > contradicting.count
        if first.plan.isStrideStated || areMostOnlyShifted { fit.stride = nil }
        var current = Fit()
        if fit.stride != nil { current.stride = Fit.Stride(of: moving.map(\.pace)) }
        if fit.offset != nil { current.offset = .frames(first.current.offset) }
        return current == Fit() ? nil : .otherTiming(fit, current: current)
    }

    private static func aboutCopies(in moving: [Witness]) -> ClipQuestion? {
        guard let plan = moving.first?.plan else { return nil }
        /// The most frequent number of copies, the largest in a tie; nil unless at least half of the videos have copies.
        func commonest(_ counts: [Int]) -> Int? {
            2 * counts.count >= moving.count ? counts.sorted(by: >).commonest : nil
        }
        let selection = plan.selection
        let skipped = FramePairing(selection, step: moving[0].pace.step).skippedFrames
        // A video at a slightly wrong stride still matches in its first frames, which would look like copies. Such videos are
        // ignored.
        let inStep = moving.filter { $0.evidence.timing == nil || $0.evidence.timing == $0.current }
        var leading = commonest(inStep.compactMap(\.evidence.leadingCopies).filter { $0 > skipped })
        var trailing = commonest(inStep.compactMap(\.evidence.trailingCopies))
        if selection.conditioningFrames != nil { leading = nil }
        if selection.lastConditioningFrames != nil { trailing = nil }
        guard leading != nil || trailing != nil else { return nil }
        return .copies(leading: leading, trailing: trailing, skipped: skipped)
    }
}

extension ClipQuestion.Fit {
    /// Returns nil if the frames of these videos fit no stride that an option can state.
    init?(of witnesses: [ClipQuestion.Witness], matchesLength: Bool) {
        let timings = witnesses.compactMap(\.evidence.timing)
        guard let timing = timings.commonest else { return nil }
        let votesForNumber = witnesses.count { $0.fits(stride: timing.stride) }
        let votesForRates = witnesses.count { $0.fits(stride: $0.rateRatio) }
        let isWhole = timing.stride == timing.stride.rounded()
        // The stride may be a fixed number, or follow from the frame rates. In a tie, a whole number is the simpler explanation.
        let prefersRates = votesForRates == votesForNumber ? !isWhole : votesForRates > votesForNumber
        if prefersRates {
            stride = .byTime
        } else if timing.stride >= 1 {
            stride = .frames(timing.stride)
        } else {
            return nil
        }

        let decided = witnesses.filter { !$0.evidence.isOffsetTied }.compactMap(\.evidence.timing?.offset)
        if let commonOffset = decided.commonest {
            offset = commonOffset == witnesses[0].current.offset ? nil : .frames(commonOffset)
        } else {
            offset = .tied
        }
        needsMatchedLength = !matchesLength && witnesses.contains(where: \.evidence.outlastsReference)
    }
}

extension ClipQuestion.Fit.Stride {
    /// Makes the stride that leaves these paces unchanged.
    fileprivate init(of paces: [ClipPace]) {
        let steps = Set(paces.map(\.step))
        if steps.count == 1, let step = steps.first, step == step.rounded() {
            self = .frames(step)
        } else {
            self = .byTime
        }
    }
}

extension Array where Element: Hashable {
    /// The most frequent element. In a tie, it is the first of them.
    fileprivate var commonest: Element? { grouped(by: \.self).max { $0.count < $1.count }?.first }
}

// Words the question for the user.
extension ClipQuestion {
    /// The evidence, and the options for each answer, without a capital and a full stop.
    ///
    /// - Parameter names: the models that the options are for; empty for all.
    func text(for names: [String]) -> String {
        switch self {
        case .longerReference(let hasRates, let fit):
            let cause = hasRates ? "have another frame rate" : "a frame rate is unknown"
            let evidence = "the reference videos are longer and \(cause), so the stride has to be stated"
            let any = Self.option(.referenceStride, "N", names) + " if one frame spans N real frames"
            // A rival that kept its stride would be compared with other frames, so alignment by time is for all.
            if let fit {
                let options = fit.options(fit.stride == .byTime && fit.offset == nil ? [] : names)
                return "\(evidence). The frames fit \(fit.text); add \(options) for that, or \(any)"
            }
            let consecutive = Fit(stride: .frames(1)).options(names) + " for consecutive frames"
            let byTime = hasRates ? "\(Fit(stride: .byTime).options([])) if all rates are right, " : ""
            return "\(evidence). Add \(byTime)\(consecutive), or \(any)"
        case .otherTiming(let fit, let current):
            return "the frames fit the reference videos at \(fit.text), not at \(current.text). Add "
                + "\(fit.options(names)) if the model is meant to do that, or \(current.options(names)) to count it as an error"
        case .otherScenes(let example):
            let start = [
                Self.option(.referenceOffset, "N", names), Self.option(.conditioningFrames, "1", []),
            ]
            return
                "most videos of the test set, such as that of \(example), do not begin like their input images. If they "
                + "are masks or other controls, name the real videos with --reference, or choose other --metrics. If they "
                + "are real, add \(start.joined(separator: " ")), where frame N (or else 0) is the input image"
        case .copies(let leading, let trailing, let skipped):
            var ends: [String] = []
            var given: [String] = []
            var predicted: [String] = []
            // Models are comparable only on the same frames, so these options are for all.
            if let leading {
                ends.append("first \(leading)")
                given.append(Self.option(.conditioningFrames, "\(leading)", []))
                predicted.append(Self.option(.conditioningFrames, "\(skipped)", []))
            }
            if let trailing {
                ends.append("last \(trailing)")
                given.append(Self.option(.lastConditioningFrames, "\(trailing)", []))
                predicted.append(Self.option(.lastConditioningFrames, "0", []))
            }
            return
                "only the \(ends.joined(separator: " and the ")) of the frames are copies of the reference's. Add "
                + "\(given.joined(separator: " ")) if the model was given them, or \(predicted.joined(separator: " ")) to score them"
        }
    }

    fileprivate static func option(_ option: FrameOptions.Option, _ value: String, _ names: [String])
        -> String
    {
        let values = names.isEmpty ? [value] : names.map { "\($0)=\(value)" }
        return ShellWords([option.flag, values.joined(separator: ",")]).text
    }
}

extension ClipQuestion.Fit {
    private static func text(of number: Double) -> String { Int(exactly: number)?.description ?? "\(number)" }

    /// A text such as `stride 3 and offset 1`.
    fileprivate var text: String {
        var parts: [String] = []
        switch stride {
        case .frames(let number): parts.append("stride \(Self.text(of: number))")
        case .byTime: parts.append("equal times")
        case nil: break
        }
        switch offset {
        case .frames(let number): parts.append("offset \(number)")
        case .tied: parts.append("one of several offsets")
        case nil: break
        }
        return parts.joined(separator: " and ")
    }

    fileprivate func options(_ names: [String]) -> String {
        var options: [String] = []
        switch stride {
        case .frames(let number):
            options.append(ClipQuestion.option(.referenceStride, Self.text(of: number), names))
        case .byTime: options.append(ClipQuestion.option(.align, "time", names))
        case nil: break
        }
        switch offset {
        case .frames(let number): options.append(ClipQuestion.option(.referenceOffset, "\(number)", names))
        case .tied: options.append(ClipQuestion.option(.referenceOffset, "N", names))
        case nil: break
        }
        if needsMatchedLength { options.append("--match-length") }
        return options.joined(separator: " ")
    }
}
