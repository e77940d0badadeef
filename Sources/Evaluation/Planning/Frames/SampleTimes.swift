/// Puts the videos of one sample and their reference video on one clock, for `--protocol common`.
///
/// A stated stride or offset gives a model's times. At stride 3 of a reference of 30 fps, it runs at 10 fps, whatever its files
/// say. Other videos have their own rate.
struct SampleTimes {
    /// One of the videos, with the rate that its file or an option states.
    struct Video {
        var variantIndex: Int
        var frames: Int
        var rate: Double
    }

    /// The rate of each video on the clock.
    let rates: [Double]
    /// The first common time in each video, in its own frames.
    let starts: [Double]
    /// Whether the reference's own rate had to settle a disagreement, so that videos without a stated stride are paired by time.
    let followsReferenceRate: Bool

    /// The reference's frame at that time, counted from the input image.
    private let firstFrame: Int
    /// Frames of the reference per second of the clock.
    private let referenceRate: Double
    /// The number of its frames from the input image on; nil if that is unknown.
    private let referenceLength: Int?
    /// How each video would be paired if it were scored alone.
    private let ownPairings: [FramePairing]

    /// Returns nil if the sample has no reference, if its times are unknown, or if the videos do not overlap.
    init?(of videos: [Video], sample: String, _ cuts: CutRules) {
        guard let source = cuts.sources[sample], let real = source.header else { return nil }
        let rules = videos.map { cuts.rules[$0.variantIndex] }
        let paces = videos.map { video in
            let header = VideoHeader(
                width: real.width, height: real.height, frames: video.frames, rate: video.rate)
            return cuts.pace(of: sample, variantIndex: video.variantIndex, video: header)
        }

        // Many files have an arbitrary rate. That does no harm while all videos agree on how fast the reference runs.
        let implied = zip(videos, paces).map { $0.rate * $1.step }
        guard let slowest = implied.min(), let fastest = implied.max() else { return nil }
        let agree = !paces.contains(.open) && !FrameSelection.areDifferent(slowest, fastest)
        guard let clock = agree ? slowest : real.rate else { return nil }

        let rates = videos.indices.map { index in
            let stated = clock / paces[index].step
            let isOther = FrameSelection.areDifferent(stated, videos[index].rate)
            return rules[index].statesTimes && isOther ? stated : videos[index].rate
        }
        let firstFrame = Self.firstFrame(offsets: rules.map(\.offset), rates: rates, clock: clock)
        let starts = videos.indices.map {
            (Double(firstFrame - rules[$0].offset) * rates[$0] / clock).withoutRoundingError
        }
        guard zip(starts, videos).allSatisfy({ $0 <= Double($1.frames - 2) }) else { return nil }

        self.firstFrame = firstFrame
        self.rates = rates
        self.starts = starts
        followsReferenceRate = !agree
        referenceRate = clock
        referenceLength = real.frames.map { $0 - source.inputFrame }
        ownPairings = videos.indices.map { index in
            var selection = FrameSelection()
            selection.offset = rules[index].offset
            let isByTime = !agree && rules[index].strideOrigin == .videos
            let pace = isByTime ? paces[index].following(clock / videos[index].rate) : paces[index]
            return FramePairing(selection, step: pace.step)
        }
    }

    /// The first real frame that all videos show. If they share none within half a second, it is the one that the last begins with.
    private static func firstFrame(offsets: [Int], rates: [Double], clock: Double) -> Int {
        let latest = offsets.reduce(.min, max)
        let candidates = latest...latest + Int(min(clock / 2, Double(Limits.frames)))
        let shared = candidates.first { candidate in
            zip(offsets, rates).allSatisfy { offset, rate in
                let position = (Double(candidate - offset) * rate / clock).withoutRoundingError
                return position == position.rounded()
            }
        }
        return shared ?? latest
    }

    /// Returns the reference frames at the common times. It is nil if the video's own pairing takes just these, so that its scores
    /// keep their keys.
    func referenceFrames(ofVideo index: Int, _ reduction: FrameReduction) -> FrameReduction.ReferenceFrames? {
        var common = FrameReduction.ReferenceFrames(
            first: firstFrame, step: (referenceRate / reduction.rate).withoutRoundingError)
        // The reference holds its last frame until the next one would be due.
        let end = Double(firstFrame) + Double(reduction.result.frames - 1) * common.step
        if let referenceLength, Int(end) < referenceLength, Int(end.rounded()) == referenceLength {
            common.last = referenceLength - 1
        }
        let isOwn = (0..<reduction.result.frames).allSatisfy {
            common.number(for: $0) == ownPairings[index].referenceFrame(for: reduction.sourceFrame(of: $0))
        }
        return isOwn ? nil : common
    }
}

extension CutRules.Rule {
    /// Whether its stride says how fast the videos move. A control that follows no model only has a placeholder.
    fileprivate var statesTimes: Bool {
        strideOrigin == .assumed ? stride != 1 : strideOrigin != .videos
    }
}

extension Double {
    /// The value to nine decimals, so that a ratio such as 30 / (30 / 7) is whole.
    var withoutRoundingError: Double { (self * 1e9).rounded() / 1e9 }
}
