/// The number of reference frames that one frame of a video spans, with the evidence for it. Paired and distribution metrics
/// both use it.
///
/// For example, 16 frames at 8 fps against a reference of 48 frames at 24 fps give `byTime(3)`.
enum ClipPace: Sendable, Equatable {
    /// The stride is stated, or it is 1 because nothing contradicts that.
    case stride(Double)
    /// The two videos last equally long at different rates, whose ratio this is.
    case byTime(Double)
    /// The rates differ, but the numbers of frames do not. Many models write an arbitrary rate into their files.
    case sameLength
    /// The rates differ, and the real video is too short for any other stride than 1.
    case shortReference
    /// The real video is longer, and its rate differs or is unknown. Only the user knows the stride.
    case open

    /// Infers the pace from the lengths and frame rates, if nobody has stated a stride.
    ///
    /// - Parameters:
    ///   - inputFrame: the number of the real frame that is the input image.
    ///   - offset: the real frame that the video starts with, counted from there.
    init(of video: VideoHeader, in real: VideoHeader, inputFrame: Int, offset: Int) {
        let ratio = real.rate(over: video)
        let hasOtherRate = ratio.map { FrameSelection.areDifferent($0, 1) } ?? true
        guard hasOtherRate, let frames = video.frames, frames > 1, let length = real.frames else {
            self = .stride(1)
            return
        }

        // A video with an offset either ends where the real one does, or is as long as the real one and ends later.
        let available = length - inputFrame - offset
        let lengths = [available, length - inputFrame]
        // One frame of difference is tolerated, because many models write 4n + 1 frames for a clip of 4n.
        let hasSameLength = lengths.contains { abs($0 - frames) <= 1 }
        if hasSameLength {
            self = ratio == nil ? .stride(1) : .sameLength
        } else if let ratio {
            let spannedRealFrames = ratio * Double(frames)
            let hasSameDuration = lengths.contains { abs(Double($0) - spannedRealFrames) <= max(1, ratio) }
            if hasSameDuration {
                self = .byTime(ratio)
            } else {
                let isReferenceLonger = available > frames || Double(available) > spannedRealFrames
                self = isReferenceLonger ? .open : .shortReference
            }
        } else {
            self = available > frames ? .open : .stride(1)
        }
    }

    /// Takes the ratio of the frame rates as the stride, as `--align time` does.
    init(followingRatesOf video: VideoHeader, in real: VideoHeader) {
        self = .stride(real.rate(over: video) ?? 1)
    }

    /// Returns the pace that a ratio of frame rates gives, or this one if it agrees with it or if the ratio is unknown.
    func following(_ ratio: Double?) -> ClipPace {
        guard let ratio, self == .open || FrameSelection.areDifferent(step, ratio) else { return self }
        return .stride(ratio)
    }

    /// The stride as a number. It is 1 for `open`, which is the stride that a control then gets.
    var step: Double {
        switch self {
        case .stride(let step), .byTime(let step): step
        case .sameLength, .shortReference, .open: 1
        }
    }
}

extension VideoHeader {
    /// The ratio of the frame rates; nil if either is unknown.
    func rate(over video: VideoHeader) -> Double? {
        guard let rate, let other = video.rate else { return nil }
        return rate / other
    }
}
