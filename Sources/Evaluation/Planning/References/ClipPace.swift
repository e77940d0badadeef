/// How many real frames one frame of a video spans, and what shows that. Paired and distribution metrics both follow it.
enum ClipPace: Sendable, Equatable {
    /// It is stated, or nothing speaks against consecutive frames.
    case stride(Double)
    /// The two videos last equally long at different rates, whose ratio this is.
    case byTime(Double)
    /// The rates differ, but the numbers of frames do not. Many models write an arbitrary rate into their files.
    case sameLength
    /// The rates differ, and the real video is too short for any other stride than 1.
    case shortReference
    /// The real video is longer, and its rate differs or is unknown. Only the user knows the stride.
    case open

    /// For a stride that nobody has stated.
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

        // A video may leave out its first frames, or end later instead.
        let available = length - inputFrame - offset
        let lengths = [available, length - inputFrame]
        // Many models write 4n + 1 frames for a clip of 4n.
        if lengths.contains(where: { abs($0 - frames) <= 1 }) {
            self = ratio == nil ? .stride(1) : .sameLength
        } else if let ratio {
            let span = ratio * Double(frames)
            if lengths.contains(where: { abs(Double($0) - span) <= max(1, ratio) }) {
                self = .byTime(ratio)
            } else {
                self = available > frames || Double(available) > span ? .open : .shortReference
            }
        } else {
            self = available > frames ? .open : .stride(1)
        }
    }

    /// For `--align time`.
    init(followingRatesOf video: VideoHeader, in real: VideoHeader) {
        self = .stride(real.rate(over: video) ?? 1)
    }

    /// It is 1 while the question is open, which is what a control gets.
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
