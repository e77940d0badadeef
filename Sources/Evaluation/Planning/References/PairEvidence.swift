import Benchmarks
import Hashing
import Media

/// The result of comparing one video's pixels with its reference video: at which stride and offset they match, and which frames
/// are copies.
struct PairEvidence: Codable {
    /// Whether the real video changes at all. A static scene fits every stride.
    private(set) var hasMotion = false
    /// The matching stride and offset, counted from the input image. It is nil unless the frames clearly have one.
    private(set) var timing: FrameTiming?
    /// Whether several offsets fit equally well, even at full resolution.
    private(set) var isOffsetTied = false
    /// Whether the real video ends before the video does at that timing.
    private(set) var outlastsReference = false
    /// The numbers of frames at each end that are copies of the real ones.
    private(set) var leadingCopies: Int?
    private(set) var trailingCopies: Int?

    /// Compares the frames. This decodes the whole video, and the reference at least as far as `TimingSearch` looks.
    ///
    /// - Parameter rateRatio: the frame rate of the reference divided by that of the video; nil if it is unknown.
    fileprivate init(
        of path: String, _ view: FrameView, clip: ClipSpec, rateRatio: Double?,
        openReal: () throws -> ClipReader
    )
        throws
    {
        let video = try VideoReader(path: path)
        guard !video.properties.traits.contains(.setOfImages) else { return }
        var firstFrames: [RGBImage] = []
        var frames: [PixelGrid] = []
        while let whole = try video.next() {
            let frame = try view.frames([whole], from: frames.count, of: path)[0]
            if firstFrames.count < TimingSearch.frames { firstFrames.append(frame) }
            frames.append(PixelGrid(frame))
        }
        guard let first = firstFrames.first else { return }

        // Read the real frames that the search looks at, and those that the planned timing compares with the video.
        let pairing = clip.pairing
        let start = max(0, pairing.offset)
        let searched = start..<start + TimingSearch.realFrames
        let plannedRealFrames = frames.indices.map(pairing.referenceFrame)
        let reader = try openReal()
        var real: [Int: PixelGrid] = [:]
        try Self.read(
            Set(searched).union(plannedRealFrames.compactMap(\.self)), of: clip, reader, like: first
        ) {
            real[$0] = PixelGrid($1)
        }
        guard real[start] != nil else { return }

        var copies = CopySearch()
        for (number, realFrame) in plannedRealFrames.enumerated() {
            guard let realFrame, let grid = real[realFrame] else { continue }
            copies.add(frames[number], number: number, real: grid)
        }
        leadingCopies = copies.leading
        trailingCopies = copies.trailing

        // Some models spread their frames over the whole real video.
        let length = reader.hasEnded ? reader.framesRead - clip.inputFrame : nil
        var likelyStrides = [rateRatio].compactMap(\.self)
        if let length, frames.count > 1 {
            likelyStrides += [
                Double(length - 1) / Double(frames.count - 1), Double(length) / Double(frames.count),
            ]
        }
        let search = TimingSearch(frames, real: searched.compactMap { real[$0] })
        hasMotion = search.hasMotion
        let expected = FrameTiming(stride: pairing.step, offset: pairing.offset - start)
        timing = search.timing(expecting: expected, likelyStrides: likelyStrides)
        // The search uses coarse grids of pixels, on which several offsets may fit equally well. Whole frames decide between
        // those, and the planned offset wins a tie. The search counts offsets from `start`.
        if let found = timing, found != expected {
            let tied = search.offsets(tiedWith: found).map {
                FrameTiming(stride: found.stride, offset: start + $0)
            }
            let best = try Self.closest(of: tied, to: firstFrames, clip, openReal).map { $0.offset - start }
            if best.contains(expected.offset) {
                timing?.offset = expected.offset
            } else if best.count == 1 {
                timing?.offset = best[0]
            } else {
                isOffsetTied = true
            }
        }
        timing?.offset += start
        if let timing, let length { outlastsReference = timing.position(ofFrame: frames.count - 1) >= length }
    }

    /// The timings at which whole frames are closest to the real ones. There are several if their errors are within a percent.
    private static func closest(
        of timings: [FrameTiming], to frames: [RGBImage], _ clip: ClipSpec,
        _ openReal: () throws -> ClipReader
    ) throws -> [FrameTiming] {
        guard timings.count > 1 else { return timings }
        let positions = timings.map { timing in frames.indices.map(timing.position(ofFrame:)) }
        // By the index of the frame, then by that of the timing.
        var errors: [Int: [Int: Double]] = [:]
        let wanted = Set(positions.joined().filter { $0 >= 0 })
        try read(wanted, of: clip, openReal(), like: frames[0]) { number, real in
            for (timing, ownPositions) in positions.enumerated() {
                for frame in frames.indices where ownPositions[frame] == number {
                    errors[frame, default: [:]][timing] = frames[frame].meanAbsoluteDifference(to: real)
                }
            }
        }
        let comparable = frames.indices.compactMap { errors[$0] }.filter { $0.count == timings.count }
        let totals = timings.indices.map { timing in comparable.compactMap { $0[timing] }.reduce(0, +) }
        let least = totals.min() ?? 0
        // Timings within 1 % of the least error count as tied.
        return timings.indices.filter { totals[$0] <= 1.01 * least }.map { timings[$0] }
    }

    /// Calls `take` with each existing reference frame in `numbers`, cropped and resized like the video's first frame.
    private static func read(
        _ numbers: Set<Int>, of clip: ClipSpec, _ reader: ClipReader, like first: RGBImage,
        take: (Int, RGBImage) -> Void
    ) throws {
        var resampler = clip.resampler
        for number in numbers.sorted() {
            // Damage after the frames that are compared costs no score, so it must not hide the evidence either.
            guard let frame = try? reader.frame(clip.inputFrame + number) else { break }
            if resampler == .window(nil) {
                resampler = .window(WindowMatch(first, real: frame).bestFits.first ?? .crop)
            }
            take(number, try resampler.resized(frame, to: .init(of: first)))
        }
    }
}

extension VideoHeader.Reader {
    /// Returns the evidence for a video, or nil if it or its reference cannot be read. That error is reported when it is
    /// scored.
    mutating func evidence(of video: VideoPairs.Video, at path: String, in pairs: VideoPairs) throws
        -> PairEvidence?
    {
        let plan = pairs.alignment[video.address]
        var view = FrameView(ofVideo: plan.selection)
        if view.removesBars { view.foundPicture = try picture(of: path) }
        guard let content = try? FileHash.of(path), let clip = try? pairs.clip(of: video),
            let pair = try? pairs.content(of: video, hash: view.content(content), clip: clip)
        else { return nil }
        let ratio = plan.rateRatio(for: video)
        return try fact("timing and ties in \(pair) at \(ratio ?? 0)", of: path, as: pair) {
            try PairEvidence(of: path, view, clip: clip, rateRatio: ratio) {
                try pairs.reader(of: clip, for: video)
            }
        }
    }
}
